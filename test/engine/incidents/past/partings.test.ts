import { expect, it } from "vitest";
import type { JournalEntry } from "../../../../engine/incidents/journal.ts";
import { withPartings } from "../../../../engine/incidents/past/partings.ts";
import { readJournal } from "../../../../engine/incidents/past/readJournal.ts";
import { Journals } from "../../../../engine/observe/monitor/journals.ts";
import { storeInRam } from "../../../../engine/observe/monitor/store.ts";
import type { Report } from "../../../../engine/view/report/report.ts";
import { recentLines } from "../../../../webview/overview/recentLines.ts";
import { MergedWatch, QUEUE } from "../../judge/gather/mergedWatch.ts";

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

it("shows in Recent who truly fails and returns behind a block, and nobody else", () => {
  const watch = new MergedWatch();
  const journals = new Journals(storeInRam());
  const recentAfter = (seconds: number): string[] => {
    for (let left = seconds; left > 0; left -= 5) {
      watch.watch(5);
      journals.collect("watch", [], watch.report);
      journals.follow("watch", [], watch.report, watch.nowMs);
    }
    const { nowMs, report } = watch;
    const past = readJournal(journals.logOf("watch"), { fromMs: nowMs - 1_200_000, toMs: nowMs });
    const lines = report.whole && recentLines({ view: report.whole.view, past, suspicions: [] }, nowMs);
    return (lines ?? []).flatMap(({ text, member }) =>
      member !== undefined || / failed/.test(text) ? text : [],
    );
  };
  watch.asked = ["cache-1", ...QUEUE.slice(0, 1)];
  recentAfter(120);
  watch.block();
  expect(recentAfter(180)).toEqual([]);

  watch.set("queue", "failed", ["queue-2"]);
  expect(recentAfter(30)).toEqual(["queue-2 failed"]);
  watch.set("queue", "alive", ["queue-2"]);
  expect(recentAfter(30)).toEqual(["queue-2 was gone, and came back"]);
});
