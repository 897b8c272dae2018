/**
 * What one Consul agent's HTTP API tells about the other datacenters of its federation. An agent in fra forwards our
 * requests to ams, so we learn the servers of ams from Autopilot, and its failed clients from the catalog, without
 * reading any gossip pool there. The result is `PoolView.federated`.
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import type { RaftPeer } from "./raft.ts";

export interface Federated {
  /** Empty if the agent's servers know of no other datacenter. */
  readonly datacenters: readonly FederatedDatacenter[];
  /**
   * The datacenters that Raft has on record, but that no asked server lists. Either they are down and those servers have
   * restarted since, or they were removed within the last hour.
   */
  readonly unlisted?: readonly string[] | undefined;
  /** Whether failed clients in these datacenters count as problems. If not, the report only mentions them. */
  readonly areClientsCounted: boolean;
}

export interface FederatedDatacenter {
  readonly name: string;
  /** Why the latest attempt to read this datacenter failed; `servers` are then the last known ones. Absent on success. */
  readonly unread?: WhyUnread;
  readonly servers: readonly FederatedServer[];
  /** How many voters it should have, by the monitor's list. Without one, Autopilot's voters, rounded up to an odd number. */
  readonly size: number;
  /** The servers that were seen to leave gracefully, and haven't returned. */
  readonly leftGracefully?: readonly string[];
  /** How many more servers may fail before the quorum is lost, according to Autopilot. */
  readonly mayFail: number | undefined;
  readonly failedClients: readonly string[];
  /**
   * For each of `failedClients`, when we first saw it failed, ms since 1970; 0 if it had failed before we began to
   * watch.
   */
  readonly failedAtMs?: readonly number[];
  /** False if ACLs may hide failed clients, or the catalog didn't answer. */
  readonly areClientsRead: boolean;
}

/**
 * Why a datacenter wasn't read. We send the token only to a datacenter whose service mesh has the same ID as ours.
 * - `stranger`: it requires a token, but its service mesh has another ID.
 * - `unproved`: it requires a token, but no mesh ID shows that it belongs to our cluster.
 * - `refused`: it has refused the token.
 * - `failed`: it didn't answer.
 */
export type WhyUnread = "stranger" | "unproved" | "refused" | "failed";

export interface FederatedServer extends RaftPeer {
  /** `left`: Raft has dropped it, which Autopilot also does after a crash. */
  readonly state: "alive" | "failed" | "left";
  /** It has been gone for longer than a restart takes, or for an unknown time. */
  readonly isDown: boolean;
}

export function runningVoters({ servers }: FederatedDatacenter): FederatedServer[] {
  return servers.filter(({ voter, state }) => voter && state === "alive");
}

export function goneServers({ servers }: FederatedDatacenter): FederatedServer[] {
  return servers.filter(({ state }) => state !== "alive");
}

export function leaderNameOf({ servers }: FederatedDatacenter): string | undefined {
  return servers.find(({ leader }) => leader)?.node;
}

/** `Servers of ams: ams-1 (leader), ams-2 and ams-3 (failed). Failed clients: web-7.` */
export function federatedLine(
  { name, unread, servers, failedClients }: FederatedDatacenter,
  clientsMax = Infinity,
): Message {
  if (unread !== undefined) return msg`${name} wasn't checked, because ${UNREAD_WORDS[unread]}.`;

  return joinMessages([
    msg`Servers of ${name}: ${listed(servers.map(serverWords), Infinity)}.`,
    failedClients.length === 0 ? "" : msg`Failed clients: ${listed(failedClients, clientsMax)}.`,
  ]);
}

export const UNREAD_WORDS: Readonly<Record<WhyUnread, Message>> = {
  stranger: msg`it needs a token, and its service mesh is another one`,
  unproved: msg`it needs a token, and nothing shows that it is yours`,
  refused: msg`it refuses the token`,
  failed: msg`it didn't answer`,
};

function serverWords({ node, state, leader, voter }: FederatedServer): Message {
  if (state !== "alive") return state === "left" ? msg`${node} (removed)` : msg`${node} (failed)`;
  if (leader) return msg`${node} (leader)`;
  return voter ? node : msg`${node} (no vote)`;
}
