/**
 * The "classify" stage of `../paste.ts`: recognizes log lines, and splits each into time, level, logger and message.
 * `logMessage.ts` then works out what the message means. The formats:
 *
 *     2026/11/23 01:36:48 [INFO] serf: …                       Serf, and Consul before 1.7
 *     2026-11-23T01:38:28.257Z [ERROR] agent.server.raft: …    Consul and Nomad, also as JSON
 *     level=warn ts=… caller=… msg="…" err="…"                 Loki, Tempo, Mimir, Alertmanager; also as JSON
 *
 * Messages in JSON or logfmt are rewritten as plain text, so that the catalog of known log lines (`../../catalog`)
 * needs only one pattern for each. An "envelope" is what a shipper or viewer put around a line, such as syslog's
 * prefix; `envelope.ts` removes it.
 */
import { formatAddress } from "../../../base/address.ts";
import { asList, asRecord, asText, field, type JsonRecord } from "../../../base/foreignJson.ts";
import { isoMs } from "../../../base/time.ts";
import { fieldOrderOf, findEntry, withLibrary } from "../../catalog/lookup.ts";
import type { AgentLog } from "../../evidence/logFact.ts";
import { isPlainMessage, openEnvelope } from "./envelope.ts";
import { findHostColumn, type Opened } from "./logExports.ts";
import type { Line, LogLine } from "../text/line.ts";
import { isStartError, MAY_BE_START_ERROR } from "./startErrors.ts";
import { GO_TIME, HEAD_CHARS, ISO_TIME, isTableLine, LEVEL_NAME, LOGGER } from "../text/tokens.ts";

/**
 * Creates the function that fills in each line's `messages`. It remembers the host column of a CSV export's header,
 * because a long export arrives in several calls.
 */
export function createClassifier(): (lines: readonly Line[]) => readonly Line[] {
  let hostColumn: number | undefined;
  return (lines) =>
    lines.map((line) => {
      const { text, number, lastNumber, width, isTruncated } = line;
      const logged = readLogLines(text, hostColumn);
      const messages = logged.length > 0 ? logged : readStartErrors(text);
      if (messages.length > 0) return { text, number, lastNumber, width, isTruncated, messages };
      hostColumn = findHostColumn(text) ?? hostColumn;
      return line;
    });
}

/**
 * Only this much of a line is parsed. What matters comes first, but a Raft configuration with many servers may follow.
 */
const LOG_CHARS_MAX = 8_000;
/** A message in any format has one of these words. Most lines of a machine's journal have none. */
const ANY_WORD = /trace|debug|info|warn|err|agent|nomad|consul|serf|raft|memberlist|msg|message|received/i;
/** A time of day, or seconds since 1970. */
const HAS_TIME = /\d\d:\d\d|\d{10}/;

/** The log messages in one line of input: none if it isn't a log line, and several if an export put them in one line. */
export function readLogLines(line: string, hostColumn?: number): readonly LogLine[] {
  // Fast path: most lines are exactly as the agent wrote them, so this determines how fast a log is read.
  const plain = readDated(line, "");
  if (plain !== undefined && isPlainMessage(plain.text)) return [plain];

  const quoted = readQuoted(line);
  if (quoted !== undefined) return [quoted];
  if (!ANY_WORD.test(line)) return [];

  const read = openEnvelope(line, hostColumn)
    .map(readOpened)
    .filter((message) => message !== undefined);
  const [one] = read;
  if (one === undefined || read.length > 1 || HAS_TIME.test(one.time)) return read;
  // The message has no time. The envelope may have the time and the logger in separate fields, so search the whole
  // line.
  const { time, logger, product, plane } = readUnknownFormat(line);
  return [{ ...one, time, ...(one.logger === "" && logger !== "" ? { logger, product, plane } : {}) }];
}

/** Parses a line whose envelope is removed. The envelope supplies the host, and the time if the line has none. */
function readOpened({ host, time, text, fields }: Opened): LogLine | undefined {
  const line = text.slice(0, LOG_CHARS_MAX);
  const read =
    fields === undefined
      ? (readDated(line, host) ?? readUndated(line) ?? readLogfmt(line) ?? readLoose(line))
      : readJsonFields(fields);
  if (read === undefined || (read.host === host && time === "")) return read;
  return { ...read, host, time: HAS_TIME.test(read.time) ? read.time : time };
}

