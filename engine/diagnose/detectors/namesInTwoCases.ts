/**
 * Gossip tells WEB-7 from web-7, but Consul's catalog doesn't. So once a minute, the leader deregisters the running
 * agent's node for the name that has left, or marks it as failed. Source: consul leader.go, reconcile.
 */
import { msg } from "../../base/message.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { isClient, isPresent } from "../evidence/member.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";

export const namesInTwoCases: Detector = {
  *inPool({ from, product, members }) {
    const gone = product === "consul" ? members.filter((each) => isGone(each.state) && isClient(each)) : [];
    if (gone.length === 0) return;

    const living = new Map(members.filter(isPresent).map((each) => [each.name.toLowerCase(), each]));
    for (const old of gone) {
      const { name = old.name } = living.get(old.name.toLowerCase()) ?? {};
      if (name === old.name) continue;
      yield {
        // `sharedAddress` finds a failed name at the same address too.
        id: `address/${old.ip}`,
        kind: "renamed",
        subject: aboutMembers([old]),
        certainty: "certain",
        sentence: msg`${old.name} is gone, and the catalog takes ${name} for the same node. So its services drop out every minute.`,
        evidence: [from],
        members: [old],
      };
    }
  },
};
