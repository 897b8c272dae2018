/**
 * Parses tables whose columns differ from the standard ones in `tables.ts`: `consul catalog nodes`, the status pages of
 * Loki and its relatives, `nomad operator autopilot health`, and rows that `jq` or a program printed. `values.ts` calls
 * these functions. Each row becomes a plain object, in which `records.ts` looks for a member. For example, below the
 * header `Node  Address  DC`, a row gives `{ Node: "web-7", Address: "10.1.0.7", DC: "fra" }`.
 */
import { asRecord } from "../../../base/foreignJson.ts";
import { cellsOf, hasColumns, mayBeRow, STATE_CELL } from "../text/cells.ts";
import { readNotation } from "./notation.ts";
import { isRecordOfPool } from "./records.ts";
import { isRemark, promptOf } from "../text/terminal.ts";

const NAME = /^(?:node|name|instance id)$/i;
const ADDRESS = /^(?:addr|address|ip|ip address)$/i;
/** A third column that shows what kind of table this is. */
const KIND = /^(?:dc|datacenter|state|status|serfstatus|voter|suffrage|type|tags)$/i;
const REQUIRED_COLUMNS = [NAME, ADDRESS, KIND];
const LINE_CHARS_MAX = 4_000;

type Row = Readonly<Record<string, unknown>>;

interface Rows {
  readonly records: readonly Row[];
  /** The index of the first line after the rows. */
  readonly next: number;
}

interface Table extends Rows {
  /** Indexes of lines that may be rows, but couldn't be read. */
  readonly unread: readonly number[];
  /** The table is that of `nomad node status`. Nomad's clients don't gossip, so its rows aren't members. */
  readonly isOfNomadClients?: boolean;
}

