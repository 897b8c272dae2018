/** Follows each agent of a text from start to start, and keeps the error of a start that no working one follows. */
import { copyText } from "../../base/collections.ts";
import { detached } from "../../base/json.ts";
import type { FailedStart } from "../evidence/failure.ts";
import type { LogLine } from "./line.ts";
import { timeAsWritten, timeIn } from "./logLine.ts";
import type { ParsedMessage } from "./logMessage.ts";
import { isStartError } from "./startErrors.ts";
import { PREFIX_CHARS } from "./tokens.ts";

const BEGINS =
  /^(?:==> )?(?:Starting (?:\w+ agent\.|Alertmanager|Loki|Tempo|application)|agent: Serf agent starting)/;
/** Only an agent that has started writes these. Consul's "Log data will now stream in" comes too early. */
const RUNS =
  /^(?:==> |agent: )?(?:\w+ agent (?:running|started)!|Synced |Caught:? signal|Listening on|gossip settled|(?:Loki|Tempo|Application) started)/;
/** An agent that fails to start logs its last line within this time, ms. */
const EXITED_MS = 60_000;

/** These end a start, even where the text doesn't show its beginning. */
const ENDS_START = /^(?:unable to initialize gossip mesh|error running (?:loki|application|Tempo))\b/;
/** The files in which Alertmanager and the rings' programs set themselves up. */
const SETUP_FILE = /\b(?:main|coordinator)\.go\b/;

const PROGRAM = "(consul|nomad|serf|alertmanager|loki|mimir|tempo)";
const SYSLOG_TAG = new RegExp(String.raw`\b${PROGRAM}\[\d+\]: `);
const UNIT_FAILED = new RegExp(
  String.raw`^[\w-]*?${PROGRAM}(?:-server|-agent|@[\w-]+)?\.service: (?:Failed with result 'exit-code'|Failed at step )`,
);

/** Beyond this many hosts, the others count as one. */
const HOSTS_MAX = 2_000;

/** What a line shows of an agent. `runs` ends a failed start. */
type Outcome = FailedStart | "runs";

interface Agent {
  phase: "unknown" | "starting" | "running" | "reloading";
  /** Viewers may show the newest line first, so either may be the latest. */
  first: Outcome | undefined;
  last: Outcome | undefined;
  /** Its first two times, and its last. */
  readonly times: string[];
  /** The first time since its last start or error. */
  sinceMs: number | undefined;
}

/** A message with its surroundings. */
export interface Seen {
  readonly message: LogLine;
  readonly parsed: ParsedMessage;
  /** The whole line, with its envelope. */
  readonly line: string;
  /** The heading and the prompt above it, which tell agents apart as a host in the envelope does. */
  readonly section: string;
}

export class StartWatcher {
  /** By host, and then by the program that syslog names; "" if it names none. */
  private readonly hosts = new Map<string, Map<string, Agent>>();

  /** Follows the message. Returns whether it is an error that ends a start, which the caller then passes to `fail`. */
  follow(seen: Seen): boolean {
    const { level, text, time } = seen.message;
    const agent = this.agentOf(seen);
    const { times } = agent;
    if (level !== "" && time !== "" && time !== times.at(-1) && !text.startsWith("==> "))
      times[Math.min(times.length, 2)] = time;

    if (BEGINS.test(text)) Object.assign(agent, { phase: "starting", sinceMs: undefined });
    else if (text.startsWith("==> Reloading")) agent.phase = "reloading";
    else if (agent.phase === "reloading" && text.startsWith("==> Error")) return false;
    else if (UNIT_FAILED.test(text)) return endsUnit(agent);
    else if (endsStart(seen, agent)) return true;
    else if (agent.phase !== "running" && showsRunning(seen, agent)) this.markRunning(seen);
    return false;
  }

  fail(seen: Seen, { first, key }: Pick<FailedStart, "first" | "key">): void {
    const agent = this.agentOf(seen);
    const before = agent.last === "runs" || agent.last?.first.text !== first.text ? 0 : agent.last.count;
    const failed = detached({
      first,
      key,
      count: before + 1,
      lastTime: timeAsWritten(seen.message.time),
      isOfSystemd: UNIT_FAILED.test(seen.message.text),
    });
    Object.assign(agent, {
      phase: "unknown",
      first: agent.first ?? failed,
      last: failed,
      sinceMs: undefined,
    });
  }

  end(): FailedStart[] {
    return [...this.hosts.values()]
      .flatMap((agents) => [...agents.values()])
      .flatMap(({ first, last, times }) => (runsBackwards(times) ? first : last) ?? [])
      .filter((outcome) => outcome !== "runs");
  }

  /** A line without a program's name may be of any program of its host. */
  private markRunning(seen: Seen): void {
    const program = programOf(seen);
    for (const [name, agent] of this.agentsOn(seen))
      if (name === program || name === "" || program === "")
        Object.assign(agent, { phase: "running", first: agent.first ?? "runs", last: "runs" });
  }

  private agentOf(seen: Seen): Agent {
    const agents = this.agentsOn(seen);
    const program = programOf(seen);
    const known = agents.get(program) ?? (UNIT_FAILED.test(seen.message.text) ? agents.get("") : undefined);
    if (known !== undefined) return known;

    const agent: Agent = {
      phase: "unknown",
      first: undefined,
      last: undefined,
      times: [],
      sinceMs: undefined,
    };
    agents.set(copyText(program), agent);
    return agent;
  }

  private agentsOn({ section, message: { host } }: Seen): Map<string, Agent> {
    const name = section + host;
    const known = this.hosts.get(name) ?? (this.hosts.size < HOSTS_MAX ? undefined : this.hosts.get(""));
    if (known !== undefined) return known;

    const agents = new Map<string, Agent>();
    this.hosts.set(this.hosts.size < HOSTS_MAX ? copyText(name) : "", agents);
    return agents;
  }
}

function runsBackwards(times: readonly string[]): boolean {
  const [first = NaN, second = NaN, last = second] = times.map((time) => timeIn(time) ?? NaN);
  return first > second && second >= last;
}

function programOf({ message: { host, text }, line }: Seen): string {
  if (host === "") return "";
  return (UNIT_FAILED.exec(text) ?? SYSLOG_TAG.exec(line.slice(0, PREFIX_CHARS)))?.[1] ?? "";
}

function endsStart({ message: { level, text }, parsed, line }: Seen, { phase }: Agent): boolean {
  if (parsed.match?.of.id === "consul-start-failed") return true;
  if (level === "PANIC") return phase === "starting";
  if (level !== "ERROR") return false;
  if (isStartError(text)) return true;
  return phase !== "running" && (ENDS_START.test(text) || (phase === "starting" && SETUP_FILE.test(line)));
}

/** systemd's word counts only where the agent left none. Consul's servers exit with 1 when they are stopped, too. */
function endsUnit(agent: Agent): boolean {
  const hasRun = agent.phase === "running";
  const hasReason = typeof agent.last === "object" && agent.phase !== "starting";
  agent.phase = "unknown";
  return !hasRun && !hasReason;
}

function showsRunning({ message: { level, text, time }, parsed: { turns } }: Seen, agent: Agent): boolean {
  if (RUNS.test(text) || turns.some(({ kind }) => kind === "elected")) return true;

  const atMs = level === "" ? undefined : timeIn(time);
  agent.sinceMs ??= atMs;
  return Math.abs((atMs ?? NaN) - (agent.sinceMs ?? NaN)) > EXITED_MS;
}
