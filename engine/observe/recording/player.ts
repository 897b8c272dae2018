/**
 * Shows any moment of a recording. It reads on from its current position, or from the nearest checkpoint of
 * the index.
 */
import { assert } from "../../base/assert.ts";
import type { ViewDelta } from "../../view/pool/delta.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import { DENSITY_PARTS, type Playback } from "../../view/requests/playback.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { ClusterFold, partsAt } from "./clusterFold.ts";
import type { LatestEvents, Past } from "./pastEvents.ts";
import type { RecordingReader } from "./reader.ts";
import { MAIN_POOL, timeOf, type RecordingEntry } from "./updateSink.ts";
import type { Checkpoint, LineSource, RecordingIndex } from "./recordingIndex.ts";

/** How a move changed the view. */
export interface Move {
  /** The deltas that continue the previous view; undefined if the caller must take a new view. */
  readonly deltas: readonly ViewDelta[] | undefined;
  /** Events on the way, oldest first. */
  readonly events: readonly PoolEvent[];
  /** The player jumped instead of reading on, so the events until now are in `past`. */
  readonly isJump: boolean;
  /** Whether `otherPools` may have changed. The fields above are about the main pool. */
  readonly hasOtherNews: boolean;
}

export interface PlayedPool {
  readonly view: PoolView;
  /** The events up to the moment that is shown. */
  readonly past: Past;
}

/** With more deltas than this, a new view is cheaper. */
const DELTAS_MAX = 32;
/** Maximum number of events that one move returns; the oldest are left out. */
const EVENTS_MAX = 1_000;

export class Player {
  private fold: ClusterFold;
  private reader: RecordingReader;
  /** Time of the last entry read; the view is from then, even if the clock has gone on. */
  private readMs: number;
  private pending: RecordingEntry | undefined;
  private deltas: ViewDelta[] | undefined = [];
  private events: PoolEvent[] = [];
  private isJump = false;
  private hasOtherNews = false;
  private latest: LatestEvents;
  private readonly density: { all: number[]; trouble: number[] };
  atMs: number;

  /** `index` must have read to the end, and have a view. */
  constructor(
    private readonly lines: LineSource,
    private readonly index: RecordingIndex,
  ) {
    const [first] = index.checkpoints;
    assert(first !== undefined, "a recording that is shown has a view");
    this.fold = new ClusterFold(first.moment);
    this.reader = first.reader.copy();
    this.latest = first.latest.copy();
    lines.moveTo(first.offset);
    this.readMs = this.atMs = first.atMs;
    this.density = index.eventTimes.density(index.fromMs, index.toMs, DENSITY_PARTS);
  }

  get view(): PoolView {
    return this.fold.moment().own;
  }

  /** The events up to the moment that is shown. */
  get past(): Past {
    return this.pastOf(MAIN_POOL);
  }

  get otherPools(): PlayedPool[] {
    return partsAt(this.fold.moment()).map(([pool, view]) => ({ view, past: this.pastOf(pool) }));
  }

  playback(speed: number): Playback {
    const { fromMs, toMs, isRedacted, report, eventTimes } = this.index;
    return {
      fromMs,
      toMs,
      atMs: this.atMs,
      facts: this.fold.facts,
      speed,
      isRedacted,
      report: this.reader.problem ?? report ?? "",
      events: this.latest.events,
      hasEarlier: eventTimes.before(this.atMs) !== undefined,
      hasLater: eventTimes.after(this.atMs) !== undefined,
      density: this.density.all,
      trouble: this.density.trouble,
    };
  }

  /** Moves to the next event (1) or the one before (-1); stays if there is none. */
  step(by: 1 | -1): Move {
    const { eventTimes } = this.index;
    return this.moveTo((by === 1 ? eventTimes.after(this.atMs) : eventTimes.before(this.atMs)) ?? this.atMs);
  }

  moveTo(wantedMs: number): Move {
    const { fromMs, toMs } = this.index;
    const atMs = Math.min(toMs, Math.max(fromMs, wantedMs));
    this.deltas = [];
    this.events = [];
    this.isJump = false;
    this.hasOtherNews = false;
    const nearest = this.index.before(atMs);
    if (nearest !== undefined && (atMs < this.atMs || nearest.offset > this.lines.offset))
      this.begin(nearest);
    this.atMs = atMs;
    this.readOn(atMs);
    const { deltas, isJump, hasOtherNews } = this;
    return { deltas, events: this.events.slice(-EVENTS_MAX), isJump, hasOtherNews };
  }

  private pastOf(pool: number): Past {
    const { past, fromMs } = this.index;
    return past.get(pool)?.until(this.atMs, fromMs) ?? { fromMs, events: [] };
  }

  private begin({ moment, reader, latest, offset, atMs }: Checkpoint): void {
    this.fold = new ClusterFold(moment);
    this.reader = reader.copy();
    this.latest = latest.copy();
    this.lines.moveTo(offset);
    this.readMs = atMs;
    this.pending = undefined;
    this.deltas = undefined;
    this.isJump = true;
  }

  /** Applies all entries up to `atMs`, and keeps the next one in `pending`. */
  private readOn(atMs: number): void {
    for (;;) {
      const entry = this.pending ?? this.nextEntry();
      this.pending = entry;
      if (entry === undefined) return;
      const entryMs = Math.max(this.readMs, timeOf(entry) ?? 0);
      if (entryMs > atMs) return;
      this.pending = undefined;
      this.readMs = entryMs;
      this.take(entry);
    }
  }

  private nextEntry(): RecordingEntry | undefined {
    for (let text = this.lines.next(); text !== undefined; text = this.lines.next()) {
      const entry = this.reader.push(text);
      if (entry !== undefined) return entry;
      if (this.reader.problem !== undefined || this.reader.endReason !== undefined) return undefined;
    }
    return undefined;
  }

  private take(entry: RecordingEntry): void {
    if (entry.kind === "journal") return;
    this.fold.apply(entry);
    if (entry.kind === "events") this.latest.add(this.readMs, entry.events);

    if (entry.kind === "cluster" || (entry.pool ?? MAIN_POOL) !== MAIN_POOL) this.hasOtherNews = true;
    else if (entry.kind === "events") {
      this.events.push(...entry.events);
      if (this.events.length > 2 * EVENTS_MAX) this.events = this.events.slice(-EVENTS_MAX);
    } else if (entry.kind === "delta") {
      this.deltas?.push(entry.delta);
      if ((this.deltas?.length ?? 0) > DELTAS_MAX) this.deltas = undefined;
    } else this.deltas = undefined;
  }
}
