/**
 * Finds the "gaps" in logs: the reasons why they don't prove that a pool is healthy. A gap isn't a detected problem, but it
 * keeps the diagnosis from saying that all is well; `allClear.ts` collects them. Each has a sentence (`what`), and a command
 * that may settle it (`ask`).
 *
 * A log shows who is in the pool only when a member joins, fails or leaves (a "member event"). So it shows the whole pool
 * only if it includes the agent's start. For example, an excerpt with the join of web-1 and "Suspect web-3 has failed" gives
 * "srv-1.log, line 12 names web-3, but the log doesn't show when it joined." When in doubt there is a gap, even for a line
 * that only may be a member event, but wasn't understood.
 *
 * A `Case` is the whole parsed input, and `pools` are its member lists. `from` is the name of a pasted text, which may hold
 * several logs. A "lane" is a group of members that the user declares to be one pool, with `--lane`.
 */
import { isLoopback, subnetOf } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { areInOneLane } from "../census/sides.ts";
import { REPEATED_MIN, type AgentLog } from "../evidence/logFact.ts";
import {
  BURST_MS,
  burstFrom,
  factsOf,
  failedAtEnd,
  findMassJoin,
  memberEvents,
  serversAmong,
  showsMembers,
  STARTING_MS,
  type LoggedMemberEvent,
} from "../evidence/memberEvents.ts";
import type { LogMessageGroup } from "../input/logs/messageGroups.ts";
import { askFor } from "../model/checks.ts";
import { unreadGap, type Case, type DiagnosisGap } from "./gaps.ts";
import { grouped } from "../model/pools.ts";
import { programOfLog } from "../model/setup.ts";
import { namesOf } from "../model/words.ts";

/** Gaps for logs that end during a join or an election, and so don't show how it went. */
export function* unfinishedStarts(given: Case): Generator<DiagnosisGap> {
  const { pools, evidence, history } = given;
  for (const log of evidence.logs.filter(({ isOutdated }) => !isOutdated)) {
    const ask = askFor(programOfLog(log, pools));

    // The log has "(LAN) joining" but no result, and there is no member list that would show one.
    const join = factsOf(log, "joinStarted", "joinSucceeded", "joinFailed", "memberJoined").at(-1);
    if (join?.kind === "joinStarted" && pools.length === 0)
      yield {
        kind: "unfinished",
        what: msg`${log.from} ends before it shows whether the join in line ${join.line} worked.`,
        ask: ask.members,
      };

    // The last news of Raft is "entering follower state" with an empty `leader=`, and nothing else shows a leader.
    const state = factsOf(log, "raftFollows", "raftWon", "leaderElected").at(-1);
    const endsWithoutLeader = state?.kind === "raftFollows" && state.leader === "";
    if (endsWithoutLeader && evidence.raft.length === 0 && !history.hasLeaderAfter(log, state))
      yield {
        kind: "unfinished",
        what: msg`${log.from} doesn't show that this server found a leader after line ${state.line}.`,
        ask: ask.raft,
        check: "leader",
      };
  }
}

