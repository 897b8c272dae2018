/** Where screens show the problems of a report: at which datacenter, link and member. All keep the report's order. */
import { ownDatacenter } from "../members/datacenters.ts";
import type { Survey } from "../cluster/survey.ts";
import { datacentersIn, whereIs, type Subject } from "../kinds/subject.ts";
import { shownName, type MemberId, type PoolView } from "../pool/poolView.ts";
import type { PoolFinding, WholeCluster } from "../cluster/wholeCluster.ts";
import type { Check } from "../kinds/reportParts.ts";
import { divisionsIn, problemsIn, shareOf, type Problem, type Report } from "./report.ts";

/** The problems of a datacenter, and then what is unread of `view`, the pool that lists its members. */
export function problemsAt(report: Report, datacenter: string, view: PoolView): Problem[] {
  const { clusters, remote } = report.survey;
  const takesUnplaced = datacenter === "" || clusters.length + remote.length <= 1;
  const placed = problemsIn(report, datacenter);
  return [
    ...report.problems.filter((each) => placed.includes(each) || (takesUnplaced && isUnplaced(each.subject))),
    ...unreadAt(report, datacenter, view),
    ...(view.info.poolType === "wan" || view.info.isForwarded ? cutsBefore(report, datacenter) : []),
    ...acceptedAt(report, datacenter),
  ];
}

/** What is accepted is no news, but it doesn't make its datacenter well. */
function acceptedAt({ accepted }: Report, datacenter: string): Problem[] {
  return accepted
    .flatMap((each) =>
      each.problems.filter(
        ({ subject }) => each.datacenter === datacenter || datacentersIn(subject).includes(datacenter),
      ),
    )
    .map((problem) => ({ ...problem, tone: "known" }));
}

/** A LAN pool that hasn't answered belongs to its own datacenter, whichever pool has led to it. */
function unreadAt(report: Report, datacenter: string, view: PoolView): Problem[] {
  const isOfOtherPool = ({ kind, subject }: Problem): boolean =>
    (kind === "awaited" || kind === "unreached") && whereIs(subject).length > 0;
  return [
    ...unreadIn(report, view).filter((each) => !isOfOtherPool(each)),
    ...report.problems.filter((each) => isOfOtherPool(each) && whereIs(each.subject).includes(datacenter)),
  ];
}

/** A link blames neither end. But a datacenter that is known only through that link isn't known to be well. */
function cutsBefore({ problems }: Report, datacenter: string): Problem[] {
  return problems
    .filter(({ subject }) => subject.kind === "link" && subject.between[1] === datacenter)
    .map((problem) => ({ ...problem, tone: "doubt" }));
}

function isUnplaced(subject: Subject): boolean {
  return subject.kind !== "source" && subject.kind !== "link" && datacentersIn(subject).length === 0;
}

/** Why the pool's member list is out of date, or not whole. */
export function unreadIn(report: Report, view: PoolView): Problem[] {
  if (view.info.isForwarded) return [];
  return shareOf(report, view).problems.filter(
    ({ subject, check, status }) =>
      subject.kind === "source" &&
      status === "unchecked" &&
      (check === "members" || check === view.info.poolType),
  );
}

/** Trouble with the servers of a datacenter that this one is only federated with stands in the WAN row. */
export function rowFor(check: Check, subject: Subject | undefined, { remote }: Survey): Check {
  const places = subject === undefined ? [] : datacentersIn(subject);
  const isElsewhere = places.length > 0 && places.every((name) => remote.includes(name));
  return isElsewhere && ["members", "servers", "leader"].includes(check) ? "wan" : check;
}

/** The first sign of a merge or a split that concerns these members of a pool. `datacenter` is theirs, as far as known. */
export function divisionAt(report: Report, view: PoolView, datacenter = ""): Problem | undefined {
  const here = [datacenter, ownDatacenter(view)].filter((name) => name !== "");
  return divisionsIn(report).find((problem) => {
    if (view.info.poolType === "wan") return true;
    // A cut between datacenters divides only the WAN pool.
    if (problem.explainedBy?.kind === "datacenterCut") return false;

    const places = datacentersIn(problem.subject);
    const isAnywhere = places.length === 0 || here.length === 0;
    return (
      isAnywhere || problem.live?.view.info.id === view.info.id || here.some((name) => places.includes(name))
    );
  });
}

/** Its datacenters, or the ends of its link. */
export function placesOf(subject: Subject): readonly string[] {
  return subject.kind === "link" ? subject.between : datacentersIn(subject);
}

/** The members that a problem names, as rows of the cluster's list. */
export function rowsNamedBy(
  { live, finding, subject }: Problem,
  { view }: WholeCluster,
): readonly MemberId[] {
  if (live !== undefined) return live.shown.members;

  const names = new Set(finding?.members ?? (subject.kind === "members" ? subject.names : []));
  const rows: MemberId[] = [];
  for (let row = 0; row < view.count && names.size > 0; row += 1)
    if (names.has(shownName(view, row))) rows.push(row);
  return rows;
}

export type LiveProblem = Problem & { readonly live: PoolFinding };

/** Those that are findings of a watched pool. */
export function liveAmong(problems: readonly Problem[]): LiveProblem[] {
  return problems.filter((problem): problem is LiveProblem => problem.live !== undefined);
}

/** The findings besides the headline's. Those that another explains, or that follow a repair, stay under their checks. */
export function otherFindings({ problems: [, ...rest], notes }: Report): LiveProblem[] {
  const others = rest.filter(({ explainedBy, tone }) => explainedBy === undefined && tone !== "recovering");
  return liveAmong([...others, ...notes]);
}

/** Whether it comes from comparing two observed pools. Then it has no sides, and no command can look it up. */
export function isCompared({ view, finding }: Pick<PoolFinding, "view" | "finding">): boolean {
  return finding.members.length === 0 && !view.findings.some(({ id }) => id === finding.id);
}
