/**
 * Assembles the "evidence" of one pasted text: the member lists, Raft peers, pods and logs in it, which are later checked
 * for problems. `parser.ts` feeds it log messages and blocks. A block is one or more lines that one of the parser's
 * functions (a "reader") recognized: table rows, a JSON value, a typed command, a heading. Lines that none recognized are
 * "unread"; a list's `coverage` has those that may be its rows.
 *
 * The builder remembers the context that a single block lacks, and so decides which rows form one list, and which agent a
 * list or a log comes from. For example, after the line `ops@srv-1:~$ consul members -wan`, the next table becomes a list of
 * the WAN pool with srv-1 as its `reporter` (the agent that was asked).
 */
import type { RaftPeer } from "../../view/pool/poolView.ts";
import {
  NO_EVIDENCE,
  type InputCoverage,
  type Evidence,
  type MemberCount,
  type MemberList,
  type RaftConfiguration,
  type SeenStore,
  type TextLine,
} from "../evidence/evidence.ts";
import type { Failure } from "../evidence/failure.ts";
import type { Member } from "../evidence/member.ts";
import { savedPods, type Pod } from "../evidence/pods.ts";
import { AgentLogs } from "./logs/agentLogs.ts";
import {
  NO_COMMAND,
  type ParsedBlock,
  type TypedCommand,
  type ParsedRows,
  type TableHead,
} from "./text/block.ts";
import { hasColumns, isOtherHead, mayBeRow } from "./text/cells.ts";
import type { PartCursor, LogLine } from "./text/line.ts";
import { timeIn } from "./logs/logLine.ts";
import type { ParsedMessage } from "./logs/logMessage.ts";
import {
  MEMBERS,
  NO_HEAD,
  OpenTable,
  PEERS,
  SHOWN_MAX,
  splitAtKnown,
  type RowKind,
  type TableStart,
} from "./lists/openTable.ts";
import type { Output } from "./cleanup/separateOutputs.ts";
import { deployedPeers } from "./lists/podTable.ts";

/** The maximum number of lists to compare. Once half of that is reached, duplicates are dropped. */
const LISTS_MAX = 128;

export class EvidenceBuilder {
  /** The last typed command above the current line. */
  command: TypedCommand = NO_COMMAND;
  /** Lists were dropped because the text has more than `LISTS_MAX`. */
  hasMoreLists = false;
  /** The agent that the current lines come from, as a prompt, a command or `/v1/agent/self` named it; "" if unknown. */
  private agent = "";
  /** The output of `command` has been read or has ended, so a further list isn't that command's. */
  private hasListOfCommand = false;
  private heading: string | undefined;
  /** The table that is being read. At most one of `members` and `peers` is set. */
  private members: OpenTable<Member> | undefined;
  private peers: OpenTable<RaftPeer> | undefined;
  readonly logs = new AgentLogs();
  private readonly lists: MemberList[] = [];
  private readonly raft: RaftConfiguration[] = [];
  /** The contents of kept lists as JSON, by which `keepIn` recognizes duplicates. */
  private readonly kept = new Set<string>();
  private readonly counts: MemberCount[] = [];
  // The keys seen in the gossiped key-value store of Loki, Tempo or Mimir.
  private readonly stores: SeenStore[] = [];
  private readonly failures: Failure[] = [];
  private readonly pods: Pod[] = [];

  constructor(
    private readonly from: string,
    /** Reads a command's output that is embedded in the text, such as the `stdout` string in Ansible's JSON. */
    private readonly readOutput: (text: string, from: string) => Evidence,
  ) {}

  /** The table that was read last, if nothing shows that it has ended. */
  get open(): TableHead | undefined {
    return this.members ?? this.peers;
  }

  /** Identifies the current section of the text by its heading and its agent. Different sections are different agents. */
  get section(): string {
    return (this.heading ?? "") + this.agent;
  }

