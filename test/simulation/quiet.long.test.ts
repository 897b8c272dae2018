/** Pools watched in virtual time: no findings while nothing is wrong, and quick ones when something is. */
import { describe, expect, it } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import { textOf } from "../../engine/base/message.ts";
import { guestBudget } from "../../engine/observe/client/guest/budget.ts";
import { GuestTransport } from "../../engine/observe/client/guest/guestTransport.ts";
import { Guest } from "../../engine/observe/client/guest/guest.ts";
import { handleGuestEvent } from "../../engine/observe/client/guest/guestEvents.ts";
import { Observer } from "../../engine/observe/client/observer.ts";
import type { PoolInfo } from "../../engine/view/pool/poolView.ts";
import { FakeNetwork, type FakeMember } from "./fakePool.ts";
import { seedsOf } from "../support/longRun.ts";
import { itInFullRun } from "../support/fullRun.ts";

const HOUR_MS = 3_600_000;
/** Other clients leave. With more crashes, a third of them could fail in ten minutes, which is an outage. */
const CRASH_INTERVAL_MS = 90_000;
const INFO: PoolInfo = {
  id: "p",
  name: "dc1 LAN",
  kind: "consul",
  plane: "lan",
  attach: "shadow",
  environment: "unknown",
  encrypted: false,
};

/** A guest of a pool whose members the test changes as time goes on. */
class Watched {
  readonly members: FakeMember[];
  readonly observer = new Observer(INFO);
  readonly network: FakeNetwork;

  constructor(members: readonly FakeMember[], seed: number, intervalMs: number) {
    this.members = [...members];
    const random = new SeededRandom(seed);
    const address = members[0]?.address ?? { ip: "10.1.0.1", port: 8301 };
    const transport = new GuestTransport({ label: "" }, [address], [{ base: "10.1.0.0", prefixBits: 16 }]);
    const times = { pingTimeoutMs: 800, streamTimeoutMs: 10_000 };
    const options = { seed: address, security: { label: "" }, budget: guestBudget(intervalMs), ...times };
    this.network = new FakeNetwork(new Guest(transport, options, random), this.members, [], random);
    this.network.onEvent = (at, event) => handleGuestEvent(this.observer, at, event);
  }

  run(untilMs: number): void {
    this.network.run(untilMs);
  }
}

function server(index: number, dc: string, net: string): FakeMember {
  const tags = {
    role: "consul",
    dc,
    id: `${net}-s${index}`,
    port: "8300",
    vsn: "2",
    build: "1.8.7:",
    expect: "3",
    wan_join_port: "8302",
  };
  return { name: `${dc}-s${index}`, address: { ip: `${net}.0.${index}`, port: 8301 }, tags };
}

function client(index: number, dc: string, net: string): FakeMember {
  const address = { ip: `${net}.${1 + (index >> 8)}.${index & 255}`, port: 8301 };
  return {
    name: `${dc}-c${index}`,
    address,
    tags: { role: "node", dc, id: `${net}-c${index}`, build: "1.8.7:" },
  };
}

function datacenter(dc: string, net: string, clients: number): FakeMember[] {
  const servers = [1, 2, 3].map((index) => server(index, dc, net));
  return [...servers, ...Array.from({ length: clients }, (_, index) => client(index + 1, dc, net))];
}

it("raises nothing in one quiet hour", () => {
  const watched = new Watched(datacenter("dc1", "10.1", 40), 1, 5_000);
  watched.run(HOUR_MS);
  expect(watched.observer.viewBuilder.get("reporters").length).toBeGreaterThan(30);
  expect(watched.observer.viewBuilder.get("findings")).toEqual([]);
  expect(watched.observer.viewBuilder.get("edges")).toEqual([]);
  expect(watched.observer.viewBuilder.takeEvents().filter(({ kind }) => kind === "mixFound")).toEqual([]);
});

itInFullRun.each([1, 2, 3])("raises nothing in one hour of churn, seed %i", (seed) => {
  const random = new SeededRandom(seed);
  const watched = new Watched(datacenter("dc1", "10.1", 30), seed, 5_000);
  let next = 100;
  let crashedAtMs = -Infinity;
  const told = new Set<string>();
  for (let atMs = 10_000; atMs < HOUR_MS; atMs += 10_000) {
    // Clients come, go, fail and come back at another address; servers are replaced one by one.
    const { members } = watched;
    members.forEach((member, at) => (members[at] = refuted(member)));
    const clients = members.filter((member) => !isServer(member));
    const chosen = clients[random.below(clients.length)];
    const index = chosen === undefined ? -1 : members.indexOf(chosen);
    const kind = random.below(6);
    if (kind === 0) members.push(client((next += 1), "dc1", "10.1"));
    else if (kind === 1) forget(members);
    else if (kind === 2 && chosen !== undefined && members.length > 20) {
      const crashes = atMs - crashedAtMs >= CRASH_INTERVAL_MS;
      if (crashes) crashedAtMs = atMs;
      members[index] = { ...chosen, state: crashes ? "dead" : "left" };
    } else if (kind === 3 && chosen !== undefined) {
      const address = { ip: `10.1.9.${1 + random.below(250)}`, port: 8301 };
      members[index] = { ...chosen, address, state: "alive", incarnation: (chosen.incarnation ?? 1) + 1 };
    } else if (kind === 4 && chosen !== undefined) members[index] = { ...chosen, state: "suspect" };
    else if (random.below(20) === 0) {
      members.push(server((next += 1) % 250, "dc1", "10.1"));
      const old = members.find((member, at) => at > 0 && isServer(member) && member.state !== "left");
      // Until a server is listed as left, it may still be a voter.
      if (old !== undefined) members[members.indexOf(old)] = { ...old, state: "left" };
    }
    watched.run(atMs);
    for (const { sentence } of watched.observer.viewBuilder.get("findings")) told.add(textOf(sentence));
  }
  expect(watched.observer.viewBuilder.takeEvents().length).toBeGreaterThan(100);
  expect([...told]).toEqual([]);
});

