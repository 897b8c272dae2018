/**
 * LZW as Go's compress/lzw writes it: least significant bit first, 8-bit literals, codes of 9 to 12 bits,
 * 256 clears the table, 257 ends. Output is byte for byte Go's (1.17 and later, which clear at the start).
 *
 * Source: Go compress/lzw; memberlist util.go, compressPayload.
 */
import { copyBytes, EMPTY_BYTES } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { WireError } from "./error.ts";

const CLEAR = 256;
const END = 257;
const CODE_MAX = 4_095;
const WIDTH_START = 9;
const WIDTH_MAX = 12;

// Scratch buffers that every call reuses: allocating them would cost more than compressing a packet.
/**
 * The code of each string, by its last symbol and the code of its prefix; 0 for none. Only few pages of it
 * are ever used.
 */
const encoderTable = new Uint16Array(256 << WIDTH_MAX);
/** Where each code stands in that table, so that it can be cleared. */
const encoderKeys = new Uint32Array(CODE_MAX + 1);
/** Where each code's string stands in the output, and how long it is. */
const decoderStarts = new Uint32Array(CODE_MAX + 1);
const decoderLengths = new Uint32Array(CODE_MAX + 1);
let encoderOut = new Uint8Array(4_096);
const decoderOut = new Uint8Array(16_384);
/** How far the decoder may write past the end of a string, in bytes. */
const SLACK = 4;
for (let literal = 0; literal < CLEAR; literal += 1) {
  decoderOut[literal] = literal;
  decoderStarts[literal] = literal;
  decoderLengths[literal] = 1;
}

/** Compresses any bytes; the result may be longer than the input. */
export function lzwCompress(input: Uint8Array): Uint8Array {
  return lzwCompressWithin(input, Infinity) ?? EMPTY_BYTES;
}

/**
 * As `lzwCompress`, but gives up as soon as more than `sizeBytesMax` bytes would come out. Writes the code of
 * the longest known string, then adds it plus the next byte to the table. Local state, for speed.
 */
export function lzwCompressWithin(input: Uint8Array, sizeBytesMax: number): Uint8Array | undefined {
  const needed = Math.ceil(input.length * 1.6) + 16;
  if (encoderOut.length < needed) encoderOut = new Uint8Array(needed);
  const out = encoderOut;
  const table = encoderTable;
  const bitsMax = 8 * sizeBytesMax;

  let width = WIDTH_START;
  let highestCode = END;
  out[0] = 0;
  let bitAt = put(out, 0, CLEAR, width);

  let prefix = input[0] ?? 0;
  for (let i = 1; i < input.length; i += 1) {
    const symbol = input[i] ?? 0;
    const key = (symbol << WIDTH_MAX) | prefix;
    const code = table[key] ?? 0;
    if (code !== 0) {
      prefix = code;
      continue;
    }

    bitAt = put(out, bitAt, prefix, width);
    if (bitAt > bitsMax) break;
    prefix = symbol;

    highestCode += 1;
    if (highestCode >> width !== 0) width += 1;
    table[key] = highestCode;
    encoderKeys[highestCode] = key;
    if (highestCode === CODE_MAX) {
      clearTable(highestCode);
      bitAt = put(out, bitAt, CLEAR, width);
      width = WIDTH_START;
      highestCode = END;
    }
  }

  clearTable(highestCode);

  if (input.length > 0) {
    // The last string, which ends with the input, also takes a table entry.
    bitAt = put(out, bitAt, prefix, width);
    highestCode += 1;
    if (highestCode >> width !== 0) width += 1;
    if (highestCode === CODE_MAX) {
      bitAt = put(out, bitAt, CLEAR, width);
      width = WIDTH_START;
    }
  }

  const size = (put(out, bitAt, END, width) + 7) >> 3;
  return size > sizeBytesMax ? undefined : copyBytes(out, 0, size);
}

