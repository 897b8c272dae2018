import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { HistoryFolder } from "../../../../engine/service/state/historyFolder.ts";
import { historySentence } from "../../../../engine/incidents/history.ts";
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
  private stories = new Journals(this.store);
  history = new HistoryFolder(this.folder, this.store);

  constructor() {
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  see(state: "healthy" | "outage", minutes: number): void {
    const view =
      state === "healthy" ? HEALTHY : withFinding(FRA, "quorumLost", /s[12]/, { sinceMs: this.nowMs });
    const report = reportOn(view);
    for (const endMs = this.nowMs + minutes * MINUTE_MS; this.nowMs < endMs; this.nowMs += 5_000) {
      this.stories.follow("fra", [], report, this.nowMs);
      this.stories.save(["fra"], () => true, this.nowMs);
      this.history.add([], this.nowMs);
    }
  }

  hearFailures(count: number): void {
    const event: PoolEvent = {
      atMs: 0,
      kind: "memberFailed",
      member: "mail",
      by: "",
      incarnation: 1,
      detail: "",
    };
    const events = Array.from({ length: count }, () => ({ ...event, atMs: (this.nowMs += 1) }));
    this.history.add(events, this.nowMs);
  }

  stayDown(minutes: number): void {
    this.stories.flush();
    this.nowMs += minutes * MINUTE_MS;
    this.stories = new Journals(this.store);
    this.history = new HistoryFolder(this.folder, this.store);
  }

  lookBack(minutes: number, eventsMax = 0) {
    const read = this.history.read(minutes * MINUTE_MS, this.nowMs, eventsMax);
    if (!read.ok) throw new Error(read.error);
    const lines = read.value.entries.map((entry) => textOf(entryText(entry)));
    return { ...read.value, lines, sentence: textOf(historySentence(read.value)) };
  }
}

it("keeps more incidents than a story does, each once, through restarts", () => {
  const watcher = new Watcher();
  for (let count = 0; count < 40; count += 1) {
    watcher.see("healthy", 3);
    watcher.see("outage", 1);
    watcher.see("healthy", 3);
    watcher.stayDown(0);
  }
  const { lines, sentence } = watcher.lookBack(280);
  expect(sentence).toBe("40 incidents in the last 5 h.");
  expect(lines).toHaveLength(40);
});

it("calls no time healthy in which nobody watched: before the first watcher, between two, and after the last", () => {
  const watcher = new Watcher();
  expect(watcher.lookBack(60).sentence).toBe("Nobody watched in the last 60 min.");

  watcher.see("healthy", 10);
  expect(watcher.lookBack(5).sentence).toBe("No incident in the last 5 min.");
  watcher.stayDown(20);
  watcher.see("healthy", 10);
  watcher.stayDown(5);
  expect(watcher.lookBack(60)).toMatchObject({
    lines: ["Not watched for 15 min", "Not watched for 20 min", "Not watched for 5 min"],
    sentence: "Nobody watched for 40 min of the last 60 min. The other 20 min had no incident.",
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
  watcher.hearFailures(50);
  expect(watcher.lookBack(60, 50)).toMatchObject({ events: { length: 50 }, eventsFromMs: undefined });

  const { events, eventsFromMs } = watcher.lookBack(60, 10);
  expect(events).toHaveLength(10);
  expect(eventsFromMs).toBe(events[0]?.atMs);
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
