/**
 * What Lanekeeper says, as data: a pattern of our own words, and the arguments of one case. Words are made only where they are
 * shown, in the reader's language; redaction replaces args and never reads a pattern.
 *
 *     msg`${count}{One member|# members} of ${datacenter} ${count}{is|are} in this pool.`
 *
 * A number before `{…|…}` is not printed: it chooses the first form if it is 1, and stands for `#`.
 */
import { escapeControlChars } from "./controlChars.ts";

export interface Sentence {
  /** English, with `{0}` for the first arg. It is the key of its translation, as with `vscode.l10n.t`. */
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

/** The same, for text that is shown right away. */
export function t(parts: TemplateStringsArray, ...args: readonly MessageArgument[]): string {
  return textOf(msg(parts, ...args));
}

/** A word of the field that no language translates and no redaction hides, such as `LAN`. Only known words compile. */
export function term<Word extends string>(word: string extends Word ? never : Word): Sentence {
  return { pattern: word, args: [] };
}

const PLACE = /\{(\d+)\}(?:\{([^{}|]*)\|([^{}|]*)\})?/g;

/** Facts come from the network: a mark that turns the writing direction would let two names change places. */
export function textOf(words: Message, bundle = language): string {
  if (typeof words === "string") return words;
  const { pattern, args } = words;
  const translated = Object.hasOwn(bundle, pattern) ? bundle[pattern] : undefined;
  return (translated ?? pattern).replace(PLACE, (_, at: string, one?: string, other?: string) => {
    const arg = args[Number(at)] ?? "";
    if (typeof arg === "object") return textOf(arg, bundle);
    if (typeof arg === "string") return arg.replace(/[^\n]+/g, (line) => escapeControlChars(line));
    return ((arg === 1 ? one : other) ?? "#").replaceAll("#", String(arg));
  });
}

/** The same words with each name and foreign text changed. */
export function mapArguments(words: Message, change: (text: string) => string): Message {
  if (typeof words === "string") return change(words);
  const args = words.args.map((arg) => (typeof arg === "number" ? arg : mapArguments(arg, change)));
  return { pattern: words.pattern, args };
}

export function isSentence(value: unknown): value is Sentence {
  const { pattern, args } = (value ?? {}) as Partial<Record<keyof Sentence, unknown>>;
  return typeof pattern === "string" && Array.isArray(args);
}

/** Whole sentences one after the other, or the items of a list. Those that are "" are left out. */
export function joinMessages(all: readonly MessageArgument[], between = " "): Message {
  const args = all.filter((each) => each !== "");
  return args.length === 0 ? "" : { pattern: args.map((_, at) => `{${at}}`).join(between), args };
}

/** `a, b, c`; of more than `max`, `a, b, c and 4 more`. */
export function series(all: readonly MessageArgument[], max = Infinity): Message {
  const shown = joinMessages(all.slice(0, max), ", ");
  return all.length > max ? msg`${shown} and ${all.length - max} more` : shown;
}

/** The same as `a, b and c`. */
export function listed(all: readonly MessageArgument[], max = 3): Message {
  const last = all.at(-1) ?? "";
  return all.length < 2 || all.length > max ? series(all, max) : msg`${series(all.slice(0, -1))} and ${last}`;
}

/** `a or b`. */
export function either([first = "", ...others]: readonly Message[]): Message {
  return others.reduce((before, next) => msg`${before} or ${next}`, first);
}

/** Each once, in their order. */
export function distinct(all: readonly Message[]): Message[] {
  return [...new Map(all.map((each) => [textOf(each, ENGLISH), each])).values()];
}
