/** Runs detectors on the evidence. */
import { memoize } from "../../base/collections.ts";
import { distinct } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import { countsServers, isMerge } from "../../view/kinds/findingKinds.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { firstSeen } from "../evidence/arrivals.ts";
import { isOfNomad } from "../evidence/raft.ts";
import type { PoolSignals } from "../evidence/signals.ts";
import type { Detector } from "../model/detector.ts";
import { signalFindings } from "./signalFindings.ts";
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

/** This takes about 5 µs for each member, so it runs again only when a source brings new signals. */
const foundInSignals = memoize((detectors: readonly Detector[]) =>
  memoize((pool: PoolSignals) => signalFindings(detectors, pool)),
);

const FINDINGS_MAX = 200;

/** All findings that the evidence supports, in the order in which to act on them. */
export function detect(all: Pools, detectors: readonly Detector[]): Finding[] {
  const byId = new Map<string, Candidate>();
  for (const detector of detectors) {
    for (const found of runDetector(detector, all, detectors)) {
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

function* runOnSignals(detector: Detector, all: Pools, among: readonly Detector[]): Generator<Candidate> {
  const inLan: string[] = [];

  for (const pool of poolSignals(all))
    for (const found of foundInSignals(among)(pool).get(detector) ?? []) {
      // A server is in both pools: `flapping:s1.dc1` is the same finding as `flapping:s1`.
      if (pool.plane === "lan") inLan.push(found.id);
      else if (inLan.some((id) => found.id.startsWith(`${id}.`))) continue;

      yield complete(found, all.program, all);
    }
}

function* runDetector(detector: Detector, all: Pools, among: readonly Detector[]): Generator<Candidate> {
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
  yield* runOnSignals(detector, all, among);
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
  const { program, raft, otherExplanation } = leadsToCut(first) ? second : first;
  return {
    ...first,
    program,
    raft,
    otherExplanation,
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
