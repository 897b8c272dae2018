/** Members of two declared lanes in one pool are a mix, whatever else is known. */
import { parseIp } from "../../base/address.ts";
import { listed, msg } from "../../base/message.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import { isInLane, type Lane, type Placed } from "../verdict/lane.ts";
import { sureness, type Pool, type Pools } from "../verdict/pools.ts";
import type { FirstStep } from "../verdict/steps.ts";
import { namedAll, POOL_TYPES, RAFT_UNREAD, RAFT_UNREAD_ON_A_SIDE } from "../verdict/words.ts";
import { plainMembersOf } from "./plainMember.ts";
import { ipOf, isCutSafe } from "./raftState.ts";
import { stepOfLog } from "./ringSystems.ts";
import { KIND_LETTERS } from "../../view/publicNames.ts";

export function* declaredLanes(pools: Pools): Generator<Finding> {
  for (const pool of pools.pools) {
    if (plainMembersOf(pool).length > 0) continue;
    const inLanes = pools.lanes
      .map((lane) => ({ lane, members: pool.present.filter((member) => isInLane(lane, member)) }))
      .filter(({ members }) => members.length > 0)
      .sort((a, b) => b.members.length - a.members.length);
    const [own, ...others] = inLanes;
    if (own === undefined) continue;
    for (const other of others) yield findingOf(pools, pool, own, other);
  }
}

interface Side {
  readonly lane: Lane;
  readonly members: readonly SeenMember[];
}

function findingOf(pools: Pools, pool: Pool, own: Side, other: Side): Finding {
  const raft = raftOf(pools, own, other);
  const hasServers = [own, other].every(({ members }) =>
    members.some(({ agent }) => agent.role === "server"),
  );
  const couldMerge = hasServers && shareRaftName(pool, own, other);
  const isFederation = pool.poolType === "wan" && !(pool.product === "nomad" && couldMerge);
  const kind = isFederation
    ? "federation"
    : raft === "merged" || (couldMerge && raft !== "apart")
      ? "raft"
      : "pools";
  const isUnread = kind === "raft" && raft !== "merged";
  const sides = pools.lanes.map((lane) => pool.members.filter((member) => isInLane(lane, member)));
  const isRaftOpen = raft === "unread" && !isCutSafe(sides, pools.evidence.raft);
  const readRaft = pool.product === "nomad" ? "nomadRaftBothSides" : "raftBothSides";
  return {
    id: `mix/${KIND_LETTERS[kind]}/${[own.lane.name, other.lane.name].sort().join("/")}`,
    kind,
    ...sureness(pool, isUnread ? "likely" : "certain", [readRaft]),
    sentence:
      kind === "raft" && !isUnread
        ? msg`${other.members.length}{One member|# members} of lane ${other.lane.name} and ${own.members.length}{one member|# members} of lane ${own.lane.name} are in one ${POOL_TYPES[pool.poolType]} pool, and one Raft cluster has servers of both.`
        : msg`${other.members.length}{One member|# members} of lane ${other.lane.name} and ${own.members.length}{one member|# members} of lane ${own.lane.name} are in one ${POOL_TYPES[pool.poolType]} pool.`,
    evidence: [
      msg`${pool.from}: ${namedAll(other.members)}`,
      ...(isUnread ? [RAFT_UNREAD_ON_A_SIDE] : []),
      ...(raft === "apart" ? [msg`each side's Raft names its own servers only`] : []),
    ],
    step:
      pool.product === "nomad"
        ? nomadFirstStep(kind)
        : firstStepOf(kind, isUnread || (mayBeConsul(pool) && isRaftOpen)),
    members: other.members,
    sinceMs: firstSeen(other.members),
  };
}

/** Consul's agents look like plain Serf's where their tags were cut off, but for their port. */
function mayBeConsul({ product, members }: Pool): boolean {
  return product === "consul" || members.some(({ port }) => port === 8301);
}

/** Whether the servers of both sides could share a Raft: those of one Consul datacenter or one Nomad region do. */
function shareRaftName({ product, poolType }: Pool, own: Side, other: Side): boolean {
  if (product === "serf" || (product === "consul" && poolType === "wan")) return false;
  const nameOf = ({ agent }: SeenMember): string => (product === "nomad" ? agent.region : agent.datacenter);
  const names = new Set(own.members.map(nameOf));
  return other.members.some((member) => names.has(nameOf(member)));
}

function firstStepOf(kind: "pools" | "raft" | "federation", mustReadRaft: boolean): FirstStep {
  if (kind === "federation") return "removeWanJoins";
  if (mustReadRaft) return "readRaft";
  return kind === "raft" ? "saveRaft" : "cut";
}

function nomadFirstStep(kind: "pools" | "raft" | "federation"): FirstStep {
  if (kind === "federation") return "removeNomadJoins";
  return kind === "raft" ? "saveNomadRaft" : "cut";
}

