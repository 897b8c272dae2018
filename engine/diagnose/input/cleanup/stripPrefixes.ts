/**
 * Two stages in parsing pasted text (`../paste.ts`). They remove what was added to a command's output on its way to us: a
 * mail's `>`, line numbers, CSV separators, table frames and comment signs. For example, the Markdown row `| web-7 |
 * 10.1.0.7:8301 | alive |` becomes a row whose cells are separated by spaces only.
 */
import { mapRuns, type Line } from "../text/line.ts";
import {
  hasPrefixLike,
  HEAD_CHARS,
  IPV4,
  isTableLine,
  startsMessage,
  TABLE_HEADER,
  TABLE_ROW,
} from "../text/tokens.ts";

/**
 * A `>` is stripped if this many consecutive lines have it. Fewer may be shell prompts, and keep it unless one of them
 * is a table row or a log message.
 */
const QUOTE_LINES_MIN = 3;

/** Strips the `>` of a mail or a chat. */
export function stripQuotes(lines: readonly Line[]): readonly Line[] {
  return mapRuns(
    lines,
    ({ text }) => text.startsWith(">"),
    (run) => {
      const stripped = run.map((line) => ({ ...line, text: line.text.replace(/^(?:> ?)+/, "") }));
      const isOutput = stripped.some(({ text }) => startsMessage(text) || isTableLine(text));
      return run.length >= QUOTE_LINES_MIN || isOutput ? stripped : run;
    },
  );
}

/** Strips line numbers, separators, frames and prefixes from tables. `../logs/envelope.ts` handles log lines. */
export function stripTableMarks(lines: readonly Line[]): readonly Line[] {
  return stripCommonPrefix(stripSeparators(stripLineNumbers(lines)).map(stripFrame));
}

/** The number of a line, as editors, pages, `cat -n` and `grep -n` write it. */
const NUMBER = /^\s{0,40}(\d{1,6})(?::|[.)|│](?=\s|$)|(?=\s|$))/;
/** Numbers on lines of their own count as line numbers only if there are this many in sequence. */
const LONE_NUMBERS_MIN = 3;
const ADDRESS = new RegExp(String.raw`^(?:\S*:\d{1,5}|${IPV4})\s`);

/**
 * Strips ascending line numbers. They may begin each line of a table, or be on lines of their own, as when code is
 * copied from a web page: either all together, or alternating with the text.
 */
function stripLineNumbers(lines: readonly Line[]): readonly Line[] {
  const numbers = lines.map(({ text }) => Number(NUMBER.exec(text)?.[1]));
  const stripped = new Map<number, string>();
  for (let at = 0; at < lines.length; at += 1) {
    const first = numbers[at] ?? NaN;
    if (Number.isNaN(first)) continue;

    // Count up from this number: on every line, or on every second one if numbers and text alternate. `rests` is what
    // remains of each of those lines without its number.
    const step = numbers[at + 1] === first + 1 ? 1 : 2;
    const rests: string[] = [];
    for (let next = at; numbers[next] === first + rests.length; next += step)
      rests.push(lines[next]?.text.replace(NUMBER, "") ?? "");

    const indent = rests.reduce(
      (least, rest) => (rest === "" ? least : Math.min(least, rest.search(/\S/))),
      Infinity,
    );
    const areAlone = indent === Infinity;
    const areLineNumbers = areAlone ? rests.length >= LONE_NUMBERS_MIN : step === 1 && rests.some(isWholeRow);
    if (areLineNumbers)
      for (const [count, rest] of rests.entries()) stripped.set(at + count * step, rest.slice(indent));
    if (step === 1 || stripped.has(at)) at += (rests.length - 1) * step;
  }

  return lines.map((line, at) => withText(line, stripped.get(at)));
}

/**
 * Whether a line is still a header or a complete row once its leading number is removed. If it then begins with an
 * address, the number was the member's name: members may be called `1`, `2` and `3`.
 */
function isWholeRow(rest: string): boolean {
  const row = rest.slice(0, HEAD_CHARS).trimStart();
  return TABLE_HEADER.test(row) || (TABLE_ROW.test(row) && !ADDRESS.test(row));
}

/** A header with a column for names and one for addresses, such as `Node;Address;Status`. Captures the separator. */
const SEPARATED_HEADER =
  /^(?=.*\b(?:node|name)\b)(?=.*\baddress\b)"?[\w ]{1,20}"? ?([,;&|])(?: ?"?\w+(?: \w+)?"? ?(?:\1|$)){2}/i;

