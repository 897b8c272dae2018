/**
 * Joins the rows of tables that a terminal or a mail broke at its width. The rest of a row leaves an empty line, so that
 * all lines keep their numbers. A line that may be a row of its own is never joined to another.
 */
import { cellsOf, hasColumns, mayBeRow } from "./cells.ts";
import { isLeftOut, readCommand } from "./commandLine.ts";
import { isDated, readsAsLog } from "./envelope.ts";

const HEADER = /^\s{0,12}(?:Node|Name)\s+(?:Address|ID)\s/;
/** The words of all headers. One that was broken has others, until its rest is joined to it. */
const WORDS = new Set(
  "Node Name ID Address Port Status State Type Tags Build Protocol DC Partition Segment Leader Raft Version Datacenter Region Voter RaftProtocol Commit Index Trails By".split(
    " ",
  ),
);
/** A member's row, and what shows a row below a header: an address, or the id of a Raft peer. */
const ROW = /:\d{1,5}\s+(?:alive|leaving|left|failed|none)(?:\s|$)/;
const BELOW_HEADER = /\s\d{1,3}(?:\.\d{1,3}){3}|:\d{1,5}\s|\s[0-9a-f]{8}-[0-9a-f]{4}-/i;
/** No terminal is narrower. */
const WIDTH_MIN = 40;

export function joinWrapped(lines: string[]): void {
  for (let at = 0; at < lines.length; at += 1) {
    const line = (lines[at] ?? "").slice(0, 1_000);
    const isHeader = HEADER.test(line);
    if (!isHeader && !(line.length >= WIDTH_MIN && ROW.test(line))) continue;
    const next = endOf(lines, at);
    joinTable(lines, at, next, isHeader);
    at = next - 1;
  }
}

/** What stands before the parts of a broken line: the signs of a quote, or the mark of an editor or a pager. */
const QUOTE = /^(?:(?:> ?)+|[+↪⤷↳](?! \S+ › ))/;

/** Joins log lines that a terminal or a tracker broke at its width: the longest are all of one length, and go on below. */
export function joinWrappedLogs(lines: string[]): void {
  joinMarked(lines);
  let width = WIDTH_MIN;
  for (const line of lines) width = Math.max(width, line.length - (line.startsWith("+") ? 1 : 0));
  if (joinAtWords(lines)) return;
  const full = lines.flatMap(({ length }, at) => (length === width ? [at] : []));
  const broken = full.filter((at) => restOf(lines, at + 1) !== undefined);
  if (broken.length < 2 || broken.length * 2 < full.length) return markCut(lines, full);
  for (let at = 0; at < lines.length; at += 1) {
    let { length } = lines[at] ?? "";
    if (length < width - 1 || !readsAsLog(lines[at] ?? "")) continue;
    for (let next = at + 1; length >= width - 1; next += 1) {
      const rest = restOf(lines, next);
      if (rest === undefined) break;
      // The blank at which a line was broken is gone.
      lines[at] = `${lines[at] ?? ""}${length < width ? " " : ""}${rest}`;
      ({ length } = lines[next] ?? "");
      lines[next] = "";
    }
  }
}

/** Most lines of one message in JSON. */
const FIELDS_MAX = 60;

/** Joins messages that show where they go on: JSON as `jq` prints it, and lines that an editor ended with a backslash. */
function joinMarked(lines: string[]): void {
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at] ?? "";
    let count = 1;
    if (line === "{") {
      const fields = lines.slice(at, at + FIELDS_MAX);
      count = fields.indexOf("}") + 1;
      if (!fields.slice(0, count).some((field) => /^ +"(?:@message|msg)":/.test(field))) continue;
    } else if (line.endsWith("\\") && readsAsLog(line))
      while (
        lines[at + count - 1]?.length === line.length &&
        lines[at + count - 1]?.endsWith("\\") &&
        !readsAsLog(lines[at + count] ?? "")
      )
        count += 1;
    if (count === 1) continue;
    const parts = lines.slice(at, at + count);
    lines.fill("", at, at + count);
    lines[at] = parts.map((part) => (line === "{" ? part.trim() : part.replace(/\\$/, ""))).join("");
  }
}