  addBlock(block: ParsedBlock, cursor: PartCursor): void {
    switch (block.kind) {
      case "members":
        this.addMembers(block.table, cursor);
        break;
      case "peers":
        this.addPeers(block.table, cursor);
        break;
      case "found":
        this.closeTable();
        this.addFound(block, cursor);
        break;
      case "outputs":
        this.closeTable();
        this.addNestedOutputs(block, cursor);
        break;
      case "pods":
        this.closeTable();
        for (const pod of block.pods) this.pods.push(pod);
        break;
      case "config":
      case "prompt":
        this.closeTable();
        // The output of the last command ends here, so a filter such as `grep ERROR` doesn't apply to later log lines.
        this.hasListOfCommand = true;
        if (!this.command.isMembers) this.command = { ...this.command, isPartial: false };
        // After `ops@srv-2:~$ less agent.log`, the lines are another agent's.
        if (block.kind === "prompt" && block.host && block.host !== this.agent) {
          this.agent = block.host;
          this.logs.close();
        }
        break;
      case "self":
        this.agent = block.name;
        break;
      case "command":
        this.closeTable();
        this.command = block.command;
        this.hasListOfCommand = false;
        this.agent = block.command.host;
        this.logs.close();
        break;
      case "heading":
        this.addHeading(block, cursor);
        break;
      case "banner":
        if (block.started !== undefined) this.logs.close();
        this.logs.addBanner(block, this.agent);
        break;
      case "leftOut":
        (this.members ?? this.peers)?.addLeftOut(cursor);
        break;
      case "ignorable":
        (this.members ?? this.peers)?.addEmpty(cursor);
        break;
    }
  }

  addMessage(message: LogLine, parsed: ParsedMessage, cursor: PartCursor): void {
    this.logs.add(message, parsed, cursor, this.agent, this.command.isPartial);
  }

  /**
   * Handles a line that no reader recognized. It may end the open table, be a damaged row of that table, or be the
   * damaged first row of a new member list.
   */
  addUnread(cursor: PartCursor, text: string): void {
    const table = this.members ?? this.peers;
    const isEnd = isOtherHead(text) || (/:$/.test(text) && !hasColumns(text));
    if (table !== undefined && isEnd) this.closeTable();
    else if (table !== undefined) table.addUnread(cursor, text);
    else if (mayBeRow(text, "nothing") || (this.command.isMembers && !this.hasListOfCommand)) {
      this.members = new OpenTable(MEMBERS, NO_HEAD, cursor);
      this.members.addUnread(cursor, text);
    }
  }

  /** Adds the evidence of one output that `cleanup/separateOutputs.ts` took out, such as one host's answer to pdsh. */
  addOutput({ host, isPartial }: Output, { lists, raft, counts, failures }: Evidence): void {
    for (const list of lists) this.keep({ ...list, reporter: host, isPartial: list.isPartial || isPartial });
    for (const one of raft) this.keepRaft(one);
    this.counts.push(...counts);
    this.failures.push(...failures);
  }

  evidence(): Evidence {
    this.closeTable();
    const { lists, raft, stores, failures } = this;
    const counts = [...this.counts, ...deployedPeers(this.from, this.pods)];
    const pods = savedPods(this.from, this.pods);
    return { ...NO_EVIDENCE, lists, raft, logs: this.logs.end(this.from), counts, stores, pods, failures };
  }

  /**
   * Starts a new section at a heading such as `--- ams ---`. A heading between two rows or two log lines is taken for a
   * person's comment instead, unless the text has had a heading before.
   */
  private addHeading({ name, isInside }: ParsedBlock & { kind: "heading" }, cursor: PartCursor): void {
    if (isInside && this.heading === undefined) {
      this.members?.addEmpty(cursor);
      if (this.members?.form === "tags") this.members.mayBeSeveral = true;
      return;
    }
    this.closeTable();
    // The same heading again starts no new section if it is a repeated comment, or the next file of a rotated log.
    if (name === this.heading && (isInside || name.endsWith(".log"))) return;
    this.heading = name;
    this.command = NO_COMMAND;
    this.agent = "";
    this.logs.close();
  }

