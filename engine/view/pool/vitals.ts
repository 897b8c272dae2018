/**
 * A pool's "vitals": counters of gossip messages and round trips since observing began, for the dashboard's charts. The
 * file also has the types for an agent's own gossip metrics, at the end.
 *
 * Counts only grow, so the difference of two samples shows what happened between them: 100 pings sent, and 110 five
 * seconds later, make 2 pings a second. Values that a source can't know are absent, never 0.
 */

/** memberlist's kinds of messages, as they are called here. */
export const MESSAGE_KINDS = [
  "ping",
  "indirectPing",
  "ack",
  "nack",
  "suspect",
  "alive",
  "dead",
  "user",
  "pushPull",
] as const;
export type MessageKind = (typeof MESSAGE_KINDS)[number];

/** One count per kind, in the order of `MESSAGE_KINDS`. */
export type MessageCounts = readonly number[];

/**
 * memberlist's local health scores ("Lifeguard") of the members that Lanekeeper itself runs: 0 is healthy, 7 the worst.
 */
export interface HealthScores {
  readonly members: number;
  readonly worst: number;
  readonly sum: number;
}

export interface ByteCounts {
  readonly in: number;
  readonly out: number;
}

export interface Vitals {
  readonly received: MessageCounts;
  readonly sent: MessageCounts;
  /** Absent for a test cluster, because the counts of members that have stopped are lost. */
  readonly bytes?: ByteCounts;
  /** Number of answered pings in each round-trip bucket (`rttBucket`); may be shorter than `RTT_BUCKETS`. */
  readonly rtts: readonly number[];
  /**
   * Absent if we only watch from outside the pool, by gossip or through an API, because members don't publish their
   * score.
   */
  readonly health?: HealthScores;
}

/** How long the alive members of a datacenter took to answer their latest pings. */
export interface DatacenterRoundTrips {
  readonly datacenter: string;
  readonly medianMs: number;
  readonly slowestMs: number;
}

export interface RoundTripSample {
  /** ms since 1970. */
  readonly atMs: number;
  /** Absent if no ping was answered since the sample before. */
  readonly roundTrips?: readonly DatacenterRoundTrips[] | undefined;
}

export interface VitalsSample extends Vitals, RoundTripSample {}

/** Upper end of the first bucket, ms. Each bucket ends at `FACTOR` times the end of the one before it. */
const FIRST_MS = 0.05;
const FACTOR = 1.25;
/** The last bucket ends at 10 s. */
export const RTT_BUCKETS = 56;

/** The bucket of a round trip. */
export function rttBucket(rttMs: number): number {
  if (!(rttMs > FIRST_MS)) return 0;
  return Math.min(RTT_BUCKETS - 1, Math.ceil(Math.log(rttMs / FIRST_MS) / Math.log(FACTOR) - 1e-9));
}

/** Upper end of a bucket, ms. */
export function rttBucketEnd(bucket: number): number {
  return FIRST_MS * FACTOR ** bucket;
}

/** The change between two samples of one source. */
export interface VitalsStep {
  readonly atMs: number;
  readonly seconds: number;
  readonly received: MessageCounts;
  readonly sent: MessageCounts;
  readonly bytes?: ByteCounts;
  /** Median and 99th percentile of the round trips, ms, at most a quarter too high; absent without pings. */
  readonly rtt?: { readonly p50: number; readonly p99: number; readonly pings: number };
  readonly health?: HealthScores;
}

/** Undefined if no time has passed, or if a count has dropped, which means that the source has restarted. */
export function stepBetween(before: VitalsSample, after: VitalsSample): VitalsStep | undefined {
  const seconds = (after.atMs - before.atMs) / 1_000;
  const received = difference(before.received, after.received);
  const sent = difference(before.sent, after.sent);
  const rtts = difference(before.rtts, after.rtts);
  if (seconds <= 0 || [...received, ...sent, ...rtts].some((count) => count < 0)) return undefined;
  const pings = rtts.reduce((sum, count) => sum + count, 0);
  return {
    atMs: after.atMs,
    seconds,
    received,
    sent,
    ...bytesBetween(before, after),
    ...(pings === 0 ? {} : { rtt: { p50: quantile(rtts, 0.5), p99: quantile(rtts, 0.99), pings } }),
    ...(after.health === undefined ? {} : { health: after.health }),
  };
}

function bytesBetween({ bytes: before }: Vitals, { bytes: after }: Vitals): Pick<VitalsStep, "bytes"> {
  if (before === undefined || after === undefined) return {};
  return { bytes: { in: after.in - before.in, out: after.out - before.out } };
}

/** The upper end of the bucket that holds the quantile `part`, 0 to 1. */
function quantile(rtts: readonly number[], part: number): number {
  const wanted = part * rtts.reduce((sum, count) => sum + count, 0);
  let seen = 0;
  for (const [bucket, count] of rtts.entries()) {
    seen += count;
    if (seen >= wanted) return rttBucketEnd(bucket);
  }
  return rttBucketEnd(rtts.length - 1);
}

function difference(before: readonly number[], after: readonly number[]): number[] {
  return Array.from(
    { length: Math.max(before.length, after.length) },
    (_, i) => (after[i] ?? 0) - (before[i] ?? 0),
  );
}

/** Time between two samples that are kept, ms, and how many are kept: together a quarter of an hour. */
export const SAMPLE_MS = 5_000;
export const SAMPLES_MAX = 181;

/**
 * Appends a sample if `SAMPLE_MS` have passed since the last one. If the clock went back, the old samples are dropped.
 * `measure` supplies the round trips by datacenter, and is called only if a ping was answered since the last sample.
 */
export function addVitals(
  samples: readonly VitalsSample[],
  atMs: number,
  vitals: Vitals | undefined,
  measure?: () => readonly DatacenterRoundTrips[],
): readonly VitalsSample[] {
  if (vitals === undefined) return samples;
  const last = samples.at(-1);
  const { received, sent, rtts, bytes, health } = vitals;
  const sample: VitalsSample = {
    atMs,
    received,
    sent,
    rtts,
    ...(bytes === undefined ? {} : { bytes }),
    ...(health === undefined ? {} : { health }),
  };
  if (last === undefined || atMs < last.atMs) return [sample];
  if (atMs - last.atMs < SAMPLE_MS) return samples;

  const roundTrips = stepBetween(last, sample)?.rtt && measure?.();
  return [...samples, { ...sample, roundTrips }].slice(-SAMPLES_MAX);
}

/** One gossip metric of an agent, as its API reports it. */
export interface AgentMetric {
  /** As the libraries name it, such as `memberlist.msg.suspect`. */
  readonly name: string;
  readonly kind: "gauge" | "counter" | "sample";
  /** The value of a gauge; for the others, the mean. Times in ms. */
  readonly value: number;
  /** How often it was counted or measured in the interval; absent for a gauge. */
  readonly count?: number;
  readonly max?: number;
}

export interface AgentMetrics {
  /** Address that was asked. */
  readonly agent: string;
  /** Start of the ten seconds that the metrics cover, as the agent writes it. */
  readonly since: string;
  /** Whether the metrics cover only the observed pool. Older agents add up all their pools. */
  readonly isOnePool: boolean;
  /** Sorted by name. */
  readonly rows: readonly AgentMetric[];
}

export type AgentMetricsAnswer =
  | { readonly kind: "known"; readonly metrics: AgentMetrics }
  /** Why there are no metrics, as a sentence. */
  | { readonly kind: "unknown"; readonly reason: string };
