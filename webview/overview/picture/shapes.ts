/**
 * SVG path data for the members in the dashboard's picture of the cluster. Each `Look` (a member's health status) has a
 * shape, such as a circle for alive, a cross for failed, or a triangle for a warning. `Glyph.svelte` draws one shape.
 * `Crowd.svelte` draws a crowd: up to thousands of unnamed members on a grid, combined into a few paths.
 */
import type { Look } from "../../../engine/view/report/memberMarks.ts";
import type { MemberId } from "../../../engine/view/pool/poolView.ts";
import { haloOf, type CrowdedGroup, type Halo } from "./dots.ts";

function circle(x: number, y: number, r: number): string {
  return `M${x} ${y - r}a${r} ${r} 0 0 1 0 ${2 * r}a${r} ${r} 0 0 1 0 ${-2 * r}`;
}

function cross(x: number, y: number, r: number): string {
  return `M${x - r} ${y - r}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}`;
}

/**
 * The shape for a look, centred on (x, y) with radius `r`. The style sheet decides which shapes are filled. A suspect
 * is a half-filled circle: the second subpath cuts a hole into the first. A server is a square where a client is a circle.
 */
export function shapePath(look: Look, x: number, y: number, r: number, isServer = false): string {
  if (look === "failed") return cross(x, y, 0.9 * r);
  // A smaller cross for a failure that isn't news: it is old, or the user has accepted it.
  if (look === "known") return cross(x, y, 0.7 * r);
  if (look === "warned") return `M${x} ${y - r}l${r} ${2 * r}h${-2 * r}z`;
  if (look === "recovering") return `M${x} ${y - r}l${r} ${r}l${-r} ${r}l${-r} ${-r}z`;
  if (look === "leaving") return `M${x - r} ${y - r}l${2 * r} ${r}l${-2 * r} ${r}z`;
  if (look === "suspect") return `${circle(x, y, r)}M${x} ${y - r}a${r} ${r} 0 0 1 0 ${2 * r}z`;
  if (look === "left") return `M${x - 0.7 * r} ${y}h${1.4 * r}`;
  return isServer ? `M${x - r} ${y - r}h${2 * r}v${2 * r}h${-2 * r}z` : circle(x, y, r);
}

export interface Grid {
  /** The distance between the centres of two neighbouring members, px. */
  readonly pitch: number;
  readonly columns: number;
}

/** The grid with the largest pitch, from 4 to 18 px, at which `count` members fit into about `heightPx`. */
export function gridFor(count: number, widthPx: number, heightPx: number): Grid {
  const pitch = Math.max(4, Math.min(18, Math.floor(Math.sqrt((widthPx * heightPx) / count))));
  return { pitch, columns: Math.max(1, Math.floor(widthPx / pitch)) };
}

/**
 * The index of the grid cell at a point; -1 to the left or right of the grid. The index may be beyond the last
 * member.
 */
export function indexAt({ pitch, columns }: Grid, x: number, y: number): number {
  const column = Math.floor(x / pitch);
  return column < 0 || column >= columns ? -1 : Math.floor(y / pitch) * columns + column;
}

export function centerAt({ pitch, columns }: Grid, index: number): [x: number, y: number] {
  return [((index % columns) + 0.5) * pitch, (Math.floor(index / columns) + 0.5) * pitch];
}

/** A ring around the member at `index`, to highlight it. It stays large enough to be found among thousands. */
export function ringPath(grid: Grid, index: number): string {
  return circle(...centerAt(grid, index), Math.max(6, grid.pitch / 2));
}

/** The rings around a crowd's members that have this halo. */
export function haloPath(
  card: Pick<CrowdedGroup, "crowd" | "marks" | "recent">,
  grid: Grid,
  halo: Halo,
): string {
  return card.crowd.reduce(
    (path, id, at) => (haloOf(card, id) === halo ? path + ringPath(grid, at) : path),
    "",
  );
}

/** Members in trouble stay this large, px, however small the others get. */
const TROUBLED_RADIUS_MIN = 3;

/**
 * The paths of a crowd, one per layer. There is a layer for each look, `hidden` for the members that the user's
 * filter excludes, and `server` for the frames around servers. A run of `alive` or `hidden` members in a row is a
 * single line, which the style sheet dashes into dots; that needs far less path data than a circle for each.
 */
export function crowdPaths(
  { crowd: ids, servers, marks }: Pick<CrowdedGroup, "crowd" | "servers" | "marks">,
  { pitch, columns }: Grid,
  isShown: (id: MemberId) => boolean,
): Map<Look | "hidden" | "server", string> {
  const paths: ReturnType<typeof crowdPaths> = new Map([
    ["hidden", ""],
    ["alive", ""],
  ]);
  const add = (layer: Parameters<typeof paths.get>[0], path: string) =>
    paths.set(layer, (paths.get(layer) ?? "") + path);
  const layers = ids.map((id) => (isShown(id) ? (marks.get(id)?.look ?? "alive") : "hidden"));
  const r = Math.max(TROUBLED_RADIUS_MIN, Math.round(0.25 * pitch));
  const xOf = (index: number): number => ((index % columns) + 0.5) * pitch;
  const yOf = (index: number): number => (Math.floor(index / columns) + 0.5) * pitch;

  let runStart = 0;
  layers.forEach((layer, index) => {
    if (layer === "alive" || layer === "hidden") {
      const runContinues = (index + 1) % columns !== 0 && layer === layers[index + 1];
      if (runContinues) return;
      add(layer, `M${xOf(runStart)} ${yOf(index)}H${xOf(index) + 1}`);
    } else add(layer, shapePath(layer, xOf(index), yOf(index), r));
    runStart = index + 1;
  });

  const edge = pitch / 2 - 0.5;
  // A crowd lists its servers first, so the loop can stop at the first member that isn't one.
  for (let index = 0; servers.includes(ids[index] ?? -1); index += 1) {
    const x = xOf(index);
    const y = yOf(index);
    add("server", `M${x - edge} ${y - edge}H${x + edge}V${y + edge}H${x - edge}z`);
  }

  return paths;
}
