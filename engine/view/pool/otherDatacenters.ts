/**
 * Consul's other datacenters, as one agent's API tells of them: the servers from Autopilot, and the failed clients from
 * the catalog. No gossip pool is read for this.
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import type { RaftPeer } from "./raft.ts";

export interface Federated {
  /** Empty if the agent's servers know of no other datacenter. */
  readonly datacenters: readonly FederatedDatacenter[];
  /** Whether their failed clients are problems. Otherwise they are only named. */
  readonly areClientsCounted: boolean;
}

export interface FederatedDatacenter {
  readonly name: string;
  /** Absent if it has just been read. Otherwise its servers are the last that were known. */
  readonly unread?: WhyUnread;
  readonly servers: readonly FederatedServer[];
  /** How many voters it should have. It is odd, since its `bootstrap_expect` can't be read from afar. */
  readonly size: number;
  readonly mayFail: number | undefined;
  readonly failedClients: readonly string[];
  /** For each of them, when a watch first had it as failed, ms since 1970; 0 if it was so from the start. */
  readonly failedAtMs?: readonly number[];
  /** False if ACLs may hide failed clients, or the catalog didn't answer. */
  readonly areClientsRead: boolean;
}

/**
 * `stranger`: its service mesh has another ID than ours. `unproved`: it needs a token, and no ID shows that it is ours.
 * `refused`: it has refused the token.
 */
export type WhyUnread = "stranger" | "unproved" | "refused" | "failed";

export interface FederatedServer extends RaftPeer {
  /** `left`: Raft has dropped it, which Autopilot also does after a crash. */
  readonly state: "alive" | "failed" | "left";
  /** It has been gone for longer than a restart takes, or since before the first reading. */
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
  stranger: msg`its service mesh is another one`,
  unproved: msg`it needs a token, and nothing shows that it is yours`,
  refused: msg`it refuses the token`,
  failed: msg`it didn't answer`,
};

function serverWords({ node, state, leader, voter }: FederatedServer): Message {
  if (state !== "alive") return state === "left" ? msg`${node} (removed)` : msg`${node} (failed)`;
  if (leader) return msg`${node} (leader)`;
  return voter ? node : msg`${node} (no vote)`;
}
