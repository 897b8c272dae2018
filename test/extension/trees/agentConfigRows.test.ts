import { expect, it } from "vitest";
import type { FileFindings, FleetSummary, LaneSummary } from "../../../engine/index.ts";
import { configRows, conflictCount, type ConfigRow } from "../../../extension/trees/agentConfigRows.ts";

const location = { span: { start: 30, end: 39 }, line: 4, column: 1, endLine: 4, endColumn: 10 };

function lane(name: string, more: Partial<LaneSummary> = {}): LaneSummary {
  return {
    id: name,
    name,
    product: "consul",
    site: "",
    files: [`${name}/a.hcl`, `${name}/b.hcl`],
    seeds: [{ text: "10.1.0.1", path: `${name}/a.hcl`, ...location }],
    conflicts: [],
    ...more,
  };
}

const conflict = {
  otherId: "dc1",
  otherName: "dc1",
  rule: "lan-join-other-datacenter",
  message: "`10.1.0.1` is an agent of dc1",
  severity: "error",
  here: { path: "dc2/a.hcl", ...location },
  there: { path: "dc1/a.hcl", ...location },
} as const;

const fleet = (...lanes: LaneSummary[]): FleetSummary => ({
  lanes,
  lenses: [],
  fileCount: 4,
  knownCount: 0,
  gapCount: 0,
  uncheckedFiles: [],
  unnamedFiles: [],
  live: [],
});

function found(path: string, more: Partial<FileFindings["findings"][number]> = {}): FileFindings {
  const { rule, message, severity } = conflict;
  const finding = { rule, message, severity, code: "GM202", related: [], path, ...location, ...more };
  return { path, version: undefined, findings: [finding] };
}

const line = ({ icon, label, description }: ConfigRow): string => `[${icon}] ${label}: ${description}`;
const below = (row: ConfigRow | undefined): readonly ConfigRow[] => row?.below?.() ?? [];

/** What is seen without a click. */
function drawn(summary: FleetSummary, ...linted: FileFindings[]): string[] {
  return configRows(summary, linted).flatMap((row) => [
    line(row),
    ...(row.expansion === "expanded" ? below(row).map((each) => `  ${line(each)}`) : []),
  ]);
}

it("opens a pool that could merge, and gives no tick to the pool that it could merge with", () => {
  const summary = fleet(lane("dc0"), lane("dc1"), lane("dc2", { conflicts: [conflict] }));
  expect(drawn(summary, found("dc2/a.hcl"))).toEqual([
    "[error] dc2: 1 error",
    "  [error] a.hcl:4: could merge with dc1",
    "  [file] b.hcl: dc2",
    "[warning] dc1: dc2 could merge with it",
    "[clean] dc0: 2 files",
  ]);
  expect(below(configRows(summary, [found("dc2/a.hcl")])[0])[0]).toMatchObject({
    click: ["lanekeeper.lint.showConflict", conflict],
    // The sides of the rules that the row offers.
    lanes: ["dc2", "dc1"],
  });
  expect(conflictCount(summary)).toBe(1);
});

it("lists errors before warnings, and leaves notes to the Problems view", () => {
  const files = ["a.hcl", "b.hcl", "c.hcl"];
  const linted = [
    found("a.hcl", { severity: "warning", message: "`x` is old" }),
    found("b.hcl", { message: "won't start" }),
    found("c.hcl", { severity: "information" }),
  ];
  expect(drawn(fleet(lane("dc1", { files })), ...linted)).toEqual([
    "[error] dc1: 1 error",
    "  [error] b.hcl:4: won't start",
    "  [warning] a.hcl:4: x is old",
    "  [file] c.hcl: ",
  ]);
});

it("marks a file that wasn't fully checked and its pool, and says why in the hover", () => {
  const uncheckedFiles = [{ path: "dc1/b.hcl", reason: "some values are filled in later" }];
  const summary = { ...fleet(lane("dc1"), lane("dc2")), uncheckedFiles };
  expect(drawn(summary)).toEqual(["[unchecked] dc1: not fully checked", "[clean] dc2: 2 files"]);
  expect(below(configRows(summary, [])[0])[1]).toMatchObject({
    icon: "unchecked",
    tooltip: "dc1/b.hcl isn't fully checked: some values are filled in later.",
  });
});

it("gives no pool a tick while a join anywhere is unknown, or the baseline hides findings", () => {
  const uncheckedFiles = [{ path: "stack.py", reason: "this join address is computed" }];
  expect(drawn({ ...fleet(lane("dc1")), gapCount: 1, uncheckedFiles })).toEqual([
    "[unchecked] dc1: not fully checked",
    "[unchecked] Pool unknown: 1 file",
  ]);
  expect(drawn({ ...fleet(lane("dc1")), knownCount: 2 })).toEqual(["[known] dc1: nothing new"]);
});

it("shows the findings of a file that belongs to no pool", () => {
  expect(drawn(fleet(), found("lanekeeper.yaml", { message: "unknown rule" }))).toEqual([
    "[error] Pool unknown: 1 error",
    "  [error] lanekeeper.yaml:4: unknown rule",
  ]);
});

it("tells pools of one name apart, and gives every row an id of its own", () => {
  const lanes = [lane("dc1"), lane("dc1", { id: "nomad", product: "nomad", site: "prod" })];
  const rows = configRows({ ...fleet(...lanes), unnamedFiles: ["x.hcl"] }, []);
  expect(rows.map(({ label }) => label)).toEqual(["dc1 (consul)", "dc1 (nomad, prod)", "Pool unknown"]);

  const ids = [...rows, ...rows.flatMap(below)].map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
});

it("gives two pools of one name different labels", () => {
  const twins = ["blue", "green"].map((id) => lane("dc1", { id, files: [`/repo/${id}/consul.d/agent.hcl`] }));
  expect(configRows(fleet(...twins), []).map(({ label }) => label)).toEqual([
    "dc1 (blue/consul.d/agent.hcl)",
    "dc1 (green/consul.d/agent.hcl)",
  ]);
});

it("numbers two pools of one name in one file", () => {
  const twins = ["a", "b"].map((id) => lane("lab", { id, files: ["compose.yaml"] }));
  expect(configRows(fleet(...twins), []).map(({ label }) => label)).toEqual(["lab (1 of 2)", "lab (2 of 2)"]);
});
