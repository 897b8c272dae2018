/** The plain messages of streams ⇄ bytes. Source: memberlist net.go handleConn, readUserMsg, sendUserMsg. */
import { unreachable } from "../../base/assert.ts";
import { concatBytes } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { WireError } from "./error.ts";
import { decoded, encodeMessage, readErrResp, unsupportedType } from "./messageCodec.ts";
import { COMPRESS, MESSAGE_TYPE, USER_HEADER, type StreamMessage, type User } from "./messages.ts";
import { MsgpackReader } from "./msgpack.ts";
import { MsgpackWriter } from "./msgpackWriter.ts";
import { readAckResp, readPing } from "./packetMessageReader.ts";
import { decodePushPull, encodePushPull, readPushPullHeader, USER_STATE_BYTES_MAX } from "./pushPull.ts";

/** The message with its type byte; a user message starts with its length, unlike in packets. */
export function encodeStreamMessage(message: StreamMessage): Uint8Array {
  switch (message.kind) {
    case "pushPull":
      return encodePushPull(message);
    case "user":
      return encodeUser(message);
    case "ping":
    case "ackResp":
    case "err":
      return encodeMessage(message);
    default:
      return unreachable(message);
  }
}

/** Reads one whole message, wrappers off. */
export function decodeStreamMessage(bytes: Uint8Array): Result<StreamMessage, WireError> {
  const type = bytes[0];
  switch (type) {
    case MESSAGE_TYPE.ping:
      return decoded(bytes, "ping", readPing);
    case MESSAGE_TYPE.ackResp:
      return decoded(bytes, "ackResp", readAckResp);
    case MESSAGE_TYPE.pushPull:
      return decodePushPull(bytes);
    case MESSAGE_TYPE.user:
      return decodeUser(bytes);
    case MESSAGE_TYPE.err:
      return decoded(bytes, "err", readErrResp);
    case undefined:
      return fail({ kind: "truncated", offset: 0, layer: "stream", message: "the stream holds no message" });
    default:
      return fail(unsupportedType(type, "stream"));
  }
}

/** Whether a type byte may begin a plain stream message. */
export function isStreamType(type: number): boolean {
  return (
    type === MESSAGE_TYPE.ping ||
    type === MESSAGE_TYPE.ackResp ||
    type === MESSAGE_TYPE.pushPull ||
    type === MESSAGE_TYPE.user ||
    type === MESSAGE_TYPE.err
  );
}

/** Reads `{UserMsgLen}` and refuses lengths beyond upstream's limit. */
function readUserHeader(reader: MsgpackReader): number {
  const start = reader.position;
  let size = 0;
  const header = reader.struct();
  const fieldCount = header >> 1;
  for (let i = 0; i < fieldCount && reader.error === undefined; i += 1) {
    if (reader.field(USER_HEADER, header, i) === 0) size = reader.uint();
    else reader.skip();
  }
  if (size > USER_STATE_BYTES_MAX) {
    reader.fail(
      "tooLarge",
      start,
      `a user message of ${size} bytes is announced, at most ${USER_STATE_BYTES_MAX}`,
    );
  }
  return size;
}

function encodeUser({ payload }: User): Uint8Array {
  const writer = new MsgpackWriter(32);
  writer.byte(MESSAGE_TYPE.user);
  writer.mapHeader(1);
  writer.key(USER_HEADER, 0);
  writer.uint(payload.length);
  return concatBytes([writer.finish(), payload]);
}

function decodeUser(bytes: Uint8Array): Result<User, WireError> {
  const reader = new MsgpackReader(bytes, 1, "user");
  const size = readUserHeader(reader);
  const start = reader.position;
  if (size > reader.remaining) reader.fail("truncated", start, `the payload ends before its ${size} bytes`);
  if (reader.error !== undefined) return fail(reader.error);
  return ok({ kind: "user", payload: bytes.subarray(start, start + size) });
}

// Finds where a stream's plain message ends. There is no length in front, so the message is measured while it
// arrives; values that are complete are not read again.

