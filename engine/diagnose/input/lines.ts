/** Splits pasted text into clean lines, without colours and carriage returns, and limits their length and number. */
import { hideSecretsOf } from "../../base/hideSecrets.ts";
import type { Block } from "./block.ts";
import { readsAsLog } from "./envelope.ts";
import { TABLE_HEADER, TABLE_ROW } from "./marks.ts";

/** More than a day of a busy agent's debug log. */
export const LINES_MAX = 300_000;
/** Enough for `/v1/agent/members`, which lists 100,000 members with their tags in one line. Longer lines are cut. */
const LINE_CHARS_MAX = 64_000_000;

export interface Lines {
  readonly lines: string[];
  /** Lines beyond `LINES_MAX` are not looked at. */
  readonly isCutOff: boolean;
}

/** Splits and cleans; never throws. A newline at the end starts no line of its own. */
export function splitLines(text: string): Lines {
  const lines: string[] = [];
  const lineEnd = /^[^\n]*\r[^\r\n]/.test(text) && !text.trimEnd().includes("\n") ? "\r" : "\n";
  let at = 0;
  while (at < text.length && lines.length < LINES_MAX) {
    const newline = text.indexOf(lineEnd, at);
    const end = newline < 0 ? text.length : newline;
    lines.push(clean(text.slice(at, Math.min(end, at + LINE_CHARS_MAX))));
    at = end + 1;
  }
  decodeMail(lines);
  return { lines, isCutOff: at < text.length };
}

/** The source of a mail: a line that goes on ends with `=`. Source: RFC 2045 §6.7. */
function decodeMail(lines: string[]): void {
  const goesOn = (line = ""): boolean => line.length >= 74 && line.length <= 76 && line.endsWith("=");
  if (lines.some(({ length }) => length > 76) || lines.filter((line) => goesOn(line)).length < 2) return;
  for (let at = 0; at < lines.length; at += 1) {
    const first = at;
    let whole = "";
    for (; goesOn(lines[at]); at += 1) {
      whole += (lines[at] ?? "").slice(0, -1);
      lines[at] = "";
    }
    whole += lines[at] ?? "";
    if (at < lines.length) lines[at] = "";
    lines[first] = whole.replace(/=([0-7][\dA-F])/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 16)),
    );
  }
}

/**
 * Removes the terminal's colours, the blanks with which it fills its lines, the carriage return of Windows, marks that
 * nobody sees, and the hard blanks and curly quotes of chats and wikis.
 */
