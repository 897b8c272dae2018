/**
 * Whether the servers of one datacenter are enough for two clusters. A merge doesn't end when a server dies, so those
 * that have failed or left count too. The count proves nothing: servers that are being replaced look the same.
 */
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import type { SecondSet } from "../../view/pool/census.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import {
  firstSeen,
  fullestWindow,
  isAfterPause,
  joinedHere,
  laterArrivals,
  WAVE_MS,
} from "../evidence/arrivals.ts";
import type { MemberList, RaftConfiguration } from "../evidence/evidence.ts";
import {
  clusterName,
  expectedServers,
  isPresent,
  isServer,
  successorOf,
  type Member,
} from "../evidence/member.ts";
import { isSameServer } from "../evidence/raft.ts";
import { couldBootstrap, isWhole, setSize } from "./census.ts";

type Members = readonly Member[];

/** The servers that vote, wait for their vote, or did before they went. One that got a new name counts once. */
export function countedServers(servers: Members, raft: readonly RaftConfiguration[]): Member[] {
  return servers.filter((server) => !staysWithoutVote(server, raft) && !successorOf(server, servers));
}

/** A read replica, or a standby of a redundancy zone. Only Enterprise has those, and they follow the leader. */
function staysWithoutVote(server: Member, raft: readonly RaftConfiguration[]): boolean {
  if (server.agent.isNonVoter === true) return true;
  if (server.agent.isEnterprise !== true) return false;

  const peers = raft.flatMap((each) => (each.hasOnlyAddresses ? [] : each.peers));
  const own = peers.filter((peer) => isSameServer(peer, server));
  const isBehind = raft.some(({ health = [] }) =>
    health.some(({ address, isHealthy }) => !isHealthy && own.some((peer) => peer.address === address)),
  );
  return own.length > 0 && !own.some(({ voter }) => voter) && !isBehind;
}

/** Six servers expect three, and four to six of them run. Or three expect three, and one elects itself. `furtherDead` count as servers too. */
export function areTwoSets(servers: Members, furtherDead = 0): boolean {
  const running = servers.filter(isPresent).length;
  const fits = (size: number): boolean =>
    servers.length + furtherDead >= 2 * size && running > size && running <= 2 * size;
  return running > 0 && (servers.map(setSize).every(fits) || setsByTags(servers).length > 1);
}

/** Without the newest server, if a watch has seen it join alone. Another cluster's servers come together. */
export function withoutAdded(pool: MemberList, servers: Members): Members {
  const [newest, next] = servers.toSorted((a, b) => seenAt(b) - seenAt(a));
  if (newest === undefined || next === undefined || seenAt(newest) - seenAt(next) <= WAVE_MS) return servers;
  return isAfterPause(seenAt(newest), pool.pauses ?? [])
    ? servers
    : servers.filter((each) => each !== newest);
}

/** The same as `areTwoSets`, however many of them run. */
export function wereTwoSets(servers: Members): boolean {
  return servers.some((server) => servers.length >= 2 * setSize(server)) || setsByTags(servers).length > 1;
}

/** The groups that each held a first election of their own, by the tags `expect` and `bootstrap`. */
function setsByTags(servers: Members): Member[][] {
  return [...Map.groupBy(servers, expectedServers)]
    .flatMap(([expect, set]) => (expect === 1 ? set.map((server) => [server]) : [set]))
    .filter(couldBootstrap);
}

/** Pasted text may lack tags and votes. A cluster has an odd number of servers up to seven, and one more during a replacement. */
export function isUnusualNumber(running: Members): boolean {
  const count = running.length;
  return (
    count === 6 || count > 7 || running.some(({ agent: { expect } }) => expect > 1 && count >= 2 * expect)
  );
}

/** The id of a question. An answer holds for these servers only, in their LAN pool and in the WAN pool. */
export function idOfServers(servers: Members): string {
  const nodes = servers.map((server) => nodeOfWanName(server.name, clusterName(server)) ?? server.name);
  return `census/servers/${nodes.sort().join()}`;
}

