import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { msg } from "../../../../engine/base/message.ts";
import { entriesIn, type JournalLog } from "../../../../engine/incidents/past/journalLog.ts";
import { readJournal } from "../../../../engine/incidents/past/readJournal.ts";
import { RecordingIndex } from "../../../../engine/observe/recording/recordingIndex.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { SAMPLE_MS } from "../../../webview/samplePool.ts";
import { eventsOf, reportedBy } from "../../view/toldEvents.ts";
import { Replayed } from "./replayed.ts";

function logIn(text: string): JournalLog {
  const lines = text.split("\n");
  const source = { offset: 0, next: () => lines[(source.offset += 1) - 1], moveTo: () => undefined };
  const index = new RecordingIndex(source, Infinity);
  index.readSome(Infinity);
  return index.log;
}

const view = poolOf("lan", { zurich: "okapi zebra" });
const common = { incident: "https://acme.example 1-0", fromMs: SAMPLE_MS + 1_000 };
const news = {
  events: reportedBy([view, eventsOf("1 zebra Suspected okapi, 5 zebra Failed, 6 gnu Failed")]),
  datacenters: ["zurich"],
  readAtMs: SAMPLE_MS + 60_000,
  entries: [
    {
      kind: "delivered",
      ...common,
      receiver: "hooks.acme.example",
      label: msg`An alert was delivered to ${"hooks.acme.example"}`,
    },
    { kind: "leader", fromMs: common.fromMs, label: msg`${"okapi"} became the leader of ${"zurich"}` },
    { kind: "parted", fromMs: common.fromMs, members: ["gnu"] },
    {
      ...{ kind: "accepted", fromMs: common.fromMs, members: ["gnu"] },
      acceptance: { condition: { kind: "name", name: "gnu" }, by: "kim", why: "disk swap" },
    },
  ],
  open: [
    {
      kind: "incident",
      ...common,
      ...{ isOutage: false, state: "recovering", toMs: SAMPLE_MS + 9_000, isAccepted: true },
      ...{ label: msg`Server down: ${"zebra"}`, sentence: msg`${"zebra"} (${"10.77.0.3"}) is down.` },
      ...{ members: ["zebra"], datacenters: ["zurich"] },
      acceptance: { condition: { kind: "name", name: "zebra" }, by: "kim from 10.77.0.9", why: "disk swap" },
    },
  ],
} as const satisfies Partial<JournalLog>;

function recorded(isRedacted: boolean): string {
  const replayed = new Replayed(isRedacted);
  replayed.handle({ kind: "view", view });
  replayed.handle({ kind: "journal", atMs: news.readAtMs, news });
  return replayed.text;
}

it("gives back the journal that was recorded", () => {
  expect(logIn(recorded(false))).toEqual({ ...news, fromMs: view.atMs });
});

it("redacts all names in it, and still tells the same past", () => {
  const text = recorded(true);
  expect(text).not.toMatch(/zurich|okapi|zebra|gnu|acme|kim|disk swap|10\.77\.|10\.1\./);

  const { incidents, events, suspected } = readJournal(logIn(text), {
    fromMs: SAMPLE_MS,
    toMs: news.readAtMs,
  });
  expect(incidents).toMatchObject([{ members: [suspected[0]?.title], alerts: [{ kind: "delivered" }] }]);
  expect(events.map(({ kind }) => kind)).toEqual(["memberSuspected", "memberFailed"]);
});

it("makes a journal of the events in an earlier release's recording", () => {
  const text = readFileSync("test/fixtures/stored/v1/pool.lkrec", "utf8");
  const log = logIn(text);
  const { lanes, unwatched } = readJournal(log, { fromMs: log.fromMs ?? 0, toMs: log.readAtMs ?? 0 });
  expect([lanes.length > 0, unwatched]).toEqual([true, []]);
});

it("opens the whole journal of a stored recording of version 3", () => {
  const log = logIn(readFileSync("test/fixtures/stored/v3/incident.lkrec", "utf8"));
  expect(entriesIn(log)).toMatchObject([
    { kind: "unwatched" },
    { kind: "accepted", members: ["xb33e00d7"], acceptance: { by: "x77130362", why: "xa15fd02a" } },
    { kind: "incident", incident: "xfe2caa67", members: ["xa78c7432"] },
    { kind: "delivered", incident: "xfe2caa67" },
  ]);
  expect(log.events.map(({ kind, member }) => `${kind} ${member}`)).toEqual([
    "memberSuspected xb33e00d7",
    "memberFailed xb33e00d7",
    "memberSuspected xa78c7432",
    "memberSuspected xa78c7432.xb6e8112d",
    "memberFailed xa78c7432",
    "memberLeft xa78c7432",
    "healthFound xa78c7432",
    "memberLeft xa78c7432.xb6e8112d",
  ]);
});