/** Gaps for logs that don't show who is in the pool, or whether those members belong together. */
export function* gapsInLogs(given: Case): Generator<DiagnosisGap> {
  const { pools, lanes, evidence } = given;
  const ask = askFor(given.program);
  const shortened = evidence.logs.find(({ isShortened }) => isShortened);
  if (shortened !== undefined)
    yield {
      kind: "unread",
      what: msg`${shortened.from} has too many starts, hosts, or member events. Only the first and the last were compared.`,
      ask: {
        command: `${ask.log.command} --since -1h`,
        where: msg`on one server (with the time of the trouble)`,
      },
    };

  for (const log of evidence.logs) {
    const what = areInOneLane(lanes, memberEvents(log)) ? undefined : unclearMassJoin(log);
    if (what !== undefined)
      yield { kind: "question", check: "merges", what, ask: askFor(programOfLog(log, pools)).raft };
  }

  // A log ends with a member as failed, but a list has it as alive. Lists have no timestamps, so the list may be from before
  // the failure.
  const failed = new Set(failedAtEnd(evidence.logs));
  for (const { from, present } of pools) {
    const disputed = present.filter(({ name }) => failed.has(name));
    if (disputed.length === 0) continue;
    yield {
      kind: "mismatch",
      what: msg`A log ends with ${namesOf(disputed)} as failed, but ${from} has ${disputed.length}{it|them} as alive. That list may be older.`,
      ask: ask.log,
    };
    break;
  }

  // An unfiltered member list shows who is in the pool now. The remaining checks are needed only without one.
  if (pools.some(({ isPartial }) => !isPartial)) return;
  yield* failedServers(given);
  yield* openSuspicions(given);

  // Look for agents with different names that advertise one address. An agent's first member event after its start is
  // its own join, which has that address.
  const ownJoins = evidence.logs.flatMap((log) => (log.hasStart ? memberEvents(log).slice(0, 1) : []));
  for (const [ip, same] of grouped(ownJoins, (self) => (isLoopback(self.ip) ? "" : self.ip)))
    if (same.some(({ name }) => name !== same[0]?.name))
      yield {
        kind: "mismatch",
        what: msg`${namesOf(same)} advertise one address, ${ip}. That works only on one host.`,
        ask: ask.members,
      };

  const unknown = given.texts.flatMap(({ messages }) => messages.groups).find(mayBeMemberEvent);
  yield* unreadGap(unknown?.lines.slice(0, 1) ?? [], ask.members);

  for (const [from, logs] of grouped(evidence.logs, (log) => log.from)) {
    if (!logs.some(showsMembers)) continue;
    const unaccounted = logs.some(({ isPartial }) => isPartial)
      ? msg`Filtered or incomplete: ${from}. Members that are missing there may still be in the pool.`
      : unaccountedMember(from, logs);
    const networks = lanes.length > 0 ? undefined : unclearNetworks(from, logs);
    if (unaccounted !== undefined) yield { kind: "excerpt", what: unaccounted, ask: ask.members };
    else if (networks !== undefined) yield { kind: "question", what: networks, ask: ask.members };
  }
}

/**
 * A gap if a member is failed at the end of the logs, and isn't known to be a client. A failed server may cost the
 * quorum, and a log alone doesn't show how many voters there are.
 */
function* failedServers(given: Case): Generator<DiagnosisGap> {
  const logs = given.evidence.logs.filter(({ product }) => hasRaft(product));
  const clients = new Set(logs.flatMap(knownClients));
  if (failedAtEnd(logs).some((name) => !clients.has(name)))
    yield {
      kind: "incomplete",
      what: msg`The log doesn't show whether enough servers are left for a quorum.`,
      ask: askFor(given.program).members,
    };
}

/**
 * The members that the log shows to be clients: Consul logs "adding server" after each server's join, and these joined
 * without it. A log with no such line at all may have been filtered, so it shows no clients.
 */
function knownClients(log: AgentLog): string[] {
  const servers = new Set(factsOf(log, "serverSeen").map(({ name }) => name));
  if (servers.size === 0) return [];
  return memberEvents(log)
    .filter(({ kind, name }) => kind === "memberJoined" && !servers.has(name))
    .map(({ name }) => name);
}

/**
 * Gaps for repeated "Suspect web-3 has failed" lines with an unknown outcome. Agents don't log that a suspect has
 * answered, so suspicions are settled only if a member then fails or leaves, or the log goes on without them.
 */
function* openSuspicions(given: Case): Generator<DiagnosisGap> {
  for (const text of given.texts)
    for (const { key, match, count, members } of text.messages.groups) {
      if (match?.of.id !== "suspect" || count < REPEATED_MIN) continue;
      if (given.history.courseOf(text, key, ["departure", "quiet"]).end !== undefined) continue;
      yield {
        kind: "unfinished",
        what: msg`${listed(members)} missed ${count} probes, and the log doesn't show how that ended.`,
        ask: askFor(given.program).members,
      };
    }
}

/** A line that ends after its time, its level or its logger. */
const TRUNCATED = /^\s*\d{4}[/-][\d/-]*(?:[ T][\d:.Z]*(?: \[\w*\]?(?: +\S*)?)?)?\s*$/;

/**
 * Whether a message that the catalog of log lines doesn't know could be a member event: it comes from Serf, is about a
 * join, or looks cut off.
 */
