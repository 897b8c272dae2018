import { expect, it } from "vitest";
import { fail, ok } from "../../../../../../engine/base/result.ts";
import { FailedRequests } from "../../../../../../engine/io/network/api/consulNomad/failedRequests.ts";
import { NomadRegion } from "../../../../../../engine/io/network/api/consulNomad/nomadRegion.ts";

const PEERS = ["10.2.0.1:4647", "10.2.0.2:4647", "10.2.0.3:4647"];
const NO_LEADER = fail({ kind: "stalled", message: "No cluster leader.", advice: "" } as const);
const SERVERS = PEERS.map((address, at) => ({
  peer: { id: `${at}`, node: `w${at}`, address, voter: true, leader: at === 0 },
  index: 9,
  lastContact: "",
  isHealthy: at < 2,
  isGone: false,
}));

/** Only every `every`th request of a kind reaches a server that knows the leader. */
async function readWest(every: number): Promise<NomadRegion> {
  const sometimes = <Good, Bad>(good: Good, bad: Bad) => {
    let count = 0;
    return (): Promise<Good | Bad> => Promise.resolve((count += 1) % every === 0 ? good : bad);
  };
  const http = {
    statusIn: sometimes(ok({ leader: "10.2.0.1:4647", peers: PEERS }), ok({ leader: "", peers: PEERS })),
    askLeaderIn: sometimes(ok(""), NO_LEADER),
    autopilotIn: sometimes(ok({ servers: SERVERS, mayFail: 0, term: 2 }), NO_LEADER),
  };

  const region = new NomadRegion(http, new FailedRequests(), "west");
  for (const now of [0, 30_000]) await region.probe.send(now);
  return region;
}

it("names the follower that is cut off, although that one gets most requests", async () => {
  const { probe, facts } = await readWest(3);
  expect(probe.proofFor(probe.status)).toEqual({ outcome: "reached" });
  expect(facts.health?.filter(({ isHealthy }) => !isHealthy)).toMatchObject([{ address: PEERS[2] }]);
});

it("has no leader if no server knows one", async () => {
  const { probe, facts } = await readWest(Infinity);
  expect([probe.status, facts.raft]).toEqual([ok({ leader: "", peers: PEERS }), undefined]);
});
