/** Members of test clusters are set up as the agents that they stand for. */
import { expect, it } from "vitest";
import { simulateCluster } from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import type { SerfEvent } from "../../../../engine/protocol/serf/events.ts";
import { encodeMessage } from "../../../../engine/protocol/wire/messageCodec.ts";
import { specOf } from "./clusters.ts";

it("a client lets the pool vote when somebody else has its name, a server does not", () => {
  const made = simulateCluster(specOf(), 0);
  if (!made.ok) throw new Error(made.error);
  const { cluster, runtime } = made.value;
  const votes = ["dc1-client-1", "dc1-server-1"].map((name) => {
    const events: SerfEvent["kind"][] = [];
    const out = {
      send: () => undefined,
      dial: () => 0,
      write: () => undefined,
      close: () => undefined,
      event: ({ kind }: SerfEvent) => events.push(kind),
    };
    const from = { ip: "127.90.9.9", port: 8301 };
    const identity = { node: name, ...from, meta: new Uint8Array(0), versions: [1, 5, 2, 2, 5, 4] as const };
    const bytes = encodeMessage({ kind: "alive", incarnation: 9, ...identity });
    const node = cluster.agent(name)?.nodes.get("lan")?.node;
    node?.step(runtime.now, { kind: "datagram", from, bytes }, out);
    node?.step(runtime.now + 60_000, { kind: "deadline" }, out);
    return events.includes("nameVoteFinished");
  });
  expect(votes).toEqual([true, false]);
});

it("a member still pings one that failed minutes ago", async () => {
  const made = simulateCluster(specOf(), 0);
  if (!made.ok) throw new Error(made.error);
  const { cluster, runtime } = made.value;
  cluster.inject({ fault: { kind: "kill", targets: ["dc1-server-1"] } });
  runtime.run(runtime.now + 120_000);

  const answer = cluster.pools
    .get("lan/dc1")
    ?.pingFrom({ kind: "pingFrom", helper: "dc1-server-2", member: "dc1-server-1" });
  runtime.run(runtime.now + 10_000);
  expect(await answer).toEqual({ kind: "notReached" });
});
