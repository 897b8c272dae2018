/**
 * Reads what the API of a Consul or Nomad agent says about Raft. `ConsulAgent` and `NomadAgent` call `begin` at the
 * start of each poll (a "round"), and then `read`, or `readWithoutList` if the member list failed.
 *
 * A round gathers these facts, each with a request of its own, so that a refusal costs only that fact:
 * - The status: the addresses of the leader and the peers. It needs no token.
 * - The proof: whether a request really gets through to the leader. An agent can name a leader that it can't reach.
 * - The voters, from Raft's configuration, and their health, from Autopilot.
 * - Only in a "watch", a connection that monitors the cluster's health: the cluster's ID, and the leaders of the other
 *   datacenters or regions.
 *
 * For example, with a token that may not read Raft's configuration, a round still shows that srv-1 leads and is
 * reachable, and adds a problem that says the voters are unknown.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { chunks } from "../../../../base/collections.ts";
import { ipOf } from "../../../../base/hostPort.ts";
import type { RaftKind } from "../../../../base/products.ts";
import { fail, ok, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { isServer } from "../../../../diagnose/evidence/member.ts";
import { rpcAddressOf } from "../../../../diagnose/evidence/raft.ts";
import type { AgentReading } from "../../../../observe/client/members/answer.ts";
import {
  datacentersUnknown,
  isFailure,
  leaderUnknown,
  refusedWithoutLeader,
  serversUnreached,
  votersUnknown,
} from "../../../../observe/client/connection/apiProblems.ts";
import { Followers, SECOND_READING_MS } from "../../../../observe/client/raft/followers.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import { agentFacts } from "../../../../protocol/products/agentFacts.ts";
import type { ClusterHealth } from "../../../../protocol/products/agentJson.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { ListedMember } from "../../../../protocol/serf/tags.ts";
import { isTokenRefused } from "../../../../view/members/poolFacts.ts";
import type { FederatedDatacenter } from "../../../../view/pool/otherDatacenters.ts";
import type { LeaderProof, PeerHealth } from "../../../../view/pool/raft.ts";
import type { PoolProblem, RaftPeer } from "../../../../view/pool/poolView.ts";
import { BalancerCheck } from "./balancerCheck.ts";
import { ClusterIdReader, type IdRound } from "./clusterIdReader.ts";
import { ConsulDatacenter, type Home } from "./consulDatacenter.ts";
import { ASIDE_TIMEOUT_MS, type ConsulHttp } from "./consulHttp.ts";
import type { FailedRequests } from "./failedRequests.ts";
import { SOCKETS_MAX } from "../../http/agentClient.ts";
import { briefly, LeaderProbe } from "./leaderProbe.ts";
import { NomadRegion } from "./nomadRegion.ts";
import { runningServers, type ListedServer, type OtherServers } from "./otherServers.ts";
import { clientCertificateDate } from "../../http/certificateDates.ts";
import { CertificateReader } from "./rpcCertificate.ts";
import type { ServerPermit } from "./serverPermit.ts";

type Answer<Value> = Result<Value, PoolProblem>;
export type RaftFacts = Omit<RaftReport, "reporter" | "self"> &
  Pick<AgentReading, "problems" | "otherReports" | "isUndecided"> & {
    readonly datacenters?: readonly FederatedDatacenter[] | undefined;
  };

/** What the caller has already read in this round, and functions that read more on demand. */
export interface PollRound extends IdRound {
  readonly status: Answer<RaftStatus>;
  readonly members: readonly ListedMember[];
  /** The peers in the agent's own statistics, which it gives without a leader too. */
  readonly ownPeers?: readonly RaftPeer[];
  /** Lists the other datacenters or regions. It gets those that other servers have listed. */
  readonly federated: (ofServers: readonly string[]) => Promise<Answer<readonly string[]>>;
  /** Lists the datacenters that have no alive server in the WAN list. */
  readonly lost?: () => Promise<readonly string[]>;
  /** Whether a list of the other datacenters' or regions' servers is read too, by which they can be judged. */
  readonly areOthersListed: boolean;
  /** Whether Nomad's servers use TLS for RPC, if the agent says. */
  readonly hasRpcTls?: boolean | undefined;
}

/** A server that has just started knows no token until it has applied its log. How long to wait for that, and in what steps. */
const TOKEN_WAIT_MS = { most: 10_000, step: 2_000 } as const;

