import { expect, it } from "vitest";
import {
  stateCode,
  type FindingRow,
  type MemberState,
  type PoolView,
} from "../../../engine/view/pool/poolView.ts";
import { barSummary } from "../../../extension/status/statusSummary.ts";
import { poolOf, withFinding as found } from "../../webview/overview/scenes.ts";
import { SAMPLE_MS, samplePool } from "../../webview/samplePool.ts";
import { statusAt } from "../../engine/view/judged.ts";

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
  return barSummary(statuses, areMergesShown);
}

it("names a member once, and still a second fault", () => {
  const down = (members: string) => found(poolOf("lan", { a: members }), "networkDown", /c[12]/);
  expect(bar({ a: down("a-s1 a-c1:failed a-c2:failed") }).text).toBe("Network down: a-c1, a-c2");
  expect(bar({ a: down("a-s1 a-c1:failed a-c2:failed a-c3:failed") }).text).toContain("1 more failed");
});

it("names the merged datacenters in the status bar, each merge once, or the pool if none is known", () => {
  const certain = withFinding({ certainty: "certain" });
  expect(bar({ a: certain, b: certain, c: view }).text).toBe("merged: dc1+dc2");
  expect(bar({ a: view })).toMatchObject({ text: "likely merged: dc1+dc2", tone: "merge", poolId: "a" });
  const unplaced = withFinding({ certainty: "certain", subject: { kind: "sides", datacenters: [] } });
  expect(bar({ "dc1 LAN": unplaced }).text).toBe("merged: dc1 LAN");
  expect(bar({ a: certain }, false).text).not.toContain("merged");
  const status = statusAt(
    { id: "a", name: "a", address: "", environment: "unknown" },
    certain,
    false,
    SAMPLE_MS,
  );
  const onlyMerged = { ...status, problems: status.problems.slice(0, 1) };
  expect(barSummary([onlyMerged], false).tone).not.toBe("well");
});

it("says in the status bar which pool doesn't answer, if none is merged, and not its last counts", () => {
  const problem = { kind: "noListener", message: "", advice: "" } as const;
  const stage = { ...quiet, reporters: view.reporters.map((each) => ({ ...each, problem })) };
  const later = SAMPLE_MS + 360_000;
  expect(bar({ stage }, true, later)).toMatchObject({
    text: "no answer: stage",
    tone: "silent",
    poolId: "stage",
  });
  expect(bar({ a: view, stage }, true, later).text).toBe("likely merged: dc1+dc2");
});

it("names failed and suspect members with their state, and opens their pool", () => {
  expect(bar({ well: withStates(), sick: withStates({ 2: "failed" }) })).toMatchObject({
    text: "srv-3 failed",
    tone: "trouble",
    poolId: "sick",
  });
  const many = withStates({ 2: "suspect", 10: "failed", 11: "failed", 12: "failed" });
  // The failed ones are leftovers.
  expect(bar({ many }).text).toBe("srv-3 suspect");
});

const FRA = poolOf("lan", { fra: "fra-s1:failed fra-s2:failed fra-s3 fra-c1" });

it("puts an outage before a merge elsewhere, and a server that is gone before a failed client", () => {
  expect(bar({ a: view, fra: found(FRA, "quorumLost", /s[12]/) })).toMatchObject({
    text: "Quorum lost in fra",
    tone: "outage",
    poolId: "fra",
  });
  expect(bar({ fra: poolOf("lan", { fra: "fra-s1:left fra-s2 fra-c1:failed" }) })).toMatchObject({
    text: "fra-s1 just left · fra-c1 failed",
    tone: "trouble",
  });
});

it("says what is accepted, also among several pools", () => {
  const title = { address: "", environment: "unknown" } as const;
  const [a, b] = ["a", "b"].map((id) => statusAt({ ...title, id, name: id }, withStates(), false, SAMPLE_MS));
  const pools = a && b ? [a, { ...b, accepted: "Accepted: srv-3" }] : [];
  expect(barSummary(pools, true).text).toBe("b · Accepted: srv-3");
});

it("is calm only about pools that have answered, and adds up no members of several", () => {
  // Gossip doesn't show the leader.
  expect(bar({ "dc1 LAN": withStates() })).toMatchObject({ text: "dc1 LAN: 500 alive", tone: "doubt" });
  expect(bar({ a: withStates(), b: withStates() }).text).toBe("2 pools: no member down");
  expect(bar({ a: withStates(), b: undefined }).text).toBe("asking b …");
});
