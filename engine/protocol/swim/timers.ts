/**
 * Timers inside a node: the parts that have a deadline of their own, and the steady ticks of their rounds.
 */
import type { Outbox } from "../../base/machine.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { SwimEvent } from "./events.ts";

/** A part of the node with a deadline of its own. */
export interface Sleeper {
  /** When it wants to be called, `NEVER` for not at all. */
  readonly deadline: Instant;
  /** Does what is due and moves the deadline beyond `now`. */
  due(now: Instant, out: Outbox<SwimEvent>): void;
}

/**
 * Ticks every `intervalMs` from its start on, like Go's Ticker: a late caller gets one tick at once, however
 * many it missed, and the rhythm stays. memberlist waits a random part of the interval before it listens to
 * its tickers, but they already run, so the first tick comes one interval after the start in any case.
 * Source: memberlist state.go schedule, triggerFunc.
 */
export class Ticker {
  /** The next tick. */
  next: Instant = NEVER;

  /** `intervalMs` 0 never ticks. */
  constructor(private readonly intervalMs: number) {}

  start(now: Instant): void {
    if (this.intervalMs > 0) this.next = now + this.intervalMs;
  }

  /** Takes the tick that is due and moves on to the first after `now`. */
  take(now: Instant): void {
    const missed = Math.floor((now - this.next) / this.intervalMs);
    this.next += this.intervalMs * (1 + missed);
  }

  /** The first tick at `now` or later; earlier ones that were missed are skipped. */
  nextFrom(now: Instant): Instant {
    if (this.next < now) this.next += this.intervalMs * Math.ceil((now - this.next) / this.intervalMs);
    return this.next;
  }

  /** The first tick later than `now`. */
  nextAfter(now: Instant): Instant {
    if (this.next <= now) this.take(now);
    return this.next;
  }
}
