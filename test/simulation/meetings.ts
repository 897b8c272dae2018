/** Merges and ordinary operations in a watched pool, each other with another seed: sizes, clocks, moments and who asks. */
import { expect } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import type { SerfProcess } from "../../engine/simulate/world/serfWorld.ts";
import { SerfPool } from "./stories/serfPool.ts";
import { GuestInPool } from "./guestInPool.ts";
import { sidesOf, Watched, type Way } from "./watched.ts";

/** How far the clock of a pool may be ahead of its number of joins. */
const TICKS = [0, 0, 3, 50, 200] as const;

function watchedPool(seed: number, sizeMin: number, way: Way): Watched {
  const watched = new Watched(seed, 0, way);
  watched.other("own", watched.some(sizeMin, 12), watched.one(TICKS));
  return watched;
}

/** Two pools are joined. All who came are named, and nobody of ours; who can't be told apart is on neither side. */
export function runMerge(seed: number): void {
  const watched = watchedPool(seed, 2, "all");
  const own = watched.pool.members;
  const others = watched.other("other", watched.some(3, 10), watched.one(TICKS));
  watched.watch(watched.some(2, 12) * 5_000);
  const [here, there] = [watched.one(own), watched.one(others)];
  if (watched.some(0, 1) === 0) here.join(there.node.address);
  else there.join(here.node.address);
  watched.watch(40_000);
  const { sides } = watched;
  const names = (members: readonly SerfProcess[]): string[] => members.map(({ node }) => node.name).sort();
  expect(watched.mixes, `seed ${seed}`).toEqual([`certain: ${sides?.came.join(" ") ?? ""}`]);
  expect(sides?.own, `seed ${seed}`).toEqual(names(own));
  expect([...(sides?.came ?? []), ...(sides?.either ?? [])].sort(), `seed ${seed}`).toEqual(names(others));
}

/** How long a guest that asks as it does on sockets needs until a merge is certain, ms. Both pools may be large. */
export function runAlarm(seed: number): number {
  const random = new SeededRandom(seed);
  const pool = new SerfPool(seed);
  const grown = (name: string, size: number): SerfProcess[] => {
    const members: SerfProcess[] = [];
    for (let i = 1; i <= size; i += 1) {
      members.push(pool.add(`${name}-${i}`, members[0] ?? null));
      pool.run(300);
    }
    return members;
  };
  const one = (of: readonly SerfProcess[]): SerfProcess => of[random.below(of.length)] ?? own[0];
  const [first, ...others] = grown("own", 2 + random.below(63));
  if (first === undefined) throw new Error("a pool has members");
  const own = [first, ...others] as const;
  const came = grown("other", 3 + random.below(30));
  pool.run(30_000);
  const guest = new GuestInPool(pool, first, seed);
  pool.run(20_000 + random.below(20_000));
  const [here, there] = [one(own), one(came)];
  if (random.below(2) === 0) here.join(there.node.address);
  else there.join(here.node.address);
  return guest.alarmAfter(guest.nowMs, "certain");
}

/**
 * Two small pools are joined, by a member of either or by one that came while the guest watched. With `isCrowded`, an agent joins
 * ours within seconds of that. Nobody is put on the wrong side. Returns whether the member that ran the join has its side.
 */
export function runSides(seed: number, isCrowded: boolean): boolean {
  const watched = watchedPool(seed, 3, "all");
  const { pool } = watched;
  const own = [...pool.members];
  const others = watched.other("other", watched.some(3, 9), watched.one(TICKS));
  const guest = new GuestInPool(pool, watched.one(own), seed);
  pool.run(watched.some(16, 21) * 1_000);
  own.push(pool.add("own-late", watched.one(own)));
  pool.run(50_000);
  const [joiner, joined] =
    seed % 2 === 0 ? [watched.one(own), watched.one(others)] : [watched.one(others), watched.one(own)];
  if (isCrowded) pool.add("own-beside", watched.one(own));
  pool.run(watched.some(0, 4_000));
  joiner.join(joined.node.address);
  pool.run(45_000);
  const { own: ours = [], came = [] } = sidesOf(guest.observer) ?? {};
  expect(guest.findings.length, `seed ${seed}`).toBe(1);
  expect(
    [...ours.filter((name) => !name.startsWith("own")), ...came.filter((name) => name.startsWith("own"))],
    `seed ${seed}`,
  ).toEqual([]);
  return [...ours, ...came].includes(joiner.node.name);
}

