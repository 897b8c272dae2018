/**
 * Finds log lines in the JSON or CSV that a log store such as Loki, Elasticsearch or journald exports. For example,
 * `{"host":"srv-1","message":"[INFO] serf: …"}` gives the host `srv-1` and the text `[INFO] serf: …`. Such a record is
 * one kind of "envelope" around the line that the agent wrote. `envelope.ts` calls these functions, and removes any
 * further envelope from what they return.
 */
import { asList, asRecord, asText, field, parseJson, type JsonRecord } from "../../../base/foreignJson.ts";
import { removeColors } from "../cleanup/decode.ts";
import { DATED, isDated, LEVEL, startsMessage } from "../text/tokens.ts";

/** A log line that was taken out of its envelope, and what the envelope says about it. */
export interface Opened {
  /** Which machine, container or file it comes from; "" if the envelope does not say. */
  readonly host: string;
  /** The envelope's time, as written there; "" without one. */
  readonly time: string;
  /** The line itself. It contains line breaks if the message has several lines. */
  readonly text: string;
  /** Set instead of `text` if the program itself logs in JSON: the fields of its message. */
  readonly fields?: JsonRecord;
}

/** Fields that hold a line as it was written, and those that say when and where. */
const LINE_FIELDS = ["MESSAGE", "message", "log", "line", "_raw", "textPayload", "body", "@message"];
const TIME_FIELDS = ["@timestamp", "time", "timestamp"];
const HOST_FIELDS = "pod pod_name _HOSTNAME hostname host instance nodename logStreamName".split(" ");
/** Fields whose nested object may name the host, as in `"kubernetes": { "pod_name": "loki-0" }`. */
const HOST_HOLDERS = "host stream labels kubernetes resource fields _source pod @logStream".split(" ");
const DEPTH_MAX = 6;
/** A quick test that spares us parsing JSON without log lines, such as a list of members. */
const MAY_HOLD_LOG = new RegExp(String.raw`${LEVEL}|(?:${LINE_FIELDS.join("|")}|msg)\\?"|\bmsg=`);
/** One line of pretty-printed JSON. `JSON_FIELD` matches only a string field, and captures its name and quoted value. */
const JSON_FIELD = /^\s*"([^"]{1,80})"\s*:\s*(".*?),?$/;
const JSON_PART =
  /^\s*(?:[[\]{}]+,?|"[^"]{1,80}"\s*:\s*(?:[[{]+|[\d.]+|true|false|null|"(?:[^"\\]|\\.)*"),?)$/;

/**
 * The log lines in a one-line JSON value, or in one `"message": "…"` line of pretty-printed JSON. Empty if there are
 * none.
 */
