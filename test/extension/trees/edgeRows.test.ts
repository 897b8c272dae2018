/** Findings and edges between datacenters in the tree. */
import { expect, it } from "vitest";
import type { EdgeRow, PoolView } from "../../../engine/view/view.ts";
import { attentionCount, childRows, poolRow, type PoolFacts } from "../../../extension/trees/poolRows.ts";
import { samplePool } from "../../webview/samplePool.ts";
import { KNOWN_POOL as pool } from "../samplePool.ts";

const factsOf = (view: PoolView): PoolFacts => ({ pool, view, problem: undefined, isAttached: true });
const rowsBelow = (view: PoolView, context: string): ReturnType<typeof childRows> => {
  const facts = factsOf(view);
  const parent = childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === context);
  if (parent === undefined) throw new Error(`no row ${context}`);
  return childRows(facts, parent);
};

it("shows an unexpected edge with who crosses, on which plane and since when", () => {
  const [edge] = rowsBelow(samplePool(500), "edges");
  expect(edge).toMatchObject({ label: "dc1 ↔ dc2", contextValue: "edge", icon: "merge", page: "topology" });
  expect(edge?.description).toMatch(/^since before \d\d:\d\d:\d\d · 4 members · LAN$/);
  expect(edge?.tooltip).toContain("already there when observing began");
  expect(edge?.ariaLabel).toContain("unexpected");
});

it("lists the members that cross below the edge, marked as foreign", () => {
  const view = samplePool(500);
  const [edge] = rowsBelow(view, "edges");
  if (edge === undefined) throw new Error("no edge");
  const members = childRows(factsOf(view), edge);
  expect(members.map(({ label }) => label)).toEqual(["edge-1", "edge-2", "edge-3", "edge-4"]);
  expect(members.every(({ contextValue }) => contextValue.endsWith(".foreign"))).toBe(true);
});

it("shows a WAN edge as expected, after the unexpected ones, and has no group without edges", () => {
  const view = samplePool(500);
  const wan: EdgeRow = {
    ...view.edges[0],
    id: "edge/wan/dc1/dc3",
    poolType: "wan",
    expected: true,
  } as EdgeRow;
  const rows = rowsBelow({ ...view, edges: [wan, ...view.edges] }, "edges");
  expect(rows.map(({ contextValue }) => contextValue)).toEqual(["edge", "edge.expected"]);
  const facts = factsOf({ ...view, edges: [] });
  expect(childRows(facts, poolRow(facts)).some(({ contextValue }) => contextValue === "edges")).toBe(false);
});

it("has a finding's evidence and first step in the tooltip, and the first step for screen readers", () => {
  const facts = factsOf(samplePool(500));
  const finding = childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === "finding.P");
  expect(finding?.tooltip).toContain("First step: stop deployments");
  expect(finding?.ariaLabel).toContain("Finding, likely");
});

it("shows the commands in a finding without backticks, because a tree shows no Markdown", () => {
  const view = samplePool(500);
  const findings = view.findings.map((each) => ({ ...each, firstStep: "run `consul members`" }));
  const facts = factsOf({ ...view, findings });
  const finding = childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === "finding.P");
  expect(finding?.tooltip).toContain("First step: run consul members");
  expect(finding?.ariaLabel).toContain("First step: run consul members");
});

it("counts members and findings that need a person, once each", () => {
  const view = samplePool(500);
  const members = rowsBelow(view, "attention").length;
  expect(attentionCount(view, "notify")).toBe(members);
  const raft = {
    ...view.findings[0],
    id: "mix/R",
    kind: "raft",
    members: [],
  } as PoolView["findings"][number];
  expect(attentionCount({ ...view, findings: [...view.findings, raft] }, "badge")).toBe(members + 1);
  expect(attentionCount(view, "off")).toBe(members - 4);
});
