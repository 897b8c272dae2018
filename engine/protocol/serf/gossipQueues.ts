/**
 * Messages that Serf spreads, in three queues that fill a packet in this order: intents, queries, user
 * events. No message replaces another. Source: serf delegate.go GetBroadcasts; serf.go checkQueueDepth.
 */
import { TransmitLimitedQueue } from "../swim/broadcasts.ts";

export type GossipQueue = "intents" | "queries" | "events";
const ORDER: readonly GossipQueue[] = ["intents", "queries", "events"];

export class GossipQueues {
  private readonly queues: Readonly<Record<GossipQueue, TransmitLimitedQueue<Uint8Array>>>;

  /** `members` are Serf's, of any status. */
  constructor(retransmitMult: number, members: { readonly size: number }) {
    const queue = (): TransmitLimitedQueue<Uint8Array> => new TransmitLimitedQueue(retransmitMult, members);
    this.queues = { intents: queue(), queries: queue(), events: queue() };
  }

  /** Queues a message; calls `onFinished` when it has been sent its full number of times. */
  queue(which: GossipQueue, message: Uint8Array, onFinished?: () => void): void {
    this.queues[which].queue("", message, onFinished);
  }

  get isEmpty(): boolean {
    const { intents, queries, events } = this.queues;
    return intents.length === 0 && queries.length === 0 && events.length === 0;
  }

  /** Messages for one packet. */
  take(overheadBytes: number, limitBytes: number): Uint8Array[] {
    let usedBytes = 0;
    return ORDER.flatMap((which) => {
      const messages = this.queues[which].getBroadcasts(overheadBytes, limitBytes - usedBytes);
      for (const { length } of messages) usedBytes += length + overheadBytes;
      return messages;
    });
  }

  /** Shortens each queue to `depthMax` messages; the most often sent are dropped first. */
  prune(depthMax: number): void {
    for (const which of ORDER) if (this.queues[which].length > depthMax) this.queues[which].prune(depthMax);
  }
}
