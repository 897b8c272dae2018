/**
 * The observed clusters and the status of each pool, for all views that show them. Refreshed on updates and by a
 * timer, because a silent pool sends none.
 */
import * as vscode from "vscode";
import { areOnePool, byUrgency, isTest, poolStatus, type PoolStatus } from "../../engine/index.ts";
import { Refresh } from "../trees/tree.ts";
import { ClusterFinder, rangesLeftOut, type ObservedCluster } from "./observedClusters.ts";
import { seedText } from "./pool.ts";
import type { PoolSession } from "./poolSession.ts";
import type { Sessions } from "./sessions.ts";
import { WanPools } from "./wanPools.ts";

/** How often ages are renewed, ms. */
const LOOK_MS = 5_000;

export class PoolStatuses implements vscode.Disposable {
  private statuses: readonly PoolStatus[] = [];
  private clusters: readonly ObservedCluster[] = [];
  private readonly finder = new ClusterFinder();
  private readonly wanPools: WanPools;
  private readonly changes = new vscode.EventEmitter<void>();
  /** At most four times a second. */
  readonly onChange = this.changes.event;
  private timer: NodeJS.Timeout | undefined;
  private readonly subscriptions: vscode.Disposable;

  constructor(private readonly sessions: Sessions) {
    this.wanPools = new WanPools(sessions, Date.now);
    const refresh = new Refresh(() => this.renew());
    this.subscriptions = vscode.Disposable.from(
      refresh,
      this.changes,
      sessions.onUpdate(({ update }) => update.kind !== "events" && refresh.soon()),
      sessions.onListChange(() => this.renew()),
    );
  }

  /** The worst first. That of a cluster's main pool is about the whole cluster. */
  list(): readonly PoolStatus[] {
    return this.statuses;
  }

  get(poolId: string): PoolStatus | undefined {
    return this.statuses.find(({ id }) => id === poolId);
  }

  /** The cluster that has this pool, as its main pool or as a part. */
  clusterOf(poolId: string): ObservedCluster | undefined {
    return this.clusters.find(({ main, parts }) => [main, ...parts].some(({ pool }) => pool.id === poolId));
  }

  dispose(): void {
    clearInterval(this.timer);
    this.subscriptions.dispose();
  }

  renew(): void {
    if (!this.sessions.isClosing) this.wanPools.renew();
    const sessions = this.sessions.list();
    this.clusters = this.finder.find(sessions, Date.now());
    this.statuses = this.clusters
      .flatMap((cluster) => [cluster.main, ...cluster.parts].map((each) => this.statusOf(each, cluster)))
      .sort(byUrgency);
    if (sessions.length === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    } else this.timer ??= setInterval(() => this.renew(), LOOK_MS);
    this.changes.fire();
  }

  private statusOf(session: PoolSession, { main, parts, whole }: ObservedCluster): PoolStatus {
    const { pool, view, problem, aheadMs, hasEnded } = session;
    const isMain = session === main;
    const apart = this.clusters.map((cluster) => cluster.main).filter((other) => other !== main);
    const address = seedText(pool);
    const isNamesake = (isMain ? apart : this.sessions.list()).some(
      (other) => other !== session && other.pool.name === pool.name,
    );
    const title = {
      id: pool.id,
      name: isNamesake ? `${pool.name} (${address})` : pool.name,
      address,
      meant: isMain || pool.api === undefined ? session.meant : [...session.meant, ...main.meant],
      sameAs: (isMain ? apart : [])
        .filter((other) => isSamePool(session, other))
        .map((other) => ({ id: other.pool.id, name: other.pool.name, address: seedText(other.pool) })),
      environment: pool.environment ?? ("unknown" as const),
      partOf: isMain ? undefined : main.pool.id,
      leftOut: rangesLeftOut(session, parts),
      wanNote: isMain ? this.wanPools.noteOn(session) : undefined,
    };
    const shown = isMain ? (whole?.view ?? view) : view;
    return poolStatus(title, shown, hasEnded || problem !== undefined, Date.now() + aheadMs);
  }
}

/** Test clusters are skipped, because their pools are known. */
function isSamePool({ pool, view }: PoolSession, other: PoolSession): boolean {
  if (view === undefined || other.view === undefined || isTest(view) || isTest(other.view)) return false;
  return areOnePool({ name: pool.name, view }, { name: other.pool.name, view: other.view });
}