  /** Adds the lists, Raft configurations and counts that were found in JSON, YAML, a status page or the like. */
  private addFound(
    { lists, raft, counts, stores, hasNoLeader, next, unreadAt }: ParsedBlock & { kind: "found" },
    cursor: PartCursor,
  ): void {
    const from = this.placeOfBlock(cursor, next);
    if (hasNoLeader === true) {
      const first = cursor.quote('leader_addr = ""');
      this.failures.push({
        error: "noLeader",
        from: "",
        to: "",
        port: 0,
        purpose: undefined,
        first,
        count: 1,
        isCurrent: true,
      });
    }

    this.counts.push(...counts.map((count) => ({ ...count, from })));
    for (const store of stores) if (this.stores.length < LISTS_MAX) this.stores.push({ ...store, from });

    const between = unreadAt.map((at) => cursor.moveTo(at).quote());
    const sortOut = <Value>(
      { lostName }: RowKind<Value>,
      all: readonly Value[],
      unread: readonly string[],
    ) => {
      const lost = all
        .flatMap((value) => lostName(value) ?? [])
        .slice(0, SHOWN_MAX)
        .map((name) => cursor.find(name, next).quote(name));
      const coverage = {
        unread: [...lost, ...unread.map((text) => cursor.quote(text)), ...between],
        truncated: [],
      };
      return { values: all.filter((value) => lostName(value) === undefined), coverage };
    };
    for (const { members, unread, command, isCatalog, ring } of lists) {
      const { values, coverage } = sortOut(MEMBERS, members, unread);
      this.hasListOfCommand = true;
      this.keep({
        from,
        reporter: this.agent,
        plane: command.plane,
        isPartial: command.isPartial,
        isLoose: false,
        ...(isCatalog ? { isCatalog } : {}),
        ...(ring === undefined ? {} : { ring }),
        beganAs: "",
        members: values.map((member) => (member.ip === "" ? { ...member, row: cursor.quote() } : member)),
        coverage,
      });
    }

    for (const { unread, ...answer } of raft) {
      const { values, coverage } = sortOut(PEERS, answer.peers, unread);
      this.keepRaft({ from, ...answer, peers: values, coverage });
    }
  }

  /** Reads each embedded output as a separate text. Its lines get the line number at which the value begins. */
  private addNestedOutputs(
    { texts, next, unreadAt }: ParsedBlock & { kind: "outputs" },
    cursor: PartCursor,
  ): void {
    const from = this.placeOfBlock(cursor, next);
    const placed = (lines: readonly TextLine[]): TextLine[] =>
      lines.map((line) => ({ ...line, from: this.from, line: cursor.line.number }));
    for (const text of texts) {
      const { lists, raft } = this.readOutput(text, from);
      const coverageOf = ({ unread, truncated }: InputCoverage): InputCoverage => ({
        unread: [...placed(unread), ...unreadAt.map((at) => cursor.moveTo(at).quote())],
        truncated: placed(truncated),
      });
      for (const list of lists)
        this.keep({ ...list, from, reporter: this.agent, coverage: coverageOf(list.coverage) });
      for (const one of raft) this.keepRaft({ ...one, from, coverage: coverageOf(one.coverage) });
    }
  }

  /** Adds rows to the open table if they continue it. Otherwise, and at a repeated member name, a new table begins. */
  private addMembers(table: ParsedRows<Member>, cursor: PartCursor): void {
    if (this.members?.continuesWith(table, cursor) === true) this.members.adopt(table, cursor);
    else this.begin(table, cursor);
    for (const each of table.rows) {
      const rowCursor = cursor.moveTo(each.at);
      const isMasked = each.value.ip === "";
      const row = isMasked ? { ...each, value: { ...each.value, row: rowCursor.quote() } } : each;
      if (this.members?.add(row, rowCursor) === true) continue;
      this.begin({ ...table, hasHeader: false }, rowCursor);
      this.members?.add(row, rowCursor);
    }
  }

