import { expect, it } from "vitest";
import { poolStatus } from "../../engine/view/poolStatus.ts";
import { stateCode, type FindingRow, type MemberState, type PoolView } from "../../engine/view/view.ts";
import { isSameMerge, urgentMerges } from "../../extension/mergeAlarm.ts";
import { barSummary } from "../../extension/statusSummary.ts";
import { SAMPLE_MS, samplePool } from "../webview/samplePool.ts";

const view = samplePool(500);
const withFinding = (change: Partial<FindingRow>): PoolView => ({
  ...view,
  findings: view.findings.map((finding) => ({ ...finding, ...change })),
});
const quiet = { ...view, findings: [], edges: [] };

/** A pool without findings in which all members are alive but these, by id. */
function withStates(states: Readonly<Record<number, MemberState>> = {}): PoolView {
  const state = view.columns.state.map((_, id) => stateCode(states[id] ?? "alive"));
  const reporters = view.reporters.map((each) => ({ ...each, states: state }));
  return { ...quiet, reporters, columns: { ...view.columns, state } };
}

function bar(
  pools: Readonly<Record<string, PoolView | undefined>>,
  areMergesShown = true,
  nowMs = SAMPLE_MS,
) {
  const statuses = Object.entries(pools).map(([name, of]) =>
    poolStatus({ id: name, name, address: "10.1.0.1:8301", environment: "unknown" }, of, false, nowMs),
  );
  return barSummary(statuses, (id) => pools[id], areMergesShown);
}

it("interrupts for pools that are merged or likely merged, also if they were so before", () => {
  expect(urgentMerges(view)).toHaveLength(1);
  expect(urgentMerges(withFinding({ certainty: "certain" }))).toHaveLength(1);
  expect(urgentMerges(withFinding({ certainty: "possible" }))).toEqual([]);
  expect(urgentMerges(withFinding({ certainty: "certain", kind: "nameConflict" }))).toEqual([]);
});

it("names the merged datacenters in the status bar, each merge once, or the pool if none is known", () => {
  const certain = withFinding({ certainty: "certain" });
  expect(bar({ a: certain, b: certain, c: view }).text).toBe("merged: dc1+dc2");
  expect(bar({ a: view })).toMatchObject({ text: "likely merged: dc1+dc2", outcome: "merged", poolId: "a" });
  expect(bar({ "dc1 LAN": { ...certain, edges: [] } }).text).toBe("merged: dc1 LAN");
  expect(bar({ a: certain }, false).text).not.toContain("merged");
  const status = poolStatus(
    { id: "a", name: "a", address: "", environment: "unknown" },
    certain,
    false,
    SAMPLE_MS,
  );
  const onlyMerged = { ...status, reasons: status.reasons.slice(0, 1) };
  expect(barSummary([onlyMerged], () => certain, false).outcome).not.toBe("well");
});

it("says in the status bar which pool doesn't answer, if none is merged, and not its last counts", () => {
  const problem = { kind: "noListener", message: "", advice: "" } as const;
  const stage = { ...quiet, reporters: view.reporters.map((each) => ({ ...each, problem })) };
  const later = SAMPLE_MS + 360_000;
  expect(bar({ stage }, true, later)).toMatchObject({
    text: "no answer: stage",
    outcome: "unknown",
    poolId: "stage",
  });
  expect(bar({ a: view, stage }, true, later).text).toBe("likely merged: dc1+dc2");
});

it("names failed and suspect members with their state, and opens their pool", () => {
  expect(bar({ well: withStates(), sick: withStates({ 2: "failed" }) })).toMatchObject({
    text: "srv-3 failed",
    outcome: "trouble",
    poolId: "sick",
  });
  const many = withStates({ 2: "suspect", 10: "failed", 11: "failed", 12: "failed" });
  expect(bar({ many }).text).toMatch(/^[\w-]+, [\w-]+ and 1 more failed · srv-3 suspect$/);
});

it("names a server once that has failed in its LAN pool and in the WAN pool", () => {
  const lan = withStates({ 2: "failed" });
  const strings = lan.strings.map((text) => (text === "srv-3" ? "srv-3.dc1" : text));
  const wan: PoolView = { ...lan, strings, info: { ...lan.info, poolType: "wan" } };
  expect(bar({ wan, lan }).text).toBe("srv-3 failed");
  expect(bar({ wan }).text).toBe("srv-3.dc1 failed");
});

it("is calm only about pools that have answered, and adds up no members of several", () => {
  expect(bar({ "dc1 LAN": withStates() })).toMatchObject({ text: "dc1 LAN: 500 alive", outcome: "well" });
  expect(bar({ a: withStates(), b: withStates() }).text).toBe("2 pools: no member down");
  expect(bar({ a: withStates(), b: undefined }).text).toBe("asking b …");
});

it("recognizes a mix that another pool shows too", () => {
  const [finding] = view.findings;
  if (finding === undefined) throw new Error("the sample has a finding");
  expect(isSameMerge(view, finding, samplePool(500))).toBe(true);
  expect(isSameMerge(view, finding, { ...view, count: 1 })).toBe(false);
});
