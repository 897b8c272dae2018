import { expect, it } from "vitest";
import { rowAfter } from "../../../webview/state/rowAfter.ts";
import { wholeOf } from "../../engine/view/judged.ts";
import { poolOf } from "../overview/scenes.ts";

const ams = poolOf("lan", { ams: "ams-s1 ams-c1" });
const before = wholeOf(poolOf("lan", { fra: "fra-s1 fra-c1:left" }), ams);

it("follows a member of another datacenter when its row shifts", () => {
  const grown = wholeOf(poolOf("lan", { fra: "fra-s1 fra-c1:left fra-c2" }), ams);
  expect([0, 1, 2, 3].map((row) => rowAfter(before, grown, row))).toEqual([0, 1, 3, 4]);
});

it("doesn't take a newcomer for the member whose row it has", () => {
  const replaced = wholeOf(poolOf("lan", { fra: "fra-s1 fra-c9" }), poolOf("lan", { ams: "ams-s1 ams-c9" }));
  expect([0, 1, 2, 3].map((row) => rowAfter(before, replaced, row))).toEqual([0, undefined, 2, undefined]);
});
