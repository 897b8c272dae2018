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
  [30, 2],
  [30, 3],
  [30, 24],
])("of %i members, never shows one of its own half as failed, seed %i", (size, seed) => {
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
  const failed: string[] = [];
  guest.onEvent = ({ kind, member }) => {
    if (kind === "memberFailed") failed.push(member);
  };
  pool.run(120_000);

  expect(failed.sort()).toEqual(far.toSorted());
  expect(names.map((name) => viewBuilder.state(viewBuilder.table.find(name) ?? -1))).toEqual([
    ...near.map(() => "alive"),
    ...far.map(() => "failed"),
  ]);
});

it.each([
  ["another member", 3],
  ["the followed member", 0],
])("shows the crash of %s within 15 s", (_, at) => {
  for (const seed of [1, 2, 3]) {
    const pool = startPool(12, seed);
    const [named, crashed] = [pool.members[0], pool.members[at]];
    assert(named && crashed);
    const guest = new GuestInPool(pool, named, seed);
    pool.run(72_000 + 250 * seed);

    const failed: string[] = [];
    guest.onEvent = ({ kind, member }) => {
      if (kind === "memberFailed") failed.push(member);
    };
    crashed.stop();
    pool.run(15_000);
    expect(failed).toEqual([`m${at}`]);
  }
});
