/** From a log: members of other networks came at once into a pool that the agent was already in, as a whole pool does. */
import { parseIp } from "../../base/address.ts";
import { listed, msg } from "../../base/message.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import type { Finding } from "../verdict/finding.ts";
import type { FirstStep } from "../verdict/steps.ts";
import { ipOf } from "./raftState.ts";
import { RAFT_UNREAD, subnetOf } from "../verdict/words.ts";
import { stepOfLog } from "./ringSystems.ts";

/** Maximum number of joins of one burst that are looked at. */
const BURST_MAX = 200;
/** A log reports all members of a joined pool within about this time, ms. */
export const LOG_WAVE_MS = 2_000;
/** For this long, an agent that starts may still be looking for its own pool, ms. */
export const STARTING_MS = 15_000;

export function poolCame(log: AgentLog, raft: readonly RaftConfiguration[] = []): Finding | undefined {
  const wave = waveIn(log);
  return wave !== undefined && wasPool(log, wave) ? findingOf(log, wave, raft) : undefined;
}

/** Servers, or members of a ring, that may replace the old ones or be of another cluster; the log does not tell. */
export function unclearServers(log: AgentLog): LogWave | undefined {
  const found = waveIn(log);
  if (log.program === "swarm" && found?.isHidden === false) return found;
  const wave = log.product === "serf" && found?.isHidden !== true ? undefined : found;
  if (wave === undefined || wasPool(log, wave)) return undefined;
  // A log that names no server at all is only a part of one.
  const mayBeServers = serversAmong(log, wave) > 1 || (log.product === "consul" && serversIn(log).size === 0);
  return mayBeServers ? wave : undefined;
}

type Joined = Extract<LogFact, { readonly name: string; readonly ip: string }>;

/** Members that came together into the pool of the agent whose log this is, all from other networks. */
export interface LogWave {
  readonly strangers: readonly Joined[];
  /** How many members the pool had before. */
  readonly before: number;
  /** Their addresses don't set them apart: somebody made them unreadable, or they are of the same network. */
  readonly isHidden: boolean;
}

/**
 * Finds the first burst of at least two members, all from new networks. The burst in which an agent that starts meets the
 * first others is the pool that it belongs to: a log begins with a start, and an agent that starts names itself again.
 */
function waveIn(log: AgentLog): LogWave | undefined {
  /** The subnet of each member that was seen, and how many members each subnet has. */
  const known = new Map<string, string>();
  const sizes = new Map<string, number>();
  const seen = sightings(log);
  const joins = log.facts.filter((fact) => fact.kind === "joinStarted");
  // An export may have all messages in one line.
  const places = new Map(log.facts.map((fact, at) => [fact, at]));
  const placeOf = (fact?: LogFact): number => (fact && places.get(fact)) ?? Infinity;
  const [self] = seen;
  let isAlone = true;
  for (let at = 0; at < seen.length;) {
    const together = burstFrom(seen, at);
    // What follows a join that this agent makes when it is already in a pool is a burst of its own.
    const met = isAlone ? together.find(({ name }) => name !== self?.name) : together[0];
    const next = joins.find((join) => placeOf(join) > placeOf(met));
    const burst = together.filter((fact) => placeOf(fact) < placeOf(next));
    at += burst.length;
    const joined = burst.filter(({ kind }) => kind === "memberJoined");
    if (joined.some(({ name }) => name === self?.name)) isAlone = true;
    const isNear = joined.some(({ ip }) => (sizes.get(subnetOf(ip)) ?? 0) > 0);
    const isLate = (joined[0]?.atMs ?? 0) - (self?.atMs ?? Infinity) > STARTING_MS;
    const isJustBefore = ({ atMs = -Infinity }: LogFact): boolean =>
      (joined[0]?.atMs ?? 0) - atMs <= LOG_WAVE_MS;
    const isFetched =
      isNear && isLate && joined.length > 1 && joinBefore(joins.filter(isJustBefore), joined) !== undefined;
    const isHidden = isFetched || joined.some(({ ip }) => !parseIp(ip).ok);
    const strangers = joined.filter(
      ({ name, ip }) => !known.has(name) && (isHidden || (sizes.get(subnetOf(ip)) ?? 0) === 0),
    );
    const isOther = !isAlone && known.size >= 2 && strangers.length >= 2;
    if (isOther && strangers.length === joined.length) return { strangers, before: known.size, isHidden };
    for (const { name, ip } of burst) {
      const [before, subnet] = [known.get(name), subnetOf(ip)];
      if (before !== undefined) sizes.set(before, (sizes.get(before) ?? 1) - 1);
      sizes.set(subnet, (sizes.get(subnet) ?? 0) + 1);
      known.set(name, subnet);
    }
    if (joined.some(({ name }) => name !== self?.name)) isAlone = false;
  }
  return undefined;
}

/** Who came and went in the agent's own pool. Consul before 1.7 does not say which pool, but only WAN names have a dot there. */
export function sightings({ facts, product }: AgentLog): Joined[] {
  const seen = facts.filter(
    (fact): fact is Joined =>
      ["memberJoined", "memberFailed", "memberLeft"].includes(fact.kind) && fact.poolType !== "wan",
  );
  const isBare = ({ name }: Joined): boolean => !name.includes(".");
  if (product === "nomad") return seen.filter(({ name }) => regionOf(name) === regionOf(seen[0]?.name ?? ""));
  return product === "consul" && seen.some(isBare) ? seen.filter(isBare) : seen;
}

