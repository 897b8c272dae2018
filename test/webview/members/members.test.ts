import { expect, it } from "vitest";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { gridOf, TABLE_COLUMNS, tagRows } from "../../../webview/members/columns.ts";
import { membersText } from "../../../webview/members/copies.ts";
import { samplePool } from "../samplePool.ts";

const view = samplePool(40);
const columns = TABLE_COLUMNS.filter(({ key }) => ["name", "state", "dc"].includes(key));

it("copies members as a table with the columns that are shown, as JSON, names or addresses", () => {
  expect(membersText(view, [0, 4], columns, "table")).toBe(
    "Name\tState\tDatacenter\nsrv-1\talive\tdc1\nweb-2\tleft\tdc1",
  );
  expect(membersText(view, [0, 4], columns, "names")).toBe("srv-1\nweb-2");
  expect(membersText(view, [0], columns, "addresses")).toBe("10.1.0.0:8301");
  expect(JSON.parse(membersText(view, [0], columns, "json"))).toMatchObject([
    { name: "srv-1", state: "alive", tags: { role: "consul", build: "1.8.7" } },
  ]);
});

it("keeps a name in its cell, which no spreadsheet takes for a formula", () => {
  const named = (name: string): string => {
    const strings = view.strings.map((text) => (text === "srv-1" ? name : text));
    return membersText({ ...view, strings }, [0], columns.slice(0, 1), "table")
      .split("\n")
      .slice(1)
      .join();
  };
  expect(named("=HYPERLINK(1)")).toBe("'=HYPERLINK(1)");
  expect(named("a\tb\nc")).toBe("a\ufffdb\ufffdc");
  expect(named("-")).toBe("-");
});

it("gives text columns the room that numbers leave", () => {
  expect(gridOf(TABLE_COLUMNS.filter(({ key }) => key === "name" || key === "rtt"))).toEqual({
    template: "minmax(130px, 2fr) 80px",
    minPx: 210,
  });
});

it("names the tags in which a member differs from most others with its role", () => {
  const strings = [...view.strings, "1.7.3"];
  const old = view.tagSets.length;
  const tags = view.columns.tags.slice();
  tags[10] = old;
  const changed: PoolView = {
    ...view,
    strings,
    tagSets: [...view.tagSets, [3, 5, 6, 1, 7, strings.length - 1]],
    columns: { ...view.columns, tags },
  };
  const differing = tagRows(changed, 10).filter(({ others }) => others !== "");
  expect(differing).toEqual([{ key: "build", value: "1.7.3", others: "1.8.7" }]);
  expect(tagRows(changed, 11).every(({ others }) => others === "")).toBe(true);
});

it("compares no tags if there are only two others", () => {
  expect(tagRows(view, 0).every(({ others }) => others === "")).toBe(true);
});
