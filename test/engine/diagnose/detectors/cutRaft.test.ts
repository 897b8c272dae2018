import { expect, it } from "vitest";
import { evidence, findingsIn, raftOf, server } from "../answer/lists.ts";

it.each([
  ["prod", "qa", ["raft likely", "quorumLost certain"]],
  ["shop", "mail", ["raft possible", "quorumLost certain"]],
  ["blue", "green", ["quorumLost certain"]],
  ["zone-a", "zone-b", ["quorumLost certain"]],
  ["eu1", "eu2", ["quorumLost certain"]],
  ["consul", "consul", ["quorumLost certain"]],
])("three voters of %s run, and three of %s have failed: %j", (own, other, found) => {
  const servers = [
    ...[1, 2, 3].map((at) => server(`${own}-${at}`, `10.1.0.${at}`, "dc1")),
    ...[4, 5, 6].map((at) => server(`${other}-${at}`, `10.2.0.${at}`, "dc1", { state: "failed" })),
  ];
  const raft = raftOf(servers);
  const peers = raft.peers.map((peer) => ({ ...peer, leader: false }));
  const findings = findingsIn(evidence([servers], { raft: [{ ...raft, peers }] }));
  expect(findings.map(({ kind, certainty }) => `${kind} ${certainty}`)).toEqual(found);

  // A recovery of one side would drop the other's writes.
  if (found.includes("raft likely"))
    expect(findings.map(({ step }) => step)).toEqual(["saveRaft", "saveRaft"]);
});