/** If the longest lines are unlike messages of one length, they were cut there. They get the mark that a pager gives. */
function markCut(lines: string[], longest: readonly number[]): void {
  const logged = longest.filter((at) => isDated(lines[at] ?? ""));
  const shapes = logged.map((at) =>
    (lines[at] ?? "").replace(/\w+/g, (word) => (/\d/.test(word) ? "0" : word)),
  );
  if (new Set(shapes).size < 3) return;
  for (const at of logged) lines[at] = `${lines[at] ?? ""}…`;
}

/** No mail or editor breaks lines that are longer. */
const WORD_WIDTH_MAX = 160;

/** Joins what a mail broke between words: the next word had no room in the line above. False if nothing was broken like that. */
function joinAtWords(lines: string[]): boolean {
  // A single word may be longer.
  let width = WIDTH_MIN;
  for (const line of lines) if (line.length > width && line.includes(" ", 2)) width = line.length;
  if (width > WORD_WIDTH_MAX) return false;
  const parts: { readonly first: number; readonly at: number; readonly rest: string }[] = [];
  let [first, early] = [-1, 0];
  for (const [at, line] of lines.entries()) {
    const rest = line.replace(QUOTE, "").replace(/^(?: {1,8}|\t)/, "");
    const above = lines[at - 1]?.length ?? 0;
    const isRest = first >= 0 && /^\S/.test(rest) && above + 1 + (/^\S*/.exec(rest)?.[0].length ?? 0) > width;
    if (isDated(line)) first = at;
    else if (!isRest) first = -1;
    else {
      parts.push({ first, at, rest });
      if (above < width - 1) early += 1;
    }
  }
  // A terminal breaks each line at the same place.
  if (early < 3 || early * 4 < parts.length) return false;
  for (const { first: to, at, rest } of parts) {
    lines[to] = `${lines[to] ?? ""} ${rest}`;
    lines[at] = "";
  }
  return true;
}

