/**
 * Messages for users, as data: an English pattern and its arguments. A message becomes text only where it is
 * shown, in the reader's language. Redaction replaces the arguments and never reads the pattern.
 *
 *     msg`${count}{One member|# members} of ${datacenter} ${count}{is|are} in this pool.`
 *
 * A number before `{…|…}` selects the first form if it is 1 and the second otherwise, and replaces `#`.
 */
import { escapeLines } from "./controlChars.ts";

export interface Sentence {
  /**
   * English, with `{0}` for the first argument. It is the key of its translation, as with `vscode.l10n.t`.
   */
  readonly pattern: string;
  readonly args: readonly MessageArgument[];
}

/** A plain string is shown as it is: a name, or what another program said. */
export type Message = Sentence | string;
export type MessageArgument = Message | number;

/** Translations by their English patterns. */
export type Bundle = Readonly<Record<string, string>>;

export const ENGLISH: Bundle = {};
let language = ENGLISH;

/** Sets the reader's language, for this thread. */
export function setBundle(bundle: Bundle): void {
  language = bundle;
}

export function getBundle(): Bundle {
  return language;
}

const patterns = new WeakMap<TemplateStringsArray, string>();

/** A whole sentence or label, never a part of one: other languages have another word order. */
export function msg(parts: TemplateStringsArray, ...args: readonly MessageArgument[]): Sentence {
  let pattern = patterns.get(parts);
  if (pattern === undefined) {
    // In the code, a long sentence may be on several lines.
    pattern = parts.reduce((all, part, at) => `${all}{${at - 1}}${part}`).replace(/\s*\n\s*/g, " ");
    patterns.set(parts, pattern);
  }
  return { pattern, args };
}

/** Like `msg`, for text that is shown right away. */
export function t(parts: TemplateStringsArray, ...args: readonly MessageArgument[]): string {
  return textOf(msg(parts, ...args));
}

/** A technical term that is neither translated nor redacted, such as `LAN`. Only literal types compile. */
export function term<Word extends string>(word: string extends Word ? never : Word): Sentence {
  return { pattern: word, args: [] };
}

const PLACEHOLDER = /\{(\d+)\}(?:\{([^{}|]*)\|([^{}|]*)\})?/g;

/** No other pattern has these spellings of its first argument. */
const HEADING = "{00}";
const SEQUEL = "{000}";
const LONE_STOP = /^((?:(?!\. ).)*)\.$/;
const FIRST_SENTENCE = /^.*?(?:\. |$)/;

/** Shows a sentence without its full stop. Several sentences keep theirs. */
export function asHeading(sentence: Message): Message {
  return { pattern: HEADING, args: [sentence] };
}

/** Shows only what follows the first sentence. */
export function afterFirstSentence(sentences: Message): Message {
  const rest = { pattern: SEQUEL, args: [sentences] };
  return textOf(rest) === "" ? "" : rest;
}

/** The text of a message. Arguments come from the network, so their control characters are replaced. */
export function textOf(message: Message, bundle = language): string {
  if (typeof message === "string") return message;
  const { pattern, args } = message;
  if (pattern === HEADING) return textOf(joinMessages(args), bundle).replace(LONE_STOP, "$1");
  if (pattern === SEQUEL) return textOf(joinMessages(args), bundle).replace(FIRST_SENTENCE, "");

  const translated = Object.hasOwn(bundle, pattern) ? bundle[pattern] : undefined;
  return (translated ?? pattern).replace(PLACEHOLDER, (_, at: string, one?: string, other?: string) => {
    const arg = args[Number(at)] ?? "";
    if (typeof arg === "object") return textOf(arg, bundle);
    if (typeof arg === "string") return escapeLines(arg);
    return ((arg === 1 ? one : other) ?? "#").replaceAll("#", String(arg));
  });
}

/** A copy of the message with `change` applied to each string argument, at any depth. */
export function mapArguments(message: Message, change: (text: string) => string): Message {
  if (typeof message === "string") return change(message);
  const args = message.args.map((arg) => (typeof arg === "number" ? arg : mapArguments(arg, change)));
  return { pattern: message.pattern, args };
}

/** Whether this name is among the message's arguments, at any depth. */
export function mentions(message: MessageArgument, name: string): boolean {
  return typeof message === "object" ? message.args.some((arg) => mentions(arg, name)) : message === name;
}

export function isSentence(value: unknown): value is Sentence {
  const { pattern, args } = (value ?? {}) as Partial<Record<keyof Sentence, unknown>>;
  return typeof pattern === "string" && Array.isArray(args);
}

/** Joins sentences, or the items of a list. Empty ones are left out. */
export function joinMessages(all: readonly MessageArgument[], between = " "): Message {
  const args = all.filter((each) => each !== "");
  return args.length === 0 ? "" : { pattern: args.map((_, at) => `{${at}}`).join(between), args };
}

/** `a, b, c`; with more than `max` items, `a, b, c and 4 more`. */
export function series(all: readonly MessageArgument[], max = Infinity): Message {
  const shown = joinMessages(all.slice(0, max), ", ");
  return all.length > max ? msg`${shown} and ${all.length - max} more` : shown;
}

/** Like `series`, but with "and" before the last item: `a, b and c`. */
export function listed(all: readonly MessageArgument[], max = 3): Message {
  const last = all.at(-1) ?? "";
  return all.length < 2 || all.length > max ? series(all, max) : msg`${series(all.slice(0, -1))} and ${last}`;
}

/** `a or b`. */
export function either([first = "", ...others]: readonly Message[]): Message {
  return others.reduce((before, next) => msg`${before} or ${next}`, first);
}

/** The messages without duplicates, in their order. */
export function distinct(all: readonly Message[]): Message[] {
  return [...new Map(all.map((each) => [textOf(each, ENGLISH), each])).values()];
}

/** No joined message begins with a space, so this pattern marks its argument. */
const TECHNICAL = " {0}";

/** A detail such as an HTTP error, with a space before it. Reports show it, and pages to a person leave it out. */
export function technical(detail: Message): Message {
  return detail === "" ? "" : { pattern: TECHNICAL, args: [detail] };
}

/** The details that `withoutTechnical` leaves out. */
export function technicalIn(message: MessageArgument): MessageArgument[] {
  if (typeof message !== "object") return [];
  return message.pattern === TECHNICAL ? [...message.args] : message.args.flatMap(technicalIn);
}

export function withoutTechnical(message: Message): Message {
  if (typeof message === "string") return message;
  if (message.pattern === TECHNICAL) return "";
  return {
    ...message,
    args: message.args.map((arg) => (typeof arg === "number" ? arg : withoutTechnical(arg))),
  };
}
