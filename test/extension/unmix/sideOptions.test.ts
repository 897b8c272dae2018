import { expect, it } from "vitest";
import { rosterOfView } from "../../../engine/remediate/firewall/roster.ts";
import { sideChoices } from "../../../engine/remediate/firewall/sideChoices.ts";
import { parseSide, type SideRule } from "../../../engine/diagnose/census/sides.ts";
import { sideOptions, typedOptions } from "../../../extension/unmix/sideOptions.ts";
import { samplePool } from "../../webview/samplePool.ts";

const view = samplePool(12);
const roster = rosterOfView(view);
const census = sideChoices(roster);

function side(text: string): SideRule {
  const parsed = parseSide(roster.members, text);
  if (!parsed.ok) throw new Error(`not a side: ${text}`);
  return parsed.value;
}

it("offers the selected members first, and each pair of sides once, with its members", () => {
  const options = sideOptions(view, census, [0, 1]);
  expect(options.slice(0, 2).map(({ label, detail }) => [label, detail.split(" | ")[1]])).toEqual([
    ["All others | Selected members", "srv-1, srv-2"],
    ["dc1 | dc2", "edge-1"],
  ]);
  expect(options.filter(({ detail }) => detail.endsWith("| edge-1"))).toHaveLength(1);
});

it("offers the groups of the census where the pool has no link between datacenters", () => {
  expect(sideOptions({ ...view, edges: [] }, census, [])[0]?.description).toContain("by datacenter");
});

it("offers no selection that leaves a side empty", () => {
  const all = [...Array(view.count).keys()];
  expect(sideOptions({ ...view, edges: [] }, [], all)).toEqual([]);
  expect(sideOptions({ ...view, edges: [] }, [], [])).toEqual([]);
});

it("accepts typed ranges, patterns and names, but nothing that matches no member or all of them", () => {
  const matched = (text: string) =>
    typedOptions(roster, side(text)).map(({ detail }) => detail.split(" | ")[0]);
  expect(["10.2.0.0/16", "edge-*", "srv-1,srv-3"].map(matched)).toEqual([
    ["edge-1"],
    ["edge-1"],
    ["srv-1, srv-3"],
  ]);
  expect(["10.9.0.0/16", "10.0.0.0/8", "nobody"].flatMap(matched)).toEqual([]);
});

it("offers all others as side B, and no side B that is within side A", () => {
  const a = side("srv-*");
  expect(typedOptions(roster, undefined, a).map(({ label }) => label)).toEqual(["All other members"]);
  expect(typedOptions(roster, side("srv-1"), a)).toEqual([]);
  expect(typedOptions(roster, side("edge-1"), a)[0]?.detail).toMatch(/\| edge-1 · \d+ without a side$/);
});
