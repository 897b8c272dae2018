import { expect, it } from "vitest";
import { toPlain, type Candidate } from "../../../../engine/diagnose/model/finding.ts";
import { withFirstSteps } from "../../../../engine/diagnose/steps/firstStep.ts";
import { isIsolationNext } from "../../../../engine/view/separation/safeRemedies.ts";
import { edgeOfFinding } from "../../../../engine/view/separation/mergeSides.ts";
import type { FindingRow } from "../../../../engine/view/pool/poolView.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const view = samplePool(500);
const finding = (change: Partial<FindingRow> = {}): FindingRow => {
  const [first] = view.findings;
  if (first === undefined) throw new Error("the sample has a finding");
  return { ...first, ...change };
};

/** Whether rules are next for a likely merge of Consul pools with these facts, beside other findings. */
function isNextWith(facts: Partial<Candidate>, ...others: Partial<Candidate>[]): boolean {
  const texts = { sentence: "", evidence: [], checks: [], members: [], sinceMs: 0 };
  const plain = {
    ...texts,
    kind: "pools",
    certainty: "likely",
    program: "consul",
    platform: "unknown",
    raft: "apart",
    subject: { kind: "sides", datacenters: [] },
  } as const;
  const findings = withFirstSteps(
    [facts, ...others].map((each, at) => ({ ...plain, id: String(at), ...each })),
  );
  return findings.some((each) => isIsolationNext(view, { ...toPlain(each), members: [], sinceMs: 0 }));
}

it("cuts plain pools apart", () => {
  expect(isNextWith({})).toBe(true);
});

it.each(["raft", "federation", "lan-wan", "one-sided", "bridge", "nameConflict"] as const)(
  "offers no cut for kind %s",
  (kind) => {
    expect(isNextWith({ kind })).toBe(false);
  },
);

it("offers none while the merge is only possible", () => {
  expect(isNextWith({ certainty: "possible" })).toBe(false);
});

it.each(["unread", "otherNames", "oneSide"] as const)("offers none while Raft is %s", (raft) => {
  expect(isNextWith({ raft })).toBe(false);
});

it.each(["raft", "lan-wan"] as const)(
  "offers none while kind %s is among the findings, however unsure",
  (kind) => {
    expect(isNextWith({}, { kind, certainty: "possible" })).toBe(false);
  },
);

it("offers none from a list that ACLs filtered", () => {
  const reporters = view.reporters.map((reporter) => ({ ...reporter, partial: "lists 12 of 40" }));
  expect(isIsolationNext({ ...view, reporters }, finding())).toBe(false);
});

it("finds the edge that a finding is about", () => {
  expect(edgeOfFinding(view, finding())?.id).toBe("edge/dc1/dc2");
  expect(edgeOfFinding(view, finding({ members: [0] }))).toBeUndefined();
});
