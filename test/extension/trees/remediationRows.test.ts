import { expect, it } from "vitest";
import { NOTHING_SEEN } from "../../../engine/remediate/runbook/observation.ts";
import { runbookStatus, observe, recordStatement } from "../../../engine/remediate/runbook/runbook.ts";
import { runbookRow } from "../../../extension/trees/remediationRows.ts";
import { OPENED_AT_MS, sampleJournal } from "../unmix/sampleJournal.ts";

const later = OPENED_AT_MS + 1_000;

it("names both sides and the current step, and lists all steps in order", () => {
  const journal = sampleJournal();
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row.label).toBe(`${journal.case.names.a} | ${journal.case.names.b}`);
  expect(row.description).toBe("1 of 9: Remove what rejoins the pools");
  expect(row.children?.map(({ label }) => label)).toEqual([
    "1 Remove what rejoins the pools",
    "2 Read every agent",
    "3 Give every member a side",
    "4 Isolate",
    "5 Wait until failed",
    "6 Force-leave",
    "7 Fix the cause",
    "8 Remove the rules",
    "9 Check that no member returns",
  ]);
  expect(row.children?.filter(({ icon }) => icon === "current")).toHaveLength(1);
});

it("shows done steps, the progress of the current one, and that the pool is not attached", () => {
  const said = recordStatement(sampleJournal(), { step: "freeze", what: "done" }, later);
  const journal = observe(said, NOTHING_SEEN, later);
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: false });
  expect(row.children?.[0]).toMatchObject({ icon: "done", description: "done" });
  expect(row.children?.[1]?.description).toBe("0 of 12 agents were read");
  expect(row.description).toBe("2 of 9: Read every agent · pool not observed");
});

it("puts an alarm before everything else", () => {
  const journal = { ...sampleJournal(), alarm: "The cut is too wide." };
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row).toMatchObject({ icon: "alarm", description: "stop · 1 of 9: Remove what rejoins the pools" });
  expect(row.tooltip).toContain("The cut is too wide.");
});

it("shows a runbook as finished when all steps are done", () => {
  const opened = sampleJournal("lan-wan");
  const status = runbookStatus(opened, NOTHING_SEEN, later);
  const verified = Object.fromEntries(status.steps.map(({ step }) => [step.id, later]));
  const journal = { ...opened, verified };
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row).toMatchObject({ icon: "finished", contextValue: "runbook.finished", description: "done" });
});
