import * as fc from "fast-check";
import { expect, it } from "vitest";
import { RecentNumbers } from "../../../../engine/simulate/world/recentNumbers.ts";

it("never claims a rumour that it has not heard, whatever the order of the numbers", async () => {
  const numbers = fc.array(fc.integer({ min: 1, max: 40_000 }), { maxLength: 60 });
  await fc.assert(
    fc.property(numbers, numbers, (heard, asked) => {
      const before = new RecentNumbers();
      for (const number of heard) before.add(number);
      for (const number of asked) if (before.has(number)) expect(heard).toContain(number);
    }),
  );
});

it("remembers the latest thousands, and nothing once it is cleared", () => {
  const before = new RecentNumbers();
  for (let number = 1; number <= 20_000; number += 1) before.add(number);
  expect([before.has(20_000), before.has(13_000), before.has(1)]).toEqual([true, true, false]);
  before.clear();
  expect(before.has(20_000)).toBe(false);
});
