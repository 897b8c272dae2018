/**
 * The recent history of a pool, within a memory limit: periodic full views, the deltas between them, and the
 * events. At the limit, the oldest segment is dropped.
 */
import { assert } from "../../base/assert.ts";
import { allocateColumns } from "../../view/pool/columns.ts";
import { ViewFold, type ViewDelta, type WholeParts } from "../../view/pool/delta.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { timeOf, type UpdateSink, type RecordedUpdate } from "./updateSink.ts";

/** A whole view and the deltas that follow it. */
interface Segment {
  readonly view: PoolView;
  readonly deltas: ViewDelta[];
  readonly viewBytes: number;
  bytes: number;
}

/** The share of the memory limit that events may take. */
const EVENTS_SHARE = 1 / 8;
/** A segment ends at twice the size of its view. A smaller view counts as this many bytes. */
const SEGMENT_BYTES_MIN = 65_536;
const SEGMENT_DELTAS_MAX = 2_000;

export class PoolHistory implements UpdateSink {
  private readonly segments: Segment[] = [];
  private fold: ViewFold | undefined;
  private kept: PoolEvent[] = [];
  private readonly meter = new SizeMeter();
  private bytes = 0;
  private firstMs: number | undefined;

  constructor(private readonly bytesMax: number) {
    assert(bytesMax > 0, "a history has room");
  }

  handle(entry: RecordedUpdate): void {
    switch (entry.kind) {
      case "view":
        return this.begin(entry.view);
      case "delta":
        return this.follow(entry.delta);
      case "events":
        return this.keep(entry.events);
    }
  }

  /** First and last moment that can be shown, ms since 1970. */
  get span(): { readonly fromMs: number; readonly toMs: number } | undefined {
    const [first] = this.segments;
    const last = this.segments.at(-1);
    if (first === undefined || last === undefined) return undefined;
    return { fromMs: first.view.atMs, toMs: last.deltas.at(-1)?.atMs ?? last.view.atMs };
  }

  /** Whether older moments were dropped. */
  get isTruncated(): boolean {
    return this.firstMs !== this.segments[0]?.view.atMs;
  }

  /** Events after the first view, oldest first. */
  get events(): readonly PoolEvent[] {
    return this.kept;
  }

  /** The view as it was at `atMs`, or the first one if that is later. */
  viewAt(atMs: number): PoolView | undefined {
    let segment = this.segments[0];
    for (const later of this.segments) if (later.view.atMs <= atMs) segment = later;
    if (segment === undefined) return undefined;
    const fold = new ViewFold(segment.view);
    for (const delta of segment.deltas) {
      if (delta.atMs > atMs) break;
      fold.apply(delta);
    }
    return fold.view();
  }

  /** Everything that is kept, in the order of a recording. */
  entries(): RecordedUpdate[] {
    const fromMs = this.span?.fromMs ?? Infinity;
    const changes = this.segments.flatMap(({ view, deltas }): RecordedUpdate[] => [
      { kind: "view", view },
      ...deltas.map((delta) => ({ kind: "delta", delta }) as const),
    ]);
    const events = this.kept
      .filter(({ atMs }) => atMs > fromMs)
      .map((event): RecordedUpdate => ({ kind: "events", events: [event] }));
    return [...changes, ...events].sort((a, b) => (timeOf(a) ?? 0) - (timeOf(b) ?? 0));
  }

  private begin(view: PoolView): void {
    this.firstMs ??= view.atMs;
    this.fold = new ViewFold(view);
    const bytes = this.meter.view(view);
    this.segments.push({ view, deltas: [], viewBytes: bytes, bytes });
    this.bytes += bytes;
    this.makeRoom();
  }

  private follow(delta: ViewDelta): void {
    const segment = this.segments.at(-1);
    if (segment === undefined || this.fold === undefined) return;
    this.fold.apply(delta);
    const bytes = this.meter.delta(delta);
    segment.deltas.push(delta);
    segment.bytes += bytes;
    this.bytes += bytes;
    const isFull = segment.bytes > 2 * Math.max(SEGMENT_BYTES_MIN, segment.viewBytes);
    if (isFull || segment.deltas.length >= SEGMENT_DELTAS_MAX) this.begin(this.fold.view());
    else this.makeRoom();
  }

  /** Events that came with the first view are dropped, because they only describe the initial state. */
  private keep(events: readonly PoolEvent[]): void {
    const firstMs = this.firstMs ?? Infinity;
    for (const event of events) if (event.atMs > firstMs) this.kept.push(event);
    const most = Math.max(100, Math.floor((this.bytesMax * EVENTS_SHARE) / EVENT_BYTES));
    if (this.kept.length > 1.25 * most) this.kept = this.kept.slice(-most);
  }

  private makeRoom(): void {
    const room = this.bytesMax * (1 - EVENTS_SHARE);
    while (this.bytes > room && this.segments.length > 1) {
      const gone = this.segments.shift();
      this.bytes -= gone?.bytes ?? 0;
    }
  }
}

// Estimated sizes in memory, bytes. They err on the high side, so that a history stays within its limit.

const ROW_BYTES = Object.values(allocateColumns(1)).reduce((sum, { byteLength }) => sum + byteLength, 0);
const TEXT_BYTES = 24;
const POINTER_BYTES = 8;
const TAG_SET_BYTES = 48;
const COORDINATE_BYTES = 80;
const REPORTER_BYTES = 120;
/** One member's state and incarnation in a reporter's answer. */
const ANSWER_ROW_BYTES = 5;
const ACCUSATION_BYTES = 64;
const FINDING_BYTES = 1_024;
const BASE_BYTES = 400;
/** An event, texts included. */
const EVENT_BYTES = 200;

/**
 * Estimates the memory of views and deltas. They share a reporter's answer until it changes, so each answer
 * is counted only once.
 */
export class SizeMeter {
  private readonly counted = new WeakSet();

  view(view: PoolView): number {
    return (
      BASE_BYTES +
      ROW_BYTES * view.count +
      // Earlier views share the texts themselves.
      POINTER_BYTES * (view.strings.length + view.tagSets.length) +
      COORDINATE_BYTES * view.coordinates.size +
      this.lists(view)
    );
  }

  delta(delta: ViewDelta): number {
    const texts = delta.strings.reduce((sum, text) => sum + TEXT_BYTES + 2 * text.length, 0);
    return (
      BASE_BYTES +
      (ROW_BYTES + 4) * delta.rows.ids.length +
      texts +
      TAG_SET_BYTES * delta.tagSets.length +
      COORDINATE_BYTES * (delta.coordinates?.length ?? 0) +
      this.lists(delta)
    );
  }

  private lists({ accusations = [], findings = [], reporters = [] }: Partial<WholeParts>): number {
    let answers = 0;
    for (const { states } of reporters) {
      answers += REPORTER_BYTES;
      if (this.counted.has(states)) continue;
      this.counted.add(states);
      answers += ANSWER_ROW_BYTES * states.length;
    }
    return ACCUSATION_BYTES * accusations.length + FINDING_BYTES * findings.length + answers;
  }
}
