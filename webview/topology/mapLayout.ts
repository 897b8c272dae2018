/** A round-trip map on the screen: where its members are, px, its scale, and how it is painted. */
import { stateOf, type MemberId, type MemberState, type PoolView } from "../../engine/view/view.ts";
import { prepareCanvas, type Brush } from "../controls/canvas.ts";
import { t } from "../l10n.ts";
import { countText, datacenterText, STATE_SHAPES, stateColourName } from "../words.ts";
import type { Region, RoundTripMap } from "./roundTripMap.ts";

const HEIGHT_PX = { least: 220, most: 460 };
/** Left free for names above and the scale below. */
const EDGE_PX = 26;
const LABEL_PX = 16;
/** The pointer selects a member if it is nearer than this. */
const NEAR_PX = 10;
const SCALE_PX_MAX = 140;

export interface MapDot {
  readonly id: MemberId;
  readonly x: number;
  readonly y: number;
  /** Whether its place is outside of the picture; then it is drawn at the edge. */
  readonly isOutside: boolean;
}

export interface MapLabel {
  readonly region: Region;
  /** The middle of the datacenter. */
  readonly x: number;
  readonly y: number;
  /**
   * Half the length of its error bars; undefined if they are larger than the picture, so that it has no place
   * yet.
   */
  readonly errorPx: number | undefined;
  /** Vertical middle of its name, which moves to avoid other names. */
  readonly nameY: number;
}

export interface MapLayout {
  readonly widthPx: number;
  readonly heightPx: number;
  /** Grouped by datacenter, in the order in which arrow keys read them. */
  readonly dots: readonly MapDot[];
  /** Index of the first dot of each datacenter. */
  readonly starts: readonly number[];
  readonly labels: readonly MapLabel[];
  readonly scale: { readonly ms: number; readonly px: number };
}

export function layoutMap({ regions, extent }: RoundTripMap, widthPx: number): MapLayout {
  const room = Math.max(1, widthPx - 2 * EDGE_PX);
  const wanted = (room * extent.height) / extent.width + 2 * EDGE_PX;
  const heightPx = Math.round(Math.max(HEIGHT_PX.least, Math.min(HEIGHT_PX.most, wanted)));
  const pxPerMs = Math.min(room / extent.width, (heightPx - 2 * EDGE_PX) / extent.height);
  const xOf = (ms: number): number => widthPx / 2 + (ms - extent.x - extent.width / 2) * pxPerMs;
  const yOf = (ms: number): number => heightPx / 2 + (ms - extent.y - extent.height / 2) * pxPerMs;
  const starts: number[] = [];
  const dots: MapDot[] = [];
  for (const { members } of regions) {
    starts.push(dots.length);
    for (const { id, x, y } of members) {
      const [wantedX, wantedY] = [xOf(x), yOf(y)];
      const dot = { x: within(wantedX, widthPx), y: within(wantedY, heightPx) };
      dots.push({ id, ...dot, isOutside: dot.x !== wantedX || dot.y !== wantedY });
    }
  }
  const labels = regions.map((region) => {
    const errorPx = region.errorMs * pxPerMs;
    const isPlaced = 2 * errorPx < Math.min(widthPx, heightPx);
    return { region, x: xOf(region.x), y: yOf(region.y), errorPx: isPlaced ? errorPx : undefined };
  });
  return {
    widthPx,
    heightPx,
    dots,
    starts,
    labels: withNames(labels),
    scale: scaleOf(pxPerMs, Math.min(SCALE_PX_MAX, widthPx / 3)),
  };
}

function within(px: number, most: number): number {
  return Math.max(4, Math.min(most - 4, px));
}

/** Puts names above the error bars of their datacenters. If two would overlap, the lower one moves down. */
function withNames(labels: readonly Omit<MapLabel, "nameY">[]): MapLabel[] {
  const placed: MapLabel[] = [];
  for (const label of [...labels].sort((a, b) => a.y - b.y || a.x - b.x)) {
    let nameY = Math.max(LABEL_PX / 2, label.y - (label.errorPx ?? 0) - LABEL_PX);
    for (const other of placed)
      if (Math.abs(other.x - label.x) < 8 * LABEL_PX && nameY < other.nameY + LABEL_PX)
        nameY = other.nameY + LABEL_PX;
    placed.push({ ...label, nameY });
  }
  return placed;
}

/** The longest scale that fits, with a round number of ms: 1, 2 or 5 times a power of ten. */
function scaleOf(pxPerMs: number, mostPx: number): MapLayout["scale"] {
  const mostMs = mostPx / pxPerMs;
  const nought = 10 ** Math.floor(Math.log10(mostMs));
  const ms = nought * (mostMs >= 5 * nought ? 5 : mostMs >= 2 * nought ? 2 : 1);
  return { ms: Number(ms.toPrecision(1)), px: ms * pxPerMs };
}

