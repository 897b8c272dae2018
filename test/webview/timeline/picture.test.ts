import { expect, it } from "vitest";
import { swimlanesOf } from "../../../engine/incidents/past/swimlanes.ts";
import { marksOf } from "../../../webview/timeline/swimlanes.ts";
import {
  layoutPicture,
  rowAt,
  rowTop,
  timeAt,
  xOf,
  LIVE,
  moved,
  ticksOf,
  windowOf,
  zoomed,
} from "../../../webview/timeline/picture.ts";
import { faulted, happened, logOf } from "./sampleLog.ts";

const events = [faulted(10, 2, "kill web-1"), happened(20, "memberFailed")];
const picture = layoutPicture(
  600,
  { fromMs: 0, toMs: 100 },
  marksOf(events),
  swimlanesOf(logOf(events), 100),
);

it("finds the row and the moment under the pointer, where they are drawn", () => {
  expect([rowAt(picture, rowTop(picture, 0) + 2), rowAt(picture, rowTop(picture, 1) + 2)]).toEqual([0, 1]);
  expect(rowAt(picture, 3)).toBeUndefined();
  expect(timeAt(picture, xOf(picture, 70))).toBeCloseTo(70);
  expect(timeAt(picture, 0)).toBe(0);
});

it("leaves most of a narrow panel to the lanes", () => {
  const narrow = layoutPicture(280, picture.window, picture.marks, picture.lanes);
  expect(narrow.labelPx).toBeLessThan(100);
});

const all = { fromMs: 1_000, toMs: 101_000 };

it("shows all that is kept, up to now, unless told otherwise", () => {
  expect(windowOf(LIVE, all)).toEqual(all);
  expect(windowOf(LIVE, { fromMs: 5, toMs: 5 })).toEqual({ fromMs: 5, toMs: 1_005 });
});

it("zooms in around a moment, which stays where it is on screen", () => {
  const { fromMs, toMs } = windowOf(zoomed(LIVE, all, 26_000, 0.5), all);
  expect([fromMs, toMs]).toEqual([13_500, 63_500]);
  expect((26_000 - fromMs) / (toMs - fromMs)).toBeCloseTo(0.25);
});

it("follows the present while it shows the newest events, and otherwise stays where it is", () => {
  const newest = zoomed(LIVE, all, all.toMs, 0.5);
  const older = moved(newest, all, -0.5);
  const later = { ...all, toMs: 111_000 };
  expect(windowOf(newest, later)).toEqual({ fromMs: 61_000, toMs: 111_000 });
  expect(windowOf(older, later)).toEqual(windowOf(older, all));
  expect(moved(older, all, 9).endMs).toBeUndefined();
});

it("never shows time before or after what is kept", () => {
  expect(windowOf(moved(zoomed(LIVE, all, 50_000, 0.1), all, -99), all).fromMs).toBe(1_000);
  expect(zoomed({ spanMs: 10_000, endMs: 30_000 }, all, 25_000, 1_000)).toBe(LIVE);
});

it("puts the ticks of an axis on round times", () => {
  expect(ticksOf({ fromMs: 1_500, toMs: 31_000 }, 6)).toEqual([
    5_000, 10_000, 15_000, 20_000, 25_000, 30_000,
  ]);
  expect(ticksOf({ fromMs: 0, toMs: 86_400_000 * 10 }, 5)).toHaveLength(6);
});
