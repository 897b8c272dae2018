import { expect, it } from "vitest";
import { clusterRow, unreadRow, worstFirst } from "../../../engine/incidents/clusterRows.ts";
import { askedAt, namesakeOf, poolOf } from "../../webview/overview/scenes.ts";
import { reportOn } from "../view/judged.ts";

function rowOf(name: string, members: string) {
  return clusterRow(name, reportOn(askedAt(poolOf("lan", { fra: members }), "fra-s1")));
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

it("counts the members that haven't left, and none of a cluster that wasn't read", () => {
  expect(rowOf("prod", "fra-s1 fra-c1:failed fra-c2:left").members).toBe(2);
  expect(unreadRow("typo", "no address.").members).toBeUndefined();
});

it("counts neither what only a silent source lists, nor a restarted peer twice", () => {
  const view = askedAt(poolOf("lan", { fra: "fra-s1 new old:failed" }), "fra-s1");
  view.columns.ip[2] = view.columns.ip[1] ?? 0;
  const earlier = namesakeOf(askedAt(poolOf("lan", { fra: "fra-s1 a b c" }), "fra-s1", "api"));
  const wan = poolOf("wan", { fra: "fra-s1" });
  wan.columns.port[0] = 8302;
  expect(clusterRow("prod", reportOn(view, { view: earlier, isFailing: true }, wan)).members).toBe(2);
});
