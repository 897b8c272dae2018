/**
 * One datagram, from bytes to messages and back. Outermost first: label, encryption, CRC, then compression
 * and compound in any nesting, then the messages. Source: memberlist net.go ingestPacket, handleCommand,
 * rawSendMsgPacket.
 */
import { assert } from "../../base/assert.ts";
import { bytesFromText, concatBytes, EMPTY_BYTES, newBytes } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { compressIfShorter, decompress } from "./compression.ts";
import { open, seal, type Keyring } from "./encryption.ts";
import type { WireError } from "./error.ts";
import { labelHeader, stripLabel } from "./label.ts";
import { decodePacketMessage } from "./messageCodec.ts";
import { MESSAGE_TYPE, type PacketMessage } from "./messages.ts";

/** What a pool asks of every packet and stream. */
export interface PacketSecurity {
  /** "" for none. */
  readonly label: string;
  /** Absent when the pool does not encrypt. */
  readonly keyring?: Keyring | undefined;
  /** Whether to refuse what cannot be decrypted (the default), or to read it as plaintext. */
  readonly verifyIncoming?: boolean;
}

/** The wrappers found around messages, outermost first. Sizes in bytes. */
export type Framing =
  | { readonly layer: "label"; readonly label: string }
  /** `keyIndex` 0 is the primary key. */
  | { readonly layer: "encryption"; readonly version: 0 | 1; readonly keyIndex: number }
  | { readonly layer: "crc"; readonly crc32: number }
  | { readonly layer: "compress"; readonly bytes: number; readonly plainBytes: number }
  | { readonly layer: "compound"; readonly parts: number; readonly missing: number };

export interface OpenedPacket {
  readonly messages: PacketMessage[];
  /** Parts that could not be read; the others are good. */
  readonly problems: WireError[];
  /** The number of compound parts that are missing because the packet is truncated. */
  readonly missingParts: number;
  /** The wrappers, outermost first. */
  readonly framing: Framing[];
}

/** The messages of a packet before they are decoded, each with its type byte. */
export interface UnwrappedPacket extends Omit<OpenedPacket, "messages"> {
  readonly parts: Uint8Array[];
}

export interface PacketSealing extends PacketSecurity {
  /** Only for peers whose pMax is 5 or more. */
  readonly crc: boolean;
  /** Uses LZW where it makes the packet shorter. */
  readonly compress: boolean;
  /** 1 unless the pool speaks protocol 1. */
  readonly encryptionVersion?: 0 | 1;
}

/** The most bytes that one packet may decompress to, all of its wrappers together. */
export const PACKET_PLAIN_BYTES_MAX = 1_048_576;
/** Deepest nesting of compress and compound; agents use two. */
export const PACKET_NESTING_MAX = 8;
const CRC_HEADER_BYTES = 5;

/** Opens a packet and decodes its messages. Fails only if the label, the encryption or the CRC is wrong. */
export function openPacket(bytes: Uint8Array, security: PacketSecurity): Result<OpenedPacket, WireError> {
  const messages: PacketMessage[] = [];
  const inner = unwrap(bytes, security, (plain, start, end, problems) => {
    const message = decodePacketMessage(plain, start, end);
    if (message.ok) messages.push(message.value);
    else problems.push(message.error);
  });
  if (!inner.ok) return inner;
  const { problems, missingParts, framing } = inner.value;
  return ok({ messages, problems, missingParts, framing });
}

/** Takes the wrappers off a packet. */
export function unwrapPacket(
  bytes: Uint8Array,
  security: PacketSecurity,
): Result<UnwrappedPacket, WireError> {
  const parts: Uint8Array[] = [];
  const inner = unwrap(bytes, security, (plain, start, end) => parts.push(plain.subarray(start, end)));
  if (!inner.ok) return inner;
  const { problems, missingParts, framing } = inner.value;
  return ok({ parts, problems, missingParts, framing });
}

/** Calls `onMessage` for each message of a packet, with its range in the unwrapped bytes. */
function unwrap(
  bytes: Uint8Array,
  security: PacketSecurity,
  onMessage: MessageHandler,
): Result<InnerWrappers, WireError> {
  const framing: Framing[] = [];
  const inside = openOuter(bytes, security, framing);
  if (!inside.ok) return inside;
  const inner = new InnerWrappers(framing, onMessage);
  inner.handle(inside.value, 0, inside.value.length, 0);
  return ok(inner);
}

/** Wraps 1 to 127 messages (type byte first, none empty) into one datagram. */
export function sealPacket(parts: readonly Uint8Array[], sealing: PacketSealing): Uint8Array {
  let bytes = joined(parts);
  if (sealing.compress) {
    bytes = compressIfShorter(bytes) ?? bytes;
  }
  if (sealing.crc) bytes = withCrc(bytes);
  if (sealing.keyring !== undefined) {
    bytes = seal(sealing.keyring, bytes, labelBytes(sealing.label), sealing.encryptionVersion ?? 1);
  }
  return sealing.label === "" ? bytes : concatBytes([labelHeader(sealing.label), bytes]);
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const [only] = parts;
  assert(only !== undefined && parts.every((part) => part.length > 0), "a packet has messages, none empty");
  return parts.length === 1 ? only : joinCompound(parts);
}

