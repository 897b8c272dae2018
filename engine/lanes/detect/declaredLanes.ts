/** Members of two declared lanes in one pool are a mix, whatever else is known. */
import { parseIp } from "../../base/address.ts";
import type { SeenMember } from "../../evidence/evidence.ts";
import { firstSeen, type Finding } from "../finding.ts";
import { isInLane, type Lane } from "../lane.ts";
import { sureness, type Pool, type Pools } from "../pools.ts";
import { RUN, type FirstStep } from "../steps.ts";
import { capital, counted, namedAll } from "../words.ts";
import { ipOf, isCutSafe } from "./raftState.ts";
import { plainMembersOf } from "./plainMember.ts";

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
  const isFederation = pool.plane === "wan" && !(pool.product === "nomad" && couldMerge);
  const kind = isFederation ? "W" : raft === "merged" || (couldMerge && raft !== "apart") ? "R" : "P";
  const isUnread = kind === "R" && raft !== "merged";
  const sides = pools.lanes.map((lane) => pool.members.filter((member) => isInLane(lane, member)));
  const isRaftOpen = raft === "unread" && !isCutSafe(sides, pools.evidence.raft);
  const readRaft = pool.product === "nomad" ? RUN.nomadRaftBothSides : RUN.raftBothSides;
  return {
    id: `mix/${kind}/${[own.lane.name, other.lane.name].sort().join("/")}`,
    kind,
    ...sureness(pool, isUnread ? "likely" : "certain", readRaft),
    sentence: `${capital(counted(other.members.length, "member"))} of lane ${other.lane.name} and ${counted(own.members.length, "member")} of lane ${own.lane.name} are in one ${pool.plane.toUpperCase()} pool${kind === "R" && !isUnread ? ", and one Raft cluster has servers of both" : ""}.`,
    evidence: [
      `${pool.from}: ${namedAll(other.members)}`,
      ...(isUnread ? ["Raft was not read on each side, so it may be merged too"] : []),
      ...(raft === "apart" ? ["each side's Raft names its own servers only"] : []),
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
function shareRaftName({ product, plane }: Pool, own: Side, other: Side): boolean {
  if (product === "serf" || (product === "consul" && plane === "wan")) return false;
  const nameOf = ({ agent }: SeenMember): string => (product === "nomad" ? agent.region : agent.datacenter);
  const names = new Set(own.members.map(nameOf));
  return other.members.some((member) => names.has(nameOf(member)));
}

function firstStepOf(kind: "P" | "R" | "W", mustReadRaft: boolean): FirstStep {
  if (kind === "W") return "removeWanJoins";
  if (mustReadRaft) return "readRaft";
  return kind === "R" ? "saveRaft" : "cut";
}

function nomadFirstStep(kind: "P" | "R" | "W"): FirstStep {
  if (kind === "W") return "removeNomadJoins";
  return kind === "R" ? "saveNomadRaft" : "cut";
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
