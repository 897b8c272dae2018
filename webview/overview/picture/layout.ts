/**
 * How much room the boxes take. Up to four stand so that a straight line joins each pair. More become the rows of a matrix.
 *
 *     [a]──[b]        [a]         [a]──[b]
 *                    ╱   ╲         │ ╳  │
 *                  [b]───[c]      [c]──[d]
 */
import type { DrawnGroup } from "./groups.ts";

export const BOXES_MAX = 4;

export interface Size {
  readonly widthPx: number;
  readonly heightPx: number;
}

interface Layout {
  /** The width of each box. No state has a say in it, so that trouble moves no box sideways. */
  readonly boxPx: number;
  /** Between two boxes that stand side by side, for the label of their link. */
  readonly gapPx: number;
  /** The boxes have room only for the names of members in trouble. */
  readonly isTight: boolean;
  /** Calculated, because measuring it would lay out the page once for each box. */
  readonly crowdSize: Size;
}

const GAP_PX = { min: 108, max: 200, share: 0.18 };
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

const CELL_PX = { min: 24, withTime: 34, max: 72, share: 0.5 };
const ROW = { crowdHeightPx: 22, crowdShare: 0.3 };

interface MatrixLayout {
  readonly cellPx: number;
  /** The cells have room only for signs, and the rows for no counts. */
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
