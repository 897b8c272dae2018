import { describe, expect, it } from "vitest";
import { ok } from "../../../../engine/base/result.ts";
import { incidentIdOf, type Alert } from "../../../../engine/service/alerts/alert.ts";
import { ALERT_FORMATS } from "../../../../engine/service/alerts/formats.ts";
import type { AlertStore, StoredAlerts } from "../../../../engine/service/alerts/outbox.ts";
import { PagerDuty, ROUTING_KEY } from "../../../support/pagerDuty.ts";
import { DEAD_SERVER, FLAPPING_CLIENT, FLAPPING_SERVER_TOO, LOST_QUORUM, Scene } from "./scene.ts";

const HOUR_MS = 3_600_000;
const REFUSED = { cause: "refused", status: 400, reason: "it answered with status 400" } as const;
const DOWN = { cause: "down", reason: "ECONNREFUSED" } as const;
const UNANSWERED = { cause: "unanswered", reason: "no answer in 30 s" } as const;

/** One store for all that call `storeOf`. The first to ask has the lock, until the test clears `holder`. */
function folder() {
  const state: { holder?: string | undefined; json?: string } = {};
  const storeOf = (watcher: string): AlertStore => ({
    isSender: () => (state.holder ??= watcher) === watcher,
    read: () => JSON.parse(state.json ?? "{}") as StoredAlerts,
    write: (alerts) => void (state.json = JSON.stringify(alerts)),
  });
  return { state, storeOf };
}

describe("PagerDuty", () => {
  function watcher(pagerDuty: PagerDuty, wantsWarnings = false, startMs?: number): Scene {
    const send = (alert: Alert) => {
      const body = JSON.stringify(ALERT_FORMATS.pagerduty.body(alert, ROUTING_KEY));
      expect(pagerDuty.answer("/v2/enqueue", body, 0), pagerDuty.invalid.join()).toBe(202);
      return Promise.resolve(ok(undefined));
    };
    return new Scene({ kind: "pagerduty", wantsWarnings, send }, {}, startMs);
  }
  const summaries = ({ notified }: PagerDuty) =>
    notified.map(({ severity, summary }) => `${severity} ${summary}`);

  it("isn't woken by a flapping client, but by each worsening, once for two watchers, and all is resolved", async () => {
    const pagerDuty = new PagerDuty();
    const both = [watcher(pagerDuty), watcher(pagerDuty, false, 7_000)];
    for (const troubles of [[], [DEAD_SERVER], [LOST_QUORUM], [DEAD_SERVER], [LOST_QUORUM], []])
      for (const each of both) await each.see(50, ...troubles, FLAPPING_CLIENT);

    expect(summaries(pagerDuty)).toEqual([
      expect.stringMatching(/^critical prod: .*fra-s3 is down/),
      ...Array<unknown>(2).fill(expect.stringMatching(/^critical prod: .*fra has lost its quorum/)),
    ]);
    expect(pagerDuty.open.size).toBe(0);
  });

  it("gets a warning on request, and a critical alert once the same trouble has a server too", async () => {
    const [all, critical] = [new PagerDuty(), new PagerDuty()];
    for (const each of [watcher(all, true), watcher(critical)]) {
      await each.see(20, FLAPPING_CLIENT);
      await each.see(20, FLAPPING_SERVER_TOO);
    }
    expect(all.notified.map(({ severity }) => severity)).toEqual(["warning", "critical"]);
    expect(summaries(critical)).toEqual([expect.stringContaining("web-1 and fra-s3 flap")]);
  });

  it("isn't sent again what it has refused with 400", async () => {
    const scene = new Scene({ kind: "pagerduty" });
    scene.answer = () => REFUSED;
    await scene.see(300, DEAD_SERVER);
    expect([scene.calls.length, scene.notifier.outbox.undelivered.length]).toEqual([1, 1]);
  });
});

