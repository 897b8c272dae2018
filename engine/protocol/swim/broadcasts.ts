/**
 * The gossip queue: sends each message a limited number of times. The least-sent messages go first; among
 * these the longest, then the newest. A new message about a member replaces the older one.
 *
 * The order is a sorted array of numbers, one for each message, so that filling a packet follows no pointer:
 *
 *     rank = times sent · 2⁴⁰ + (0xffff − length) · 2²⁴ + (0xffffff − slot)
 *
 * Source: SWIM §4.1; memberlist queue.go, TransmitLimitedQueue.
 */
import { retransmitLimit } from "./config.ts";

const SLOTS = 2 ** 24;
/** Longer messages count as this long: they fit into no packet either. */
const LENGTH_MAX = 0xffff;
const ONE_TRANSMIT = 2 ** 40;
/** A higher rank would lose its last digits. */
const TRANSMITS_MAX = 2 ** 12;
/** Up to this many empty slots are not worth compacting. */
const EMPTY_SLOTS_MIN = 64;

/** Ranks of the messages of one packet, while it is filled. */
const sentRanks: number[] = [];

export class TransmitLimitedQueue<Message extends { readonly length: number }> {
  private readonly ranks: number[] = [];
  /** By slot, which is the order of arrival; undefined for those that are gone. */
  private messages: (Message | undefined)[] = [];
  /** Each subject's slot. Both maps are made on demand: most queues are empty most of the time. */
  private bySubject: Map<string, number> | undefined;
  private onFinished: Map<number, () => void> | undefined;

  /** `pool.size` is the n from which the limit is computed. */
  constructor(
    private readonly retransmitMult: number,
    private readonly pool: { readonly size: number },
  ) {}

  get length(): number {
    return this.ranks.length;
  }

  /**
   * Queues a message; it replaces an older one about the same subject, unless that is "". Calls
   * `onFinished` when the message has been sent its full number of times, or was replaced or dropped.
   */
  queue(subject: string, message: Message, onFinished?: () => void): void {
    const { ranks } = this;

    this.drop(subject);

    // Slots aren't reused, so a queue that never runs empty would grow forever.
    if (this.messages.length > 2 * ranks.length + EMPTY_SLOTS_MIN) this.compact();
    const slot = this.messages.push(message) - 1;
    if (subject !== "") (this.bySubject ??= new Map()).set(subject, slot);
    if (onFinished !== undefined) (this.onFinished ??= new Map()).set(slot, onFinished);

    const rank = Math.max(0, LENGTH_MAX - message.length) * SLOTS + (SLOTS - 1 - slot);
    let at = ranks.push(rank) - 1;
    for (; at > 0 && (ranks[at - 1] ?? 0) > rank; at -= 1) ranks[at] = ranks[at - 1] ?? 0;
    ranks[at] = rank;
  }

  /** Drops the message about a subject, if there is one. */
  drop(subject: string): void {
    // A subject keeps its slot number after its message is gone.
    const old = this.bySubject?.get(subject);
    if (old !== undefined && this.messages[old] !== undefined) this.remove(old);
  }

  /**
   * Takes the messages for one packet. Each costs its length plus `overheadBytes`, all together at most
   * `limitBytes`. Goes through the queue in its order and takes every message that still fits.
   */
  getBroadcasts(overheadBytes: number, limitBytes: number): Message[] {
    const { ranks } = this;
    const taken: Message[] = [];
    let freeBytes = limitBytes;
    let kept = 0;
    for (let at = 0; at < ranks.length; at += 1) {
      const rank = ranks[at] ?? 0;
      const bytes = lengthOf(rank) + overheadBytes;
      const message = bytes <= freeBytes ? this.messages[slotOf(rank)] : undefined;
      if (message === undefined) ranks[kept++] = rank;
      else {
        freeBytes -= bytes;
        sentRanks[taken.length] = rank + ONE_TRANSMIT;
        taken.push(message);
      }
    }
    if (taken.length > 0) this.requeue(kept, taken.length);
    return taken;
  }

  /** Drops messages, the most often sent first, until `retainMax` are left. */
  prune(retainMax: number): void {
    for (const rank of this.ranks.splice(retainMax)) this.finish(slotOf(rank));
  }

  /**
   * Merges the messages that were just sent into the first `kept` ranks, unless they have reached the limit.
   */
  private requeue(kept: number, sent: number): void {
    const { ranks } = this;
    const limit = Math.min(TRANSMITS_MAX, retransmitLimit(this.retransmitMult, this.pool.size));
    let staying = sent;
    while (staying > 0 && (sentRanks[staying - 1] ?? 0) >= limit * ONE_TRANSMIT) staying -= 1;

    // Both lists are sorted. Merging from the end needs no second array.
    for (let old = kept - 1, fresh = staying - 1; fresh >= 0;) {
      const rank = sentRanks[fresh] ?? 0;
      const to = old + fresh + 1;
      if (old >= 0 && (ranks[old] ?? 0) > rank) {
        ranks[to] = ranks[old] ?? 0;
        old -= 1;
      } else {
        ranks[to] = rank;
        fresh -= 1;
      }
    }

    if (staying === sent) return;
    for (let done = staying; done < sent; done += 1) ranks.pop();
    for (const rank of sentRanks.slice(staying, sent)) this.finish(slotOf(rank));
    if (ranks.length === 0) {
      this.messages = [];
      this.bySubject = undefined;
      this.onFinished = undefined;
    }
  }

  private remove(slot: number): void {
    const { ranks } = this;
    let at = 0;
    while (slotOf(ranks[at] ?? 0) !== slot) at += 1;
    for (; at + 1 < ranks.length; at += 1) ranks[at] = ranks[at + 1] ?? 0;
    ranks.pop();
    this.finish(slot);
  }

  private finish(slot: number): void {
    this.messages[slot] = undefined;
    this.onFinished?.get(slot)?.();
  }

  /** Moves the messages to the first slots, in the same order. */
  private compact(): void {
    const { ranks, messages, bySubject, onFinished } = this;
    let count = 0;
    const slots = messages.map((message) => (message === undefined ? -1 : count++));
    const moved = (slot: number): number => slots[slot] ?? -1;
    ranks.forEach((rank, at) => (ranks[at] = rank + slotOf(rank) - moved(slotOf(rank))));
    messages.forEach((message, slot) => {
      if (message !== undefined) messages[moved(slot)] = message;
    });
    while (messages.length > count) messages.pop();
    bySubject?.forEach((slot, subject) =>
      moved(slot) < 0 ? bySubject.delete(subject) : bySubject.set(subject, moved(slot)),
    );
    if (onFinished === undefined) return;
    this.onFinished = new Map([...onFinished].map(([slot, callback]) => [moved(slot), callback]));
  }
}

function slotOf(rank: number): number {
  return ~rank & (SLOTS - 1);
}

function lengthOf(rank: number): number {
  return ~(rank / SLOTS) & LENGTH_MAX;
}
