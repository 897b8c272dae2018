/**
 * Finds agents whose last start in a text failed, and the error that it failed with. `messageGroups.ts` passes every
 * message to the `StartWatcher`, which keeps a small state machine for each agent. For example,
 * `==> Starting Consul agent...` followed by `==> Error starting agent: …` is a failed start. It is reported unless a
 * later line, such as `Consul agent running!`, shows that another start worked.
 *
 * An error is "printed" if the agent wrote it without its logger, and so without a time and a level (`startErrors.ts`).
 */
import { copyText } from "../../../base/collections.ts";
import { detached } from "../../../base/json.ts";
import type { FailedStart } from "../../evidence/failure.ts";
import type { LogLine } from "../text/line.ts";
import { timeAsWritten, timeIn } from "./logLine.ts";
import type { Meaning } from "../../catalog/lookup.ts";
import { isStartError } from "./startErrors.ts";
import { PREFIX_CHARS } from "../text/tokens.ts";
import { MESSAGE_CHARS_MAX } from "./logMessage.ts";

/** The first line of a start. */
const BEGINS =
  /^(?:==> )?(?:Starting (?:\w+ agent\.|[Aa]lertmanager|Loki|Tempo|application)|agent: Serf agent starting)/;
/**
 * Lines that prove a successful start. Consul's "Log data will now stream in" isn't one: the start may still fail after
 * it.
 */
const RUNS =
  /^(?:==> |agent: )?(?:\w+ agent (?:running|started)!|Synced |Caught:? signal|Listening on|gossip settled|(?:Loki|Tempo|Application) started)/;
const SHUTS_DOWN = /^(?:agent: )?(?:[Rr]equesting shutdown|Exit code: )/;
/** An agent that fails to start logs its last line within this time, ms. */
const EXITED_MS = 60_000;

/** Errors that mean a failed start, even if the text doesn't show the start's beginning. */
const ENDS_START = /^(?:unable to initialize gossip mesh|error running (?:loki|application|Tempo))\b/;
/** Loki, Tempo and Mimir log this for the module that fails, and then for each that needs it. */
const MODULE_FAILED = /^module failed\b/;
/**
 * The error with which an agent exits after `retry_max` failed joins. It counts as a failed start, though the agent
 * ran.
 */
const GIVES_UP = /\bmax(?:imum)? (?:join|retry) .{0,30}, exiting\b/i;
/** The source files of Alertmanager's setup code. An error that is logged from one of them during the start is fatal. */
const SETUP_FILE = /\b(?:main|coordinator)\.go\b/;

const PROGRAM = "(consul|nomad|serf|alertmanager|loki|mimir|tempo)";
const SYSLOG_TAG = new RegExp(String.raw`\b${PROGRAM}\[\d+\]: `);
const UNIT = String.raw`^[\w-]{0,40}?${PROGRAM}(?:-server|-agent|@[\w-]+)?\.service`;
/** systemd writes one of these for each exit with an error. */
const UNIT_FAILED = new RegExp(
  String.raw`${UNIT}(?:: Failed with result '(?:exit-code|core-dump|oom-kill)'|: Failed at step | failed\.$)`,
);
/** systemd aborts a start, or gives up restarting, though the agent may have logged that it runs. */
const UNIT_GAVE_UP = new RegExp(
  String.raw`${UNIT}:? (?:[Ss]tart(?:-post)? operation timed out|Start request repeated too quickly|Failed with result '(?:protocol|timeout)')`,
);
/** `Started consul.service`, or with the unit's description: `Started "HashiCorp Consul - A service mesh solution"`. */
const UNIT_STARTED = new RegExp(String.raw`^Started (?!\w+ server: ).{0,40}?\b${PROGRAM}\b`, "i");

/** Beyond this many hosts, the others count as one. */
const HOSTS_MAX = 2_000;

/** A message with its surroundings. */
export interface MessageInContext extends Pick<Meaning, "match"> {
  readonly message: LogLine;
  /** The whole line, with any prefix of syslog or a container runtime. */
  readonly line: string;
  /**
   * The heading and the shell prompt above it in the pasted text. Like a host in the line's prefix, they tell agents apart.
   */
  readonly section: string;
  /** The key of the message's group in `messageGroups.ts`. */
  readonly key: string;
  /** Quotes the message without its secrets. It is a function because hiding is slow, and few messages need it. */
  readonly quote: () => FailedStart["first"];
}

