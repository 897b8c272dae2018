/** What the servers of Consul and Nomad say about Raft. `diagnose/health/servers.ts` makes the summaries. */
import { msg, type Message } from "../../base/message.ts";
import { raftProductOf, type PoolKind } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { PathFault } from "../kinds/kindRow.ts";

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
  /** A non-voter whose index is shown, and above 0: the other servers reach it. */
  readonly hasEntries?: true;
}

/** What one agent says about Raft. Pasted text has only the peers, and sometimes the leader. */
export interface RaftAnswer {
  readonly from: string;
  /** None if the server has never been part of a Raft cluster. */
  readonly peers: readonly RaftPeer[];
  /** The leader's `ip:port`, or "" if the agent knows none. Absent if only `peers` can tell. */
  readonly leader?: string | undefined;
  /** The member that has just given this answer, or "" if that is unknown. Absent in pasted text. */
  readonly member?: string;
  /** Only from a log: the server's own `ip:port`, and its entry in `peers`, which is missing or doesn't match. */
  readonly wrongEntry?: WrongEntry;
  /** Only the addresses of the peers were read. Their IDs, names and votes come from the members' tags. */
  readonly hasOnlyAddresses?: boolean;
  /** The agent gave another answer less than `SETTLED_MS` ago. */
  readonly isRecent?: boolean;
  /** Autopilot's view of each peer, by address. A peer that has only just become unhealthy is left out. */
  readonly health?: readonly PeerHealth[] | undefined;
  /** The host whose API gave this answer. */
  readonly apiHost?: string | undefined;
  /** Its URL answers as several agents, so its parts may come from different servers. */
  readonly isOfSeveral?: boolean | undefined;
  /** The other datacenter or region that the agent asked for us. Its peers may have addresses that we don't know. */
  readonly forwardedTo?: string | undefined;
  /** Only from an API. */
  readonly proof?: LeaderProof | undefined;
  /** No server answered the agent, so `peers` means nothing. See `isAnswered`. */
  readonly hasOnlyProof?: true;
  /** Absent if it was refused, or not asked. `health` then has only the trouble that was last read. */
  readonly autopilot?: AutopilotFacts | undefined;
  /** How many elections followed each other closely, if a rolling restart can't explain them. */
  readonly elections?: number | undefined;
  /** Absent if they weren't read. */
  readonly peerings?: readonly Peering[] | undefined;
  /** The ID of Consul's service mesh. It is stored in Raft, and federated datacenters share it. */
  readonly clusterId?: string | undefined;
}

interface AutopilotFacts {
  readonly mayFail?: number | undefined;
  /** The leader, and the servers that were seen to follow it since we began to read. */
  readonly confirmed?: readonly RaftPeer[];
  readonly failure?: Message;
}

/** `pending`: its token hasn't been used yet. `ended`: one side has deleted it. */
export const PEERING_STATES = ["active", "failing", "connecting", "pending", "ended"] as const;

/** A connection to another Consul cluster over gRPC, without gossip. */
export interface Peering {
  readonly name: string;
  readonly state: (typeof PEERING_STATES)[number];
}

/** `unchecked`: refused or absent. `broken`: it keeps failing on the way from the agent to the leader. */
export const PROOF_OUTCOMES = ["broken", "failed", "reached", "unchecked"] as const;

/** What became of a request that only the leader can answer. */
export interface LeaderProof {
  readonly outcome: (typeof PROOF_OUTCOMES)[number];
  readonly reason?: Message;
  readonly fault?: PathFault;
  /** The asked agent is that leader, so the request crossed no network. */
  readonly isOwn?: true;
  /** The IP address of the other server that sent it, because the asked agent leads. */
  readonly through?: string;
  /** When a broken path first failed, ms on the reader's clock. Absent if its datacenter was gone at the first reading. */
  readonly since?: number;
}

export function isAnswered({ hasOnlyProof }: RaftAnswer): boolean {
  return hasOnlyProof !== true;
}

