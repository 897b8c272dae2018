/**
 * Where the boxes stand: in two columns, so that each borders the aisle in which all links run. No state has a say.
 *
 *     ┌─────┐          ╭─ label ─[ nyc ]
 *     │ fra ├──────────┤
 *     └─────┘          ├─ label ─[ sfo ]
 *     [ ams ]─ label ──┴─ label ─[ sin ]
 */
import { ALL_NAMED_MAX } from "./dots.ts";
import type { Card } from "./picture.ts";

interface Size {
  readonly widthPx: number;
  readonly heightPx: number;
}

export interface Room extends Size {
  /** The size of a member, which is the same in all boxes. */
  readonly glyphPx: number;
}

/** The place of one datacenter. Its sides share it, so that a split moves no other box. */
interface Cell {
  readonly cards: readonly Card[];
  readonly isLeft: boolean;
  /** From 1, as in CSS. */
  readonly row: number;
  readonly rowSpan: number;
  /** For each of its cards. */
  readonly room: Room;
}

interface Layout {
  readonly cells: readonly Cell[];
  /** The widths of the left labels, the lanes, and the right labels. */
  readonly aislePx: readonly number[];
  /** Labels have room only for their signs. */
  readonly isTight: boolean;
}

const AISLE_PX = { label: 120, sign: 34, lanes: 36 };
const GLYPH_PX = { min: 20, max: 42, share: 0.16 };
const TIGHT_BELOW_PX = 800;

export function layoutOf(cards: readonly Card[], { widthPx, heightPx }: Size): Layout {
  const datacenters = [...new Set(cards.map(({ datacenter }) => datacenter))].map((name) =>
    cards.filter(({ datacenter }) => datacenter === name),
  );
  const stacks = datacenters.length > 1 ? datacenters : cards.map((card) => [card]);
  const rows = Math.ceil(stacks.length / 2);
  const leftCount = Math.max(1, stacks.length - rows);
  const spareRows = rows - leftCount;

  const isTight = leftCount > 1 && widthPx < TIGHT_BELOW_PX;
  const labelPx = isTight ? AISLE_PX.sign : AISLE_PX.label;
  const leftPx = leftCount > 1 || (stacks[0]?.length ?? 0) > 1 ? labelPx : 0;
  const boxPx = stacks.length > 1 ? (widthPx - leftPx - AISLE_PX.lanes - labelPx) / 2 : widthPx;
  const glyphPx = within(GLYPH_PX, GLYPH_PX.share * Math.min(boxPx, heightPx / rows));

  const cells = stacks.map((stack, at): Cell => {
    const isLeft = at < leftCount;
    const rowSpan = at === 0 ? 1 + spareRows : 1;
    const lastRow = 1 + (isLeft ? at + spareRows : at - leftCount);
    const room = { widthPx: boxPx, heightPx: (rowSpan * heightPx) / rows / stack.length, glyphPx };
    return { cards: stack, isLeft, row: lastRow - rowSpan + 1, rowSpan, room };
  });
  return { cells, aislePx: [leftPx, AISLE_PX.lanes, labelPx], isTight };
}

const NAME_PX = { min: 64, max: 220, perLetter: 6.5, padding: 8, height: 28 };
/** A lower box lists its members, and has one line for its title and counts. */
export const TALL_PX = 200;
/** A member with its name beside it. */
const LIST_ROW_PX = 24;
/** What a box needs for its border and its title. */
const FRAME = { widthPx: 18, heightPx: 42 };
const CROWD_PX = { min: 14, max: 400, share: 0.55 };

interface Seating {
  /** Where there is room for the members' names. */
  readonly names: "below" | "beside" | "none";
  readonly columns: number;
  /** The height for small dots. */
  readonly crowdPx: number;
}

/** How the members fill a box: in even rows, and with their names if those fit. */
export function seatingOf({ ids, dots, crowd }: Card, room: Room): Seating {
  const widthPx = room.widthPx - FRAME.widthPx;
  const heightPx = room.heightPx - FRAME.heightPx;
  const crowdPx = within(CROWD_PX, CROWD_PX.share * heightPx);
  const longest = Math.max(...dots.map(({ name }) => name.length));
  const namePx = within(NAME_PX, NAME_PX.perLetter * longest + NAME_PX.padding);

  const count = Math.min(ids.length, ALL_NAMED_MAX);
  const rowsOf = (memberPx: number): number => Math.ceil(count / Math.max(1, Math.floor(widthPx / memberPx)));

  const rowsMax = Math.floor(heightPx / (room.glyphPx + NAME_PX.height));
  if (crowd.length === 0 && room.heightPx >= TALL_PX && rowsOf(namePx) <= rowsMax) {
    const squareRows = Math.floor(Math.sqrt((count * heightPx) / widthPx));
    const rows = within({ min: rowsOf(namePx), max: rowsMax }, squareRows);
    return { names: "below", columns: Math.ceil(count / rows), crowdPx };
  }

  const rows = rowsOf(LIST_ROW_PX + namePx);
  return {
    names: rows * LIST_ROW_PX <= heightPx ? "beside" : "none",
    columns: Math.ceil(count / rows),
    crowdPx,
  };
}

function within({ min, max }: { readonly min: number; readonly max: number }, value: number): number {
  return Math.round(Math.min(max, Math.max(min, value)));
}
