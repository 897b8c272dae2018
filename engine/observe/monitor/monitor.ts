/**
 * Follows clusters over time. A host has sessions that read pools, and calls these in each round:
 *
 *     await monitor.read();                          heeds the answers, and finds further pools
 *     const events = monitor.follow(monitor.judge());    reports, and what they mean for the incidents
 *     monitor.save();                                once the host has dealt with the events
 *
 * Each report is made with what the earlier ones have shown, and with what the user has answered.
 */
import { withProgress } from "../../incidents/acceptances.ts";
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import { endedByUser, withRunbooks, type RunbookMerge } from "../../incidents/merges.ts";
import { shownReport } from "../../incidents/shownReport.ts";
import { backgroundOf, inherit, type Tracking } from "../../incidents/track.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { changeOf, isSameId, type Surprise } from "../../view/pool/clusterIds.ts";
import type { Background, Condition } from "../../view/report/background.ts";
import { knownMergesIn, type Report } from "../../view/report/report.ts";
import type { KnownMerge } from "../../view/separation/knownMerge.ts";
import { isOutgrown, type MeantPool } from "../../view/separation/declaredPools.ts";
import { ClusterWatch, type ObservedCluster } from "../cluster/clusterWatch.ts";
import {
  namedIn,
  testClusterOf,
  type Session,
  type SessionGroup,
  type SessionHost,
} from "../cluster/session.ts";
import { statementsFor, topicOf, type Answer, type Statement } from "./decision.ts";
import type { Memory } from "./memory.ts";

export interface MonitoredSession extends Session {
  setMeant(meant: readonly MeantPool[]): void;
}

export interface MonitorHost<Own extends Session> extends SessionHost<Own> {
  /** The ids under which this pool's cluster may be remembered, also of addresses that aren't read now. */
  waysOf(poolId: string): readonly string[];
  /** Whether what is known of this pool outlasts the process. */
  isKept(poolId: string): boolean;
  /** The merges that runbooks separate in the cluster with these ways, the newest first. */
  runbooksOf?(ways: readonly string[]): readonly RunbookMerge[];
}

export interface MonitoredCluster<Own extends Session> extends ObservedCluster<Own> {
  readonly report: Report;
}

export interface ClusterEvent<Own extends Session> {
  readonly cluster: MonitoredCluster<Own>;
  readonly event: IncidentEvent;
}

export class Monitor<Own extends MonitoredSession> {
  readonly watch: ClusterWatch<Own>;
  /** The answers that hold in this round. */
  private answers: readonly Answer[] = [];
  private questions: readonly Statement[] = [];

  constructor(
    private readonly host: MonitorHost<Own>,
    readonly memory: Memory,
    private readonly clock: () => number,
  ) {
    this.watch = new ClusterWatch(host, clock, {
      clusters: memory.clusters,
      backgroundOf: (named) => this.backgroundOf(named),
      acceptsChange: (session, surprise) => this.acceptsChange(session, surprise),
    });
  }

  /** Acts on what the sessions have read, and on new answers. Resolves with false if there was no further pool to try. */
  read(): Promise<boolean> {
    this.heedAnswers();
    return this.watch.renew();
  }

  judge(reportOn = ({ readings }: ObservedCluster<Own>) => makeReport(readings)): MonitoredCluster<Own>[] {
    return this.watch.clusters().map((cluster) => ({ ...cluster, report: reportOn(cluster) }));
  }

  /** Continues each cluster's story. `earlier` gives incidents that another process has left for it. */
  follow(
    clusters: readonly MonitoredCluster<Own>[],
    earlier: (cluster: MonitoredCluster<Own>) => readonly Incident[] = () => [],
  ): ClusterEvent<Own>[] {
    // An address that is silent at the start leaves its story to one that answers.
    const answeringFirst = [...clusters].sort((a, b) => Number(!a.whole) - Number(!b.whole));
    const events = answeringFirst.flatMap((cluster) =>
      this.continueStory(cluster, earlier(cluster)).map((event) => ({ cluster, event })),
    );

    for (const session of this.host.list()) this.memory.pools.update(session, this.clock());
    if (clusters.some(({ whole }) => whole))
      this.questions = clusters.flatMap(({ report }) => statementsFor(report));
    this.memory.names.update(
      clusters.map((each) => ({ report: each.report, incidents: this.incidentsOf(each) })),
      this.clock(),
    );
    for (const answer of this.answers) if (this.isSpent(answer, clusters)) this.lapse(answer);
    this.heedAnswers();
    return events;
  }

  save(): void {
    const { host, memory } = this;
    const observed = host.list().map(({ pool }) => pool.id);
    memory.answers.keep(observed);
    memory.stories.keep(observed, (id) => host.isKept(id), this.clock());
    if (JSON.stringify(this.questions) !== JSON.stringify(memory.store.read("questions") ?? []))
      memory.store.write("questions", this.questions);
  }

  /** The open incidents of a cluster, and those that have just ended. */
  incidentsOf(cluster: SessionGroup<Own>): readonly Incident[] {
    return this.memory.stories.incidentsOf(namedIn(cluster).pool.id);
  }

  /** The cluster's report for a screen, with the incidents that are unread or recovering. */
  shownReportOf(cluster: MonitoredCluster<Own>): Report {
    return shownReport(cluster.report, this.incidentsOf(cluster), this.timeOf(cluster));
  }

  /** Notes what the user says about this pool. It counts from the next `read`. */
  answer(session: Own, statement: Statement): void {
    const { pool } = session;
    const clusterId = this.memory.clusters.knownAt(this.waysOf(pool.id))?.id;
    const answer = { ...statement, pool: pool.id, atMs: this.clock(), ...(clusterId && { clusterId }) };
    this.memory.answers.add(answer, testClusterOf(session) === undefined);
  }

