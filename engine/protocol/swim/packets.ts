/**
 * Sends messages as packets: alone, together with queued broadcasts, or as gossip.
 * Source: memberlist net.go sendMsg, rawSendMsgPacket; broadcast.go getBroadcasts; state.go gossip.
 */
import type { Address } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import { bytesFromText } from "../../base/bytes.ts";
import type { Outbox } from "../../base/machine.ts";
import type { Instant } from "../../base/time.ts";
import { COMPOUND_PARTS_MAX, type PacketSealing, type PacketSecurity } from "../wire/packet.ts";
import { ENCRYPTION_OVERHEAD_BYTES } from "../wire/encryption.ts";
import type { Dead, ReceivedAlive, Suspect, User, Versions } from "../wire/messages.ts";
import type { TransmitLimitedQueue } from "./broadcasts.ts";
import { partOf, type EncodedMessage, type SentMessage, type SwimCodec } from "./codec.ts";
import type { SwimConfig } from "./config.ts";
import type { SwimDelegate } from "./delegate.ts";
import type { SwimEvent } from "./events.ts";
import type { MemberTable } from "./members.ts";
import { isAllowed, type Membership } from "./membership.ts";

/** Where packets go. */
export type PacketOutbox = Pick<Outbox<SwimEvent>, "send">;

/** The receiver of a packet: its address and, if known, the protocol versions that it understands. */
export interface Recipient {
  readonly address: Address;
  readonly versions: Versions | undefined;
}

/**
 * Header of a compound, and what each part of it adds. Source: net.go, compoundHeaderOverhead,
 * compoundOverhead.
 */
const COMPOUND_HEADER_BYTES = 2;
const COMPOUND_PART_BYTES = 2;
const USER_TYPE_BYTES = 1;
/** From this protocol version on, members check a CRC. */
const CRC_SINCE = 5;

export class Packets {
  private readonly labelBytes: number;
  private readonly plainSealing: PacketSealing;
  private readonly checkedSealing: PacketSealing;

  constructor(
    private readonly config: SwimConfig,
    private readonly table: MemberTable,
    private readonly broadcasts: TransmitLimitedQueue<EncodedMessage>,
    private readonly delegate: SwimDelegate,
    private readonly security: PacketSecurity,
    readonly codec: SwimCodec,
  ) {
    this.labelBytes = security.label === "" ? 0 : 2 + bytesFromText(security.label).length;
    this.plainSealing = sealingOf(config, security, false);
    this.checkedSealing = sealingOf(config, security, true);
  }

  /** Whether a round of gossip would have anything to send. */
  get hasBroadcasts(): boolean {
    return this.broadcasts.length > 0 || this.delegate.hasBroadcasts();
  }

  /** Sends a message with as many broadcasts as fit beside it. */
  sendWithBroadcasts(to: Address, message: SentMessage, out: PacketOutbox): void {
    const part = this.codec.encode(message);
    const isEncrypted = this.plainSealing.keyring !== undefined;
    const parts = this.hasBroadcasts
      ? [part, ...this.takeBroadcasts(this.spareBytes(isEncrypted) - part.length)]
      : [part];
    this.sendParts({ address: to, versions: undefined }, parts, out);
  }

  /** Sends one packet of gossip; false if there was nothing to send. */
  sendGossip(to: Recipient, out: PacketOutbox): boolean {
    // Like upstream, leaves room for encryption here even if outgoing packets are not encrypted.
    const messages = this.takeBroadcasts(this.spareBytes(this.security.keyring !== undefined));
    if (messages.length > 0) this.sendParts(to, messages, out);
    return messages.length > 0;
  }

  /** Sends exactly these messages, in as few packets as compounds allow. */
  sendParts(to: Recipient, parts: readonly EncodedMessage[], out: PacketOutbox): void {
    const sealing = this.understandsCrc(to) ? this.checkedSealing : this.plainSealing;

    // Old agents misread a compound with more parts.
    if (parts.length <= COMPOUND_PARTS_MAX) return out.send(to.address, this.codec.seal(parts, sealing));
    for (let from = 0; from < parts.length; from += COMPOUND_PARTS_MAX) {
      out.send(to.address, this.codec.seal(parts.slice(from, from + COMPOUND_PARTS_MAX), sealing));
    }
  }

  /**
   * Without versions, looks for a member whose name is the address, as upstream does. So it finds one only in
   * pools that name members by address.
   */
  private understandsCrc({ address, versions }: Recipient): boolean {
    if (versions !== undefined) return versions[1] >= CRC_SINCE;
    const id = this.table.find(address.ip);
    return id >= 0 && (this.table.identity(id).versions?.[1] ?? 0) >= CRC_SINCE;
  }

