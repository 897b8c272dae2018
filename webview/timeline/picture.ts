/** Lays out and paints the rows of the timeline. */
import { isSuspicion } from "../../engine/incidents/past/concludedEvents.ts";
import { isWithin, type TimeWindow } from "../../engine/incidents/past/journalLog.ts";
import type { BandSpan } from "../../engine/incidents/past/readJournal.ts";
import type { StateSpan, Swimlane } from "../../engine/incidents/past/swimlanes.ts";
import type { MemberState } from "../../engine/view/pool/poolView.ts";
import { clockText, dateText, zoneOffsetMs } from "../../engine/view/text/formatting.ts";
import { prepareCanvas, type Brush } from "../controls/canvas.ts";
import { weekday } from "../wall/texts.ts";
import { stateColourName } from "../words.ts";
import type { TimelineMark } from "./swimlanes.ts";

/** Heights in px at a text of 13 px. */
const AXIS_PX = 22;
const ROW_PX = 22;
const BAND_PX = 34;
const HEALTHY_PX = 16;
const GAP_PX = 8;
/** The least width, so that a short state stays visible. */
const SPAN_PX_MIN = 4;
const TROUBLE_PX_MIN = 7;

/** A datacenter over time. It was healthy wherever it has no span. */
export interface Band {
  readonly title: string;
  readonly spans: readonly BandSpan[];
}

export interface TimelinePicture {
  readonly widthPx: number;
  readonly heightPx: number;
  /** Width of the names on the left. */
  readonly labelPx: number;
  readonly window: TimeWindow;
  readonly bands: readonly Band[];
  readonly marks: readonly TimelineMark[];
  readonly lanes: readonly Swimlane[];
}

/** Room for the longest name, but at most about a third of the picture, px. */
function labelWidth(widthPx: number, labels: readonly string[]): number {
  const longest = Math.max(0, ...labels.map(({ length }) => length));
  return Math.round(Math.min(Math.max(70, 7 * longest + 20), 0.34 * widthPx));
}

export function layoutPicture(
  widthPx: number,
  window: TimeWindow,
  marks: readonly TimelineMark[],
  lanes: readonly Swimlane[],
  bands: readonly Band[] = [],
): TimelinePicture {
  const labelPx = labelWidth(
    widthPx,
    [...bands, ...lanes].map(({ title }) => title),
  );
  const rows = marks.length + lanes.length;
  const heightPx =
    AXIS_PX +
    bands.length * BAND_PX +
    rows * ROW_PX +
    (marks.length > 0 && lanes.length > 0 ? GAP_PX : 0) +
    4;
  return { widthPx, heightPx, labelPx, window, bands, marks, lanes };
}

/** Top of a row, px. Below the bands, marks are the first rows, and lanes follow. */
export function rowTop({ bands, marks, lanes }: TimelinePicture, row: number): number {
  return (
    AXIS_PX +
    bands.length * BAND_PX +
    row * ROW_PX +
    (row >= marks.length && marks.length > 0 && lanes.length > 0 ? GAP_PX : 0)
  );
}

/** The row at the height `y`, px; undefined outside of the rows. */
export function rowAt(picture: TimelinePicture, y: number): number | undefined {
  const rows = picture.marks.length + picture.lanes.length;
  for (let row = 0; row < rows; row += 1) {
    const top = rowTop(picture, row);
    if (top <= y && y < top + ROW_PX) return row;
  }
  return undefined;
}

export function xOf({ labelPx, widthPx, window }: TimelinePicture, atMs: number): number {
  return labelPx + ((atMs - window.fromMs) / (window.toMs - window.fromMs)) * (widthPx - labelPx);
}

export function timeAt({ labelPx, widthPx, window }: TimelinePicture, x: number): number {
  const part = Math.max(0, Math.min(1, (x - labelPx) / Math.max(1, widthPx - labelPx)));
  return window.fromMs + part * (window.toMs - window.fromMs);
}

export interface TimelineCursor {
  readonly row: number | undefined;
  /** The moment at which all pages stand still; undefined while they are live. */
  readonly atMs: number | undefined;
}

type Painter = Brush & { readonly picture: TimelinePicture };

export function paintPicture(
  canvas: HTMLCanvasElement,
  picture: TimelinePicture,
  cursor: TimelineCursor,
  scale: number,
): void {
  const plain = prepareCanvas(canvas, picture, scale);
  if (plain === undefined) return;
  const brush = { ...plain, picture };
  paintAxis(brush);
  picture.bands.forEach((band, at) => paintBand(brush, band, AXIS_PX + at * BAND_PX));
  picture.marks.forEach((mark, row) => paintMark(brush, mark, row));
  picture.lanes.forEach((lane, index) => paintSwimlane(brush, lane, picture.marks.length + index));
  paintCursor(brush, cursor);
}