/** Longest single value that we wait for: a node, a ping. Agents write less than one KiB. */
const STREAM_VALUE_BYTES_MAX = 65_536;
/** Longest compressed content that we wait for. */
const STREAM_COMPRESSED_BYTES_MAX = 20 * 1_048_576;
/** In msgpack, the first byte of a compress struct. */
const MAP_OF_TWO_FIELDS = 0x82;

/** Whether the message is complete, and if so its length in bytes. */
export type Extent = Result<{ readonly whole: boolean; readonly size: number }, WireError>;

export class StreamExtent {
  /** Bytes measured so far; the next value begins here. */
  private measured = 1;
  private valuesLeft = 1;
  private isHeader = true;
  private tailBytes = 0;

  /** Continues measuring; `bytes` is everything since the type byte, which is included. */
  measure(bytes: Uint8Array): Extent {
    const type = bytes[0];
    if (type === undefined) return ok({ whole: false, size: 0 });
    while (this.valuesLeft > 0) {
      const hasArrived = this.measureValue(bytes, type);
      if (!hasArrived.ok) return hasArrived;
      if (!hasArrived.value) return ok({ whole: false, size: 0 });
    }
    const size = this.measured + this.tailBytes;
    return ok({ whole: bytes.length >= size, size });
  }

  private measureValue(bytes: Uint8Array, type: number): Result<boolean, WireError> {
    const reader = new MsgpackReader(bytes, this.measured, layerOf(type));
    if (this.isHeader) this.readHeader(reader, bytes, type);
    else reader.skip();
    if (reader.error?.kind === "truncated" && bytes.length - this.measured <= STREAM_VALUE_BYTES_MAX) {
      return ok(false);
    }
    if (reader.error !== undefined) {
      const { error } = reader;
      if (error.kind !== "truncated") return fail(error);
      const message = `one value is longer than ${STREAM_VALUE_BYTES_MAX} bytes`;
      return fail({ kind: "tooLarge", offset: this.measured, layer: error.layer, message });
    }
    this.isHeader = false;
    this.measured = reader.position;
    this.valuesLeft -= 1;
    return ok(true);
  }

  private readHeader(reader: MsgpackReader, bytes: Uint8Array, type: number): void {
    if (type === MESSAGE_TYPE.pushPull) {
      const header = readPushPullHeader(reader);
      if (reader.error !== undefined) return;
      this.valuesLeft += header.nodeCount;
      this.tailBytes = header.userStateBytes;
    } else if (type === MESSAGE_TYPE.user) {
      const userBytes = readUserHeader(reader);
      if (reader.error === undefined) this.tailBytes = userBytes;
    } else if (type === MESSAGE_TYPE.compress) {
      this.tailBytes = announcedBuffer(reader, bytes);
    } else {
      reader.skip();
    }
  }
}

/**
 * Reads a compress struct up to its buffer and returns the buffer's length, so that its bytes need not be
 * there yet. This works for the field order that every agent writes (Algo, Buf); another order must arrive
 * complete.
 */
function announcedBuffer(reader: MsgpackReader, bytes: Uint8Array): number {
  const start = reader.position;
  const [algorithmKey, bufferKey] = COMPRESS.encodedKeys;
  const algorithmKeyAt = start + 1;
  const algorithmAt = algorithmKeyAt + (algorithmKey?.length ?? 0);
  const bufferKeyAt = algorithmAt + 1;
  const isUsual = bytes[start] === MAP_OF_TWO_FIELDS && matches(bytes, algorithmKeyAt, algorithmKey);
  if (!isUsual || !matches(bytes, bufferKeyAt, bufferKey)) {
    reader.skip();
    return 0;
  }
  reader.position = bufferKeyAt + (bufferKey?.length ?? 0);
  const length = reader.announcedRawLength();
  if (length > STREAM_COMPRESSED_BYTES_MAX) {
    reader.fail("tooLarge", reader.position, `${length} compressed bytes are announced`);
  }
  return length;
}

function matches(bytes: Uint8Array, at: number, key: Uint8Array | undefined): boolean {
  if (key === undefined || bytes.length < at + key.length) return false;
  return key.every((byte, i) => bytes[at + i] === byte);
}

function layerOf(type: number): string {
  if (type === MESSAGE_TYPE.pushPull) return "pushPull";
  return type === MESSAGE_TYPE.compress ? "compress" : "message";
}
