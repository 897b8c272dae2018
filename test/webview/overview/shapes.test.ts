import { expect, it } from "vitest";
import { MEMBER_STATES } from "../../../engine/view/view.ts";
import { crowdPaths, gridFor, indexAt, shapePath } from "../../../webview/overview/shapes.ts";
import { reportOn } from "../../engine/view/judged.ts";
import { poolOf, withFinding } from "./scenes.ts";

it("10,000 members fit into the room they get, and a point finds its member", () => {
  const grid = gridFor(10_000, 800, 260);
  expect(grid.heightPx).toBeLessThanOrEqual(260);
  expect(indexAt(grid, 2.5 * grid.pitch, 1.5 * grid.pitch)).toBe(grid.columns + 2);
  expect(indexAt(grid, 801, 1)).toBe(-1);
});

it("alive, suspect, failed and leaving members differ in shape", () => {
  expect(new Set(MEMBER_STATES.map((state) => shapePath(state, 0, 0, 5))).size).toBe(4);
});

it("a row of alive members is one line, which ends at a member in trouble or one that the filter hides", () => {
  const view = poolOf("lan", { east: "a-1 a-2 a-3:failed a-4 a-5 a-6" });
  const card = {
    crowd: [1, 0, 2, 3, 4, 5],
    servers: [1],
    states: view.columns.state,
    warnings: new Map(reportOn(withFinding(view, "slowMember", /a-5/)).problems.map((slow) => [4, slow])),
  };
  const paths = crowdPaths(card, { pitch: 10, columns: 4, heightPx: 20 }, (id) => id !== 5);
  expect(Object.fromEntries(paths)).toEqual({
    alive: "M5 5H16M35 5H36M5 15H6",
    failed: shapePath("failed", 25, 5, 3),
    hidden: "M15 15H16",
    server: "M0.5 0.5H9.5V9.5H0.5z",
    warning: shapePath("alive", 5, 15, 7),
  });
});
