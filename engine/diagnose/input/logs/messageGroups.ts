/**
 * Groups and counts the log messages of a text, for both `lanekeeper diagnose` and `lanekeeper explain`. For example,
 * 500 lines like `memberlist: Suspect web-3 has failed, no acks received` become one group with the count 500, three
 * lines to quote, and the first few members that they name.
 *
 * Messages are grouped by what the catalog of known log lines (`../../catalog`) finds in them: the "entry" that matches
 * the whole message, and the "causes", which are known errors inside it such as `connection refused`. `../parser.ts`
 * feeds the `MessageCounter`, which also passes each message on to `failures.ts`, `runs.ts` and `starts.ts`.
 */
import { copyText } from "../../../base/collections.ts";
import { hideSecretsOf } from "../../../base/hideSecrets.ts";
import { detached } from "../../../base/json.ts";
import type { ProductId } from "../../../base/products.ts";
import type { CatalogEntry, Cause, Match } from "../../catalog/entry.ts";
import { findEntry, type Meaning } from "../../catalog/lookup.ts";
import type { TextLine } from "../../evidence/evidence.ts";
import type { FailedAttempt } from "../../evidence/failure.ts";
import { FailureCounter, inOneLine, type LoggedFailure } from "./failures.ts";
import type { PartCursor, LogLine } from "../text/line.ts";
import { splitMessage, type ParsedMessage } from "./logMessage.ts";
import { RunRecorder, type MessagePosition, type Run } from "./runs.ts";
import { hideRefusedValues, mayRepeatConfig } from "./startErrors.ts";
import { StartWatcher } from "./starts.ts";
import { IP } from "../text/tokens.ts";

/** One message, without its secrets. */
export interface LogMessage extends Pick<LogLine, "host" | "level" | "logger" | "product"> {
  /** First and last line in the text, from 1. */
  readonly line: number;
  readonly lineEnd: number;
  /** The first line of the message, without time, level and logger. */
  readonly text: string;
  /** The other lines of the message, and the error where the format has a field for it. */
  readonly more: readonly string[];
}

/**
 * Messages with the same entry and the same causes. Messages without an entry must also have the same level, and the
 * same words apart from numbers.
 */
export interface LogMessageGroup extends Meaning {
  readonly key: string;
  readonly first: LogMessage;
  readonly count: number;
  /**
   * The first few messages, to quote. For unknown lines without a level, also every later one that names a new IP address.
   */
  readonly lines: readonly TextLine[];
  /** The first few members that the messages are about. */
  readonly members: readonly string[];
  /** It is about gossip, joins, rings or Raft. */
  readonly isAboutPool: boolean;
  /** The lines aren't the log proper: they come from a startup banner or from systemd, and contain no known error. */
  readonly isFrame: boolean;
  /** A person wrote the messages, or quoted them in a sentence. */
  readonly isProse: boolean;
  /** The first failed attempt that its messages report, if any. */
  readonly failure: FailedAttempt | undefined;
  /** The program that wrote the surrounding text, inferred from all of its lines. */
  readonly program?: ProductId | undefined;
}

export interface MessageSummary {
  /** In the order in which they first appear. */
  readonly groups: readonly LogMessageGroup[];
  readonly failures: readonly LoggedFailure[];
  readonly runs: readonly Run[];
  readonly count: number;
  /** The number of messages with neither an entry nor a cause. */
  readonly unknown: number;
  /** Whether unknown messages were dropped at the limit of groups. */
  readonly isCutOff: boolean;
}

/** Whether the catalog says that these messages are part of normal work. `match.of` is their entry in it. */
export function isHarmless({ match }: Meaning): boolean {
  return match?.of.weight === "routine";
}

/** Whether the text has real log lines, with a level, and not just bare messages or a command's output. */
export function hasLogLines({ groups }: MessageSummary): boolean {
  return groups.some(({ first }) => first.level !== "");
}

export const WARNING_LEVEL = /^(?:WARN|ERR|CRIT|FATAL|PANIC)/;
const POOL_WORDS =
  /memberlist|serf|raft|gossip|autopilot|join|leader|quorum|\b(?:ring|member|peer|cluster)s?\b/i;

/** The maximum number of unknown groups. Applies separately to warnings about the pool and to other messages. */
const UNKNOWN_GROUPS_MAX = 5_000;
const LINES_MAX = 3;
const ADDRESSES_MAX = 10_000;
const ADDRESS = new RegExp(IP, "g");
const MEMBERS_MAX = 9;
/** Unknown messages are grouped by this many leading characters. */
const KEY_CHARS = 200;

