/** The events of a recording: those up to a moment, the latest ones, and their marks on the time bar. */
import { EVENTS_SHOWN_MAX, type PoolEvent } from "../../view/pool/event.ts";
import { LATEST_MAX } from "../../view/requests/playback.ts";

/** How many of a recording's events are kept when old ones are dropped. */
const KEPT_MAX = 50_000;

/** Events, and the time from which they are complete. */
export interface Past {
  readonly fromMs: number;
  readonly events: readonly PoolEvent[];
}

/** The events up to a moment, for views of the past. Keeps a limited number and drops the oldest. */
export class PastEvents {
  private moments: number[] = [];
  private kept: PoolEvent[] = [];
  /** Time of the last event that was dropped. */
  private goneMs: number | undefined;

  /** `atMs` is when a viewer sees the events; it must not be earlier than in the previous call. */
  add(atMs: number, events: readonly PoolEvent[]): void {
    for (const event of events) {
      this.moments.push(atMs);
      this.kept.push(event);
    }
    if (this.kept.length < 1.25 * KEPT_MAX) return;
    const gone = this.kept.length - KEPT_MAX;
    this.goneMs = this.moments[gone - 1];
    this.moments = this.moments.slice(gone);
    this.kept = this.kept.slice(gone);
  }

  get events(): readonly PoolEvent[] {
    return this.kept;
  }

  /** The newest events up to `atMs`; `fromMs` is where the recording begins. */
  until(atMs: number, fromMs: number): Past {
    const later = this.moments.findIndex((moment) => moment > atMs);
    const end = later < 0 ? this.moments.length : later;
    const begin = Math.max(0, end - EVENTS_SHOWN_MAX);
    const goneMs = begin > 0 ? this.moments[begin - 1] : this.goneMs;
    return { fromMs: Math.min(atMs, goneMs ?? fromMs), events: this.kept.slice(begin, end) };
  }
}

/** The events of the last moment that had any, collected while lines are read. */
export class LatestEvents {
  private atMs = -Infinity;
  private kept: readonly PoolEvent[] = [];

  /** `atMs`: the moment of the recording at which a viewer sees them. */
  add(atMs: number, events: readonly PoolEvent[]): void {
    const before = atMs > this.atMs ? [] : this.kept;
    this.atMs = atMs;
    this.kept = [...before, ...events].slice(-LATEST_MAX);
  }

  get events(): readonly PoolEvent[] {
    return this.kept;
  }

  copy(): LatestEvents {
    const copy = new LatestEvents();
    copy.atMs = this.atMs;
    copy.kept = this.kept;
    return copy;
  }
}

/** Events beyond this many are still shown, but aren't counted or stepped to. */
const EVENT_TIMES_MAX = 1_000_000;
const TROUBLE: ReadonlySet<PoolEvent["kind"]> = new Set(["memberSuspected", "memberFailed", "mixFound"]);

/**
 * When events happened in a recording, and whether they were trouble. Nine bytes each, so that long
 * recordings fit.
 */
export class EventTimes {
  private times = new Float64Array(256);
  private troubles = new Uint8Array(256);
  private count = 0;

  /** Adds an event; `atMs` must not be earlier than the one before. */
  add(atMs: number, kind: PoolEvent["kind"]): void {
    if (this.count >= EVENT_TIMES_MAX) return;
    if (this.count === this.times.length) this.grow();
    this.times[this.count] = atMs;
    this.troubles[this.count] = TROUBLE.has(kind) ? 1 : 0;
    this.count += 1;
  }

  /** The time of the first event after `atMs`. */
  after(atMs: number): number | undefined {
    const at = this.firstAfter(atMs);
    return at < this.count ? this.times[at] : undefined;
  }

  /** The time of the last event before `atMs`. */
  before(atMs: number): number | undefined {
    let at = this.firstAfter(atMs) - 1;
    while (at >= 0 && (this.times[at] ?? 0) >= atMs) at -= 1;
    return at < 0 ? undefined : this.times[at];
  }

  /** Counts events in each of `parts` equal parts of the time from `fromMs` to `toMs`. */
  density(fromMs: number, toMs: number, parts: number): { all: number[]; trouble: number[] } {
    const all = new Array<number>(parts).fill(0);
    const trouble = new Array<number>(parts).fill(0);
    const width = Math.max(1, toMs - fromMs) / parts;
    for (let at = 0; at < this.count; at += 1) {
      const part = Math.max(0, Math.min(parts - 1, Math.floor(((this.times[at] ?? 0) - fromMs) / width)));
      all[part] = (all[part] ?? 0) + 1;
      trouble[part] = (trouble[part] ?? 0) + (this.troubles[at] ?? 0);
    }
    return { all, trouble };
  }

  private firstAfter(atMs: number): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.times[middle] ?? 0) > atMs) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  private grow(): void {
    const times = new Float64Array(2 * this.count);
    times.set(this.times);
    this.times = times;
    const troubles = new Uint8Array(2 * this.count);
    troubles.set(this.troubles);
    this.troubles = troubles;
  }
}
