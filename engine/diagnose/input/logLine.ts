/**
 * Splits lines of agents' logs into parts: `2026/11/23 01:36:48 [INFO] serf: …` (Serf, and Consul before 1.7),
 * `2026-11-23T01:38:28.257Z [ERROR] agent.server.memberlist.lan: …` (Consul), its JSON form, both without a time, and the
 * logfmt of Loki, Tempo, Mimir and Alertmanager. `envelope.ts` has opened what was around them.
 */
import type { AgentLog } from "../evidence/logFact.ts";
import type { PoolType } from "../../view/view.ts";
import { isoMs, utcMs } from "../../base/time.ts";
import { asList, asRecord, asText, field, parseJson } from "../../base/foreignJson.ts";
import { openEnvelope, type Opened } from "./envelope.ts";

export interface LogLine {
  /** Host or container that the envelope names, "" without one. */
  readonly host: string;
  readonly atMs: number | undefined;
  /** From the logger's name too. Nomad's loggers for clients, workers and HTTP do not tell it from Consul. */
  readonly product: AgentLog["product"];
  /** From the logger's name, such as `…serf.lan`. */
  readonly poolType: PoolType | undefined;
  /** As written, `INFO` or `WARN`; "" where the line has none. */
  readonly level: string;
  /** The logger, such as `agent.server.memberlist.lan`; "" in the format without one. */
  readonly logger: string;
  readonly text: string;
  /** The error, where the format has a field of its own for it; "" elsewhere. */
  readonly reason: string;
  readonly more: readonly string[];
  readonly time: string;
}

const OLD =
  /^\s*(\d{4})\/(\d\d)\/(\d\d) (\d\d):(\d\d):(\d\d)(?:\.\d{1,9})? \[(TRACE|DEBUG|INFO|WARN|ERR|ERROR)\] +(.*)$/s;
const NEW =
  /^\s*(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:?\d\d)) \[(TRACE|DEBUG|INFO|WARN|ERROR)\] +(?:[\w./@-]+\.go:\d+: (?:([\w.@-]+): )?|([\w.@-]+): )(.*)$/s;
/** Agents that write to syslog leave out the date, because syslog adds its own. So do people who quote a line. */
const UNDATED = /^\s*\[(TRACE|DEBUG|INFO|WARN|ERR|ERROR)\] +(?:((?:agent|nomad)(?:\.[\w-]+)+): )?(.*)$/s;
/** The beginning of a line has all that matters. A Raft configuration of many servers may follow. */
export const LOG_CHARS_MAX = 8_000;
/** A message in any form has one of these words. Most lines of a machine's journal have none. */
const ANY_WORD = /trace|debug|info|warn|err|agent|nomad|consul|serf|raft|memberlist|msg|message|received/i;

/** One message; undefined when it is no line of a log. */
export function readLogLine(opened: Opened): LogLine | undefined {
  const line = opened.text.slice(0, LOG_CHARS_MAX);
  const read =
    readNew(line) ??
    readOld(line) ??
    readUndated(line) ??
    readJsonLine(line) ??
    readLogfmt(line) ??
    readLoose(line);
  if (read === undefined) return undefined;
  const atMs = read.atMs ?? timeIn(opened.time);
  return {
    ...read,
    host: opened.host,
    atMs,
    time: atMs === undefined ? "" : new Date(atMs).toISOString(),
    text: withPlainQuotes(read.text),
  };
}

/** All messages in a line as it stands in a text. `hostColumn` is where a CSV file names the host. */
export function readLogLines(whole: string, hostColumn?: number): readonly LogLine[] {
  if (!ANY_WORD.test(whole)) return [];
  const read = openEnvelope(whole, hostColumn).flatMap((opened) => readLogLine(opened) ?? []);
  const [one] = read;
  if (one === undefined || read.length > 1 || one.atMs !== undefined) return read;
  // The time and the logger may stand in fields of their own.
  const { atMs, logger, product, poolType } = readAnyForm(whole);
  return [{ ...one, atMs, ...(one.logger === "" && logger !== "" ? { logger, product, poolType } : {}) }];
}

const LOGGER = /\b(?:agent|nomad)(?:\.[\w-]+)+/;

/**
 * A line in a form that we don't know, such as the fields of an export or a message that somebody wrote off. Its time and logger
 * may stand anywhere, and quotes are of the form as often as of the message.
 */