/** One start of an agent. All of its messages share this object, so they see it when `isReplaced` is set later. */
export interface Start {
  /** This start failed, but is no longer of interest: a later one worked, or failed with an error of its own. */
  isReplaced: boolean;
}

/** What the lines so far say about the starts of one program on one host. */
class Agent {
  phase: "unknown" | "starting" | "failed" | "running" | "reloading" = "unknown";
  start: Start = { isReplaced: false };
  isAlertmanager = false;
  /** The most recent failed start, until the agent runs. */
  private failed: Start | undefined;
  /** The last error of this start. It is the reason if the agent then shuts down. */
  lastError: FailedStart | undefined;
  /** The first module that has failed by itself in this start. The line that ends the start only says "failed services". */
  failedModule: FailedStart | undefined;
  /**
   * The outcomes of the first and the last start in the text. Both are kept, since viewers may show the newest line
   * first.
   */
  private first: FailedStart | "runs" | undefined;
  private last: FailedStart | "runs" | undefined;
  /**
   * Like `first` and `last`, but according to systemd's lines about the unit. If systemd has ended a start, that start has
   * failed, whatever the agent logged.
   */
  private firstOfUnit: FailedStart | "runs" | undefined;
  lastOfUnit: FailedStart | "runs" | undefined;
  /** The first two timestamps of the agent's lines, and the last one. They show whether the log is in reverse order. */
  private readonly times: string[] = [];
  /** The time of the first log line since the agent's last start or failure. */
  private sinceMs: number | undefined;

  get hasFailed(): boolean {
    return typeof this.last === "object";
  }

  /**
   * The error of the most recent start; undefined if that start worked. In a reversed log, it is the first in the text.
   */
  get failure(): FailedStart | undefined {
    const [first = NaN, second = NaN, last = second] = this.times.map((time) => timeIn(time) ?? NaN);
    const isReversed = first > second && second >= last;
    const latest = isReversed ? [this.first, this.firstOfUnit] : [this.last, this.lastOfUnit];
    return latest.find((outcome) => typeof outcome === "object");
  }

  noteUnit(outcome: FailedStart | "runs"): void {
    this.firstOfUnit ??= outcome;
    this.lastOfUnit = outcome;
  }

  noteTime(time: string): void {
    if (time !== this.times.at(-1)) this.times[Math.min(this.times.length, 2)] = time;
  }

  enter(phase: Agent["phase"]): void {
    this.phase = phase;
    this.start = { isReplaced: false };
    this.lastError = undefined;
    this.failedModule = undefined;
    this.sinceMs = undefined;
  }

  /** Records that the current start has failed. Consecutive failures with the same text are counted. */
  fail(error: FailedStart): void {
    if (this.failed !== undefined && this.failed !== this.start) this.failed.isReplaced = true;
    const isRepeat = typeof this.last === "object" && this.last.first.text === error.first.text;

    this.last = { ...error, count: 1 + (isRepeat ? (this.last as FailedStart).count : 0) };
    this.first ??= this.last;
    this.failed = this.start;
    this.phase = "failed";
    this.sinceMs = undefined;
  }

  /**
   * Records that the agent is running. `isProved` is true if a line such as "Consul agent running!" says so, and false
   * if the agent has merely kept logging. In that case the errors logged since the failed start may come from the
   * process that runs now, so that start isn't marked as replaced.
   */
  run(isProved: boolean): void {
    if (this.failed !== undefined && isProved) this.failed.isReplaced = true;
    this.failed = undefined;
    this.last = "runs";
    this.first ??= this.last;
    this.enter("running");
  }

  /** Whether the agent has kept logging for longer than a failing start would, which means that it is running. */
  hasOutlivedStart(atMs = NaN): boolean {
    if (!Number.isNaN(atMs)) this.sinceMs ??= atMs;
    return Math.abs(atMs - (this.sinceMs ?? NaN)) > EXITED_MS;
  }
}

export class StartWatcher {
  /** By host, and then by the program that syslog names; "" if it names none. */
  private readonly hosts = new Map<string, Map<string, Agent>>();

