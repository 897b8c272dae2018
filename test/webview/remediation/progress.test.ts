/** What the Separate page computes, and the data of a runbook that is sent to it. */
import { expect, it } from "vitest";
import { NOTHING_SEEN, type IsolationRow } from "../../../engine/remediate/runbook/state/observation.ts";
import { recordVerification } from "../../../engine/remediate/runbook/runbook.ts";
import { casePlan } from "../../../engine/remediate/runbook/isolation/verification.ts";
import type { IsolationView, NowView } from "../../../engine/view/separation/runbookPage.ts";
import {
  CELLS_MAX,
  matricesOf,
  pairSentence,
  readingsSummary,
  troubles,
  waitOf,
} from "../../../webview/remediation/progress.ts";
import {
  OPENED_AT_MS,
  sampleJournal,
  shownCommands,
  viewOfRunbook,
} from "../../extension/unmix/sampleJournal.ts";

const later = OPENED_AT_MS + 5_000;

function viewOf(journal = sampleJournal(), running?: readonly IsolationRow[]) {
  return viewOfRunbook(journal, later, { running });
}

function isolationOf(journal = sampleJournal(), running?: readonly IsolationRow[]): IsolationView {
  const { isolation } = viewOf(journal, running);
  if (isolation === undefined) throw new Error("kind P cuts");
  return isolation;
}

const rows = casePlan(sampleJournal()).rounds.map(({ helper, target }, index): IsolationRow => ({
  helper: helper.id,
  target: target.id,
  verdict: index === 0 ? "open" : index === 1 ? "unknown" : "blocked",
  reason: index === 1 ? "it gave no answer" : "",
}));

it("has no isolation where nothing is cut", () => {
  expect(viewOf(sampleJournal("lan-wan")).isolation).toBeUndefined();
});

it("shows before anything is asked who would be asked, and how much that sends", () => {
  const { pairs, probeCount, roundCount, atMs } = isolationOf();
  expect(pairs).toHaveLength(roundCount);
  expect(new Set(pairs.map(({ verdict }) => verdict))).toEqual(new Set(["notAsked"]));
  expect([probeCount, atMs]).toEqual([casePlan(sampleJournal()).probeCount, 0]);
});

it("has one row a helper and one column a target, in both directions", () => {
  const matrices = matricesOf(isolationOf(recordVerification(sampleJournal(), rows, true, later)));
  expect(matrices.map(({ from, to }) => `${from} ${to}`)).toEqual(["dc1 dc2", "dc2 dc1"]);
  const helpers = new Set(rows.map(({ helper }) => helper));
  expect(matrices.flatMap((matrix) => matrix.rows)).toHaveLength(helpers.size);
  const cells = matrices.flatMap((matrix) => matrix.rows.flatMap((row) => row.cells));
  expect(cells.filter((cell) => cell !== undefined)).toHaveLength(rows.length);
});

it("draws no table that would be too large", () => {
  const members = Array.from({ length: 200 }, (_, id) => ({
    id,
    name: `m${id}`,
    side: id % 2 === 0 ? ("a" as const) : ("b" as const),
  }));
  const pairs = members.map(({ id }) => ({
    helper: id,
    target: (id + 1) % 200,
    verdict: "blocked" as const,
    reason: "",
  }));
  expect(pairs.length ** 2 / 2).toBeGreaterThan(CELLS_MAX);
  expect(matricesOf({ ...isolationOf(), members, pairs })).toEqual([]);
});

it("tells open pairs before unknown ones, each with its reason", () => {
  const isolation = isolationOf(recordVerification(sampleJournal(), rows, true, later));
  const sentences = troubles(isolation).map((pair) => pairSentence(isolation, pair));
  expect(sentences).toHaveLength(2);
  expect(sentences[0]).toContain(": reachable");
  expect(sentences[1]).toContain(": unknown, it gave no answer");
});

it("is void while a rollback timer may run, and says how to mend that", () => {
  expect(isolationOf(recordVerification(sampleJournal(), rows, false, later)).voidReason).toContain(
    "Confirm",
  );
  expect(isolationOf(recordVerification(sampleJournal(), rows, true, later)).voidReason).toBe("");
});

it("fills while a verification runs", () => {
  const isolation = isolationOf(sampleJournal(), rows.slice(0, 3));
  expect(isolation.answered).toBe(3);
  expect(isolation.pairs).toHaveLength(rows.length);
  expect(isolation.pairs.filter(({ verdict }) => verdict === "notAsked")).toHaveLength(rows.length - 3);
});

it("says how far a wait is: by the computed window, or until it may end", () => {
  const now: NowView = {
    step: "waitFailed",
    sinceMs: 1_000,
    reopenedFor: "",
    progress: "",
    sides: [],
    missing: [],
    confirm: "",
    untilMs: 0,
    shortestMs: 12_000,
    longestMs: 60_000,
    actions: [],
    commands: [],
    rulesAgain: [],
    statements: [],
    unplaced: [],
    needsOutput: false,
    isStopped: false,
    canVerify: false,
    missingAccess: undefined,
    unreadSide: "",
  };
  expect(waitOf(now, 31_000)).toEqual({ done: 0.5, text: "30 s; usually up to 60 s" });
  expect(waitOf(now, 900_000)?.done).toBe(1);
  expect(waitOf({ ...now, untilMs: 41_000 }, 31_000)).toEqual({ done: 0.75, text: "10 s left" });
  expect(waitOf({ ...now, longestMs: 0 }, 31_000)).toBeUndefined();
});

it("says how many lists were read, and how old the oldest is", () => {
  const journal = sampleJournal();
  const list = (agent: number, agoMs: number) => ({ agent, atMs: later - agoMs, stateOf: () => undefined });
  const seen = { ...NOTHING_SEEN, lists: [list(0, 30_000), list(0, 1_000), list(1, 12_000)] };
  const { readings } = viewOfRunbook(journal, later, { seen });
  expect(readings && readingsSummary(readings, later)).toBe("2 of 12 member lists (oldest 12 s ago)");
});

it("takes shown commands off the page when an alarm forbids them", () => {
  const journal = {
    ...sampleJournal(),
    verified: { freeze: OPENED_AT_MS, evidence: OPENED_AT_MS, lanes: OPENED_AT_MS },
  };
  const shownWith = (alarm: string) =>
    viewOfRunbook({ ...journal, alarm }, later, { shown: shownCommands(journal, later, { alarm }) }).now
      ?.commands;
  expect(shownWith("")).toMatchObject([{ lines: expect.arrayContaining(["sh rules.sh apply"]) as string[] }]);
  expect(shownWith("Stop.")).toEqual([]);
});
