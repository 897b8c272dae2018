/** Decides when a watch gives up on the agent that it reads, and goes on through another address of the cluster. */
import { givenId, isGiven } from "../../observe/cluster/session.ts";
import type { MonitoredSession } from "../../observe/monitor/monitor.ts";
import { isMisfit, isTransient } from "../../observe/client/connection/problems.ts";
import { isAnswering, lastAnswerMs } from "../../view/members/poolFacts.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { PoolMemory, ReachableAgent } from "../../view/requests/poolProtocol.ts";

export interface MovableSession extends MonitoredSession {
  /** Set once another agent is read in place of the requested one. */
  readonly movedTo: ReachableAgent | undefined;
  /** Goes on through a fallback address, or a remembered server. Undefined if none proves to be of the cluster. */
  failOver(memory: PoolMemory | undefined): Promise<ReachableAgent | undefined>;
  moveTo(address: ReachableAgent): Promise<void>;
}

const TRY_AGAIN_MS = 10_000;

/** Longer than a quick restart, and shorter than the silence that alerts. */
const MOVE_AFTER_MS = 15_000;

/** Whether a watch should move on. An agent that refuses us isn't gone, and is reported instead. */
function isAgentGone(view: PoolView, nowMs: number): boolean {
  const problem = view.reporters[0]?.problem;
  if (view.problems.some(({ kind }) => kind === "unproved")) return true;
  if (problem === undefined || isAnswering(view)) return false;

  const hasStranger = [problem, ...view.problems].some(({ kind }) => kind === "stranger");
  if (hasStranger && isMisfit(problem)) return true;
  // The view's times never go back, even if the clock is set back.
  return isTransient(problem) && Math.max(nowMs, view.atMs) - lastAnswerMs(view) >= MOVE_AFTER_MS;
}

export class Failover<Own extends MovableSession> {
  private readonly dueAtMs = new WeakMap<Own, number>();

  constructor(
    private readonly memoryOf: (session: Own) => PoolMemory | undefined,
    private readonly clock: () => number,
  ) {}

  moveLost(sessions: readonly Own[]): void {
    for (const session of sessions.filter((each) => this.isDue(each))) {
      this.dueAtMs.set(session, Infinity);
      void this.move(session, sessions).finally(() => this.dueAtMs.set(session, this.clock() + TRY_AGAIN_MS));
    }
  }

  private isDue(session: Own): boolean {
    const { pool, view, role, hasEnded } = session;
    if (view === undefined || role !== "guest" || hasEnded || !isGiven(pool)) return false;
    return isAgentGone(view, this.clock()) && this.clock() >= (this.dueAtMs.get(session) ?? 0);
  }

  /** The pools that are read through the same URL, such as the WAN pool, move along. */
  private async move(session: Own, all: readonly Own[]): Promise<void> {
    const address = await session.failOver(this.memoryOf(session));
    if (address === undefined) return;

    const along = all.filter(
      ({ pool }) => pool.api && !isGiven(pool) && givenId(pool.id) === session.pool.id,
    );
    for (const each of along) await each.moveTo(address);
  }
}
