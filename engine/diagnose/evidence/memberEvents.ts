/** Who joined and left according to a log, and which members joined together. */
import { hostIn, ipOf } from "../../base/hostPort.ts";
import { parseIp, subnetOf } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import type { AgentLog, LogFact } from "./logFact.ts";

export type FactOf<Kind extends LogFact["kind"]> = LogFact & { readonly kind: Kind };
/** A fact that names a member and its address. */
export type LoggedMemberEvent = Extract<LogFact, { readonly name: string; readonly ip: string }>;

/** A log reports all members of a joined pool within about this time, ms. */
export const BURST_MS = 2_000;
/** For this long, an agent that starts may still be looking for its own pool, ms. */
export const STARTING_MS = 15_000;
const BURST_EVENTS_MAX = 200;
const RECENT_JOINS_MAX = 10;

export function factsOf<Kind extends LogFact["kind"]>({ facts }: AgentLog, ...kinds: Kind[]): FactOf<Kind>[] {
  return facts.filter((fact): fact is FactOf<Kind> => (kinds as string[]).includes(fact.kind));
}

/** Joins, failures and leaves in the agent's own LAN pool or region. */
export const memberEvents = memoize((log: AgentLog): readonly LoggedMemberEvent[] => {
  const events = factsOf(log, "memberJoined", "memberFailed", "memberLeft").filter(
    ({ plane }) => plane !== "wan",
  );
  if (log.product === "nomad")
    return events.filter(({ name }) => lastLabel(name) === lastLabel(events[0]?.name ?? ""));
  // Consul before 1.7 doesn't log the plane, but WAN names have a dot.
  const undotted = events.filter(({ name }) => !name.includes("."));
  return log.product === "consul" && undotted.length > 0 ? undotted : events;
});

/** The agent's name in its pool, "" if unknown. An agent that starts logs its own join first. */
export function ownName(log: AgentLog): string {
  return (log.hasStart ? memberEvents(log)[0]?.name : undefined) ?? log.reporter;
}

/** The last event of the member that has this name, or was the last at this address. */
export function lastEventOf(log: AgentLog, nameOrIp: string): LoggedMemberEvent | undefined {
  const events = lastEvents(log);
  // An IP is resolved to a name first, because the member may have moved since.
  return events.get(events.get(nameOrIp)?.name ?? "");
}

/** The same, but also for a server of another datacenter or region. */
export function lastEventOfPeer(log: AgentLog, nameOrIp: string): LoggedMemberEvent | undefined {
  const events = lastEventsInAllPools(log);
  return lastEventOf(log, nameOrIp) ?? events.get(events.get(nameOrIp)?.name ?? "");
}

/** The members that are failed at the end of a log, unless another log has later news of them. */
export function failedAtEnd(logs: readonly AgentLog[]): string[] {
  const current = logs.filter(({ isOutdated }) => !isOutdated);
  const events = new Set(
    current.flatMap((log) => memberEvents(log).flatMap(({ name }) => lastEventOf(log, name) ?? [])),
  );
  const hasLaterNews = ({ name, atMs = NaN }: LoggedMemberEvent): boolean =>
    current.some((log) => (lastEventOf(log, name)?.atMs ?? NaN) > atMs);
  const failures = [...events].filter((event) => event.kind === "memberFailed" && !hasLaterNews(event));
  return [...new Set(failures.map(({ name }) => name))];
}

const lastEvents = memoize((log: AgentLog): ReadonlyMap<string, LoggedMemberEvent> => {
  const names = new Set(memberEvents(log).map(({ name }) => name));
  return indexLastEvents(log, (name) => names.has(name));
});

const lastEventsInAllPools = memoize((log: AgentLog) => indexLastEvents(log, () => true));

/** By name and by IP address. */
function indexLastEvents(log: AgentLog, isWanted: (name: string) => boolean): Map<string, LoggedMemberEvent> {
  const last = new Map<string, LoggedMemberEvent>();
  for (const event of factsOf(log, "memberJoined", "memberFailed", "memberLeft", "memberForced"))
    if (isWanted(event.name)) last.set(event.name, event).set(event.ip, event);
  return last;
}

