/** Reads a recording from its start, as fast as the caller advances it. */
import { ViewFold } from "../../view/pool/delta.ts";
import type { PoolEvent } from "../../view/pool/event.ts";

import type { PoolView } from "../../view/pool/poolView.ts";
import { timeOf, type RecordedUpdate } from "./updateSink.ts";

export class Replay {
  private readonly rest: Iterator<RecordedUpdate>;
  private next: RecordedUpdate | undefined;
  private fold: ViewFold;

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

  /** Moves on to `atMs`, and returns the events on the way. */
  moveTo(atMs: number): PoolEvent[] {
    const events: PoolEvent[] = [];
    while (this.next !== undefined && (timeOf(this.next) ?? 0) <= atMs) {
      if (this.next.kind === "events") events.push(...this.next.events);
      else if (this.next.kind === "delta") this.fold.apply(this.next.delta);
      else this.fold = new ViewFold(this.next.view);
      this.next = this.following();
    }
    return events;
  }

  snapshot(): PoolView {
    return this.fold.view();
  }

  /** The next entry that has a time; an empty list of events has none. */
  private following(): RecordedUpdate | undefined {
    for (let step = this.rest.next(); step.done !== true; step = this.rest.next())
      if (timeOf(step.value) !== undefined) return step.value;
    return undefined;
  }
}
