/** A live page, `history`, a replay and a restarted watcher show one past. `play/fourViews.ts` gets a process of its own, for its clock. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { itInFullRun } from "../support/fullRun.ts";
import type { FourViews, ShownView } from "./play/fourViews.ts";

const SEED = 4;
const MORE_SEEDS = [1, 2, 3, 5, 6, 7, 8, 9, 10];
/** Each watcher reads every five seconds, by timers of its own. */
const APART_S = 6;
/** What begins or ends this close to a stop may be concluded later by the watcher that stopped. */
const MARGIN_S = 100;

async function expectOnePast(seed: number): Promise<FourViews> {
  const words = ["test/script.mjs", "test/histories/play/fourViews.ts", `${seed}`];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  const views = JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "") as FourViews;
  const { live, history, replay, restarted, restartedHistory, stops } = views;
  expect({ history, replay, restartedHistory }).toEqual({
    history: live,
    replay: live,
    restartedHistory: restarted,
  });

  const isWatched = (atS: number): boolean =>
    stops.every((stop) => atS < stop.atS - MARGIN_S || atS > stop.atS + stop.downS + MARGIN_S);
  const isNear = (a: number | undefined, b: number | undefined): boolean =>
    a === undefined || b === undefined ? a === b : Math.abs(a - b) <= APART_S;
  const missing = (one: ShownView, other: ShownView) => [
    ...one.incidents.filter(
      ({ fromS, toS }) =>
        isWatched(fromS) &&
        !other.incidents.some(
          (each) => isNear(each.fromS, fromS) && (isNear(each.toS, toS) || !isWatched(toS ?? 0)),
        ),
    ),
    ...one.notes.filter(
      ({ text, atS }) =>
        isWatched(atS) && !other.notes.some((each) => each.text === text && isNear(each.atS, atS)),
    ),
    ...one.events.filter(
      ({ change, atS }) =>
        change.endsWith("memberFailed") &&
        isWatched(atS) &&
        !other.events.some((each) => each.change === change && isNear(each.atS, atS)),
    ),
  ];
  expect([missing(live, restarted), missing(restarted, live)]).toEqual([[], []]);
  return views;
}

it("four views of one history are equal, except for the time that wasn't watched", async () => {
  const { live, restarted } = await expectOnePast(SEED);
  expect(Math.min(live.incidents.length, live.notes.length, live.events.length)).toBeGreaterThan(0);
  expect([live.unwatched.length, restarted.unwatched.length]).toEqual([0, 1]);
});

itInFullRun.each(MORE_SEEDS)("so are those of history %d", async (seed) => {
  await expectOnePast(seed);
});
