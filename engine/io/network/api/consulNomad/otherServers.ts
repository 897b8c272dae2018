/**
 * Asks a cluster's servers what the agent that the user named can't say: who leads, or whether they reach that agent.
 *
 * Invariants: only servers in the allowed ranges are asked, on the named agent's port and against its CA. They get only
 * the status routes and one empty read, and never a token or a login.
 */
import { ipOf } from "../../../../base/hostPort.ts";
import { formatAddress } from "../../../../base/address.ts";
import type { RaftKind } from "../../../../base/products.ts";
import type { Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { clusterName, isServer } from "../../../../diagnose/evidence/member.ts";
import { isFailure } from "../../../../observe/client/connection/apiProblems.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import { contactable } from "../../../../observe/client/connection/ranges.ts";
import { agentFacts } from "../../../../protocol/products/agentFacts.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { ListedMember } from "../../../../protocol/serf/tags.ts";
import type { AttachRequest } from "../../../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import { ASIDE_TIMEOUT_MS, type ConsulHttp } from "./consulHttp.ts";

const SERVERS_MAX = 16;
/** Most servers offer their API on loopback only. If none has answered, they aren't tried for this long. */
const CLOSED_MS = 300_000;

/** What became of a request to the leader that the server at `ip` has sent for us. */
export interface Relayed {
  readonly ip: string;
  readonly answer: Result<unknown, PoolProblem>;
}

export class OtherServers {
  /** The IP addresses of Raft's peers, as the last answer had them. */
  private peerIps: readonly string[];
  private members: readonly ListedMember[] = [];
  private readonly open = new Set<ConsulHttp>();
  /** The name that has verified a server's certificate. Each wrong try leaves a line in that server's log. */
  private provenName: { readonly serverName: string | undefined } | undefined;

  /** The server that has last reached the leader for us. */
  private relayIp: string | undefined;
  private relayDueAt: Instant = -Infinity;

  constructor(
    private readonly named: ConsulHttp,
    private readonly request: Pick<AttachRequest, "seed" | "confirmedCidrs" | "asksServers" | "memory">,
  ) {
    this.peerIps = request.memory?.peerIps ?? [];
  }

  learn(members: readonly ListedMember[], status: RaftStatus | undefined): void {
    if (members.length > 0) this.members = members;
    if (status !== undefined && status.peers.length > 0) this.peerIps = status.peers.map(ipOf);
  }

  async ask(): Promise<RaftReport[]> {
    const answers = await Promise.all(this.allowedIps().map((ip) => this.askServer(ip)));
    const reports = answers.filter((report) => report !== undefined);

    // Servers may be replaced while the named agent is away.
    this.learn([], reports.find(({ status }) => status?.leader)?.status);
    return reports;
  }

  /** It has failed only if no follower gets through. Undefined if none could be asked. */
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

  end(): void {
    for (const http of this.open) http.end();
  }

  private allowedIps(): string[] {
    const { seed, confirmedCidrs, asksServers } = this.request;
    if (asksServers === false || confirmedCidrs.length === 0) return [];

    const mayContact = contactable(seed.host, confirmedCidrs);
    const ips = [...new Set(this.peerIps)].filter(
      (ip) => ip !== seed.host && mayContact({ ip, port: seed.port }),
    );
    return ips.slice(0, SERVERS_MAX);
  }

  /** A server that names another leader, or that refuses the request, says nothing about the path. */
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
    for (const serverName of this.certificateNames()) {
      const { url, status } = await this.askAt(ip, serverName, async (http) => ({
        url: http.url,
        status: await http.status(ASIDE_TIMEOUT_MS),
      }));

      if (!status.ok && status.error.kind === "tls") continue;
      if (!status.ok || !this.isOfThisCluster(ip, status.value)) return undefined;
      this.provenName = { serverName };
      return { reporter: url, self: undefined, apiHost: ip, status: status.value };
    }
    return undefined;
  }

  /** The user's name; the one that servers usually have, if the user's own CA vouches for it; or none, for the address. */
  private certificateNames(): (string | undefined)[] {
    if (this.provenName !== undefined) return [this.provenName.serverName];

    const { serverName, ca } = this.named.tls;
    const usual = ca === undefined ? undefined : this.usualName();
    return [...new Set([serverName ?? usual, usual, undefined])];
  }

  /** `server.dc1.consul`, or `server.global.nomad`. */
  private usualName(): string | undefined {
    const server = this.members
      .filter(({ ip }) => this.peerIps.includes(ip))
      .map(({ tags }) => ({ agent: agentFacts(Object.fromEntries(tags)) }))
      .find(isServer);
    return server && `server.${clusterName(server)}.${server.agent.product}`;
  }

  /** A server of another cluster may have taken over the address. It shares no other peer with this one. */
  private isOfThisCluster(ip: string, { peers }: RaftStatus): boolean {
    const others = this.peerIps.filter((each) => each !== ip);
    return others.length === 0 || peers.length === 0 || peers.some((peer) => others.includes(ipOf(peer)));
  }
}
