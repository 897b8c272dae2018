/**
 * Sorts the log messages of one pasted text into an `AgentLog` for each "run" of each agent (from one start to the next),
 * and limits how much of them stays in memory. `../evidenceBuilder.ts` feeds it, and the result is later checked for
 * problems. For example, a systemd journal with lines of srv-1 and srv-2, in which srv-1 restarts once, gives three logs.
 *
 * A log doesn't keep its lines, only what they say:
 * - "facts" about membership and Raft, such as "web-7 joined from 10.1.0.7"
 * - "symptoms" of a member's health, such as "web-7 was suspected"
 * - "unread" lines, which seem to be about a member but couldn't be parsed
 *
 * The product "ring" stands for Loki, Tempo and Mimir.
 */
import { ipOf } from "../../../base/hostPort.ts";
import { copyText, memoize } from "../../../base/collections.ts";
import { hasRaft } from "../../../base/products.ts";
import type { BareFact } from "../../catalog/entry.ts";
import type { BareSymptom } from "../../catalog/symptoms.ts";
import type { TextLine } from "../../evidence/evidence.ts";
import type { AgentLog, LogFact, RaftStart } from "../../evidence/logFact.ts";
import type { ParsedBlock } from "../text/block.ts";
import type { PartCursor, LogLine } from "../text/line.ts";
import { timeIn } from "./logLine.ts";
import type { ParsedMessage } from "./logMessage.ts";

/** The program that wrote a line. `serf` stands for Serf itself, and for Consul and Nomad, which embed it. */
type Writer = AgentLog["program"] | "serf";

/**
 * One occurrence of a fact. Repeats share the `fact` object, and `time` is parsed only at the end, for those that are
 * kept.
 */
interface Sighting extends Pick<LogLine, "time" | "plane"> {
  readonly fact: BareFact;
  readonly line: number;
}

/** What we have read of one agent's log so far. Most fields are described at `AgentLog`. */
interface OpenLog {
  readonly run: number;
  // The name of the agent that wrote the log; "" if unknown.
  reporter: string;
  ip: string;
  product: AgentLog["product"];
  program: Writer;
  raftStart: RaftStart;
  facts: Sighting[];
  readonly symptoms: (Pick<LogLine, "time" | "plane"> & { readonly symptom: BareSymptom })[];
  readonly unread: TextLine[];
  /** The members and addresses that were mentioned in passing, each with the number of the first line that does so. */
  readonly mentioned: Map<string, number>;
  hasStart: boolean;
  /** The agent has logged `shutdown complete`. */
  hasExited: boolean;
  isPartial: boolean;
  /** How many of its lines had a prefix that names the host. */
  hostLines: number;
}

function newLog(reporter: string, run: number): OpenLog {
  const empty = { facts: [], symptoms: [], unread: [], mentioned: new Map<string, number>(), hostLines: 0 };
  return {
    run,
    reporter,
    ip: "",
    product: "serf",
    program: undefined,
    raftStart: { peers: [], address: "", id: "", line: 0, isCurrent: false },
    hasStart: false,
    hasExited: false,
    isPartial: false,
    ...empty,
  };
}

/** The minimum number of new facts between two calls of `shorten`, until `FACTS_MAX` is near. */
const COMPACT_EVERY = 10_000;
/** The maximum numbers of facts and logs kept per text. */
const FACTS_MAX = 100_000;
const LOGS_MAX = 2_000;
/** The maximum number of unread lines, and of mentioned names, kept per log. */
const LINES_MAX = 1_000;
/** The maximum number of symptoms kept per log, and across all logs. */
const SYMPTOMS_MAX = { log: 4_000, all: 100_000 };

export class AgentLogs {
  private readonly logs: OpenLog[] = [];
  /** The log that got the previous line. A line without a host goes there too. */
  private last: OpenLog | undefined;
  private readonly byHost = new Map<string, OpenLog>();
  /** The number of facts and unread lines in all logs. */
  private size = 0;
  private compactAt = COMPACT_EVERY;
  private isShortened = false;
  /** The highest `run` number so far. Opening a log and closing all each take a new one. */
  private newest = 0;

  /**
   * The `run` number of the log that got the last line. Lines outside of any log, such as a command's error, have a
   * number of their own: a log below them may be older or another host's, so it can't show that their trouble is over.
   */
  get run(): number {
    return this.last?.run ?? this.newest;
  }

