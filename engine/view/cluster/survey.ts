/**
 * A survey says what Lanekeeper has read of a cluster, and what it has counted there. For example: "the LAN pool of fra
 * and the WAN pool were read; 41 members are alive and web-7 is failed; srv-2 leads fra; no logs were given".
 *
 * The diagnosis finds only what is wrong. The cluster's health report also needs the survey to tell "healthy" from "not
 * checked". `judge/gather/surveyPools.ts` makes the survey of a live cluster, and `diagnose/examine/examine.ts` that of
 * pasted text or of a health check's pings.
 *
 * In field names, a `cluster` is one datacenter of Consul or one region of Nomad. A "watch" is a run that keeps reading
 * a live cluster. To "accept" something is the user's way to say that it is known and needs no alarm. A "leftover" is a
 * client that failed long ago, or at an unknown time, and is still listed.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import { hasForceLeave, hasRaft, type PoolKind, type Plane } from "../../base/products.ts";
import type { Federated } from "../pool/otherDatacenters.ts";
import type { UnreadRing } from "../pool/ringCopy.ts";
import { sortedNames } from "../text/nameOrder.ts";
import { isLeaderRead, type Leadership, type LinkCount } from "../pool/raft.ts";
import type { PeerLosses } from "../pool/askedPeers.ts";

export interface Survey {
  readonly kind: PoolKind;
  /** The types of the pools whose member lists were read. */
  readonly planes: readonly Plane[];
  /** Only in a watch: the member lists that are up to date. */
  readonly lists?: readonly CurrentList[];
  /** The datacenters or regions whose members were listed. */
  readonly clusters: readonly string[];
  /** The datacenters or regions of which only the servers are known, for example from the WAN pool. */
  readonly remote: readonly string[];
  /** Those of `clusters` that the user pointed Lanekeeper at, as opposed to those that it discovered. Defaults to all. */
  readonly home?: readonly string[] | undefined;
  /** The datacenters of a watched WAN pool whose LAN pools aren't watched. */
  readonly withoutClients?: readonly string[] | undefined;
  /** For a watched federation: the datacenters that `alive` counts. */
  readonly aliveIn?: readonly AliveCount[] | undefined;
  /** The failed clients of other datacenters, if they are only mentioned. */
  readonly uncounted?: readonly DownMember[] | undefined;
  /** What an agent's API says about Consul's other datacenters. */
  readonly federated?: Federated | undefined;
  /** The address of an API that gave no member list. Texts name the cluster by it, since no datacenter name is known. */
  readonly unlistedAt?: string | undefined;
  /** The members are those of one admin partition of Consul Enterprise. */
  readonly isOnePartition?: boolean;
  readonly alive: number;
  readonly down: readonly DownMember[];
  /** The sides of a merge that are behind a cut, and whose own lists weren't read. Their members aren't counted. */
  readonly unreadSides?: readonly string[];
  /**
   * The leader and the server counts of each datacenter or region. One datacenter may have several entries, from
   * several member lists; `leadershipOf` combines them.
   */
  readonly servers: readonly Leadership[];
  /** The datacenter of each missing server whose absence is accepted. `servers` still counts it as missing. */
  readonly acceptedServers?: readonly string[];
  /** The names of the failed clients that are covered by an acceptance such as `leftovers=20`. */
  readonly acceptedLeftovers?: readonly string[];
  /**
   * Set if the acceptance may hide a fresh mass failure. For example, `leftovers=20` covers 15 failed clients out of 30,
   * and a one-time check can't tell whether they failed last week or a minute ago.
   */
  readonly isWaveAccepted?: boolean;
  /** The datacenters that are left out, because their absence is accepted. */
  readonly acceptedDatacenters?: readonly string[];
  /** Whether the hash rings of Loki, Mimir or Tempo were read. `none`: the product has no rings. */
  readonly rings: "none" | "unread" | "read";
  /** The rings that no source has read, although others may have been. */
  readonly unreadRings?: readonly UnreadRing[] | undefined;
  /** Members have random names, and neither tags nor pods, so two clusters that have merged look like one. */
  readonly isAnonymous: boolean;
  /** In a live pool without Raft: how many running members are at addresses that the user gave, and how many aren't. */
  readonly peers?: { readonly named: number; readonly unnamed: number } | undefined;
  /** The answers of all listed peers, or their pods, show one whole cluster. */
  readonly arePeersRead?: boolean | undefined;
  /** What Alertmanager's own counters say of peers that have gone, if that is more than a rollout. */
  readonly peerLosses?: PeerLosses | undefined;
  /** The product may be Mimir or Tempo, which can keep data in Kafka partitions. None were read. */
  readonly mayHavePartitions?: boolean;
  /** The ring has one ingester, and the replication factor is unknown. */
  readonly hasLoneIngester?: boolean | undefined;
  /**
   * Servers that have left, if counting them would give a datacenter two full sets of servers, such as 3 old and 3 new.
   * They were either replaced, or belonged to a second cluster that merged with this one.
   */
  readonly leftOfTwoSets?: readonly string[] | undefined;
  /** See `CensusView`. */
  readonly mayBeTwoSets?: boolean | undefined;
  /** The input is a pasted member table without tags, such as `consul members` prints without `-detailed`. */
  readonly lacksTags?: boolean;
  /** Whether the members were pinged. */
  readonly hasProbes: boolean;
  /** The text for the report's Network row. Set only if all pings of a health check were answered. */
  readonly pinged?: Message | undefined;
  /** The pings were over too quickly to find a member that pauses now and then. */
  readonly skipsPauses?: boolean | undefined;
  /** The members of a LAN pool whose hosts neither answered a health check nor refused it, as behind a firewall. */
  readonly silent?: readonly string[] | undefined;
  /** How many links between datacenters there are, and on how many of them pings pass or fail. */
  readonly links?: LinkCount | undefined;
  /** What the WAN pool shows. Only in a watch, and only while that pool answers. */
  readonly wan?: CurrentWan | undefined;
  readonly hasLogs: boolean;
}

