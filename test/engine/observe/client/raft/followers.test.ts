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

it("names a follower that stands still while the leader's own figures do too", () => {
  expect(
    stuckAfter([
      [0, 40, 45, 50],
      [3, 40, 45, 52],
    ]),
  ).toEqual(["srv-2"]);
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

/** Each reading has the last contact of each server, in ms. The one with 0 leads. */
function confirmedAfter(...readings: readonly number[][]): string[] {
  const followers = new Followers();
  for (const [second, contacts] of readings.entries()) {
    const servers: ServerHealth[] = contacts.map((contactMs, at) => ({
      peer: { id: `srv-${at + 1}`, node: "", address: `srv-${at + 1}`, voter: true, leader: contactMs === 0 },
      index: 50,
      lastContact: `${contactMs}ms`,
      isHealthy: contactMs < 200,
      isGone: false,
    }));
    followers.update(second * 1_000, servers);
  }
  return followers.confirmed.map(({ id }) => id);
}

it("confirms a follower after two renewals, however many readings repeat them", () => {
  expect(confirmedAfter([0, 5, 6], [0, 7, 8], [0, 7, 8])).toEqual(["srv-1"]);
  expect(confirmedAfter([0, 5, 6], [0, 7, 8], [0, 7, 8], [0, 3, 4])).toEqual(["srv-1", "srv-2", "srv-3"]);
});

it("doesn't confirm a follower whose figures the latest renewal only repeats, or finds unhealthy", () => {
  expect(confirmedAfter([0, 5, 6], [0, 7, 8], [0, 3, 4], [0, 9, 4])).toEqual(["srv-1", "srv-2"]);
  expect(confirmedAfter([0, 5, 6], [0, 7, 800], [0, 3, 4])).toEqual(["srv-1", "srv-2"]);
});

it("doesn't take the figures of another leader for a renewal", () => {
  expect(confirmedAfter([0, 5, 6], [7, 0, 8], [3, 0, 4])).toEqual(["srv-2"]);
});
