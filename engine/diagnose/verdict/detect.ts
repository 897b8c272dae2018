/** Runs every detector on the evidence. */
import { distinct } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import { isMerge } from "../../view/findingKinds.ts";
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
import { serverSets } from "../detectors/serverSets.ts";
import { sharedAddress } from "../detectors/sharedAddress.ts";
import { sharedNodeId } from "../detectors/sharedNodeId.ts";
import { sickMembers } from "../detectors/sickMembers.ts";
import { splitRaft } from "../detectors/splitRaft.ts";
import { firstSeen } from "../evidence/arrivals.ts";
import { isOfNomad } from "../evidence/raft.ts";
import { checkFor } from "./checks.ts";
import { compareCertainty, type Detection, type Detector, type Finding, type Report } from "./finding.ts";
import { leadsToCut, withFirstSteps } from "./firstStep.ts";
import type { Pool, Pools } from "./pools.ts";
import { programOfLog, ringProduct } from "./setup.ts";

/** Equally certain findings are shown in this order. Those that forbid firewall rules come first. */
const DETECTORS: readonly Detector[] = [
  onePool,
  poolClock,
  lanWanMerge,
  sharedRaft,
  declaredLanes,
  serverSets,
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
  stuckPods,
  failedConnections,
  sickMembers,
  strayRaftPeer,
  mixedPeerIds,
  refusedJoins,
  deadNameReturns,
  loggedCauses,
  loggedEffects,
  loneAlertmanager,
];

const FINDINGS_MAX = 200;

/** All findings that the evidence supports, in the order in which to act on them. */
export function detect(all: Pools): Finding[] {
  const byId = new Map<string, Report>();
  for (const detector of DETECTORS) {
    for (const report of runDetector(detector, all)) {
      const known = byId.get(report.id);
      if (known === undefined && byId.size >= FINDINGS_MAX) break;
      byId.set(report.id, known === undefined ? report : combine(known, report));
    }
  }
  return withFirstSteps([...byId.values()]);
}

function* runDetector({ inPool, inRaft, inLog, inAll }: Detector, all: Pools): Generator<Report> {
  for (const pool of all.pools)
    for (const found of inPool?.(pool, all) ?? [])
      yield complete(limitCertainty(found, pool), pool.program, all);
  for (const raft of all.evidence.raft)
    for (const found of inRaft?.(raft, all) ?? [])
      yield complete(found, isOfNomad(raft) ? "nomad" : "consul", all);
  for (const log of all.evidence.logs)
    for (const found of inLog?.(log, all) ?? []) {
      const program = programOfLog(log, all.pools);
      yield complete(found, program === "serf" ? all.program : program, all);
    }
  for (const found of inAll?.(all) ?? []) yield complete(found, all.program, all);
}

/** A loose list may have rows of several agents, and a catalog has nodes that aren't members. */
function limitCertainty(found: Detection, { isLoose, isCatalog = false }: Pool): Detection {
  if (found.certainty !== "certain" || !isMerge(found) || !(isLoose || isCatalog)) return found;
  return { ...found, certainty: "likely", checks: [isCatalog ? "members" : "oneList"] };
}

function complete(found: Detection, ofSource: ProductId, all: Pools): Report {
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
    ...found,
    program: program === "ring" ? ringProduct(all.evidence) : program,
    evidence: found.evidence.filter((line) => line !== ""),
    checks: certainty === "certain" ? [] : checks.map((check) => checkFor(program, kind, check)),
    members,
    sinceMs,
  };
}

/** Of two reports with one id, the more certain one, with the evidence of both. */
function combine(one: Report, other: Report): Report {
  const first = compareCertainty(one, other) <= 0 ? one : other;
  const second = first === one ? other : one;
  // Firewall rules come first only if the facts of both allow them.
  const { program, raft, mayBe } = leadsToCut(first) ? second : first;
  return {
    ...first,
    program,
    raft,
    mayBe,
    evidence: distinct([...first.evidence, ...second.evidence]).slice(0, EVIDENCE_MAX),
    members: first.members.length > 0 ? first.members : second.members,
  };
}

/** Each of hundreds of lists may show the same merge. */
const EVIDENCE_MAX = 12;
