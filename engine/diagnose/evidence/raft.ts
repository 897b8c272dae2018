/** Matches Raft's peers with members, and finds out whether two groups of servers share a Raft. */
import { hasRaft, isWanPool, NOMAD, type PoolKind, type PoolType } from "../../base/products.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import type { RaftPeer } from "../../view/view.ts";
import type { RaftConfiguration } from "./evidence.ts";
import { clusterName, isServer, type Member } from "./member.ts";

/** Whether two server sets share a Raft, as far as Raft configurations were read. */
export type RaftState = "unread" | "oneSide" | "apart" | "merged";

type Peers = Pick<RaftConfiguration, "peers">;
type Reading = Pick<RaftConfiguration, "peers" | "coverage">;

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

/** The answer is only `apart` if each side's own configuration was read completely. */
export function stateBetween(
  own: readonly Member[],
  foreign: readonly Member[],
  raft: readonly RaftConfiguration[],
): RaftState {
  const [ofOwn = [], ofForeign = []] = [own, foreign].map((side) =>
    raft.filter((configuration) => side.some((member) => isPeer(member, configuration))),
  );
  if (ofOwn.some((configuration) => ofForeign.includes(configuration))) return "merged";
  if (ofOwn.length > 0 && ofForeign.length > 0 && raft.every(isComplete)) return "apart";
  return ofOwn.length + ofForeign.length > 0 ? "oneSide" : "unread";
}

/**
 * Whether firewall rules between the sides leave every Raft its quorum: all peers of each configuration are
 * on one side, and each side with servers has a configuration. An unread row may be a peer of the other side.
 */
export function isSafeToIsolate(sides: readonly (readonly Member[])[], raft: readonly Reading[]): boolean {
  const read = raft.filter(({ peers }) => peers.length > 0);
  const isOnOneSide = ({ peers }: Peers): boolean =>
    sides.some((side) => peers.every((peer) => side.some((member) => isSameServer(peer, member))));
  const isRead = (side: readonly Member[]): boolean =>
    side.every(({ agent }) => agent.role !== "server") ||
    side.some((member) => read.some((configuration) => isPeer(member, configuration)));
  return read.length > 0 && raft.every(isComplete) && read.every(isOnOneSide) && sides.every(isRead);
}

/** Each Raft once, however many of its servers were asked. */
export function distinctRafts(raft: readonly RaftConfiguration[]): RaftConfiguration[] {
  const keyOf = ({ peers }: Peers): string => String(peers.map(({ id, address }) => id + address).sort());
  return [...new Map(raft.filter(({ peers }) => peers.length > 0).map((one) => [keyOf(one), one])).values()];
}

function isComplete({ coverage }: Reading): boolean {
  return coverage.unread.length === 0;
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
