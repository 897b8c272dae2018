/**
 * Clocks and randomness for live pools: a monotonic clock for measuring, wall-clock time, and random numbers.
 */
import { randomInt } from "node:crypto";
import type { Random } from "../base/random.ts";
import type { Instant } from "../base/time.ts";

/** ms on the process's monotonic clock; on Linux it stands still while the machine sleeps. */
export function now(): Instant {
  return performance.now();
}

/**
 * A timeout that counts only the time in which this process got to run. One that was stopped or starved has read no
 * answer, and mustn't blame the other side. Returns the function that cancels it.
 */
export function afterRunningFor(ms: number, expire: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const wait = (leftMs: number): void => {
    timer = setTimeout(
      () => (leftMs > STEP_MS ? wait(leftMs - STEP_MS) : expire()),
      Math.min(leftMs, STEP_MS),
    );
  };
  wait(ms);
  return () => clearTimeout(timer);
}

const STEP_MS = 1_000;

export interface SystemClock {
  /** For pauses. It never goes back. */
  now(): Instant;
  /** For dates that others read, ms since 1970. It follows the system's time both ways. */
  dateMs(): number;
}

export const systemClock: SystemClock = { now, dateMs: () => Date.now() };

/** A smaller difference, ms, is drift: correcting it would only make times jitter. */
const CORRECTION_MS_MIN = 500;
/** While the clock is ahead, it loses this share of the time that passes. */
const SLOWING = 0.1;

/**
 * Wall-clock time that advances with a monotonic clock. It follows the system's time when that jumps ahead,
 * such as after a sleep. It never goes back, because events are ordered and waits are measured by these times. Once the
 * system's time was set back, it runs slower until they agree again, as a time daemon would.
 */
export class WallClock {
  private epochMs: number;
  private lastCounted: number;

  constructor(
    private readonly counted: () => number,
    private readonly calendar: () => number,
  ) {
    this.lastCounted = counted();
    this.epochMs = calendar() - this.lastCounted;
  }

  /** ms since 1970. */
  get ms(): number {
    const counted = this.counted();
    const aheadMs = this.epochMs + counted - this.calendar();
    if (Math.abs(aheadMs) >= CORRECTION_MS_MIN)
      this.epochMs -= Math.min(aheadMs, SLOWING * (counted - this.lastCounted));
    this.lastCounted = counted;
    return this.epochMs + counted;
  }
}

const wallClock = new WallClock(now, Date.now);

/** ms since 1970. */
export function wallMs(): number {
  return wallClock.ms;
}

/** Add this to a recent `now()` to get ms since 1970. */
export function epochMs(): number {
  return wallMs() - now();
}

// Random numbers for live pools, from the system's entropy.

export const systemRandom: Random = {
  float: () => randomInt(0x1_0000_0000) / 0x1_0000_0000,
  below: (bound) => randomInt(bound),
  uint32: () => randomInt(0x1_0000_0000),
};
