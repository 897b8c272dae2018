/**
 * Turns messages into packets and back. On sockets this is plain `wire`. In a simulated world, where sender and
 * receiver share memory, `simulator/sharedCodec.ts` reuses what was already encoded or read.
 */
import { bytesIn, type Payload } from "../../base/machine.ts";
import { ok, type Result } from "../../base/result.ts";
import type { WireError } from "../wire/error.ts";
import { encodeMessage, type EncodableMessage } from "../wire/messageCodec.ts";
import { MESSAGE_TYPE, type PacketMessage, type StreamMessage } from "../wire/messages.ts";
import {
  openPacket,
  sealPacket,
  type OpenedPacket,
  type PacketSealing,
  type PacketSecurity,
} from "../wire/packet.ts";
import { sealStream, type StreamReader, type StreamSealing } from "../wire/stream.ts";

export type SentMessage = PacketMessage & EncodableMessage;

export interface HeardMessage {
  readonly message: PacketMessage;
  /** Its type byte. */
  readonly type: number;
  /** Of a rumour (alive, suspect, dead), if the codec gives one; else 0. Equal numbers say the same. */
  readonly number: number;
}

/** A message that is ready for a packet. */
export interface Part extends HeardMessage {
  /** Type byte first. */
  readonly bytes: Uint8Array;
  readonly length: number;
}

export interface HeardPacket extends Pick<OpenedPacket, "problems" | "missingParts"> {
  readonly heard: readonly HeardMessage[];
}

export interface SwimCodec {
  encode(message: SentMessage): Part;
  seal(parts: readonly Part[], sealing: PacketSealing): Payload;
  open(packet: Payload, security: PacketSecurity): Result<HeardPacket, WireError>;
  sealStream(message: StreamMessage, sealing: StreamSealing): Payload;
  /** Gives the next bytes of a stream to its reader; undefined until the message is complete. */
  readStream(
    piece: Payload,
    reader: StreamReader,
    security: PacketSecurity,
  ): Result<StreamMessage, WireError> | undefined;
}

export const WIRE_CODEC = {
  encode: (message) => partOf(message),
  seal: (parts, sealing) =>
    sealPacket(
      parts.map(({ bytes }) => bytes),
      sealing,
    ),
  open(packet, security) {
    const opened = openPacket(bytesIn(packet), security);
    if (!opened.ok) return opened;
    const { messages, problems, missingParts } = opened.value;
    const heard = messages.map((message) => ({ message, type: MESSAGE_TYPE[message.kind], number: 0 }));
    return ok({ heard, problems, missingParts });
  },
  sealStream,
  readStream: (piece, reader) => reader.push(bytesIn(piece)),
} satisfies SwimCodec;

export function partOf(message: SentMessage, number = 0): Part {
  const bytes = encodeMessage(message);
  return { message, type: MESSAGE_TYPE[message.kind], number, bytes, length: bytes.length };
}
