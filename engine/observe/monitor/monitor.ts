/**
 * Follows clusters over time. A host has sessions that read pools, and calls these in each round:
 *
 *     await monitor.read();                          applies the decisions, and finds further pools
 *     const events = monitor.follow(monitor.judge());    reports, and what they mean for the incidents
 *     monitor.save();                                once the host has dealt with the events
 *
 * Each report is made with what the earlier ones have shown, and with what the user has answered.
 */
import { withProgress } from "../../incidents/acceptances.ts";
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import { endedByUser, withRunbooks, type RunbookMerge } from "../../incidents/merges.ts";
import type { JournalLog } from "../../incidents/past/journalLog.ts";
import { shownReport } from "../../incidents/shownReport.ts";
import { backgroundOf, takeOverIncidents, type Tracking } from "../../incidents/track.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { changeOf, isSameId, type Surprise } from "../../view/pool/clusterIds.ts";
import type { ExpectedServers, ServerList } from "../../view/pool/serverList.ts";
import type { Background, Condition } from "../../view/report/background.ts";
import type { EarlierPings, Hints } from "../../view/report/inputs.ts";
import { knownMergesIn, type Report } from "../../view/report/report.ts";
import type { KnownMerge } from "../../view/separation/knownMerge.ts";
import { isOutgrown, type MeantPool } from "../../view/separation/declaredPools.ts";
import { ClusterReader, type ObservedCluster } from "../cluster/clusterReader.ts";
import {
  givenId,
  givenIn,
  testClusterOf,
  type Session,
  type SessionGroup,
  type SessionHost,
} from "../cluster/session.ts";
import { choicesIn, decisionKey, type Decision, type Choice } from "./decision.ts";
import type { PoolEvents } from "./eventCollector.ts";
import type { Memory } from "./memory.ts";
import { expectedAt } from "./serverList.ts";

export interface MonitoredSession extends Session {
  readonly mirror: PoolEvents;
  setMeant(meant: readonly MeantPool[]): void;
}

export interface MonitorHost<Own extends Session> extends SessionHost<Own> {
  /** The ids under which this pool's cluster may be remembered, also of addresses that aren't read now. */
  aliasesOf(poolId: string): readonly string[];
  /** Whether what is known of this pool outlasts the process. */
  isStored(poolId: string): boolean;
  /** The commands for the advice about this cluster. */
  hintsFor?(cluster: ObservedCluster<Own>): Hints;
  /** A single check. It takes less from the memory than a watch, never moves a session, and waits for no server to return. */
  readonly isCheck?: boolean;
  /** The merges that runbooks separate in the cluster with these aliases, the newest first. */
  runbooksOf?(aliases: readonly string[]): readonly RunbookMerge[];
}

export interface MonitoredCluster<Own extends Session> extends ObservedCluster<Own> {
  readonly report: Report;
}

export interface ClusterEvent<Own extends Session> {
  readonly cluster: MonitoredCluster<Own>;
  readonly event: IncidentEvent;
}

export class Monitor<Own extends MonitoredSession> {
  readonly reader: ClusterReader<Own>;
  /** The results of health checks, by the id of the cluster's main pool. They count in its reports. */
  readonly pings = new Map<string, EarlierPings>();
  /** The decisions that hold in this round. */
  private decisions: readonly Decision[] = [];
  private choices: readonly Choice[] = [];

  constructor(
    private readonly host: MonitorHost<Own>,
    readonly memory: Memory,
    private readonly clock: () => number,
  ) {
    this.reader = new ClusterReader(host, clock, {
      clusters: memory.clusters,
      backgroundOf: (given) => this.backgroundOf(given),
      serversOf: (session) => this.serversOf(session),
      expectedServersOf: (session) => this.expectedServersOf(session),
      acceptsChange: (session, surprise) => this.acceptsChange(session, surprise),
    });
  }

  /** Acts on what the sessions have read, and on new decisions. Resolves with false if there was no further pool to try. */
  read(): Promise<boolean> {
    this.applyDecisions();
    if (this.host.isCheck === true) this.catchUpServers();
    return this.reader.renew();
  }

  judge(): MonitoredCluster<Own>[] {
    return this.reader.clusters().map((cluster) => ({ ...cluster, report: this.reportOn(cluster) }));
  }

  /** Every report of a watch is made here. An output's own `hints` go before the host's. */
  reportOn(cluster: ObservedCluster<Own>, hints: Hints = {}): Report {
    return makeReport(
      { ...cluster.readings, pings: this.pings.get(cluster.main.pool.id) },
      { ...this.host.hintsFor?.(cluster), ...hints },
    );
  }

