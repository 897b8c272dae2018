/** What a line of an agent's log says about who is in which pool. */
import type { Product, RaftKind } from "../../base/products.ts";
import type { RaftPeer } from "../../view/pool/raft.ts";
import type { Plane } from "../../view/pool/poolView.ts";

/** Why a member was refused. Source: consul agent/consul/merge.go; memberlist net.go, state.go. */
export type Refusal =
  | "wrongDatacenter"
  | "wrongSegment"
  | "notServer"
  | "conflictingId"
  | "encryption"
  | "addressNotAllowed"
  | "notWanMember"
  | "label"
  | "unreachable"
  | "other";

export interface At {
  /** Line number in the text, from 1. */
  readonly line: number;
  /** ms since 1970, or since the beginning of its year or day if the line has no more; undefined without a time. */
  readonly atMs: number | undefined;
  /** LAN or WAN pool, if the line says so. */
  readonly plane: Plane | undefined;
}

export type LogFact = At &
  (
    | {
        readonly kind: "memberJoined" | "memberFailed" | "memberLeft" | "memberForced" | "memberReaped";
        readonly name: string;
        readonly ip: string;
      }
    | { readonly kind: "joinStarted"; readonly addresses: readonly string[] }
    | { readonly kind: "joinSucceeded" }
    | {
        readonly kind: "joinFailed";
        readonly address: string;
        readonly refusal: Refusal;
        readonly text: string;
      }
    | {
        readonly kind: "refusedHere";
        readonly refusal: Refusal;
        readonly member: string;
        readonly from: string;
        readonly text: string;
      }
    | { readonly kind: "strangerHeard"; readonly from: string }
    | {
        readonly kind: "addressConflict";
        readonly name: string;
        readonly mine: string;
        readonly theirs: string;
        /** The member at `mine` is suspect, failed or left. */
        readonly isOldGone?: boolean;
      }
    | {
        readonly kind: "raftPeerAdded" | "raftPeerPromoted";
        readonly id: string;
        readonly address: string;
      }
    | {
        readonly kind: "raftHistoryForced";
        readonly id: string;
        readonly address: string;
        readonly next: number;
      }
    | { readonly kind: "raftWon"; readonly votes: number }
    /** `leader` is an address, "" while none is known. */
    | { readonly kind: "raftFollows"; readonly leader: string }
    | { readonly kind: "bootstrapConflict"; readonly node: string; readonly other: string }
    /** Consul's leader has logged a member with the tags of Lanekeeper's observer. */
    | { readonly kind: "observerSeen"; readonly name: string }
    | {
        readonly kind: "notReconciled";
        readonly name: string;
        readonly ip: string;
        readonly role: string;
      }
    | {
        readonly kind: "serverSeen";
        readonly name: string;
        readonly ip: string;
        readonly datacenter: string;
      }
    /** A client found a server of another datacenter in its LAN pool. */
    | { readonly kind: "serverElsewhere"; readonly server: string; readonly datacenter: string }
    /** A member of a pool of servers, Consul's WAN pool or Nomad's, whose tags are no server's. */
    | { readonly kind: "nonServer"; readonly member: string; readonly pool: RaftKind }
    /** The pool has a new leader; `leader` is its name. */
    | { readonly kind: "leaderElected"; readonly leader: string }
    /** Raft follows a leader that is no live server of the LAN pool; `leader` is its address, "" if not said. */
    | { readonly kind: "leaderUntracked"; readonly leader: string }
    /** A member of a ring's pool is mentioned, without news of who joins or leaves. */
    | { readonly kind: "ringMember"; readonly member: string; readonly isSelf?: true }
    /** Only `system` writes this line, and says in it that `member` was in its ring. */
    | { readonly kind: "ringInstance"; readonly member: string; readonly system: string }
    /** Gossip brought a value that this program has no code for. */
    | { readonly kind: "unknownCodec"; readonly codec: string }
    /** The `join_members` of a ring's member, and how many it then reached. */
    | { readonly kind: "ringJoin"; readonly addresses: readonly string[] }
    | { readonly kind: "ringJoined"; readonly reached: number }
    /** An address of the ring answers, but not for the service that this system has there. */
    | { readonly kind: "otherSystem"; readonly service: string }
    /** The log's entries are not those that its leader has. */
    | { readonly kind: "raftLogDiffers" }
    | { readonly kind: "raftPeerRemoved"; readonly id: string }
    | { readonly kind: "quorumLost" }
  );

