/** Puts together what the blocks of a text say: which rows are one list, and whose list or log it is. */
import type { RaftPeer } from "../../view/view.ts";
import {
  NO_EVIDENCE,
  type Coverage,
  type Evidence,
  type MemberCount,
  type MemberList,
  type RaftConfiguration,
  type SeenMember,
  type SeenStore,
  type TextLine,
} from "../evidence/evidence.ts";
import { NO_COMMAND, type Block, type Command, type Rows, type TableHead } from "./block.ts";
import { hasColumns, isOtherHead, mayBeRow } from "./cells.ts";
import { shownLine, type OwnText } from "./lines.ts";
import { OpenLogs } from "./openLogs.ts";
import { MEMBERS, NO_HEAD, OpenTable, PEERS, splitAtKnown, type TableStart } from "./openTable.ts";

/** Most lists that are compared with each other. The second half is for those that show something new. */
const LISTS_MAX = 128;

/** Lines are counted from 0, over the whole text. */
export class PasteReader {
  command: Command = NO_COMMAND;
  hasMoreLists = false;
  private agent = "";
  private hasListOfCommand = false;
  private heading: string | undefined;
  private members: OpenTable<SeenMember> | undefined;
  private peers: OpenTable<RaftPeer> | undefined;
  private readonly logs = new OpenLogs();
  private readonly lists: MemberList[] = [];
  private readonly raft: RaftConfiguration[] = [];
  private readonly shown = new Set<string>();
  private readonly counts: MemberCount[] = [];
  private readonly stores: SeenStore[] = [];

  constructor(
    private readonly from: string,
    private readonly lineAt: (at: number) => TextLine,
    /** Reads an output that stands inside of a value. */
    private readonly readOutput: (text: string, from: string) => Evidence,
  ) {}

  /** The table that was read last, if nothing shows that it has ended. */
  get open(): TableHead | undefined {
    return this.members ?? this.peers;
  }

  take(block: Block, at: number): void {
    switch (block.kind) {
      case "members":
        this.takeMembers(block.table, at);
        break;
      case "peers":
        this.takePeers(block.table, at);
        break;
      case "found":
        this.closeTable();
        this.takeFound(block, at);
        break;
      case "outputs":
        this.closeTable();
        this.takeOutputs(block, at);
        break;
      case "prompt":
        this.closeTable();
        // Whatever follows, the command above has printed all it had to say.
        this.hasListOfCommand = true;
        if (!this.command.isMembers) this.command = { ...this.command, isPartial: false };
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
        this.takeHeading(block, at);
        break;
      case "banner":
        if (block.started !== undefined) this.logs.close();
        this.logs.takeBanner(block, this.agent);
        break;
      case "log":
        for (const told of block.told)
          this.logs.take(told, this.agent, this.command.isPartial, at, this.lineAt);
        break;
      case "leftOut":
        (this.members ?? this.peers)?.passLeftOut(at);
        break;
      case "ignorable":
        (this.members ?? this.peers)?.passEmpty(at);
        break;
    }
  }

  /** A line that no reader knows: it may be a row of the open table, or the first row of a list. */
  passOver(at: number, text: string): void {
    const table = this.members ?? this.peers;
    const isEnd = isOtherHead(text) || (/:$/.test(text) && !hasColumns(text));
    if (table !== undefined && isEnd) this.closeTable();
    else if (table !== undefined) table.passOver(at, text);
    else if (mayBeRow(text, "nothing") || (this.command.isMembers && !this.hasListOfCommand)) {
      this.members = new OpenTable(MEMBERS, NO_HEAD, at, this.lineAt);
      this.members.passOver(at, text);
    }
  }

  /** Reads what one of several hosts printed. `text` begins at this line. */
  takeHost({ host, text, isPartial }: OwnText, at: number): void {
    const { lists, raft } = this.readOutput("\n".repeat(at) + text, this.from);
    for (const list of lists) this.keep({ ...list, reporter: host, isPartial: list.isPartial || isPartial });
    for (const one of raft) this.keepRaft(one);
  }

  /** The text goes on, with more rows or other lists. */
  breakOff(at: number): void {
    this.members ??= new OpenTable(MEMBERS, NO_HEAD, at, this.lineAt);
    this.members.breakOff({ from: this.from, line: at + 1, text: "from here on, the text is not read" });
  }

  evidence(): Evidence {
    this.closeTable();
    const { lists, raft, counts, stores } = this;
    return { ...NO_EVIDENCE, lists, raft, logs: this.logs.end(this.from), counts, stores };
  }

  /** Where the lines above have no heading, one inside of them is more likely a remark than the name of another agent. */
  private takeHeading({ name, isInside }: Block & { kind: "heading" }, at: number): void {
    if (isInside && this.heading === undefined) {
      this.members?.passEmpty(at);
      if (this.members?.form === "tags") this.members.mayBeSeveral = true;
      return;
    }
    this.closeTable();
    // The next file of one log, or the same remark again.
    if (name === this.heading && (isInside || name.endsWith(".log"))) return;
    this.heading = name;
    this.command = NO_COMMAND;
    this.agent = "";
    this.logs.close();
  }

