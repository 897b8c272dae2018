/**
 * Finds members and Raft's servers in whatever holds them: JSON, also cut short or one object after the other; what programs
 * print of their values; fields in lines; tables with other columns than the usual ones; and outputs inside of JSON.
 */
import { fail, ok, type Result } from "../../base/result.ts";
import { asList, asRecord, asText, field, parseJson } from "../../base/foreignJson.ts";
import type { Block, BlockReader, Command, Found } from "./block.ts";
import { cellsOf, hasColumns, mayBeRow, STATE_CELL } from "./cells.ts";
import { readNotation, wordValue } from "./notation.ts";
import { readPageTable } from "./ringPages.ts";
import { findRecords, isRecordOfPool, mayBeOfPool } from "./records.ts";
import { isRemark, promptOf } from "./terminal.ts";
import { STATE } from "./tokens.ts";

/** Most characters, in total, that are read in vain because a value never ends or says nothing about a pool. */
const WASTED_CHARS_MAX = 64_000_000;
/** Parsing a value takes about four times as long as finding its end. */
const READ_COST = 4;
/** Matches the beginning of a list or an object, but not `[INFO]` or `{{ template }}`. */
const BEGINNING = /^\s*(?:\[\s*(?:\{|\]|"|$)|\{\s*(?:"|\}|$))/;
/** A bracket, with the name of a type before it. */
const TYPED = /(?:[&*]|\[\])*[\w.]*[[{(]/;
const FIELD = /(?:^|[\s"'{(,:])(?:name|node|addr|address|suffrage)["']?\s*(?:=>|:|=)\s*["']?\S/i;
/** Lines in which a value must show what it is. */
const FIELD_LINES_MAX = 12;
/** Most lines of a value that is no valid JSON. */
const NOTATION_LINES_MAX = 50_000;
/** The header or a row of a table, inside of a text. */
const TABLE = new RegExp(
  String.raw`^[ \t]*(?:Node|Name)[ \t]+(?:Address|ID)[ \t]|:\d{1,5}[ \t]+${STATE}(?:\s|$)`,
  "m",
);
const OUTPUT = new RegExp(String.raw`"(?:Node|Name) +(?:Address|ID) |"[^"]*:\d{1,5} +${STATE}`);

/** A value with the lines that it takes. `rest` is what follows it in its last line. */
interface Read {
  readonly value: unknown;
  readonly next: number;
  readonly rest: string;
  /** Where another value begins that has no end. */
  readonly truncatedAt?: number;
}

export function valueReader(): BlockReader {
  const reader = new ValueReader();
  return (lines, at, command) => reader.read(lines, at, command);
}

class ValueReader {
  private charsLeft = WASTED_CHARS_MAX;
  /** The first line that was not read in vain already. */
  private untried = 0;

  read(lines: readonly string[], at: number, command: Command): Block | undefined {
    const chars = this.charsLeft;
    const json = this.json(lines, at);
    const whole = json && this.form(this.stream(lines, json), command);
    // `[]` may begin the name of a type.
    const isRead = whole !== undefined || (json !== undefined && json.rest.trim() === "");
    const block = isRead ? whole : (this.notation(lines, at, command) ?? this.lines(lines, at, command));
    if (block !== undefined) this.charsLeft = chars;
    return block;
  }

  private json(lines: readonly string[], at: number): Read | undefined {
    if (this.charsLeft <= 0 || !BEGINNING.test((lines[at] ?? "").slice(0, 1_000))) return undefined;
    const end = jsonEnd(lines, at, this.charsLeft);
    if (!end.ok) {
      this.charsLeft -= end.error;
      return undefined;
    }
    const { line, column, chars } = end.value;
    const last = lines[line] ?? "";
    const json = parseJson([...lines.slice(at, line), last.slice(0, column)].join("\n"));
    this.charsLeft -= READ_COST * chars;
    return json.ok ? { value: json.value, next: line + 1, rest: last.slice(column) } : undefined;
  }

  /** Objects that follow each other, as `jq '.[]'` prints them, are one list. */
  private stream(lines: readonly string[], first: Read): Read {
    if (!isRecordOfPool(first.value)) return first;
    const values = [first.value];
    let read = first;
    while (read.rest.trim() === "") {
      let at = read.next;
      while (lines[at] === "") at += 1;
      const next = this.json(lines, at);
      if (next === undefined && /^\s*\{/.test(lines[at] ?? ""))
        return { ...read, value: values, truncatedAt: at };
      if (next === undefined || !isRecordOfPool(next.value)) break;
      values.push(next.value);
      read = next;
    }
    return { ...read, value: values };
  }

  private form({ value, next, rest, truncatedAt }: Read, command: Command): Block | undefined {
    const block = formOf(value, next, command, truncatedAt === undefined ? [] : [truncatedAt]);
    // If the output ends without a newline, the shell prints its mark or its next prompt right after the value.
    if (block === undefined || rest.trim() === "" || rest.trim() === "%") return block;
    return { ...block, next: next - 1, rest };
  }

  /** What programs print of their values, and JSON that was cut short. */
  private notation(lines: readonly string[], at: number, command: Command): Block | undefined {
    const line = lines[at] ?? "";
    if (this.charsLeft <= 0 || !/[[{(]/.test(line)) return undefined;
    const beginning = lines.slice(at, at + FIELD_LINES_MAX).join("\n");
    if (!FIELD.test(beginning.slice(0, 2_000)) && !OUTPUT.test(beginning.slice(0, 2_000))) return undefined;
    let end = at + 1;
    const isOutside = (one: string): boolean =>
      /^\s*\d{4}[-/]\d\d/.test(one) || promptOf(one)?.isSure === true;
    while (end < lines.length && end < at + NOTATION_LINES_MAX && !isOutside(lines[end] ?? "")) end += 1;
    const text = lines.slice(at, end).join("\n");
    this.charsLeft -= READ_COST * (text.length + 1);
    const {
      value,
      end: endAt,
      isTruncated,
    } = readNotation(text, Math.max(0, line.slice(0, 300).search(TYPED)));
    const next = at + text.slice(0, endAt).split("\n").length;
    return formOf(value, next, command, isTruncated ? [next - 1] : []);
  }

  private lines(lines: readonly string[], at: number, command: Command): Block | undefined {
    const table = readHeadedTable(lines, at);
    if (table?.isOfNomadClients === true) return { kind: "prompt", next: table.next };
    if (table !== undefined) return blockOf(findRecords(table.records, command), table.next, table.unread);
    if (at < this.untried) return undefined;
    const chosen = command.columns && readChosenColumns(lines, at, command.columns);
    if (chosen !== undefined) {
      this.untried = chosen.next;
      return blockOf(findRecords(chosen.records, command), chosen.next, chosen.unread);
    }
    const printed = readPrinted(lines, at);
    if (printed !== undefined)
      return blockOf(findRecords({ members: printed.records }, command), printed.next, printed.unread);
    const picked = readPicked(lines, at);
    if (picked.records.length > 1)
      return blockOf(findRecords(picked.records, { ...command, isPartial: true }), picked.next, []);
    const page = readPageTable(lines, at);
    if (page !== undefined) {
      this.untried = page.next;
      return blockOf(findRecords(page.records, command), page.next, []);
    }
    if (!isFieldLine(lines[at] ?? "")) return undefined;
    const { records, next } = readFieldLines(lines, at);
    this.untried = next;
    // Alertmanager's page: the cluster, then each of its peers. The first may be in one record with their heading.
    if (records[0] !== undefined && "Peers" in records[0])
      return blockOf(
        findRecords({ peers: records.slice("Address" in records[0] ? 0 : 1) }, command),
        next,
        [],
      );
    const named = records.filter(mayBeOfPool);
    const others = records.filter((record) => !mayBeOfPool(record));
    return blockOf(findRecords({ named, others }, command), next, []);
  }
}

function blockOf(found: Found, next: number, unreadAt: readonly number[]): Block | undefined {
  if (found.lists.length + found.raft.length + found.counts.length === 0) return undefined;
  return { kind: "found", next, ...found, unreadAt };
}

function formOf(
  value: unknown,
  next: number,
  command: Command,
  unreadAt: readonly number[],
): Block | undefined {
  const name = asText(field(asRecord(field(asRecord(value), "Config")), "NodeName"));
  if (name !== undefined) return { kind: "self", name, next };
  const block = blockOf(findRecords(value, command), next, unreadAt);
  if (block !== undefined) return block;
  const texts = [...new Set(outputsIn(value, 0))];
  return texts.length === 0 ? undefined : { kind: "outputs", next, texts, unreadAt };
}

/** Tables inside of a value, such as the `stdout` that Ansible shows of a task. */
function outputsIn(value: unknown, depth: number): string[] {
  if (typeof value === "string") return TABLE.test(value) ? [value.trimEnd()] : [];
  if (depth > 12) return [];
  const list = asList(value);
  if (list?.every((one) => typeof one === "string") === true) return outputsIn(list.join("\n"), depth);
  return (list ?? Object.values(asRecord(value) ?? {})).flatMap((one) => outputsIn(one, depth + 1));
}

// Finds the end of a JSON value in text that goes on after it.

/** Line and column after the last bracket, and how many characters were read. */
export interface JsonEnd {
  readonly line: number;
  readonly column: number;
  readonly chars: number;
}

/** The end of the value that begins in `lines[at]`. If it has none, the error is how many characters were read. */
function jsonEnd(lines: readonly string[], at: number, charsMax: number): Result<JsonEnd, number> {
  let depth = 0;
  let isText = false;
  let chars = 0;
  for (let line = at; line < lines.length; line += 1) {
    const text = lines[line] ?? "";
    chars += text.length + 1;
    if (chars > charsMax) return fail(charsMax);
    for (let column = 0; column < text.length; column += 1) {
      const character = text.charAt(column);
      if (isText) {
        if (character === "\\") column += 1;
        else if (character === '"') isText = false;
      } else if (character === '"') isText = true;
      else if (character === "[" || character === "{") depth += 1;
      else if (character === "]" || character === "}") {
        depth -= 1;
        if (depth === 0) return ok({ line, column: column + 1, chars });
      }
    }
  }
  return fail(chars);
}

// Reads fields that stand in lines of their own, `Name: oak-1` or `name = oak-1`: YAML, `consul info`, `consul operator
// autopilot state`, PowerShell's lists. Indented lines below `Tags:` are the tags.
// Fields of one line, `name=oak-1 dc=a`, `- {…}` or `<member …/>`, are one record.

const FIELD_LINE =
  /^(\s*(?:- +)*)(?:"([^"]{1,60})"|'([^']{1,60})'|([A-Za-z][\w. -]{0,60}?))\s*(?::(?=\s|$)|=(?!=))\s*(.*)$/;
/** Three or more fields, one of which is a name. */
const ROW = /^\s*(?=.*\b(?:name|node)=)(?:[\w.-]+=(?:"[^"]*"|[^\s"]*)[\s,;]*){3,}$/i;
/** Fields whose indented lines belong to the record above them. */
const NESTED = /^(?:tags|meta|serf(?:_lan|_wan)?)$/i;
const CHARS_MAX = 100_000;

export interface FieldLines {
  readonly records: readonly Readonly<Record<string, unknown>>[];
  /** The first line after them. */
  readonly next: number;
}

interface Open {
  readonly indent: number;
  readonly fields: Record<string, unknown>;
  last: string;
}

function readFieldLines(lines: readonly string[], at: number): FieldLines {
  const records: Record<string, unknown>[] = [];
  const open: Open[] = [];
  let next = at;
  let first: string | undefined;
  for (; next < lines.length; next += 1) {
    const line = (lines[next] ?? "").slice(0, CHARS_MAX);
    const row = recordIn(line);
    if (row !== undefined) {
      records.push(readNotation(row).value as Record<string, unknown>);
      continue;
    }
    const field = FIELD_LINE.exec(line);
    if (field === null) {
      // Ids above a record, items of a list, and spaces between records.
      if (/^\s*(?:- )?\S*$/.test(line) && (line === "" || /^\s/.test(line) || line.startsWith("- ")))
        continue;
      // Any line that stands where the next record begins, such as `[[members]]` or `-[ RECORD 2 ]-`.
      if (
        first !== undefined &&
        lines[next + 1]?.trimStart().startsWith(first) === true &&
        promptOf(line) === undefined
      )
        continue;
      break;
    }
    const [, before = "", quoted, single, word = "", text = ""] = field;
    const key = quoted ?? single ?? word;
    first ??= key;
    const indent = before.replaceAll("\t", "        ").length;
    while ((open.at(-1)?.indent ?? -1) > indent) open.pop();
    const above = open.at(-1);
    const isNew = above?.indent !== indent || before.includes("-") || Object.hasOwn(above.fields, key);
    if (isNew) {
      if (above?.indent === indent) open.pop();
      const fields = Object.create(null) as Record<string, unknown>;
      const parent = open.at(-1);
      if (parent !== undefined && NESTED.test(parent.last)) parent.fields[parent.last] = fields;
      else records.push(fields);
      open.push({ indent, fields, last: key });
    }
    const record = open.at(-1);
    if (record === undefined) continue;
    record.last = key;
    record.fields[key] = valueOf(text.trim());
  }
  while (next > at && lines[next - 1] === "") next -= 1;
  return { records, next };
}

function isFieldLine(line: string): boolean {
  return FIELD_LINE.test(line.slice(0, 4_000)) || recordIn(line) !== undefined;
}

/** A whole record in one line, between braces. */
function recordIn(line: string): string | undefined {
  const fields = /^\s*<\w+ (.*")\s?\/?>$/.exec(line)?.[1] ?? line;
  return ROW.test(fields.slice(0, 4_000)) ? `{${fields}}` : /^\s*- (\{.*\})$/.exec(line)?.[1];
}

function valueOf(text: string): unknown {
  // PowerShell writes a table of tags as `@{dc=a; role=node}`.
  if (/^@?\{|^["'[]/.test(text)) return readNotation(text.replace(/^@/, "")).value;
  return wordValue(text.replace(/\s+#.*$/, ""));
}

// Reads tables whose header names a member and its address, in whatever columns: `consul catalog nodes`, the pages of a ring,
// `nomad operator autopilot health`. The tables of members and of Raft have readers of their own.

const NAME = /^(?:node|name|instance id)$/i;
const ADDRESS = /^(?:addr|address|ip|ip address)$/i;
/** A third column that tells what kind of table this is. */
const KIND = /^(?:dc|datacenter|state|status|serfstatus|voter|suffrage|type|tags)$/i;

export interface HeadedTable {
  readonly records: readonly Readonly<Record<string, unknown>>[];
  /** Indexes of lines that may be rows. */
  readonly unread: readonly number[];
  /** `nomad node status`: clients don't gossip, so they are in no pool. */
  readonly isOfNomadClients?: boolean;
  readonly next: number;
}

/** Rows without a header, whose columns the command has named. */
function readChosenColumns(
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

/** What programs print for each member, as the example in memberlist's README does, perhaps through Go's logger. */
const PRINTED = /^[\d/:. ]{0,30}(?:member: (\S+) \(?(\d[\d.:]+)\)?|(?:\w+:? )?&?[\w.]*(\{.*\}),?)$/i;

/** Other output may stand between two of them. */
const PRINTED_APART_MAX = 5;

function readPrinted(lines: readonly string[], at: number): HeadedTable | undefined {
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

function readPicked(lines: readonly string[], at: number): Omit<HeadedTable, "unread"> {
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

function readHeadedTable(lines: readonly string[], at: number): HeadedTable | undefined {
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
