import { describe, expect, it } from "vitest";
import { parseClick, sidesOfClick } from "../../../extension/unmix/click.ts";
import type { TreeRow } from "../../../extension/trees/treeRow.ts";
import { splitMembers, type SidesRule } from "../../../engine/diagnose/census/sides.ts";
import { rosterOfView } from "../../../engine/remediate/firewall/roster.ts";
import { samplePool } from "../../webview/samplePool.ts";
import { factsOf, rowFor } from "../samplePool.ts";

const view = samplePool(12);
const poolId = view.info.id;
const facts = factsOf([view]);

function sizes(sides: SidesRule | undefined): unknown {
  if (sides === undefined) return undefined;
  const { a, b, unassigned } = splitMembers(rosterOfView(view).members, sides);
  return { [sides.a.name]: a.length, [sides.b.name]: b.length, unassigned: unassigned.length };
}

const rows = rowFor(facts).below?.() ?? [];
const rowOf = (contextValue: RegExp): TreeRow => {
  const found = [...rows, ...rows.flatMap((row) => row.below?.() ?? [])].find((row) =>
    contextValue.test(row.contextValue),
  );
  if (found === undefined) throw new Error(`no row ${contextValue.source}`);
  return found;
};

describe("what was clicked becomes two sides", () => {
  it("an edge: its two datacenters", () => {
    expect(sizes(sidesOfClick(view, parseClick({ poolId, edge: "edge/dc1/dc2" })))).toEqual({
      dc1: 11,
      dc2: 1,
      unassigned: 0,
    });
  });

  it("a datacenter of the tree: it against the others that are named", () => {
    const row = rowOf(/^dc\.foreign/);
    expect(sizes(sidesOfClick(view, parseClick(row, [row])))).toEqual({
      dc1: 11,
      dc2: 1,
      unassigned: 0,
    });
  });

  it("members of the tree: these against the rest", () => {
    const row = rowOf(/^dc\.foreign/).below?.()[0] ?? rowFor(facts);
    expect(sizes(sidesOfClick(view, parseClick(row, [row])))).toEqual({
      dc1: 11,
      dc2: 1,
      unassigned: 0,
    });
  });

  it("a member's menu on the dashboard takes the selection only if that member is in it", () => {
    const selected = [0, 2].map((member) => ({ poolId: "pool", member }));
    expect(parseClick({ poolId: "pool", member: 2, selected })).toMatchObject({ members: [0, 2] });
    expect(parseClick({ poolId: "pool", member: 1, selected })).toMatchObject({ members: [1] });
  });

  it("selected rows: those of another pool are kept apart", () => {
    const rows = [0, 1, 2].map((member) => ({ poolId: member === 1 ? "other" : poolId, member }));
    expect(parseClick(rows[0], rows)).toEqual({
      kind: "members",
      poolId,
      members: [0, 2],
      elsewhere: [rows[1]],
    });
  });

  it("a pool by itself names no sides", () => {
    expect(sidesOfClick(view, parseClick(rowFor(facts), [rowFor(facts)]))).toBeUndefined();
  });

  it("all members name no sides, because the other one would be empty", () => {
    const members = [...Array(view.count).keys()];
    expect(sidesOfClick(view, parseClick({ poolId, members }))).toBeUndefined();
  });
});
