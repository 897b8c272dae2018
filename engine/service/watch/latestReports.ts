/**
 * Keeps a watch's reports, and makes them anew when a reading or a deadline may change them. In trouble, that is every
 * round. A cluster at rest is judged when a reading brings news, or else every few seconds.
 */
import type { MonitoredCluster } from "../../observe/monitor/monitor.ts";
import { seenForMs } from "../../view/members/poolFacts.ts";
import { hasNews } from "../../view/pool/delta.ts";
import { allIds, type PoolView } from "../../view/pool/poolView.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import type { LocalSession } from "./localSession.ts";

export type JudgedCluster = MonitoredCluster<LocalSession>;

export const ROUND_MS = 1_000;
/** The journal takes a longer time between two reports for a gap in the watch. */
const REST_MS = 5_000;

type Reading = Pick<LocalSession, "view" | "problem" | "aheadMs">;

export interface Judge {
  sessions(): readonly Reading[];
  judge(): JudgedCluster[];
  /** Whether something besides the sessions can change the reports, such as an open incident. */
  isBusy(clusters: readonly JudgedCluster[]): boolean;
}

export class LatestReports {
  private atMs = -Infinity;
  private views: readonly (PoolView | undefined)[] = [];
  private clusters: readonly JudgedCluster[] = [];
  private isCalm = false;

  constructor(
    private readonly host: Judge,
    private readonly clock: () => number,
  ) {}

  /** The same array for as long as nothing was judged anew. */
  current(): readonly JudgedCluster[] {
    const nowMs = this.clock();
    const sessions = this.host.sessions();
    if (this.stillHold(sessions, nowMs)) return this.clusters;

    this.atMs = nowMs;
    this.views = sessions.map(({ view }) => view);
    this.clusters = this.host.judge();
    this.isCalm = this.clusters.every(isCalm);
    return this.clusters;
  }

  /** For a caller that can wait for the next round. If the rounds have stalled, their last report would stay green for good. */
  latest(): readonly JudgedCluster[] {
    return this.clusters.length > 0 && this.clock() - this.atMs < 2 * REST_MS
      ? this.clusters
      : this.current();
  }

  private stillHold(sessions: readonly Reading[], nowMs: number): boolean {
    const ageMs = Math.abs(nowMs - this.atMs);
    if (sessions.length !== this.views.length) return false;
    if (ageMs < ROUND_MS && sessions.every(({ view }, at) => view === this.views[at])) return true;

    const isUnchanged = ({ view, problem, aheadMs }: Reading, at: number): boolean => {
      const before = this.views[at];
      if (view === undefined || before === undefined || problem !== undefined) return false;
      return !hasNews(before, view) && nowMs + aheadMs < (view.overdueAtMs ?? Infinity);
    };
    return this.isCalm && ageMs < REST_MS && sessions.every(isUnchanged) && !this.host.isBusy(this.clusters);
  }
}

/** The judge's deadlines count from a member's change of state, as when a server that has left is missed after five minutes. */
function isCalm({ report, whole }: JudgedCluster): boolean {
  if (whole === undefined || report.problems.length + report.accepted.length > 0) return false;
  return whole.pools.every(({ view, nowMs }) =>
    allIds(view).every((id) => (seenForMs(view, id, nowMs) ?? Infinity) >= NEWS_MS),
  );
}
