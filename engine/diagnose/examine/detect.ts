/** Runs every detector on the evidence. */
import { memoize } from "../../base/collections.ts";
import { distinct } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import { countsServers, isMerge } from "../../view/findingKinds.ts";
import { datacentersIn } from "../../view/subject.ts";
import { cutRaft } from "../detectors/cutRaft.ts";
import { declaredLanes } from "../detectors/declaredLanes.ts";
import { differentData } from "../detectors/differentData.ts";
import { federation } from "../detectors/federation.ts";
import { foreignDatacenter } from "../detectors/foreignDatacenter.ts";
import { joinService } from "../detectors/joinService.ts";
import { lanWanMerge } from "../detectors/lanWanMerge.ts";
import { failedConnections, loggedCauses } from "../detectors/loggedCauses.ts";
import { loggedEffects } from "../detectors/loggedEffects.ts";
import { loneAlertmanager } from "../detectors/loneAlertmanager.ts";
import { massJoin } from "../detectors/massJoin.ts";
import { deadNameReturns, nameConflict } from "../detectors/nameConflict.ts";
import { onePool } from "../detectors/onePool.ts";
import { oneSidedMerge } from "../detectors/oneSidedMerge.ts";
import { otherProduct } from "../detectors/otherProduct.ts";
import { poolClock } from "../detectors/poolClock.ts";
import { raftInLogs } from "../detectors/raftInLogs.ts";
import { mixedPeerIds, sharedRaft, strayRaftPeer } from "../detectors/raftPeers.ts";
import { refusedJoins } from "../detectors/refusedJoins.ts";
import { reusedAddress, stuckPods, twoReleases } from "../detectors/releases.ts";
import { ringInstances } from "../detectors/ringInstances.ts";
import { ringLogs } from "../detectors/ringLogs.ts";
import { ringMembers } from "../detectors/ringMembers.ts";
import { rpcAddress } from "../detectors/rpcAddress.ts";
import { serverSets } from "../detectors/serverSets.ts";
import { sharedAddress } from "../detectors/sharedAddress.ts";
import { sharedNodeId } from "../detectors/sharedNodeId.ts";
import { splitRaft } from "../detectors/splitRaft.ts";
import { firstSeen } from "../evidence/arrivals.ts";
import { isOfNomad } from "../evidence/raft.ts";
import type { PoolSignals } from "../evidence/signals.ts";
import { runsApart, silentAddress, vanished } from "../health/missingPeers.ts";
import type { Detector } from "../model/detector.ts";
import { signalFindings } from "./signalFindings.ts";
import { blockedBetweenGroups, linkCut, lossBetweenMembers, lossOverWan } from "../health/betweenMembers.ts";
import { largePacketsDropped, tcpBlocked, udpBlocked, unreachableFromHere } from "../health/blockedPorts.ts";
import { clientsDown } from "../health/clientsDown.ts";
import { aloneInList, excluded } from "../health/cutOff.ts";
import { networkDown, serversDown } from "../health/down.ts";
import { missingKey } from "../health/missingKey.ts";
import { notReporting } from "../health/notReporting.ts";
import { notJoined, split, viewsDiffer } from "../health/partitions.ts";
import { brokenPaths, commitsStalled, repeatedElections } from "../health/failingWrites.ts";
import { deadPeers, noLeader, notFollowing } from "../health/raftTroubles.ts";
import { crashLoop, flapping } from "../health/restarts.ts";
import {
  alwaysSuspected,
  datacenterUnreachable,
  silentWanServer,
  unreachableAddress,
} from "../health/unreachable.ts";
import { highLatency, lossSeenByPeers, lossSeenFromHere, slowMember } from "../health/unreliable.ts";
import { checkFor } from "../model/checks.ts";
import {
  areElsewhere,
  compareCertainty,
  type Detection,
  type Finding,
  type Candidate,
} from "../model/finding.ts";
import { leadsToCut, withFirstSteps } from "../steps/firstStep.ts";
import type { Pool, Pools } from "../model/pools.ts";
import { poolSignals } from "./poolSignals.ts";
import { programOfLog, ringProduct } from "../model/setup.ts";
import { withoutSuperseded } from "./supersedes.ts";

