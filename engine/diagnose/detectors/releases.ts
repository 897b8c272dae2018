/** What Kubernetes pods show about a pool: two releases in one ring, and addresses that were reused. */
import { joinMessages, listed, msg } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { wholeInstallations } from "../census/clusters.ts";
import { systemOfMember } from "../evidence/member.ts";
import { podName } from "../evidence/pods.ts";
import type { Detector } from "../model/detector.ts";
import { merge } from "../model/finding.ts";
import { areInOneLane } from "../census/sides.ts";
import { aboutMembers, aboutNames, aboutSides } from "../evidence/subjects.ts";
import { namedAll } from "../model/words.ts";

/** Only likely, because the zones of one ring may be releases of their own. For Consul, see `serverSets.ts`. */
export const twoReleases: Detector = {
  *inPool({ from, product, present, reused }, { lanes }) {
    if (reused === undefined || hasRaft(product) || areInOneLane(lanes, present)) return;
    const [first, ...others] = wholeInstallations(present, from);
    if (first === undefined) return;

    const [own, ownMembers] = first;
    for (const [other, members] of others) {
      // For two products, use the same id as `ringMembers.ts`, so that both findings become one.
      const products = [ownMembers, members].map(([member]) => (member ? systemOfMember(member) : ""));
      const areTwoProducts = !products.includes("") && products[0] !== products[1];
      yield {
        ...merge("pools", ...(areTwoProducts ? products : [own, other])),
        subject: aboutSides(ownMembers, members),
        certainty: "likely",
        sentence: msg`Two installations are in one pool: ${ownMembers.length}{one member|# members} of ${own} and ${members.length}{one member|# members} of ${other}.`,
        evidence: [
          msg`${from}: ${namedAll(ownMembers)} in pods of ${own}`,
          msg`${from}: ${namedAll(members)} in pods of ${other}`,
        ],
        checks: ["lanes"],
        raft: "apart",
        members,
      };
    }
  },
};

/** The warning before a merge: the pool still sends gossip to an address that another release has now. */
export const reusedAddress: Detector = {
  *inPool({ from, members, reused = [] }) {
    for (const { member, pod, canMerge } of reused) {
      if (!canMerge && !members.some(({ name }) => name === member.name)) continue;
      yield {
        id: `reused/${member.ip}${canMerge ? "" : "/idle"}`,
        kind: "reusedAddress",
        subject: aboutMembers([member]),
        certainty: canMerge ? "likely" : "possible",
        sentence: joinMessages([
          msg`The address of ${member.pod ?? member.name}, ${member.ip}, now belongs to pod ${podName(pod)} of another release.`,
          canMerge
            ? msg`This pool still tries to reach that address, and the pod gossips too: the two pools may merge at any moment.`
            : msg`Nothing shows that this pod gossips, but the next pod with that address may.`,
        ]),
        evidence: [msg`${from}: ${namedAll([member])}`],
        checks: [msg`check whether the two releases have the same gossip key or label, or none`],
        members: [member],
        sinceMs: pod.createdAtMs,
      };
    }
  },
};

/** Finds agent pods that don't run. Skips lists of all namespaces, where such a pod may belong to any pool. */
export const stuckPods: Detector = {
  *inAll({ evidence }) {
    for (const { from, pods } of evidence.pods.filter(({ isWhole }) => !isWhole)) {
      const stuck = pods.filter(({ agent, stuckIn }) => agent !== undefined && stuckIn !== undefined);
      const [first] = stuck;
      if (first === undefined) continue;
      yield {
        id: `stuck/${podName(first)}`,
        kind: "podStuck",
        subject: aboutNames(stuck.map(({ name }) => name)),
        certainty: "likely",
        sentence: msg`${listed(stuck.map(podName))} ${stuck.length}{doesn't|don't} run, so the pool lacks ${stuck.length}{a member|members}.`,
        evidence: stuck.slice(0, 3).map((pod) => `${from}: ${podName(pod)} ${pod.stuckIn}`),
        host: first.name,
        ...(first.namespace === "" ? {} : { namespace: first.namespace }),
      };
    }
  },
};
