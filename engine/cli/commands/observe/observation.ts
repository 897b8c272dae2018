/** One run of `observe`. It gives each pool of the watch its printer, metrics, alarm and recording, once that pool answers. */
import { t } from "../../../base/message.ts";
import type { OnePoolFinding } from "../../../diagnose/verdict/twoPools.ts";
import { record, type RunningRecording } from "../../../io/files/recordings.ts";
import type { ApiFlags } from "../../../io/network/apiAccess.ts";
import type { PoolAccess } from "../../../io/network/clusterAccess.ts";
import { dependenceOf } from "../../../observe/cluster/clusterWatch.ts";
import type { MeteredPool } from "../../../observe/metrics/poolMeter.ts";
import { wanAddressesOf } from "../../../view/federation.ts";
import { isRaftOnly } from "../../../view/poolVerdict.ts";
import { toCheckVerdict } from "../../../view/publicNames.ts";
import { mergesOf } from "../../../view/verdict.ts";
import type { PoolView } from "../../../view/view.ts";
import { WholeCluster } from "../../../view/wholeCluster.ts";
import { PoolWords } from "../../input/accessArguments.ts";
import { RETRY_MS, type LocalSession } from "../../input/localSession.ts";
import type { WatchedCluster } from "../../input/watchedCluster.ts";
import { problemText, warn } from "../../terminal.ts";
import type { AlarmReceiver, WebhookOptions } from "./alarmReceiver.ts";
import { PoolAlarm } from "./poolAlarm.ts";
import { PoolComparison } from "./poolComparison.ts";
import {
  PoolPrinter,
  printComparison,
  printFirst,
  printReport,
  type PrintOptions,
  type ShownPool,
} from "./poolPrinter.ts";

export interface ObserveOptions extends PoolAccess, WebhookOptions, PrintOptions {
  readonly attach?: "shadow" | "member";
  /** The name to join under; giving it is the user's consent. */
  readonly yesJoin?: string;
  /** `ip:port` to listen at as a member. */
  readonly bind?: string;
  /** File to write a recording to; with pseudonyms unless `redact` is false. */
  readonly record?: string;
  readonly redact?: boolean;
  /** Address to serve metrics at, as `parseMetricsAddress` reads it. */
  readonly metrics?: string;
  /** Whether to serve series for each member too. */
  readonly metricsMembers?: boolean;
}

/** A pool as the user typed it. */
export interface NamedPool {
  readonly name: string;
  readonly address?: string;
  readonly api?: ApiFlags;
}

export interface Receivers {
  /** The metrics of the pool with this name. They exist from the first call on, even if the pool never answers. */
  readonly metricsOf: (name: string) => MeteredPool | undefined;
  readonly webhook: AlarmReceiver | undefined;
}

/** The exit codes of `--once`. `TROUBLE_CODES` apply only with `--alarm-on trouble`. */
const MERGED = 3;
const TROUBLE_CODES = { healthy: 0, problem: 4, unknown: 5 } as const;
const WORST_FIRST = [MERGED, TROUBLE_CODES.problem, 2, 1, TROUBLE_CODES.unknown];

export class Observation {
  private readonly followed = new WeakSet<LocalSession>();
  private readonly warned = new Set<string>();
  private readonly comparison = new PoolComparison();
  /** Pools whose table is printed, and whose report waits until all have been compared. */
  private readonly unreported: ShownPool[] = [];
  private readonly printers: PoolPrinter[] = [];
  private readonly alarms: PoolAlarm[] = [];
  private recording: RunningRecording | undefined;
  private readonly codes: number[] = [];

  /** `given` has one entry for each of the cluster's named sessions. */
  constructor(
    private readonly cluster: WatchedCluster,
    private readonly given: readonly NamedPool[],
    private readonly options: ObserveOptions,
    private readonly receivers: Receivers,
  ) {}

  /** Whether any pool is being printed, or may still answer. */
  get isAlive(): boolean {
    return this.printers.length > 0 || this.cluster.named.some(({ isRetrying }) => isRetrying);
  }

  /** Shows the pools that have answered since the last call, and says why others haven't. */
  renew(): void {
    for (const session of this.cluster.list()) {
      this.warnAbout(session);
      if (session.view === undefined || this.followed.has(session)) continue;
      this.followed.add(session);
      this.follow(session, session.view);
    }

    // What the comparison has found is the answer: no single pool's report knows of it.
    for (const pool of this.unreported.splice(0))
      if (!this.comparison.hasFindings) printReport(pool.whole(), this.options, pool);
  }

  /** Returns the worst exit code of all pools. */
  end(): number {
    for (const printer of this.printers) printer.printSummary();
    for (const alarm of this.alarms) alarm.end();
    this.recording?.stop();

    const { attach, yesJoin } = this.options;
    const isUnread = (named: LocalSession): boolean => named.view === undefined || this.isWanUnread(named);
    if (this.cluster.named.some(isUnread))
      this.codes.push(attach === "member" && yesJoin === undefined ? 2 : 1);
    if (this.recording?.hasFailed() === true) this.codes.push(2);
    return WORST_FIRST.find((code) => this.codes.includes(code)) ?? 0;
  }

