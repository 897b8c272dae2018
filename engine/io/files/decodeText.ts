/**
 * Turns the bytes of a user's file into text. A byte order mark decides; otherwise it is UTF-8, and other bytes become
 * U+FFFD. Source: WHATWG Encoding Standard, "decode".
 */
import type { Readable } from "node:stream";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";

export const NOT_TEXT = "not a text file in UTF-8, or in UTF-16 with a byte order mark";

export function decodeText(bytes: Uint8Array): string {
  return decoderFor(bytes).decode(bytes);
}

/** Like `decodeText`, but throws for binary data, and for UTF-16 without a mark. Both have zeros. */
export function requireText(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  if (text.includes("\0")) throw new Error(NOT_TEXT);
  return text;
}

/** The decoder for a text that begins like this. With `ignoreBOM`, the mark stays in the text. */
export function decoderFor(beginning: Uint8Array, options?: { readonly ignoreBOM: boolean }) {
  return new TextDecoder(getBOMEncoding(beginning) ?? "utf-8", options);
}

/** Reads a stream to its end, or until it has more than `bytesMax` bytes, which the caller must check. */
export async function readStream(stdin: Readable, bytesMax = Infinity): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of stdin) {
    const bytes = Buffer.from(chunk as Uint8Array);
    chunks.push(bytes);
    sizeBytes += bytes.length;
    if (sizeBytes > bytesMax) break;
  }
  return Buffer.concat(chunks);
}
