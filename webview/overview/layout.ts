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

export interface Size {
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
const TALL_PX = 200;
/** A member with its name beside it. */
const LIST_ROW_PX = 24;
/** Its mark, and the lane for arrows. */
const LIST_MARK_PX = 30;
/** What a box needs for its border and its title. */
const FRAME = { widthPx: 18, heightPx: 42 };
const CROWD_PX = { min: 14, max: 400, share: 0.55, margins: 8 };
/** Members without names, to the left of the small dots. */
const GLYPHS = { paddingPx: 4, shareMax: 0.6 };

interface Naming {
  /** Where there is room for the members' names. */
  readonly names: "below" | "beside" | "none";
  readonly columns: number;
}

interface Seating extends Naming {
  readonly isTall: boolean;
  /** The small dots stand beside the other members, not below them. */
  readonly isCrowdBeside: boolean;
  /** Calculated, because measuring it would lay out the page once for each box. */
  readonly crowdSize: Size;
}

/** How the members fill a box. */
export function seatingOf(card: Card, room: Room): Seating {
  const widthPx = room.widthPx - FRAME.widthPx;
  const heightPx = room.heightPx - FRAME.heightPx;
  const isTall = room.heightPx >= TALL_PX;
  const naming = namingOf(card, { ...room, widthPx, heightPx }, isTall);

  const isCrowdBeside = card.crowd.length > 0 && naming.names === "none" && !isTall;
  const glyphsPx = Math.min(card.dots.length * (room.glyphPx + GLYPHS.paddingPx), GLYPHS.shareMax * widthPx);
  const crowdSize = {
    widthPx: Math.max(0, widthPx - CROWD_PX.margins - (isCrowdBeside ? glyphsPx : 0)),
    heightPx: within(CROWD_PX, CROWD_PX.share * heightPx),
  };
  return { ...naming, isTall, isCrowdBeside, crowdSize };
}

/** Even rows, with names if those fit. */
function namingOf({ ids, dots, crowd }: Card, { widthPx, heightPx, glyphPx }: Room, isTall: boolean): Naming {
  const longest = Math.max(...dots.map(({ name }) => name.length));
  const namePx = within(NAME_PX, NAME_PX.perLetter * longest + NAME_PX.padding);

  const count = Math.min(ids.length, ALL_NAMED_MAX);
  const rowsOf = (memberPx: number): number => Math.ceil(count / Math.max(1, Math.floor(widthPx / memberPx)));

  const rowsMax = Math.floor(heightPx / (glyphPx + NAME_PX.height));
  if (crowd.length === 0 && isTall && rowsOf(namePx) <= rowsMax) {
    const squareRows = Math.floor(Math.sqrt((count * heightPx) / widthPx));
    const rows = within({ min: rowsOf(namePx), max: rowsMax }, squareRows);
    return { names: "below", columns: Math.ceil(count / rows) };
  }

  const rows = rowsOf(LIST_MARK_PX + namePx);
  return {
    names: rows * LIST_ROW_PX <= heightPx ? "beside" : "none",
    columns: Math.ceil(count / rows),
  };
}

function within({ min, max }: { readonly min: number; readonly max: number }, value: number): number {
  return Math.round(Math.min(max, Math.max(min, value)));
}
