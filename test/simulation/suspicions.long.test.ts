/** A guest of a simulated pool shows suspicions as they happen, once each, and costs no more at rest. */
import { expect, it } from "vitest";
import { GuestInPool } from "./guestInPool.ts";
import { Killings, killInNewPools } from "./killings.ts";
import type { SerfPool } from "./stories/serfPool.ts";
import { healthIds, startPool } from "./sickPool.ts";

function watch(size: number, intervalMs?: number): { pool: SerfPool; guest: GuestInPool } {
  const pool = startPool(size, size);
  const [seed] = pool.members;
  if (seed === undefined) throw new Error("the pool is empty");
  return { pool, guest: new GuestInPool(pool, seed, size, intervalMs) };
}

const median = (all: number[]): number => all.sort((a, b) => a - b)[all.length >> 1] ?? NaN;

it("shows suspicions and failures within a second, and each once", () => {
  const killings = killInNewPools(12, 20);
  const seen = killings.flatMap(({ suspectedLateMs }) => suspectedLateMs ?? []);
  expect(seen.length).toBeGreaterThanOrEqual(19);
  expect(median(seen)).toBeLessThan(1_000);
  expect(Math.max(...killings.map(({ failedLateMs }) => failedLateMs))).toBeLessThan(5_000);
  expect(median(killings.map(({ failedLateMs }) => failedLateMs))).toBeLessThan(1_000);
  for (const { shown } of killings)
    expect(shown.filter((kind) => kind.startsWith("member")).join()).toMatch(
      /^(memberSuspected,)?memberFailed$/,
    );
});

it("shows the failure of the member that it asked first as soon as any other", () => {
  const killings = new Killings(20, 1);
  killings.pool.run(12_000);
  expect(killings.kill(0).failedLateMs).toBeLessThan(1_000);
});

it("reads one list in five seconds at rest, also while a member stays dead", () => {
  const { pool, guest } = watch(8);
  const readsInFiveMinutes = (): { asked: number; answered: number } => {
    const { asked, answered } = guest.reads;
    pool.run(300_000);
    return { asked: guest.reads.asked - asked, answered: guest.reads.answered - answered };
  };
  pool.run(1_000);
  expect(readsInFiveMinutes()).toEqual({ asked: 60, answered: 60 });
  pool.members[3]?.stop();
  pool.run(20_000);
  // It may be behind a partition, so it keeps its turn four more times.
  expect(readsInFiveMinutes()).toEqual({ asked: 64, answered: 60 });
  expect(readsInFiveMinutes()).toEqual({ asked: 60, answered: 60 });
});

it("adds no reads to an interval that the user made longer", () => {
  const { pool, guest } = watch(8, 10_000);
  pool.run(1_000);
  pool.members[3]?.stop();
  pool.run(60_000);
  expect(guest.reads.asked).toBe(7);
});

it("takes a third of the pool that freezes for no silent pool, and blames no other member", () => {
  const { pool, guest } = watch(12);
  pool.run(30_000);
  const frozen = pool.members.slice(8);
  const about = new Set<string>();
  guest.onEvent = ({ member, kind }) => {
    if (kind !== "healthFound") about.add(member);
  };
  for (const member of frozen) member.setPaused(true);
  pool.run(25_000);
  expect([...about].sort()).toEqual(frozen.map(({ node }) => node.name).sort());
  expect(healthIds(guest).filter((id) => /:m[0-7]$/.test(id))).toEqual([]);
});

it("shows both suspicions when two of five members crash before its first ping", () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const { pool, guest } = new Killings(5, seed);
    pool.run(50);
    const suspected: string[] = [];
    guest.onEvent = ({ kind, member }) => {
      if (kind === "memberSuspected") suspected.push(member);
    };
    for (const { node } of pool.members.slice(3)) pool.world.remove(node);
    pool.run(30_000);
    expect(suspected.sort(), `seed ${seed}`).toEqual(["m3", "m4"]);
  }
});
