/** What a source has looked at, and what it has counted there. */
import { listed, msg, type Message } from "../../base/message.ts";
import { hasForceLeave, hasRaft, type PoolKind, type PoolType } from "../../base/products.ts";
import type { Federated } from "../pool/otherDatacenters.ts";
import { compareNames } from "../members/nameOrder.ts";
import { isLeaderRead, type Leadership, type LinkCount } from "../pool/raft.ts";

export interface Survey {
  readonly kind: PoolKind;
  /** The pools of which it has a member list. */
  readonly poolTypes: readonly PoolType[];
  /** In a watch, those of its lists that are current. */
  readonly lists?: readonly CurrentList[];
  /** The datacenters or regions whose members it lists, and those of which it knows only servers. */
  readonly clusters: readonly string[];
  readonly remote: readonly string[];
  /** Those of `clusters` that the user has named. By default all of them. */
  readonly home?: readonly string[] | undefined;
  /** The datacenters of a watched WAN pool whose LAN pools aren't watched. */
  readonly withoutClients?: readonly string[] | undefined;
  readonly federated?: Federated | undefined;
  /** The API that gave no list, and so no name of a datacenter. */
  readonly unlistedAt?: string | undefined;
  /** The members are those of one admin partition of Consul Enterprise. */
  readonly isOnePartition?: boolean;
  readonly alive: number;
  readonly down: readonly DownMember[];
  /** Each datacenter or region has a Raft of its own. One may have several entries, from several member lists. */
  readonly servers: readonly Leadership[];
  /** The datacenter of each missing server whose absence is accepted. `servers` still counts it as missing. */
  readonly acceptedServers?: readonly string[];
  /** The failed clients that an accepted number of leftovers covers. */
  readonly acceptedLeftovers?: readonly string[];
  /** They would be an error, and nothing shows that they are old. */
  readonly isWaveAccepted?: boolean;
  /** The datacenters that are left out, because their absence is accepted. */
  readonly acceptedDatacenters?: readonly string[];
  readonly rings: "none" | "unread" | "read";
  /** Members have random names, and neither tags nor pods, so two clusters that have merged look like one. */
  readonly isAnonymous: boolean;
  /** In a live pool without Raft: how many of the running members the user has named, and how many not. */
  readonly peers?: { readonly named: number; readonly unnamed: number } | undefined;
  /** Mimir or Tempo, whose data may be in partitions of Kafka. No source reads who owns those. */
  readonly mayHavePartitions?: boolean;
  /** The ring has one ingester, and the replication factor is unknown. */
  readonly hasLoneIngester?: boolean | undefined;
  /** A pasted table without the servers' tags. */
  readonly lacksTags?: boolean;
  readonly hasProbes: boolean;
  /** What a check has proved, if all its pings were answered. */
  readonly pinged?: Message | undefined;
  /** The members of a LAN pool whose hosts have neither answered a check, nor refused it. */
  readonly silent?: readonly string[] | undefined;
  readonly links?: LinkCount | undefined;
  /** Only in a watch whose WAN pool answers. */
  readonly wan?: CurrentWan | undefined;
  readonly hasLogs: boolean;
}

interface CurrentWan {
  /** The datacenters of which it lists a server as alive. */
  readonly alive: readonly string[];
  /** The links on which the last ping was answered. */
  readonly passing: readonly (readonly [string, string])[];
}

interface CurrentList {
  readonly poolType: PoolType;
  readonly datacenter: string;
  readonly isWhole: boolean;
  readonly isByGossip: boolean;
}

export interface DownMember {
  readonly name: string;
  readonly state: "failed" | "suspect";
  /** "" if gossip has forgotten its tags. */
  readonly cluster: string;
  readonly isServer: boolean;
  /** Its tags say that it is a client. A member without tags is neither. */
  readonly isClient?: boolean;
  readonly isLeftover?: boolean;
  /** The asked agent has forgotten it, and so refuses a force-leave. */
  readonly isOnlyInCatalog?: boolean;
}