  private follow(session: LocalSession, view: PoolView): void {
    const { cluster, options, receivers } = this;
    const metrics = receivers.metricsOf(this.nameOf(session));
    if (metrics !== undefined) session.subscribe(metrics);

    const parts = cluster.named.flatMap((named) => cluster.partsOf(named));
    const tables = cluster.named.filter((named) => !parts.includes(named));
    const pool = this.describe(session, view, tables.length);
    const isNamed = cluster.named.includes(session);
    // The guest of its cluster reports the same members and the same Raft.
    const isApiBesideGuest = isNamed && parts.includes(session);
    if (isNamed && !isApiBesideGuest && !this.showTable(session, pool)) return;
    if (options.once === true) return;

    const printer = new PoolPrinter(pool, options);
    if (isApiBesideGuest) return session.subscribe(onlySilences(printer));
    this.printers.push(printer);
    session.subscribe(printer);

    if (receivers.webhook === undefined) return;
    const others = pool.comparison === undefined ? [] : [...this.alarms];
    const alarm = new PoolAlarm(receivers.webhook, this.nameOf(session), warn, others);
    this.alarms.push(alarm);
    session.subscribe(alarm);
  }

  /** Returns false if the pool can't be recorded as asked. */
  private showTable({ source }: LocalSession, pool: ShownPool): boolean {
    const { options } = this;
    if (options.record !== undefined && source !== undefined) {
      const recording = record(source, options.record, options.redact !== false, Date.now(), (text) =>
        warn(text),
      );
      if (!recording.ok) {
        warn(recording.error);
        this.codes.push(2);
        return false;
      }
      this.recording = recording.value;
    }

    const whole = pool.whole();
    if (options.federation === true && wanAddressesOf(whole.own).length === 0)
      warn(t`No alive server of this pool advertises a WAN pool.`);
    printFirst(whole, options, pool);
    const compared = printComparison(whole.own, options, pool);
    if (pool.comparison !== undefined && options.output === "text") this.unreported.push(pool);
    if (options.once === true) this.codes.push(exitCodeOf(whole, compared, options));
    return true;
  }

  private describe(session: LocalSession, first: PoolView, tables: number): ShownPool {
    const { cluster, options } = this;
    const typed = this.given[cluster.named.indexOf(session)];
    const isApi = session.pool.api !== undefined;
    const isInKubernetes = session.pool.api?.kind === "kubernetes";
    const api = isApi ? (typed ?? this.given.find((each) => each.api))?.api : undefined;
    const address = isApi ? undefined : (typed?.address ?? first.reporters[0]?.address);

    const whole = (): WholeCluster => {
      const others = typed ? cluster.partsOf(session) : cluster.list().filter((each) => each !== session);
      const views = others.flatMap(({ view }) => (view === undefined ? [] : { view }));
      return new WholeCluster({ view: session.view ?? first }, views);
    };
    return {
      title: tables > 1 || isInKubernetes || options.federation === true ? this.nameOf(session) : "",
      words: new PoolWords(address, { ...options, ...api, poolType: session.pool.poolType }),
      // In Kubernetes, the pods show whether two pools are one.
      comparison: typed && tables > 1 && !isInKubernetes ? this.comparison : undefined,
      whole,
    };
  }

  /** The pool's name in titles, metrics and alarms. */
  private nameOf(session: LocalSession): string {
    const typed = this.given[this.cluster.named.indexOf(session)];
    return typed?.name ?? (session.pool.poolType === "wan" ? this.wanName : session.pool.name);
  }

  private get wanName(): string {
    return `${this.given[0]?.name ?? ""} WAN`;
  }

  private isWanUnread(named: LocalSession): boolean {
    return this.cluster.watch.unreadOf(named).some(({ poolType }) => poolType === "wan");
  }

  private warnAbout(session: LocalSession): void {
    const { problem, isRetrying } = session;
    const retry = isRetrying ? t`Lanekeeper asks it again every ${RETRY_MS / 1_000} s.` : "";
    if (problem !== undefined) this.warnOnce(`${problemText(problem)} ${retry}`);

    const unread = this.cluster.watch.unreadOf(session);
    // Its metrics say that it is down.
    if (unread.some(({ poolType, cause }) => poolType === "wan" && cause === "failed"))
      this.receivers.metricsOf(this.wanName);

    const isWatchStarting = this.options.once !== true && !this.followed.has(session);
    const dependence = isWatchStarting ? dependenceOf(session) : undefined;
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

/** `compared` are the findings about this pool and another one. */
export function exitCodeOf(
  { verdict, view }: WholeCluster,
  compared: readonly OnePoolFinding[],
  { alarmOn }: ObserveOptions,
): number {
  if (compared.some(({ kind }) => kind === "onePool") || mergesOf(verdict).length > 0) return MERGED;
  // In an outage, an API may say who leads, but give no members.
  if (alarmOn !== "trouble") return view.count === 0 && isRaftOnly(view) ? 1 : 0;
  const isSplit = compared.some(({ certainty }) => certainty !== "possible");
  return TROUBLE_CODES[isSplit ? "problem" : toCheckVerdict(verdict)];
}
