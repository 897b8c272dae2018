import { expect, it } from "vitest";
import { dateOf } from "../../../../../engine/io/network/http/certificateDates.ts";

it.each([
  [365, 15, "valid"],
  [365, 13, "expiring"],
  [30, 4, "valid"],
  [30, 2, "expiring"],
  [1, 0.5, "valid"],
  [365, -1, "expired"],
])("a certificate of %i days with %d left is %s", (life, left, state) => {
  const dayText = (day: number): string => new Date(day * 86_400_000).toUTCString();
  const certificate = { validFrom: dayText(0), validTo: dayText(life) };
  expect(dateOf(certificate, (life - left) * 86_400_000)).toEqual({ state, expiresAtMs: life * 86_400_000 });
});
