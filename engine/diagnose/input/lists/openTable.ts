/**
 * Collects the rows of one pasted member or Raft table for `../evidenceBuilder.ts`. A table is "open" while more rows may
 * follow. `TableHead` describes its columns; for example, `form` is "types" for `consul members`, and "tags" for
 * `serf members`.
 *
 * Blank lines, log lines and lines that weren't understood don't end a table. If a list with members of both fra and ams
 * were split at a blank line, two clusters that have merged by accident could look like two healthy ones. So a table ends
 * only where something else surely begins, such as a new header or a repeated member name. Lines that may be damaged rows
 * are recorded as "unread" in its `coverage`, so that the diagnosis knows that a member may be missing.
 */
import type { RaftPeer } from "../../../view/pool/poolView.ts";
import { hasLostBytes } from "../../../base/bytes.ts";
import type { InputCoverage, MemberList, TextLine } from "../../evidence/evidence.ts";
import type { Member } from "../../evidence/member.ts";
import type { ParsedRow, ParsedRows, TableForm, TableHead } from "../text/block.ts";
import { hasColumns, mayBeRow } from "../text/cells.ts";
import type { PartCursor, Line } from "../text/line.ts";

/** Only about this many unread lines keep their text. The others keep just their line number. */
export const SHOWN_MAX = 200;

/** What a table needs to know of its rows. */
export interface RowKind<Value> {
  /** A key that is unique within a table; "" if the row has none. */
  readonly key: (value: Value) => string;
  /**
   * Whether a row with a repeated key still belongs to the table, because it adds another address for the member in the
   * row `above`.
   */
  readonly isCopy: (value: Value, above: Value) => boolean;
  /** A name or an address in the row that has lost bytes. Such a row counts as unread, because no command may spell it. */
  readonly lostName: (value: Value) => string | undefined;
}

