/**
 * The observed clusters and the status of each pool, for all views that show them. Refreshed on updates and by a
 * timer, because a silent pool sends none.
 */
import * as vscode from "vscode";
import { parseCondition } from "../../engine/view/report/background.ts";
import type { IncidentEvent } from "../../engine/incidents/incident.ts";
import { shownReport } from "../../engine/incidents/shownReport.ts";
import { msg, t } from "../../webview/l10n.ts";
import {
  byToneAndName,
  ClusterWatch,
  isApiOf,
  isNamed,
  namedId,
  poolStatus,
  namedIn,
  testClusterOf,
  type ObservedCluster as ClusterOf,
  type PoolStatus,
  type SessionHost,
} from "../../engine/index.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { federationName } from "../../engine/view/cluster/clusterDatacenters.ts";
import { CLI } from "../../engine/view/text/commandWords.ts";
import type { EarlierPings } from "../../engine/view/report/inputs.ts";
import type { Report } from "../../engine/view/report/report.ts";
import { Refresh } from "../trees/tree.ts";
import { seedText } from "./pool.ts";
import type { PoolSession } from "./poolSession.ts";
import type { Sessions } from "./sessions.ts";
import type { Stories } from "./stories.ts";
import { withRunbooks, type RunbookMerge } from "../../engine/incidents/merges.ts";

export interface JudgedCluster extends ClusterOf<PoolSession> {
  readonly report: Report;
}

interface ClusterEvent {
  readonly cluster: JudgedCluster;
  readonly event: IncidentEvent;
}

/** What the reports need of the runbooks. */
interface RunbookSource {
  readonly onChange: vscode.Event<void>;
  /** The APIs that runbooks read. */
  raftSessions(): readonly PoolSession[];
  /** The newest first. */
  list(): readonly { readonly poolId: string; readonly merge: RunbookMerge | undefined }[];
}

/** How often ages are renewed, ms. */
const LOOK_MS = 5_000;

