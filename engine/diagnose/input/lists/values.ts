/**
 * Parses pasted member lists and Raft peers in any form other than the standard tables of `tables.ts`. `../parser.ts` calls
 * it at each line, and it tries in turn:
 * - JSON, including one object after another as `jq '.[]'` prints them
 * - truncated JSON, and values as Go, Python or Ruby print them (`notation.ts`)
 * - tables with other columns (`otherTables.ts`), and HTML tables (`ringPages.ts`)
 * - one field per line, as in YAML (`fieldLines.ts`)
 *
 * Each of these yields plain objects, in which `records.ts` finds the members. A value may also hold pods, or a whole table
 * in a string, as in Ansible's `{"stdout": "Node  Address  Status …"}`.
 *
 * The result is a "block": what was found, the index of the `next` line to parse, and the indexes of lines that couldn't be
 * parsed (`unreadAt`). `command` is the shell command above the output, such as `consul members -wan`.
 */
import { fail, ok, type Result } from "../../../base/result.ts";
import { asList, asRecord, asText, field, parseJson } from "../../../base/foreignJson.ts";
import type { ParsedBlock, BlockReader, TypedCommand, FoundRecords } from "../text/block.ts";
import { isFieldLine, readFieldLines } from "./fieldLines.ts";
import { readNotation } from "./notation.ts";
import { readChosenColumns, readHeadedTable, readPicked, readPrinted } from "./otherTables.ts";
import { readPods } from "./podJson.ts";
import { readPageTable } from "./ringPages.ts";
import { findRecords, isRecordOfPool, mayBeOfPool } from "./records.ts";
import { promptOf } from "../text/terminal.ts";
import { STATE } from "../text/tokens.ts";

