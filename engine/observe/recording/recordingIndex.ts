/**
 * Reads a recording once and keeps what is needed to show any moment of it: the times of events, and full
 * views at checkpoints, within a memory limit. The file itself is never held in memory.
 */
import type { JournalLog } from "../../incidents/past/journalLog.ts";
import { ClusterFold, type ClusterMoment } from "./clusterFold.ts";
import { EventTimes, LatestEvents, PastEvents } from "./pastEvents.ts";
import { RecordingReader } from "./reader.ts";
import { RecordedJournal } from "./recordedJournal.ts";
import { SizeMeter } from "./history.ts";
import { isOpening, MAIN_POOL, timeOf, type RecordingEntry } from "./updateSink.ts";

/** A file's lines, with random access. The meaning of offsets is up to the source. */
export interface LineSource {
  /** Where the next line begins. */
  readonly offset: number;
  /** The next line without its end; undefined at the end. */
  next(): string | undefined;
  moveTo(offset: number): void;
}

/** The state after all lines before `offset`. */
export interface Checkpoint {
  readonly atMs: number;
  readonly offset: number;
  readonly moment: ClusterMoment;
  /** Copy these two before reading on with them. */
  readonly reader: RecordingReader;
  readonly latest: LatestEvents;
}

/**
 * The initial distance between checkpoints, in characters. It doubles whenever the memory limit is reached.
 */
const SPACING = 262_144;

export class RecordingIndex {
  readonly eventTimes = new EventTimes();
  /** By the number of the pool. */
  readonly past = new Map<number, PastEvents>();
  readonly checkpoints: Checkpoint[] = [];
  fromMs = 0;
  toMs = 0;
  private readonly journal = new RecordedJournal();
  private readonly reader = new RecordingReader();
  private readonly latest = new LatestEvents();
  private fold: ClusterFold | undefined;
  private isOpening = true;
  private spacing = SPACING;
  private unkept = 0;
  /** Bytes of texts in views since the last checkpoint, which no other checkpoint shares. */
  private freshBytes = 0;
  private readonly bytesOf = new Map<Checkpoint, number>();

  constructor(
    private readonly lines: LineSource,
    /** Limit for the views of all checkpoints, bytes. */
    private readonly bytesMax: number,
  ) {}

  /** Reads up to `count` lines; returns false when nothing is left to read. */
  readSome(count: number): boolean {
    for (let read = 0; read < count; read += 1) {
      const text = this.lines.next();
      if (text === undefined) return false;
      const entry = this.reader.push(text);
      this.unkept += text.length;
      if (entry !== undefined) this.handle(entry);
      if (this.reader.problem !== undefined || this.reader.endReason !== undefined) return false;
    }
    return true;
  }

  /** What is wrong with the file; undefined if nothing is. */
  get report(): string | undefined {
    return this.reader.report;
  }

  get isRedacted(): boolean {
    return this.reader.header?.redacted ?? false;
  }

  /** The journal of all that was read. */
  get log(): JournalLog {
    return this.journal.logOf(this.fromMs, this.toMs, () => {
      const viewsAt = (moment: ClusterMoment | undefined) =>
        moment && new Map([[MAIN_POOL, moment.own], ...moment.others]);
      const first = viewsAt(this.checkpoints[0]?.moment);
      return [...(viewsAt(this.fold?.moment()) ?? [])].map(([pool, last]) => ({
        first: first?.get(pool) ?? last,
        last,
        events: this.past.get(pool)?.events ?? [],
      }));
    });
  }

  /** The last checkpoint that is not after `atMs`. */
  before(atMs: number): Checkpoint | undefined {
    let found = this.checkpoints[0];
    for (const checkpoint of this.checkpoints) if (checkpoint.atMs <= atMs) found = checkpoint;
    return found;
  }

  private handle(entry: RecordingEntry): void {
    if (entry.kind === "journal") this.journal.add(entry.news);
    const isFirst = this.fold === undefined;
    if (entry.kind === "view") {
      this.fold ??= new ClusterFold({ own: entry.view, others: new Map() });
      this.freshBytes += entry.view.strings.reduce((sum, text) => sum + 24 + 2 * text.length, 0);
    }
    if (this.fold === undefined) return;
    this.isOpening &&= (isFirst || isOpening(entry)) && this.fold.facts === undefined;
    this.fold.apply(entry);
    this.toMs = Math.max(this.toMs, timeOf(entry) ?? 0);

    if (this.isOpening) {
      this.fromMs = this.toMs;
      this.checkpoints.length = 0;
      this.bytesOf.clear();
    }
    // Events that came with the first view only describe the initial state.
    if (entry.kind === "events" && this.toMs > this.fromMs) {
      for (const { kind } of entry.events) this.eventTimes.add(this.toMs, kind);
      this.latest.add(this.toMs, entry.events);
      const { pool = MAIN_POOL } = entry;
      const past = this.past.get(pool) ?? new PastEvents();
      past.add(this.toMs, entry.events);
      this.past.set(pool, past);
    }
    if (this.checkpoints.length === 0 || this.unkept > this.spacing) this.keep(this.fold.moment());
  }

  private keep(moment: ClusterMoment): void {
    const checkpoint = {
      atMs: this.toMs,
      offset: this.lines.offset,
      moment,
      reader: this.reader.copy(),
      latest: this.latest.copy(),
    };
    this.checkpoints.push(checkpoint);
    const sizes = [moment.own, ...moment.others.values()].map((view) => new SizeMeter().view(view));
    this.bytesOf.set(
      checkpoint,
      sizes.reduce((sum, bytes) => sum + bytes, this.freshBytes),
    );
    this.unkept = 0;
    this.freshBytes = 0;
    while (this.bytes > this.bytesMax && this.checkpoints.length > 2) this.thin();
  }

  private get bytes(): number {
    let sum = 0;
    for (const bytes of this.bytesOf.values()) sum += bytes;
    return sum;
  }

  /** Removes every other checkpoint, but never the first. */
  private thin(): void {
    const kept = this.checkpoints.filter((_, index) => index % 2 === 0);
    for (const checkpoint of this.checkpoints)
      if (!kept.includes(checkpoint)) this.bytesOf.delete(checkpoint);
    this.checkpoints.splice(0, this.checkpoints.length, ...kept);
    this.spacing *= 2;
  }
}