export class PoolStatuses implements vscode.Disposable {
  private statuses: readonly PoolStatus[] = [];
  clusters: readonly JudgedCluster[] = [];
  /** By the id of the cluster's main pool. */
  private readonly pings = new Map<string, EarlierPings>();
  private readonly watch: ClusterWatch<PoolSession>;
  private readonly changes = new vscode.EventEmitter<void>();
  /** At most four times a second. */
  readonly onChange = this.changes.event;
  private readonly incidents = new vscode.EventEmitter<ClusterEvent>();
  readonly onIncident = this.incidents.event;
  private timer: NodeJS.Timeout | undefined;
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly sessions: Sessions,
    private readonly stories: Stories,
    runbooks: RunbookSource,
  ) {
    this.watch = new ClusterWatch(hostOf(sessions, stories, runbooks), Date.now, sessions.known);
    const refresh = new Refresh(() => this.renew());
    this.subscriptions = vscode.Disposable.from(
      refresh,
      this.changes,
      this.incidents,
      sessions.onUpdate(() => refresh.soon()),
      runbooks.onChange(() => refresh.soon()),
      sessions.onListChange(() => this.renew()),
    );
  }

  /** The worst first. Each has the problems and the counts of its whole cluster. */
  list(): readonly PoolStatus[] {
    return this.statuses;
  }

  get(poolId: string): PoolStatus | undefined {
    return this.statuses.find(({ id }) => id === poolId);
  }

  /** The cluster that has this pool, as its main pool or as a part. */
  clusterOf(poolId: string): JudgedCluster | undefined {
    return this.clusters.find(({ main, parts }) => [main, ...parts].some(({ pool }) => pool.id === poolId));
  }

  /** The cluster's report for a screen, with the incidents that are unread or recovering. */
  shownReportOf(cluster: JudgedCluster): Report {
    return shownReport(cluster.report, this.stories.incidentsOf(namedIn(cluster).pool.id), timeOf(cluster));
  }

  /** Makes a health check part of the report of the cluster that has this main pool. */
  keepPings(poolId: string, pings: EarlierPings): void {
    this.pings.set(poolId, pings);
    this.renew();
  }

  forgetPings(poolId: string): void {
    if (this.pings.delete(poolId)) this.renew();
  }

  /** Accepts conditions for the cluster that has this pool, or takes that back. */
  accept(poolId: string, texts: readonly string[], isAccepted: boolean): void {
    const cluster = this.clusterOf(poolId);
    if (cluster === undefined) throw new Error(t`Observe the pool again first.`);

    const conditions = texts.map((text) => {
      const condition = parseCondition(text);
      if (!condition.ok) throw new Error(condition.error);
      return condition.value;
    });
    this.stories.accept(namedIn(cluster).pool.id, conditions, isAccepted);
    this.renew();
  }

  /** Remembers the ID and the members that a finding has shown in place of the earlier ones. */
  acceptChange(poolId: string, change: string): void {
    const session = this.sessions.get(poolId);
    if (session === undefined) throw new Error(t`Observe the pool again first.`);

    // A merge of the accepted members is remembered too, and would outlast its finding. It may be only a moment old.
    this.renew();
    const accepted = (this.clusterOf(poolId)?.report.problems ?? []).flatMap(({ live, merge }) =>
      live?.view.info.id === poolId && live.finding.change === change ? (merge ?? []) : [],
    );

    if (this.watch.acceptChange(session, change) === "outdated")
      throw new Error(
        t`Nothing was accepted, because the pool has just changed again. Look at it once more.`,
      );
    for (const { sinceMs } of accepted) this.endMerge(poolId, sinceMs, false);
    this.renew();
  }

  endMerge(poolId: string, sinceMs: number, isClean: boolean): void {
    const cluster = this.clusterOf(poolId);
    if (cluster !== undefined) this.stories.endMerge(namedIn(cluster).pool.id, sinceMs, isClean);
    this.renew();
  }

  dispose(): void {
    clearInterval(this.timer);
    this.pings.clear();
    this.subscriptions.dispose();
  }

  renew(): void {
    if (!this.sessions.isClosing) void this.watch.renew();
    const sessions = this.sessions.list();
    for (const id of this.pings.keys()) if (this.sessions.get(id) === undefined) this.pings.delete(id);
    this.clusters = this.watch.clusters().map((cluster) => ({ ...cluster, report: this.reportOn(cluster) }));
    for (const cluster of this.clusters.filter(({ main }) => testClusterOf(main) === undefined)) {
      this.storeWays(cluster);
      this.storeName(cluster);
    }
    const events = this.continueStories();
    this.statuses = this.clusters
      .flatMap((cluster) => [cluster.main, ...cluster.parts].map((each) => this.statusOf(each, cluster)))
      .sort(byToneAndName);
    if (sessions.length === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    } else this.timer ??= setInterval(() => this.renew(), LOOK_MS);
    for (const event of events) this.incidents.fire(event);
    this.changes.fire();
  }

  private reportOn({ main, readings }: ClusterOf<PoolSession>): Report {
    const hints = main.pool.api === undefined ? { network: msg`run ${CLI.checkPool}` } : {};
    return makeReport({ ...readings, pings: this.pings.get(main.pool.id) }, hints);
  }

  private continueStories(): ClusterEvent[] {
    const idsOf = (sessions: readonly PoolSession[]): string[] => sessions.map(({ pool }) => pool.id);
    const events = this.clusters.flatMap((cluster) => {
      const { main, parts, report } = cluster;
      const named = namedIn(cluster);
      const others = [main, ...parts].filter((session) => session !== named);
      return this.stories
        .follow(named.pool.id, idsOf(others), report, timeOf(cluster))
        .map((event) => ({ cluster, event }));
    });

    const remembered = this.sessions.ownPools().map(({ id }) => id);
    if (!this.sessions.isClosing) this.stories.keep(idsOf(this.sessions.list()), remembered, Date.now());
    return events;
  }

  /** Stores the APIs that were observed by themselves, and have proved to be ways into this cluster. */
  private storeWays({ main, parts }: JudgedCluster): void {
    for (const { pool, view } of parts)
      if (isNamed(pool) && view && main.view && isApiOf(main.view, view))
        void this.sessions.stored.add(main.pool.id, pool.id);
  }

  private storeName({ main, whole }: JudgedCluster): void {
    if (whole?.pools.some(({ view }) => view.info.plane === "wan"))
      void this.sessions.stored.setFederation(namedId(main.pool.id), federationName(whole));
  }

  private nameOf({ main, parts }: JudgedCluster): string {
    return (
      (parts.length > 0 ? testClusterOf(main) : undefined) ??
      this.sessions.stored.nameOf(namedIn({ main, parts }).pool)
    );
  }

  private statusOf(session: PoolSession, cluster: JudgedCluster): PoolStatus {
    const { main, whole } = cluster;
    const name = this.nameOf(cluster);
    const isNamesake = this.clusters.some((other) => other !== cluster && this.nameOf(other) === name);

    const title = {
      ...this.watch.titleOf(session, cluster),
      name: isNamesake ? `${name} (${seedText(main.pool)})` : name,
      address: seedText(session.pool),
      pings: this.pings.get(main.pool.id),
      story: session === main ? this.stories.entriesOf(namedIn(cluster).pool.id) : [],
      incidents: this.stories.incidentsOf(namedIn(cluster).pool.id),
    };
    return poolStatus(title, whole, this.shownReportOf(cluster));
  }
}

/** A simulated cluster has a clock of its own. */
function timeOf({ whole }: JudgedCluster): number {
  return whole?.pools[0]?.nowMs ?? Date.now();
}

function hostOf(sessions: Sessions, stories: Stories, runbooks: RunbookSource): SessionHost<PoolSession> {
  return {
    list: () => sessions.list(),
    raftReaders: () => runbooks.raftSessions(),
    areStoredAsOne: sessions.stored.areOne,
    backgroundOf({ pool }) {
      const ways = sessions.stored.waysOf(pool.id);
      const background = stories.backgroundOf(ways);
      const own = runbooks
        .list()
        .filter(({ poolId }) => ways.includes(poolId) || ways.includes(namedId(poolId)));
      return {
        ...background,
        merges: withRunbooks(
          background.merges ?? [],
          own.flatMap(({ merge }) => merge ?? []),
        ),
      };
    },
    wantsFederation: () => true,
    readsOtherDatacenters: true,
    observeUnlisted: (pool, namedId) => sessions.observeUnlisted(pool, namedId),
    memoryOf: (poolId) => sessions.memories.get(poolId),
    adopt(session) {
      sessions.adopt(session);
      // The listeners that were just added have missed the first snapshot.
      session.worker.send({ kind: "snapshot" });
    },
  };
}
