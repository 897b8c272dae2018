/**
 * The observed clusters and the status of each pool, for all views that show them. Refreshed on news and by a
 * timer, because a silent pool sends none.
 */
import * as vscode from "vscode";
import type { JournalLog } from "../../engine/incidents/past/journalLog.ts";
import { parseCondition } from "../../engine/view/report/background.ts";
import { t } from "../../webview/l10n.ts";
import {
  byToneAndName,
  choicesIn,
  decisionKey,
  type ClusterEvent,
  type MonitoredCluster,
  type Choice,
  isAnswering,
  isApiOf,
  showSamePool,
  isGiven,
  givenId,
  givenIn,
  testClusterOf,
  type PoolStatus,
} from "../../engine/index.ts";
import { ownDatacenter } from "../../engine/view/members/datacenters.ts";
import { federationName } from "../../engine/view/cluster/clusterDatacenters.ts";
import type { EarlierPings } from "../../engine/view/report/inputs.ts";
import type { Report } from "../../engine/view/report/report.ts";
import { Refresh } from "../trees/tree.ts";
import { seedText } from "./pool.ts";
import type { PoolSession } from "./poolSession.ts";
import type { RunbookSource, Sessions } from "./sessions.ts";
import { meantFor } from "../../engine/view/separation/declaredPools.ts";

export type EditorCluster = MonitoredCluster<PoolSession>;

/** How often ages are renewed, ms. */
const LOOK_MS = 5_000;

