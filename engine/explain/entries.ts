/**
 * Splits a selected text into messages. It may have the log formats of the agents, of what wraps them, or be a bare
 * error. A message of several lines stays one. Never throws; bounded by the limits below.
 */
import {
  continuationEnd,
  hostColumnOf,
  isJsonPart,
  isViewersOwn,
  openEnvelope,
  withoutEnvelope,
  type Opened,
} from "../evidence/parse/envelope.ts";
import { readLogLine } from "../evidence/parse/logLine.ts";
import { splitLines } from "../evidence/parse/lines.ts";
import { joinWrappedLogs } from "../evidence/parse/wrapped.ts";

export interface Entry {
  /** First and last line in the text, from 1. */
  readonly line: number;
  readonly lineEnd: number;
  /** As written, such as `WARN`; "" if there is none. */
  readonly level: string;
  /** Such as `agent.server.memberlist.lan`; "" if there is none. */
  readonly logger: string;
  /** Loki, Tempo, Mimir, Alertmanager or another program that keeps a ring wrote it. */
  readonly isRing: boolean;
  /** The first line of the message, without time, level and logger. */
  readonly message: string;
  /** The other lines of the message. */
  readonly more: readonly string[];
}

/** The beginning of a message tells what it means; long ones end with a list of servers. */
const MESSAGE_CHARS_MAX = 2_000;
const MORE_LINES_MAX = 100;

/** Splits a text into messages; skips empty lines. */
export function readEntries(text: string): readonly Entry[] {
  const { lines } = splitLines(text);
  joinWrappedLogs(lines);
  const entries: Entry[] = [];
  let at = 0;
  while (at < lines.length) {
    const whole = lines[at] ?? "";
    at += 1;
    if (whole.trim() === "") continue;
    const from = at;
    at = continuationEnd(lines, from);
    const below = lines
      .slice(from, Math.min(at, from + MORE_LINES_MAX))
      .map((line) => cut(withoutEnvelope(line, whole)));
    for (const opened of isEnvelopeOnly(whole) ? [] : openEnvelope(whole)) {
      const head = headOf(opened);
      const more = [...head.more, ...below].filter(isWord);
      entries.push({ line: from, lineEnd: at, ...head, more });
    }
  }
  return entries;
}

type Head = Omit<Entry, "line" | "lineEnd">;

/** A line that its agent did not write: a part of an export, or a viewer's own words. */
function isEnvelopeOnly(line: string): boolean {
  if (isViewersOwn(line) || hostColumnOf(line) !== undefined) return true;
  return isJsonPart(line) && openEnvelope(line).every(({ text }) => isJsonPart(text));
}

function headOf(opened: Opened): Head {
  const logged = readLogLine(opened);
  if (logged === undefined) return bare(opened.text);
  const { level, logger, product, text, reason } = logged;
  const [first = "", ...more] = text.split("\n");
  return {
    level: level === "ERR" ? "ERROR" : level,
    logger,
    isRing: product === "ring",
    message: cut(first),
    more: [...more, reason].map(cut),
  };
}

/** Reads a line without time and level: a message as people quote it, or a line of a banner. */
function bare(text: string): Head {
  const [first = "", ...more] = text.split("\n").map(cut);
  const [, logger = "", message = first] = /^((?:agent|nomad)(?:\.\w+)+): (.+)$/.exec(first) ?? [];
  return { level: "", logger, isRing: false, message, more };
}

function cut(text: string): string {
  return text.slice(0, MESSAGE_CHARS_MAX).trim();
}

/** Skips a line with only a closing quote. */
function isWord(line: string): boolean {
  return line !== "" && line !== '"';
}
