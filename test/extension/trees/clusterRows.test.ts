/** The row of a test cluster, made from its status. */
import { expect, it } from "vitest";
import type { ClusterStatus } from "../../../engine/view/testCluster/testCluster.ts";
import { clusterRow } from "../../../extension/trees/clusterRows.ts";
import type { TreeRow } from "../../../extension/trees/treeRow.ts";
import { poolOf } from "../../webview/overview/scenes.ts";
import { factsOf, rowFor } from "../samplePool.ts";

const STATUS: ClusterStatus = {
  name: "loopback",
  runs: "sockets",
  state: "running",
  speed: 1,
  reachedSpeed: 1,
  agents: [
    {
      name: "dc1-server-1",
      datacenter: "dc1",
      product: "consul",
      role: "server",
      state: "running",
      address: "127.77.1.1:8301",
    },
    {
      name: "dc1-client-1",
      datacenter: "dc1",
      product: "consul",
      role: "client",
      state: "killed",
      address: "127.77.1.2:8301",
    },
  ],
  pools: [{ key: "lan/dc1", name: "dc1 LAN" }],
  faults: [{ id: 3, text: "kill dc1-client-1", expected: "", sinceMs: 1_000, untilMs: 31_000 }],
  scenario: undefined,
  notes: ["a note"],
};

const running = { name: "loopback", status: STATUS, failure: undefined, isRunning: true };

it("shows its trouble in words and in its icon, has only datacenters below it, and its notes in the tooltip", () => {
  const row = clusterRow(running, rowFor(factsOf([poolOf("lan", { dc1: "dc1-s1 dc1-c1:failed" })])));
  expect(row).toMatchObject({ description: "dc1-c1 failed", icon: "problem" });
  expect(row.contextValue).toBe("cluster.running.sockets");
  expect(row.tooltip).toContain("a note");
  expect(row.below?.()).toMatchObject([{ label: "dc1", poolId: "dc1 LAN" }]);
});

it("has its flask while it is well", () => {
  const row = clusterRow(running, rowFor(factsOf([poolOf("lan", { dc1: "dc1-s1 dc1-c1" })])));
  expect(row).toMatchObject({ description: "2 alive", icon: "cluster" });
});

it.each([
  [{ speed: 10, reachedSpeed: 9.7 }, "simulated, 10×"],
  [{ speed: 100, reachedSpeed: 4.2 }, "simulated, 4.2× of 100×"],
  [{ state: "paused" as const }, "simulated, paused"],
])("says how fast simulated time runs: %o", (changed, pace) => {
  const status = { ...STATUS, runs: "simulated" as const, ...changed };
  expect(clusterRow({ ...running, status }, undefined).description).toBe(`2 members · ${pace}`);
});

it("shows no members of a stopped cluster, starts it on a click, and says why one didn't start", () => {
  const stopped = clusterRow({ ...running, isRunning: false }, undefined);
  expect(stopped).toMatchObject({
    description: "stopped · test cluster",
    click: ["lanekeeper.pool.observe", { poolId: "loopback/" }],
  });
  expect(stopped.children).toBeUndefined();
  const failed = clusterRow(
    { name: "a", status: undefined, failure: "address in use", isRunning: false },
    undefined,
  );
  expect(failed.description).toBe("failed · test cluster");
  expect(failed.tooltip).toContain("address in use");
});

it("offers Start for a member as soon as it is stopped, also below a folded row", () => {
  const pool = poolOf("lan", { dc1: "dc1-s1 dc1-c1" });
  const agents = STATUS.agents.map((agent) => ({
    ...agent,
    name: agent.role === "server" ? "dc1-s1" : "dc1-c1",
  }));
  const row = clusterRow({ ...running, status: { ...STATUS, agents } }, rowFor(factsOf([pool])));

  const leaves = (each: TreeRow): readonly TreeRow[] => each.below?.().flatMap(leaves) ?? [each];
  expect(leaves(row)).toMatchObject([
    { cluster: "loopback", agent: "dc1-s1", contextValue: "member.alive.stop.pause" },
    { cluster: "loopback", agent: "dc1-c1", contextValue: "member.alive.start" },
  ]);
});