export function readAnyForm(whole: string): LogLine {
  const line = whole.slice(0, LOG_CHARS_MAX);
  const [opened] = line.startsWith("{") ? openEnvelope(line) : [];
  const { host, time, text } = opened ?? { host: "", time: "", text: line };
  const logger = LOGGER.exec(line)?.[0] ?? "";
  const product = logger === "" ? productSaid(text) : productOf(logger);
  const plain = text.replace(/(?<!\\)\\+"|""/g, '"').trim();
  return {
    ...NO_LINE,
    host,
    atMs: timeIn(time) ?? timeIn(line),
    product,
    poolType: poolTypeOf(logger),
    logger,
    text: plain,
  };
}

function readNew(line: string): LogLine | undefined {
  const match = NEW.exec(line);
  if (match === null) return undefined;
  // `monitor` and the archives that it is part of may name the place in the source before the logger.
  const [, time = "", level = "", placed = "", own = "", text = ""] = match;
  const logger = placed || own;
  return {
    ...NO_LINE,
    atMs: isoMs(time),
    product: logger === "" ? productSaid(text) : productOf(logger),
    poolType: poolTypeOf(logger),
    level,
    logger,
    text,
  };
}

function readOld(line: string): LogLine | undefined {
  const old = OLD.exec(line);
  if (old === null) return undefined;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = old.slice(1, 7).map(Number);
  const [level = "", text = ""] = old.slice(7);
  const atMs = utcMs([year, month, day], [hour, minute, second]);
  return { ...NO_LINE, atMs, product: productSaid(text), level, text };
}

function readUndated(line: string): LogLine | undefined {
  const match = UNDATED.exec(line);
  if (match === null) return undefined;
  const [, level = "", logger = "", text = ""] = match;
  const product = logger === "" ? productSaid(text) : productOf(logger);
  return { ...NO_LINE, product, poolType: poolTypeOf(logger), level, logger, text };
}

/** A logger of Consul or Nomad, or a library inside of them, behind a level in any spelling or without one. */
const LOOSE = new RegExp(
  String.raw`^(?<before>.{0,120}?)(?<!\S)(?:\[?(?<level>trace|debug|info|warn(?:ing)?|err(?:or)?)\]?:?\s+|(?<![a-z] )(?=(?:agent|nomad)\.|memberlist: \w+ |serf: Event))` +
    String.raw`(?:(?<logger>(?:agent|nomad)(?:\.[\w-]+)+): |(?=(?:agent|nomad|consul|serf|raft|memberlist): ))(?<text>\S.*)$`,
  "is",
);
const DAY = /(\d{4})[-/](\d\d)[-/](\d\d)/;
const SYSLOG_DAY = /\b[A-Z][a-z]{2} +(\d\d?)\b/;
const CLOCK = /(?<![\d:])(\d\d?):(\d\d):(\d\d)(?:[.,](\d{1,9}))?(Z|[+-]\d\d:?\d\d)?/;
const EPOCH = /(?<![\w.])(1\d{9})(?:\.?(\d{3})\d{0,6})?(?!\w)/;

/** The first time in these words, in any form. Without a year, it is only good for comparing lines with each other. */
export function timeIn(words: string): number | undefined {
  const [, hour, minute, second, part = "0", zone = "Z"] = CLOCK.exec(words) ?? [];
  if (hour === undefined) {
    const [, seconds, ms = "000"] = EPOCH.exec(words) ?? [];
    return seconds === undefined ? undefined : Number(seconds + ms);
  }
  const day = DAY.exec(words)?.slice(1) ?? ["1970-01", (SYSLOG_DAY.exec(words)?.[1] ?? "1").padStart(2, "0")];
  return isoMs(`${day.join("-")}T${hour.padStart(2, "0")}:${minute}:${second}.${part}${zone}`);
}

/** What is left of a line when syslog, a viewer or a person has changed its time and level, or taken them away. */
function readLoose(line: string): LogLine | undefined {
  const found = /agent|nomad|consul|serf|raft|memberlist/.test(line) ? LOOSE.exec(line)?.groups : undefined;
  const { before = "", text = "" } = found ?? {};
  // Between quotes, the end of the message is not known.
  if (found === undefined || before.includes('"')) return undefined;
  const logger = found["logger"] ?? "";
  return {
    ...NO_LINE,
    atMs: timeIn(before),
    product: logger === "" ? productSaid(text) : productOf(logger),
    poolType: poolTypeOf(logger),
    level: (found["level"] ?? "").toUpperCase().replace(/ING$/, ""),
    logger,
    text,
  };
}

/** Consul with `log_json`: message, logger and fields of a line as one text. */
function readJsonLine(line: string): LogLine | undefined {
  if (!line.trimStart().startsWith("{") || !line.includes('"@message"')) return undefined;
  const json = parseJson(line);
  const record = json.ok ? asRecord(json.value) : undefined;
  if (record === undefined) return undefined;
  const fields = Object.entries(record).flatMap(([key, value]) => {
    const text = key.startsWith("@") ? undefined : fieldText(value);
    return text === undefined ? [] : [`${key}=${text}`];
  });
  const message = asText(field(record, "@message")) ?? "";
  const logger = asText(field(record, "@module")) ?? "";
  return {
    ...NO_LINE,
    atMs: isoMs(asText(field(record, "@timestamp")) ?? ""),
    product: productOf(logger),
    poolType: poolTypeOf(logger),
    level: (asText(field(record, "@level")) ?? "").toUpperCase(),
    logger,
    text: fields.length === 0 ? message : `${message}: ${fields.join(" ")}`,
  };
}

/** As the other format has it; undefined for what it has in another form. */
function fieldText(value: unknown): string | undefined {
  const list = asList(value);
  if (list !== undefined) return `[${list.filter((one) => typeof one === "string").join(", ")}]`;
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const text = String(value);
  return /\s/.test(text) ? `"${text}"` : text;
}

/**
 * Reads logfmt, as Loki, Tempo, Mimir and Alertmanager write it: `level=warn ts=… caller=memberlist_logger.go:74 msg="…"
 * err="…"`. It lacks memberlist's own prefix. Other programs with memberlist inside, such as Docker, keep that prefix.
 */
function readLogfmt(line: string): LogLine | undefined {
  if (!/(?:msg|received)=/.test(line)) return undefined;
  const values = logfmtFields(line);
  // Alertmanager writes an event of a member without a message.
  const said = values.get("msg") ?? values.get("received");
  if (said === undefined) return undefined;
  const caller = values.get("caller") ?? values.get("source") ?? "";
  const isMemberlist =
    /\b(?:memberlist_logger|delegate|cluster)\.go:/.test(caller) || /\bcomponent="?cluster\b/.test(line);
  const logger = LOGGER.exec(values.get("module") ?? values.get("logger") ?? "")?.[0] ?? "";
  const isRing = caller !== "" && !said.startsWith("memberlist: ");
  // Alertmanager hands on memberlist's lines with their date and level, and MetalLB with their place in the source.
  const text = said.replace(/^(?:\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d )?(?:\w+\.go:\d+: )?(?:\[\w+\] )?/, "");
  const isEvent = /^(?:Node event(?: - .*)?|Notify\w+)$/i.test(said);
  const fields = isEvent
    ? ["event", "name", "node", "addr"]
    : said === "unknown state key"
      ? ["key", "logger"]
      : ["instance", "node", "msgType", "remote", "join_members", "reached_nodes", "codec"];
  const named = fields.flatMap((name) => {
    const value = values.get(name);
    return value === undefined ? [] : [`${name}=${value}`];
  });
  const about = named.length === 0 ? "" : `: ${named.join(" ")}`;
  const isOwnWord = isMemberlist && /^[A-Z]|^(?:discarding|failed to receive)/.test(text);
  return {
    ...NO_LINE,
    atMs: timeIn(values.get("ts") ?? values.get("time") ?? "") ?? timeIn(line),
    product: logger === "" ? (isRing ? "ring" : "serf") : productOf(logger),
    poolType: poolTypeOf(logger),
    level: (values.get("level") ?? "").toUpperCase(),
    text: `${isOwnWord && caller.includes("memberlist_logger") ? "memberlist: " : ""}${text}${about}`,
    reason: values.get("err") ?? values.get("error") ?? "",
  };
}

/** The first value of each name. */
function logfmtFields(line: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const [, name = "", quoted, bare] of line.matchAll(/(?:^|\s)(\w+)=(?:"((?:[^"\\]|\\.)*)"|(\S+))/g))
    if (!values.has(name)) values.set(name, (quoted ?? bare ?? "").replace(/\\(["\\])/g, "$1"));
  return values;
}

const NO_LINE: LogLine = {
  host: "",
  atMs: undefined,
  product: "serf",
  poolType: undefined,
  level: "",
  logger: "",
  text: "",
  reason: "",
  more: [],
  time: "",
};

/** Chats and word processors change them. */
function withPlainQuotes(text: string): string {
  return /[\u201c-\u201f]/.test(text) ? text.replace(/[\u201c-\u201f]/g, '"') : text;
}

function productOf(logger: string): AgentLog["product"] {
  return /^nomad\b/.test(logger) ? "nomad" : "consul";
}

/**
 * Before Consul 1.7 the logger's name was a part of the message. Only Consul refuses a member for its datacenter, and plain Serf
 * has no Raft.
 */
function productSaid(text: string): AgentLog["product"] {
  if (/^nomad\b|^raft: .*:4647\b/.test(text)) return "nomad";
  return /^(?:consul\b|raft: |agent: \((?:LAN|WAN)\))|part of wrong datacenter/.test(text)
    ? "consul"
    : "serf";
}

function poolTypeOf(module: string): PoolType | undefined {
  if (module.endsWith(".lan")) return "lan";
  return module.endsWith(".wan") ? "wan" : undefined;
}
