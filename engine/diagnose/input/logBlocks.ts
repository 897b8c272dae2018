/** Reads log lines with the lines that continue them, and the banner that an agent prints when it starts. */
import { parseHostPort } from "../../base/address.ts";
import type { LogFact } from "../evidence/logFact.ts";
import type { Block, BlockReader, Told } from "./block.ts";
import { continuationEnd, hostColumnOf, isViewersOwn } from "./envelope.ts";
import { readFact, type BareFact } from "./logFacts.ts";
import { readAnyForm, readLogLines, type LogLine } from "./logLine.ts";

/** Lines before a failed join in which memberlist may have given the reasons. */
const LOOK_BACK = 20;
/** Words of messages that may name a member or its datacenter, if they were cut short; and of those that surely do. */
const MAY_NAME = /\b(?:EventMember|memberlist: |server="|Server \(|joining|peer)/;
const NAMES =
  /\bEventMember(?:Join|Failed|Leave)\b|\bAdding LAN server\b|\badding server: (?!name=)|\bcommand=Add(?:Nonv|V)oter\b/i;
/** Log messages in which an agent happens to mention its own address or name. */
const OWN_ADDRESS = /local-address=(\S+?):\d+|\bNode at (\S+?):\d+ \[/;
const OWN_NAME = /Member '([^']{1,256})' has conflicting node ID '[^']*' with this agent's ID/;
/** Nomad's second line about a server that joins; the first has all that counts. */
const NOMAD_ADDS =
  /^(?:nomad: adding server:?|adding server:) (?:server="|name=)?([\w.-]+) (?:\(Addr: |addr=)/;
/** What agents write only when they start. */
const START =
  /agent (?:starting|running|started)|Starting \w+ agent|Log data will now|[Ii]nitial configuration|re-join to previously|Initializing LAN area|Started DNS|started state syncer|Waiting for gossip to settle|new bootstrap node list|New memberlist node|Gossip cluster hostname|Initializing Libnetwork Agent|MetalLB speaker starting/;
/** What only these programs write. Docker's name alone says nothing, since it also hands on the lines of containers. */
const PROGRAMS: readonly (readonly [Told["program"], RegExp])[] = [
  ["serf", /EventMember/],
  ["swarm", /dockerd(?:\[\d+\])?: time="[^"]*" level=\w+ msg="[^"]{0,30}memberlist: /],
  ["swarm", /^time="[^"]*" level=\w+ msg="memberlist: /],
  [
    "swarm",
    /(?:joined|left) gossip cluster|NetworkDB stats|Node (?:join|leave) event for|change state Node|join memberlist \[|ulk sync to node/,
  ],
  [
    "metallb",
    /speakerlist\.go:|component\W{1,5}Member[Ll]ist\b|\b[Nn]ode event(?:\\*"|: event=| - forcing)|MetalLB speaker/,
  ],
  ["alertmanager", /\b(?:cluster|delegate)\.go:\d+ .{0,200}?component=cluster\b/],
];
/** A member's name in the messages of memberlist and Serf, and an address of gossip or Raft in any message. */
const MENTION =
  /(?:memberlist: (?:Suspect|Marking|Failed (?:UDP )?ping:|Was able to connect to)|message \(from:|message(?:Join|Leave)Type:|attempting reconnect to|EventMemberUpdate:) ([\w.-]+)|(?<![\d.])(\d{1,3}(?:\.\d{1,3}){3}):(?:830[01]|464[78]|7946)\b/g;

/** Makes a reader of log lines, each with its continuation. An export's first line names its columns. */
export function logReader(): BlockReader {
  let hostColumn: number | undefined;
  return (lines, at) => {
    const line = lines[at] ?? "";
    const read = readLogLines(line, hostColumn);
    if (read.length === 0) {
      const column = hostColumnOf(line);
      hostColumn = column ?? hostColumn;
      return column === undefined && !isViewersOwn(line) ? undefined : { kind: "ignorable", next: at + 1 };
    }
    const next = continuationEnd(lines, at + 1);
    const told = read.map((one) => toldBy(one, lines, at, next));
    const isWhole = !hasMoreEvents(line, read.length);
    return { kind: "log", next, told: isWhole ? told : told.map((one) => ({ ...one, isUnread: true })) };
  };
}

/** Whether the line holds more messages than were found in it: an envelope that we don't know may have a whole log. */
function hasMoreEvents(line: string, found: number): boolean {
  if (!line.includes("EventMember")) return false;
  // An export may have a message twice, raw and parsed.
  return new Set(line.match(/EventMember\w+: [\w.-]+/g)).size > found;
}

function toldBy(parsed: LogLine, lines: readonly string[], at: number, next: number): Told {
  const { text, reason, level } = parsed;
  const isEndless = next === at + 1 && isCutShort(text);
  const said = reason === "" ? text : `${text}: ${reason}`;
  const fact =
    (isEndless ? factOfCut(text) : readFact(said)) ??
    // Quotes around the line may have ended the message too early.
    (NAMES.test(text) ? factOfCut(readAnyForm(lines[at] ?? "").text) : undefined);
  const told = toldOf(parsed, fact, lines, at);
  if (fact?.kind === "joinFailed")
    return {
      ...told,
      facts: eachFailure(said, fact).map((one) => placed(one, at + 1, parsed.atMs, parsed.poolType)),
    };
  if (fact !== undefined) return told;
  const added = isEndless ? undefined : NOMAD_ADDS.exec(text)?.[1];
  if (added !== undefined) return { ...told, mentioned: [added] };
  const isUnread = (isEndless && level !== "DEBUG" ? MAY_NAME : NAMES).test(text);
  return { ...told, facts: failedJoins(lines, at, next, parsed), isUnread };
}

function toldOf(
  { host, product, text, atMs, poolType }: LogLine,
  fact: BareFact | undefined,
  lines: readonly string[],
  at: number,
): Told {
  const own = OWN_ADDRESS.exec(text);
  // Addresses to join and those of other datacenters are no members, and the last word of a cut line is no name.
  const said = fact !== undefined || poolType === "wan" || /[Jj]oin\b|discover|\bDC\b/.test(text) ? "" : text;
  const mentioned = (said.endsWith("…") ? said.slice(0, said.lastIndexOf(" ")) : said).matchAll(MENTION);
  return {
    host,
    product: fact?.kind === "serverSeen" && product === "serf" ? "consul" : product,
    program: product === "serf" || product === "ring" ? programIn(lines[at] ?? "") : "serf",
    facts: fact === undefined ? [] : [placed(fact, at + 1, atMs, poolType)],
    ip: own?.[1] ?? own?.[2] ?? "",
    self: OWN_NAME.exec(text)?.[1] ?? "",
    isUnread: false,
    isStart: START.test(text),
    mentioned: [...mentioned]
      .map(([, name, ip = ""]) => name ?? ip)
      .filter((name) => !/^(?:127\.0|0)\.0\./.test(name)),
  };
}

/** Logfmt and JSON keep memberlist's list of failed addresses in one line. */
function eachFailure(said: string, first: BareFact): BareFact[] {
  const failures = said
    .split(/\\n|\n/)
    .map(readFact)
    .filter((fact) => fact?.kind === "joinFailed");
  return failures.length > 0 ? failures : [first];
}

function programIn(line: string): Told["program"] {
  return PROGRAMS.find(([, words]) => words.test(line))?.[0];
}

/** What a pager or a terminal's width leaves: its mark, or a value whose end is missing. */
function isCutShort(text: string): boolean {
  return /(?:…|\.{3}|[^<\w'-]>)$|\d>$/.test(text) || (text.match(/"/g)?.length ?? 0) % 2 === 1;
}

/** A fact holds for a line that was cut only if it does not stand where the line ends. */
function factOfCut(text: string): BareFact | undefined {
  const fact = readFact(text);
  return fact === undefined || isSame(fact, readFact(text.replace(/(?:…|\.{3}|>)?$/, "0")))
    ? fact
    : undefined;
}

function isSame(one: BareFact, other: BareFact | undefined): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** Errors that the command itself printed: `Error joining address …` and the lines below it. */
export function readCommandResult(lines: string[], at: number): Block | undefined {
  const line = (lines[at] ?? "").slice(0, 2_000);
  if (!/^\s*(?:\* )?Failed to join |^Successfully joined|^Error joining|^\d+ errors? occurred/.test(line))
    return undefined;
  const read = readAnyForm(line);
  return {
    kind: "log",
    next: at + 1,
    told: [toldOf({ ...read, product: "serf" }, readFact(read.text), lines, at)],
  };
}

/** People write these in sentences too. */
const SAID_BY_ANYBODY: readonly LogFact["kind"][] = ["quorumLost", "ringMember"];

/** A line of no known form counts if it tells a fact, or has the words of a message about members. */
export function readBareFact(lines: string[], at: number): Block | undefined {
  const line = lines[at] ?? "";
  if (!/[a-z]{4}/.test(line)) return undefined;
  const read = readAnyForm(line);
  // The quotes and brackets of the form may follow the message.
  const fact = readFact(read.text.replace(/(?<!["',;}])["',;}]+$/, "")) ?? readFact(read.text);
  if (fact !== undefined && SAID_BY_ANYBODY.includes(fact.kind)) return undefined;
  const told = toldOf(read, fact, lines, at);
  const isUnread = fact === undefined ? NAMES.test(read.text) : hasMoreEvents(line, 1);
  const isOfLog =
    told.isStart ||
    (told.mentioned.length > 0 && /serf|memberlist|raft/.test(line) && read.atMs !== undefined);
  return fact !== undefined || isUnread || isOfLog
    ? { kind: "log", next: at + 1, told: [{ ...told, isUnread }] }
    : undefined;
}

/** `==> Starting Serf agent...` and the facts listed below it. */
export function readBanner(lines: string[], at: number): Block | undefined {
  const line = (lines[at] ?? "").slice(0, 500);
  if (line.startsWith("==> ")) {
    const banner = { kind: "banner", next: at + 1, name: "", ip: "" } as const;
    if (!line.startsWith("==> Starting")) return banner;
    const named = (["consul", "nomad"] as const).find((product) => line.toLowerCase().includes(product));
    return { ...banner, started: named ?? "serf" };
  }
  const field = /^ {4,}([A-Za-z][\w .()/-]{2,40}): (.*)$/.exec(line);
  if (field === null) return undefined;
  const [, label = "", value = ""] = field;
  const text = /^'?([^' ]*)'?/.exec(value)?.[1] ?? "";
  const address = label === "Bind addr" ? parseHostPort(text, 1) : undefined;
  const ip = address?.ok === true ? address.value.host : label === "Cluster Addr" ? text : "";
  return { kind: "banner", next: at + 1, name: /^Node name$/i.test(label) ? text : "", ip };
}

/**
 * The reasons below "couldn't join". memberlist gives them too, right before, but only where debug lines are logged. The
 * agent repeats them in its next line, which is not read.
 */
function failedJoins(
  lines: readonly string[],
  at: number,
  next: number,
  { text, atMs }: LogLine,
): readonly LogFact[] {
  const pool = /^\((LAN|WAN)\) couldn't join: /.exec(text)?.[1];
  if (pool === undefined) return [];
  const before = lines.slice(Math.max(0, at - LOOK_BACK), at);
  const reasons = new Set([...text.split("\n"), ...lines.slice(at + 1, next)]);
  return [...reasons].flatMap((line) => {
    const fact = readFact(line);
    if (fact?.kind !== "joinFailed") return [];
    const said = `memberlist: Failed to join ${fact.address}:`;
    if (before.some((one) => one.includes(said))) return [];
    return [placed(fact, at + 1, atMs, pool === "WAN" ? "wan" : "lan")];
  });
}

function placed(
  fact: BareFact,
  line: number,
  atMs: number | undefined,
  poolType: LogFact["poolType"],
): LogFact {
  return { ...fact, line, atMs, poolType: fact.poolType ?? poolType };
}

/** Viewers may show the newest line first. */
export function inOrder(facts: readonly LogFact[]): readonly LogFact[] {
  const times = facts.flatMap(({ atMs }) => atMs ?? []);
  if (times.length < facts.length || (times.at(0) ?? 0) <= (times.at(-1) ?? 0)) return facts;
  return [...facts].reverse().sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
}
