/**
 * The compress wrapper: `09` and a struct { Algo: 0, Buf: LZW bytes }. Source: memberlist util.go
 * compressPayload.
 */
import { EMPTY_BYTES } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { WireError } from "./error.ts";
import { lzwCompress, lzwCompressWithin, lzwDecompress } from "./lzw.ts";
import { COMPRESS, MESSAGE_TYPE } from "./messages.ts";
import { MsgpackReader } from "./msgpack.ts";
import { MsgpackWriter } from "./msgpackWriter.ts";

const writer = new MsgpackWriter();
const WRAPPER_BYTES = 13;

/** Wraps a message; the result may be longer than the message. */
export function compress(message: Uint8Array): Uint8Array {
  return wrapped(lzwCompress(message));
}

/** As `compress`, but undefined where the result would not be shorter than the message. */
export function compressIfShorter(message: Uint8Array): Uint8Array | undefined {
  const packed = lzwCompressWithin(message, message.length - WRAPPER_BYTES - 1);
  return packed === undefined || packed.length + wrapperBytes(packed.length) >= message.length
    ? undefined
    : wrapped(packed);
}

/** Bytes that the wrapper adds to `packedBytes`: `09 82`, both keys, the algorithm, the buffer's header. */
function wrapperBytes(packedBytes: number): number {
  if (packedBytes < 32) return WRAPPER_BYTES;
  return WRAPPER_BYTES + (packedBytes <= 0xffff ? 2 : 4);
}

function wrapped(packed: Uint8Array): Uint8Array {
  writer.byte(MESSAGE_TYPE.compress);
  writer.mapHeader(2);
  writer.key(COMPRESS, 0);
  writer.uint(0);
  writer.key(COMPRESS, 1);
  writer.raw(packed);
  return writer.finish();
}

/** Only Grafana's memberlist sends this, if `memberlist.compression_algorithm` is set to it. */
const SNAPPY = 1;

/** Unwraps a message that begins with type 9; at most `sizeBytesMax` bytes come out. */
export function decompress(bytes: Uint8Array, sizeBytesMax: number): Result<Uint8Array, WireError> {
  const reader = new MsgpackReader(bytes, 1, "compress");
  let algorithm = 0;
  let packed: Uint8Array = EMPTY_BYTES;
  const header = reader.struct();
  for (let i = 0; i < header >> 1 && reader.error === undefined; i += 1) {
    const field = reader.field(COMPRESS, header, i);
    if (field === 0) algorithm = reader.uint(0xff);
    else if (field === 1) packed = reader.raw();
    else reader.skip();
  }
  if (reader.error !== undefined) return fail(reader.error);
  if (algorithm === SNAPPY) return snappyDecompress(packed, sizeBytesMax);
  if (algorithm !== 0) {
    const message = `compression algorithm ${algorithm} is not known, only 0 (LZW) and 1 (snappy)`;
    return fail({ kind: "unsupported", offset: 1, layer: "compress", message });
  }
  return lzwDecompress(packed, sizeBytesMax);
}

function broken(message: string, offset: number): Result<never, WireError> {
  return fail({ kind: "malformed", offset, layer: "compress", message });
}

/**
 * Unpacks a Snappy block, which newer members of Loki, Tempo and Mimir may send, to at most `sizeBytesMax`
 * bytes. Source: google/snappy format_description.txt.
 */
export function snappyDecompress(packed: Uint8Array, sizeBytesMax: number): Result<Uint8Array, WireError> {
  let at = 0;
  const readUint = (bytes: number): number => {
    let value = 0;
    for (let i = 0; i < bytes; i += 1) value += (packed[at++] ?? 0) * 2 ** (8 * i);
    return value;
  };

  let size = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = readUint(1);
    size += (byte & 0x7f) * 2 ** shift;
    if (shift > 28 || at > packed.length) return broken("the length of the snappy block has no end", at);
    if (byte < 0x80) break;
  }
  if (size > sizeBytesMax) {
    const message = `the snappy block unpacks to ${size} bytes; at most ${sizeBytesMax} are read`;
    return fail({ kind: "tooLarge", offset: 0, layer: "compress", message });
  }

  const out = new Uint8Array(size);
  let written = 0;

  while (at < packed.length) {
    const tag = readUint(1);
    const kind = tag & 3;
    const isLiteral = kind === 0;
    const lengthBits = tag >> 2;
    let length = 1 + lengthBits;
    let distance = 0;
    if (isLiteral) {
      if (lengthBits >= 60) length = 1 + readUint(lengthBits - 59);
    } else if (kind === 1) {
      length = 4 + (lengthBits & 7);
      distance = (tag >> 5) * 256 + readUint(1);
    } else distance = readUint(kind === 2 ? 2 : 4);

    const hasSource = isLiteral ? at + length <= packed.length : distance > 0 && distance <= written;
    if (!hasSource || written + length > size)
      return broken("the snappy block refers to bytes that are not there", at);

    if (isLiteral) {
      out.set(packed.subarray(at, at + length), written);
      at += length;
    } else {
      // A copy may read what it writes, which repeats a pattern.
      for (let i = 0; i < length; i += 1) out[written + i] = out[written + i - distance] ?? 0;
    }
    written += length;
  }

  return written === size ? ok(out) : broken("the snappy block ends early", at);
}
