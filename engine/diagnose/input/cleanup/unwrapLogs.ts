/**
 * A stage of `../paste.ts` that joins log lines which a terminal, an editor or a mail program wrapped, and marks those
 * that a screen cut off. Without it, a line that was broken inside `EventMemberJoin: web-7 10.1.0.17` could lose the
 * member, or give it the wrong address.
 *
 * The screen's width is inferred from the longest lines. Mail programs and editors wrap between words (`joinAtWords`),
 * and terminals at their last column, even inside a word (`joinAtWidth`). The "rest" of a line is the piece that was
 * wrapped onto the next one.
 */
import { joinLines, type Line } from "../text/line.ts";
import { hasOpenQuote, isDated, SCREEN_WIDTH_MIN, startsMessage } from "../text/tokens.ts";

export function unwrapLogs(given: readonly Line[]): readonly Line[] {
  const lines = joinMarked(given);
  return joinAtWords(lines) ?? joinAtWidth(lines);
}

/** Joins groups of lines. `countAt` gives the size of the group that begins at a line; 1 leaves the line alone. */
function joinEach(
  lines: readonly Line[],
  countAt: (line: Line, at: number) => number,
  textOf: (parts: readonly Line[]) => string,
): readonly Line[] {
  const joined: Line[] = [];
  for (let at = 0, line = lines[0]; line !== undefined; line = lines[at]) {
    const count = countAt(line, at);
    const parts = count > 1 ? lines.slice(at, at + count) : undefined;
    joined.push(parts === undefined ? line : joinLines(parts, textOf(parts)));
    at += count;
  }
  return joined;
}

/** The maximum number of lines of one JSON log message that `jq` has pretty-printed. */
const JSON_LINES_MAX = 60;

function opensObject(line: Line | undefined): boolean {
  return line !== undefined && line.width < 6 && line.text.trimStart() === "{";
}

/** Joins messages that show where they continue: JSON from `jq`, and lines that end with `\`. */
function joinMarked(lines: readonly Line[]): readonly Line[] {
  const jsonCount = ({ text: opening }: Line, at: number): number => {
    const texts = lines.slice(at, at + JSON_LINES_MAX).map(({ text }) => text);
    const count = texts.findIndex((text) => text.replace(/,$/, "") === opening.replace("{", "}")) + 1;
    const has = (field: RegExp): boolean => texts.slice(0, count).some((text) => field.test(text));
    // An indented object is nested, and need not be a log message even if it has a `msg`. It must have a level too.
    return has(/^\s+"(?:@message|msg)":/) && (opening === "{" || has(/^\s+"@?level":/)) ? count : 1;
  };

  const backslashCount = ({ width }: Line, at: number): number => {
    const goesOn = (line?: Line): boolean => line?.width === width && line.text.endsWith("\\");
    let next = at + 1;
    while (goesOn(lines[next - 1]) && !startsMessage(lines[next]?.text ?? "")) next += 1;
    return next - at;
  };

  return joinEach(
    lines,
    (line, at) => {
      if (opensObject(line)) return jsonCount(line, at);
      return line.text.endsWith("\\") && startsMessage(line.text) ? backslashCount(line, at) : 1;
    },
    (parts) =>
      opensObject(parts[0])
        ? parts
            .map(({ text }) => text.trim())
            .join("")
            .replace(/,$/, "")
        : parts.map(({ text }) => text.replace(/\\$/, "")).join(""),
  );
}

/** What an editor or a pager shows before the rest of a line. `+ pod › container` is stern's own line. */
const WRAP_MARK = /^[+↪⤷↳](?! \S+ › )/;
/** No mail or editor wraps at a larger width. */
const WORD_WRAP_WIDTH_MAX = 160;
/**
 * A terminal wraps every line at its last column, while a mail program mostly breaks it earlier, between words. Lines
 * count as wrapped between words only if this many breaks, and this share of all breaks, come early. One alone may just
 * be a short log line with a person's comment below it.
 */
const EARLY_BREAKS_MIN = 3;
const EARLY_SHARE_MIN = 0.25;

