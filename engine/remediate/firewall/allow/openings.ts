/**
 * Which ports a cluster needs open, and from whom. For Consul:
 *
 *     every agent   8301 TCP and UDP   from its own datacenter
 *     servers       8300 TCP           from their own datacenter, and from all servers
 *     servers       8302 TCP and UDP   from all servers
 */
import { formatCidr, rangesContain, type Cidr } from "../../../base/address.ts";
import { listed, t } from "../../../base/message.ts";
import { PRODUCTS, type ProductId } from "../../../base/products.ts";
import type { PortTraffic } from "../ports.ts";
import type { Layout, Listener } from "./layout.ts";
import type { Caller } from "./sources.ts";

export interface Opening extends PortTraffic {
  readonly purpose: Listener["purpose"];
  readonly datacenter: string;
  readonly to: "members" | "servers";
  readonly from: readonly Cidr[];
  /** Whose addresses those are, such as `fra, and servers of ams`. */
  readonly fromWhom: string;
  readonly why: string;
}

/** What a port is used for, and so who has to reach it. */
interface Need extends Pick<Opening, "to" | "protocols" | "why"> {
  readonly from: "ownMembers" | "allServers" | "ownMembersAndAllServers";
}

const TCP = ["tcp"] as const;
const TCP_AND_UDP = ["tcp", "udp"] as const;

function needsOf(product: ProductId): readonly (readonly [Listener["purpose"], Need])[] {
  const { onlyServersGossip, isTcpOnly, wanPort } = PRODUCTS[product];
  const protocols = isTcpOnly ? TCP : TCP_AND_UDP;
  const gossip: Need = onlyServersGossip
    ? { to: "servers", from: "allServers", protocols, why: t`gossip` }
    : {
        to: "members",
        from: "ownMembers",
        protocols,
        why: wanPort === undefined ? t`gossip` : t`LAN gossip`,
      };

  return [
    ["gossip", gossip],
    ["rpc", { to: "servers", from: "ownMembersAndAllServers", protocols: TCP, why: t`Raft and requests` }],
    ["wanGossip", { to: "servers", from: "allServers", protocols, why: t`WAN gossip` }],
    ["grpc", { to: "members", from: "ownMembers", protocols: TCP, why: t`writes and queries` }],
  ];
}

/** `watchers` may gossip with all members, and ask the servers who leads. */
export function openingsOf(
  { product, areFederated }: Layout,
  callers: readonly Caller[],
  watchers: readonly Cidr[],
): Opening[] {
  return callers.flatMap((own) => {
    const peers = callers.filter(
      (other) => other !== own && other.servers.length > 0 && areFederated(own.name, other.name),
    );

    return needsOf(product).flatMap(([purpose, need]) => {
      const ports = new Set(own.listeners.filter((each) => each.purpose === purpose).map(({ port }) => port));
      if (ports.size === 0) return [];

      const { from, fromWhom } = sourcesOf(need, own, peers);
      const isWatched = watchers.length > 0 && purpose !== "grpc";
      return {
        ...need,
        purpose,
        datacenter: own.name,
        ports: [...ports].sort((a, b) => a - b),
        from: widest(isWatched ? [...from, ...watchers] : from),
        fromWhom: isWatched ? t`${fromWhom}, and the watcher` : fromWhom,
      };
    });
  });
}

function sourcesOf(need: Need, own: Caller, peers: readonly Caller[]): Pick<Opening, "from" | "fromWhom"> {
  const addressesOf = (callers: readonly Caller[]): Cidr[] => callers.flatMap(({ servers }) => servers);
  const serversOf = (callers: readonly Caller[]): string =>
    own.name === "" ? t`servers` : t`servers of ${listed(callers.map(({ name }) => name))}`;

  if (need.from === "allServers")
    return { from: addressesOf([own, ...peers]), fromWhom: serversOf([own, ...peers]) };
  if (need.from === "ownMembers" || peers.length === 0)
    return { from: own.all, fromWhom: own.name || t`all members` };
  return { from: [...own.all, ...addressesOf(peers)], fromWhom: t`${own.name}, and ${serversOf(peers)}` };
}

/** Leaves out the ranges that others cover, because older versions of nftables refuse a set with overlaps. */
export function widest(ranges: readonly Cidr[]): Cidr[] {
  const distinct = [...new Map(ranges.map((range) => [formatCidr(range), range])).values()];
  const byPrefix = [...Map.groupBy(distinct, ({ prefixBits }) => prefixBits)];
  return distinct.filter(
    ({ base, prefixBits }) =>
      !byPrefix.some(([bits, others]) => bits < prefixBits && rangesContain(others, base)),
  );
}
