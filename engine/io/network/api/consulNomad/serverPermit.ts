/** Knows which servers the reader of an API may ask, besides the agent that the user named. */
import type { Address } from "../../../../base/address.ts";
import {
  askableServers,
  listedIpOfApi,
  type NamedRoute,
} from "../../../../observe/client/connection/listedServers.ts";
import type { ListedMember } from "../../../../protocol/serf/tags.ts";
import type { AttachRequest } from "../../../../view/requests/poolProtocol.ts";

export type ServerRequest = Pick<
  AttachRequest,
  "seed" | "confirmedCidrs" | "asksServers" | "memory" | "isOneLook" | "identity"
>;

export class ServerPermit {
  /** Where the last list had the named agent. It stays while there is no list. */
  private listedIp: string | undefined;
  private members: readonly ListedMember[] = [];

  constructor(
    readonly request: ServerRequest,
    private readonly route: NamedRoute = { ips: [request.seed.host], ownIps: [] },
  ) {
    this.learnPeers(request.memory?.peerIps ?? []);
  }

  /** `self` is the name of the agent that has answered. */
  learn(members: readonly ListedMember[], self: string | undefined): void {
    if (members === this.members || members.length === 0) return;
    this.members = members;
    const selfIp = members.find(({ name }) => name === self)?.ip;
    const ips = members.map(({ ip }) => ip);
    this.listedIp = listedIpOfApi(this.route, ips, selfIp);
  }

  /** A server that knows no leader may refuse its member list, but names Raft's peers. */
  learnPeers(peerIps: readonly string[]): void {
    this.listedIp ??= listedIpOfApi(this.route, peerIps);
  }

  mayAsk(server: Address): boolean {
    const { seed, confirmedCidrs, asksServers } = this.request;
    return asksServers !== false && askableServers(seed.host, confirmedCidrs, this.listedIp)(server);
  }

  /** Whether the entry of a named cluster has this address. A stranger may have taken it over. */
  isSaved(ip: string): boolean {
    const { servers = [], addresses = [] } = this.request.identity ?? {};
    return servers.includes(ip) || addresses.some(({ seed }) => seed.host === ip);
  }

  /** Whether this is the agent that the user named. */
  isNamed(ip: string): boolean {
    return ip === this.request.seed.host || (ip === this.listedIp && this.route.ips.length === 1);
  }
}
