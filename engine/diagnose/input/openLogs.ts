/** The agents' logs that are being read: the lines of several hosts may alternate. */
import { detached } from "../../base/json.ts";
import type { TextLine } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import type { Block, Told } from "./block.ts";
import { inOrder } from "./logBlocks.ts";

/** What we have read of one agent's log so far. */
interface OpenLog {
  reporter: string;
  ip: string;
  product: AgentLog["product"];
  program?: Told["program"];
  facts: LogFact[];
  readonly unread: TextLine[];
  readonly mentioned: Map<string, number>;
  hasStart: boolean;
  isPartial: boolean;
  messages: number;
}

function newLog(reporter: string): OpenLog {
  const nothing = { facts: [], unread: [], mentioned: new Map<string, number>(), messages: 0 };
  return { reporter, ip: "", product: "serf", hasStart: false, isPartial: false, ...nothing };
}

/** Facts and logs of one text that are kept as they are. */
const FACTS_MAX = 100_000;
const LOGS_MAX = 2_000;
/** Most lines that were not understood of one log, and most that it mentions. */
const UNREAD_MAX = 1_000;

export class OpenLogs {
  private logs: OpenLog[] = [];
  private last: OpenLog | undefined;
  private readonly byHost = new Map<string, OpenLog>();
  /** Facts and unread lines of all logs. */
  private size = 0;
  private isShortened = false;

  /** `agent` is whom the text named before, "" if nobody. */
  take(told: Told, agent: string, isPartial: boolean, at: number, lineAt: (at: number) => TextLine): void {
    const { host, product, facts, ip, self, isUnread } = told;
    const log = this.log(host, agent);
    log.program = programOf(log.program, told.program);
    log.hasStart ||= told.isStart;
    log.isPartial ||= isPartial;
    for (const name of told.mentioned)
      if (!log.mentioned.has(name) && log.mentioned.size < UNREAD_MAX)
        log.mentioned.set(detached(name), at + 1);
    if (product !== "serf" && log.product !== "nomad") log.product = product;
    if (log.ip === "" && ip !== "") log.ip = detached(ip);
    if (log.reporter === "" && self !== "") log.reporter = detached(self);
    if (host !== "") log.messages += 1;
    log.facts.push(...facts);
    this.size += facts.length;
    if (isUnread && log.unread.length < UNREAD_MAX) {
      log.unread.push(detached(lineAt(at)));
      this.size += 1;
    }
    if (this.size > FACTS_MAX || this.logs.length > LOGS_MAX) this.shorten();
  }

  takeBanner({ name, ip, started }: Block & { readonly kind: "banner" }, agent: string): void {
    const log = this.log("", agent);
    log.hasStart ||= started !== undefined;
    if (started !== undefined && started !== "serf") log.product = started;
    if (name !== "") log.reporter = detached(name);
    if (ip !== "") log.ip = detached(ip);
  }

  /** Ends all logs: what follows is of other agents, or of a later start. */
  close(): void {
    const first = Math.max(0, this.logs.length - this.byHost.size);
    this.logs.push(...ofOneAgent(this.logs.splice(first)).filter(tellsSomething));
    this.byHost.clear();
    this.last = undefined;
  }

  end(from: string): AgentLog[] {
    this.close();
    return this.logs.map(
      ({ reporter, ip, product, program, facts, unread, mentioned, hasStart, isPartial }) => ({
        from,
        mentioned: [...mentioned].map(([name, line]) => ({ name, line })),
        hasStart,
        isPartial,
        reporter,
        ip,
        product,
        program: writerOf(program, product, facts),
        facts: inOrder(facts),
        coverage: { unread, cut: [] },
        ...(this.isShortened ? { isShortened: true } : {}),
      }),
    );
  }

  private log(host: string, agent: string): OpenLog {
    const known = host === "" ? this.last : this.byHost.get(host);
    if (known !== undefined) return (this.last = known);
    const name = detached(host);
    this.last = newLog(name || agent);
    this.byHost.set(name, this.last);
    this.logs.push(this.last);
    return this.last;
  }

  /** Keeps of each fact that repeats its first time and its last. If that is not enough, what is in the middle goes. */
  private shorten(): void {
    if (this.logs.length > LOGS_MAX) {
      const gone = new Set(withoutMiddle(this.logs, LOGS_MAX / 2));
      for (const [host, log] of this.byHost) if (gone.has(log)) this.byHost.delete(host);
      if (this.last !== undefined && gone.has(this.last)) this.last = undefined;
      this.isShortened ||= [...gone].some(tellsSomething);
    }
    const size = (): number => this.logs.reduce((sum, log) => sum + log.facts.length + log.unread.length, 0);
    if (size() > FACTS_MAX) {
      for (const log of this.logs) log.facts = firstAndLast(log.facts);
      for (let each = FACTS_MAX / 2; size() > FACTS_MAX / 2; each = Math.floor(each / 2)) {
        for (const { facts, unread } of this.logs)
          for (const kept of [facts, unread]) withoutMiddle<unknown>(kept, each);
        this.isShortened = true;
      }
    }
    this.size = size();
  }
}

/** Where each line has another word before it, that is a request's id or a time in a form that we don't know, and no host. */
function ofOneAgent(logs: readonly OpenLog[]): readonly OpenLog[] {
  if (logs.length < 6 || logs.some(({ messages }) => messages > 1)) return logs;
  return [
    {
      ...newLog(""),
      product: logs.find((log) => log.product !== "serf")?.product ?? "serf",
      program: logs.map((log) => log.program).reduce(programOf),
      facts: logs.flatMap((log) => log.facts),
      unread: logs.flatMap((log) => log.unread),
      mentioned: new Map(logs.flatMap((log) => [...log.mentioned])),
      hasStart: logs.some((log) => log.hasStart),
      isPartial: logs.some((log) => log.isPartial),
    },
  ];
}

/** A host's journal may have Docker's lines beside those of Serf, Consul or Nomad. Then it is the agent's log. */
function programOf(before: Told["program"], next: Told["program"]): Told["program"] {
  return next === "serf" ? next : (before ?? next);
}

/** Docker's lines may stand beside those of a ring's member too. Unless a node of Swarm joins, it is the member's log. */
function writerOf(
  program: Told["program"],
  product: AgentLog["product"],
  facts: readonly LogFact[],
): AgentLog["program"] {
  const isOfRing =
    program === "swarm" && product === "ring" && !facts.some(({ kind }) => kind === "memberJoined");
  return program === "serf" || isOfRing ? undefined : program;
}

/** Even a log without a fact may say which program's pages or lines to ask for. */
function tellsSomething({ facts, unread, mentioned, product, program, hasStart }: OpenLog): boolean {
  return (
    facts.length + unread.length + mentioned.size > 0 ||
    product === "ring" ||
    program === "swarm" ||
    program === "metallb" ||
    hasStart
  );
}

function firstAndLast(facts: readonly LogFact[]): LogFact[] {
  const [first, last] = [new Map<string, LogFact>(), new Map<string, LogFact>()];
  for (const fact of facts) {
    const key = JSON.stringify({ ...fact, line: 0, atMs: 0 });
    if (!first.has(key)) first.set(key, fact);
    last.set(key, fact);
  }
  const kept = new Set([...first.values(), ...last.values()]);
  return facts.filter((fact) => kept.has(fact));
}

/** Leaves `count` items in the list, and returns the others. */
function withoutMiddle<Item>(list: Item[], count: number): Item[] {
  return list.splice(Math.floor(count / 2), list.length - count);
}
