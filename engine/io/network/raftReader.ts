/**
 * Reads what the API of a Consul or Nomad agent says about Raft. Each fact has a request of its own, so a refusal costs
 * only that fact. Leader and peers need no token.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { chunks } from "../../base/collections.ts";
import type { RaftKind } from "../../base/products.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Instant } from "../../base/time.ts";
import type { AgentReading } from "../../observe/client/members/answer.ts";
import {
  leaderUnknown,
  refusedWithoutLeader,
  votersUnknown,
} from "../../observe/client/connection/apiProblems.ts";
import { Followers, SECOND_READING_MS } from "../../observe/client/raft/followers.ts";
import type { RaftReport } from "../../observe/client/raft/raftAnswers.ts";
import type { RaftStatus } from "../../protocol/products/statusCalls.ts";
import type { ListedMember } from "../../protocol/serf/tags.ts";
import { DATACENTERS_MAX } from "../../view/federation.ts";
import type { PoolProblem, RaftPeer } from "../../view/view.ts";
import type { FailedRequests } from "./apiPool.ts";
import { BalancerCheck } from "./balancerCheck.ts";
import type { Autopilot, ConsulHttp } from "./consulHttp.ts";
import { SOCKETS_MAX } from "./http.ts";
import type { OtherServers } from "./otherServers.ts";

type Answer<Value> = Result<Value, PoolProblem>;
type RaftFacts = Pick<
  AgentReading,
  "raft" | "status" | "health" | "problems" | "otherReports" | "apiHost" | "isOfSeveral"
>;

/** What the rest of a round has shown. */
export interface Round {
  readonly now: Instant;
  readonly status: Answer<RaftStatus>;
  readonly members: readonly ListedMember[];
  /** The peers in the agent's own statistics, which it gives without a leader too. */
  readonly ownPeers?: readonly RaftPeer[];
  /** The other datacenters or regions. */
  readonly federated: () => Promise<readonly string[]>;
}

export class RaftReader {
  private readonly followers = new Followers();
  private readonly balancer: BalancerCheck;
  private hadLeader = true;

  /** Only a watch has `otherServers`. Without it, this reads the agent's own Raft, once. */
  constructor(
    private readonly http: ConsulHttp,
    private readonly failed: FailedRequests,
    private readonly kind: RaftKind,
    private readonly otherServers?: OtherServers,
  ) {
    this.balancer = new BalancerCheck(http, kind);
  }

  /** Begins a round: asks who leads, and beside that for the member list. */
  async begin<List>(
    now: Instant,
    askForList: () => Promise<Answer<List>>,
  ): Promise<{ status: Answer<RaftStatus>; list: Answer<List> }> {
    if (await this.http.renewSecrets()) this.failed.forget();

    const isRefusal = ({ kind }: PoolProblem): boolean => kind === "forbidden";
    const readList = () => this.failed.ask("members", now, askForList, isRefusal);
    const [first, list] = await Promise.all([this.http.status(), readList()]);
    const status = first.ok && this.otherServers ? ok(await this.balancer.confirm(first.value)) : first;

    // Without a leader, servers may refuse a good token.
    const hasLeader = status.ok && status.value.leader !== "";
    const hasLeaderReturned = hasLeader && !this.hadLeader;
    this.hadLeader = hasLeader;
    if (!hasLeaderReturned) return { status, list };

    this.failed.forget();
    return { status, list: list.ok ? list : await readList() };
  }

  /** Ends a round that has a member list. */
  async read(round: Round): Promise<RaftFacts> {
    const status = round.status.ok ? round.status.value : undefined;
    const own = { status, apiHost: this.http.host, ...(await this.readVoters(round, status)) };
    if (this.otherServers === undefined) return own;

    this.otherServers.learn(round.members, status);
    const several = this.balancer.problem;
    const [ofServers, federated] = await Promise.all([
      status?.leader && !several ? [] : this.otherServers.ask(),
      this.readFederated(round),
    ]);
    return {
      ...own,
      ...(several && { isOfSeveral: true }),
      otherReports: [...ofServers, ...federated.reports],
      problems: [...(several ? [several] : own.problems), ...federated.problems],
    };
  }

