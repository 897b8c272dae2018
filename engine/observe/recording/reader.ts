/**
 * Reads a recording line by line. The file may be truncated anywhere, and the lines before a broken one stay
 * valid. Never throws.
 */
import * as v from "valibot";
import { unreachable } from "../../base/assert.ts";
import { newerFormat } from "../../base/newerFormat.ts";
import { ENGLISH, msg, t, textOf, type Message } from "../../base/message.ts";
import {
  anyLine,
  headerLine,
  isLineSentence,
  LINE_LENGTH_MAX,
  RECORDING_VERSION,
  type AnyLine,
  type HeaderLine,
  type LineSentence,
} from "./lineSchemas.ts";
import { decodeSentence, LineDecoder } from "./decode.ts";
import { withDetails } from "./details.ts";
import { asLogNews, newsSchema } from "./journalSchema.ts";
import { asRecordedFacts, detailsSchema, factsSchema, unchangedTexts } from "./reportSchemas.ts";
import { MAIN_POOL, mapMessages, type RecordedUpdate, type RecordingEntry } from "./updateSink.ts";

const NO_RECORDING = msg`it isn't a Lanekeeper recording`;

const AS_READ = unchangedTexts(
  v.union([
    v.string(),
    v.pipe(
      v.custom<LineSentence>((value) => isLineSentence(value)),
      v.transform(decodeSentence),
    ),
  ]),
);
const DETAILS = detailsSchema(AS_READ);
const FACTS = factsSchema(AS_READ);
const NEWS = newsSchema(AS_READ);

type PoolLine = Exclude<AnyLine, { kind: "cluster" | "journal" | "end" }>;

export class RecordingReader {
  header: HeaderLine | undefined;
  /** Why reading stopped: one sentence with the line's number. */
  problem: string | undefined;
  /** The reason in the last line; undefined if the recording is truncated, or still being written. */
  endReason: string | undefined;
  private line = 0;
  private entries = 0;
  private decoders = new Map<number, LineDecoder>();

  /** An independent reader that continues from the same position. */
  copy(): RecordingReader {
    const copy = new RecordingReader();
    copy.header = this.header;
    copy.problem = this.problem;
    copy.endReason = this.endReason;
    copy.line = this.line;
    copy.entries = this.entries;
    copy.decoders = new Map([...this.decoders].map(([pool, decoder]) => [pool, decoder.copy()]));
    return copy;
  }

  /** Reads the next line (without its line break) and returns its entry. Does nothing after a problem. */
  push(text: string): RecordingEntry | undefined {
    if (this.problem !== undefined || this.endReason !== undefined) return undefined;
    this.line += 1;
    if (text.trim() === "") return undefined;
    if (text.length > LINE_LENGTH_MAX) return this.stop(t`longer than ${LINE_LENGTH_MAX} characters`);
    const json = parse(text);
    if (json === undefined)
      return this.stop(
        this.header === undefined ? NO_RECORDING : t`not JSON; the recording probably ends there`,
      );
    return this.header === undefined ? this.readHeader(json) : this.readLine(json);
  }

  /** What is wrong with the recording; undefined if it is complete. */
  get report(): string | undefined {
    if (this.problem !== undefined) return this.problem;
    if (this.header === undefined) return t`It is empty.`;
    if (this.entries === 0) return t`It has no view of a pool.`;
    return this.endReason === undefined
      ? t`The recording was interrupted. What was saved is shown.`
      : undefined;
  }

  private readHeader(json: unknown): undefined {
    const begun = v.safeParse(v.pick(headerLine, ["lanekeeper", "version"]), json);
    const newer = begun.success ? newerFormat(begun.output.version, RECORDING_VERSION) : undefined;
    if (newer !== undefined) return this.stop(newer);
    const header = v.safeParse(headerLine, json);
    if (!header.success) return this.stop(NO_RECORDING);
    this.header = header.output;
    return undefined;
  }

  private readLine(json: unknown): RecordingEntry | undefined {
    const line = this.check(anyLine, json);
    if (line === undefined) return undefined;
    if (line.kind === "end") return void (this.endReason = line.reason);
    if (line.kind === "journal") {
      const news = this.check(NEWS, line.news);
      return news && { ...line, news: asLogNews(news) };
    }

    const entry = line.kind === "cluster" ? this.readFacts(line) : this.readUpdate(line);
    if (entry !== undefined) this.entries += 1;
    return entry;
  }

  private readFacts({
    kind,
    atMs,
    facts,
  }: Extract<AnyLine, { kind: "cluster" }>): RecordingEntry | undefined {
    const checked = this.check(FACTS, facts);
    return checked && { kind, atMs, facts: asRecordedFacts(checked) };
  }

  private readUpdate(line: PoolLine): RecordingEntry | undefined {
    const { pool = MAIN_POOL } = line;
    const details = this.check(DETAILS, line.kind === "event" ? {} : (line.details ?? {}));
    const decoder = this.decoders.get(pool) ?? new LineDecoder();
    this.decoders.set(pool, decoder);
    const plain = details && this.decode(line, decoder);
    if (details === undefined || plain === undefined) return undefined;

    const sentences = new Map<Message, Message>(
      line.sentences?.map(decodeSentence).map((each) => [textOf(each, ENGLISH), each]),
    );
    const update = sentences.size === 0 ? plain : mapMessages(plain, (text) => sentences.get(text) ?? text);
    const entry = { ...update, ...(pool !== MAIN_POOL && { pool }) };
    if (entry.kind === "view") return { ...entry, view: withDetails(entry.view, details) };
    return entry.kind === "delta" ? { ...entry, delta: withDetails(entry.delta, details) } : entry;
  }

  private decode(line: PoolLine, decoder: LineDecoder): RecordedUpdate | undefined {
    switch (line.kind) {
      case "view": {
        const view = decoder.view(line);
        return view.ok ? { kind: "view", view: view.value } : this.stop(view.error);
      }
      case "delta": {
        const delta = decoder.delta(line);
        return delta.ok ? { kind: "delta", delta: delta.value } : this.stop(delta.error);
      }
      case "event":
        return { kind: "events", events: [decoder.event(line)] };
      default:
        return unreachable(line);
    }
  }

  private check<Output>(schema: v.GenericSchema<unknown, Output>, json: unknown): Output | undefined {
    const checked = v.safeParse(schema, json);
    return checked.success
      ? checked.output
      : this.stop(v.summarize(checked.issues).split("\n")[0] ?? t`no known line`);
  }

  private stop(what: Message): undefined {
    const rest = this.entries === 0 ? "" : t`The part before that line is shown.`;
    this.problem = t`Line ${this.line} cannot be read: ${what}. ${rest}`.trim();
    return undefined;
  }
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}