export const MEMBERS: RowKind<Member> = {
  // A masked name such as `xxxxx` or `web-***` isn't a key, since different members may look the same.
  key: ({ name }) => (/^[xX*#•█….?-]+$|X{3}|x{4}|\*{2}|#{2}|[•█…]|<\w+>/.test(name) ? "" : name),
  isCopy: ({ name, ip }, above) => above.name === name && above.ip !== ip,
  lostName: ({ name, row, zone = "", agent: { datacenter, region, segment, partition } }) =>
    [name, zone, datacenter, region, segment, partition, row?.text ?? ""].find(hasLostBytes),
};
export const PEERS: RowKind<RaftPeer> = {
  key: ({ id, address }) => `${id} ${address}`,
  isCopy: () => false,
  lostName: ({ node, id, address }) => [node, id, address].find(hasLostBytes),
};

/** The columns to assume for a table whose first row couldn't be parsed. */
export const NO_HEAD = {
  form: "tags",
  hasPartitions: false,
  hasDatacenters: true,
  hasHeader: false,
  column: -1,
  isAligned: false,
} as const;

export type TableStart = Omit<ParsedRows<unknown>, "rows">;

export class OpenTable<Value> implements TableHead {
  form: TableForm;
  hasPartitions: boolean;
  hasDatacenters: boolean;
  hasHeader: boolean;
  readonly first: Line;
  /** The number of its last line in the text. */
  lastNumber: number;
  /** The index of the first line after its last row. */
  private next: number;
  /**
   * The index of the first line after the empty lines directly below the table. If there are none, it lags behind `next`.
   */
  private reach = 0;
  readonly values: Value[] = [];
  /** Whether all rows line up with the first line. Rows with tags that don't may come from another agent's list. */
  isAligned: boolean;
  /** A comment between the rows may have been the heading of another list, so the rows may be several lists. */
  mayBeSeveral = false;
  /** The offset at which the second column begins; -1 if unknown. */
  private column: number;
  private readonly keys = new Set<string>();
  private readonly unread: TextLine[] = [];
  private readonly truncated: TextLine[] = [];
  /** Unread lines below the last row. They become part of the table only if another row follows. */
  private below: TextLine[] = [];

  constructor(
    private readonly kind: RowKind<Value>,
    head: TableStart,
    first: PartCursor,
  ) {
    this.form = head.form;
    this.hasPartitions = head.hasPartitions;
    this.hasDatacenters = head.hasDatacenters;
    this.hasHeader = head.hasHeader;
    this.column = head.column;
    this.isAligned = head.isAligned;
    this.first = first.line;
    this.lastNumber = first.line.number;
    this.next = first.index + (head.hasHeader ? 1 : 0);
  }

  /**
   * Whether these rows may belong to this table. A header normally begins a new table, but `consul members | sort`
   * moves it between the rows. That is assumed if this table has no header yet, the header follows directly and lines
   * up, and no name repeats.
   */
  continuesWith({ form, hasHeader, column, rows }: ParsedRows<Value>, { index }: PartCursor): boolean {
    if (form !== this.form && this.values.length > 0) return false;
    if (!hasHeader) return true;
    const isSorted = !this.hasHeader && this.next === index && this.column === column && column >= 0;
    return isSorted && !rows.some(({ value }) => this.keys.has(this.kind.key(value)));
  }

  /**
   * Updates the table's layout from rows that continue it. The layout changes only if they bring a header, or if they
   * are the first readable rows.
   */
  adopt(
    { form, hasPartitions, hasDatacenters, hasHeader, column, isAligned }: TableStart,
    cursor: PartCursor,
  ): void {
    this.isAligned &&= isAligned && column === this.column;
    if (hasHeader) this.extendTo(cursor);
    else if (this.values.length > 0) return;
    this.form = form;
    this.column = column;
    this.hasHeader ||= hasHeader;
    this.hasPartitions ||= hasPartitions;
    if (hasHeader) this.hasDatacenters = hasDatacenters;
  }

  /** Adds a row. Returns false instead if the table already has the row's key, which means that another table begins. */
  add({ value, isTruncated }: ParsedRow<Value>, cursor: PartCursor): boolean {
    const lostName = this.kind.lostName(value);
    const key = lostName === undefined ? this.kind.key(value) : "";
    const above = this.values.at(-1);
    if (this.keys.has(key) && (above === undefined || !this.kind.isCopy(value, above))) return false;
    if (key !== "") this.keys.add(key);
    this.takeLinesBelow();
    if (lostName === undefined) this.values.push(value);
    else this.unread.push(cursor.quote(lostName));
    if (isTruncated === true) this.truncated.push(cursor.quote());
    this.extendTo(cursor);
    return true;
  }

  /** Notes an empty line or a ruler. */
  addEmpty({ index }: PartCursor): void {
    if (index === Math.max(this.next, this.reach)) this.reach = index + 1;
  }

  /**
   * Records a note such as `... 40 more` as unread. If other text separates it from the rows, it counts only once
   * another row follows.
   */
  addLeftOut(cursor: PartCursor): void {
    if (cursor.index === this.next || cursor.index === this.reach) {
      this.unread.push(cursor.quote());
      this.extendTo(cursor);
    } else this.below.push(cursor.quote());
  }

  /**
   * Records a line that couldn't be parsed, unless it is clearly not a row. It counts as an unread row at once if it is
   * directly below the table or looks like a row by itself, and otherwise only once another row follows.
   */
  addUnread(cursor: PartCursor, text: string): void {
    if (this.isSentence(text)) return;
    if (!mayBeRow(text, this.column >= 0 || this.values.length === 0 ? "columns" : "words")) return;
    // Hiding secrets takes time, and nobody is shown more than the first lines.
    const isShown = this.unread.length + this.below.length <= SHOWN_MAX;
    this.below.push(
      isShown ? cursor.quote(text) : { from: cursor.part.from, line: cursor.line.number, text: "" },
    );
    const hasBegun = this.hasHeader || this.values.length > 0;
    const isBelow = this.next === cursor.index || (this.reach === cursor.index && hasColumns(text));
    if (!(hasBegun && isBelow) && !mayBeRow(text, "nothing")) return;
    this.takeLinesBelow();
    this.extendTo(cursor);
  }

  private takeLinesBelow(): void {
    for (const line of this.below) this.unread.push(line);
    this.below = [];
  }

  private extendTo({ index, line }: PartCursor): void {
    this.next = index + 1;
    this.lastNumber = line.number;
  }

  /** Whether the line is prose: its words run on past the start of the second column, without a column gap. */
  private isSentence(text: string): boolean {
    return this.column > 0 && text.length > this.column && !hasColumns(text) && /\S \S+ \S/.test(text);
  }

  /** Whether this wasn't a table after all: it has no header, no row, and no line that looks like a row. */
  get isEmpty(): boolean {
    return !this.hasHeader && this.values.length + this.unread.length === 0;
  }

  get coverage(): InputCoverage {
    return { unread: this.unread, truncated: this.truncated };
  }
}

/**
 * Separates lists that `for a in …; do serf members -rpc-addr=$a; done` printed without a gap. If `list` begins with
 * exactly the members of a shorter list in `known`, it is split after them, and the remainder is checked in the same
 * way.
 */
export function splitAtKnown(list: MemberList, known: readonly MemberList[]): MemberList[] {
  const names = new Set(list.members.map(({ name }) => name));
  const leading = known.find(({ members }) => {
    const isShorter = members.length > 0 && members.length < list.members.length;
    const isPrefix = list.members
      .slice(0, members.length)
      .every(({ name }) => members.some((one) => one.name === name));
    return isShorter && isPrefix && members.every(({ name }) => names.has(name));
  });
  if (leading === undefined) return [list];
  const size = leading.members.length;
  const first = list.members.slice(0, size);
  const rest = list.members.slice(size);
  return [{ ...list, members: first }, ...splitAtKnown({ ...list, members: rest }, known)];
}
