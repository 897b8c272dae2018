/** Matches Raft's peers with members, and finds out whether two groups of servers can share a Raft. */
import { ipOf } from "../../base/hostPort.ts";
import { formatAddress } from "../../base/address.ts";
import { hasRaft, isWanPool, NOMAD, rpcPortOf, type PoolKind, type Plane } from "../../base/products.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import type { RaftAnswer, WrongEntry } from "../../view/pool/raft.ts";
import type { RaftPeer, ReportedRaft } from "../../view/pool/poolView.ts";
import { ALL_READ, type MemberList, type RaftConfiguration } from "./evidence.ts";
import { clusterName, isServer, type Member } from "./member.ts";

type Peers = Pick<RaftConfiguration, "peers">;

/** What Raft's configuration calls a peer that is no member. */
export const UNKNOWN_NODE = "(unknown)";

/** Whether a peer's ID is a node ID. With Raft protocol 2, it is the peer's address instead. */
export function isNodeId(id: string): boolean {
  return /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(id);
}

export function peerName({ node, address }: RaftPeer): string {
  return node === "" || node === UNKNOWN_NODE ? address : node;
}

/** The address at which Raft reaches a server: that of its gossip, with the port from its tags or the usual one. */
export function rpcAddressOf({ ip, agent }: Pick<Member, "ip" | "agent">): string {
  return formatAddress({ ip, port: rpcPortOf({ agent }, agent.product) });
}

/** Node IDs decide where both have one, because two sites may use the same private addresses. */
export function isSameServer(
  { id, node, address }: RaftPeer,
  { name, ip, agent }: Pick<Member, "name" | "ip" | "agent">,
): boolean {
  if (agent.nodeId !== "" && (agent.nodeId === id || isNodeId(id))) return agent.nodeId === id;
  if (ip === "") return node === name;
  return (
    ip === ipOf(address) && [name, nodeOfWanName(name, agent.datacenter), UNKNOWN_NODE, ""].includes(node)
  );
}

/** How Raft's entry for a server differs from its address and node ID; undefined if it doesn't. */
export function wrongEntryOf(
  peers: readonly RaftPeer[],
  address: string,
  id: string,
): WrongEntry | undefined {
  const onHost = peers.filter((peer) => ipOf(peer.address) === ipOf(address));
  const entry =
    peers.find((peer) => peer.id === id && id !== "") ??
    onHost.find((peer) => peer.address === address || onHost.length === 1);
  if (entry === undefined) return { fault: "missing", address };
  if (!onHost.includes(entry)) return { fault: "ip", address, entry };
  if (entry.address !== address) return { fault: "port", address, entry };
  return entry.id === id ? undefined : { fault: "id", address, entry };
}

export function isPeer(member: Member, { peers }: Peers): boolean {
  return peers.some((peer) => isSameServer(peer, member));
}

const VOTERS_KEPT = 100;

/** The names of the servers that have a vote, or had one earlier in the watch. */
export function votersSoFar(
  { members, earlierVoters = new Set() }: MemberList,
  rafts: readonly Peers[],
): Set<string> {
  const peers = rafts.flatMap((raft) => raft.peers.filter(({ voter }) => voter));
  const voters = members.filter((member) => isServer(member) && isPeer(member, { peers }));
  const names = new Set([...earlierVoters, ...voters.map(({ name }) => name)]);
  return new Set([...names].slice(-VOTERS_KEPT));
}

type Sides = Readonly<Record<"a" | "b", readonly Member[]>>;

/** Only servers with the same `clusterName` can share a Raft. */
export function mayShareRaft({ kind, plane }: { kind: PoolKind; plane: Plane }, sides: Sides): boolean {
  return hasRaft(kind) && !isWanPool(kind, plane) && sharedCluster(sides) !== undefined;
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
export function distinctRafts<Raft extends Peers>(raft: readonly Raft[]): Raft[] {
  const keyOf = ({ peers }: Peers): string => String(peers.map(({ id, address }) => id + address).sort());
  return [...new Map(raft.filter(({ peers }) => peers.length > 0).map((one) => [keyOf(one), one])).values()];
}

/** The leader's address, "" if there is none. Undefined for a list without names, which doesn't say who leads. */
export function leaderOf({ leader, peers }: Pick<RaftAnswer, "leader" | "peers">): string | undefined {
  // `leader` and `peers` come from separate requests.
  const named = leader || peers.find((peer) => peer.leader)?.address;
  const isNamed = peers.length > 0 && peers.every(({ node }) => node !== "");
  return named ?? leader ?? (isNamed ? "" : undefined);
}

/** The answers that list peers, plus older configurations. Those can still show a merge, but belong to no server. */
export function configurationsOf({
  raftAnswers = [],
  raft = [],
}: {
  readonly raftAnswers?: readonly RaftAnswer[] | undefined;
  readonly raft?: readonly ReportedRaft[] | undefined;
}): RaftConfiguration[] {
  const older = raft
    .map(({ reporter, peers }) => ({ from: `Raft (${reporter})`, member: "", peers }))
    .filter(({ from }) => !raftAnswers.some((answer) => answer.from === from));
  return [...raftAnswers.filter(({ forwardedTo }) => forwardedTo === undefined), ...older]
    .filter(({ peers }) => peers.length > 0)
    .map((answer) => ({ ...answer, coverage: ALL_READ }));
}

export function isOfNomad({ peers }: Peers): boolean {
  return peers.some(({ address }) => address.endsWith(`:${NOMAD.raft.port}`));
}

const PRINTED_PEER = /\{Suffrage:(\w+) ID:([^\s{]+) Address:([^\s{}]+)\}/g;

/** Raft's configuration as Go prints it, in an agent's statistics and in its log. */
export function readPrintedPeers(text: string): RaftPeer[] {
  return [...text.matchAll(PRINTED_PEER)].map(([, suffrage, id = "", address = ""]) => ({
    id,
    node: "",
    address,
    voter: suffrage === "Voter",
    leader: false,
  }));
}
