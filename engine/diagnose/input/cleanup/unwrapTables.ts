/**
 * A stage of `../paste.ts` that joins the rows of member and Raft tables which a terminal or a mail program wrapped.
 * For example, these four lines become a header and one row:
 *
 *     Node   Address        Status  Type    Build
 *     Protocol  DC
 *     web-7  10.1.0.7:8301  alive   client  1.16.0
 *     2         fra
 *
 * The "rest" of a row is the piece that was wrapped onto the next line. A line that may itself begin a row is never
 * joined to the one above, because that would hide a member.
 */
import { cellsOf, hasColumns, mayBeRow } from "../text/cells.ts";
import { isLeftOut, readCommand } from "../text/commandLine.ts";
import { joinLines, type Line } from "../text/line.ts";
import { HEAD_CHARS, IPV4, ROW_WITH_PORT, SCREEN_WIDTH_MIN } from "../text/tokens.ts";

/** The beginning of a header, which may be wrapped after any word. */
const HEADER = /^\s{0,12}(?:Node|Name)\s+(?:Address|ID)\s/;
/** All words that occur in headers. A header that was wrapped mid-word has fragments that aren't among them. */
const HEADER_WORDS = new Set(
  (
    "Node Name ID Address Port Status State Type Tags Build Protocol DC Partition Segment Leader Raft Version " +
    "Datacenter Region Voter RaftProtocol Commit Index Trails By"
  ).split(" "),
);

export function unwrapTables(given: readonly Line[]): readonly Line[] {
  const lines = joinRaftConfigurations(given);
  const parts: (readonly Line[])[] = [];
  for (let at = 0; at < lines.length;) {
    const head = lines[at]?.text.slice(0, HEAD_CHARS) ?? "";
    const hasHeader = HEADER.test(head);
    const isTable = hasHeader || (head.length >= SCREEN_WIDTH_MIN && ROW_WITH_PORT.test(head));
    let next = at + 1;
    while (isTable && !endsTable(lines[next]?.text)) next += 1;
    parts.push(isTable ? unwrapTable(lines.slice(at, next), hasHeader) : lines.slice(at, next));
    at = next;
  }
  return parts.flat();
}

/** Joins the long line `latest_configuration = [{Suffrage:Voter ID:… Address:…}]` of `consul info`, up to its `]`. */
function joinRaftConfigurations(lines: readonly Line[]): readonly Line[] {
  const joined: Line[] = [];
  for (const line of lines) {
    const above = joined.at(-1);
    const isOpen = above !== undefined && /^\s*latest_configuration = \[.{0,4000}[^\]]$/.test(above.text);
    const continuesAbove = isOpen && /^[^=]*(?:\}|\]$|:\d)[^=]*$/.test(line.text.slice(0, HEAD_CHARS));
    if (continuesAbove) {
      // A space at the line break was trimmed. It matters only before a field's name, so put it back there.
      const rest = line.text.replace(/^(?=ID:|Address:)/, " ");
      joined[joined.length - 1] = joinLines([above, line], above.text + rest);
    } else joined.push(line);
  }
  return joined;
}

function endsTable(text = ""): boolean {
  return text === "" || HEADER.test(text) || readCommand([text], 0) !== undefined;
}

/** Tries the three ways in which a table gets wrapped. The longest line is taken for the width of the screen. */
function unwrapTable(table: readonly Line[], hasHeader: boolean): readonly Line[] {
  const width = table.reduce((most, { text }) => Math.max(most, text.length), 0);
  if (width < SCREEN_WIDTH_MIN) return table;
  return (
    joinTagsBelow(table) ??
    (hasHeader ? joinAtWords(table) : undefined) ??
    joinAtWidth(table, hasHeader, width)
  );
}

/** A row's first line, and the lines below it that may be its rest. */
type RowLines = readonly [Line, ...Line[]];

function groupRows(lines: readonly Line[]): RowLines[] {
  const rows: [Line, ...Line[]][] = [];
  for (const line of lines) {
    const row = rows.at(-1);
    if (row === undefined || startsRow(line)) rows.push([line]);
    else row.push(line);
  }
  return rows;
}

/** An address, or the ID of a Raft peer. */
const ADDRESS_OR_ID = new RegExp(String.raw`\s${IPV4}|:\d{1,5}\s|\s[0-9a-f]{8}-[0-9a-f]{4}-`, "i");
/**
 * The rest of a row that was wrapped in its Type column, such as `ent  1.16.0  2`. It only looks like a new row with a
 * name and the beginning of an IP address.
 */
const BUILD_COLUMN = /^[a-z]{1,7} +\d\.\d+\.\d+(?:[+-]\w+)? +\d(?: |$)/;

function startsRow({ text }: Line): boolean {
  return ADDRESS_OR_ID.test(text.slice(0, 300)) || (mayBeRow(text, "nothing") && !BUILD_COLUMN.test(text));
}

function joinCells(parts: readonly Line[]): Line {
  return joinLines(parts, parts.map(({ text }) => text).join("  "));
}

