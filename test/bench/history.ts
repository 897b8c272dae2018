/** `lanekeeper history` and the Timeline, on a journal that has reached its size limit. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { msg } from "../../engine/base/message.ts";
import { startJournal, type JournalEntry } from "../../engine/incidents/journal.ts";
import { JOURNAL_MS, SHOWN_SIZES } from "../../engine/incidents/past/journalLog.ts";
import { readJournal } from "../../engine/incidents/past/readJournal.ts";
import { FolderStore } from "../../engine/io/files/stateFolder.ts";
import type { StoredParts } from "../../engine/observe/monitor/store.ts";
import {
  clustersFolder,
  findStoredCluster,
  type ClusterIndex,
} from "../../engine/service/state/folderIndex.ts";
import { HistoryFolder, readWatchersLog } from "../../engine/service/state/historyFolder.ts";
import type { JournalEvent } from "../../engine/view/cluster/journalEvents.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const MINUTE_MS = 60_000;
const RUNS = 5;
const OPENS_MS_MAX = 1_000;
const OPENS_MB_MAX = 200;

interface Cost {
  readonly ms: number;
  /** Of all threads, the collector's too. */
  readonly cpuMs: number;
  readonly mb?: number;
}

const stateDir = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
const { folder } = findStoredCluster(clustersFolder(stateDir), "prod", []);
const history = new HistoryFolder(folder);

// In each minute of the week: an incident, and 50 events.
const nowMs = Date.now();
for (let atMs = nowMs - JOURNAL_MS; atMs < nowMs; atMs += MINUTE_MS)
  history.add({ entries: [incidentAt(atMs)], events: eventsAt(atMs) }, atMs);
const files = new FolderStore<StoredParts & { index: ClusterIndex }>(folder, {
  mayWrite: () => true,
  warn: console.warn,
});
files.write("index", { name: "prod", ways: [], readAtMs: nowMs });
files.write("stories", { prod: { ...startJournal("prod"), readAtMs: nowMs } });

const meter = path.join(stateDir, "meter.cjs");
writeFileSync(
  meter,
  'process.on("exit", () => process.stderr.write(`\\n${JSON.stringify(process.resourceUsage())}`));',
);
const start = measured("--version");
const opened = {
  "`history` of a full week, 10,080 incidents": measured("history", "prod", "--state-dir", stateDir),
  "the same with `--verbose`": measured("history", "prod", "--verbose", "--state-dir", stateDir),
  "the same for the Timeline, with 4,000 events": measuredHere(openTimeline),
};
rmSync(stateDir, { recursive: true });

for (const [what, { ms, cpuMs, mb }] of Object.entries(opened)) {
  const beside = `${cpuMs.toFixed(0)} ms of CPU; \`--version\`: ${start.ms.toFixed(0)} ms, ${start.cpuMs.toFixed(0)} of CPU`;
  report({ what, measured: `${ms.toFixed(0)} ms${mb === undefined ? "" : `, ${mb.toFixed(0)} MB`}`, beside });
  if (ms > OPENS_MS_MAX || (mb ?? 0) > OPENS_MB_MAX) process.exitCode = 1;
}

function incidentAt(fromMs: number): JournalEntry {
  return {
    kind: "incident",
    incident: `prod ${fromMs}-0`,
    isOutage: false,
    label: msg`Server down: ${"srv-3"}`,
    sentence: msg`Server ${"srv-3"} (${"10.1.0.3"}) is down.`,
    members: ["srv-3"],
    datacenters: ["fra"],
    state: "over",
    fromMs,
    toMs: fromMs + 30_000,
  };
}

/** 25 members are suspected, and refute it. */
function eventsAt(atMs: number): JournalEvent[] {
  const common = { by: "srv-1", reportedBy: "10.1.0.1:8301", incarnation: 1, detail: "", datacenter: "fra" };
  return Array.from({ length: 50 }, (_, at) => ({
    atMs: atMs + 1_000 * at + Math.random(),
    member: `web-${at % 25}`,
    ...(at < 25 ? { kind: "memberSuspected", was: "alive" } : { kind: "memberRefuted", was: "suspect" }),
    ...common,
  }));
}

function openTimeline(): void {
  const log = readWatchersLog(folder, SHOWN_SIZES);
  if (!log.ok) throw new Error(log.error);
  const { lanes } = readJournal(structuredClone(log.value), { fromMs: nowMs - JOURNAL_MS, toMs: nowMs });
  if (lanes.length === 0) throw new Error("the Timeline is empty");
}

function measured(...words: string[]): Cost {
  const usages: NodeJS.ResourceUsage[] = [];
  const ms = timeOf(() => {
    const { status, stderr } = spawnSync(process.execPath, ["-r", meter, "dist/lanekeeper.cjs", ...words], {
      maxBuffer: Infinity,
    });
    if (status !== 0) throw new Error(String(stderr));
    usages.push(JSON.parse(String(stderr).split("\n").at(-1) ?? "") as NodeJS.ResourceUsage);
  });
  const cpuMs = median(usages.map(({ userCPUTime, systemCPUTime }) => (userCPUTime + systemCPUTime) / 1_000));
  return { ms, cpuMs, mb: Math.max(...usages.map(({ maxRSS }) => maxRSS / 1_024)) };
}

function measuredHere(work: () => unknown): Cost {
  const before = process.cpuUsage();
  const ms = timeOf(work);
  const { user, system } = process.cpuUsage(before);
  return { ms, cpuMs: (user + system) / 1_000 / RUNS };
}

function timeOf(work: () => unknown): number {
  const times = Array.from({ length: RUNS }, () => {
    const startedAt = performance.now();
    work();
    return performance.now() - startedAt;
  });
  return median(times);
}
