/**
 * Chooses the first step of each finding (what the user should do first), and sorts the findings. `examine/detect.ts`
 * calls it with the "candidates": what the detectors have found, still without a step.
 *
 * The table in `view/kinds/findingKinds.ts` names the step for a single finding, and `steps.ts` has its words. This
 * file adds the rules between findings, where one finding makes the usual step of another dangerous. For example, two
 * groups of members that haven't joined are usually told to join. But if the servers have formed several Raft clusters,
 * that finding's step is given instead: copy Raft's folder.
 *
 * A "merge" is two gossip pools that have become one by accident. To "cut" is to separate its sides with firewall
 * rules.
 */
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
import { sortedNames } from "../../view/text/nameOrder.ts";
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

/** The steps that separate merged pools. */
const SEPARATING: readonly FirstStep[] = ["cut", "labelRings", "labelAlertmanagers", "labelOrCut"];
/** The kinds of finding whose usual step joins or reconnects two groups of members. */
const JOINED_BY_STEP: readonly FindingKind[] = ["split", "notJoined", "viewsDiffer"];
const UNLESS_MEANT = caution(msg`If they are meant to share one pool, change nothing. Otherwise:`);
/**
 * The runbook that separates merged pools stops agents and closes ports on purpose. That looks like a health problem,
 * whose usual repair would undo the runbook's work.
 */
const UNLESS_SEPARATING = caution(
  msg`If you are separating the merged pools, follow only that runbook. Otherwise:`,
);

/**
 * Gives each candidate its first step, and returns the findings in the order in which to act on them:
 * - those that may put Raft's data at risk, because its folder must be copied within minutes;
 * - then merges that are certain or likely;
 * - then the rest, the most certain first.
 */
export function withFirstSteps(candidates: readonly Candidate[]): Finding[] {
  // Firewall rules make some merges worse. If, say, one finding shows a shared Raft, then every finding whose step
  // would be firewall rules takes that finding's step instead. Below, `reason` is the finding that supplies the step.
  const againstFirewall = candidates.find(forbidsCut);
  return candidates
    .map((candidate) => ({
      candidate,
      reason: leadsToCut(candidate) ? (againstFirewall ?? candidate) : candidate,
    }))
    .sort(
      (a, b) =>
        Number(isRaftAtRisk(b.reason)) - Number(isRaftAtRisk(a.reason)) ||
        Number(isSureMerge(b.candidate)) - Number(isSureMerge(a.candidate)) ||
        compareCertainty(a.candidate, b.candidate),
    )
    .map(({ candidate, reason }) => {
      // `inItsPlace` is another finding that makes this one's usual step dangerous, and whose step is given instead.
      const others = isMerge(candidate) ? [] : candidates.filter((other) => !areElsewhere(other, candidate));
      const inItsPlace = others.find((other) => forbidsRepair(other, candidate));
      const { step, parts: own } = chooseStep(inItsPlace ?? reason);

      // A finding's `checks` say what would make it certain. "lanes" means that only the user can say (with `--lane`)
      // whether the two groups of members are meant to be separate pools. The step then begins with that condition.
      const mayBeMeant = SEPARATING.includes(step) && (inItsPlace ?? candidate).checks.includes("lanes");
      // A health problem beside a merge may be the user's own doing, if they are in the middle of separating the pools.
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
  // Don't advise joining two groups if that could spread a merge, or bring separate Raft clusters together.
  if (JOINED_BY_STEP.includes(candidate.kind))
    return (
      other.kind === "splitRaft" || isSureMerge(other) || (isMerge(other) && other.kind !== "federation")
    );

  // Don't advise recovering Raft or removing a peer if the servers hold the data of two clusters: one's would be lost.
  const isOfServers = ["servers", "leader"].includes(ROWS[candidate.kind].check);
  const isRepair = isOfServers && (isAboutHealth(candidate) || candidate.kind === "raftStranger");
  return isRepair && (forbidsCut(other) || other.kind === "splitRaft") && other.certainty !== "possible";
}

/** The short form of a finding for the report: its members' names, and its step without the details. */
function briefOf(candidate: Candidate, step: FirstStep, parts: Parts): Brief {
  const { members } = candidate;
  return {
    names: sortedNames(members.map(peerName)),
    failed: sortedNames(members.flatMap(({ name, state }) => (state === "failed" ? name : []))),
    hasServers: members.some(isServer),
    step: inReport(parts),
    closed: pathToOpen(candidate, step),
    lacksAddress: members.some(({ ip }) => ip === ""),
  };
}

/**
 * Looks up the step for one finding, regardless of other findings, and words it. In the table's row for its kind, the
 * first `when` rule whose facts all match decides; without a match, the row's own step applies.
 */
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

/**
 * The full text of the first step for a merged Raft. It fills the placeholder `{saveRaft}` in the catalog of log lines.
 */
export function stepForMergedRaft(kind: ProductId): Message {
  const facts = { raft: "merged", certainty: "certain", platform: "unknown" } as const;
  return inFull(chooseStep({ ...facts, kind: "raft", program: hasRaft(kind) ? kind : "consul" }).parts);
}

/** Whether the finding's step is to separate the sides with firewall rules, or would be if the finding were certain. */
export function leadsToCut(candidate: Candidate): boolean {
  return chooseStep({ ...candidate, certainty: "certain" }).step === "cut";
}
