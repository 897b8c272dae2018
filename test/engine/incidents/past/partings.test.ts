import { expect, it } from "vitest";
import type { JournalEntry } from "../../../../engine/incidents/journal.ts";
import { withPartings } from "../../../../engine/incidents/past/partings.ts";
import type { Report } from "../../../../engine/view/report/report.ts";

/** The report of a block, in which the far side itself lists these members as failed. */
function blocked(excused: readonly string[], failedAtHome: readonly string[] = []): Report {
  const side = { failedAtHome: [], leftAtHome: [], failedAcross: [] };
  const separation = { stage: "apart", excused, near: side, far: { ...side, failedAtHome } };
  return {
    problems: [{ merge: { separation } }],
    explained: [],
    notes: [],
    accepted: [],
  } as unknown as Report;
}

function after(...reports: readonly (readonly [atS: number, report: Report])[]): readonly JournalEntry[] {
  return reports.reduce<readonly JournalEntry[]>(
    (entries, [atS, report]) => withPartings(entries, report, 1_000 * atS),
    [],
  );
}

it("excuses members from a minute before the block was noticed, for as long as the report does", () => {
  expect(after([100, blocked(["a", "b"])], [200, blocked(["a", "b"])], [300, blocked(["b"])])).toEqual([
    { kind: "parted", members: ["a"], fromMs: 40_000, toMs: 300_000 },
    { kind: "parted", members: ["b"], fromMs: 40_000 },
  ]);
});

it("doesn't excuse the failure that a member's own side reports", () => {
  expect(after([100, blocked(["a"])], [300, blocked([], ["a"])])).toMatchObject([
    { members: ["a"], toMs: 240_000 },
  ]);
});
