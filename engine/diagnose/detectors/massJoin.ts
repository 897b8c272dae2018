/** Many members joined at once, as the members of another pool do. */
import { ipOf } from "../../base/hostPort.ts";
import { subnetOf } from "../../base/address.ts";
import { listed, msg } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { areInOneLane } from "../census/sides.ts";
import { largestWave } from "../evidence/arrivals.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import {
  burstFrom,
  factsOf,
  findMassJoin,
  joinThatReached,
  memberEvents,
  serversAmong,
  STARTING_MS,
  type MassJoin,
} from "../evidence/memberEvents.ts";
import { aboutSides, aboutSidesInLog } from "../evidence/subjects.ts";
import { askStartTime } from "../model/checks.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { isRing, type Pools } from "../model/pools.ts";
import { namesOf, RAFT_UNREAD } from "../model/words.ts";

/** Fewer newcomers than this share of the pool are normal growth. */
const SHARE_MIN = 0.25;

export const massJoin: Detector = {
  *inPool(pool) {
    // Members of a ring show when they started, which says more than their network.
    const hasOrigins = pool.ring !== undefined && pool.present.some(({ origin }) => origin !== undefined);
    if (hasRaft(pool.product) || pool.plane !== "lan" || hasOrigins) return;

    // Four agents of 10.2.0.0/24 appear within seconds, in a pool of ten in 10.1.0.0/24.
    const untagged = pool.present.filter(({ agent }) => agent.datacenter === "");
    const wave = largestWave(pool, untagged);
    if (wave?.isFromOtherNetworks !== true) return;
    const { newcomers, earlier } = wave;
    if (earlier.length < 2 || newcomers.length < Math.max(2, SHARE_MIN * earlier.length)) return;

    const subnets = subnetsOf(newcomers);
    yield {
      ...merge("pools", ...subnets),
      subject: aboutSides(earlier, newcomers),
      certainty: "possible",
      sentence: msg`${newcomers.length} members of ${listed(subnets)} joined the pool at once. Two pools may have merged.`,
      evidence: [
        msg`first seen within seconds of each other: ${namesOf(newcomers)}`,
        msg`no member of ${listed(subnets)} was in the pool of ${earlier.length} before`,
      ],
      checks: isRing(pool) ? ["members"] : askStartTime(pool.product, newcomers),
      raft: "apart",
      members: newcomers,
    };
  },
  *inLog(log, all) {
    if (areInOneLane(all.lanes, memberEvents(log))) return;
    const join = findMassJoin(log);
    if (join !== undefined && wasPool(log, join)) yield poolJoined(log, join, all);
    if (log.product === "consul" && !log.hasStart) yield* serverSetJoined(log);
  },
};

function subnetsOf(members: readonly { readonly ip: string }[]): string[] {
  return [...new Set(members.map(({ ip }) => subnetOf(ip)))].sort();
}

/** Whether the newcomers were already a pool. Replacement servers also arrive several at once. */
function wasPool(log: AgentLog, { newcomers, isFromOtherNetworks }: MassJoin): boolean {
  // Nodes of Docker Swarm, and pods of a ring, are often added several at once.
  if (log.product === "ring" || log.program === "swarm") return false;
  if (!hasRaft(log.product)) return isFromOtherNetworks;

  // b-srv-1 came together with b-web-1.
  const servers = serversAmong(log, newcomers).length;
  if (servers > 0 && servers < newcomers.length) return true;

  // `consul join b-srv-1` was run here. Replacements would have joined us.
  if (joinThatReached(factsOf(log, "joinStarted"), newcomers) !== undefined) return true;

  // b-srv-1 took the lead from a-srv-1, which is still there.
  const joinedAt = newcomers[0]?.line ?? 0;
  const elections = factsOf(log, "leaderElected");
  const old = elections.findLast(({ line }) => line < joinedAt)?.leader;
  const next = elections.find(({ line }) => line > joinedAt)?.leader;
  const isOldGone = log.facts.some(
    (fact) => "name" in fact && fact.name === old && fact.kind !== "memberJoined" && fact.line > joinedAt,
  );
  return old !== undefined && next !== old && !isOldGone && newcomers.some(({ name }) => name === next);
}

function poolJoined(log: AgentLog, { newcomers, before }: MassJoin, { evidence }: Pools): Detection {
  const subnets = subnetsOf(newcomers);
  const join = joinThatReached(factsOf(log, "joinStarted"), newcomers);
  const isSerf = !hasRaft(log.product);

  const ips = new Set(newcomers.map(({ ip }) => ip));
  const shared = evidence.raft.find(
    ({ peers }) => new Set(peers.map(({ address }) => ips.has(ipOf(address)))).size === 2,
  );
  const aboutRaft = shared
    ? msg`${shared.from}: one Raft configuration names servers of both sides`
    : RAFT_UNREAD;
  const raft = shared === undefined ? "unread" : "merged";

  return {
    ...(isSerf ? merge("pools", ...subnets) : merge("raft", log.from)),
    subject: aboutSidesInLog(log),
    certainty: isSerf && join === undefined ? "possible" : "likely",
    sentence: msg`${newcomers.length} members of ${listed(subnets)} joined a pool of ${before} at once: two pools merged.`,
    evidence: [
      msg`${log.from}, line ${newcomers[0]?.line ?? 0}: ${namesOf([...serversAmong(log, newcomers), ...newcomers])} joined together`,
      join === undefined
        ? ""
        : msg`line ${join.line}: this agent, already in a pool, joined ${listed(join.addresses)}`,
      isSerf ? "" : aboutRaft,
    ],
    checks: [isSerf ? "members" : "raftBothSides", "lanes"],
    raft: isSerf ? "apart" : raft,
    sinceMs: newcomers[0]?.atMs,
  };
}

/** An excerpt begins with a whole set of servers and its clients, long after another leader was elected. */
function* serverSetJoined(log: AgentLog): Generator<Detection> {
  const [election] = factsOf(log, "leaderElected");
  const joined = burstFrom(memberEvents(log), 0).filter(({ kind }) => kind === "memberJoined");
  const [first] = joined;
  if (election?.atMs === undefined || first?.atMs === undefined) return;

  const servers = serversAmong(log, joined);
  const hadLeader =
    first.atMs - election.atMs >= STARTING_MS && !joined.some(({ name }) => name === election.leader);
  if (!hadLeader || servers.length < 3 || servers.length === joined.length) return;

  yield {
    ...merge("raft", log.from),
    subject: aboutSidesInLog(log),
    certainty: "likely",
    sentence: msg`${servers.length} servers and their clients joined a pool that had a leader, all at once: two pools merged.`,
    evidence: [
      msg`${log.from}, line ${election.line}: ${election.leader} leads`,
      msg`line ${first.line}: ${namesOf(servers)} joined together`,
      RAFT_UNREAD,
    ],
    checks: ["raftBothSides", "lanes"],
    raft: "unread",
    sinceMs: first.atMs,
  };
}
