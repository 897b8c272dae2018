import { expect, it } from "vitest";
import { listed, msg, textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { RecordingReader } from "../../../../engine/observe/recording/reader.ts";
import { Redactor } from "../../../../engine/observe/recording/redact.ts";
import { Replay } from "../../../../engine/observe/recording/replay.ts";
import type { RecordedUpdate } from "../../../../engine/observe/recording/updateSink.ts";
import { RecordingWriter } from "../../../../engine/observe/recording/writer.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { memberName, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import type { Report } from "../../../../engine/view/report/report.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { INFO, START_MS } from "./sampleRecording.ts";

const HOUR_MS = 3_600_000;

type Statuses = readonly ("alive" | "left")[];

/** The updates of a datacenter whose servers expect three, and have these states in turn. */
function watch(...lists: readonly Statuses[]): { entries: RecordedUpdate[]; live: PoolView } {
  const observer = new Observer(INFO);
  const entries = lists.flatMap((statuses, step): RecordedUpdate | [] => {
    const nowMs = START_MS + step * HOUR_MS;
    observer.handleReading(nowMs, {
      reporter: "http://10.20.30.1:8500",
      self: "ledger-1",
      members: statuses.map((status, index) => ({
        name: `ledger-${index + 1}`,
        ip: `10.20.30.${index + 1}`,
        port: 8301,
        tags: Object.entries({
          role: "consul",
          dc: "frankfurt",
          id: `id-${index}`,
          expect: "3",
          port: "8300",
          vsn: "2",
          build: "1.8.7",
        }),
        versions: [1, 5, 2, 2, 5, 4],
        status,
      })),
      partial: undefined,
      isEncrypted: true,
      problems: [],
      raft: undefined,
      coordinates: [],
    });
    if (step === 0) return { kind: "view", view: observer.viewBuilder.snapshot(nowMs) };
    const delta = observer.viewBuilder.takeDelta(nowMs);
    return delta === undefined ? [] : { kind: "delta", delta };
  });
  return { entries, live: observer.viewBuilder.snapshot(START_MS + (lists.length - 1) * HOUR_MS) };
}

function replayed(entries: readonly RecordedUpdate[], redactor?: Redactor): { view: PoolView; text: string } {
  const lines: string[] = [];
  const options = { tool: "test", startedAtMs: START_MS, redactor, lengthMax: Infinity };
  const writer = new RecordingWriter((line) => lines.push(line), options);
  for (const entry of entries) writer.handle(entry);

  const reader = new RecordingReader();
  const [first, ...rest] = lines.flatMap((line) => reader.push(line) ?? []);
  if (first?.kind !== "view") throw new Error(reader.report);
  const replay = new Replay(first.view, rest);
  replay.moveTo(Infinity);
  return { view: replay.snapshot(), text: lines.join("\n") };
}

function reportOf(view: PoolView): Report {
  return makeReport({ cluster: new WholeCluster({ view }) });
}

function judged(view: PoolView): object {
  const report = reportOf(view);
  return {
    outcome: outcomeOf(report),
    kinds: report.problems.map(({ kind }) => kind),
    merges: report.rows.find(({ check }) => check === "merges")?.status,
  };
}

const NAMES = /ledger|frankfurt|10\.20\.30/;
const THREE: Statuses = ["alive", "alive", "alive"];
const SIX = [...THREE, ...THREE];
const TWO_LEFT: Statuses = [...THREE, "alive", "left", "left"];

it.each([
  ["enough servers for two clusters", [SIX], { kinds: ["question"] }],
  ["servers that have left a second set", [SIX, TWO_LEFT, TWO_LEFT], { merges: "unchecked" }],
  ["a doubt that has ended", [SIX, THREE], { kinds: [] }],
])("a replay judges %s as the watch did, also without the names", (_, lists, expected) => {
  const { entries, live } = watch(...lists);
  expect(judged(live)).toMatchObject(expected);

  const { view } = replayed(entries);
  expect(judged(view)).toEqual(judged(live));
  expect(textOf(reportOf(view).headline)).toBe(textOf(reportOf(live).headline));

  const redacted = replayed(entries, new Redactor(new Uint8Array(16)));
  expect(judged(redacted.view)).toEqual(judged(live));
  expect(redacted.text).not.toMatch(NAMES);
});

it("keeps the question about servers that came at once, without their names", () => {
  const arrived = ["ledger-4", "ledger-5", "ledger-6"];
  const sentence = msg`Did you add ${listed(arrived)}?`;
  const question = { id: "census/ledger-4", sentence, sides: ["10.20.30.4/30"], arrived, caution: sentence };
  const live = { ...watch(SIX).live, census: { by: [], groups: [], question } };

  const { view, text } = replayed([{ kind: "view", view: live }], new Redactor(new Uint8Array(16)));
  expect(view.census?.question?.arrived).toEqual([3, 4, 5].map((id) => memberName(view, id)));
  expect(text).not.toMatch(NAMES);
});

it("keeps the doubts about rings until they end", () => {
  const { viewBuilder } = new Observer(INFO);
  const doubts = { unreadRings: [{ role: "ingester", isLost: true }], hasLoneIngester: true };
  viewBuilder.set("unreadRings", doubts.unreadRings);
  viewBuilder.set("hasLoneIngester", true);
  const entries: RecordedUpdate[] = [{ kind: "view", view: viewBuilder.snapshot(START_MS) }];
  expect(replayed(entries).view).toMatchObject(doubts);

  viewBuilder.set("unreadRings", undefined);
  viewBuilder.set("hasLoneIngester", undefined);
  const delta = viewBuilder.takeDelta(START_MS + 1);
  if (delta !== undefined) entries.push({ kind: "delta", delta });
  expect(replayed(entries).view).toMatchObject({ unreadRings: [], hasLoneIngester: false });
});