function mayBeMemberEvent({ match, first: { level, logger, text } }: LogMessageGroup): boolean {
  if (match !== undefined || /^(?:DEBUG|TRACE)/.test(level)) return false;
  if (level === "") return TRUNCATED.test(text);
  const isLoneWord = !/ |^caller=/.test(text);
  return isLoneWord || /\bserf\b|\bagent: joi/.test(`${logger} ${text}`);
}

/**
 * The sentence for several members that joined an existing pool at once. They may replace old servers, or be another
 * cluster. Undefined if there was no such join, or if the log shows that at most one of them is a server.
 */
function unclearMassJoin(log: AgentLog): Message | undefined {
  const join = findMassJoin(log);
  if (join === undefined) return undefined;
  const { newcomers, before, isFromOtherNetworks } = join;
  // If a Consul log names no server at all, it is only an excerpt, and the newcomers may well be servers.
  const areClients = serversAmong(log, newcomers).length < 2 && factsOf(log, "serverSeen").length > 0;
  if (areClients) return undefined;
  return isFromOtherNetworks
    ? msg`${log.from}, line ${newcomers[0]?.line ?? 0}: ${namesOf(newcomers)} joined a pool of ${before} at once, from other networks. They may be replacements, or another cluster.`
    : msg`${log.from}, line ${newcomers[0]?.line ?? 0}: ${namesOf(newcomers)} joined a pool of ${before} at once. They may be replacements, or another cluster.`;
}

/** The events that have no other one shortly before or after them. */
function singleEvents(events: readonly LoggedMemberEvent[]): LoggedMemberEvent[] {
  return events.filter(
    ({ atMs }, index) =>
      atMs !== undefined &&
      [events[index - 1], events[index + 1]].every(
        (other) => Math.abs((other?.atMs ?? Infinity) - atMs) > BURST_MS,
      ),
  );
}

/**
 * The names of the members that seem to be part of a rolling restart: those that joined one at a time, and, for each
 * new name among them, one old member that left or failed on its own.
 */
const rolledMembers = memoize((log: AgentLog): ReadonlySet<string> => {
  const events = memberEvents(log);
  const firstKinds = new Map(events.toReversed().map(({ name, kind }) => [name, kind]));
  const isNew = ({ name }: LoggedMemberEvent): boolean => firstKinds.get(name) === "memberJoined";

  // Don't count a newcomer from a new network at the very end of the log: a whole other pool may be about to follow it.
  const mayLeadPool = (event: LoggedMemberEvent): boolean =>
    isNew(event) &&
    event.line >= (log.facts.at(-1)?.line ?? 0) &&
    !events.some((other) => other !== event && subnetOf(other.ip) === subnetOf(event.ip));

  const joins = singleEvents(events.filter(({ kind }) => kind === "memberJoined"));
  const departures = singleEvents(events.filter(({ kind }) => kind !== "memberJoined"));
  const joined = joins.filter((event) => !mayLeadPool(event));
  const replaced = departures.filter((event) => !isNew(event)).slice(0, joined.filter(isNew).length);
  return new Set([...joined, ...replaced].map(({ name }) => name));
});

/**
 * The sentence for a text whose logs don't show the whole pool: they have no join at all, or name a member whose join
 * they don't show. Members of a rolling restart are excused. Undefined if every member is accounted for.
 */
function unaccountedMember(from: string, logs: readonly AgentLog[]): Message | undefined {
  const joins = logs.flatMap((log) => factsOf(log, "memberJoined", "serverSeen"));
  const hasStart = logs.some((log) => log.hasStart);

  // Docker Swarm's names are random, and a single MetalLB speaker may be of any cluster. So without the agent's start,
  // treat such a log like one that has no joins.
  const isSingle = joins.every(({ name }) => name === joins[0]?.name);
  const isAnonymous = logs.some(({ program }) => program === "swarm" || (program === "metallb" && isSingle));
  if (joins.length === 0 || (isAnonymous && !hasStart))
    return msg`Nothing in ${from} shows the members of a pool.`;

  const known = new Set(joins.flatMap(({ name, ip }) => [/^[\w.-]*/.exec(name)?.[0], subnetOf(ip)]));
  const [first] = logs.flatMap((log) => namedWithoutJoin(log, known, hasStart));
  if (first === undefined) return undefined;
  return msg`${from}, line ${first.line} names ${first.name}, but the log doesn't show when it joined.`;
}

