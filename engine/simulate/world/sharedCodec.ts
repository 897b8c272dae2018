/**
 * The codec of a world. A rumour passes through thousands of members, and each would decode it from one packet and
 * encode it into the next. Here each rumour is encoded once, and a packet carries the messages that it is made of. Its bytes,
 * exactly those that `wire` makes, are written only if somebody reads them.
 */
import type { LazyBytes, Payload } from "../../base/machine.ts";
import { ok, type Result } from "../../base/result.ts";
import {
  partOf,
  WIRE_CODEC,
  type HeardPacket,
  type Part,
  type SentMessage,
  type SwimCodec,
} from "../../protocol/swim/codec.ts";
import type { WireError } from "../../protocol/wire/error.ts";
import type { PacketMessage, StreamMessage } from "../../protocol/wire/messages.ts";
import { sealedLength, type PacketSealing, type PacketSecurity } from "../../protocol/wire/packet.ts";
import { sealStream, type StreamReader, type StreamSealing } from "../../protocol/wire/stream.ts";

const NONE: never[] = [];

class LazyPacket implements LazyBytes, HeardPacket {
  readonly length: number;
  readonly problems = NONE;
  readonly missingParts = 0;

  constructor(
    readonly heard: readonly Part[],
    readonly sealing: PacketSealing,
  ) {
    this.length = sealedLength(heard, sealing);
  }

  get bytes(): Uint8Array {
    return WIRE_CODEC.seal(this.heard, this.sealing);
  }
}

class LazyPiece implements LazyBytes {
  private written: Uint8Array | undefined;

  constructor(
    readonly message: StreamMessage,
    private readonly sealing: StreamSealing,
  ) {}

  get length(): number {
    return this.bytes.length;
  }

  get bytes(): Uint8Array {
    return (this.written ??= sealStream(this.message, this.sealing));
  }
}

export class SharedCodec implements SwimCodec {
  private readonly rumours = new WeakMap<PacketMessage, Part>();
  private last: LazyPacket | undefined;
  private numbers = 0;
  /** The numbers of declared deaths, by incarnation and name. */
  private readonly deaths = new Map<string, number>();

  encode(message: SentMessage): Part {
    const isRumour = message.kind === "alive" || message.kind === "suspect" || message.kind === "dead";
    if (!isRumour) return partOf(message);
    let part = this.rumours.get(message);
    if (part === undefined) this.rumours.set(message, (part = partOf(message, this.numberOf(message))));
    return part;
  }

  seal(parts: readonly Part[], sealing: PacketSealing): Payload {
    if (!isPlain(sealing)) return WIRE_CODEC.seal(parts, sealing);
    // A round of gossip mostly tells everybody the same.
    if (this.last?.sealing === sealing && sameParts(this.last.heard, parts)) return this.last;
    return (this.last = new LazyPacket(parts, sealing));
  }

  open(packet: Payload, security: PacketSecurity): Result<HeardPacket, WireError> {
    return packet instanceof LazyPacket && isPlain(security) ? ok(packet) : WIRE_CODEC.open(packet, security);
  }

  sealStream(message: StreamMessage, sealing: StreamSealing): Payload {
    return isPlain(sealing) ? new LazyPiece(message, sealing) : sealStream(message, sealing);
  }

  readStream(
    piece: Payload,
    reader: StreamReader,
    security: PacketSecurity,
  ): Result<StreamMessage, WireError> | undefined {
    return piece instanceof LazyPiece && isPlain(security)
      ? ok(piece.message)
      : WIRE_CODEC.readStream(piece, reader);
  }

  /**
   * A member dies only once: when a suspicion runs out, hundreds declare the same death, each in its own name, and only
   * the first of them is news.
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

function sameParts(a: readonly Part[], b: readonly Part[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i += 1) if (a[i] !== b[i]) return false;
  return true;
}
