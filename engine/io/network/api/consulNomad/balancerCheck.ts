/**
 * Detects that the user's URL is a load balancer in front of Consul or Nomad agents that disagree about the leader.
 * `RaftReader` passes each status (leader and peers) through `confirm`, which repeats the request if there is doubt.
 *
 * For example, srv-3 is cut off and knows no leader, while srv-1 and srv-2 are fine. Through a balancer, the cluster
 * would seem to keep losing and regaining its leader. This check reports instead that the URL answers as several
 * agents. A balancer whose agents all name the same leader is as good as one agent, and isn't reported.
 */
import { ipOf } from "../../../../base/hostPort.ts";
import type { RaftKind } from "../../../../base/products.ts";
import { severalAgents } from "../../../../observe/client/connection/apiProblems.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import { SOCKETS_MAX } from "../../http/agentClient.ts";

/**
 * How often a request is repeated. The chance that a random balancer never picks a given one of three agents is below
 * 1%.
 */
const REPEATS = 12;

export class BalancerCheck {
  /** Set while the URL answers as several agents that don't all follow one leader. */
  problem: PoolProblem | undefined;
  private lastLeader: string | undefined;

  constructor(
    private readonly http: ConsulHttp,
    private readonly kind: RaftKind,
  ) {}

  /** Returns the status, with a leader if any answer names one. */
  async confirm(status: RaftStatus): Promise<RaftStatus> {
    this.lastLeader = this.isInDoubt(status) ? await this.askAgain(status.leader) : status.leader;
    return { ...status, leader: this.lastLeader };
  }

  /**
   * Whether to ask again: a disagreement is already known, the leader has just gone missing, or this is the first
   * status and the URL's host isn't one of the Raft peers.
   */
  private isInDoubt({ leader, peers }: RaftStatus): boolean {
    if (this.problem !== undefined) return true;
    if (leader === "") return this.lastLeader !== "";

    const isAtServer = peers.map(ipOf).includes(this.http.host);
    return this.lastLeader === undefined && !isAtServer;
  }

  private async askAgain(first: string): Promise<string> {
    const { http, kind } = this;
    const leaders = new Set([first, ...(await repeat(() => http.leaderAnew()))]);
    const leader = [...leaders].findLast(Boolean) ?? "";
    const isAgreed = leaders.size === 1;

    // Two different leaders don't prove a balancer: one agent also changes its answer during an election. So ask who is
    // answering. It is a balancer if the names differ, or if the leaders differed and not all names could be read.
    const names = isAgreed && leader !== "" ? [] : await repeat(() => http.nameAnew(kind));
    const areSeveral = new Set(names).size > 1 || (!isAgreed && names.length < REPEATS);
    this.problem = areSeveral ? severalAgents(http.url, leader) : undefined;
    return leader;
  }
}

/**
 * Sends a request `REPEATS` times, in batches, and returns the answers. Stops if the whole first batch fails, because
 * agents log each refusal.
 */
async function repeat(ask: () => Promise<string | undefined>): Promise<string[]> {
  const answers: string[] = [];
  for (let asked = 0; asked < REPEATS; asked += SOCKETS_MAX) {
    const batch = await Promise.all(Array.from({ length: SOCKETS_MAX }, ask));
    answers.push(...batch.filter((answer) => answer !== undefined));
    if (answers.length === 0) break;
  }
  return answers;
}
