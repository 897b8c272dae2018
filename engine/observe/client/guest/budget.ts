/**
 * Rate limits for a guest. Each UDP ping uses up one of the peer's retransmits, and each push/pull makes the
 * peer encode its whole state. `extension/docs/limits.md` promises these limits to users.
 */
import { NEVER, type Instant } from "../../../base/time.ts";

/**
 * Minimum intervals between requests, ms. Source: the pool's probe interval; memberlist state.go,
 * pushPullScale.
 */
export interface GuestBudget {
  /** Between two pings to the pool, and between two requests to the same member. */
  readonly pingIntervalMs: number;
  /** Between two push/pulls with the pool, before this is scaled with its size. */
  readonly readIntervalMs: number;
  /** Between two turns of the same member. */
  readonly memberReadIntervalMs: number;
  /** Whether a hint of a suspicion adds reads between the turns. */
  readonly hasExtraReads: boolean;
}

export const READ_INTERVAL_MS_DEFAULT = 5_000;
const READ_INTERVAL_MS_MIN = 1_000;
const MEMBER_READ_INTERVAL_MS_MIN = 5_000;
export const PING_INTERVAL_MS_MIN = 1_000;
/** The sizes of a ping and of an empty push/pull on the wire. */
const PING_BYTES = 100;
const READ_BYTES = 80;
const SCALE_THRESHOLD = 64;
/** Above this many members, pauses grow with the answers, so that the bytes per second stay constant. */
const LARGE_POOL = 10_000;

/**
 * The budget for the user's read interval, raised to the minimum intervals. Extra reads are off if the interval is
 * longer than the default (the user wants little traffic), and through a tunnel (each read may cost a login).
 */
export function guestBudget(readIntervalMs: number, isTunneled = false): GuestBudget {
  return {
    pingIntervalMs: PING_INTERVAL_MS_MIN,
    readIntervalMs: Math.max(READ_INTERVAL_MS_MIN, readIntervalMs),
    memberReadIntervalMs: Math.max(MEMBER_READ_INTERVAL_MS_MIN, readIntervalMs),
    hasExtraReads: readIntervalMs <= READ_INTERVAL_MS_DEFAULT && !isTunneled,
  };
}

/**
 * Factor by which push/pulls become rarer in larger pools: 1 up to 64 members, then one more with each
 * doubling.
 */
export function readScale(members: number): number {
  if (members <= SCALE_THRESHOLD) return 1;
  const doublings = Math.ceil(Math.log2(Math.min(members, LARGE_POOL) / SCALE_THRESHOLD));
  return (doublings + 1) * bulkScale(members);
}

/** Factor for all pauses between push/pulls, even shortened ones: 1 up to `LARGE_POOL`, then proportional. */
export function bulkScale(members: number): number {
  return Math.max(1, members / LARGE_POOL);
}

/** At the default interval, this many attempts outlast the time that a silent source has before it pages. */
const QUICK_RETRIES = 6;
export const BACKOFF_MS_MAX = 60_000;

/**
 * The pause after a source has failed so often in a row, ms. At first it is short, whatever the pool's size and the
 * user's interval. Otherwise our own pause would pass for the source's silence.
 */
export function retryPauseMs(intervalMs: number, failures: number): number {
  if (failures <= QUICK_RETRIES) return Math.min(intervalMs, READ_INTERVAL_MS_DEFAULT);
  return Math.min(intervalMs * 2 ** (failures - QUICK_RETRIES), Math.max(BACKOFF_MS_MAX, intervalMs));
}

const EXTRA_READ_MS = 500;
/** Limits on the answers to extra reads: bytes per burst, and peak and average bytes per ms. */
const EXTRA_BYTES = { burst: 1_000_000, peak: 100, average: 10 } as const;

/** Limits extra reads by the size of their answers, so that they thin out in large pools and long troubles. */
export class ExtraReadAllowance {
  /** When the allowance will be full again. It refills at the average rate. */
  private paidAt: Instant = -Infinity;

  /** The earliest time for a read of size `bytes`, given that the previous read was at `lastAt`. */
  nextAt(lastAt: Instant, bytes: number): Instant {
    if (bytes > EXTRA_BYTES.burst) return NEVER;
    const affordableAt = this.paidAt - (EXTRA_BYTES.burst - bytes) / EXTRA_BYTES.average;
    return Math.max(affordableAt, lastAt + Math.max(EXTRA_READ_MS, bytes / EXTRA_BYTES.peak));
  }

  /** A negative amount gives bytes back. */
  spend(now: Instant, bytes: number): void {
    this.paidAt = Math.max(this.paidAt, now) + bytes / EXTRA_BYTES.average;
  }
}

/** The most that the guest sends per second, which users see before they attach. A ring is not pinged. */
export function budgetRates(
  budget: GuestBudget,
  isRing = false,
): { packetsPerSecond: number; bytesPerSecond: number } {
  const pings = isRing ? 0 : 1_000 / budget.pingIntervalMs;
  const reads = 1_000 / budget.readIntervalMs + (budget.hasExtraReads ? 1_000 / EXTRA_READ_MS : 0);
  return {
    packetsPerSecond: pings + reads,
    bytesPerSecond: Math.ceil(PING_BYTES * pings + READ_BYTES * reads),
  };
}

/** Decoding a packet of 1.7 kB can take 2 ms, so a flood would block the thread. */
const OPENED_PER_SECOND_MAX = 100;

/** Limits how many packets are opened per second. In a flood, the rest is dropped unread. */
export class ReadingAllowance {
  private since: Instant = -Infinity;
  private opened = 0;

  take(now: Instant): boolean {
    if (now >= this.since + 1_000) {
      this.since = now;
      this.opened = 0;
    }
    this.opened += 1;
    return this.opened <= OPENED_PER_SECOND_MAX;
  }

  /** The last packet was an answer that we had asked for, so it is no part of a flood. */
  giveBack(): void {
    this.opened -= 1;
  }
}

/** Enforces the minimum interval between two requests to the same member, including the user's probes. */
export class MemberPaces {
  private readonly askedAt = new Map<string, Instant>();

  constructor(readonly intervalMs: number) {}

  /** The earliest moment at which the member at `text` (`ip:port`) may be asked. */
  freeAt(text: string): Instant {
    return (this.askedAt.get(text) ?? -Infinity) + this.intervalMs;
  }

  take(text: string, now: Instant): boolean {
    if (now < this.freeAt(text)) return false;
    // Re-inserting keeps the map ordered by time, so that expired entries come first.
    this.askedAt.delete(text);
    this.askedAt.set(text, now);
    for (const [oldest, at] of this.askedAt) {
      if (now < at + this.intervalMs) break;
      this.askedAt.delete(oldest);
    }
    return true;
  }
}
