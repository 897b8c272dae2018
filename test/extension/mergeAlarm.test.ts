import { expect, it } from "vitest";
import { poolStatus, type PoolStatus } from "../../engine/view/poolStatus.ts";
import type { FindingRow, PoolView } from "../../engine/view/view.ts";
import { barAlarm, isSameMerge, urgentMerges } from "../../extension/mergeAlarm.ts";
import { SAMPLE_MS, samplePool } from "../webview/samplePool.ts";

const view = samplePool(500);
const withFinding = (change: Partial<FindingRow>): PoolView => ({
  ...view,
  findings: view.findings.map((finding) => ({ ...finding, ...change })),
});
const status = (name: string, of: PoolView, nowMs = SAMPLE_MS): PoolStatus =>
  poolStatus({ id: name, name, address: "10.1.0.1:8301", environment: "unknown" }, of, false, nowMs);
const quiet = { ...view, findings: [], edges: [] };

it("interrupts for pools that are merged or likely merged, also if they were so before", () => {
  expect(urgentMerges(view)).toHaveLength(1);
  expect(urgentMerges(withFinding({ certainty: "certain" }))).toHaveLength(1);
  expect(urgentMerges(withFinding({ certainty: "possible" }))).toEqual([]);
  expect(urgentMerges(withFinding({ certainty: "certain", kind: "nameConflict" }))).toEqual([]);
});

it("names the merged datacenters in the status bar, each mix once, or the pool if none is known", () => {
  const certain = withFinding({ certainty: "certain" });
  expect(barAlarm([status("dc1 LAN", quiet)], true)).toBeUndefined();
  expect(barAlarm([status("a", certain), status("b", certain), status("c", view)], true)?.text).toBe(
    "merged: dc1+dc2",
  );
  expect(barAlarm([status("a", view)], true)).toMatchObject({
    text: "likely merged: dc1+dc2",
    isMerge: true,
  });
  expect(barAlarm([status("dc1 LAN", { ...certain, edges: [] })], true)?.text).toBe("merged: dc1 LAN");
  expect(barAlarm([status("a", certain)], false)).toBeUndefined();
});

it("says in the status bar which pool doesn't answer, if none is merged", () => {
  const problem = { kind: "noListener", message: "", advice: "" } as const;
  const dead = { ...quiet, reporters: view.reporters.map((each) => ({ ...each, problem })) };
  const silent = status("stage", dead, SAMPLE_MS + 360_000);
  expect(barAlarm([silent], true)).toMatchObject({ text: "no answer: stage", isMerge: false });
  expect(barAlarm([status("a", view), silent], true)?.text).toBe("likely merged: dc1+dc2");
});

it("recognizes a mix that another pool shows too", () => {
  const [finding] = view.findings;
  if (finding === undefined) throw new Error("the sample has a finding");
  expect(isSameMerge(view, finding, samplePool(500))).toBe(true);
  expect(isSameMerge(view, finding, { ...view, count: 1 })).toBe(false);
});