/**
 * For this long after a leader is lost, each round reads the member list, which tells a lost quorum from an election.
 * Gossip needs up to 20 s to notice dead servers in a large pool.
 */
const LEADERLESS_LISTS_MS = 30_000;

export class RaftReader {
  private readonly followers = new Followers();
  private readonly balancer: BalancerCheck;
  private readonly ownLeader: LeaderProbe;
  private readonly ids: ClusterIdReader | undefined;
  private readonly certificates: CertificateReader | undefined;
  /** A probe for the leader of each other datacenter or region in the latest list, by name. */
  private otherLeaders = new Map<string, LeaderProbe>();
  /** Nomad's other regions, whose Autopilot is read too. */
  private readonly regions = new Map<string, NomadRegion>();
  /**
   * Consul's other datacenters. An entry stays even if a restarted server no longer lists that datacenter, so that we
   * notice if it comes back with a server missing.
   */
  private readonly datacenters = new Map<string, ConsulDatacenter>();
  /** The servers that were unhealthy in Autopilot's last answer. They are reported until Autopilot can be read again. */
  private unhealthy: readonly PeerHealth[] | undefined;
  /** The probing of the other datacenters, while it is under way. With many datacenters, it may outlast a round. */
  private sweep: Promise<void> | undefined;
  /** The last round, for `readAgain`. Undefined if its member list may be outdated, because Raft was unsteady. */
  private steadyRound: PollRound | undefined;
  /** The last round's leader, peers and failed peers as one string, to detect a change. */
  private lastGist: string | undefined;
  /** When a leader was last named, and no request to it had failed. */
  private ledAt: Instant = -Infinity;
  private rounds = 0;
  private hadLeader = true;
  /** The leader's address, while that is the asked agent itself. */
  private selfAsLeader: string | undefined;
  /** How the last request reached the leader: the asked agent is the leader (`isOwn`), or another server relayed it. */
  private path: Pick<LeaderProof, "isOwn" | "through"> = {};

  /**
   * `otherServers` is passed only for a watch, so the methods below use it as the test for one. Without it, this reads
   * only the Raft of the agent's own cluster, and never waits to read Autopilot a second time.
   *
   * With `home`, which identifies the agent's own service mesh, it also reads the members of Consul's other datacenters.
   * With `permit`, it looks at the servers' certificates.
   */
  constructor(
    private readonly http: ConsulHttp,
    private readonly failed: FailedRequests,
    private readonly kind: RaftKind,
    private readonly otherServers?: OtherServers,
    private readonly home?: Home,
    private readonly permit: ServerPermit | undefined = otherServers?.permit,
  ) {
    this.certificates = permit && new CertificateReader(http, permit);
    this.balancer = new BalancerCheck(http, kind);
    this.ids = otherServers && new ClusterIdReader(http, failed, kind, otherServers);
    this.ownLeader = new LeaderProbe(
      () => http.status(ASIDE_TIMEOUT_MS),
      (now) => this.askOwnLeader(now),
    );
  }

  /** Begins a round: requests the status and the member list in parallel. */
  async begin<List>(
    now: Instant,
    askForList: () => Promise<Answer<List>>,
  ): Promise<{ status: Answer<RaftStatus>; list: Answer<List> }> {
    this.rounds += 1;
    if (await this.http.renewSecrets()) this.failed.forget();

    const readList = () => this.failed.ask("members", now, askForList);
    const [first, list] = await Promise.all([this.http.status(), readList()]);
    const status = await this.confirmed(first);
    if (status.ok && this.http.region === undefined) this.http.proof?.learnPeers(status.value.peers);

    // Without a leader, servers may refuse a good token. So when a leader returns, retry refused requests at once.
    const hasLeader = status.ok && status.value.leader !== "";
    const hasLeaderReturned = hasLeader && !this.hadLeader;
    this.hadLeader = hasLeader;
    if (!hasLeaderReturned) return { status, list };

    this.failed.forget();
    return { status, list: list.ok ? list : await readList() };
  }

