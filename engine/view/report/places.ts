/**
 * Finds where a report's problems belong on a screen: at which datacenter, pool, member, or row of the report. For
 * example, "Quorum lost in ams" goes on the box of ams in the dashboard's picture, and on the node of ams in the side
 * bar.
 *
 * The place follows from a problem's `subject`: members, a datacenter, a link between two datacenters, the sides of a
 * merge, or Lanekeeper's own source of data. Nothing here ranks problems; each selection keeps the report's order.
 */
import { ownDatacenter } from "../members/datacenters.ts";
import type { Survey } from "../cluster/survey.ts";
import { datacentersIn, whereIs, type Subject } from "../kinds/subject.ts";
import { idsByShownName, type MemberId, type PoolView } from "../pool/poolView.ts";
import type { PoolFinding, WholeCluster } from "../cluster/wholeCluster.ts";
import type { Check } from "../kinds/reportParts.ts";
import { divisionsIn, problemsIn, shareOf, type Problem, type Report } from "./report.ts";

/**
 * The problems to show at a datacenter, whose members `view` lists. First come its own, then the reasons why its list
 * wasn't read, then broken links that hide it, and last what the user has accepted there. Problems without a datacenter
 * are included if the cluster has only one, or if `datacenter` is "".
 */
export function problemsAt(report: Report, datacenter: string, view: PoolView): Problem[] {
  const { clusters, remote } = report.survey;
  const takesUnplaced = datacenter === "" || clusters.length + remote.length <= 1;
  const placed = problemsIn(report, datacenter);
  return [
    ...report.problems.filter((each) => placed.includes(each) || (takesUnplaced && isUnplaced(each.subject))),
    ...unreadAt(report, datacenter, view),
    ...(view.info.plane === "wan" || view.info.isForwarded ? cutsBefore(report, datacenter) : []),
    ...acceptedAt(report, datacenter),
  ];
}

/** The accepted problems of a datacenter, with the tone `known`: they raise no alarm, but it must not look healthy. */
function acceptedAt({ accepted }: Report, datacenter: string): Problem[] {
  return accepted
    .flatMap((each) =>
      each.problems.filter(
        ({ subject }) => each.datacenter === datacenter || datacentersIn(subject).includes(datacenter),
      ),
    )
    .map((problem) => ({ ...problem, tone: "known" }));
}

/**
 * The problems that say why the datacenter's members weren't read. If the LAN pool of ams was found through fra and
 * hasn't answered, that is shown at ams, not at fra.
 */
function unreadAt(report: Report, datacenter: string, view: PoolView): Problem[] {
  const isOfOtherPool = ({ kind, subject }: Problem): boolean =>
    (kind === "awaited" || kind === "unreached") && whereIs(subject).length > 0;
  return [
    ...unreadIn(report, view).filter((each) => !isOfOtherPool(each)),
    ...report.problems.filter((each) => isOfOtherPool(each) && whereIs(each.subject).includes(datacenter)),
  ];
}

/**
 * The broken links that lead to a datacenter, with the tone `doubt`. A broken link isn't the fault of either end, but a
 * datacenter that is seen only across it can't be shown as healthy.
 */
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
      (check === "members" || check === view.info.plane),
  );
}

/**
 * The report's row for a problem. That is `check`, except that trouble with the members, servers or leader of a remote
 * datacenter (one of which only the servers are known) goes into the WAN row.
 */
export function rowFor(check: Check, subject: Subject | undefined, { remote }: Survey): Check {
  const places = subject === undefined ? [] : datacentersIn(subject);
  const isElsewhere = places.length > 0 && places.every((name) => remote.includes(name));
  return isElsewhere && ["members", "servers", "leader"].includes(check) ? "wan" : check;
}

/**
 * The first sign of a merge or a split that concerns the pool `view`. A force-leave checks this, because failed members
 * may then still be running. `datacenter` is that of the members to be removed, if known.
 */
export function divisionAt(report: Report, view: PoolView, datacenter = ""): Problem | undefined {
  const here = [datacenter, ownDatacenter(view)].filter((name) => name !== "");
  return divisionsIn(report).find((problem) => {
    if (view.info.plane === "wan") return true;
    // A cut between datacenters divides only the WAN pool.
    if (problem.explainedBy?.kind === "datacenterCut") return false;

    const places = datacentersIn(problem.subject);
    const isAnywhere = places.length === 0 || here.length === 0;
    return (
      isAnywhere || problem.live?.view.info.id === view.info.id || here.some((name) => places.includes(name))
    );
  });
}

/** The datacenters that a subject involves; for a link, both ends. */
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
  return [...names].flatMap((name) => idsByShownName(view).get(name) ?? []).sort((a, b) => a - b);
}

export type LiveProblem = Problem & { readonly live: PoolFinding };

/** The problems that are findings of a pool that is observed live. */
export function liveAmong(problems: readonly Problem[]): LiveProblem[] {
  return problems.filter((problem): problem is LiveProblem => problem.live !== undefined);
}

/**
 * Whether the finding comes from comparing two observed pools, and so isn't in the view of either. Such a finding has
 * no sides, and no command can look it up by its id.
 */
export function isCompared({ view, finding }: Pick<PoolFinding, "view" | "finding">): boolean {
  return finding.members.length === 0 && !view.findings.some(({ id }) => id === finding.id);
}