const NOMAD_LOGGER = /^(?:nomad|client|worker|agent\.joiner)\b/;

function logLine(time: string, level: string, logger: string, text: string, host = ""): LogLine {
  const plane = planeOf(logger);
  const productOfLogger = NOMAD_LOGGER.test(logger) ? "nomad" : "consul";
  const product = logger === "" ? productIn(text) : productOfLogger;
  return { host, time, product, plane, level: level === "ERR" ? "ERROR" : level, logger, text };
}

function planeOf(logger: string): LogLine["plane"] {
  if (logger.endsWith(".lan")) return "lan";
  return logger.endsWith(".wan") ? "wan" : undefined;
}

/**
 * Guesses the product of a line without a logger. Before 1.7, Consul began the message with `consul: ` or `raft: `
 * instead. A message about Raft or datacenters can't be from plain Serf, which has neither.
 */
function productIn(text: string): AgentLog["product"] {
  if (/^nomad\b|^raft: .*:4647\b/.test(text)) return "nomad";
  const isConsul =
    /^(?:consul\b|raft: |agent: \([LW]AN\))/.test(text) || text.includes("part of wrong datacenter");
  return isConsul ? "consul" : "serf";
}

/**
 * The start of a line of Consul or Nomad; captures time, level and logger. In the output of `monitor` and in debug
 * archives, a source location such as `serf/serf.go:123: ` may precede the logger.
 */
const HCLOG_START = new RegExp(
  String.raw`^\s*(${ISO_TIME}) \[(${LEVEL_NAME})\] +(?:[\w./@-]+\.go:\d+: )?(?:([\w.@-]+): )?`,
);
const GO_START = new RegExp(String.raw`^\s*(${GO_TIME}) \[(${LEVEL_NAME})\] +`);
/** Nomad passes on the lines of its libraries under its bare name: `nomad: serf: …`. */
const UNDATED_LOGGER = `${LOGGER}|nomad(?=: (?:serf|memberlist): )`;
/** Agents that write to syslog leave out the date, and so do people who quote a line. */
const UNDATED_START = new RegExp(String.raw`^\s*\[(${LEVEL_NAME})\] +(?:(${UNDATED_LOGGER}): )?`);

const ANY_START = new RegExp(`${HCLOG_START.source}|${GO_START.source}`, "y");

/**
 * The text after the date, level and logger; undefined if the line doesn't begin with them. Much quicker than
 * `readLogLines`.
 */
export function datedMessageIn(line: string): string | undefined {
  ANY_START.lastIndex = 0;
  return ANY_START.test(line) ? line.slice(ANY_START.lastIndex) : undefined;
}

function readDated(line: string, host: string): LogLine | undefined {
  const match = HCLOG_START.exec(line) ?? GO_START.exec(line);
  if (match === null) return undefined;
  return logLine(match[1] ?? "", match[2] ?? "", match[3] ?? "", line.slice(match[0].length), host);
}

function readUndated(line: string): LogLine | undefined {
  const [start, level = "", logger = ""] = UNDATED_START.exec(line) ?? [];
  if (start === undefined) return undefined;

  const text = line.slice(start.length);
  return logLine("", level, logger, readQuoted(text)?.text ?? text);
}

/**
 * Reads a known message of memberlist or Serf that was quoted without any prefix, such as
 * `Suspect web-3 has failed, no acks received`, and puts its `memberlist: ` or `serf: ` back.
 */
function readQuoted(line: string): LogLine | undefined {
  if (line.length > HEAD_CHARS) return undefined;

  const text = line.trim();
  const whole = withLibrary(text);
  return whole === text ? undefined : logLine("", "", "", whole);
}

/**
 * Finds a message by its logger or library name, after a level in any spelling or without one:
 * `Apr 2 10:00 warning agent.server.raft: …`.
 */