function regionOf(name: string): string {
  return name.slice(name.lastIndexOf(".") + 1);
}

export function burstFrom(seen: readonly Joined[], at: number): Joined[] {
  const start = seen[at]?.atMs;
  const burst = seen.slice(at, at + 1);
  for (let next = at + 1; start !== undefined && next < seen.length && burst.length < BURST_MAX; next += 1) {
    const fact = seen[next];
    if (fact === undefined || (fact.atMs ?? Infinity) - start > LOG_WAVE_MS) break;
    burst.push(fact);
  }
  return burst;
}

/**
 * Whether the newcomers were a pool before. Servers of Consul and Nomad are also replaced, several at once: they were one if
 * they brought clients along, if this agent joined them, or if one of them leads although the old leader is still there.
 */
function wasPool(log: AgentLog, wave: LogWave): boolean {
  // Docker Swarm's nodes are often added several at once.
  if (log.product === "serf") return !wave.isHidden && log.program !== "swarm";
  if (log.product === "ring") return false;
  const servers = serversAmong(log, wave);
  const hasClients = servers > 0 && servers < wave.strangers.length;
  return hasClients || joinBefore(log.facts, wave.strangers) !== undefined || isLedBy(log, wave);
}

/** All members of Nomad's pool are servers, and a ring's are alike; Consul names its servers. */
function serversAmong(log: AgentLog, { strangers }: LogWave): number {
  if (log.product !== "consul") return strangers.length;
  const servers = serversIn(log);
  return strangers.filter(({ name }) => servers.has(name)).length;
}

function serversIn({ facts }: AgentLog): ReadonlySet<string> {
  return new Set(facts.flatMap((fact) => (fact.kind === "serverSeen" ? [fact.name] : [])));
}

function serversFirst(log: AgentLog, strangers: readonly Joined[]): string[] {
  const servers = serversIn(log);
  const names = strangers.map(({ name }) => name);
  return [...names.filter((name) => servers.has(name)), ...names.filter((name) => !servers.has(name))];
}

function isLedBy({ facts }: AgentLog, { strangers }: LogWave): boolean {
  const came = strangers[0]?.line ?? 0;
  const leaders = facts.filter((fact) => fact.kind === "leaderElected");
  const old = leaders.filter(({ line }) => line < came).at(-1);
  const next = leaders.find(({ line }) => line > came);
  if (old === undefined || next === undefined || next.leader === old.leader) return false;
  const hasGone = facts.some(
    (fact) => "name" in fact && fact.name === old.leader && fact.kind !== "memberJoined" && fact.line > came,
  );
  return !hasGone && strangers.some(({ name }) => name === next.leader);
}

/** The join with which this agent met the newcomers. */
function joinBefore(
  facts: readonly LogFact[],
  strangers: readonly Joined[],
): (LogFact & { readonly kind: "joinStarted" }) | undefined {
  return facts.find(
    (fact): fact is LogFact & { readonly kind: "joinStarted" } =>
      fact.kind === "joinStarted" &&
      fact.line <= (strangers[0]?.line ?? 0) &&
      fact.addresses.some((address) =>
        strangers.some(({ ip }) => address === ip || address.startsWith(`${ip}:`)),
      ),
  );
}

const FIRST_STEPS: Readonly<Record<AgentLog["product"], FirstStep>> = {
  consul: "readRaft",
  nomad: "saveNomadRaft",
  serf: "cut",
  ring: "labelRings",
};

function findingOf(log: AgentLog, wave: LogWave, raft: readonly RaftConfiguration[]): Finding {
  const { strangers, before } = wave;
  const [first] = strangers;
  const subnets = [...new Set(strangers.map(({ ip }) => subnetOf(ip)))].sort();
  const join = joinBefore(log.facts, strangers);
  const isSerf = log.product === "serf";
  const ips = new Set(strangers.map(({ ip }) => ip));
  const merged = raft.find(
    ({ peers }) =>
      peers.some(({ address }) => ips.has(ipOf(address))) &&
      peers.some(({ address }) => !ips.has(ipOf(address))),
  );
  const aboutRaft = merged
    ? msg`${merged.from}: one Raft configuration names servers of both sides`
    : RAFT_UNREAD;
  return {
    id: isSerf ? `mix/P/${subnets.join("/")}` : `mix/R/${log.from}`,
    kind: isSerf ? "pools" : "raft",
    certainty: isSerf && join === undefined ? "possible" : "likely",
    sentence: msg`${strangers.length} members of ${listed(subnets)} joined a pool of ${before} at once: two pools merged.`,
    evidence: [
      msg`${log.from}, line ${first?.line ?? 0}: ${listed(serversFirst(log, strangers))} joined together`,
      ...(join === undefined
        ? []
        : [msg`line ${join.line}: this agent, already in a pool, joined ${listed(join.addresses)}`]),
      ...(isSerf ? [] : [aboutRaft]),
    ],
    checks: [
      isSerf ? "serfBothSides" : log.product === "nomad" ? "nomadRaftBothSides" : "raftBothSides",
      "lanes",
    ],
    step:
      merged !== undefined && log.product === "consul"
        ? "saveRaft"
        : stepOfLog(log, FIRST_STEPS[log.product]),
    members: [],
    sinceMs: first?.atMs,
  };
}
