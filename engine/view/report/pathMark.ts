/**
 * Tells the user whether opening a firewall port has worked. The dashboard shows the result above the rules that open a
 * `ClosedPath`, which is traffic that a firewall seemed to block. For UDP gossip to web-2, the text goes from "Waiting
 * until the members reach web-2" to "It has worked: the members' pings reach web-2".
 *
 * A report without problems isn't enough for the good news. Something must have answered on that very path
 * (`pathAnswers.ts`); otherwise the mark says what was seen instead. The "near" end of a path is its `at`, here web-2.
 */
import { listed, t } from "../../base/message.ts";
import { HERE, type ClosedPath } from "../kinds/closedPath.ts";
import { endsOf } from "../cluster/pathEnds.ts";
import { isLeftovers } from "../kinds/problemKinds.ts";
import { shownDatacenter } from "../members/datacenters.ts";
import { shownName, stateOf, type MemberId } from "../pool/poolView.ts";
import type { WholeCluster } from "../cluster/wholeCluster.ts";
import { answerOn, type WhileClosed } from "./pathAnswers.ts";
import { placesOf, rowsNamedBy } from "./places.ts";
import type { Problem, Report } from "./report.ts";

export interface PathMark {
  /** `recovering`: the traffic passes again, but hasn't for long. */
  readonly state: "closed" | "recovering" | "open" | "unknown";
  readonly text: string;
}

/** `report` must come from `incidents/shownReport.ts`, which adds the problems that are recovering or can't be checked. */
export function pathMark(
  path: ClosedPath,
  whole: WholeCluster,
  report: Report,
  before: WhileClosed,
): PathMark {
  const ends = endsOf(path, whole);
  if (!ends.ok || whole.isOld) return { state: "unknown", text: t`Can't tell whether it has worked` };

  const { near } = ends.value;
  const datacenters = [...new Set(near.map((row) => shownDatacenter(whole.view, row)))];
  const isOfDatacenter = path.at.some((name) => datacenters.includes(name));
  const whom = isOfDatacenter ? listed(path.at) : listed(near.map((row) => shownName(whole.view, row)));

  const isToHere = path.to.includes(HERE);
  const problems = [...report.problems, ...(isToHere ? report.notes : [])].filter((problem) =>
    concerns(problem, path, near, datacenters, whole),
  );
  const areAlive = near.every((row) => stateOf(whole.view.columns.state[row]) === "alive");

  const others = path.traffic === "wan" ? t`the other servers reach` : t`the members reach`;
  const who = isToHere ? t`this machine reaches` : others;
  if (!areAlive || problems.some((problem) => !isPassing(problem)))
    return { state: "closed", text: t`Waiting until ${who} ${whom}` };

  const { seen, untested } = answerOn({ ...ends.value, path, whom, whole, report, before });
  if (untested !== undefined) return { state: "unknown", text: t`Seen so far: ${seen}. ${untested}` };
  return problems.length > 0
    ? { state: "recovering", text: t`Now ${seen}. Watching whether that lasts` }
    : { state: "open", text: t`It has worked: ${seen}` };
}

/**
 * Whether a problem may mean that the path is still closed. Any problem at the near end counts, since a blocked port
 * can also show as a failed or flapping member. So does a source that Lanekeeper can no longer read.
 */
function concerns(
  problem: Problem,
  { at }: ClosedPath,
  near: readonly MemberId[],
  datacenters: readonly string[],
  whole: WholeCluster,
): boolean {
  const { subject, closed, status } = problem;
  if (isLeftovers(problem) || problem.tone === "known") return false;
  if (closed?.at.some((name) => at.includes(name)) === true) return true;
  if (subject.kind === "members") return rowsNamedBy(problem, whole).some((row) => near.includes(row));
  if (subject.kind === "source") return status === "unchecked";
  return placesOf(subject).some((name) => datacenters.includes(name));
}

/** Whether the problem is only the aftermath of a trouble that has ended. */
function isPassing(problem: Problem): boolean {
  return problem.tone === "recovering" || problem.kind === "returned";
}
