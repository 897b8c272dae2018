/**
 * The geometry for `Drawing.svelte`, which measures its elements on screen and gets SVG path data back: a straight line
 * for each link between two boxes ("cards", usually datacenters) in the dashboard's picture of the cluster, and an
 * arrow from a member to one that it suspects. Coordinates are in px from the picture's top left corner.
 */
import { linksByPair, pairKey, type GroupLink } from "./links.ts";
import type { Picture } from "./picture.ts";

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

type Point = readonly [x: number, y: number];

/** The straight line between two boxes. */
interface Line {
  readonly key: string;
  readonly links: readonly GroupLink[];
  readonly path: string;
  readonly labelAt: Point;
}

/** A line for each pair of cards that has a link. `boxes[i]` is the measured rectangle of `cards[i]`. */
export function linesOf({ cards, links: all }: Picture, boxes: readonly Box[]): Line[] {
  const pairs = linksByPair(all);
  return cards.flatMap((card, at) =>
    cards.slice(0, at).flatMap((earlier, earlierAt) => {
      const key = pairKey(earlier, card);
      const links = pairs.get(key);
      const from = boxes[earlierAt];
      const to = boxes[at];
      if (links === undefined || from === undefined || to === undefined) return [];

      const [[x1, y1], [x2, y2]] = endsBetween(from, to, cards.length === 3);
      // The diagonals of four boxes cross in the middle, so their labels stand above and below it.
      const isDiagonal = cards.length === 4 && at + earlierAt === 3;
      const share = isDiagonal ? 0.2 + 0.6 * earlierAt : 0.5;
      return {
        key,
        links,
        path: `M${x1} ${y1}L${x2} ${y2}`,
        labelAt: [x1 + share * (x2 - x1), y1 + share * (y2 - y1)] as const,
      };
    }),
  );
}

/** A line ends this far from the corner of a box, which is rounded. */
const CORNER_PX = 12;

/** The end points of the line between two boxes. `to` must be to the right of `from`, or in the row below. */
function endsBetween(from: Box, to: Box, isTriangle: boolean): readonly [Point, Point] {
  const [fromX, y] = centerOf(from);
  const [toX] = centerOf(to);
  if (to.top < from.bottom)
    return [
      [from.right, y],
      [to.left, y],
    ];

  const towards = (x: number, { left, right }: Box): number =>
    Math.min(right - CORNER_PX, Math.max(left + CORNER_PX, x));
  if (isTriangle)
    return [
      [towards((2 * fromX + toX) / 3, from), from.bottom],
      [toX, to.top],
    ];
  return [
    [towards(toX, from), from.bottom],
    [towards(fromX, to), to.top],
  ];
}

function centerOf({ left, top, right, bottom }: Box): Point {
  return [(left + right) / 2, (top + bottom) / 2];
}

const ARROW = { bendShareMax: 0.45, bendPxMax: 44, gapPx: 2, headPx: 8, headRadians: 0.5 };

/** Where a member is on screen: `dot` is its whole button, including the name, and `glyph` is the icon inside. */
export interface Seat {
  readonly dot: Box;
  readonly glyph: Box;
}

/**
 * Up to this distance is mere padding. If a button reaches further beyond its icon, it shows a name there. If two buttons
 * are further apart, their rows aren't adjacent.
 */
const PADDING_PX = 10;

/**
 * The path of an arrow between two members, by the most direct route that crosses no name:
 * - If the target shows no name, an arc.
 * - If the target's name is below its icon, an arc within a row, or a straight line between rows that are apart.
 * - Otherwise, a line along the edges of the buttons.
 */
export function arrowPath(from: Seat, to: Seat): string {
  const { dot, glyph } = to;
  const hasName = dot.right - glyph.right > PADDING_PX;
  const isNameBelow = dot.bottom - glyph.bottom > PADDING_PX;
  if (!hasName || (isNameBelow && from.dot.top === dot.top)) return arcPath(from.glyph, glyph);

  const footOf = (box: Box): Box => ({ ...box, top: box.bottom });
  if (isNameBelow && dot.top - from.dot.bottom > PADDING_PX) return arcPath(footOf(from.dot), glyph, 0);
  if (isNameBelow && from.dot.top - dot.bottom > PADDING_PX) return arcPath(from.glyph, footOf(dot), 0);
  return pathBetweenNames(from, to);
}

/**
 * An arrow of horizontal and vertical segments along the edges of the buttons. It enters the target's icon from the
 * left.
 */
function pathBetweenNames(from: Seat, to: Seat): string {
  const [, y1] = centerOf(from.glyph);
  const [, y2] = centerOf(to.glyph);
  const gapY = y1 > y2 ? to.dot.bottom : to.dot.top;
  const way = `M${from.glyph.left} ${y1}H${from.dot.left}V${gapY}H${to.dot.left}V${y2}H${to.glyph.left}`;
  return `${way}m-4 -4l4 4l-4 4`;
}

/** An arrow between two icons that bends upwards, or is straight if `bendPx` is 0. */
function arcPath(from: Box, to: Box, bendPx = ARROW.bendPxMax): string {
  const [x1, y1] = centerOf(from);
  const [x2, y2] = centerOf(to);
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const bend = (x2 < x1 ? -1 : 1) * Math.min(ARROW.bendShareMax, bendPx / length);
  const viaX = (x1 + x2) / 2 + bend * (y2 - y1);
  const viaY = (y1 + y2) / 2 - bend * (x2 - x1);

  const radiusOf = ({ top, bottom }: Box): number => (bottom - top) / 2 + ARROW.gapPx;
  const towardsVia = (x: number, y: number, distance: number, turn = 0): [number, number] => {
    const angle = Math.atan2(viaY - y, viaX - x) + turn;
    return [distance * Math.cos(angle), distance * Math.sin(angle)];
  };
  const [startX, startY] = towardsVia(x1, y1, radiusOf(from));
  const [tipX, tipY] = towardsVia(x2, y2, radiusOf(to));
  const tip = `${x2 + tipX} ${y2 + tipY}`;
  const barb = (side: 1 | -1): string =>
    `M${tip}l${towardsVia(x2, y2, ARROW.headPx, side * ARROW.headRadians).join(" ")}`;
  return `M${x1 + startX} ${y1 + startY}Q${viaX} ${viaY} ${tip}${barb(-1)}${barb(1)}`;
}
