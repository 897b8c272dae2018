import { assert, expect, it } from "vitest";
import {
  changeLine,
  Changes,
  IncidentNews,
  incidentText,
} from "../../../../../engine/cli/commands/observe/watchText.ts";
import type { PoolEvent } from "../../../../../engine/view/pool/event.ts";
import { Playback } from "../../../incidents/playback.ts";
import { LivedIn } from "../../../judge/livedIn.ts";
import { poolOf } from "../../../../webview/overview/scenes.ts";

const wan = poolOf("wan", { fra: "fra-1", ams: "ams-1 ams-2 ams-3" });

function event(kind: PoolEvent["kind"], member: string, more: Partial<PoolEvent> = {}): PoolEvent {
  return { atMs: 0, kind, member, by: "10.1.0.1:8302", incarnation: 1, detail: "", ...more };
}

it("gives a change one line, with the time, the datacenter and the names", () => {
  const changes = new Changes(wan);
  const linesOf = (...events: PoolEvent[]): string[] =>
    changes.of(events, wan).map((change) => changeLine(change).replace(/^\d\d:\d\d:\d\d {2}/, ""));

  expect([
    ...linesOf(event("memberSuspected", "ams-2.ams", { by: "ams-3.ams", isAccusation: true })),
    ...linesOf(event("memberSuspected", "ams-2.ams", { sequel: "confirms" })),
    ...linesOf(...["ams-1.ams", "fra-1.fra", "ams-2.ams"].map((name) => event("memberFailed", name))),
    ...linesOf(...["ams-1.ams", "ams-2.ams", "ams-3.ams"].map((name) => event("memberJoined", name))),
  ]).toEqual([
    "ams  ams-2 is suspected by ams-3",
    "ams  ams-1 and ams-2 have failed",
    "fra  fra-1 has failed",
    "ams  ams-1 and ams-2 are back",
    "ams  ams-3 has joined",
  ]);
});

it("prints an incident as the report's headline and step, and marks only a recovery as good", () => {
  const consul = new LivedIn(10).set("failed", "srv-3");
  consul.restart().watch(0.5);
  const { report } = consul;
  const opened = new Playback().see(report, 120)[0] ?? expect.fail("no incident");
  const ended = { kind: "ended", incident: opened.incident, endedAtMs: 0 } as const;
  const [begins, ends, vanishes] = [opened, ended, { ...ended, isUnlisted: true }].map((each) =>
    incidentText(each, report, "18:28:53  ", { colours: false }),
  );

  expect(begins).toMatch(
    /^\n18:28:53 {2}\[FAIL\] Server srv-3 .*is down.*\n {10}Start .*\n {10}Don't restart/,
  );
  expect(ends).toMatch(/^18:28:53 {2}\[ OK \] Over/);
  expect(vanishes).toMatch(/^18:28:53 {2}\[ \?\? \] No longer listed/);
});

it("prints a change of an incident only if its words are new", () => {
  const [oneDown, twoDown] = [["srv-3"], ["srv-2", "srv-3"]].map((names) => {
    const consul = new LivedIn(10).set("failed", ...names);
    consul.restart().watch(0.5);
    return consul.report;
  });
  assert(oneDown && twoDown);
  const opened = new Playback().see(oneDown, 120)[0];
  assert(opened?.kind === "opened");
  const changed = { ...opened, kind: "changed" } as const;
  const news = new IncidentNews();

  expect(news.isRepeat(opened, oneDown)).toBe(false);
  expect(news.isRepeat(changed, oneDown)).toBe(true);
  expect(news.isRepeat({ ...opened, kind: "worsened" }, oneDown)).toBe(false);
  expect(news.isRepeat({ kind: "unread", incident: opened.incident }, oneDown)).toBe(false);
  expect(news.isRepeat(changed, oneDown)).toBe(false);
  expect(news.isRepeat({ ...changed, problem: twoDown.problems[0] ?? changed.problem }, twoDown)).toBe(false);
});
