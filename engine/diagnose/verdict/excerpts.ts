/**
 * What an all-clear from logs alone rests on. A log tells of a member only when it comes or goes, so it shows the whole pool only
 * from the agent's start on. These rules ask what the text accounts for, not how it was shaped: what a reader missed fails them.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import { burstFrom, LOG_WAVE_MS, sightings, STARTING_MS } from "../detectors/poolCame.ts";
import { namedSets } from "../detectors/serverNames.ts";
import { serversAtOnce } from "../detectors/serversInLogs.ts";
import { grouped } from "./pools.ts";
import { subnetOf } from "./words.ts";

/** More than a set of servers at once is a whole pool: the agent's own, or another one. */
const BURST_MAX = 3;

/** The first doubt about each text. With lanes, the user has said which networks belong together. */
export function doubtsAbout(logs: readonly AgentLog[], hasLanes: boolean): Message[] {
  return [...grouped(logs, ({ from }) => from)].flatMap(
    ([from, own]) =>
      filtered(from, own) ??
      unaccounted(from, own) ??
      (hasLanes ? undefined : (unplaced(from, own) ?? doubled(from, own))) ??
      [],
  );
}

function filtered(from: string, logs: readonly AgentLog[]): Message | undefined {
  return logs.some(({ isPartial }) => isPartial)
    ? msg`Filtered or incomplete: ${from}. Members that are missing there may still be in the pool.`
    : undefined;
}

type Arrival = Extract<LogFact, { readonly name: string; readonly ip: string }>;

function isArrival(fact: LogFact): fact is Arrival {
  return fact.kind === "memberJoined" || fact.kind === "serverSeen";
}

/** Those that have no other close before or after them. */
function oneByOne(facts: readonly Arrival[]): Arrival[] {
  return facts.filter(
    ({ atMs }, at) =>
      atMs !== undefined &&
      [facts[at - 1], facts[at + 1]].every(
        (other) => Math.abs((other?.atMs ?? Infinity) - atMs) > LOG_WAVE_MS,
      ),
  );
}

/** Members that come by themselves, new or back at any address, and as many that go as came new. A pool comes at once. */
function rolledOver(log: AgentLog): ReadonlySet<string> {
  const seen = sightings(log);
  const firsts = new Map([...seen].reverse().map(({ name, kind }) => [name, kind]));
  const isNew = ({ name }: Arrival): boolean => firsts.get(name) === "memberJoined";
  // The rest of its pool may follow a newcomer in the text's last line.
  const came = oneByOne(seen.filter(({ kind }) => kind === "memberJoined")).filter(
    (fact) =>
      !isNew(fact) ||
      fact.line < (log.facts.at(-1)?.line ?? 0) ||
      seen.some((other) => other !== fact && subnetOf(other.ip) === subnetOf(fact.ip)),
  );
  const gone = oneByOne(seen.filter(({ kind }) => kind !== "memberJoined")).filter((fact) => !isNew(fact));
  return new Set([...came, ...gone.slice(0, came.filter(isNew).length)].map(({ name }) => name));
}

/** Everybody of whom the text speaks must have joined in it, or be rolled over. */
function unaccounted(from: string, logs: readonly AgentLog[]): Message | undefined {
  const arrivals = logs.flatMap(({ facts }) => facts.filter(isArrival));
  const hasStart = logs.some((log) => log.hasStart);
  // Swarm's names are random, and one speaker of MetalLB may be any cluster's.
  const isOne = arrivals.every(({ name }) => name === arrivals[0]?.name);
  const saysNothing = logs.some(({ program }) => program === "swarm" || (program === "metallb" && isOne));
  if (arrivals.length === 0 || (saysNothing && !hasStart))
    return msg`Nothing in ${from} shows the members of a pool.`;
  const known = new Set(arrivals.flatMap(({ name, ip }) => [/^[\w.-]*/.exec(name)?.[0], subnetOf(ip)]));
  const unknown = logs.flatMap((log) => {
    const back = rolledOver(log);
    const rolled = new Set(sightings(log).flatMap(({ name, ip }) => (back.has(name) ? [name, ip] : [])));
    const firsts = [...grouped(sightings(log), ({ name }) => name).values()].flatMap((all) =>
      all.slice(0, 1),
    );
    return [
      ...firsts.filter(
        ({ kind, name }) => kind !== "memberJoined" && !back.has(name) && !(hasStart && known.has(name)),
      ),
      ...log.mentioned.filter(
        ({ name }) => ![name, subnetOf(name)].some((one) => known.has(one) || rolled.has(one)),
      ),
    ];
  });
  const [first] = unknown;
  return (
    first && msg`${from}, line ${first.line} names ${first.name}, but the log doesn't show when it joined.`
  );
}

/** Several networks are one pool's if an agent met them when it started, or one by one. Only a start and times show that. */
function unplaced(from: string, logs: readonly AgentLog[]): Message | undefined {
  const isWhole = (log: AgentLog): boolean =>
    log.hasStart && sightings(log).every(({ atMs }) => atMs !== undefined);
  const networksOf = (some: readonly AgentLog[]): Set<string> =>
    new Set(some.flatMap((log) => sightings(log).map(({ ip }) => subnetOf(ip))));
  const [all, placed] = [networksOf(logs), networksOf(logs.filter(isWhole))];
  const isRolling = (log: AgentLog): boolean => {
    const rolled = rolledOver(log);
    return sightings(log).every(({ name }) => rolled.has(name));
  };
  if (all.size > 1 && all.size > placed.size && !(logs.length === 1 && logs.every(isRolling)))
    return msg`${from}: members of ${listed([...all])} joined. Without the agent's start and the times, the lines don't show whether a whole pool came at once.`;
  const burst = logs
    .map((log) => (log.hasStart || joinsAlone(log) ? [] : burstFrom(sightings(log), 0)))
    .find(({ length }) => length > BURST_MAX);
  return (
    burst &&
    msg`${from}, line ${burst[0]?.line ?? 0}: ${burst.length} members joined at once. The log doesn't show who was there before.`
  );
}

/** An agent that starts names itself, and then joins the others. */
function joinsAlone(log: AgentLog): boolean {
  const [self, other] = sightings(log);
  if (self?.kind !== "memberJoined" || other === undefined) return false;
  const between = log.facts.slice(log.facts.indexOf(self), log.facts.indexOf(other));
  return between.some(
    ({ kind, atMs = 0 }) => kind === "joinStarted" && atMs - (self.atMs ?? 0) <= STARTING_MS,
  );
}

/** Two sets of servers in one network. */
function doubled(from: string, logs: readonly AgentLog[]): Message | undefined {
  const names = logs.map((log) => serversAtOnce(log).map(({ name }) => name)).find(mayBeTwoSets);
  return names && twoSets(from, names);
}

/** A cluster has one, three, five, or seven servers, and one more while a server is replaced. */
export function mayBeTwoSets(names: readonly string[]): boolean {
  const servers = names.map((name) => ({ name, agent: { product: "consul", datacenter: "" } as const }));
  return names.length === 6 || names.length > 7 || namedSets(servers) !== undefined;
}

export function twoSets(from: string, names: readonly string[]): Message {
  return msg`${from}: ${names.length} servers are named, ${listed(names)}. Some may be about to replace the others, or belong to another cluster.`;
}
