/**
 * All that runs for one name, or for the addresses of one command: the watch with its state folder, a round of the monitor
 * each second, the alerts and the metrics. `observe` and `dashboard` start it, and only show what it finds.
 */
import { assert } from "../base/assert.ts";
import { t } from "../base/message.ts";
import { warn } from "../io/log.ts";
import { requestsOf, type ClusterAccess, type PoolAccess } from "../io/network/access/clusterAccess.ts";
import { dependenceOf } from "../observe/cluster/clusterReader.ts";
import type { NameComparison } from "../observe/cluster/nameComparison.ts";
import { givenId, isGiven } from "../observe/cluster/session.ts";
import { twoHalves } from "../observe/cluster/twoHalves.ts";
import type { ClusterEvent, MonitoredCluster } from "../observe/monitor/monitor.ts";
import { showSamePool } from "../view/cluster/sameCluster.ts";
import { isAnswering } from "../view/members/poolFacts.ts";
import type { PoolView } from "../view/pool/poolView.ts";
import type { Condition } from "../view/report/background.ts";
import type { Report } from "../view/report/report.ts";
import { isWanUnreached } from "../view/report/verdicts.ts";
import { asOnePool } from "../view/separation/declaredPools.ts";
import { PoolWording } from "./advice/poolWording.ts";
import { problemText } from "./advice/problemText.ts";
import { ClusterAlerts } from "./alerts/clusterAlerts.ts";
import type { OutputOptions, Outputs } from "./alerts/outputs.ts";
import { ClusterFolder, type StateOptions } from "./state/clusterFolder.ts";
import { ROUND_MS } from "./watch/latestReports.ts";
import type { LocalSession } from "./watch/localSession.ts";
import { federationOptions } from "./watch/otherDatacenters.ts";
import { retryDelayMs } from "./watch/poolConnection.ts";
import type { RequestedPool } from "./watch/requestedPools.ts";
import { WatchedCluster, type WatchOptions } from "./watch/watchedCluster.ts";

export type JudgedCluster = MonitoredCluster<LocalSession>;

export interface RunOptions extends PoolAccess, StateOptions, OutputOptions {
  readonly accept?: readonly Condition[];
  readonly onePool?: boolean;
  readonly federation?: boolean;
  /** Read the cluster once, and store nothing. */
  readonly once?: boolean;
}

export interface RunRequest extends Pick<WatchOptions, "attach" | "keepsTrying" | "isOneCluster"> {
  readonly access: ClusterAccess;
  /** One for each address of `access`. */
  readonly pools: readonly RequestedPool[];
  readonly options: RunOptions;
  readonly outputs: Outputs;
  /** The same for all named clusters of a process. */
  readonly names?: NameComparison | undefined;
}

export class WatchRun {
  /** Called when sessions have changed, or were added. */
  onChange = (): void => undefined;
  /** `session` reads the pool in which the event's problem shows. */
  onIncident: (event: ClusterEvent<LocalSession>, session: LocalSession) => void = () => undefined;
  readonly alerts: ClusterAlerts;

  /** The reports that the incidents were last continued with. */
  private inJournal: readonly JudgedCluster[] = [];
  private readonly followed = new WeakSet<LocalSession>();
  private readonly metered = new Set<string>();
  private readonly warned = new Set<string>();
  private timer: NodeJS.Timeout | undefined;

