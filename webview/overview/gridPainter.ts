/**
 * Paints the state grid: all of it if cells have moved, otherwise only the cells that changed. The looks of a
 * cell are one number, its kind. Each kind is drawn once and then copied, which makes ten thousand cells
 * fast.
 */
import { isInFinding } from "../../engine/view/role.ts";
import { MEMBER_STATES, stateOf, type MemberId, type PoolView } from "../../engine/view/view.ts";
import { wholeText } from "../../engine/view/formatting.ts";
import { prepareCanvas, type Theme } from "../controls/canvas.ts";
import { datacenterText, stateColourName } from "../words.ts";
import { cellAt, isSameLayout, TITLE_PX, type GridLayout } from "./stateGrid.ts";

/** Below this size a cell is a plain square without its shape. */
const SHAPE_CELL_PX_MIN = 9;
const DIM = 8;
const FOREIGN = 16;
/** Kinds of cells: a state, whether it is dimmed, whether it is foreign. */
const KINDS = 32;
/** Added to the kind of a selected cell, which gets another background. */
const SELECTED = 32;
/** A member that is alive, not foreign, and shown by the filter: a full square. */
const PLAIN_ALIVE = 1;
/** Opacity of members that the filter leaves out. */
const DIM_ALPHA = 0.15;

/** Writes the kind of each cell into `kinds`, in reading order. */
function cellKinds(
  view: PoolView,
  layout: GridLayout,
  matches: ((id: number) => boolean) | undefined,
  selected: ReadonlySet<number>,
  kinds: Uint8Array,
): void {
  const { columns } = view;
  const { order, blocks } = layout;
  for (const { block, firstIndex } of blocks) {
    const foreign = block.isForeign ? FOREIGN : 0;
    for (let index = firstIndex; index < firstIndex + block.ids.length; index += 1) {
      const id = order[index] ?? 0;
      const dim = matches === undefined || matches(id) ? 0 : DIM;
      const odd = foreign === 0 && isInFinding(view, id) ? FOREIGN : foreign;
      const ground = selected.size > 0 && selected.has(id) ? SELECTED : 0;
      kinds[index] = ((columns.state[id] ?? 0) % MEMBER_STATES.length) | dim | odd | ground;
    }
  }
}

/** Draws all kinds side by side, each `cellPx` × `ratio` device pixels wide. */
function drawKinds(cellPx: number, ratio: number, { colour, background }: Theme): HTMLCanvasElement {
  const canvas = document.createElement("canvas");
  const sizePx = Math.round(cellPx * ratio);
  canvas.width = sizePx * KINDS;
  canvas.height = sizePx;
  const context = canvas.getContext("2d");
  if (context === null) return canvas;

  for (let kind = 0; kind < KINDS; kind += 1) {
    const state = stateOf(kind % DIM);
    context.setTransform(ratio, 0, 0, ratio, kind * sizePx, 0);
    context.globalAlpha = (kind & DIM) === 0 ? 1 : DIM_ALPHA;
    drawShape(context, cellPx, kind % DIM, colour(stateColourName(state)), background);
    if ((kind & FOREIGN) !== 0) hatch(context, cellPx, background);
  }
  return canvas;
}

/** A paler colour for alive members, so that trouble stands out. High contrast keeps the full colour. */
function plainAliveColour({ background, ...theme }: Theme): string {
  const colour = theme.colour(stateColourName("alive"));
  const isHighContrast = document.body.classList.contains("vscode-high-contrast");
  return isHighContrast ? colour : `color-mix(in srgb, ${colour} 45%, ${background})`;
}

function drawShape(
  context: CanvasRenderingContext2D,
  cellPx: number,
  code: number,
  colour: string,
  background: string,
): void {
  const state = stateOf(code);
  const size = inner(cellPx);
  context.fillStyle = colour;
  context.strokeStyle = colour;
  context.lineWidth = 1;
  if (state === "alive" || state === "failed") context.fillRect(0, 0, size, size);
  else if (state === "suspect") context.fillRect(0, 0, size / 2, size);
  if (state !== "alive") context.strokeRect(0.5, 0.5, size - 1, size - 1);
  if (state !== "failed" || cellPx < SHAPE_CELL_PX_MIN) return;
  context.strokeStyle = background;
  context.lineWidth = 1.5;
  context.beginPath();
  context.moveTo(3, 3);
  context.lineTo(size - 3, size - 3);
  context.moveTo(size - 3, 3);
  context.lineTo(3, size - 3);
  context.stroke();
}

function hatch(context: CanvasRenderingContext2D, cellPx: number, colour: string): void {
  const size = inner(cellPx);
  context.strokeStyle = colour;
  context.lineWidth = Math.max(1, size / 7);
  context.beginPath();
  for (const offset of [size / 2, size, 1.5 * size]) {
    const over = Math.max(0, offset - size);
    context.moveTo(over, offset - over);
    context.lineTo(offset - over, over);
  }
  context.stroke();
}

/** Size of a cell without the gap to the next one. */
export function inner(cellPx: number): number {
  return cellPx - (cellPx > 8 ? 3 : 1);
}

export interface GridPicture {
  readonly view: PoolView;
  readonly layout: GridLayout;
  readonly widthPx: number;
  /** Whether the filter shows a member; undefined shows all. */
  readonly matches: ((id: MemberId) => boolean) | undefined;
  readonly selected: ReadonlySet<number>;
  /** Index of the focused cell in reading order; it gets a ring. */
  readonly focusIndex: number | undefined;
}

export class GridPainter {
  private layout: GridLayout | undefined;
  private widthPx = 0;
  private ratio = 1;
  private kinds = new Uint8Array(0);
  private next = new Uint8Array(0);
  private stamps: HTMLCanvasElement | undefined;
  /** A picture of a whole row of alive members: most rows look nearly like this. */
  private strip: HTMLCanvasElement | undefined;
  private aliveColour = "";
  private selectedColour = "";
  private focusIndex: number | undefined;

