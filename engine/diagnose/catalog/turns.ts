/** The lines that may end a trouble, and which other agent a line is about. */
import { ipOf } from "../../base/hostPort.ts";
import type { BareFact } from "./entry.ts";

export type TurnKind =
  | "elected" //      a new leader is known
  | "won" //          it is this agent
  | "served" //       a leader has written for this agent, or to it
  | "following" //    this server doesn't ask for votes, whether it knows a leader or not
  | "timedOut" // it has heard from no leader
  | "peerless" // it is in no Raft configuration
  | "bootstrapped" // the expected servers have met, or had met before
  | "replicating" //  the peer takes this leader's log
  | "promoted" //     Autopilot has made the peer a voter
  | "removed" //      the peer is out of Raft
  | "joined" //       this agent has found its cluster
  | "retrying" //     it will try to join for as long as it runs
  | "met" //          a member joined
  | "updated" //      the peer has announced its tags anew, as after a quick restart
  | "reloaded" //     this agent has read its configuration and certificates again
  | "departed" //     a member failed or left
  | "refuted"; //     this agent learned from the peer that it was thought to be down

export interface Turn {
  readonly kind: TurnKind;
  /** A name, an IP address or a node ID; "" if the turn isn't about one agent. */
  readonly peer: string;
}

const OF_FACTS: Readonly<Partial<Record<BareFact["kind"], readonly TurnKind[]>>> = {
  leaderElected: ["elected"],
  raftWon: ["elected", "won"],
  raftFollows: ["following"],
  joinSucceeded: ["joined"],
  serverSeen: ["joined"],
  ringJoined: ["joined", "met"],
  memberJoined: ["met"],
  memberFailed: ["departed"],
  memberLeft: ["departed"],
};

/** Each capture group of these patterns names a peer. */
const OF_WORDS: readonly (readonly [TurnKind, RegExp])[] = [
  ["elected", /entering follower state.*(?: leader(?:-address)?=|\(Leader: ")[^\s"]/i],
  // Nomad's followers don't log who leads. But only a leader writes to an empty log.
  ["served", /^failed to get previous log: previous-index=\d+ last-index=0 /],
  ["timedOut", /(?:heartbeat|election) timeout/i],
  ["peerless", /aborting election/],
  ["bootstrapped", /found expected number of peers|existing Raft peers being reported/i],
  ["replicating", /pipelining replication(?:: peer="?| to peer )\{\w+ (\S+) \[?([^\s\]]+)\]?:\d+\}/],
  ["removed", /removed peer,? (?:stopping replication: peer=)?([^\s,]+)/i],
  ["joined", /^(?:retry join completed|node registration complete|discovered following servers)/],
  // Alertmanager logs no join, but counts its members while it starts.
  ["met", /^gossip not settled: now=(?![01]$)/],
  ["retrying", /^will retry joining cluster every/],
  ["reloaded", /Caught:? signal[=:] *hangup|^reloading server connections/],
  ["updated", /EventMemberUpdate: (\S+)/],
  ["refuted", /Refuting a (?:suspect|dead) message \(from: (.+)\)/],
];

export function turnsOf(text: string, facts: readonly BareFact[]): Turn[] {
  const turns = facts.flatMap((fact) => OF_FACTS[fact.kind] ?? []).map((kind) => ({ kind, peer: "" }));
  for (const fact of facts) {
    if (fact.kind === "memberJoined") turns.push({ kind: "met", peer: fact.ip });
    if (fact.kind === "raftPeerPromoted") turns.push({ kind: "promoted", peer: ipOf(fact.address) });
  }
  for (const [kind, words] of OF_WORDS) {
    const peers = words.exec(text)?.slice(1);
    if (peers !== undefined) turns.push(...["", ...peers].map((peer) => ({ kind, peer })));
  }
  return turns;
}

/** Patterns that capture the peer in a message. The first match wins. */
const PEERS = [
  // An IP before a port: `dial tcp 10.1.0.3:8300`, `peer=[fd00::3]:8300`, `{Voter ID 10.1.0.3:8300}`.
  /(?:->|Theirs: | both \S+ and |\bdial tcp |\b(?:peer|server|from|candidate)=|\{\w+ \S+ )\[?([\da-f.:]+?)\]?:\d+(?![\da-f.\]]|:\S|->)/,
  // A name or a node ID: `server-id=4876afa8`, `(from: web-3)`.
  /\b(?:server-id=|fallback address: id=|server=|Failed to contact (?!quorum)|able to connect to |health from "|\(from: )([\w.-]+)/,
];

/** The peer of the failed call that a message reports; "" if it names none. */
export function peerIn(text: string): string {
  return PEERS.map((pattern) => pattern.exec(text)?.[1]).find((peer) => peer !== undefined) ?? "";
}