  /** Advances the state of the agent that wrote the message, and returns the start that the message belongs to. */
  follow(seen: MessageInContext): Start {
    const { level, time } = seen.message;
    const text = seen.message.text.slice(0, MESSAGE_CHARS_MAX);
    const agent = this.agentOf(seen);
    const isPrinted = level === "ERROR" && isStartError(text);
    const isLogged = level !== "" && !isPrinted;
    if (isLogged) agent.noteTime(time);
    agent.isAlertmanager ||= /^Starting alertmanager/i.test(text);

    if (BEGINS.test(text)) agent.enter("starting");
    else if (text.startsWith("==> Reloading")) agent.enter("reloading");
    else if (level === "" && UNIT_FAILED.test(text)) followUnit(seen, agent);
    else if (level === "" && UNIT_GAVE_UP.test(text)) followGivingUp(seen, agent);
    else if (level === "" && UNIT_STARTED.test(text)) agent.noteUnit("runs");
    else if (isPrinted || endsStart(seen, agent)) followError(seen, agent, isPrinted);
    else if (agent.phase === "running") return agent.start;
    else if (level === "ERROR" && MODULE_FAILED.test(text)) followModule(seen, agent);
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

  /**
   * Marks the message's agent as running. Lines without a syslog tag may come from any program on the host, and are
   * filed under "". So a line tagged `consul[7]` marks "consul" and "", and an untagged line marks all agents on the
   * host.
   */
  private markRunning(seen: MessageInContext, isProved: boolean): void {
    const program = programOf(seen);
    for (const [name, agent] of this.agentsOn(seen))
      if (name === program || name === "" || program === "") agent.run(isProved);
  }

  private agentOf(seen: MessageInContext): Agent {
    const agents = this.agentsOn(seen);
    const program = programOf(seen);
    // If a script starts the agent, syslog tags its lines with the script's name, so they are filed under "". systemd's
    // line about the failed unit then belongs to that agent.
    const known =
      agents.get(program) ?? (unitIn(seen.message.text) !== undefined ? agents.get("") : undefined);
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
  return unitIn(text) ?? SYSLOG_TAG.exec(line.slice(0, PREFIX_CHARS))?.[1] ?? "";
}

/** The program whose start a line of systemd is about; undefined for other lines. */
function unitIn(text: string): string | undefined {
  return (UNIT_FAILED.exec(text) ?? UNIT_GAVE_UP.exec(text) ?? UNIT_STARTED.exec(text))?.[1]?.toLowerCase();
}

/** Whether this logged message is an error that makes the start fail. */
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

/** Records a fatal error as a failed start. If no start is under way, the error implies a new one. */
function followError(seen: MessageInContext, agent: Agent, isPrinted: boolean): void {
  // An agent that can't reload its config prints the same error, and runs on.
  if (agent.phase === "reloading" && isPrinted && seen.message.text.startsWith("==> Error")) return;

  // Nomad prints its error and then logs it too, so a logged error right after a failure belongs to the same start.
  const isSameStart = agent.phase === "starting" || (agent.phase === "failed" && !isPrinted);
  if (!isSameStart) agent.enter("starting");
  agent.fail(agent.failedModule ?? errorOf(seen));
}

/** A module that another one has taken down is no cause, even if it is logged first. */
function followModule(seen: MessageInContext, agent: Agent): void {
  if (agent.phase !== "starting") agent.enter("starting");
  agent.lastError = errorOf(seen);
  if (!/because it depends on module|context canceled/.test(seen.message.text))
    agent.failedModule ??= agent.lastError;
}

/**
 * Handles systemd's `consul.service: Failed with result 'exit-code'`. After a successful start it isn't a failure,
 * since Consul's servers exit with 1 even when they are stopped. Otherwise the start has failed, and systemd's line is
 * quoted only if the agent left no error of its own.
 */
function followUnit(seen: MessageInContext, agent: Agent): void {
  if (agent.phase === "running" || agent.phase === "reloading") agent.enter("unknown");
  else if (agent.phase === "starting" || !agent.hasFailed)
    agent.fail(agent.lastError ?? { ...errorOf(seen), isOfSystemd: true });
}

/**
 * Records that systemd gave up on a start. `Failed with result 'timeout'` can also end a slow stop, so it is ignored if
 * systemd has already said something about the unit.
 */
function followGivingUp(seen: MessageInContext, agent: Agent): void {
  if (agent.lastOfUnit === undefined || !seen.message.text.includes("'timeout'"))
    agent.noteUnit({ ...errorOf(seen), isOfSystemd: true });
}

function errorOf({ key, quote, message: { time } }: MessageInContext): FailedStart {
  return detached({ key, first: quote(), count: 1, lastTime: timeAsWritten(time), isOfSystemd: false });
}
