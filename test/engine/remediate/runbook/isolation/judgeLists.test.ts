import { expect, it } from "vitest";
import type { SidedList } from "../../../../../engine/remediate/forceLeave/agentLists.ts";
import {
  judgeLists,
  conclusiveFromMs,
} from "../../../../../engine/remediate/runbook/isolation/isolationReport.ts";
import type { MemberState } from "../../../../../engine/view/pool/poolView.ts";
import { member } from "../../firewall/rosters.ts";

const SPLIT = {
  a: [member({ id: 0, name: "a1", ip: "10.1.0.1" }), member({ id: 1, name: "a2", ip: "10.1.0.2" })],
  b: [member({ id: 2, name: "b1", ip: "10.2.0.1" })],
};
const CUT_AT_MS = 1_000;
const LATE_MS = conclusiveFromMs(SPLIT, "a", "lan", CUT_AT_MS);

/** The list of an agent that shows the whole other side in state `foreign`. */
const list = (agent: number, foreign: MemberState, atMs = LATE_MS): SidedList => ({
  agent,
  atMs,
  stateOf: (id) => (id < 2 === agent < 2 ? "alive" : foreign),
});

const say = (...lists: SidedList[]): unknown => judgeLists(lists, SPLIT, "lan", CUT_AT_MS);

it("a side has failed the other one when each of its agents shows it, however early", () => {
  expect(say(list(0, "failed", 2_000), list(1, "failed", 2_000), list(2, "failed", 2_000))).toEqual({
    a: "failed",
    b: "failed",
  });
  expect(say(list(0, "failed"))).toEqual({ a: undefined, b: undefined });
});

it("a member that is still heard counts only when healthy agents would have given up", () => {
  expect(say(list(0, "alive", LATE_MS - 1), list(2, "alive", LATE_MS - 1))).toEqual({
    a: undefined,
    b: undefined,
  });
  expect(say(list(0, "alive"), list(1, "failed"), list(2, "failed"))).toEqual({ a: "heard", b: "failed" });
});

it("a side has failed nobody whom ACLs may hide from its lists", () => {
  expect(say(list(0, "unknown"), list(1, "failed"), list(2, "failed"))).toEqual({
    a: undefined,
    b: "failed",
  });
});

it("a list from before the cut says nothing", () => {
  expect(say(list(2, "failed", CUT_AT_MS))).toEqual({ a: undefined, b: undefined });
});
