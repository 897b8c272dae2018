/**
 * Tells the user whether opening a firewall port has worked. The dashboard shows the result above the rules that open a
 * `ClosedPath`, which is traffic that a firewall seemed to block. For UDP gossip to web-2, the text goes from "Waiting
 * until the members reach web-2" to "It has worked: the members reach web-2 again".
 *
 * A report without problems isn't enough for the good news. Lanekeeper must also be reading something that would show
 * the trouble if it were still there. The "near" end of a path is its `at`, here web-2.
 */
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
  /** `recovering`: the traffic passes again, but hasn't for long. */
  readonly state: "closed" | "recovering" | "open" | "unknown";
  readonly text: string;
}

/** `report` must come from `incidents/shownReport.ts`, which adds the problems that are recovering or can't be checked. */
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

/**
 * Whether Lanekeeper would notice if this traffic were still blocked. A member stays alive without UDP or RPC, so a
 * member list isn't enough. Our own pings test neither TCP nor the route between two members; an answer only shows that
 * Lanekeeper is watching the member on its gossip port.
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

/**
 * Whether the report notes, for each member at the near end, that the other members reach it although this machine
 * doesn't.
 */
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
