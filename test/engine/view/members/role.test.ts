import { expect, it } from "vitest";
import { isDisputed, isForeign } from "../../../../engine/view/members/role.ts";
import {
  stateCode,
  type MemberState,
  type PoolView,
  type Reporter,
} from "../../../../engine/view/pool/poolView.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const view = samplePool(12);

/** Two members were asked about the first one. */
function told(first: MemberState, second: MemberState, change: Partial<Reporter> = {}): PoolView {
  const [reporter] = view.reporters;
  if (reporter === undefined) throw new Error("nobody was asked");
  const says = (state: MemberState): Reporter => ({ ...reporter, states: Uint8Array.of(stateCode(state)) });
  return { ...view, reporters: [says(first), { ...says(second), ...change }] };
}

it("calls members of another datacenter foreign", () => {
  const ids = Array.from({ length: view.count }, (_, id) => id);
  expect(ids.filter((id) => isForeign(view, id))).toEqual([11]);
});

it("sees a dispute where one takes a member for alive and another does not", () => {
  expect(isDisputed(told("alive", "failed"), 0)).toBe(true);
  expect(isDisputed(told("alive", "suspect"), 0)).toBe(true);
  expect(isDisputed(told("alive", "unknown"), 0)).toBe(true);
});

it("sees none where both say that it is gone, or where one answer does not count", () => {
  expect(isDisputed(told("alive", "alive"), 0)).toBe(false);
  expect(isDisputed(told("failed", "unknown"), 0)).toBe(false);
  expect(isDisputed(told("alive", "unknown", { partial: "filtered" }), 0)).toBe(false);
  expect(isDisputed(told("alive", "unknown", { answeredAtMs: 0 }), 0)).toBe(false);
  const problem = { kind: "timeout", message: "", advice: "" } as const;
  expect(isDisputed(told("failed", "alive", { problem }), 0)).toBe(false);
});
