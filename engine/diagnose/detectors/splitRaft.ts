/** Servers of one cluster that each began a Raft of their own. That isn't a merge: there is no other side. */
import { listed, msg } from "../../base/message.ts";
import { distinctRafts } from "../evidence/raft.ts";
import { aboutSidesIn } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { raftGroups } from "../model/raftGroups.ts";
import { namesOf } from "../model/words.ts";

export const splitRaft: Detector = {
  *inPool(pool, all) {
    for (const { name, selfElected: alone, outside } of raftGroups(pool, all)) {
      if (alone.length === 0) continue;

      const rafts = distinctRafts(all.evidence.raft).map(
        ({ peers, from }) => `${peers.map(({ node, address }) => node || address).join(" + ")} (${from})`,
      );
      yield {
        id: `raft/split/${name}`,
        kind: "splitRaft",
        subject: aboutSidesIn(name),
        certainty: outside.length === 0 ? "certain" : "likely",
        sentence:
          alone.length === 1
            ? msg`${namesOf(alone)} has a Raft of its own: it elected itself instead of joining the other servers of ${name}.`
            : msg`${namesOf(alone)} each have a Raft of their own: they elected themselves instead of joining the other servers of ${name}.`,
        evidence: [msg`Raft was read as ${listed(rafts)}`],
        checks: ["raftEach"],
        raft: "split",
        members: alone,
      };
    }
  },
};
