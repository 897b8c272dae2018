import { expect, it } from "vitest";
import type { Journal } from "../../../engine/remediate/runbook/state/journal.ts";
import { RunbookDriver } from "../../../engine/remediate/runbook/driver.ts";
import { NOTHING_SEEN } from "../../../engine/remediate/runbook/state/observation.ts";
import { runbookStatus, observe, recordStatement } from "../../../engine/remediate/runbook/runbook.ts";
import {
  reopenedNotice,
  barText,
  kindChoices,
  noticeOf,
  type RunbookStanding,
} from "../../../extension/unmix/runbookTexts.ts";
import { OPENED_AT_MS, sampleJournal } from "./sampleJournal.ts";

const now = OPENED_AT_MS + 1_000;

function factsOf(journal: Journal): RunbookStanding {
  return { ...new RunbookDriver(journal, now).state(), isAttached: true };
}
/** All steps before `id` are done. */
function upTo(id: string): Journal {
  const journal = sampleJournal();
  const ids = runbookStatus(journal, NOTHING_SEEN, now).steps.map(({ step }) => step.id);
  const before = ids.slice(0, id === "" ? ids.length : ids.findIndex((each) => each === id));
  return {
    ...journal,
    stepSinceMs: now,
    verified: Object.fromEntries(before.map((each) => [each, now])),
  };
}

it("calls for what only a person can confirm, and is silent while the pool has to answer", () => {
  const journal = sampleJournal();
  expect(noticeOf(factsOf(journal))).toMatchObject({ kind: "confirm" });
  expect(noticeOf(factsOf(journal))?.message).toContain("Confirm that no configuration on either side");
  const waiting = observe(recordStatement(journal, { step: "freeze", what: "done" }, now), NOTHING_SEEN, now);
  expect(noticeOf(factsOf(waiting))).toBeUndefined();
});

it("calls when commands may be run, and when all is done", () => {
  expect(noticeOf(factsOf(upTo("isolate")))).toMatchObject({ kind: "ready" });
  expect(noticeOf(factsOf(upTo("")))).toMatchObject({ kind: "done" });
  expect(barText(factsOf(upTo("")), now)).toBeUndefined();
});

it("shows step, agents and the time that is left in the status bar", () => {
  expect(barText(factsOf(upTo("isolate")), now)).toBe("Separating 4/9 · Isolate");
  expect(barText(factsOf(upTo("waitFailed")), now)).toMatch(/^Separating 5\/9 · 0 of 12 agents · \d+:\d\d$/);
  expect(barText({ ...factsOf(upTo("isolate")), isAttached: false }, now)).toContain("pool not observed");
});

it("says why steps that were done are open again", () => {
  const journal = upTo("isolate");
  const log = [...journal.log, { atMs: now, text: "", reopenedFor: "dc2-1 came back. Apply the rules." }];
  expect(reopenedNotice(factsOf({ ...journal, log })).message).toMatch(
    /: back to “Isolate”. dc2-1 came back.$/,
  );
});

it("puts an alarm before everything else, in the status bar and in the notification", () => {
  const facts = factsOf({ ...upTo("waitFailed"), alarm: "dc1-2 has failed. Undo the rules." });
  expect(barText(facts, now)).toBe("Separating: stop");
  expect(noticeOf(facts)).toMatchObject({ kind: "alarm" });
  // The notification may outlive the alarm, so it has the time, and no orders.
  expect(noticeOf(facts)?.message).toMatch(/stopped at \d+:\d\d.*\. dc1-2 has failed\.$/);
});

it("offers the likeliest kind of merge first, and those of Raft and WAN only where there is one", () => {
  expect(kindChoices("raft", true).map(({ mergeKind }) => mergeKind)).toEqual([
    "raft",
    "pools",
    "federation",
    "lan-wan",
    "one-sided",
    "bridge",
  ]);
  expect(kindChoices("one-sided", false).map(({ mergeKind }) => mergeKind)).toEqual([
    "one-sided",
    "pools",
    "bridge",
  ]);
});
