/**
 * Computes the sizes in the picture of the cluster from the available width. Each group of members, usually a
 * datacenter, is a box ("card"). `Drawing.svelte` arranges up to four boxes so that a straight line can join each pair:
 *
 *     [a]──[b]        [a]         [a]──[b]
 *                    ╱   ╲         │ ╳  │
 *                  [b]───[c]      [c]──[d]
 *
 * With more, `Matrix.svelte` makes each box a row of a matrix. A box's crowd is its grid of small dots, for the members
 * whose names aren't shown.
 */
import type { DrawnGroup } from "./groups.ts";

export const BOXES_MAX = 4;

export interface Size {
  readonly widthPx: number;
  readonly heightPx: number;
}

interface Layout {
  /** The width of each box. It doesn't depend on the members' states, so a failure never shifts the boxes sideways. */
  readonly boxPx: number;
  /** The gap between two boxes in a row, which holds the label of their link. */
  readonly gapPx: number;
  /** The boxes have room only for the names of members in trouble. */
  readonly isTight: boolean;
  /** The room for a box's crowd. It is calculated, because measuring it would lay out the page once for each box. */
  readonly crowdSize: Size;
}

const GAP_PX = { min: 108, max: 200, share: 0.18 };
/**
 * A box is `perRootOfMembers` × √(members of the largest group) wide and at least `min`, if there is that much room.
 * Below `withNames`, it hides most names. `frame` is the part of its width that the crowd can't use.
 */
const BOX_PX = { min: 370, withNames: 250, frame: 26, perRootOfMembers: 125 };
const CROWD_HEIGHT_PX = { alone: 260, pair: 180, more: 70 };

export function layoutOf(cards: readonly DrawnGroup[], widthPx: number): Layout {
  const isAlone = cards.length === 1;
  const gapPx = Math.round(Math.min(GAP_PX.max, Math.max(GAP_PX.min, GAP_PX.share * widthPx)));
  const roomPx = isAlone ? widthPx : (widthPx - gapPx) / 2;

  const root = Math.sqrt(Math.max(...cards.map(({ ids }) => ids.length)));
  const neededPx = Math.max(BOX_PX.min, root * BOX_PX.perRootOfMembers);
  const boxPx = Math.floor(Math.min(roomPx, neededPx));

  const heightPx = [CROWD_HEIGHT_PX.alone, CROWD_HEIGHT_PX.pair][cards.length - 1] ?? CROWD_HEIGHT_PX.more;
  return {
    boxPx,
    gapPx,
    isTight: boxPx < BOX_PX.withNames,
    crowdSize: { widthPx: Math.max(0, boxPx - BOX_PX.frame), heightPx },
  };
}

/** The cells together take `share` of the width. A cell narrower than `withTime` has no room for a round-trip time. */
const CELL_PX = { min: 24, withTime: 34, max: 72, share: 0.5 };
const ROW = { crowdHeightPx: 22, crowdShare: 0.3 };

interface MatrixLayout {
  readonly cellPx: number;
  /**
   * The matrix is so narrow that cells show a sign instead of a round-trip time, and rows hide their counts and
   * crowds.
   */
  readonly isTight: boolean;
  readonly crowdSize: Size;
}

export function matrixLayoutOf(count: number, widthPx: number): MatrixLayout {
  const cellPx = Math.floor(Math.min(CELL_PX.max, Math.max(CELL_PX.min, (CELL_PX.share * widthPx) / count)));
  const crowdPx = Math.max(CELL_PX.max, Math.floor(ROW.crowdShare * (widthPx - count * cellPx)));
  return {
    cellPx,
    isTight: cellPx < CELL_PX.withTime,
    crowdSize: { widthPx: crowdPx, heightPx: ROW.crowdHeightPx },
  };
}
