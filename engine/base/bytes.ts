/** Byte arrays: joined, compared, and converted to text and back without loss. */
import { fail, ok, type Result } from "./result.ts";
import { msg, t } from "./message.ts";

export const EMPTY_BYTES = new Uint8Array(0);

const encoder = new TextEncoder();
const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const joined = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i += 1) if (a[i] !== b[i]) return false;
  return true;
}

/**
 * UTF-8 to text. A byte that is not valid UTF-8 becomes the lone surrogate U+DC00 + byte, so that
 * `bytesFromText` gives back exactly what came in: a peer with an invalid name keeps that name.
 */
export function textFromBytes(bytes: Uint8Array): string {
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return decodeWithEscapes(bytes);
  }
}

/** Text to UTF-8, lone surrogates U+DC80 to U+DCFF back to the bytes they stand for. */
export function bytesFromText(text: string): Uint8Array {
  if (!/[\udc80-\udcff]/u.test(text)) return encoder.encode(text);
  const parts: Uint8Array[] = [];
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0;
    const isEscape = code >= 0xdc80 && code <= 0xdcff;
    parts.push(isEscape ? Uint8Array.of(code - 0xdc00) : encoder.encode(character));
  }
  return concatBytes(parts);
}

/** Whether the text has U+FFFD, which stands for bytes that we, an editor or a terminal couldn't read as UTF-8. */
export function hasLostBytes(text: string): boolean {
  return text.includes("\ufffd");
}

/** Follows the file and line of a name or an address that `hasLostBytes`. */
export const LOST_BYTES = msg`This line has bytes that aren't UTF-8. Save the file as UTF-8, with the right characters.`;

function decodeWithEscapes(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length;) {
    const size = sequenceSize(bytes, at);
    text +=
      size === 0
        ? String.fromCharCode(0xdc00 + (bytes[at] ?? 0))
        : strictDecoder.decode(bytes.subarray(at, at + size));
    at += Math.max(1, size);
  }
  return text;
}

/** Length of the well-formed UTF-8 sequence at `at`, 0 if there is none. Source: Unicode 15, table 3-7. */
function sequenceSize(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  let size = 2;
  if (first >= 0xf0) size = 4;
  else if (first >= 0xe0) size = 3;
  if (first < 0xc2 || first > 0xf4 || at + size > bytes.length) return 0;
  const second = bytes[at + 1] ?? 0;
  const isOverlong = (first === 0xe0 && second < 0xa0) || (first === 0xf0 && second < 0x90);
  const isSurrogate = first === 0xed && second > 0x9f;
  const isBeyondUnicode = first === 0xf4 && second > 0x8f;
  if (isOverlong || isSurrogate || isBeyondUnicode) return 0;
  for (let i = 1; i < size; i += 1) if (((bytes[at + i] ?? 0) & 0xc0) !== 0x80) return 0;
  return size;
}

/** Lower-case hexadecimal, two digits a byte. */
export function hexFromBytes(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += byte.toString(16).padStart(2, "0");
  return text;
}

/** Standard base64 with padding (RFC 4648 §4). */
export function base64FromBytes(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

/**
 * Reads standard base64 with padding; anything else is an error that never repeats the text, which may be a
 * key.
 */
export function bytesFromBase64(text: string): Result<Uint8Array, string> {
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(text)) return fail(t`has characters that standard base64 does not have`);
  if (text.length % 4 !== 0) return fail(t`is not a multiple of 4 characters long, so not whole base64`);
  return ok(Uint8Array.from(atob(text), (character) => character.charCodeAt(0)));
}

// Small byte arrays are slices of a shared slab, because allocating a buffer per packet costs more than
// copying it.

const SLAB_BYTES = 65_536;
/** Longer copies get a buffer of their own: one of them could fill a slab, or keep a whole slab in memory. */
const SHARED_BYTES_MAX = 4_096;

let slab = new Uint8Array(0);
let used = 0;

/** A new array of `size` zeros. */
export function newBytes(size: number): Uint8Array {
  if (size > SHARED_BYTES_MAX) return new Uint8Array(size);
  if (used + size > slab.length) {
    slab = new Uint8Array(SLAB_BYTES);
    used = 0;
  }
  used += size;
  return slab.subarray(used - size, used);
}

/** A copy of `bytes[start, end)`. */
export function copyBytes(bytes: Uint8Array, start: number, end: number): Uint8Array {
  if (end - start > SHARED_BYTES_MAX) return bytes.slice(start, end);
  const copy = newBytes(end - start);
  copy.set(bytes.subarray(start, end));
  return copy;
}