/**
 * Joins rows whose tags a mail program moved to the next line, as it does because `dc=fra,role=node,…` is one long
 * word. Undefined if the table wasn't wrapped like that.
 */
function joinTagsBelow(table: readonly Line[]): readonly Line[] | undefined {
  const rows = groupRows(table);
  const hasTagsBelow = ([row, tags]: RowLines): boolean =>
    /:\d{1,5} +[a-z]+$/.test(row.text) && /^[\w-]+=[^\s,]*,\S+$/.test(tags?.text ?? "");
  // Give up if the row has more than two lines: only a terminal splits the tags themselves, and `joinAtWidth` handles that.
  if (rows.find(hasTagsBelow)?.length !== 2) return undefined;
  return rows.flatMap((row) => (row.length === 2 && hasTagsBelow(row) ? joinCells(row) : row));
}

function wordsOf(line: Line): string[] {
  return line.text.trim().split(/\s+/);
}

/**
 * Joins a table whose header shows that it was wrapped between words; undefined for any other. No cell is split in such
 * a table, but the cells on the second lines no longer line up with their columns.
 */
function joinAtWords([header, headerRest, ...body]: readonly Line[]): readonly Line[] | undefined {
  if (header === undefined || headerRest === undefined || !/^\S/.test(headerRest.text)) return undefined;
  const first = wordsOf(header);
  const second = wordsOf(headerRest);
  const words = [...first, ...second];
  const splitsWord = HEADER_WORDS.has(`${first.at(-1) ?? ""}${second[0] ?? ""}`);
  if (!words.every((word) => HEADER_WORDS.has(word)) || splitsWord || second.includes("Tags"))
    return undefined;
  const rows = groupRows(body);
  // Give up if a row has three or more lines, which means that a terminal wrapped the table. The last row is exempt,
  // since any text may follow it.
  if (rows.slice(0, -1).some(({ length }) => length > 2)) return undefined;
  return [[header, headerRest] as const, ...rows].flatMap((row) => {
    const joined = joinCells(row.slice(0, 2));
    const fits = !isLeftOut(row[1]?.text ?? "") && wordsOf(joined).length <= words.length;
    return fits ? [joined, ...row.slice(2)] : row;
  });
}

/** Joins a table that a terminal wrapped at its last column. */
function joinAtWidth(table: readonly Line[], hasHeader: boolean, longest: number): readonly Line[] {
  // If the header's second line begins with one space, the break fell inside the two spaces between columns. The other
  // space was trimmed from the end of each line, so the screen is one column wider than the longest line.
  const lostSpace =
    table[0]?.text.length === longest && /^ (?!Version|Index|By)[A-Z]/.test(table[1]?.text ?? "");
  const width = hasHeader && lostSpace ? longest + 1 : longest;
  const join = (parts: readonly Line[]): Line =>
    joinLines(
      parts,
      parts
        .map(({ text }) => text.padEnd(width))
        .join("")
        .trimEnd(),
    );

  const isHeader = (count: number): boolean =>
    wordsOf(join(table.slice(0, count))).every((word) => HEADER_WORDS.has(word));
  let headerLines = hasHeader ? 1 : 0;
  while (hasHeader && headerLines < Math.min(table.length, HEADER_LINES_MAX) && isHeader(headerLines + 1))
    headerLines += 1;
  const header = hasHeader ? [join(table.slice(0, headerLines))] : [];
  const headerText = header[0]?.text ?? "";

  const hasTags = !hasHeader || headerText.endsWith("Tags");
  const rows = groupRows(table.slice(headerLines));
  // A header without a Tags column is as wide as its rows, so the rows were wrapped if the header was. Tags vary in
  // length, so for those, look at the rows themselves.
  const isWrapped = hasTags ? areWrapped(rows, width) : headerLines > 1;
  if (!isWrapped) return [...header, ...rows.flat()];

  const columns = new Set(cellsOf(headerText).map(({ start }) => start));
  const isOneRow = (row: RowLines): boolean =>
    hasTags
      ? row.slice(1).every(({ text }, at) => continuesTags(row[at]?.text ?? "", text, width))
      : cellsOf(join(row).text).every(({ start }) => columns.has(start));
  return [...header, ...rows.flatMap((row) => (isOneRow(row) ? join(row) : row))];
}

/** How many lines the widest header takes on the narrowest screen. */
const HEADER_LINES_MAX = 8;

/** Whether `text` continues the tags at the end of the line `above`. The break may be in the middle of a value. */
function continuesTags(above: string, text: string, width: number): boolean {
  const continuesNumber = above.length === width && /=\d+$/.test(above) && /^\d+$/.test(text);
  return !hasColumns(text) && (/[=,]/.test(text) || /[=,]$/.test(above) || continuesNumber);
}

/** Whether the rows were wrapped: more than one fills the whole width, and each of those continues on the next line. */
function areWrapped(rows: readonly RowLines[], width: number): boolean {
  const full = rows.filter(([{ text }]) => text.length === width);
  return full.length > 1 && full.every(({ length }) => length > 1);
}