  private begin(head: TableStart, cursor: PartCursor): void {
    this.closeTable();
    this.members = new OpenTable(MEMBERS, head, cursor);
  }

  private addPeers(table: ParsedRows<RaftPeer>, cursor: PartCursor): void {
    if (!(this.peers?.continuesWith(table, cursor) ?? false)) {
      this.closeTable();
      this.peers = new OpenTable(PEERS, table, cursor);
    }
    for (const row of table.rows) {
      const rowCursor = cursor.moveTo(row.at);
      if (this.peers?.add(row, rowCursor) === true) continue;
      this.closeTable();
      this.peers = new OpenTable(PEERS, { ...table, hasHeader: false }, rowCursor);
      this.peers.add(row, rowCursor);
    }
  }

  /**
   * Ends the open table, and keeps it as a member list or a Raft configuration.
   *
   * Rows are known to be one agent's list if they have a header of their own, or are the first list after a command.
   * Other rows are "loose": they may be several agents' lists in a row, so `splitAtKnown` tries to separate them.
   */
  private closeTable(): void {
    const { members, peers } = this;
    this.members = undefined;
    this.peers = undefined;

    if (peers !== undefined)
      this.keepRaft({
        from: this.place(peers.first.number, peers.lastNumber),
        ...(this.agent !== "" && { reporter: this.agent }),
        peers: peers.values,
        coverage: peers.coverage,
      });

    if (members === undefined || members.isEmpty) return;

    const isFirst = this.command !== NO_COMMAND && !this.hasListOfCommand;
    this.hasListOfCommand = true;
    // Tables with tags (as of `serf members`) may follow each other without a header, so their rows must also line up.
    const isOwn = members.hasHeader && (members.form !== "tags" || members.isAligned);
    const isLoose = members.mayBeSeveral || (!isOwn && !isFirst);
    // Consul prints a header. If it is missing, somebody picked out some of the rows.
    const isPicked = members.values.length === 0 || (!members.hasHeader && members.form === "types");

    const atMs = timeIn(members.first.prefix ?? "");
    const list: MemberList = {
      ...(atMs === undefined ? {} : { atMs }),
      from: this.place(members.first.number, members.lastNumber),
      reporter: this.agent,
      plane: members.form === "nomad" ? "wan" : this.command.plane,
      isPartial: this.command.isPartial || isPicked,
      isLoose,
      beganAs: "",
      members: members.values,
      coverage: members.coverage,
    };
    for (const one of isLoose ? splitAtKnown(list, this.lists) : [list]) this.keep(one);
  }

  private keep(list: MemberList): void {
    this.keepIn(this.lists, list, [list.members, list.coverage]);
  }

  private keepRaft(raft: RaftConfiguration): void {
    this.keepIn(this.raft, raft, [raft.peers, raft.coverage]);
  }

  /** Appends `one` to `kept`, within the limits that `LISTS_MAX` describes. Duplicates have the same `content`. */
  private keepIn<Kept>(kept: Kept[], one: Kept, content: unknown): void {
    if (kept.length >= LISTS_MAX / 2) {
      const key = JSON.stringify(content);
      if (this.kept.has(key)) return;
      this.hasMoreLists ||= kept.length >= LISTS_MAX;
      if (this.hasMoreLists) return;
      this.kept.add(key);
    }
    kept.push(one);
  }

  private placeOfBlock(first: PartCursor, next: number): string {
    return this.place(first.line.number, first.moveTo(next - 1).line.lastNumber);
  }

  private place(first: number, last: number): string {
    return last <= first ? `${this.from}, line ${first}` : `${this.from}, lines ${first} to ${last}`;
  }
}
