/**
 * The last stage in parsing pasted text (`paste.ts`): walks through its cleaned-up lines, and builds the result, a `Paste`.
 * A line that earlier stages have recognized as a log line is read as a log message. Any other line is offered to the
 * "readers" in `createReaders`, each of which parses one kind of content. The first one that recognizes it returns a
 * "block": one or more lines that belong together. For example, `srv-1$ consul members` is a `command` block, and the table
 * below it is a `members` block. `EvidenceBuilder` turns blocks and messages into "evidence" (member lists, Raft peers,
 * pods, and what the logs say), and `MessageCounter` counts the messages by kind.
 */
import type { Evidence, TextLine } from "../evidence/evidence.ts";
import { leaderOf } from "../evidence/raft.ts";
import type { ParsedBlock, BlockReader } from "./text/block.ts";
import { readBanner, readCommand, readHeading, readIgnorable, readLeftOut } from "./text/commandLine.ts";
import { configReader } from "./text/configs.ts";
import { isEnvelopeOnly, openEnvelope } from "./logs/envelope.ts";
import { EvidenceBuilder } from "./evidenceBuilder.ts";
import { isJsonPart } from "./logs/logExports.ts";
import { PartCursor, type Line, type LogLine } from "./text/line.ts";
import { readBareLine } from "./logs/logLine.ts";
import { readContinuation, readLogMessage, readMessage, readUnknownLine } from "./logs/logMessage.ts";
import { MessageCounter, type MessageSummary } from "./logs/messageGroups.ts";
import { ObserversInLog } from "./logs/observers.ts";
import { readPodTable } from "./lists/podTable.ts";
import { isProse, messagesQuotedIn } from "./text/prose.ts";
import { readRingPage } from "./lists/ringPages.ts";
import { readJoinedRows, readMembers, readPeers } from "./lists/tables.ts";
import { valueReader } from "./lists/values.ts";

/** An agent's config inside a text. */
export interface ConfigText {
  /** The number of its first line. */
  readonly line: number;
  /** With its secrets, so only the linter may see it. */
  readonly source: string;
}

/** Everything that was read from one text, whether it was pasted or came from a file. */
export interface Paste {
  readonly evidence: Evidence;
  /** The text's log messages, grouped by kind. Unrecognized lines are included, since they may be messages too. */
  readonly messages: MessageSummary;
  /** The number of lines in the text. */
  readonly lines: number;
  /** The first lines that were not understood; `unreadCount` counts all of them. */
  readonly unread: readonly TextLine[];
  readonly unreadCount: number;
  /** Set if the text contains an agent's config: the first few, and whether the text has nothing else. */
  readonly config?: { readonly all: readonly ConfigText[]; readonly isWhole: boolean } | undefined;
  /** The text exceeded a limit on its size or on the number of lists, so some of it is missing from this result. */
  readonly isCutOff: boolean;
  /** The text came from a debug archive. It shows one agent's view, though people take it for the whole cluster's. */
  readonly isArchive?: true;
}

/**
 * The readers, in the order in which they are tried. `readHeading` must come late, because root's prompt
 * (`# consul members`) and a note such as `--- snip ---` also look like headings.
 */
function createReaders(): readonly BlockReader[] {
  return [
    configReader(),
    readPodTable,
    readRingPage,
    readJoinedRows,
    readMembers,
    readPeers,
    readLeftOut,
    valueReader(),
    readIgnorable,
    readCommand,
    readHeading,
    readBanner,
  ];
}

/** The maximum number of unread lines that are kept for display. */
const UNREAD_MAX = 20;
const CONFIGS_MAX = 20;

export class Parser {
  readonly builder: EvidenceBuilder;
  readonly counter: MessageCounter;
  private readonly observers = new ObserversInLog();
  private readonly unread: TextLine[] = [];
  private unreadCount = 0;
  /** How many lines the earlier calls of `parse` have had. A long log is parsed in several parts. */
  private offset = 0;
  private readonly configs: ConfigText[] = [];
  /** The text has more than a config and comments. */
  private hasOther = false;
  /** The pasted answer to `/v1/status/leader`: an address, or "" for no leader. The first address wins over any "". */
  private leader: string | undefined;
  /** The index of the first line that is not part of a counted message. */
  private uncounted = 0;

