/**
 * Two clusters shared a Raft, and were then cut apart: shop-1 to shop-3 run, mail-1 to mail-3 are listed as failed,
 * and all six vote. Only names tell that from an outage, because a zone has a network of its own too.
 */
import { msg } from "../../base/message.ts";
import type { Certainty } from "../../view/kinds/findingKinds.ts";
import { areGenerations, environmentOf, stemWords } from "../census/names.ts";
import { areInOneLane } from "../census/sides.ts";
import { expectedServers, type Member } from "../evidence/member.ts";
import { isPeer } from "../evidence/raft.ts";
import { aboutSidesIn } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge } from "../model/finding.ts";
import { raftGroups } from "../model/raftGroups.ts";
import { namesOf } from "../model/words.ts";

export const cutRaft: Detector = {
  *inPool(pool, all) {
    for (const { name, listed, rafts } of raftGroups(pool, all))
      for (const { from, peers, members: own } of rafts) {
        const voters = { peers: peers.filter(({ voter }) => voter) };
        const failed = listed.filter((server) => server.state === "failed" && isPeer(server, voters));
        if (!isWholeSet(own) || !isWholeSet(failed) || areInOneLane(all.lanes, [...own, ...failed])) continue;

        const certainty = certaintyByNames(own, failed);
        if (certainty === undefined) continue;
        yield {
          ...merge("raft", name),
          subject: aboutSidesIn(name),
          certainty,
          sentence: msg`Raft has a second set of servers, which are listed as failed: ${namesOf(failed)}. Two clusters may have merged, and then been cut apart.`,
          evidence: [msg`${from}: they vote beside ${namesOf(own)}, and each group is a whole set by itself`],
          checks: ["raftBothSides", "lanes"],
          raft: "merged",
          members: failed,
        };
      }
  },
};

function isWholeSet(servers: readonly Member[]): boolean {
  return servers.length > 0 && servers.every((server) => expectedServers(server) === servers.length);
}

function certaintyByNames(...sets: readonly (readonly Member[])[]): Certainty | undefined {
  const differBy = (wordOf: (name: string) => string): boolean => {
    const words = sets.flatMap((set) => [...new Set(set.map(({ name }) => wordOf(name)))]);
    return words.length === 2 && words[0] !== words[1] && !words.includes("");
  };
  if (differBy(environmentOf)) return "likely";

  // eu1 and eu2 are numbered like zones.
  const areUnrelated = differBy((name) => stemWords(name).join().replace(/\d/g, "")) && !areGenerations(sets);
  return areUnrelated && sets.every(({ length }) => length > 1) ? "possible" : undefined;
}
