/**
 * The interface between `../parser.ts` and its readers. A reader is a function that recognizes one kind of content at a
 * given line, such as a table or a typed command. It returns a block: what it has read, and where the parser continues.
 * For example, for a header and three rows of `consul members` at index 0, the block is
 * `{ kind: "members", table, next: 4 }`.
 */
import type { AgentLog } from "../../evidence/logFact.ts";
import type { MemberCount, MemberList, RaftConfiguration, SeenStore } from "../../evidence/evidence.ts";
import type { Member } from "../../evidence/member.ts";
import type { Pod } from "../../evidence/pods.ts";
import type { Plane, RaftPeer } from "../../../view/pool/poolView.ts";

/** A shell command in the text, such as `consul members -wan`, and what it tells about the output below it. */
export interface TypedCommand {
  /** The host that the output comes from, as `-http-addr`, a URL, `ssh` or the prompt names it; "" if unknown. */
  readonly host: string;
  readonly plane: Plane | undefined;
  /** Its output is a list of members. */
  readonly isMembers: boolean;
  /** Its output was filtered, for example by `-status=alive` or `| grep web`. */
  readonly isPartial: boolean;
  /** The fields that a `jq` filter prints of each member, such as `Name` and `Addr`. */
  readonly columns?: readonly string[];
}

export const NO_COMMAND: TypedCommand = { host: "", plane: undefined, isMembers: false, isPartial: false };

/**
 * The layout of a table:
 * - `types`: `consul members`, with the columns Type, Build, Protocol and DC
 * - `tags`: `serf members` and `consul members -detailed`, with a column like `dc=fra,role=node`
 * - `nomad`: `nomad server members`
 * - `raft`: `operator raft list-peers`
 */
export type TableForm = "types" | "tags" | "nomad" | "raft";

/** What is known about a table's columns, from its header or its first rows. */
export interface TableHead {
  readonly form: TableForm;
  /** It has a column for admin partitions. */
  readonly hasPartitions: boolean;
  /** It has a column for datacenters. Consul before 0.5.1 prints none. */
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
  /** The offset at which the second column begins in the first line; -1 if the line's spacing doesn't show it. */
  readonly column: number;
  /** Whether the second column begins at that offset in all rows. */
  readonly isAligned: boolean;
  readonly rows: readonly ParsedRow<Value>[];
}

/** The members and Raft data found in a value of JSON or another notation. */
export interface FoundRecords {
  readonly lists: readonly FoundMembers[];
  readonly raft: readonly FoundPeers[];
  /** Numbers of members without their names, as in `consul info`. */
  readonly counts: readonly Omit<MemberCount, "from">[];
  /** The keys in the gossiped key-value store of Loki, Tempo or Mimir. */
  readonly stores: readonly Omit<SeenStore, "from">[];
  /** The value is a server's `consul info` or `nomad agent-info`, and its `leader_addr` is empty. */
  readonly hasNoLeader?: boolean;
}

export interface FoundMembers extends Pick<MemberList, "ring"> {
  readonly members: readonly Member[];
  /** Values that couldn't be parsed as members. */
  readonly unread: readonly string[];
  readonly command: TypedCommand;
  /** The members are nodes of Consul's catalog, not a gossip member list. */
  readonly isCatalog: boolean;
}

export interface FoundPeers extends Pick<RaftConfiguration, "peers" | "leader" | "log"> {
  readonly unread: readonly string[];
}

/** One or more consecutive lines that a reader has recognized. */
export type ParsedBlock = {
  /** The index of the line at which the parser continues. */
  readonly next: number;
  /** Set if the block ends in the middle of the line `next`: the remainder of that line. */
  readonly rest?: string;
} & (
  | { readonly kind: "members"; readonly table: ParsedRows<Member> }
  | { readonly kind: "peers"; readonly table: ParsedRows<RaftPeer> }
  /** Data that was recognized by its field names. `unreadAt` has the indexes of lines that couldn't be read. */
  | (FoundRecords & { readonly kind: "found"; readonly unreadAt: readonly number[] })
  /** Command outputs embedded in the lines, such as Ansible's `stdout`. Each is read as a text of its own. */
  | { readonly kind: "outputs"; readonly texts: readonly string[]; readonly unreadAt: readonly number[] }
  | { readonly kind: "pods"; readonly pods: readonly Pod[] }
  /** The answer to `/v1/agent/self`, which names the agent that the following output comes from. */
  | { readonly kind: "self"; readonly name: string }
  | { readonly kind: "command"; readonly command: TypedCommand }
  /** A prompt with an unrelated command, or an output that says nothing about a pool. It ends the open table. */
  | { readonly kind: "prompt"; readonly host?: string | undefined }
  /** A title such as `--- ams ---`. `isInside`: it is directly between two rows, or two lines of a log. */
  | { readonly kind: "heading"; readonly name: string; readonly isInside: boolean }
  | {
      // One line of the banner that an agent prints at startup. Only `==> Starting …` sets `started`.
      readonly kind: "banner";
      readonly name: string;
      readonly ip: string;
      readonly nodeId?: string;
      readonly started?: AgentLog["product"];
    }
  /** An agent's config file. */
  | { readonly kind: "config" }
  /** A note in place of omitted rows, such as `...` or `(40 more nodes)`. */
  | { readonly kind: "leftOut" }
  /** A line without information, such as a blank line or a code fence. It doesn't end the open table. */
  | { readonly kind: "ignorable" }
);

/**
 * Reads the block that begins at `lines[at]`; undefined if this reader doesn't recognize the line. `command` is the
 * last typed command above. `open` is the table that was read last, if more of its rows may follow: below such a table,
 * a damaged line is more readily accepted as a row.
 */
export type BlockReader = (
  lines: readonly string[],
  at: number,
  command: TypedCommand,
  open: TableHead | undefined,
) => ParsedBlock | undefined;
