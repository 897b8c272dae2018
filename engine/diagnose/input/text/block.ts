/**
 * The interface between the parser and its readers: the result for a line, and the context of earlier lines.
 */
import type { AgentLog } from "../../evidence/logFact.ts";
import type { MemberCount, MemberList, RaftConfiguration, SeenStore } from "../../evidence/evidence.ts";
import type { Member } from "../../evidence/member.ts";
import type { Pod } from "../../evidence/pods.ts";
import type { PoolType, RaftPeer } from "../../../view/pool/poolView.ts";

/** The command whose output follows. */
export interface TypedCommand {
  /** Host of the shell prompt or of `-http-addr`, "" when not seen. */
  readonly host: string;
  readonly poolType: PoolType | undefined;
  /** Its output is a list of members. */
  readonly isMembers: boolean;
  /** Its output was filtered. */
  readonly isPartial: boolean;
  /** The fields that it prints of each member, where it chooses them. */
  readonly columns?: readonly string[];
}

export const NO_COMMAND: TypedCommand = { host: "", poolType: undefined, isMembers: false, isPartial: false };

/** Which table a row is of: members with types or with tags, Nomad's servers, or Raft's peers. */
export type TableForm = "types" | "tags" | "nomad" | "raft";

/** A table that was read last, and may go on. */
export interface TableHead {
  readonly form: TableForm;
  /** It has a column for admin partitions. */
  readonly hasPartitions: boolean;
  /** Consul before 0.5.1 prints none. */
  readonly hasDatacenters: boolean;
}

/** A table row. `isTruncated`: the end of a member's row is missing, including its state or datacenter. */
export interface ParsedRow<Value> {
  /** Index of its line. */
  readonly at: number;
  readonly value: Value;
  readonly isTruncated?: boolean;
}

/** Consecutive rows, with or without their header. More rows of the same table may come later. */
export interface ParsedRows<Value> extends TableHead {
  readonly hasHeader: boolean;
  /** Where the second column begins; -1 if that says nothing. */
  readonly column: number;
  /** Whether it begins there in all rows. */
  readonly isAligned: boolean;
  readonly rows: readonly ParsedRow<Value>[];
}

/** The members and Raft data found in a value of JSON or another notation. */
export interface FoundRecords {
  readonly lists: readonly FoundMembers[];
  readonly raft: readonly FoundPeers[];
  readonly counts: readonly Omit<MemberCount, "from">[];
  readonly stores: readonly Omit<SeenStore, "from">[];
  /** What `consul info` or `nomad agent-info` of a server says. */
  readonly hasNoLeader?: boolean;
}

export interface FoundMembers extends Pick<MemberList, "ring"> {
  readonly members: readonly Member[];
  /** Values that couldn't be parsed as members. */
  readonly unread: readonly string[];
  readonly command: TypedCommand;
  readonly isCatalog: boolean;
}

export interface FoundPeers extends Pick<RaftConfiguration, "peers" | "leader" | "log"> {
  readonly unread: readonly string[];
}

/** One or more lines that a reader knows. */
export type ParsedBlock = {
  /** The first line after them. */
  readonly next: number;
  /** What is left to read of that line, if the block ends inside of it. */
  readonly rest?: string;
} & (
  | { readonly kind: "members"; readonly table: ParsedRows<Member> }
  | { readonly kind: "peers"; readonly table: ParsedRows<RaftPeer> }
  /** Lists and Raft configurations that were found by their fields, and unread lines between them. */
  | (FoundRecords & { readonly kind: "found"; readonly unreadAt: readonly number[] })
  /** Command outputs embedded in a value. */
  | { readonly kind: "outputs"; readonly texts: readonly string[]; readonly unreadAt: readonly number[] }
  | { readonly kind: "pods"; readonly pods: readonly Pod[] }
  | { readonly kind: "self"; readonly name: string }
  | { readonly kind: "command"; readonly command: TypedCommand }
  /** A shell's prompt with another command, or an output that says nothing about a pool. */
  | { readonly kind: "prompt" }
  /** `isInside`: it stands right between two rows, or two lines of a log. */
  | { readonly kind: "heading"; readonly name: string; readonly isInside: boolean }
  | {
      readonly kind: "banner";
      readonly name: string;
      readonly ip: string;
      readonly nodeId?: string;
      readonly started?: AgentLog["product"];
    }
  | { readonly kind: "config" }
  | { readonly kind: "leftOut" }
  | { readonly kind: "ignorable" }
);

/**
 * Looks at `lines[at]`. If it recognizes that line, it reads all lines that belong to it. `open` is the table
 * that was read last and may go on: there, less is needed to recognize a row.
 */
export type BlockReader = (
  lines: readonly string[],
  at: number,
  command: TypedCommand,
  open: TableHead | undefined,
) => ParsedBlock | undefined;