  /** Resolves when every address has answered or failed. The caller must `end` it. */
  static async open(request: RunRequest): Promise<WatchRun> {
    const { access, pools, options, outputs, names, ...watchOptions } = request;
    const requests = requestsOf(access);
    const requested = pools.map((pool, at) => [requests[at]?.poolId ?? "", pool] as const);
    const wording = new PoolWording(new Map(requested), options);
    const state = ClusterFolder.open(requests, options.once === true ? "check" : "watcher", options);
    for (const { name } of pools) outputs.metrics?.add(name);

    const { named } = access;
    const cluster = await WatchedCluster.open(access, {
      ...watchOptions,
      ...federationOptions(access, options.federation),
      state,
      accepted: options.accept,
      isWatching: options.once !== true,
      isOneLook: options.once === true,
      isOnePool: options.onePool === true,
      requiresWan: options.federation === true,
      hintsFor: (each) => wording.hintsFor(each, state?.acceptCommand, state?.isWatcher === true),
      describe: (session, view) => ({
        name: wording.nameOf(session),
        source: wording.argumentsFor(session).reading(view),
      }),
      compareFurther: twoHalves,
      comparedElsewhere: () => (named && names?.findingsOf(named.name, Date.now())) ?? [],
    });

    if (named !== undefined)
      names?.add(named.name, () => {
        const { view } =
          cluster.given.find((each) => each.view && isAnswering(each.view)) ?? cluster.given[0] ?? {};
        return view && { view, source: `--from ${named.words}` };
      });
    return new WatchRun(cluster, wording, options, request);
  }

  private constructor(
    readonly cluster: WatchedCluster,
    readonly wording: PoolWording,
    readonly options: RunOptions,
    private readonly request: RunRequest,
  ) {
    const nameOf = (session: LocalSession): string => this.nameOf(session);
    const name = options.clusterName ?? request.pools.map((pool) => pool.name).join(", ");
    this.alerts = new ClusterAlerts(cluster, nameOf, options, request.outputs, name);
  }

  /** Call it once the listeners are set. */
  start(): void {
    const { cluster, options } = this;
    for (const note of cluster.notes) warn(note);
    if (options.once === true && cluster.state?.taken !== undefined) warn(cluster.state.taken);
    for (const line of cluster.state?.openIncidents ?? []) warn(line);

    cluster.onChange = () => this.handleChange();
    if (options.once !== true) this.timer = setInterval(() => this.round(), ROUND_MS).unref();
    this.handleChange();
  }

  async end(): Promise<void> {
    clearInterval(this.timer);
    this.alerts.end();
    if (this.request.access.named !== undefined) this.request.names?.remove(this.request.access.named.name);
    await this.cluster.end();
  }

  /** For an entry that has changed or is gone, whose pools would otherwise keep their last values. */
  removeMetrics(): void {
    const wans = this.latest().map(({ main, parts }) => this.wording.wanNameOf([main, ...parts]));
    const names = [...this.request.pools.map(({ name }) => name), ...wans, ...this.metered];
    for (const name of names) this.request.outputs.metrics?.remove(name);
  }

  /** Each cluster with its report, even before its first answer. */
  clusters(): readonly JudgedCluster[] {
    return this.cluster.watch.reports.current();
  }

  /** The same as of the last report, for a caller that can wait for the next round. */
  latest(): readonly JudgedCluster[] {
    return this.cluster.watch.reports.latest();
  }

  clusterOf({ pool }: LocalSession, clusters = this.clusters()): JudgedCluster {
    const found = clusters.find(({ main, parts }) =>
      [main, ...parts].some((each) => each.pool.id === givenId(pool.id)),
    );
    assert(found !== undefined, `${pool.name} is in no cluster`);
    return found;
  }

  /** For JSON and metrics. Without `--federation`, only the given pools are shown, so each answers for its whole cluster. */
  reportOf({ report, parts }: JudgedCluster): Report {
    const isWhole = this.options.federation !== true && parts.some(({ pool }) => !isGiven(pool));
    return isWhole ? { ...report, shares: new Map() } : report;
  }

  viewOf({ view, pool }: LocalSession): PoolView {
    assert(view !== undefined, `${pool.name} hasn't answered`);
    return this.options.onePool === true ? asOnePool(view) : view;
  }

  /** The pool's name in titles, metrics and alerts. */
  nameOf(session: LocalSession): string {
    const { main, parts } = this.clusterOf(session, this.latest());
    return this.wording.nameOf(session, [main, ...parts]);
  }

