/** Explains each log line or error of a text. Says so if a message is not known, and names the most similar known ones. */
import { hideSecretsOf } from "../../base/hideSecrets.ts";
import { detached } from "../../base/json.ts";
import { msg, mapArguments, type Sentence, type Message } from "../../base/message.ts";
import {
  continuationEnd,
  hostColumnOf,
  isJsonPart,
  isViewersOwn,
  openEnvelope,
  withoutEnvelope,
  type Opened,
} from "../input/envelope.ts";
import { isItem, splitLines } from "../input/lines.ts";
import { readLogLine } from "../input/logLine.ts";
import { joinWrappedLogs } from "../input/wrapped.ts";
import { FIRST } from "../verdict/steps.ts";
import type { Cause, Explanation } from "./explanation.ts";
import { EXPLANATIONS } from "./families.ts";
import { CAUSES } from "./families/causes.ts";

/** An explanation with the names of this line filled in. */
export interface Filled<Of extends Explanation | Cause> {
  readonly of: Of;
  /** The member that the line is about; undefined if it names none. */
  readonly member: string | undefined;
  readonly means: Message;
  readonly todo: Message;
}

/** What we know of a message. Only a whole match is `known`, because a similar line may mean the contrary. */
export type Answer =
  | { readonly kind: "known"; readonly explanation: Filled<Explanation> }
  | { readonly kind: "unknown"; readonly nearest: readonly Explanation[] };

/** One message, or the first of several with the same meaning. */
export interface Explained {
  readonly entry: Entry;
  /** Messages that have the same explanation and the same reasons. */
  readonly count: number;
  /** Members that only the other messages name, as many as fit into a line. */
  readonly others: readonly string[];
  readonly answer: Answer;
  readonly causes: readonly Filled<Cause>[];
}

/** A kind of which more messages may come. */
interface OpenKind extends Explained {
  count: number;
  readonly others: string[];
}

export interface ExplainedText {
  readonly explained: readonly Explained[];
  readonly messages: number;
  readonly unknown: number;
  /** The text has more kinds of messages than we keep. */
  readonly isCutOff: boolean;
}

/** Explains all messages of a text, in the order in which their kinds appear. Never throws. */
export function explain(text: string): ExplainedText {
  const explainer = new Explainer();
  for (let at = 0; at < text.length; at += PART_CHARS) explainer.add(text.slice(at, at + PART_CHARS));
  return explainer.end();
}

/** Characters read at once. */
const PART_CHARS = 262_144;
/** Longest message; a longer one is explained by what was read so far. */
const OPEN_CHARS_MAX = 8 * PART_CHARS;
/** Most kinds of messages that we keep; in a text that is no log, each line is a new kind. */
const KINDS_MAX = 5_000;
const OTHERS_MAX = 8;

/** Explains a text that comes in pieces, such as a day's journal. Memory grows only with the number of kinds. */
export class Explainer {
  private readonly kinds = new Map<string, OpenKind>();
  private messages = 0;
  private unknown = 0;
  private isCutOff = false;
  /** The last line before the message that is taken, or the list that it is in: it may say that this is a secret. */
  private above = "";
  /** The part that is not explained yet, from the start of a message that may go on. */
  private open = "";
  /** Number of lines before `open`. */
  private linesBefore = 0;

  add(text: string): void {
    this.open += text;
    while (this.open.length >= PART_CHARS && this.readOpen()) continue;
  }

  end(): ExplainedText {
    for (const entry of readEntries(this.open)) this.take(entry);
    this.open = "";
    return {
      explained: [...this.kinds.values()],
      messages: this.messages,
      unknown: this.unknown,
      isCutOff: this.isCutOff,
    };
  }

  /** Takes all messages but the last, which may be incomplete. Returns whether there were any. */
  private readOpen(): boolean {
    const entries = readEntries(this.open);
    const last = entries.at(-1);
    if (last === undefined || entries.length < 2) {
      if (this.open.length < OPEN_CHARS_MAX) return false;
      if (last !== undefined) this.take(last);
      this.moveTo(Infinity);
      return false;
    }
    for (const entry of entries.slice(0, -1)) this.take(entry);
    this.moveTo(last.line);
    return true;
  }

  /** Drops the lines before this one, counted from 1. */
  private moveTo(line: number): void {
    let at = 0;
    for (let passed = 1; passed < line; passed += 1) {
      const newline = this.open.indexOf("\n", at);
      if (newline < 0) {
        at = this.open.length;
        break;
      }
      at = newline + 1;
      this.linesBefore += 1;
    }
    this.open = this.open.slice(at);
  }

