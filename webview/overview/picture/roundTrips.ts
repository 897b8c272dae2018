/** The round-trip time of a link, where it is known. */
import type { Coordinate } from "../../../engine/view/pool/poolView.ts";
import { t } from "../../l10n.ts";
import type { DrawnGroup } from "./groups.ts";

/** The maximum number of members sampled per group. */
const SAMPLE = 24;
/** A coordinate starts with a relative error of 1.5, and says nothing until that has fallen. */
const ERROR_MAX = 0.5;

/** Source: serf coordinate/coordinate.go, DistanceTo. */
function estimatedMs(a: Coordinate, b: Coordinate): number {
  const raw = Math.hypot(...a.vec.map((value, i) => value - (b.vec[i] ?? 0))) + a.height + b.height;
  const adjusted = raw + a.adjustment + b.adjustment;
  return 1_000 * (adjusted > 0 ? adjusted : raw);
}

/** An estimate has to move by this share before the page shows the new one. */
const CHANGE_MIN = 0.2;

/** Remembers the time of each link, because Serf's coordinates keep moving, and come and go. */
export class LinkRoundTrips {
  private readonly shown = new Map<string, number>();

  /** In ms. Undefined until the coordinates have settled once. */
  of({
    key,
    from,
    to,
  }: {
    readonly key: string;
    readonly from: DrawnGroup;
    readonly to: DrawnGroup;
  }): number | undefined {
    const far = coordinatesOf(to);
    const estimate = median(coordinatesOf(from).flatMap((a) => far.map((b) => estimatedMs(a, b))));

    const known = this.shown.get(key);
    if (
      estimate === undefined ||
      (known !== undefined && Math.abs(estimate - known) <= Math.max(1, CHANGE_MIN * known))
    )
      return known;

    this.shown.set(key, estimate);
    return estimate;
  }
}

export function roundTripFigure(ms: number): string {
  return ms < 1 ? "<1" : String(Math.round(ms));
}

export function roundTripText(ms: number): string {
  return t`${roundTripFigure(ms)} ms`;
}

/** For where there is room to say that it is an estimate. */
export function roundTripWords(ms: number): string {
  return ms < 1 ? t`under 1 ms` : t`about ${roundTripText(ms)}`;
}

function coordinatesOf({ view, ids }: DrawnGroup): Coordinate[] {
  return ids
    .slice(0, SAMPLE)
    .flatMap((id) => view.coordinates.get(id) ?? [])
    .filter(({ error }) => error <= ERROR_MAX);
}

function median(values: readonly number[]): number | undefined {
  const sorted = Float64Array.from(values.filter(Number.isFinite)).sort();
  return sorted[Math.floor(sorted.length / 2)];
}
