/** The current report of each cluster that `observe` shows. Text, JSON, exit code, metrics and alarms all get it here. */
import { assert } from "../../../base/assert.ts";
import { makeReport } from "../../../judge/makeReport.ts";
import { PoolComparison } from "../../../observe/cluster/poolComparison.ts";
import { isNamed, namedId } from "../../../observe/cluster/session.ts";
import { asOnePool } from "../../../view/meant.ts";
import type { Problem, Report } from "../../../view/report/report.ts";
import type { PoolView } from "../../../view/view.ts";
import { WholeCluster } from "../../../view/wholeCluster.ts";
import type { PoolWords } from "../../input/accessArguments.ts";
import type { LocalSession } from "../../input/localSession.ts";
import type { WatchedCluster } from "../../input/watchedCluster.ts";

export interface ReportedCluster {
  readonly whole: WholeCluster;
  readonly report: Report;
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
  /** For each API that was named beside a guest, that guest. They stay together while the API's agent restarts. */
  private readonly guests = new Map<LocalSession, LocalSession>();
  private readonly comparison = new PoolComparison(true);
  private current = new Map<LocalSession, ReportedCluster>();
  private madeFrom = { atMs: -Infinity, views: new Set<PoolView | undefined>() };

  constructor(
    private readonly cluster: WatchedCluster,
    private readonly isOnePool: boolean,
  ) {}

  /** Adds a pool that the user has named, once it has answered. */
  add(pool: TypedPool): void {
    this.typed.push(pool);

    // The API may have answered before its guest did.
    for (const guest of this.cluster.named)
      for (const part of this.cluster.partsOf(guest)) if (isNamed(part.pool)) this.guests.set(part, guest);
    this.madeFrom.atMs = -Infinity;
  }

  /** The session in whose table this one is shown. */
  mainOf(session: LocalSession): LocalSession {
    const named = this.cluster.named.find(({ pool }) => pool.id === namedId(session.pool.id)) ?? session;
    return this.guests.get(named) ?? named;
  }

  of(session: LocalSession): ReportedCluster {
    const reported = this.all().get(this.mainOf(session));
    assert(reported !== undefined, `${session.pool.name} hasn't answered`);
    return reported;
  }

  viewOf({ view, pool }: LocalSession): PoolView {
    assert(view !== undefined, `${pool.name} hasn't answered`);
    return this.isOnePool ? asOnePool(view) : view;
  }

  /**
   * An alarm carries the name of a pool, so each problem is sent by the one that shows it. A guest speaks for its APIs,
   * and the second of two addresses that are one pool for both.
   */
  problemsSentBy(session: LocalSession): Problem[] {
    const apis = [...this.guests].flatMap(([api, guest]) => (guest === session ? api : []));
    const ids = [session, ...apis].map(({ view }) => view?.info.id);
    const own = this.of(session);
    const all = [...this.all().values()];

    const { problems, notes } = own.report;
    return [...problems, ...notes].filter(({ live }) => {
      if (live === undefined || !ids.includes(live.view.info.id) || this.guests.has(session)) return false;
      const [first, second] = all.filter(({ whole }) => whole.pools[0]?.compared.includes(live.finding));
      return (
        first === undefined ||
        (second === own && first.report.problems.some((each) => each.live?.finding === live.finding))
      );
    });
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

  private make(nowMs: number): Map<LocalSession, ReportedCluster> {
    const mains = this.typed.flatMap(({ session, name, words }) => {
      const { view } = session;
      return view === undefined || this.guests.has(session)
        ? []
        : { session, name, view, source: words.reading(view) };
    });

    // In Kubernetes, the pods show whether two pools are one.
    const isInKubernetes = mains.some(({ session }) => session.pool.api?.kind === "kubernetes");
    const found = isInKubernetes ? [] : this.comparison.update(mains, nowMs);

    return new Map(
      mains.map((main, at) => {
        const parts = this.cluster
          .list()
          .filter((each) => each !== main.session && this.mainOf(each) === main.session);
        const others = parts.flatMap((part) =>
          part.view === undefined ? [] : { view: this.viewOf(part), nowMs },
        );
        const whole = new WholeCluster(
          { view: this.viewOf(main.session), nowMs, compared: found[at] ?? [] },
          others,
        );
        return [main.session, { whole, report: makeReport({ cluster: whole }) }];
      }),
    );
  }
}
