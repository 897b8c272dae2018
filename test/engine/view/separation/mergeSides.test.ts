import { describe, expect, it } from "vitest";
import { likelySides } from "../../../../engine/remediate/firewall/sideChoices.ts";
import { sidesOfEdge, sidesOfMembers } from "../../../../engine/remediate/firewall/viewSides.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { knownMergesIn } from "../../../../engine/view/report/report.ts";
import { mergedPool } from "../../../../engine/view/separation/mergedPool.ts";
import { sidesOfFinding } from "../../../../engine/view/separation/mergeSides.ts";
import { sidesIn } from "../../../../engine/view/separation/sides.ts";
import { poolOf, withFinding, withMerge, withTags } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../judged.ts";

const POOL = withTags(poolOf("lan", { dc1: "prod-s1 prod-c1 stage-s1 stage-c1" }));

it("every output has the finding's sides, whatever the members' names suggest", () => {
  const sides = [
    { name: "ours", selector: "prod-s1,stage-c1", members: [0, 3] },
    { name: "theirs", selector: "stage-s1", members: [2] },
  ] as const;
  const view = withMerge(POOL, "dc1", "dc1", /stage-s1/, { sides });
  const rows = [[0, 3], [2]];
  const names = [["prod-s1", "stage-c1"], ["stage-s1"]];

  expect(sidesIn(view, "dc1", []).map(({ ids }) => ids)).toEqual(rows);
  expect(knownMergesIn(reportOn(view))[0]?.sides.map(({ members }) => members)).toEqual(names);
  expect(mergedPool(view)?.sides.map(({ members }) => members.map(({ name }) => name))).toEqual(names);
  expect(likelySides(view)).toMatchObject({
    a: { selector: "prod-s1,stage-c1" },
    b: { selector: "stage-s1" },
  });
  const rule = { a: { members: [0, 3] }, b: { members: [2] } };
  expect(view.edges.map((edge) => sidesOfEdge(view, edge))).toMatchObject([rule]);
  expect(sidesOfMembers(view, [2])).toMatchObject(rule);
});

it("the command cuts the foreign side off from a third pool too", () => {
  const pool = withTags(poolOf("lan", { fra: "a-c1", ams: "b-c1", sfo: "c-c1" }));
  const [first, second] = [withMerge(pool, "fra", "ams", /b-/), withMerge(pool, "fra", "sfo", /c-/)];
  const view = {
    ...pool,
    edges: [...first.edges, ...second.edges],
    findings: [...first.findings, ...second.findings],
  };
  expect(likelySides(view)).toMatchObject({ a: { selector: "fra,sfo" }, b: { selector: "ams" } });
});

describe("an older recording, whose finding has no sides,", () => {
  const sidesOf = (view: PoolView) => view.findings.map((finding) => sidesOfFinding(view, finding))[0];

  it("has the finding's members against the others", () => {
    expect(sidesOf(withMerge(POOL, "dc1", "dc1", /stage/))).toEqual([
      { name: "prod", members: [0, 1] },
      { name: "stage", members: [2, 3] },
    ]);
  });

  it("doesn't set all servers against their clients", () => {
    expect(sidesOf(withFinding(POOL, "raft", /-s1/))).toBeUndefined();
  });
});
