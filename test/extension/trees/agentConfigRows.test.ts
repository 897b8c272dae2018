import { expect, it } from "vitest";
import type { FleetSummary, LaneSummary } from "../../../engine/index.ts";
import { configRows, conflictCount, summaryText } from "../../../extension/trees/agentConfigRows.ts";

const location = { span: { start: 30, end: 39 }, line: 4, column: 1, endLine: 4, endColumn: 10 };

function lane(name: string, more: Partial<LaneSummary> = {}): LaneSummary {
  return {
    id: name,
    name,
    product: "consul",
    site: "",
    keyFingerprints: ["4f:9a:11:c0"],
    files: [`${name}/a.hcl`, `${name}/b.hcl`],
    seeds: [{ text: "10.1.0.1", path: `${name}/a.hcl`, ...location }],
    conflicts: [],
    ...more,
  };
}

const conflict = {
  otherId: "consul|dc1",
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
  findingCount: 0,
  knownCount: 0,
  gapCount: 0,
  uncheckedFiles: { start: 0, join: 0 },
  unnamedFiles: [],
  live: [],
});

it("a lane that could merge comes first, expanded, and says how", () => {
  const rows = configRows(fleet(lane("dc1"), lane("dc2", { conflicts: [conflict] })));
  expect(rows.map(({ label, icon, expansion }) => [label, icon, expansion])).toEqual([
    ["dc2", "error", "expanded"],
    ["dc1", "lane", undefined],
  ]);
  expect(rows[0]?.ariaLabel).toBe("dc2, consul · key 4f:9a:11:c0, could merge with dc1");
  expect(rows[0]?.children?.[0]).toMatchObject({
    label: "could merge with dc1",
    icon: "error",
    click: ["lanekeeper.lint.showConflict", conflict],
    // The sides of the rules that the row offers.
    lanes: ["dc2", "consul|dc1"],
  });
});

it("a lane without a conflict is one row, which names its files when it is pointed at", () => {
  expect(configRows(fleet(lane("dc1")))).toMatchObject([
    { children: [], tooltip: "dc1, consul · key 4f:9a:11:c0: dc1/a.hcl, dc1/b.hcl" },
  ]);
});

it("a lane with errors is marked, even if it can't merge", () => {
  expect(configRows(fleet(lane("dc1", { worst: "error" })))).toMatchObject([
    { icon: "error", ariaLabel: expect.stringContaining("has errors") },
  ]);
});

it("the summary says how many files weren't fully checked for the start and for joins", () => {
  const text = summaryText({ ...fleet(lane("dc1")), uncheckedFiles: { start: 2, join: 1 } });
  expect(text).toMatch(/start.* 2 files.*join.* 1 file\./);
});

it("every row has an id of its own", () => {
  const rows = configRows({ ...fleet(lane("dc1"), lane("dc2")), unnamedFiles: ["x.hcl"] });
  const ids = (list: typeof rows): string[] =>
    list.flatMap(({ id, children = [] }) => [id, ...ids([...children])]);
  expect(new Set(ids(rows)).size).toBe(ids(rows).length);
  expect(rows.at(-1)?.label).toBe("Pool unknown");
});

it("says that nothing could merge only when nothing could", () => {
  const clear = fleet(lane("dc1"), lane("dc2"));
  expect(summaryText(clear)).toBe("4 files, 2 pools. Nothing found that could merge them.");
  expect(summaryText({ ...clear, findingCount: 1 })).toBe(
    "4 files, 2 pools. One error or warning, listed in Problems.",
  );
  expect(summaryText({ ...clear, fileCount: 0 })).toBe("");
  expect(conflictCount(fleet(lane("dc2", { conflicts: [conflict] })))).toBe(1);
});

it("never says that nothing could merge lanes while the baseline hides what could", () => {
  const hidden = summaryText({ ...fleet(lane("dc1"), lane("dc2")), knownCount: 2 });
  expect(hidden).toBe("4 files, 2 pools. Nothing new. 2 known findings in the baseline.");
});
