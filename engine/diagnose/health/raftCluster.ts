/** What the answers of one cluster's servers add up to: its leader, its peers, and who follows. */
import { ipOf } from "../../base/hostPort.ts";
import { isGone } from "../../view/members/memberStates.ts";
import type { RaftAnswer, RaftPeer } from "../../view/pool/raft.ts";
import { isPresent, isServer, isWanSelf } from "../evidence/member.ts";
import {
  isPeer,
  isSameServer,
  leaderOf,
  rpcAddressOf,
  UNKNOWN_NODE,
  wrongEntryOf,
} from "../evidence/raft.ts";
import type { HealthMember } from "../evidence/signals.ts";

export interface RaftCluster {
  readonly answers: readonly RaftAnswer[];
  /** The leader's name, or else its address; "" if no server knows one. Undefined if no answer says. */
  readonly leader: string | undefined;
  /** No answer names a leader, but the servers that didn't answer are enough to have one. */
  readonly mayHaveLeader: boolean;
  readonly peers: readonly RaftPeer[];
  readonly areVotersRead: boolean;
  /** No answer has stood for `SETTLED_MS` yet. */
  readonly isRecent: boolean;
  /** The peers for which no server runs, and those among them that the pool doesn't even list. */
  readonly missing: readonly RaftPeer[];
  readonly unlisted: readonly RaftPeer[];
  /** Servers that run with their data, but at another address than Raft has. */
  readonly moved: readonly HealthMember[];
  /** Servers that Raft has at the right IP address, but with another ID or port. */
  readonly mismatched: readonly HealthMember[];
  /** Running servers that have long been without the leader. For `unheard` ones, it is unknown whether they follow. */
  readonly notFollowing: readonly HealthMember[];
  readonly unheard: readonly HealthMember[];
}

/** What the member list says of a Raft peer. An `unseen` one may be in a part of the list that we lack. */
type PeerStatus = "running" | "gone" | "unlisted" | "unseen";

/** What Raft says of a running server. */
type FollowerStatus = "following" | "notFollowing" | "unheard";

/** Whether the answer is about the cluster that has these members. */
export function isAnswerOf(answer: RaftAnswer, members: readonly HealthMember[]): boolean {
  const servers = members.filter((member) => isServer(member) || member.known === "nothing");
  if (members.some(({ name }) => name === answer.member)) return true;
  if (answer.peers.some((peer) => servers.some((server) => isSameServer(peer, server)))) return true;
  return haveAllMoved(answer) && answer.peers.length === servers.filter(isPresent).length;
}

/** The server that answered doesn't even find itself among the peers. */
export function haveAllMoved({ peers }: Pick<RaftAnswer, "peers">): boolean {
  return peers.length > 0 && peers.every(({ node, leader }) => node === UNKNOWN_NODE && !leader);
}

/** Whether the only voter leads from another address than Raft has for it. No new server can get a vote then. */
export function isLoneMovedLeader({ peers, moved, leader }: RaftCluster): boolean {
  const [only, other] = peers.filter(({ voter }) => voter);
  return only?.node === UNKNOWN_NODE && other === undefined && moved.some(({ name }) => name === leader);
}

/** Undefined without answers. `isComplete`: no server is missing from `servers`. */
export function raftClusterOf(
  answers: readonly RaftAnswer[],
  servers: readonly HealthMember[],
  isComplete: boolean,
): RaftCluster | undefined {
  const removed = answers.filter((answer) => isOfRemovedServer(answer, answers, servers));
  const [best] = answers.toSorted((a, b) => compareAuthority(a, b, removed));
  if (best === undefined) return undefined;
  const { peers, hasOnlyAddresses = false } = best;

  const statusOf = (peer: RaftPeer): PeerStatus => {
    const server = serverOf(peer, servers);
    if (server !== undefined) return hasGone(server) ? "gone" : "running";

    // The server that answered has the whole list, and prints "(unknown)" for a peer that isn't in it.
    return isComplete || (peer.node === UNKNOWN_NODE && !hasOnlyAddresses) ? "unlisted" : "unseen";
  };
  const unlisted = peers.filter((peer) => statusOf(peer) === "unlisted");
  const missing = peers.filter((peer) => ["gone", "unlisted"].includes(statusOf(peer)));

  const running = servers.filter(isPresent);
  const byStatus = Map.groupBy(running, (server) => followerStatus(server, answers));
  const moved = running.filter((server) => hasMoved(server, best, answers, unlisted));
  const leader = leaderName(best, servers);
  return {
    answers,
    leader,
    mayHaveLeader: leader === "" && isMajoritySilent({ answers, peers, missing }, running),
    peers,
    areVotersRead: !hasOnlyAddresses,
    isRecent: answers.every(({ isRecent }) => isRecent === true),
    missing,
    unlisted,
    moved,
    mismatched: running.filter((server) => isMismatched(server, peers)),
    notFollowing: byStatus.get("notFollowing") ?? [],
    unheard: byStatus.get("unheard") ?? [],
  };
}

