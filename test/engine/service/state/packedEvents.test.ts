import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { msg } from "../../../../engine/base/message.ts";
import { HistoryFolder } from "../../../../engine/service/state/historyFolder.ts";
import { EVENT_PACKING } from "../../../../engine/service/state/packedEvents.ts";
import type { JournalEvent } from "../../../../engine/view/cluster/journalEvents.ts";

it("gives back every field of every event, also of those that 0.6.0 has stored", () => {
  const old = {
    atMs: 1_799_440_006_134.27,
    kind: "memberFailed",
    member: "web-1",
    by: "",
    incarnation: 3,
    detail: "",
  } as const;
  const events: JournalEvent[] = [
    old,
    {
      ...old,
      atMs: 5,
      member: "s1",
      by: "web-1",
      datacenter: "fra",
      pool: "wan",
      isSecondhand: true,
      was: "suspect",
    },
    { ...old, kind: "note", member: "", detail: msg`Server ${"s1"} is down.` },
    { ...old, incarnation: 4 },
  ];
  expect(EVENT_PACKING.unpack(JSON.parse(JSON.stringify(EVENT_PACKING.pack(events))))).toStrictEqual(events);
});

it("opens a file as it was first packed, and the lines after it", () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-packed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const rest = '{"atMs":0,"kind":"memberFailed","member":"","by":"","incarnation":0,"detail":""}';
  const event = {
    atMs: 7.5,
    kind: "memberFailed",
    member: "web-1",
    by: "s1",
    incarnation: 3,
    detail: "",
  } as const;
  mkdirSync(path.join(folder, "history"));
  writeFileSync(
    path.join(folder, "history", "events-1.jsonl"),
    `{"version":2,"value":{"parts":["web-1","s1",${rest}],"cells":[7.5,3,0,1,2]}}\n`,
  );
  const history = new HistoryFolder(folder);
  history.add({ entries: [], events: [{ ...event, atMs: 9 }] }, 9);
  expect(history.read()).toMatchObject({ value: { events: [event, { ...event, atMs: 9 }] } });
});