/** What a line of a log says about the health of a member, which it names or gives the address of. */
export interface LoggedSymptom extends Omit<At, "line"> {
  /** `accusedBy`: the member suspected the agent that wrote the line. */
  readonly kind:
    | "udpSilent"
    | "tcpSilent"
    | "tcpRefused"
    | "tcpLate"
    | "tcpOnly"
    | "suspected"
    | "accusedBy"
    | "undecryptable"
    | "failed"
    | "joined"
    | "left";
  readonly member: string;
  readonly ip: string;
}

/** A server's own `ip:port` and node ID ("" if not logged), and the peers that it started with. */
export interface RaftStart {
  readonly address: string;
  readonly id: string;
  readonly peers: readonly RaftPeer[];
  readonly line: number;
  /** The server has had no leader since it started, so the peers can't have changed. */
  readonly isCurrent: boolean;
}

/** The log of one agent, or the part of it that was pasted. */
export interface AgentLog {
  readonly from: string;
  /** Later logs of its text have higher numbers, but not always the next one. */
  readonly run: number;
  /** Name of the agent that wrote it, "" when not known. */
  readonly reporter: string;
  /** Its own address, "" when not known. */
  readonly ip: string;
  /** `ring` is Loki, Tempo, Mimir, Alertmanager and others that keep rings in a memberlist pool. */
  readonly product: Product | "ring";
  /** A program that has memberlist inside, and neither `serf members` nor the page /memberlist. */
  readonly program?: "swarm" | "metallb" | "alertmanager" | undefined;
  readonly raftStart: RaftStart;
  readonly facts: readonly LogFact[];
  /** Oldest first. Of a long log, only the latest are kept. */
  readonly symptoms?: readonly LoggedSymptom[];
  readonly coverage: InputCoverage;
  /** Members and addresses that lines about gossip and Raft name in passing, each at its first line. */
  readonly mentioned: readonly { readonly name: string; readonly line: number }[];
  /** It has a line that an agent writes only when it starts. */
  readonly hasStart: boolean;
  /** Its agent has started again since. */
  readonly isOutdated?: true;
  /** The log was filtered by a command, which may have dropped lines about members. */
  readonly isPartial: boolean;
  /** Its text has more starts, hosts or events than are kept: some from the middle are missing. */
  readonly isShortened?: boolean;
}

// How much of a given text was understood.

/** One line of a text that somebody gave. */
export interface TextLine {
  /** Name of the text for people, such as the file's. */
  readonly from: string;
  /** From 1. */
  readonly line: number;
  /** The line as written, but shortened and without secrets. */
  readonly text: string;
}

/** Log lines that are alike. */
export interface RepeatedLine {
  readonly first: TextLine;
  readonly count: number;
  /** As the log has it, such as `2026-03-02 09:14:07`. */
  readonly lastTime?: string | undefined;
}

/** The parts of a member list, a Raft configuration or a log that couldn't be read. */
export interface InputCoverage {
  /** Lines that weren't understood. Each may be a row, so if there are any, a member's absence proves nothing. */
  readonly unread: readonly TextLine[];
  /** Rows whose end is missing, and with it a state or a datacenter. */
  readonly truncated: readonly TextLine[];
}

export const ALL_READ: InputCoverage = { unread: [], truncated: [] };

/** A message repeats once it occurs this many times. */
export const REPEATED_MIN = 3;