it("sees no rename when a member moves to the address of a failed one", () => {
  const failed = client(1, "dc1", "10.1");
  const moved = client(2, "dc1", "10.1");
  const watched = new Watched([...datacenter("dc1", "10.1", 0), failed, moved], 1, 5_000);
  watched.run(30_000);
  watched.members.splice(
    -2,
    2,
    { ...moved, address: failed.address, incarnation: 2 },
    { ...failed, state: "dead" },
  );
  watched.run(90_000);
  expect(watched.observer.viewBuilder.get("findings")).toEqual([]);
});

function isServer({ tags }: FakeMember): boolean {
  return tags?.["role"] === "consul";
}

/** No suspicion lasts. */
function refuted(member: FakeMember): FakeMember {
  const { state, incarnation = 1 } = member;
  return state === "suspect" ? { ...member, state: "alive", incarnation: incarnation + 1 } : member;
}

/** memberlist drops the dead after half a minute; until then they are listed as such. */
function forget(members: FakeMember[]): void {
  const dead = members.findIndex(({ state }) => state === "dead" || state === "left");
  if (dead >= 0) members.splice(dead, 1);
}

describe("a foreign member of a watched pool", () => {
  it("is found within 2 s after it joins, when members are asked every second in rotation", () => {
    for (const seed of seedsOf(100)) {
      const watched = new Watched(datacenter("dc1", "10.1", 7), seed, 1_000);
      const joinedAt = 30_000 + 10 * seed;
      watched.run(joinedAt);
      expect(watched.observer.viewBuilder.get("findings"), `seed ${seed}`).toEqual([]);
      watched.members.push(client(1, "dc2", "10.2"));
      watched.run(joinedAt + 2_000);
      const findings = watched.observer.viewBuilder.get("findings");
      expect(findings, `seed ${seed}`).toMatchObject([
        { kind: "pools", certainty: "certain", id: "mix/P/dc1/dc2" },
      ]);
    }
  });

  it("is told once, however often it is seen, fails and returns", () => {
    const watched = new Watched(datacenter("dc1", "10.1", 7), 5, 1_000);
    watched.run(30_000);
    const foreign = client(1, "dc2", "10.2");
    watched.members.push(foreign);
    for (const state of ["alive", "suspect", "dead", "alive"] as const) {
      watched.members[watched.members.length - 1] = {
        ...foreign,
        state,
        incarnation: state === "alive" ? 9 : 2,
      };
      watched.run(40_000 + 10_000 * watched.members.length);
    }
    expect(watched.observer.viewBuilder.takeEvents().filter(({ kind }) => kind === "mixFound")).toHaveLength(
      1,
    );
    expect(watched.observer.viewBuilder.get("edges")).toMatchObject([
      { id: "edge/lan/dc1/dc2", expected: false, address: "10.2.1.1:8301" },
    ]);
  });
});

it("goes on asking the others at the same pace while one member is frozen", () => {
  const watched = new Watched(datacenter("dc1", "10.1", 2), 1, 5_000);
  watched.run(30_000);
  watched.network.frozen.add("dc1-s2");
  const frozenIp = watched.members.find(({ name }) => name === "dc1-s2")?.address.ip;
  watched.run(180_000);
  const { events, uttered } = watched.network;
  // Its first missed ping adds reads for a few seconds.
  const askedAt = uttered
    .filter(({ at, to, message }) => message.kind === "pushPull" && at > 45_000 && to.ip !== frozenIp)
    .map(({ at }) => at);
  const pauses = askedAt.slice(1).map((at, index) => at - (askedAt[index] ?? 0));
  // When it is the frozen member's turn, another is asked half a second later.
  expect(Math.min(...pauses)).toBeGreaterThan(4_400);
  expect(Math.max(...pauses)).toBeLessThan(5_600);
  expect(events.some(({ kind }) => kind === "unanswered")).toBe(true);
});

it("knows since when a member is alive only if it saw it come", () => {
  const watched = new Watched(datacenter("dc1", "10.1", 2), 1, 5_000);
  watched.run(60_000);
  watched.members.push(client(9, "dc1", "10.1"));
  watched.run(120_000);
  const { table } = watched.observer.viewBuilder;
  const since = (name: string): number | undefined => table.columns.stateSinceMs[table.find(name) ?? NaN];
  expect(since("dc1-c1")).toBe(0);
  expect(since("dc1-c9")).toBeGreaterThan(60_000);
});
