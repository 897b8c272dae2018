/** What an observer makes of all that happened while it didn't read the pool. */
import { assert, describe, expect, it } from "vitest";
import { outcomeOf } from "../../../../../engine/view/report/verdicts.ts";
import { GuestInPool } from "../../../../simulation/guestInPool.ts";
import { startPool, TROUBLES } from "../../../../simulation/sickPool.ts";
import { Watched, type Way } from "../../../../simulation/watched.ts";
import { seedsOf } from "../../../../support/longRun.ts";
import { reportOn } from "../../../view/judged.ts";

function watchedPool(seed: number, way: Way = "seed"): Watched {
  const watched = new Watched(seed, 4, way);
  watched.watch(60_000);
  return watched;
}

/** Three members join, while leaves and restarts move the clock between them. */
function churn({ pool }: Watched, stepMs: number): void {
  for (const name of ["new-1", "new-2", "new-3"]) {
    pool.add(name);
    pool.run(stepMs);
    for (const { node } of pool.members) node.membership.clock.witness(node.membership.clock.time + 4);
  }
}

it.each([12_000, 60_000])("members that joined %i ms apart in a pause are no merge", (stepMs) => {
  const watched = watchedPool(1);
  churn(watched, stepMs);
  watched.watch(60_000);
  expect([...watched.alarms]).toEqual([]);
});

it("plain growth in a pause raises no question", () => {
  const watched = watchedPool(1);
  watched.grow("new", 4, 30_000);
  watched.watch(60_000);
  expect([[...watched.alarms], watched.view.census?.question]).toEqual([[], undefined]);
});

it("a merge from before a pause stays, and doesn't take in who joined since", () => {
  const watched = new Watched(1, 4, "seed");
  const own = watched.pool.members;
  const others = watched.other("other", 4);
  watched.watch(60_000);
  watched.one(others).join(watched.one(own).node.address);
  watched.watch(60_000);
  const before = watched.mixes;
  expect(before.join()).toMatch(/^certain: other-/);

  churn(watched, 60_000);
  watched.watch(60_000);
  expect(watched.mixes).toEqual(before);
});

it.each(seedsOf(6))("a merge in a pause is found or asked about, whatever the clocks, seed %i", (seed) => {
  for (const way of ["seed", "all", "api"] as const)
    for (const ticks of [0, 5, 500]) {
      const watched = watchedPool(seed, way);
      const own = watched.pool.members;
      const others = watched.other("other", 4, ticks);
      // Members that have all restarted have no early join times.
      if (ticks > 0) for (const each of others) each.join(watched.one(others).node.address);
      watched.pool.run(10_000);
      watched.one(others).join(watched.one(own).node.address);
      watched.pool.run(150_000);
      watched.watch(60_000);

      const answer = watched.mixes[0] ?? watched.view.census?.question?.sides.join();
      expect(answer, `${way}, ${ticks} ticks`).toContain("other-");
      expect(watched.mixes.join()).not.toContain("own-");
    }
});

it("a long interval that the user has set is no pause", () => {
  const { contact } = new Watched(1, 0).observer;
  contact.intervalMs = 60_000;
  for (const second of [1, 61, 121, 181, 241, 341]) contact.answered(second * 1_000, "a");
  expect(contact.pauses.map(({ toMs }) => toMs / 1_000)).toEqual([341]);
});

it.each(["seed", "api"] as const)(
  "after a sleep, a watch by %s can't tell until it has read again",
  (way) => {
    const watched = watchedPool(1, way);
    watched.pool.run(40_000);
    expect(reportOn(watched.view).problems).toMatchObject([{ kind: "silent" }]);
    watched.watch(5_000);
    expect(outcomeOf(reportOn(watched.view))).toBe("well");
  },
);

describe("a guest that loses its network", () => {
  function observed(size: number, seed: number) {
    const pool = startPool(size, seed);
    const [first, second] = pool.members;
    assert(first && second);
    const guest = new GuestInPool(pool, first, seed);
    const { viewBuilder } = guest.observer;
    const found = new Set<string>();
    const run = (seconds: number): string => {
      for (let passed = 0; passed < seconds; passed += 1) {
        pool.run(1_000);
        for (const { id } of guest.findings) found.add(id);
      }
      return outcomeOf(reportOn(viewBuilder.snapshot(guest.nowMs)));
    };
    const drop = (seconds: number): string => {
      const reconnect = pool.world.network.partition(
        ["guest"],
        pool.members.map(({ node }) => node.name),
      );
      const outcome = run(seconds);
      reconnect();
      return outcome;
    };
    run(5 * size + seed);
    return { pool, second, found, run, drop };
  }

  it.each(seedsOf(6))("can't tell meanwhile, and blames no member, seed %i", (seed) => {
    for (const size of [3, 9, 30]) {
      const { found, run, drop } = observed(size, seed);
      expect([drop(30), run(20), drop(240), run(65)]).toEqual(["unknown", "well", "unknown", "well"]);
      for (const seconds of [8, 12, 8, 15, 10]) {
        drop(seconds);
        run(20);
      }
      expect([...found], `${size} members`).toEqual([]);
    }
  });

  it("still finds a port that is really blocked", () => {
    const { pool, second, found, run, drop } = observed(9, 1);
    TROUBLES.tcpBlocked(pool, second);
    drop(60);
    run(180);
    expect([...found]).toEqual(["tcpBlocked:m1"]);
  });
});