const LOOSE = new RegExp(
  String.raw`^(?<before>.{0,120}?)(?<!\S)` +
    String.raw`(?:\[?(?<level>trace|debug|info|warn(?:ing)?|err(?:or)?)\]?:?\s+|` +
    String.raw`(?<![a-z] )(?=(?:agent|nomad)\.|nomad: (?:serf|memberlist): |memberlist: \w+ |serf: Event))` +
    String.raw`(?:(?<logger>${UNDATED_LOGGER}): |(?=(?:agent|nomad|consul|serf|raft|memberlist): ))(?<text>\S.*)$`,
  "is",
);

/** A line whose time and level were changed or removed by syslog, a viewer or a person. */
function readLoose(line: string): LogLine | undefined {
  const found = /agent|nomad|consul|serf|raft|memberlist/.test(line) ? LOOSE.exec(line)?.groups : undefined;
  const { before = "", level = "", logger = "", text = "" } = found ?? {};
  // Give up if a quote precedes the message, since its end is then unknown. Also if a table row follows: in
  // `nomad.eu: srv-1 …`, the prefix is a host, not a logger.
  if (found === undefined || before.includes('"') || (level === "" && isTableLine(text))) return undefined;
  return logLine(before, levelNamed(level), logger, text);
}

function levelNamed(level: string): string {
  return level.toUpperCase().replace(/ING$/, "");
}

const ANY_LOGGER = new RegExp(String.raw`\b${LOGGER}`);

/**
 * The fallback for a line in an unknown format. The whole line is taken as the message, with its quotes unescaped, and
 * the time and the logger are looked for anywhere in it.
 */
export function readUnknownFormat(whole: string): LogLine {
  const line = whole.slice(0, LOG_CHARS_MAX);
  const [opened] = line.startsWith("{") ? openEnvelope(line) : [];
  const text = (opened?.text || line).replace(/(?<!\\)\\+"|""/g, '"').trim();
  return logLine(opened?.time || line, "", ANY_LOGGER.exec(line)?.[0] ?? "", text, opened?.host);
}

/** Reads an error that an agent prints before it has a logger, such as `==> Error parsing …`, as an ERROR message. */
function readStartErrors(line: string): readonly LogLine[] {
  if (!MAY_BE_START_ERROR.test(line)) return [];
  return openEnvelope(line.slice(0, LOG_CHARS_MAX))
    .filter(({ text }) => isStartError(text.trimStart()))
    .map(({ host, time, text }) => logLine(time, "ERROR", "", text.trimStart(), host));
}

/** A line without time and level: a message as people quote it, or a line of a banner. */
export function readBareLine({ host, time, text }: Opened): LogLine {
  if (/^(?:panic|fatal error): /.test(text)) return logLine(time, "PANIC", "", text, host);
  return logLine(time, text.startsWith("==> Failed") ? "ERROR" : "", "", text, host);
}

/** Reads a message that the program itself logged as JSON. */
function readJsonFields(record: JsonRecord): LogLine | undefined {
  const textOf = (name: string): string => asText(field(record, name)) ?? "";
  const values = new Map<string, string>();
  for (const [key, value] of Object.entries(record)) {
    // MetalLB calls its fields `node name` and `node addr`.
    const name = key.slice(key.lastIndexOf(" ") + 1);
    const printed = asPrinted(value);
    if (printed !== undefined) values.set(name, printed);
  }
  if (!values.has("@message")) return readKeyValues(values, "");

  // Consul and Nomad with `log_json`: rebuild their text format, `message: key=value …`. JSON sorts the fields
  // alphabetically, so restore the order that the catalog's patterns expect.
  const order = [
    ...fieldOrderOf(textOf("@message")),
    ...[...values.keys()].filter((name) => name !== "error"),
    "error",
  ];
  let fields = "";
  for (const [name, value] of [...values].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b)))
    if (!name.startsWith("@"))
      fields += /^[^[].*\s/s.test(value) ? ` ${name}="${value}"` : ` ${name}=${value}`;

  const text = fields === "" ? textOf("@message") : `${textOf("@message")}:${fields}`;
  return logLine(textOf("@timestamp"), levelNamed(textOf("@level")), textOf("@module") || "agent", text);
}

