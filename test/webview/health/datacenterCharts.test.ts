import { expect, it } from "vitest";
import type { PoolEvent } from "../../../engine/view/pool/event.ts";
import { PoolMirror } from "../../../engine/view/pool/poolMirror.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import {
  datacenterCharts,
  datacentersIn,
  type ChartedPool,
} from "../../../webview/health/datacenterCharts.ts";
import { chartSentence } from "../../../webview/health/series.ts";
import { poolOf } from "../overview/scenes.ts";
import { confirmed, happened, logOf } from "../timeline/sampleLog.ts";

const LAN = poolOf("lan", { east: "east-s1 web-1 web-2" });
const API: PoolView = { ...LAN, info: { ...LAN.info, attach: "api" } };
const WAN = poolOf("wan", { east: "east-s1", west: "west-s1 west-s2 west-s3" });

/** A pool that was observed from 0 to 60 s. */
function observed(view: PoolView, events: readonly PoolEvent[] = []): ChartedPool {
  return {
    view: { ...view, atMs: 60_000 },
    isStale: false,
    nowMs: 60_000,
    log: logOf(events, [["web-1", "alive"]]),
    samples: [],
  };
}

/** The lines of one chart by their labels, for each datacenter. */
function linesOf(pool: ChartedPool, id: string): Record<string, unknown>[] {
  return datacentersIn([pool])
    .flatMap((datacenter) => datacenterCharts(datacenter, 900_000).filter((chart) => chart.id === id))
    .map(({ series }) => Object.fromEntries(series.map(({ label, values }) => [label, values])));
}

const FLAP = [
  happened(1_000, "memberSuspected"),
  confirmed(2_000),
  happened(16_000, "memberFailed"),
  happened(31_000, "memberJoined"),
];

it("counts members by state over time, and a newcomer only from its join", () => {
  const pool = observed(LAN, [...FLAP, happened(50_000, "memberJoined", "web-2")]);
  expect(linesOf(pool, "states")).toEqual([
    { alive: [1, 1, 2, 3], suspect: [1, 0, 0, 0], failed: [0, 1, 0, 0], left: [0, 0, 0, 0] },
  ]);
});

it("counts a confirmed suspicion once, and only in the member's own datacenter", () => {
  const merged = poolOf("lan", { east: "east-s1 web-1", west: "west-s1" });
  expect(linesOf(observed(merged, FLAP), "events")).toMatchObject([
    { suspected: [1, 0, 0, 0], failed: [0, 1, 0, 0], flapped: [0, 0, 1, 0] },
    { suspected: [0, 0, 0, 0], failed: [0, 0, 0, 0] },
  ]);
});

it("leaves a gap while the pool doesn't answer", () => {
  const pool = observed(LAN, [happened(20_000, "poolSilent", ""), happened(40_000, "poolAnswers", "")]);
  expect(linesOf(pool, "states")).toMatchObject([{ alive: [3, undefined, 3, 3] }]);
  expect(linesOf({ ...pool, isStale: true }, "events")).toMatchObject([
    { failed: [0, undefined, 0, undefined] },
  ]);
});

it("charts a dead datacenter as unknown up to now, and its servers as the WAN pool lists them", () => {
  const samples = [
    { atMs: 55_000, answeredPings: 1, datacenters: [{ datacenter: "east", medianMs: 1, slowestMs: 2 }] },
  ];
  const dead = { ...observed(LAN), samples, isStale: true, nowMs: 90_000 };
  const wan = observed(poolOf("wan", { east: "east-s1:failed" }));
  const [states, , roundTrips, servers] = datacentersIn([dead, wan])
    .flatMap((each) => datacenterCharts(each, 900_000))
    .map(chartSentence);

  expect(linesOf(dead, "states")).toMatchObject([{ alive: [3, 3, 3, undefined, undefined, undefined] }]);
  expect(states).toContain("alive unknown");
  expect(roundTrips).toContain("median unknown");
  expect(servers).toContain("failed 1");
});

it("draws no suspicions for an API, which doesn't know them", () => {
  expect(linesOf(observed(API), "states").flatMap(Object.keys)).toEqual(["alive", "failed", "left"]);
  expect(linesOf(observed(API), "events").flatMap(Object.keys)).toEqual(["failed", "flapped"]);
});

it("charts each datacenter once, from its own LAN pool's gossip if that answers", () => {
  const chosen = (lan: ChartedPool): string[] =>
    datacentersIn([observed(WAN), observed(API), lan]).map(
      ({ title, view }) => `${title}: ${view.info.attach}`,
    );
  expect(chosen(observed(LAN))).toEqual(["east: shadow", "west, servers only: shadow"]);
  expect(chosen({ ...observed(LAN), isStale: true })[0]).toBe("east: api");
});

it("charts round trips by datacenter, and doesn't repeat them once pings go unanswered", () => {
  const mirror = new PoolMirror();
  const columns = { ...WAN.columns, rttMs: Float32Array.of(1, 90, 40, 42) };
  for (const [step, answeredPings] of [1, 4, 4].entries()) {
    mirror.handle({ kind: "view", view: { ...WAN, columns, answeredPings, atMs: 50_000 + 5_000 * step } });
  }

  expect(linesOf({ ...observed(WAN), samples: mirror.roundTrips }, "roundTrips")).toEqual([
    { median: [1, 1, undefined], slowest: [1, 1, undefined] },
    { median: [42, 42, undefined], slowest: [90, 90, undefined] },
  ]);
});
