/**
 * Works out what one log message means, after `logLine.ts` has split off its time, level and logger. It looks the
 * message up in the catalog of known log lines (`../../catalog`), and extracts what it says about the agent and its
 * pool. For example, `serf: EventMemberJoin: web-3 10.1.0.3` matches the entry `member-join`, and gives the fact that
 * web-3 joined from 10.1.0.3. `../parser.ts` passes the result to `agentLogs.ts` and `messageGroups.ts`.
 *
 * An "entry" of the catalog matches a whole message, while a "cause" is a known error inside one, such as
 * `connection refused`.
 */
import { copyText, memoize, memoizeByText } from "../../../base/collections.ts";
import { hasLostBytes } from "../../../base/bytes.ts";
import type { RaftPeer } from "../../../view/pool/raft.ts";
import { matchCauses } from "../../catalog/causes.ts";
import type { BareFact, CatalogEntry } from "../../catalog/entry.ts";
import { planeNamed } from "../../catalog/facts.ts";
import { factOf, findEntry, findFrequentEntry, type Meaning } from "../../catalog/lookup.ts";
import { symptomOf, type BareSymptom } from "../../catalog/symptoms.ts";
import { peerIn, turnsOf, type Turn } from "../../catalog/turns.ts";
import { openContinuation } from "./envelope.ts";
import type { Line, LogLine } from "../text/line.ts";
import { readUnknownFormat, timeIn } from "./logLine.ts";
import { initialPeersIn } from "./raftStart.ts";
import { isStartError } from "./startErrors.ts";
import { hasOpenQuote, HEAD_CHARS, IP } from "../text/tokens.ts";

export interface ParsedMessage extends Meaning {
  /** What the message says about membership or Raft, such as a join or a won election. */
  readonly facts: readonly BareFact[];
  /** What it says about a member's health, such as an unanswered probe. */
  readonly symptom: BareSymptom | undefined;
  /** Events that may end an earlier problem, such as the election of a leader. */
  readonly turns: readonly Turn[];
  /** The other agent that the message is about; "" for none. */
  readonly peer: string;
  /** The Raft peers that a server logs at startup. Empty if the message shows that those may be outdated. */
  readonly initialPeers?: readonly RaftPeer[] | undefined;
  /** The agent's own `ip:port` for Raft and its name, where the message has them; else "". */
  readonly ownAddress: string;
  readonly ownName: string;
  /** Only a starting agent writes this message. */
  readonly isStart: boolean;
  /** Members and gossip addresses that the message names in passing. */
  readonly mentioned: readonly string[];
  /** The message may be about a member, but its words are unknown or cut off. */
  readonly isUnread: boolean;
  /** The message ends with a pager's mark, or inside of a quoted value. */
  readonly looksTruncated: boolean;
}

/** Messages that surely name a member, and those that may have named one before they were truncated. */
const NAMES_MEMBER =
  /\bEventMember(?:Join|Failed|Leave)\b|\bAdding LAN server\b|\badding server: (?!name=|addr=)|\bcommand=Add(?:Nonv|V)oter\b/i;
