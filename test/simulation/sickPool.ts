/** A pool in virtual time with one trouble, and a guest that arrives after the trouble began. */
import { SeededRandom } from "../../engine/base/random.ts";
import { plainLink } from "../../engine/simulate/world/network.ts";
import type { SerfProcess } from "../../engine/simulate/world/serfWorld.ts";
import { isAboutHealth, type HealthKind } from "../../engine/view/kinds/findingKinds.ts";
import { GuestInPool } from "./guestInPool.ts";
import { SerfPool } from "./stories/serfPool.ts";

const LATENCY = { kind: "lognormal", medianMs: 1, sigma: 0.3 } as const;

export function startPool(size: number, seed: number, loss = 0): SerfPool {
  const pool = new SerfPool(seed, undefined, plainLink(LATENCY, loss));
  for (let at = 0; at < size; at += 1) {
    pool.add(`m${at}`);
    pool.run(20);
  }
  for (let second = 0; second < 300 && !pool.isComplete; second += 5) pool.run(5_000);
  return pool;
}

function namesBut(pool: SerfPool, sick: SerfProcess): string[] {
  return ["guest", ...pool.members.filter((member) => member !== sick).map(({ node }) => node.name)];
}

/** Returns the repair. */
function blockUdp(pool: SerfPool, sick: SerfProcess): () => void {
  const { network } = pool.world;
  const deliver = network.packet.bind(network);
  network.packet = (from, to) =>
    to.name === sick.node.name ? { kind: "lost", why: "partition" } : deliver(from, to);
  return () => void (network.packet = deliver);
}

function blockTcp(pool: SerfPool, sick: SerfProcess): void {
  const { network } = pool.world;
  const delay = network.streamDelayMs.bind(network);
  network.streamDelayMs = (from, to, isReply = false) =>
    to.name === sick.node.name && !isReply ? undefined : delay(from, to, isReply);
}

/** Repeats `begin` and then `end`, with these pauses after each, ms. */
function alternate(pool: SerfPool, begin: () => void, forMs: number, end: () => void, restMs: number): void {
  begin();
  pool.world.after(forMs, end);
  pool.world.after(forMs + restMs, () => alternate(pool, begin, forMs, end, restMs));
}

/** The troubles that plain observing can see. Each starts the trouble at one member. */
export const TROUBLES = {
  udpBlocked: blockUdp,
  tcpBlocked: blockTcp,
  packetLoss: (pool, sick) => {
    pool.world.network.disturb([sick.node.name], namesBut(pool, sick), { loss: 0.3 });
    pool.world.network.disturb(namesBut(pool, sick), [sick.node.name], { loss: 0.3 });
  },
  slowMember: (pool, sick) =>
    alternate(
      pool,
      () => sick.setPaused(true),
      3_000,
      () => sick.setPaused(false),
      2_000,
    ),
  unreachableAddress: (pool, sick) => {
    blockUdp(pool, sick);
    blockTcp(pool, sick);
  },
  flapping: (pool, sick) => {
    let reconnect = (): void => undefined;
    const cut = (): void => {
      reconnect = pool.world.network.partition([sick.node.name], namesBut(pool, sick));
    };
    alternate(pool, cut, 25_000, () => reconnect(), 50_000);
  },
  highLatency: (pool, sick) =>
    void pool.world.network.disturb([sick.node.name], namesBut(pool, sick), { delayMs: 700, jitterMs: 300 }),
  crashLoop: (pool, sick) =>
    alternate(
      pool,
      () => sick.stop(),
      40_000,
      () => sick.restart(),
      30_000,
    ),
  thisMachine: (pool, sick) => void pool.world.network.partition(["guest"], [sick.node.name]),
} satisfies Partial<Record<HealthKind, (pool: SerfPool, sick: SerfProcess) => void>>;
export type Trouble = keyof typeof TROUBLES;

export interface Run {
  /** From the guest's arrival to the right finding; Infinity if it didn't come. */
  readonly foundAfterMs: number;
  /** The ids of all other findings on the way, and those of them that name a healthy member. */
  readonly others: readonly string[];
  readonly blamingHealthy: readonly string[];
}

export function healthIds(guest: GuestInPool): string[] {
  return guest.findings.filter(isAboutHealth).map(({ id }) => id);
}

/** Observes until the right finding has lasted for 20 s, but no longer than `limitMs`. */
export function runTrouble(trouble: Trouble, size: number, seed: number, limitMs: number): Run {
  const random = new SeededRandom(seed);
  const pool = startPool(size, seed);
  const [first, sick] = [pool.members[0], pool.members[1 + random.below(size - 1)]];
  if (first === undefined || sick === undefined) throw new Error("the pool is too small");
  TROUBLES[trouble](pool, sick);
  pool.run(5_000 + random.below(30_000));
  const guest = new GuestInPool(pool, first, seed);
  const right = `${trouble}:${trouble === "thisMachine" ? "" : sick.node.name}`;
  const others = new Set<string>();
  let foundAfterMs = Infinity;
  for (let ms = 1_000; ms <= Math.min(limitMs, foundAfterMs + 20_000); ms += 1_000) {
    pool.run(1_000);
    for (const id of healthIds(guest)) {
      if (id === right) foundAfterMs = Math.min(foundAfterMs, ms);
      else others.add(id);
    }
  }
  const innocent = (id: string): boolean =>
    id.endsWith(":") || (trouble !== "thisMachine" && id.endsWith(`:${sick.node.name}`));
  return { foundAfterMs, others: [...others], blamingHealthy: [...others].filter((id) => !innocent(id)) };
}

/** The findings in a pool with 1 % loss whose members restart one by one, crash, come and go. */
export function liveOrdinarily(size: number, seed: number, forMs: number): string[] {
  const random = new SeededRandom(seed);
  const pool = startPool(size, seed, 0.01);
  const [first, ...running] = pool.members;
  if (first === undefined) throw new Error("the pool is empty");
  const guest = new GuestInPool(pool, first, seed);
  const found = new Set<string>();
  const run = (ms: number): void => {
    for (let passed = 0; passed < ms; passed += 1_000) {
      pool.run(1_000);
      for (const id of healthIds(guest)) found.add(id);
    }
  };
  const endMs = guest.nowMs + forMs;
  while (guest.nowMs < endMs) {
    for (const member of running.slice(0, 10)) {
      if (random.below(2) === 0) {
        member.command({ kind: "leave" });
        run(3_000);
      }
      member.stop();
      run(1_000 + random.below(20_000));
      member.restart();
      member.join(first.node.address);
      run(5_000 + random.below(15_000));
    }
    running.push(pool.add(`m${pool.members.length}`), pool.add(`m${pool.members.length}`));
    run(120_000);
    const [leaving, crashing] = running.splice(0, 2);
    leaving?.command({ kind: "leave" });
    run(3_000);
    leaving?.stop();
    crashing?.stop();
    run(180_000);
  }
  return [...found];
}

/** Five minutes, and the time that the guest takes to ping every member twice. */
export function timeLimitMs(size: number): number {
  return 300_000 + 2_000 * size;
}
