/** Members of two declared lanes in one pool are a merge, whatever else is known. */
import { ipOf } from "../../base/hostPort.ts";
import { msg } from "../../base/message.ts";
import { CONSUL, hasRaft } from "../../base/products.ts";
import type { StepFacts, MergeKind } from "../../view/kinds/findingKinds.ts";
import type { Plane } from "../../view/pool/poolView.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { areTwoRafts, isListedTogether, type RaftState } from "../census/raftState.ts";
import { isInLane, type Lane, type Placed } from "../census/sides.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import type { Member } from "../evidence/member.ts";
import { factsOf, type LoggedMemberEvent } from "../evidence/memberEvents.ts";
import { mayShareRaft } from "../evidence/raft.ts";
import { aboutSides, aboutSidesInLog } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { mayBeBridgeList, type Pool, type Pools } from "../model/pools.ts";
import { mergeOfServers } from "../model/raftGroups.ts";
import { namedAll, namesOf, PLANES, RAFT_UNREAD, RAFT_UNREAD_ON_A_SIDE } from "../model/words.ts";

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

/** The kind of merge that two lanes in one list are, and what its first step may assume about Raft. */
function classify(
  pool: Pool,
  sides: Record<"a" | "b", readonly Member[]>,
  raft: RaftState,
): { kind: MergeKind; raft: StepFacts["raft"] } {
  const mayShare = mayShareRaft({ ...pool, kind: pool.product }, sides);

  // dc1 and dc2 in a WAN pool.
  if (pool.plane === "wan" && !mayShare) return { kind: "federation", raft: "apart" };

  // Raft lists servers of both lanes.
  if (isListedTogether(raft)) return { kind: "raft", raft };

  // Both lanes have servers of dc1. They share Raft unless it was read and shows otherwise.
  if (mayShare) return mergeOfServers(pool, sides, raft);

  // Serf or a ring. Where tags are truncated, only the port shows that the members are Consul agents.
  const mayBeConsul =
    pool.product === "consul" || pool.members.some(({ port }) => port === CONSUL.gossipPort);
  if (!mayBeConsul) return { kind: "pools", raft: "apart" };

  // dc1 and dc2 in a LAN pool of Consul. A member without a role may still be a server of either.
  const areRolesKnown = pool.present.every(({ agent }) => agent.role !== "unknown");
  return { kind: "pools", raft: areRolesKnown && !areTwoRafts(raft) ? "otherNames" : raft };
}

function inList(pool: Pool, own: Side<Member>, other: Side<Member>, all: Pools): Detection {
  const [a = [], b = []] = sidesOf([own.lane, other.lane], pool.members).map(({ members }) => members);
  const read = stateBetween({ a, b, lanes: { a: own.lane, b: other.lane } }, all.evidence.raft);
  const { kind, raft } = classify(pool, { a: own.members, b: other.members }, read);
  const isRaftUnread = kind === "raft" && !isListedTogether(read) && !areTwoRafts(read);

  return {
    ...merge(kind, own.lane.name, other.lane.name),
    subject: aboutSides(own.members, other.members),
    certainty: isRaftUnread ? "likely" : "certain",
    sentence:
      raft === "merged"
        ? msg`${other.members.length}{One member|# members} of lane ${other.lane.name} and ${own.members.length}{one member|# members} of lane ${own.lane.name} are in one ${PLANES[pool.plane]} pool, and one Raft cluster has servers of both.`
        : msg`${other.members.length}{One member|# members} of lane ${other.lane.name} and ${own.members.length}{one member|# members} of lane ${own.lane.name} are in one ${PLANES[pool.plane]} pool.`,
    evidence: [
      msg`${pool.from}: ${namedAll(other.members)}`,
      isRaftUnread ? RAFT_UNREAD_ON_A_SIDE : "",
      read === "apart" ? msg`each side's Raft names its own servers only` : "",
    ],
    checks: ["raftBothSides"],
    raft,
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

/** The log of an agent in 10.1.0.0/16 has "EventMemberJoin: b1 10.2.0.1". */
function* joinedPool(log: AgentLog, lanes: readonly Lane[], plane: Plane): Generator<Detection> {
  const events = log.facts.filter(
    (fact): fact is LoggedMemberEvent => "name" in fact && "ip" in fact && (fact.plane ?? "lan") === plane,
  );
  const [own, ...others] = sidesInLog(log, lanes, events);
  const isRaftUnread = plane === "lan" && hasRaft(log.product);

  for (const { lane, members } of others) {
    const [first] = members;
    if (own === undefined || first === undefined) continue;

    const latest = new Map(members.map(({ name, kind }) => [name, kind]));
    const isThere = latest.values().some((kind) => kind === "memberJoined" || kind === "serverSeen");
    yield {
      ...merge(plane === "wan" ? "federation" : "pools", own.lane.name, lane.name),
      subject: aboutSidesInLog(log, plane),
      certainty: isThere ? "certain" : "likely",
      sentence: isThere
        ? msg`${latest.size}{One member|# members} of lane ${lane.name} (${namesOf(members)}) joined the ${PLANES[plane]} pool of lane ${own.lane.name}.`
        : msg`${latest.size}{One member|# members} of lane ${lane.name} (${namesOf(members)}) had joined the ${PLANES[plane]} pool of lane ${own.lane.name}.`,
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
    subject: aboutSidesInLog(log),
    certainty: "certain",
    sentence: msg`Servers of lane ${other.lane.name} were added to the Raft cluster of lane ${own.lane.name}.`,
    evidence: [msg`${log.from}, line ${first.line}: ${first.address}`],
    raft: "merged",
    sinceMs: first.atMs,
  };
}