  /** `agent`: the agent named earlier in the text, or "". `isPartial`: a command filtered the lines. */
  add(message: LogLine, parsed: ParsedMessage, cursor: PartCursor, agent: string, isPartial: boolean): void {
    const { host, product, plane } = message;
    const { number, text } = cursor.line;
    if (isNextStart(this.logOf(host, agent), message, parsed)) {
      this.byHost.delete(host);
      this.last = undefined;
    }

    const log = this.logOf(host, agent);
    log.hasExited ||= message.text === "shutdown complete";
    // Nomad's lines often look like Consul's, so once a log is known to be Nomad's, it stays so.
    if (log.program !== "serf") log.program = joinPrograms(log.program, programOf(product, text));
    if (product !== "serf" && log.product !== "nomad") log.product = product;
    if (host !== "") log.hostLines += 1;
    log.hasStart ||= parsed.isStart;
    log.isPartial ||= isPartial;

    const { ownAddress: address, initialPeers: peers } = parsed;
    if (address !== "") {
      log.ip ||= ipOf(address);
      log.raftStart = { ...log.raftStart, address };
    }
    if (peers?.length === 0) log.raftStart = { ...log.raftStart, isCurrent: false };
    else if (peers !== undefined) log.raftStart = { ...log.raftStart, peers, line: number, isCurrent: true };

    log.reporter ||= parsed.ownName;
    // Ignore mentions in lines about the WAN pool, where other datacenters' servers are expected.
    if (plane !== "wan")
      for (const name of parsed.mentioned)
        if (log.mentioned.size < LINES_MAX && !log.mentioned.has(name)) log.mentioned.set(name, number);

    const { facts, symptom } = parsed;
    // Copy the substring, or it would keep the whole chunk of text in memory.
    const time = facts.length === 0 && symptom === undefined ? "" : copyText(message.time);
    for (const fact of facts) {
      if (fact.kind === "serverSeen" && log.product === "serf") log.product = "consul";
      if (repeatsFailedJoin(log.facts, fact, number) && !message.text.startsWith("memberlist: ")) continue;
      log.facts.push({ fact, line: number, time, plane });
      this.size += 1;
    }

    if (symptom !== undefined) {
      const most = Math.min(SYMPTOMS_MAX.log, SYMPTOMS_MAX.all / this.logs.length);
      if (log.symptoms.length >= most) log.symptoms.splice(0, Math.ceil(log.symptoms.length / 2));
      log.symptoms.push({ symptom, time, plane });
    }

    if (parsed.isUnread && log.unread.length < LINES_MAX) {
      log.unread.push(cursor.quote());
      this.size += 1;
    }

    if (this.size > this.compactAt || this.logs.length > LOGS_MAX) this.shorten();
  }

  /** Records what a line of the startup banner says about the agent: its product, name, address or node ID. */
  addBanner({ name, ip, nodeId, started }: ParsedBlock & { readonly kind: "banner" }, agent: string): void {
    const log = this.logOf("", agent);
    log.hasStart ||= started !== undefined;
    if (started !== undefined && started !== "serf") log.product = started;
    if (name !== "") log.reporter = copyText(name);
    if (nodeId !== undefined) log.raftStart = { ...log.raftStart, id: copyText(nodeId) };
    if (ip !== "") log.ip = copyText(ip);
  }

  /** Closes all logs. Later lines belong to other agents, or to a later start. */
  close(): void {
    const first = Math.max(0, this.logs.length - this.byHost.size);
    this.logs.push(...joinFalseHosts(this.logs.splice(first)).filter(isInformative));
    this.byHost.clear();
    this.newest += 1;
    this.last = undefined;
  }

  end(from: string): AgentLog[] {
    this.close();
    return this.logs.map((log) => ({
      from,
      run: log.run,
      raftStart: log.raftStart,
      mentioned: [...log.mentioned].map(([name, line]) => ({ name, line })),
      hasStart: log.hasStart,
      isPartial: log.isPartial,
      reporter: log.reporter,
      ip: log.ip,
      product: log.product,
      program: writerOf(log),
      facts: oldestFirst(
        log.facts.map(({ fact, line, time, plane }) => ({ line, atMs: timeIn(time), plane, ...fact })),
      ),
      symptoms: oldestFirst(
        log.symptoms.map(({ symptom, time, plane }) => ({ ...symptom, atMs: timeIn(time), plane })),
      ),
      coverage: { unread: log.unread, truncated: [] },
      ...(this.isShortened ? { isShortened: true } : {}),
    }));
  }

