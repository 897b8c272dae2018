/** Tells from a series of requests whether the path from one agent to one leader works. */
import { msg } from "../../../base/message.ts";
import type { Instant } from "../../../base/time.ts";
import type { LeaderProof } from "../../../view/pool/raft.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { isFailure } from "../connection/apiProblems.ts";

/** A follower names a dead leader for up to three heartbeat timeouts of 5 s. Source: raft raft.go, runFollower. */
const LASTING_MS = 15_000;
/** Enough to ask four servers of another datacenter: Consul takes the next after each failure. Source: router, NotifyFailedServer. */
const UNANSWERED_MS = 5_000;

export interface LeaderAttempt {
  /** Who was named as the leader at its end; "" for none. Undefined if even that question failed. */
  readonly leader: string | undefined;
  readonly problem?: PoolProblem;
}

export class LeaderPath {
  /** Undefined while there is no leader to reach. */
  proof: LeaderProof | undefined;
  private leader: string | undefined;
  /** The timeouts and connection errors in a row. */
  private misses: { readonly since: Instant; timeouts: number; isLeaderNamed: boolean } | undefined;

  /** Whether further attempts will show the path to be broken, or to work. */
  get isUndecided(): boolean {
    return this.misses !== undefined && this.proof?.outcome !== "broken";
  }

  update(now: Instant, { leader, problem }: LeaderAttempt): void {
    const isElection = leader === "" || (leader !== undefined && leader !== (this.leader ?? leader));
    this.leader = leader ?? this.leader;
    if (isElection) this.conclude(undefined);
    if (leader === "") return;

    if (problem === undefined) return this.conclude({ outcome: "reached" });
    if (problem.kind === "timeout" || problem.cause === "rpc") return this.miss(now, problem, leader);

    // Behind a proxy that passes only the question who leads, its answer is all that can show a repair.
    const isMended = !isFailure(problem) && leader !== undefined && this.misses?.isLeaderNamed === false;
    if (this.proof?.outcome === "broken" && !isMended) return;
    this.conclude({ outcome: isFailure(problem) ? "failed" : "unchecked", reason: problem.message });
  }

  /** Calls the path broken without further attempts, because gossip has lost all servers at its far end too. */
  giveUp(): void {
    this.misses = { since: -Infinity, timeouts: 0, isLeaderNamed: false };
    this.proof = {
      outcome: "broken",
      reason: this.proof?.reason ?? msg`The WAN pool lists all of them as failed.`,
    };
  }

  /** A single check doesn't wait for a second timeout, nor for an election where no server even says who leads. */
  decideEarly(now: Instant): void {
    const { proof, misses } = this;
    if (proof === undefined || misses === undefined) return;

    if (misses.timeouts > 0 || (!misses.isLeaderNamed && now - misses.since >= UNANSWERED_MS))
      this.proof = { ...proof, outcome: "broken" };
  }

  private miss(now: Instant, problem: PoolProblem, leader: string | undefined): void {
    const misses = (this.misses ??= { since: now, timeouts: 0, isLeaderNamed: false });
    misses.timeouts += Number(problem.kind === "timeout");
    misses.isLeaderNamed = leader !== undefined;

    const isBroken = misses.timeouts >= 2 || now - misses.since >= LASTING_MS;
    this.proof = {
      outcome: isBroken ? "broken" : "failed",
      ...this.reasonFor(problem),
      ...(isBroken && misses.since > -Infinity && { since: misses.since }),
    };
  }

  /** After a few minutes, Consul only says that no server is reachable. What it said before still explains that. */
  private reasonFor({
    kind,
    message,
    fault = "network",
  }: PoolProblem): Pick<LeaderProof, "reason" | "fault"> {
    const last = this.proof;
    if (fault === "unstated" && last?.fault !== undefined)
      return { reason: last.reason ?? message, fault: last.fault };

    const reason =
      kind === "timeout" ? msg`The agent answers for itself, but what it passes on times out.` : message;
    return { reason, fault };
  }

  private conclude(proof: LeaderProof | undefined): void {
    this.proof = proof;
    this.misses = undefined;
  }
}
