/** A guest names the member and the cause in simulated pools, and finds nothing in ordinary life. */
import { expect, it, vi } from "vitest";
import { GuestInPool } from "./guestInPool.ts";
import { healthIds, liveOrdinarily, runTrouble, startPool, TROUBLES, type Trouble } from "./sickPool.ts";

vi.setConfig({ testTimeout: 120_000 });

it.each(Object.keys(TROUBLES) as Trouble[])("finds %s, and blames no healthy member", (trouble) => {
  // A member must come back three times to be flapping.
  const limitMs = trouble === "flapping" || trouble === "crashLoop" ? 300_000 : 60_000;
  for (const size of [5, 6, 8]) {
    const { foundAfterMs, blamingHealthy } = runTrouble(trouble, size, size, limitMs);
    expect(blamingHealthy).toEqual([]);
    expect(foundAfterMs).toBeLessThanOrEqual(limitMs);
  }
});

// Each of six members is read every 30 s, so all turns of m3 could come while it runs.
it.each([0, 5, 10, 15, 20, 25])("finds a crash loop in step with the reads, %i s after them", (offset) => {
  const pool = startPool(6, 1);
  const [first, , , sick] = pool.members;
  if (first === undefined || sick === undefined) throw new Error("the pool is too small");
  const guest = new GuestInPool(pool, first, 1);
  pool.run(60_000 + 1_000 * offset);

  for (let crash = 0; crash < 3; crash += 1) {
    sick.stop();
    pool.run(18_000);
    sick.restart();
    sick.join(first.node.address);
    pool.run(12_000);
  }
  expect(healthIds(guest)).toEqual(["crashLoop:m3"]);
});

it("ends a finding by itself once the trouble is over", () => {
  const pool = startPool(6, 1);
  const [first] = pool.members;
  if (first === undefined) throw new Error("the pool is empty");
  const undo = pool.world.network.disturb(["m3"], ["guest", "m0", "m1", "m2", "m4", "m5"], { loss: 0.5 });
  const guest = new GuestInPool(pool, first, 1);
  pool.run(180_000);
  expect(healthIds(guest)).toEqual(["packetLoss:m3"]);
  undo();
  pool.run(240_000);
  expect(healthIds(guest)).toEqual([]);
});

it.each([3, 8])("raises no new finding when UDP is opened again on all %i members", (size) => {
  const pool = startPool(size, 1);
  const [first] = pool.members;
  if (first === undefined) throw new Error("the pool is empty");
  const guest = new GuestInPool(pool, first, 1);
  pool.run(30_000);

  const repairs = pool.members.map((member) => TROUBLES.udpBlocked(pool, member));
  pool.run(150_000);
  expect(healthIds(guest)).toEqual(["udpBlocked:"]);

  for (const repair of repairs.reverse()) repair();
  const found = new Set<string>();
  for (let second = 0; second < 240; second += 1) {
    pool.run(1_000);
    for (const id of healthIds(guest)) found.add(id);
  }
  expect([...found]).toEqual(["udpBlocked:"]);
  expect(healthIds(guest)).toEqual([]);
});

it("finds nothing in ten minutes of restarts, scaling and 1 % loss", () => {
  expect(liveOrdinarily(8, 1, 600_000)).toEqual([]);
});
