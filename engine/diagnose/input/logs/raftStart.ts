/** The Raft configuration that a server starts with. It is current only until the server hears of a leader. */
import type { RaftPeer } from "../../../view/pool/raft.ts";
import type { Turn } from "../../catalog/turns.ts";
import { readPrintedPeers } from "../../evidence/raft.ts";

const CONFIGURATION = /[Ii]nitial configuration.*\[(?:\{.*\})?\]"?$/;
/** Nomad's followers name their leader only when they lose it. */
const HAD_LEADER = /last-leader(?:-addr)?=\S|timeout from "[^"]/;

/** The peers that a message logs at startup. Empty if it makes them outdated; undefined if it is unrelated. */
export function initialPeersIn(text: string, turns: readonly Turn[]): RaftPeer[] | undefined {
  if (HAD_LEADER.test(text) || turns.some(({ kind }) => kind === "elected" || kind === "served")) return [];
  return CONFIGURATION.test(text) ? readPrintedPeers(text) : undefined;
}
