/**
 * Lamport's logical clock: orders the messages of members without comparing their clocks. A pool has three of
 * them, for intents, user events and queries; they never carry a value into another pool. Source: Lamport
 * 1978; serf lamport.go.
 */

/**
 * A count of messages, never of time. Upstream has 64 bits. We keep what a double holds exactly, and refuse
 * larger values when decoding: no pool counts to 2^53, so such a value is damage or an attack, and would
 * spread to all members.
 */
export type LamportTime = number;

export class LamportClock {
  /** Starts at 1, so that an intent of time 0 is older than any other. Source: serf.go, Create. */
  private current: LamportTime = 1;

  /** The time that the next message of ours carries. */
  get time(): LamportTime {
    return this.current;
  }

  /** The time for a message that is sent now; the clock then ticks. */
  tick(): LamportTime {
    const time = this.current;
    this.current = Math.min(Number.MAX_SAFE_INTEGER, time + 1);
    return time;
  }

  /** Moves ahead of a time that another member used. */
  witness(received: LamportTime): void {
    if (received >= this.current) this.current = Math.min(Number.MAX_SAFE_INTEGER, received + 1);
  }
}

/** Slots of the ring. Source: serf config.go. */
export const RING_SLOTS = 512;
/**
 * The most items of one Lamport time. Differs from serf, which has no limit: further items count as repeats.
 */
export const SLOT_ITEMS_MAX = 512;

export type RingVerdict = "new" | "heardBefore" | "beforeMinimum" | "tooOld";

export interface RingSlot<T> {
  readonly time: LamportTime;
  readonly items: readonly T[];
}

/**
 * Remembers recent user events or queries by Lamport time, in a ring of slots (slot = time mod size). It
 * tells whether an item is new, a repeat, or too old to decide. Source: serf serf.go, handleUserEvent and
 * handleQuery; config.go, EventBuffer and QueryBuffer.
 */
export class LamportRing<T> {
  private readonly slots: ({ time: LamportTime; items: T[] } | undefined)[] = [];
  /** Older items are never new: they are from before our snapshot, or from before we joined. */
  minimumTime: LamportTime = 0;

  constructor(private readonly isSame: (a: T, b: T) => boolean) {}

  /** Adds an item; `clock` is the clock after it witnessed `time`. */
  accept(clock: LamportTime, time: LamportTime, item: T): RingVerdict {
    if (time < this.minimumTime) return "beforeMinimum";
    if (clock > RING_SLOTS && time < clock - RING_SLOTS) return "tooOld";
    const index = time % RING_SLOTS;
    const slot = this.slots[index];
    if (slot?.time !== time) {
      this.slots[index] = { time, items: [item] };
      return "new";
    }
    const isRepeat = slot.items.length >= SLOT_ITEMS_MAX || slot.items.some((old) => this.isSame(old, item));
    if (isRepeat) return "heardBefore";
    slot.items.push(item);
    return "new";
  }

  /** The slots that are filled, in the ring's order. */
  filled(): RingSlot<T>[] {
    return this.slots.filter((slot) => slot !== undefined);
  }
}
