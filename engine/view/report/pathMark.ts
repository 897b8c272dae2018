/** Whether a path that was closed is open again, by what the report says about its ends. Good news needs a source that would show the trouble. */
import { listed, t } from "../../base/message.ts";
import { HERE, type ClosedPath } from "../kinds/closedPath.ts";
import { endsOf, type Ends } from "../cluster/pathEnds.ts";
import { isByGossip } from "../members/poolFacts.ts";
import { isLeftovers } from "../kinds/problemKinds.ts";
import { isServer, shownDatacenter } from "../members/datacenters.ts";
import { leadershipOf } from "../cluster/survey.ts";
import { areFollowersKnown } from "../pool/raft.ts";
import { shownName, stateOf, type MemberId } from "../pool/poolView.ts";
import type { WholeCluster } from "../cluster/wholeCluster.ts";
import { linkMark } from "./linkMarks.ts";
import { placesOf, rowsNamedBy } from "./places.ts";
import { isOnlyMissedHere, type Problem, type Report } from "./report.ts";

export interface PathMark {
  /** `recovering`: it is read as open, but hasn't been for long. */
  readonly state: "closed" | "recovering" | "open" | "unknown";
  readonly text: string;
}

/** `report` is the one that the screens show, so it has what is unread or recovering. */
export function pathMark(path: ClosedPath, whole: WholeCluster, report: Report): PathMark {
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
  if (problems.length > 0)
    return { state: "recovering", text: t`Now ${who} ${whom}. Watching whether that lasts` };
  return isWatched(path, ends.value, whole, report)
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

/**
 * Whether a quiet report means anything for this traffic. A member stays alive without UDP or RPC, so a list isn't enough.
 * Our pings don't test TCP or the way between two members. They only show that a guest is watching the member.
 */
function isWatched(path: ClosedPath, ends: Ends, whole: WholeCluster, report: Report): boolean {
  const { traffic, to } = path;
  const arePinged = ends.near.every((row) => hasAnsweredOurPing(row, whole));

  if (to.includes(HERE) || traffic === "tcp") return arePinged;
  if (traffic === "wan") return areLinksGood(ends, whole, report);
  if (traffic === "rpc") return ends.near.every((row) => reachesLeader(row, whole, report));
  if (traffic === "gossip" && to.length === 0) return true;
  return arePinged || arePingedByMembers(path, report);
}

function hasAnsweredOurPing(row: MemberId, whole: WholeCluster): boolean {
  return whole
    .placesOf(row)
    .some(
      ({ view, id }) =>
        isByGossip(view) && !whole.isOutdated(view) && Number.isFinite(view.columns.rttMs[id]),
    );
}

function arePingedByMembers({ at }: ClosedPath, { notes }: Report): boolean {
  const reached = notes.filter(isOnlyMissedHere).flatMap(({ closed }) => closed?.at ?? []);
  return at.length > 0 && at.every((name) => reached.includes(name));
}

function reachesLeader(row: MemberId, { view }: WholeCluster, { survey }: Report): boolean {
  const servers = leadershipOf(shownDatacenter(view, row), survey);
  return isServer(view, row) ? areFollowersKnown(servers) : servers.proof === "reached";
}

function areLinksGood({ near, far }: Ends, { view }: WholeCluster, report: Report): boolean {
  const datacentersOf = (rows: readonly MemberId[]): string[] => [
    ...new Set(rows.map((row) => shownDatacenter(view, row))),
  ];
  return datacentersOf(near).every((name) =>
    datacentersOf(far).every((other) => other === name || linkMark(report, [name, other]).tone === "well"),
  );
}
