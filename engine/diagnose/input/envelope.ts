/**
 * Opens what shippers and viewers put around the lines of a log: the prefixes of syslog, journalctl, containers, grep and
 * mails, and the JSON or CSV of an export. Within is the line as the agent wrote it.
 */
import { asList, asRecord, asText, field, parseJson, type JsonRecord } from "../../base/foreignJson.ts";
import { withoutEntities } from "./ringPages.ts";

/** One message as its agent wrote it. */
export interface Opened {
  /** Which machine, container or file it comes from; "" if the envelope does not say. */
  readonly host: string;
  /** The envelope's time, as written there; "" without one. */
  readonly time: string;
  /** More lines may follow the first one. */
  readonly text: string;
}

const LEVEL = String.raw`\[(?:TRACE|DEBUG|INFO|WARN|ERR|ERROR)\] `;
const ISO = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?`;
/** The beginning of a line as Serf, Consul and Nomad write it. */
const DATED = new RegExp(String.raw`(?:\d{4}/\d\d/\d\d \d\d:\d\d:\d\d(?:\.\d{1,9})?|${ISO}) ${LEVEL}`);
const STARTS_DATED = new RegExp(`^\\s*${DATED.source}`);
/** A message that is a whole line of another agent's log, behind the name of a logger. */
const DATED_WITHIN = new RegExp(`^\\s*${DATED.source} *(?:[\\w.@-]+: )?(?=${DATED.source})`);
/** What any log line has that we know without its date: a level, Consul's JSON, or logfmt. */
const UNDATED = new RegExp(
  String.raw`^\s*(?:${LEVEL}|\{"@?\w+"|(?:\w+=(?:"[^"]*"|\S*) ){0,9}msg=|(?:serf|memberlist|raft): )`,
);

/** The times of syslog and of all forms of `journalctl -o`. */
const TIME = [
  String.raw`[A-Z][a-z]{2} [ \d]\d(?: \d{4})? \d\d:\d\d:\d\d(?:\.\d+)?`,
  String.raw`(?:[A-Z][a-z]{2} )?\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d| [A-Z]{3,5}| [+-]\d\d)?`,
  String.raw`\d{9,11}\.\d{3,6}`,
  String.raw`\[ *\d+\.\d+(?: <[^>]*>)? *\]`,
].join("|");
const BEFORE_LOG = String.raw`(?=\s*(?:${LEVEL}|\{"|(?:ts|time|level|caller)=))`;
/** Each takes one prefix away; `host` and `time` are what it tells. */
const PREFIXES: readonly RegExp[] = [
  // RFC 5424
  /^(?:<\d{1,3}>)?1 (?<time>\S+) (?<host>\S+) \S+ \S+ \S+ (?:-|(?:\[(?:[^\]"]|"(?:[^"\\]|\\.)*")*\])+)(?: |$)/,
  /^<\d{1,3}>/,
  new RegExp(
    String.raw`^(?<time>${TIME}) (?<host>[\w.:-]+) [\w.@/\\-]+(?:\[\d+\])?: ?(?:${BEFORE_LOG}\s+|\s+|$)`,
  ),
  // Container runtimes
  new RegExp(String.raw`^(?<time>${ISO}) std(?:out|err) [FP](?: |$)`),
  /^\[pod\/(?<host>[\w.-]+)\/[\w.:-]+\] ?/,
  /^(?<host>[\w.@-]+) *\| ?/,
  // Loki's and journalctl's own
  /^\{(?=[^}]*=")(?:[^}]*?\b(?:pod|host|hostname|instance|nodename)="(?<host>[^"]*)")?[^}]*\} +/,
  /^\s*MESSAGE=/,
  /^data: (?=\{)/,
  // A mail, a chat
  /^(?:> ?)+/,
  new RegExp(String.raw`^(?<time>${ISO}) +(?!\[)`),
  new RegExp(String.raw`^(?<host>[\w.-]+) [\w.-]+ ${BEFORE_LOG}`),
  new RegExp(String.raw`^(?<host>[\w.-]*[/.][\w./-]+):(?:\d+:)?${BEFORE_LOG}`),
];
const PREFIX_CHARS_MAX = 400;
const PREFIXES_MAX = 5;
const DEPTH_MAX = 6;

/** Colours whose escape character was lost or written out on the way. */
const COLOUR = /(?:\u001b|\^\[|#033|\\u001b|\\x1b|\\033)?\[\d{0,3}(?:;\d{1,3})*m/g;

/**
 * All messages of a line: mostly one; several where an export has one line for all; none where the line is a part of the
 * envelope only. `hostColumn` is where a CSV file names the host.
 */
export function openEnvelope(line: string, hostColumn = -1): readonly Opened[] {
  // Most lines have no envelope. This test alone has to be fast.
  const start = STARTS_DATED.exec(line)?.[0].length;
  const isOne = start !== undefined && !(line.includes(" [", start) && DATED.test(line.slice(start)));
  if (isOne && !NOT_PLAIN.test(line)) return [{ host: "", time: "", text: line }];
  return open({ host: "", time: "", text: line }, hostColumn, 0);
}

/** What a frame, a table, a pane beside it, a page or a person puts behind a message. */
const BEHIND = /(?:(?<!\s)(?:\s*│.*|\s+\|(?: .*)?|\s+<-{1,4} .*)|\^M|(?<=\w)\$|\*\*|<br ?\/?>|<\/\w+>)$/;
/** Signs of a page's source or of Markdown. */
const NOT_PLAIN = /&(?:quot|#\w+|lt|gt|amp);|\\_|[│|]|<-|[M$*>]$/;
const BETWEEN_MESSAGES = new RegExp(
  String.raw`(?:(?<!\s|(?<!occurs):)\s|(?<=:)\n|\\n|['"], ['"])\s*(?=${DATED.source})`,
);

/** A chat, a ticket's field or a program's dump leaves all lines of a log in one. JSON has a reader of its own. */
function messagesOf(line: string): readonly string[] {
  const [first = "", ...others] = line.split(BETWEEN_MESSAGES);
  if (others.length === 0 || isInQuotes(first) || (/^\s*[[{]/.test(first) && parseJson(line).ok))
    return [line];
  if (!isDated(first) && others.length < 2) return [line];
  return [...(isDated(first) ? [first] : []), ...others].map((text) =>
    text
      .replace(/(?:\\[nr]){0,4}(?:'\]?)?$/, (end) => (line.endsWith(text) || end.includes("\\") ? "" : end))
      .replaceAll("\\'", "'"),
  );
}

function open(whole: Opened, hostColumn: number, depth: number): readonly Opened[] {
  return messagesOf(whole.text).flatMap((text) => openOne({ ...whole, text }, hostColumn, depth));
}

function openOne(whole: Opened, hostColumn: number, depth: number): readonly Opened[] {
  const text = plain(whole.text);
  const outer = { ...whole, text };
  if (depth > DEPTH_MAX || text === "") return [outer];
  const within = DATED_WITHIN.exec(text);
  if (within !== null) return open({ ...outer, text: text.slice(within[0].length) }, hostColumn, depth + 1);
  const head = text.slice(0, PREFIX_CHARS_MAX);
  const dated = DATED.exec(head);
  const before = dated === null ? "" : head.slice(0, dated.index);
  if (dated !== null && !isInQuotes(before)) {
    if (before.trim() === "") return [{ ...outer, text: text.replace(BEHIND, "") }];
    const host = outer.host || hostIn(before);
    return open({ ...outer, host, text: text.slice(dated.index) }, hostColumn, depth + 1);
  }
  const bare = withoutPrefixes(outer);
  const inJson = openJson(bare, depth);
  if (inJson !== undefined) return inJson;
  const cells = readsAsExport(bare.text) ? cellsOf(bare.text) : undefined;
  const cell = cells?.find(readsAsLog);
  if (cells !== undefined && cell !== undefined)
    return open({ ...bare, host: cells[hostColumn] || bare.host, text: cell }, -1, depth + 1);
  const quoted = dated === null ? undefined : quotedLog(bare.text);
  return quoted === undefined ? [bare] : open({ ...bare, text: quoted }, hostColumn, depth + 1);
}

/**
 * What the agent wrote in a line that is no log line itself, such as a banner or the further lines of a message. `above` is
 * the line that it may continue: both have the same prefix.
 */
export function withoutEnvelope(line: string, above = ""): string {
  if (line === "" || STARTS_DATED.test(line)) return line;
  const { text } = withoutPrefixes({ host: "", time: "", text: plain(line) });
  if (text.length < line.length || above === "")
    return openJson({ host: "", time: "", text }, 0)?.[0]?.text ?? text;
  const dated = DATED.exec(above.slice(0, PREFIX_CHARS_MAX));
  const prefix = dated === null ? "" : above.slice(0, dated.index).trimEnd();
  const isSame = prefix !== "" && shapeOf(line.slice(0, prefix.length)) === shapeOf(prefix);
  return isSame ? line.slice(prefix.length).replace(/^ /, "") : line;
}

function shapeOf(text: string): string {
  return text.replace(/\d/g, "0");
}

/** Takes away what is put before a line. */
function withoutPrefixes(whole: Opened): Opened {
  let { host, time, text } = whole;
  for (let count = 0; count < PREFIXES_MAX; count += 1) {
    const head = text.slice(0, PREFIX_CHARS_MAX);
    const match = PREFIXES.map((prefix) => prefix.exec(head)).find((found) => found !== null);
    if (match === undefined || match === null) break;
    host ||= match.groups?.["host"] ?? "";
    time ||= match.groups?.["time"] ?? "";
    text = text.slice(match[0].length);
  }
  return { host, time, text };
}

/** What a prefix that stands before a dated line names first, besides times. */
function hostIn(before: string): string {
  const label = /\b(?:pod|host|hostname|instance)="([^"]+)"/.exec(before)?.[1];
  if (label !== undefined) return label;
  const words = before.replace(new RegExp(TIME, "g"), " ").split(/[\s|]+/);
  const word = words.find((one) => /[a-z]/i.test(one) && !NO_HOST.test(one)) ?? "";
  return word.replace(/^<\d+>|^\[(?:pod\/)?|(?:\/[\w.-]+)?\]$|(?::\d+)?:$|-\d+-$|-$/g, "");
}

/** What changes from line to line of one host: streams, threads, levels, and times in other forms. Each would begin a log of its own. */
const NO_HOST =
  /^\[?(?:std(?:out|err)|[FP]|\{.*|information|default|info|warn(?:ing)?|err(?:or)?|debug|trace|notice|[\w-]*thread-\d+|main|[AP]M|UTC|GMT|mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|@?[\da-f]{16,}|[\d:./+TZ-]+m?s?)[\],:]*$/i;

function isInQuotes(before: string): boolean {
  return (before.match(/"/g)?.length ?? 0) % 2 === 1;
}

function plain(whole: string): string {
  const text = unmarked(whole.includes("\u00a0") ? whole.replaceAll("\u00a0", " ") : whole);
  const seen = /\[\d{0,3}(?:;\d{1,3})*m/.test(text) ? text.replace(COLOUR, "") : text;
  // rsyslog writes the line breaks and tabs of a message as numbers.
  return seen.includes("#012") ? seen.replaceAll("#012", "\n").replaceAll("#011", "\t") : seen;
}

/** Without what Markdown, a wiki or a page's source puts into a line and around it. */
function unmarked(text: string): string {
  if (!/[\\&<`]|^\{\{/.test(text) || /^\s*(?:\{ *"|\[ *[{"]|")/.test(text)) return text;
  return withoutEntities(
    text.replace(/^\{\{(.*)\}\}$|^(?:[-*] )?`(.*)`$/, "$1$2").replace(/\\([[\]_*])/g, "$1"),
  );
}

/** Whether the line has a date and a level, whatever stands before them. */
export function isDated(text: string): boolean {
  return DATED.test(`${text.slice(0, PREFIX_CHARS_MAX)} `);
}

/** Whether the line is the first of a message. */
export function readsAsLog(text: string): boolean {
  const head = text.slice(0, PREFIX_CHARS_MAX);
  return DATED.test(head) || UNDATED.test(head);
}

// JSON

/** Fields that hold a line as it was written, and those that say where it was. */
const LINE_FIELDS = ["MESSAGE", "message", "log", "line", "_raw", "textPayload", "body", "@message"];
const TIME_FIELDS = ["@timestamp", "time", "timestamp"];
const HOST_FIELDS = [
  "pod",
  "pod_name",
  "_HOSTNAME",
  "hostname",
  "host",
  "instance",
  "nodename",
  "logStreamName",
];
const HOST_HOLDERS = [
  "host",
  "stream",
  "labels",
  "kubernetes",
  "resource",
  "fields",
  "_source",
  "pod",
  "@logStream",
];
/** Lines of JSON that was printed over several lines. */
const JSON_FIELD = /^\s*"([^"]{1,80})"\s*:\s*(.*?),?$/;
const JSON_PART =
  /^\s*(?:[[\]{}]+,?|"[^"]{1,80}"\s*:\s*(?:[[{]+|[\d.]+|true|false|null|"(?:[^"\\]|\\.)*"),?)$/;
/** A list of members has none of these. */
const MAY_HOLD_LOG =
  /\[(?:TRACE|DEBUG|INFO|WARN|ERR|ERROR)\]|(?:@message|MESSAGE|message|msg|log|line|_raw|textPayload|body)\\?"|\bmsg=/;

function openJson(outer: Opened, depth: number): readonly Opened[] | undefined {
  const { text } = outer;
  if (!/^\s*[[{"]/.test(text) || !MAY_HOLD_LOG.test(text)) return undefined;
  const json = /^\s*[[{]/.test(text) ? parseJson(text) : undefined;
  if (json?.ok === true) {
    const found = [...messagesIn(json.value, outer, depth)];
    return found.length > 0 ? found : undefined;
  }
  const [, name = "", value = ""] = JSON_FIELD.exec(text) ?? [];
  const said = value.startsWith('"') ? parseJson(value) : undefined;
  const line = said?.ok === true ? asText(said.value) : undefined;
  if (line === undefined || !(LINE_FIELDS.includes(name) || readsAsLog(line) || DATED.test(line)))
    return undefined;
  return open({ ...outer, text: line.trimEnd() }, -1, depth + 1);
}

function* messagesIn(value: unknown, outer: Opened, depth: number): Generator<Opened> {
  if (depth > DEPTH_MAX) return;
  const list = asList(value);
  if (list !== undefined) {
    for (const one of list) {
      const text = asText(one);
      if (text === undefined) yield* messagesIn(one, outer, depth + 1);
      else if (readsAsLog(text)) yield* open({ ...outer, text: text.trimEnd() }, -1, depth + 1);
    }
    return;
  }
  const record = asRecord(value);
  if (record === undefined) return;
  const host = hostOf(record) || outer.host;
  const time = outer.time || (TIME_FIELDS.flatMap((name) => asText(field(record, name)) ?? [])[0] ?? "");
  const inner = { host, time };
  const own = asText(field(record, "@message"));
  if (
    own !== undefined &&
    field(record, "@level") !== undefined &&
    !DATED.test(own.slice(0, PREFIX_CHARS_MAX))
  ) {
    yield { ...inner, text: JSON.stringify(record) };
    return;
  }
  const line =
    Object.values(record)
      .flatMap((one) => asText(one) ?? [])
      .find((one) => DATED.test(one)) ??
    LINE_FIELDS.map((name) => lineOf(field(record, name))).find((one) => one !== undefined);
  if (line !== undefined) yield* open({ ...inner, text: line.trimEnd() }, -1, depth + 1);
  else if (typeof field(record, "msg") === "string") yield { ...inner, text: logfmtOf(record) };
  else for (const one of Object.values(record)) yield* messagesIn(one, { ...outer, host }, depth + 1);
}

/** journalctl writes a message with colours in it as a list of bytes. */
function lineOf(value: unknown): string | undefined {
  const bytes = asList(value);
  if (bytes === undefined || bytes.length === 0) return asText(value);
  return bytes.every((byte) => typeof byte === "number" && byte >= 0 && byte < 256)
    ? bytes.map((byte) => String.fromCharCode(Number(byte))).join("")
    : undefined;
}

function hostOf(record: JsonRecord, depth = 0): string {
  for (const name of HOST_FIELDS) {
    const host = asText(field(record, name));
    if (host !== undefined && host !== "") return host;
  }
  if (depth > 2) return "";
  for (const name of HOST_HOLDERS) {
    const holder = asRecord(field(record, name));
    const host =
      holder === undefined ? "" : hostOf(holder, depth + 1) || (asText(field(holder, "name")) ?? "");
    if (host !== "") return host;
  }
  return "";
}

/** Programs that write logfmt write the same fields as JSON if they are asked to. */
function logfmtOf(record: JsonRecord): string {
  return Object.entries(record)
    .flatMap(([name, value]) =>
      typeof value === "string" || typeof value === "number"
        ? [`${name}=${JSON.stringify(String(value))}`]
        : [],
    )
    .join(" ");
}

/** A line of JSON that was printed over several lines, and has no message. */
export function isJsonPart(line: string): boolean {
  return JSON_PART.test(line.slice(0, 2_000));
}

/** journalctl's marks and fields, grep's mark between two places, and what stern and docker compose say of themselves. */
export function isViewersOwn(line: string): boolean {
  return VIEWERS.test(line.slice(0, 300));
}

const VIEWERS =
  /^(?:-- (?:Logs begin|Journal begins|Boot|Reboot|No entries)\b.*|--|[+-] \S+ › \S+|Attaching to .+|\s*(?!MESSAGE=)_{0,2}[A-Z][A-Z\d_]+=.*|[A-Z][a-z]{2} \d{4}-\d\d-\d\d \S+ \S+ \[s=\w+;.*\])$/;

/** The log line between quotes, as in `msg="2026/11/23 01:36:48 [INFO] serf: …"`, or in JSON whose end is missing. */
function quotedLog(text: string): string | undefined {
  for (const [, said = ""] of text.matchAll(/"((?:[^"\\]|\\.)*)(?:"|$)/g)) {
    const json = readsAsLog(said) ? parseJson(`"${said}"`) : undefined;
    if (json?.ok === true) return asText(json.value)?.trimEnd();
  }
  return undefined;
}

// CSV

const COLUMN = /^(?:@?message|_?line|log|_raw|content|text|body|textpayload)$/i;
const HOST_COLUMN =
  /^(?:.*\.)?(?:pod(?:[._]name)?|host(?:name)?(?:\.name)?|_hostname|instance|@?logstream(?:name)?)$/i;

/** Where a CSV file's first line says that the host stands, -1 if nowhere; undefined for any other line. */
export function hostColumnOf(header: string): number | undefined {
  const cells = header.length < 2_000 && /[,;\t]/.test(header) ? cellsOf(header) : undefined;
  if (cells === undefined || !cells.some((cell) => COLUMN.test(cell.trim()))) return undefined;
  if (!cells.every((cell) => /^[\w@ .:-]{0,60}$/.test(cell))) return undefined;
  return cells.findIndex((cell) => HOST_COLUMN.test(cell.trim()));
}

function readsAsExport(text: string): boolean {
  return /^"|[,;\t]"/.test(text);
}

/** Source: RFC 4180, with the delimiters of spreadsheets too. The last cell may go on in the next line. */
function cellsOf(line: string): string[] | undefined {
  const cells: string[] = [];
  const cell = /(?:"((?:[^"]|"")*)(?:"|$)|([^,;\t"]*))(?:[,;\t]|$)/y;
  while (cell.lastIndex < line.length && cells.length < 200) {
    const match = cell.exec(line);
    if (match === null) return undefined;
    cells.push(match[1]?.replaceAll('""', '"') ?? match[2] ?? "");
  }
  return cells.length > 1 ? cells : undefined;
}

/** Most lines that may continue one message. */
const CONTINUATION_MAX = 200;
const BEGINNING_CHARS = 1_000;
/** A tab and text, a single quote character, `  error=`, `  | text`. */
const CONTINUED = /^(?:\t| {2}[\w-]+=$| {2}\|| *"$)/;
/** The same where a prefix took the blanks with it. */
const CONTINUED_IN_ENVELOPE = /^\s*(?:\* |[\w-]+=$|\||"$|\d+ errors? occurred:)/;

/**
 * The lines below a log line that belong to it, such as an error of many parts. Older agents write them as they are; since
 * hclog 0.16 a value of many lines follows its name, each line behind a bar. Source: hashicorp/go-hclog intlogger.go, logPlain.
 * The first line after the message whose first line stands before `from`. Empty lines between its parts belong to it.
 */
export function continuationEnd(lines: readonly string[], from: number): number {
  let end = from;
  // Before Consul 1.7 the parts of an error stood below it without a blank in front.
  const isList = /\berrors?(?:\(s\))? occurred:$/.test(lines[from - 1] ?? "");
  for (let at = from; at < lines.length && at < from + CONTINUATION_MAX; at += 1) {
    const line = (lines[at] ?? "").slice(0, BEGINNING_CHARS);
    const plain = withoutEnvelope(line, lines[from - 1] ?? "");
    const isInEnvelope = plain.length < line.length;
    const isPrefixOnly = plain === "" && line !== "";
    if (isPrefixOnly || (isInEnvelope ? CONTINUED_IN_ENVELOPE : CONTINUED).test(plain)) end = at + 1;
    else if (isList && plain.startsWith("* ")) end = at + 1;
    else if (plain.trim() !== "") break;
  }
  return end;
}
