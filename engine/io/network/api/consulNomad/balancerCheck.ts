/**
 * A load balancer passes each request, or each connection, to another agent. While they all name one leader, any of
 * them will do. Otherwise their answers must not be taken for one agent's view, so this asks again to find out.
 */
import { ipOf } from "../../../../base/hostPort.ts";
import type { RaftKind } from "../../../../base/products.ts";
import { severalAgents } from "../../../../observe/client/connection/apiProblems.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import { SOCKETS_MAX } from "../../http/agentClient.ts";

/** A balancer that picks by chance skips one of three agents in fewer than 1 of 100 such series. */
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

  private isInDoubt({ leader, peers }: RaftStatus): boolean {
    if (this.problem !== undefined) return true;
    if (leader === "") return this.lastLeader !== "";

    const isAtServer = peers.map(ipOf).includes(this.http.host);
    return this.lastLeader === undefined && !isAtServer;
  }

  private async askAgain(first: string): Promise<string> {
    const { http, kind } = this;
    const leaders = new Set([first, ...(await repeat(() => http.leaderAnew()))]);
    const leader = [...leaders].filter(Boolean).at(-1) ?? "";
    const isAgreed = leaders.size === 1;

    // One agent also changes its answer during an election, but it keeps its name.
    const names = isAgreed && leader !== "" ? [] : await repeat(() => http.nameAnew(kind));
    const areSeveral = new Set(names).size > 1 || (!isAgreed && names.length < REPEATS);
    this.problem = areSeveral ? severalAgents(http.url, leader) : undefined;
    return leader;
  }
}

/** The answers that came. It gives up early on a request that only fails, because agents log each refusal. */
async function repeat(ask: () => Promise<string | undefined>): Promise<string[]> {
  const answers: string[] = [];
  for (let asked = 0; asked < REPEATS; asked += SOCKETS_MAX) {
    const batch = await Promise.all(Array.from({ length: SOCKETS_MAX }, ask));
    answers.push(...batch.filter((answer) => answer !== undefined));
    if (answers.length === 0) break;
  }
  return answers;
}
