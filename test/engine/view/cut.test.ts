import { expect, it } from "vitest";
import { edgeOfFinding, isIsolationNext } from "../../../engine/view/remediation.ts";
import type { FindingRow, PoolView } from "../../../engine/view/view.ts";
import { samplePool } from "../../webview/samplePool.ts";

const view = samplePool(500);
const finding = (change: Partial<FindingRow> = {}): FindingRow => {
  const [first] = view.findings;
  if (first === undefined) throw new Error("the sample has a finding");
  return { ...first, ...change };
};
const servers = [0, 1];
const peer = { id: "a", node: "srv-1", address: "10.1.0.0:8300", voter: true, leader: true };
const withRaft: PoolView = { ...view, raft: [{ reporter: "x", readAtMs: 1, peers: [peer] }] };

it("cuts plain pools apart", () => {
  expect(isIsolationNext(view, finding())).toBe(true);
});

it.each(["raft", "federation", "lan-wan", "one-sided", "bridge", "nameConflict"])(
  "offers no cut for kind %s",
  (kind) => {
    expect(isIsolationNext(view, finding({ kind }))).toBe(false);
  },
);

it("offers none while the merge is only possible", () => {
  expect(isIsolationNext(view, finding({ certainty: "possible" }))).toBe(false);
});

it("offers none with foreign servers before Raft was read", () => {
  expect(isIsolationNext(view, finding({ members: servers }))).toBe(false);
  expect(isIsolationNext(withRaft, finding({ members: servers }))).toBe(true);
});

it.each(["raft", "lan-wan"])("offers none while kind %s is among the findings, however unsure", (kind) => {
  const both = { ...view, findings: [finding(), finding({ kind, certainty: "possible" })] };
  expect(isIsolationNext(both, finding())).toBe(false);
});

it("offers none from a list that ACLs filtered", () => {
  const reporters = view.reporters.map((reporter) => ({ ...reporter, partial: "lists 12 of 40" }));
  expect(isIsolationNext({ ...view, reporters }, finding())).toBe(false);
});

it("finds the edge that a finding is about", () => {
  expect(edgeOfFinding(view, finding())?.id).toBe("edge/dc1/dc2");
  expect(edgeOfFinding(view, finding({ members: [0] }))).toBeUndefined();
});
