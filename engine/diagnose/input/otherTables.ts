/**
 * Reads tables with other columns than those of `tables.ts`: `consul catalog nodes`, the pages of a ring,
 * `nomad operator autopilot health`, and rows that `jq` or a program printed.
 */
import { asRecord } from "../../base/foreignJson.ts";
import { cellsOf, hasColumns, mayBeRow, STATE_CELL } from "./cells.ts";
import { readNotation } from "./notation.ts";
import { isRecordOfPool } from "./records.ts";
import { isRemark, promptOf } from "./terminal.ts";

const NAME = /^(?:node|name|instance id)$/i;
const ADDRESS = /^(?:addr|address|ip|ip address)$/i;
/** A third column that shows what kind of table this is. */
const KIND = /^(?:dc|datacenter|state|status|serfstatus|voter|suffrage|type|tags)$/i;

interface HeadedTable {
  readonly records: readonly Readonly<Record<string, unknown>>[];
  /** Indexes of lines that may be rows. */
  readonly unread: readonly number[];
  /** `nomad node status`: clients don't gossip, so they are in no pool. */
  readonly isOfNomadClients?: boolean;
  readonly next: number;
}

/** Rows without a header, whose columns the command has named. */
export function readChosenColumns(
  lines: readonly string[],
  at: number,
  columns: readonly string[],
): HeadedTable | undefined {
  const records: Record<string, unknown>[] = [];
  for (;;) {
    const cells = (lines[at + records.length] ?? "").slice(0, 4_000).match(/[^\s,;|"]+/g) ?? [];
    if (cells.length !== columns.length || /[{}$#]/.test(cells[0] ?? "")) break;
    records.push(Object.fromEntries(columns.map((column, cell) => [column, cells[cell]])));
  }
  const next = at + records.length;
  const isEnd = (lines[next] ?? "") === "" || promptOf(lines[next] ?? "") !== undefined;
  return next === at ? undefined : { records, next, unread: isEnd ? [] : [next] };
}

/** What programs print for each member, as in memberlist's README, perhaps through Go's logger. */
const PRINTED = /^[\d/:. ]{0,30}(?:member: (\S+) \(?(\d[\d.:]+)\)?|(?:\w+:? )?&?[\w.]*(\{.*\}),?)$/i;

/** Other output may stand between two of them. */
const PRINTED_APART_MAX = 5;

export function readPrinted(lines: readonly string[], at: number): HeadedTable | undefined {
  const { records, next } = rowsFrom(lines, at, (line) => {
    const [, name, address, value] = PRINTED.exec(line) ?? [];
    const record = value === undefined ? undefined : readNotation(value).value;
    if (isRecordOfPool(record)) return asRecord(record);
    return name === undefined ? undefined : { name, address, state: "alive", tags: null };
  });
  if (records.length === 0) return undefined;
  const below = lines.slice(next, next + PRINTED_APART_MAX);
  const more = below.findIndex(
    (line) => promptOf(line) !== undefined || /^[^{]{0,60}(?:\{\W?Name|member: )/i.test(line),
  );
  const unread = more < 0 || promptOf(below[more] ?? "") !== undefined ? [] : [next + more];
  return records.length + unread.length < 2 ? undefined : { records, next, unread };
}

/** Name, address, role and datacenter, as `jq` prints them. Nothing shows whom it left out. */
const PICKED = /^(\S+)\s+(\d[\d.:]+)\s+(consul|node|server|client)\s+([\w-]+)$/;

export function readPicked(lines: readonly string[], at: number): Omit<HeadedTable, "unread"> {
  return rowsFrom(lines, at, (line) => {
    const [, name, address, role, dc] = PICKED.exec(line) ?? [];
    return name === undefined || STATE_CELL.test(dc ?? "") ? undefined : { name, address, role, dc };
  });
}

function rowsFrom(
  lines: readonly string[],
  at: number,
  recordOf: (line: string) => HeadedTable["records"][number] | undefined,
): Omit<HeadedTable, "unread"> {
  const records: HeadedTable["records"][number][] = [];
  for (;;) {
    const record = recordOf((lines[at + records.length] ?? "").slice(0, 4_000));
    if (record === undefined) return { records, next: at + records.length };
    records.push(record);
  }
}

export function readHeadedTable(lines: readonly string[], at: number): HeadedTable | undefined {
  const header = (lines[at] ?? "").slice(0, 1_000);
  if (!/addr|\bip\b/i.test(header)) return undefined;
  // PowerShell underlines each column, and may leave a single space between two.
  const ruler = /^-+(?: +-+){2,} *$/.exec(lines[at + 1] ?? "")?.[0] ?? "";
  const starts = cellsOf(header).map(({ start }) => start);
  if (ruler !== "") starts.splice(0, Infinity, ...[...ruler.matchAll(/-+/g)].map(({ index }) => index));
  const columns = header.includes("\t") ? splitAtTabs(header) : splitAt(header, starts);
  if (![NAME, ADDRESS, KIND].every((column) => columns.some((text) => column.test(text)))) return undefined;
  // `awk` and `cut` leave single spaces. So does a sentence, but it has other words too.
  const isNarrow = ruler === "" && !hasColumns(header);
  if (isNarrow && !columns.every((text) => [NAME, ADDRESS, KIND].some((one) => one.test(text))))
    return undefined;
  const records: Record<string, unknown>[] = [];
  const unread: number[] = [];
  let next = at + (ruler === "" ? 1 : 2);
  for (let index = next; index < lines.length; index += 1) {
    const line = (lines[index] ?? "").slice(0, 4_000);
    if (line.trim() === "") continue;
    if (promptOf(line) !== undefined || isRemark(line) || line === header) break;
    const cells = isNarrow
      ? line.trim().split(/\s+/)
      : header.includes("\t")
        ? splitAtTabs(line)
        : splitAt(line, starts);
    const isRow = isNarrow
      ? cells.length === columns.length
      : cells.filter((text) => text !== "").length > 1 && (hasColumns(line) || ruler !== "");
    if (!isRow && (next !== index || !mayBeRow(line, "columns") || line.includes(": "))) break;
    if (isRow) records.push(Object.fromEntries(columns.map((column, cell) => [column, cells[cell] ?? ""])));
    else unread.push(index);
    next = index + 1;
  }
  const isOfNomadClients = columns.includes("Drain") || columns.includes("Eligibility");
  return { records, unread, next, isOfNomadClients };
}

function splitAtTabs(line: string): string[] {
  return line.split("\t").map((text) => text.trim());
}

function splitAt(line: string, starts: readonly number[]): string[] {
  const isAligned = starts.every((start) => start === 0 || /^\s?$/.test(line.charAt(start - 1)));
  if (!isAligned) return cellsOf(line).map(({ text }) => text);
  return starts.map((start, index) => line.slice(start, starts[index + 1]).trim());
}
