/**
 * Asks the HTTP APIs of a cluster's other servers what the agent that the user named can't tell us. `RaftReader` uses
 * it in three cases, for example with the URL http://srv-1:8500:
 * - srv-1 is down or knows no leader. `ask` finds out whether srv-2 and srv-3 have one.
 * - srv-1 is the leader, so its own answers don't test the network. `askLeader` has srv-2 or srv-3 relay a request to
 *   it.
 * - srv-2 may hold another cluster's data. `askEach` asks every server what it knows itself.
 *
 * Invariants: only servers in the address ranges that the user allowed are asked, on the named agent's port, and
 * verified against its CA. They get only requests that need no token, and never a token or a login.
 */
import { ipOf } from "../../../../base/hostPort.ts";
import { formatAddress } from "../../../../base/address.ts";
import { memoize } from "../../../../base/collections.ts";
import { CONSUL, type RaftKind } from "../../../../base/products.ts";
import { fail, ok, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { clusterName, isServer, isWanSelf } from "../../../../diagnose/evidence/member.ts";
import { rpcAddressOf } from "../../../../diagnose/evidence/raft.ts";
import { isFailure } from "../../../../observe/client/connection/apiProblems.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import { contactable } from "../../../../observe/client/connection/ranges.ts";
import { agentFacts, type AgentFacts } from "../../../../protocol/products/agentFacts.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import { tagValue, type ListedMember } from "../../../../protocol/serf/tags.ts";
import type { AttachRequest } from "../../../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import { ASIDE_TIMEOUT_MS, type ConsulHttp } from "./consulHttp.ts";

const SERVERS_MAX = 16;
/** Most servers offer their API on loopback only. If none has answered, they aren't tried for this long. */
const CLOSED_MS = 300_000;
/** `askEach` leaves out a server that didn't answer: at first for this long, then twice as long, up to `CLOSED_MS`. */
const FIRST_PAUSE_MS = 10_000;

/** What became of a request to the leader that the server at `ip` has sent for us. */
export interface Relayed {
  readonly ip: string;
  readonly answer: Result<unknown, PoolProblem>;
}

interface Connected {
  readonly url: string;
  readonly status: RaftStatus;
  readonly serverName: string | undefined;
}

/** A running server, as the member list has it. */
export interface ListedServer {
  readonly name: string;
  readonly ip: string;
  readonly agent: AgentFacts;
  /** Its datacenter or region. */
  readonly cluster: string;
}

export class OtherServers {
  /** The IP addresses of Raft's peers, as the last answer had them. */
  private peerIps: readonly string[];
  private members: readonly ListedMember[] = [];
  private readonly open = new Set<ConsulHttp>();
  /**
   * Set once a server has answered, with the TLS server name that worked. Only that name is used afterwards, because
   * each wrong try leaves a line in a server's log.
   */
  private provenName: { readonly serverName: string | undefined } | undefined;

  /** The server that has last reached the leader for us. */
  private relayIp: string | undefined;
  private relayDueAt: Instant = -Infinity;
  /** By IP address: the servers that `askEach` leaves out for now. */
  private readonly pauses = new Map<string, { readonly ms: number; readonly until: Instant }>();

  constructor(
    private readonly named: ConsulHttp,
    private readonly request: Pick<AttachRequest, "seed" | "confirmedCidrs" | "asksServers" | "memory">,
  ) {
    this.peerIps = request.memory?.peerIps ?? [];
  }

  /** Remembers the latest members and Raft peers. An empty list doesn't replace what is known. */
  learn(members: readonly ListedMember[], status: RaftStatus | undefined): void {
    if (members.length > 0) this.members = members;
    if (status !== undefined && status.peers.length > 0) this.peerIps = status.peers.map(ipOf);
  }

  /** Asks each allowed server for its leader and peers. Servers that don't answer are left out. */
  async ask(): Promise<RaftReport[]> {
    const answers = await Promise.all(this.allowedIps().map((ip) => this.askServer(ip)));
    const reports = answers.filter((report) => report !== undefined);

    // Update the peers from these answers, since servers may be replaced while the named agent is down.
    this.learn([], reports.find(({ status }) => status?.leader)?.status);
    return reports;
  }

  /**
   * Has followers send a request to `leader`. Returns a success if any gets through, else a failure, or undefined if no
   * follower could be asked. While the follower that succeeded last keeps working, only that one is used.
   */
  async askLeader(now: Instant, kind: RaftKind, leader: string): Promise<Relayed | undefined> {
    if (now < this.relayDueAt) return undefined;

    const all = this.allowedIps().filter((ip) => ip !== ipOf(leader));
    const ips = this.relayIp !== undefined && all.includes(this.relayIp) ? [this.relayIp] : all;
    const tries = (await Promise.all(ips.map((ip) => this.relay(ip, kind, leader)))).flat();
    const reached = tries.find(({ answer }) => answer.ok);
    this.relayIp = reached?.ip;

    if (all.length > 0 && this.provenName === undefined) this.relayDueAt = now + CLOSED_MS;
    return reached ?? tries[0];
  }

  /**
   * Puts a question to each of these servers that may be asked, whether it is a Raft peer or not. The result lacks those
   * that don't answer, and those at whose address an agent of an unrelated cluster answers.
   */
  async askEach<Value>(
    now: Instant,
    servers: readonly ListedServer[],
    ask: (http: ConsulHttp) => Promise<Value>,
  ): Promise<Map<ListedServer, Value>> {
    const allowed = this.allowedIps(servers.map(({ ip }) => ip));
    for (const ip of this.pauses.keys()) if (!allowed.includes(ip)) this.pauses.delete(ip);

    // One port at one address is one agent, so of two servers on a host we can't tell which answers.
    const isAlone = ({ ip }: ListedServer): boolean => servers.filter((each) => each.ip === ip).length === 1;
    const isDue = ({ ip }: ListedServer): boolean => now >= (this.pauses.get(ip)?.until ?? -Infinity);
    const listed = runningServers(this.members).map(rpcAddressOf);
    const answers = new Map<ListedServer, Value>();

    const askOne = async (server: ListedServer): Promise<void> => {
      const { ip } = server;
      const found = await this.connectTo(ip);
      // The agent at this address belongs to our cluster only if one of its Raft peers is a server that we list.
      if (found.ok && found.value.status.peers.some((peer) => listed.includes(peer))) {
        this.provenName = { serverName: found.value.serverName };
        this.pauses.delete(ip);
        answers.set(server, await this.askAt(ip, found.value.serverName, ask));
        return;
      }
      const ms = Math.min(CLOSED_MS, 2 * (this.pauses.get(ip)?.ms ?? FIRST_PAUSE_MS / 2));
      this.pauses.set(ip, { ms, until: now + ms });
    };
    await Promise.all(
      servers.filter((one) => allowed.includes(one.ip) && isAlone(one) && isDue(one)).map(askOne),
    );
    return answers;
  }

  end(): void {
    for (const http of this.open) http.end();
  }

  private allowedIps(all = this.peerIps): string[] {
    const { seed, confirmedCidrs, asksServers } = this.request;
    if (asksServers === false || confirmedCidrs.length === 0) return [];

    const mayContact = contactable(seed.host, confirmedCidrs);
    const ips = [...new Set(all)].filter((ip) => ip !== seed.host && mayContact({ ip, port: seed.port }));
    return ips.slice(0, SERVERS_MAX);
  }

  /**
   * Has the server at `ip` send a request to the leader. Empty if that server doesn't name the same leader, or refuses
   * the request, since that says nothing about the network between the two.
   */
  private async relay(ip: string, kind: RaftKind, leader: string): Promise<Relayed[]> {
    if ((await this.askServer(ip))?.status?.leader !== leader) return [];

    const answer = await this.askAt(ip, this.provenName?.serverName, (http) => http.askLeader(kind));
    return answer.ok || isFailure(answer.error) ? [{ ip, answer }] : [];
  }

  private async askAt<Value>(
    ip: string,
    serverName: string | undefined,
    ask: (http: ConsulHttp) => Promise<Value>,
  ): Promise<Value> {
    const http = this.named.withoutLoginAt(formatAddress({ ip, port: this.request.seed.port }), serverName);
    this.open.add(http);
    const answer = await ask(http);
    this.open.delete(http);
    http.end();
    return answer;
  }

  private async askServer(ip: string): Promise<RaftReport | undefined> {
    const found = await this.connectTo(ip);
    if (!found.ok || !this.isOfThisCluster(ip, found.value.status)) return undefined;

    const { url, status, serverName } = found.value;
    this.provenName = { serverName };
    return { reporter: url, self: undefined, apiHost: ip, status };
  }

  /** Reads the status at `ip`, with the first TLS server name that its certificate has. */
  private async connectTo(ip: string): Promise<Result<Connected, PoolProblem | undefined>> {
    let failure: PoolProblem | undefined;
    for (const serverName of this.certificateNames()) {
      const { url, status } = await this.askAt(ip, serverName, async (http) => ({
        url: http.url,
        status: await http.status(ASIDE_TIMEOUT_MS),
      }));

      if (status.ok) return ok({ url, status: status.value, serverName });
      failure = status.error;
      if (failure.kind !== "tls") break;
    }
    return fail(failure);
  }

  /**
   * The TLS server names to try, in order: the one that the user gave; `usualName`, if the user gave a CA; and
   * undefined, which verifies the certificate against the IP address.
   */
  private certificateNames(): (string | undefined)[] {
    if (this.provenName !== undefined) return [this.provenName.serverName];

    const { serverName, ca } = this.named.tls;
    const usual = ca === undefined ? undefined : this.usualName();
    return [...new Set([serverName ?? usual, usual, undefined])];
  }

  /** The name that servers' certificates usually have, such as `server.dc1.consul` or `server.global.nomad`. */
  private usualName(): string | undefined {
    const server = this.members
      .filter(({ ip }) => this.peerIps.includes(ip))
      .map(({ tags }) => ({ agent: agentFacts(Object.fromEntries(tags)) }))
      .find(isServer);
    return server && `server.${clusterName(server)}.${server.agent.product}`;
  }

  /**
   * Whether the server at `ip` still belongs to this cluster. Another cluster's server may have taken over the address;
   * it would have no other peer in common with ours. True if there are no peers to compare.
   */
  private isOfThisCluster(ip: string, { peers }: RaftStatus): boolean {
    const others = this.peerIps.filter((each) => each !== ip);
    return others.length === 0 || peers.length === 0 || peers.some((peer) => others.includes(ipOf(peer)));
  }
}

/** The running servers of all datacenters or regions. Empty for Consul's WAN pool, which has other addresses. */
export const runningServers = memoize((members: readonly ListedMember[]): ListedServer[] =>
  members
    .filter(({ status, tags }) => status === "alive" && tagValue(tags, "role") !== CONSUL.roles.client)
    .map(({ name, ip, tags }) => ({ name, ip, agent: agentFacts(Object.fromEntries(tags)) }))
    .filter((member) => isServer(member) && !isWanSelf(member))
    .map((server) => ({ ...server, cluster: clusterName(server) })),
);