/** Whether the silent voters could form a majority. Without peers (an empty replacement), running servers count. */
function isMajoritySilent(
  { answers, peers, missing }: Pick<RaftCluster, "answers" | "peers" | "missing">,
  running: readonly HealthMember[],
): boolean {
  const voters = peers.filter(({ voter }) => voter).length || running.length;
  const down = missing.filter(({ voter }) => voter).length;
  const answered = new Set(answers.map(({ member, from }) => member || from)).size;
  return 2 * (voters - down - answered) > voters;
}

function hasGone(server: HealthMember | undefined): boolean {
  return server !== undefined && isGone(server.state);
}

/** A server that was removed while it was down comes back with its old peers, which no longer list it. */
function isOfRemovedServer(
  answer: RaftAnswer,
  answers: readonly RaftAnswer[],
  servers: readonly HealthMember[],
): boolean {
  const lists = ({ peers }: RaftAnswer, { member }: RaftAnswer): boolean =>
    peers.some((peer) => serverOf(peer, servers)?.name === member);
  if (!answer.member || leaderOf(answer) !== "") return false;
  return answers.some((other) => lists(answer, other) && lists(other, other) && !lists(other, answer));
}

/** Sorts the most reliable answer first. A server that knows a leader has the current peers. */
function compareAuthority(a: RaftAnswer, b: RaftAnswer, removed: readonly RaftAnswer[]): number {
  return (
    Number(Boolean(leaderOf(b))) - Number(Boolean(leaderOf(a))) ||
    Number(leaderOf(b) === "") - Number(leaderOf(a) === "") ||
    Number(removed.includes(a)) - Number(removed.includes(b)) ||
    Number(a.hasOnlyAddresses === true) - Number(b.hasOnlyAddresses === true) ||
    b.peers.length - a.peers.length
  );
}

/** A rebuilt server has a new ID, but Raft reaches it at its old name and address. */
export function serverOf(peer: RaftPeer, servers: readonly HealthMember[]): HealthMember | undefined {
  const fitting = servers.filter(
    (server) => isSameServer(peer, server) || (server.name === peer.node && server.ip === ipOf(peer.address)),
  );
  return fitting.find(isPresent) ?? fitting[0];
}

function leaderName(answer: RaftAnswer, servers: readonly HealthMember[]): string | undefined {
  const address = leaderOf(answer);
  if (address === undefined || address === "") return address;
  const peer = answer.peers.find((each) => each.address === address);
  const server = peer
    ? serverOf(peer, servers)
    : servers.find((each) => !isWanSelf(each) && rpcAddressOf(each) === address);
  // Pasted peers may be older than the pasted list.
  if (answer.member === undefined && hasGone(server)) return undefined;
  return server?.name ?? address;
}

function followerStatus(server: HealthMember, answers: readonly RaftAnswer[]): FollowerStatus {
  const own = answers.find(({ member }) => member === server.name);
  if (own !== undefined && leaderOf(own) === "") return own.isRecent === true ? "unheard" : "notFollowing";

  // "Healthy" proves nothing: Autopilot may keep the last figures of a server that it can't reach.
  if (healthOf(server, answers).includes(false)) return "notFollowing";
  return own === undefined ? "unheard" : "following";
}

/** Whether Autopilot finds the server healthy, for each answer that says so. */
export function healthOf(server: HealthMember, answers: readonly RaftAnswer[]): boolean[] {
  return answers.flatMap(({ peers, health = [] }) => {
    const peer = peers.find((each) => isSameServer(each, server));
    return health.find(({ address }) => address === peer?.address)?.isHealthy ?? [];
  });
}

/** Whether the server runs with its data at a new address. An empty replacement has a new ID and no peers instead. */
function hasMoved(
  server: HealthMember,
  best: RaftAnswer,
  answers: readonly RaftAnswer[],
  unlisted: readonly RaftPeer[],
): boolean {
  if (isWanSelf(server) || server.ip === "") return false;

  // Raft has its node ID at 10.1.0.1, and it runs at 10.1.0.7.
  const peer = best.peers.find((each) => serverOf(each, [server]) !== undefined);
  if (peer !== undefined) return ipOf(peer.address) !== server.ip;

  // Without IDs, it may be a peer that matches no member. It still has peers then, but isn't among them.
  const areIdsKnown = best.hasOnlyAddresses !== true && server.agent.nodeId !== "";
  if (areIdsKnown || unlisted.length === 0) return false;
  const own = answers.find(({ member }) => member === server.name);
  if (own !== undefined) return own.peers.length > 0 && !isPeer(server, own);

  // It wasn't asked, but all peers are at unknown addresses, or it leads without being one.
  return unlisted.length === best.peers.length || rpcAddressOf(server) === best.leader;
}

function isMismatched(server: HealthMember, peers: readonly RaftPeer[]): boolean {
  const { nodeId, raftVersion, rpcPort } = server.agent;
  const fault = wrongEntryOf(peers, rpcAddressOf(server), nodeId)?.fault;
  if (fault === "port") return rpcPort !== 0;
  // Before Raft protocol 3, a peer's ID is its address.
  return fault === "id" && raftVersion >= 3 && nodeId !== "";
}
