/** The members of a cluster come together by exchanging states. Only later joins are gossiped. */
import { expect, it } from "vitest";
import { isConverged } from "../../../../engine/simulate/testCluster/conditions.ts";
import {
  simulateCluster,
  type SimulatedCluster,
} from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import { specOf } from "./clusters.ts";

function gathered(): SimulatedCluster {
  const made = simulateCluster(
    specOf({ product: "serf", datacenters: [{ name: "dc1", servers: 0, clients: 60 }] }),
    0,
  );
  if (!made.ok) throw new Error(made.error);
  return made.value;
}

it("is complete within a second, and then nobody gossips about the joins", () => {
  const { cluster, runtime } = gathered();
  expect(runtime.now).toBeLessThan(1_000);
  expect(isConverged(cluster)).toBe(true);
  const { packets } = runtime.traffic;
  runtime.runFor(5_000);
  // Each member sends a ping and an ack a second: nobody still gossips about the joins.
  expect(runtime.traffic.packets - packets).toBeLessThanOrEqual(2 * 60 * 6);
});

it("counts for each member only what it sent itself", () => {
  const { cluster, runtime } = gathered();
  runtime.runFor(2_000);
  const sent = cluster.agents.map(({ nodes }) => nodes.get("lan")?.traffic.packetsOut ?? 0);
  expect(sent.reduce((sum, count) => sum + count, 0)).toBe(runtime.traffic.packets);
  expect(Math.max(...sent)).toBeLessThan(runtime.traffic.packets / 10);
});

it("gossips about later joins, as any pool does", () => {
  const { cluster, runtime } = gathered();
  cluster.inject({ fault: { kind: "rogueJoin", targets: ["dc1"] } });
  runtime.runFor(3_000);
  const knowing = cluster.agents.filter(({ nodes }) => nodes.get("lan")?.node.members.size === 61);
  expect(knowing).toHaveLength(61);
});
