import { expect, it } from "vitest";
import { pictureOf } from "../../../../webview/overview/picture/picture.ts";
import { CACHE, MergedWatch, QUEUE } from "../../../engine/judge/gather/mergedWatch.ts";

it("draws the sides of a runbook as apart only once they no longer gossip", () => {
  const watch = new MergedWatch();
  const labels = ({ report }: MergedWatch) =>
    report.whole && pictureOf(report.whole, report).links.map(({ label }) => label);
  const sides = [
    { name: "cache", members: CACHE },
    { name: "queue", members: QUEUE },
  ] as const;
  const cure = { runbook: "r", nextStep: "Isolate", alarm: "" };
  watch.runbooks = [
    { plane: "lan", datacenters: [], sides, sinceMs: watch.nowMs, untilMs: watch.nowMs, cure },
  ];

  // A new guest hasn't seen the merge, so only the runbook knows of it.
  watch.reload().watch(10);
  expect([watch.problems, labels(watch)]).toEqual([["pastMerge: queue-1 queue-2"], ["merged"]]);
  watch.block().watch(120);
  expect(labels(watch)).toEqual(["were merged"]);
});

it("keeps the link to a side that only ours has force-left, and says when they have merged again", () => {
  const watch = new MergedWatch();
  const labels = ({ report }: MergedWatch) =>
    report.whole && pictureOf(report.whole, report).links.map(({ label }) => label);
  watch.watch(30);
  watch.block().watch(60);
  watch.set("cache", "left", QUEUE).watch(60);
  expect(labels(watch)).toEqual(["were merged"]);

  watch.set("cache", "alive", QUEUE).watch(5);
  expect(labels(watch)).toEqual(["merged again"]);
});