  /** Ends a round whose member list failed. A watch goes on for as long as any server says who leads. */
  async readWithoutList(answer: Answer<RaftStatus>, failure: PoolProblem): Promise<Answer<AgentReading>> {
    const status = answer.ok ? answer.value : undefined;
    const several = status && this.balancer.problem;
    const whyNoList = several ?? this.causeOf(failure, answer);
    if (this.otherServers === undefined || this.http.isNomad) return fail(whyNoList);

    this.otherServers.learn([], status);
    const otherReports = status?.leader ? [] : await this.otherServers.ask();
    if (status === undefined && otherReports.length === 0) return fail(whyNoList);

    return ok({
      ...NO_LIST,
      reporter: this.http.url,
      apiHost: this.http.host,
      ...(several && { isOfSeveral: true }),
      whyNoList,
      status,
      otherReports,
    });
  }

  end(): void {
    this.otherServers?.end();
  }

  /** An agent that reaches no leader can't look up tokens, so it refuses good ones or makes them wait. */
  private causeOf(failure: PoolProblem, status: Answer<RaftStatus>): PoolProblem {
    if (failure.kind !== "forbidden" && failure.kind !== "timeout") return failure;
    if (!status.ok) return status.error.kind === "stalled" ? status.error : failure;

    const { leader, peers } = status.value;
    return leader === "" ? refusedWithoutLeader(this.http.url, failure, peers) : failure;
  }

  private async readVoters(round: Round, status: RaftStatus | undefined): Promise<RaftFacts> {
    const { http, failed, kind } = this;
    const { now, ownPeers = [] } = round;
    // Before the first election, the requests below take seconds to fail.
    if (status?.peers.length === 0) return { problems: [] };

    const raft = await failed.ask("raft", now, () => http.raft());
    // Consul refuses even a stale read until it has heard from a leader since its start.
    if (!raft.ok && status?.leader === "" && ownPeers.length > 0) return { raft: ownPeers, problems: [] };

    // Consul needs one permission for both, and logs each refusal.
    const mayAskAutopilot = Boolean(status?.leader) && (raft.ok || kind === "nomad");
    const autopilot = mayAskAutopilot ? await this.readAutopilot(now) : undefined;
    const health = autopilot && this.followers.healthOf(autopilot.servers, autopilot.atMs);
    if (raft.ok) return { raft: raft.value, health, problems: [] };
    if (!round.status.ok) return { problems: [leaderUnknown("", round.status.error)] };

    // Nomad shows its configuration to management tokens only.
    const peers = autopilot?.servers.map(({ peer }) => peer) ?? [];
    if (haveSameAddresses(peers, round.status.value)) return { raft: peers, health, problems: [] };
    return { health, problems: [votersUnknown(raft.error, round.status.value.leader)] };
  }

  private async readAutopilot(now: Instant): Promise<Autopilot | undefined> {
    const answer = await this.failed.ask("health", now, () => this.http.autopilot());
    if (!answer.ok) return undefined;

    this.followers.update(now, answer.value.servers);
    if (this.otherServers === undefined || !this.followers.needsSecondReading) return answer.value;

    await sleep(SECOND_READING_MS);
    return (await this.readAutopilot(now + SECOND_READING_MS)) ?? answer.value;
  }

  /** The agent forwards each question to a server of that datacenter or region. */
  private async readFederated({ now, federated }: Round) {
    const reports: RaftReport[] = [];
    const problems: PoolProblem[] = [];
    const ask = async (cluster: string) => ({
      cluster,
      status: await this.failed.ask(`leader/${cluster}`, now, () => this.http.statusIn(this.kind, cluster)),
    });

    // A request that waits for a connection would use up its time.
    for (const clusters of chunks((await federated()).slice(0, DATACENTERS_MAX), SOCKETS_MAX)) {
      for (const { cluster, status } of await Promise.all(clusters.map(ask))) {
        const reporter = `${this.http.url}, ${cluster}`;
        if (status.ok)
          reports.push({ reporter, self: undefined, status: status.value, forwardedTo: cluster });
        else problems.push(leaderUnknown(cluster, status.error));
      }
    }
    return { reports, problems };
  }
}

const NO_LIST = {
  self: undefined,
  members: undefined,
  partial: undefined,
  isEncrypted: undefined,
  problems: [],
  coordinates: [],
};

/** Autopilot speaks for the leader, so its list stands for this server's own only if they agree. */
function haveSameAddresses(peers: readonly RaftPeer[], own: RaftStatus): boolean {
  const voters = peers.filter(({ voter }) => voter);
  return (
    own.peers.every((address) => peers.some((peer) => peer.address === address)) &&
    voters.every(({ address }) => own.peers.includes(address))
  );
}
