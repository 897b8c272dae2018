/** A watcher can be left alone. `year.ts` says what is played; the full run plays a year of it, and CI a month. */
import { beforeAll, expect, it } from "vitest";
import { resultOf } from "./script.ts";
import type { Year } from "./year.ts";
import { isFullRun } from "../support/fullRun.ts";

const [DAYS, SETTLED_DAY] = isFullRun ? [365, 28] : [29, 14];

let year: Year;
beforeAll(async () => {
  year = await resultOf<Year>("year", DAYS);
}, 1_800_000);

it("each outage pages once and ends once, no restart pages, and the last day's merge pages", () => {
  const outageDays = Array.from({ length: DAYS }, (_, day) => day).filter((day) => day % 7 === 3);
  expect(year.posted).toEqual([
    ...outageDays.flatMap((day) => [
      // If gossip is slow to notice the servers, the page is about the missing leader.
      { day, text: expect.stringMatching(/writes (through it )?fail.*fra-srv-1.*fra-srv-3/) },
      {
        day,
        text: expect.stringMatching(
          /^prod: Over: (Quorum lost in fra|fra-srv-2 knows no leader)(\. fra-srv-1 and fra-srv-3 are back\.)?$/,
        ),
      },
    ]),
    { day: DAYS, text: expect.stringContaining("5 members of stage are in the LAN pool of fra") },
  ]);
});

it.each(["heapBytes", "stateBytes"] as const)("%s grows by less than a fifth", (size) => {
  const [settled = NaN, ...later] = year.sizes.flatMap((week) => (week.day >= SETTLED_DAY ? week[size] : []));
  expect(Math.max(...later) / settled).toBeLessThan(1.2);
  expect(later.length).toBeGreaterThan(1);
});
