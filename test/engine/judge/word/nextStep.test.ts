import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { LivedIn } from "../livedIn.ts";

const KEEP_OTHERS = "Don't restart or stop another server yet.";

/** How often the advice has that caution, in each of the next rounds. */
function cautions(consul: LivedIn, rounds: number): number[] {
  return Array.from({ length: rounds }, () => {
    consul.watch(1 / 6);
    return consul.report.step.filter(({ text }) => textOf(text) === KEEP_OTHERS).length;
  });
}

it("warns not to stop another server from a server's crash on, also when Autopilot marks it as left", () => {
  const consul = new LivedIn(3);
  consul.watch(2);
  expect(cautions(consul.set("failed", "srv-3"), 3)).toEqual([1, 1, 1]);
  expect(cautions(consul.set("left", "srv-3"), 5)).toEqual([1, 1, 1, 1, 1]);
  expect(cautions(consul.set("alive", "srv-3"), 2)).toEqual([0, 0]);
});

it("gives no such warning for a failed client", () => {
  const consul = new LivedIn(3);
  consul.watch(2);
  expect(cautions(consul.set("failed", "web-1"), 3)).toEqual([0, 0, 0]);
});
