/** Members of two declared lanes in one pool are a merge, whatever else is known. */
import { msg } from "../../base/message.ts";
import { CONSUL, hasRaft } from "../../base/products.ts";
import type { PoolType } from "../../view/view.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { areTwoRafts, isListedTogether } from "../census/raftState.ts";
import type { Member } from "../evidence/member.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { factsOf, type MemberEvent } from "../evidence/memberEvents.ts";
import { ipOf, mayShareRaft } from "../evidence/raft.ts";
import { merge, type Detection, type Detector } from "../verdict/finding.ts";
import { isInLane, type Lane, type Placed } from "../census/sides.ts";
import { mayBeBridgeList, type Pool, type Pools } from "../verdict/pools.ts";
import { namedAll, namesOf, POOL_TYPES, RAFT_UNREAD, RAFT_UNREAD_ON_A_SIDE } from "../verdict/words.ts";

interface Side<Item> {
  readonly lane: Lane;
  readonly members: readonly Item[];
}

export const declaredLanes: Detector = {
  inPool(pool, all) {
    const [own, ...others] = sidesOf(all.lanes, pool.present).sort(
      (a, b) => b.members.length - a.members.length,
    );
    return own === undefined || mayBeBridgeList(pool)
      ? []
      : others.map((other) => inList(pool, own, other, all));
  },
  *inLog(log, { lanes }) {
    yield* addedToRaft(log, lanes);
    yield* joinedPool(log, lanes, "lan");
    yield* joinedPool(log, lanes, "wan");
  },
};

function sidesOf<Item extends Placed>(lanes: readonly Lane[], all: readonly Item[]): Side<Item>[] {
  return lanes
    .map((lane) => ({ lane, members: all.filter((member) => isInLane(lane, member)) }))
    .filter(({ members }) => members.length > 0);
}

function inList(pool: Pool, own: Side<Member>, other: Side<Member>, all: Pools): Detection {
  const [a = [], b = []] = sidesOf([own.lane, other.lane], pool.members).map(({ members }) => members);
  const raft = stateBetween({ a, b, lanes: { a: own.lane, b: other.lane } }, all.evidence.raft);
  const mayShare = mayShareRaft({ ...pool, kind: pool.product }, { a: own.members, b: other.members });
  const isFederation = pool.poolType === "wan" && !mayShare;
  const kindByRaft = isListedTogether(raft) || (mayShare && !areTwoRafts(raft)) ? "raft" : "pools";
  const kind = isFederation ? "federation" : kindByRaft;
  const isRaftUnread = kind === "raft" && !isListedTogether(raft);
  // Where tags are truncated, only the port shows that the members are Consul agents.
  const mayBeConsul =
    pool.product === "consul" || pool.members.some(({ port }) => port === CONSUL.gossipPort);
  const mayHaveRaft = kind === "raft" || mayShare || mayBeConsul;
  const areRolesKnown = pool.present.every(({ agent }) => agent.role !== "unknown");
  const haveOtherNames = (raft === "unread" || raft === "oneSide") && !mayShare && areRolesKnown;
  const raftInPool = haveOtherNames ? "otherNames" : raft;
  return {
    ...merge(kind, own.lane.name, other.lane.name),
    certainty: isRaftUnread ? "likely" : "certain",
    sentence:
      kind === "raft" && raft === "merged"
        ? msg`${other.members.length}{One member|# members} of lane ${other.lane.name} and ${own.members.length}{one member|# members} of lane ${own.lane.name} are in one ${POOL_TYPES[pool.poolType]} pool, and one Raft cluster has servers of both.`
        : msg`${other.members.length}{One member|# members} of lane ${other.lane.name} and ${own.members.length}{one member|# members} of lane ${own.lane.name} are in one ${POOL_TYPES[pool.poolType]} pool.`,
    evidence: [
      msg`${pool.from}: ${namedAll(other.members)}`,
      isRaftUnread ? RAFT_UNREAD_ON_A_SIDE : "",
      raft === "apart" ? msg`each side's Raft names its own servers only` : "",
    ],
    checks: ["raftBothSides"],
    raft: isFederation || !mayHaveRaft ? "apart" : raftInPool,
    members: other.members,
  };
}

/** The side of the agent that wrote the log comes first, else the side that the log names first. */
function sidesInLog<Item extends Placed & { readonly line: number }>(
  { reporter, ip }: AgentLog,
  lanes: readonly Lane[],
  named: readonly Item[],
): Side<Item>[] {
  const rank = ({ lane, members }: Side<Item>): number =>
    isInLane(lane, { name: reporter, ip }) ? 0 : (members[0]?.line ?? 0);
  return sidesOf(lanes, named).sort((a, b) => rank(a) - rank(b));
}

function* joinedPool(log: AgentLog, lanes: readonly Lane[], poolType: PoolType): Generator<Detection> {
  const events = log.facts.filter(
    (fact): fact is MemberEvent => "name" in fact && "ip" in fact && (fact.poolType ?? "lan") === poolType,
  );
  const [own, ...others] = sidesInLog(log, lanes, events);
  const isRaftUnread = poolType === "lan" && hasRaft(log.product);
  for (const { lane, members } of others) {
    const [first] = members;
    if (own === undefined || first === undefined) continue;
    const latest = new Map(members.map(({ name, kind }) => [name, kind]));
    const isThere = [...latest.values()].some((kind) => kind === "memberJoined" || kind === "serverSeen");
    yield {
      ...merge(poolType === "wan" ? "federation" : "pools", own.lane.name, lane.name),
      certainty: isThere ? "certain" : "likely",
      sentence: isThere
        ? msg`${latest.size}{One member|# members} of lane ${lane.name} (${namesOf(members)}) joined the ${POOL_TYPES[poolType]} pool of lane ${own.lane.name}.`
        : msg`${latest.size}{One member|# members} of lane ${lane.name} (${namesOf(members)}) had joined the ${POOL_TYPES[poolType]} pool of lane ${own.lane.name}.`,
      evidence: [
        msg`${log.from}, line ${first.line}: ${first.name} at ${first.ip}`,
        isRaftUnread ? RAFT_UNREAD : "",
      ],
      checks: ["members"],
      raft: isRaftUnread ? "unread" : "apart",
      sinceMs: first.atMs,
    };
  }
}

/** A leader added servers of another lane to its Raft. */
function* addedToRaft(log: AgentLog, lanes: readonly Lane[]): Generator<Detection> {
  const added = factsOf(log, "raftPeerAdded", "raftPeerPromoted").map(({ address, line, atMs }) => {
    return { name: "", ip: ipOf(address), address, line, atMs };
  });
  const self = { name: log.reporter, ip: log.ip, address: "", line: 0, atMs: undefined };
  const [own, other] = sidesInLog(log, lanes, [self, ...added]);
  const first = other?.members.find((peer) => peer !== self);
  if (own === undefined || other === undefined || first === undefined) return;
  yield {
    ...merge("raft", own.lane.name, other.lane.name),
    certainty: "certain",
    sentence: msg`Servers of lane ${other.lane.name} were added to the Raft cluster of lane ${own.lane.name}.`,
    evidence: [msg`${log.from}, line ${first.line}: ${first.address}`],
    raft: "merged",
    sinceMs: first.atMs,
  };
}