/**
 * The members and addresses that the log names without showing their join, each with its line. `known` has the names
 * and subnets of the members that joined anywhere in the text, and `hasStart` says whether the text has an agent's
 * start.
 */
function namedWithoutJoin(
  log: AgentLog,
  known: ReadonlySet<string | undefined>,
  hasStart: boolean,
): AgentLog["mentioned"] {
  const events = memberEvents(log);
  const rolled = new Set(events.flatMap(({ name, ip }) => (rolledMembers(log).has(name) ? [name, ip] : [])));

  // Members whose first event is a failure or a leave, such as "EventMemberFailed: web-3". Report them, unless they are
  // part of a rolling restart, or the text has both their join (in another log) and an agent's start.
  const firstEvents = [...grouped(events, ({ name }) => name).values()].flatMap((own) => own.slice(0, 1));
  const gone = firstEvents.filter(
    ({ kind, name }) => kind !== "memberJoined" && !rolled.has(name) && !(hasStart && known.has(name)),
  );

  // Members that are only mentioned in passing, as in "Suspect web-3 has failed" or a call to 10.2.0.3:8300.
  const isAccounted = (key: string): boolean => known.has(key) || rolled.has(key);
  const mentioned = log.mentioned.filter(({ name }) => !isAccounted(name) && !isAccounted(subnetOf(name)));
  return [...gone, ...mentioned];
}

/**
 * The most members that may join at once without raising a question: a set of three servers. A larger burst is a whole
 * pool, either the agent's own or another one.
 */
const BURST_MAX = 3;

/**
 * The sentence for logs that may show a second pool arriving; undefined if they don't. There are two signs:
 * - Members of several subnets join. That is fine in a rolling restart, or if the logs that have their agent's whole
 *   start show as many subnets.
 * - An excerpt begins with many joins at once.
 */
function unclearNetworks(from: string, logs: readonly AgentLog[]): Message | undefined {
  const networksOf = (some: readonly AgentLog[]): Set<string> =>
    new Set(some.flatMap((log) => memberEvents(log).map(({ ip }) => subnetOf(ip))));
  const explained = networksOf(logs.filter(showsWholeStart));
  const isRolling = (log: AgentLog): boolean =>
    rolledMembers(log).size === new Set(memberEvents(log).map(({ name }) => name)).size;
  const networks = networksOf(logs);
  const isRollingRestart = logs.length === 1 && logs.every(isRolling);
  if (networks.size > Math.max(1, explained.size) && !isRollingRestart)
    return msg`${from}: members of ${listed([...networks])} joined. Without the agent's start and the times, the lines don't show whether a whole pool came at once.`;

  // Look for an excerpt that begins with a burst, such as five joins in one second.
  const burst = logs
    .map((log) => (log.hasStart || beginsWithOwnJoin(log) ? [] : burstFrom(memberEvents(log), 0)))
    .find(({ length }) => length > BURST_MAX);
  if (burst === undefined) return undefined;
  return msg`${from}, line ${burst[0]?.line ?? 0}: ${burst.length} members joined at once. The log doesn't show who was there before.`;
}

const YEAR_MS = 366 * 86_400_000;

/** Whether the log has the agent's start, its first join's addresses, and a time for each event. */
function showsWholeStart(log: AgentLog): boolean {
  const [firstJoin] = factsOf(log, "joinStarted", "joinSucceeded");
  if (!log.hasStart || firstJoin?.kind === "joinSucceeded") return false;
  const times = memberEvents(log).map(({ atMs }) => atMs);
  if (!times.every((atMs) => atMs !== undefined)) return false;
  // A time without a date counts from 1970, and can't be compared with one that has a date.
  return times.every((atMs) => atMs > YEAR_MS) || times.every((atMs) => atMs <= YEAR_MS);
}

/**
 * Whether the log seems to begin at its agent's start, although the start line is missing. An agent that starts logs
 * its own join first, and then "joining" within seconds, before any other member appears.
 */
function beginsWithOwnJoin(log: AgentLog): boolean {
  const [self, other] = memberEvents(log);
  if (self?.kind !== "memberJoined" || other === undefined) return false;
  return log.facts
    .slice(log.facts.indexOf(self), log.facts.indexOf(other))
    .some(({ kind, atMs = 0 }) => kind === "joinStarted" && atMs - (self.atMs ?? 0) <= STARTING_MS);
}
