/**
 * Decides whether a trouble in a log is over, because a diagnosis is about the state at the log's end. For example, "No
 * cluster leader" at 09:14 is over if the same agent logs a new leader at 09:15. `endings.ts` says which events end
 * which trouble, and this file searches the logs for them. A trouble that hasn't ended is "open".
 *
 * A "run" is one agent's log from one start to the next. `run.latest` has the last line of each kind of trouble (by its
 * `key`), and of each event that may end one (a `TurnKind`, such as "elected"). They are kept by `peer`: the name, IP
 * address or node ID of the other agent that the line is about, or "" if there is none.
 *
 * Invariant: a trouble is over only if it has ended in every run that has it, and for every peer that it names.
 */
import { ipOf } from "../../base/hostPort.ts";
import { addTo, memoize } from "../../base/collections.ts";
import { msg, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { startOfPeer } from "../../view/members/ringRoles.ts";
import type { Ending } from "../catalog/entry.ts";
import type { TurnKind } from "../catalog/turns.ts";
import type { Evidence } from "../evidence/evidence.ts";
import type { FailedStart } from "../evidence/failure.ts";
import { REPEATED_MIN, type AgentLog } from "../evidence/logFact.ts";
import {
  factsOf,
  lastEventOf,
  lastEventOfPeer,
  memberEvents,
  ownName,
  strangersWithHistory,
  type LoggedMemberEvent,
} from "../evidence/memberEvents.ts";
import type { Paste } from "../input/paste.ts";
import { isAfter, type Latest, type Moment, type Run } from "../input/logs/runs.ts";

interface AgentRun extends Run {
  readonly log: AgentLog | undefined;
  /** The latest and the earliest time among the lines in `latest`; NaN if the log has no times. */
  readonly endMs: number;
  readonly beginMs: number;
  /** Whether the run has lines at INFO or below. Recoveries are logged at INFO, so a log without them can't show one. */
  readonly hasInfo: boolean;
}

/** The last line of one trouble with one peer in one run, with the number of such lines (`count`). */
interface Sighting extends Latest {
  readonly run: AgentRun;
  readonly peer: string;
}

/** What became of one kind of message or failure in one pasted text. */
export interface Course {
  /** What ended it, such as "a leader was elected"; undefined while it is open. */
  readonly end: Message | undefined;
  /** The number of its lines that are open. */
  readonly count: number;
  /** The number of open lines whose trouble is known to go on up to the end of the log. */
  readonly countAtEnd: number;
  readonly lastTime: string | undefined;
  /** Whether the given turn follows the last open line, in every run and for every peer. */
  readonly isBefore: (turn: TurnKind) => boolean;
  /** The logs in which the trouble is open. */
  readonly logs: readonly AgentLog[];
}

/** Agents retry a join or a sync at least this often, ms. */
const RETRY_MS = 60_000;
/** An agent that an error stops logs its last line within this time, ms. */
const SHUTDOWN_MS = 10_000;
/** A call that still failed would be logged again within this time, ms. */
const QUIET_MS = 300_000;
/** Lines that are further apart than this are separate troubles, and not retries, ms. */
const PERIOD_MAX_MS = 3_600_000;
/** The longest that Raft waits for a leader, or between two calls to a peer, ms. */
const ELECTION_MS = 20_000;
/** Autopilot learns of a new leader within this time, and fails until then, ms. Source: raft-autopilot reconcile.go. */
const TAKE_OVER_MS = 3_000;
/** How many of the following runs are searched for an ending. */
const LATER_RUNS_MAX = 50;

export class LogHistory {
  private readonly runs: readonly AgentRun[];
  /** The names and addresses of the servers that pasted lists show as leaders. */
  private readonly leaders: readonly { readonly name: string; readonly ip: string }[];

  /** When each listed Alertmanager started, ms since 1970, by IP address. Undefined for members of other products. */
  private readonly startsByIp: ReadonlyMap<string, number | undefined>;

  constructor(
    texts: readonly Paste[],
    private readonly evidence: Evidence,
  ) {
    const { lists, raft } = evidence;
    this.runs = texts.flatMap(runsOf).sort((a, b) => (a.endMs || 0) - (b.endMs || 0));
    const peers = raft.flatMap((each) => each.peers.filter(({ leader }) => leader));
    const members = lists.flatMap((list) => list.members).filter(({ ip }) => ip !== "");
    this.startsByIp = new Map(members.map(({ ip, name }) => [ip, startOfPeer(name)]));
    this.leaders = [
      ...members.filter(({ isLeader }) => isLeader),
      ...peers.map(({ node, address }) => ({ name: node, ip: ipOf(address) })),
    ];
  }

  /** What became of the messages or failures with this key. Any one of the `endings` ends them, and so does a restart. */
  courseOf(text: Paste, key: string, endings: readonly Ending[]): Course {
    const sightings = sightingsIn(text).get(key);
    // Nothing was recorded, because the text has too many different messages and peers. Treat the trouble as open.
    if (sightings === undefined)
      return {
        end: undefined,
        count: Infinity,
        countAtEnd: 0,
        lastTime: undefined,
        isBefore: () => false,
        logs: [],
      };

    const open: Sighting[] = [];
    let end: Message | undefined;
    for (const seen of sightings) {
      const ending = [...endings, "start" as const].find((each) => this.hasEnded(each, seen));
      // A rejected Raft log stays open if the peer came from another cluster: see `isStranger`.
      if (ending === undefined || (key === "raft-log-rejected" && isStranger(seen))) open.push(seen);
      else end = this.describe(ending, seen.run);
    }

    return {
      end: open.length === 0 ? end : undefined,
      count: countOf(open),
      countAtEnd: countOf(open.filter(goesOn)),
      lastTime: sightings.reduce((last, seen) => (isAfter(seen, last) ? seen : last)).time,
      isBefore: (turn) => open.every((seen) => this.shows(seen, turn)),
      logs: open.flatMap(({ run }) => run.log ?? []),
    };
  }

  /**
   * The logs in which to look for problems, without evidence that may be out of date. Two kinds of log are trimmed:
   * - The log from before a restart is marked `isOutdated`. It loses its `symptoms` (such as missed probes), its failed
   *   joins, and the members that it only mentions. In products without Raft, it also loses members that were
   *   force-left and haven't been seen since. Other facts stay, because no restart undoes a merge of Raft.
   * - A log with only warnings and errors, and no joins, leaves or failures, couldn't show a recovery. It loses its
   *   missed probes and suspicions.
   */
  logs(): AgentLog[] {
    const { logs, lists } = this.evidence;
    const outdated = new Set(this.runs.filter((run) => this.wasRestarted(run)).map(({ log }) => log));
    const withoutInfo = new Set(this.runs.filter(({ hasInfo }) => !hasInfo).map(({ log }) => log));
    const events = logs.filter((log) => !outdated.has(log)).flatMap(memberEvents);
    const current = new Set([...events, ...lists.flatMap(({ members }) => members)].map(({ name }) => name));
    return logs.map((log) => {
      if (withoutInfo.has(log) && memberEvents(log).length === 0 && !outdated.has(log))
        return withoutEffects(log);
      if (!outdated.has(log)) return log;

      const isRemoved = (name: string): boolean =>
        !hasRaft(log.product) && !current.has(name) && lastEventOf(log, name)?.kind === "memberForced";
      const facts = log.facts.filter((fact) =>
        "name" in fact ? !isRemoved(fact.name) : fact.kind !== "joinFailed",
      );
      return { ...log, facts, isOutdated: true, symptoms: [], mentioned: [] };
    });
  }

  /** The failed starts, unless another file has a later start of the same agent that worked. */
  failedStarts(text: Paste): FailedStart[] {
    return text.evidence.failedStarts.filter(({ key, first }) => {
      const seen = sightingsIn(text)
        .get(key)
        ?.find(({ line }) => line === first.line);
      return (
        seen === undefined ||
        !this.laterRunsOf(seen.run).some((run) => !runsOf(text).includes(run) && isRestart(seen.run, run))
      );
    });
  }

  /** Whether a leader is known after this line: the log shows a write through one, or a pasted list names one. */
  hasLeaderAfter(log: AgentLog, moment: Moment): boolean {
    const run = this.runs.find((each) => each.log === log);
    if (run === undefined) return false;
    return this.listedLeader(run) !== undefined || this.shows({ ...moment, run }, "served");
  }

  /** Whether this ending has happened since the sighting. `WORDS` below says in a phrase what each ending is. */
  private hasEnded(ending: Ending, seen: Sighting): boolean {
    const { run, peer } = seen;
    const event = run.log && lastEventOfPeer(run.log, peer);
    const isDown = isFailure(event);
    const isReplicating = (): boolean =>
      this.shows(seen, "replicating", peer) ||
      (event !== undefined && this.shows(seen, "replicating", event.ip));

    switch (ending) {
      case "start":
        return this.wasRestarted(run) || seen.isOfReplacedStart;
      case "join":
        return this.shows(seen, "joined");
      case "member":
        return this.shows(seen, "met");
      case "departure":
        return this.shows(seen, "departed");
      case "leave":
        return event?.kind === "memberLeft";
      case "bootstrap":
        return (
          run.log?.product === "nomad" && run.latest.has("following") && this.shows(seen, "bootstrapped")
        );
      case "election":
        return this.shows(seen, "elected") || this.followsSilently(seen);
      case "write":
        return this.shows(seen, "served");
      case "return":
        return (peer !== "" && this.shows(seen, "met", peer)) || hasReturned(seen) || this.isListedAnew(seen);
      case "update":
        return event !== undefined && !isDown && this.shows(seen, "updated", event.name);
      case "reconnection":
        // web-7 logs "Refuting a suspect message (from: web-7)", with its own name, when it reads the suspicion in
        // another member's state. So that line shows that it has reached its pool again.
        return nameOf(run) !== "" && !isDown && this.shows(seen, "refuted", nameOf(run));
      case "replication":
        return isReplicating() || wasRemoved(seen);
      case "handshake":
        // A TLS error that names no peer may be about any connection, so the agent must also have reloaded its
        // certificates.
        return isReplicating() && (peer !== "" || this.shows(seen, "reloaded"));
      case "promotion":
        return this.shows(seen, "promoted", peer);
      case "otherLeader":
        return !isDown && !this.shows(seen, "won") && this.hasEnded("election", seen);
      case "warmUp":
        return seen.count < REPEATED_MIN && (this.shows(seen, "elected") || this.shows(seen, "served"));
      case "takeOver":
        return isWhileTakingOver(seen);
      case "once":
        return (
          run.hasInfo &&
          seen.count < REPEATED_MIN &&
          silenceAfter(seen) > Math.max(SHUTDOWN_MS, seen.lastedMs)
        );
      case "quiet":
        return run.hasInfo && !isDown && silenceAfter(seen) >= quietMsOf(seen);
      case "quietJoin":
        return this.hasEnded("quiet", seen) && !this.mayHaveGivenUp(seen);
    }
  }

  /**
   * Whether the agent may have given up joining, so that its silence proves nothing. It hasn't if it logs that it keeps
   * retrying, or if it joined later and has a leader. The join alone isn't enough: the agent may have joined only
   * itself.
   */
  private mayHaveGivenUp(seen: Sighting): boolean {
    const { latest } = seen.run;
    const hasLeader = latest.has("elected") || latest.has("served");
    return !latest.has("retrying") && !(hasLeader && this.shows(seen, "joined"));
  }

  private describe(ending: Ending, run: AgentRun): Message {
    const leader = this.listedLeader(run);
    return leader === undefined ? WORDS[ending] : msg`${WORDS[ending]}, and ${leader} leads now`;
  }

  /**
   * Whether the agent logged this turn after the line `seen`, in the same run or a later one. Without `peer`, it may be
   * about any agent.
   */
  private shows(seen: Moment & Pick<Sighting, "run">, kind: TurnKind, peer = ""): boolean {
    return [seen.run, ...this.laterRunsOf(seen.run)].some((run) => {
      const turn = run.latest.get(kind)?.get(peer);
      return turn !== undefined && isAfter(turn, seen);
    });
  }

  /**
   * The runs that begin after this one ends, such as restarts and rotated files, unless they are known to be another
   * agent's.
   */
  private readonly laterRunsOf = memoize((run: AgentRun): AgentRun[] => {
    const next = this.runs.indexOf(run) + 1;
    return this.runs
      .slice(next, next + LATER_RUNS_MAX)
      .filter((other) => other.beginMs >= run.endMs && isSameAgent(run, other) !== false);
  });

  private wasRestarted(run: AgentRun): boolean {
    return this.laterRunsOf(run).some((other) => isRestart(run, other));
  }

  /**
   * Whether a Nomad server seems to have a leader. Its followers don't log who leads, so this goes by the absence of
   * complaints. Both must hold:
   * - Since it became a follower, the server has logged no election timeout, and no lack of peers that is still unresolved.
   * - A pasted list names another server as leader, or the log goes on for a while after the trouble.
   */
  private followsSilently({ run, atMs = NaN, lastedMs }: Sighting): boolean {
    const start = run.latest.get("following")?.get("");
    if (run.log?.product !== "nomad" || start === undefined) return false;
    const has = (kind: TurnKind): boolean => this.shows({ ...start, run }, kind);
    if (has("timedOut") || (has("peerless") && !has("bootstrapped") && !has("served"))) return false;
    const leader = this.listedLeader(run);
    const isListed = leader !== undefined && leader !== nameOf(run);
    // If the trouble went on for longer than an election takes, ignore the pasted list, which may be older than the
    // log, and demand a long silence.
    const hasLasted = lastedMs > ELECTION_MS && atMs - (start.atMs ?? NaN) > ELECTION_MS;
    if (hasLasted) return run.endMs - atMs > QUIET_MS;
    return isListed || run.endMs - atMs > ELECTION_MS;
  }

  /**
   * Whether a member list shows that the peer started after this line. Alertmanager doesn't log a peer's return, but a
   * peer's name encodes its start time.
   */
  private isListedAnew({ peer, atMs = NaN }: Sighting): boolean {
    return (this.startsByIp.get(peer) ?? NaN) > atMs;
  }

  /**
   * The name of a server that a pasted list shows as leader. It counts only if this agent's latest log last saw that
   * server alive, because the list may be older than the log, or of another cluster.
   */
  private listedLeader(run: AgentRun): string | undefined {
    const { log } = this.laterRunsOf(run).findLast((other) => isSameAgent(run, other)) ?? run;
    return log && this.leaders.find(({ ip }) => lastEventOf(log, ip)?.kind === "memberJoined")?.name;
  }
}

/** Each ending in words. They complete the sentence "… and ended when". */
const WORDS: Readonly<Record<Ending, Message>> = {
  start: msg`the agent was restarted`,
  join: msg`the agent joined`,
  member: msg`a member joined`,
  departure: msg`a member went away`,
  leave: msg`that member left`,
  bootstrap: msg`the servers met`,
  election: msg`a leader was elected`,
  write: msg`the agent reached a leader`,
  return: msg`the member came back or left`,
  update: msg`that member ran again`,
  reconnection: msg`the agent reached its pool again`,
  replication: msg`the server caught up or was removed`,
  handshake: msg`the servers connected again`,
  promotion: msg`that server became a voter`,
  otherLeader: msg`another server took the lead`,
  warmUp: msg`the servers were ready`,
  takeOver: msg`the new leader had settled in`,
  once: msg`the agent went on without repeating it`,
  quiet: msg`the log went on for 5 minutes without it`,
  quietJoin: msg`the log went on for 5 minutes without it`,
};

const runsOf = memoize(({ messages, evidence }: Paste): AgentRun[] => {
  const logs = new Map(evidence.logs.map((log) => [log.run, log]));
  const infoKeys = new Set(
    messages.groups.flatMap(({ key, first }) => (/^(?:INFO|DEBUG|TRACE)/.test(first.level) ? key : [])),
  );

  return messages.runs.map((run) => {
    const hasInfo = run.latest.keys().some((key) => infoKeys.has(key));
    const moments = [...run.latest.values()].flatMap((peers) => [...peers.values()]);
    const times = moments.flatMap(({ atMs }) => atMs ?? []).sort((a, b) => a - b);
    return {
      ...run,
      hasInfo,
      log: logs.get(run.number),
      beginMs: times[0] ?? NaN,
      endMs: times.at(-1) ?? NaN,
    };
  });
});

/** All sightings in a text, by key. */
const sightingsIn = memoize((text: Paste): ReadonlyMap<string, Sighting[]> => {
  const byKey = new Map<string, Sighting[]>();
  for (const run of runsOf(text))
    for (const [key, peers] of run.latest)
      for (const [peer, latest] of peers) addTo(byKey, key, { ...latest, run, peer });
  return byKey;
});

/**
 * Whether the trouble goes on up to the end of the log: the log stops before the next such line was due. In a log
 * without times, any line may be recent. A log without INFO lines never counts, because it wouldn't show a recovery.
 */
function goesOn(seen: Sighting): boolean {
  const isOverdue = silenceAfter(seen) > Math.max(RETRY_MS, 2 * intervalMsOf(seen));
  return seen.run.hasInfo && !isOverdue;
}

/**
 * How long the log must go on without the line for the trouble to be over, ms. It is five minutes, or twice the line's
 * interval if that is longer: five quiet minutes say nothing about a line that comes every ten.
 */
function quietMsOf(seen: Sighting): number {
  const isPeriodic = seen.count >= REPEATED_MIN && intervalMsOf(seen) <= PERIOD_MAX_MS;
  return Math.max(QUIET_MS, isPeriodic ? 2 * intervalMsOf(seen) : 0);
}

function intervalMsOf({ lastedMs, count }: Sighting): number {
  return lastedMs / Math.max(1, count - 1);
}

/** How long the log goes on after the line; NaN without times. */
function silenceAfter({ run, atMs = NaN }: Sighting): number {
  return run.endMs - atMs;
}

function countOf(sightings: readonly Sighting[]): number {
  return sightings.reduce((sum, { count }) => sum + count, 0);
}

/**
 * Drops the log's symptoms, such as missed probes and suspicions, which may be long over. Only undecryptable packets
 * are kept, because a wrong gossip key doesn't fix itself.
 */
function withoutEffects(log: AgentLog): AgentLog {
  return { ...log, symptoms: log.symptoms?.filter(({ kind }) => kind === "undecryptable") ?? [] };
}

function nameOf({ log }: AgentRun): string {
  return log === undefined ? "" : ownName(log);
}

/** Compares the agents of two runs by name, or else by address. Undefined if the logs have neither for both. */
function isSameAgent(one: AgentRun, other: AgentRun): boolean | undefined {
  if (nameOf(one) !== "" && nameOf(other) !== "") return nameOf(one) === nameOf(other);
  return one.log?.ip && other.log?.ip ? one.log.ip === other.log.ip : undefined;
}

function isRestart(run: AgentRun, later: AgentRun): boolean {
  return isSameAgent(run, later) === true && cameUp(later);
}

/**
 * Whether the run shows that its agent started and got into its cluster. `unfinishedStarts` in `logGaps.ts` checks
 * whether it then found a leader.
 */
const cameUp = memoize(({ log, latest }: AgentRun): boolean => {
  if (log?.hasStart !== true) return false;
  const isInCluster = latest.has("won") || memberEvents(log).some(({ name }) => name !== ownName(log));
  return isInCluster && (!hasRaft(log.product) || latest.has("following") || latest.has("served"));
});

/**
 * Whether the peer has rejoined or left gracefully since the line. If the line names no peer, any member of the agent's
 * own pool that had failed counts.
 */
function hasReturned(seen: Sighting): boolean {
  const { log } = seen.run;
  if (log === undefined) return false;
  const events =
    seen.peer === ""
      ? factsOf(log, "memberFailed").map(({ name }) => lastEventOf(log, name))
      : [lastEventOfPeer(log, seen.peer)];
  return events.some((event) => event !== undefined && !isFailure(event) && isAfter(event, seen));
}

function isFailure(event: LoggedMemberEvent | undefined): boolean {
  return event?.kind === "memberFailed" || event?.kind === "memberForced";
}

/** Whether the last such line came in the first moments after this server won an election. */
function isWhileTakingOver({ run, atMs = NaN }: Sighting): boolean {
  const afterMs = atMs - (run.latest.get("won")?.get("")?.atMs ?? NaN);
  return afterMs >= 0 && afterMs < TAKE_OVER_MS;
}

/** Whether Raft removed the peer after the line, or shortly before it: Raft calls a peer once more after removing it. */
function wasRemoved({ run, peer, atMs = NaN }: Sighting): boolean {
  return atMs - (run.latest.get("removed")?.get(peer)?.atMs ?? NaN) < ELECTION_MS;
}

/**
 * Whether the peer came from another cluster with a Raft history of its own. If such a peer catches up with this
 * leader, that is no recovery: its own data has been overwritten.
 */
function isStranger({ run: { log }, peer }: Sighting): boolean {
  return log !== undefined && strangersWithHistory(log).some(({ address }) => ipOf(address) === peer);
}
