/** Keeps a watch from repeating what an agent refuses, because each refusal leaves an error in that agent's log. */
import { fail, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { isRefusal } from "../../../../observe/client/connection/apiProblems.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";

/** A refused request isn't repeated for this long. */
const AGAIN_MS = 60_000;
/** The same for a route that is turned off. It takes a restart to turn it on. */
const DISABLED_MS = 3_600_000;
/** A starting server refuses a good token. So a request that has worked is repeated for longer than a page waits. */
const PATIENCE_MS = 40_000;

export class FailedRequests {
  private readonly failedUntil = new Map<string, { at: Instant; problem: PoolProblem }>();
  /** The requests that have worked, with the time of the first refusal since. */
  private readonly worked = new Map<string, Instant | undefined>();

  /** Sends the request, unless `what` is paused after a refusal, or is turned off. Then it returns the same problem. */
  async ask<T>(
    what: string,
    now: Instant,
    ask: () => Promise<Result<T, PoolProblem>>,
  ): Promise<Result<T, PoolProblem>> {
    const failed = this.failedUntil.get(what);
    if (failed !== undefined && now < failed.at) return fail(failed.problem);

    const answer = await ask();
    if (answer.ok) this.worked.set(what, undefined);
    else this.pause(what, answer.error, now);
    return answer;
  }

  /** Lets every request be sent again, because what made it fail may have changed. */
  forget(): void {
    this.failedUntil.clear();
  }

  private pause(what: string, problem: PoolProblem, now: Instant): void {
    const pauseMs = this.pauseAfter(what, problem, now);
    if (pauseMs > 0) this.failedUntil.set(what, { at: now + pauseMs, problem });
  }

  private pauseAfter(what: string, problem: PoolProblem, now: Instant): number {
    if (problem.cause === "disabled") return DISABLED_MS;
    if (!isRefusal(problem)) return 0;
    if (!this.worked.has(what)) return AGAIN_MS;

    const since = this.worked.get(what) ?? now;
    this.worked.set(what, since);
    return now - since < PATIENCE_MS ? 0 : AGAIN_MS;
  }
}
