/**
 * Reads what `consul debug` and `nomad operator debug` write, packed or not: member lists, Raft's peers, the
 * agent's own state, and logs. All else, such as the agent's settings with their tokens, is passed over.
 * Source: consul command/debug/debug.go; nomad command/operator_debug.go.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { asRecord, field, parseJson } from "../../base/foreignJson.ts";
import { joinEvidence } from "../../diagnose/evidence/evidence.ts";
import { joinSummaries } from "../../diagnose/input/logs/messageGroups.ts";
import { PasteStream, type Paste } from "../../diagnose/input/paste.ts";
import type { ReadText } from "../../diagnose/answer/diagnosis.ts";
import { isPipe, openText, plainBytes, readText, textParts, UnreadableText, type Bytes } from "./readText.ts";

const WANTED =
  /(?:^|\/)(?:(?:consul-agent-)?members\.json|agent(?:-self)?\.json|cluster\.json|operator-raft\.json|listpeers\.json|[\w.-]+\.log)$/;
const AGENT = /agent(?:-self)?\.json$/;
const AGENT_CHARS_MAX = 16_000_000;
/** Consul 1.8 ends each log with up to a million empty lines. */
const PADDING = /\n{100,}/g;
/** Nomad writes its state at each interval, one folder for each; the last one counts. */
const INTERVAL = /(?:^|\/)(?:interval|nomad)\/\d{4}\//;

/** Reads any text, or an archive of `consul debug` or `nomad operator debug`. */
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
  const texts = new Map<string, Paste>();
  for await (const { file, parts } of readWantedFiles(bytes))
    texts.set(file.replace(INTERVAL, "/"), await readFile(`${name}: ${file}`, parts));
  const read = joined([...texts.values()]);
  if (read === undefined)
    throw new UnreadableText(
      "the archive has no member list and no log. Expected one of `consul debug` or `nomad operator debug`",
    );
  return read;
}

/** Reads the paths that are unpacked debug archives, and skips all others. */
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
  // Both debug commands write an index.json. An agent's data folder has none.
  if (!names.some((file) => /(?:^|\/)index\.json$/.test(file))) return undefined;
  const files = new Map<string, string>();
  for (const file of names)
    if (WANTED.test(file) && !isPipe(path.join(folder, file))) files.set(file.replace(INTERVAL, "/"), file);
  const pastes: Paste[] = [];
  for (const file of files.values())
    pastes.push(await readFile(`${folder}: ${file}`, textParts(openText(path.join(folder, file)))));
  return joined(pastes);
}

async function readFile(name: string, parts: AsyncIterable<string>): Promise<Paste> {
  const paste = new PasteStream(name);
  if (AGENT.test(name)) paste.add(await statsIn(parts));
  // A client of Consul is in no WAN pool, and writes `null` for its members.
  else for await (const text of parts) if (text !== "null") paste.add(text.replace(PADDING, "\n"));
  return paste.end();
}

/** What `consul info` and `nomad agent-info` print: the leader, Raft's peers, and the numbers of members. */
async function statsIn(parts: AsyncIterable<string>): Promise<string> {
  let whole = "";
  for await (const text of parts) if (whole.length < AGENT_CHARS_MAX) whole += text;
  const json = parseJson(whole);
  const agent = json.ok ? asRecord(json.value) : undefined;
  const stats = field(agent, "Stats") ?? field(agent, "stats");
  return stats === undefined ? "" : JSON.stringify(stats);
}

/** Each file numbers its runs from 0, but in one text a number must stand for one log. */
function* renumbered(files: readonly Paste[]): Generator<Paste> {
  let next = 0;
  for (const { evidence, messages, ...rest } of files) {
    const first = next;
    const logs = evidence.logs.map((log) => ({ ...log, run: first + log.run }));
    const runs = messages.runs.map((run) => ({ ...run, number: first + run.number }));
    yield { ...rest, evidence: { ...evidence, logs }, messages: { ...messages, runs } };
    for (const { run } of logs) next = Math.max(next, run + 1);
    for (const { number } of runs) next = Math.max(next, number + 1);
  }
}

function joined(files: readonly Paste[]): Paste | undefined {
  if (files.length === 0) return undefined;
  const pastes = [...renumbered(files)];
  return {
    evidence: joinEvidence(pastes.map(({ evidence }) => evidence)),
    messages: joinSummaries(pastes.map(({ messages }) => messages)),
    lines: pastes.reduce((sum, { lines }) => sum + lines, 0),
    unread: pastes.flatMap(({ unread }) => unread).slice(0, 20),
    unreadCount: pastes.reduce((sum, { unreadCount }) => sum + unreadCount, 0),
    isCutOff: pastes.some(({ isCutOff }) => isCutOff),
    isArchive: true,
  };
}

/** Streams the archive: the caller reads each file's text before it asks for the next file. */
async function* readWantedFiles(bytes: AsyncIterable<Uint8Array>) {
  const { ReadableStream, WritableStream } = await import("node:stream/web");
  const { createTarDecoder } = await import("modern-tar");
  const entries = ReadableStream.from(bytes).pipeThrough(createTarDecoder({ strict: true }));
  for await (const { header, body } of explainDamage(entries)) {
    if (header.type === "file" && WANTED.test(header.name))
      yield { file: header.name, parts: explainDamage(textParts(body)) };
    // In modern-tar 0.8.7, `body.cancel()` can cut off a later file, whose reader then waits forever.
    else await body.pipeTo(new WritableStream()).catch(() => undefined); // The next entry reports the error.
  }
}

async function* explainDamage<T>(stream: AsyncIterable<T>): AsyncGenerator<T> {
  try {
    yield* stream;
  } catch (error) {
    if (error instanceof UnreadableText) throw error;
    throw new UnreadableText(
      "the archive is damaged or incomplete. Copy it again, or give its unpacked folder",
    );
  }
}

/** Source: POSIX pax, "ustar Interchange Format", the field `magic`. */
function isTar(beginning: Uint8Array): boolean {
  return Buffer.from(beginning.subarray(257, 262)).toString("latin1") === "ustar";
}
