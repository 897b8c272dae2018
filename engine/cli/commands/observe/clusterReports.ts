/** The current report of each cluster that `observe` shows. Text, JSON, exit code, metrics and alarms all get it here. */
import { assert } from "../../../base/assert.ts";
import { isMerge } from "../../../view/kinds/findingKinds.ts";
import type { CensusView } from "../../../view/pool/census.ts";
import type { Hints } from "../../../view/report/inputs.ts";
import { separation } from "../../../service/advice/separation.ts";
import { makeReport } from "../../../judge/makeReport.ts";
import { PoolComparison } from "../../../observe/cluster/poolComparison.ts";
import { isGiven, givenId } from "../../../observe/cluster/session.ts";
import { DECISION_WORDS } from "../../../observe/monitor/decision.ts";
import type { MonitoredCluster } from "../../../observe/monitor/monitor.ts";
import { twoHalves } from "../../../observe/cluster/twoHalves.ts";
import { asOnePool } from "../../../view/separation/declaredPools.ts";
import { isAnswering, looksMerged } from "../../../view/members/poolFacts.ts";
import type { LiveReadings } from "../../../view/report/inputs.ts";
import type { Report } from "../../../view/report/report.ts";
import type { PoolView } from "../../../view/pool/poolView.ts";
import { showSamePool } from "../../../view/cluster/sameCluster.ts";
import type { WholeCluster } from "../../../view/cluster/wholeCluster.ts";
import type { PoolWords } from "../../../service/advice/accessArguments.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import type { WatchedCluster } from "../../../service/watch/watchedCluster.ts";

export interface ReportedCluster {
  readonly whole: WholeCluster;
  readonly readings: LiveReadings;
  readonly report: Report;
  /** The commands in the report's advice. */
  readonly hints: Hints;
}

interface TypedPool {
  readonly session: LocalSession;
  readonly name: string;
  readonly words: PoolWords;
}

/** Without any news, a report is made again after this time, because readings age. */
const FRESH_MS = 1_000;

export class ClusterReports {
  private readonly typed: TypedPool[] = [];
  /** For each further address of a cluster, the one whose table shows it. They stay together while an agent restarts. */
  private readonly mains = new Map<LocalSession, LocalSession>();
  private readonly comparison = new PoolComparison(twoHalves);
  private readonly answers = new WeakMap<
    CensusView,
    { findings: PoolView["findings"]; words: PoolWords; hints: Hints }
  >();
  private current = new Map<LocalSession, ReportedCluster>();
  private madeFrom = { atMs: -Infinity, views: new Set<PoolView | undefined>() };

  /** Without `showsFederation`, only the named pools are printed, so each of them answers for its whole cluster. */
  constructor(
    private readonly cluster: WatchedCluster,
    private readonly showsFederation = false,
  ) {}

  /** Adds a pool that the user has named, once it has answered. */
  add(pool: TypedPool): void {
    this.typed.push(pool);

    // Its answer may show that it isn't the peer that it was taken for. An API may also have answered before its guest.
    this.mains.delete(pool.session);
    for (const { main, parts } of this.cluster.watch.clusters())
      for (const part of parts.filter((each) => isShownWith(main, each))) this.join(part, main);
    this.madeFrom.atMs = -Infinity;
  }

  /** The session in whose table this one is shown. */
  mainOf(session: LocalSession): LocalSession {
    const named = this.cluster.given.find(({ pool }) => pool.id === givenId(session.pool.id)) ?? session;
    return this.mains.get(named) ?? named;
  }

  of(session: LocalSession): ReportedCluster {
    const reported = this.all().get(this.mainOf(session));
    assert(reported !== undefined, `${session.pool.name} hasn't answered`);
    return reported;
  }

  viewOf({ view, pool }: LocalSession): PoolView {
    assert(view !== undefined, `${pool.name} hasn't answered`);
    return this.cluster.isOnePool ? asOnePool(view) : view;
  }

  /** Each cluster with its report, even before its first answer. */
  judged(): MonitoredCluster<LocalSession>[] {
    return this.cluster.given
      .filter((session) => this.mainOf(session) === session)
      .map((main) => {
        const own = this.all().get(main);
        if (own !== undefined)
          return { ...own, main, parts: this.partsOf(main), report: this.withoutShared(own) };

        const silent = this.cluster.watch.read({ main, parts: [] });
        return { ...silent, report: makeReport(silent.readings) };
      });
  }

  /** All that read the cluster in whose table this session is shown. */
  sessionsOf(session: LocalSession): LocalSession[] {
    const main = this.mainOf(session);
    return [main, ...this.partsOf(main)];
  }