interface OpenGroup extends LogMessageGroup {
  count: number;
  failure: FailedAttempt | undefined;
  readonly lines: TextLine[];
  readonly members: string[];
}

export class MessageCounter {
  private readonly groups = new Map<string, OpenGroup>();
  /** How many more groups without an entry may be added; negative once a message was dropped. */
  private readonly room = { warnings: UNKNOWN_GROUPS_MAX, others: UNKNOWN_GROUPS_MAX };
  private readonly addresses = new Set<string>();
  private count = 0;
  private unknown = 0;

  private readonly runs = new RunRecorder();
  private readonly failures: FailureCounter;
  readonly starts = new StartWatcher();

  constructor(private readonly from: string) {
    this.failures = new FailureCounter(from, this.runs);
  }

  /**
   * Counts one message. `below` is the number of its continuation lines, and `run` the number of the `AgentLog` that it
   * belongs to. `section` is the heading and the prompt's host above it, which tell agents apart.
   */
  add(
    message: LogLine,
    parsed: ParsedMessage,
    cursor: PartCursor,
    below: number,
    run: number,
    section: string,
  ): void {
    const { match, causes } = parsed;
    const key = keyOf(message, parsed);
    const { number: line, text: whole } = cursor.line;

    const quote = (): TextLine => {
      const { text, more } = splitMessage(message.text);
      return { from: this.from, line, text: inOneLine([text, ...more].map(hiderFor(message, cursor))) };
    };
    const start =
      message.isProse === true
        ? undefined
        : this.starts.follow({ message, match, line: whole, section, key, quote });
    const place = placeOf(message, parsed, line, run, start);
    for (const { kind, peer } of parsed.turns) this.runs.note(kind, peer, place);

    this.count += 1;
    const failure = this.failures.add(message, parsed, place, (text) => hiderFor(message, cursor)(text));
    if (match === undefined && causes.length === 0) this.unknown += 1;

    const group = this.groups.get(key) ?? this.open(key, message, parsed, cursor, below);
    if (group === undefined) return;

    group.count += 1;
    group.failure ??= failure;
    this.runs.note(group.key, isHarmless(group) ? "" : parsed.peer, place);

    if (this.hasNewAddress(group, message) || group.lines.length < LINES_MAX) {
      const text =
        group.count === 1 ? group.first.text : hiderFor(message, cursor)(splitMessage(message.text).text);
      group.lines.push({ from: this.from, line: cursor.line.number, text: detached(text) });
    }

    const member = group.members.length < MEMBERS_MAX ? match?.names["member"] : undefined;
    if (member !== undefined && !group.members.includes(member)) group.members.push(detached(member));
  }

  /** Adds the number of routine lines that `skim.ts` dropped. It keeps the first of each kind, so their group exists. */
  addRepeats({ id }: CatalogEntry, count: number): void {
    const group = this.groups.get(id);
    this.count += count;
    if (group !== undefined) group.count += count;
  }

  end(): MessageSummary {
    const { count, unknown, room } = this;
    return {
      groups: [...this.groups.values()],
      runs: this.runs.end(),
      failures: this.failures.end(),
      count,
      unknown,
      isCutOff: Math.min(room.warnings, room.others) < 0,
    };
  }

  /**
   * Whether a message without an entry or a level has an IP address that is new to its group. Remembers the addresses.
   */
  private hasNewAddress({ key, match }: LogMessageGroup, { level, text }: LogLine): boolean {
    const { size } = this.addresses;
    if (match !== undefined || level !== "" || size >= ADDRESSES_MAX) return false;
    for (const ip of text.match(ADDRESS) ?? []) this.addresses.add(copyText(`${key} ${ip}`));
    return this.addresses.size > size;
  }

