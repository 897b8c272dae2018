/**
 * What the servers of Consul and Nomad say about Raft, as plain data. A `RaftAnswer` is one agent's answer, read live
 * or from pasted text. `diagnose/health/servers.ts` combines a datacenter's answers into a `ServerSummary`, such as "2
 * of 3 servers run, srv-1 leads, can lose none", which reports and screens use.
 *
 * An agent may name a leader that it can't reach. So we also send a request that only the leader can answer; `proof` is
 * its result.
 *
 * Fields named `cluster` hold the name of a Consul datacenter or a Nomad region.
 */
import { portIn } from "../../base/hostPort.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { agentProductOf, raftProductOf, type PoolKind } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { PathFault } from "../kinds/kindRow.ts";
import type { IdReading } from "./clusterIds.ts";

/** Source: consul /v1/operator/raft/configuration. */
export interface RaftPeer {
  /** Node id (a UUID), or the address with Raft protocol 2. */
  readonly id: string;
  /** Node name; "(unknown)" when no member has that id. */
  readonly node: string;
  /** `ip:port` of the server's RPC port. */
  readonly address: string;
  readonly voter: boolean;
  readonly leader: boolean;
  /** Set for a non-voter whose Raft index is shown and above 0, which proves that the other servers reach it. */
  readonly hasEntries?: true;
}

/** What one agent says about Raft. Pasted text has only the peers, and sometimes the leader. */
export interface RaftAnswer {
  /** Where the answer came from, for display. */
  readonly from: string;
  /** Empty if the server has never been part of a Raft cluster. */
  readonly peers: readonly RaftPeer[];
  /** The leader's `ip:port`, or "" if the agent knows none. Absent if only `peers` can tell. */
  readonly leader?: string | undefined;
  /** The member that has just given this answer, or "" if that is unknown. Absent in pasted text. */
  readonly member?: string;
  /** Set if the server's log shows that its own entry in `peers` is missing or doesn't match. */
  readonly wrongEntry?: WrongEntry;
  /** Only the addresses of the peers were read. Their IDs, names and votes come from the members' tags. */
  readonly hasOnlyAddresses?: boolean;
  /** True if the peers changed, or the leader was lost or regained, less than `SETTLED_MS` ago. */
  readonly isRecent?: boolean;
  /** Autopilot's view of each peer, by address. A peer that has only just become unhealthy is left out. */
  readonly health?: readonly PeerHealth[] | undefined;
  /** The host whose API gave this answer. */
  readonly apiHost?: string | undefined;
  /**
   * True if several agents answer at the URL, as behind a load balancer. The fields may then come from different
   * servers.
   */
  readonly isOfSeveral?: boolean | undefined;
  /** The other datacenter or region to which the agent forwarded our request. We may not know its peers' addresses. */
  readonly forwardedTo?: string | undefined;
  /** The result of a request that only the leader can answer. Only in answers from an API. */
  readonly proof?: LeaderProof | undefined;
  /** Set if no server answered the agent, so that only `proof` is meaningful, and `peers` is not. */
  readonly hasOnlyProof?: true;
  /** What Autopilot says. Absent if it refused us or wasn't asked; `health` then has only the trouble that was last read. */
  readonly autopilot?: AutopilotFacts | undefined;
  /** How many elections followed each other closely, if a rolling restart can't explain them. */
  readonly elections?: number | undefined;
  /** Absent if they weren't read. */
  readonly peerings?: readonly Peering[] | undefined;
  /** The ID of Consul's service mesh. It is stored in Raft, and federated datacenters share it. */
  readonly clusterId?: string | undefined;
  /** The cluster's ID as the agent and each server have it now. Only in an API's answer during continuous monitoring. */
  readonly ids?: IdReading | undefined;
  /** Set if other servers may be asked in place of this agent. */
  readonly asksServers?: boolean | undefined;
  /** For each running server that may use TLS for RPC. Absent if they weren't looked at. */
  readonly certificates?: readonly ServerCertificate[] | undefined;
  /** The one that Lanekeeper shows to this agent. */
  readonly clientCertificate?: CertificateDate | undefined;
}

export const CERTIFICATE_STATES = ["valid", "expiring", "expired", "untested"] as const;

export interface CertificateDate {
  /** `expiring`: it is still valid, and due for renewal. */
  readonly state: (typeof CERTIFICATE_STATES)[number];
  /** Absent unless it was seen while it was valid. */
  readonly expiresAtMs?: number | undefined;
}

/** What a new connection to a server's RPC port has shown. */
export interface ServerCertificate extends CertificateDate {
  readonly name: string;
}

export interface DatedCertificate extends CertificateDate {
  /** Undefined for Lanekeeper's own client certificate. */
  readonly server: string | undefined;
  readonly expiresAtMs: number;
}