/** A member of Serf, up to its tags. JSON and the text format both sort them. */
function asMember(value: unknown): string | undefined {
  const { Name: name, Addr: ip, Port: port, Tags: tags } = asRecord(value) ?? {};
  if (typeof name !== "string" || typeof ip !== "string" || typeof port !== "number") return undefined;
  const pairs = Object.entries(asRecord(tags) ?? {}).map(([tag, text]) => `${tag}:${String(text)}`);
  return `{${name} ${ip} ${port} map[${pairs.join(" ")}]}`;
}

const SUFFRAGES = ["Voter", "Nonvoter", "Staging"];

/** Formats a JSON value as the text format prints it. Of objects, only addresses, members and Raft servers are supported. */
function asPrinted(value: unknown): string | undefined {
  if (typeof value === "string" || typeof value === "number") return String(value);
  const list = asList(value)?.filter((one) => typeof one === "string");
  if (list !== undefined) return `[${list.join(", ")}]`;

  const member = asMember(value);
  if (member !== undefined) return member;

  const { IP: ip, Port: port, Suffrage: suffrage, ID: id, Address: address } = asRecord(value) ?? {};
  if (typeof ip === "string" && typeof port === "number") return formatAddress({ ip, port });
  if (typeof suffrage !== "number") return undefined;
  return `{${SUFFRAGES[suffrage] ?? ""} ${asText(id) ?? ""} ${asText(address) ?? ""}}`;
}