/** Equally certain findings are shown in this order. Those that forbid firewall rules come first. */
export const DETECTORS: readonly Detector[] = [
  onePool,
  poolClock,
  lanWanMerge,
  sharedRaft,
  declaredLanes,
  serverSets,
  cutRaft,
  raftInLogs,
  otherProduct,
  oneSidedMerge,
  foreignDatacenter,
  twoReleases,
  ringMembers,
  ringLogs,
  massJoin,
  federation,
  // What is wrong with a pool, whether it has merged or not.
  splitRaft,
  differentData,
  ringInstances,
  nameConflict,
  sharedNodeId,
  reusedAddress,
  joinService,
  sharedAddress,
  rpcAddress,
  stuckPods,
  failedConnections,
  { inSignals: missingKey }, //            can't decrypt its peers, or is failed and uses another key than they do
  { inSignals: crashLoop }, //             is started again and again at one address
  { inSignals: unreachableAddress }, //    shows signs of life, but nothing answers at its address
  { inSignals: split }, //                 running members list each other as failed
  { inSignals: excluded }, //              answers this machine, but the others list it as gone
  { inSignals: aloneInList }, //           lists all others as failed
  { inSignals: datacenterUnreachable }, // no server of a datacenter answers in the WAN pool
  { inSignals: notJoined }, //             lists that should agree have no member in common
  { inSignals: viewsDiffer }, //           lists that should agree have only some members in common
  { inSignals: noLeader }, //              the servers know no leader, or at most half of the voters run
  { inSignals: repeatedElections }, //     the leader changes more often than a rolling restart explains
  { inSignals: commitsStalled }, //        most voters stand still behind the leader
  { inSignals: brokenPaths }, //           an agent's requests don't reach a leader
  { inSignals: networkDown }, //           all members of one network have failed together
  { inSignals: silentWanServer }, //       is suspected in the WAN pool, and answers nothing
  { inSignals: serversDown }, //           fewer servers run than the cluster should have
  { inSignals: notFollowing }, //          a server gossips, but gets nothing from the leader
  { inSignals: deadPeers }, //             Raft counts on a server that the pool doesn't list
  { inSignals: vanished }, //              is no longer listed, and wasn't replaced
  { inSignals: silentAddress }, //         is in DNS, but was never seen
  { inSignals: runsApart }, //             is in DNS and answers, but isn't listed
  { inSignals: highLatency }, //           every answer is slow
  { inSignals: slowMember }, //            answers, but sometimes late
  { inSignals: lossSeenFromHere }, //      answers some pings and not others
  { inSignals: udpBlocked }, //            answers over TCP only
  { inSignals: lossSeenByPeers }, //       misses pings of several members, and they miss its pings
  { inSignals: lossBetweenMembers }, //    answers this machine, but only some pings of other members
  { inSignals: lossOverWan }, //           one datacenter is at an end of all missed pings
  { inSignals: blockedBetweenGroups }, //  all answer this machine, but no ping passes between two groups of them
  { inSignals: linkCut }, //               two members miss only each other's pings
  { inSignals: tcpBlocked }, //            answers over UDP only
  { inSignals: largePacketsDropped }, //   answers small pings only
  { inSignals: flapping }, //              fails or is suspected again and again
  { inSignals: clientsDown }, //           a large share of the clients has failed
  { inSignals: notReporting }, //          gossips, but its updates no longer reach the servers
  { inSignals: alwaysSuspected }, //       has been suspected since its start, long before it was observed
  { inSignals: unreachableFromHere }, //   answers the pool, but not this machine
  strayRaftPeer,
  mixedPeerIds,
  refusedJoins,
  deadNameReturns,
  loggedCauses,
  loggedEffects,
  loneAlertmanager,
];

/** This takes about 5 µs for each member, so it runs again only when a source brings new signals. */
const foundInSignals = memoize((pool: PoolSignals) => signalFindings(DETECTORS, pool));

const FINDINGS_MAX = 200;