describe("delivery", () => {
  it("holds back no other message behind one that is refused", async () => {
    const scene = new Scene({ kind: "chat" });
    scene.answer = ({ text }) => (text.includes("web-1") ? REFUSED : undefined);
    await scene.see(100, FLAPPING_CLIENT);
    await scene.see(10, DEAD_SERVER, FLAPPING_CLIENT);
    await scene.see(40);
    expect(scene.calls.flatMap(({ isAccepted, atS }) => (isAccepted ? atS : []))).toEqual([106, 141]);
  });

  it("retries in time, and dates no end before its start, when the clock is set back", async () => {
    const scene = new Scene({ kind: "alertmanager" });
    scene.shiftMs = 3 * HOUR_MS;
    scene.answer = () => DOWN;
    await scene.see(8, DEAD_SERVER);
    scene.shiftMs = 0;
    scene.answer = () => undefined;
    await scene.see(70, DEAD_SERVER);
    await scene.see(31);

    expect(scene.calls.map(({ atS }) => atS)).toEqual([6, 7, 12, 72, 109]);
    expect(scene.calls.at(-1)).toMatchObject({ isEnd: true, endsAtMs: Date.UTC(2027, 0, 1) + 109_000 });
    expect(scene.calls.filter(({ startsAtMs, endsAtMs }) => endsAtMs < startsAtMs)).toEqual([]);
  });

  it("sends a chat that never answers six copies, and one more when it does", async () => {
    const scene = new Scene({ kind: "chat" });
    scene.answer = () => UNANSWERED;
    for (let hour = 0; hour < 20; hour += 1) {
      await scene.see(6, DEAD_SERVER);
      scene.playback.nowMs += HOUR_MS;
    }
    expect(scene.calls).toHaveLength(6);

    scene.answer = () => undefined;
    await scene.see(10, LOST_QUORUM);
    expect(scene.texts).toEqual([
      expect.stringContaining("quorum"),
      expect.stringContaining("fra-s3 is down"),
    ]);
  });

  it("lets an alert that Alertmanager has missed fire for two minutes", async () => {
    const scene = new Scene({ kind: "alertmanager" });
    scene.answer = () => DOWN;
    await scene.see(10, DEAD_SERVER);
    await scene.see(50);
    scene.answer = () => undefined;
    await scene.see(160);

    const accepted = scene.calls.filter(({ isAccepted }) => isAccepted);
    expect(accepted).toMatchObject([
      { atS: 92, isLate: true },
      { atS: 212, isEnd: true },
    ]);
  });

  it("ends an alert of 0.6.0 under its old labels", async () => {
    const { state, storeOf } = folder();
    await new Scene({ kind: "alertmanager" }, { store: storeOf("a") }).see(10, FLAPPING_CLIENT);
    const labels = {
      alertname: "GossipPoolTrouble",
      severity: "critical",
      cluster: "prod",
      pool: "fra",
      finding: "flapping",
    };
    state.json = state.json?.replace(/"labels":\{.*?\}/, `"labels":${JSON.stringify(labels)}`) ?? "";

    const upgraded = new Scene({ kind: "alertmanager" }, { store: storeOf("a") });
    await upgraded.see(30, FLAPPING_CLIENT);
    await upgraded.see(31);
    expect(upgraded.calls.map((call) => call.labels)).toEqual([labels, labels]);
    expect(upgraded.calls.at(-1)?.isEnd).toBe(true);
  });
});

describe("a standby", () => {
  async function takeOver(...whileNoneSends: Parameters<Scene["see"]>) {
    const { state, storeOf } = folder();
    const first = new Scene({ kind: "script" }, { store: storeOf("a") });
    const standby = new Scene({ kind: "script" }, { store: storeOf("b") });
    await standby.see(1);
    for (const each of [first, standby]) await each.see(20, DEAD_SERVER);
    await standby.see(...whileNoneSends);
    expect(standby.calls).toEqual([]);

    state.holder = undefined;
    await standby.see(...whileNoneSends);
    await standby.see(100);
    const [id] = first.calls.map(incidentIdOf);
    return standby.calls.map(
      (call) => `${call.isEnd ? "end" : "alert"} of ${incidentIdOf(call) === id ? "the first" : "its own"}`,
    );
  }

  it("ends the alert that the first watcher has sent, and doesn't repeat it", async () => {
    expect(await takeOver(20, DEAD_SERVER)).toEqual(["end of the first"]);
  });

  it("ends one whose trouble has passed before it took over", async () => {
    expect(await takeOver(40)).toEqual(["end of the first"]);
  });

  it("sends the worsening that came while neither was sending", async () => {
    expect(await takeOver(20, LOST_QUORUM)).toEqual([
      "alert of its own",
      "end of the first",
      "end of its own",
    ]);
  });
});

describe("a server that is down for 45 s of every 90", () => {
  async function flap(scene: Scene, times: number): Promise<void> {
    for (let time = 0; time < times; time += 1) {
      await scene.see(45, DEAD_SERVER);
      await scene.see(45);
    }
  }

  it("is said to keep failing once, and ends after ten calm minutes", async () => {
    const scene = new Scene({ kind: "chat" });
    await flap(scene, 7);
    expect(scene.texts.slice(4)).toEqual([expect.stringMatching(/^prod: fra-s3 keeps failing\. /)]);

    await scene.see(600);
    expect(scene.texts.slice(5)).toEqual([expect.stringMatching(/^prod: Over: /)]);
  });

  it("gets no end while it stays down, and alerts again if the quorum is lost", async () => {
    const scene = new Scene({ kind: "script" });
    await flap(scene, 3);
    await scene.see(700, DEAD_SERVER);
    await scene.see(10, LOST_QUORUM);
    expect(scene.texts.slice(5)).toEqual([expect.stringContaining("lost its quorum")]);

    await scene.see(40);
    const idsOf = (isEnd: boolean) =>
      scene.calls.filter((call) => (call.isEnd ?? false) === isEnd).map(incidentIdOf);
    expect(idsOf(true)).toEqual(idsOf(false));
  });
});

it("an acceptance that ends is no further failure", async () => {
  const scene = new Scene({ kind: "chat" });
  for (const isAccepted of [false, true, false, true, false]) {
    scene.accepted = isAccepted ? [{ kind: "name", name: "fra-s3" }] : [];
    await scene.see(45, DEAD_SERVER);
  }
  await scene.see(45);
  expect(scene.texts).toHaveLength(6);
  expect(scene.texts.join()).not.toContain("keeps failing");
});

it("an incident ends although the clock was set back while it recovered", async () => {
  const scene = new Scene({ kind: "chat" });
  scene.playback.nowMs = 3 * HOUR_MS;
  await scene.see(10, DEAD_SERVER);
  await scene.see(10);
  scene.playback.nowMs = 0;
  await scene.see(31);
  expect(scene.playback.tracking.open).toEqual([]);
});
