import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { HistoryFolder, readWatchersLog } from "../../../../engine/service/state/historyFolder.ts";
import { pastSentence } from "../../../../engine/incidents/past/pastWords.ts";
import { gapsWithin, readJournal } from "../../../../engine/incidents/past/readJournal.ts";
import { FolderStore } from "../../../../engine/io/files/stateFolder.ts";
import { entryText } from "../../../../engine/incidents/journal.ts";
import { storeInRam } from "../../../../engine/observe/monitor/store.ts";
import { Journals } from "../../../../engine/observe/monitor/journals.ts";
import type { PoolEvent } from "../../../../engine/view/pool/event.ts";
import { poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";

const MINUTE_MS = 60_000;
const FRA = poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 mail" });
const HEALTHY = {
  ...FRA,
  servers: [{ cluster: "fra", size: 3, running: 3, leader: "fra-s1", mayFail: 1, areFollowersRead: true }],
};

/** A watcher of one cluster, in virtual time. */
class Watcher {
  readonly folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-history-"));
  private readonly store = storeInRam();
  private nowMs = 1_000 * MINUTE_MS;
  history = new HistoryFolder(this.folder);
  private journals = this.open();

  constructor() {
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  see(state: "healthy" | "outage", minutes: number): void {
    const view =
      state === "healthy" ? HEALTHY : withFinding(FRA, "quorumLost", /s[12]/, { sinceMs: this.nowMs });
    const report = reportOn(view);
    for (const endMs = this.nowMs + minutes * MINUTE_MS; this.nowMs < endMs; this.nowMs += 5_000) {
      this.journals.follow("fra", [], report, this.nowMs);
      this.journals.save(["fra"], () => true, this.nowMs);
    }
  }

  hearEvents(count: number): void {
    const event: PoolEvent = {
      atMs: 0,
      kind: "note",
      member: "",
      by: "",
      incarnation: 1,
      detail: "",
    };
    const events = Array.from({ length: count }, () => ({ ...event, atMs: (this.nowMs += 1) }));
    this.history.add({ entries: [], events }, this.nowMs);
  }

  stayDown(minutes: number): void {
    this.journals.flush();
    this.nowMs += minutes * MINUTE_MS;
    this.history = new HistoryFolder(this.folder);
    this.journals = this.open();
  }

  lookBack(minutes: number, eventsMax = Infinity) {
    const files = new FolderStore<Record<string, unknown>>(this.folder, {
      mayWrite: () => true,
      warn: console.warn,
    });
    files.write("stories", this.store.read("stories") ?? {});
    const log = readWatchersLog(this.folder, { entries: Infinity, events: eventsMax });
    if (!log.ok) throw new Error(log.error);
    const past = readJournal(log.value, { fromMs: this.nowMs - minutes * MINUTE_MS, toMs: this.nowMs });
    const lines = [...past.incidents.flatMap(({ phases }) => phases), ...gapsWithin(past)].map((entry) =>
      textOf(entryText(entry)),
    );
    return { ...past, lines, sentence: textOf(pastSentence(past)) };
  }

  private open(): Journals {
    const stored = this.history.read();
    return new Journals(this.store, {
      read: () => (stored.ok ? stored.value : undefined),
      write: (_id, news, _latest, nowMs) => this.history.add(news, nowMs),
    });
  }
}

it("keeps more incidents than its latest entries have, each once, through restarts", () => {
  const watcher = new Watcher();
  for (let count = 0; count < 40; count += 1) {
    watcher.see("healthy", 3);
    watcher.see("outage", 1);
    watcher.see("healthy", 3);
    watcher.stayDown(0);
  }
  const { lines, sentence } = watcher.lookBack(280);
  expect(sentence).toBe("40 incidents in the last 5 h, with 40 outages.");
  expect(lines).toHaveLength(40);
});

it("calls no time healthy in which nobody watched: before the first watcher, between two, and after the last", () => {
  const watcher = new Watcher();
  expect(watcher.lookBack(60).sentence).toBe("Not watched in the last 60 min.");

  watcher.see("healthy", 10);
  expect(watcher.lookBack(5).sentence).toBe("No incident in the last 5 min.");
  watcher.stayDown(20);
  watcher.see("healthy", 10);
  watcher.stayDown(5);
  expect(watcher.lookBack(60)).toMatchObject({
    lines: ["Not watched for 20 min", "Not watched for 5 min"],
    sentence: "No incident in the 45 min since the journal began. Only 20 min of that time were watched.",
  });
  expect(watcher.lookBack(25).lines).toEqual(["Not watched for 10 min", "Not watched for 5 min"]);
});

it("shows an incident that began earlier and was open when its watcher stopped", () => {
  const watcher = new Watcher();
  watcher.see("outage", 10);
  expect(watcher.lookBack(5).lines).toEqual([expect.stringMatching(/\(ongoing\)$/)]);
  watcher.stayDown(60);
  expect(watcher.lookBack(5).lines).toEqual([
    expect.stringMatching(/\(can't tell whether it is over\)$/),
    "Not watched for 5 min",
  ]);
});

it("says so if it leaves out events", () => {
  const watcher = new Watcher();
  watcher.see("healthy", 1);
  watcher.hearEvents(50);
  expect(watcher.lookBack(60, 50)).toMatchObject({ events: { length: 50 }, eventsFromMs: undefined });

  const { events, eventsFromMs } = watcher.lookBack(60, 10);
  expect(events).toHaveLength(10);
  expect(eventsFromMs).toBe((events[0]?.atMs ?? 0) - 1);
});

it("goes on if it can't write, and catches up on the incidents", () => {
  const watcher = new Watcher();
  const obstacle = path.join(watcher.folder, "history");
  writeFileSync(obstacle, "");
  watcher.see("outage", 1);
  watcher.see("healthy", 3);
  expect(watcher.history.failure).toBeDefined();

  rmSync(obstacle);
  watcher.see("healthy", 1);
  expect(watcher.history.failure).toBeUndefined();
  expect(watcher.lookBack(5).lines).toContainEqual(expect.stringMatching(/recovered after/));
});
