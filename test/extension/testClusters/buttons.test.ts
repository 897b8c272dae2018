import { expect, it } from "vitest";
import type { AgentStatus } from "../../../engine/view/testCluster/testCluster.ts";
import { commandOfButton } from "../../../extension/testClusters/buttons.ts";
import { samplePool } from "../../webview/samplePool.ts";

const view = samplePool(3);
const agents = ["dc1-server", "dc1-client", "dc2-server", "dc2-client"].map((name): AgentStatus => ({
  name,
  datacenter: name.slice(0, 3),
  product: "serf",
  role: "client",
  state: "running",
  address: "",
}));
const fault = { id: 1, text: "", expected: "", sinceMs: 0, untilMs: undefined };

it("merges by one join of another datacenter's client", () => {
  expect(commandOfButton("merge", { agents, faults: [] }, view)).toEqual({
    kind: "join",
    agent: "dc2-client",
    through: "dc1-client",
  });
});

it("merges Consul only with a Serf cluster, because it refuses its other datacenters", () => {
  const consul = agents.map((agent): AgentStatus => ({ ...agent, product: "consul" }));
  const cache = agents.slice(0, 1).map((agent) => ({ ...agent, name: "cache-1", datacenter: "cache" }));
  const merge = (all: AgentStatus[]) => commandOfButton("merge", { agents: all, faults: [] }, view);
  expect(merge([...cache, ...consul])).toEqual({ kind: "join", agent: "cache-1", through: "dc1-client" });
  expect(merge(consul)).toEqual({ kind: "joinNewCluster", through: "dc1-client" });
});

it("makes another member of the shown pool sick with each click, until none is left", () => {
  const sicken = (count: number) =>
    commandOfButton("sicken", { agents, faults: Array.from({ length: count }, () => fault) }, view);
  expect(sicken(0)).toMatchObject({ request: { fault: { targets: ["dc1-client"] } } });
  expect(sicken(1)).toMatchObject({ request: { fault: { targets: ["dc1-server"] } } });
  expect(() => sicken(2)).toThrow("Undo a fault first");
});
