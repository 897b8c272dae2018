/** How long a cut takes to show, against measured cuts and against members of ours in virtual time. */
import { expect, it } from "vitest";
import { SwimPool } from "../../../engine/simulate/world/swimPool.ts";
import { lan, wan } from "../../../engine/protocol/swim/config.ts";
import { failureWindow, quietLimitMs } from "../../../engine/remediate/waitTimes.ts";
import type { Plane } from "../../../engine/view/pool/poolView.ts";
import { sampleOf } from "../../support/longRun.ts";

// The longest of several cuts, in seconds: memberlist 0.5.0 in virtual time, then real agents of Serf and Consul.
it.each([
  [16, 16, "lan", 26],
  [50, 50, "lan", 49],
  [4, 60, "lan", 394],
  [2, 198, "lan", 1_500],
  [4, 4, "lan", 31],
  [1, 1, "wan", 180],
] as const)(
  "%i agents find %i others in a %s pool within the window: %i s",
  (own, others, plane, seconds) => {
    const { fromMs, toMs } = failureWindow(own, others, plane);
    expect(fromMs).toBeLessThan(seconds * 1_000);
    expect(toMs).toBeGreaterThanOrEqual(seconds * 1_000);
  },
);

/** Until when each side heard the other one, and the longest time without a change on an agent that did; ms after the cut. */
function cut([a, b]: readonly [number, number], plane: Plane, seed: number) {
  const pool = new SwimPool(plane === "lan" ? lan() : wan(), seed);
  pool.addConverged(Array.from({ length: a + b }, (_, index) => `${index < a ? "a" : "b"}${index}`));
  // Somewhere in a round of probes.
  pool.run(20_000 + 7_000 * seed);
  const [inA, inB] = ["a", "b"].map((side) =>
    pool.members.map(({ node }) => node.name).filter((name) => name.startsWith(side)),
  );
  pool.world.network.partition(inA ?? [], inB ?? []);
  pool.world.network.partition(inB ?? [], inA ?? []);
  const heardUntilMs = { a: 0, b: 0 };
  const last = new Map<string, { heard: number; atMs: number }>();
  let stillForMs = 0;
  for (
    let atMs = 1_000;
    atMs <= 2 * failureWindow(Math.min(a, b), Math.max(a, b), plane).toMs;
    atMs += 1_000
  ) {
    pool.run(1_000);
    for (const { node, machine } of pool.members) {
      const side = node.name.startsWith("a") ? "a" : "b";
      const heard = [...machine.members()].filter(
        ({ name, state }) => !name.startsWith(side) && (state === "alive" || state === "suspect"),
      ).length;
      const before = last.get(node.name);
      if (heard > 0) heardUntilMs[side] = atMs;
      if (before?.heard !== heard) last.set(node.name, { heard, atMs });
      else if (heard > 0) stillForMs = Math.max(stillForMs, atMs - before.atMs);
    }
  }
  return { heardUntilMs, stillForMs };
}

it.each(
  sampleOf([
    [[1, 3], "lan"],
    [[3, 5], "lan"],
    [[1, 20], "lan"],
    [[10, 40], "lan"],
    [[4, 60], "lan"],
    [[1, 2], "wan"],
    [[2, 6], "wan"],
    [[3, 10], "wan"],
  ] as const),
)("sides of %j in a %s pool need no longer, and something changes all the while", (sizes, plane) => {
  const [a, b] = sizes;
  for (const seed of [1, 2]) {
    const { heardUntilMs, stillForMs } = cut(sizes, plane, seed);
    expect(heardUntilMs.a).toBeGreaterThan(0);
    expect(heardUntilMs.a).toBeLessThan(failureWindow(a, b, plane).toMs);
    expect(heardUntilMs.b).toBeLessThan(failureWindow(b, a, plane).toMs);
    expect(stillForMs).toBeLessThan(quietLimitMs(a + b, plane));
  }
});