  private logOf(host: string, agent: string): OpenLog {
    const known = host === "" ? this.last : this.byHost.get(host);
    this.last = known;
    if (known !== undefined) return known;
    const name = copyText(host);
    this.newest += 1;
    this.last = newLog(name || agent, this.newest);
    this.byHost.set(name, this.last);
    this.logs.push(this.last);
    return this.last;
  }

  /**
   * Frees memory, in steps that lose more and more:
   * - Of a repeated member event, such as the failure of web-7, it keeps only the first and the last.
   * - If there are still too many facts, it does the same for all facts, and then drops the middle of each log.
   *
   * If there are too many logs, it drops those in the middle.
   */
  private shorten(): void {
    if (this.logs.length > LOGS_MAX) {
      const dropped = new Set(removeMiddle(this.logs, LOGS_MAX / 2));
      for (const [host, log] of this.byHost) if (dropped.has(log)) this.byHost.delete(host);
      if (this.last !== undefined && dropped.has(this.last)) this.last = undefined;
      this.isShortened ||= [...dropped].some(isInformative);
    }

    const size = (): number => this.logs.reduce((sum, log) => sum + log.facts.length + log.unread.length, 0);
    if (size() > this.compactAt)
      for (const log of this.logs)
        log.facts = dropRepeats(log.facts, ({ kind }) => kind.startsWith("member"));
    if (size() > FACTS_MAX) {
      for (const log of this.logs) log.facts = dropRepeats(log.facts, () => true);
      for (let perLog = FACTS_MAX / 2; size() > FACTS_MAX / 2; perLog = Math.floor(perLog / 2)) {
        for (const { facts, unread } of this.logs)
          for (const kept of [facts, unread]) removeMiddle<unknown>(kept, perLog);
        this.isShortened = true;
      }
    }

    this.size = size();
    this.compactAt = Math.min(FACTS_MAX, Math.max(2 * this.size, this.size + COMPACT_EVERY));
  }
}

/**
 * Whether this message shows that the agent has restarted, for logs that have no startup banner, such as those in JSON.
 * The signs are Raft's `initial configuration` after members have already joined, or a join after `shutdown complete`:
 * a client's first event is its own join.
 */
function isNextStart({ hasExited, facts }: OpenLog, { text }: LogLine, parsed: ParsedMessage): boolean {
  if (parsed.isStart && text.startsWith("initial configuration"))
    return facts.some(({ fact }) => fact.kind === "memberJoined");
  return hasExited && parsed.facts[0]?.kind === "memberJoined";
}

/** A failed join is often logged twice, by memberlist and again by the agent, within this many lines. */
const REPEAT_LINES = 20;

/** Whether the same failed join was just recorded, with nothing but other failed joins since. */
function repeatsFailedJoin(facts: readonly Sighting[], fact: BareFact, line: number): boolean {
  if (fact.kind !== "joinFailed") return false;
  const earlier = facts
    .slice(-REPEAT_LINES)
    .reverse()
    .find(
      ({ fact: one }) =>
        one.kind !== "joinFailed" || (one.address === fact.address && one.refusal === fact.refusal),
    );
  return earlier?.fact.kind === "joinFailed" && line - earlier.line <= REPEAT_LINES;
}

/**
 * Words that identify the program that wrote a line. The tag `dockerd` alone doesn't prove Swarm, because Docker also
 * relays its containers' lines.
 */
