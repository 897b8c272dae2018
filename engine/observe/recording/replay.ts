/** A recording as a `PoolSource`. It yields its updates in order, as fast as the caller advances it. */
import type { PoolSource } from "../client/poolSource.ts";
import { ViewFold, type ViewDelta } from "../../view/delta.ts";
import type { PoolEvent } from "../../view/event.ts";

import type { PoolView } from "../../view/view.ts";
import { timeOf, type RecordedUpdate } from "./updateSink.ts";

export class Replay implements PoolSource {
  private readonly rest: Iterator<RecordedUpdate>;
  private next: RecordedUpdate | undefined;
  private fold: ViewFold;
  private events: PoolEvent[] = [];
  private deltas: ViewDelta[] = [];
  private listener: () => void = () => undefined;

  /**
   * `rest` follows the first view and is read only as it is needed: a recording may be larger than memory.
   */
  constructor(first: PoolView, rest: Iterable<RecordedUpdate>) {
    this.fold = new ViewFold(first);
    this.rest = rest[Symbol.iterator]();
    this.next = this.following();
  }

  /** Time of the next entry, ms since 1970; undefined at the end. */
  get nextMs(): number | undefined {
    return this.next === undefined ? undefined : timeOf(this.next);
  }

  /** Moves on to `atMs`. */
  moveTo(atMs: number): void {
    const before = this.next;
    while (this.next !== undefined && (timeOf(this.next) ?? 0) <= atMs) {
      this.take(this.next);
      this.next = this.following();
    }
    if (this.next !== before) this.listener();
  }

  snapshot(): PoolView {
    this.deltas = [];
    return this.fold.view();
  }

  /** The next delta; call again until there is none. */
  takeDelta(): ViewDelta | undefined {
    return this.deltas.shift();
  }

  takeEvents(): readonly PoolEvent[] {
    const taken = this.events;
    this.events = [];
    return taken;
  }

  onChange(listener: () => void): void {
    this.listener = listener;
  }

  detach(): Promise<void> {
    this.listener = () => undefined;
    return Promise.resolve();
  }

  /** The next entry that has a time; an empty list of events has none. */
  private following(): RecordedUpdate | undefined {
    for (let step = this.rest.next(); step.done !== true; step = this.rest.next())
      if (timeOf(step.value) !== undefined) return step.value;
    return undefined;
  }

  private take(entry: RecordedUpdate): void {
    if (entry.kind === "events") {
      this.events.push(...entry.events);
    } else if (entry.kind === "delta") {
      this.fold.apply(entry.delta);
      this.deltas.push(entry.delta);
    } else {
      // A gap in the recording: whoever reads deltas must take a new snapshot.
      this.fold = new ViewFold(entry.view);
      this.deltas = [];
    }
  }
}
