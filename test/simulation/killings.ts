/** Kills members of a pool in virtual time, and compares what a guest shows with what the members know. */
import { SeededRandom } from "../../engine/base/random.ts";
import type { SerfProcess } from "../../engine/simulate/world/serfWorld.ts";
import type { PoolEvent } from "../../engine/view/event.ts";
import type { GuestInPool } from "./guestInPool.ts";
import type { SerfPool } from "./scenarios/serfPool.ts";

export interface Killing {
  /** After the first accuser, ms; undefined if the guest never showed the suspicion. */
  readonly suspectedLateMs: number | undefined;
  /** After the median member, ms. */
  readonly failedLateMs: number;
  /** The kinds of the guest's events about the victim, until it was started again. */
  readonly shown: readonly PoolEvent["kind"][];
  /** The bytes of all lists that the guest read meanwhile. */
  readonly bytes: number;
}

/** Kills one member, waits until all know it, and starts it again. */
export function kill(pool: SerfPool, guest: GuestInPool, victim: SerfProcess): Killing {
  const { name } = victim.node;
  const others = pool.members.filter((member) => member !== victim);
  const [bytesBefore, events, failedAt] = [guest.reads.bytes, new Array<PoolEvent>(), new Array<number>()];
  let suspectedAt = Infinity;
  guest.onEvent = (event) => void (event.member === name && events.push(event));
  for (const { worldNode } of others) {
    worldNode.onEvent = (heard) => {
      const event = heard.kind === "swim" ? heard.event : undefined;
      if (event?.kind === "memberSuspected" && event.name === name)
        suspectedAt = Math.min(suspectedAt, guest.nowMs);
      if (heard.kind === "memberFailed" && heard.name === name) failedAt.push(guest.nowMs);
    };
  }
  const shownAt = (kind: PoolEvent["kind"]): number | undefined =>
    events.find((event) => event.kind === kind)?.atMs;
  victim.stop();
  pool.run(120_000, () => failedAt.length === others.length && shownAt("memberFailed") !== undefined);
  pool.run(5_000);
  const shownSuspectAt = shownAt("memberSuspected");
  const killing = {
    suspectedLateMs: shownSuspectAt === undefined ? undefined : shownSuspectAt - suspectedAt,
    failedLateMs: (shownAt("memberFailed") ?? Infinity) - (failedAt[failedAt.length >> 1] ?? NaN),
    shown: events.map(({ kind }) => kind),
    bytes: guest.reads.bytes - bytesBefore,
  };
  victim.restart();
  return killing;
}

/** Kills `count` members by chance, the seed among them, with at least `restMs` of rest before each. */
export function killInTurn(pool: SerfPool, guest: GuestInPool, count: number, restMs: number): Killing[] {
  const random = new SeededRandom(count);
  return Array.from({ length: count }, () => {
    pool.run(restMs + random.below(10_000));
    const victim = pool.members[random.below(pool.members.length)];
    if (victim === undefined) throw new Error("the pool is empty");
    return kill(pool, guest, victim);
  });
}