export class PoolStatuses implements vscode.Disposable {
  private statuses: readonly PoolStatus[] = [];
  clusters: readonly EditorCluster[] = [];
  private readonly monitor: Sessions["watch"]["monitor"];
  private readonly changes = new vscode.EventEmitter<void>();
  /** At most four times a second. */
  readonly onChange = this.changes.event;
  private readonly incidents = new vscode.EventEmitter<ClusterEvent<PoolSession>>();
  readonly onIncident = this.incidents.event;
  private timer: NodeJS.Timeout | undefined;
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly sessions: Sessions,
    runbooks: RunbookSource & { readonly onChange: vscode.Event<void> },
  ) {
    sessions.runbooks = runbooks;
    this.monitor = sessions.watch.monitor;
    const refresh = new Refresh(() => this.renew());
    const look = new Refresh(() => (sessions.watch.reports.isAtRest() ? this.read() : this.renew()));
    this.subscriptions = vscode.Disposable.from(
      refresh,
      look,
      this.changes,
      this.incidents,
      sessions.onUpdate(({ update }) => (update.kind === "delta" ? look : refresh).soon()),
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
  clusterOf(poolId: string): EditorCluster | undefined {
    return this.clusters.find(({ main, parts }) => [main, ...parts].some(({ pool }) => pool.id === poolId));
  }

  /** The cluster's report for a screen, with the incidents that are unread or recovering. */
  shownReportOf(cluster: EditorCluster): Report {
    return this.monitor.shownReportOf(cluster);
  }

  /** The journal of the cluster that has this pool, even if it isn't observed now. */
  logOf(poolId: string): JournalLog {
    const cluster = this.clusterOf(poolId);
    return cluster === undefined ? this.monitor.memory.journals.logOf(poolId) : this.monitor.logOf(cluster);
  }

  /** What a watcher on this machine has written of that cluster; null unless it is a named one. */
  watchersLogOf(poolId: string): Promise<JournalLog | null> {
    const { namedPools } = this.sessions;
    const cluster = this.clusterOf(poolId);
    return namedPools.watchersLog((cluster && entryOf(cluster)) ?? namedPools.get(poolId)?.entry);
  }

  /** Makes a health check part of the report of the cluster that has this main pool. */
  keepPings(poolId: string, pings: EarlierPings): void {
    this.monitor.pings.set(poolId, pings);
    this.renew();
  }

  forgetPings(poolId: string): void {
    if (this.monitor.pings.delete(poolId)) this.renew();
  }

  /** Accepts conditions for the cluster that has this pool, or takes that back. A named cluster shares them with its watchers. */
  async accept(poolId: string, texts: readonly string[], isAccepted: boolean): Promise<void> {
    const choices = texts.map((text) => {
      const condition = parseCondition(text);
      if (!condition.ok) throw new Error(condition.error);
      return { kind: "condition", condition: condition.value } as const;
    });
    const cluster = this.requireCluster(poolId);
    const shared = this.sessions.namedPools.acceptancesOf(entryOf(cluster));
    const keys = choices.map(decisionKey);

    await (isAccepted ? shared?.add(choices, cluster.report.survey) : shared?.remove(keys));
    this.monitor.revoke(givenIn(cluster), (each) => keys.includes(decisionKey(each)));
    this.say(givenIn(cluster), isAccepted && shared === undefined ? choices : []);
  }

  /** Records that the two sides of a doubtful merge are one pool, or takes that back. */
  sayOnePool(poolId: string, finding: string, isMeant: boolean): void {
    const session = this.sessions.get(poolId);
    if (session?.view === undefined) throw new Error(t`This pool isn't being observed.`);
    const meant = isMeant ? meantFor(session.view, finding) : undefined;
    if (isMeant && meant === undefined) throw new Error(t`The pool has changed. Read the finding again.`);

    this.monitor.revoke(session, (each) => each.kind === "meant" && each.meant.finding === finding);
    this.say(session, meant === undefined ? [] : [{ kind: "meant", meant }]);
  }

  /** Remembers the ID and the members that a finding has shown in place of the earlier ones. */
  acceptChange(poolId: string, change: string): void {
    // The finding's merge may be only a moment old.
    this.renew();
    const session = this.sessions.get(poolId);
    if (session === undefined) throw new Error(t`Observe the pool again first.`);

    const cluster = this.requireCluster(poolId);
    const changes = choicesIn(cluster.report).filter((each) => each.kind === "change");
    const shown = changes.find((each) => each.change === change);
    // With no change left, this is the second half of a double click.
    if (shown === undefined && changes.length === 0) return;
    if (shown === undefined)
      throw new Error(
        t`Nothing was accepted, because the pool has just changed again. Look at it once more.`,
      );

    // A merge of the accepted members is remembered too, and would outlast its finding.
    for (const { live, merge } of cluster.report.problems)
      if (merge !== undefined && live?.finding.change === change)
        this.monitor.decide(givenIn(cluster), { kind: "merge", sinceMs: merge.sinceMs, isClean: false });
    this.say(session, [shown]);
  }

  endMerge(poolId: string, sinceMs: number, isClean: boolean): void {
    this.say(givenIn(this.requireCluster(poolId)), [{ kind: "merge", sinceMs, isClean }]);
  }

  dispose(): void {
    clearInterval(this.timer);
    this.subscriptions.dispose();
  }

  renew(): void {
    this.read();
    const sessions = this.sessions.list();
    this.clusters = this.sessions.watch.reports.renew();
    for (const cluster of this.clusters.filter(({ main }) => testClusterOf(main) === undefined)) {
      this.storeAliases(cluster);
      this.storeName(cluster);
    }
    this.storeApart();
    const events = this.sessions.watch.follow(this.clusters);
    if (this.sessions.isClosing) this.monitor.memory.journals.flush();
    else this.monitor.save();
    this.statuses = this.clusters.flatMap((cluster) => this.statusesOf(cluster)).sort(byToneAndName);
    if (sessions.length === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    } else this.timer ??= setInterval(() => this.renew(), LOOK_MS);
    for (const event of events) this.incidents.fire(event);
    this.changes.fire();
  }

  private read(): void {
    if (!this.sessions.isClosing) void this.sessions.watch.read();
  }

  private say(session: PoolSession, statements: readonly Choice[]): void {
    for (const statement of statements) this.monitor.decide(session, statement);
    this.renew();
  }

  private requireCluster(poolId: string): EditorCluster {
    const cluster = this.clusterOf(poolId);
    if (cluster === undefined) throw new Error(t`Observe the pool again first.`);
    return cluster;
  }

  /** Stores the addresses that were observed by themselves, and have proved to be of the main pool. */
  private storeAliases({ main, parts }: EditorCluster): void {
    for (const { pool, view } of parts) {
      if (!isGiven(pool) || view === undefined || main.view === undefined) continue;
      const isSecondAddress =
        pool.api === undefined &&
        pool.plane === main.pool.plane &&
        ownDatacenter(view) === ownDatacenter(main.view);
      if (isSecondAddress ? showSamePool(main.view, view) : isApiOf(main.view, view))
        void this.sessions.stored.add(main.pool.id, pool.id);
    }
  }

  /** Pools that only look merged may be one, so they aren't noted. */
  private storeApart(): void {
    const read = this.clusters.filter(
      ({ main, compared = [] }) => testClusterOf(main) === undefined && compared.length === 0,
    );
    const idsOf = ({ main, parts }: EditorCluster): string[] =>
      [main, ...parts].flatMap(({ pool, view }) =>
        isGiven(pool) && view && isAnswering(view) ? pool.id : [],
      );
    void this.sessions.stored.noteApart(read.map(idsOf));
  }

  private storeName({ main, whole }: EditorCluster): void {
    if (whole?.pools.some(({ view }) => view.info.plane === "wan"))
      void this.sessions.stored.setFederation(givenId(main.pool.id), federationName(whole));
  }

  private nameOf({ main, parts }: EditorCluster): string {
    return (
      (parts.length > 0 ? testClusterOf(main) : undefined) ??
      entryOf({ main, parts }) ??
      this.sessions.stored.nameOf(givenIn({ main, parts }).pool)
    );
  }

  private statusesOf(cluster: EditorCluster): PoolStatus[] {
    const own = this.nameOf(cluster);
    const hasNamesake = this.clusters.some((other) => other !== cluster && this.nameOf(other) === own);
    const name = hasNamesake ? `${own} (${seedText(cluster.main.pool)})` : own;
    return this.sessions.watch.statusesOf(cluster, ({ pool }) => ({ name, address: seedText(pool) }));
  }
}

/** The name in `clusters.yaml` under which the cluster is observed, if any. */
function entryOf({ main, parts }: Pick<EditorCluster, "main" | "parts">): string | undefined {
  return [main, ...parts].find(({ pool }) => pool.entry !== undefined)?.pool.entry;
}
