/**
 * A guest may cost a pool no more than one more member would. Each UDP ping uses up one of the peer's
 * retransmits; each push/pull makes the peer encode its whole state.
 */
import type { Instant } from "../../base/time.ts";

/** Least times between questions, ms. Source: the pool's own probe interval; memberlist state.go, pushPullScale. */
export interface GuestBudget {
  /** Between two pings to the pool, and between two questions to the same member. */
  readonly pingIntervalMs: number;
  /** Between two push/pulls with the pool, before this is scaled with its size. */
  readonly readIntervalMs: number;
  /** Between two push/pulls with the same member. */
  readonly memberReadIntervalMs: number;
}

const READ_INTERVAL_MS_MIN = 1_000;
const MEMBER_READ_INTERVAL_MS_MIN = 5_000;
export const PING_INTERVAL_MS_MIN = 1_000;
/** What a ping and an empty push/pull take on the wire. */
const PING_BYTES = 100;
const READ_BYTES = 80;
const SCALE_THRESHOLD = 64;
/** No pool gives more bytes a second than one of this size. */
const LARGE_POOL = 10_000;

/** The budget for the interval that the user chose, but never faster than the least intervals. */
export function guestBudget(readIntervalMs: number): GuestBudget {
  return {
    pingIntervalMs: PING_INTERVAL_MS_MIN,
    readIntervalMs: Math.max(READ_INTERVAL_MS_MIN, readIntervalMs),
    memberReadIntervalMs: Math.max(MEMBER_READ_INTERVAL_MS_MIN, readIntervalMs),
  };
}

/** Factor by which push/pulls become rarer in larger pools: 1 up to 64 members, then one more with each doubling. */
export function readScale(members: number): number {
  if (members <= SCALE_THRESHOLD) return 1;
  const doublings = Math.ceil(Math.log2(Math.min(members, LARGE_POOL) / SCALE_THRESHOLD));
  return (doublings + 1) * bulkScale(members);
}

/** Factor for every pause between push/pulls, the shortened ones too: 1 up to `LARGE_POOL`, then as the answers grow. */
export function bulkScale(members: number): number {
  return Math.max(1, members / LARGE_POOL);
}

/** The most that the guest sends per second, which users see before they attach. A ring is not pinged. */
export function budgetRates(
  budget: GuestBudget,
  isRing = false,
): { packetsPerSecond: number; bytesPerSecond: number } {
  const pings = isRing ? 0 : 1_000 / budget.pingIntervalMs;
  const reads = 1_000 / budget.readIntervalMs;
  return {
    packetsPerSecond: pings + reads,
    bytesPerSecond: Math.ceil(PING_BYTES * pings + READ_BYTES * reads),
  };
}

/** Many times more than our questions bring back. Unpacking a packet of 1.7 kB can take 2 ms: a flood would block us. */
const OPENED_PER_SECOND_MAX = 100;

/** Limits how many packets are opened per second. In a flood, the rest is dropped unread. */
export class ReadingAllowance {
  private since: Instant = -Infinity;
  private opened = 0;

  take(now: Instant): boolean {
    if (now >= this.since + 1_000) [this.since, this.opened] = [now, 0];
    this.opened += 1;
    return this.opened <= OPENED_PER_SECOND_MAX;
  }
}

/** Keeps the least time between two questions to the same member, whether the guest or the user asks. */
export class MemberPaces {
  private readonly askedAt = new Map<string, Instant>();

  constructor(readonly intervalMs: number) {}

  /** The earliest moment at which the member at `text` (`ip:port`) may be asked. */
  freeAt(text: string): Instant {
    return (this.askedAt.get(text) ?? -Infinity) + this.intervalMs;
  }

  take(text: string, now: Instant): boolean {
    if (now < this.freeAt(text)) return false;
    // Inserted anew, so that the oldest entries come first and can be forgotten.
    this.askedAt.delete(text);
    this.askedAt.set(text, now);
    for (const [oldest, at] of this.askedAt) {
      if (now < at + this.intervalMs) break;
      this.askedAt.delete(oldest);
    }
    return true;
  }
}
