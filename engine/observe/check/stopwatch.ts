import type { Instant } from "../../base/time.ts";

const TICK_MS = 100;

/**
 * Measures how long members take to answer. It stands still while this thread is busy with other work, such as another
 * cluster's list: an answer that waits in our own socket isn't late. It notices that by a tick that comes too late.
 */
export class Stopwatch {
  /** The time that has counted so far. */
  ms = 0;
  private readAt: Instant | undefined;

  /** While a request is open, `advance` must be called by then. */
  get tickAt(): Instant {
    return (this.readAt ?? 0) + TICK_MS;
  }

  advance(now: Instant): void {
    // A timer is always a little late.
    this.ms += Math.min(now - (this.readAt ?? now), 1.5 * TICK_MS);
    this.readAt = now;
  }
}