  /**
   * `from` is the text's name for people. `readNested` reads a command's output that is embedded in the text, such as
   * the `stdout` string in Ansible's JSON.
   */
  constructor(
    private readonly from: string,
    readNested: (text: string, from: string) => { readonly evidence: Evidence },
  ) {
    this.builder = new EvidenceBuilder(from, (text, name) => readNested(text, name).evidence);
    this.counter = new MessageCounter(from);
  }

  parse(lines: readonly Line[]): void {
    const part = { from: this.from, lines, offset: this.offset };
    const texts = lines.map(({ text }) => text);
    const readers = createReaders();
    this.observers.find(lines);

    for (let at = 0; at < lines.length;) {
      const cursor = new PartCursor(part, at);
      if (cursor.line.messages.length > 0) at = this.parseLogLine(cursor);
      // A line that a log viewer added, such as journalctl's `-- Reboot --`, or the header of a CSV export.
      else if (isEnvelopeOnly(cursor.line.text)) {
        this.builder.addBlock({ kind: "ignorable", next: at + 1 }, cursor);
        at += 1;
      } else {
        const block = this.readLeader(texts, at) ?? this.firstBlock(readers, texts, at);
        if (block === undefined) this.parseUnknownLine(cursor, texts[at] ?? "");
        else this.builder.addBlock(block, cursor);
        if (block?.kind === "config") this.keepConfig(lines.slice(at, block.next));
        else this.countBareLine(cursor, block);
        this.hasOther ||= block?.kind !== "config" && !/^\s*(?:#|\/\/|$)/.test(cursor.line.text);
        at = block?.next ?? at + 1;
        // The block ended in the middle of a line, so read the rest of that line next. The rest is shorter than the
        // line, so the loop terminates.
        if (block?.rest !== undefined) texts[at] = block.rest;
      }
    }

    this.offset += lines.length;
  }

  end(lines: number, isCutOff: boolean): Paste {
    const { leader, configs } = this;
    const messages = this.counter.end();
    const isWhole = !this.hasOther && messages.count === 0;
    const evidence = this.builder.evidence();
    const raft = evidence.raft.map((each) =>
      leader === undefined || leaderOf(each) !== undefined ? each : { ...each, leader },
    );
    return {
      evidence: {
        ...evidence,
        raft,
        leaders: leader ? [leader] : [],
        failedStarts: this.counter.starts.end(),
      },
      messages,
      config: configs.length === 0 ? undefined : { all: configs, isWhole },
      lines,
      unread: this.unread,
      unreadCount: this.unreadCount,
      isCutOff: isCutOff || this.builder.hasMoreLists,
    };
  }

  /** Puts back the lines that earlier stages have dropped, so that each setting keeps its line number. */
  private keepConfig(lines: readonly Line[]): void {
    const line = lines[0]?.number;
    if (line === undefined || this.configs.length >= CONFIGS_MAX) return;
    const parts = lines.map(
      ({ number, text }, at) => "\n".repeat(Math.max(0, number - (lines[at - 1]?.number ?? line))) + text,
    );
    this.configs.push({ line, source: parts.join("") });
  }

  /**
   * Reads the line below `curl …/v1/status/leader`, such as `"10.1.0.1:8300"`. `end` adds this leader to Raft
   * configurations that name none, like the answer to `/v1/status/peers`. curl prints no final line break, so the next
   * prompt may follow on the same line.
   */
  private readLeader(texts: readonly string[], at: number): ParsedBlock | undefined {
    if (texts[at - 1]?.includes("/v1/status/leader") !== true) return undefined;
    const [, leader] = /^"([^"\s]+:\d+|)"/.exec(texts[at] ?? "") ?? [];
    if (leader === undefined) return undefined;