/** Whether the two lanes share a Raft, judged by the peers' addresses in the Raft configurations. */
function raftOf({ evidence }: Pools, own: Side, other: Side): "merged" | "apart" | "unread" {
  const sides = evidence.raft.map(({ peers }) => {
    const ips = peers.flatMap(({ address }) => {
      const ip = parseIp(ipOf(address));
      return ip.ok ? [ip.value] : [];
    });
    const has = ({ lane, members }: Side): boolean =>
      ips.some((ip) => isInLane(lane, { ip }) || members.some((member) => member.ip === ip));
    return { hasOwn: has(own), hasOther: has(other) };
  });
  if (sides.some(({ hasOwn, hasOther }) => hasOwn && hasOther)) return "merged";
  return sides.some(({ hasOwn }) => hasOwn) && sides.some(({ hasOther }) => hasOther) ? "apart" : "unread";
}

// Declared lanes against a log: whoever of another lane was in the pool is a stranger, however slowly they came.

type Sighting = Extract<LogFact, { readonly name: string; readonly ip: string }>;

interface LoggedSide {
  readonly lane: Lane;
  readonly seen: readonly Sighting[];
}

export function* lanesInLogs({ evidence, lanes }: Pools): Generator<Finding> {
  if (lanes.length < 2) return;
  for (const log of evidence.logs) {
    yield* inRaft(log, lanes);
    for (const poolType of ["lan", "wan"] as const) yield* inPool(log, lanes, poolType);
  }
}

function* inPool(log: AgentLog, lanes: readonly Lane[], poolType: "lan" | "wan"): Generator<Finding> {
  const all = log.facts.filter(
    (fact): fact is Sighting => "name" in fact && "ip" in fact && (fact.poolType ?? "lan") === poolType,
  );
  const sides = lanes
    .map((lane): LoggedSide => ({ lane, seen: all.filter((fact) => isInLane(lane, fact)) }))
    .filter(({ seen }) => seen.length > 0);
  // The pool is that of the agent itself, else of whoever was seen first.
  const own =
    sides.find(({ lane }) => isInLane(lane, selfOf(log))) ??
    [...sides].sort((a, b) => (a.seen[0]?.line ?? 0) - (b.seen[0]?.line ?? 0))[0];
  for (const other of sides) {
    if (own !== undefined && other !== own) yield findingOfLog(log, own, other, poolType);
  }
}

function selfOf({ reporter, ip }: AgentLog): Placed {
  return { name: reporter, ip };
}

function findingOfLog(log: AgentLog, own: LoggedSide, other: LoggedSide, poolType: "lan" | "wan"): Finding {
  const [first] = other.seen;
  const names = [...new Set(other.seen.map(({ name }) => name))];
  const last = new Map(other.seen.map(({ name, kind }) => [name, kind]));
  const isThere = [...last.values()].some((kind) => kind === "memberJoined" || kind === "serverSeen");
  const isFederation = poolType === "wan";
  const certainty = isThere ? "certain" : "likely";
  return {
    id: `mix/${isFederation ? "W" : "P"}/${[own.lane.name, other.lane.name].sort().join("/")}`,
    kind: isFederation ? "federation" : "pools",
    certainty,
    sentence: isThere
      ? msg`${names.length}{One member|# members} of lane ${other.lane.name} (${listed(names)}) joined the ${POOL_TYPES[poolType]} pool of lane ${own.lane.name}.`
      : msg`${names.length}{One member|# members} of lane ${other.lane.name} (${listed(names)}) had joined the ${POOL_TYPES[poolType]} pool of lane ${own.lane.name}.`,
    evidence: [
      msg`${log.from}, line ${first?.line ?? 0}: ${first?.name ?? ""} at ${first?.ip ?? ""}`,
      ...(log.product === "serf" || log.product === "ring" || isFederation ? [] : [RAFT_UNREAD]),
    ],
    checks: isThere ? [] : [log.product === "ring" ? "ringPages" : "someMembers"],
    step: isFederation ? "removeWanJoins" : stepOfLog(log, FIRST_STEPS[log.product]),
    members: [],
    sinceMs: first?.atMs,
  };
}

const FIRST_STEPS: Readonly<Record<AgentLog["product"], FirstStep>> = {
  consul: "readRaft",
  nomad: "saveNomadRaft",
  serf: "cut",
  ring: "labelRings",
};

/** A leader that took servers of two lanes into its Raft. */
function* inRaft(log: AgentLog, lanes: readonly Lane[]): Generator<Finding> {
  const added = log.facts.flatMap((fact) =>
    fact.kind === "raftPeerAdded" || fact.kind === "raftPeerPromoted" ? [fact] : [],
  );
  const [own, other] = lanes
    .map((lane) => ({ lane, peers: added.filter(({ address }) => isInLane(lane, { ip: ipOf(address) })) }))
    .filter(({ lane, peers }) => peers.length > 0 || isInLane(lane, selfOf(log)))
    .sort((a, b) => Number(isInLane(b.lane, selfOf(log))) - Number(isInLane(a.lane, selfOf(log))));
  const [first] = other?.peers ?? [];
  if (own === undefined || other === undefined || first === undefined) return;
  yield {
    id: `mix/R/${[own.lane.name, other.lane.name].sort().join("/")}`,
    kind: "raft",
    certainty: "certain",
    sentence: msg`Servers of lane ${other.lane.name} were added to the Raft cluster of lane ${own.lane.name}.`,
    evidence: [msg`${log.from}, line ${first.line}: ${first.address}`],
    checks: [],
    step: log.product === "nomad" ? "saveNomadRaft" : "saveRaft",
    members: [],
    sinceMs: first.atMs,
  };
}