  private takeFound(
    { lists, raft, counts, stores, next, unreadAt }: Block & { kind: "found" },
    at: number,
  ): void {
    const from = this.place(at, next);
    this.counts.push(...counts.map((count) => ({ ...count, from })));
    for (const store of stores) if (this.stores.length < LISTS_MAX) this.stores.push({ ...store, from });
    const between = unreadAt.map(this.lineAt);
    for (const { members, unread, command, isCatalog, ring } of lists) {
      this.hasListOfCommand = true;
      const values = unread.map((text) => ({ from: this.from, line: at + 1, text: shownLine(text) }));
      this.keep({
        from,
        reporter: this.agent,
        poolType: command.poolType,
        isPartial: command.isPartial,
        isLoose: false,
        ...(isCatalog ? { isCatalog } : {}),
        ...(ring === undefined ? {} : { ring }),
        beganAs: "",
        members: members.map((member) => (member.ip === "" ? { ...member, row: this.lineAt(at) } : member)),
        coverage: { unread: [...values, ...between], cut: [] },
      });
    }
    for (const { peers, unread } of raft) {
      const values = unread.map((text) => ({ from: this.from, line: at + 1, text: shownLine(text) }));
      this.keepRaft({ from, peers, coverage: { unread: [...values, ...between], cut: [] } });
    }
  }

  /** Reads the outputs as texts of their own. All their lines stand where the value begins. */
  private takeOutputs({ texts, next, unreadAt }: Block & { kind: "outputs" }, at: number): void {
    const from = this.place(at, next);
    const placed = (lines: readonly TextLine[]): TextLine[] =>
      lines.map((line) => ({ ...line, from: this.from, line: at + 1 }));
    for (const text of texts) {
      const { lists, raft } = this.readOutput(text, from);
      const coverageOf = ({ unread, cut }: Coverage): Coverage => ({
        unread: [...placed(unread), ...unreadAt.map(this.lineAt)],
        cut: placed(cut),
      });
      for (const list of lists)
        this.keep({ ...list, from, reporter: this.agent, coverage: coverageOf(list.coverage) });
      for (const one of raft) this.keepRaft({ ...one, from, coverage: coverageOf(one.coverage) });
    }
  }

  private takeMembers(table: Rows<SeenMember>, at: number): void {
    if (this.members?.goesOn(table, at) === true) this.members.adopt(table, at);
    else this.begin(table, at);
    for (const each of table.rows) {
      const isMasked = each.value.ip === "";
      const row = isMasked ? { ...each, value: { ...each.value, row: this.lineAt(each.at) } } : each;
      if (this.members?.add(row) === true) continue;
      this.begin({ ...table, hasHeader: false }, row.at);
      this.members?.add(row);
    }
  }

  private begin(head: TableStart, at: number): void {
    this.closeTable();
    this.members = new OpenTable(MEMBERS, head, at, this.lineAt);
  }

  private takePeers(table: Rows<RaftPeer>, at: number): void {
    if (!(this.peers?.goesOn(table, at) ?? false)) {
      this.closeTable();
      this.peers = new OpenTable(PEERS, table, at, this.lineAt);
    }
    for (const row of table.rows) {
      if (this.peers?.add(row) === true) continue;
      this.closeTable();
      this.peers = new OpenTable(PEERS, { ...table, hasHeader: false }, row.at, this.lineAt);
      this.peers.add(row);
    }
  }

  /** The first list after a command is that command's output. Loose rows that begin with a known list are two lists. */
  private closeTable(): void {
    const { members, peers } = this;
    [this.members, this.peers] = [undefined, undefined];
    if (peers !== undefined)
      this.keepRaft({
        from: this.place(peers.first, peers.next),
        peers: peers.values,
        coverage: peers.coverage,
      });
    if (members === undefined || members.isEmpty) return;
    const isFirst = this.command !== NO_COMMAND && !this.hasListOfCommand;
    this.hasListOfCommand = true;
    const isOwn = members.hasHeader && (members.form !== "tags" || members.isAligned);
    const isLoose = members.mayBeSeveral || (!isOwn && !isFirst);
    // Consul prints a header. If it is missing, somebody picked out some of the rows.
    const isPicked = members.values.length === 0 || (!members.hasHeader && members.form === "types");
    const list: MemberList = {
      from: this.place(members.first, members.next),
      reporter: this.agent,
      poolType: members.form === "nomad" ? "wan" : this.command.poolType,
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

  private keepIn<Kept>(kept: Kept[], one: Kept, content: unknown): void {
    if (kept.length >= LISTS_MAX / 2) {
      const shown = JSON.stringify(content);
      if (this.shown.has(shown)) return;
      this.hasMoreLists ||= kept.length >= LISTS_MAX;
      if (this.hasMoreLists) return;
      this.shown.add(shown);
    }
    kept.push(one);
  }

  private place(at: number, next: number): string {
    return next - at <= 1 ? `${this.from}, line ${at + 1}` : `${this.from}, lines ${at + 1} to ${next}`;
  }
}