/** The first fields of a logfmt line, or an item in a failed join's list of errors: `* Failed to join 10.1.0.3: …`. */
const UNDATED_BEGINNING = /^(?:level=\w+ ts=|(?:ts|time)="?\d{4}-|\s*\* [Ff]ailed to )/;

/** Whether the text is the beginning of a log line, and so can't be the rest of the line above. */
function beginsLine(text: string): boolean {
  return isDated(text) || UNDATED_BEGINNING.test(text);
}

/**
 * Joins lines that were wrapped between words. A line continues the one above if its first word wouldn't have fit
 * there. Undefined if too few lines were wrapped like that.
 */
function joinAtWords(lines: readonly Line[]): readonly Line[] | undefined {
  let width = SCREEN_WIDTH_MIN;
  // Ignore lines with a single word: it can't be wrapped, so it may exceed the width.
  for (const line of lines) if (line.width > width && /\S\s+\S/.test(line.text)) width = line.width;
  if (width > WORD_WRAP_WIDTH_MAX) return undefined;

  const wordsOf = ({ text }: Line): string => text.replace(WRAP_MARK, "").replace(/^(?: {1,8}|\t)/, "");
  const isRest = (line: Line | undefined, widthAbove: number): boolean => {
    const word = line === undefined || beginsLine(line.text) ? undefined : /^\S+/.exec(wordsOf(line))?.[0];
    return word !== undefined && widthAbove + 1 + word.length > width;
  };

  let breaks = 0;
  let earlyBreaks = 0;
  // Whether some joined lines are surely one message (`isOneMessage`). Fewer early breaks are then enough.
  let isProved = false;
  const joined = joinEach(
    lines,
    (line, at) => {
      let next = at + 1;
      let widthAbove = line.width;
      while (isRest(lines[next], widthAbove) && beginsLine(line.text) && !haveOnePrefix(line, lines[next])) {
        breaks += 1;
        if (widthAbove < width - 1) earlyBreaks += 1;
        widthAbove = lines[next]?.width ?? 0;
        next += 1;
      }
      isProved ||= next > at + 1 && isOneMessage(lines.slice(at, next));
      return next - at;
    },
    (parts) => parts.map((part, at) => (at === 0 ? part.text : wordsOf(part))).join(" "),
  );

  // Without enough early breaks, a terminal may have wrapped inside of words, and joining with a space would be wrong.
  const isEnough =
    earlyBreaks >= (isProved ? 1 : EARLY_BREAKS_MIN) && earlyBreaks >= EARLY_SHARE_MIN * breaks;
  return isEnough || (isProved && breaks === 1) ? joined : undefined;
}

/**
 * Whether the lines are surely one message: a later one closes a quote or begins with `key=`, or they belong to a
 * failed join's list of errors.
 */
function isOneMessage(parts: readonly Line[]): boolean {
  const texts = parts.map(({ text }) => text);
  const closesQuote = texts.some(hasOpenQuote) && !hasOpenQuote(texts.join(""));
  const rest = texts.slice(1).join(" ");
  return closesQuote || /^\w+=|\boccurred:$/.test(rest) || (rest !== "" && /^\s*\* /.test(texts[0] ?? ""));
}

/** Whether both lines have the same Compose prefix, such as `consul-1 | `. A wrapped rest wouldn't repeat the prefix. */
function haveOnePrefix({ text }: Line, below: Line | undefined): boolean {
  const prefix = /^\S+ +\| /.exec(text)?.[0];
  return prefix !== undefined && below?.text.startsWith(prefix) === true;
}

/** Whether the line may be the rest of the one above: it isn't blank, indented, a new message, a prompt or a bullet. */
function mayBeRest(line: Line | undefined): boolean {
  if (line === undefined || startsMessage(line.text)) return false;
  return !/^(?: ?[#$*]|==>| ?\t| {2}|$)/.test(line.text.replace(WRAP_MARK, ""));
}

/**
 * Joins lines that a terminal wrapped at its last column. That is assumed if at least two, and at least half, of the
 * longest lines continue below. Otherwise the longest lines may have been cut off, which `markTruncated` checks.
 */
function joinAtWidth(lines: readonly Line[]): readonly Line[] {
  let width = SCREEN_WIDTH_MIN;
  for (const line of lines) if (line.width > width) width = line.width - (line.text.startsWith("+") ? 1 : 0);
  const full = lines.filter((line) => line.width === width);
  const wrapped = lines.filter((line, at) => line.width === width && mayBeRest(lines[at + 1]));
  if (wrapped.length < 2 || wrapped.length < full.length / 2) return markTruncated(lines, full);

  // A line that was wrapped at a space has lost that space. So one character less still fills the screen, and `textOf`
  // puts the space back.
  const isFull = (line?: Line): boolean => line !== undefined && line.width >= width - 1;
  const textOf = (part: Line, at: number): string =>
    (at === 0 ? part.text : part.text.replace(WRAP_MARK, "")) + (part.width < width ? " " : "");
  return joinEach(
    lines,
    (line, at) => {
      let next = at + 1;
      while (isFull(lines[next - 1]) && mayBeRest(lines[next]) && startsMessage(line.text)) next += 1;
      return next - at;
    },
    (parts) => parts.map(textOf).join("").trimEnd(),
  );
}

/**
 * Messages of one kind often have the same length. But if this many different kinds all have the greatest length in the
 * text, a screen has cut them off there.
 */
const TRUNCATED_KINDS_MIN = 3;
/** The longest lines must also be this share of all lines: among thousands, a few have the greatest length by chance. */
const TRUNCATED_SHARE_MIN = 0.01;

/** The kinds are looked for in this many of the longest lines. */
const TRUNCATED_SAMPLE = 30;

/** Sets `isTruncated` on the longest log lines, if the limits above show that a screen cut them off. */
function markTruncated(lines: readonly Line[], longest: readonly Line[]): readonly Line[] {
  if (longest.length < TRUNCATED_SHARE_MIN * lines.length) return lines;
  const sample = longest.slice(0, TRUNCATED_SAMPLE).filter(({ text }) => isDated(text));
  const kinds = new Set(sample.map(({ text }) => text.replace(/\b[a-z_]*\d\w*/gi, "0")));
  if (kinds.size < TRUNCATED_KINDS_MIN) return lines;
  const width = longest[0]?.width;
  return lines.map((line) =>
    line.width === width && isDated(line.text) ? { ...line, isTruncated: true } : line,
  );
}