/** All findings that the evidence supports, in the order in which to act on them. */
export function detect(all: Pools): Finding[] {
  const byId = new Map<string, Candidate>();
  for (const detector of DETECTORS) {
    for (const found of runDetector(detector, all)) {
      const candidate = withOwnId(found, byId.get(found.id));
      const known = byId.get(candidate.id);
      if (known === undefined && byId.size >= FINDINGS_MAX) break;
      byId.set(candidate.id, known === undefined ? candidate : combine(known, candidate));
    }
  }
  return withFirstSteps(withoutSuperseded([...byId.values()]));
}

/** Adds the datacenter to an id that is taken, because two datacenters may each have lost a server-1. */
function withOwnId(found: Candidate, namesake: Candidate | undefined): Candidate {
  if (namesake === undefined || !countsServers(found) || !areElsewhere(found, namesake)) return found;
  return { ...found, id: `${found.id}@${datacentersIn(found.subject).join()}` };
}

function* runOnSignals(detector: Detector, all: Pools): Generator<Candidate> {
  const inLan: string[] = [];

  for (const pool of poolSignals(all))
    for (const found of foundInSignals(pool).get(detector) ?? []) {
      // A server is in both pools: `flapping:s1.dc1` is the same finding as `flapping:s1`.
      if (pool.poolType === "lan") inLan.push(found.id);
      else if (inLan.some((id) => found.id.startsWith(`${id}.`))) continue;

      yield complete(found, all.program, all);
    }
}

function* runDetector(detector: Detector, all: Pools): Generator<Candidate> {
  const { inPool, inRaft, inLog, inAll } = detector;

  for (const pool of all.pools)
    for (const found of inPool?.(pool, all) ?? [])
      yield complete(limitCertainty(found, pool), pool.program, all);
  for (const raft of all.evidence.raft)
    for (const found of inRaft?.(raft, all) ?? [])
      yield complete(found, isOfNomad(raft) ? "nomad" : "consul", all);
  for (const log of all.evidence.logs)
    for (const found of inLog?.(log, all) ?? []) {
      const program = programOfLog(log, all.pools);
      yield complete({ ...found, loggedIn: log.from }, program === "serf" ? all.program : program, all);
    }
  yield* runOnSignals(detector, all);
  for (const found of inAll?.(all) ?? []) yield complete(found, all.program, all);
}

/** A loose list may have rows of several agents, and a catalog has nodes that aren't members. */
function limitCertainty(found: Detection, { isLoose, isCatalog = false }: Pool): Detection {
  if (found.certainty !== "certain" || !isMerge(found) || !(isLoose || isCatalog)) return found;
  return { ...found, certainty: "likely", checks: [isCatalog ? "members" : "oneList"] };
}

export function complete(found: Detection, ofSource: ProductId, all: Pools): Candidate {
  const {
    kind,
    certainty,
    program = ofSource,
    checks = [],
    members = [],
    sinceMs = firstSeen(members),
  } = found;
  return {
    platform: all.platform,
    namespace: all.namespace,
    podList: all.evidence.pods.find(({ kube }) => kube !== undefined),
    ...found,
    program: program === "ring" ? ringProduct(all.evidence) : program,
    evidence: found.evidence.filter((line) => line !== ""),
    checks: certainty === "certain" ? [] : checks.map((check) => checkFor(program, kind, check)),
    members,
    sinceMs,
  };
}

/** Of two candidates with one id, the more certain one, with the evidence of both. */
function combine(one: Candidate, other: Candidate): Candidate {
  const first = compareCertainty(one, other) <= 0 ? one : other;
  const second = first === one ? other : one;
  // Firewall rules come first only if the facts of both allow them.
  const { program, raft, mayBe } = leadsToCut(first) ? second : first;
  return {
    ...first,
    program,
    raft,
    mayBe,
    subject:
      datacentersIn(second.subject).length > datacentersIn(first.subject).length
        ? second.subject
        : first.subject,
    evidence: distinct([...first.evidence, ...second.evidence]).slice(0, EVIDENCE_MAX),
    members: first.members.length > 0 ? first.members : second.members,
  };
}

/** Each of hundreds of lists may show the same merge. */
const EVIDENCE_MAX = 12;