export function secondSetAmong(pool: MemberList, servers: Members): SecondSet | undefined {
  const late = laterArrivals(pool, servers).filter((one) => !isAfterPause(seenAt(one), pool.pauses ?? []));
  const came = fullestWindow(late, seenAt, WAVE_MS);
  const earlier = servers.filter((server) => came.every((each) => seenAt(server) < seenAt(each)));
  return asSecondSet(pool, earlier, came);
}

/** The set that is in a watch's first list, but wasn't in the last list of the watch before it. */
export function secondSetSince(pool: MemberList, servers: Members, before: SecondSet): SecondSet | undefined {
  const late = laterArrivals(pool, servers);
  const earlier = servers.filter(({ name }) => before.earlier.includes(name));
  const came = servers.filter(
    (server) => !earlier.includes(server) && !late.includes(server) && !hasLeft(server.state),
  );
  return asSecondSet(pool, earlier, came);
}

/** What a watch remembers of a pool that has no second set. */
export function withoutSecondSet(servers: Members): SecondSet {
  return { id: "", atMs: 0, earlier: names(servers), came: [] };
}

function names(members: Members): string[] {
  return members.map(({ name }) => name).sort(compareNames);
}

function asSecondSet(pool: MemberList, earlier: Members, came: Members): SecondSet | undefined {
  const atMs = firstSeen(came) ?? 0;
  const isAlong = (member: Member): boolean =>
    !isServer(member) && Math.abs(seenAt(member) - atMs) <= WAVE_MS;
  const set = {
    id: idOfServers([...earlier, ...came]),
    atMs,
    earlier: names(earlier),
    came: names(came),
    clients: names(laterArrivals(pool, pool.members).filter(isAlong)),
  };
  // Clients alone raise no question. They only keep it open.
  const isNew =
    couldBootstrap(came) && isWhole(earlier, earlier) && areBothInPool(pool, { ...set, clients: [] });
  return isNew ? set : undefined;
}

/**
 * Whether the pool may still hold two clusters: the second set is here, and hasn't replaced the first. That the first is
 * listed as left proves nothing, since Autopilot lists crashed servers so. One must have been seen to leave, and none to fail.
 */
export function isInDoubt(pool: MemberList, set: SecondSet): boolean {
  const { departures = [] } = set;
  const isOrderly = departures.length > 0 && !departures.some(({ hasFailed }) => hasFailed);
  return isOrderly ? areBothInPool(pool, set) : hasStrangers(pool, set);
}

export function areBothInPool(pool: MemberList, set: SecondSet): boolean {
  return remaining(pool, set.earlier).length > 0 && hasStrangers(pool, set);
}

/**
 * The second set counts with its clients. Gossip also shows whether the newcomers joined this pool themselves. An API
 * doesn't, so there every such set counts.
 */
function hasStrangers(pool: MemberList, { came, clients = [] }: SecondSet): boolean {
  return remaining(pool, [...came, ...clients]).some((each) => pool.isFromApi === true || !joinedHere(each));
}

function remaining({ members }: MemberList, some: readonly string[]): Member[] {
  const set = new Set(some);
  return members.filter(({ name, state }) => !hasLeft(state) && set.has(name));
}

/** The members from before the second set, and those that came with it. A later watch can't place earlier clients. */
export function sidesOfArrival(pool: MemberList, set: SecondSet): { own: Members; came: Members } {
  const came = new Set([...set.came, ...(set.clients ?? [])]);
  const isWithSet = ({ name }: Member): boolean => came.has(name);
  const isEarlier = (member: Member): boolean =>
    isServer(member) ? set.earlier.includes(member.name) : seenAt(member) < set.atMs && !isWithSet(member);

  return { own: pool.members.filter(isEarlier), came: pool.members.filter(isWithSet) };
}

function seenAt({ firstSeenMs = 0 }: Member): number {
  return firstSeenMs;
}