  private partsOf(main: LocalSession): LocalSession[] {
    return this.cluster.list().filter((each) => each !== main && this.mainOf(each) === main);
  }

  /** Of two addresses that are one pool, only the second reports that. Two names both do, each with its own pager. */
  private withoutShared(own: ReportedCluster): Report {
    const all = [...this.all().values()];
    const problems = own.report.problems.filter(({ live }) => {
      const [first, second] = all.filter(
        ({ whole }) => live && whole.pools[0]?.compared.includes(live.finding),
      );
      return (
        first === undefined ||
        second === undefined ||
        (second === own && first.report.problems.some((each) => each.live?.finding === live?.finding))
      );
    });
    return { ...own.report, problems };
  }

  all(): ReadonlyMap<LocalSession, ReportedCluster> {
    const nowMs = Date.now();
    const views = this.cluster.list().map(({ view }) => view);
    if (nowMs - this.madeFrom.atMs >= FRESH_MS || !views.every((view) => this.madeFrom.views.has(view))) {
      this.current = this.make(nowMs);
      this.madeFrom = { atMs: nowMs, views: new Set(views) };
    }
    return this.current;
  }

  private join(part: LocalSession, main: LocalSession): void {
    const from = this.mainOf(part);
    const to = this.mainOf(main);
    for (const each of this.cluster.given)
      if (from !== to && this.mainOf(each) === from) this.mains.set(each, to);
  }

  /** The address for the commands in a step: the first one, unless its agent is down. */
  private answeringIn(main: LocalSession): TypedPool | undefined {
    const answering = this.typed.filter(
      ({ session }) => this.mainOf(session) === main && isAnswering(this.viewOf(session)),
    );
    return answering.find(({ session }) => session === main) ?? answering[0];
  }

  /** The commands for both answers to "one pool or two?". They take a census, so they are kept while that stands. */
  private answersFor(view: PoolView, words: PoolWords): Hints {
    const { census, findings } = view;
    if (census === undefined || (census.question === undefined && !findings.some(isMerge))) return {};

    const known = this.answers.get(census);
    if (known?.findings === findings && known.words === words) return known.hints;
    const accept = this.cluster.state?.isWatcher === true ? this.cluster.state.acceptCommand : undefined;
    const hints = {
      ...separation(view, words),
      onePool:
        accept === undefined
          ? `lanekeeper observe ${words.observing()} --one-pool`
          : `${accept} ${DECISION_WORDS.onePool}`,
    };
    this.answers.set(census, { findings, words, hints });
    return hints;
  }

  private make(nowMs: number): Map<LocalSession, ReportedCluster> {
    const mains = this.typed.flatMap(({ session, name, words }) => {
      const { view } = session;
      return view === undefined || this.mains.has(session)
        ? []
        : { session, name, view, words, source: words.reading(view) };
    });

    // In Kubernetes, the pods show whether two pools are one.
    const isInKubernetes = mains.some(({ session }) => session.pool.api?.kind === "kubernetes");
    const found = isInKubernetes ? [] : this.comparison.update(mains, nowMs);

    return new Map(
      mains.map((main, at) => {
        const { whole, readings } = this.cluster.watch.read({
          main: main.session,
          parts: this.partsOf(main.session),
          compared: [...(found[at] ?? []), ...(at === 0 ? this.cluster.comparedWithOthers() : [])],
        });
        assert(whole !== undefined, `${main.name} hasn't answered`);

        const { words } = this.answeringIn(main.session) ?? main;
        const given = this.sessionsOf(main.session).filter(({ pool }) => isGiven(pool));
        const hints = { source: words.answering(given), ...this.answersFor(whole.own, words) };
        const report = makeReport(readings, hints);
        const isWhole =
          !this.showsFederation && this.partsOf(main.session).some(({ pool }) => !isGiven(pool));
        return [
          main.session,
          { whole, readings, hints, report: isWhole ? { ...report, shares: new Map() } : report },
        ];
      }),
    );
  }
}

/** Pools in Kubernetes, and the gossip addresses of a federation, each get a table of their own. */
function isShownWith(main: LocalSession, { pool, view }: LocalSession): boolean {
  if (!isGiven(pool) || !isGiven(main.pool) || pool.api?.kind === "kubernetes") return false;
  if (main.view?.named !== undefined) return true;
  if (pool.api === undefined)
    return view === undefined || (main.view !== undefined && showSamePool(main.view, view));

  // Two URLs may be those of a merge's sides, which only comparing them makes certain.
  const mayBeSides = main.pool.api !== undefined && main.view !== undefined && looksMerged(main.view);
  return pool.api !== undefined && !mayBeSides;
}
