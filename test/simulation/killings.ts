/** Kills members of a pool in virtual time, and compares what a guest shows with what the members know. */
import { lan } from "../../engine/protocol/swim/config.ts";
import type { SwimCommand, SwimEvent } from "../../engine/protocol/swim/events.ts";
import { memberAddress, SwimPool } from "../../engine/simulate/world/swimPool.ts";
import type { PoolEvent } from "../../engine/view/pool/event.ts";
import { GuestInPool } from "./guestInPool.ts";

export interface Killing {
  /** After the first accuser, ms; undefined if the guest never showed the suspicion. */
  readonly suspectedLateMs: number | undefined;
  /** After the median member, ms. */
  readonly failedLateMs: number;
  /** The kinds of the guest's events about the victim. */
  readonly shown: readonly PoolEvent["kind"][];
  /** The bytes of all lists that the guest read meanwhile. */
  readonly bytes: number;
}

/** Members of plain memberlist, which need no time to find each other, and a guest that asks the first of them. */
export class Killings {
  readonly pool: SwimPool;
  readonly guest: GuestInPool<SwimCommand, SwimEvent>;

  constructor(size: number, seed: number) {
    this.pool = new SwimPool(lan(), seed);
    this.pool.addConverged(Array.from({ length: size }, (_, index) => `m${index}`));
    this.pool.run(2_000);
    this.guest = new GuestInPool(this.pool, { node: { address: memberAddress(0) } }, seed);
  }

  /** Kills a member, and waits until half of the others and the guest have called it failed. */
  kill(index: number): Killing {
    const { pool, guest } = this;
    const [name, victim, bytesBefore] = [`m${index}`, pool.members[index], guest.reads.bytes];
    if (victim === undefined) throw new Error(`there is no ${name}`);
    pool.world.remove(victim.node);
    const others = pool.members.filter(({ node }) => node.isRunning);
    const events: PoolEvent[] = [];
    const failedAt: number[] = [];
    let suspectedAt = Infinity;
    guest.onEvent = (event) => {
      if (event.member === name) events.push(event);
    };
    for (const { node } of others) {
      node.onEvent = (event) => {
        if (event.kind === "memberSuspected" && event.name === name)
          suspectedAt = Math.min(suspectedAt, guest.nowMs);
        if (event.kind === "memberDead" && event.member.name === name) failedAt.push(guest.nowMs);
      };
    }
    const shownAt = (kind: PoolEvent["kind"]): number | undefined =>
      events.find((event) => event.kind === kind)?.atMs;
    const middle = others.length >> 1;
    pool.run(120_000, () => failedAt.length > middle && shownAt("memberFailed") !== undefined);
    pool.run(5_000);
    const shownSuspectAt = shownAt("memberSuspected");
    return {
      suspectedLateMs: shownSuspectAt === undefined ? undefined : shownSuspectAt - suspectedAt,
      failedLateMs: (shownAt("memberFailed") ?? Infinity) - (failedAt[middle] ?? NaN),
      shown: events.map(({ kind }) => kind),
      bytes: guest.reads.bytes - bytesBefore,
    };
  }
}

/** Kills one member in each of `count` new pools, at different moments between two of the guest's turns. */
export function killInNewPools(size: number, count: number): Killing[] {
  return Array.from({ length: count }, (_, run) => {
    const killings = new Killings(size, run + 1);
    killings.pool.run(6_000 + (25_000 * run) / count);
    return killings.kill(1 + (run % (size - 1)));
  });
}
