/**
 * The first stage in parsing text that a user has pasted (`../paste.ts`): splits it into numbered lines, and undoes what
 * terminals, mail and chat programs did to its characters. It removes color codes (`^[[31m`), straightens curly quotes,
 * replaces no-break spaces, and decodes the quoted-printable source of a mail (`dc=3Dfra` becomes `dc=fra`).
 */
import { joinLines, newLine, type Line } from "../text/line.ts";

/** The maximum number of lines that are read at once. A log is read in parts, so this limits only other texts. */
export const LINES_MAX = 300_000;
/** Enough for `/v1/agent/members`, which lists 100,000 members with their tags in one line. */
const LINE_CHARS_MAX = 64_000_000;

/**
 * Returns the text's lines, numbered from `firstNumber`; undefined if there are too many, or one is too long. A final
 * newline doesn't add an empty line.
 */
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
/** A color code whose escape character a pager, syslog or JSON has spelled out: `^[[31m`, `#033[31m`. */
const WRITTEN_OUT = /(?:\^\[|#033|\\u001b|\\x1b|\\033)\[[\d;]*m/g;
/** A color code that has lost its escape character: `[31m`. It doesn't match the duration `[5m]`, or `[main]`. */
const UNESCAPED = /\[\d{1,3}(?:;\d{1,3})*m(?!\])/g;
/** The code that resets the color, such as `[0m`. `UNESCAPED` codes are removed only from a text that has one. */
const UNESCAPED_RESET = /\[(?:0{1,2}|39|0;\d\d?)m(?!\])/;

/** A time of day, or a level. */
const LIKE_LOG = /\d\d:\d\d:\d\d|\[[A-Z]{3,5}\]/;

export function removeColors(text: string): string {
  if (!text.includes("\u001b") && !hasColorCode(text)) return text;
  const shown = text.replace(CONTROL_SEQUENCE, "");
  const hasReset = UNESCAPED_RESET.test(shown.replace(WRITTEN_OUT, ""));
  return shown.replace(/[^\n]+/g, (line) => {
    // In a member's JSON, text that looks like a color code may be part of the name. Keep it, because the commands that
    // we suggest must spell the name exactly.
    if (/"name"\s*:/i.test(line) && !LIKE_LOG.test(line)) return line;
    const plain = line.replace(WRITTEN_OUT, "");
    return hasReset ? plain.replace(UNESCAPED, "") : plain;
  });
}

/** Whether the text has something like `[31m`. In a long log, `indexOf` is several times as fast as a regex search. */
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

/**
 * Replaces the no-break spaces of a line by plain ones. A lone one between two words is kept, since it may be part of a
 * member's name, unless the line is a log line or has no plain spaces at all.
 */
function plainSpaces(line: string): string {
  const keepsSingle = line.trim().includes(" ") && !LIKE_LOG.test(line);
  return line.replace(keepsSingle ? /^\u00a0|\u00a0(?=[ \u00a0])|(?<=[ \u00a0])\u00a0/g : /\u00a0/g, " ");
}

/** The longest line in the source of a mail. Source: RFC 2045 §6.7. */
const MAIL_WIDTH = 76;

/**
 * Whether the line ends with `=`, quoted-printable's mark that it continues below. Such a line may be up to two
 * characters shorter than `MAIL_WIDTH`, because an escape such as `=3D` is never split.
 */
function hasSoftBreak({ text }: Line): boolean {
  return text.length >= MAIL_WIDTH - 2 && text.endsWith("=");
}

/** Decodes the lines if they look like a mail's source: none is too wide, and at least two end in a soft break. */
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
