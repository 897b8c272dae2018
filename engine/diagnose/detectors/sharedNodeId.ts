/** Two agents with one node ID, as after cloning a machine. Gossip takes both, but the catalog and Raft only one. */
import { msg } from "../../base/message.ts";
import { clusterName, isWanSelf } from "../evidence/member.ts";
import { isNodeId } from "../evidence/raft.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { grouped } from "../model/pools.ts";
import { namedAll } from "../model/words.ts";

export const sharedNodeId: Detector = {
  *inPool({ from, present, isLoose }) {
    const ids = present.map(({ agent }) => agent.nodeId).filter((id) => id !== "");
    if (isLoose || new Set(ids).size === ids.length) return;

    const alive = present.filter((member) => member.state === "alive" && !isWanSelf(member));
    for (const [nodeId, members] of grouped(alive, ({ agent }) => agent.nodeId)) {
      if (members.length < 2 || !isNodeId(nodeId)) continue;
      // An agent that was renamed is listed twice for a moment, at one address.
      if (new Set(members.map(({ ip }) => ip)).size < 2 || new Set(members.map(clusterName)).size > 1)
        continue;
      yield {
        id: `nodeId/${nodeId}`,
        kind: "sharedNodeId",
        subject: aboutMembers(members),
        certainty: "certain",
        sentence: msg`${namedAll(members)} have the same node ID, so the servers register only one of them.`,
        evidence: [msg`${from}: each has the tag id=${nodeId}`],
        members,
      };
    }
  },
};
