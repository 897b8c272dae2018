/**
 * Reads tables with other columns than those of `tables.ts`: `consul catalog nodes`, the pages of a ring,
 * `nomad operator autopilot health`, and rows that `jq` or a program printed.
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
  /** `nomad node status`: clients don't gossip, so they are in no pool. */
  readonly isOfNomadClients?: boolean;
}

/** Rows without a header, whose columns the command has named. */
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

/** Other output may interrupt the members. One more within this many lines makes the list incomplete. */
const LOOKAHEAD_LINES = 5;

/** The members that a program printed, one in each line. A single member is no list. */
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

/** Name, address, role and datacenter, as `jq` prints them. Nothing shows which members its filter left out. */
const PICKED = /^(\S+)\s+(\d[\d.:]+)\s+(consul|node|server|client)\s+([\w-]+)$/;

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

/** Any table whose header has a name, an address, and a column of `KIND`. */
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
  /** PowerShell underlines each column, and may leave a single space between two. */
  readonly hasRuler: boolean;
  /** `awk` and `cut` leave single spaces between the cells. */
  readonly isNarrow: boolean;
  readonly split: (line: string) => string[];
}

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

function splitAt(line: string, starts: readonly number[]): string[] {
  const isAligned = starts.every((start) => start === 0 || /^\s?$/.test(line.charAt(start - 1)));
  if (!isAligned) return cellsOf(line).map(({ text }) => text);
  return starts.map((start, index) => line.slice(start, starts[index + 1]).trim());
}
