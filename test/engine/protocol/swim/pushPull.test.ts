import { expect, it } from "vitest";
import type { Instant } from "../../../../engine/base/time.ts";
import { SwimPool } from "../../../../engine/simulate/world/swimPool.ts";
import { lan } from "../../../../engine/protocol/swim/config.ts";

it("computes the wait for its first exchange from the pool's size when the wait begins, not at the start", () => {
  const pool = new SwimPool(lan(), 1);
  const begun: Instant[] = [];
  pool.world.watch({
    onEvent: (now, _node, event) => {
      if (event.kind === "pushPullMerged" && event.isOurs && !event.join) begun.push(now);
    },
  });
  for (let i = 0; i < 70; i += 1) pool.add(`n${i}`, i * 20);
  pool.run(122_000);
  // Each waits a random part of 30 s, then three intervals of 30 s. Only those whose random part ended before the pool
  // was complete wait less.
  expect(begun).toHaveLength(70);
  expect(begun.filter((at) => at > 90_000).length).toBeGreaterThan(63);
  expect(Math.max(...begun) - Math.min(...begun.filter((at) => at > 90_000))).toBeGreaterThan(25_000);
});
