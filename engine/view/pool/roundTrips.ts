/** Samples of a pool's round-trip times by datacenter, for the dashboard's charts. */
import { idsWith, memberDatacenter, stateCode, type PoolView } from "./poolView.ts";

/** How long the alive members of a datacenter took to answer their latest pings. */
interface DatacenterRoundTrips {
  readonly datacenter: string;
  readonly medianMs: number;
  readonly slowestMs: number;
}

export interface RoundTripSample {
  /** ms since 1970. */
  readonly atMs: number;
  /** The view's count at that time. */
  readonly answeredPings: number;
  /** Empty if no ping was answered since the sample before, because the view then has only old times. */
  readonly datacenters: readonly DatacenterRoundTrips[];
}

/** Time between two samples, ms, and how many are kept: together a quarter of an hour. */
export const SAMPLE_MS = 5_000;
export const SAMPLES_MAX = 181;

/** Appends a sample if `SAMPLE_MS` have passed since the last one. If the clock went back, the old samples are dropped. */
export function addSample(samples: readonly RoundTripSample[], view: PoolView): readonly RoundTripSample[] {
  const { atMs, answeredPings } = view;
  if (answeredPings === undefined) return samples;
  const last = samples.at(-1);
  if (last === undefined || atMs < last.atMs)
    return [{ atMs, answeredPings, datacenters: roundTripsIn(view) }];
  if (atMs - last.atMs < SAMPLE_MS) return samples;

  const datacenters = answeredPings === last.answeredPings ? [] : roundTripsIn(view);
  return [...samples, { atMs, answeredPings, datacenters }].slice(-SAMPLES_MAX);
}

function roundTripsIn(view: PoolView): DatacenterRoundTrips[] {
  const { state, rttMs } = view.columns;
  const measured = idsWith(view, state, stateCode("alive")).filter((id) => Number.isFinite(rttMs[id]));

  return [...Map.groupBy(measured, (id) => memberDatacenter(view, id))].map(([datacenter, ids]) => {
    const sorted = Float32Array.from(ids, (id) => rttMs[id] ?? NaN).sort();
    return {
      datacenter,
      medianMs: sorted[Math.floor(ids.length / 2)] ?? NaN,
      slowestMs: sorted.at(-1) ?? NaN,
    };
  });
}