/** What may go on from the line above; undefined for another message, a heading, and lines of an error's list. */
function restOf(lines: readonly string[], at: number): string | undefined {
  const line = lines[at] ?? "";
  const rest = line.replace(QUOTE, "");
  return /^(?: ?[#$*]|==>| ?\t|  |$)/.test(rest) || readsAsLog(line) ? undefined : rest;
}

/** The first line that is surely not of this table. */
function endOf(lines: string[], at: number): number {
  let next = at + 1;
  while (next < lines.length && lines[next] !== "" && !HEADER.test(lines[next] ?? "")) {
    if (readCommand(lines, next) !== undefined) break;
    next += 1;
  }
  return next;
}

function joinTable(lines: string[], at: number, next: number, hasHeader: boolean): void {
  let width = 0;
  for (let index = at; index < next; index += 1) width = Math.max(width, lines[index]?.length ?? 0);
  if (width < WIDTH_MIN) return;
  if (joinTagsBelow(lines, at, next) || (hasHeader && joinRowsAtWords(lines, at, next))) return;
  // Two blanks stand between columns: one was at the end of the lines, where it is gone.
  if (lines[at]?.length === width && /^ (?!Version|Index|By)[A-Z]/.test(lines[at + 1] ?? "") && hasHeader)
    width += 1;
  const first = hasHeader ? joinHeader(lines, at, next, width) : at;
  const header = hasHeader ? (lines[at] ?? "") : "";
  const isOfTags = !hasHeader || header.endsWith("Tags");
  // A header without tags is as wide as its rows, so it was broken too.
  if (!isOfTags && first === at + 1) return;
  const columns = new Set(cellsOf(header).map(({ start }) => start));
  const rows = rowsOf(lines, first, next);
  if (isOfTags && !isBroken(lines, rows, width)) return;
  for (const { at: index, parts } of rows) {
    const text = [index, ...parts]
      .map((part) => (lines[part] ?? "").padEnd(width))
      .join("")
      .trimEnd();
    const isWhole = isOfTags ? parts.every((part) => goesOn(lines, part, width)) : fits(text, columns);
    if (parts.length === 0 || !isWhole) continue;
    for (const part of parts) lines[part] = "";
    lines[index] = text;
  }
}

/**
 * Joins a table that was broken between words, as its header shows. No cell is in two parts then, and the columns of the rest
 * are lost. A terminal may break a header between two words too, but then it breaks nothing inside of one.
 */
function joinRowsAtWords(lines: string[], at: number, next: number): boolean {
  const wordsOf = (line = ""): string[] => line.trim().split(/\s+/);
  const [head, rest] = [wordsOf(lines[at]), wordsOf(lines[at + 1])];
  const isAtWord = [...head, ...rest].every((word) => WORDS.has(word)) && /^\S/.test(lines[at + 1] ?? "");
  if (!isAtWord || WORDS.has(`${head.at(-1) ?? ""}${rest[0] ?? ""}`) || rest.includes("Tags")) return false;
  const rows = rowsOf(lines, at + 2, next);
  // Narrower than that, a terminal has broken the rows twice.
  if (rows.slice(0, -1).some(({ parts }) => parts.length > 1)) return false;
  for (const { at: index, parts } of [{ at, parts: [at + 1] }, ...rows]) {
    const text = [index, ...parts.slice(0, 1)].map((part) => lines[part] ?? "").join("  ");
    if (parts[0] === undefined || isLeftOut(lines[parts[0]] ?? "")) continue;
    if (wordsOf(text).length > head.length + rest.length) continue;
    lines[parts[0]] = "";
    lines[index] = text;
  }
  return true;
}

/** A mail has no room for the tags, which are one long word, and puts them below their row. */
function joinTagsBelow(lines: string[], at: number, next: number): boolean {
  let isJoined = false;
  for (let index = at; index + 1 < next; index += 1) {
    const [row = "", tags = ""] = lines.slice(index, index + 2);
    if (!/:\d{1,5} +[a-z]+$/.test(row) || !/^[\w-]+=[^\s,]*,\S+$/.test(tags)) continue;
    // A terminal that breaks the tags again leaves more.
    if (index + 2 < next && !isRow(lines[index + 2] ?? "")) return isJoined;
    [lines[index], lines[index + 1], isJoined] = [`${row}  ${tags}`, "", true];
  }
  return isJoined;
}

/** A row's first line, and the lines below it that may be its rest. */
interface BrokenRow {
  readonly at: number;
  readonly parts: readonly number[];
}

function rowsOf(lines: readonly string[], first: number, next: number): BrokenRow[] {
  const rows: { readonly at: number; readonly parts: number[] }[] = [];
  for (let index = first; index < next; index += 1) {
    const row = rows.at(-1);
    if (row === undefined || isRow(lines[index] ?? "")) rows.push({ at: index, parts: [] });
    else row.parts.push(index);
  }
  return rows;
}

/** Joins the header, if its words show that it was broken; returns the first line below it. */
function joinHeader(lines: string[], at: number, next: number, width: number): number {
  let header = lines[at] ?? "";
  let below = at + 1;
  while (below < next && !isRow(lines[below] ?? "")) {
    const longer = header.padEnd(width * (below - at)) + (lines[below] ?? "");
    if (!longer.split(/\s+/).every((word) => word === "" || WORDS.has(word))) break;
    header = longer;
    lines[below] = "";
    below += 1;
  }
  lines[at] = header;
  return below;
}

/** The end of a type, then a release and a protocol: no name with the beginning of an address. */
const AT_BUILD = /^[a-z]{1,7} +\d\.\d+\.\d+(?:[+-]\w+)? +\d(?: |$)/;

function isRow(line: string): boolean {
  return BELOW_HEADER.test(line.slice(0, 300)) || (mayBeRow(line, "nothing") && !AT_BUILD.test(line));
}

/** Whether each cell begins where a column does. */
function fits(text: string, columns: ReadonlySet<number>): boolean {
  return cellsOf(text).every(({ start }) => columns.has(start));
}

/** Whether tags go on in this line. They have no columns, and it may begin in the middle of a value. */
function goesOn(lines: readonly string[], at: number, width: number): boolean {
  const [above = "", line = ""] = lines.slice(at - 1, at + 1);
  const isNumbersEnd = above.length === width && /=\d+$/.test(above) && /^\d+$/.test(line);
  return !hasColumns(line) && (/[=,]/.test(line) || /[=,]$/.test(above) || isNumbersEnd);
}

/** In a table that was broken, each line of full width goes on in the next one, and there is more than one. */
function isBroken(lines: readonly string[], rows: readonly BrokenRow[], width: number): boolean {
  const isFull = (at: number): boolean => lines[at]?.length === width;
  const broken = rows.filter(({ at, parts }) => parts.length > 0 && isFull(at));
  return broken.length > 1 && rows.every(({ at, parts }) => parts.length > 0 || !isFull(at));
}