export function isFromRpcPort({ apiHost, forwardedTo }: RaftAnswer): boolean {
  return apiHost === undefined && forwardedTo === undefined;
}

export interface PeerHealth {
  readonly address: string;
  readonly isHealthy: boolean;
  /** The index at which its log stands still, behind the leader's. */
  readonly stuckAt?: number;
}

/** `address` is the one at which the server runs. */
export type WrongEntry =
  | { readonly fault: "missing"; readonly address: string }
  | { readonly fault: "ip" | "port" | "id"; readonly address: string; readonly entry: RaftPeer };

/** The servers of one datacenter of Consul, or one region of Nomad. */
export interface ServerSummary {
  readonly cluster: string;
  /** How many servers there should be and how many run, as the findings count them. */
  readonly size: number;
  readonly running: number;
  /** The names of the servers that have failed or left. Gossip may have forgotten their tags. */
  readonly gone?: readonly string[];
  /** The leader's name, or "" if no server that answered knows one. Undefined if no server has said. */
  readonly leader: string | undefined;
  /** `leader` is "", but enough servers didn't answer that they could have elected a leader among themselves. */
  readonly mayHaveLeader?: boolean;
  /** Set if `leader` is "": false if that began only a moment ago. */
  readonly isPastElection?: boolean;
  /** The RPC port, if a majority of the voters runs and still has no leader. */
  readonly suspectPort?: number | undefined;
  /** How many more servers may fail. Undefined without a leader, or if the voters weren't read. */
  readonly mayFail: number | undefined;
  /** True if we know for every running server whether it follows the leader. */
  readonly areFollowersRead: boolean;
  /** Autopilot finds every running server healthy, and no log stands still. Without writes, that proves less. */
  readonly isNoneBehind?: boolean;
  /** Absent if there are none. */
  readonly unready?: readonly UnreadyServer[];
  /** Absent if there are none, or Raft isn't known to be whole without them. */
  readonly rebuilt?: readonly RebuiltServer[];
  /** Absent unless an API was asked to reach the leader. */
  readonly proof?: LeaderProof["outcome"];
  /** Only the leader itself was asked to. */
  readonly isProofOwn?: boolean;
  readonly isAutopilotRead?: boolean;
  /** Why the request to the leader failed, or else that to Autopilot. */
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
 * The command that removes the old name. Without `-prune`, the name stays as left, and does the harm of `afterRemoval`
 * again: in Nomad every few minutes, and in Consul when it expires.
 */
export function removalOf({ name }: RebuiltServer, kind: PoolKind): string {
  const flags = name.startsWith("-") ? ["-prune", "--"] : ["-prune"];
  return [raftProductOf(kind).commands.forceLeave, ...flags, quoteIfNeeded(name)].join(" ");
}

/**
 * Both products take the successor for the server that goes. Consul's other servers forget its address until it joins
 * again, and can't pass on a request if it leads. Source: consul server_lookup.go, RemoveServer.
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

/** An older recording, or a datacenter that is only named, has no counts. */
export type Leadership = Pick<ServerSummary, "cluster" | "leader" | "areFollowersRead"> &
  Partial<ServerSummary>;

/** Whether the servers have said who leads, even if nobody does. */
export function isLeaderRead({ leader }: Leadership): boolean {
  return leader !== undefined;
}

/** Whether the servers themselves, or Autopilot, have said who follows the leader. */
export function areFollowersKnown({
  leader,
  areFollowersRead,
  isAutopilotRead = false,
}: Leadership): boolean {
  return Boolean(leader) && (areFollowersRead || isAutopilotRead);
}

/** One sentence for each cluster whose servers have said who leads. */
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

/** The links between datacenters, by what their servers' pings showed. The rest couldn't be tried. */
export interface LinkCount {
  readonly all: number;
  readonly passing: number;
  readonly failing: number;
}
