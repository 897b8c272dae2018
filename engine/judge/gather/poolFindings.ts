/**
 * Passes the "findings" of each observed gossip pool (diagnosed faults, such as a lost quorum) on to the cluster's health
 * report, each as a `Reason`: a problem that has no severity yet. `watched.ts` collects them.
 *
 * A cluster can have several pools that list the same member, so a finding is dropped if another pool knows better. For
 * example, the WAN pool may find that a server of ams is down. If the LAN pool of ams is read too, that pool decides.
 * A `PoolFinding` (often called `live`) has the `finding`, the member table of its pool (`view`), and a copy of the finding
 * whose members are indexes into the cluster's combined table (`shown`). `cluster.own` is the pool whose address the user
 * gave, and a view's `reporters` are the agents that we asked for their member lists.
 */
import { PRODUCTS } from "../../base/products.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import { isServer, ownDatacenter, shownDatacenter } from "../../view/members/datacenters.ts";
import { countsServers, isAboutHealth, isMerge } from "../../view/kinds/findingKinds.ts";
import { isByGossip, isIncomplete, isOver, mergedSides, seenForMs } from "../../view/members/poolFacts.ts";
import { hasNature, isProblemKind } from "../../view/kinds/problemKinds.ts";
import { isCompared } from "../../view/report/places.ts";
import { isApiOf } from "../../view/cluster/sameCluster.ts";
import { distinctDatacenters, urlPlaceholder, type Subject } from "../../view/kinds/subject.ts";
import { memberName, shownName, type MemberId, type PoolView } from "../../view/pool/poolView.ts";
import {
  stateAt,
  type MemberRef,
  type PoolFinding,
  type WholeCluster,
} from "../../view/cluster/wholeCluster.ts";
import { isAbout, ofFinding, type Reason } from "../reason.ts";

export function findingsOfPools(cluster: WholeCluster): Reason[] {
  // Drops a merely possible finding that comes from comparing two pools. They may well be meant to be separate.
  const isGuess = (live: PoolFinding): boolean => isCompared(live) && live.finding.certainty === "possible";
  return cluster.findings
    .filter((live) => !isGuess(live) && !hasBetterSource(live, cluster))
    .map((live) => ofPoolFinding(live, cluster));
}

function ofPoolFinding(live: PoolFinding, cluster: WholeCluster): Reason {
  const { view, finding, shown } = live;
  const names = finding.brief?.names ?? finding.members.map((id) => shownName(view, id));
  const listed = shown.members.map((row) => memberName(cluster.view, row));
  // A missing server has no row if the agent has forgotten it.
  const members = countsServers(finding) && names.length > listed.length ? names : listed;
  const subject = finding.subject ?? recordedSubject(live, names);
  const { sides: _sides, ...words } = shown;
  const reason = ofFinding({ ...words, members }, isOver(view, finding));

  // The commands in the advice (`step`) normally get the address that the user typed. If the finding is in another
  // datacenter, that address is the wrong one, so they get a placeholder such as `URL_OF_A_SERVER_IN_ams`.
  const datacenter = ownDatacenter(view);
  const readsOwnRaft = view.info.plane === "lan" || PRODUCTS[view.info.kind].onlyServersGossip;
  const isElsewhere = readsOwnRaft && datacenter !== "" && datacenter !== ownDatacenter(cluster.own);
  const source = urlPlaceholder(datacenter);
  const step = isElsewhere ? reason.step?.map((part) => ({ ...part, source })) : reason.step;
  const allMembersFailed = reason.kind === "datacenterCut" ? whenAllMembersFailed(live, cluster) : undefined;
  return { ...reason, step, subject, names, live, pool: view, allMembersFailed };
}

/**
 * Undefined unless all members of the finding are listed as failed, and none of them answers us. `lately` if we saw one
 * of them fail in the last ten minutes.
 */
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

/** Works out what a finding is about from its members. This is for older recorded sessions, which store no `subject`. */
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

/**
 * Given a finding of the WAN pool that counts the servers of a datacenter, returns that datacenter's LAN pool.
 * Undefined for other findings, and if that pool's list isn't current and complete.
 */
export function homePoolOf(
  { view: wan, finding }: PoolFinding,
  { pools }: WholeCluster,
): PoolView | undefined {
  if (wan.info.plane !== "wan" || !countsServers(finding) || finding.kind === "noLeader") return undefined;

  const isItsOwn = (view: PoolView): boolean =>
    view.info.plane === "lan" && isAbout(finding, ownDatacenter(view));
  return pools.find(({ view, isStale }) => isItsOwn(view) && !isStale && !isIncomplete(view))?.view;
}

/**
 * Whether to drop the finding, because another pool knows its members better. For example, the WAN pool may still count
 * a server as missing that its own datacenter has removed.
 */
function hasBetterSource(found: PoolFinding, cluster: WholeCluster): boolean {
  const { view, finding } = found;
  // The last list of a peer that has stopped answering adds nothing to the lists of the peers that still answer.
  if (view.named !== undefined && !isMerge(finding) && cluster.isOutdated(view)) return true;
  if (!isAboutHealth(finding) || cluster.pools.length === 1) return false;
  if (homePoolOf(found, cluster) !== undefined) return true;
  if (finding.kind === "flapping" && isSeenByGossipToo(found, cluster)) return true;
  if (finding.kind === "quorumLost" && isRefutedByApi(found, cluster)) return true;
  if (finding.members.length === 0) return cluster.isOutdated(view);

  // Drop the finding if each of its members is also in a pool that knows it better, as the LAN pool of ams does for a
  // server of ams. A finding that servers are missing is then always left to that pool. Any other is dropped only if that
  // pool doesn't list the member as alive either.
  return finding.members.every((id) =>
    cluster.betterPlaces({ view, id }).some((other) => countsServers(finding) || stateAt(other) !== "alive"),
  );
}

/** Whether a server that gossip alone has as down answers at its own API, and has a leader. */
function isRefutedByApi({ view, finding }: PoolFinding, cluster: WholeCluster): boolean {
  const apis = cluster.pools.flatMap((pool) =>
    pool.view.info.attach === "api" && !pool.isStale ? pool.view : [],
  );
  const hasLeader = ({ view: api, id }: MemberRef): boolean =>
    apis.includes(api) &&
    isServer(api, id) &&
    (api.raftAnswers ?? []).some(
      ({ member, leader, forwardedTo, isOfSeveral }) =>
        member === memberName(api, id) && Boolean(leader) && forwardedTo === undefined && !isOfSeveral,
    );
  return (
    isByGossip(view) &&
    finding.certainty !== "certain" &&
    finding.members.some((id) => cluster.placesOf(cluster.rowOf({ view, id }) ?? -1).some(hasLeader))
  );
}

/**
 * For a finding from an HTTP API that members keep failing and coming back: whether we also read that pool by gossip, and
 * saw them come back there too. Gossip is then the better source. Only it shows the cause, such as a missing gossip key,
 * and so shows when that is repaired.
 */
function isSeenByGossipToo({ view, shown }: PoolFinding, cluster: WholeCluster): boolean {
  const byGossip = cluster.pools.find(
    (pool) => !pool.isStale && isByGossip(pool.view) && isApiOf(pool.view, view),
  )?.view;
  const sawReturn = (row: MemberId): boolean =>
    cluster
      .placesOf(row)
      .some((place) => place.view === byGossip && Boolean(byGossip.columns.returnedAtMs[place.id]));
  return view.info.attach === "api" && shown.members.length > 0 && shown.members.every(sawReturn);
}
