/**
 * Decides whether an address of a named cluster still leads to that cluster. Addresses are reused: when prod's srv-1 dies,
 * a server of staging may get its IP address. Such an agent is a "stranger". It gets no token, and isn't believed.
 *
 * `judgeApi` is for the URL of a Consul or Nomad agent, and `judgeList` for every address that gives a member list without
 * a token. Both compare what the address shows with what `connect` has saved and a watcher has learned since.
 */
import { isLoopback } from "../../../base/address.ts";
import { looksLikeIp } from "../../../base/hostPort.ts";
import { hasRaft, type RaftKind } from "../../../base/products.ts";
import { clusterName, type Member } from "../../../diagnose/evidence/member.ts";
import { hostOf, startOfPeer } from "../../../view/members/ringRoles.ts";
import { isSameId, type ClusterId } from "../../../view/pool/clusterIds.ts";
import type { AttachRequest, ClusterIdentity } from "../../../view/requests/poolProtocol.ts";

export interface KnownIdentity {
  /** Or Nomad's region. */
  readonly datacenter: string | undefined;
  readonly id: ClusterId | undefined;
  /** The IP addresses of Raft's peers. */
  readonly servers: readonly string[];
  /** The IP addresses among the entry's addresses. They stand in for `servers`, which a handwritten entry lacks. */
  readonly hosts: readonly string[];
  /** As `memberKey` writes them. */
  readonly members: readonly string[];
}

/** What a URL tells anybody, without a token. */
export interface ShownIdentity {
  readonly product: RaftKind;
  /** Consul names its agent's datacenter. Nomad only lists all regions, of which one is the agent's. */
  readonly datacenters: readonly string[];
  readonly id: ClusterId | undefined;
  /** The IP addresses of Raft's peers. */
  readonly peers: readonly string[];
}

/**
 * - `changedId`: the cluster's own servers have another ID, so its data was replaced, or it has merged.
 * - `unchallenged`: too little is known of the cluster to tell.
 * - `nothing`: the address shows too little to tell, as a client or a load balancer does in an outage.
 */
export type IdentityVerdict = "ours" | "changedId" | "unchallenged" | "nothing" | StrangerSign;
export type StrangerSign = "otherDatacenter" | "otherId" | "otherPeers" | "otherMembers";

export type ListedAgent = Pick<Member, "name" | "ip" | "port" | "agent">;

/** The first line that fits counts. `ownIps` are those of the address itself, which a stranger has too. */
export function judgeApi(
  known: KnownIdentity,
  shown: ShownIdentity,
  ownIps: readonly string[],
): IdentityVerdict {
  const peers = comparePeers(known, shown.peers, ownIps);
  // Nomad's keys rotate, so only Consul's ID must stay the same.
  const isIdExpected = known.id !== undefined && shown.product === "consul";

  // The datacenters of a federation share one ID.
  if (isElsewhere(known, shown.datacenters)) return "otherDatacenter";
  if (known.id && shown.id && isSameId(known.id, shown.id)) return "ours";
  if (isIdExpected && shown.id) return peers === "other" ? "otherId" : "changedId";
  if (peers === "known") return "ours";
  if (peers === "other") return "otherPeers";
  return isIdExpected || shown.peers.length === 0 ? "nothing" : "unchallenged";
}

function comparePeers(
  { servers, hosts }: KnownIdentity,
  peers: readonly string[],
  ownIps: readonly string[],
): "known" | "other" | "undecided" {
  const isOwn = (ip: string): boolean => ownIps.includes(ip);
  const others = [...servers, ...hosts].filter((ip) => !isOwn(ip));
  if (peers.some((ip) => others.includes(ip))) return "known";
  if (peers.length === 0) return "undecided";

  // A cluster of one server has no other peer to show, and an entry that lists clients names no peer.
  const isKnownExpected = peers.some(isOwn) ? others.length > 0 : servers.length > 0;
  return isKnownExpected ? "other" : "undecided";
}

/** `members` is the list that `asked` has given. */
export function judgeList(
  known: KnownIdentity,
  members: readonly ListedAgent[],
  asked: AttachRequest["seed"],
): IdentityVerdict {
  const self = members.filter(({ ip, port }) => ip === asked.host && port === asked.port);
  if (isElsewhere(known, (self.length > 0 ? self : members).map(clusterName))) return "otherDatacenter";
  // A rollout may replace every member behind a DNS name.
  if (isDnsName(asked.host)) return "ours";

  const keys = new Set(known.members);
  if (members.some((member) => keys.has(memberKey(member)))) return "ours";

  const others = known.hosts.filter((ip) => ip !== asked.host);
  const isAtKnownHosts = members.some(({ ip }) => others.includes(ip));
  // Servers whose data was replaced have new node IDs. The cluster's ID then reports that.
  if (keys.size > 0) return isAtKnownHosts && known.id !== undefined ? "ours" : "otherMembers";
  return isAtKnownHosts || others.length === 0 ? "ours" : "unchallenged";
}

function isElsewhere({ datacenter }: KnownIdentity, shown: readonly string[]): boolean {
  return datacenter !== undefined && shown.length > 0 && !shown.includes(datacenter);
}

export function isDnsName(host: string): boolean {
  return !looksLikeIp(host) && !isLoopback(host);
}

/** What a member keeps across a restart: its node ID, or else its name. "" for an Alertmanager, which keeps neither. */
export function memberKey({ name, agent }: Pick<Member, "name" | "agent">): string {
  return hasRaft(agent.product) && agent.nodeId !== "" ? agent.nodeId : lastingName(name);
}

function lastingName(name: string): string {
  return startOfPeer(name) === undefined ? hostOf(name) : "";
}

/** All that is known of a named cluster. `listed` are the members that a running reader has. */
export function knownIdentity(
  { addresses, ...saved }: ClusterIdentity,
  { memory, knownId }: Pick<AttachRequest, "memory" | "knownId">,
  listed: readonly ListedAgent[] = [],
): KnownIdentity {
  const id = [saved.id, memory?.cluster?.id, knownId].flatMap((keys) => keys ?? []);
  const remembered = (memory?.members ?? []).flatMap(({ name, nodeId }) => [lastingName(name), nodeId]);
  // A handwritten entry has no datacenter, and all datacenters of a federation show its ID. Only Consul and Nomad have them.
  const agents = listed.filter(({ agent }) => hasRaft(agent.product));
  const [seen, another] = new Set(agents.map(clusterName).filter(Boolean));

  // A single gossip address beside a URL may well be a client's.
  const urls = addresses.filter(({ url }) => url !== undefined);
  const hosts = (addresses.length - urls.length === 1 ? urls : addresses).map(({ seed }) => seed.host);
  return {
    datacenter: saved.datacenter ?? memory?.cluster?.datacenter ?? (another === undefined ? seen : undefined),
    id: id.length > 0 ? id : undefined,
    servers: [...saved.servers, ...(memory?.peerIps ?? [])],
    hosts: saved.servers.length > 0 ? saved.servers : hosts.filter(looksLikeIp),
    members: [...saved.members, ...remembered, ...listed.map(memberKey)].filter(Boolean),
  };
}
