/** Runs every detection on the evidence. The same finding is returned only once, with its highest certainty. */
import { distinct, msg, type Message } from "../../base/message.ts";
import type { Evidence } from "../evidence/evidence.ts";
import { ViewReader } from "../evidence/fromView.ts";
import { isRingView } from "../../view/ring.ts";
import { memberRow, type FindingRow, type PoolView } from "../../view/view.ts";
import { declaredLanes, lanesInLogs } from "../detectors/declaredLanes.ts";
import { environments } from "../detectors/environments.ts";
import { federation } from "../detectors/federation.ts";
import { foreignDatacenter } from "../detectors/foreignDatacenter.ts";
import { oneSidedMerges, oneSidedMergesInLogs } from "../detectors/oneSidedMerge.ts";
import { metPools } from "../detectors/metPools.ts";
import { clientInWan, mingle, lanWanMergesInLogs } from "../detectors/lanWanMerge.ts";
import { deadNameReturns, nameConflict } from "../detectors/nameConflict.ts";
import { plainMember } from "../detectors/plainMember.ts";
import { raftInLogs } from "../detectors/raftInLogs.ts";
import { mergedRaft, namedInRaft, raftStrangers } from "../detectors/raftPeers.ts";
import { foreignJoins } from "../detectors/refusals.ts";
import { forRings, labelStep, mayBeRing, ringSystems } from "../detectors/ringSystems.ts";
import { serverSets } from "../detectors/serverSets.ts";
import { serversInLogs } from "../detectors/serversInLogs.ts";
import { sharedAddress } from "../detectors/sharedAddress.ts";
import { splitRaft } from "../detectors/splitRaft.ts";
import { arrivals } from "../detectors/waves.ts";
import { bySureness, isMerge, type Finding } from "./finding.ts";
import type { Lane } from "./lane.ts";
import { poolsOf, type Pools } from "./pools.ts";
import { FIRST } from "./steps.ts";

/** Equally certain findings are shown in this order: those that forbid a cut come first. */
const DETECTIONS: readonly ((pools: Pools) => Iterable<Finding>)[] = [
  metPools,
  mingle,
  lanWanMergesInLogs,
  clientInWan,
  mergedRaft,
  declaredLanes,
  lanesInLogs,
  serverSets,
  namedInRaft,
  splitRaft,
  raftInLogs,
  plainMember,
  serversInLogs,
  oneSidedMerges,
  oneSidedMergesInLogs,
  foreignDatacenter,
  environments,
  ringSystems,
  arrivals,
  nameConflict,
  sharedAddress,
  raftStrangers,
  foreignJoins,
  deadNameReturns,
  federation,
];

/** Maximum number of findings that are returned. */
const FINDINGS_MAX = 200;

/** All findings that the evidence supports, the most certain first. */
export function findMerges(evidence: Evidence, lanes: readonly Lane[] = []): Finding[] {
  return findMergesIn(poolsOf(evidence, lanes));
}

/** The same for callers that need the pools themselves too. */
export function findMergesIn(pools: Pools): Finding[] {
  const found = new Map<string, Finding>();
  const rings = pools.pools.filter((pool) => pool.ring !== undefined || mayBeRing(pool));
  for (const detect of DETECTIONS) {
    for (const each of detect(pools)) {
      const finding = forRings(each, rings, rings.length === pools.pools.length);
      if (finding === undefined) continue;
      const known = found.get(finding.id);
      if (known === undefined && found.size >= FINDINGS_MAX) break;
      found.set(finding.id, known === undefined ? finding : surer(known, finding));
    }
  }
  return withoutCuts(withoutShadows([...found.values()]))
    .map(harmless)
    .sort(bySureness);
}

/** Joins two findings with the same id: the more certain one, with the evidence of both. */
function surer(one: Finding, other: Finding): Finding {
  const [first, second] = bySureness(one, other) <= 0 ? [one, other] : [other, one];
  const evidence = distinct([...first.evidence, ...second.evidence]);
  // Only if neither speaks against it.
  const step = first.step === "cut" ? second.step : first.step;
  return { ...first, step, evidence, members: first.members.length > 0 ? first.members : second.members };
}

