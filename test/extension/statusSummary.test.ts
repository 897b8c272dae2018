import { expect, it } from "vitest";
import { stateCode, type FindingRow, type MemberState, type PoolView } from "../../engine/view/view.ts";
import { Merges, Outages, urgentMerges } from "../../extension/alarms.ts";
import { barSummary } from "../../extension/statusSummary.ts";
import { poolOf, withFinding as found } from "../webview/overview/scenes.ts";
import { SAMPLE_MS, samplePool } from "../webview/samplePool.ts";
import { statusAt, wholeOf } from "../engine/view/judged.ts";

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
    statusAt({ id: name, name, address: "10.1.0.1:8301", environment: "unknown" }, of, false, nowMs),
  );
  return barSummary(statuses, (id) => pools[id], areMergesShown);
}

it("interrupts for pools that are merged or likely merged, also if they were so before", () => {
  expect(urgentMerges(wholeOf(view))).toHaveLength(1);
  expect(urgentMerges(wholeOf(withFinding({ certainty: "certain" })))).toHaveLength(1);
  expect(urgentMerges(wholeOf(withFinding({ certainty: "possible" })))).toEqual([]);
  expect(urgentMerges(wholeOf(withFinding({ certainty: "certain", kind: "nameConflict" })))).toEqual([]);
});

it("names the merged datacenters in the status bar, each merge once, or the pool if none is known", () => {
  const certain = withFinding({ certainty: "certain" });
  expect(bar({ a: certain, b: certain, c: view }).text).toBe("merged: dc1+dc2");
  expect(bar({ a: view })).toMatchObject({ text: "likely merged: dc1+dc2", outcome: "merged", poolId: "a" });
  expect(bar({ "dc1 LAN": { ...certain, edges: [] } }).text).toBe("merged: dc1 LAN");
  expect(bar({ a: certain }, false).text).not.toContain("merged");
  const status = statusAt(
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

const FRA = poolOf("lan", { fra: "fra-s1:failed fra-s2:failed fra-s3 fra-c1" });

it("puts an outage before a merge elsewhere, and a server that is gone before a failed client", () => {
  expect(bar({ a: view, fra: found(FRA, "quorumLost", /s[12]/) })).toMatchObject({
    text: "Quorum lost in fra",
    reason: { isOutage: true },
    poolId: "fra",
  });
  expect(bar({ fra: poolOf("lan", { fra: "fra-s1:left fra-s2 fra-c1:failed" }) })).toMatchObject({
    text: "fra-s1 just left · fra-c1 failed",
    outcome: "trouble",
  });
});

it("interrupts once for an outage, whatever its findings are, and again for a later one", () => {
  const outages = new Outages();
  const alarms = (kind: string, seconds: number): number =>
    outages.newIn(wholeOf(found(FRA, kind, /s[12]/)), 1_000 * seconds).length;
  expect([
    alarms("serversDown", 0),
    alarms("noLeader", 10),
    alarms("quorumLost", 100),
    alarms("quorumLost", 200),
    alarms("quorumLost", 900),
  ]).toEqual([0, 1, 0, 0, 1]);
});

it("is calm only about pools that have answered, and adds up no members of several", () => {
  expect(bar({ "dc1 LAN": withStates() })).toMatchObject({ text: "dc1 LAN: 500 alive", outcome: "well" });
  expect(bar({ a: withStates(), b: withStates() }).text).toBe("2 pools: no member down");
  expect(bar({ a: withStates(), b: undefined }).text).toBe("asking b …");
});

it("announces a merge once, whichever pools show it, and another merge again", () => {
  const members = { east: "a-s1 b-s1" };
  const [lan, wan] = [poolOf("lan", members), found(poolOf("wan", members), "pools", /b-/)];
  const merged = wholeOf(found(lan, "raft", /b-/), wan);
  const otherSide = found({ ...lan, info: { ...lan.info, id: "other" } }, "raft", /a-/);
  const another = found(poolOf("lan", { west: "c-s1 d-s1" }), "raft", /d-/);

  const merges = new Merges();
  const rounds = [[wholeOf(lan, wan)], [merged], [merged, wholeOf(otherSide)], [merged, wholeOf(another)]];
  expect(rounds.map((clusters) => merges.takeNew(clusters).length)).toEqual([1, 0, 0, 1]);
});