function paintAxis({ context, picture, colour }: Painter): void {
  const quiet = colour("--vscode-descriptionForeground");
  const { window, widthPx, heightPx, labelPx } = picture;
  const most = Math.max(2, Math.min(12, Math.floor((widthPx - labelPx) / 70)));
  context.lineWidth = 1;
  const ticks = ticksOf(window, most, zoneOffsetMs(window.toMs));
  const hasSeconds = ticks.some((atMs) => atMs % 60_000 !== 0);
  for (const atMs of ticks) {
    const x = Math.round(xOf(picture, atMs)) + 0.5;
    context.strokeStyle = quiet;
    context.globalAlpha = 0.18;
    line(context, x, AXIS_PX - 4, x, heightPx);
    context.globalAlpha = 1;
    context.fillStyle = quiet;
    const text = tickText(atMs, hasSeconds);
    const width = context.measureText(text).width;
    // A narrow picture may have only one tick, which must keep its time.
    context.fillText(text, Math.min(x - width / 2, widthPx - width), AXIS_PX / 2);
  }
}

/** Midnight has its day. */
function tickText(atMs: number, hasSeconds: boolean): string {
  const time = clockText(atMs);
  if (time === "00:00:00") return `${weekday(atMs)} ${Number(dateText(atMs).slice(8))}`;
  return hasSeconds ? time : time.slice(0, 5);
}

/** As on the first page, trouble is taller than health. */
function paintBand(brush: Painter, { title, spans }: Band, top: number): void {
  const { context, picture, colour, foreground, background, font } = brush;
  const { labelPx, widthPx, window } = picture;
  const middle = top + BAND_PX / 2;

  context.save();
  context.font = `600 13px ${font}`;
  context.fillStyle = foreground;
  context.fillText(title, 2, middle, labelPx - 10);
  fillBar(context, background, labelPx, widthPx, middle, HEALTHY_PX);
  context.globalAlpha = 0.7;
  fillBar(context, colour("--wall-healthy"), labelPx, widthPx, middle, HEALTHY_PX);
  context.restore();

  for (const { kind, fromMs, toMs } of spans) {
    if (toMs < window.fromMs || fromMs > window.toMs) continue;
    // A restart of a few seconds mustn't hide the outage around it.
    const leastPx = kind === "unwatched" ? 0 : TROUBLE_PX_MIN;
    const from = Math.max(labelPx, Math.min(widthPx - leastPx, xOf(picture, fromMs)));
    const to = Math.min(widthPx, Math.max(from + leastPx, xOf(picture, toMs)));
    if (kind === "accepted" || kind === "unknown" || kind === "unwatched") {
      context.fillStyle = background;
      context.fillRect(from, top, to - from, BAND_PX);
      paintSpan(brush, kind === "accepted" ? "left" : "unknown", from, to, middle);
    } else if (kind === "warning") paintSpan(brush, "suspect", from, to, middle, 22);
    else if (kind === "outage") paintSpan(brush, "failed", from, to, middle, 30);
    else if (kind === "minor") fillBar(context, colour("--wall-warning"), from, to, middle, HEALTHY_PX / 3);
    else fillBar(context, kind === "merge" ? brush.foreign : colour("--critical"), from, to, middle, 26);
  }
}

function fillBar(
  context: CanvasRenderingContext2D,
  tint: string,
  from: number,
  to: number,
  middle: number,
  heightPx: number,
): void {
  context.fillStyle = tint;
  context.beginPath();
  context.roundRect(from, middle - heightPx / 2, to - from, heightPx, 2);
  context.fill();
}

