/** Matches Raft's peers with members, and finds out whether two groups of servers can share a Raft. */
import { hasRaft, isWanPool, NOMAD, type PoolKind, type PoolType } from "../../base/products.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import type { RaftPeer } from "../../view/view.ts";
import type { RaftConfiguration } from "./evidence.ts";
import { clusterName, isServer, type Member } from "./member.ts";

type Peers = Pick<RaftConfiguration, "peers">;

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Node IDs decide where both have one, because two sites may use the same private addresses. */
export function isSameServer(
  { id, node, address }: RaftPeer,
  { name, ip, agent }: Pick<Member, "name" | "ip" | "agent">,
): boolean {
  if (agent.nodeId !== "" && (agent.nodeId === id || UUID.test(id))) return agent.nodeId === id;
  if (ip === "") return node === name;
  return (
    ip === ipOf(address) && [name, nodeOfWanName(name, agent.datacenter), "(unknown)", ""].includes(node)
  );
}

export function isPeer(member: Member, { peers }: Peers): boolean {
  return peers.some((peer) => isSameServer(peer, member));
}

type Sides = Readonly<Record<"a" | "b", readonly Member[]>>;

/** Only servers with the same `clusterName` can share a Raft. */
export function mayShareRaft(
  { kind, poolType }: { kind: PoolKind; poolType: PoolType },
  sides: Sides,
): boolean {
  return hasRaft(kind) && !isWanPool(kind, poolType) && sharedCluster(sides) !== undefined;
}

/** The datacenter, or Nomad's region, in which both sides have servers. */
export function sharedCluster({ a, b }: Sides): string | undefined {
  const ofA = new Set(a.filter(isServer).map(clusterName));
  return b
    .filter(isServer)
    .map(clusterName)
    .find((name) => ofA.has(name));
}

/** Each Raft once, however many of its servers were asked. */
export function distinctRafts(raft: readonly RaftConfiguration[]): RaftConfiguration[] {
  const keyOf = ({ peers }: Peers): string => String(peers.map(({ id, address }) => id + address).sort());
  return [...new Map(raft.filter(({ peers }) => peers.length > 0).map((one) => [keyOf(one), one])).values()];
}

/** Only the forms that name the servers say which of them leads. */
export function isLeaderless({ peers }: Peers): boolean {
  return peers.length > 0 && peers.every(({ node, leader }) => node !== "" && !leader);
}

export function isOfNomad({ peers }: Peers): boolean {
  return peers.some(({ address }) => address.endsWith(`:${NOMAD.raft.port}`));
}

/** The IP of `ip:port`. */
export function ipOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":")).replace(/^\[|\]$/g, "");
}