  private spareBytes(isEncrypted: boolean): number {
    const cipherBytes = isEncrypted ? ENCRYPTION_OVERHEAD_BYTES[this.plainSealing.encryptionVersion ?? 1] : 0;
    return this.config.udpBufferSizeBytes - COMPOUND_HEADER_BYTES - this.labelBytes - cipherBytes;
  }

  /** Takes our own broadcasts first; the delegate's get the room that is left. */
  private takeBroadcasts(limitBytes: number): EncodedMessage[] {
    const messages = this.broadcasts.getBroadcasts(COMPOUND_PART_BYTES, limitBytes);
    if (!this.delegate.hasBroadcasts()) return messages;
    let spare = limitBytes;
    for (const message of messages) spare -= message.length + COMPOUND_PART_BYTES;
    const overhead = COMPOUND_PART_BYTES + USER_TYPE_BYTES;
    if (spare <= overhead) return messages;
    for (const payload of this.delegate.getBroadcasts(overhead, spare)) messages.push(userMessage(payload));
    return messages;
  }
}

/** A message of the layer above as it stands in a packet. */
export function userMessage(payload: Uint8Array): EncodedMessage {
  return partOf({ kind: "user", payload });
}

/** How a node wraps what it sends. Protocol 1 encrypted with padding. Source: net.go, encryptionVersion. */
export function sealingOf(
  config: SwimConfig,
  { label, keyring }: PacketSecurity,
  crc: boolean,
): PacketSealing {
  return {
    label,
    keyring: config.gossipVerifyOutgoing ? keyring : undefined,
    crc,
    compress: config.enableCompression,
    encryptionVersion: config.protocolVersion === 1 ? 0 : 1,
  };
}

// Queues gossiped messages until the pings and acks of their packet are served. Then handles the newest
// first, and alive messages before all others. Source: memberlist net.go, handleCommand, getNextMessage.

type Out = Outbox<SwimEvent>;
type Gossiped = ReceivedAlive | Suspect | Dead | User;

interface Waiting {
  readonly from: Address;
  readonly message: Gossiped;
  /** The rumour's number (`codec.ts`), 0 for none. */
  readonly number: number;
}

/** memberlist handles about this many messages in the time in which it opens one full packet. */
const HANDLED_PER_PACKET = 8;

export class Handoff {
  /** How many messages wait. */
  size = 0;
  private readonly high: Waiting[] = [];
  private readonly low: Waiting[] = [];

  constructor(
    private readonly config: SwimConfig,
    private readonly membership: Membership,
    private readonly delegate: SwimDelegate,
    private readonly ownPort: number,
  ) {}

  enqueue(from: Address, message: Gossiped, number: number, out: Out): void {
    const queue = message.kind === "alive" ? this.high : this.low;

    // Dropping is safe: gossip is repeated, and a push/pull makes up for the rest.
    if (queue.length < this.config.handoffQueueDepth) {
      queue.push({ from, message, number });
      this.size += 1;
    } else {
      const reason = { kind: "handoffQueueFull", message: `no room for another ${message.kind}` } as const;
      out.event({ kind: "packetDropped", from, reason });
    }
  }

  /** With `hasBacklog`, only as many as memberlist handles while it reads the next packet. */
  handleWaiting(now: Instant, hasBacklog: boolean, out: Out): void {
    for (let left = hasBacklog ? HANDLED_PER_PACKET : Infinity; left > 0 && this.size > 0; left -= 1) {
      const waiting = this.high.pop() ?? this.low.pop();
      this.size -= 1;
      if (waiting !== undefined) this.handle(now, waiting, out);
    }
  }

  private handle(now: Instant, { from, message, number }: Waiting, out: Out): void {
    switch (message.kind) {
      case "alive":
        return this.alive(now, from, message, number, out);
      case "suspect":
        this.settle(message, number);
        return this.membership.suspect(now, message, out);
      case "dead":
        this.settle(message, number);
        return this.membership.dead(now, message, out);
      case "user":
        return this.delegate.notifyMsg(message.payload, from);
      default:
        return unreachable(message);
    }
  }

  /** An accusation of an unknown member isn't settled: it may count once the member is known. */
  private settle({ node }: Suspect | Dead, number: number): void {
    const { table, duplicates } = this.membership;
    if (duplicates !== undefined && table.find(node) >= 0) duplicates.add(number);
  }

  private alive(now: Instant, from: Address, alive: ReceivedAlive, number: number, out: Out): void {
    // This checks the sender. `Membership` checks the address that the message announces.
    if (!isAllowed(this.config, from.ip)) {
      const reason = { kind: "notAllowed", message: `${from.ip} is not allowed here` } as const;
      return out.event({ kind: "packetDropped", from, reason });
    }

    // Protocol 1 has no ports.
    const hasPort = this.config.protocolVersion >= 2 && alive.port !== 0;
    const isSettled = this.membership.alive(now, hasPort ? alive : { ...alive, port: this.ownPort }, out);
    if (isSettled) this.membership.duplicates?.add(number);
  }
}
