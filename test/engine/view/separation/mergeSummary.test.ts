import { expect, it } from "vitest";
import { IncidentReport } from "../../../../engine/observe/recording/incidentReport.ts";
import { ORIGINS } from "../../../../engine/view/pool/columns.ts";
import { firstContact } from "../../../../engine/view/separation/mergeSummary.ts";
import type { RunbookView } from "../../../../engine/view/separation/runbookPage.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { OPENED_AT_MS, sampleJournal, viewOfRunbook } from "../../../extension/unmix/sampleJournal.ts";
import { SAMPLE_MS, samplePool } from "../../../webview/samplePool.ts";

const view = samplePool(500);
const [finding] = view.findings;
if (finding === undefined) throw new Error("the sample has a finding");
const BEFORE_MS = SAMPLE_MS - 400_000_000;
const apart = { ...view, atMs: SAMPLE_MS + 60_000, findings: [] };

function summary(views: readonly PoolView[], runbook?: RunbookView, isRedacted = false): string | undefined {
  const report = new IncidentReport(BEFORE_MS);
  for (const each of views) report.handle({ kind: "view", view: each });
  const lines = [{ path: "west.hcl", line: 7, address: "", sentence: "joins east", isRemovable: true }];
  return report.files({ runbook, lines, isRedacted }, "pool.lkrec")[0]?.text;
}

function finished(verifiedAtMs: number): RunbookView {
  const open = viewOfRunbook(sampleJournal(), OPENED_AT_MS);
  const steps = open.steps.map((step) => ({ ...step, state: "done", verifiedAtMs }) as const);
  return { ...open, steps, now: undefined, record: [{ atMs: verifiedAtMs, text: "blocked east" }] };
}

it("names the first member of the other side, when it came, and through which member", () => {
  const first = { member: { name: "edge-2", address: "10.2.1.241:8301" }, atMs: SAMPLE_MS - 300_000_001 };
  const oneByOne = samplePool(500);
  oneByOne.columns.firstSeenMs[497] = first.atMs;
  expect(firstContact(oneByOne, finding, first.atMs - 1)).toEqual(first);
  // It was there already: nobody knows since when.
  expect(firstContact(view, finding, SAMPLE_MS)?.atMs).toBeUndefined();
  const bridged = samplePool(500);
  bridged.columns.origin[499] = ORIGINS.indexOf("bridge");
  expect(firstContact(bridged, finding, BEFORE_MS)?.through).toBe("edge-4");
});

it("names no first member if several appeared in one list", () => {
  expect(summary([view])).toMatch(/^- First contact: .*Z, several members at once$/m);
});

it("begins with the next step, and keeps the peak when the finding is gone", () => {
  expect(summary([view])).toMatch(/^## dc1 LAN, 2026-.*Z\n\n- Not separated yet. Next: stop deployments/);
  const text = summary([samplePool(100, SAMPLE_MS - 1_000), view, apart]);
  expect(text).toContain("4 at the peak, 0 alive in this pool now");
  expect(text).toContain("edge-1 (10.2.0.99:8301)");
  expect(summary([apart])).toBeUndefined();
});

it("names the step that is safe now, not the one of the peak", () => {
  const worse = { ...apart, findings: [{ ...finding, kind: "raft", firstStep: "save Raft" }] };
  expect(summary([view, worse])).toContain("Next: save Raft");
});

it("is about the last merge, if an earlier one is long over", () => {
  expect(summary([view, apart, samplePool(100, SAMPLE_MS + 86_400_000)])).toContain("1 at the peak");
});

it("calls the pools separate only by this merge's finished runbook, and not after a relapse", () => {
  expect(summary([view, apart], finished(apart.atMs))).toContain("Separate again");
  expect(summary([view, apart])).toContain("No runbook has verified");
  expect(summary([view, apart], finished(BEFORE_MS))).toContain("No runbook has verified");
  expect(summary([view, apart, { ...view, atMs: apart.atMs + 1 }], finished(apart.atMs))).toContain(
    "Not separated",
  );
});

it("leaves files and the runbook's record out of a redacted summary", () => {
  expect(summary([view, apart], finished(apart.atMs))).toMatch(/west\.hcl:7[^]*blocked east/);
  expect(summary([view, apart], finished(apart.atMs), true)).not.toMatch(/west|east/);
});

it("lets no name from the network become a link", () => {
  const named = { ...finding, sentence: "[x](http://x.example) is in the pool." };
  expect(summary([{ ...view, findings: [named] }])).toContain("\\[x\\](http://x.example)");
});
