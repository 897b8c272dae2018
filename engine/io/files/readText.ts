/** Reads texts of any size piece by piece, also compressed with gzip. */
import { createReadStream, existsSync, readFileSync, statSync } from "node:fs";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { PasteStream, type Paste } from "../../diagnose/input/paste.ts";
import { decoderFor } from "./decodeText.ts";

/** What can be read of a file or of standard input, and of an archive when it is unpacked. */
export const TEXT_BYTES_MAX = 8 * 1024 ** 3;
const TOO_LARGE = `it has more than ${TEXT_BYTES_MAX / 1024 ** 3} GB. Give the part from the time of the merge`;
/** The minimum size of the first part, which shows what kind of file it is. */
const FIRST_PART_BYTES = 1_048_576;
/** Each read costs a trip to another thread. */
const READ_BYTES = 524_288;

export type Bytes = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Why a text can't be read, as a whole sentence without a full stop. */
export class UnreadableText extends Error {}

/** Opens a file for reading. Throws right away if it is too large. */
export function openText(file: string): Bytes {
  const found = statSync(file);
  const { size } = found;
  if (size > TEXT_BYTES_MAX) throw new UnreadableText(TOO_LARGE);
  // Loading Node's file streams takes longer than reading a list.
  return found.isFile() && size < FIRST_PART_BYTES
    ? [readFileSync(file)]
    : createReadStream(file, { highWaterMark: READ_BYTES });
}

/** A pipe may never end, so it is read only if the user names it, and not because it lies in a folder. */
export function isPipe(file: string): boolean {
  return existsSync(file) && statSync(file).isFIFO();
}

export async function* textParts(bytes: Bytes): AsyncGenerator<string> {
  let decoder: ReturnType<typeof decoderFor> | undefined;
  for await (const part of plainBytes(bytes)) {
    if (decoder === undefined) {
      decoder = decoderFor(part);
      refuseBinary(part, decoder.encoding);
    }
    yield decoder.decode(part, { stream: true });
  }
  if (decoder !== undefined) yield decoder.decode();
}

/** Magic bytes of formats that users mistake for plain logs, with advice on extracting the text. */
const SIGNATURES: readonly (readonly [RegExp, string])[] = [
  [/^PK\x03\x04/, "a zip archive. Unpack it first, with `unzip`"],
  [/^7z\xbc\xaf/, "a 7-Zip archive. Unpack it first, with `7z x`"],
  [/^\xfd7zXZ/, "packed with xz. Pipe it in: `xzcat FILE | lanekeeper … -`"],
  [/^BZh\d1AY/, "packed with bzip2. Pipe it in: `bzcat FILE | lanekeeper … -`"],
  [/^\x28\xb5\x2f\xfd/, "packed with zstd. Pipe it in: `zstdcat FILE | lanekeeper … -`"],
  [/^\x04\x22\x4d\x18/, "packed with lz4. Pipe it in: `lz4cat FILE | lanekeeper … -`"],
  [/^LPKSHHRH/, "a journal of systemd. Pipe it in: `journalctl --file FILE | lanekeeper … -`"],
  [/^%PDF-/, "a PDF document. Copy its text into a file"],
];
const SAMPLE_BYTES = 8_192;
/** Random bytes have twice this share of control characters, and programs more. A damaged log has a few. */
const CONTROL_SHARE_MAX = 0.05;

function refuseBinary(beginning: Uint8Array, encoding: string): void {
  const bytes = Buffer.from(beginning.subarray(0, SAMPLE_BYTES)).toString("latin1");
  const known = SIGNATURES.find(([signature]) => signature.test(bytes));
  if (known !== undefined) throw new UnreadableText(`it is ${known[1]}`);
  // A crash, or logrotate's copytruncate, leaves a run of zeros in a log.
  const sample = bytes.replace(/\0+/g, "\0");
  const controls = sample.match(/[\0-\x06\x0e-\x1a\x1c-\x1f]/g)?.length ?? 0;
  if (!encoding.startsWith("utf-16") && controls > 1 + CONTROL_SHARE_MAX * sample.length)
    throw new UnreadableText(
      "it isn't text in UTF-8, or in UTF-16 with a byte order mark. Give a log, or the output of a command",
    );
}

/** `name` is the text's name for people. */
export async function readText(name: string, bytes: Bytes): Promise<Paste> {
  const paste = new PasteStream(name);
  for await (const text of textParts(bytes)) paste.add(text);
  return paste.end();
}

/** The bytes with a large first part, unpacked if gzip packed them. */
export async function* plainBytes(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const parts = withLargeFirstPart(bytes);
  const first = await parts.next();
  if (first.done === true) return;
  const all = (async function* () {
    yield first.value;
    yield* parts;
  })();
  const isPacked = first.value[0] === 0x1f && first.value[1] === 0x8b;
  let left = TEXT_BYTES_MAX;
  for await (const part of isPacked ? withLargeFirstPart(unpacked(all)) : all) {
    left -= part.length;
    if (left < 0) throw new UnreadableText(TOO_LARGE);
    yield part;
  }
}

async function* unpacked(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const gunzip = createGunzip({ chunkSize: 65_536 });
  pipeline(bytes, gunzip, () => undefined);
  try {
    for await (const part of gunzip) yield part as Uint8Array;
  } catch {
    throw new UnreadableText(
      "the archive is damaged or incomplete. Copy it again, or give its unpacked folder",
    );
  }
}

async function* withLargeFirstPart(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const held: Uint8Array[] = [];
  let size = 0;
  for await (const part of bytes) {
    if (size >= FIRST_PART_BYTES) yield part;
    else {
      held.push(part);
      size += part.length;
      if (size >= FIRST_PART_BYTES) yield Buffer.concat(held.splice(0));
    }
  }
  if (size > 0 && held.length > 0) yield Buffer.concat(held);
}
