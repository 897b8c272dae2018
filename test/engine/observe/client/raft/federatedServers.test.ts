import { expect, it } from "vitest";
import { FederatedServers } from "../../../../../engine/observe/client/raft/federatedServers.ts";

/** Each reading is like `1 2 3!`, where 3 has failed, and lasts for so many seconds. Returns those that are gone at the end. */
function goneAfter(...readings: readonly (readonly [servers: string, seconds: number])[]): string[] {
  const known = new FederatedServers();
  let now = 0;
  for (const [servers, seconds] of readings) {
    const listed = servers.split(" ").map((word) => ({
      peer: { id: word.charAt(0), node: word.charAt(0), address: "", voter: true, leader: false },
      ...{ index: 1, lastContact: "", isHealthy: true, isGone: word.endsWith("!") },
    }));
    known.update(now, listed);
    known.update((now += seconds * 1_000), listed);
  }
  return known.servers
    .filter(({ state }) => state !== "alive")
    .map((each) => `${each.node} ${each.isDown ? "down" : each.state}`);
}

it("misses a server that Autopilot has dropped, once a restart can't explain that", () => {
  expect(goneAfter(["1 2 3", 5], ["1 2", 5])).toEqual(["3 left"]);
  expect(goneAfter(["1 2 3", 5], ["1 2 3!", 10], ["1 2", 10])).toEqual(["3 down"]);
  expect(goneAfter(["1 2 3 4 5", 5], ["1 2 3", 590])).toEqual(["4 down", "5 down"]);
});

it("takes three of five for the new size after ten minutes, but never two of three", () => {
  expect(goneAfter(["1 2 3 4 5", 5], ["1 2 3", 620])).toEqual([]);
  expect(goneAfter(["1 2 3", 5], ["1 2", 3_600])).toEqual(["3 down"]);
});

it("doesn't wait for one that had failed before the first reading", () => {
  expect(goneAfter(["1 2 3!", 0])).toEqual(["3 down"]);
});

it("misses none that is back or replaced", () => {
  expect(goneAfter(["1 2 3", 5], ["1 2", 60], ["1 2 3", 5])).toEqual([]);
  expect(goneAfter(["1 2 3", 5], ["1 2", 60], ["1 2 4", 5])).toEqual([]);
  expect(goneAfter(["1 2 3", 5], ["1 2 3 4 5", 60], ["1 2 3 4 5 6", 60], ["4 5 6", 60])).toEqual([]);
});

it("learns that a datacenter has grown", () => {
  expect(goneAfter(["1 2 3", 5], ["1 2 3 4 5", 900], ["1 2 3 4", 60])).toEqual(["5 down"]);
});

it("has a name for a peer that a restarted leader doesn't know", () => {
  const server = (node: string) => ({
    peer: { id: "3", node, address: "10.2.0.3:8300", voter: true, leader: false },
    ...{ index: 0, lastContact: "", isHealthy: false, isGone: true },
  });
  const known = new FederatedServers();
  const namesAfter = (node: string): string[] => {
    known.update(0, [server(node)]);
    return known.servers.map((each) => each.node);
  };
  expect(["", "ams-3", ""].map(namesAfter)).toEqual([["10.2.0.3:8300"], ["ams-3"], ["ams-3"]]);
});
