/**
 * Patterns and quick tests that several stages of `../paste.ts` share, mostly to tell whether a line belongs to a table
 * (`web-7  10.1.0.7:8301  alive …`) or to a log (`2026/11/23 01:36:48 [INFO] serf: …`). The constants that are strings
 * are regex sources, for use inside other patterns.
 */

/** Serf's words for the state of a member. */
export const STATE = "(?:alive|leaving|left|failed|none)";
export const IPV4 = String.raw`\d{1,3}(?:\.\d{1,3}){3}`;
/** Wherever it stands. It has all eight groups or `::`, so it is no time of day. */
const IPV6 = String.raw`(?:[\da-f]{1,4}:){7}[\da-f]{1,4}|(?:[\da-f]{1,4}:){1,6}(?::[\da-f]{1,4}){1,6}`;
/** An IP address of either family that isn't a part of something longer, without its brackets. */
export const IP = String.raw`(?:(?<![\d.])${IPV4}|(?<![\w:])(?:${IPV6}))`;

/** The beginning of the header of a member list or of Raft's peers. */
export const TABLE_HEADER = /(?:Node\s+(?:Address\s+Status|ID\s+Address)|Name\s+Address\s+Port\s+Status)\s/;
/** A member's row, or a Nomad server's: the end of an address or a port, then a state. */
export const TABLE_ROW = new RegExp(String.raw`\d\s+${STATE}(?:\s|$)`);
/** A member's row whose address has its port. */
export const ROW_WITH_PORT = new RegExp(String.raw`:\d{1,5}\s+${STATE}(?:\s|$)`);

export const LEVEL_NAME = "(?:TRACE|DEBUG|INFO|WARN|ERR|ERROR)";
export const LEVEL = String.raw`\[${LEVEL_NAME}\]`;
export const ISO_TIME = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?`;
/** The time as Go's own logger writes it. */
export const GO_TIME = String.raw`\d{4}/\d\d/\d\d \d\d:\d\d:\d\d(?:\.\d{1,9})?`;
/** A logger of Consul or Nomad, such as `agent.server.raft`. */
export const LOGGER = String.raw`(?:agent|nomad)(?:\.[\w-]+)+`;
/** The date and the level with which Serf, Consul and Nomad begin a log line. */
export const DATED = new RegExp(`(?:${GO_TIME}|${ISO_TIME}) ${LEVEL}(?: |$)`);
/** The beginning of a log line without a date: a level, JSON, logfmt, or a library's name. */
const UNDATED = new RegExp(
  String.raw`^\s*(?:${LEVEL} |\{"@?\w+"|(?:\w+=(?:"[^"]*"|\S*) ){0,9}msg=|(?:serf|memberlist|raft): )`,
);

/** This many characters are enough to classify a line. The limit bounds the time spent on a long one. */
export const HEAD_CHARS = 1_000;
/** The longest prefix that a shipper or a viewer puts before a log line. */
export const PREFIX_CHARS = 400;
/** No terminal is narrower, so a shorter line was not wrapped. */
export const SCREEN_WIDTH_MIN = 40;

/** Whether the line has a date and a level, whatever stands before them. */
export function isDated(text: string): boolean {
  return DATED.test(text.slice(0, PREFIX_CHARS));
}

/** Whether a log message begins in this line, with or without a date. */
export function startsMessage(text: string): boolean {
  return isDated(text) || UNDATED.test(text.slice(0, PREFIX_CHARS));
}

/** Whether the line looks like the header of a member or Raft table, or like a member's row. */
export function isTableLine(text: string): boolean {
  const head = text.slice(0, HEAD_CHARS);
  return TABLE_ROW.test(head) || TABLE_HEADER.test(head);
}

/** Whether the line begins with this prefix, or with one that differs only in its digits. */
export function hasPrefixLike(text: string, prefix: string): boolean {
  const shape = (part: string): string => part.replace(/\d/g, "0").trimEnd();
  return shape(text.slice(0, prefix.length)) === shape(prefix);
}

/** Whether the text has an odd number of double quotes. */
export function hasOpenQuote(text: string): boolean {
  return text.split('"').length % 2 === 0;
}
