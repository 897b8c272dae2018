/**
 * Turns messages into packets and back. On sockets this is plain `wire`. In a simulated world, where sender
 * and receiver share memory, `simulate/world/sharedCodec.ts` reuses what was already encoded or read.
 */
import { ok, type Result } from "../../base/result.ts";
import type { WireError } from "../wire/error.ts";
import { encodeMessage, type EncodableMessage } from "../wire/messageCodec.ts";
import type { PacketMessage, StreamMessage } from "../wire/messages.ts";
import {
  openPacket,
  sealPacket,
  type OpenedPacket,
  type PacketSealing,
  type PacketSecurity,
} from "../wire/packet.ts";
import { sealStream, type StreamReader, type StreamSealing } from "../wire/stream.ts";

export type SentMessage = PacketMessage & EncodableMessage;

export interface ReceivedMessage {
  readonly message: PacketMessage;
  /** For a rumour (alive, suspect, dead), a number that equal rumours share; 0 if the codec gives none. */
  readonly number: number;
}

/** A message that is ready for a packet. */
export interface EncodedMessage extends ReceivedMessage {
  /** Type byte first. */
  readonly bytes: Uint8Array;
  readonly length: number;
}

export interface ReceivedPacket extends Pick<OpenedPacket, "problems" | "missingParts"> {
  readonly received: readonly ReceivedMessage[];
}

/**
 * The rumours that a node has handled, by their numbers. Repeats change nothing until a member is reaped or
 * changes its address, so the node skips them. It never has the number 0.
 */
export interface DuplicateFilter {
  has(number: number): boolean;
  add(number: number): void;
  clear(): void;
}

export interface SwimCodec {
  /** Only a codec that numbers rumours has it. */
  createDuplicateFilter?(): DuplicateFilter;
  encode(message: SentMessage): EncodedMessage;
  seal(parts: readonly EncodedMessage[], sealing: PacketSealing): Uint8Array;
  open(packet: Uint8Array, security: PacketSecurity): Result<ReceivedPacket, WireError>;
  sealStream(message: StreamMessage, sealing: StreamSealing): Uint8Array;
  /** Gives the next bytes of a stream to its reader; undefined until the message is complete. */
  readStream(
    piece: Uint8Array,
    reader: StreamReader,
    security: PacketSecurity,
  ): Result<StreamMessage, WireError> | undefined;
}

export const WIRE_CODEC: SwimCodec = {
  encode: (message) => partOf(message),
  seal: (parts, sealing) =>
    sealPacket(
      parts.map(({ bytes }) => bytes),
      sealing,
    ),
  open(packet, security) {
    const opened = openPacket(packet, security);
    if (!opened.ok) return opened;
    const { messages, problems, missingParts } = opened.value;
    const received = messages.map((message) => ({ message, number: 0 }));
    return ok({ received, problems, missingParts });
  },
  sealStream,
  readStream: (piece, reader) => reader.push(piece),
};

export function partOf(message: SentMessage, number = 0): EncodedMessage {
  const bytes = encodeMessage(message);
  return { message, number, bytes, length: bytes.length };
}