function clean(line: string): string {
  const whole = line.trimEnd().replace(/[“”]/g, '"');
  const seen = /[\ufeff\u200b]/.test(whole) ? whole.replace(/[\ufeff\u200b]/g, "") : whole;
  const plain = seen.includes("\u00a0") ? withSoftBlanks(seen) : seen;
  return plain.includes("\u001b") ? plain.replace(/\u001b\[[0-9;?]*[A-Za-z]/g, "") : plain;
}

/** A single hard blank is part of a name, unless the line has no others or begins with a date, as logs do. */
function withSoftBlanks(line: string): string {
  if (!line.trim().includes(" ") || /^\s*\d{4}[-/]\d\d[-/]\d\d/.test(line))
    return line.replaceAll("\u00a0", " ");
  return line.replace(/^\u00a0|\u00a0(?=[ \u00a0])|(?<=[ \u00a0])\u00a0/g, " ");
}

const SHOWN_CHARS_MAX = 160;
/** As much of a line is searched for secrets before it is cut. */
const SEARCHED_CHARS_MAX = 2_000;

/** What may say that a line is a secret: the line above, and of an item of a list all down from the list's name. */
export function aboveLine(lines: readonly string[], at: number): string {
  let first = at - 1;
  while (first > 0 && first > at - ITEMS_MAX && isItem(lines[first] ?? "")) first -= 1;
  return lines.slice(Math.max(0, first), at).join("\n");
}

const ITEMS_MAX = 50;

export function isItem(line: string): boolean {
  return /^\s*-\s/.test(line);
}

/** A line for people, without its secrets. */
export function shownLine(text: string, above = ""): string {
  const line = text.slice(0, SEARCHED_CHARS_MAX);
  const hide = hideSecretsOf([`${above.slice(-SEARCHED_CHARS_MAX)}\n${line}`]);
  return hide(line).slice(0, SHOWN_CHARS_MAX).replaceAll("\t", "  ");
}

// Outputs whose lines were put together in another way than they were printed. Each is read as a text of its own.

/** What pdsh, Compose, Fabric and `parallel --tag` write before each line of a host. After a member's name, its address would follow. */
const HOST =
  /^\[?([a-z][\w.@-]*|\d{1,3}(?:\.\d{1,3}){3})(?:: | +\| |\](?: out:)? |\t(?=.* {2}))(?!\s*(?:\S*:\d{1,5}|[\d.]+)\s)/i;
const HOSTS_MAX = 1_000;
const CHARS_MAX = 1_000;

/** What one host printed. Its lines keep their numbers. */
export interface OwnText {
  readonly host: string;
  readonly text: string;
  readonly isPartial: boolean;
}

const HUNK = /^(?:\d+(?:,\d+)?[acd]\d+(?:,\d+)?$|@@ -\d)/;

/** A `diff` of two lists shows a part of each. Rows without a sign are in both. */
export function takeDiffApart(lines: string[]): OwnText[] {
  const first = lines.findIndex((line) => HUNK.test(line));
  if (first < 0) return [];
  const sides: [string[], string[]] = [[], []];
  for (let at = first; HUNK.test(lines[at] ?? "") || /^[-+<> ]/.test(lines[at] ?? ""); at += 1) {
    const line = lines[at] ?? "";
    if (!TABLE_ROW.test(line) && !TABLE_HEADER.test(line)) continue;
    if (!/^[+>]/.test(line)) sides[0][at] = line.slice(1);
    if (!/^[-<]/.test(line)) sides[1][at] = line.slice(1);
    lines[at] = "";
  }
  return sides.map((side) => ({ host: "", text: side.join("\n"), isPartial: true }));
}

/**
 * Takes the outputs of several hosts out of the lines: a tool that asks all at once prints them as they come.
 */
export function takeHostsApart(lines: string[]): OwnText[] {
  const hostOf = (line: string): string | undefined =>
    readsAsLog(line.replace(HOST, "")) ? undefined : HOST.exec(line)?.[1];
  const own = new Map<string, string[]>();
  for (const line of lines) {
    const head = line.slice(0, CHARS_MAX);
    const host =
      HOST.test(head) && (TABLE_ROW.test(head) || TABLE_HEADER.test(head)) ? hostOf(head) : undefined;
    if (host !== undefined && own.size < HOSTS_MAX) own.set(host, []);
  }
  if (own.size < 2) return [];
  for (const [at, line] of lines.entries()) {
    const text = own.get(hostOf(line) ?? "");
    if (text === undefined) continue;
    text[at] = line.replace(HOST, "");
    lines[at] = "";
  }
  return [...own].map(([host, text]) => ({ host, text: text.join("\n"), isPartial: false }));
}

/** The name with which a row begins, before its address and its state. */
const ROW_START = /(?<!\s)\s+(?=\S+\s+\S+(?::|\s+)\d{1,5}\s+(?:alive|leaving|left|failed)(?:\s|$))/g;
const ROW_START_AT_PORT = /(?<!\s)\s+(?=\S+\s+\S+:\d{1,5}\s+(?:alive|leaving|left|failed)(?:\s|$))/g;
const JOINED_CHARS_MAX = 1_000_000;

/** A table in one line, as a chat or a ticket's subject leaves it or with `\n` written out, or with each cell in a line. */
export function readJoinedRows(lines: string[], at: number): Block | undefined {
  let next = at + 1;
  if (lines[at] === "Node" && lines[next] === "Address") while (/^\S+$/.test(lines[next] ?? "")) next += 1;
  const line = lines.slice(at, next).join("  ");
  // Values in JSON and other notations have a reader of their own.
  if (line.length > JOINED_CHARS_MAX || !TABLE_ROW.test(line) || /["{]/.test(line)) return undefined;
  const start = /:\d{1,5}\s+(?:alive|leaving|left|failed)/.test(line) ? ROW_START_AT_PORT : ROW_START;
  const rows = line.includes("\\n") ? line.split(/(?:\\r)?\\n/) : line.trim().split(start);
  const count = rows.filter((row) => TABLE_ROW.test(row)).length;
  if (count < (TABLE_HEADER.test(rows[0] ?? "") && rows.length > 1 ? 1 : 2)) return undefined;
  return { kind: "outputs", next, texts: [rows.join("\n")], unreadAt: [] };
}
