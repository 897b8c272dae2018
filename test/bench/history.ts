/** `lanekeeper history` and the Timeline's request, on a history that has reached its size limit. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { msg } from "../../engine/base/message.ts";
import { HistoryFolder } from "../../engine/service/state/historyFolder.ts";
import {
  clustersFolder,
  findStoredCluster,
  type ClusterIndex,
} from "../../engine/service/state/folderIndex.ts";
import { HISTORY_MS } from "../../engine/incidents/history.ts";
import { startJournal, type JournalEntry } from "../../engine/incidents/journal.ts";
import { FolderStore } from "../../engine/io/files/stateFolder.ts";
import { storeInRam } from "../../engine/observe/monitor/store.ts";
import { EVENTS_SHOWN_MAX, type PoolEvent } from "../../engine/view/pool/event.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const MINUTE_MS = 60_000;
const RUNS = 5;
const OPENS_MS_MAX = 1_000;

const stateDir = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
const { folder } = findStoredCluster(clustersFolder(stateDir), "prod", []);
const store = storeInRam();
const history = new HistoryFolder(folder, store);

// In each minute of the week: an incident, and 50 events.
const nowMs = Date.now();
for (let atMs = nowMs - HISTORY_MS; atMs < nowMs; atMs += MINUTE_MS) {
  const story = { ...startJournal("prod"), entries: [incidentAt(atMs)], readAtMs: atMs };
  store.write("stories", { prod: story });
  history.add(eventsAt(atMs), atMs);
}
const files = new FolderStore<{ index: ClusterIndex }>(folder, { mayWrite: () => true, warn: console.warn });
files.write("index", { name: "prod", ways: [], readAtMs: nowMs });

const startMs = timeOf(() => run("--version"));
const opened = {
  "`history` of a full week, 10,080 incidents": timeOf(() => run("history", "prod", "--state-dir", stateDir)),
  "the same for the Timeline, with 4,000 events": timeOf(() =>
    JSON.stringify(history.read(HISTORY_MS, nowMs, EVENTS_SHOWN_MAX)),
  ),
};
rmSync(stateDir, { recursive: true });

for (const [what, ms] of Object.entries(opened)) {
  const beside = `${(ms / startMs).toFixed(1)} × \`--version\`, ${startMs.toFixed(0)} ms`;
  report({ what, measured: `${ms.toFixed(0)} ms`, beside });
  if (ms > OPENS_MS_MAX) process.exitCode = 1;
}

function incidentAt(fromMs: number): JournalEntry {
  const label = msg`Server down: ${"srv-3"}`;
  const words = { label, sentence: msg`Server ${"srv-3"} (${"10.1.0.3"}) is down.` };
  const incident = `prod/${fromMs}`;
  return {
    kind: "incident",
    incident,
    isOutage: false,
    ...words,
    state: "over",
    fromMs,
    toMs: fromMs + 30_000,
  };
}

function eventsAt(atMs: number): PoolEvent[] {
  const event = { atMs, kind: "memberSuspected", by: "srv-1", incarnation: 1, detail: "" } as const;
  return Array.from({ length: 50 }, (_, at) => ({ ...event, member: `web-${at}` }));
}

function run(...words: string[]): void {
  execFileSync(process.execPath, ["dist/lanekeeper.cjs", ...words], { maxBuffer: Infinity });
}

function timeOf(work: () => unknown): number {
  const times = Array.from({ length: RUNS }, () => {
    const startedAt = performance.now();
    work();
    return performance.now() - startedAt;
  });
  return median(times);
}
