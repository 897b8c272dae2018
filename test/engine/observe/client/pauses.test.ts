/** What an observer makes of all that happened while it didn't read the pool. */
import { expect, it } from "vitest";
import { Pauses } from "../../../../engine/observe/client/pauses.ts";
import { Watched, type Way } from "../../../simulation/watched.ts";
import { seedsOf } from "../../../support/longRun.ts";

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

it("a long interval that the user has set soon stops counting as a pause", () => {
  const pauses = new Pauses(new Watched(1, 0).observer.viewBuilder);
  for (const second of [1, 61, 121, 181, 241, 341]) pauses.heard(second * 1_000);
  expect(pauses.all.map(({ toMs }) => toMs / 1_000)).toEqual([61, 121, 341]);
});
