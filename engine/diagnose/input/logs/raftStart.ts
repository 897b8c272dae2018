/**
 * Reads the Raft peers that a Consul or Nomad server logs when it starts:
 *
 *     initial configuration: index=1 servers="[{Suffrage:Voter ID:eb53 Address:10.1.0.1:8300}]"
 *
 * Only a leader can change the peers, so this list is current until the log shows that there was a leader.
 * `logMessage.ts` calls this for each message, and `agentLogs.ts` keeps the result.
 */
import type { RaftPeer } from "../../../view/pool/raft.ts";
import type { Turn } from "../../catalog/turns.ts";
import { readPrintedPeers } from "../../evidence/raft.ts";

const CONFIGURATION = /[Ii]nitial configuration.*\[(?:\{.*\})?\]"?$/;
/** A message about a lost leader, which proves that there was one. Nomad's followers name their leader only then. */
const HAD_LEADER = /last-leader(?:-addr)?=\S|timeout from "[^"]/;

/**
 * Returns one of three things:
 * - the peers, if the message is the initial configuration;
 * - [], if the message shows that there is or was a leader, so that the peers read earlier may be out of date;
 * - undefined, if it says nothing about either.
 *
 * `turns` are the events in the message: "elected" is a new leader, and "served" a write that went through one.
 */
export function initialPeersIn(text: string, turns: readonly Turn[]): RaftPeer[] | undefined {
  if (HAD_LEADER.test(text) || turns.some(({ kind }) => kind === "elected" || kind === "served")) return [];
  return CONFIGURATION.test(text) ? readPrintedPeers(text) : undefined;
}
