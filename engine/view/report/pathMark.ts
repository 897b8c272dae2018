/** Whether a path that was closed is open again, by what the report says about its ends. Good news needs a current list. */
import { listed, t } from "../../base/message.ts";
import { HERE, type ClosedPath } from "../closedPath.ts";
import { endsOf } from "../pathEnds.ts";
import { isLeftovers } from "../problemKinds.ts";
import { shownDatacenter } from "../datacenters.ts";
import { shownName, stateOf, type MemberId } from "../view.ts";
import type { WholeCluster } from "../wholeCluster.ts";
import { linkMark } from "./linkMarks.ts";
import { placesOf, rowsNamedBy } from "./places.ts";
import type { Problem, Report } from "./report.ts";

export interface PathMark {
  /** `recovering`: it is read as open, but hasn't been for long. */
  readonly state: "closed" | "recovering" | "open" | "unknown";
  readonly text: string;
}

/** `report` is the one that the screens show, so it has what is unread or recovering. */
export function pathMark(path: ClosedPath, whole: WholeCluster, report: Report): PathMark {
  const ends = endsOf(path, whole);
  if (!ends.ok || whole.isOld) return { state: "unknown", text: t`Can't tell whether it has worked` };

  const { near, far } = ends.value;
  const datacenters = [...new Set(near.map((row) => shownDatacenter(whole.view, row)))];
  const isOfDatacenter = path.at.some((name) => datacenters.includes(name));
  const whom = isOfDatacenter ? listed(path.at) : listed(near.map((row) => shownName(whole.view, row)));

  const isToHere = path.to.includes(HERE);
  const problems = [...report.problems, ...(isToHere ? report.notes : [])].filter((problem) =>
    concerns(problem, path, near, datacenters, whole),
  );
  const areAlive = near.every((row) => stateOf(whole.view.columns.state[row]) === "alive");
  const isCrossed = path.traffic !== "wan" || isToHere || areLinksGood(datacenters, far, whole, report);

  const others = path.traffic === "wan" ? t`the other servers reach` : t`the members reach`;
  const who = isToHere ? t`this machine reaches` : others;
  if (!areAlive || problems.some((problem) => !isPassing(problem)))
    return { state: "closed", text: t`Waiting until ${who} ${whom}` };
  if (problems.length > 0)
    return { state: "recovering", text: t`Now ${who} ${whom}. Watching whether that lasts` };
  return isCrossed
    ? { state: "open", text: t`It has worked: ${who} ${whom} again` }
    : { state: "unknown", text: t`Can't tell yet whether ${who} ${whom}` };
}

/** The trouble may go on under another name, such as a failure or flapping, or a source that we have lost. */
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

function isPassing(problem: Problem): boolean {
  return problem.tone === "recovering" || problem.kind === "returned";
}

function areLinksGood(
  datacenters: readonly string[],
  far: readonly MemberId[],
  { view }: WholeCluster,
  report: Report,
): boolean {
  const others = new Set(far.map((row) => shownDatacenter(view, row)));
  return datacenters.every((name) =>
    [...others].every((other) => other === name || linkMark(report, [name, other]).tone === "well"),
  );
}
