/**
 * Parses formats with one field per line, `Name: web-7` or `name = web-7`, into records (plain objects): YAML,
 * `consul info`, autopilot's state, and PowerShell's lists. `values.ts` calls it, and `records.ts` looks for members in
 * the result. For example, this gives two records:
 *
 *     - name: web-7
 *       status: alive
 *     - name: web-8
 *       status: failed
 *
 * A line with several fields is a whole record: `name=web-7 dc=fra status=alive`, `- {…}` or `<member …/>`.
 */
import { readNotation, wordValue } from "./notation.ts";
import { promptOf } from "../text/terminal.ts";

/** `  - Name: oak-1`. The groups: indent and dashes; the key in double, single or no quotes; the value. */
const FIELD_LINE =
  /^(\s*(?:- +)*)(?:"([^"]{1,60})"|'([^']{1,60})'|([A-Za-z][\w. -]{0,60}?))\s*(?::(?=\s|$)|=(?!=))\s*(.*)$/;
/** A line of three or more `key=value` fields, one of which is `name` or `node`. */
const ROW = /^\s*(?=.*\b(?:name|node)=)(?:[\w.-]+=(?:"[^"]*"|[^\s"]*)[\s,;]*){3,}$/i;
/** Keys whose indented fields are nested in the current record. Below any other key, they form a record of their own. */
const NESTED = /^(?:tags|meta|serf(?:_lan|_wan)?)$/i;
const CHARS_MAX = 100_000;

interface FieldLines {
  readonly records: readonly Readonly<Record<string, unknown>>[];
  /** The index of the first line after the records. */
  readonly next: number;
}

/** A record to which more fields with the same indent may be added. */
interface OpenRecord {
  readonly indent: number;
  readonly fields: Record<string, unknown>;
  lastKey: string;
}

/** Reads records from `lines[at]` on. A new one begins at a `- `, at a deeper indent, or where a key repeats. */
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
      // Skip blank lines, and single words that are indented or list items, such as the ID above a server's fields.
      if (/^\s*(?:- )?\S*$/.test(line) && (line === "" || /^\s/.test(line) || line.startsWith("- ")))
        continue;
      // Skip a separator such as `[[members]]` or `-[ RECORD 2 ]-`: any line above one that repeats the very first key.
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

/**
 * If the line is a whole record, returns its fields between braces, for `readNotation`:
 * `{name=web-7 dc=fra port=8301}`.
 */
function recordIn(line: string): string | undefined {
  const fields = /^\s*<\w+ (.*")\s?\/?>$/.exec(line)?.[1] ?? line;
  return ROW.test(fields.slice(0, 4_000)) ? `{${fields}}` : /^\s*- (\{.*\})$/.exec(line)?.[1];
}

function valueOf(text: string): unknown {
  // PowerShell writes a table of tags as `@{dc=a; role=node}`.
  if (/^@?\{|^["'[]/.test(text)) return readNotation(text.replace(/^@/, "")).value;
  return wordValue(text.replace(/\s+#.*$/, ""));
}
