import { expect, it } from "vitest";
import { NOTHING_SEEN } from "../../../engine/remediate/runbook/observation.ts";
import { runbookStatus, observe, recordStatement } from "../../../engine/remediate/runbook/runbook.ts";
import { runbookRow, ruleSetRow } from "../../../extension/trees/remediationRows.ts";
import { OPENED_AT_MS, sampleJournal } from "../unmix/sampleJournal.ts";
import { member } from "../../engine/remediate/firewall/rosters.ts";

const later = OPENED_AT_MS + 1_000;

it("names both sides and the current step, and lists all steps in order", () => {
  const journal = sampleJournal();
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row.label).toBe(`${journal.case.names.a} | ${journal.case.names.b}`);
  expect(row.description).toBe("1 of 9: Remove what rejoins the pools");
  expect(row.children?.map(({ label }) => label)).toEqual([
    "1 Remove what rejoins the pools",
    "2 Read every agent",
    "3 Give every member a side",
    "4 Isolate",
    "5 Wait until failed",
    "6 Force-leave",
    "7 Fix the cause",
    "8 Remove the rules",
    "9 Check that no member returns",
  ]);
  expect(row.children?.filter(({ icon }) => icon === "current")).toHaveLength(1);
});

it("shows done steps, the progress of the current one, and that the pool is not attached", () => {
  const said = recordStatement(sampleJournal(), { step: "freeze", what: "done" }, later);
  const journal = observe(said, NOTHING_SEEN, later);
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: false });
  expect(row.children?.[0]).toMatchObject({ icon: "done", description: "done" });
  expect(row.children?.[1]?.description).toBe("0 of 12 agents were read");
  expect(row.description).toBe("2 of 9: Read every agent · pool not observed");
});

it("puts an alarm before everything else", () => {
  const journal = { ...sampleJournal(), alarm: "The cut is too wide." };
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row).toMatchObject({ icon: "alarm", description: "stop · 1 of 9: Remove what rejoins the pools" });
  expect(row.tooltip).toContain("The cut is too wide.");
});

it("shows a runbook as finished when all steps are done", () => {
  const opened = sampleJournal("lan-wan");
  const status = runbookStatus(opened, NOTHING_SEEN, later);
  const verified = Object.fromEntries(status.steps.map(({ step }) => [step.id, later]));
  const journal = { ...opened, verified };
  const row = runbookRow({ journal, status: runbookStatus(journal, NOTHING_SEEN, later), isAttached: true });
  expect(row).toMatchObject({ icon: "finished", contextValue: "runbook.finished", description: "done" });
});
import type { RuleSetRecord } from "../../../extension/unmix/ruleSets.ts";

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
      a: [member({ id: 0, name: "a1", ip: "10.1.0.1" })],
      b: [member({ id: 1, name: "b1", ip: "" })],
    },
    files: [file("rules.sh"), file("undo.sh"), file("README.md")],
    folder: "",
    writtenAtMs: 1,
    ...changed,
  };
}

const isolation = { atMs: 2, blocked: 118, open: 0, pairs: 120, isConfirmed: true };

it.each([
  ["draft", set(), "rules"],
  ["exported", set({ folder: "/etc/rules" }), "rules"],
  ["verified, 118 of 120 blocked", set({ isolation }), "rules"],
  ["verified, 120 of 120 blocked", set({ isolation: { ...isolation, blocked: 120 } }), "finished"],
  ["verified, 118 of 120 blocked", set({ isolation: { ...isolation, open: 2 } }), "alarm"],
  [
    "doesn't count yet, 120 of 120 blocked",
    set({ isolation: { ...isolation, blocked: 120, isConfirmed: false } }),
    "rules",
  ],
])("is %s", (standing, record, icon) => {
  expect(ruleSetRow(record)).toMatchObject({
    description: `nftables · ${standing}`,
    icon,
    label: "dc1 | dc2",
  });
});

it("has its documents and both sides below it, and says who can't be cut", () => {
  const { children } = ruleSetRow(set());
  expect(children?.map(({ label }) => label)).toEqual(["rules.sh", "undo.sh", "README.md", "dc1", "dc2"]);
  expect(children?.[4]?.children?.[0]?.description).toBe("no known address, so not blocked");
  expect(new Set(children?.map(({ id }) => id)).size).toBe(children?.length);
});

it("offers an undo only where the format has one", () => {
  expect(ruleSetRow(set()).contextValue).toBe("ruleSet.undo");
  expect(ruleSetRow(set({ files: [file("policy.yaml")] })).contextValue).toBe("ruleSet");
});

it("never lists thousands of members", () => {
  const many = Array.from({ length: 5_000 }, (_, id) => member({ id, name: `m${id}`, ip: "10.1.0.1" }));
  const side = ruleSetRow(set({ members: { a: many, b: [] } })).children?.find(
    ({ label }) => label === "dc1",
  );
  expect(side?.children).toHaveLength(100);
  expect(side?.description).toContain("5000 members");
});
