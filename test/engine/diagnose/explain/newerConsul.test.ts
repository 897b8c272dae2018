/** Lines in the forms that Consul's sources have since 1.15, with values of our own. No agent of these releases was run. */
import { expect, it } from "vitest";
import { explain } from "../../../../engine/diagnose/explain/explain.ts";

const ID = "1f444005-168e-6c57-4312-7817a9e595b8";

it.each([
  ["autopilot-promotion", `autopilot: Promoting server: id=${ID} address=10.1.0.3:8300 name=web-3`],
  [
    "autopilot-removal",
    `autopilot: Attempting removal of failed server node: id=${ID} name=web-3 address=10.1.0.3:8300`,
  ],
  [
    "autopilot-refused",
    `autopilot: will not remove server as a removal of a majority of servers is not safe: id=${ID}`,
  ],
  ["autopilot-state", "autopilot: reconciliation now disabled"],
  ["autopilot-state", "autopilot: autopilot is now running"],
  [
    "raft-peer-change-failed",
    `autopilot: failed to add raft non-voting peer: id=${ID} address=10.1.0.3:8300 error="x"`,
  ],
  [
    "raft-state",
    'raft: entering follower state: follower="Node at 10.1.0.1:8300 [Follower]" leader-address= leader-id=',
  ],
  [
    "raft-heartbeat-timeout",
    "raft: heartbeat timeout reached, starting election: last-leader-addr= last-leader-id=",
  ],
  ["raft-vote", "raft: pre-vote successful, starting election: term=2 tally=2 refused=0 votesNeeded=2"],
  ["member-health", "member joined, marking health alive: member=web-3 partition=default"],
  ["consul-joining", '(LAN) joining: lan_addresses=["10.1.0.3"]'],
  ["consul-started", "Started gRPC listeners: port_name=grpc_tls address=127.0.0.1:8503 network=tcp"],
  ["setting-deprecated", "The 'start_join_wan' field is deprecated. Use the 'retry_join_wan' field instead."],
])("knows a line of a newer Consul agent: %s", (id, said) => {
  const [logger, text] = /^(autopilot|raft): (.*)$/.exec(said)?.slice(1) ?? ["", said];
  const name = ["agent", ...(logger === "" ? [] : ["server", logger])].join(".");
  const { explained } = explain(`2026-11-23T01:54:36.935Z [INFO]  ${name}: ${text}`);
  expect(explained.map(({ answer }) => answer.kind === "known" && answer.explanation.of.id)).toEqual([id]);
});

it("keeps an error that stands behind bars one message, and gives each reason", () => {
  const { explained } =
    explain(`2026-11-23T01:42:08.695Z [WARN]  agent: (LAN) couldn't join: number_of_nodes=0
  error=
  | 2 errors occurred:
  | \\t* Failed to join 10.77.2.12:8301: No installed keys could decrypt the message
  | \\t* Failed to join 10.77.2.11:8301: Member 's21' part of partition 'a'; Partitions are a Consul Enterprise feature
  | 
  
`);
  expect(explained.map(({ causes }) => causes.map(({ of }) => of.id))).toEqual([
    ["no-key-fits", "other-edition"],
  ]);
});

it("tells a closed WAN pool from a wrong datacenter in a LAN pool", () => {
  const refused = "Member 's21.dc2' part of wrong datacenter 'dc2'";
  const causes = (text: string): string[] =>
    explain(text).explained.flatMap((one) => one.causes.map(({ of }) => of.id));
  expect(causes(refused)).toEqual(["wrong-datacenter"]);
  expect(causes(`${refused}; WAN federation is disabled`)).toEqual(["wan-of-one-datacenter"]);
  expect(causes("Error joining: WAN Federation is disabled")).toEqual(["wan-disabled"]);
});