/**
 * Writes `code` at bit `bitAt` and overwrites the bytes after the first; returns the position of the next
 * bit.
 */
function put(out: Uint8Array, bitAt: number, code: number, width: number): number {
  const at = bitAt >> 3;
  const bits = code << (bitAt & 7);
  out[at] = (out[at] ?? 0) | bits;
  out[at + 1] = bits >> 8;
  out[at + 2] = bits >> 16;
  return bitAt + width;
}

function clearTable(highestCode: number): void {
  for (let code = END + 1; code <= highestCode; code += 1) encoderTable[encoderKeys[code] ?? 0] = 0;
}

/**
 * Decompresses until the end code; output beyond `sizeBytesMax` is an error, not an allocation. The string of
 * each code already stands in the output, so the table keeps only its position and length. The 256 literals
 * stand before the output, so they need no special case. Keeps all state in local variables, for speed: this
 * loop does half of the work for a compressed packet.
 */
export function lzwDecompress(input: Uint8Array, sizeBytesMax: number): Result<Uint8Array, WireError> {
  const starts = decoderStarts;
  const lengths = decoderLengths;
  const sizeMax = CLEAR + sizeBytesMax;
  let out: Uint8Array = decoderOut;
  let outMax = Math.min(out.length - SLACK, sizeMax);

  const bitsMax = 8 * input.length;
  let bitAt = 0;
  let width = WIDTH_START;
  let highestCode = END;
  let size = CLEAR;
  let lastLength = 0;

  for (;;) {
    const at = bitAt >> 3;
    // The three bytes that hold the next code, whatever its width.
    const bits = (input[at] ?? 0) | ((input[at + 1] ?? 0) << 8) | ((input[at + 2] ?? 0) << 16);
    const code = (bits >> (bitAt & 7)) & ((1 << width) - 1);
    bitAt += width;
    if (bitAt > bitsMax) return broken(at, "truncated", "the compressed bytes end before their end code");

    if (code === END) return ok(copyBytes(out, CLEAR, size));
    if (code === CLEAR) {
      width = WIDTH_START;
      highestCode = END;
      lastLength = 0;
      continue;
    }
    if (code > highestCode) return broken(at, "malformed", `code ${code} was never defined`);

    // The newest entry is the previous string plus the next byte, even if that byte is not written yet.
    if (lastLength > 0) {
      starts[highestCode] = size - lastLength;
      lengths[highestCode] = lastLength + 1;
    }

    const length = lengths[code] ?? 0;
    const end = size + length;
    if (end > outMax) {
      if (end > sizeMax) return broken(at, "tooLarge", `decompresses to more than ${sizeBytesMax} bytes`);
      out = grown(out, size, 2 * end + SLACK);
      outMax = Math.min(out.length - SLACK, sizeMax);
    }

    let from = starts[code] ?? 0;
    // Copies forward, byte by byte, because source and target may overlap by one. Always copies four bytes
    // first: most strings are no longer, and this costs less than a mispredicted branch.
    out[size] = out[from] ?? 0;
    out[size + 1] = out[from + 1] ?? 0;
    out[size + 2] = out[from + 2] ?? 0;
    out[size + 3] = out[from + 3] ?? 0;
    for (size += 4, from += 4; size < end; size += 1, from += 1) out[size] = out[from] ?? 0;
    size = end;
    lastLength = length;

    highestCode += 1;
    if (highestCode >> width === 0) continue;
    // A full table takes no new entries until the encoder clears it.
    if (width < WIDTH_MAX) width += 1;
    else {
      lastLength = 0;
      highestCode -= 1;
    }
  }
}

function grown(bytes: Uint8Array, size: number, sizeBytes: number): Uint8Array {
  const larger = new Uint8Array(sizeBytes);
  larger.set(bytes.subarray(0, size));
  return larger;
}

function broken(offset: number, kind: WireError["kind"], message: string): Result<never, WireError> {
  return fail({ kind, offset, layer: "compress", message });
}
