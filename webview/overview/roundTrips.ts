/** The round-trip time of a link, where it is known. */
import type { Coordinate } from "../../engine/view/view.ts";
import { rttText } from "../words.ts";
import type { Group } from "./groups.ts";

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

/** Between the groups by Serf's coordinates; "" until those have settled. */
export function roundTripText(from: Group, to: Group): string {
  const far = coordinatesOf(to);
  const between = median(coordinatesOf(from).flatMap((a) => far.map((b) => estimatedMs(a, b))));
  return between === undefined ? "" : `≈ ${rttText(between)}`;
}

function coordinatesOf({ view, ids }: Group): Coordinate[] {
  return ids
    .slice(0, SAMPLE)
    .flatMap((id) => view.coordinates.get(id) ?? [])
    .filter(({ error }) => error <= ERROR_MAX);
}

function median(values: readonly number[]): number | undefined {
  const sorted = Float64Array.from(values.filter(Number.isFinite)).sort();
  return sorted[Math.floor(sorted.length / 2)];
}
