/** Consul's catalog has a living member's name under another node ID, as after rebuilding its host. */
import { msg } from "../../base/message.ts";
import { clusterName, isPresent } from "../evidence/member.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { QUOTES_MAX } from "../model/finding.ts";
import { grouped } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";

export const reservedName: Detector = {
  *inPool({ members: listed }, { evidence }) {
    if (evidence.reservedNames.length === 0) return;

    // The catalog is read rarely, and the member may have stopped or got its old ID back since.
    const byName = new Map(evidence.reservedNames.map((each) => [each.name, each]));
    const refused = listed.filter(
      (each) => isPresent(each) && byName.get(each.name)?.id === each.agent.nodeId,
    );

    for (const [datacenter, members] of grouped(refused, clusterName))
      yield {
        id: `reserved/${datacenter}`,
        kind: "reservedName",
        subject: aboutMembers(members),
        certainty: "certain",
        sentence: msg`The catalog has ${namesOf(members)} under another node ID, so ${members.length}{it can't register its|they can't register their} services.`,
        evidence: members
          .slice(0, QUOTES_MAX)
          .map(
            ({ name, agent }) =>
              msg`${name} has the ID ${agent.nodeId} in gossip, and ${byName.get(name)?.catalogId ?? ""} in the catalog`,
          ),
        members,
      };
  },
};
