/** Follows each agent of a text from start to start, and keeps the error of a start that no working one follows. */
import { copyText } from "../../../base/collections.ts";
import { detached } from "../../../base/json.ts";
import type { FailedStart } from "../../evidence/failure.ts";
import type { LogLine } from "../text/line.ts";
import { timeAsWritten, timeIn } from "./logLine.ts";
import type { Meaning } from "../../catalog/lookup.ts";
import { isStartError } from "./startErrors.ts";
import { PREFIX_CHARS } from "../text/tokens.ts";

const BEGINS =
  /^(?:==> )?(?:Starting (?:\w+ agent\.|[Aa]lertmanager|Loki|Tempo|application)|agent: Serf agent starting)/;
/** Only an agent that has started writes these. Consul's "Log data will now stream in" comes too early. */
const RUNS =
  /^(?:==> |agent: )?(?:\w+ agent (?:running|started)!|Synced |Caught:? signal|Listening on|gossip settled|(?:Loki|Tempo|Application) started)/;
const SHUTS_DOWN = /^(?:agent: )?(?:[Rr]equesting shutdown|Exit code: )/;
/** An agent that fails to start logs its last line within this time, ms. */
const EXITED_MS = 60_000;

/** These end a start, even where the text doesn't show its beginning. */
const ENDS_START = /^(?:unable to initialize gossip mesh|error running (?:loki|application|Tempo))\b/;
/** With `retry_max`, an agent runs for a while before it gives up its first join. */
const GIVES_UP = /\bmax(?:imum)? (?:join|retry) .{0,30}, exiting\b/i;
/** The files in which Alertmanager sets itself up. It exits at their first error. */
const SETUP_FILE = /\b(?:main|coordinator)\.go\b/;

const PROGRAM = "(consul|nomad|serf|alertmanager|loki|mimir|tempo)";
const SYSLOG_TAG = new RegExp(String.raw`\b${PROGRAM}\[\d+\]: `);
/** systemd writes one of these for each exit with an error. */
const UNIT_FAILED = new RegExp(
  String.raw`^[\w-]{0,40}?${PROGRAM}(?:-server|-agent|@[\w-]+)?\.service(?:: Failed with result 'exit-code'|: Failed at step | failed\.$)`,
);

/** Beyond this many hosts, the others count as one. */
const HOSTS_MAX = 2_000;

/** A message with its surroundings. */
export interface MessageInContext extends Pick<Meaning, "match"> {
  readonly message: LogLine;
  /** The whole line, with its envelope. */
  readonly line: string;
  /** The heading and the prompt above it, which tell agents apart as a host in the envelope does. */
  readonly section: string;
  readonly key: string;
  /** The message without its secrets. Few messages need it. */
  readonly quote: () => FailedStart["first"];
}

/** One start of an agent. All of its lines share this. */
export interface Start {
  /** It failed, and a later one worked, or failed with an error of its own. */
  isReplaced: boolean;
}

class Agent {
  phase: "unknown" | "starting" | "failed" | "running" | "reloading" = "unknown";
  start: Start = { isReplaced: false };
  isAlertmanager = false;
  private failed: Start | undefined;
  /** The last error of this start. It is the reason if the agent then shuts down. */
  lastError: FailedStart | undefined;
  /** How the first and the last start in the text went. Viewers may show the newest line first. */
  private first: FailedStart | "runs" | undefined;
  private last: FailedStart | "runs" | undefined;
  /** Its first two times, and its last. */
  private readonly times: string[] = [];
  /** The first time since its last start or error. */
  private sinceMs: number | undefined;

  get hasFailed(): boolean {
    return typeof this.last === "object";
  }

  get failure(): FailedStart | undefined {
    const [first = NaN, second = NaN, last = second] = this.times.map((time) => timeIn(time) ?? NaN);
    const latest = first > second && second >= last ? this.first : this.last;
    return latest === "runs" ? undefined : latest;
  }

  noteTime(time: string): void {
    if (time !== this.times.at(-1)) this.times[Math.min(this.times.length, 2)] = time;
  }

  enter(phase: Agent["phase"]): void {
    this.phase = phase;
    this.start = { isReplaced: false };
    this.lastError = undefined;
    this.sinceMs = undefined;
  }

  fail(error: FailedStart): void {
    if (this.failed !== undefined && this.failed !== this.start) this.failed.isReplaced = true;
    const isRepeat = typeof this.last === "object" && this.last.first.text === error.first.text;

    this.last = { ...error, count: 1 + (isRepeat ? (this.last as FailedStart).count : 0) };
    this.first ??= this.last;
    this.failed = this.start;
    this.phase = "failed";
    this.sinceMs = undefined;
  }

  /** Without the proof of a new start, the errors after a failed one may be those of the agent that runs now. */
  run(isProved: boolean): void {
    if (this.failed !== undefined && isProved) this.failed.isReplaced = true;
    this.failed = undefined;
    this.last = "runs";
    this.first ??= this.last;
    this.enter("running");
  }