  constructor(private readonly canvas: HTMLCanvasElement) {}

  /** Call when the theme has changed: the next `paint` paints everything. */
  recolour(): void {
    this.layout = undefined;
  }

  /** Returns how many cells were painted one by one. */
  paint(picture: GridPicture): number {
    const context = this.canvas.getContext("2d", { alpha: true });
    if (context === null) return 0;
    const { view, layout, widthPx, matches, selected, focusIndex } = picture;
    const ratio = window.devicePixelRatio;
    const isKept =
      this.layout !== undefined &&
      this.widthPx === widthPx &&
      this.ratio === ratio &&
      isSameLayout(this.layout, layout);
    if (!isKept) this.clear(context, layout, widthPx, ratio);
    cellKinds(view, layout, matches, selected, this.next);
    const painted = this.stampChanged(context, layout, isKept);
    [this.kinds, this.next] = [this.next, this.kinds];
    this.ring(context, layout, focusIndex);
    return painted;
  }

  private clear(context: CanvasRenderingContext2D, layout: GridLayout, widthPx: number, ratio: number): void {
    this.layout = layout;
    this.widthPx = widthPx;
    this.ratio = ratio;
    this.kinds = new Uint8Array(layout.order.length);
    this.next = new Uint8Array(layout.order.length);
    this.focusIndex = undefined;
    const brush = prepareCanvas(this.canvas, { widthPx, heightPx: layout.heightPx });
    if (brush === undefined) return;
    this.stamps = drawKinds(layout.cellPx, ratio, brush);
    this.aliveColour = plainAliveColour(brush);
    this.strip = drawStrip(layout, ratio, this.aliveColour);
    this.selectedColour = brush.focus;
    for (const { block, top } of layout.blocks) {
      context.fillStyle = block.isForeign ? brush.foreign : brush.foreground;
      const name = datacenterText(block.datacenter);
      const count = wholeText(block.ids.length);
      context.fillText(`${block.isForeign ? "⚠ " : ""}${name} · ${count}`, 0, top + TITLE_PX / 2);
    }
  }

  /** `isKept`: the canvas already shows this layout. */
  private stampChanged(context: CanvasRenderingContext2D, layout: GridLayout, isKept: boolean): number {
    const ringed = this.focusIndex;
    let painted = 0;
    context.setTransform(1, 0, 0, 1, 0, 0);
    context.fillStyle = this.aliveColour;
    if (!isKept) this.stampRows(context, layout);
    for (let index = 0; index < layout.order.length; index += 1) {
      const before = isKept ? this.kinds[index] : PLAIN_ALIVE;
      if (before === this.next[index] && index !== ringed) continue;
      this.stamp(context, layout, index);
      painted += 1;
    }
    return painted;
  }

  /** Paints all members as if they were alive; the others are painted over them later. */
  private stampRows(context: CanvasRenderingContext2D, { blocks, columns, cellPx }: GridLayout): void {
    const { strip, ratio } = this;
    if (strip === undefined) return;
    for (const { block, top } of blocks) {
      for (let first = 0; first < block.ids.length; first += columns) {
        const y = Math.round((top + TITLE_PX + (first / columns) * cellPx) * ratio);
        const widthPx = Math.round(Math.min(columns, block.ids.length - first) * cellPx * ratio);
        context.drawImage(strip, 0, 0, widthPx, strip.height, 0, y, widthPx, strip.height);
      }
    }
  }

  private stamp(context: CanvasRenderingContext2D, layout: GridLayout, index: number): void {
    if (this.stamps === undefined) return;
    const { ratio } = this;
    const { x, y } = cellAt(layout, index);
    const [left, top, size] = [Math.round(x * ratio), Math.round(y * ratio), this.stamps.height];
    context.clearRect(left, top, size, size);
    const kind = (this.next[index] ?? 0) & ~SELECTED;
    if (kind !== this.next[index]) {
      context.fillStyle = this.selectedColour;
      context.fillRect(left, top, size, size);
      context.fillStyle = this.aliveColour;
    }
    if (kind === PLAIN_ALIVE) {
      // Nearly all cells are like this, and a rectangle is faster than a copy.
      const innerPx = inner(layout.cellPx) * ratio;
      context.fillRect(left, top, innerPx, innerPx);
    } else context.drawImage(this.stamps, kind * size, 0, size, size, left, top, size, size);
  }

  private ring(context: CanvasRenderingContext2D, layout: GridLayout, focusIndex: number | undefined): void {
    this.focusIndex = focusIndex;
    if (focusIndex === undefined) return;
    const { x, y } = cellAt(layout, focusIndex);

    context.setTransform(this.ratio, 0, 0, this.ratio, 0, 0);
    context.strokeStyle = this.selectedColour;
    context.lineWidth = 2;
    // Inside the cell, so that the ring disappears when the cell is painted again.
    context.strokeRect(x + 1, y + 1, layout.cellPx - 2, layout.cellPx - 2);
  }
}

function drawStrip({ columns, cellPx }: GridLayout, ratio: number, colour: string): HTMLCanvasElement {
  const strip = document.createElement("canvas");
  strip.width = Math.max(1, Math.round(columns * cellPx * ratio));
  strip.height = Math.round(cellPx * ratio);
  const context = strip.getContext("2d");
  if (context === null) return strip;
  context.fillStyle = colour;
  const innerPx = inner(cellPx) * ratio;
  for (let column = 0; column < columns; column += 1)
    context.fillRect(Math.round(column * cellPx * ratio), 0, innerPx, innerPx);
  return strip;
}