  /** Continues each cluster's journal. `earlier` gives incidents that another process has left for it. */
  follow(
    clusters: readonly MonitoredCluster<Own>[],
    earlier: (cluster: MonitoredCluster<Own>) => readonly Incident[] = () => [],
  ): ClusterEvent<Own>[] {
    // An address that is silent at the start leaves its journal to one that answers.
    const answeringFirst = clusters.toSorted((a, b) => Number(!a.whole) - Number(!b.whole));
    const events = answeringFirst.flatMap((cluster) =>
      this.continueJournal(cluster, earlier(cluster)).map((event) => ({ cluster, event })),
    );

    for (const session of this.host.list()) this.memory.pools.update(session, this.clock());
    if (clusters.some(({ whole }) => whole))
      this.choices = clusters.flatMap(({ report }) => choicesIn(report));
    this.memory.names.update(
      clusters.map((each) => ({ report: each.report, incidents: this.incidentsOf(each) })),
      this.clock(),
    );
    for (const decision of this.decisions) if (this.isObsolete(decision, clusters)) this.lapse(decision);
    this.applyDecisions();
    return events;
  }

  save(): void {
    const { host, memory } = this;
    const observed = host.list().map(({ pool }) => pool.id);
    for (const id of this.pings.keys()) if (!observed.includes(id)) this.pings.delete(id);
    memory.decisions.prune(observed);
    memory.servers.save(observed, (id) => host.isStored(id));
    memory.journals.save(observed, (id) => host.isStored(id), this.clock());
    if (JSON.stringify(this.choices) !== JSON.stringify(memory.store.read("questions") ?? []))
      memory.store.write("questions", this.choices);
  }

  /** The open incidents of a cluster, and those that have just ended. */
  incidentsOf(cluster: SessionGroup<Own>): readonly Incident[] {
    return this.memory.journals.incidentsOf(givenIn(cluster).pool.id);
  }

  /** The cluster's journal, for `readJournal`. */
  logOf(cluster: SessionGroup<Own>): JournalLog {
    return this.memory.journals.logOf(givenIn(cluster).pool.id);
  }

  /** The cluster's report for a screen, with the incidents that are unread or recovering. */
  shownReportOf(cluster: MonitoredCluster<Own>): Report {
    return shownReport(cluster.report, this.incidentsOf(cluster), this.timeOf(cluster));
  }

  /** Notes what the user says about this pool. It counts from the next `read`. */
  decide(session: Own, choice: Choice): void {
    const { pool } = session;
    const clusterId = this.memory.clusters.knownAt(this.aliasesOf(pool.id))?.id;
    const decision = { ...choice, pool: pool.id, atMs: this.clock(), ...(clusterId && { clusterId }) };
    this.memory.decisions.add(decision, testClusterOf(session) === undefined);
  }

  revoke({ pool }: Own, isGone: (choice: Choice) => boolean): void {
    const aliases = this.aliasesOf(pool.id);
    this.memory.decisions.remove((decision) => aliases.includes(decision.pool ?? "") && isGone(decision));
  }

  backgroundOf({ pool }: Own): Background {
    const aliases = this.aliasesOf(pool.id);
    const background = backgroundOf(this.withDecisions(this.memory.journals.trackingOf(aliases), aliases));
    return {
      ...background,
      merges: withRunbooks(background.merges ?? [], this.host.runbooksOf?.(aliases) ?? []),
    };
  }

  /** Which servers the detectors of this pool are to expect. */
  expectedServersOf(session: Own): ExpectedServers[] {
    const nowMs = this.host.isCheck === true ? Infinity : this.clock() + session.aheadMs;
    return this.serversOf(session).map((list) => expectedAt(list, nowMs));
  }

  private serversOf({ pool }: Own): readonly ServerList[] {
    return this.memory.servers.of(this.aliasesOf(givenId(pool.id)));
  }

  private catchUpServers(): void {
    const { journals, servers } = this.memory;
    if (this.host.list().every((session) => this.serversOf(session).length === 0)) return;

    for (const cluster of this.reader.clusters()) {
      const aliases = [cluster.main, ...cluster.parts].flatMap(({ pool }) => this.aliasesOf(pool.id));
      if (cluster.whole) servers.catchUp(aliases, cluster.whole, journals.readAtMs(aliases), this.clock());
    }
  }

