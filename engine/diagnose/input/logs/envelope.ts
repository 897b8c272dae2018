/**
 * Removes the "envelope" of a log line: whatever a log shipper or viewer put around the line that the agent wrote. That
 * may be a prefix of syslog, journalctl, a container runtime or grep, Markdown or HTML markup, or a JSON or CSV export
 * (`logExports.ts`). Envelopes may be nested. To "open" one is to return the inner line, with the host and the time
 * that the envelope gives. For example,
 *
 *     Apr  2 10:00:01 srv-1 consul[7]: 2026/04/02 10:00:01 [INFO] serf: EventMemberJoin: web-7 10.1.0.7
 *
 * gives the host `srv-1` and the text from `2026/04/02` on, which `logLine.ts` then parses.
 */
import { memoizeByText } from "../../../base/collections.ts";
import { parseJson } from "../../../base/foreignJson.ts";
import { findHostColumn, openCsv, openJson, unquote, type Opened } from "./logExports.ts";
import { decodeEntities } from "../lists/ringPages.ts";
import {
  DATED,
  hasPrefixLike,
  ISO_TIME,
  isDated,
  LEVEL,
  PREFIX_CHARS,
  startsMessage,
} from "../text/tokens.ts";

/** The times of syslog and of all forms of `journalctl -o`. */
const TIME = [
  String.raw`[A-Z][a-z]{2} [ \d]\d(?: \d{4})? \d\d:\d\d:\d\d(?:\.\d+)?`,
  String.raw`(?:[A-Z][a-z]{2} )?\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d| [A-Z]{3,5}| [+-]\d\d)?`,
  String.raw`\d{9,11}\.\d{3,6}`,
  String.raw`\[ *\d+\.\d+(?: <[^>]*>)? *\]`,
].join("|");
/** A lookahead for the start of a log line. Prefixes that could be ordinary words are stripped only before one. */
const BEFORE_LOG = String.raw`(?=\s*(?:${LEVEL} |\{"|(?:ts|time|level|caller)=))`;
/** The known prefixes. Each pattern may capture the `host` and the `time`. */
const PREFIXES: readonly RegExp[] = [
  // Syslog: RFC 5424, a priority alone, and the usual form
  /^(?:<\d{1,3}>)?1 (?<time>\S+) (?<host>\S+) \S+ \S+ \S+ (?:-|(?:\[(?:[^\]"]|"(?:[^"\\]|\\.)*")*\])+)(?: |$)/,
  /^<\d{1,3}>/,
  new RegExp(String.raw`^(?<time>${TIME}) (?<host>[\w.:-]+) [\w.@/\\-]+(?:\[\d+\])?:(?:\s+|$)`),
  // Container runtimes, `kubectl logs --prefix`, Compose
  new RegExp(String.raw`^(?<time>${ISO_TIME}) std(?:out|err) [FP](?: |$)`),
  /^\[pod\/(?<host>[\w.-]+)\/[\w.:-]+\] ?/,
  /^(?<host>[\w.@-]+) *\| ?/,
  // Loki's labels, `journalctl -o export`, server-sent events
  /^\{(?=[^}]*=")(?:[^}]*?\b(?:pod|host|hostname|instance|nodename)="(?<host>[^"]*)")?[^}]*\} +/,
  /^\s*MESSAGE=/,
  /^data: (?=\{)/,
  // `--timestamps`, stern, kubetail, grep
  new RegExp(String.raw`^(?<time>${ISO_TIME}) +(?!\[)`),
  new RegExp(String.raw`^(?<host>[\w.-]+) [\w.-]+ ${BEFORE_LOG}`),
  new RegExp(String.raw`^\[(?<host>[a-z][\w.]*-[\w.-]+)(?: [\w.-]+)?\] ${BEFORE_LOG}`),
  new RegExp(String.raw`^(?<host>[\w.-]*[/.][\w./-]+):(?:\d+:)?${BEFORE_LOG}`),
];
/** The maximum number of prefixes per line, and of nested envelopes. */
const DEPTH_MAX = 6;

/** The date, level and logger of a line whose message is itself a whole log line, relayed from another agent. */
const DATED_WITHIN = new RegExp(String.raw`^\s*${DATED.source} *(?:[\w.@-]+: )?(?=${DATED.source})`);
/**
 * Text after a message that isn't part of it: a frame or a neighboring pane (`│ …`), a table's next cell, a person's
 * `<-- note`, a visible line ending (`^M`, `$`), or markup.
 */
const SUFFIX = /(?:(?<!\s)(?:\s*│.*|\s+\|(?: .*)?|\s+<-{1,4} .*)|\^M|(?<=\w)\$|\*\*|<br ?\/?>|<\/\w+>)$/;
/** Much quicker to test than `SUFFIX`. */
const MAY_HAVE_SUFFIX = /[│|]|<-|[M$*>]$/;
/** A message with none of these has no markup, no suffix, and no second message in it. */
const MAY_BE_WRAPPED = new RegExp(
  String.raw`&(?:quot|#\w+|lt|gt|amp);|\\_|${LEVEL}|#012|${MAY_HAVE_SUFFIX.source}`,
);

/** Whether the text after a line's date and level can be used as it is, without a call to `openEnvelope`. */
export function isPlainMessage(text: string): boolean {
  return !MAY_BE_WRAPPED.test(text);
}

/**
 * Returns the log lines inside this line; an export may have several. A line without an envelope is returned as it is.
 * `hostColumn` is the index of the host's column in a CSV export.
 */
export function openEnvelope(line: string, hostColumn = -1): readonly Opened[] {
  return open({ host: "", time: "", text: line }, hostColumn, 0);
}

function open(outer: Opened, hostColumn: number, depth: number): readonly Opened[] {
  if (outer.fields !== undefined || depth > DEPTH_MAX) return [outer];
  const texts = splitMessages(outer.text);
  if (texts.length === 1) return openOne({ ...outer, text: stripMarkup(texts[0] ?? "") }, hostColumn, depth);
  return texts.flatMap((text) => openOne({ ...outer, text: stripMarkup(text) }, hostColumn, depth));
}

/**
 * Opens a text with at most one message. If it has a date and a level outside of quotes, everything before them is the
 * envelope, whatever its format. Otherwise the known prefixes, JSON, CSV and quoted strings are tried.
 */
function openOne(outer: Opened, hostColumn: number, depth: number): readonly Opened[] {
  const { text } = outer;
  const datedAt = text.slice(0, PREFIX_CHARS).search(DATED);
  const before = text.slice(0, Math.max(0, datedAt));
  if (datedAt >= 0 && !hasOpenQuote(before)) {
    const host = outer.host || hostIn(before);
    const inner = text.slice(datedAt);
    const within = DATED_WITHIN.exec(inner)?.[0];
    if (within !== undefined)
      return open({ ...outer, host, text: inner.slice(within.length) }, -1, depth + 1);
    return [
      { host, time: outer.time, text: MAY_HAVE_SUFFIX.test(inner) ? inner.replace(SUFFIX, "") : inner },
    ];
  }

  const bare = stripPrefixes(outer);
  let inner = openJson(bare);
  if (inner.length === 0) inner = openCsv(bare, hostColumn);
  if (inner.length === 0 && datedAt >= 0) inner = openQuoted(bare);
  return inner.length === 0 ? [openPrinted(bare)] : inner.flatMap((one) => open(one, -1, depth + 1));
}

/** The `==> ` with which an agent begins its banner and its fatal errors, when it follows a time or a label. */
const PRINTED = /(?<=(?:[\]|:]|\d:\d\d:\d\d\S{0,20}) {1,9})==> /;

/**
 * Strips an unknown prefix before `==> `. Like a date and a level, that arrow shows where the agent's own text begins.
 */
function openPrinted(outer: Opened): Opened {
  const head = outer.text.slice(0, PREFIX_CHARS);
  const at = head.indexOf("==> ") > 0 ? head.search(PRINTED) : -1;
  if (at < 0) return outer;

  const before = head.slice(0, at);
  return { host: outer.host || hostIn(before), time: outer.time || before, text: outer.text.slice(at) };
}

const TWO_LEVELS = new RegExp(`${LEVEL}.*?${LEVEL}`, "s");
const BETWEEN_MESSAGES = new RegExp(
  String.raw`(?:(?<!\s|(?<!occurs):)\s|(?<=:)\n|\\n|['"], ['"])\s*(?=${DATED.source})`,
);

/** Splits a whole log that a chat, a ticket or a program's dump has put on one line. JSON is left to `openJson`. */
function splitMessages(line: string): readonly string[] {
  const [first = "", ...others] = TWO_LEVELS.test(line) ? line.split(BETWEEN_MESSAGES) : [];
  const isJson = (): boolean => /^\s*[[{]/.test(first) && parseJson(line).ok;
  const messages = isDated(first) ? [first, ...others] : others;
  if (messages.length < 2 || hasOpenQuote(first) || isJson()) return [line];
  return messages.map((text) =>
    text
      .replace(/(?:\\[nr]){0,4}(?:'\]?)?$/, (end) => (line.endsWith(text) || end.includes("\\") ? "" : end))
      .replaceAll("\\'", "'"),
  );
}

function hasOpenQuote(text: string): boolean {
  return (text.match(/(?<!\\)"/g)?.length ?? 0) % 2 === 1;
}

/** A log line between quotes: `msg="2026/11/23 01:36:48 [INFO] serf: …"`, or in truncated JSON. */
function openQuoted(outer: Opened): readonly Opened[] {
  // Don't unwrap Alertmanager's lines: their own fields say more than the memberlist line that they quote.
  if (/^[^"]*\bcomponent=cluster /.test(outer.text)) return [];
  for (const [, quoted = ""] of outer.text.matchAll(/"((?:[^"\\]|\\.)*)(?:"|$)/g)) {
    const text = startsMessage(quoted) ? unquote(`"${quoted}"`) : undefined;
    if (text !== undefined) return [{ ...outer, text }];
  }
  return [];
}

function stripPrefixes(outer: Opened): Opened {
  let { host, time, text } = outer;
  for (let count = 0; count < DEPTH_MAX; count += 1) {
    const head = text.slice(0, PREFIX_CHARS);
    const match = PREFIXES.find((prefix) => prefix.test(head))?.exec(head);
    if (match === undefined || match === null) break;
    host ||= match.groups?.["host"] ?? "";
    time ||= match.groups?.["time"] ?? "";
    text = text.slice(match[0].length);
  }
  return { host, time, text };
}

/** Strips the markup of Markdown, wikis and HTML, and restores line breaks and tabs from rsyslog's `#012` and `#011`. */
function stripMarkup(line: string): string {
  const text = line.includes("#012") ? line.replaceAll("#012", "\n").replaceAll("#011", "\t") : line;
  if (!/[\\&`]|^\{\{/.test(text) || /^\s*(?:\{ *"|\[ *[{"]|")/.test(text)) return text;
  return decodeEntities(
    text.replace(/^\{\{(.*)\}\}$|^(?:[-*] )?`(.*)`$/, "$1$2").replace(/\\([[\]_*])/g, "$1"),
  );
}

/** Prefix words that vary between one host's lines. If mistaken for hosts, each would start a separate log. */
const NOT_A_HOST = new RegExp(
  String.raw`^\[?(?:${[
    String.raw`std(?:out|err)|[FP]|\{.*`, // streams and labels
    "information|default|info|warn(?:ing)?|err(?:or)?|debug|trace|notice",
    String.raw`[\w-]*thread-\d+|main|@?[\da-f]{16,}`, // threads and request IDs
    "[AP]M|UTC|GMT|mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec",
    String.raw`[\d:./+TZ-]+m?s?`,
  ].join("|")})[\],:]*$`,
  "i",
);
const ANY_TIME = new RegExp(TIME, "g");

/**
 * The host in a prefix of any format: a label such as `pod="srv-1"`, or else the first word that may be a name; "" if
 * there is none. It is memoized because consecutive lines often have the same prefix.
 */
const hostIn = memoizeByText(1_000, (prefix) => {
  const label = /\b(?:pod|host|hostname|instance)="([^"]+)"/.exec(prefix)?.[1];
  const words = prefix.replace(ANY_TIME, " ").split(/[\s|]+/);
  const word = words.find((one) => /[a-z]/i.test(one) && !NOT_A_HOST.test(one)) ?? "";
  return label ?? word.replace(/^<\d+>|^\[(?:pod\/)?|(?:\/[\w.-]+)?\]$|(?::\d+)?:$|-\d+-$|-$/g, "");
});

const LEADING_TIME = new RegExp(`^(?:${TIME})`);

/**
 * Returns a fast function that strips from other lines the prefix that `line` has before its date, such as
 * `Apr  2 10:00:01 srv-1 consul[7]:`. The prefix's time may differ. A line with another prefix becomes "".
 */
export function stripperLike(line: string): (text: string) => string {
  const prefix = line.slice(0, Math.max(0, line.search(DATED))).trimEnd();
  if (prefix === "" || prefix.includes('"')) return (text) => text;
  const timeChars = LEADING_TIME.exec(prefix)?.[0].length ?? 0;
  const sender = prefix.slice(timeChars);
  return (text) => (text.startsWith(sender, timeChars) ? text.slice(prefix.length) : "");
}

/**
 * Removes the envelope from a continuation line, which has no date to show where the envelope ends. If its prefix isn't
 * a known one, the prefix of `above`, the message's first line, is tried.
 */
export function openContinuation(line: string, above: string): string {
  const bare = stripPrefixes({ host: "", time: "", text: stripMarkup(line) });
  if (bare.text.length < line.length) return openJson(bare)[0]?.text ?? bare.text;
  const prefix = above.slice(0, Math.max(0, above.slice(0, PREFIX_CHARS).search(DATED))).trimEnd();
  return prefix !== "" && hasPrefixLike(line, prefix) ? line.slice(prefix.length).replace(/^ /, "") : line;
}

const VIEWER_LINES = [
  // journalctl's marks, and its fields with `-o export` and `-o verbose`
  /^-- (?:Logs begin|Journal begins|Boot|Reboot|No entries)\b/,
  /^\s*(?!MESSAGE=)_{0,2}[A-Z][A-Z\d_]+=/,
  /^[A-Z][a-z]{2} \d{4}-\d\d-\d\d \S+ \S+ \[s=\w+;.*\]$/,
  // grep, stern, Compose
  /^(?:--|[+-] \S+ › \S+|Attaching to .+)$/,
];

/** Whether the line is a viewer's or an export's own, and holds no message: `-- Reboot --`, or a CSV header. */
export function isEnvelopeOnly(line: string): boolean {
  const head = line.slice(0, PREFIX_CHARS);
  return VIEWER_LINES.some((own) => own.test(head)) || findHostColumn(line) !== undefined;
}
