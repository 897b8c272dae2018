/** Where screens show the problems of a report: at which datacenter, link and member. All keep the report's order. */
import { datacentersIn, type Subject } from "../subject.ts";
import { shownName, type MemberId, type PoolView } from "../view.ts";
import type { PoolFinding, WholeCluster } from "../wholeCluster.ts";
import type { ProblemKind } from "./parts.ts";
import { problemsIn, shareOf, type Problem, type Report } from "./report.ts";

/** The problems of a datacenter, and then what is unread of `view`, the pool that lists its members. */
export function problemsAt(report: Report, datacenter: string, view: PoolView): Problem[] {
  const { clusters, remote } = report.seen;
  const takesUnplaced = datacenter === "" || clusters.length + remote.length <= 1;
  const placed = problemsIn(report, datacenter);
  return [
    ...report.problems.filter((each) => placed.includes(each) || (takesUnplaced && isUnplaced(each.subject))),
    ...unreadIn(report, view),
    ...(view.info.poolType === "wan" ? cutsBefore(report, datacenter) : []),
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
  return shareOf(report, view).problems.filter(
    ({ subject, check, status }) =>
      subject.kind === "source" &&
      status === "unchecked" &&
      (check === "members" || check === view.info.poolType),
  );
}

/** The problems of the WAN row, and those about the pool `wan`. An outage within a datacenter isn't one of its links. */
export function problemsOfWan(report: Report, wan: PoolView, { pools }: WholeCluster): readonly Problem[] {
  if (pools.length === 1) return report.problems;

  const shared = report.shares.get(wan.info.id)?.problems.map(({ subject }) => subject) ?? [];
  return report.problems.filter(({ check, subject, tone }) => {
    if (check === "wan" || subject.kind === "link") return true;
    return shared.includes(subject) && !(subject.kind === "datacenter" && tone === "outage");
  });
}

/** The findings about a datacenter that concern all its links. */
const ON_LINKS = ["wanUnreachable", "forwardingFails", "packetLoss"];

/** Whether the problem lies between two datacenters, rather than within one of them. */
export function isOnLink({ subject, finding, check }: Problem, ends: readonly [string, string]): boolean {
  if (subject.kind === "datacenter")
    return ON_LINKS.includes(finding?.kind ?? "") && ends.includes(subject.name);
  return (
    subject.kind !== "members" && check !== "merges" && ends.every((end) => placesOf(subject).includes(end))
  );
}

/** Its datacenters, or the ends of its link. */
export function placesOf(subject: Subject): readonly string[] {
  return subject.kind === "link" ? subject.between : datacentersIn(subject);
}

/** The members that a problem names, as rows of the cluster's list. */
export function rowsNamedBy({ live, subject }: Problem, { view }: WholeCluster): readonly MemberId[] {
  if (live !== undefined) return live.shown.members;
  if (subject.kind !== "members") return [];

  const names = new Set(subject.names);
  return [...Array(view.count).keys()].filter((row) => names.has(shownName(view, row)));
}

/** A member's state shows these, while they last. */
const STATES: readonly ProblemKind[] = ["failed", "suspect", "unsteady", "serverCrashed", "serverLeft"];

/** The rows that get a warning mark, each with the first problem that names it. */
export function marksOf(problems: readonly Problem[], whole: WholeCluster): Map<MemberId, Problem> {
  const marking = problems.filter(({ kind }) => !STATES.includes(kind)).reverse();
  return new Map(marking.flatMap((each) => rowsNamedBy(each, whole).map((row) => [row, each] as const)));
}

export type LiveProblem = Problem & { readonly live: PoolFinding };

/** Those that are findings of a watched pool. */
export function liveAmong(problems: readonly Problem[]): LiveProblem[] {
  return problems.filter((problem): problem is LiveProblem => problem.live !== undefined);
}

/** The findings besides the headline's. Those that another explains stay under their checks. */
export function otherFindings({ problems: [, ...rest], notes }: Report): LiveProblem[] {
  return liveAmong([...rest.filter(({ explainedBy }) => explainedBy === undefined), ...notes]);
}

/** Whether it comes from comparing two observed pools. Then it has no sides, and no command can look it up. */
export function isCompared({ view, finding }: Pick<PoolFinding, "view" | "finding">): boolean {
  return finding.members.length === 0 && !view.findings.some(({ id }) => id === finding.id);
}
