/** The last stage of reading a text: gives each line to the first reader that knows it, and collects the results. */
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
import { readPodTable } from "./lists/podTable.ts";
import { isProse, messagesQuotedIn } from "./text/prose.ts";
import { readRingPage } from "./lists/ringPages.ts";
import { readJoinedRows, readMembers, readPeers } from "./lists/tables.ts";
import { valueReader } from "./lists/values.ts";

export interface Paste {
  readonly evidence: Evidence;
  /** Its log messages, and the lines that may be some. */
  readonly messages: MessageSummary;
  readonly lines: number;
  /** The first lines that were not understood; `unreadCount` counts all of them. */
  readonly unread: readonly TextLine[];
  readonly unreadCount: number;
  /** The first line of an agent's config in the text, and whether the text is nothing else. */
  readonly config?: { readonly line: number; readonly isWhole: boolean } | undefined;
  /** The text has more lines or lists than are read. */
  readonly isCutOff: boolean;
  /** A debug archive, which people take for a picture of the whole cluster. */
  readonly isArchive?: true;
}

/** The order matters: root's prompt `#` looks like a heading, and a remark such as `--- snip ---` too. */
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

/** Most unread lines that are shown. */
const UNREAD_MAX = 20;

export class Parser {
  readonly builder: EvidenceBuilder;
  readonly counter: MessageCounter;
  private readonly unread: TextLine[] = [];
  private unreadCount = 0;
  private offset = 0;
  private configLine: number | undefined;
  /** The text has more than a config and comments. */
  private hasOther = false;
  /** What the text has of `/v1/status/leader`. A leader that any server names wins. */
  private leader: string | undefined;
  /** The index of the first line that is not part of a counted message. */
  private uncounted = 0;

  /** `readNested` reads an output that stands inside of a value. */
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

    for (let at = 0; at < lines.length;) {
      const cursor = new PartCursor(part, at);
      if (cursor.line.messages.length > 0) at = this.parseLogLine(cursor);
      else if (isEnvelopeOnly(cursor.line.text)) {
        this.builder.addBlock({ kind: "ignorable", next: at + 1 }, cursor);
        at += 1;
      } else {
        const block = this.readLeader(texts, at) ?? this.firstBlock(readers, texts, at);
        if (block === undefined) this.parseUnknownLine(cursor, texts[at] ?? "");
        else this.builder.addBlock(block, cursor);
        if (block?.kind === "config") this.configLine ??= cursor.line.number;
        else this.countBareLine(cursor, block);
        this.hasOther ||= block?.kind !== "config" && !/^\s*(?:#|\/\/|$)/.test(cursor.line.text);
        at = block?.next ?? at + 1;
        // The rest is shorter than its line was, so the loop ends.
        if (block?.rest !== undefined) texts[at] = block.rest;
      }
    }

    this.offset += lines.length;
  }

  end(lines: number, isCutOff: boolean): Paste {
    const { leader, configLine } = this;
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
      config: configLine === undefined ? undefined : { line: configLine, isWhole },
      lines,
      unread: this.unread,
      unreadCount: this.unreadCount,
      isCutOff: isCutOff || this.builder.hasMoreLists,
    };
  }

  /** It completes the answer to `/v1/status/peers`. curl ends it without a line break, so a prompt may follow. */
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

  /** Returns where the next message begins. */
  private parseLogLine(cursor: PartCursor): number {
    const below = readContinuation(cursor.part.lines, cursor.at);
    for (const first of cursor.line.messages) {
      const message = withContinuation(first, below);
      const parsed = readLogMessage(message, cursor.line);
      this.builder.addMessage(message, parsed, cursor);
      this.counter.add(message, parsed, cursor, below.length, this.builder.logs.run, this.builder.section);
    }
    return cursor.at + 1 + below.length;
  }

  private parseUnknownLine(cursor: PartCursor, text: string): void {
    const read = readUnknownLine(text);
    if (read !== undefined) return this.builder.addMessage(read.message, read.parsed, cursor);
    this.unreadCount += 1;
    if (this.unread.length < UNREAD_MAX) this.unread.push(cursor.quote(text));
    this.builder.addUnread(cursor, text);
  }

  /** People paste messages without time and level. Tables, prompts and headings are no messages. */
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

const SYSTEMD_LINE = /\bsystemd\[\d+\]: |^-- (?:Logs|Journal|Boot|Reboot|No entries)|^[●×○] \S+\.service\b/;

/** The banner that an agent prints at its start. `==>` alone isn't enough: fatal errors begin with it too. */
const BANNER_LINE =
  /(?:^|[:|]) {4,}[A-Z][\w .()/-]{2,40}: |==> (?:Starting|Load|Log data|View and|Newer|\w+ agent )/;

function withContinuation(message: LogLine, below: readonly string[]): LogLine {
  return below.length === 0 ? message : { ...message, text: [message.text, ...below].join("\n") };
}