  /** Starts a group with this message as its first; undefined if the message has no entry and the limit is reached. */
  private open(key: string, message: LogLine, { match, causes }: Meaning, cursor: PartCursor, below: number) {
    const { host, level, logger, product } = message;
    const { text, more } = splitMessage(message.text);
    const isAboutPool = POOL_WORDS.test([logger, text, ...more, match?.of.saidBy].join(" "));
    const room = isAboutPool && WARNING_LEVEL.test(level) ? "warnings" : "others";
    if (match === undefined) {
      this.room[room] -= 1;
      if (this.room[room] < 0) return undefined;
    }

    const hide = hiderFor(message, cursor);
    const line = cursor.line.number;
    const lineEnd = cursor.moveTo(cursor.at + below).line.lastNumber;
    const first = detached({
      line,
      lineEnd,
      host,
      level,
      logger,
      product,
      text: hide(text),
      more: more.map(hide),
    });

    // Hide secrets in the values that the catalog's patterns captured. Out of context, a node ID looks like a token, so
    // keep any value that is still visible in the whole message.
    const hideName = (name = ""): string => detached(first.text.includes(name) ? name : hide(name));
    const hideNames = <Of extends CatalogEntry | Cause>({ of, names }: Match<Of>): Match<Of> => ({
      of,
      names: Object.fromEntries(Object.entries(names).map(([name, value]) => [name, hideName(value)])),
    });

    const group: OpenGroup = {
      key: detached(key),
      // Entries that are only counted capture no names, so match again.
      match: match && hideNames(match.of.isOnlyCounted ? (findEntry(text) ?? match) : match),
      causes: causes.map(hideNames),
      first,
      count: 0,
      failure: undefined,
      lines: [],
      members: [],
      isAboutPool,
      isFrame: message.isFrame === true && causes.length === 0,
      isProse: message.isProse === true,
    };
    this.groups.set(group.key, group);
    return group;
  }
}

/** The key of a message's group, such as `member-join`, or `WARN?disk is #% full` for a message without an entry. */
function keyOf({ level, text, isProse }: LogLine, { match, causes }: Meaning): string {
  let key = match?.of.id ?? `${level}?${text.slice(0, KEY_CHARS).replace(/\n.*|\d+/gs, "#")}`;
  for (const { of } of causes) key += `|${of.id}`;
  return isProse === true ? `${key}|prose` : key;
}

/** Raft, RPC and yamux wait this long, so their last timeouts are logged after the problem is fixed. */
const TIMEOUT_MS = 10_000;
/** A failed probe is logged when it ends, which in a WAN pool is this long after it began. */
const PROBE_MS = 5_000;
const TIMED_OUT = /(?:dial|read) tcp \S+ i\/o timeout|keepalive/;

/** Where and when a message was logged. For a timeout, `waitedMs` says how much earlier the failed call began. */
function placeOf(
  { time, text }: LogLine,
  { match }: Meaning,
  line: number,
  run: number,
  start: MessagePosition["start"],
): MessagePosition {
  const { id, call = "gossip", isOnlyCounted } = match?.of ?? {};
  let waitedMs = id === "udp-broken-tcp-works" ? PROBE_MS : 0;
  if (call !== "gossip" && TIMED_OUT.test(text)) waitedMs = TIMEOUT_MS;

  // Copy the substring, or it would keep the whole chunk of text in memory.
  return { run, line, waitedMs, start, time: isOnlyCounted ? time : copyText(time) };
}

/**
 * Returns a function that hides secrets in any piece of this message, using the whole message and the line above as
 * context.
 */
function hiderFor(message: LogLine, cursor: PartCursor): (text: string) => string {
  const { text, more } = splitMessage(message.text);
  const hide = hideSecretsOf([[cursor.above(), text, ...more].join("\n  ")]);
  return mayRepeatConfig(text) ? (part) => hide(hideRefusedValues(part)) : hide;
}

/** The messages of several texts together. */
export function joinSummaries(summaries: readonly MessageSummary[]): MessageSummary {
  const groups = new Map<string, LogMessageGroup>();
  for (const group of summaries.flatMap((summary) => summary.groups)) {
    const before = groups.get(group.key);
    groups.set(group.key, before === undefined ? group : joinGroups(before, group));
  }
  return {
    groups: [...groups.values()],
    failures: summaries.flatMap(({ failures }) => failures),
    runs: summaries.flatMap(({ runs }) => runs),
    count: summaries.reduce((sum, { count }) => sum + count, 0),
    unknown: summaries.reduce((sum, { unknown }) => sum + unknown, 0),
    isCutOff: summaries.some(({ isCutOff }) => isCutOff),
  };
}

function joinGroups(one: LogMessageGroup, other: LogMessageGroup): LogMessageGroup {
  return {
    ...one,
    count: one.count + other.count,
    lines: [...one.lines, ...other.lines].slice(0, one.match === undefined ? ADDRESSES_MAX : LINES_MAX),
    members: [...new Set([...one.members, ...other.members])].slice(0, MEMBERS_MAX),
  };
}
