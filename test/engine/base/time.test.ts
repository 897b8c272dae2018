import * as fc from "fast-check";
import { expect, it } from "vitest";
import { isoMs, utcMs, utcText } from "../../../engine/base/time.ts";

it("agrees with the platform on every time of 4,000 years", async () => {
  const range = {
    min: new Date("0400-01-01T00:00:00Z"),
    max: new Date("4400-01-01T00:00:00Z"),
    noInvalidDate: true,
  };
  await fc.assert(
    fc.property(fc.date(range), (date) => {
      expect(isoMs(date.toISOString())).toBe(date.getTime());
    }),
    { numRuns: 2_000 },
  );
});

it("converts a time with an offset to UTC", () => {
  expect(isoMs("2022-06-01T17:31:24.719+0300")).toBe(Date.UTC(2022, 5, 1, 14, 31, 24, 719));
  expect(isoMs("2022-06-01T17:31:24-07:30")).toBe(Date.UTC(2022, 5, 2, 1, 1, 24));
});

it("refuses dates and times that do not exist", () => {
  expect(utcMs([2026, 13, 1], [0, 0, 0])).toBeUndefined();
  expect(utcMs([2026, 1, 1], [24, 0, 0])).toBeUndefined();
  expect(utcMs([2026, 2, 31], [0, 0, 0])).toBeUndefined();
  expect(utcMs([2100, 2, 29], [0, 0, 0])).toBeUndefined();
  expect(isoMs("yesterday")).toBeUndefined();
});

it("writes any moment of the years 0 to 9999 as ISO 8601 has it", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: -62_167_219_200_000, max: 253_402_300_799_999 }), (atMs) => {
      expect(utcText(atMs)).toBe(`${new Date(atMs).toISOString().slice(0, 19).replace("T", " ")}Z`);
    }),
  );
});