/** Its text is a sentence, so it has the whole width, and the bar runs below it. */
function paintMark(
  { context, picture, foreign, foreground, background }: Painter,
  mark: TimelineMark,
  row: number,
): void {
  const { widthPx, labelPx, window, heightPx } = picture;
  const top = rowTop(picture, row);
  const bottom = top + ROW_PX - 2;
  const tint = mark.kind === "note" ? foreground : foreign;
  const from = Math.max(labelPx, xOf(picture, mark.fromMs));

  const text = `${mark.kind === "mix" ? "⚠" : "⚑"} ${mark.text}`;
  context.fillStyle = background;
  context.fillRect(0, top, context.measureText(text).width + 6, 16);
  context.fillStyle = foreground;
  context.fillText(fitted(context, text, widthPx - 4), 2, top + 8);

  const toMs = Math.min(mark.toMs ?? window.toMs, window.toMs);
  if (toMs < window.fromMs || mark.fromMs > window.toMs) return;
  const to = Math.min(widthPx, Math.max(from + SPAN_PX_MIN, xOf(picture, toMs)));
  context.fillStyle = tint;
  context.strokeStyle = tint;
  context.lineWidth = 1;
  context.fillRect(from, bottom - 4, to - from, 4);

  if (!isWithin(mark.fromMs, window)) return;
  context.setLineDash([3, 3]);
  line(context, Math.round(from) + 0.5, bottom, Math.round(from) + 0.5, heightPx);
  context.setLineDash([]);
}

function paintSwimlane(brush: Painter, lane: Swimlane, row: number): void {
  const { context, picture, foreground } = brush;
  const { widthPx, labelPx, window } = picture;
  const middle = rowTop(picture, row) + ROW_PX / 2;

  context.fillStyle = foreground;
  // Names may differ anywhere, so a long one is condensed instead of cut.
  context.fillText(lane.title, 2, middle, labelPx - 10);

  // A short failure is widened, and must not be painted over.
  const rankOf = ({ state }: StateSpan): number => ["suspect", "failed"].indexOf(state);
  for (const span of lane.spans.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    if (span.toMs <= window.fromMs || span.fromMs > window.toMs) continue;
    const from = Math.max(labelPx, Math.min(widthPx - SPAN_PX_MIN, xOf(picture, span.fromMs)));
    const to = Math.min(widthPx, Math.max(from + SPAN_PX_MIN, xOf(picture, span.toMs)));
    paintSpan(brush, span.state, from, to, middle);
  }

  for (const event of lane.events) {
    if (!isWithin(event.atMs, window)) continue;
    const x = xOf(picture, event.atMs);
    if (event.isSecondhand === true && isSuspicion(event))
      paintSpan(brush, "suspect", x, x + SPAN_PX_MIN, middle);
    if (event.kind !== "memberRefuted") continue;
    context.fillStyle = foreground;
    context.beginPath();
    context.moveTo(x - 4, middle - 9);
    context.lineTo(x + 4, middle - 9);
    context.lineTo(x, middle - 3);
    context.fill();
  }
}

/** The colours of the first page, which are made for areas and not for text. */
const FILLS: Partial<Record<MemberState, string>> = { alive: "--wall-healthy", suspect: "--wall-warning" };

/**
 * Draws alive as a line, suspect as a hatched box, failed as a filled box with a cross, leaving and left as an empty
 * box, and unknown and reaped as dots.
 */
function paintSpan(
  brush: Painter,
  state: MemberState,
  from: number,
  to: number,
  middle: number,
  heightPx = 14,
): void {
  const { context, colour, background } = brush;
  const tint = colour(FILLS[state] ?? stateColourName(state));
  const width = to - from;
  context.fillStyle = tint;
  context.strokeStyle = tint;
  context.lineWidth = 1;

  switch (state) {
    case "alive":
      context.fillRect(from, middle - 1.5, width, 3);
      return;
    case "suspect":
      fillBar(context, tint, from, to, middle, heightPx);
      return hatch(context, from, middle - heightPx / 2, width, heightPx, background);
    case "failed":
      fillBar(context, tint, from, to, middle, heightPx);
      if (width >= 16) cross(context, from + 8, middle, background);
      return;
    case "leaving":
    case "left":
      context.strokeRect(from + 0.5, middle - 5.5, Math.max(1, width - 1), 11);
      return;
    case "unknown":
    case "reaped":
      context.setLineDash([1, 4]);
      line(context, from, middle, to, middle);
      context.setLineDash([]);
  }
}

function hatch(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  width: number,
  height: number,
  colour: string,
): void {
  context.save();
  context.beginPath();
  context.rect(x, y, width, height);
  context.clip();
  context.strokeStyle = colour;
  context.globalAlpha = 0.45;
  context.lineWidth = 1.5;
  context.beginPath();
  for (let at = x - height; at < x + width; at += 7) {
    context.moveTo(at, y + height);
    context.lineTo(at + height, y);
  }
  context.stroke();
  context.restore();
}

function cross(context: CanvasRenderingContext2D, x: number, y: number, colour: string): void {
  context.strokeStyle = colour;
  context.lineWidth = 1.5;
  line(context, x - 3, y - 3, x + 3, y + 3);
  line(context, x + 3, y - 3, x - 3, y + 3);
}