interface CurrentWan {
  /** The datacenters that have an alive server in the WAN pool. */
  readonly alive: readonly string[];
  /** The pairs of datacenters between which the last ping was answered. */
  readonly passing: readonly (readonly [string, string])[];
}

interface CurrentList {
  readonly plane: Plane;
  readonly datacenter: string;
  /** False if members may be missing from the list, for example because ACLs filter it. */
  readonly isWhole: boolean;
  /** The list was read on the gossip port, and not from an API. */
  readonly isByGossip: boolean;
}

export interface AliveCount {
  readonly cluster: string;
  readonly alive: number;
}

export interface DownMember {
  readonly name: string;
  readonly state: "failed" | "suspect";
  /** The member's datacenter; "" if gossip has forgotten its tags. */
  readonly cluster: string;
  readonly isServer: boolean;
  /** Its tags say that it is a client. A member without tags is neither. */
  readonly isClient?: boolean;
  readonly isLeftover?: boolean;
  /** Only Consul's catalog still has the member. The agent that we ask has forgotten it, and would refuse a force-leave. */
  readonly isOnlyInCatalog?: boolean;
}

export const EMPTY_SURVEY: Survey = {
  kind: "memberlist",
  planes: [],
  clusters: [],
  remote: [],
  alive: 0,
  down: [],
  servers: [],
  rings: "none",
  isAnonymous: false,
  hasProbes: false,
  hasLogs: false,
};

/** Divides datacenters into a survey's `clusters` (those in `listed`) and `remote` (the others that `servers` has). */
export function placesOf(
  listed: readonly string[],
  servers: readonly Leadership[],
): Pick<Survey, "clusters" | "remote"> {
  const named = (names: readonly string[]): string[] =>
    [...new Set(names)].filter((name) => name !== "").sort();
  const remote = servers.map(({ cluster }) => cluster).filter((name) => !listed.includes(name));
  return { clusters: named(listed), remote: named(remote) };
}

/** What a sentence calls the surveyed cluster, such as "ams and fra" or "this pool". */
export function placeOf({ clusters, unlistedAt }: Pick<Survey, "clusters" | "unlistedAt">): Message {
  if (clusters.length > 0) return listed(clusters);
  return unlistedAt === undefined ? msg`this pool` : msg`the cluster at ${unlistedAt}`;
}