/** One for each holder whose date is known, the first to expire first. */
export function datedCertificates(answers: readonly RaftAnswer[] = []): DatedCertificate[] {
  return answers
    .flatMap(({ certificates = [], clientCertificate }) => [
      ...certificates.map(({ name, ...date }) => ({ server: name, ...date })),
      ...(clientCertificate ? [{ server: undefined, ...clientCertificate }] : []),
    ])
    .flatMap(({ expiresAtMs, ...rest }) => (expiresAtMs === undefined ? [] : { ...rest, expiresAtMs }))
    .sort((a, b) => a.expiresAtMs - b.expiresAtMs)
    .filter(({ server }, at, all) => all.findIndex((each) => each.server === server) === at);
}

export function withCertificate(
  wanted: ServerCertificate["state"],
  certificates: readonly ServerCertificate[] = [],
): string[] {
  return certificates.flatMap(({ name, state }) => (state === wanted ? name : []));
}

export function expiredSentence(names: readonly string[]): Message {
  const count = names.length;
  return msg`The ${count}{certificate|certificates} of ${listed(names)} ${count}{has|have} expired, so new connections there fail.`;
}

interface AutopilotFacts {
  /** How many more servers may fail before the quorum is lost. */
  readonly mayFail?: number | undefined;
  /** The leader, and the servers that were seen to follow it since we began to read. */
  readonly confirmed?: readonly RaftPeer[];
  /** Why the request to Autopilot failed. */
  readonly failure?: Message;
}

/** `pending`: its token hasn't been used yet. `ended`: one side has deleted it. */
export const PEERING_STATES = ["active", "failing", "connecting", "pending", "ended"] as const;

/** A connection to another Consul cluster over gRPC, without gossip. */
export interface Peering {
  readonly name: string;
  readonly state: (typeof PEERING_STATES)[number];
}

/**
 * What can become of a request that only the leader can answer:
 * - `broken`: it keeps failing on the way from the agent to the leader.
 * - `failed`: it has failed, but doesn't count as `broken` yet.
 * - `reached`: the leader has answered.
 * - `unchecked`: the agent refused the request, or has no such route.
 */
export const PROOF_OUTCOMES = ["broken", "failed", "reached", "unchecked"] as const;

/** What became of a request that only the leader can answer. */
export interface LeaderProof {
  readonly outcome: (typeof PROOF_OUTCOMES)[number];
  readonly reason?: Message;
  readonly fault?: PathFault;
  /** Set if the asked agent is itself the leader, so that the request doesn't show whether other agents reach it. */
  readonly isOwn?: true;
  /** If the asked agent is the leader, we also send the request through another server. This is that server's IP address. */
  readonly through?: string;
  /**
   * With `broken`: when the request first failed, ms on the observer's clock. Absent if the datacenter was gone from
   * the start.
   */
  readonly since?: number;
}

/** Whether a server answered, so that `peers` is meaningful. */
export function isAnswered({ hasOnlyProof }: RaftAnswer): boolean {
  return hasOnlyProof !== true;
}

/** Whether the answer came from a server's RPC port, rather than from an HTTP API. */
export function isFromRpcPort({ apiHost, forwardedTo }: RaftAnswer): boolean {
  return apiHost === undefined && forwardedTo === undefined;
}

export interface PeerHealth {
  readonly address: string;
  readonly isHealthy: boolean;
  /** Set if the peer's Raft log has stopped growing and is behind the leader's: the index at which it is stuck. */
  readonly stuckAt?: number;
}

/**
 * How Raft's entry for a server differs from the server itself. `address` is the `ip:port` at which the server really
 * runs.
 */
export type WrongEntry =
  | { readonly fault: "missing"; readonly address: string }
  | { readonly fault: "ip" | "port" | "id"; readonly address: string; readonly entry: RaftPeer };

