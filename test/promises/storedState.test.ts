/** The state folders that watchers of earlier releases have left open whole in this build. */
import { readdirSync } from "node:fs";
import path from "node:path";
import { afterEach, assert, beforeEach, describe, expect, it, vi } from "vitest";
import { ok } from "../../engine/base/result.ts";
import type { Alert } from "../../engine/service/alerts/alert.ts";
import { ALERT_FORMATS } from "../../engine/service/alerts/formats.ts";
import { Notifier } from "../../engine/service/alerts/notifier.ts";
import type { StoredAlerts } from "../../engine/service/alerts/outbox.ts";
import { systemClock } from "../../engine/io/clock.ts";
import { findStoredCluster } from "../../engine/service/state/folderIndex.ts";
import { FolderStore } from "../../engine/io/files/stateFolder.ts";
import { Memory } from "../../engine/observe/monitor/memory.ts";
import type { StoredParts } from "../../engine/observe/monitor/store.ts";
import { reportOn } from "../engine/view/judged.ts";
import { runInProcess } from "../support/inProcess.ts";
import { poolOf } from "../webview/overview/scenes.ts";
import { STORED } from "./user.ts";

const POOL = "http://127.93.1.1:8500";
const warn = (text: string): never => assert.fail(text);

afterEach(() => void vi.useRealTimers());

describe("of 0.6.0", () => {
  const state = path.join(STORED, "watched");
  beforeEach(() => void vi.setSystemTime("2027-01-08T21:00:00Z"));

  it.each(["prod", POOL])("has the history of %s", async (cluster) => {
    const { texts, events } = await historyIn(state, cluster, "1h");
    expect(texts).toEqual([
      "Not watched for 26 min",
      "fra-s2 became the leader of fra",
      "Server down: fra-s3 (recovered after 50 s)",
      "web-2 failed (can't tell whether it is over)",
      expect.stringContaining("ams unreachable from fra"),
      "Not watched for 32 min",
    ]);
    expect(events).toHaveLength(9);
  });

  it("has the user's answer", async () => {
    const { stdout } = await runInProcess("accept", "prod", "--state-dir", state);
    expect(stdout).toBe("web-2, by root at 2027-01-08 20:27:11Z: disk swap\n");
  });

  it("has the open incident, the cluster's ID, its servers, and the time of a failure", () => {
    const { journals, clusters, pools, names } = new Memory(storeIn(state));

    expect(journals.trackingOf([POOL]).open).toMatchObject([{ symptoms: [{ kind: "forwardingFails" }] }]);
    expect(clusters.knownAt([POOL])?.id).toEqual(["334e0739-240d-1be3-1e62-751b3f764ef1"]);
    expect(pools.get(POOL)).toMatchObject({
      peerIps: ["127.93.1.1", "127.93.1.2", "127.93.1.3"],
      failedAtMs: [["web-2", expect.closeTo(Date.parse("2027-01-08T20:26:46.134Z"), -1)]],
    });
    expect(names.running()).toContain("web-1");
  });

  it("doesn't send the open page again, and sends its end", async () => {
    const sent = await alertsUntilEnd(state);
    expect(sent.map(({ text }) => text)).toEqual(["prod: Over: ams unreachable from fra"]);
  });
});

describe("of 0.7.0", () => {
  const state = path.join(STORED, "../v2/watched");
  beforeEach(() => void vi.setSystemTime("2027-01-10T10:00:00Z"));

  it("has the history, with the packed events of its first day", async () => {
    const { texts, events } = await historyIn(state, "prod", "2d");
    expect(texts).toEqual([
      "Not watched for 23 h",
      "Server down: srv-3 (recovered after 32 s)",
      "srv-1 became the leader of dc1",
      "Not watched for 25 h",
      "web-2 failed (root accepted web-2: disk swap)",
      "Server down: srv-2 (can't tell whether it is over)",
      "Not watched for 21 min",
    ]);
    expect(events).toHaveLength(16);
  });

  it("has the user's answer, with its end", async () => {
    const { stdout } = await runInProcess("accept", "prod", "--state-dir", state);
    expect(stdout).toBe("web-2, by root at 2027-01-10 09:38:00Z, until 2027-01-10 13:38:00Z: disk swap\n");
  });

  it("has the list of servers", () => {
    expect(storeIn(state).read("servers")?.[0]?.lists).toMatchObject([
      { size: 3, servers: [{ name: "srv-2", state: "crashed" }, { name: "srv-3" }, { name: "srv-1" }] },
    ]);
  });

  it("resolves the open incident at PagerDuty by the key that opened it", async () => {
    const sent = await alertsUntilEnd(state);
    expect(sent.map((alert) => ALERT_FORMATS.pagerduty.body(alert, ""))).toMatchObject([
      { event_action: "resolve", dedup_key: "lanekeeper-3e0e6f4483cee03b" },
    ]);
  });
});

function folderIn(state: string): string {
  return findStoredCluster(path.join(state, "clusters"), "prod", []).folder;
}

function storeIn(state: string): FolderStore<StoredParts & Record<string, unknown>> {
  return new FolderStore(folderIn(state), { mayWrite: () => false, warn });
}

async function historyIn(
  state: string,
  cluster: string,
  since: string,
): Promise<{ texts: string[]; events: unknown[] }> {
  const words = ["--since", since, "--verbose", "--format", "json", "--state-dir", state];
  const { stdout, stderr } = await runInProcess("history", cluster, ...words);
  expect(stderr).toBe("");
  const { entries, events } = JSON.parse(stdout) as { entries: { text: string }[]; events: unknown[] };
  return { texts: entries.map(({ text }) => text), events };
}

/** What a watcher sends that starts on the stored alerts, and then sees the open incident end. */
async function alertsUntilEnd(state: string): Promise<Alert[]> {
  const part = readdirSync(folderIn(state)).find((name) => name.startsWith("pages-")) ?? "";
  const kept = storeIn(state).read(path.parse(part).name) as StoredAlerts;
  const sent: Alert[] = [];
  const send = (alert: Alert) => Promise.resolve(ok(void sent.push(alert)));
  const pager = new Notifier(
    { name: "the webhook", kind: "script", send },
    {
      warn,
      clock: systemClock,
      clusterName: "prod",
      store: { isSender: () => true, read: () => kept, write: () => undefined },
    },
  );

  const [incident] = pager.restore(() => true);
  assert(incident !== undefined);
  const origin = { owner: { label: "prod", marks: [] }, pool: POOL, atMs: Date.now() };
  const healthy = reportOn(poolOf("lan", { fra: "fra-s1" }));
  await pager.flush();
  pager.handle({ kind: "ended", incident, endedAtMs: Date.now() }, healthy, origin);
  await pager.flush();
  return sent;
}
