/** The state folder that a watcher of release 0.6.0 has left opens whole in this build. */
import { readdirSync } from "node:fs";
import path from "node:path";
import { afterEach, assert, beforeEach, expect, it, vi } from "vitest";
import { ok } from "../../engine/base/result.ts";
import type { Alert } from "../../engine/service/alerts/alert.ts";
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

const STATE = path.join(STORED, "watched");
const POOL = "http://127.93.1.1:8500";
const { folder } = findStoredCluster(path.join(STATE, "clusters"), "prod", []);
const warn = (text: string): never => assert.fail(text);
const store = new FolderStore<StoredParts & Record<string, unknown>>(folder, {
  mayWrite: () => false,
  warn,
});

beforeEach(() => void vi.setSystemTime("2027-01-08T21:00:00Z"));
afterEach(() => void vi.useRealTimers());

it("has the history, by the cluster's name and by its address", async () => {
  for (const cluster of ["prod", POOL]) {
    const words = ["--since", "1h", "--verbose", "--format", "json", "--state-dir", STATE];
    const { stdout, stderr } = await runInProcess("history", cluster, ...words);
    const { entries, events } = JSON.parse(stdout) as { entries: { text: string }[]; events: unknown[] };

    expect(entries.map(({ text }) => text)).toEqual([
      "Not watched for 26 min",
      "fra-s2 became the leader of fra",
      "Server down: fra-s3 (recovered after 50 s)",
      "web-2 failed (can't tell whether it is over)",
      expect.stringContaining("ams unreachable from fra"),
      "Not watched for 32 min",
    ]);
    expect([events.length, stderr]).toEqual([9, ""]);
  }
});

it("has the user's answer", async () => {
  const { stdout } = await runInProcess("accept", "prod", "--state-dir", STATE);
  expect(stdout).toBe("web-2, by root at 2027-01-08 20:27:11Z: disk swap\n");
});

it("has the open incident, the cluster's ID, its servers, and the time of a failure", () => {
  const { journals, clusters, pools, names } = new Memory(store);

  expect(journals.trackingOf([POOL]).open).toMatchObject([{ symptoms: [{ kind: "forwardingFails" }] }]);
  expect(clusters.knownAt([POOL])?.id).toEqual(["334e0739-240d-1be3-1e62-751b3f764ef1"]);
  expect(pools.get(POOL)).toMatchObject({
    peerIps: ["127.93.1.1", "127.93.1.2", "127.93.1.3"],
    failedAtMs: [["web-2", expect.closeTo(Date.parse("2027-01-08T20:26:46.134Z"), -1)]],
  });
  expect(names.running()).toContain("web-1");
});

it("doesn't send the open page again, and sends its end", async () => {
  const part = readdirSync(folder).find((name) => name.startsWith("pages-")) ?? "";
  const kept = store.read(path.parse(part).name) as StoredAlerts;
  const sent: string[] = [];
  const send = ({ text }: Alert) => Promise.resolve(ok(void sent.push(text)));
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

  expect(sent).toEqual(["prod: Over: ams unreachable from fra"]);
});