/** The servers of one datacenter of Consul, or one region of Nomad. */
export interface ServerSummary {
  readonly cluster: string;
  /** How many servers there should be and how many run, as the diagnosis counts them. */
  readonly size: number;
  readonly running: number;
  /** The names of the servers that have failed or left. Gossip may have forgotten their tags. */
  readonly gone?: readonly string[];
  /** The leader's name or address, or "" if no server that answered knows one. Undefined if no server has said. */
  readonly leader: string | undefined;
  /** True if `leader` is "", but the servers that didn't answer us are enough to have elected a leader among themselves. */
  readonly mayHaveLeader?: boolean;
  /** Only if `leader` is "": false while a normal election may still be under way, and true once that is ruled out. */
  readonly isPastElection?: boolean;
  /** The RPC port, which may be blocked. Set if a majority of the voters runs, and still has no leader. */
  readonly suspectPort?: number | undefined;
  /** How many more servers may fail. Undefined without a leader, or if the voters weren't read. */
  readonly mayFail: number | undefined;
  /** True if we know for every running server whether it follows the leader. */
  readonly areFollowersRead: boolean;
  /** True if no running server is found to lag behind the leader. While nothing is written, a lag may not show. */
  readonly isNoneBehind?: boolean;
  /** Running servers that the quorum can't count on. Absent if there are none. */
  readonly unready?: readonly UnreadyServer[];
  /**
   * Servers that were replaced under a new name. Absent if there are none, or if we don't know that Raft has all its
   * servers without them.
   */
  readonly rebuilt?: readonly RebuiltServer[];
  /** Servers that are listed as failed, but that a watcher saw replaced or removed. Absent if there are none. */
  readonly retired?: readonly string[];
  /** The worst outcome of the requests that only the leader can answer. Absent if no API was sent one. */
  readonly proof?: LeaderProof["outcome"];
  /** True if all those requests went to the leader's own API. */
  readonly isProofOwn?: boolean;
  /** True if all those requests were forwarded by an agent of another datacenter or region. */
  readonly isForwarded?: boolean;
  readonly isAutopilotRead?: boolean;
  /** Why the request to the leader failed, or else why the request to Autopilot did. */
  readonly failure?: string;
  /** Absent if they weren't read. */
  readonly peerings?: readonly Peering[];
}

/** A server that is gone, and the one that runs at its address under another name and ID. */
export interface RebuiltServer {
  readonly name: string;
  readonly successor: string;
}

/**
 * The command that removes the old name, such as `consul force-leave -prune srv-2`. Without `-prune`, the name stays
 * listed as left, and the harm described at `afterRemoval` recurs: in Nomad every few minutes, and in Consul when the
 * name expires.
 */
export function removalOf({ name }: Pick<RebuiltServer, "name">, kind: PoolKind): string {
  const flags = name.startsWith("-") ? ["-prune", "--"] : ["-prune"];
  return [agentProductOf(kind).commands.forceLeave, ...flags, quoteIfNeeded(name)].join(" ");
}

/**
 * The warning that goes with `removalOf`. The successor has the old server's address, so both products mistake it for
 * the server being removed. Nomad takes away its vote for a minute. Consul's other servers forget its address until it
 * rejoins, and can't forward requests to it if it becomes the leader. Source: consul server_lookup.go, RemoveServer.
 */
export function afterRemoval({ successor }: RebuiltServer, kind: PoolKind): Message {
  return raftProductOf(kind).raft.removesByAddress
    ? msg`That costs ${successor} its vote for a minute, so keep the other servers running.`
    : msg`Then restart ${successor}, or writes can fail when it leads.`;
}

export const UNREADY_REASONS = ["leaving", "noVote", "behind"] as const;

/** A server that runs, but that the quorum can't count on at the moment. */
export interface UnreadyServer {
  readonly name: string;
  readonly why: (typeof UNREADY_REASONS)[number];
}

/** A `ServerSummary` whose counts may be missing, as in an older recording or for a datacenter known only by name. */
export type Leadership = Pick<ServerSummary, "cluster" | "leader" | "areFollowersRead"> &
  Partial<ServerSummary>;

/** Whether the servers have said who leads, even if nobody does. */
export function isLeaderRead({ leader }: Leadership): boolean {
  return leader !== undefined;
}

/** A leader goes by its address as long as no listed server has that. */
export function isLeaderNamed(leader: string): boolean {
  return portIn(leader) === undefined;
}

/** Whether the servers themselves, or Autopilot, have said who follows the leader. */
export function areFollowersKnown({
  leader,
  areFollowersRead,
  isAutopilotRead = false,
}: Leadership): boolean {
  return Boolean(leader) && (areFollowersRead || isAutopilotRead);
}

/** One sentence, such as "srv-1 leads fra.", for each datacenter whose servers have said who leads. */
export function leaderSentences(servers: readonly Leadership[] = []): Message[] {
  return servers.flatMap(({ cluster, leader, mayHaveLeader }) => {
    if (leader === undefined) return [];
    const place = cluster || msg`the cluster`;
    return leader === "" ? noLeaderSentence(place, mayHaveLeader) : msg`${leader} leads ${place}.`;
  });
}

export function noLeaderSentence(place: Message, mayHaveLeader = false): Message {
  return mayHaveLeader
    ? msg`No server that answered knows a leader in ${place}.`
    : msg`There is no leader in ${place}.`;
}

/**
 * How many pairs of datacenters there are, and between how many the servers' pings pass or fail. The rest weren't
 * tested.
 */
export interface LinkCount {
  readonly all: number;
  readonly passing: number;
  readonly failing: number;
}
