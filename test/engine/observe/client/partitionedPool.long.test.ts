/** A guest reaches both halves of a cut pool, and hears each of them give up on the other. */
import { assert, expect, it } from "vitest";
import { GuestInPool } from "../../../simulation/guestInPool.ts";
import { startPool } from "../../../simulation/sickPool.ts";

// With these seeds, the far half is heard first, and the turn of the named member comes late.
it.each([
  [6, 27],
  [12, 1],
  [12, 5],
  [30, 1],
  [30, 3],
])("of %i members, shows one of its own half as failed for under 20 s, seed %i", (size, seed) => {
  const pool = startPool(size, seed);
  const [named] = pool.members;
  assert(named);
  const guest = new GuestInPool(pool, named, seed);
  pool.run(6_000 * size + 250 * seed);

  const names = pool.members.map(({ node }) => node.name);
  const [near, far] = [names.slice(0, size / 2), names.slice(size / 2)];
  pool.world.network.partition(near, far);
  pool.world.network.partition(far, near);

  const { viewBuilder } = guest.observer;
  const isFailed = (name: string): boolean =>
    viewBuilder.state(viewBuilder.table.find(name) ?? -1) === "failed";
  const seconds = Array.from({ length: 120 }, () => {
    pool.run(1_000);
    return near.some(isFailed);
  });
  expect(seconds.filter(Boolean).length).toBeLessThan(20);
  expect(names.filter(isFailed)).toEqual(far);
});
