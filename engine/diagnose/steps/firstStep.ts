/** Decides what to do first: the step of each finding, and their order. */
import { msg, type Message } from "../../base/message.ts";
import { familyOf, hasRaft, type ProductId } from "../../base/products.ts";
import {
  forbidsCut,
  holdsUpRepairs,
  isAboutHealth,
  isMerge,
  KINDS,
  type FindingKind,
  type FirstStep,
  type KindRow,
} from "../../view/kinds/findingKinds.ts";
import { compareNames } from "../../view/members/nameOrder.ts";
import { peerName } from "../../view/pool/peerName.ts";
import type { Brief } from "../../view/kinds/reportParts.ts";
import { isServer } from "../evidence/member.ts";
import {
  areElsewhere,
  compareCertainty,
  isRaftAtRisk,
  type Candidate,
  type Finding,
  type StepSituation,
} from "../model/finding.ts";
import { ifStray } from "./healthSteps.ts";
import { pathToOpen } from "./pathToOpen.ts";
import { podsOfMissing } from "./serverPods.ts";
import { FIRST } from "./steps.ts";
import { caution, inFull, inReport, partsOf, say, type Parts } from "./stepParts.ts";

const ROWS: Readonly<Record<FindingKind, KindRow<FirstStep>>> = KINDS;

const SEPARATING: readonly FirstStep[] = ["cut", "labelRings", "labelAlertmanagers", "labelOrCut"];
const JOINED_BY_STEP: readonly FindingKind[] = ["split", "notJoined", "viewsDiffer"];
const UNLESS_MEANT = caution(msg`If they are meant to share one pool, change nothing. Otherwise:`);
/** A runbook stops agents and closes ports on purpose, and the usual repair would undo that. */
const UNLESS_SEPARATING = caution(
  msg`If you are separating the merged pools, follow only that runbook. Otherwise:`,
);

/** Adds first steps, and sorts by certainty. Advice to copy Raft's folder comes first, because minutes count. */
export function withFirstSteps(candidates: readonly Candidate[]): Finding[] {
  // If firewall rules would make any merge worse, that finding's step replaces every step that leads to them.
  const forbidding = candidates.find(forbidsCut);
  return candidates
    .map((candidate) => ({
      candidate,
      reason: leadsToCut(candidate) ? (forbidding ?? candidate) : candidate,
    }))
    .sort(
      (a, b) =>
        Number(isRaftAtRisk(b.reason)) - Number(isRaftAtRisk(a.reason)) ||
        Number(isSureMerge(b.candidate)) - Number(isSureMerge(a.candidate)) ||
        compareCertainty(a.candidate, b.candidate),
    )
    .map(({ candidate, reason }) => {
      const others = isMerge(candidate) ? [] : candidates.filter((other) => !areElsewhere(other, candidate));
      const inItsPlace = others.find((other) => forbidsRepair(other, candidate));
      const { step, parts: own } = chooseStep(inItsPlace ?? reason);

      const mayBeMeant = SEPARATING.includes(step) && (inItsPlace ?? candidate).checks.includes("lanes");
      const mayBeSeparating =
        inItsPlace === undefined &&
        isAboutHealth(candidate) &&
        others.some((other) => isSureMerge(other) && holdsUpRepairs(other));
      const parts = [
        ...(mayBeMeant ? [UNLESS_MEANT] : []),
        ...(mayBeSeparating ? [UNLESS_SEPARATING] : []),
        ...own,
      ];
      return {
        ...candidate,
        step,
        firstStep: inFull(parts),
        brief: briefOf(candidate, step, parts),
      };
    });
}

function isSureMerge(candidate: Candidate): boolean {
  return isMerge(candidate) && candidate.certainty !== "possible";
}

/** Whether the usual repair of `candidate` would do harm because of `other`, whose step then replaces it. */
function forbidsRepair(other: Candidate, candidate: Candidate): boolean {
  // Joining the sides would spread a merge.
  if (JOINED_BY_STEP.includes(candidate.kind))
    return (
      other.kind === "splitRaft" || isSureMerge(other) || (isMerge(other) && other.kind !== "federation")
    );

  // A recovery or a removal would drop one of two clusters' data.
  const isOfServers = ["servers", "leader"].includes(ROWS[candidate.kind].check);
  const isRepair = isOfServers && (isAboutHealth(candidate) || candidate.kind === "raftStranger");
  return isRepair && (forbidsCut(other) || other.kind === "splitRaft") && other.certainty !== "possible";
}

function briefOf(candidate: Candidate, step: FirstStep, parts: Parts): Brief {
  const { members } = candidate;
  return {
    names: members.map(peerName).sort(compareNames),
    failed: members.flatMap(({ name, state }) => (state === "failed" ? name : [])).sort(compareNames),
    hasServers: members.some(isServer),
    step: inReport(parts),
    closed: pathToOpen(candidate, step),
    lacksAddress: members.some(({ ip }) => ip === ""),
  };
}

export function chooseStep(situation: StepSituation): { readonly step: FirstStep; readonly parts: Parts } {
  const row = ROWS[situation.kind];
  const facts = new Map(Object.entries({ ...situation, program: familyOf(situation.program) }));
  const rule = row.when?.find((each) =>
    Object.entries(each).every(([name, value]) => name === "step" || facts.get(name) === value),
  );
  const { step } = rule ?? row;
  const usually = (situation.usually ?? []).filter((text) => text !== "").map((text) => say(text));
  const pods = row.countsServers ? podsOfMissing(situation) : [];
  return { step, parts: [...ifStray(situation), ...usually, ...pods, ...partsOf(FIRST[step], situation)] };
}

/** The first step for a merged Raft, for use in texts other than findings. */
export function stepForMergedRaft(kind: ProductId): Message {
  const facts = { raft: "merged", certainty: "certain", platform: "unknown" } as const;
  return inFull(chooseStep({ ...facts, kind: "raft", program: hasRaft(kind) ? kind : "consul" }).parts);
}

/** Whether the sides are to be cut apart: at once, or as soon as the merge is confirmed. */
export function leadsToCut(candidate: Candidate): boolean {
  return chooseStep({ ...candidate, certainty: "certain" }).step === "cut";
}
