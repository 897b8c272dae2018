/**
 * Sorts the problems of a health report, the most urgent first. The first one gets the headline and the advice.
 * `severity.ts` calls this, and no output ranks problems by itself.
 * The status decides first (error, warning, unchecked), then the tier (`TIERS`), and then mainly the rank of the kind in
 * `view/kinds/problemKinds.ts`. For example, among errors, a dead server in the user's own datacenter comes before another
 * datacenter that has long been gone.
 *
 * A problem's `check` is the report's status line that it belongs to, such as "wan". Its `tone` is its colour on screen. It
 * has a `finding` if it was diagnosed, with a certainty. `reason` is the same problem before it was rated.
 */
import { MARKS } from "../../base/document.ts";
import { CERTAINTIES } from "../../view/kinds/kindRow.ts";
import { hasNature, isDoubt, isLeftovers, PROBLEMS } from "../../view/kinds/problemKinds.ts";
import { isOrWasMerge, isWordOfCutOffAgent, type Problem } from "../../view/report/report.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { roleOf } from "../../view/members/role.ts";
import { homeOf, isAbout, isMergeInDoubt, type Reason } from "../reason.ts";

interface Rated {
  readonly reason: Reason;
  readonly problem: Problem;
}

/**
 * The order among problems of one status. Home is the datacenter whose address the user gave.
 * - `merge`: two pools have or may have become one. It comes first, because it makes the usual repairs harmful.
 * - `outage`: something has stopped serving, as after a lost quorum.
 * - `home`: whatever fits no other tier, which is mostly trouble at home.
 * - `newlyGone`: all servers of another datacenter have failed, and we saw one fail in the last ten minutes.
 * - `elsewhere`: an error in another datacenter.
 * - `wan`: a problem in the WAN row.
 * - `failedClients`: clients that have just failed, if that is no error.
 * - `unsteady`: servers that run, but are or were suspected, or have just come back.
 * - `clients`: any other state of clients only, if that is no error.
 * - `thisMachine`: members don't answer us, which may be this machine's fault.
 * - `longGone`: all servers of another datacenter failed earlier.
 * - `oneClient`: an error of a single client, which never costs as much as a datacenter.
 * - `leftovers`: clients that failed long ago, or at an unknown time.
 */
const TIERS = [
  "merge",
  "outage",
  "home",
  "newlyGone",
  "elsewhere",
  "wan",
  "failedClients",
  "unsteady",
  "clients",
  "thisMachine",
  "longGone",
  "oneClient",
  "leftovers",
] as const;

export function inOrder(rated: readonly Rated[], survey: Survey): Problem[] {
  const problems = rated.map(({ problem }) => problem);
  const ranked = rated.map(({ reason, problem: plain }, at) => {
    const problem = aheadOfOutageItCauses(plain, at, problems);
    return { problem, tier: TIERS.indexOf(tierOf({ reason, problem }, problems, survey)) };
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

/**
 * Whether a problem in a hash ring (of Loki or the like) is caused by another problem, such as a split. It must come after
 * its cause, because its advice is to start or remove instances that are in fact running, and only cut off.
 */
function isEffectInRing({ check, explainedBy }: Problem): boolean {
  return check === "rings" && explainedBy !== undefined;
}

/**
 * Clients that failed long ago come last unless they are an error, even after what couldn't be read: an address that doesn't
 * answer may be the start of an outage.
 */
function rankOfStatus(problem: Problem): number {
  return isLeftovers(problem) && problem.status !== "error" ? MARKS.length : MARKS.indexOf(problem.status);
}

function tierOf({ reason, problem }: Rated, all: readonly Problem[], survey: Survey): (typeof TIERS)[number] {
  const { kind, tone, check, status, subject } = problem;
  if (hasNature(problem, "merge") || isMergeInDoubt(problem)) return "merge";
  if (isLeftovers(problem)) return "leftovers";
  if (isWordOfCutOffAgent(problem)) return "wan";

  const isAtHome = datacentersIn(subject).length === 0 || isAbout(problem, homeOf(survey));
  if (reason.allMembersFailed !== undefined && !datacentersIn(subject).includes(homeOf(survey)))
    return reason.allMembersFailed === "lately" ? "newlyGone" : "longGone";
  if (tone === "outage") return "outage";

  if (status === "error" && isOfOneClient(problem)) return "oneClient";
  if (status === "error" && check !== "wan") return isAtHome ? "home" : "elsewhere";
  if (status === "error") return "wan";

  const isOfClients = reason.isOfClients === true && check !== "wan" && !survey.hasLogs;
  if (isOfClients) return kind === "failed" ? "failedClients" : "clients";
  if (isUnsteady(problem, all) || kind === "returned") return "unsteady";
  if (kind === "thisMachine") return "thisMachine";
  return check === "wan" ? "wan" : "home";
}

function isOfOneClient({ live, subject }: Problem): boolean {
  const [id, another] = live?.finding.members ?? [];
  const isOfMember = subject.kind === "members" && id !== undefined && another === undefined;
  return live !== undefined && isOfMember && roleOf(live.view, id) === "client";
}

/**
 * Whether the problem is only that members suspect each other. One suspected server may have crashed. But while several are
 * suspected, or others have just refuted a suspicion, the accuser may be the one at fault.
 */
export function isUnsteady({ kind, names, check }: Problem, all: readonly Problem[]): boolean {
  if (kind !== "suspect") return kind === "unsteady" || kind === "offWan";
  return names.length > 1 || all.some((each) => each.kind === "unsteady" && each.check === check);
}

/**
 * Keeps a cause ahead of its outage. Say the diagnosis lists "the servers' address is wrong", and then "quorum lost". That
 * is the order in which to act, but sorting would put the outage first. So a diagnosed problem gets the tone `outage` too,
 * if an outage in the same datacenter follows it in `all`.
 */
function aheadOfOutageItCauses(problem: Problem, at: number, all: readonly Problem[]): Problem {
  const places = datacentersIn(problem.subject);
  const isItsOutage = ({ tone, live, subject, kind }: Problem): boolean =>
    tone === "outage" &&
    live?.view === problem.live?.view &&
    subject.kind !== "link" &&
    kind !== "datacenterCut" &&
    kind !== "forwardingFails" &&
    (places.length === 0 || datacentersIn(subject).every((name) => places.includes(name)));
  return isSureFinding(problem) && !isEffectInRing(problem) && all.slice(at + 1).some(isItsOutage)
    ? { ...problem, tone: "outage" }
    : problem;
}

function isSureFinding(problem: Problem): boolean {
  return problem.finding !== undefined && !isDoubt(problem) && !isOrWasMerge(problem);
}

/** The rank of a merge, and the defaults for kinds that have no `rank` or `rankInDoubt`. A lower rank comes first. */
const USUAL_RANKS = { merge: 0, sure: 2, doubt: 9 } as const;

function rankOfKind(problem: Problem): number {
  const { nature, rank = USUAL_RANKS.sure, rankInDoubt = USUAL_RANKS.doubt } = PROBLEMS[problem.kind];
  if (nature === "merge") return USUAL_RANKS.merge;
  return isDoubt(problem) ? rankInDoubt : rank;
}

function doubtOf({ finding }: Problem): number {
  return CERTAINTIES.indexOf(finding?.certainty ?? "certain");
}