/** What is only possible never begins with firewall rules or an outage. */
function harmless(finding: Finding): Finding {
  const isDrastic = finding.step === "cut" || finding.step === "stopTogether";
  return isDrastic && finding.certainty === "possible" ? { ...finding, step: "confirm" } : finding;
}

/** Where one Raft is seen to hold both sides, no other finding beside it begins with a cut. */
function withoutCuts(findings: readonly Finding[]): Finding[] {
  const merged = findings.find(({ kind, certainty }) => kind === "raft" && certainty !== "possible");
  return findings.map((finding) =>
    merged !== undefined && finding.step === "cut" ? { ...finding, step: merged.step } : finding,
  );
}

/**
 * Removes findings that a more certain one explains: stray names and possible half-mixes if the mingle itself is seen,
 * and uncertain findings of kind `pools`, R or M if there is a certain one. Kind `pools` never hides kind `raft`.
 */
function withoutShadows(findings: readonly Finding[]): Finding[] {
  const isMixed = findings.some(isMerge);
  const isLanWanMerged = findings.some(
    ({ kind, certainty }) => kind === "lan-wan" && certainty !== "possible",
  );
  const isOneRaft = findings.some(({ kind, certainty }) => kind === "raft" && certainty !== "possible");
  const certain = new Set(findings.flatMap(({ kind, certainty }) => (certainty === "certain" ? [kind] : [])));
  return findings.filter(({ kind, certainty, id }) => {
    if (isMixed && (kind === "foreignJoin" || kind === "raftStranger")) return false;
    if (certainty === "certain") return true;
    if (isLanWanMerged && id.startsWith("mix/M?/")) return false;
    if ((isLanWanMerged || isOneRaft) && kind === "one-sided" && certainty === "possible") return false;
    if (isOneRaft && kind === "raft" && certainty === "possible") return false;
    if (kind === "pools") return !certain.has("pools") && !certain.has("raft");
    return !((kind === "raft" || kind === "lan-wan") && certain.has(kind));
  });
}

// A user who names two pools expects two. If the named members list each other, both are in one pool: a finding.

export interface NamedPool {
  /** As the user named it. */
  readonly name: string;
  readonly view: PoolView;
}

export type OnePoolFinding = Pick<
  FindingRow,
  "kind" | "certainty" | "sentence" | "evidence" | "toBeCertain" | "firstStep"
>;

/** Undefined unless each lists the other as alive. If one list is out of date, the next reading shows the finding. */
export function onePool(a: NamedPool, b: NamedPool): OnePoolFinding | undefined {
  const evidence = [listing(a, b), listing(b, a)].filter((line) => line !== undefined);
  if (evidence.length < 2) return undefined;
  return {
    kind: "onePool",
    certainty: "certain",
    toBeCertain: "",
    evidence,
    sentence: msg`${a.name} and ${b.name} are one pool: each lists the other as alive.`,
    firstStep: isRingView(a.view)
      ? msg`If they should be two pools: ${FIRST[labelStep(new ViewReader().list(a.view))]}`
      : msg`If they should be two pools, don't force-leave any member yet. \`lanekeeper unmix plan --a RANGE --b RANGE --from ${a.name} -o unmix\` shows what to do first.`,
  };
}

export function areOnePool(a: NamedPool, b: NamedPool): boolean {
  return listing(a, b) !== undefined && listing(b, a) !== undefined;
}

/** Name and address must both match: either alone could be another member's. */
function listing(lister: NamedPool, { name, view }: NamedPool): Message | undefined {
  const self = view.reporters[0]?.member;
  if (self === undefined) return undefined;
  const asked = memberRow(view, self);
  const { count, columns, strings } = lister.view;
  const id = columns.name.subarray(0, count).indexOf(strings.indexOf(asked.name));
  if (id < 0) return undefined;
  const { address, state } = memberRow(lister.view, id);
  if (address !== asked.address || state !== "alive") return undefined;
  return msg`${lister.name} lists ${asked.name}, which is ${name}, as alive`;
}
