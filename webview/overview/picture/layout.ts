/**
 * Computes the sizes in the picture of the cluster. They depend on the width and on the numbers of members, but on no
 * state, so that trouble moves nothing. Each group of members, usually a datacenter, is a box ("card").
 * `Drawing.svelte` arranges up to four boxes so that a line can join each pair:
 *
 *     [a]──[b]      [a]─╮         [a]──[b]
 *                    │  [c]        │ ╳  │
 *                   [b]─╯         [c]──[d]
 *
 * With more, `Matrix.svelte` makes each box a row of a matrix. A box's crowd is its grid of small dots, for the members
 * whose names aren't shown.
 */
import type { CrowdedGroup } from "./dots.ts";
import { gridFor, type Grid } from "./shapes.ts";

export const BOXES_MAX = 4;

/** By the number of boxes: the share of the width between two columns, and the room for a box's clients. */
const ARRANGEMENTS = [
  { gapShare: 0, namedMax: 40, crowdHeightPx: 260 },
  { gapShare: 0.2, namedMax: 16, crowdHeightPx: 180 },
  { gapShare: 0.26, namedMax: 12, crowdHeightPx: 80 },
  { gapShare: 0.22, namedMax: 12, crowdHeightPx: 80 },
] as const;
const ROWS = { gapShare: 0, namedMax: 0, crowdHeightPx: 28 };

const GAP_MIN_PX = 108;
const ROW_MIN_PX = 150;
/** `frame` is the part of a box's width that its crowd can't use. Below `withNames`, it hides the clients' names. */
const BOX_PX = { withNames: 250, frame: 26 };

/** The most clients that a box draws with their names, if the picture has `count` boxes. */
export function namedClientsMax(count: number): number {
  return (ARRANGEMENTS[count - 1] ?? ROWS).namedMax;
}

interface Layout {
  /** The gap between two boxes in a row, which holds the label of their link. */
  readonly gapPx: number;
  readonly isTight: boolean;
  readonly grid: Grid;
}

export function layoutOf(cards: readonly CrowdedGroup[], widthPx: number): Layout {
  const { gapShare } = ARRANGEMENTS[cards.length - 1] ?? ROWS;
  const gapPx = Math.round(Math.max(GAP_MIN_PX, gapShare * widthPx));
  const boxPx = cards.length === 1 ? widthPx : (widthPx - gapPx) / 2;
  return { gapPx, isTight: boxPx < BOX_PX.withNames, grid: crowdGrid(cards, boxPx) };
}

/** The cells together take `share` of the width. A cell narrower than `withTime` has no room for a round-trip time. */
const CELL_PX = { min: 24, withTime: 34, max: 56, share: 0.4 };

interface MatrixLayout {
  readonly cellPx: number;
  /** The cells are so narrow that they show a sign instead of a round-trip time. */
  readonly isTight: boolean;
  readonly grid: Grid;
}

export function matrixLayoutOf(cards: readonly CrowdedGroup[], widthPx: number): MatrixLayout {
  const { length } = cards;
  const cellPx = Math.floor(Math.min(CELL_PX.max, Math.max(CELL_PX.min, (CELL_PX.share * widthPx) / length)));
  return {
    cellPx,
    isTight: cellPx < CELL_PX.withTime,
    grid: crowdGrid(cards, Math.max(ROW_MIN_PX, widthPx - length * cellPx)),
  };
}

/** One grid for all crowds, so that their sizes compare. It is calculated, because measuring would lay out the page again. */
function crowdGrid(cards: readonly CrowdedGroup[], boxPx: number): Grid {
  const { crowdHeightPx } = ARRANGEMENTS[cards.length - 1] ?? ROWS;
  const largest = Math.max(1, ...cards.map(({ crowd }) => crowd.length));
  return gridFor(largest, Math.max(0, boxPx - BOX_PX.frame), crowdHeightPx);
}