  /** Ends a round that has a member list. */
  async read(round: PollRound): Promise<RaftFacts> {
    const status = round.status.ok ? round.status.value : undefined;
    this.selfAsLeader = status && this.isSelf(status.leader, round) ? status.leader : undefined;
    this.permit?.learn(round.members, round.self);
    this.otherServers?.learn(round.members, status);

    const servers = ownServers(round, status);
    const [proof, voters, ids, certificates, elsewhere] = await Promise.all([
      this.prove(round.now, round.status),
      this.readVoters(round, status),
      this.ids?.read(round, servers),
      this.certificates?.read(round.now, this.kind, servers, round.hasRpcTls),
      this.otherServers && this.readFederated(round),
    ]);
    const own = {
      status,
      proof,
      ids,
      certificates,
      clientCertificate: clientCertificateDate(this.http),
      asksServers: this.otherServers?.mayAskAny,
      apiHost: this.http.host,
      health: this.unhealthy,
      ...voters,
      // If the leader is unreachable, that explains why other requests failed, so don't report them separately.
      ...(proof.outcome === "broken" && {
        problems: voters.problems.filter(({ kind }) => kind !== "partial"),
      }),
    };

    const gist = JSON.stringify([status?.leader, status?.peers, this.followers.gone]);
    const isLed = Boolean(status?.leader) && proof.outcome !== "failed" && proof.outcome !== "broken";
    if (isLed) this.ledAt = round.now;
    const isJustLost = !isLed && round.now - this.ledAt < LEADERLESS_LISTS_MS;
    this.steadyRound = gist === (this.lastGist ?? gist) && !isJustLost ? round : undefined;
    this.lastGist = gist;

    const hasFailed = proof.outcome === "failed" || voters.autopilot?.failure !== undefined;
    if (this.otherServers === undefined || elsewhere === undefined)
      return { ...own, isUndecided: this.isUndecided(hasFailed) || this.followers.isUndecided };

    // `several` is set if the URL is a load balancer whose agents disagree. Then, or without a leader, ask the servers.
    const several = this.balancer.problem;
    const [ofServers, federated] = await Promise.all([
      status?.leader && !several ? [] : this.otherServers.ask(this.clusterOf(round, servers)),
      this.rounds === 1 && this.isAnyForgotten(ids?.cluster) ? this.readFederated(round) : elsewhere,
    ]);
    return {
      ...own,
      ...(several && { isOfSeveral: true }),
      isUndecided: this.isUndecided(hasFailed || federated.hasFailed),
      otherReports: [...ofServers, ...federated.reports],
      datacenters: federated.datacenters,
      problems: [...(several ? [several] : own.problems), ...federated.problems],
    };
  }

  /**
   * Runs a round that reuses the last member list. Undefined if a new list is needed: Raft has changed, or the status
   * failed.
   */
  async readAgain(now: Instant): Promise<RaftFacts | undefined> {
    const round = this.steadyRound;
    if (!round?.status.ok) return undefined;

    const status = await this.confirmed(await this.http.status());
    const isSame = status.ok && status.value.leader === round.status.value.leader;
    return isSame ? this.read({ ...round, now, status }) : undefined;
  }

  /**
   * Ends a round whose member list failed. A watch still gets the facts about Raft, as long as the agent is up or another
   * server answers. Otherwise this returns the failure.
   */
  async readWithoutList(
    now: Instant,
    answer: Answer<RaftStatus>,
    failure: PoolProblem,
  ): Promise<Answer<AgentReading>> {
    const status = answer.ok ? answer.value : undefined;
    const several = status && this.balancer.problem;
    const whyNoList = several ?? this.causeOf(failure, answer);
    if (this.otherServers === undefined || this.http.isNomad) return fail(whyNoList);

    this.otherServers.learn([], status);
    const otherReports = status?.leader ? [] : await this.otherServers.ask();
    const isAgentUp = answer.ok || (await this.isBeyondAgent(answer.error));
    const proof = isAgentUp ? await this.prove(now, answer) : undefined;
    if (!isAgentUp && otherReports.length === 0) return fail(whyNoList);

    return ok({
      ...NO_LIST,
      reporter: this.http.url,
      apiHost: this.http.host,
      ...(several && { isOfSeveral: true }),
      whyNoList: isAgentUp && !answer.ok ? serversUnreached(this.http.url) : whyNoList,
      status,
      proof,
      ids: answer.ok ? await this.ids?.readWithoutList(now, isTokenRefused(whyNoList)) : undefined,
      health: this.unhealthy,
      isUndecided: isAgentUp && this.ownLeader.path.isUndecided,
      otherReports,
    });
  }

