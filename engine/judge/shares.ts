/**
 * Picks the problems (`Reason`) of a cluster that concern one of its gossip pools: that pool's "share". `makeReport` makes a
 * separate health report of each share, because JSON and the metrics have an answer for each pool.
 *
 * For example, "web-7 has failed" in fra concerns only the LAN pool of fra. A failed server of fra concerns the WAN pool
 * too.
 *
 * A `view` is a pool's member table, and `cluster.own` is the pool whose address the user gave. `surveyPool` summarizes what
 * was read of a pool. A "merge" is two pools that have become one by accident.
 */
import { isMerge } from "../view/kinds/findingKinds.ts";
import { isKind, isPeering } from "../view/kinds/problemKinds.ts";
import { isApiOf } from "../view/cluster/sameCluster.ts";
import { allIds, shownName, type PoolView } from "../view/pool/poolView.ts";
import type { ClusterPool, WholeCluster } from "../view/cluster/wholeCluster.ts";
import { isOrWasMerge } from "../view/report/report.ts";
import { isPoolOf } from "../view/separation/knownMerge.ts";
import { silence } from "./gather/poolGaps.ts";
import { isAbout, type Gathered, type Reason } from "./reason.ts";
import { isSilent, surveyPool } from "./gather/surveyPools.ts";

/** A pool that doesn't answer gets only that fact, and any merge. */
export function shareFor(pool: ClusterPool, reasons: readonly Reason[], cluster: WholeCluster): Gathered {
  const own = reasons.filter((reason) => concerns(reason, pool.view, cluster));
  return {
    reasons: isSilent(pool) ? [silence(pool), ...own.filter(isOrWasMerge)] : own,
    survey: surveyPool(pool.view),
  };
}

function concerns(reason: Reason, view: PoolView, cluster: WholeCluster): boolean {
  const { kind, finding, merge, subject, pool, names = [] } = reason;
  // Gossip and an API may both show the pool of a remembered merge, while neither has a finding any more.
  if (pool === view || (merge !== undefined && isPoolOf(merge, view))) return true;
  if (finding !== undefined && isMerge(finding))
    return cluster.findings.some((each) => each.view === view && isMerge(each.finding));
  // The problem is that we can't read an address (a "source"). If it has no `pool`, show it for the user's own pool and
  // that pool's API. If the API of fra has stopped answering, also show that for the gossip pool of fra.
  if (subject === undefined || subject.kind === "source") {
    if (pool === undefined) return view === cluster.own || isApiOf(cluster.own, view);
    return kind === "unheard" && isApiOf(view, pool);
  }

  const isWan = view.info.plane === "wan";
  if (isKind(reason, "offWan", "wanUnreachable", "datacenterCut")) return isWan;
  if (isPeering(reason)) return surveyPool(view).servers.some(({ peerings }) => peerings !== undefined);

  // A datacenter without a leader, or with a failed request, concerns the pool whose API has said so. A LAN pool also
  // gets every reason about its own datacenter.
  const { clusters, servers } = surveyPool(view);
  const troubled = servers
    .filter(({ leader, failure }) => leader === "" || failure !== undefined)
    .map(({ cluster }) => cluster);
  if (subject.kind === "datacenter" && troubled.includes(subject.name)) return true;
  if (!isWan) return clusters.length === 0 || clusters.some((name) => isAbout(reason, name));

  // The WAN pool gets the reasons that name one of its members, which are the servers of all datacenters.
  const named = new Set(names);
  const rows = allIds(view).flatMap((id) => cluster.rowOf({ view, id }) ?? []);
  return rows.some((row) => named.has(shownName(cluster.view, row)));
}