  /** Whether the pool has lines and metrics of its own. Otherwise only its cluster's report has what it shows. */
  isShown({ pool }: LocalSession): boolean {
    return isGiven(pool) || this.options.federation === true;
  }

  /** The clusters whose federation the user has asked for in vain. */
  withoutWan(): JudgedCluster[] {
    return this.options.federation === true
      ? this.clusters().filter(({ report }) => isWanUnreached(report))
      : [];
  }

  private round(): void {
    const clusters = this.clusters();
    if (clusters !== this.inJournal) this.continueJournals(clusters);
    this.alerts.flush(clusters);
  }

  private continueJournals(clusters: readonly JudgedCluster[]): void {
    const { cluster, alerts } = this;
    this.inJournal = clusters;
    for (const each of clusters) alerts.identify(each);

    for (const event of cluster.watch.follow(clusters, (each) => alerts.takeOver(each))) {
      const session = this.sessionOf(event);
      this.onIncident(event, session);
      alerts.handle(event, session);
    }
    for (const each of clusters) alerts.remind(each);

    // An alert is stored before its incident, so that a process that dies in between has lost none.
    cluster.save(clusters.map(({ main, parts }) => [main, ...parts].filter(({ pool }) => isGiven(pool))));
  }

  /** A trouble in the WAN pool or another datacenter is told under that pool's name. */
  private sessionOf({ cluster: { main, parts }, event }: ClusterEvent<LocalSession>): LocalSession {
    const shownBy = "problem" in event ? event.problem.live?.view.info.id : undefined;
    return parts.find(({ pool, view }) => !isGiven(pool) && view?.info.id === shownBy) ?? main;
  }

  private handleChange(): void {
    const sessions = this.cluster.list();
    for (const session of sessions) this.warnAbout(session);

    for (const session of sessions.filter((each) => each.view && !this.followed.has(each)))
      this.follow(session);
    for (const { main, parts } of this.withoutWan())
      this.request.outputs.metrics?.add(this.wording.wanNameOf([main, ...parts]));
    this.onChange();
  }

  private follow(session: LocalSession): void {
    this.followed.add(session);
    if (!this.isShown(session)) return;

    const { main, parts } = this.clusterOf(session);
    const name = this.wording.nameOf(session, [main, ...parts]);
    this.metered.add(name);
    const meter = this.request.outputs.metrics?.follow(name, () => ({
      view: this.viewOf(session),
      report: this.reportOf(this.clusterOf(session)),
    }));
    if (meter !== undefined) session.subscribe(meter);

    // A merge is told at once, and before the command that separates it.
    if (this.options.once !== true)
      session.subscribe({
        handle: (update) => update.kind === "delta" && update.delta.findings && this.round(),
      });
  }

  private warnAbout(session: LocalSession): void {
    const { problem, isRetrying } = session;
    if (problem !== undefined) {
      const retry = isRetrying ? t`Lanekeeper asks it again every ${retryDelayMs(problem) / 1_000} s.` : "";
      this.warnOnce(`${problemText(problem)} ${retry}`);
    }

    const unread = this.cluster.reader.unreadOf(session);
    const isWatchStarting = this.options.once !== true && !this.followed.has(session);
    const isOtherUrl = ({ pool, view }: LocalSession) =>
      pool !== session.pool && pool.api && view && session.view && showSamePool(view, session.view);
    const dependence =
      isWatchStarting && !this.cluster.given.some(isOtherUrl) ? dependenceOf(session) : undefined;
    for (const { sentence, ranges = [] } of dependence === undefined ? unread : [...unread, dependence])
      this.warnOnce(ranges.length === 0 ? sentence : t`${sentence} Add --cidr ${ranges.join(",")}.`);
  }

  private warnOnce(text: string): void {
    if (!this.warned.has(text)) warn(text.trimEnd());
    this.warned.add(text);
  }
}
