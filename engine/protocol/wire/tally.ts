/** Counts what a node received and sent: messages by kind, packets and bytes. */
import { MESSAGE_TYPE } from "./messages.ts";

/** Higher type bytes, such as the label's, are not messages and are not counted. */
const TYPES = MESSAGE_TYPE.err + 1;

export class MessageTally {
  /** By type byte. */
  readonly received: number[] = new Array<number>(TYPES).fill(0);
  readonly sent: number[] = new Array<number>(TYPES).fill(0);

  /** `type` is the message's type byte. */
  countReceived(type: number): void {
    if (type < TYPES) this.received[type] = (this.received[type] ?? 0) + 1;
  }

  countSent(type: number): void {
    if (type < TYPES) this.sent[type] = (this.sent[type] ?? 0) + 1;
  }

  /** Adds the counts of another tally. */
  add({ received, sent }: MessageTally): void {
    for (let type = 0; type < TYPES; type += 1) {
      this.received[type] = (this.received[type] ?? 0) + (received[type] ?? 0);
      this.sent[type] = (this.sent[type] ?? 0) + (sent[type] ?? 0);
    }
  }
}

/** Since the node started. On sockets the bytes include those of streams. */
export interface NodeTraffic {
  packetsOut: number;
  bytesOut: number;
  packetsIn: number;
  bytesIn: number;
  streamsOut: number;
}

export function noTraffic(): NodeTraffic {
  return { packetsOut: 0, bytesOut: 0, packetsIn: 0, bytesIn: 0, streamsOut: 0 };
}