const MAY_NAME_MEMBER = /\b(?:EventMember|memberlist: |server="|Server \(|joining|peer)/;
const OWN_ADDRESS = /local-address=(\S+:\d+)|\bNode at (\S+:\d+) \[/;
const OWN_NAME = /Member '([^']{1,256})' has conflicting node ID '[^']*' with this agent's ID/;
/** Nomad's second log line about a server that joins. It adds nothing to the first, so it yields no fact. */
const NOMAD_ADDS =
  /^(?:nomad: adding server:?|adding server:) (?:server="|name=)?([\w.-]+) (?:\(Addr: |addr=)/;
const START = new RegExp(
  [
    String.raw`agent (?:starting|running|started)|Starting \w+ agent|Log data will now|re-join to previously`,
    "[Ii]nitial configuration|Initializing LAN area|Started DNS|started state syncer", // Raft, Consul
    "new bootstrap node list|New memberlist node|Gossip cluster hostname|Initializing Libnetwork Agent", // Docker
    "Waiting for gossip to settle|MetalLB speaker starting",
  ].join("|"),
);
/** A member's name in a message of memberlist or Serf, or an address of gossip or Raft in any message. */
const MENTION = new RegExp(
  String.raw`(?:memberlist: (?:Suspect|Marking|Failed (?:UDP )?ping:|Was able to connect to)|message \(from:|` +
    String.raw`message(?:Join|Leave)Type:|attempting reconnect to|EventMemberUpdate:) ([\w.-]+)|` +
    String.raw`(?!127\.0\.0\.|0\.0\.0\.)(${IP})\]?:(?:830[01]|464[78]|7946)\b`,
  "g",
);
const TRUNCATION_MARK = /(?:…|\.{3}|(?<![<a-zA-Z_'-])>)$/;

/** The beginning of a message tells what it means. The limit bounds the time that a pattern may take. */
export const MESSAGE_CHARS_MAX = 2_000;
const MORE_LINES_MAX = 100;

/** The first line of a message, and its other lines without those that are empty or only close a quote. */
export function splitMessage(message: string): { text: string; more: readonly string[] } {
  const lines = message
    .split("\n", 1 + MORE_LINES_MAX)
    .map((line) => line.slice(0, MESSAGE_CHARS_MAX).trim());
  return { text: lines[0] ?? "", more: lines.slice(1).filter((line) => line !== "" && line !== '"') };
}

const NOTHING = {
  causes: [],
  facts: [],
  symptom: undefined,
  turns: [],
  peer: "",
  ownAddress: "",
  ownName: "",
  isStart: false,
  mentioned: [],
  isUnread: false,
  looksTruncated: false,
} as const;

/** The result for a frequent routine message, from which nothing is extracted. */
const countedOnly = memoize((of: CatalogEntry): ParsedMessage => ({ ...NOTHING, match: { of, names: {} } }));

/**
 * `Synced …` proves that there is a leader, because every write to Consul's catalog needs one. The event "served" records
 * that.
 */
const synced = memoize((of: CatalogEntry): ParsedMessage => ({
  ...countedOnly(of),
  initialPeers: [],
  turns: [{ kind: "served", peer: "" }],
}));

/** Logs repeat themselves: a pool of a few thousand members has about this many different messages. */
const REMEMBERED_MESSAGES = 10_000;
const REMEMBERED_CHARS_MAX = 400;
const readRemembered = memoizeByText(REMEMBERED_MESSAGES, readAnew);

/** Interprets a message, given without its time, level and logger. Results for short messages are cached. */
export function readMessage(message: string): ParsedMessage {
  const entry = message.length <= MESSAGE_CHARS_MAX ? findFrequentEntry(message) : undefined;
  if (entry !== undefined) return message.startsWith("Synced ") ? synced(entry) : countedOnly(entry);
  return message.length <= REMEMBERED_CHARS_MAX ? readRemembered(message) : readAnew(copyText(message));
}

/** The fields of a message or a fact that hold a name or an address, and no free text such as an error. */
const NAME_FIELDS = new Set([
  "member",
  "by",
  "name",
  "node",
  "server",
  "datacenter",
  "region",
  "address",
  "from",
]);

function hasLostName(records: readonly object[]): boolean {
  return records
    .flatMap((record) => Object.entries(record))
    .some(([field, value]) => NAME_FIELDS.has(field) && hasLostBytes(String(value)));
}

function readAnew(message: string): ParsedMessage {
  const { text, more } = splitMessage(message);
  const whole = [text, ...more].join("\n");
  const match = findEntry(text);
  const causes = matchCauses(whole);
  const fact = factOf(text, match);
  const facts = fact === undefined ? nestedFacts(whole, { match, causes }) : [fact];
  if (hasLostBytes(whole) && hasLostName([match?.names ?? {}, ...facts]))
    return { ...NOTHING, match, causes, isUnread: true };

  const turns = turnsOf(text, facts);
  const own = OWN_ADDRESS.exec(text);

  return {
    match,
    causes,
    facts,
    symptom: symptomOf(match),
    turns,
    peer: peerIn(whole),
    initialPeers: initialPeersIn(text, turns),
    ownAddress: own?.[1] ?? own?.[2] ?? "",
    ownName: OWN_NAME.exec(whole)?.[1] ?? "",
    isStart: START.test(text),
    mentioned: facts.length === 0 ? findMentions(text) : [],
    isUnread: facts.length === 0 && !NOMAD_ADDS.test(text) && NAMES_MEMBER.test(text),
    looksTruncated: more.length === 0 && endsEarly(text, match?.of),
  };
}

/** Whether the message seems cut off. The dots don't count if the catalog's example of the message ends with them too. */
function endsEarly(text: string, entry: CatalogEntry | undefined): boolean {
  return text !== entry?.example && (TRUNCATION_MARK.test(text) || hasOpenQuote(text));
}

/**
 * The facts inside a message that has no fact itself: one for each `Failed to join ADDRESS: …` in a join's error, or
 * else the first fact of a cause.
 */
function nestedFacts(message: string, { match, causes }: Meaning): readonly BareFact[] {
  const pool = match?.names["pool"];
  const failures = [...message.matchAll(/\b[Ff]ailed to join \S+: (?:(?!\\n).)+/g)]
    .map(([line]) => factOf(line, findEntry(line)))
    .filter((fact) => fact !== undefined)
    .map((fact) => (pool === undefined ? fact : { ...fact, plane: planeNamed(pool) }));
  if (failures.length > 0) return failures;
  return causes.flatMap(({ of, names }) => of.fact?.(names, message) ?? []).slice(0, 1);
}

/** The members and addresses that a message mentions. Join targets and other datacenters' addresses don't count. */
function findMentions(text: string): string[] {
  const added = NOMAD_ADDS.exec(text)?.[1];
  if (added !== undefined) return [added];
  if (/[Jj]oin\b|discover|\bDC\b/.test(text)) return [];
  return [...text.matchAll(MENTION)].map(([, name, ip = ""]) => name ?? ip);
}

/**
 * Like `readMessage`, but also looks at the line that the message came from. It drops facts that a truncation may have
 * falsified, and sets `isUnread` if news about a member may have been lost.
 */
export function readLogMessage({ text, level }: LogLine, line: Line): ParsedMessage {
  let parsed = readMessage(text);
  if (parsed.looksTruncated || (line.isTruncated && line.text.endsWith(text))) {
    const facts = factsOfTruncated(text);
    const mayName = level === "DEBUG" ? NAMES_MEMBER : MAY_NAME_MEMBER;
    const mentioned = facts.length === 0 ? findMentions(text.slice(0, text.lastIndexOf(" "))) : [];
    parsed = { ...parsed, facts, mentioned, isUnread: facts.length === 0 && mayName.test(text) };
  }
  if (parsed.isUnread && !line.isTruncated) {
    // A quote in the line may have been mistaken for the end of the message, so try again with the whole line.
    const facts = factsOfTruncated(readUnknownFormat(line.text).text);
    parsed = { ...parsed, facts, isUnread: facts.length === 0 };
  }
  return hasMoreEvents(line.text, line.messages.length) ? { ...parsed, isUnread: true } : parsed;
}

/**
 * The facts of a truncated message that can be trusted. `10.0.0.1` may be the start of `10.0.0.10`, so facts count only
 * if one more character wouldn't change them.
 */
function factsOfTruncated(text: string): readonly BareFact[] {
  const left = text.replace(TRUNCATION_MARK, "");
  const { facts } = readMessage(left);
  return JSON.stringify(facts) === JSON.stringify(readMessage(`${left}0`).facts) ? facts : [];
}

/** Whether the line has more member events than the `found` messages. An unknown export format may hold a whole log. */
function hasMoreEvents(line: string, found: number): boolean {
  const first = line.indexOf("EventMember");
  if (first < 0 || !line.includes("EventMember", first + 1)) return false;
  // Count distinct events, because an export may have each message twice, raw and parsed.
  return new Set(line.match(/EventMember\w+: [\w.-]+/g)).size > found;
}

/** What `consul join` and `serf join` print. */
const JOIN_RESULT =
  /^\s*(?:\* )?Failed to join |^\s*\* failed to join |^Successfully joined|^Error joining|^\d+ errors? occurred/;
/** Facts whose words also occur in people's sentences, so they don't count outside of a known log format. */
const ALSO_IN_PROSE: readonly BareFact["kind"][] = ["quorumLost", "ringMember"];

/**
 * The last attempt at a line in no known format. It counts as a log line if it has a fact, is about members, shows an
 * agent's start, or is the output of a `join` command. Undefined otherwise.
 */
export function readUnknownLine(line: string): { message: LogLine; parsed: ParsedMessage } | undefined {
  if (!/[a-z]{4}/.test(line)) return undefined;
  const message = readUnknownFormat(line);
  if (JOIN_RESULT.test(line))
    return { message: { ...message, product: "serf" }, parsed: readMessage(message.text) };

  // The unknown format may have closing quotes and braces after the message, so first try without them.
  const trimmed = readMessage(message.text.replace(/(?<!["',;}])["',;}]+$/, ""));
  const parsed = trimmed.facts.length > 0 ? trimmed : readMessage(message.text);
  const { facts, isStart, mentioned } = parsed;
  if (facts.some(({ kind }) => ALSO_IN_PROSE.includes(kind))) return undefined;
  const isUnread = parsed.isUnread || hasMoreEvents(line, 1);
  const isDatedMention =
    mentioned.length > 0 && /serf|memberlist|raft/.test(line) && timeIn(message.time) !== undefined;
  return facts.length > 0 || isUnread || isStart || isDatedMention
    ? { message, parsed: { ...parsed, isUnread } }
    : undefined;
}

const CONTINUATION_LINES_MAX = 200;
const NO_LINES: readonly string[] = [];
/** A line that continues the message above: it begins with a tab, `  error=` or `  |`, or is only a closing quote. */
const CONTINUED = /^(?:\t| {2}[\w-]+=$| {2}\|| *"$)/;
/** Like `CONTINUED`, for a line whose indentation was lost along with a prefix such as syslog's. */
const CONTINUED_IN_ENVELOPE = /^\s*(?:\* |[\w-]+=$|\||"$|\d+ errors? occurred:|$)/;
/** The end of a line that has a list of errors below it. */
const ERROR_LIST = /\b(?:errors?(?:\(s\))? (?:occurred|decoding)|following error\(s\)):$/;

/** A line of systemd, or a shell's prompt. */
const NOT_OF_AGENT = /\bsystemd\[\d+\]: |^\S*[$#] /;

/**
 * The lines below `lines[at]` that belong to its message, without prefixes such as syslog's. Older agents write the
 * lines of a multi-line error as they are; since hclog 0.16, each begins with `  | `. Source: hashicorp/go-hclog
 * intlogger.go, logPlain.
 */
export function readContinuation(lines: readonly Line[], at: number): readonly string[] {
  if (lines[at + 1]?.messages[0]?.level) return NO_LINES;

  const above = lines[at]?.text ?? "";
  const below: string[] = [];
  // Blank lines count only if the message continues after them.
  let count = 0;

  for (let line = lines[at + 1]; line !== undefined; line = lines[at + 1 + below.length]) {
    if (line.messages[0]?.level || below.length === CONTINUATION_LINES_MAX) break;
    const text = line.text.slice(0, 2 * HEAD_CHARS);
    const plain = openContinuation(text, above);
    // Before Consul 1.7 the parts of an error were not indented, and those about a config still aren't.
    // Consul 2 begins each refused setting with its quoted name, and no star.
    const isItem = /^\s*(?:\* |'[^']*' )/.test(plain) && ERROR_LIST.test(above);
    // A startup error about YAML, and some of Nomad's, end with a colon and have their details below. A paste may
    // have lost their indentation, so the first line counts without it.
    const isDetail =
      below.length === 0
        ? /^\s*\w/.test(plain) && !NOT_OF_AGENT.test(text)
        : /^ {2,}[a-z]|^line \d+: /.test(plain);
    const isBelowColon = above.endsWith(":") && isDetail && isStartError(lines[at]?.messages[0]?.text ?? "");
    below.push(plain);
    const hasEnvelope = plain.length < text.length;
    const continued = hasEnvelope ? CONTINUED_IN_ENVELOPE : CONTINUED;
    if (isItem || isBelowColon || continued.test(plain)) count = below.length;
    else if (plain.trim() !== "") break;
  }

  return count === below.length ? below : below.slice(0, count);
}
