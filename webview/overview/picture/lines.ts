/**
 * The geometry for `Drawing.svelte`, which measures its boxes ("cards", usually datacenters) on screen and gets SVG path
 * data back: a line for each link between two boxes. Coordinates are in px from the picture's top left corner.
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

/** The line between two boxes. */
interface Line {
  readonly key: string;
  readonly links: readonly GroupLink[];
  readonly path: string;
  readonly labelAt: Point;
  /** One box is above the other, so that the label has more width than height. */
  readonly isUpright: boolean;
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

      const isUpright = from.left === to.left;
      // The diagonals of four boxes cross in the middle, so their labels stand above and below it.
      const isDiagonal = cards.length === 4 && at + earlierAt === 3;
      const [[x1, y1], [x2, y2]] = isUpright
        ? uprightEnds(from, to)
        : [sideFacing(from, to, isDiagonal), sideFacing(to, from, isDiagonal)];
      const middleX = (x1 + x2) / 2;
      const share = isDiagonal ? 0.2 + 0.6 * earlierAt : 0.5;
      return {
        key,
        links,
        path: isDiagonal
          ? `M${x1} ${y1}L${x2} ${y2}`
          : `M${x1} ${y1}C${middleX} ${y1} ${middleX} ${y2} ${x2} ${y2}`,
        labelAt: [x1 + share * (x2 - x1), y1 + share * (y2 - y1)] as const,
        isUpright,
      };
    }),
  );
}

/** A line ends at least this far from the corner of a box, which is rounded. */
const CORNER_PX = 16;

function uprightEnds(upper: Box, lower: Box): readonly [Point, Point] {
  const x = (upper.left + upper.right) / 2;
  return [
    [x, upper.bottom],
    [x, lower.top],
  ];
}

/** A point on the side of the box that faces the other one. It leans towards that box: a little, or into the corner. */
function sideFacing({ left, top, right, bottom }: Box, other: Box, isCorner: boolean): Point {
  const middle = (top + bottom) / 2;
  const y = middle + (isCorner ? 1 : 0.15) * ((other.top + other.bottom) / 2 - middle);
  return [other.left > left ? right : left, Math.min(bottom - CORNER_PX, Math.max(top + CORNER_PX, y))];
}
