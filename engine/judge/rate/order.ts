/** Which problem comes first, and so gets the headline and the step. Nothing else ranks. */
import { MARKS } from "../../base/document.ts";
import { CERTAINTIES } from "../../view/kinds/kindRow.ts";
import { hasNature, isDoubt, isLeftovers, PROBLEMS } from "../../view/kinds/problemKinds.ts";
import { isOrWasMerge, type Problem } from "../../view/report/report.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { homeOf, isAbout, isMergeInDoubt, type Reason } from "../reason.ts";

interface Rated {
  readonly reason: Reason;
  readonly problem: Problem;
}

/** The order among problems of one status. A merge comes first, because it makes the usual repairs harmful. */
const TIERS = [
  "merge",
  "outage",
  "home",
  "newlyGone",
  "elsewhere",
  "wan",
  "clients",
  "longGone",
  "leftovers",
] as const;

export function inOrder(rated: readonly Rated[], survey: Survey): Problem[] {
  const problems = rated.map(({ problem }) => problem);
  const ranked = rated.map(({ reason, problem: plain }, at) => {
    const problem = aheadOfOutageItCauses(plain, at, problems);
    return { problem, tier: TIERS.indexOf(tierOf({ reason, problem }, survey)) };
  });

  return ranked
    .sort(
      (a, b) =>
        rankOfStatus(a.problem) - rankOfStatus(b.problem) ||
        a.tier - b.tier ||
        Number(a.problem.check === "wan") - Number(b.problem.check === "wan") ||
        Number(isEffectInRing(a.problem)) - Number(isEffectInRing(b.problem)) ||
        rankOfKind(a.problem) - rankOfKind(b.problem) ||
        doubtOf(a.problem) - doubtOf(b.problem),
    )
    .map(({ problem }) => problem);
}

/** Its own step would start or forget instances that are only cut off. */
function isEffectInRing({ check, explainedBy }: Problem): boolean {
  return check === "rings" && explainedBy !== undefined;
}

/** A few leftovers come even after what couldn't be read, since that may be how an outage begins. */
function rankOfStatus(problem: Problem): number {
  return isLeftovers(problem) && problem.status !== "error" ? MARKS.length : MARKS.indexOf(problem.status);
}

function tierOf({ reason, problem }: Rated, survey: Survey): (typeof TIERS)[number] {
  const { tone, check, status, subject } = problem;
  if (hasNature(problem, "merge") || isMergeInDoubt(problem)) return "merge";
  if (isLeftovers(problem)) return "leftovers";

  const isAtHome = datacentersIn(subject).length === 0 || isAbout(problem, homeOf(survey));
  if (reason.allMembersFailed !== undefined && !datacentersIn(subject).includes(homeOf(survey)))
    return reason.allMembersFailed === "lately" ? "newlyGone" : "longGone";
  if (tone === "outage") return "outage";

  if (check === "wan") return "wan";
  if (reason.isOfClients === true && status !== "error" && !survey.hasLogs) return "clients";
  return isAtHome || status !== "error" ? "home" : "elsewhere";
}

/**
 * Gives a finding the tone of an outage that follows it in the same place, so that it stays ahead of that outage.
 * Findings come in the order in which to act on them: first correct the servers' address, then look at the quorum.
 */
function aheadOfOutageItCauses(problem: Problem, at: number, all: readonly Problem[]): Problem {
  const places = datacentersIn(problem.subject);
  const isItsOutage = ({ tone, live, subject, kind }: Problem): boolean =>
    tone === "outage" &&
    live?.view === problem.live?.view &&
    subject.kind !== "link" &&
    kind !== "datacenterCut" &&
    (places.length === 0 || datacentersIn(subject).every((name) => places.includes(name)));
  return isSureFinding(problem) && !isEffectInRing(problem) && all.slice(at + 1).some(isItsOutage)
    ? { ...problem, tone: "outage" }
    : problem;
}

function isSureFinding(problem: Problem): boolean {
  return problem.finding !== undefined && !isDoubt(problem) && !isOrWasMerge(problem);
}

/** The ranks of the rows that name none. */
const USUAL_RANKS = { merge: 0, sure: 2, doubt: 9 } as const;

function rankOfKind(problem: Problem): number {
  const { nature, rank = USUAL_RANKS.sure, rankInDoubt = USUAL_RANKS.doubt } = PROBLEMS[problem.kind];
  if (nature === "merge") return USUAL_RANKS.merge;
  return isDoubt(problem) ? rankInDoubt : rank;
}

function doubtOf({ finding }: Problem): number {
  return CERTAINTIES.indexOf(finding?.certainty ?? "certain");
}
