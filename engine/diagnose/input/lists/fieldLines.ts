/**
 * Reads fields that stand in lines of their own, `Name: oak-1` or `name = oak-1`: YAML, `consul info`,
 * autopilot's state, PowerShell's lists. Fields in one line, `name=oak-1 dc=a`, `- {…}` or `<member …/>`, are
 * one record.
 */
import { readNotation, wordValue } from "./notation.ts";
import { promptOf } from "../text/terminal.ts";

/** `  - Name: oak-1`. The groups: indent and dashes; the key in double, single or no quotes; the value. */
const FIELD_LINE =
  /^(\s*(?:- +)*)(?:"([^"]{1,60})"|'([^']{1,60})'|([A-Za-z][\w. -]{0,60}?))\s*(?::(?=\s|$)|=(?!=))\s*(.*)$/;
/** Three or more fields, one of which is a name. */
const ROW = /^\s*(?=.*\b(?:name|node)=)(?:[\w.-]+=(?:"[^"]*"|[^\s"]*)[\s,;]*){3,}$/i;
/** Fields whose indented lines belong to the record above them. */
const NESTED = /^(?:tags|meta|serf(?:_lan|_wan)?)$/i;
const CHARS_MAX = 100_000;

interface FieldLines {
  readonly records: readonly Readonly<Record<string, unknown>>[];
  /** The first line after them. */
  readonly next: number;
}

interface OpenRecord {
  readonly indent: number;
  readonly fields: Record<string, unknown>;
  lastKey: string;
}

export function readFieldLines(lines: readonly string[], at: number): FieldLines {
  const records: Record<string, unknown>[] = [];
  const open: OpenRecord[] = [];
  let next = at;
  let firstKey: string | undefined;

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
      const isAboveRecord =
        firstKey !== undefined && lines[next + 1]?.trimStart().startsWith(firstKey) === true;
      if (isAboveRecord && promptOf(line) === undefined) continue;
      break;
    }

    const [, before = "", quoted, single, word = "", text = ""] = field;
    const key = quoted ?? single ?? word;
    firstKey ??= key;

    const indent = before.replaceAll("\t", "        ").length;
    while ((open.at(-1)?.indent ?? -1) > indent) open.pop();
    const above = open.at(-1);
    const isNew = above?.indent !== indent || before.includes("-") || Object.hasOwn(above.fields, key);
    if (isNew) {
      if (above?.indent === indent) open.pop();
      const fields = Object.create(null) as Record<string, unknown>;
      const parent = open.at(-1);
      if (parent !== undefined && NESTED.test(parent.lastKey)) parent.fields[parent.lastKey] = fields;
      else records.push(fields);
      open.push({ indent, fields, lastKey: key });
    }

    const record = open.at(-1);
    if (record === undefined) continue;
    record.lastKey = key;
    record.fields[key] = valueOf(text.trim());
  }

  while (next > at && lines[next - 1] === "") next -= 1;
  return { records, next };
}

export function isFieldLine(line: string): boolean {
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
