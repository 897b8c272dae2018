/**
 * Reads what `consul debug` and `nomad operator debug` write, packed or not: member lists, Raft's peers and logs. All other files,
 * among them the agents' settings with their tokens, are passed over.
 * Source: consul command/debug/debug.go; nomad command/operator_debug.go.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { joinEvidence } from "../../diagnose/evidence/evidence.ts";
import { joinSummaries } from "../../diagnose/input/messageGroups.ts";
import { PasteStream, type Paste } from "../../diagnose/input/paste.ts";
import type { ReadText } from "../../diagnose/verdict/diagnosis.ts";
import { openText, plainBytes, readText, UnreadableText, type Bytes } from "./readText.ts";

const TELLING =
  /(?:^|\/)(?:(?:consul-agent-)?members\.json|cluster\.json|operator-raft\.json|listpeers\.json|[\w.-]+\.log)$/;
/** Nomad writes its state at each interval, one folder for each; the last one counts. */
const INTERVAL = /(?:^|\/)(?:interval|nomad)\/\d{4}\//;

/** A text of any kind, or an archive of one of these commands. */
export async function readGiven(name: string, given: Bytes): Promise<Paste> {
  const parts = plainBytes(given);
  const first = await parts.next();
  if (first.done === true) return readText(name, parts);
  const bytes = (async function* () {
    yield first.value;
    yield* parts;
  })();
  return isTar(first.value) ? readArchive(name, bytes) : readText(name, bytes);
}

async function readArchive(name: string, bytes: AsyncIterable<Uint8Array>): Promise<Paste> {
  const texts = new Map<string, PasteStream>();
  await readTar(bytes, (file) => {
    if (!TELLING.test(file)) return undefined;
    const paste = new PasteStream(`${name}: ${file}`);
    texts.set(file.replace(INTERVAL, "/"), paste);
    const decoder = new TextDecoder();
    return (part) => {
      paste.add(decoder.decode(part, { stream: true }));
    };
  });
  const read = joined([...texts.values()].map((text) => text.end()));
  if (read === undefined)
    throw new UnreadableText(
      "the archive has no member list and no log. Expected one of `consul debug` or `nomad operator debug`",
    );
  return read;
}

/** Those of the given places that are folders of one of these commands. */
export async function readDebugFolders(places: readonly string[]): Promise<ReadText[]> {
  const found: ReadText[] = [];
  for (const name of places) {
    const isFolder = existsSync(name) && statSync(name).isDirectory();
    const paste = isFolder ? await readFolder(name) : undefined;
    if (paste !== undefined) found.push({ name, argument: name, ...paste });
  }
  return found;
}

async function readFolder(folder: string): Promise<Paste | undefined> {
  const all = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const names = all.map((file) => file.replaceAll("\\", "/")).sort();
  // Both commands write one, and no data folder of an agent has it.
  if (!names.some((file) => /(?:^|\/)index\.json$/.test(file))) return undefined;
  const files = new Map<string, string>();
  for (const file of names) if (TELLING.test(file)) files.set(file.replace(INTERVAL, "/"), file);
  const pastes: Paste[] = [];
  for (const file of files.values())
    pastes.push(await readText(`${folder}: ${file}`, openText(path.join(folder, file))));
  return joined(pastes);
}

function joined(pastes: readonly Paste[]): Paste | undefined {
  if (pastes.length === 0) return undefined;
  return {
    evidence: joinEvidence(pastes.map(({ evidence }) => evidence)),
    messages: joinSummaries(pastes.map(({ messages }) => messages)),
    lines: pastes.reduce((sum, { lines }) => sum + lines, 0),
    unread: pastes.flatMap(({ unread }) => unread).slice(0, 20),
    unreadCount: pastes.reduce((sum, { unreadCount }) => sum + unreadCount, 0),
    isCutOff: pastes.some(({ isCutOff }) => isCutOff),
  };
}

// Reads a tar archive as it comes. Source: POSIX pax, "ustar Interchange Format" and "pax Extended Header".

const BLOCK_BYTES = 512;

type Take = (part: Uint8Array) => void;

function isTar(beginning: Uint8Array): boolean {
  return textAt(beginning, 257, 5) === "ustar";
}

/** `open` is asked for each file who takes its bytes; nobody if it returns undefined. */
async function readTar(
  bytes: AsyncIterable<Uint8Array>,
  open: (name: string) => Take | undefined,
): Promise<void> {
  let held: Uint8Array = new Uint8Array();
  let take: Take | undefined;
  /** Bytes of the open file, and those that fill its last block. */
  let [left, filling] = [0, 0];
  let longName = "";
  let hasEnded = false;
  for await (const part of bytes) {
    held = held.length === 0 ? part : Buffer.concat([held, part]);
    while (held.length > 0) {
      if (left > 0) {
        take?.(held.subarray(0, left));
        const taken = Math.min(left, held.length);
        held = held.subarray(taken);
        left -= taken;
      } else if (filling > 0) {
        const skipped = Math.min(filling, held.length);
        held = held.subarray(skipped);
        filling -= skipped;
      } else if (held.length < BLOCK_BYTES) break;
      else {
        const header = held.subarray(0, BLOCK_BYTES);
        held = held.subarray(BLOCK_BYTES);
        hasEnded = header.every((byte) => byte === 0);
        if (hasEnded) continue;
        left = parseInt(textAt(header, 124, 12), 8);
        if (!isTar(header) || !(left >= 0)) throw new UnreadableText(DAMAGED);
        filling = (BLOCK_BYTES - (left % BLOCK_BYTES)) % BLOCK_BYTES;
        const kind = textAt(header, 156, 1);
        const prefix = textAt(header, 345, 155);
        const name = longName || `${prefix === "" ? "" : `${prefix}/`}${textAt(header, 0, 100)}`;
        longName = "";
        if (kind === "x" || kind === "L")
          take = (bytesOfName) => (longName += nameIn(Buffer.from(bytesOfName).toString("utf8"), kind));
        else take = kind === "0" || kind === "" ? open(name) : undefined;
      }
    }
  }
  if (left > 0 || !hasEnded) throw new UnreadableText(DAMAGED);
}

const DAMAGED = "the archive is damaged or incomplete. Copy it again, or give its unpacked folder";

/** A name of more than 100 characters stands before its file: alone, or as the field `path`. */
function nameIn(text: string, kind: "x" | "L"): string {
  return (kind === "L" ? /^[^\0]*/.exec(text)?.[0] : /^\d+ path=(.*)$/m.exec(text)?.[1]) ?? "";
}

function textAt(bytes: Uint8Array, from: number, size: number): string {
  const text = Buffer.from(bytes.subarray(from, from + size)).toString("latin1");
  return (/^[^\0]*/.exec(text)?.[0] ?? "").trim();
}