const PROGRAMS: readonly (readonly [Writer, RegExp])[] = [
  ["serf", /EventMember/],
  ["swarm", /dockerd(?:\[\d+\])?: time="[^"]*" level=\w+ msg="[^"]{0,30}memberlist: /],
  ["swarm", /^time="[^"]*" level=\w+ msg="memberlist: /],
  ["swarm", /(?:joined|left) gossip cluster|NetworkDB stats|Node (?:join|leave) event for/],
  ["swarm", /change state Node|join memberlist \[|ulk sync to node/],
  ["metallb", /speakerlist\.go:|component\W{1,5}Member[Ll]ist\b|MetalLB speaker/],
  ["metallb", /\b[Nn]ode event(?:\\*"|: event=| - forcing)/],
  ["alertmanager", /\b(?:cluster|delegate)\.go:\d+ .{0,200}?component=cluster\b/],
  ["alertmanager", /Starting [Aa]lertmanager|initialize gossip mesh|alertmanager: error: /],
];

function programOf(product: AgentLog["product"], line: string): Writer {
  if (hasRaft(product)) return "serf";
  return PROGRAMS.find(([, words]) => words.test(line))?.[0];
}

/**
 * The program of a log with lines of both. `serf` wins, so a journal with Docker's and Consul's lines is Consul's log.
 * Otherwise the first one stays.
 */
function joinPrograms(before: Writer, next: Writer): Writer {
  return next === "serf" ? next : (before ?? next);
}

/**
 * The log's `program`; undefined for Serf, Consul, Nomad, and Loki and its relatives. If Docker's lines are mixed with
 * those of Loki or the like, the log counts as Swarm's only if it shows a node joining.
 */
function writerOf({ program, product, facts }: OpenLog): AgentLog["program"] {
  const isOfRing =
    program === "swarm" && product === "ring" && !facts.some(({ fact }) => fact.kind === "memberJoined");
  return program === "serf" || isOfRing ? undefined : program;
}

/** Fewer hosts with one line each are plausible: somebody may paste one line from each of five servers. */
const FALSE_HOSTS_MIN = 6;

/** Merges the logs if every line has a different "host": that prefix is really a request ID or an unusual time. */
function joinFalseHosts(logs: readonly OpenLog[]): readonly OpenLog[] {
  if (logs.length < FALSE_HOSTS_MIN || logs.some(({ hostLines }) => hostLines > 1)) return logs;
  return [
    {
      ...newLog("", logs[0]?.run ?? 0),
      product: logs.find((log) => log.product !== "serf")?.product ?? "serf",
      program: logs.map((log) => log.program).reduce(joinPrograms),
      facts: logs.flatMap((log) => log.facts),
      symptoms: logs.flatMap((log) => log.symptoms),
      unread: logs.flatMap((log) => log.unread),
      mentioned: new Map(logs.flatMap((log) => [...log.mentioned])),
      hasStart: logs.some((log) => log.hasStart),
      isPartial: logs.some((log) => log.isPartial),
    },
  ];
}

/** Whether a log is worth keeping. Even without facts, it may show who wrote it, or which program runs. */
function isInformative({ facts, unread, mentioned, product, program, hasStart, reporter }: OpenLog): boolean {
  const isOtherProgram = product === "ring" || program === "swarm" || program === "metallb";
  return facts.length + unread.length + mentioned.size > 0 || isOtherProgram || hasStart || reporter !== "";
}

/** Sorts by time if the first item is newer than the last, since log viewers may show the newest line first. */
function oldestFirst<Dated extends Pick<LogFact, "atMs">>(facts: readonly Dated[]): readonly Dated[] {
  const isReversed = (facts.at(0)?.atMs ?? 0) > (facts.at(-1)?.atMs ?? 0);
  if (!isReversed || facts.some(({ atMs }) => atMs === undefined)) return facts;
  return facts.toReversed().sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
}

const keyOf = memoize((fact: BareFact) => JSON.stringify(fact));

/** Of each fact for which `mayDrop` is true, keeps only the first and the last occurrence, separately for LAN and WAN. */
function dropRepeats(facts: readonly Sighting[], mayDrop: (fact: BareFact) => boolean): Sighting[] {
  const ends = new Map<string, { readonly first: number; last: number }>();
  const endsAt = facts.map(({ fact, plane }, at) => {
    if (!mayDrop(fact)) return undefined;
    const key = plane === "wan" ? `wan${keyOf(fact)}` : keyOf(fact);
    const known = ends.get(key) ?? { first: at, last: at };
    if (known.first === at) ends.set(key, known);
    known.last = at;
    return known;
  });
  return facts.filter(
    (_, at) => endsAt[at] === undefined || endsAt[at].first === at || endsAt[at].last === at,
  );
}

/** Removes items from the middle of the list until `count` are left, and returns the removed ones. */
function removeMiddle<Item>(list: Item[], count: number): Item[] {
  return list.splice(Math.floor(count / 2), list.length - count);
}
