import { expect, it } from "vitest";
import { forceLeaveObstacle } from "../../../engine/view/remediation.ts";
import { stateCode, type MemberState, type PoolView } from "../../../engine/view/view.ts";
import { samplePool } from "../../webview/samplePool.ts";

const sample = samplePool(12);

/** The sample, with one list for each entry: who reports it, and which members it shows as failed. */
function poolWith(lists: Readonly<Record<number, readonly number[]>>): PoolView {
  const stateIn = (failed: readonly number[], id: number): MemberState =>
    failed.includes(id) ? "failed" : "alive";
  const reporters = Object.entries(lists).map(([member, failed]) => ({
    ...sample.reporters[0]!,
    member: Number(member),
    states: Uint8Array.from({ length: sample.count }, (_, id) => stateCode(stateIn(failed, id))),
  }));
  return { ...sample, reporters };
}

it("counts the members that another agent still reports as alive", () => {
  expect(forceLeaveObstacle(poolWith({ 0: [9] }), [8, 9, 10, 11])).toBe(
    "3 members are still alive. Isolate them first.",
  );
  expect(forceLeaveObstacle(poolWith({ 0: [11], 1: [] }), [11])).toContain("edge-1 is still alive");
});

it("allows isolated members, although they report each other as alive", () => {
  expect(forceLeaveObstacle(poolWith({ 0: [10, 11], 10: [0] }), [10, 11])).toBe("");
});

it("refuses a failed server while Raft may be merged", () => {
  const findings = sample.findings.map((finding) => ({ ...finding, kind: "raft" }));
  expect(forceLeaveObstacle(poolWith({ 5: [0] }), [0])).toBe("");
  expect(forceLeaveObstacle({ ...poolWith({ 5: [0] }), findings }, [0])).toContain("quorum");
});
