/** Reads texts of any size piece by piece, in whatever encoding, also compressed with gzip. */
import { createReadStream, readFileSync, statSync } from "node:fs";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { PasteStream, type Paste } from "../../diagnose/input/paste.ts";
import { decoderFor } from "./decodeText.ts";

/** What can be read of a file or of standard input, and of an archive when it is unpacked. */
export const TEXT_BYTES_MAX = 8 * 1024 ** 3;
const TOO_LARGE = `it has more than ${TEXT_BYTES_MAX / 1024 ** 3} GB. Give the part from the time of the merge`;
/** The encoding is told by this many bytes, so the first part has as many. */
const PART_BYTES = 1_048_576;

export type Bytes = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Why a text can't be read, as a whole sentence without a full stop. */
export class UnreadableText extends Error {}

/** Says at once if the file is too large. */
export function openText(file: string): Bytes {
  const found = statSync(file);
  const { size } = found;
  if (size > TEXT_BYTES_MAX) throw new UnreadableText(TOO_LARGE);
  // Loading Node's file streams takes longer than reading a list.
  return found.isFile() && size < PART_BYTES
    ? [readFileSync(file)]
    : createReadStream(file, { highWaterMark: PART_BYTES });
}

export async function* textParts(bytes: Bytes): AsyncGenerator<string> {
  let decoder: ReturnType<typeof decoderFor> | undefined;
  for await (const part of plainBytes(bytes)) {
    decoder ??= decoderFor(part);
    yield decoder.decode(part, { stream: true });
  }
}

/** `name` is the text's name for people. */
export async function readText(name: string, bytes: Bytes): Promise<Paste> {
  const paste = new PasteStream(name);
  for await (const text of textParts(bytes)) paste.add(text);
  return paste.end();
}

/** The bytes in large parts, unpacked if gzip packed them. */
export async function* plainBytes(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const parts = inParts(bytes);
  const first = await parts.next();
  if (first.done === true) return;
  const all = (async function* () {
    yield first.value;
    yield* parts;
  })();
  const isPacked = first.value[0] === 0x1f && first.value[1] === 0x8b;
  let left = TEXT_BYTES_MAX;
  for await (const part of isPacked ? inParts(unpacked(all)) : all) {
    left -= part.length;
    if (left < 0) throw new UnreadableText(TOO_LARGE);
    yield part;
  }
}

async function* unpacked(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const gunzip = createGunzip({ chunkSize: PART_BYTES / 4 });
  pipeline(bytes, gunzip, () => undefined);
  try {
    for await (const part of gunzip) yield part as Uint8Array;
  } catch {
    throw new UnreadableText(
      "the archive is damaged or incomplete. Copy it again, or give its unpacked folder",
    );
  }
}

async function* inParts(bytes: Bytes): AsyncGenerator<Uint8Array> {
  let held: Uint8Array[] = [];
  let size = 0;
  for await (const part of bytes) {
    held.push(part);
    size += part.length;
    if (size < PART_BYTES) continue;
    yield Buffer.concat(held);
    [held, size] = [[], 0];
  }
  if (size > 0) yield Buffer.concat(held);
}
