import { expect, it } from "vitest";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import type { Vitals, VitalsSample } from "../../../engine/view/pool/vitals.ts";
import { counterCharts } from "../../../webview/health/counterCharts.ts";
import { chartSentence, valueText, type HealthChart } from "../../../webview/health/series.ts";
import { sampleVitals } from "../sampleDay.ts";
import { samplePool, SAMPLE_MS } from "../samplePool.ts";

const counts: Vitals = {
  received: [0, 0, 10, 0, 5, 0, 0, 0, 1],
  sent: [10, 0, 0, 0, 0, 0, 0, 0, 1],
  rtts: [0, 10],
};

function pool(attach: PoolView["info"]["attach"], vitals?: Vitals): PoolView {
  const view = samplePool(5);
  return { ...view, info: { ...view.info, attach }, ...(vitals === undefined ? {} : { vitals }) };
}

function samplesOf(health?: Vitals["health"]): VitalsSample[] {
  const more = health === undefined ? {} : { health };
  return [1, 2].map((n) => ({
    atMs: SAMPLE_MS - 10_000 + 5_000 * n,
    received: counts.received.map((count) => count * n),
    sent: counts.sent.map((count) => count * n),
    rtts: counts.rtts.map((count) => count * n),
    ...more,
  }));
}

function chart(charts: readonly HealthChart[], id: string): HealthChart {
  const found = charts.find((each) => each.id === id);
  if (found === undefined) throw new Error(`no chart ${id}`);
  return found;
}

it("draws messages by kind as a rate", () => {
  const charts = counterCharts(pool("shadow", counts), samplesOf());
  const byLabel = Object.fromEntries(
    chart(charts, "messages").series.map(({ label, values }) => [label, values]),
  );
  expect(byLabel).toMatchObject({ suspect: [1], alive: [0], "push/pull": [0.2] });
  expect(chart(charts, "probes").series[0]).toEqual({ label: "pings sent", values: [2] });
});

it("says that a guest cannot know a member's health, and draws no 0 for it", () => {
  const health = chart(counterCharts(pool("shadow", counts), samplesOf()), "health");
  expect(health.unknown).toContain("don't publish");
  const known = { members: 4, worst: 3, sum: 4 };
  const cluster = pool("cluster", { ...counts, health: known });
  expect(chart(counterCharts(cluster, samplesOf(known)), "health")).toMatchObject({
    unknown: "",
    series: [{ values: [3] }, { values: [1] }],
  });
});

it("says of an agent's API that nobody counted", () => {
  const charts = counterCharts(pool("api"), []);
  for (const id of ["messages", "probes", "rtt", "health", "bytes"])
    expect(chart(charts, id).unknown).not.toBe("");
});

it("reads a chart in one sentence", () => {
  const charts = counterCharts(pool("shadow", counts), samplesOf());
  expect(chartSentence(chart(charts, "probes"))).toMatch(
    /^Probes and answers, messages per second: pings sent 2, at most 2;/,
  );
  expect(chartSentence(chart(charts, "health"))).toMatch(/^Lifeguard health score: unknown\./);
  expect([valueText(undefined), valueText(0), valueText(0.0123), valueText(12_345)]).toEqual([
    "unknown",
    "0",
    "0.01",
    "12,345",
  ]);
});

it("draws the time that was chosen, with as many points as can be read, and loses no bad moment", () => {
  const view = samplePool(50);
  const cluster: PoolView = { ...view, info: { ...view.info, attach: "cluster" } };
  const samples = sampleVitals(cluster);
  const shown = { ...cluster, ...(samples[0] === undefined ? {} : { vitals: samples[0] }) };
  const [minute, quarter] = [60_000, 900_000].map((spanMs) =>
    chart(counterCharts(shown, samples, spanMs), "health"),
  );
  expect(minute?.times).toHaveLength(12);
  expect(quarter?.times.length).toBeLessThanOrEqual(60);
  expect(quarter?.times.at(-1)).toBe(view.atMs);
  const worst = Math.max(...samples.map(({ health }) => health?.worst ?? 0));
  expect(Math.max(...(quarter?.series[0]?.values ?? []).map(Number))).toBe(worst);
});

it("draws thresholds with their origin: the probe's time of that kind of pool, and what a guest may send", () => {
  const lan = counterCharts(pool("shadow", counts), samplesOf());
  expect(chart(lan, "rtt").threshold).toMatchObject({ value: 500, origin: expect.stringContaining("LAN") });
  expect(chart(lan, "bytes").threshold?.value).toBe(900);
  const member = pool("member", counts);
  const wan = counterCharts({ ...member, info: { ...member.info, plane: "wan" } }, samplesOf());
  expect(chart(wan, "rtt").threshold?.value).toBe(3_000);
  expect(chart(wan, "bytes").threshold).toBeUndefined();
});
