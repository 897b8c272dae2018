/** The first stage: splits a text into lines, and undoes what terminals, mail and chats did to it. */
import { joinLines, newLine, type Line } from "../text/line.ts";

/** Most lines that are read at once. A log is read in parts, so this limits only other texts. */
export const LINES_MAX = 300_000;
/** Enough for `/v1/agent/members`, which lists 100,000 members with their tags in one line. */
const LINE_CHARS_MAX = 64_000_000;

/** Undefined if the text has too many lines, or too long a line. A newline at its end starts no line. */
export function decode(whole: string, firstNumber: number): readonly Line[] | undefined {
  const text = plainCharacters(removeColors(whole));
  const hasOnlyReturns = /^[^\n]*\r[^\r\n]/.test(text) && !text.trimEnd().includes("\n");
  const lineEnd = hasOnlyReturns ? "\r" : "\n";
  const lines: Line[] = [];
  for (let at = 0; at < text.length;) {
    const newline = text.indexOf(lineEnd, at);
    const end = newline < 0 ? text.length : newline;
    if (lines.length === LINES_MAX || end - at > LINE_CHARS_MAX) return undefined;
    lines.push(newLine(text.slice(at, end).trimEnd(), firstNumber + lines.length));
    at = end + 1;
  }
  return decodeQuotedPrintable(lines);
}

const CONTROL_SEQUENCE = /\u001b\[[\d;?]*[A-Za-z]/g;
/** A color whose escape character a pager, syslog or JSON wrote out. */
const WRITTEN_OUT = /(?:\^\[|#033|\\u001b|\\x1b|\\033)\[[\d;]*m/g;
/** A color that lost its escape character. `[5m]` is a duration, and `[main]` a word. */
const UNESCAPED = /\[\d{1,3}(?:;\d{1,3})*m(?!\])/g;
/** Only colored text has the code that ends a color. */
const UNESCAPED_RESET = /\[(?:0{1,2}|39|0;\d\d?)m(?!\])/;

/** A time of day, or a level. */
const LIKE_LOG = /\d\d:\d\d:\d\d|\[[A-Z]{3,5}\]/;

export function removeColors(text: string): string {
  if (!text.includes("\u001b") && !hasColorCode(text)) return text;
  const shown = text.replace(CONTROL_SEQUENCE, "");
  const hasReset = UNESCAPED_RESET.test(shown.replace(WRITTEN_OUT, ""));
  return shown.replace(/[^\n]+/g, (line) => {
    // In a member's JSON these characters are part of its name, which commands must repeat exactly.
    if (/"name"\s*:/i.test(line) && !LIKE_LOG.test(line)) return line;
    const plain = line.replace(WRITTEN_OUT, "");
    return hasReset ? plain.replace(UNESCAPED, "") : plain;
  });
}

/** In a long log, `indexOf` finds the brackets several times as fast as a pattern. */
function hasColorCode(text: string): boolean {
  const code = /[\d;]*m/y;
  for (let at = text.indexOf("["); at >= 0; at = text.indexOf("[", at + 1)) {
    code.lastIndex = at + 1;
    if (code.test(text)) return true;
  }
  return false;
}

/** Chats, wikis and word processors put in curly quotes, invisible marks and no-break spaces. */
function plainCharacters(text: string): string {
  const plain = text.replace(/[\u201c-\u201f]/g, '"').replace(/[\ufeff\u200b]/g, "");
  return plain.includes("\u00a0") ? plain.replace(/[^\n]+/g, plainSpaces) : plain;
}

/** A single no-break space is part of a member's name, unless the line has no other spaces or is of a log. */
function plainSpaces(line: string): string {
  const keepsSingle = line.trim().includes(" ") && !LIKE_LOG.test(line);
  return line.replace(keepsSingle ? /^\u00a0|\u00a0(?=[ \u00a0])|(?<=[ \u00a0])\u00a0/g : /\u00a0/g, " ");
}

/** The longest line in the source of a mail. Source: RFC 2045 §6.7. */
const MAIL_WIDTH = 76;

/** Whether a line ends with the continuation mark `=`. It may be two characters short, since `=3D` isn't split. */
function hasSoftBreak({ text }: Line): boolean {
  return text.length >= MAIL_WIDTH - 2 && text.endsWith("=");
}

function decodeQuotedPrintable(lines: readonly Line[]): readonly Line[] {
  if (lines.some(({ width }) => width > MAIL_WIDTH) || lines.filter(hasSoftBreak).length < 2) return lines;
  const decoded: Line[] = [];
  let parts: Line[] = [];
  for (const line of lines) {
    parts.push(line);
    if (hasSoftBreak(line) && line !== lines.at(-1)) continue;
    const text = parts
      .map((part) => (hasSoftBreak(part) ? part.text.slice(0, -1) : part.text))
      .join("")
      .replace(/=([0-7][\dA-F])/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
    decoded.push(joinLines(parts, text));
    parts = [];
  }
  return decoded;
}
