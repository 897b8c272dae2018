import { expect, it } from "vitest";
import { crowdPaths, gridFor, indexAt, shapePath } from "../../../../webview/overview/picture/shapes.ts";

it("10,000 members fit into the room they get, and a point finds its member", () => {
  const grid = gridFor(10_000, 800, 260);
  expect(grid.pitch * Math.ceil(10_000 / grid.columns)).toBeLessThanOrEqual(260);
  expect(indexAt(grid, 2.5 * grid.pitch, 1.5 * grid.pitch)).toBe(grid.columns + 2);
  expect(indexAt(grid, 801, 1)).toBe(-1);
});

it("members that differ in colour differ in shape", () => {
  const looks = ["alive", "suspect", "failed", "leaving", "warned", "recovering", "known", "left"] as const;
  expect(new Set(looks.map((look) => shapePath(look, 0, 0, 5))).size).toBe(looks.length);
});

it("a row of alive members is one line, which ends at a member in trouble or one that the filter hides", () => {
  const card = {
    crowd: [1, 0, 2, 3, 4, 5],
    servers: [1],
    marks: new Map([
      [2, { look: "failed", word: "failed" }],
      [4, { look: "warned", word: "slow member" }],
    ] as const),
  };
  const paths = crowdPaths(card, { pitch: 10, columns: 4 }, (id) => id !== 5);
  expect(Object.fromEntries(paths)).toEqual({
    alive: "M5 5H16M35 5H36",
    failed: shapePath("failed", 25, 5, 3),
    hidden: "M15 15H16",
    server: "M0.5 0.5H9.5V9.5H0.5z",
    warned: shapePath("warned", 5, 15, 3),
  });
});
