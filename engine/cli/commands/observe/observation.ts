/** What `observe` shows of a run. It gives each pool its table, its lines and its recording, once that pool answers. */
import { assert } from "../../../base/assert.ts";
import { t } from "../../../base/message.ts";
import { hasWanPool } from "../../../base/products.ts";
import { findingParts } from "../../../diagnose/steps/findingText.ts";
import { warn } from "../../../io/log.ts";
import { givenIn, isGiven } from "../../../observe/cluster/session.ts";
import type { JudgedCluster, WatchRun, RunOptions } from "../../../service/watchRun.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import { wanAddressesOf } from "../../../view/cluster/linkedPools.ts";
import { showSamePool } from "../../../view/cluster/sameCluster.ts";
import { findingsIn } from "../../../view/report/report.ts";
import { OBSERVE_CODES, toObserveCode } from "../../../view/report/verdicts.ts";
import { recordCluster, recordingPath, type ClusterRecording } from "./clusterRecording.ts";
import { summaryDocument } from "./healthSummary.ts";
import { IncidentPrinter } from "./incidentPrinter.ts";
import {
  PoolPrinter,
  printBelow,
  printFirst,
  type PoolPrintOptions,
  type PrintedPool,
} from "./poolPrinter.ts";

export interface ObserveOptions extends RunOptions, PoolPrintOptions {
  readonly attach?: "shadow" | "member";
  /** The name to join under; giving it is the user's consent. */
  readonly yesJoin?: string;
  /** `ip:port` to listen at as a member. */
  readonly bind?: string;
  /** File to write a recording to; with pseudonyms unless `redact` is false. */
  readonly record?: string;
  readonly redact?: boolean;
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

export class ObserveOutput {
  private readonly incidents: IncidentPrinter;
  private readonly followed = new WeakSet<LocalSession>();
  private readonly recordings: ClusterRecording[] = [];
  private readonly codes: number[] = [];
  private isPrinting = false;

  constructor(
    private readonly run: WatchRun,
    private readonly options: ObserveOptions,
  ) {
    this.incidents = new IncidentPrinter(run, options, options.isOneOfSeveral === true);
    this.incidents.listen();
  }

  /** Whether any pool is being printed, or may still answer. */
  get isAlive(): boolean {
    return this.isPrinting || this.run.cluster.given.some(({ isRetrying }) => isRetrying);
  }

  /** Shows the pools that have answered since the last call. */
  printNew(): void {
    const answered = this.run.cluster.list().filter((each) => each.view && !this.followed.has(each));
    for (const session of answered) this.follow(session);
    for (const recording of this.recordings) recording.renew();
    this.incidents.printComparisons();
  }

  /** Returns the worst exit code of all pools. */
  end(): number {
    const { run } = this;
    const { attach, yesJoin, once, format } = this.options;
    if (once !== true && format === "text") for (const cluster of run.clusters()) this.printSummary(cluster);
    for (const recording of this.recordings) if (!recording.stop()) this.codes.push(2);

    if (run.withoutWan().length > 0) this.codes.push(OBSERVE_CODES.unread);
    if (run.cluster.given.some(({ view }) => view === undefined))
      this.codes.push(attach === "member" && yesJoin === undefined ? 2 : 1);
    if (run.cluster.given.some(({ problem }) => problem?.unprovedApi !== undefined)) this.codes.push(2);
    return worstObserveCode(this.codes);
  }

  private printSummary(cluster: JudgedCluster): void {
    const { run, incidents } = this;
    const { main, report } = cluster;
    if (main.view === undefined) return;

    const names = {
      pool: incidents.hasSeveralClusters ? incidents.titleOf(main) : "",
      words: run.wording.argumentsFor(main),
    };
    printBelow([
      ...summaryDocument(incidents.watched(cluster), run.viewOf(main), report, names),
      ...(this.options.verbose === true ? findingParts(findingsIn(report)) : []),
    ]);
  }

  private follow(session: LocalSession): void {
    const { run, options } = this;
    this.followed.add(session);
    if (!run.isShown(session)) return;

    const pool = this.describe(session);
    const cluster = run.clusterOf(session);
    const isMain = givenIn(cluster) === session;
    if (isMain && !this.showTable(session, pool)) return;
    if (options.once === true) return;

    // A further address of the main pool would repeat its members and its Raft.
    const printer = new PoolPrinter(pool, options);
    const isRepeating = !isMain && isGiven(session.pool) && !isOtherDatacenter(session, cluster);
    session.subscribe(isRepeating ? onlySilences(printer) : printer);
    this.isPrinting ||= !isRepeating;
  }

  /** Returns false if the pool can't be recorded as asked. */
  private showTable(session: LocalSession, pool: PrintedPool): boolean {
    const { run, options, recordings } = this;
    if (options.record !== undefined) {
      const path = recordingPath(options.record, recordings.length);
      const recording = recordCluster(session, run, { path, isRedacted: options.redact !== false });
      if (!recording.ok) {
        warn(recording.error);
        this.codes.push(2);
        return false;
      }
      recordings.push(recording.value);
      if (pool.isCompared) warn(t`${run.nameOf(session)} is recorded in ${path}.`);
    }

    const { whole, report } = pool.cluster();
    if (
      options.federation === true &&
      hasWanPool(report.survey.kind) &&
      wanAddressesOf(whole.own).length === 0
    )
      warn(t`No alive server of this pool advertises a WAN pool.`);

    const cluster = run.clusterOf(session);
    const hasOtherDatacenters = cluster.parts.some((part) => isOtherDatacenter(part, cluster));
    printFirst(pool, hasOtherDatacenters ? { ...options, federation: true } : options);
    if (options.once === true) this.codes.push(toObserveCode(report, options));
    return true;
  }

  private describe(session: LocalSession): PrintedPool {
    const { run, incidents } = this;
    return {
      title: incidents.titleOf(session),
      words: run.wording.argumentsFor(session),
      isCompared: incidents.hasSeveralClusters && session.pool.api?.kind !== "kubernetes",
      view: () => run.viewOf(session),
      cluster() {
        const cluster = run.clusterOf(session);
        assert(cluster.whole !== undefined, `${session.pool.name} hasn't answered`);
        return { whole: cluster.whole, report: run.reportOf(cluster) };
      },
      reportWith: (hints) => run.cluster.monitor.reportOn(run.clusterOf(session), hints),
    };
  }
}

/** Whether the user gave this gossip address for another datacenter of the cluster's federation. */
function isOtherDatacenter({ pool, view }: LocalSession, { main }: JudgedCluster): boolean {
  if (!isGiven(pool) || pool.api !== undefined || view === undefined || main.view === undefined) return false;
  return view.named === undefined && !showSamePool(main.view, view);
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
