/** The findings of a cluster's pools, where no better source contradicts them. */
import { PRODUCTS } from "../../base/products.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import { ownDatacenter, shownDatacenter } from "../../view/members/datacenters.ts";
import { countsServers, isAboutHealth, isMerge } from "../../view/kinds/findingKinds.ts";
import { isByGossip, isIncomplete, isOver, mergedSides, seenForMs } from "../../view/members/poolFacts.ts";
import { hasNature, isProblemKind } from "../../view/kinds/problemKinds.ts";
import { isCompared } from "../../view/report/places.ts";
import { isApiOf } from "../../view/cluster/sameCluster.ts";
import { distinctDatacenters, urlPlaceholder, type Subject } from "../../view/kinds/subject.ts";
import { memberName, shownName, type MemberId, type PoolView } from "../../view/pool/poolView.ts";
import { stateAt, type PoolFinding, type WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { isAbout, ofFinding, type Reason } from "../reason.ts";

export function findingsOfPools(cluster: WholeCluster): Reason[] {
  // Two pools that only look like halves of one may well be meant to be two.
  const isGuess = (live: PoolFinding): boolean => isCompared(live) && live.finding.certainty === "possible";
  return cluster.findings
    .filter((live) => !isGuess(live) && !hasBetterSource(live, cluster))
    .map((live) => ofPoolFinding(live, cluster));
}

function ofPoolFinding(live: PoolFinding, cluster: WholeCluster): Reason {
  const { view, finding, shown } = live;
  const members = shown.members.map((row) => memberName(cluster.view, row));
  const names = finding.brief?.names ?? finding.members.map((id) => shownName(view, id));
  const subject = finding.subject ?? recordedSubject(live, names);
  const reason = ofFinding({ ...shown, members }, isOver(view, finding));

  // The address that the user typed leads to another datacenter.
  const datacenter = ownDatacenter(view);
  const readsOwnRaft = view.info.poolType === "lan" || PRODUCTS[view.info.kind].onlyServersGossip;
  const isElsewhere = readsOwnRaft && datacenter !== "" && datacenter !== ownDatacenter(cluster.own);
  const source = urlPlaceholder(datacenter);
  const step = isElsewhere ? reason.step?.map((part) => ({ ...part, source })) : reason.step;
  const allMembersFailed = reason.kind === "datacenterCut" ? whenAllMembersFailed(live, cluster) : undefined;
  return { ...reason, step, subject, names, live, pool: view, allMembersFailed };
}

function whenAllMembersFailed(
  { view, finding: { members } }: PoolFinding,
  { pools }: WholeCluster,
): Reason["allMembersFailed"] {
  const isAnyHeard = view.reporters.some(
    ({ member = -1, problem }) => members.includes(member) && problem === undefined,
  );
  if (members.length === 0 || isAnyHeard || members.some((id) => stateAt({ view, id }) !== "failed"))
    return undefined;

  const nowMs = pools[0]?.nowMs ?? view.atMs;
  return members.some((id) => (seenForMs(view, id, nowMs) ?? Infinity) < NEWS_MS) ? "lately" : "earlier";
}

/** An older recording has only the finding's members. */
function recordedSubject({ view, finding }: PoolFinding, names: readonly string[]): Subject {
  const homes = finding.members.map((id) => shownDatacenter(view, id));
  if (isMerge(finding))
    return { kind: "sides", datacenters: distinctDatacenters([...homes, ...mergedSides(view)]) };

  const datacenters = distinctDatacenters(homes);
  return isOfDatacenter(finding.kind)
    ? { kind: "datacenter", name: datacenters[0] ?? "" }
    : { kind: "members", names, datacenters };
}

function isOfDatacenter(kind: string): boolean {
  return kind === "wanUnreachable" || (isProblemKind(kind) && hasNature({ kind }, "outage", "cut"));
}

/** For a WAN pool's count of a datacenter's servers, that datacenter's own pool, if its list is current and whole. */
export function homePoolOf(
  { view: wan, finding }: PoolFinding,
  { pools }: WholeCluster,
): PoolView | undefined {
  if (wan.info.poolType !== "wan" || !countsServers(finding) || finding.kind === "noLeader") return undefined;

  const isItsOwn = (view: PoolView): boolean =>
    view.info.poolType === "lan" && isAbout(finding, ownDatacenter(view));
  return pools.find(({ view, isStale }) => isItsOwn(view) && !isStale && !isIncomplete(view))?.view;
}

/** Whether another pool knows these members better. The WAN pool may still miss a server that its datacenter has removed. */
function hasBetterSource(found: PoolFinding, cluster: WholeCluster): boolean {
  const { view, finding } = found;
  // A peer that has stopped answering knows nothing that the others don't.
  if (view.named !== undefined && !isMerge(finding) && cluster.isOutdated(view)) return true;
  if (!isAboutHealth(finding) || cluster.pools.length === 1) return false;
  if (homePoolOf(found, cluster) !== undefined) return true;
  if (finding.kind === "flapping" && hasGuestSeenIt(found, cluster)) return true;
  if (finding.members.length === 0) return cluster.isOutdated(view);

  return finding.members.every((id) =>
    cluster.betterPlaces({ view, id }).some((other) => countsServers(finding) || stateAt(other) !== "alive"),
  );
}

/**
 * Whether a guest saw the same members come back as this API did. Only the guest learns why, such as a missing key, and
 * so when that was repaired.
 */
function hasGuestSeenIt({ view, shown }: PoolFinding, cluster: WholeCluster): boolean {
  const guest = cluster.pools.find(
    (pool) => !pool.isStale && isByGossip(pool.view) && isApiOf(pool.view, view),
  )?.view;
  const sawReturn = (row: MemberId): boolean =>
    cluster
      .placesOf(row)
      .some((place) => place.view === guest && Boolean(guest.columns.returnedAtMs[place.id]));
  return view.info.attach === "api" && shown.members.length > 0 && shown.members.every(sawReturn);
}