function openOuter(
  bytes: Uint8Array,
  security: PacketSecurity,
  framing: Framing[],
): Result<Uint8Array, WireError> {
  const stripped = stripLabel(bytes);
  if (!stripped.ok) return stripped;

  // A label keeps pools apart even if they share a key, so a missing one is as wrong as another one.
  const { label, rest } = stripped.value;
  if (label !== "") framing.push({ layer: "label", label });
  if (label !== security.label) return fail(labelMismatch(label, security.label));

  const plain = decrypted(rest, security, framing);
  return plain.ok ? checkedCrc(plain.value, framing) : plain;
}

function decrypted(
  bytes: Uint8Array,
  security: PacketSecurity,
  framing: Framing[],
): Result<Uint8Array, WireError> {
  if (security.keyring === undefined) return ok(bytes);

  // While a pool is moving to encryption, some members still send plain text.
  const opened = open(security.keyring, bytes, labelBytes(security.label));
  if (!opened.ok) return security.verifyIncoming === false ? ok(bytes) : opened;

  framing.push({ layer: "encryption", version: opened.value.version, keyIndex: opened.value.keyIndex });
  return ok(opened.value.plain);
}

function checkedCrc(bytes: Uint8Array, framing: Framing[]): Result<Uint8Array, WireError> {
  // The checksum is optional: agents add it only if they know that the receiver understands it.
  if (bytes.length < CRC_HEADER_BYTES || bytes[0] !== MESSAGE_TYPE.hasCrc) return ok(bytes);

  const claimed = new DataView(bytes.buffer, bytes.byteOffset, CRC_HEADER_BYTES).getUint32(1);
  const body = bytes.subarray(CRC_HEADER_BYTES);
  if (crc32(body) !== claimed) {
    const message = "the checksum does not fit: the packet was damaged on its way";
    return fail({ kind: "checksum", offset: 1, layer: "crc", message });
  }
  framing.push({ layer: "crc", crc32: claimed });
  return ok(body);
}

function withCrc(body: Uint8Array): Uint8Array {
  const bytes = newBytes(CRC_HEADER_BYTES + body.length);
  bytes[0] = MESSAGE_TYPE.hasCrc;
  for (let at = 4, crc = crc32(body); at > 0; at -= 1, crc >>>= 8) bytes[at] = crc;
  bytes.set(body, CRC_HEADER_BYTES);
  return bytes;
}

type MessageHandler = (bytes: Uint8Array, start: number, end: number, problems: WireError[]) => void;

/** Removes compress and compound wrappers, depth first, within the packet's budget. */
class InnerWrappers {
  readonly problems: WireError[] = [];
  missingParts = 0;
  private plainBytesLeft = PACKET_PLAIN_BYTES_MAX;

  constructor(
    readonly framing: Framing[],
    private readonly onMessage: MessageHandler,
  ) {}

  /** Handles the wrapper or message at `bytes[start, end)`. */
  handle(bytes: Uint8Array, start: number, end: number, depth: number): void {
    // Wrappers can hold wrappers, so without a limit one packet could overflow the stack.
    const type = start < end ? bytes[start] : undefined;
    if (type !== MESSAGE_TYPE.compress && type !== MESSAGE_TYPE.compound) {
      this.onMessage(bytes, start, end, this.problems);
    } else if (depth >= PACKET_NESTING_MAX) this.problems.push(nestedTooDeep(depth));
    else if (type === MESSAGE_TYPE.compress) this.handleCompressed(bytes.subarray(start, end), depth);
    else this.handleCompound(bytes, start, end, depth);
  }

  private handleCompressed(bytes: Uint8Array, depth: number): void {
    const plain = decompress(bytes, this.plainBytesLeft);
    if (!plain.ok) {
      // A decompression bomb uses up the budget, although it gives no message.
      if (plain.error.kind === "tooLarge") this.plainBytesLeft = 0;
      this.problems.push(plain.error);
      return;
    }
    this.plainBytesLeft -= plain.value.length;
    this.framing.push({ layer: "compress", bytes: bytes.length, plainBytes: plain.value.length });
    this.handle(plain.value, 0, plain.value.length, depth + 1);
  }

  private handleCompound(bytes: Uint8Array, start: number, end: number, depth: number): void {
    const split = splitCompound(bytes, start, end);
    if (!split.ok) {
      this.problems.push(split.error);
      return;
    }
    const { firstAt, ends, missing } = split.value;
    this.missingParts += missing;
    this.framing.push({ layer: "compound", parts: ends.length + missing, missing });
    let partAt = firstAt;
    for (const partEnd of ends) {
      this.handle(bytes, partAt, partEnd, depth + 1);
      partAt = partEnd;
    }
  }
}