/** Highest next log index of a new server. With a higher one, the server brings a Raft history. */
const FRESH_LOG_NEXT_MAX = 2;

/** Where this leader overwrote the history of a server that it didn't know as one of its own. */
export const strangersWithHistory = memoize((log: AgentLog): FactOf<"raftHistoryForced">[] => {
  const nameAt = (address: string): string => lastEventOf(log, ipOf(address))?.name ?? address;
  const seen = new Set<string>();
  const gone = new Set<string>();
  const added = new Set<string>();
  const firstNextById = new Map<string, number>();
  const removals = factsOf(log, "raftPeerRemoved");
  const wasPeer = ({ id, line }: FactOf<"raftHistoryForced">): boolean =>
    (line > log.raftStart.line && log.raftStart.peers.some((peer) => peer.id === id)) ||
    removals.some((removal) => removal.id === id && removal.line < line);

  const found: FactOf<"raftHistoryForced">[] = [];
  for (const fact of log.facts) {
    if (fact.kind === "memberJoined") seen.add(fact.name);
    if (fact.kind === "memberFailed" || fact.kind === "memberLeft") gone.add(fact.name);
    if (fact.kind === "raftPeerAdded") added.add(nameAt(fact.address));
    if (fact.kind !== "raftHistoryForced") continue;

    // A server that came empty has only our history, even if it lags behind after a later election.
    const firstNext = firstNextById.get(fact.id) ?? fact.next;
    firstNextById.set(fact.id, firstNext);
    if (firstNext <= FRESH_LOG_NEXT_MAX) continue;

    const name = nameAt(fact.address);
    const isOwn = wasPeer(fact) || gone.has(name) || (log.hasStart && seen.has(name) && !added.has(name));
    if (fact.next > FRESH_LOG_NEXT_MAX && !isOwn) found.push(fact);
  }
  return found;
});

/** The region in a Nomad server's name, or the datacenter in a WAN name. */
export function lastLabel(name: string): string {
  return name.slice(name.lastIndexOf(".") + 1);
}

/** The event at this index, and those that follow it within `BURST_MS`. */
export function burstFrom(events: readonly LoggedMemberEvent[], index: number): LoggedMemberEvent[] {
  const endMs = (events[index]?.atMs ?? -Infinity) + BURST_MS;
  let end = index + 1;
  while (end < index + BURST_EVENTS_MAX && (events[end]?.atMs ?? Infinity) <= endMs) end += 1;
  return events.slice(index, end);
}

/** Members that joined together, when the agent was already in a pool. */
export interface MassJoin {
  readonly newcomers: readonly LoggedMemberEvent[];
  /** How many members the pool had before. */
  readonly before: number;
  /** False if their addresses are masked, or if this agent joined them in its own network. */
  readonly isFromOtherNetworks: boolean;
}

/**
 * The first burst of at least two new members that are in new networks, have masked addresses, or were joined by
 * hand. The first burst after an agent's start doesn't count: that is its own pool.
 */
export const findMassJoin = memoize((log: AgentLog): MassJoin | undefined => {
  const subnetByName = new Map<string, string>();
  const subnetSizes = new Map<string, number>();
  const isKnownNetwork = ({ ip }: LoggedMemberEvent): boolean => (subnetSizes.get(subnetOf(ip)) ?? 0) > 0;

  for (const { events, joined, wasAlone, followsOwnJoin } of burstsOf(log)) {
    const isJoinedByHand = followsOwnJoin && joined.some(isKnownNetwork);
    const isFromOtherNetworks = !isJoinedByHand && joined.every(({ ip }) => parseIp(ip).ok);
    const isNew = (event: LoggedMemberEvent): boolean =>
      !subnetByName.has(event.name) && !(isFromOtherNetworks && isKnownNetwork(event));
    if (!wasAlone && subnetByName.size >= 2 && joined.length >= 2 && joined.every(isNew))
      return { newcomers: joined, before: subnetByName.size, isFromOtherNetworks };

    for (const { name, ip } of events) {
      const before = subnetByName.get(name);
      const subnet = subnetOf(ip);
      if (before !== undefined) subnetSizes.set(before, (subnetSizes.get(before) ?? 1) - 1);
      subnetSizes.set(subnet, (subnetSizes.get(subnet) ?? 0) + 1);
      subnetByName.set(name, subnet);
    }
  }

  return undefined;
});