  takeBack({ pool }: Own, isGone: (statement: Statement) => boolean): void {
    const ways = this.waysOf(pool.id);
    this.memory.answers.remove((answer) => ways.includes(answer.pool ?? "") && isGone(answer));
  }

  backgroundOf({ pool }: Own): Background {
    const ways = this.waysOf(pool.id);
    const background = backgroundOf(this.withAnswers(this.memory.stories.trackingOf(ways), ways));
    return {
      ...background,
      merges: withRunbooks(background.merges ?? [], this.host.runbooksOf?.(ways) ?? []),
    };
  }

  private continueStory(cluster: MonitoredCluster<Own>, earlier: readonly Incident[]): IncidentEvent[] {
    const { stories } = this.memory;
    const { id } = namedIn(cluster).pool;
    const partIds = [cluster.main, ...cluster.parts].map(({ pool }) => pool.id);
    const ways = [...partIds, ...this.waysOf(id)];

    // The story of a way that now shows another cluster stays with that way.
    const isFree = (way: string): boolean =>
      !stories.isWatched(way) && !this.host.list().some(({ pool, view }) => pool.id === way && view);
    const others = [...new Set(ways)].filter((way) => way !== id && (partIds.includes(way) || isFree(way)));

    return stories.follow(id, others, cluster.report, this.timeOf(cluster), (tracking) =>
      this.withAnswers(earlier.length > 0 ? inherit(tracking, earlier) : tracking, ways),
    );
  }

  private withAnswers(tracking: Tracking, ways: readonly string[]): Tracking {
    const answers = this.answersAbout(ways);
    const given = answers.flatMap(({ by, why, ...each }) =>
      each.kind === "condition" ? { condition: each.condition, by, why } : [],
    );
    const ends = answers.filter((each) => each.kind === "merge");
    return {
      ...tracking,
      accepted: withProgress(given, tracking.accepted ?? []),
      merges: endedByUser(tracking.merges ?? [], ends),
    };
  }

  private heedAnswers(): void {
    this.answers = this.memory.answers.holding(this.clock());
    for (const answer of this.answers) if (this.isOfOtherId(answer)) this.lapse(answer);

    for (const session of this.host.list()) {
      const { pool, view } = session;
      for (const answer of this.answersAbout([pool.id]))
        if (view && answer.kind === "meant" && isOutgrown(answer.meant, view)) this.lapse(answer);

      const meant = this.memory.answers.meantFor(pool.id, this.clock());
      if (JSON.stringify(meant) !== JSON.stringify(session.meant)) session.setMeant(meant);
    }
  }

  /** Whether the answer has served its purpose, or has proved wrong. */
  private isSpent(answer: Answer, clusters: readonly MonitoredCluster<Own>[]): boolean {
    const read = clusters.flatMap((cluster) => {
      const { id } = namedIn(cluster).pool;
      const isAbout = answer.pool === undefined || this.waysOf(id).includes(answer.pool);
      return isAbout ? { ...cluster, tracking: this.memory.stories.trackingOf([id]) } : [];
    });

    if (answer.kind === "condition")
      return read.some(({ tracking }) => !hasCondition(tracking, answer.condition));
    if (answer.kind !== "merge" || read.length === 0) return false;

    const isIt = ({ sinceMs }: KnownMerge): boolean => sinceMs === answer.sinceMs;
    const hasMetAgain = read.some(({ report }) =>
      knownMergesIn(report).some((each) => isIt(each) && each.separation.isMixed),
    );
    return (answer.isClean && hasMetAgain) || read.every(({ tracking }) => !tracking.merges?.some(isIt));
  }

  private isOfOtherId({ clusterId, pool, kind }: Answer): boolean {
    // An accepted change may end the merge of the same click.
    if (clusterId === undefined || kind === "merge") return false;
    const pools = pool === undefined ? this.host.list().map((each) => each.pool.id) : [pool];
    const known = pools.flatMap((id) => this.memory.clusters.knownAt(this.waysOf(id)) ?? []);
    return known.length > 0 && !known.some(({ id }) => isSameId(id, clusterId));
  }

  private acceptsChange({ pool }: Own, surprise: Surprise): boolean {
    const newId = surprise.others.length === 0 ? (surprise.changed?.to ?? []) : [];
    const answer = this.answersAbout(this.waysOf(pool.id)).find((each) =>
      each.kind === "newId"
        ? newId.some((key) => key.startsWith(each.id))
        : each.kind === "change" && each.change === changeOf(surprise),
    );
    if (answer !== undefined) this.lapse(answer);
    return answer !== undefined;
  }

  private lapse(answer: Answer): void {
    this.memory.answers.lapse(answer);
    this.answers = this.answers.filter((each) => each !== answer);
  }

  private answersAbout(ways: readonly string[]): Answer[] {
    return this.answers.filter(({ pool }) => pool === undefined || ways.includes(pool));
  }

  private waysOf(poolId: string): string[] {
    return [poolId, ...this.host.waysOf(poolId)];
  }

  /** A simulated cluster has a clock of its own. */
  private timeOf({ whole }: ObservedCluster<Own>): number {
    return whole?.pools[0]?.nowMs ?? this.clock();
  }
}

function hasCondition({ accepted = [] }: Tracking, wanted: Condition): boolean {
  return accepted.some(
    ({ condition }) =>
      topicOf({ kind: "condition", condition }) === topicOf({ kind: "condition", condition: wanted }),
  );
}
