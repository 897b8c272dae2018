/** How many servers each cluster has, how many of them run, and whether those are a quorum. */
import { groupBy } from "../../base/collections.ts";
import { hasRaft, type PoolKind } from "../../base/products.ts";
import { isGone } from "../../view/memberStates.ts";
import type { RaftPeer } from "../../view/view.ts";
import { clusterName, expectedServers, isPresent, isServer } from "../evidence/member.ts";
import { isSameServer } from "../evidence/raft.ts";
import type { HealthMember, States } from "../evidence/signals.ts";

export interface Servers {
  readonly cluster: string;
  /** How many there should be. */
  readonly size: number;
  /** What their tags say of `bootstrap_expect`; 0 if nothing. */
  readonly expected: number;
  readonly running: readonly HealthMember[];
  /** Those of the missing servers that are known by name. */
  readonly down: readonly HealthMember[];
  /** Members that are gone, and of which gossip has only the names. Any of them may have been a server. */
  readonly untagged: readonly HealthMember[];
  /** How many more may fail. Negative without a quorum. */
  readonly tolerance: number;
  /** Raft's peers, if they were read. Without them, `tolerance` is an estimate. */
  readonly peers: readonly RaftPeer[] | undefined;
}

/** The clusters that have a running member, and that lack a server. */
export function missingServers(kind: PoolKind, states: States): Servers[] {
  if (!hasRaft(kind)) return [];
  const clusters = groupBy(states.members, clusterName);
  const untagged = (clusters.get("") ?? []).filter((member) => member.ip === "" && !isPresent(member));
  return [...clusters]
    .filter(([, members]) => members.some(isPresent))
    .map(([cluster, members]) => count(cluster, likelyVoters(members, untagged), untagged, states))
    .filter(({ size, running }) => running.length < size);
}

/** Every server may vote unless its tag denies it, and so may a member without tags that is named like the servers. */
function likelyVoters(members: readonly HealthMember[], untagged: readonly HealthMember[]): HealthMember[] {
  const servers = members.filter((member) => isServer(member) && member.agent.isNonVoter !== true);
  if (untagged.length === 0) return servers;
  const stemOf = ({ name }: HealthMember): string => name.replace(/\d+/g, "#");
  const stems = new Set(servers.map(stemOf));
  for (const other of members) if (!servers.includes(other)) stems.delete(stemOf(other));
  return [...servers, ...untagged.filter((member) => stems.has(stemOf(member)))];
}

function count(
  cluster: string,
  servers: readonly HealthMember[],
  untagged: readonly HealthMember[],
  { isComplete, raft }: States,
): Servers {
  const running = servers.filter(isPresent);
  const gone = servers.filter(({ state }) => isGone(state));
  const isAmong = (members: readonly HealthMember[], peer: RaftPeer): boolean =>
    members.some((member) => isSameServer(peer, member));
  const peers = raft.find((each) => each.some((peer) => isAmong(servers, peer)));
  const voters = peers?.filter(({ voter }) => voter);
  // Autopilot takes a failed server out of Raft, and then marks it as left.
  const voting = gone.filter(
    (server) => voters?.some((peer) => isSameServer(peer, server)) ?? server.state === "failed",
  );
  const removed = gone.filter((server) => !voting.includes(server));
  const expected = isComplete ? Math.max(0, ...running.map(expectedServers)) : 0;
  const newestMs = Math.min(...running.map(({ ageMs = Infinity }) => ageMs));
  // While servers are replaced one by one, there is one too many, beside those that went before it came.
  const isReplacing =
    running.length >= Math.max(3, expected) &&
    newestMs < Infinity &&
    gone.every(({ forMs = Infinity }) => forMs > newestMs);
  const left = new Set([...removed, ...(running.length < 3 ? untagged : [])]).size;
  const isChanging = isReplacing || isTakenOver(running, gone, expected);
  const usual = isComplete && !isChanging ? usualSize(running.length, voting.length, left, expected) : 0;
  const size = Math.max(usual, running.length + voting.length);
  const missing = size - running.length;
  const named = voting.length < missing ? gone : voting;
  const silentVotes =
    voters?.filter((peer) => (isComplete ? !isAmong(running, peer) : isAmong(gone, peer))).length ??
    Math.max(voting.length, missing - removed.length);
  const votes = voters?.length ?? running.length + silentVotes;
  const spare = votes - silentVotes - (Math.floor(votes / 2) + 1);
  const hasLeader = peers?.some((peer) => peer.leader && !isAmong(gone, peer)) === true;
  // A filtered list may lack the servers that run.
  const mayHaveQuorum = hasLeader || (peers === undefined && !isComplete);
  return {
    cluster,
    size,
    expected,
    running,
    down: named.length === 0 && untagged.length === missing ? untagged : named,
    untagged,
    tolerance: mayHaveQuorum ? Math.max(0, spare) : spare,
    peers,
  };
}

/** A whole new set of servers came beside a whole old one, and only old ones have left since. */
function isTakenOver(
  running: readonly HealthMember[],
  gone: readonly HealthMember[],
  expected: number,
): boolean {
  const isOld = ({ ageMs }: HealthMember): boolean => ageMs === undefined;
  const old = running.filter(isOld).length;
  const isWhole = (count: number): boolean => count >= Math.max(3, expected);
  return (
    isWhole(running.length - old) &&
    isWhole(old + gone.length) &&
    gone.every((server) => isOld(server) && server.state === "left")
  );
}

/** A cluster has an odd number of servers, at least as many as they expect. Those that left beyond that were replaced. */
function usualSize(running: number, failed: number, left: number, expected: number): number {
  const isOdd = running >= 3 && running % 2 === 1;
  if (isOdd || (expected > 1 && running === expected)) return Math.max(running, expected);
  const listed = running + failed;
  if (listed % 2 === 0) return Math.max(expected, listed + Math.min(1, left));
  return Math.max(expected, listed === 1 && left >= 2 && expected === 0 ? 3 : listed);
}