  /** Those of Consul's other datacenters that don't prove, right now, that they have the mesh of `home`. */
  async unprovedAmong(now: Instant, names: readonly string[], home: Home): Promise<string[]> {
    const owners = await Promise.all(names.map((name) => this.datacenterOf(name).compareMeshIds(now, home)));
    return names.filter((_, at) => owners[at] !== "ours");
  }

  /** Whether the server with this ID has just answered the leader of its region. */
  wasJustHeard(now: Instant, id: string): boolean {
    const all = [this.followers, ...[...this.regions.values()].map(({ followers }) => followers)];
    return all.some((followers) => followers.wasJustHeard(now, id));
  }

  end(): void {
    this.otherServers?.end();
  }

  /** The datacenter or region whose Raft is read. A server without peers is known only by its own name. */
  private clusterOf({ members, self }: PollRound, [server]: readonly ListedServer[]): string | undefined {
    const own = runningServers(members).find(({ name }) => name === self);
    return server?.cluster ?? this.http.region ?? own?.cluster;
  }

  /** Whether another server has listed a datacenter that the agent doesn't. `own` is the agent's. */
  private isAnyForgotten(own: string | undefined): boolean {
    return this.ids?.datacenters.some((name) => name !== own && !this.otherLeaders.has(name)) === true;
  }

  get isOneLook(): boolean {
    return this.permit?.request.isOneLook === true;
  }

  /** In a watch, double-checks a doubtful status, in case the URL is a load balancer. */
  private async confirmed(status: Answer<RaftStatus>): Promise<Answer<RaftStatus>> {
    return status.ok && this.otherServers ? ok(await this.balancer.confirm(status.value)) : status;
  }

  /** Whether the agent itself is up, so that the failure lies between it and its servers. */
  private async isBeyondAgent({ kind, cause }: PoolProblem): Promise<boolean> {
    return cause === "rpc" || (kind === "timeout" && (await this.http.answersForItself()));
  }

  /** Tests whether a request gets through to the leader of the agent's own cluster. */
  private async prove(now: Instant, status: Answer<RaftStatus>): Promise<LeaderProof> {
    await this.ownLeader.send(now, status);
    await this.ownLeader.firstResult(now, this.isOneLook);
    return { ...this.ownLeader.proofFor(status), ...this.path };
  }

  /**
   * Sends a request to the leader. If the asked agent is the leader, its answer says nothing about the network, so
   * another server is asked to send the request too.
   */
  private async askOwnLeader(now: Instant): Promise<Answer<unknown>> {
    const { http, failed, kind, selfAsLeader } = this;
    const own = await failed.ask("proof", now, () => http.askLeader(kind));
    const relayed =
      own.ok && selfAsLeader ? await this.otherServers?.askLeader(now, kind, selfAsLeader) : undefined;

    this.path = relayed ? { through: relayed.ip } : { ...(selfAsLeader && { isOwn: true }) };
    return relayed?.answer ?? own;
  }

  /** Whether the Raft address `address` is that of the asked agent. */
  private isSelf(address: string, { members, self }: PollRound): boolean {
    const agent = members.find(({ name }) => name === self);
    if (agent === undefined) return address !== "" && ipOf(address) === this.http.host;

    const facts = { ip: agent.ip, agent: agentFacts(Object.fromEntries(agent.tags)) };
    return isServer(facts) && rpcAddressOf(facts) === address;
  }

  /**
   * Whether more rounds are needed to tell a brief failure from a lasting one. `hasFailed` is about this round's
   * requests.
   */
  private isUndecided(hasFailed: boolean): boolean {
    const probes = [this.ownLeader, ...this.otherLeaders.values()];
    if (this.ownLeader.path.proof?.outcome === "broken") return false;
    if ((this.hadLeader && this.followers.isAnyLate) || this.ids?.isUndecided) return true;
    if (this.regions.values().some(({ isUndecided }) => isUndecided)) return true;
    return (hasFailed && this.rounds === 1) || probes.some(({ path }) => path.isUndecided);
  }

