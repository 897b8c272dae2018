/** Finds log lines in the JSON or CSV that a log store exports. `envelope.ts` opens each of them further. */
import { asList, asRecord, asText, field, parseJson, type JsonRecord } from "../../../base/foreignJson.ts";
import { removeColors } from "../cleanup/decode.ts";
import { DATED, isDated, LEVEL, startsMessage } from "../text/tokens.ts";

/** A message, and what its envelope says about it. */
export interface Opened {
  /** Which machine, container or file it comes from; "" if the envelope does not say. */
  readonly host: string;
  /** The envelope's time, as written there; "" without one. */
  readonly time: string;
  /** More lines may follow the first one. */
  readonly text: string;
  /** In place of `text`, where the program itself logs in JSON. */
  readonly fields?: JsonRecord;
}

/** Fields that hold a line as it was written, and those that say when and where. */
const LINE_FIELDS = ["MESSAGE", "message", "log", "line", "_raw", "textPayload", "body", "@message"];
const TIME_FIELDS = ["@timestamp", "time", "timestamp"];
const HOST_FIELDS = "pod pod_name _HOSTNAME hostname host instance nodename logStreamName".split(" ");
const HOST_HOLDERS = "host stream labels kubernetes resource fields _source pod @logStream".split(" ");
const DEPTH_MAX = 6;
/** A list of members has none of these. */
const MAY_HOLD_LOG = new RegExp(String.raw`${LEVEL}|(?:${LINE_FIELDS.join("|")}|msg)\\?"|\bmsg=`);
/** Lines of JSON that was printed over several lines. */
const JSON_FIELD = /^\s*"([^"]{1,80})"\s*:\s*(".*?),?$/;
const JSON_PART =
  /^\s*(?:[[\]{}]+,?|"[^"]{1,80}"\s*:\s*(?:[[{]+|[\d.]+|true|false|null|"(?:[^"\\]|\\.)*"),?)$/;

/** The messages in a line of JSON, or in one field of JSON that has several lines. */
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

/** journalctl writes a message with colors in it as a list of bytes. */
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

/** Whether this is one line of JSON that was printed over several. */
export function isJsonPart(line: string): boolean {
  return JSON_PART.test(line.slice(0, 2_000));
}

const MESSAGE_COLUMN = /^(?:@?message|_?line|log|_raw|content|text|body|textpayload)$/i;
const HOST_COLUMN =
  /^(?:.*\.)?(?:pod(?:[._]name)?|host(?:name)?(?:\.name)?|_hostname|instance|@?logstream(?:name)?)$/i;
const COLUMNS_MAX = 200;

/** Where the header of a CSV export has the host, -1 if nowhere; undefined for any other line. */
export function findHostColumn(header: string): number | undefined {
  const cells = header.length < 2_000 && /[,;\t]/.test(header) ? splitCsv(header) : [];
  if (!cells.some((cell) => MESSAGE_COLUMN.test(cell.trim()))) return undefined;
  if (!cells.every((cell) => /^[\w@ .:-]{0,60}$/.test(cell))) return undefined;
  return cells.findIndex((cell) => HOST_COLUMN.test(cell.trim()));
}

/** The message in a row of CSV. Without quotes, a row is like any other line with a prefix. */
export function openCsv(outer: Opened, hostColumn: number): readonly Opened[] {
  const cells = /^"|[,;\t]"/.test(outer.text) ? splitCsv(outer.text) : [];
  const text = cells.find(startsMessage);
  return text === undefined ? [] : [{ ...outer, host: cells[hostColumn] || outer.host, text }];
}

/** Source: RFC 4180, with the delimiters of spreadsheets too. The last cell may go on in the next line. */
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