    this.leader ||= leader;
    return { kind: "ignorable", next: at + 1 };
  }

  private firstBlock(
    readers: readonly BlockReader[],
    texts: readonly string[],
    at: number,
  ): ParsedBlock | undefined {
    for (const read of readers) {
      const block = read(texts, at, this.builder.command, this.builder.open);
      if (block !== undefined) return block;
    }
    return undefined;
  }

  /** Reads the messages of a log line, with their continuation lines. Returns the index of the first line after them. */
  private parseLogLine(cursor: PartCursor): number {
    const below = readContinuation(cursor.part.lines, cursor.at);
    for (const first of cursor.line.messages) {
      const message = withContinuation(first, below);
      const parsed = this.observers.reread(readLogMessage(message, cursor.line));
      this.builder.addMessage(message, parsed, cursor);
      this.counter.add(message, parsed, cursor, below.length, this.builder.logs.run, this.builder.section);
    }
    return cursor.at + 1 + below.length;
  }

  /** Handles a line that no reader recognized: it is either a log line in an unknown format, or is recorded as unread. */
  private parseUnknownLine(cursor: PartCursor, text: string): void {
    const read = readUnknownLine(text);
    if (read !== undefined) return this.builder.addMessage(read.message, read.parsed, cursor);
    this.unreadCount += 1;
    if (this.unread.length < UNREAD_MAX) this.unread.push(cursor.quote(text));
    this.builder.addUnread(cursor, text);
  }

  /**
   * Counts a line without a time and a level as a log message, because people often paste only the message, such as
   * `No cluster leader`. A line that a reader took for a row, a prompt or a heading counts only if the catalog of known
   * log lines matches it. If the line is a person's sentence that quotes known messages, the quotes are counted
   * instead.
   */
  private countBareLine(cursor: PartCursor, block: ParsedBlock | undefined): void {
    const { line, part, at, index } = cursor;
    const isMultiLineBlock = block !== undefined && block.next !== at + 1;
    if (index < this.uncounted || line.text === "" || isMultiLineBlock) return;
    const countsIfUnknown = block === undefined || block.kind === "banner" || block.kind === "found";
    const below = readContinuation(part.lines, at);
    for (const opened of openEnvelope(line.text)) {
      const bare = withContinuation(readBareLine(opened), below);
      const parsed = readMessage(bare.text);
      if (isJsonPart(opened.text) || (!countsIfUnknown && parsed.match === undefined)) continue;

      const isFrame = BANNER_LINE.test(line.text) || SYSTEMD_LINE.test(line.text);
      const isSentence = !isFrame && opened.text === line.text && isProse(line.text, parsed);
      const quotes = isSentence ? messagesQuotedIn(line.text) : [];
      const { logs, section } = this.builder;
      for (const text of quotes.length > 0 ? quotes : [bare.text]) {
        const message = { ...bare, text, isFrame, isProse: isSentence };
        this.counter.add(message, readMessage(text), cursor, below.length, logs.run, section);
      }
      this.uncounted = index + 1 + below.length;
    }
  }
}

/** A line that systemd or journalctl wrote, such as `systemd[1]: Started Consul.` or `-- Reboot --`. */
const SYSTEMD_LINE = /\bsystemd\[\d+\]: |^-- (?:Logs|Journal|Boot|Reboot|No entries)|^[●×○] \S+\.service\b/;

/** The banner that an agent prints at its start. `==>` alone isn't enough: fatal errors begin with it too. */
const BANNER_LINE =
  /(?:^|[:|]) {4,}[A-Z][\w .()/-]{2,40}: |==> (?:Starting|Load|Log data|View and|Newer|\w+ agent )/;

function withContinuation(message: LogLine, below: readonly string[]): LogLine {
  return below.length === 0 ? message : { ...message, text: [message.text, ...below].join("\n") };
}
