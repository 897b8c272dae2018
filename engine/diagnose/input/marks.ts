/**
 * Takes away what quotes, comments, pages and tables of Markdown put around the lines of a command's output. The lines keep
 * their numbers.
 */

import { readsAsLog } from "./envelope.ts";

/** The beginning of each table's header. */
export const TABLE_HEADER = /(?:Node\s+(?:Address\s+Status|ID\s+Address)|Name\s+Address\s+Port\s+Status)\s/;
/** A member's row, or a Nomad server's: an address or its port, then a state. */
export const TABLE_ROW = /\d\s+(?:alive|leaving|left|failed|none)(?:\s|$)/;
/** Signs of quotes, comments and lists, and the time at which a recorder saw the line. */
const MARK =
  /^\s*(?:(?:>\s?)+|\/\/+|#+|\*|--|;+|\+|-|REM|[|│┃]|\[?\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d\S*|(?:[A-Z][a-z]{2} [ \d]\d )?\[?\d\d:\d\d:\d\d\S*)\s+(?=\S)/;
/** The number of a line, as editors, pages, `cat -n` and `grep -n` write it. */
const NUMBER = /^\s*(\d{1,6})(?::|[.)|│](?=\s|$)|(?=\s|$))/;
const ADDRESS = /^(?:\S*:\d{1,5}|\d{1,3}(?:\.\d{1,3}){3})\s/;
/** What a page's source or a wiki has at the end of each line. */
const ENDING = /(?:\s{0,40}(?:<br ?\/?>|<\/\w+>|\||\\n|\\|¶)){1,20}$/i;
/** An agent's log line keeps its time. */
const LOGGED = /\[(?:TRACE|DEBUG|INFO|WARN|ERR|ERROR)\]/;
const CAPITAL = /:\d{1,5}\s+(?:Alive|Leaving|Left|Failed)\s+(?:Server|Client|server|client)\b/;
const BARS = /[|│┃║]/g;
const CHARS_MAX = 1_000;

export function takeMarksAway(lines: string[]): void {
  takeQuotesAway(lines);
  takeNumbersAway(lines);
  takeCommasAway(lines);
  for (let at = 0; at < lines.length; at += 1) {
    // A spreadsheet or a word processor begins a cell with a capital.
    if (CAPITAL.test(lines[at] ?? ""))
      lines[at] = (lines[at] ?? "").replace(CAPITAL, (all) => all.toLowerCase());
    const line = (lines[at] ?? "").slice(0, CHARS_MAX);
    const cells = line.replace(BARS, " ");
    if (!TABLE_ROW.test(cells) && !TABLE_HEADER.test(cells)) continue;
    if ((line.match(BARS)?.length ?? 0) > 2 || /^\s*[|│┃║].*[|│┃║]$/.test(line)) {
      lines[at] = (lines[at] ?? "").replace(BARS, "  ").trimEnd();
      continue;
    }
    if (ENDING.test(line)) lines[at] = (lines[at] ?? "").replace(ENDING, "");
    const header = TABLE_HEADER.exec(line);
    const mark = header === null ? (MARK.exec(line)?.[0] ?? "") : line.slice(0, header.index);
    // Texts in JSON keep their quotes.
    if (mark.trim() !== "" && !mark.endsWith('"')) takeMarkAway(lines, at, mark);
  }
}

const QUOTED = /^(?:> ?)+/;

/** What a mail quotes. Logs keep the signs, which show where their lines were broken; one line may be a prompt. */
function takeQuotesAway(lines: string[]): void {
  for (let at = 0; at < lines.length; at += 1) {
    const first = at;
    while (lines[at]?.startsWith(">") === true) at += 1;
    if (at - first < 3 || lines.slice(first, at).some((line) => readsAsLog(line))) continue;
    for (let index = first; index < at; index += 1) lines[index] = (lines[index] ?? "").replace(QUOTED, "");
  }
}

/** A table with a sign between its cells, as a spreadsheet saves it. The commas of tags stand between quotes. */
function takeCommasAway(lines: string[]): void {
  for (let at = 0; at < lines.length; at += 1) {
    const comma = /^"?(?:Node|Name)"? ?([,;&|]) ?"?(?:Address|ID)"? ?\1/.exec(lines[at] ?? "")?.[1];
    if (comma === undefined) continue;
    const cell = new RegExp(`(?:"([^"]*)"|([^${comma}]*))(?:${comma}|$)`, "g");
    for (; lines[at]?.includes(comma) === true; at += 1)
      lines[at] = (lines[at] ?? "").replace(cell, "$1$2  ").trimEnd();
  }
}

/** Takes away numbers that count the lines, before each line or on a line of their own. */
function takeNumbersAway(lines: string[]): void {
  for (let at = 0; at < lines.length; at += 1) {
    const first = NUMBER.exec((lines[at] ?? "").slice(0, CHARS_MAX));
    if (first === null) continue;
    const step = isNumber(lines, at + 1, Number(first[1]) + 1) ? 1 : 2;
    const numbered = [at];
    for (let next = at + step; isNumber(lines, next, Number(first[1]) + numbered.length); next += step)
      numbered.push(next);
    const rests = numbered.map((index) => (lines[index] ?? "").replace(NUMBER, ""));
    const isAlone = rests.every((rest) => rest.trim() === "");
    if (isAlone ? numbered.length < 3 : step === 2 || !rests.some(isNumberedRow)) continue;
    const blanks = Math.min(...rests.map((rest) => (rest.trim() === "" ? Infinity : rest.search(/\S/))));
    for (const [index, rest] of rests.entries()) lines[numbered[index] ?? at] = rest.slice(blanks);
    at = (numbered.at(-1) ?? at) - (step - 1);
  }
}

function isNumber(lines: readonly string[], at: number, number: number): boolean {
  return Number(NUMBER.exec((lines[at] ?? "").slice(0, CHARS_MAX))?.[1] ?? -1) === number;
}

/** Whether this is a header or a row without the number too: members may be called `1`, `2` and `3`. */
function isNumberedRow(rest: string): boolean {
  const row = rest.slice(0, CHARS_MAX).trimStart();
  return TABLE_HEADER.test(row) || (TABLE_ROW.test(row) && !ADDRESS.test(row));
}

/** Takes the mark from this line and from all around it that begin with the same, or with the same but for numbers. */
function takeMarkAway(lines: string[], at: number, mark: string): void {
  const shape = shapeOf(mark);
  const begins = (index: number): boolean => {
    const line = lines[index];
    return (
      line !== undefined &&
      line !== "" &&
      !LOGGED.test(line) &&
      shapeOf(line.slice(0, mark.length)).trimEnd() === shape.trimEnd()
    );
  };
  let first = at;
  let next = at + 1;
  while (begins(first - 1)) first -= 1;
  while (begins(next)) next += 1;
  // A single row may be of a member whose name begins like that.
  if (next - first < 2) return;
  for (let index = first; index < next; index += 1) lines[index] = (lines[index] ?? "").slice(mark.length);
}

function shapeOf(text: string): string {
  return text.replace(/\d/g, "0");
}
