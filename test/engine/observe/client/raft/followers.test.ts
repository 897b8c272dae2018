import { expect, it } from "vitest";
import { Followers } from "../../../../../engine/observe/client/raft/followers.ts";
import type { ServerHealth } from "../../../../../engine/protocol/products/agentJson.ts";

/** Seconds since the first reading, and the indexes of the leader and its two followers. */
type Reading = readonly [seconds: number, ...indexes: number[]];

function stuckAfter(readings: readonly Reading[], isAutopilotRenewed = true): string[] {
  const followers = new Followers();
  for (const [seconds, ...indexes] of readings) {
    const servers: ServerHealth[] = indexes.map((index, at) => ({
      peer: { id: "", node: "", address: `srv-${at + 1}`, voter: true, leader: at === 0 },
      index,
      lastContact: at === 2 && isAutopilotRenewed ? `${seconds}ms` : "0s",
      isHealthy: true,
      isGone: false,
    }));
    followers.update(seconds * 1_000, servers);
  }
  return followers.health.flatMap(({ address, isHealthy }) => (isHealthy ? [] : address));
}

const TRAILING: Reading = [0, 50, 40, 50];

it("names a follower that stands still behind the leader, but not after one reading", () => {
  expect(stuckAfter([TRAILING])).toEqual([]);
  expect(stuckAfter([TRAILING, [3, 50, 40, 50]])).toEqual(["srv-2"]);
});

it("names no follower that trails but moves", () => {
  expect(stuckAfter([TRAILING, [3, 90, 88, 89]])).toEqual([]);
  expect(stuckAfter([TRAILING, [3, 50, 40, 50], [8, 60, 59, 60]])).toEqual([]);
});

it("takes the same figures twice for one reading", () => {
  expect(stuckAfter([TRAILING, [3, 50, 40, 50]], false)).toEqual([]);
});

it("gives a follower that it saw fall behind the time of a restart", () => {
  const restart: Reading[] = [
    [0, 40, 40, 40],
    [5, 50, 40, 50],
    [15, 60, 40, 60],
  ];
  expect(stuckAfter(restart)).toEqual([]);
  expect(stuckAfter([...restart, [40, 60, 40, 60]])).toEqual(["srv-2"]);
});

it("hasn't heard a server whose figures Autopilot only repeats", () => {
  const followers = new Followers();
  const server = (id: string, lastContact: string): ServerHealth => {
    const peer = { id, node: id, address: id, voter: true, leader: id === "leader" };
    return { peer, lastContact, index: 9, isHealthy: true, isGone: false };
  };
  for (let now = 0; now <= 40_000; now += 5_000)
    followers.update(now, [
      server("leader", "0s"),
      server("running", `${now}ns`),
      server("crashed", `${Math.min(now, 10_000)}ns`),
    ]);

  expect(["leader", "running", "crashed"].map((id) => followers.wasJustHeard(45_000, id))).toEqual([
    true,
    true,
    false,
  ]);
});