/** Members of a pool of two of which only the later one joined: no more can be known than that both came together. */
export function runPair(seed: number): void {
  const pool = new SerfPool(seed);
  const grown = (name: string, through: SerfProcess | null): SerfProcess => {
    const member = pool.add(name, through);
    pool.run(1_000);
    return member;
  };
  const first = grown("own-1", null);
  for (const name of ["own-2", "own-3", "own-4"]) grown(name, first);
  const later = grown("other-2", grown("other-1", null));
  const guest = new GuestInPool(pool, first, seed);
  pool.run(12_000 + 1_000 * (seed % 20));
  later.join(first.node.address);
  expect(guest.alarmAfter(guest.nowMs, "possible"), `seed ${seed}`).toBeLessThan(30_000);
  expect(
    guest.findings.map(({ members }) => members.length),
    `seed ${seed}`,
  ).toEqual([2]);
}

/** An API tells only the pool's clock: a pool whose clock is ahead is likely, and of another one no more than its arrival is known. */
export function runApiMerge(seed: number): void {
  const watched = watchedPool(seed, 2, "api");
  const [here] = watched.pool.members;
  const isAhead = seed % 2 === 0;
  const others = watched.other("other", watched.some(2, 10), isAhead ? 50 : 0);
  watched.watch(watched.some(1, 12) * 5_000);
  const [ours, theirs] = [here, others[0]].map((member) => member?.node.membership.clock.time ?? 0);
  watched.one(others).join(watched.one(watched.pool.members.slice(0, 2)).node.address);
  watched.watch(40_000);
  if ((theirs ?? 0) > (ours ?? 0) + 30) {
    const { sides } = watched;
    expect(watched.mixes, `seed ${seed}`).toEqual([`likely: ${sides?.came.join(" ") ?? ""}`]);
    expect([...(sides?.came ?? []), ...(sides?.either ?? [])].sort(), `seed ${seed}`).toEqual(
      others.map(({ node }) => node.name).sort(),
    );
  } else expect(watched.mixes.join(), `seed ${seed}`).not.toContain("certain");
}

/** What operators do every day, several times in a row. Nothing is raised at any moment. */
export function runOrdinary(seed: number, way: Way = seed % 2 === 0 ? "seed" : "all"): void {
  const watched = watchedPool(seed, 1, way);
  watched.watch(watched.some(1, 8) * 5_000);
  const done: string[] = [];
  for (let turn = 1; turn <= 4; turn += 1) {
    const operation = watched.one(Object.keys(OPERATIONS));
    done.push(operation);
    OPERATIONS[operation]?.(watched, `${turn}`);
    watched.watch(watched.some(1, 10) * 5_000);
  }
  expect([...watched.alarms], `seed ${seed}: ${done.join()}`).toEqual([]);
}

const OPERATIONS: Readonly<Record<string, (watched: Watched, turn: string) => void>> = {
  grows: (watched, turn) => void watched.grow(`grown${turn}`, watched.some(1, 6), watched.some(0, 3) * 700),
  growsThroughAnybody: (watched, turn) => {
    for (let i = watched.some(1, 4); i > 0; i -= 1) {
      watched.pool.add(`any${turn}-${i}`, watched.one(watched.pool.members));
      watched.pool.run(100);
      watched.watch(watched.some(0, 3) * 5_000);
    }
  },
  startsMany: (watched, turn) => {
    const there = watched.pool.members;
    for (let i = watched.some(3, 15); i > 0; i -= 1)
      watched.pool.add(`burst${turn}-${i}`, watched.one(there));
  },
  restarts: (watched) => {
    const { members } = watched.pool;
    const again = watched.one(members);
    again.restart();
    const through = members.find(({ node }) => node.name !== again.node.name);
    if (through !== undefined) again.join(through.node.address);
  },
  crashesAndCrashes: (watched, turn) => {
    const [through, crashing] = watched.pool.members;
    for (let i = 0; i < 12 && through !== undefined && crashing !== undefined; i += 1) {
      crashing.file.text = "";
      crashing.restart();
      crashing.join(through.node.address);
      watched.pool.run(400 + 100 * i);
      if (i === 3) watched.pool.add(`beside${turn}`, through);
      if (i % 4 === 3) watched.watch(5_000);
    }
  },
  pullsInALoneAgent: (watched, turn) => {
    const lone = watched.pool.add(`lone${turn}`, null);
    watched.pool.run(watched.some(0, 40) * 1_000);
    const inviter = watched.one(watched.pool.members.filter((member) => member !== lone));
    inviter.join(lone.node.address);
  },
};