/**
 * The value of `Survey.peers`. Alertmanager or Loki forget failed members, so the addresses that the user gave are the
 * only record of who should be there. Undefined for Consul and Nomad, where Raft is that record. Also undefined for
 * Serf, which keeps listing failed members, unless the user gave several addresses.
 */
export function peerCount(kind: PoolKind, named: number, unnamed: number): Survey["peers"] {
  return hasRaft(kind) || (hasForceLeave(kind) && named < 2) ? undefined : { named, unnamed };
}

/** Whether the user gave the address of every running member. A single address is only a way in, and doesn't count. */
export function areAllNamed({ peers }: Survey): boolean {
  return peers !== undefined && peers.named > 1 && peers.unnamed === 0;
}

/** Whether a peer that is missing, or one too many, would show. */
export function arePeersKnown(survey: Survey): boolean {
  return areAllNamed(survey) || survey.arePeersRead === true;
}

/** The leader and the server counts of each datacenter in `survey.clusters`. */
export function ownServers(survey: Survey): Leadership[] {
  return (survey.clusters.length === 0 ? [""] : survey.clusters).map((cluster) =>
    leadershipOf(cluster, survey),
  );
}

/**
 * Combines the survey's entries about the servers of one datacenter: one entry may have the leader, and another the
 * counts. If entries disagree, the one that says "no leader" wins.
 */
export function leadershipOf(cluster: string, { servers }: Survey): Leadership {
  const all = servers.filter((each) => each.cluster === cluster);
  const best = all.find(({ leader }) => leader === "") ?? all.find(isLeaderRead);
  // Prefer an entry that knows which servers run. An answer forwarded from another datacenter has only their number.
  const counts = [best, ...all].filter((each) => each?.size);
  const {
    size = 0,
    running = 0,
    gone = [],
  } = counts.find((each) => each?.running || each?.gone?.length) ?? counts[0] ?? {};
  // `proof` is the outcome of a test request to the leader. If such a request failed in any entry, keep that failure.
  const { proof, failure } = all.find((each) => each.failure !== undefined) ?? {};
  const failed = { ...(proof && { proof }), ...(failure !== undefined && { failure }) };
  return { cluster, leader: undefined, areFollowersRead: false, ...best, ...failed, size, running, gone };
}

/**
 * Whether some datacenter has a known leader to which no request was tried. Gossip, the RPC port and pasted text can
 * name a leader, but only an API shows that an agent's requests reach it.
 */
export function hasUntriedLeader(survey: Survey): boolean {
  const tried = survey.servers.filter(({ proof = "unchecked" }) => proof !== "unchecked");
  return ownServers(survey).some(
    ({ cluster, leader }) => Boolean(leader) && !tried.some((each) => each.cluster === cluster),
  );
}

/** Whether the only agent seen to reach the leader is the leader itself, which proves nothing for the other agents. */
export function isLeaderOwnWitness(survey: Survey): boolean {
  return (
    survey.alive > 1 &&
    ownServers(survey).some(({ isProofOwn, proof }) => isProofOwn === true && proof === "reached")
  );
}

/**
 * Whether a member that is down is known to be a client. Gossip forgets a failed member's tags. If web-7 has none, but
 * fra should have three servers and we know all three, web-7 must be a client.
 */
export function isKnownClient(
  { cluster: datacenter, isClient, isServer }: Omit<DownMember, "name" | "state">,
  survey: Survey,
): boolean {
  const isFederated = survey.federated?.datacenters.some(({ name }) => name === datacenter) === true;
  // If we haven't listed the datacenter's members, only a member that its catalog gives as a client is known to be one.
  if (isServer || !(survey.clusters.includes(datacenter) || (isFederated && isClient === true))) return false;
  if (isClient === true) return true;

  const { size = 0, running = 0, gone = [] } = leadershipOf(datacenter, survey);
  return size > 0 && running + gone.length >= size;
}

export function namesIn(down: readonly DownMember[], wanted: DownMember["state"]): string[] {
  return sortedNames(down.filter(({ state }) => state === wanted).map(({ name }) => name));
}