/** The groups: the key; a quoted value and its closing quote; or else a bare value. */
const KEY_VALUE = /(?:^|\s)(\w+)=(?:"((?:[^"\\]|\\.)*)("|\\?$)|(\S+))/g;
/** Grafana's Explore shows `msg=` without its quotes. The message then extends to the next of the usual fields. */
const UNQUOTED_MESSAGE = /(?:^|\s)msg=([^"\s]+ (?!\w+=).*?)(?=\s(?:ts|level|caller|err|error|component)=|$)/;

function readLogfmt(line: string): LogLine | undefined {
  if (!/(?:msg|received|memberlist|caller)=/.test(line)) return undefined;
  const values = new Map<string, string>();
  const unquoted = line.includes('msg="') ? undefined : UNQUOTED_MESSAGE.exec(line)?.[1];
  if (unquoted !== undefined) values.set("msg", unquoted);
  KEY_VALUE.lastIndex = 0;
  for (let pair = KEY_VALUE.exec(line); pair !== null; pair = KEY_VALUE.exec(line)) {
    // A value without its closing quote was truncated. Append `…`, by which `logMessage.ts` recognizes that.
    const name = pair[1] ?? "";
    const value = pair[4] ?? `${pair[2] ?? ""}${pair[3] === '"' ? "" : "…"}`;
    // The first value of a key wins, except for `component`: nested loggers each add one, and the last is the most
    // specific.
    if (!values.has(name) || name === "component")
      values.set(name, value.includes("\\") ? value.replace(/\\(["\\])/g, "$1") : value);
  }
  return readKeyValues(values, line);
}

function withLineBreaks(value: string): string {
  return value.replaceAll("\\n", "\n").replaceAll("\\t", "\t");
}

/** A frame of the stack that dskit adds to an error: a function, and its file on an indented line. */
const GO_FRAME = /\n\S+\n\t\S+\.(?:go|s):\d+/g;

/** Alertmanager relays memberlist's lines with their date and level, MetalLB with their source file. */
const INNER_START = new RegExp(String.raw`^(?:${GO_TIME} )?(?:\w+\.go:\d+: )?(?:\[\w+\] )?`);
/** The `caller` of lines that dskit and go-kit relay from memberlist. They drop the `memberlist: ` prefix on the way. */
const MEMBERLIST_CALLER = /^$|\b(?:memberlist_logger|log|stdlib)\.go:/;

/** The fields that the catalog's patterns expect behind a message. */
function fieldsAfter(message: string): readonly string[] {
  if (/^(?:Node event(?: - .*)?|Notify\w+)$/i.test(message)) return ["event", "name", "node", "addr"];
  if (message === "gossip not settled") return ["now"];
  if (message === "unknown state key") return ["key", "logger"];
  return ["instance", "node", "msgType", "remote", "join_members", "reached_nodes", "codec"];
}

/**
 * Builds a message from the fields of a logfmt or JSON line: `msg`, then the fields that the catalog needs, then the
 * error on a second line. `msg="ping failed" node=web-7 err=EOF` gives `ping failed: node=web-7\nEOF`.
 */
function readKeyValues(values: ReadonlyMap<string, string>, line: string): LogLine | undefined {
  // Alertmanager logs member events under `received`, and in older versions memberlist's lines under `memberlist`.
  const own = values.get("msg") ?? values.get("received") ?? values.get("memberlist");
  const caller = values.get("caller") ?? values.get("source") ?? "";
  if (own === undefined && !(values.has("level") && caller.includes(".go:"))) return undefined;

  // Loki's lines about its queries have no `msg`, so their `caller` serves as the message.
  const written = own ?? `caller=${caller}`;
  const message = withLineBreaks(written).replace(INNER_START, "").trimEnd();
  const lostPrefix =
    (caller.includes("memberlist_logger") && /^[A-Z]/.test(message)) ||
    (MEMBERLIST_CALLER.test(caller) && findEntry(`memberlist: ${message}`)?.of.saidBy === "memberlist");
  const named = fieldsAfter(message).filter((name) => values.has(name));
  const fields = named.map((name) => ` ${name}=${values.get(name) ?? ""}`).join("");
  const error = values.get("err") ?? values.get("error");
  const component = values.get("component");
  const text = [
    lostPrefix ? "memberlist: " : "",
    message,
    fields && `:${fields}`,
    error && `\n${withLineBreaks(error).replaceAll(GO_FRAME, "")}`,
    error && component && ` component=${component}`,
  ].join("");

  const logger = ANY_LOGGER.exec(values.get("module") ?? values.get("logger") ?? "")?.[0] ?? "";
  const read = logLine(
    values.get("ts") ?? values.get("time") ?? line,
    levelNamed(values.get("level") ?? ""),
    logger,
    text,
  );
  // Tell Loki, Tempo and Mimir (the product `ring`) from other programs that embed memberlist, such as Docker. Those keep
  // the `memberlist: ` prefix, and write `time` instead of `ts`.
  const isRing = caller === "" ? lostPrefix && !values.has("time") : !written.startsWith("memberlist: ");
  return logger === "" ? { ...read, product: isRing ? "ring" : "serf" } : read;
}

const DAY = /(\d{4})[-/](\d\d)[-/](\d\d)/;
const SYSLOG_DAY = /\b[A-Z][a-z]{2} +(\d\d?)\b/;
const CLOCK = /(?<![\d:])(\d\d?):(\d\d):(\d\d)(?:[.,](\d{1,9}))?(Z|[+-]\d\d:?\d\d)?/;
const EPOCH = /(?<![\w.])(1\d{9})(?:\.?(\d{3})\d{0,6})?(?!\w)/;

/** The first time in a text, in ms since 1970. Without a year, it is only good for comparing lines. */
export function timeIn(text: string): number | undefined {
  const exact = isoMs(text);
  if (exact !== undefined) return exact;
  const [, hour, minute, second, part = "0", zone = "Z"] = CLOCK.exec(text) ?? [];
  if (hour === undefined) {
    const [, seconds, ms = "000"] = EPOCH.exec(text) ?? [];
    return seconds === undefined ? undefined : Number(seconds + ms);
  }
  const day = DAY.exec(text)?.slice(1) ?? ["1970-01", (SYSLOG_DAY.exec(text)?.[1] ?? "1").padStart(2, "0")];
  return isoMs(`${day.join("-")}T${hour.padStart(2, "0")}:${minute}:${second}.${part}${zone}`);
}

/** The first time in a text, to the second and in the log's own time zone. */
export function timeAsWritten(text: string): string | undefined {
  const clock = CLOCK.exec(text)?.slice(1, 4).join(":");
  const day = DAY.exec(text)?.[0];
  return clock === undefined || day === undefined ? clock : `${day} ${clock}`;
}
