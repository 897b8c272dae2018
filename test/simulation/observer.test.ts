/** An observer with a bad network joins a healthy pool, in virtual time. A member crashes meanwhile. */
import { expect, it } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import { handleMemberEvent } from "../../engine/observe/client/memberEvents.ts";
import { OBSERVER_TAGS } from "../../engine/protocol/products/tags.ts";
import { asObserver, serfAgent, type SerfConfig } from "../../engine/protocol/serf/config.ts";
import { Network, plainLink } from "../../engine/simulate/world/network.ts";
import { SerfWorld, type SerfProcess } from "../../engine/simulate/world/serfWorld.ts";
import { isGone } from "../../engine/view/members/memberStates.ts";
import { isFullRun } from "../support/fullRun.ts";
import { ObserverAccusesNobody } from "./checkers/observer-accuses-nobody.ts";
import { GuestInPool } from "./guestInPool.ts";

const SEEDS = Array.from({ length: isFullRun ? 200 : 10 }, (_, index) => index + 1);
const OBSERVER = asObserver(serfAgent());
/** Our member and our guest are on one machine. */
const LAPTOP = ["laptop", "guest"];

class JoinedPool {
  readonly world: SerfWorld;
  readonly checker = new ObserverAccusesNobody("laptop");
  readonly first: SerfProcess;
  readonly last: SerfProcess;
  readonly own: SerfProcess;
  readonly names: string[];
  private readonly guest: GuestInPool;

  constructor(seed: number, size: number, config: SerfConfig) {
    const link = plainLink({ kind: "uniform", minMs: 0.2, maxMs: 2 });
    this.world = new SerfWorld(new Network(new SeededRandom(seed), link), 1_000_000, 1_000);
    this.names = Array.from({ length: size }, (_, i) => `m${i + 1}`);

    this.first = this.start(1);
    this.last = this.first;
    for (let number = 2; number <= size; number += 1) this.last = this.start(number);
    this.run(35_000);

    this.guest = new GuestInPool(this, this.first, seed);
    this.own = this.world.start({
      name: "laptop",
      address: { ip: "10.0.0.99", port: 7946 },
      tags: OBSERVER_TAGS,
      config,
      onEvent: (event) => handleMemberEvent(this.guest.observer, this.world.wallMs, this.own.node, event),
    });
    this.own.join(this.first.node.address);
    this.world.watch(this.checker);
    this.run(10_000 + this.world.random.below(30_000));
  }

  run(ms: number): void {
    this.world.runFor(ms);
  }

  /** Returns the name of the member. Just before, it announces something that may stay in the observer's socket. */
  crash(): string {
    this.last.command({ kind: "setTags", tags: [["version", "2"]] });
    this.run(1_000);
    this.last.stop();
    this.checker.killed.add(this.last.node.name);
    return this.last.node.name;
  }

  /** Whether the view is current, has a row for each member and none for us, and shows only the crashed one as gone. */
  get isViewRight(): boolean {
    const { viewBuilder, contact } = this.guest.observer;
    const isRight = (name: string): boolean => {
      const state = viewBuilder.state(viewBuilder.table.find(name) ?? -1);
      return this.checker.killed.has(name) ? isGone(state) : state === "alive";
    };
    const isCurrent = contact.knownUntilMs(this.world.wallMs) === this.world.wallMs;
    return isCurrent && viewBuilder.table.count === this.names.length && this.names.every(isRight);
  }

  /** Runs until `isDone`, for two minutes at most, and returns how long that took. */
  msUntil(isDone: () => boolean): number {
    const from = this.world.now;
    while (!isDone() && this.world.now < from + 120_000) this.run(100);
    return this.world.now - from;
  }

  private start(number: number): SerfProcess {
    const address = { ip: `10.0.0.${number}`, port: 7946 };
    const member = this.world.start({ name: `m${number}`, address, tags: [], config: serfAgent() });
    if (number > 1) member.join(this.first.node.address);
    this.run(1_000);
    return member;
  }
}

/** Each begins a fault, and returns its repairs. */
const FAULTS: Record<string, (pool: JoinedPool) => (() => void)[]> = {
  "its incoming packets are dropped": ({ world, names }) => [world.network.partition(names, LAPTOP)],
  "its outgoing packets are dropped": ({ world, names }) => [world.network.partition(LAPTOP, names)],
  "30 % of both are dropped": ({ world, names }) => [
    world.network.disturb(names, LAPTOP, { loss: 0.3 }),
    world.network.disturb(LAPTOP, names, { loss: 0.3 }),
  ],
  "it is frozen": ({ world, names, own }) => {
    own.setPaused(true);
    return [world.network.partition(["guest"], names), () => own.setPaused(false)];
  },
};

/** A minute of the fault, in which a member crashes. With every other seed, it is pruned too. */
function suffer(
  seed: number,
  fault: string,
  config: SerfConfig,
): { violations: string[]; rightAfterMs: number } {
  const pool = new JoinedPool(seed, 3 + (seed % 6), config);
  const repairs = FAULTS[fault]?.(pool) ?? [];
  const repairAt = pool.world.now + 60_000;

  pool.run(pool.world.random.below(5_000));
  const node = pool.crash();
  pool.run(30_000);
  if (seed % 2 === 0) pool.first.command({ kind: "forceLeave", node, prune: true });
  pool.world.run(repairAt);

  for (const repair of repairs) repair();
  const rightAfterMs = pool.msUntil(() => pool.isViewRight);
  pool.run(60_000);
  const isBack = pool.first.aliveNames().includes("laptop") && pool.isViewRight;
  return { violations: [...pool.checker.violations, ...(isBack ? [] : ["it isn't back"])], rightAfterMs };
}

it.each(Object.keys(FAULTS))(
  "an observer harms nobody when %s, and is right 30 s after the repair",
  (fault) => {
    for (const seed of SEEDS) {
      const { violations, rightAfterMs } = suffer(seed, fault, OBSERVER);
      expect(violations, `seed ${seed}`).toEqual([]);
      expect(rightAfterMs, `seed ${seed}`).toBeLessThan(30_000);
    }
  },
);

it("a full member in its place accuses healthy members", () => {
  const { violations } = suffer(1, "its incoming packets are dropped", serfAgent());
  expect(violations.join()).toContain("laptop suspects m");
});

it.each([3, 4, 8])(
  "in a pool of %i, a crash is shown within a probe of when a full member shows it",
  (size) => {
    const meanMs = (config: SerfConfig): number => {
      const times = SEEDS.map((seed) => {
        const pool = new JoinedPool(seed, size, config);
        pool.crash();
        return pool.msUntil(() => pool.isViewRight);
      });
      return times.reduce((sum, ms) => sum + ms) / SEEDS.length;
    };
    expect(meanMs(OBSERVER)).toBeLessThan(meanMs(serfAgent()) + 1_000);
  },
);
