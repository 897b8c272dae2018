/**
 * The codec of a simulated world. A rumour passes through thousands of members, and each would decode it from
 * one packet and encode it into the next. Here each rumour is encoded once, and the bytes of a packet keep a
 * reference to the messages in them, so that the receiver need not decode them.
 */
import { ok, type Result } from "../../base/result.ts";
import {
  partOf,
  WIRE_CODEC,
  type DuplicateFilter,
  type ReceivedPacket,
  type EncodedMessage,
  type SentMessage,
  type SwimCodec,
} from "../../protocol/swim/codec.ts";
import type { WireError } from "../../protocol/wire/error.ts";
import type { PacketMessage, StreamMessage } from "../../protocol/wire/messages.ts";
import type { PacketSealing, PacketSecurity } from "../../protocol/wire/packet.ts";
import type { StreamReader, StreamSealing } from "../../protocol/wire/stream.ts";
import { RecentNumbers } from "./recentNumbers.ts";

/** The encoded bytes, with a reference to their messages. A copy loses the reference and is decoded as usual. */
type SharedPacket = Uint8Array & { parts?: readonly EncodedMessage[] };
type SharedPiece = Uint8Array & { message?: StreamMessage };

const NO_PROBLEMS: never[] = [];

export class SharedCodec implements SwimCodec {
  private readonly rumours = new WeakMap<PacketMessage, EncodedMessage>();
  private last:
    | { parts: readonly EncodedMessage[]; sealing: PacketSealing; packet: SharedPacket }
    | undefined;
  private numbers = 0;
  /** The numbers of declared deaths, by incarnation and name. */
  private readonly deaths = new Map<string, number>();

  createDuplicateFilter(): DuplicateFilter {
    return new RecentNumbers();
  }

  encode(message: SentMessage): EncodedMessage {
    const isRumour = message.kind === "alive" || message.kind === "suspect" || message.kind === "dead";
    if (!isRumour) return partOf(message);
    const known = this.rumours.get(message);
    if (known !== undefined) return known;
    const part = partOf(message, this.numberOf(message));
    this.rumours.set(message, part);
    return part;
  }

  seal(parts: readonly EncodedMessage[], sealing: PacketSealing): Uint8Array {
    if (!isPlain(sealing)) return WIRE_CODEC.seal(parts, sealing);
    // A round of gossip mostly sends the same packet to each member.
    if (this.last?.sealing === sealing && sameParts(this.last.parts, parts)) return this.last.packet;
    const packet: SharedPacket = WIRE_CODEC.seal(parts, sealing);
    packet.parts = parts;
    this.last = { parts, sealing, packet };
    return packet;
  }

  open(packet: SharedPacket, security: PacketSecurity): Result<ReceivedPacket, WireError> {
    return packet.parts !== undefined && isPlain(security)
      ? ok({ received: packet.parts, problems: NO_PROBLEMS, missingParts: 0 })
      : WIRE_CODEC.open(packet, security);
  }

  sealStream(message: StreamMessage, sealing: StreamSealing): Uint8Array {
    const piece: SharedPiece = WIRE_CODEC.sealStream(message, sealing);
    if (isPlain(sealing)) piece.message = message;
    return piece;
  }

  readStream(
    piece: SharedPiece,
    reader: StreamReader,
    security: PacketSecurity,
  ): Result<StreamMessage, WireError> | undefined {
    return piece.message !== undefined && isPlain(security)
      ? ok(piece.message)
      : WIRE_CODEC.readStream(piece, reader, security);
  }

  /**
   * Numbers a rumour for the duplicate filter. All declarations of one death share a number: when a suspicion expires,
   * hundreds of members each declare the death, and only the first declaration changes anything.
   */
  private numberOf(rumour: SentMessage): number {
    const death = rumour.kind === "dead" ? `${rumour.incarnation} ${rumour.node}` : undefined;
    const known = death === undefined ? undefined : this.deaths.get(death);
    if (known !== undefined) return known;
    this.numbers += 1;
    if (death !== undefined) this.deaths.set(death, this.numbers);
    return this.numbers;
  }
}

function isPlain({ keyring, label }: PacketSecurity): boolean {
  return keyring === undefined && label === "";
}

function sameParts(a: readonly EncodedMessage[], b: readonly EncodedMessage[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i += 1) if (a[i] !== b[i]) return false;
  return true;
}
