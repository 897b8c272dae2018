/**
 * Keeps a watch's reports, and makes them anew when a reading or a deadline may change them. In trouble, that is every
 * round. A cluster at rest is judged when a reading brings news, or else every few seconds.
 */
import { areSame } from "../../base/collections.ts";
import type { Session } from "../../observe/cluster/session.ts";
import type { MonitoredCluster } from "../../observe/monitor/monitor.ts";
import { seenForMs } from "../../view/members/poolFacts.ts";
import { hasNews } from "../../view/pool/delta.ts";
import { allIds, type PoolView } from "../../view/pool/poolView.ts";
import { NEWS_MS } from "../../view/report/background.ts";

export const ROUND_MS = 1_000;
/** The journal takes a longer time between two reports for a gap in the watch. */
const REST_MS = 5_000;

type Reading = Pick<Session, "view" | "problem" | "hasEnded" | "aheadMs">;

export interface Judge<Own extends Session> {
  sessions(): readonly Reading[];
  judge(): MonitoredCluster<Own>[];
  /** Whether something besides the sessions can change the reports, such as an open incident. */
  isBusy(clusters: readonly MonitoredCluster<Own>[]): boolean;
}

export class LatestReports<Own extends Session> {
  private atMs = -Infinity;
  private views: readonly (PoolView | undefined)[] = [];
  private clusters: readonly MonitoredCluster<Own>[] = [];
  private isCalm = false;

  constructor(
    private readonly host: Judge<Own>,
    private readonly clock: () => number,
  ) {}

  /** The same array for as long as nothing was judged anew. */
  current(): readonly MonitoredCluster<Own>[] {
    const views = this.host.sessions().map(({ view }) => view);
    const isOfThisRound = Math.abs(this.clock() - this.atMs) < ROUND_MS && areSame(views, this.views);
    return isOfThisRound || this.isAtRest() ? this.clusters : this.renew();
  }

  /** For a host that knows of a change, such as an answer of the user. */
  renew(): readonly MonitoredCluster<Own>[] {
    this.atMs = this.clock();
    this.views = this.host.sessions().map(({ view }) => view);
    this.clusters = this.host.judge();
    this.isCalm = this.clusters.every(isCalm);
    return this.clusters;
  }

  /** For a caller that can wait for the next round. If the rounds have stalled, their last report would stay green for good. */
  latest(): readonly MonitoredCluster<Own>[] {
    return this.clusters.length > 0 && this.clock() - this.atMs < 2 * REST_MS
      ? this.clusters
      : this.current();
  }

  /** Whether all is well, and nothing that was read since the last reports can change them. */
  isAtRest(): boolean {
    const nowMs = this.clock();
    const sessions = this.host.sessions();
    if (!this.isCalm || Math.abs(nowMs - this.atMs) >= REST_MS || sessions.length !== this.views.length)
      return false;

    const isUnchanged = ({ view, problem, hasEnded, aheadMs }: Reading, at: number): boolean => {
      const before = this.views[at];
      if (view === undefined || before === undefined || problem !== undefined || hasEnded) return false;
      return !hasNews(before, view) && nowMs + aheadMs < (view.overdueAtMs ?? Infinity);
    };
    return sessions.every(isUnchanged) && !this.host.isBusy(this.clusters);
  }
}

/** The judge's deadlines count from a member's change of state, as when a server that has left is missed after five minutes. */
function isCalm({ report, whole }: MonitoredCluster<Session>): boolean {
  if (whole === undefined || report.problems.length + report.accepted.length > 0) return false;
  return whole.pools.every(({ view, nowMs }) =>
    allIds(view).every((id) => (seenForMs(view, id, nowMs) ?? Infinity) >= NEWS_MS),
  );
}
