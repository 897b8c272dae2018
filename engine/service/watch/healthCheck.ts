/**
 * “Check Pool Health” of a watched cluster, in VS Code and in a browser: which of its pools are pinged, what the pings take
 * over from the watch, and the result for a page. The host runs `pingPool`, in its own thread or in a worker.
 */
import { t } from "../../base/message.ts";
import { byTone } from "../../incidents/poolStatus.ts";
import { missingRanges } from "../../observe/client/connection/ranges.ts";
import { givenId, type PoolAddress, type Session } from "../../observe/cluster/session.ts";
import type { MonitoredCluster } from "../../observe/monitor/monitor.ts";
import { isAnswering } from "../../view/members/poolFacts.ts";
import { allIds, memberRow, type MemberRow } from "../../view/pool/poolView.ts";
import type { EarlierPings } from "../../view/report/inputs.ts";
import { hasMerge, hasProblem, shareOf } from "../../view/report/report.ts";
import type { PageBlock, PingResult } from "../../view/requests/checkResult.ts";
import type { WatchedFacts } from "../../view/requests/poolProtocol.ts";
import { listed } from "../../view/text/formatting.ts";

type Cluster = MonitoredCluster<Session>;

export interface HealthCheckPlan<Pool> {
  /** Each has the address of a member that answers now. */
  readonly pools: readonly Pool[];
  /** The names of the cluster's other gossip pools. */
  readonly skipped: readonly string[];
}

export interface HealthCheckResult {
  readonly pings: EarlierPings;
  readonly blocks: PageBlock[];
}

/**
 * If the user has `chosen` a further pool of the cluster, such as another datacenter, only that is pinged. Otherwise it
 * is the first of `all` with a gossip address, and each other one that answers within the allowed IP ranges.
 */
export function planHealthCheck<Pool extends PoolAddress>(
  all: readonly Pool[],
  chosen: Pool,
  cluster: Cluster | undefined,
): HealthCheckPlan<Pool> {
  const gossip = all.filter(({ api }) => api === undefined);
  const isFurther =
    cluster !== undefined && chosen.id !== givenId(cluster.main.pool.id) && gossip.includes(chosen, 1);
  const wanted = isFurther
    ? [chosen]
    : gossip.filter((pool, at) => at === 0 || isInRange(sessionOf(pool, cluster)));
  return {
    pools: wanted.map((pool) => atAnsweringMember(pool, sessionOf(pool, cluster))),
    skipped: gossip.filter((pool) => !wanted.includes(pool)).map(({ name }) => name),
  };
}

/** Pings one pool after the other, so that the limit on requests holds for the cluster. Undefined if `ping` was canceled. */
export async function runHealthCheck<Pool extends PoolAddress>(
  { pools, skipped }: HealthCheckPlan<Pool>,
  cluster: () => Cluster | undefined,
  ping: (pool: Pool, known: WatchedFacts) => PromiseLike<PingResult | undefined>,
): Promise<HealthCheckResult | undefined> {
  const results: (PingResult & { readonly name: string })[] = [];
  for (const pool of pools) {
    const result = await ping(pool, factsOf(pool, cluster()));
    if (result === undefined) return undefined;
    results.push({ ...result, name: pool.name });
  }

  const atMs = Math.max(...results.map((result) => result.atMs));
  const unchecked: PageBlock[] = [{ kind: "paragraph", texts: [t`Not checked: ${listed(skipped)}.`] }];
  return {
    pings: { atMs, pools: results.map(({ name, examined }) => ({ ...examined, name })), skipped },
    blocks: [
      ...(skipped.length > 0 ? unchecked : []),
      ...results
        .toSorted(byTone)
        .flatMap(({ name, blocks }): PageBlock[] => [{ kind: "title", texts: [name] }, ...blocks]),
    ],
  };
}

/** The members whose addresses are known, including failed ones that gossip has forgotten. */
export function membersWithAddress(session: Session | undefined): MemberRow[] {
  const view = session?.view;
  return view === undefined
    ? []
    : allIds(view)
        .map((id) => memberRow(view, id))
        .filter(({ ip }) => ip !== "");
}

function factsOf(pool: PoolAddress, cluster: Cluster | undefined): WatchedFacts {
  const session = sessionOf(pool, cluster);
  return {
    lastSeen: new Map(membersWithAddress(session).map(({ name, ip, port }) => [name, { ip, port }])),
    isOnePool: cluster !== undefined && isMeantAsOnePool(session, cluster),
    background: cluster?.readings.background,
    watched: session?.view,
  };
}

function sessionOf({ id }: PoolAddress, cluster: Cluster | undefined): Session | undefined {
  return cluster && [cluster.main, ...cluster.parts].find(({ pool }) => pool.id === id);
}

/** Whether the pool answers, and all its members may be pinged. */
function isInRange(session: Session | undefined): boolean {
  if (session?.view === undefined || (session.role === "guest" && !isAnswering(session.view))) return false;
  const ips = membersWithAddress(session).map(({ ip }) => ip);
  return session.role === "followed" || missingRanges(ips, session.pool.confirmedCidrs).length === 0;
}

/** The address that was typed may be down, while other members answer. */
function atAnsweringMember<Pool extends PoolAddress>(pool: Pool, session: Session | undefined): Pool {
  if (session?.role !== "guest") return pool;
  const answering = session.view?.reporters.find(({ problem }) => problem === undefined)?.address;
  const member = membersWithAddress(session).find(({ address }) => address === answering);
  return member === undefined ? pool : { ...pool, host: member.ip, port: member.port };
}

/** Whether the user has said that the pool's groups belong together, and no merge or question remains. */
function isMeantAsOnePool(session: Session | undefined, { whole, report }: Cluster): boolean {
  const pool = whole?.pools.find(({ view }) => view.info.id === session?.view?.info.id);
  if (pool === undefined) return false;
  const share = shareOf(report, pool.view);
  return pool.meant.length > 0 && !hasMerge(share) && !hasProblem(share, "question");
}
