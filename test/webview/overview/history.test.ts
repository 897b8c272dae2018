import { expect, it } from "vitest";
import { stateCode } from "../../../engine/view/view.ts";
import { stateHistory } from "../../../webview/overview/history.ts";
import { sampleLog } from "../sampleDay.ts";
import { samplePool } from "../samplePool.ts";
import { happened, logOf } from "../timeline/sampleLog.ts";

const SPAN_MS = 900_000;

it("computes past counts by undoing events, back to before the first", () => {
  const pool = samplePool(3);
  const state = pool.columns.state.slice();
  state[0] = stateCode("failed");
  const view = { ...pool, columns: { ...pool.columns, state } };
  const at = (secondsAgo: number): number => view.atMs - 1_000 * secondsAgo;
  const log = logOf(
    [
      happened(at(60), "memberJoined", "srv-3"),
      happened(at(30), "memberSuspected", "srv-1"),
      happened(at(20), "memberFailed", "srv-1"),
    ],
    [["srv-1", "alive"]],
    at(100),
  );
  const told = stateHistory(view, log, SPAN_MS).map(({ atMs, counts }) => [
    (view.atMs - atMs) / 1_000,
    counts.alive,
    counts.suspect,
    counts.failed,
  ]);
  expect(told).toEqual([
    [100, 2, 0, 0],
    [60, 3, 0, 0],
    [30, 2, 1, 0],
    [20, 2, 0, 1],
    [0, 2, 0, 1],
  ]);
});

it("covers only time that was watched, and only as much as requested", () => {
  const view = samplePool(500);
  const log = sampleLog(view);
  expect(stateHistory(view, log, SPAN_MS)[0]?.atMs).toBe(log.fromMs);
  const short = stateHistory(view, log, 60_000);
  expect(short[0]?.atMs).toBe(view.atMs - 60_000);
  for (const { counts } of short)
    expect(Object.values(counts).reduce((sum, count) => sum + count, 0)).toBeLessThanOrEqual(view.count);
});