  private take(entry: Entry): void {
    const known = explanationOf(entry.message);
    const causes = causesIn(
      entry.more.length === 0 ? entry.message : [entry.message, ...entry.more].join("\n"),
    );
    this.messages += 1;
    if (known === undefined && causes.length === 0) this.unknown += 1;
    const key = keyOf(entry, known, causes);
    const before = this.kinds.get(key);
    if (before !== undefined) countMore(before, known?.match.groups?.["member"]);
    else if (this.kinds.size >= KINDS_MAX) this.isCutOff = true;
    else {
      const answer = answerWith(known, entry);
      const filled = causes.map((cause) => fill(cause, entry));
      const one = withoutSecrets({ entry, answer, causes: filled }, this.above);
      const [line, lineEnd] = [entry.line + this.linesBefore, entry.lineEnd + this.linesBefore];
      this.kinds.set(key, { ...one, entry: detached({ ...one.entry, line, lineEnd }), count: 1, others: [] });
    }
    const last = entry.more.at(-1) ?? entry.message;
    this.above = isItem(last) ? `${this.above}\n  ${last}`.slice(-ABOVE_CHARS_MAX) : last;
  }
}

const ABOVE_CHARS_MAX = 2_000;

/** Explanations are pasted into tickets. */
function withoutSecrets(
  { entry, answer, causes }: Pick<Explained, "entry" | "answer" | "causes">,
  above: string,
): Pick<Explained, "entry" | "answer" | "causes"> {
  const hide = hideSecretsOf([[above, entry.message, ...entry.more].join("\n  ")]);
  const message = hide(entry.message);
  // By itself, a node ID looks like a token. The message shows which it is.
  const hideFact = (fact: string): string => (message.includes(fact) ? fact : hide(fact));
  const hidden = <Of extends Explanation | Cause>(filled: Filled<Of>): Filled<Of> => ({
    ...filled,
    means: mapArguments(filled.means, hideFact),
    todo: mapArguments(filled.todo, hideFact),
  });
  return {
    entry: { ...entry, message, more: entry.more.map(hide) },
    answer: answer.kind === "known" ? { ...answer, explanation: hidden(answer.explanation) } : answer,
    causes: causes.map(hidden),
  };
}

function countMore(one: OpenKind, member: string | undefined): void {
  one.count += 1;
  const first = one.answer.kind === "known" ? one.answer.explanation.member : undefined;
  if (member === undefined || member === first || one.others.length >= OTHERS_MAX) return;
  if (!one.others.includes(member)) one.others.push(detached(member));
}

/** Who wrote the line. */
type Writer = Pick<Entry, "isRing" | "logger">;

/** What matches a message. Sentences are made only for the first message of a kind. */
interface Matched<Of extends Explanation | Cause> {
  readonly of: Of;
  readonly match: RegExpExecArray;
}