  private continueJournal(cluster: MonitoredCluster<Own>, earlier: readonly Incident[]): IncidentEvent[] {
    const { journals } = this.memory;
    const { id } = givenIn(cluster).pool;
    const partIds = [cluster.main, ...cluster.parts].map(({ pool }) => pool.id);
    const aliases = [...partIds, ...this.aliasesOf(id)];

    // The journal of an address that now shows another cluster stays with that address.
    const isFree = (alias: string): boolean =>
      !journals.isWatched(alias) && !this.host.list().some(({ pool, view }) => pool.id === alias && view);
    const others = [...new Set(aliases)].filter(
      (alias) => alias !== id && (partIds.includes(alias) || isFree(alias)),
    );

    const given = [...new Set([id, ...partIds.map(givenId)])];
    this.memory.servers.follow(given, others, cluster.report, this.timeOf(cluster));
    const mirrors = [cluster.main, ...cluster.parts].map(({ mirror }) => mirror);
    journals.collect(id, mirrors, cluster.report);
    return journals.follow(id, others, cluster.report, this.timeOf(cluster), (tracking) =>
      this.withDecisions(earlier.length > 0 ? takeOverIncidents(tracking, earlier) : tracking, aliases),
    );
  }

  private withDecisions(tracking: Tracking, aliases: readonly string[]): Tracking {
    const decisions = this.decisionsAbout(aliases);
    const given = decisions.flatMap(({ by, why, ...each }) =>
      each.kind === "condition" ? { condition: each.condition, by, why } : [],
    );
    const ends = decisions.filter((each) => each.kind === "merge");
    return {
      ...tracking,
      accepted: withProgress(given, tracking.accepted ?? []),
      merges: endedByUser(tracking.merges ?? [], ends),
    };
  }

  private applyDecisions(): void {
    this.decisions = this.memory.decisions.active(this.clock());
    for (const decision of this.decisions) if (this.isAboutOtherCluster(decision)) this.lapse(decision);

    for (const session of this.host.list()) {
      const { pool, view } = session;
      for (const decision of this.decisionsAbout([pool.id]))
        if (view && decision.kind === "meant" && isOutgrown(decision.meant, view)) this.lapse(decision);

      const meant = this.memory.decisions.meantFor(pool.id, this.clock());
      if (JSON.stringify(meant) !== JSON.stringify(session.meant)) session.setMeant(meant);
    }
  }

  /** Whether the decision has served its purpose, or has proved wrong. */
  private isObsolete(decision: Decision, clusters: readonly MonitoredCluster<Own>[]): boolean {
    const read = clusters.flatMap((cluster) => {
      const { id } = givenIn(cluster).pool;
      const isAbout = decision.pool === undefined || this.aliasesOf(id).includes(decision.pool);
      return isAbout ? { ...cluster, tracking: this.memory.journals.trackingOf([id]) } : [];
    });

    if (decision.kind === "condition")
      return read.some(({ tracking }) => !hasCondition(tracking, decision.condition));
    if (decision.kind !== "merge" || read.length === 0) return false;

    const isIt = ({ sinceMs }: KnownMerge): boolean => sinceMs === decision.sinceMs;
    const hasMetAgain = read.some(({ report }) =>
      knownMergesIn(report).some((each) => isIt(each) && each.separation.isMixed),
    );
    return (decision.isClean && hasMetAgain) || read.every(({ tracking }) => !tracking.merges?.some(isIt));
  }

  private isAboutOtherCluster({ clusterId, pool, kind }: Decision): boolean {
    // An accepted change may end the merge of the same click.
    if (clusterId === undefined || kind === "merge") return false;
    const pools = pool === undefined ? this.host.list().map((each) => each.pool.id) : [pool];
    const known = pools.flatMap((id) => this.memory.clusters.knownAt(this.aliasesOf(id)) ?? []);
    return known.length > 0 && !known.some(({ id }) => isSameId(id, clusterId));
  }

  private acceptsChange({ pool }: Own, surprise: Surprise): boolean {
    const newId = surprise.others.length === 0 ? (surprise.changed?.to ?? []) : [];
    const decision = this.decisionsAbout(this.aliasesOf(pool.id)).find((each) =>
      each.kind === "newId"
        ? newId.some((key) => key.startsWith(each.id))
        : each.kind === "change" && each.change === changeOf(surprise),
    );
    if (decision !== undefined) this.lapse(decision);
    return decision !== undefined;
  }

  private lapse(decision: Decision): void {
    this.memory.decisions.lapse(decision);
    this.decisions = this.decisions.filter((each) => each !== decision);
  }

  private decisionsAbout(aliases: readonly string[]): Decision[] {
    return this.decisions.filter(({ pool }) => pool === undefined || aliases.includes(pool));
  }

  private aliasesOf(poolId: string): string[] {
    return [poolId, ...this.host.aliasesOf(poolId)];
  }

  /** A simulated cluster has a clock of its own. */
  private timeOf({ whole }: ObservedCluster<Own>): number {
    return whole?.pools[0]?.nowMs ?? this.clock();
  }
}

function hasCondition({ accepted = [] }: Tracking, wanted: Condition): boolean {
  return accepted.some(
    ({ condition }) =>
      decisionKey({ kind: "condition", condition }) === decisionKey({ kind: "condition", condition: wanted }),
  );
}
