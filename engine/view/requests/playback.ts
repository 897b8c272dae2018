/**
 * The state of playing back a recording of a cluster: the moment that is shown, the speed, and the events around it.
 * `engine/observe/recording/player.ts` produces it, and the dashboard's time bar shows it.
 */
import type { ClusterPool } from "../cluster/wholeCluster.ts";
import type { PoolEvent } from "../pool/event.ts";
import type { Background } from "../report/background.ts";
import type { Gap } from "../report/inputs.ts";

/** The inputs of a cluster's report that no view contains. */
export interface RecordedFacts {
  /** The pools that the cluster has, by the ids in their views. */
  readonly pools: readonly (Pick<ClusterPool, "isFailing" | "meant" | "compared"> & {
    readonly id: string;
  })[];
  readonly gaps: readonly Gap[];
  readonly background: Background | undefined;
}

export interface Playback {
  /** First and last moment that can be shown, ms since 1970. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The moment that is shown. */
  readonly atMs: number;
  /** At that moment. Absent in older recordings. */
  readonly facts?: RecordedFacts | undefined;
  /** Multiple of real time; 0 while it is paused. */
  readonly speed: number;
  /** Whether the recording has pseudonyms instead of names, addresses and tags. */
  readonly isRedacted: boolean;
  /** What is wrong with a file that can still be shown; "" if nothing is. */
  readonly report: string;
  /** The latest events up to this moment, at most `LATEST_MAX`. */
  readonly events: readonly PoolEvent[];
  /** Whether there are events before and after this moment. */
  readonly hasEarlier: boolean;
  readonly hasLater: boolean;
  /**
   * Number of events in each of `DENSITY_PARTS` equal parts of the time span; `trouble` counts only suspicions,
   * failures, and merges with another pool.
   */
  readonly density: readonly number[];
  readonly trouble: readonly number[];
}

export const LATEST_MAX = 20;
/** Parts into which `density` divides the span. */
export const DENSITY_PARTS = 240;
/** Speeds to choose from, as multiples of real time. */
export const SPEEDS = [0.5, 1, 2, 5, 10, 60] as const;
