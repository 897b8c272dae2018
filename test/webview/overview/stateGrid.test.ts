import { expect, it } from "vitest";
import { bandBetween } from "../../../webview/controls/canvas.ts";
import { cellAt, gridBlocks, idsWithin, layoutGrid, indexAt } from "../../../webview/overview/stateGrid.ts";
import { samplePool } from "../samplePool.ts";

const layout = layoutGrid(gridBlocks(samplePool(500)), 360);

it("selects the members whose cells a frame touches, over datacenters too", () => {
  for (const [from, to] of [
    [0, 0],
    [3, 47],
    [95, 497],
    [499, 470],
  ] as const) {
    const [a, b] = [cellAt(layout, from), cellAt(layout, to)];
    const band = {
      left: Math.min(a.x, b.x) + 1,
      top: Math.min(a.y, b.y) + 1,
      right: Math.max(a.x, b.x) + 1,
      bottom: Math.max(a.y, b.y) + 1,
    };
    const touched = layout.order.filter((_id, index) => {
      const { x, y } = cellAt(layout, index);
      const { cellPx } = layout;
      return x + cellPx > band.left && x <= band.right && y + cellPx > band.top && y <= band.bottom;
    });
    expect(touched).toContain(layout.order[from]);
    expect(idsWithin(layout, band)).toEqual(touched);
  }
});

it("selects nobody beside the cells, and everybody with a frame that is larger than the grid", () => {
  expect(idsWithin(layout, { left: 0, top: 0, right: 360, bottom: 15 })).toEqual([]);
  expect(idsWithin(layout, { left: -50, top: -50, right: 999, bottom: 9_999 })).toEqual(layout.order);
});

it("treats a tiny movement as a click, and makes the same frame from any corner", () => {
  expect(bandBetween({ x: 10, y: 10 }, { x: 12, y: 11 })).toBeUndefined();
  const [a, b] = [
    { x: 10, y: 40 },
    { x: 30, y: 20 },
  ];
  expect(bandBetween(a, b)).toEqual({ left: 10, top: 20, right: 30, bottom: 40 });
  expect(bandBetween(b, a)).toEqual(bandBetween(a, b));
});

it.each([5, 500, 10_000])("finds each of %i cells under its own middle", (count) => {
  const layout = layoutGrid(gridBlocks(samplePool(count)), 700);
  expect(layout.order).toHaveLength(count);
  for (let index = 0; index < count; index += Math.ceil(count / 50)) {
    const { x, y } = cellAt(layout, index);
    expect(indexAt(layout, x + layout.cellPx / 2, y + layout.cellPx / 2)).toBe(index);
  }
});
