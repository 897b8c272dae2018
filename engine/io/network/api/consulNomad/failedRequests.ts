/**
 * Keeps the polling of a Consul or Nomad agent from repeating requests that the agent refuses, because each refusal
 * leaves an error in its log. The classes that query one agent share an instance, and wrap their requests in `ask`.
 *
 * For example, if the token may not read Raft's configuration, `ask("raft", ...)` gets a 403. For the next minute, it
 * returns the same problem without sending anything. Other failures, such as timeouts, cause no pause.
 */
import { fail, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { isRefusal } from "../../../../observe/client/connection/apiProblems.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";

/** A refused request isn't repeated for this long. */
const AGAIN_MS = 60_000;
/**
 * The pause for a route that the agent's config has turned off. It is long, since only a restart can turn the route on.
 */
const DISABLED_MS = 3_600_000;
/**
 * A server that is starting refuses even a good token. So a request that has worked before is paused only after it has
 * been refused for this long. Otherwise a refusal of a few seconds would seem to last a minute, and raise an alarm.
 */
const PATIENCE_MS = 40_000;

export class FailedRequests {
  private readonly failedUntil = new Map<string, { at: Instant; problem: PoolProblem }>();
  /**
   * Has a key for each request that has ever worked. Its value is undefined while it works, and else the time since
   * which it has been refused.
   */
  private readonly worked = new Map<string, Instant | undefined>();

  /**
   * Sends the request and returns its answer. `what` names the request; while that name is paused, its last problem is
   * returned.
   */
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
    // The agent is down, so its next refusals are those of a new start.
    if (problem.kind === "noListener" && this.worked.has(what)) this.worked.set(what, undefined);
    if (!isRefusal(problem)) return 0;
    if (!this.worked.has(what)) return AGAIN_MS;

    const since = this.worked.get(what) ?? now;
    this.worked.set(what, since);
    return now - since < PATIENCE_MS ? 0 : AGAIN_MS;
  }
}
