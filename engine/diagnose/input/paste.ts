/**
 * Reads pasted text, from one agent or from several, with or without shell prompts. Returns the evidence in it, and the
 * lines that were not understood. Never throws; bounded by `LINES_MAX` and the limits of the readers.
 */
import { detached } from "../../base/json.ts";
import { RepeatedSecrets } from "../../base/repeatedSecrets.ts";
import type { Evidence, TextLine } from "../evidence/evidence.ts";
import type { Block, BlockReader, Rows } from "./block.ts";
import { readCommand, readHeading, readIgnorable, readLeftOut } from "./commandLine.ts";
import { aboveLine, readJoinedRows, shownLine, splitLines, takeDiffApart, takeHostsApart } from "./lines.ts";
import { logReader, readBanner, readBareFact, readCommandResult } from "./logBlocks.ts";
import { LOG_CHARS_MAX, readAnyForm, readLogLine, readLogLines } from "./logLine.ts";
import { MessageCounter, type MessageSummary } from "./messageGroups.ts";
import { findCauses, findEntry } from "../catalog/lookup.ts";
import { continuationEnd, isJsonPart, openEnvelope, withoutEnvelope } from "./envelope.ts";
import { takeMarksAway } from "./marks.ts";
import { PasteReader } from "./pasteReader.ts";
import { hideInQuotes } from "./quotedSecrets.ts";
import { readRingPage } from "./ringPages.ts";
import { readMembers, readPeers } from "./tables.ts";
import { plainPrompts } from "./terminal.ts";
import { valueReader } from "./values.ts";
import { joinWrapped, joinWrappedLogs } from "./wrapped.ts";

export interface Paste {
  readonly evidence: Evidence;
  readonly messages: MessageSummary;
  readonly lines: number;
  /** The first lines that were not understood; `unreadCount` counts all of them. */
  readonly unread: readonly TextLine[];
  readonly unreadCount: number;
  /** The text has more lines or lists than are read. */
  readonly isCutOff: boolean;
}

/** Most unread lines that are shown. */
const UNREAD_MAX = 20;

/** The order matters: a log line, which is looked for before, may contain anything, and root's `#` looks like a heading. */
function readersOfOnePart(): readonly BlockReader[] {
  return [
    readRingPage,
    readJoinedRows,
    readMembers,
    readPeers,
    readLeftOut,
    valueReader(),
    readIgnorable,
    readCommand,
    readBannerOrHeading,
    readCommandResult,
    readBareFact,
  ];
}

/** `from` names the text for people, for example by its file name. */
export function readPaste(text: string, from: string): Paste {
  const reader = new PasteStream(from);
  reader.add(text);
  return reader.end();
}

/** Characters of a log that are read at once. */
const PART_CHARS = 2_000_000;
/** Most characters of a text that is no log, which is read as a whole. */
const WHOLE_CHARS_MAX = 256_000_000;
/** How far from its end a part may be cut, in lines. */
const BOUNDARY_LINES = 100;

/** Reads a text that comes in pieces. Of a log that is larger than memory, only what it tells is kept. */
export class PasteStream {
  private readonly reader: PasteReader;
  private readonly readLog = logReader();
  private readonly unread: TextLine[] = [];
  private readonly counter: MessageCounter;
  private readonly secrets = new RepeatedSecrets();
  private counted = 0;
  private unreadCount = 0;
  private open = "";
  /** As long as `open` is shorter, nobody looks for the end of a part. */
  private partChars = PART_CHARS;
  /** The lines that are being read, and how many came before. */
  private lines: string[] = [];
  private linesBefore = 0;
  private isCutOff = false;

  constructor(private readonly from: string) {
    this.counter = new MessageCounter(from);
    this.reader = new PasteReader(
      from,
      (at) => this.lineAt(at),
      (text, place) => readPaste(text, place).evidence,
    );
  }

  add(text: string): void {
    if (this.isCutOff) return;
    this.open += text;
    while (this.open.length > this.partChars) {
      const end = endOfPart(this.open, this.partChars);
      if (end === undefined) this.partChars *= 2;
      else {
        this.read(this.open.slice(0, end));
        this.open = this.open.slice(end);
        this.partChars = PART_CHARS;
      }
    }
    this.isCutOff = this.open.length > WHOLE_CHARS_MAX;
  }

  end(): Paste {
    this.read(this.open);
    this.open = "";
    if (this.isCutOff) this.reader.breakOff(this.linesBefore);
    const paste = {
      evidence: this.reader.evidence(),
      messages: this.counter.end(),
      lines: this.linesBefore,
      unread: this.unread,
      unreadCount: this.unreadCount,
      isCutOff: this.isCutOff || this.reader.hasMoreLists,
    };
    return this.secrets.isEmpty ? paste : hideInQuotes(paste, this.secrets.hide);
  }

