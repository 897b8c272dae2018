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
  LINE_LENGTH_MAX,
  RECORDING_VERSION,
  type AnyLine,
  type HeaderLine,
} from "./lineSchemas.ts";
import { decodeSentence, LineDecoder } from "./decode.ts";
import { mapMessages, type RecordedUpdate } from "./updateSink.ts";

const NO_RECORDING = msg`it isn't a Lanekeeper recording`;

export class RecordingReader {
  header: HeaderLine | undefined;
  /** Why reading stopped: one sentence with the line's number. */
  problem: string | undefined;
  /** The reason in the last line; undefined if the recording is truncated, or still being written. */
  endReason: string | undefined;
  private line = 0;
  private entries = 0;
  private decoder = new LineDecoder();

  /** An independent reader that continues from the same position. */
  copy(): RecordingReader {
    const copy = new RecordingReader();
    copy.header = this.header;
    copy.problem = this.problem;
    copy.endReason = this.endReason;
    copy.line = this.line;
    copy.entries = this.entries;
    copy.decoder = this.decoder.copy();
    return copy;
  }

  /** Reads the next line (without its line break) and returns its entry. Does nothing after a problem. */
  push(text: string): RecordedUpdate | undefined {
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

  private readLine(json: unknown): RecordedUpdate | undefined {
    const line = v.safeParse(anyLine, json);
    if (!line.success) return this.stop(v.summarize(line.issues).split("\n")[0] ?? t`no known line`);
    const entry = this.decode(line.output);
    if (entry === undefined || line.output.kind === "end") return undefined;
    this.entries += 1;
    const sentences = new Map<Message, Message>(
      line.output.sentences?.map(decodeSentence).map((each) => [textOf(each, ENGLISH), each]),
    );
    return sentences.size === 0 ? entry : mapMessages(entry, (text) => sentences.get(text) ?? text);
  }

  private decode(line: AnyLine): RecordedUpdate | undefined {
    switch (line.kind) {
      case "view": {
        const view = this.decoder.view(line);
        return view.ok ? { kind: "view", view: view.value } : this.stop(view.error);
      }
      case "delta": {
        const delta = this.decoder.delta(line);
        return delta.ok ? { kind: "delta", delta: delta.value } : this.stop(delta.error);
      }
      case "event":
        return { kind: "events", events: [this.decoder.event(line)] };
      case "end":
        this.endReason = line.reason;
        return undefined;
      default:
        return unreachable(line);
    }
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
