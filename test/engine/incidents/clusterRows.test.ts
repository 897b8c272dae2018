import { expect, it } from "vitest";
import {
  clusterRow,
  rowFacts,
  rowsHeadline,
  unreadRow,
  worstFirst,
} from "../../../engine/incidents/clusterRows.ts";
import { askedAt, namesakeOf, poolOf } from "../../webview/overview/scenes.ts";
import { SAMPLE_MS } from "../../webview/samplePool.ts";
import { reportOn } from "../view/judged.ts";

function rowOf(name: string, members: string, sinceMs?: number) {
  return clusterRow(name, reportOn(askedAt(poolOf("lan", { fra: members }), "fra-s1")), sinceMs);
}

it("puts the worst cluster first, and one that can't be read before a failed client", () => {
  const rows = [
    rowOf("b", "fra-s1 fra-c1"),
    rowOf("staging", "fra-s1 fra-c1:failed"),
    rowOf("a", "fra-s1 fra-c1"),
    unreadRow("typo", "line 3 has no address."),
  ];
  expect(worstFirst(rows).map(({ name }) => name)).toEqual(["typo", "staging", "a", "b"]);
});

it("says since when, how many members, and how old the reading is", () => {
  const row = rowOf("prod", "fra-s1 fra-c1:failed fra-c2:left", SAMPLE_MS - 238_000);
  expect(rowFacts(row, SAMPLE_MS + 2_000)).toEqual(["for 4 min", "2 members", "read 2 s ago"]);
  expect(rowFacts(unreadRow("typo", "no address."), SAMPLE_MS)).toEqual(["", "", ""]);
});

it("counts neither what only a silent source lists, nor a restarted peer twice", () => {
  const view = askedAt(poolOf("lan", { fra: "fra-s1 new old:failed" }), "fra-s1");
  view.columns.ip[2] = view.columns.ip[1] ?? 0;
  const earlier = namesakeOf(askedAt(poolOf("lan", { fra: "fra-s1 a b c" }), "fra-s1", "api"));
  const wan = poolOf("wan", { fra: "fra-s1" });
  wan.columns.port[0] = 8302;
  expect(clusterRow("prod", reportOn(view, { view: earlier, isFailing: true }, wan)).members).toBe(2);
});

it("calls all clusters healthy only if each was read and found so", () => {
  const unread = unreadRow("typo", "no address.");
  const [well, troubled] = [
    { ...unread, tone: "well" },
    { ...unread, tone: "outage" },
  ] as const;
  expect(rowsHeadline([well, well])).toBe("All 2 clusters are healthy");
  expect(rowsHeadline([well, unread])).toBe("Can't tell for 1 of 2 clusters");
  expect(rowsHeadline([well, unread, troubled])).toBe("1 of 3 clusters is in trouble");
  expect(rowsHeadline([])).toBe("");
});
