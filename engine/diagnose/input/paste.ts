/**
 * Reads a pasted text or a log of any size, in one pass. Each part of it goes through the same stages:
 *
 *     decode          colors, curly quotes, a mail's source                      decode.ts
 *     skim            frequent routine lines, from the second part on            skim.ts
 *     separate        the sides of a diff, the outputs of several hosts          outputs.ts
 *     strip quotes    a mail's `>`                                               stripPrefixes.ts
 *     unwrap logs     lines that a screen wrapped or truncated                   unwrapLogs.ts
 *     classify        log lines, out of their envelopes                          logLine.ts
 *     clean tables    other lines: numbers, frames, prompts, wrapping            unwrapTables.ts and others
 *     parse           lists, Raft's peers, commands, log messages                parser.ts
 *
 * A new shape of input belongs into one of them. What none understands is reported as unread. Never throws.
 */
import { RepeatedSecrets } from "../../base/repeatedSecrets.ts";
import type { Clues } from "../evidence/evidence.ts";
import { cluesIn } from "./text/clues.ts";
import { decode } from "./cleanup/decode.ts";
import { mapRuns, type Line } from "./text/line.ts";
import { createClassifier, readLogLines } from "./logs/logLine.ts";
import { separateOutputs } from "./cleanup/separateOutputs.ts";
import { Parser, type Paste } from "./parser.ts";
import { readPodFile } from "./lists/podJson.ts";
import { hideInQuotes } from "./quotedSecrets.ts";
import { skim } from "./logs/skim.ts";
import { stripQuotes, stripTableMarks } from "./cleanup/stripPrefixes.ts";
import { normalizePrompts } from "./text/terminal.ts";
import { unwrapLogs } from "./cleanup/unwrapLogs.ts";
import { unwrapTables } from "./cleanup/unwrapTables.ts";

export type { Paste };

/** `from` names the text for people, for example by its file name. */
export function readPaste(text: string, from: string): Paste {
  const stream = new PasteStream(from);
  stream.add(text);
  return stream.end();
}

/** Only a text longer than any paste is split, so the stages see all of a paste together. */
const FIRST_PART_CHARS = 2_000_000;
/** Small parts keep garbage collection cheap. */
const PART_CHARS = 60_000;
/** Most characters of a text that is no log, which is read as a whole. */
const WHOLE_CHARS_MAX = 256_000_000;

/** Reads a text that comes in pieces. Of a log, only the facts and the groups of messages stay in memory. */
export class PasteStream {
  private readonly classify = createClassifier();
  private readonly parser: Parser;
  private readonly secrets = new RepeatedSecrets();
  /** What has come and is not read yet. */
  private pending = "";
  /** Doubles while no part can end, so that a long text that is no log isn't searched again and again. */
  private partChars = FIRST_PART_CHARS;
  private readonly clues: Clues[] = [];
  private lineCount = 0;
  private isCutOff = false;

  constructor(private readonly from: string) {
    this.parser = new Parser(from, readPaste);
  }

  add(text: string): void {
    if (this.isCutOff) return;
    this.pending += text;
    while (this.pending.length > this.partChars && !this.isCutOff) {
      const end = findPartEnd(this.pending, this.partChars);
      if (end === undefined) this.partChars *= 2;
      else {
        this.readPart(this.pending.slice(0, end));
        this.pending = this.pending.slice(end);
        this.partChars = PART_CHARS;
      }
    }
    this.isCutOff ||= this.pending.length > WHOLE_CHARS_MAX;
  }

  end(): Paste {
    const podFile = this.lineCount === 0 ? readPodFile(this.pending, this.from) : undefined;
    if (podFile !== undefined)
      return { ...this.parser.end(podFile.lines, false), evidence: podFile.evidence };
    this.readPart(this.pending);
    this.pending = "";
    const { evidence, messages, ...rest } = this.parser.end(this.lineCount, this.isCutOff);
    const groups = messages.groups.map((group) => ({ ...group, program: this.clues[0]?.program }));
    const paste = {
      ...rest,
      messages: { ...messages, groups },
      evidence: { ...evidence, clues: this.clues },
    };
    return this.secrets.isEmpty ? paste : hideInQuotes(paste, this.secrets.hide);
  }

  private readPart(text: string): void {
    const lines = this.isCutOff ? undefined : decode(text, this.lineCount + 1);
    this.isCutOff = lines === undefined;
    if (lines === undefined) return;
    this.secrets.collect(text);
    if (this.lineCount === 0) this.clues.push(cluesIn(text));
    const skimmed = this.lineCount === 0 ? undefined : skim(lines);
    this.lineCount = lines.at(-1)?.lastNumber ?? this.lineCount;
    const { outputs, rest } = separateOutputs(skimmed?.lines ?? lines);
    for (const output of outputs) {
      const parser = new Parser(this.from, readPaste);
      parser.parse(this.prepare(output.lines));
      this.parser.builder.addOutput(output, parser.builder.evidence());
    }
    this.parser.parse(this.prepare(rest));
    for (const [entry, count] of skimmed?.repeats ?? []) this.parser.counter.addRepeats(entry, count);
  }

  private prepare(lines: readonly Line[]): readonly Line[] {
    const classified = this.classify(unwrapLogs(stripQuotes(lines)));
    return mapRuns(
      classified,
      ({ messages }) => messages.length === 0,
      (run) => unwrapTables(normalizePrompts(stripTableMarks(run))),
    );
  }
}

/** A line of any program's log. A machine's journal has an agent's lines among many others. */
const TIMED = /^[^\s"{[].{0,100}\d\d:\d\d:\d\d/;
/** How far back from its limit a part may end, in lines. */
const BOUNDARY_LINES = 100;

/** Where a log can be split: between two of its messages. Undefined in any other text. */
function findPartEnd(text: string, limit: number): number | undefined {
  let end = text.lastIndexOf("\n", limit) + 1;
  for (let count = 0; end > 0 && count < BOUNDARY_LINES; count += 1) {
    const start = text.lastIndexOf("\n", end - 2) + 1;
    const next = text.indexOf("\n", end);
    const around = [text.slice(start, end - 1), text.slice(end, next < 0 ? undefined : next)];
    if (around.every((line) => TIMED.test(line) || readLogLines(line).length > 0)) return end;
    end = start;
  }
  return undefined;
}
