/** Decides what to do first: which findings stay, the step of each, and their order. */
import { msg, type Message } from "../../base/message.ts";
import { familyOf, hasRaft, type ProductId } from "../../base/products.ts";
import {
  forbidsCut,
  KINDS,
  type FindingKind,
  type FirstStep,
  type KindRow,
} from "../../view/findingKinds.ts";
import { compareCertainty, isRaftAtRisk, type Finding, type Report, type Situation } from "./finding.ts";
import { FIRST } from "./steps.ts";
import { briefOf, shortStep } from "./brief.ts";

const ROWS: Readonly<Record<FindingKind, KindRow<FindingKind, FirstStep>>> = KINDS;

const SEPARATING: readonly FirstStep[] = ["cut", "labelRings", "labelAlertmanagers", "labelOrCut"];

/** Adds first steps, and sorts by certainty. Advice to copy Raft's folder comes first, because minutes count. */
export function withFirstSteps(reports: readonly Report[]): Finding[] {
  const kept = reports.filter((report) => !reports.some((other) => supersedes(other, report)));
  // If firewall rules would make any merge worse, that finding's step replaces every step that leads to them.
  const forbidding = kept.find(forbidsCut);
  return kept
    .map((report) => ({ report, reason: leadsToCut(report) ? (forbidding ?? report) : report }))
    .sort(
      (a, b) =>
        Number(isRaftAtRisk(b.reason)) - Number(isRaftAtRisk(a.reason)) ||
        compareCertainty(a.report, b.report),
    )
    .map(({ report, reason }) => {
      const chosen = chooseStep(reason);
      const mayBeMeant = SEPARATING.includes(chosen.step) && report.checks.includes("lanes");
      const firstStep = mayBeMeant
        ? msg`If these members are meant to share one pool, change nothing. Otherwise: ${chosen.firstStep}`
        : chosen.firstStep;
      return {
        ...report,
        ...chosen,
        firstStep,
        brief: briefOf(report, shortStep(reason, chosen), mayBeMeant),
      };
    });
}

export function chooseStep(situation: Situation): Pick<Finding, "step" | "firstStep"> {
  const row = ROWS[situation.kind];
  const facts = new Map(Object.entries({ ...situation, program: familyOf(situation.program) }));
  const rule = row.when?.find((each) =>
    Object.entries(each).every(([name, value]) => name === "step" || facts.get(name) === value),
  );
  const { step } = rule ?? row;
  const words = FIRST[step];
  return { step, firstStep: typeof words === "function" ? words(situation) : words };
}

/** The first step for a merged Raft, for use in texts other than findings. */
export function stepForMergedRaft(kind: ProductId): Message {
  const facts = { raft: "merged", certainty: "certain", platform: "unknown" } as const;
  return chooseStep({ ...facts, kind: "raft", program: hasRaft(kind) ? kind : "consul" }).firstStep;
}

/** Whether the sides are to be cut apart: at once, or as soon as the merge is confirmed. */
export function leadsToCut(report: Report): boolean {
  return chooseStep({ ...report, certainty: "certain" }).step === "cut";
}

function supersedes(winner: Report, loser: Report): boolean {
  return (ROWS[winner.kind].supersedes ?? []).some(
    ({ kinds, onlyEffects, atLeast = "possible", atMost = "certain" }) =>
      kinds.includes(loser.kind) &&
      (!onlyEffects || (loser.isEffect && !winner.isEffect)) &&
      compareCertainty(winner, { certainty: atLeast }) <= 0 &&
      compareCertainty(loser, { certainty: atMost }) >= 0,
  );
}