export function openJson(outer: Opened): readonly Opened[] {
  const { text } = outer;
  if (!/^\s*[[{"]/.test(text) || !MAY_HOLD_LOG.test(text)) return [];
  const json = /^\s*[[{]/.test(text) ? parseJson(text) : undefined;
  if (json?.ok === true) return findMessages(json.value, outer, 0);
  const [, name = "", quoted] = JSON_FIELD.exec(text) ?? [];
  const line = quoted === undefined ? undefined : unquote(quoted);
  if (line === undefined || !(LINE_FIELDS.includes(name) || startsMessage(line) || DATED.test(line)))
    return [];
  return [{ ...outer, text: line }];
}

/** The text of a JSON string. */
export function unquote(quoted: string): string | undefined {
  const json = parseJson(quoted);
  return json.ok ? asText(json.value)?.trimEnd() : undefined;
}

/** Searches a JSON value recursively for log lines. A nested line inherits the host of the objects around it. */
function findMessages(value: unknown, outer: Opened, depth: number): readonly Opened[] {
  if (depth > DEPTH_MAX) return [];

  const list = asList(value);
  if (list !== undefined)
    return list.flatMap((item) => {
      if (typeof item !== "string") return findMessages(item, outer, depth + 1);
      return startsMessage(item) ? [{ ...outer, text: item.trimEnd() }] : [];
    });

  const record = asRecord(value);
  if (record === undefined) return [];

  const host = findHost(record) || outer.host;
  const time = outer.time || firstText(record, TIME_FIELDS);
  const own = asText(field(record, "@message"));
  if (own !== undefined && field(record, "@level") !== undefined && !isDated(own))
    return [{ host, time, text: "", fields: record }];

  const values = Object.values(record);
  const line =
    asText(values.find((one) => typeof one === "string" && DATED.test(one))) ??
    LINE_FIELDS.map((name) => lineIn(field(record, name))).find((one) => one !== undefined);
  if (line !== undefined) return [{ host, time, text: line.trimEnd() }];
  if (typeof field(record, "msg") === "string") return [{ host, time, text: "", fields: record }];

  return values.flatMap((one) => findMessages(one, { ...outer, host }, depth + 1));
}

function firstText(record: JsonRecord, names: readonly string[]): string {
  return (
    asText(names.map((name) => field(record, name)).find((one) => typeof one === "string" && one !== "")) ??
    ""
  );
}

/**
 * The text of a message field. journalctl writes a message with color codes as an array of bytes, which is decoded
 * here.
 */
function lineIn(value: unknown): string | undefined {
  const bytes = asList(value);
  if (bytes === undefined || bytes.length === 0) return asText(value);
  return bytes.every((byte) => typeof byte === "number" && byte >= 0 && byte < 256)
    ? removeColors(bytes.map((byte) => String.fromCharCode(Number(byte))).join(""))
    : undefined;
}

function findHost(record: JsonRecord, depth = 0): string {
  let host = firstText(record, HOST_FIELDS);
  for (const name of depth > 2 ? [] : HOST_HOLDERS) {
    const holder = asRecord(field(record, name));
    if (holder !== undefined) host ||= findHost(holder, depth + 1) || firstText(holder, ["name"]);
  }
  return host;
}

/** Whether this is one line of pretty-printed JSON, such as `},` or `"port": 8301,`. */
export function isJsonPart(line: string): boolean {
  return JSON_PART.test(line.slice(0, 2_000));
}

const MESSAGE_COLUMN = /^(?:@?message|_?line|log|_raw|content|text|body|textpayload)$/i;
const HOST_COLUMN =
  /^(?:.*\.)?(?:pod(?:[._]name)?|host(?:name)?(?:\.name)?|_hostname|instance|@?logstream(?:name)?)$/i;
const COLUMNS_MAX = 200;

/**
 * If the line is the header of a CSV export of logs, the index of its host column, or -1 if it has none. Otherwise
 * undefined.
 */
export function findHostColumn(header: string): number | undefined {
  const cells = header.length < 2_000 && /[,;\t]/.test(header) ? splitCsv(header) : [];
  if (!cells.some((cell) => MESSAGE_COLUMN.test(cell.trim()))) return undefined;
  if (!cells.every((cell) => /^[\w@ .:-]{0,60}$/.test(cell))) return undefined;
  return cells.findIndex((cell) => HOST_COLUMN.test(cell.trim()));
}

/** The log line in a CSV row. A row without quoted cells is left alone: its first cells are stripped like any prefix. */
export function openCsv(outer: Opened, hostColumn: number): readonly Opened[] {
  const cells = /^"|[,;\t]"/.test(outer.text) ? splitCsv(outer.text) : [];
  const text = cells.find(startsMessage);
  return text === undefined ? [] : [{ ...outer, host: cells[hostColumn] || outer.host, text }];
}

/**
 * Splits a row as in RFC 4180, but also at `;` and tabs. The last cell may lack its closing quote, since it may
 * continue on the next line. Empty if the line isn't CSV.
 */
function splitCsv(line: string): string[] {
  const cells: string[] = [];
  const cell = /(?:"((?:[^"]|"")*)(?:"|$)|([^,;\t"]*))(?:[,;\t]|$)/y;
  while (cell.lastIndex < line.length && cells.length < COLUMNS_MAX) {
    const match = cell.exec(line);
    if (match === null) return [];
    cells.push(match[1]?.replaceAll('""', '"') ?? match[2] ?? "");
  }
  return cells.length > 1 ? cells : [];
}
