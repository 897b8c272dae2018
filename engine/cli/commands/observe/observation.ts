/** One run of `observe`. It gives each pool of the watch its printer, metrics and recording, once that pool answers. */
import { t } from "../../../base/message.ts";
import { hasWanPool } from "../../../base/products.ts";
import { findingParts } from "../../../diagnose/steps/findingText.ts";
import { findingsIn } from "../../../view/report/report.ts";
import type { PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import { dependenceOf } from "../../../observe/cluster/clusterWatch.ts";
import { isGiven } from "../../../observe/cluster/session.ts";
import type { Condition } from "../../../view/report/background.ts";
import { wanAddressesOf } from "../../../view/cluster/linkedPools.ts";
import { isWanUnreached, OBSERVE_CODES, toObserveCode } from "../../../view/report/verdicts.ts";
import { showSamePool } from "../../../view/cluster/sameCluster.ts";
import { PoolWords } from "../../../service/advice/accessArguments.ts";
import type { StateOptions } from "../../../service/state/clusterFolder.ts";
import { RETRY_MS, type LocalSession } from "../../../service/watch/localSession.ts";
import type { WatchedCluster } from "../../../service/watch/watchedCluster.ts";
import { warn } from "../../../io/log.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import { recordCluster, recordingPath, type ClusterRecording } from "./clusterRecording.ts";
import { ClusterReports } from "./clusterReports.ts";
import { summaryDocument } from "./healthSummary.ts";
import {
  ComparisonPrinter,
  PoolPrinter,
  printBelow,
  printFirst,
  type PoolPrintOptions,
  type PrintedPool,
} from "./poolPrinter.ts";
import { IncidentOutputs, nameInAdvice } from "./incidentOutputs.ts";
import type { OutputOptions, Outputs } from "../../../service/alerts/outputs.ts";
import type { RequestedPool } from "../../../service/watch/requestedPools.ts";

export interface ObserveOptions extends PoolAccess, StateOptions, OutputOptions, PoolPrintOptions {
  readonly attach?: "shadow" | "member";
  /** The name to join under; giving it is the user's consent. */
  readonly yesJoin?: string;
  /** `ip:port` to listen at as a member. */
  readonly bind?: string;
  /** File to write a recording to; with pseudonyms unless `redact` is false. */
  readonly record?: string;
  readonly redact?: boolean;
  readonly onePool?: boolean;
  readonly accept?: readonly Condition[];
  /** A dashboard's page shows the members, so only the incidents are printed. */
  readonly hasPage?: boolean;
  /** Other named clusters are printed too. */
  readonly isOneOfSeveral?: boolean;
}

/** 2 is wrong use. */
const WORST_FIRST = [
  OBSERVE_CODES.merged,
  OBSERVE_CODES.problem,
  2,
  OBSERVE_CODES.unread,
  OBSERVE_CODES.unknown,
];

export function worstObserveCode(codes: readonly number[]): number {
  return WORST_FIRST.find((code) => codes.includes(code)) ?? 0;
}

export class ObserveRun {
  private readonly followed = new WeakSet<LocalSession>();
  private readonly warned = new Set<string>();
  readonly reports: ClusterReports;
  private readonly comparisons: ComparisonPrinter;
  private readonly printers: PoolPrinter[] = [];
  readonly incidents: IncidentOutputs | undefined;
  private readonly recordings: ClusterRecording[] = [];
  private readonly codes: number[] = [];

  /** `given` has one entry for each of the cluster's named sessions. */
  constructor(
    private readonly cluster: WatchedCluster,
    private readonly given: readonly RequestedPool[],
    private readonly options: ObserveOptions,
    private readonly receivers: Outputs,
  ) {
    this.reports = new ClusterReports(cluster, options.federation === true);
    this.comparisons = new ComparisonPrinter(options);
    if (options.once !== true)
      this.incidents = new IncidentOutputs(cluster, this.reports, this, options, receivers.webhooks);
  }

  /** Whether any pool is being printed, or may still answer. */
  get isAlive(): boolean {
    return this.printers.length > 0 || this.cluster.given.some(({ isRetrying }) => isRetrying);
  }

  /** Shows the pools that have answered since the last call, and says why others haven't. */
  renew(): void {
    const { cluster, reports } = this;
    for (const session of cluster.list()) this.warnAbout(session);

    // All are compared before the first is shown: a pool that looks fine by itself may be the same as the next.
    const answered = cluster
      .list()
      .filter((session) => session.view !== undefined && !this.followed.has(session));
    for (const session of answered.filter(({ pool }) => isGiven(pool)))
      reports.add({ session, name: this.nameOf(session), words: this.wordsOf(session) });

    for (const session of answered) this.follow(session);
    for (const recording of this.recordings) recording.renew();
    for (const main of this.withoutWan) this.receivers.metrics?.add(this.wanNameOf(main));
    // This runs at each change, and the addresses of one cluster need no new report to be compared.
    this.comparisons.printNew(
      this.hasSeveralMains
        ? [...reports.all().values()].flatMap(({ whole }) => whole.pools[0]?.compared ?? [])
        : cluster.comparedWithOthers(),
    );
  }

  /** Returns the worst exit code of all pools. */
  end(): number {
    if (this.options.hasPage !== true) for (const session of this.cluster.given) this.printSummary(session);
    this.incidents?.end();
    for (const recording of this.recordings) if (!recording.stop()) this.codes.push(2);

    const { attach, yesJoin } = this.options;
    if (this.withoutWan.length > 0) this.codes.push(OBSERVE_CODES.unread);
    if (this.cluster.given.some(({ view }) => view === undefined))
      this.codes.push(attach === "member" && yesJoin === undefined ? 2 : 1);
    if (this.cluster.given.some(({ problem }) => problem?.unprovedApi !== undefined)) this.codes.push(2);
    return worstObserveCode(this.codes);
  }

  /** Further addresses of a cluster have no summary, so the first one speaks for all. */
  private printSummary(session: LocalSession): void {
    const { incidents, reports } = this;
    const report = reports.all().get(session)?.report;
    if (incidents === undefined || report === undefined || this.options.format !== "text") return;

    nameInAdvice(this.cluster);
    const names = { pool: this.hasSeveralTables ? this.titleOf(session) : "", words: this.wordsOf(session) };
    printBelow([
      ...summaryDocument(incidents.watched(session), reports.viewOf(session), report, names),
      ...(this.options.verbose === true ? findingParts(findingsIn(report)) : []),
    ]);
  }

  private follow(session: LocalSession): void {
    const { options, receivers } = this;
    this.followed.add(session);
    // The report has what it shows, and so do the incidents.
    if (!isGiven(session.pool) && options.federation !== true) return;

    const name = this.nameOf(session);
    const pool = this.describe(session);
    const meter = receivers.metrics?.follow(name, () => ({
      view: pool.view(),
      report: pool.cluster().report,
    }));
    if (meter !== undefined) session.subscribe(meter);

    const isMain = this.reports.mainOf(session) === session;
    if (isMain && options.hasPage !== true && !this.showTable(session, pool)) return;
    if (options.once === true) return;

    // A merge is told at once, and before the command that separates it.
    session.subscribe({
      handle: (update) => update.kind === "delta" && update.delta.findings && this.incidents?.renew(),
    });
    if (options.hasPage === true) return;

    // The guest of its cluster reports the same members and the same Raft.
    const printer = new PoolPrinter(pool, options);
    if (isGiven(session.pool) && !isMain) return session.subscribe(onlySilences(printer));
    this.printers.push(printer);
    session.subscribe({ handle: () => nameInAdvice(this.cluster) });
    session.subscribe(printer);
  }

  /** Returns false if the pool can't be recorded as asked. */
  private showTable(session: LocalSession, pool: PrintedPool): boolean {
    const { options, recordings } = this;
    if (options.record !== undefined) {
      const path = recordingPath(options.record, recordings.length);
      const recording = recordCluster(session, this.reports, { path, isRedacted: options.redact !== false });
      if (!recording.ok) {
        warn(recording.error);
        this.codes.push(2);
        return false;
      }
      recordings.push(recording.value);
      if (this.hasSeveralTables) warn(t`${this.nameOf(session)} is recorded in ${path}.`);
    }

    const { whole, report } = pool.cluster();
    if (
      options.federation === true &&
      hasWanPool(report.survey.kind) &&
      wanAddressesOf(whole.own).length === 0
    )
      warn(t`No alive server of this pool advertises a WAN pool.`);
    nameInAdvice(this.cluster);
    printFirst(pool, options);
    if (options.once === true) this.codes.push(toObserveCode(report, options));
    return true;
  }

  private describe(session: LocalSession): PrintedPool {
    const { reports } = this;
    return {
      title: this.titleOf(session),
      words: this.wordsOf(session),
      isCompared: this.hasSeveralTables && session.pool.api?.kind !== "kubernetes",
      view: () => reports.viewOf(session),
      cluster: () => reports.of(session),
    };
  }

  get hasSeveralTables(): boolean {
    if (this.options.isOneOfSeveral === true) return true;
    // A dashboard prints the incidents of all its clusters.
    if (this.options.hasPage === true && this.options.clusterName !== undefined) return true;
    return this.hasSeveralMains;
  }

  private get hasSeveralMains(): boolean {
    return this.cluster.given.filter((named) => this.reports.mainOf(named) === named).length > 1;
  }

  titleOf(session: LocalSession): string {
    const isInKubernetes = session.pool.api?.kind === "kubernetes";
    return this.hasSeveralTables || isInKubernetes || this.options.federation === true
      ? this.nameOf(session)
      : "";
  }

  wordsOf(session: LocalSession): PoolWords {
    const typed = this.given[this.cluster.given.indexOf(session)];
    const isApi = session.pool.api !== undefined;
    const api = isApi ? (typed ?? this.given.find((each) => each.api))?.api : undefined;
    const address = isApi ? undefined : (typed?.address ?? session.view?.reporters[0]?.address);
    const access = { ...this.options, ...api, plane: session.pool.plane };
    return new PoolWords((this.options.named && session.movedAddress) ?? address, access);
  }

  /** The pool's name in titles, metrics and alarms. */
  nameOf(session: LocalSession): string {
    const typed = this.given[this.cluster.given.indexOf(session)];
    if (typed !== undefined) return typed.name;
    if (session.pool.plane === "wan") return this.wanNameOf(session);

    // Two named clusters may both have a datacenter dc2.
    const { named } = this.options;
    return named === undefined ? session.pool.name : `${named.name} ${session.pool.name}`;
  }

  /** A WAN pool is called by the first address that the user gave for its cluster. */
  private wanNameOf(session: LocalSession): string {
    const { cluster, reports, options } = this;
    if (options.named !== undefined) return `${options.named.name} WAN`;

    const first = cluster.given.findIndex((each) => reports.mainOf(each) === reports.mainOf(session));
    return `${this.given[first]?.name ?? ""} WAN`;
  }

  /** The clusters whose federation the user has asked for in vain. */
  private get withoutWan(): LocalSession[] {
    if (this.options.federation !== true) return [];
    return [...this.reports.all()].flatMap(([main, { report }]) => (isWanUnreached(report) ? main : []));
  }

  private warnAbout(session: LocalSession): void {
    const { problem, isRetrying } = session;
    const retry = isRetrying ? t`Lanekeeper asks it again every ${RETRY_MS / 1_000} s.` : "";
    if (problem !== undefined) this.warnOnce(`${problemText(problem)} ${retry}`);

    const unread = this.cluster.watch.unreadOf(session);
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

/** Passes on only that a source has stopped answering, or answers again. */
function onlySilences(printer: PoolPrinter): Pick<PoolPrinter, "handle"> {
  return {
    handle(update) {
      if (update.kind !== "events") return;
      const events = update.events.filter(({ kind }) => kind === "poolSilent" || kind === "poolAnswers");
      printer.handle({ kind: "events", events });
    },
  };
}
