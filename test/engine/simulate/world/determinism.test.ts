/** The same seed gives the same run, packet by packet, on every machine and every version of Node. */
import { expect, it } from "vitest";
import { digestOf } from "./roughMinute.ts";

it.each([
  [1, "46cd45a4"],
  [2, "055b19f2"],
])("runs seed %i as it always did", (seed, digest) => {
  expect(digestOf(seed)).toBe(digest);
});

it("runs different seeds differently", () => {
  expect(digestOf(3)).not.toBe(digestOf(4));
});