/** Member events that an agent logged at about the same time. */
interface Burst {
  readonly events: readonly LoggedMemberEvent[];
  readonly joined: readonly LoggedMemberEvent[];
  /** The agent had met no other member since its start. */
  readonly wasAlone: boolean;
  /** The agent had just joined one of these members, long after its start. */
  readonly followsOwnJoin: boolean;
}

function* burstsOf(log: AgentLog): Generator<Burst> {
  const all = memberEvents(log);
  const joins = factsOf(log, "joinStarted");
  // Line numbers don't give the order: an export may have all messages in one line.
  const order = new Map(log.facts.map((fact, index) => [fact, index]));
  const indexOf = (fact?: LogFact): number => (fact && order.get(fact)) ?? Infinity;
  const [self] = all;
  const isOther = ({ name }: LoggedMemberEvent): boolean => name !== self?.name;
  let isAlone = true;
  let nextJoin = 0;
  for (let index = 0; index < all.length;) {
    const together = burstFrom(all, index);
    // A join that this agent starts when it is already in a pool begins a new burst.
    const firstOther = isAlone ? together.find(isOther) : together[0];
    while (nextJoin < joins.length && indexOf(joins[nextJoin]) < indexOf(firstOther ?? together[0]))
      nextJoin += 1;
    const events = together.filter(
      (event) => firstOther === undefined || indexOf(event) < indexOf(joins[nextJoin]),
    );
    index += events.length;

    const joined = events.filter(({ kind }) => kind === "memberJoined");
    // An agent logs its own join at each start.
    if (!joined.every(isOther)) isAlone = true;
    const atMs = joined[0]?.atMs ?? 0;
    const recentJoins = joins
      .slice(Math.max(0, nextJoin - RECENT_JOINS_MAX), nextJoin)
      .filter((join) => join.atMs !== undefined && atMs - join.atMs <= BURST_MS);
    const isLongAfterStart = self?.atMs !== undefined && atMs - self.atMs > STARTING_MS;
    const followsOwnJoin = isLongAfterStart && joinThatReached(recentJoins, joined) !== undefined;
    yield { events, joined, wasAlone: isAlone, followsOwnJoin };
    if (joined.some(isOther)) isAlone = false;
  }
}

/** The join with which this agent reached one of the newcomers. */
export function joinThatReached(
  joins: readonly FactOf<"joinStarted">[],
  newcomers: readonly LoggedMemberEvent[],
): FactOf<"joinStarted"> | undefined {
  return joins.find(
    ({ line, addresses }) =>
      line <= (newcomers[0]?.line ?? 0) &&
      addresses.some((address) => newcomers.some(({ ip }) => hostIn(address) === ip)),
  );
}

/** The events about servers. Only Consul's need filtering: Nomad's members are all servers, and a ring's all alike. */
export function serversAmong(
  log: AgentLog,
  events: readonly LoggedMemberEvent[],
): readonly LoggedMemberEvent[] {
  const servers = new Set(factsOf(log, "serverSeen").map(({ name }) => name));
  return log.product === "consul" ? events.filter(({ name }) => servers.has(name)) : events;
}

/** Whether the log shows more than which product wrote it and that its own member is present. */
export function showsMembers({ product, facts, coverage }: AgentLog): boolean {
  const events = facts.filter(({ kind }) => !kind.startsWith("ring"));
  const distinct = new Set(events.map((fact) => (fact.kind === "memberJoined" ? fact.name : fact.kind)));
  const ownJoin = product === "ring" && events[0]?.kind === "memberJoined" ? 1 : 0;
  return distinct.size > ownJoin || coverage.truncated.length + coverage.unread.length > 0;
}
