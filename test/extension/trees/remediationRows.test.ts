import { expect, it } from "vitest";
import { clockText } from "../../../engine/view/text/formatting.ts";
import { NOTHING_SEEN } from "../../../engine/remediate/runbook/state/observation.ts";
import { runbookStatus, observe, recordStatement } from "../../../engine/remediate/runbook/runbook.ts";
import { runbookRow, runbookRulesRows, ruleSetRow } from "../../../extension/trees/remediationRows.ts";
import type { RuleSetRecord } from "../../../extension/unmix/ruleSets.ts";
import { OPENED_AT_MS, sampleJournal } from "../unmix/sampleJournal.ts";
import { member } from "../../engine/remediate/firewall/rosters.ts";
import { toStoredMember } from "../../../engine/remediate/firewall/storedMember.ts";

const later = OPENED_AT_MS + 1_000;

it("names both sides and the current step, and opens the runbook", () => {
  const journal = sampleJournal();
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row.label).toBe(`Separate ${journal.case.names.a} | ${journal.case.names.b}`);
  expect(row.description).toBe("1 of 9: Remove what rejoins the pools");
  expect(row.click).toEqual(["lanekeeper.unmix.openRunbook", { runbookId: journal.case.id }]);
});

it("says that the pool isn't observed", () => {
  const said = recordStatement(sampleJournal(), { step: "freeze", what: "done" }, later);
  const journal = observe(said, NOTHING_SEEN, later);
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: false });
  expect(row.description).toBe("pool not observed · 2 of 9: Read every agent");
});

it("puts an alarm before everything else", () => {
  const journal = { ...sampleJournal(), alarm: "The cut is too wide." };
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row).toMatchObject({ icon: "problem", description: "stop · 1 of 9: Remove what rejoins the pools" });
  expect(row.tooltip).toContain("The cut is too wide.");
});

it("shows a runbook as finished when all steps are done", () => {
  const opened = sampleJournal("lan-wan");
  const status = runbookStatus(opened, NOTHING_SEEN, later);
  const verified = Object.fromEntries(status.steps.map(({ step }) => [step.id, later]));
  const journal = { ...opened, verified };
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row).toMatchObject({ contextValue: "runbook.finished", description: "done" });
});

const file = (name: string) => ({ name, languageId: "shellscript" as const, text: "" });

function set(changed: Partial<RuleSetRecord> = {}): RuleSetRecord {
  return {
    id: "lan/10.1.0.1:8301\ndc1_dc2_ab12\nnftables",
    poolId: "lan/10.1.0.1:8301",
    pool: "dc1 LAN",
    names: { a: "dc1", b: "dc2" },
    policyId: "dc1_dc2_ab12",
    revision: "0011aabb",
    firewallFormat: "nftables",
    hasTimer: true,
    statements: 4,
    members: {
      a: [member({ id: 0, name: "a1", ip: "10.1.0.1" })].map(toStoredMember),
      b: [member({ id: 1, name: "b1", ip: "" })].map(toStoredMember),
    },
    files: [file("rules.sh"), file("undo.sh"), file("README.md")],
    folder: "",
    writtenAtMs: 1,
    ...changed,
  };
}

const isolation = { atMs: 2, blocked: 118, open: 0, pairs: 120, isConfirmed: true };
const then = clockText(isolation.atMs);
const rowOf = (changed: Partial<RuleSetRecord>) => ruleSetRow(set(changed), [], 3);

it.each([
  ["not verified", {}, "rules"],
  ["exported", { folder: "/etc/rules" }, "rules"],
  [`120 of 120 pings blocked at ${then}`, { isolation: { ...isolation, blocked: 120 } }, "rules"],
  [`118 of 120 pings blocked at ${then}`, { isolation: { ...isolation, open: 2 } }, "problem"],
  ["doesn't count yet, 118 of 120 blocked", { isolation: { ...isolation, isConfirmed: false } }, "rules"],
])("is %s, and never has a green check", (standing, changed, icon) => {
  expect(rowOf(changed)).toMatchObject({
    description: `${standing} · nftables`,
    icon,
    label: "Rules dc1 | dc2",
  });
});

it("is applied, kept or removed as its own runbook has recorded, and not verified beside the runbook of other rules", () => {
  const opened = sampleJournal();
  const status = runbookStatus(opened, NOTHING_SEEN, later);
  const stateBeside = (givenRules: RuleSetRecord["files"], more: Partial<typeof opened>): string => {
    const journal = { ...opened, ...more, case: { ...opened.case, givenRules } };
    return ruleSetRow(set(), [{ journal, status, isAttached: true }], 3).description;
  };
  const verified = { isolate: later };

  expect(stateBeside(set().files, {})).toBe("not verified · nftables");
  expect(stateBeside(set().files, { verified })).toBe("applied · nftables");
  const undoShown = { verified, liftedAtMs: later };
  expect(stateBeside(set().files, undoShown)).toBe("applied · nftables");
  const answered = (what: "done" | "kept") =>
    ({
      ...undoShown,
      verified: { ...verified, lift: later },
      said: [{ step: "lift", what, atMs: later }],
    }) as const;
  expect(stateBeside(set().files, answered("kept"))).toBe("kept · nftables");
  expect(stateBeside(set().files, answered("done"))).toBe("removed · nftables");
  expect(stateBeside([file("other.sh")], { verified })).toBe("not verified · nftables");
});

it("has a row if a runbook wrote it, from when the rules are in place", () => {
  const opened = sampleJournal();
  const status = runbookStatus(opened, NOTHING_SEEN, later);
  const rows = (more: Partial<typeof opened>): string[] =>
    runbookRulesRows({ journal: { ...opened, ...more }, status, isAttached: true }).map(
      ({ label, description }) => `${label}: ${description}`,
    );
  const verified = { isolate: later };

  expect(rows({})).toEqual([]);
  expect(rows({ verified })).toEqual([expect.stringMatching(/^Rules .*: applied · nftables$/)]);
  expect(rows({ verified: { ...verified, lift: later } })).toEqual([expect.stringContaining(": removed")]);
  expect(rows({ verified, case: { ...opened.case, givenRules: set().files } })).toEqual([]);
});

it("has its documents and both sides below it, and says who can't be blocked", () => {
  const { children } = rowOf({});
  expect(children?.map(({ label }) => label)).toEqual(["rules.sh", "undo.sh", "README.md", "dc1", "dc2"]);
  expect(children?.[4]?.description).toBe("b1 (no known address, so not blocked)");
  expect(new Set(children?.map(({ id }) => id)).size).toBe(children?.length);
});

it("offers an undo only where the format has one", () => {
  expect(rowOf({}).contextValue).toBe("ruleSet.undo");
  expect(rowOf({ files: [file("policy.yaml")] }).contextValue).toBe("ruleSet");
});

it("never lists thousands of members", () => {
  const many = Array.from({ length: 5_000 }, (_, id) => member({ id, name: `m${id}`, ip: "10.1.0.1" }));
  expect(rowOf({ members: { a: many.map(toStoredMember), b: [] } }).children?.[3]?.description).toMatch(
    /m99 and 4900 more$/,
  );
});
