/** Runs every detector on the evidence. `precedence.ts` resolves their overlaps. */
import { distinct } from "../../base/message.ts";
import { declaredLanes } from "../detectors/declaredLanes.ts";
import { federation } from "../detectors/federation.ts";
import { foreignDatacenter } from "../detectors/foreignDatacenter.ts";
import { lanWanMerge } from "../detectors/lanWanMerge.ts";
import { loggedError } from "../detectors/loggedError.ts";
import { massJoin } from "../detectors/massJoin.ts";
import { deadNameReturns, nameConflict } from "../detectors/nameConflict.ts";
import { oneSidedMerge } from "../detectors/oneSidedMerge.ts";
import { otherProduct } from "../detectors/otherProduct.ts";
import { poolClock } from "../detectors/poolClock.ts";
import { quorumLost, raftInLogs } from "../detectors/raftInLogs.ts";
import { sharedRaft, strayRaftPeer } from "../detectors/raftPeers.ts";
import { refusedJoins } from "../detectors/refusedJoins.ts";
import { reusedAddress, twoReleases } from "../detectors/releases.ts";
import { ringLogs } from "../detectors/ringLogs.ts";
import { ringMembers, strayInstances } from "../detectors/ringMembers.ts";
import { serverSets } from "../detectors/serverSets.ts";
import { sharedAddress } from "../detectors/sharedAddress.ts";
import { sickMembers } from "../detectors/sickMembers.ts";
import { splitRaft } from "../detectors/splitRaft.ts";
import { firstSeen } from "../evidence/arrivals.ts";
import type { Evidence } from "../evidence/evidence.ts";
import { isOfNomad } from "../evidence/raft.ts";
import { compareCertainty, isMerge, type Detection, type Detector, type Finding } from "./finding.ts";
import { adaptToProgram, withSafeStep } from "./firstStep.ts";
import type { Lane } from "../census/sides.ts";
import { mainProgram, poolsOf, programOfLog, type Pool, type Pools, type Program } from "./pools.ts";
import { isSuperseded } from "./precedence.ts";

/** Equally certain findings are shown in this order. Those that forbid firewall rules come first. */
const MERGE_DETECTORS: readonly Detector[] = [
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
];

/** What is wrong with a pool, whether it has merged or not. */
const PROBLEM_DETECTORS: readonly Detector[] = [
  splitRaft,
  quorumLost,
  strayInstances,
  nameConflict,
  reusedAddress,
  sharedAddress,
  sickMembers,
  strayRaftPeer,
  refusedJoins,
  deadNameReturns,
  loggedError,
];

const FINDINGS_MAX = 200;

/** All findings that the evidence supports, the most certain first. */
export function findMerges(evidence: Evidence, lanes: readonly Lane[] = []): Finding[] {
  return findMergesIn(poolsOf(evidence, lanes));
}

export function findMergesIn(all: Pools): Finding[] {
  const byId = new Map<string, Finding>();
  for (const detector of [...MERGE_DETECTORS, ...PROBLEM_DETECTORS]) {
    for (const finding of runDetector(detector, all)) {
      const known = byId.get(finding.id);
      if (known === undefined && byId.size >= FINDINGS_MAX) break;
      byId.set(finding.id, known === undefined ? finding : combine(known, finding));
    }
  }
  const found = [...byId.values()];
  const kept = found.filter((finding) => !isSuperseded(finding, found));
  return kept.map((finding) => withSafeStep(finding, kept)).sort(compareCertainty);
}

function* runDetector({ inPool, inRaft, inLog, inAll }: Detector, all: Pools): Generator<Finding> {
  for (const pool of all.pools)
    for (const found of inPool?.(pool, all) ?? []) yield complete(limitCertainty(found, pool), pool.program);
  for (const raft of all.evidence.raft)
    for (const found of inRaft?.(raft, all) ?? [])
      yield complete(found, isOfNomad(raft) ? "nomad" : "consul");
  for (const log of all.evidence.logs)
    for (const found of inLog?.(log, all) ?? []) yield complete(found, programOfLog(log, all.pools));
  for (const found of inAll?.(all) ?? []) yield complete(found, mainProgram(all));
}

/** A loose list may have rows of several agents, and a catalog has nodes that aren't members. */
function limitCertainty(found: Detection, { isLoose, isCatalog = false }: Pool): Detection {
  if (found.certainty !== "certain" || !isMerge(found) || !(isLoose || isCatalog)) return found;
  return { ...found, certainty: "likely", checks: [isCatalog ? "membersBothSides" : "oneList"] };
}

function complete(found: Detection, program: Program): Finding {
  const { certainty, checks = [], members = [], sinceMs = firstSeen(members) } = found;
  const evidence = found.evidence.filter((line) => line !== "");
  return adaptToProgram(
    { ...found, evidence, checks: certainty === "certain" ? [] : checks, members, sinceMs },
    program,
  );
}

/** Of two findings with one id, the more certain one, with the evidence of both. */
function combine(one: Finding, other: Finding): Finding {
  const [first, second] = compareCertainty(one, other) <= 0 ? [one, other] : [other, one];
  // Firewall rules come first only if both findings allow them.
  const { step, advice } = first.step === "cut" ? second : first;
  return {
    ...first,
    step,
    advice,
    evidence: distinct([...first.evidence, ...second.evidence]).slice(0, EVIDENCE_MAX),
    members: first.members.length > 0 ? first.members : second.members,
  };
}

/** Each of hundreds of lists may show the same merge. */
const EVIDENCE_MAX = 12;
