/**
 * Counts events, flaps and round-trip times of an observed pool, from its views, deltas and events. Memory is
 * bounded: a failed name is remembered for a minute, and at most `FAILED_KEPT_MAX` are.
 */
import { unreachable } from "../../base/assert.ts";
import { EVENT_KINDS, type PoolEvent } from "../../view/pool/event.ts";
import { PoolMirror, type PoolUpdate } from "../../view/pool/poolMirror.ts";
import { numberText, type Labels, type Sample } from "./exposition.ts";

/** The upper bounds of the round-trip buckets, seconds: from within one rack up to a probe's timeout. */
const RTT_BOUNDS_S = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1];
/** A member that is back this soon after it failed has flapped, ms. Source: serf config.go, FlapTimeout. */
const FLAP_MS = 60_000;
const FAILED_KEPT_MAX = 20_000;

/** Numbers that only grow while the meter lives. */
export interface PoolCounters {
  readonly events: ReadonlyMap<PoolEvent["kind"], number>;
  readonly flaps: number;
  readonly rtt: Histogram;
}

/** Only the counters. `MeteredPool` keeps the view too. */
export class PoolMeter implements PoolCounters {
  readonly events = new Map<PoolEvent["kind"], number>(EVENT_KINDS.map((kind) => [kind, 0]));
  flaps = 0;
  readonly rtt = new Histogram(RTT_BOUNDS_S);
  private readonly failedAtMs = new Map<string, number>();
  /** The last round trip of each row, ms. A different value means a new answer. */
  private readonly rttMs: number[] = [];

  handle(update: PoolUpdate): void {
    switch (update.kind) {
      case "view": {
        const { count, columns } = update.view;
        for (let id = 0; id < count; id += 1) this.countRtt(id, columns.rttMs[id]);
        return;
      }
      case "delta": {
        const { ids, columns } = update.delta.rows;
        for (let row = 0; row < ids.length; row += 1) this.countRtt(ids[row] ?? 0, columns.rttMs[row]);
        return;
      }
      case "events":
        for (const event of update.events) this.countEvent(event);
        return;
      default:
        return unreachable(update);
    }
  }

  private countRtt(id: number, rttMs = NaN): void {
    if (Number.isNaN(rttMs) || this.rttMs[id] === rttMs) return;
    this.rttMs[id] = rttMs;
    this.rtt.observe(rttMs / 1_000);
  }

  private countEvent({ kind, member, atMs }: PoolEvent): void {
    this.events.set(kind, (this.events.get(kind) ?? 0) + 1);
    if (kind === "memberFailed") {
      this.forgetFailed(atMs);
      this.failedAtMs.set(member, atMs);
    } else if (kind === "memberJoined") {
      const failedAtMs = this.failedAtMs.get(member);
      if (failedAtMs !== undefined && atMs - failedAtMs < FLAP_MS) this.flaps += 1;
      this.failedAtMs.delete(member);
    }
  }

  /** Forgets failures that are too old to make a flap. Names are in the order in which they failed. */
  private forgetFailed(nowMs: number): void {
    for (const [member, atMs] of this.failedAtMs) {
      if (nowMs - atMs < FLAP_MS && this.failedAtMs.size < FAILED_KEPT_MAX) return;
      this.failedAtMs.delete(member);
    }
  }
}

/** Counts how many observations were at or below each bound. */
class Histogram {
  /** Observations per bucket, not cumulative. The last bucket has no upper bound. */
  private readonly counts: number[];
  private sum = 0;

  /** `bounds` are in ascending order; +Inf is added. */
  constructor(private readonly bounds: readonly number[]) {
    this.counts = new Array<number>(bounds.length + 1).fill(0);
  }

  observe(value: number): void {
    const bucket = this.bounds.findIndex((bound) => value <= bound);
    const at = bucket === -1 ? this.bounds.length : bucket;
    this.counts[at] = (this.counts[at] ?? 0) + 1;
    this.sum += value;
  }

  /** Buckets are cumulative. Source: OpenMetrics 1.0.0, "Histogram". */
  samples(labels: Labels): Sample[] {
    let count = 0;
    const buckets = [...this.bounds, Infinity].map((bound, at) => {
      count += this.counts[at] ?? 0;
      return { suffix: "_bucket", labels: { ...labels, le: leText(bound) }, value: count };
    });
    return [
      ...buckets,
      { suffix: "_count", labels, value: count },
      { suffix: "_sum", labels, value: this.sum },
    ];
  }
}

/** Bounds are floats, so that `1` is written `1.0`: readers compare them as text. */
function leText(bound: number): string {
  return Number.isInteger(bound) ? `${bound}.0` : numberText(bound);
}

/** A watched pool with its counters. */
export class MeteredPool extends PoolMirror {
  readonly counters = new PoolMeter();

  override handle(update: PoolUpdate): PoolUpdate | undefined {
    this.counters.handle(update);
    return super.handle(update);
  }
}