  /**
   * The real reason why the member list was refused or timed out. An agent that reaches no leader can't look up tokens,
   * so it refuses good ones or makes them wait. In that case the outage is reported, not the token.
   */
  private causeOf(failure: PoolProblem, status: Answer<RaftStatus>): PoolProblem {
    if (failure.kind !== "forbidden" && failure.kind !== "timeout") return failure;
    if (!status.ok && status.error.kind === "stalled") return status.error;
    if (status.ok && status.value.leader === "")
      return refusedWithoutLeader(this.http.url, failure, status.value.peers);

    if (failure.kind !== "forbidden" || !this.http.hasToken) return failure;
    return this.http.proof?.doubt ?? { cause: "tokenRefused", ...failure };
  }

  /** Reads Raft's configuration, and each server's health from Autopilot. */
  private async readVoters(round: PollRound, status: RaftStatus | undefined): Promise<RaftFacts> {
    const { ownPeers = [] } = round;
    // Before the first election, the requests below take seconds to fail.
    if (status?.peers.length === 0) return { problems: [] };

    const { raft, now } = await this.readConfiguration(round.now, status);
    // Consul refuses even a stale read until it has heard from a leader since its start. Then use the peers in its
    // statistics.
    if (!raft.ok && status?.leader === "" && ownPeers.length > 0) return { raft: ownPeers, problems: [] };

    // If Consul refused the configuration, skip Autopilot: it needs the same permission, and Consul logs each refusal.
    const mayAskAutopilot = Boolean(status?.leader) && (raft.ok || this.kind === "nomad");
    const autopilot = mayAskAutopilot ? await this.readAutopilot(now) : undefined;
    const facts = autopilot?.ok ? this.factsOf(autopilot.value, status) : failureOf(autopilot ?? raft);
    if (raft.ok) return { raft: raft.value, ...facts, problems: [] };
    if (!round.status.ok) return { problems: [leaderUnknown("", round.status.error)] };

    // Nomad shows its configuration to management tokens only, so fall back on Autopilot's list of servers.
    const peers = autopilot?.ok ? autopilot.value.servers.map(({ peer }) => peer) : [];
    if (haveSameAddresses(peers, round.status.value)) return { raft: peers, ...facts, problems: [] };
    return { ...facts, problems: [votersUnknown(raft.error, round.status.value.leader)] };
  }

  /**
   * A single check has no later round, so the first one waits for a server that doesn't know the token yet. Otherwise
   * that would pass for a missing permission, and leave the followers unread. `now` is the time of the last request.
   */
  private async readConfiguration(begunAt: Instant, status: RaftStatus | undefined) {
    const mayWait = this.rounds === 1 && this.otherServers !== undefined && Boolean(status?.leader);
    let now = begunAt;
    const raft = await this.failed.ask("raft", now, async () => {
      for (; ; now += TOKEN_WAIT_MS.step) {
        const answer = await this.http.raft();
        const isEarly = !answer.ok && answer.error.cause === "unknownToken";
        if (!isEarly || !mayWait || now - begunAt >= TOKEN_WAIT_MS.most) return answer;
        await sleep(TOKEN_WAIT_MS.step);
      }
    });
    return { raft, now };
  }

  private async readAutopilot(now: Instant): Promise<Answer<ClusterHealth>> {
    const answer = await this.failed.ask("health", now, () => this.http.autopilot());
    if (!answer.ok) return answer;

    this.followers.update(now, answer.value.servers);
    this.unhealthy = this.followers.health.filter(({ isHealthy }) => !isHealthy);
    // If a follower is behind in Autopilot's very first answer, a watch reads again shortly, to see whether it is catching
    // up.
    if (this.otherServers === undefined || !this.followers.needsSecondReading) return answer;

    await sleep(SECOND_READING_MS);
    return this.readAutopilot(now + SECOND_READING_MS);
  }

  private factsOf({ servers, mayFail, term }: ClusterHealth, status: RaftStatus | undefined) {
    const isSameLeader = servers.some(({ peer }) => peer.leader && peer.address === status?.leader);
    const { health, confirmed } = this.followers;
    return { health, autopilot: { mayFail, confirmed }, term: isSameLeader ? term : undefined };
  }

