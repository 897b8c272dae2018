/**
 * The entry point for reading text. A "paste" is any text that a user gives us: a terminal session, a ticket, or a log
 * file of any size. The result, a `Paste`, has the evidence for the detectors (member lists, Raft peers, facts from
 * logs) and a summary of the log messages. For example, the output of `consul members` gives one member list, even if a
 * mail quoted and wrapped it.
 *
 * The text is read in one pass. A long log is split into parts, and each part goes through the same stages:
 *
 *     decode          removes colors, curly quotes and a mail's encoding           `cleanup/decode.ts`
 *     skim            only counts frequent routine lines, from the second part on  `logs/skim.ts`
 *     separate        takes apart the sides of a diff, or several hosts' outputs   `cleanup/separateOutputs.ts`
 *     strip quotes    removes a mail's `>`                                         `cleanup/stripPrefixes.ts`
 *     unwrap logs     joins wrapped log lines, and marks truncated ones            `cleanup/unwrapLogs.ts`
 *     classify        finds the log lines, also behind syslog's prefix or in JSON  `logs/logLine.ts`
 *     clean tables    undoes numbering, frames and wrapping in the other lines     `cleanup/unwrapTables.ts` and others
 *     parse           reads member lists, Raft peers, commands and log messages    `parser.ts`
 *
 * Support for a new shape of input belongs in one of these stages. A line that no stage understands is reported as
 * unread. Reading never throws.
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

/** The size of the first part. It exceeds anything pasted by hand, so the stages see such a text all at once. */
const FIRST_PART_CHARS = 2_000_000;
/** The size of later parts. Small parts keep garbage collection cheap. */
const PART_CHARS = 60_000;
/** Only a log can be split into parts. Any other text is read as a whole, and is given up beyond this size. */
const WHOLE_CHARS_MAX = 256_000_000;

/**
 * Reads a text that arrives in chunks, such as a large file. Of a log, only the extracted facts and the message counts
 * stay in memory.
 */
export class PasteStream {
  private readonly classify = createClassifier();
  private readonly parser: Parser;
  private readonly secrets = new RepeatedSecrets();
  /** The text that has arrived but hasn't been read yet. */
  private pending = "";
  /**
   * The size of the next part. It doubles whenever no place to split is found, so that a long text that isn't a log
   * isn't searched again for every chunk.
   */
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

  /** Runs the stages from "strip quotes" to "clean tables". The last one sees only lines without a log message. */
  private prepare(lines: readonly Line[]): readonly Line[] {
    const classified = this.classify(unwrapLogs(stripQuotes(lines)));
    return mapRuns(
      classified,
      ({ messages }) => messages.length === 0,
      (run) => unwrapTables(normalizePrompts(stripTableMarks(run))),
    );
  }
}

/** Matches a log line of any program by its time of day. A machine's journal has the agent's lines among many others. */
const TIMED = /^[^\s"{[].{0,100}\d\d:\d\d:\d\d/;
/** How far back from its limit a part may end, in lines. */
const BOUNDARY_LINES = 100;

/**
 * Finds an index at or before `limit` where the text can be split safely: between two log lines. Undefined if there is
 * no such place nearby, as in a table or a JSON document.
 */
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
