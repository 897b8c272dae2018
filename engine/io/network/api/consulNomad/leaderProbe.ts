/** Sends a request through the agent to one leader, once in each round. One that hangs goes on beside later rounds. */
import { setTimeout as sleep } from "node:timers/promises";
import { msg } from "../../../../base/message.ts";
import type { Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { LeaderPath, type LeaderAttempt } from "../../../../observe/client/raft/leaderPath.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { LeaderProof } from "../../../../view/pool/raft.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";

type Status = Result<RaftStatus, PoolProblem>;

/** How long a round of a watch waits. */
const PATIENCE_MS = 1_000;

/** Waits for the work, but only for a moment. */
export function briefly(work: Promise<void>): Promise<void> {
  return Promise.race([work, sleep(PATIENCE_MS, undefined, { ref: false })]);
}

export class LeaderProbe {
  readonly path = new LeaderPath();
  /** The latest answer to who leads. */
  status: Status | undefined;
  private pending: Promise<void> | undefined;
  /** Whether there has ever been a result to show. */
  hasDecided = false;

  constructor(
    private readonly askWhoLeads: (now: Instant) => Promise<Status>,
    private readonly askLeader: (now: Instant) => Promise<Result<unknown, PoolProblem>>,
  ) {}

  /** Begins an attempt, unless one is under way, and waits a moment for it. `known` saves asking who leads. */
  async send(now: Instant, known?: Status): Promise<void> {
    this.pending ??= this.run(now, known).finally(() => (this.pending = undefined));
    await briefly(this.pending);
  }

  /** Waits for the attempt, if there is no earlier result to show in its place. */
  async firstResult(): Promise<void> {
    if (!this.hasDecided) await this.pending;
  }

  /** Ends the wait for a first result. Attempts go on, and show when the path works again. */
  giveUp(): void {
    this.path.giveUp();
    this.hasDecided = true;
  }

  /** A leader that is named after an election hasn't been reached until an attempt says so. */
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

    // The leader may have died, which is no fault of the path.
    const after = answer.error.kind === "timeout" ? await this.askWhoLeads(now) : status;
    if (after.ok) this.status = after;
    return { leader: after.ok ? after.value.leader : leader, problem: answer.error };
  }
}