/** The label as additional data of the cipher. */
export function labelBytes(label: string): Uint8Array {
  return label === "" ? EMPTY_BYTES : bytesFromText(label);
}

/** The error for a label that is not the pool's. */
export function labelMismatch(received: string, ours: string): WireError {
  const theirs = received === "" ? "no label" : `label "${received}"`;
  const own = ours === "" ? "none" : `"${ours}"`;
  return {
    kind: "labelMismatch",
    offset: 0,
    layer: "label",
    message: `the sender has ${theirs}, this pool ${own}`,
  };
}

function nestedTooDeep(depth: number): WireError {
  const message = `compress and compound are nested deeper than ${depth} levels`;
  return { kind: "tooLarge", offset: 0, layer: "compound", message };
}

/** Four tables of 256: the n-th says what a byte does to the checksum when n more bytes follow it. */
const TABLES = new Int32Array(4 * 256);
for (let byte = 0; byte < 256; byte += 1) {
  let value = byte;
  for (let n = 0; n < 4; n += 1) {
    for (let bit = 0; bit < 8; bit += 1) value = value & 1 ? (value >>> 1) ^ 0xedb8_8320 : value >>> 1;
    TABLES[256 * n + byte] = value;
  }
}

/**
 * CRC-32 (IEEE, as in zlib) as an unsigned integer, which guards packets between members of protocol 5. Reads
 * four bytes at once. Source: Go hash/crc32, slicing-by-8.
 */
export function crc32(bytes: Uint8Array): number {
  const wholeWords = bytes.length & ~3;
  let crc = -1;
  let at = 0;
  for (; at < wholeWords; at += 4) {
    const first = crc ^ (bytes[at] ?? 0);
    const second = (crc >>> 8) ^ (bytes[at + 1] ?? 0);
    const third = (crc >>> 16) ^ (bytes[at + 2] ?? 0);
    const fourth = (crc >>> 24) ^ (bytes[at + 3] ?? 0);
    crc = follow(first, 3) ^ follow(second, 2) ^ follow(third, 1) ^ follow(fourth, 0);
  }
  for (; at < bytes.length; at += 1) crc = follow(crc ^ (bytes[at] ?? 0), 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}

function follow(byte: number, bytesBehind: number): number {
  return TABLES[256 * bytesBehind + (byte & 0xff)] ?? 0;
}

// Several messages in one packet. The layout, behind the type byte:
//
//     offset   size     field
//     0        1        n, number of parts
//     1        2 · n    length of each part in bytes, big-endian
//     1 + 2n   …        the parts, back to back
//
// Source: memberlist util.go, makeCompoundMessage and decodeCompoundMessage.

/** Old agents compute 2 · count in eight bits, so they misread compounds with more parts. */
export const COMPOUND_PARTS_MAX = 127;

/**
 * Joins 1 to 127 parts, none of them empty: an empty part crashes memberlist up to 0.2.3.
 */
export function joinCompound(parts: readonly Uint8Array[]): Uint8Array {
  assert(parts.length >= 1 && parts.length <= COMPOUND_PARTS_MAX, "a compound has 1 to 127 parts");
  let size = 2;
  for (const part of parts) size += 2 + part.length;
  const bytes = newBytes(size);
  bytes[0] = MESSAGE_TYPE.compound;
  bytes[1] = parts.length;
  let lengthAt = 2;
  let bodyAt = 2 + 2 * parts.length;
  for (const part of parts) {
    assert(part.length >= 1 && part.length <= 0xffff, "a part has 1 to 65535 bytes");
    bytes[lengthAt] = part.length >> 8;
    bytes[lengthAt + 1] = part.length;
    bytes.set(part, bodyAt);
    lengthAt += 2;
    bodyAt += part.length;
  }
  return bytes;
}

/**
 * Splits the compound at `bytes[start, end)`, type byte included. Returns where each part ends; the first
 * begins at `firstAt`. In a truncated packet, complete parts are valid and the rest is only counted
 * (`missing`).
 */
export function splitCompound(
  bytes: Uint8Array,
  start = 0,
  end = bytes.length,
): Result<{ firstAt: number; ends: number[]; missing: number }, WireError> {
  if (end - start < 2) return fail(truncated(1, "the compound ends before its count"));
  const count = bytes[start + 1] ?? 0;
  const firstAt = start + 2 + 2 * count;
  if (firstAt > end)
    return fail(truncated(2, `the compound claims ${count} parts and ends among their lengths`));
  const ends: number[] = [];
  let at = firstAt;
  for (let lengthAt = start + 2; lengthAt < firstAt; lengthAt += 2) {
    at += ((bytes[lengthAt] ?? 0) << 8) | (bytes[lengthAt + 1] ?? 0);
    if (at > end) break;
    ends.push(at);
  }
  return ok({ firstAt, ends, missing: count - ends.length });
}

function truncated(offset: number, message: string): WireError {
  return { kind: "truncated", offset, layer: "compound", message };
}
