/**
 * Asks the HTTP APIs of a cluster's other servers what the agent that the user named can't tell us. `RaftReader` uses
 * it in three cases, for example with the URL http://srv-1:8500:
 * - srv-1 is down or knows no leader. `ask` finds out whether srv-2 and srv-3 have one.
 * - srv-1 is the leader, so its own answers don't test the network. `askLeader` has srv-2 or srv-3 relay a request to
 *   it.
 * - srv-2 may hold another cluster's data. `askEach` asks every server what it knows itself.
 *
 * Invariants: only the servers that `ServerPermit` allows are asked, on the named agent's port, and verified against its
 * CA. They never get a token or a login. An agent that shows another node ID than the listed server's doesn't count.
 */
import { ipOf } from "../../../../base/hostPort.ts";
import { formatAddress } from "../../../../base/address.ts";
import { memoize } from "../../../../base/collections.ts";
import { CONSUL, type RaftKind } from "../../../../base/products.ts";
import type { Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { clusterName, isServer, isWanSelf } from "../../../../diagnose/evidence/member.ts";
import { rpcAddressOf } from "../../../../diagnose/evidence/raft.ts";
import { isFailure } from "../../../../observe/client/connection/apiProblems.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import { agentFacts, type AgentFacts } from "../../../../protocol/products/agentFacts.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import { tagValue, type ListedMember } from "../../../../protocol/serf/tags.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import { ASIDE_TIMEOUT_MS, type ConsulHttp } from "./consulHttp.ts";
import type { ServerPermit } from "./serverPermit.ts";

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
  readonly http: ConsulHttp;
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
  /** By IP address. A client is kept while its agent answers, and has then shown its node ID. */
  private readonly clients = new Map<string, ConsulHttp>();
  private readonly opening = new Set<ConsulHttp>();
  /** By IP address: the status that is being read, which several questions may need at once. */
  private readonly connecting = new Map<string, Promise<Connected | undefined>>();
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
    readonly permit: ServerPermit,
  ) {
    this.peerIps = permit.request.memory?.peerIps ?? [];
  }

  /** Remembers the latest members and Raft peers. An empty list doesn't replace what is known. */
  learn(members: readonly ListedMember[], status: RaftStatus | undefined): void {
    if (members.length > 0) this.members = members;
    if (status !== undefined && status.peers.length > 0) this.peerIps = status.peers.map(ipOf);
    this.permit.learnPeers(this.peerIps);

    const wanted = [...this.peerIps, ...runningServers(this.members).map(({ ip }) => ip)];
    for (const ip of this.clients.keys()) if (!wanted.includes(ip)) this.disconnect(ip);
  }

  get mayAskAny(): boolean {
    return this.allowedIps().length > 0;
  }

  /**
   * Asks each allowed server for its leader and peers: Raft's peers, and the running servers of `cluster`. A server that has
   * replaced a lost one is no peer yet, and knows none. Servers that don't answer are left out.
   */
  async ask(cluster?: string): Promise<RaftReport[]> {
    const running = runningServers(this.members).filter((server) => server.cluster === cluster);
    const ips = this.allowedIps([...this.peerIps, ...running.map(({ ip }) => ip)]);
    const answers = await Promise.all(ips.map((ip) => this.askServer(ip)));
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
      // The agent at this address belongs to our cluster only if one of its Raft peers is a server that we list. At a saved
      // address, that must be another server: a stranger there is its own peer, while ours may still be listed as alive.
      const needsAnother = this.permit.isSaved(ip) && this.peerIps.some((peer) => peer !== ip);
      const isOurs = (peer: string): boolean => listed.includes(peer) && !(needsAnother && ipOf(peer) === ip);
      if (found?.status.peers.some(isOurs) === true) {
        this.provenName = { serverName: found.serverName };
        this.pauses.delete(ip);
        answers.set(server, await ask(found.http));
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
    for (const http of [...this.clients.values(), ...this.opening]) http.end();
  }

  private allowedIps(all = this.peerIps): string[] {
    const { permit } = this;
    const { port } = permit.request.seed;
    return [...new Set(all)]
      .filter((ip) => !permit.isNamed(ip) && permit.mayAsk({ ip, port }))
      .slice(0, SERVERS_MAX);
  }

  /**
   * Has the server at `ip` send a request to the leader. Empty if that server doesn't name the same leader, or refuses
   * the request, since that says nothing about the network between the two.
   */
  private async relay(ip: string, kind: RaftKind, leader: string): Promise<Relayed[]> {
    const found = await this.connectToPeer(ip);
    if (found?.status.leader !== leader) return [];

    const answer = await found.http.askLeader(kind);
    return answer.ok || isFailure(answer.error) ? [{ ip, answer }] : [];
  }

  private async askServer(ip: string): Promise<RaftReport | undefined> {
    const found = await this.connectToPeer(ip);
    return found && { reporter: found.http.url, self: undefined, apiHost: ip, status: found.status };
  }

  private async connectToPeer(ip: string): Promise<Connected | undefined> {
    const found = await this.connectTo(ip);
    if (found === undefined || !this.isOfThisCluster(ip, found.status)) return undefined;
    this.provenName = { serverName: found.serverName };
    return found;
  }

  private connectTo(ip: string): Promise<Connected | undefined> {
    const connecting =
      this.connecting.get(ip) ?? this.readStatus(ip).finally(() => this.connecting.delete(ip));
    this.connecting.set(ip, connecting);
    return connecting;
  }

  private async readStatus(ip: string): Promise<Connected | undefined> {
    const http = this.clients.get(ip);
    if (http === undefined) return this.connectAnew(ip);

    const status = await http.status(ASIDE_TIMEOUT_MS);
    if (status.ok) return { http, status: status.value, serverName: http.tls.serverName };
    this.disconnect(ip);
    return undefined;
  }

  /** Reads the status at `ip`, with the first TLS server name that its certificate has. */
  private async connectAnew(ip: string): Promise<Connected | undefined> {
    const address = formatAddress({ ip, port: this.permit.request.seed.port });
    for (const serverName of this.certificateNames()) {
      const http = this.named.withoutLoginAt(address, serverName);
      this.opening.add(http);
      const status = await http.status(ASIDE_TIMEOUT_MS);
      const isListed = status.ok && !(await this.isAnotherNode(ip, http));
      this.opening.delete(http);

      if (isListed) {
        this.clients.set(ip, http);
        return { http, status: status.value, serverName };
      }
      http.end();
      if (status.ok || status.error.kind !== "tls") break;
    }
    return undefined;
  }

  private disconnect(ip: string): void {
    this.clients.get(ip)?.end();
    this.clients.delete(ip);
  }

  /** With ACLs, an agent doesn't show its ID without a token, and Consul would log the refusal. Its peers then have to do. */
  private async isAnotherNode(ip: string, http: ConsulHttp): Promise<boolean> {
    const listed = runningServers(this.members).filter((server) => server.ip === ip);
    if (!listed.some(({ agent }) => agent.hasNoAcls || agent.product === "nomad")) return false;

    const id = await http.nodeId();
    return id.ok && !listed.some(({ agent }) => agent.nodeId === id.value);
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