  private read(text: string): void {
    this.secrets.collect(text);
    const { lines, isCutOff } = splitLines(text);
    for (const own of [...takeDiffApart(lines), ...takeHostsApart(lines)])
      this.reader.takeHost(own, this.linesBefore);
    takeMarksAway(lines);
    plainPrompts(lines);
    joinWrapped(lines);
    joinWrappedLogs(lines);
    this.lines = lines;
    this.counted = 0;
    this.isCutOff ||= isCutOff;
    const readers = [this.readLog, ...readersOfOnePart()];
    const before = this.linesBefore;
    for (let at = 0; at < lines.length;) {
      const block = firstBlock(readers, lines, at, this.reader);
      if (block === undefined || block.next === at + 1 || block.kind === "log")
        this.count(at, block === undefined || ["log", "banner", "found"].includes(block.kind));
      if (block === undefined) {
        this.unreadCount += 1;
        if (this.unread.length < UNREAD_MAX) this.unread.push(this.lineAt(before + at));
        this.reader.passOver(before + at, lines[at] ?? "");
        at += 1;
        continue;
      }
      this.reader.take(before === 0 ? block : movedDown(block, before), before + at);
      // A reader may leave the rest of its last line to be read next. That line is shorter then, so the loop ends.
      at = block.next;
    }
    this.linesBefore += lines.length;
  }

  private count(at: number, isMessage: boolean): void {
    const { lines, linesBefore } = this;
    const whole = lines[at] ?? "";
    if (at < this.counted || whole.trim() === "") return;
    const next = continuationEnd(lines, at + 1);
    const below = lines.slice(at + 1, next).map((line) => withoutEnvelope(line, whole));
    for (const opened of openEnvelope(whole)) {
      if (isJsonPart(whole) && isJsonPart(opened.text)) continue;
      const read = readLogLine(opened) ?? { ...readAnyForm(""), text: opened.text };
      const [text = "", ...others] = [...read.text.split("\n"), read.reason, ...below].map((line) =>
        line.slice(0, 2_000).trim(),
      );
      const more = others.filter((line) => line !== "" && line !== '"');
      const meaning = { match: findEntry(text), causes: findCauses([text, ...more].join("\n")) };
      if (!isMessage && meaning.match === undefined) continue;
      this.counted = next;
      this.counter.add({ ...read, level: read.level.replace(/^ERR$/, "ERROR"), text, more }, meaning, {
        line: linesBefore + at + 1,
        lineEnd: linesBefore + next,
        above: () => aboveLine(lines, at).slice(-2_000),
      });
    }
  }

  private lineAt(at: number): TextLine {
    const index = at - this.linesBefore;
    const text = shownLine(this.lines[index] ?? "", aboveLine(this.lines, index));
    return { from: this.from, line: at + 1, text };
  }
}

/** A line of any program's log. A machine's journal has an agent's lines among many others. */
const TIMED = /^[^\s"{[].{0,100}\d\d:\d\d:\d\d/;

/** Where a log can be cut: between two of its messages. Undefined in any other text. */
function endOfPart(text: string, from: number): number | undefined {
  let end = text.lastIndexOf("\n", from) + 1;
  for (let count = 0; end > 0 && count < BOUNDARY_LINES; count += 1) {
    const start = text.lastIndexOf("\n", end - 2) + 1;
    const next = text.indexOf("\n", end);
    const isBetween = [text.slice(start, end - 1), text.slice(end, next < 0 ? undefined : next)].every(
      (line) => TIMED.test(line) || readLogLines(line.slice(0, LOG_CHARS_MAX)).length > 0,
    );
    if (isBetween) return end;
    end = start;
  }
  return undefined;
}

/** The block as it stands in the whole text. Its strings are copies: a part of a text keeps all of it in memory. */
function movedDown(block: Block, lines: number): Block {
  const rows = <Value>(table: Rows<Value>): Rows<Value> => ({
    ...table,
    rows: table.rows.map((row) => ({ ...row, at: row.at + lines })),
  });
  const next = block.next + lines;
  switch (block.kind) {
    case "members":
      return { ...block, next, table: rows(block.table) };
    case "peers":
      return { ...block, next, table: rows(block.table) };
    case "found":
    case "outputs":
      return { ...block, next, unreadAt: block.unreadAt.map((at) => at + lines) };
    case "log":
      return {
        ...block,
        next,
        told: block.told.map((told) => {
          if (told.facts.length === 0) return told;
          const own = detached(told);
          return { ...own, facts: own.facts.map((fact) => ({ ...fact, line: fact.line + lines })) };
        }),
      };
    default:
      return { ...block, next };
  }
}

function firstBlock(
  readers: readonly BlockReader[],
  lines: string[],
  at: number,
  { command, open }: PasteReader,
): Block | undefined {
  for (const read of readers) {
    const block = read(lines, at, command, open);
    if (block !== undefined) return block;
  }
  return undefined;
}

function readBannerOrHeading(lines: string[], at: number): Block | undefined {
  return readHeading(lines, at) ?? readBanner(lines, at);
}