export const EMPTY_SURVEY: Survey = {
  kind: "memberlist",
  poolTypes: [],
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

/** Sorts the names of datacenters into `clusters` and `remote`. `listed` are known to have members in the list. */
export function placesOf(
  listed: readonly string[],
  servers: readonly Leadership[],
): Pick<Survey, "clusters" | "remote"> {
  const named = (names: readonly string[]): string[] =>
    [...new Set(names)].filter((name) => name !== "").sort();
  const remote = servers.map(({ cluster }) => cluster).filter((name) => !listed.includes(name));
  return { clusters: named(listed), remote: named(remote) };
}

export function placeOf({ clusters, unlistedAt }: Pick<Survey, "clusters" | "unlistedAt">): Message {
  if (clusters.length > 0) return listed(clusters);
  return unlistedAt === undefined ? msg`this pool` : msg`the cluster at ${unlistedAt}`;
}

/** Serf remembers its dead, so one address is enough there, and only several are taken for a list of its members. */
export function peerCount(kind: PoolKind, named: number, unnamed: number): Survey["peers"] {
  return hasRaft(kind) || (hasForceLeave(kind) && named < 2) ? undefined : { named, unnamed };
}

/** Whether the running members are exactly those that the user has named. One address names no cluster. */
export function areAllNamed({ peers }: Survey): boolean {
  return peers !== undefined && peers.named > 1 && peers.unnamed === 0;
}

export function ownServers(survey: Survey): Leadership[] {
  return (survey.clusters.length === 0 ? [""] : survey.clusters).map((cluster) =>
    leadershipOf(cluster, survey),
  );
}

/** One list may have the leader, and another the count. */
export function leadershipOf(cluster: string, { servers }: Survey): Leadership {
  const all = servers.filter((each) => each.cluster === cluster);
  const best = all.find(({ leader }) => leader === "") ?? all.find(isLeaderRead);
  // An answer that was forwarded has the number of peers, but no list that shows which of them run.
  const counts = [best, ...all].filter((each) => each?.size);
  const {
    size = 0,
    running = 0,
    gone = [],
  } = counts.find((each) => each?.running || each?.gone?.length) ?? counts[0] ?? {};
  const { proof, failure } = all.find((each) => each.failure !== undefined) ?? {};
  const failed = { ...(proof && { proof }), ...(failure !== undefined && { failure }) };
  return { cluster, leader: undefined, areFollowersRead: false, ...best, ...failed, size, running, gone };
}

/** Gossip, the RPC port and pasted text may name a leader. Only an API shows that an agent's requests reach it. */
export function hasUntriedLeader(survey: Survey): boolean {
  const tried = survey.servers.filter(({ proof = "unchecked" }) => proof !== "unchecked");
  return ownServers(survey).some(
    ({ cluster, leader }) => Boolean(leader) && !tried.some((each) => each.cluster === cluster),
  );
}

/** Whether only a leader was asked to reach itself, although other agents depend on reaching it. */
export function isLeaderOwnWitness(survey: Survey): boolean {
  return (
    survey.alive > 1 &&
    ownServers(survey).some(({ isProofOwn, proof }) => isProofOwn === true && proof === "reached")
  );
}

/** Gossip forgets a failed member's tags. It is still a client if every server of its datacenter is accounted for. */
export function isKnownClient(
  { cluster: datacenter, isClient, isServer }: Omit<DownMember, "name" | "state">,
  survey: Survey,
): boolean {
  const isFederated = survey.federated?.datacenters.some(({ name }) => name === datacenter) === true;
  if (isServer || !(survey.clusters.includes(datacenter) || (isFederated && isClient === true))) return false;
  if (isClient === true) return true;

  const { size = 0, running = 0, gone = [] } = leadershipOf(datacenter, survey);
  return size > 0 && running + gone.length >= size;
}

export function namesIn(down: readonly DownMember[], wanted: DownMember["state"]): string[] {
  return down
    .filter(({ state }) => state === wanted)
    .map(({ name }) => name)
    .sort(compareNames);
}