/** Converts a table that was saved as CSV to tab-separated columns. A quoted cell, such as the tags, keeps its commas. */
function stripSeparators(lines: readonly Line[]): readonly Line[] {
  let separator: string | undefined;
  return lines.map((line) => {
    if (line.text !== "" && (separator === undefined || !line.text.includes(separator)))
      separator = SEPARATED_HEADER.exec(line.text.slice(0, HEAD_CHARS))?.[1];
    if (separator === undefined) return line;
    const cell = new RegExp(`(?:"([^"]*)"|([^${separator}]*))(?:${separator}|$)`, "g");
    return withText(line, line.text.replace(cell, "$1$2\t").trimEnd());
  });
}

/** Cells that a spreadsheet or a word processor has capitalized: `:8301  Alive  Server`. */
const CAPITALIZED = /:\d{1,5}\s+(?:Alive|Leaving|Left|Failed)\s+(?:[Ss]erver|[Cc]lient)\b/;
/** What Ansible writes before a task's JSON result: `ok: [srv-1] => `. */
const TASK_RESULT = /^[a-z]+: \[[^\]]{1,200}\](?:: \w+!)? => (?=[[{])/;
const BARS = /[|│┃║]/g;
/** Markup that HTML or a wiki has at the end of each row, such as `<br>`, `</td>` or `\n`. */
const ENDING = /(?:\s{0,40}(?:<br ?\/?>|<\/\w+>|\||\\n|\\|¶)){1,20}$/i;

/** Strips the bars between a row's cells, or else the markup at its end. Also undoes `TASK_RESULT` and `CAPITALIZED`. */
function stripFrame(line: Line): Line {
  const text = line.text.replace(TASK_RESULT, "").replace(CAPITALIZED, (cells) => cells.toLowerCase());
  const head = text.slice(0, HEAD_CHARS);
  if (!isTableLine(head.replace(BARS, " "))) return withText(line, text);
  const isFramed = (head.match(BARS)?.length ?? 0) > 2 || /^\s*[|│┃║].*[|│┃║]$/.test(head);
  if (isFramed) return withText(line, text.replace(BARS, "  ").trimEnd());
  return withText(line, ENDING.test(head) ? text.replace(ENDING, "") : text);
}

/** What may precede each row: a comment sign (`# `, `// `), a bullet, or a timestamp that a session recorder added. */
const ROW_PREFIX = new RegExp(
  String.raw`^\s*(?:\/\/+|#+|\*|--|;+|\+|-|>+|REM|[|│┃]|` +
    String.raw`(?:\[?\d{4}-\d\d-\d\d[T ]|(?:[A-Z][a-z]{2} [ \d]\d )?\[?)\d\d:\d\d:\d\d\S*)\s+(?=\S)`,
);

/**
 * The prefix of a table line; "" if it has none. Before a header any text counts, and before a row only a `ROW_PREFIX`.
 * The opening quote of a JSON string isn't a prefix.
 */
function prefixOf(text: string): string {
  const head = text.slice(0, HEAD_CHARS);
  const header = head.search(TABLE_HEADER);
  if (header < 0 && !TABLE_ROW.test(head)) return "";
  const prefix = header >= 0 ? head.slice(0, header) : ROW_PREFIX.exec(head)?.[0];
  return prefix === undefined || prefix.trim() === "" || prefix.endsWith('"') ? "" : prefix;
}

/** Strips the prefix of a header or a row from all the lines around it that have it too. */
function stripCommonPrefix(lines: readonly Line[]): readonly Line[] {
  const result: Line[] = [];
  for (let at = 0; at < lines.length; at = result.length) {
    const prefix = prefixOf(lines[at]?.text ?? "");
    const hasPrefix = (line?: Line): boolean => prefix !== "" && hasPrefixLike(line?.text ?? "", prefix);
    let first = at;
    let next = at + 1;
    while (hasPrefix(result[first - 1])) first -= 1;
    while (hasPrefix(lines[next])) next += 1;
    // Strip the prefix only if several lines have it. In a single row, it may be the start of the member's name.
    const length = next - first > 1 ? prefix.length : 0;
    for (const line of [...result.splice(first), ...lines.slice(at, next)])
      result.push(length === 0 ? line : { ...line, text: line.text.slice(length), prefix });
  }
  return result;
}

function withText(line: Line, text = line.text): Line {
  return text === line.text ? line : { ...line, text };
}
