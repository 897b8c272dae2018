/**
 * Estimates the round-trip time between two groups of members, such as the "8 ms" on the link between fra and ams.
 * Nothing is pinged for this: the time is the median distance between the two groups' network coordinates, which Serf
 * computes for each member (Vivaldi).
 */
import { median } from "../../../engine/base/collections.ts";
import type { Coordinate } from "../../../engine/view/pool/poolView.ts";
import { t } from "../../l10n.ts";
import type { DrawnGroup } from "./groups.ts";

/** The maximum number of members sampled per group. */
const SAMPLE = 24;
/**
 * Coordinates with a larger relative error are ignored. A new one starts at 1.5, and means nothing until it has
 * settled.
 */
const ERROR_MAX = 0.5;

/** Source: serf coordinate/coordinate.go, DistanceTo. */
function estimatedMs(a: Coordinate, b: Coordinate): number {
  const raw = Math.hypot(...a.vec.map((value, i) => value - (b.vec[i] ?? 0))) + a.height + b.height;
  const adjusted = raw + a.adjustment + b.adjustment;
  return 1_000 * (adjusted > 0 ? adjusted : raw);
}

/** An estimate has to change by more than this fraction, and by more than 1 ms, before the page shows the new one. */
const CHANGE_MIN = 0.2;

/**
 * Remembers the time shown for each link, so that it doesn't flicker as Serf's coordinates drift or briefly go
 * missing.
 */
export class LinkRoundTrips {
  private readonly shown = new Map<string, number>();

  /** The time to show for a link, in ms. Undefined until both groups have had a settled coordinate. */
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
    const estimates = coordinatesOf(from).flatMap((a) => far.map((b) => estimatedMs(a, b)));
    const estimate = median(estimates.filter(Number.isFinite));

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

/** `about 8 ms`: the longer wording for the details panel, which has room to say that the time is an estimate. */
export function roundTripWords(ms: number): string {
  return ms < 1 ? t`under 1 ms` : t`about ${roundTripText(ms)}`;
}

function coordinatesOf({ view, ids }: DrawnGroup): Coordinate[] {
  return ids
    .slice(0, SAMPLE)
    .flatMap((id) => view.coordinates.get(id) ?? [])
    .filter(({ error }) => error <= ERROR_MAX);
}
