/**
 * `npm test` tries a few random cases, and leaves out long tests. `npm run test:real` runs each test file that imports
 * this module again, with everything.
 */
import { it } from "vitest";
import { isFullRun } from "./fullRun.ts";

export const isLongRun = process.env["LK_LONG"] === "1" || isFullRun;

/** Like `it`, for a test that takes many seconds. */
export const itInLongRun: ReturnType<typeof it.runIf> = it.runIf(isLongRun);

/** How many random cases to try. */
export function runsOf(all: number): number {
  return isLongRun ? all : Math.ceil(all / 20);
}

/** The seeds from 1 on. */
export function seedsOf(all: number): number[] {
  return Array.from({ length: runsOf(all) }, (_, index) => index + 1);
}

/** Rows of a table that is slow as a whole. */
export function sampleOf<Row>(rows: readonly Row[]): readonly Row[] {
  return isLongRun ? rows : rows.filter((_, index) => index % 8 === 0);
}
