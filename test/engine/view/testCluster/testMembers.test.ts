import { expect, it } from "vitest";
import type { AgentStatus } from "../../../../engine/view/testCluster/testCluster.ts";
import { stepInTestCluster } from "../../../../engine/view/testCluster/testClusterSteps.ts";
import { actionsOn, canLoseQuorum, testMembersOf } from "../../../../engine/view/testCluster/testMembers.ts";

function servers(...states: readonly AgentStatus["state"][]): AgentStatus[] {
  const server = { datacenter: "dc1", product: "consul", role: "server", address: "" } as const;
  return states.map((state, at) => ({ ...server, name: `s${at + 1}`, state }));
}

it("offers what an agent's process allows, and a log only for a real agent", () => {
  const agents = servers("running", "paused", "killed", "left");
  const offered = (runs: "real" | "sockets") =>
    agents.map(({ name }) => actionsOn(testMembersOf({ runs, agents }), name).join(" "));

  expect(offered("sockets")).toEqual(["stop pause", "stop start", "start", "start"]);
  expect(offered("real")).toEqual(["stop pause log", "stop start log", "start log", "start log"]);
});

it("can lose a quorum only while a majority of several servers runs", () => {
  expect(canLoseQuorum(servers("running", "running", "killed"), "dc1")).toBe(true);
  expect(canLoseQuorum(servers("running", "paused", "killed"), "dc1")).toBe(false);
  expect(canLoseQuorum(servers("running", "running", "killed", "killed"), "dc1")).toBe(false);
  expect(canLoseQuorum(servers("running"), "dc1")).toBe(false);
  expect(canLoseQuorum(servers("running", "running"), "dc2")).toBe(false);
});

it("has a step that names the agents to start, also if the WAN pool lists them", () => {
  const revived = (kind: string) =>
    stepInTestCluster({ name: "test" }, { kind, names: ["s1", "s1.dc1", "s2.dc1"] })[0]?.revives;
  expect(revived("serversDown")).toEqual(["s1", "s2"]);
  expect(revived("udpBlocked")).toEqual([]);
});
