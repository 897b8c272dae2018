/** The picture's links and suspicions as SVG paths between the laid-out boxes. */
import type { Link } from "./links.ts";
import type { Picture } from "./picture.ts";

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** The way of a link: out of the box `near`, along a lane of the aisle, and through its label into the box `far`. */
interface Route {
  readonly link: Link;
  readonly near: string;
  readonly far: string;
  /** Links of one kind leave a box at the same point and share a lane, so that many look like one with branches. */
  readonly start: string;
  /** From the middle of the aisle. */
  readonly lanePx: number;
}

const LANES_PX = [10, -10, 16, -16];
const CORNER_PX = 10;

/** Healthy links keep the middle lane. They come first, so that the others are drawn over them. */
export function routesOf({ cards, links }: Picture): Route[] {
  const routes = links.map((link) => {
    const [near, far] = link.to.key === cards[0]?.key ? [link.to, link.from] : [link.from, link.to];
    return { link, near: near.key, far: far.key, start: `${link.kind}-${near.key}`, lanePx: 0 };
  });

  const troubled = routes.filter(({ link }) => link.kind !== "well");
  const starts = [...new Set(troubled.map(({ start }) => start))];
  return [
    ...routes.filter(({ link }) => link.kind === "well"),
    ...troubled.map((route) => ({
      ...route,
      lanePx: LANES_PX[starts.indexOf(route.start) % LANES_PX.length] ?? 0,
    })),
  ];
}

export function startsAt(box: string, routes: readonly Route[]): Set<string> {
  return new Set(routes.filter(({ near }) => near === box).map(({ start }) => start));
}

function centerOf({ left, top, right, bottom }: Box): readonly [number, number] {
  return [(left + right) / 2, (top + bottom) / 2];
}

/** "" until all its boxes have been measured. */
export function routePath(route: Route, boxes: ReadonlyMap<string | undefined, Box>): string {
  const anchors = [`group-${route.near}`, route.start, "lanes", route.link.key, `group-${route.far}`];
  const [near, start, lanes, label, far] = anchors.map((anchor) => boxes.get(anchor));
  if (!near || !start || !lanes || !label || !far) return "";

  const x = centerOf(lanes)[0] + route.lanePx;
  const edgeOf = ({ left, right }: Box): number => (left < x ? right : left);
  const x1 = edgeOf(near);
  const [, y1] = centerOf(start);
  const x2 = edgeOf(far);
  const [, y2] = centerOf(label);

  const radius = Math.min(CORNER_PX, Math.abs(y2 - y1) / 2);
  const towards = (from: number, to: number): number => from + radius * Math.sign(to - from);
  const intoLane = `H${towards(x, x1)}Q${x} ${y1} ${x} ${towards(y1, y2)}`;
  const outOfLane = `V${towards(y2, y1)}Q${x} ${y2} ${towards(x, x2)} ${y2}`;
  return `M${x1} ${y1}${intoLane}${outOfLane}H${x2}`;
}

const ARROW = { bendShareMax: 0.45, bendPxMax: 44, gapPx: 2, headPx: 8, headRadians: 0.5 };

/** A member's button, with its name, and the mark in it. */
export interface Seat {
  readonly dot: Box;
  readonly glyph: Box;
}

/** The free room to the left of a mark that has a name. */
const LANE_PX = 10;

/** The most direct way that crosses no name. */
export function arrowPath(from: Seat, to: Seat): string {
  const { dot, glyph } = to;
  const hasName = dot.right - glyph.right > LANE_PX;
  const isNameBelow = dot.bottom - glyph.bottom > LANE_PX;
  if (!hasName || (isNameBelow && from.dot.top === dot.top)) return arcPath(from.glyph, glyph);

  const footOf = (box: Box): Box => ({ ...box, top: box.bottom });
  if (isNameBelow && dot.top - from.dot.bottom > LANE_PX) return arcPath(footOf(from.dot), glyph, 0);
  if (isNameBelow && from.dot.top - dot.bottom > LANE_PX) return arcPath(from.glyph, footOf(dot), 0);
  return pathBetweenNames(from, to);
}

/** Along the edges of the buttons, and into the mark from its left. */
function pathBetweenNames(from: Seat, to: Seat): string {
  const [, y1] = centerOf(from.glyph);
  const [, y2] = centerOf(to.glyph);
  const gapY = y1 > y2 ? to.dot.bottom : to.dot.top;
  const way = `M${from.glyph.left} ${y1}H${from.dot.left}V${gapY}H${to.dot.left}V${y2}H${to.glyph.left}`;
  return `${way}m-4 -4l4 4l-4 4`;
}

/** It bends upwards, and ends with an arrowhead. */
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