  hasOutlivedStart(atMs = NaN): boolean {
    if (!Number.isNaN(atMs)) this.sinceMs ??= atMs;
    return Math.abs(atMs - (this.sinceMs ?? NaN)) > EXITED_MS;
  }
}

export class StartWatcher {
  /** By host, and then by the program that syslog names; "" if it names none. */
  private readonly hosts = new Map<string, Map<string, Agent>>();

  /** Returns the start that the message belongs to. */
  follow(seen: MessageInContext): Start {
    const { level, text, time } = seen.message;
    const agent = this.agentOf(seen);
    const isPrinted = level === "ERROR" && isStartError(text);
    const isLogged = level !== "" && !isPrinted;
    if (isLogged) agent.noteTime(time);
    agent.isAlertmanager ||= /^Starting alertmanager/i.test(text);

    if (BEGINS.test(text)) agent.enter("starting");
    else if (text.startsWith("==> Reloading")) agent.enter("reloading");
    else if (level === "" && UNIT_FAILED.test(text)) followUnit(seen, agent);
    else if (isPrinted || endsStart(seen, agent)) followError(seen, agent, isPrinted);
    else if (agent.phase === "running") return agent.start;
    else if (RUNS.test(text)) this.markRunning(seen, true);
    else if (isLogged && agent.hasOutlivedStart(timeIn(time))) this.markRunning(seen, false);
    else if (agent.phase === "starting" && level === "ERROR") agent.lastError = errorOf(seen);
    else if (agent.phase === "starting" && agent.lastError && SHUTS_DOWN.test(text))
      agent.fail(agent.lastError);
    return agent.start;
  }

  end(): FailedStart[] {
    return [...this.hosts.values()].flatMap((agents) =>
      [...agents.values()].flatMap(({ failure }) => failure ?? []),
    );
  }

  /** A line without a program's name may be of any program of its host. */
  private markRunning(seen: MessageInContext, isProved: boolean): void {
    const program = programOf(seen);
    for (const [name, agent] of this.agentsOn(seen))
      if (name === program || name === "" || program === "") agent.run(isProved);
  }

  private agentOf(seen: MessageInContext): Agent {
    const agents = this.agentsOn(seen);
    const program = programOf(seen);
    // A script may start the agent, and syslog then has the script's name.
    const known = agents.get(program) ?? (UNIT_FAILED.test(seen.message.text) ? agents.get("") : undefined);
    if (known !== undefined) return known;

    const agent = new Agent();
    agents.set(copyText(program), agent);
    return agent;
  }

  private agentsOn({ section, message: { host } }: MessageInContext): Map<string, Agent> {
    const name = section + host;
    const known = this.hosts.get(name) ?? (this.hosts.size < HOSTS_MAX ? undefined : this.hosts.get(""));
    if (known !== undefined) return known;

    const agents = new Map<string, Agent>();
    this.hosts.set(this.hosts.size < HOSTS_MAX ? copyText(name) : "", agents);
    return agents;
  }
}

function programOf({ message: { host, text }, line }: MessageInContext): string {
  if (host === "") return "";
  return (UNIT_FAILED.exec(text) ?? SYSLOG_TAG.exec(line.slice(0, PREFIX_CHARS)))?.[1] ?? "";
}

function endsStart(
  { message: { level, text }, match, line }: MessageInContext,
  { phase, isAlertmanager }: Agent,
): boolean {
  if (match?.of.id === "consul-start-failed") return true;
  if (level === "PANIC") return phase === "starting";
  if (level !== "ERROR") return false;
  if (GIVES_UP.test(text)) return true;
  if (phase === "running") return false;
  return ENDS_START.test(text) || (phase === "starting" && isAlertmanager && SETUP_FILE.test(line));
}

function followError(seen: MessageInContext, agent: Agent, isPrinted: boolean): void {
  // An agent that can't reload its config prints the same error, and runs on.
  if (agent.phase === "reloading" && isPrinted && seen.message.text.startsWith("==> Error")) return;

  // Nomad prints its error, and then logs it.
  const isSameStart = agent.phase === "starting" || (agent.phase === "failed" && !isPrinted);
  if (!isSameStart) agent.enter("starting");
  agent.fail(errorOf(seen));
}

/** systemd's word counts only where the agent left none. Consul's servers exit with 1 when they are stopped, too. */
function followUnit(seen: MessageInContext, agent: Agent): void {
  if (agent.phase === "running" || agent.phase === "reloading") agent.enter("unknown");
  else if (agent.phase === "starting" || !agent.hasFailed)
    agent.fail(agent.lastError ?? { ...errorOf(seen), isOfSystemd: true });
}

function errorOf({ key, quote, message: { time } }: MessageInContext): FailedStart {
  return detached({ key, first: quote(), count: 1, lastTime: timeAsWritten(time), isOfSystemd: false });
}