/** Index of the dot that is nearest to a point; undefined if none is near. */
export function dotAt({ dots }: MapLayout, x: number, y: number): number | undefined {
  let nearest: number | undefined;
  let least = NEAR_PX;
  dots.forEach((dot, index) => {
    const px = Math.hypot(dot.x - x, dot.y - y);
    if (px >= least) return;
    nearest = index;
    least = px;
  });
  return nearest;
}

/** With more members than this, dots are smaller. */
const MANY = 200;
const RADIUS_PX = { few: 3, many: 1.75 };

/** `focus`: the dot that has the focus. */
export function paintMap(
  canvas: HTMLCanvasElement,
  layout: MapLayout,
  view: PoolView,
  focus: MapDot | undefined,
): void {
  const brush = prepareCanvas(canvas, layout);
  if (brush === undefined) return;
  const { context } = brush;
  context.textAlign = "center";
  paintDots(brush, layout, view);
  for (const label of layout.labels) paintErrorBars(brush, label);
  for (const label of layout.labels) paintName(brush, layout, label);
  paintScale(brush, layout);
  if (focus === undefined) return;
  context.strokeStyle = brush.focus;
  context.lineWidth = 2;
  context.strokeRect(focus.x - 6, focus.y - 6, 12, 12);
}

/** Paints all alive members as one path, which is fast even for ten thousand. The others are few. */
function paintDots({ context, colour }: Brush, { dots }: MapLayout, { columns }: PoolView): void {
  const radius = dots.length > MANY ? RADIUS_PX.many : RADIUS_PX.few;
  const others: { readonly state: MemberState; readonly x: number; readonly y: number }[] = [];
  context.fillStyle = colour(stateColourName("alive"));
  context.beginPath();
  for (const { id, x, y, isOutside } of dots) {
    const state = stateOf(columns.state[id]);
    if (state !== "alive") others.push({ state, x, y });
    else if (!isOutside) context.rect(x - radius, y - radius, 2 * radius, 2 * radius);
  }
  context.fill();
  // Members outside of the picture are hollow, because this is not their real place.
  context.strokeStyle = context.fillStyle;
  for (const { x, y } of dots.filter(({ isOutside }) => isOutside)) context.strokeRect(x - 3, y - 3, 6, 6);
  for (const { state, x, y } of others) {
    context.fillStyle = colour(stateColourName(state));
    context.fillText(STATE_SHAPES[state], x, y);
  }
}

function paintErrorBars({ context, foreground }: Brush, { x, y, errorPx }: MapLabel): void {
  if (errorPx === undefined) return;
  context.strokeStyle = foreground;
  context.lineWidth = 1;
  const end = Math.min(4, errorPx);
  context.beginPath();
  for (const [alongX, alongY] of [
    [1, 0],
    [0, 1],
  ] as const) {
    context.moveTo(x - errorPx * alongX, y - errorPx * alongY);
    context.lineTo(x + errorPx * alongX, y + errorPx * alongY);
    for (const side of [-1, 1]) {
      const [endX, endY] = [x + side * errorPx * alongX, y + side * errorPx * alongY];
      context.moveTo(endX - end * alongY, endY - end * alongX);
      context.lineTo(endX + end * alongY, endY + end * alongX);
    }
  }
  context.stroke();
}

function paintName(brush: Brush, { widthPx }: MapLayout, { region, x, nameY, errorPx }: MapLabel): void {
  const { context, foreign, foreground } = brush;
  const { datacenter, isForeign, members } = region;
  const name = `${isForeign ? "⚠ " : ""}${datacenterText(datacenter)} · ${countText(members.length, "member")}`;
  const text = errorPx === undefined ? t`${name}, not placed yet` : name;
  const half = context.measureText(text).width / 2;
  const middle = Math.max(half + 2, Math.min(widthPx - half - 2, x));
  write(brush, text, middle, nameY, isForeign ? foreign : foreground);
}

function paintScale(brush: Brush, { heightPx, scale: { ms, px } }: MapLayout): void {
  const { context, foreground } = brush;
  const y = heightPx - 6.5;
  context.strokeStyle = foreground;
  context.lineWidth = 1.5;
  context.beginPath();
  context.moveTo(6, y - 4);
  context.lineTo(6, y);
  context.lineTo(6 + px, y);
  context.lineTo(6 + px, y - 4);
  context.stroke();
  write(brush, t`${ms} ms`, 6 + px / 2, y - 10, foreground);
}

/** Writes text on a background, so that it can be read over dots. */
function write({ context, background }: Brush, text: string, x: number, y: number, colour: string): void {
  const widthPx = context.measureText(text).width + 6;
  context.globalAlpha = 0.85;
  context.fillStyle = background;
  context.fillRect(x - widthPx / 2, y - 8, widthPx, 16);
  context.globalAlpha = 1;
  context.fillStyle = colour;
  context.fillText(text, x, y);
}
