/**
 * The part of the benchmark that runs in the dashboard's own page, with a sample pool of 10,000: measures single functions
 * of the page, and how long a user waits.
 */
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { parseFilter } from "../../../engine/view/members/filter.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { shownIds, sortIds } from "../../../webview/members/order.ts";
import { pageHints } from "../../../webview/overview/hints.ts";
import { pictureOf } from "../../../webview/overview/picture/picture.ts";
import { crowdPaths, gridFor } from "../../../webview/overview/picture/shapes.ts";
import { wholeOf } from "../../engine/view/judged.ts";
import { samplePool } from "../../webview/samplePool.ts";
import { waits, type WaitTimes } from "./waits.ts";

const MEMBERS = 10_000;
const WIDTH_PX = 800;
const ROUNDS = 30;

/** Times in ms, one per round, without the first few rounds. */
export interface PageTimes {
  readonly update: number[];
  readonly sort: number[];
  readonly firstSort: number[];
  readonly filter: number[];
}

function timed(act: (round: number) => void): number[] {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const started = performance.now();
    act(round);
    times.push(performance.now() - started);
  }
  return times.slice(5);
}

/** The view after a delta in which fifty members became suspect, or alive again. */
function changed(view: PoolView, round: number): PoolView {
  const state = view.columns.state.slice();
  for (let i = 0; i < 50; i += 1) state[(round * 997 + i * 199) % MEMBERS] = round % 2 === 0 ? 2 : 1;
  return { ...view, columns: { ...view.columns, state } };
}

function measure(): PageTimes {
  const view = samplePool(MEMBERS);
  const update = timed((round) => {
    const cluster = wholeOf({ view: changed(view, round) });
    const picture = pictureOf(cluster, makeReport({ cluster }, pageHints(cluster)));
    for (const card of picture.cards) crowdPaths(card, gridFor(card.ids.length, WIDTH_PX, 260), () => true);
  });
  const by = (key: "rtt" | "state" | "name") => [{ key, isDescending: false }] as const;
  const all = shownIds(view, parseFilter(""), false);
  const firstSort = timed((round) =>
    sortIds(
      { ...view, columns: { ...view.columns, name: view.columns.name.slice() } },
      all,
      by(round % 2 === 0 ? "name" : "rtt"),
    ),
  );
  const sort = timed((round) => sortIds(view, all, by(round % 2 === 0 ? "state" : "rtt")));
  const filter = timed(() => shownIds(view, parseFilter("state:alive name:web-1 rtt>1ms"), false));
  return { update, sort, firstSort, filter };
}

export interface InPage {
  measure(): PageTimes;
  waits(): Promise<WaitTimes>;
}
Object.assign(globalThis, { inPage: { measure, waits } satisfies InPage });
