/**
 * Tests whether the asked agent can reach one Raft leader, by sending a request that only the leader can answer.
 * `RaftReader` has one probe for the agent's own cluster, and one for each other datacenter or region. It calls `send`
 * in each poll (a "round"). `LeaderPath` turns the series of attempts into a verdict (a `LeaderProof`).
 *
 * For example, an agent in fra names the leader of ams, but the request to that leader times out: the verdict is
 * "failed". After a second timeout it is "broken". An attempt that hangs continues in the background, so it doesn't
 * stall the polling.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { msg } from "../../../../base/message.ts";
import type { Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { LeaderPath, type LeaderAttempt } from "../../../../observe/client/raft/leaderPath.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { LeaderProof } from "../../../../view/pool/raft.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";

type Status = Result<RaftStatus, PoolProblem>;

/** How long a round waits for an attempt before it goes on with the previous result, ms. */
const PATIENCE_MS = 1_000;

/** Resolves when `work` is done, or after `PATIENCE_MS` if that is sooner. The work isn't cancelled. */
export function briefly(work: Promise<void>): Promise<void> {
  return Promise.race([work, sleep(PATIENCE_MS, undefined, { ref: false })]);
}

export class LeaderProbe {
  readonly path = new LeaderPath();
  /** The latest answer to who leads. */
  status: Status | undefined;
  private pending: Promise<void> | undefined;
  /** Whether the attempts have ever led to a conclusion. A single timeout isn't one. */
  hasDecided = false;

  constructor(
    private readonly askWhoLeads: (now: Instant) => Promise<Status>,
    private readonly askLeader: (now: Instant) => Promise<Result<unknown, PoolProblem>>,
  ) {}

  /**
   * Begins an attempt, unless one is under way, and waits briefly for it. Pass `known` if the status was already read.
   */
  async send(now: Instant, known?: Status): Promise<void> {
    this.pending ??= this.run(now, known).finally(() => (this.pending = undefined));
    await briefly(this.pending);
  }

  /** Waits for the attempt, if there is no earlier result to show in its place. */
  async firstResult(now: Instant, isOneLook: boolean): Promise<void> {
    if (!this.hasDecided) await this.pending;
    if (isOneLook) this.path.decideEarly(now);
  }

  /** Ends the wait for a first result. Attempts go on, and show when the path works again. */
  giveUp(): void {
    this.path.giveUp();
    this.hasDecided = true;
  }

  /**
   * The verdict to report. It is "unchecked" without a leader. A newly elected leader counts as "failed" until an
   * attempt has reached it.
   */
  proofFor(status: Status | undefined): LeaderProof {
    if (status?.ok && status.value.leader === "") return { outcome: "unchecked" };
    return this.path.proof ?? { outcome: "failed", reason: msg`An election may be under way.` };
  }

  private async run(now: Instant, known: Status | undefined): Promise<void> {
    this.status = known ?? (await this.askWhoLeads(now));
    this.path.update(now, await this.attempt(now, this.status));
    this.hasDecided ||= !this.path.isUndecided;
  }

  private async attempt(now: Instant, status: Status): Promise<LeaderAttempt> {
    if (!status.ok) return { leader: undefined, problem: status.error };
    const { leader } = status.value;
    if (leader === "") return { leader };

    const answer = await this.askLeader(now);
    if (answer.ok) return { leader };

    // After a timeout, ask again who leads. If the leader has died meanwhile, that is an election, not a network fault.
    const after = answer.error.kind === "timeout" ? await this.askWhoLeads(now) : status;
    if (after.ok) this.status = after;
    return { leader: after.ok ? after.value.leader : leader, problem: answer.error };
  }
}