/** Reads rows without a header. `columns` are the fields that the command's `jq` filter selected, in order. */
export function readChosenColumns(
  lines: readonly string[],
  at: number,
  columns: readonly string[],
): Table | undefined {
  const { records, next } = rowsFrom(lines, at, (line) => {
    const cells = line.match(/[^\s,;|"]+/g) ?? [];
    const isJsonOrPrompt = /[{}$#]/.test(cells[0] ?? "");
    return cells.length === columns.length && !isJsonOrPrompt ? rowOf(columns, cells) : undefined;
  });
  if (records.length === 0) return undefined;
  const after = lines[next] ?? "";
  return { records, next, unread: after === "" || isPrompt(after) ? [] : [next] };
}

/** `Member: NAME ADDRESS` as in memberlist's README, or a Go struct. Go's logger may put a time before either. */
const PRINTED = /^[\d/:. ]{0,30}(?:member: (\S+) \(?(\d[\d.:]+)\)?|(?:\w+:? )?&?[\w.]*(\{.*\}),?)$/i;
const MAY_BE_PRINTED = /^[^{]{0,60}(?:\{\W?Name|member: )/i;

/**
 * Other output may interrupt a printed list. If another member follows within this many lines, the list is incomplete.
 */
const LOOKAHEAD_LINES = 5;

/** Reads members that a program printed, one per line. A single member on its own doesn't count as a list. */
export function readPrinted(lines: readonly string[], at: number): Table | undefined {
  const { records, next } = rowsFrom(lines, at, (line) => {
    const [, name, address, value] = PRINTED.exec(line) ?? [];
    const record = value === undefined ? undefined : readNotation(value).value;
    if (isRecordOfPool(record)) return asRecord(record);
    return name === undefined ? undefined : { name, address, state: "alive", tags: null };
  });
  if (records.length === 0) return undefined;
  for (const [offset, line] of lines.slice(next, next + LOOKAHEAD_LINES).entries()) {
    if (isPrompt(line)) break;
    if (MAY_BE_PRINTED.test(line)) return { records, next, unread: [next + offset] };
  }
  return records.length > 1 ? { records, next, unread: [] } : undefined;
}

/** Name, address, role and datacenter, as `jq` often prints them: `web-7 10.1.0.7 node fra`. */
const PICKED = /^(\S+)\s+(\d[\d.:]+)\s+(consul|node|server|client)\s+([\w-]+)$/;

/** Reads rows that match `PICKED`. The caller treats them as a partial list, since a filter may have left members out. */
export function readPicked(lines: readonly string[], at: number): Rows {
  return rowsFrom(lines, at, (line) => {
    const [, name, address, role, dc] = PICKED.exec(line) ?? [];
    return name === undefined || STATE_CELL.test(dc ?? "") ? undefined : { name, address, role, dc };
  });
}

/** Reads up to the first line that `parse` refuses. */
function rowsFrom(lines: readonly string[], at: number, parse: (line: string) => Row | undefined): Rows {
  const records: Row[] = [];
  for (let next = at; ; next += 1) {
    const record = parse((lines[next] ?? "").slice(0, LINE_CHARS_MAX));
    if (record === undefined) return { records, next };
    records.push(record);
  }
}

/** Reads any table whose header has a name column, an address column, and a column that matches `KIND`. */
export function readHeadedTable(lines: readonly string[], at: number): Table | undefined {
  const header = (lines[at] ?? "").slice(0, 1_000);
  const layout = layoutOf(header, lines[at + 1] ?? "");
  if (layout === undefined) return undefined;

  const { columns, hasRuler } = layout;
  const records: Row[] = [];
  const unread: number[] = [];
  let next = at + (hasRuler ? 2 : 1);
  for (let index = next; index < lines.length; index += 1) {
    const line = (lines[index] ?? "").slice(0, LINE_CHARS_MAX);
    if (line.trim() === "") continue;
    if (isPrompt(line) || isRemark(line) || line === header) break;

    const cells = cellsOfRow(line, layout);
    const followsBlankLine = index > next;
    if (cells !== undefined) records.push(rowOf(columns, cells));
    else if (!followsBlankLine && mayBeDamagedRow(line)) unread.push(index);
    else break;
    next = index + 1;
  }

  const isOfNomadClients = columns.includes("Drain") || columns.includes("Eligibility");
  return { records, unread, next, isOfNomadClients };
}

interface Layout {
  readonly columns: readonly string[];
  /**
   * Dashes underline each column, as in PowerShell. They show where columns begin, even if only one space is between
   * two.
   */
  readonly hasRuler: boolean;
  /** The cells are separated by single spaces, as `awk` and `cut` leave them. */
  readonly isNarrow: boolean;
  readonly split: (line: string) => string[];
}

/** Derives the columns from a header and the line below it; undefined if the line isn't the header of such a table. */
function layoutOf(header: string, below: string): Layout | undefined {
  if (!/addr|\bip\b/i.test(header)) return undefined;
  const hasRuler = /^-+(?: +-+){2,} *$/.test(below);
  const starts = hasRuler
    ? [...below.matchAll(/-+/g)].map(({ index }) => index)
    : cellsOf(header).map(({ start }) => start);
  const split = header.includes("\t") ? splitAtTabs : (line: string) => splitAt(line, starts);
  const columns = split(header);
  if (!REQUIRED_COLUMNS.every((pattern) => columns.some((text) => pattern.test(text)))) return undefined;
  const isNarrow = !hasRuler && !hasColumns(header);
  const hasOtherWords = columns.some((text) => !REQUIRED_COLUMNS.some((pattern) => pattern.test(text)));
  const isSentence = isNarrow && hasOtherWords;
  return isSentence ? undefined : { columns, hasRuler, isNarrow, split };
}

/** Undefined if the line isn't a row of this table. */
function cellsOfRow(line: string, { columns, hasRuler, isNarrow, split }: Layout): string[] | undefined {
  if (isNarrow) {
    const words = line.trim().split(/\s+/);
    return words.length === columns.length ? words : undefined;
  }
  if (!hasRuler && !hasColumns(line)) return undefined;
  const cells = split(line);
  return cells.filter((text) => text !== "").length > 1 ? cells : undefined;
}

function mayBeDamagedRow(line: string): boolean {
  return mayBeRow(line, "columns") && !line.includes(": ");
}

function rowOf(columns: readonly string[], cells: readonly string[]): Row {
  return Object.fromEntries(columns.map((column, index) => [column, cells[index] ?? ""]));
}

function isPrompt(line: string): boolean {
  return promptOf(line) !== undefined;
}

function splitAtTabs(line: string): string[] {
  return line.split("\t").map((text) => text.trim());
}

/**
 * Cuts a line at the offsets where the header's columns begin. If that would split a word, it cuts at the line's own
 * gaps.
 */
function splitAt(line: string, starts: readonly number[]): string[] {
  const isAligned = starts.every((start) => start === 0 || /^\s?$/.test(line.charAt(start - 1)));
  if (!isAligned) return cellsOf(line).map(({ text }) => text);
  return starts.map((start, index) => line.slice(start, starts[index + 1]).trim());
}