/** How many characters may be scanned in vain, in values that never end or aren't about a pool. It bounds the time. */
const WASTED_CHARS_MAX = 64_000_000;
/** Parsing a value takes about four times as long as finding its end. */
const READ_COST = 4;
/** Matches the beginning of a list or an object, but not `[INFO]` or `{{ template }}`. */
const BEGINNING = /^\s*(?:\[\s*(?:\{|\]|"|$)|\{\s*(?:"|\}|$))/;
/** An opening bracket and any type name before it, such as `&api.AgentMember{`. */
const TYPED = /(?:[&*]|\[\])*[\w.]*[[{(]/;
/** A field that members or Raft peers have, in any notation: `Name:web-7`, `'addr': '10.1.0.7'`, `:node => "srv-1"`. */
const FIELD = /(?:^|[\s"'{(,:])(?:name|node|addr|address|suffrage)["']?\s*(?:=>|:|=)\s*["']?\S/i;
/** A value must have a recognizable field within this many lines. */
const FIELD_LINES_MAX = 12;
/** The maximum number of lines of a value that isn't valid JSON. */
const NOTATION_LINES_MAX = 50_000;
/** Finds the header or a row of a table in a parsed string. `OUTPUT` finds one in a string that is still quoted. */
const TABLE = new RegExp(
  String.raw`^[ \t]*(?:Node|Name)[ \t]+(?:Address|ID)[ \t]|:\d{1,5}[ \t]+${STATE}(?:\s|$)`,
  "m",
);
const OUTPUT = new RegExp(String.raw`"(?:Node|Name) +(?:Address|ID) |"[^"]*:\d{1,5} +${STATE}`);

/** A parsed value. `next` is the index of the line after it, and `rest` is the text that follows it in its last line. */
interface Read {
  readonly value: unknown;
  readonly next: number;
  readonly rest: string;
  /** The index of the line where a further object begins that was cut off. */
  readonly truncatedAt?: number;
}

export function valueReader(): BlockReader {
  const reader = new ValueReader();
  return (lines, at, command) => reader.read(lines, at, command);
}

class ValueReader {
  private charsLeft = WASTED_CHARS_MAX;
  /** Lines before this index have been tried already, and aren't parsed again. */
  private untried = 0;

  read(lines: readonly string[], at: number, command: TypedCommand): ParsedBlock | undefined {
    const budgetBefore = this.charsLeft;
    const json = this.json(lines, at);
    const jsonBlock = json && this.block(this.stream(lines, json), command);
    // If the JSON had nothing of interest and more text follows it, try the other formats too: a `[]` may be the
    // beginning of Go's `[]*api.AgentMember{`.
    const isJson = jsonBlock !== undefined || (json !== undefined && json.rest.trim() === "");
    const block = isJson ? jsonBlock : (this.notation(lines, at, command) ?? this.lines(lines, at, command));
    // Only failed attempts count against the budget.
    if (block !== undefined) this.charsLeft = budgetBefore;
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

  /** Collects members or peers that follow each other as separate objects, as `jq '.[]'` prints them, into one list. */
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

  private block({ value, next, rest, truncatedAt }: Read, command: TypedCommand): ParsedBlock | undefined {
    const block = blockOfValue(value, next, command, truncatedAt === undefined ? [] : [truncatedAt]);
    // After an output without a final newline, the shell's prompt follows in the same line.
    if (block === undefined || rest.trim() === "" || rest.trim() === "%") return block;
    return { ...block, next: next - 1, rest };
  }

  /** Reads truncated JSON, or a value as Go, Python or Ruby prints it. It stops at the next log line or prompt. */
  private notation(lines: readonly string[], at: number, command: TypedCommand): ParsedBlock | undefined {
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
    const startAt = Math.max(0, line.slice(0, 300).search(TYPED));
    const { value, end: endAt, isTruncated } = readNotation(text, startAt);
    const next = at + text.slice(0, endAt).split("\n").length;
    return blockOfValue(value, next, command, isTruncated ? [next - 1] : []);
  }

  /** Tries the formats that have one record or one field per line. */
  private lines(lines: readonly string[], at: number, command: TypedCommand): ParsedBlock | undefined {
    const table = readHeadedTable(lines, at);
    // Nomad's clients don't gossip. A "prompt" block makes the parser skip their table, as it skips an unrelated command.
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
    // Alertmanager's status page has the cluster's fields, the heading `Peers:`, and then the peers. The first peer may
    // have ended up in the same record as that heading.
    if (records[0] !== undefined && "Peers" in records[0]) {
      const peers = "Address" in records[0] ? records : records.slice(1);
      return blockOf(findRecords({ peers }, command), next, []);
    }

    const named = records.filter(mayBeOfPool);
    const others = records.filter((record) => !mayBeOfPool(record));
    return blockOf(findRecords({ named, others }, command), next, []);
  }
}

function blockOf(found: FoundRecords, next: number, unreadAt: readonly number[]): ParsedBlock | undefined {
  if (found.lists.length + found.raft.length + found.counts.length === 0 && found.hasNoLeader !== true)
    return undefined;
  return { kind: "found", next, ...found, unreadAt };
}

/** Interprets a value as the first of these that fits: `/v1/agent/self`, pods, members or peers, embedded tables. */
function blockOfValue(
  value: unknown,
  next: number,
  command: TypedCommand,
  unreadAt: readonly number[],
): ParsedBlock | undefined {
  const name = asText(field(asRecord(field(asRecord(value), "Config")), "NodeName"));
  if (name !== undefined) return { kind: "self", name, next };
  // Don't read a truncated list of pods: the pod that matters may be in the part that was cut off.
  const pods = unreadAt.length === 0 ? readPods(value) : undefined;
  if (pods !== undefined) return { kind: "pods", pods, next };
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

/** Line and column after the last bracket, and how many characters were read. */
interface JsonEnd {
  readonly line: number;
  readonly column: number;
  readonly chars: number;
}

/**
 * Finds the end of the JSON value that begins in `lines[at]`. If it has none, the error is the number of characters
 * scanned.
 */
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