function paintCursor({ context, picture, focus, foreground }: Painter, { row, atMs }: TimelineCursor): void {
  context.lineWidth = 1;
  context.strokeStyle = focus;
  if (row !== undefined) context.strokeRect(0.5, rowTop(picture, row) + 0.5, picture.widthPx - 1, ROW_PX - 1);
  if (atMs === undefined || !isWithin(atMs, picture.window)) return;
  context.strokeStyle = foreground;
  const x = Math.round(xOf(picture, atMs)) + 0.5;
  line(context, x, AXIS_PX - 4, x, picture.heightPx);
}

/** Shortens a text to that width. */
function fitted(context: CanvasRenderingContext2D, text: string, roomPx: number): string {
  let shown = text;
  for (let kept = text.length - 2; kept > 0 && context.measureText(shown).width > roomPx; kept -= 1)
    shown = `${text.slice(0, kept)}…`;
  return shown;
}

function line(context: CanvasRenderingContext2D, x1: number, y1: number, x2: number, y2: number): void {
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x2, y2);
  context.stroke();
}

// Which time span the Timeline shows: the latest, which moves on, or one that was chosen.

const DAY_MS = 86_400_000;

/** The ranges to choose from, by their names in a URL. */
export const RANGES = [
  { name: "15min", spanMs: 900_000 },
  { name: "1h", spanMs: 3_600_000 },
  { name: "24h", spanMs: DAY_MS },
  { name: "7d", spanMs: 7 * DAY_MS },
] as const;

/** The shortest time span that can be shown, ms. */
const SPAN_MS_MIN = 1_000;

/** `endMs` undefined: the window ends now, and moves on with it. `spanMs` undefined: all that is kept. */
export interface Zoom {
  readonly spanMs: number | undefined;
  readonly endMs: number | undefined;
}

export const LIVE: Zoom = { spanMs: undefined, endMs: undefined };

/** The time span that a zoom shows; `all` is the time that is kept. */
export function windowOf({ spanMs, endMs }: Zoom, all: TimeWindow): TimeWindow {
  const wholeMs = Math.max(SPAN_MS_MIN, all.toMs - all.fromMs);
  const span = Math.min(wholeMs, spanMs ?? wholeMs);
  const toMs = Math.max(all.fromMs + span, Math.min(all.toMs, endMs ?? all.toMs));
  return { fromMs: toMs - span, toMs };
}

/** Shows `factor` times as much time; `atMs` keeps its place on the screen. */
export function zoomed(zoom: Zoom, all: TimeWindow, atMs: number, factor: number): Zoom {
  const window = windowOf(zoom, all);
  const wholeMs = Math.max(SPAN_MS_MIN, all.toMs - all.fromMs);
  const spanMs = Math.max(SPAN_MS_MIN, (window.toMs - window.fromMs) * factor);
  if (spanMs >= wholeMs) return LIVE;
  const share = (window.toMs - atMs) / (window.toMs - window.fromMs);
  return { spanMs, endMs: endOr(atMs + share * spanMs, all) };
}

/** Moves the window by a part of its length. At the end of the kept time, it follows the present again. */
export function moved(zoom: Zoom, all: TimeWindow, byPart: number): Zoom {
  const window = windowOf(zoom, all);
  const spanMs = window.toMs - window.fromMs;
  if (zoom.spanMs === undefined) return zoom;
  return { spanMs, endMs: endOr(Math.max(all.fromMs + spanMs, window.toMs + byPart * spanMs), all) };
}

function endOr(endMs: number, all: TimeWindow): number | undefined {
  return endMs >= all.toMs ? undefined : endMs;
}

/** Distances between ticks of a time axis, ms. */
const STEPS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1_000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000),
  ...[1, 2, 6, 12, 24].map((hours) => hours * 3_600_000),
];

/** Ticks of a time axis at round times, about `most` of them at most. `zoneMs` is how far the local time is ahead of UTC. */
export function ticksOf({ fromMs, toMs }: TimeWindow, most: number, zoneMs = 0): number[] {
  const wantedMs = (toMs - fromMs) / Math.max(1, most);
  const stepMs = STEPS.find((step) => step >= wantedMs) ?? Math.ceil(wantedMs / DAY_MS) * DAY_MS;
  const ticks: number[] = [];
  for (let atMs = Math.ceil((fromMs + zoneMs) / stepMs) * stepMs - zoneMs; atMs <= toMs; atMs += stepMs)
    ticks.push(atMs);
  return ticks;
}