/** The letters with which each line of a pattern begins; "" if it may begin in several ways. */
function beginningOf({ source, ignoreCase }: RegExp): string {
  return ignoreCase || source.includes("|^") ? "" : (/^\^([\w :]*)(?![?*{])/.exec(source)?.[1] ?? "");
}

const BEGINNINGS = EXPLANATIONS.map((of) => ({ of, beginning: beginningOf(of.line) }));
/** By a message's first character, the explanations that may fit, in their order. */
const CANDIDATES = new Map<string, typeof BEGINNINGS>();

function explanationOf(message: string): Matched<Explanation> | undefined {
  const first = message.charAt(0);
  const candidates =
    CANDIDATES.get(first) ??
    BEGINNINGS.filter(({ beginning }) => beginning === "" || beginning.startsWith(first));
  if (first <= "~") CANDIDATES.set(first, candidates);
  for (const { of, beginning } of candidates) {
    if (!message.startsWith(beginning)) continue;
    const match = of.line.exec(message);
    if (match !== null) return { of, match };
  }
  // Serf's agent writes `agent: ` as part of the message; for Consul it is the logger's name. `==> ` is a command's.
  const prefix = /^(?:agent: |==> )/.exec(message)?.[0];
  return prefix === undefined ? undefined : explanationOf(message.slice(prefix.length));
}

function answerWith(known: Matched<Explanation> | undefined, entry: Entry): Answer {
  return known === undefined
    ? { kind: "unknown", nearest: nearestTo(entry.message) }
    : { kind: "known", explanation: fill(known, entry) };
}

function causesIn(text: string): Matched<Cause>[] {
  const found: Matched<Cause>[] = [];
  for (const of of CAUSES) {
    const match = of.words.exec(text);
    if (match !== null) found.push({ of, match });
  }
  return found;
}

/** A place for a name of the line: `{from}`, `{from|A program}`, or `{member}{old}` for whichever the line has. */
const PLACE = /(?:\{\w+(?:\|[\w ]+)?\})+/g;

/** A text of the catalog as a sentence; `factOf` gives what a line has under a name. */
export function sentenceOf(text: string, factOf: (name: string) => Message = () => ""): Sentence {
  const facts: Message[] = [];
  const pattern = text.replace(PLACE, (place) => {
    const [names = "", otherwise] = place.slice(1, -1).split("|");
    const found = names
      .split("}{")
      .map(factOf)
      .find((fact) => fact !== "");
    facts.push(
      found ?? (otherwise === undefined ? msg`(not in this line)` : { pattern: otherwise, facts: [] }),
    );
    return `{${facts.length - 1}}`;
  });
  return { pattern, facts };
}

function fill<Of extends Explanation | Cause>(
  { of, match: { groups } }: Matched<Of>,
  { isRing, logger }: Writer,
): Filled<Of> {
  const factOf = (name: string): Message => {
    if (name === "saveRaft") return FIRST[/^nomad\b/.test(logger) ? "saveNomadRaft" : "saveRaft"];
    const found = groups?.[name]?.trim() ?? "";
    return name.startsWith("url") ? addressInUrl(found) : found;
  };
  return {
    of,
    member: groups?.["member"],
    means: sentenceOf(of.means, factOf),
    todo: sentenceOf((isRing ? of.todoInRing : undefined) ?? of.todo, factOf),
  };
}

/** `10.2.0.1%3A4648` as it was typed. Anything that is no address stays as the log has it. */
function addressInUrl(text: string): string {
  const typed = text.replace(/%3A/gi, ":").replace(/%5B/gi, "[").replace(/%5D/gi, "]");
  return /^[\w.:[\]-]+$/.test(typed) ? typed : text;
}

/** Messages with the same key count as one kind. Unknown ones are told apart by their words, without numbers. */
function keyOf(
  { message }: Entry,
  known: Matched<Explanation> | undefined,
  causes: readonly Matched<Cause>[],
): string {
  const kind = known === undefined ? `?${message.replace(/\d+/g, "#").slice(0, 200)}` : known.of.id;
  return causes.reduce((key, { of }) => `${key}|${of.id}`, kind);
}

const NEAREST_MAX = 3;
/** At least half of the words in common (Dice's coefficient); below that, a similarity is chance. */
const LIKENESS_MIN = 0.5;
const WORDS_MAX = 60;

const KNOWN = EXPLANATIONS.map((explanation) => ({ explanation, words: wordsOf(explanation.example) }));

/**
 * Finds known lines that share most words with an unknown one: a hint where to read, never an answer.
 * At most three, the most similar first; none if nothing is similar enough.
 */
function nearestTo(message: string): readonly Explanation[] {
  const words = wordsOf(message);
  if (words.size < 2) return [];
  return KNOWN.map(({ explanation, words: known }) => ({ explanation, likeness: likeness(words, known) }))
    .filter(({ likeness }) => likeness >= LIKENESS_MIN)
    .sort((a, b) => b.likeness - a.likeness)
    .slice(0, NEAREST_MAX)
    .map(({ explanation }) => explanation);
}

/** The fixed words of a line. A word with digits is a name or a number of this one case. */
function wordsOf(text: string): ReadonlySet<string> {
  const words = text.toLowerCase().match(/[a-z][a-z'/-]*(?![\w.:]*\d)/g) ?? [];
  return new Set(words.slice(0, WORDS_MAX));
}

function likeness(one: ReadonlySet<string>, other: ReadonlySet<string>): number {
  let common = 0;
  for (const word of one) if (other.has(word)) common += 1;
  return (2 * common) / (one.size + other.size);
}

// Splits a selected text into messages. It may have the log formats of the agents, of what wraps them, or be a bare
// error. A message of several lines stays one. Never throws; bounded by the limits below.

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