  /**
   * Probes the leader of each other datacenter or region. The agent forwards the requests, through one of its own
   * servers. The round waits until each probe has had a first result; after that, a slow probe's last result is used.
   */
  private async readFederated({ now, status: own, federated, lost, areOthersListed }: PollRound) {
    const names = own.ok || !isFailure(own.error) ? await federated(this.ids?.datacenters ?? []) : undefined;
    if (names?.ok) this.otherLeaders = new Map(names.value.map((name) => [name, this.probeOf(name)]));
    for (const name of this.regions.keys()) if (!this.otherLeaders.has(name)) this.regions.delete(name);

    const probes = names === undefined ? [] : [...this.otherLeaders.values()];
    this.sweep ??= sendAll(probes, now).finally(() => (this.sweep = undefined));
    await (probes.every(({ hasDecided }) => hasDecided) ? briefly(this.sweep) : this.sweep);

    // Don't wait for more timeouts from a datacenter whose servers the WAN pool already lists as gone.
    const undecided = probes.filter(({ hasDecided }) => !hasDecided);
    for (const name of undecided.length > 0 && lost ? await lost() : []) {
      const probe = this.otherLeaders.get(name);
      if (probe?.hasDecided === false) probe.giveUp();
    }
    await Promise.all(probes.map((probe) => probe.firstResult(now, this.isOneLook)));

    const reports: RaftReport[] = [];
    const problems = names?.ok === false && isFailure(names.error) ? [datacentersUnknown(names.error)] : [];
    const hasFailed = problems.length > 0 || probes.some(({ path }) => path.proof?.outcome === "failed");
    for (const [cluster, probe] of this.otherLeaders) {
      const { status } = probe;
      if (status === undefined && !probe.hasDecided) continue;
      const isLeftToList = status?.ok === false && status.error.cause === "withheld" && areOthersListed;
      if (status?.ok === false && !isFailure(status.error) && !isLeftToList)
        problems.push(leaderUnknown(cluster, status.error));
      reports.push({
        reporter: `${this.http.url}, ${cluster}`,
        self: undefined,
        status: names !== undefined && status?.ok ? status.value : undefined,
        proof: probe.proofFor(status),
        forwardedTo: cluster,
        ...(names !== undefined && this.regions.get(cluster)?.facts),
      });
    }

    const isRead = this.home !== undefined && names?.ok === true;
    const datacenters = isRead
      ? [...this.otherLeaders.keys()].flatMap((name) => this.datacenters.get(name)?.facts ?? [])
      : undefined;
    return { reports, problems, hasFailed, datacenters };
  }

  private probeOf(cluster: string): LeaderProbe {
    const { http, failed, kind } = this;
    const known = this.otherLeaders.get(cluster);
    if (known !== undefined) return known;

    if (kind === "nomad") {
      const region = new NomadRegion(http, failed, cluster);
      this.regions.set(cluster, region);
      return region.probe;
    }
    return this.datacenterOf(cluster).probe;
  }

  private datacenterOf(name: string): ConsulDatacenter {
    const datacenter =
      this.datacenters.get(name) ?? new ConsulDatacenter(this.http, this.failed, name, this.home);
    this.datacenters.set(name, datacenter);
    return datacenter;
  }
}

/** The running servers of the datacenter or region that has these Raft peers, whether they are peers or not. */
function ownServers({ members }: PollRound, status: RaftStatus | undefined): ListedServer[] {
  const servers = runningServers(members);
  const peer = servers.find((server) => status?.peers.includes(rpcAddressOf(server)));
  return servers.filter(({ cluster }) => cluster === peer?.cluster);
}

async function sendAll(probes: readonly LeaderProbe[], now: Instant): Promise<void> {
  for (const some of chunks(probes, SOCKETS_MAX)) await Promise.all(some.map((probe) => probe.send(now)));
}

function failureOf(answer: Answer<unknown>): Pick<RaftFacts, "autopilot"> {
  return !answer.ok && isFailure(answer.error) ? { autopilot: { failure: answer.error.message } } : {};
}

const NO_LIST = {
  self: undefined,
  members: undefined,
  partial: undefined,
  isEncrypted: undefined,
  problems: [],
  coordinates: [],
};

/**
 * Whether Autopilot's servers match the peers in the status. Autopilot gives the leader's view, so its list may stand
 * in for the asked server's configuration only if the two agree.
 */
function haveSameAddresses(peers: readonly RaftPeer[], own: RaftStatus): boolean {
  const voters = peers.filter(({ voter }) => voter);
  return (
    own.peers.every((address) => peers.some((peer) => peer.address === address)) &&
    voters.every(({ address }) => own.peers.includes(address))
  );
}
