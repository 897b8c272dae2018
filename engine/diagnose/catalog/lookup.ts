/** Finds a message in the catalog. Its first characters select the few entries whose patterns have to run. */
import { memoizeByText } from "../../base/collections.ts";
import { CATALOG } from "./catalog.ts";
import type { BareFact, CatalogEntry, Cause, Match } from "./entry.ts";

/** What the catalog knows of a message. */
export interface Meaning {
  /** Undefined if no entry matches the whole message. */
  readonly match: Match<CatalogEntry> | undefined;
  readonly causes: readonly Match<Cause>[];
}

/** The entry that matches the whole message. A message that is only similar may mean the contrary. */
export function findEntry(message: string): Match<CatalogEntry> | undefined {
  for (const of of candidatesFor(message.slice(0, PREFIX_CHARS))) {
    const match = of.line.exec(message);
    if (match !== null) return { of, names: match.groups ?? {} };
  }

  const prefix = WRITER.exec(message)?.[0];
  return prefix === undefined ? undefined : findEntry(message.slice(prefix.length));
}

/** In a line without a date, the name of the logger is a part of the message. Commands print `==> `. */
const WRITER = /^(?:(?:agent|consul|nomad|client|worker|http)(?:\.[\w-]+)*: |==> )/;

/** How the messages of memberlist and Serf begin. It spares most other lines the lookup. */
const FIRST_WORD = /^(?:[A-Za-z/-]+ \S|(?:EventMember|message)\w+: )/;

/** Puts `memberlist: ` or `serf: ` back before a message that was quoted without it. Other texts stay as they are. */
export function withLibrary(message: string): string {
  if (!FIRST_WORD.test(message)) return message;

  for (const whole of [`memberlist: ${message}`, `serf: ${message}`]) {
    const entry = findEntry(whole)?.of;
    // Commands print "Failed to join" without a prefix, so that entry matches as it is.
    if (entry !== undefined && !entry.needsPrefix && !entry.line.test(message)) return whole;
  }
  return message;
}

const frequentByInitial = memoizeByText(1_000, (initial) =>
  CATALOG.filter(
    ({ isOnlyCounted, line }) =>
      isOnlyCounted &&
      literalPrefixes(line).some((prefix) => initial.toLowerCase().startsWith(prefix.charAt(0))),
  ),
);

/** The `isOnlyCounted` entry that matches the message, if any. Most lines of a long log need only this lookup. */
export function findFrequentEntry(message: string): CatalogEntry | undefined {
  return frequentByInitial(message.charAt(0)).find(({ line }) => line.test(message));
}

/** The fact of a message. `match` is its entry, if it has one. */
export function factOf(message: string, match: Match<CatalogEntry> | undefined): BareFact | undefined {
  return match === undefined ? searchFact(message) : match.of.fact?.(match.names, message);
}

/** The patterns of the entries with a fact, without their anchors and without the library's prefix. */
const SEARCHES = CATALOG.flatMap(({ line, fact }) => {
  const inner = line.source.replace(/^\^(?:(?:serf|memberlist): )?|\$$/g, "");
  return fact === undefined ? [] : [{ fact, words: new RegExp(`\\b${inner}(?![^\\s"',;}])`, line.flags) }];
});

/** Finds a fact anywhere in the text. A message inside unknown text isn't explained, but its fact still counts. */
function searchFact(text: string): BareFact | undefined {
  for (const { fact, words } of SEARCHES) {
    const found = words.exec(text);
    const read = found === null ? undefined : fact(found.groups ?? {}, found[0]);
    if (read !== undefined) return read;
  }
  return undefined;
}

/** Enough to tell memberlist's messages apart, and mostly short of the first name or number. */
const PREFIX_CHARS = 24;
const REMEMBERED_PREFIXES = 10_000;

let index: readonly { readonly entry: CatalogEntry; readonly prefixes: readonly string[] }[] | undefined;

const candidatesFor = memoizeByText(REMEMBERED_PREFIXES, (beginning) => {
  index ??= CATALOG.map((entry) => ({ entry, prefixes: literalPrefixes(entry.line) }));
  const lower = beginning.toLowerCase();
  return index
    .filter(({ prefixes }) => prefixes.some((prefix) => lower.startsWith(prefix)))
    .map(({ entry }) => entry);
});

/** The names of a message's fields, in the order in which the patterns expect them. */
export const fieldOrderOf = memoizeByText(REMEMBERED_PREFIXES, (message): readonly string[] =>
  CATALOG.filter(({ example }) => example.startsWith(`${message}: `))
    .concat(candidatesFor(`${message}: `.slice(0, PREFIX_CHARS)))
    .flatMap(({ example, line }) => `${example} ${line.source}`.match(/[\w-]+(?==)/g) ?? []),
);

/** The parts of a pattern: plain words, an escape, a character class, the opening of a group, or a character. */
const TOKEN = /[\w :]+(?![?*+{])|\\.|\[(?:\\.|[^\]])*\]|\((?:\?(?::|<\w+>|<?[=!]))?|./gs;
/** `(`, `(?:` or `(?<name>`, but no lookaround. */
const GROUP_START = /^\((?:\?:|\?<\w+>)?$/;
/** A token that stands for one text, whatever its case: `a b`, `\.` or `[Aa]`. */
const LITERAL = /^(?:([^\\.[()|?*+{$]+)|\\(\W)|\[(\w)\3\])$/i;

/** What each match of an anchored pattern begins with, in lower case: `^(?:a )?b+` gives `a b`, `b`. */
export function literalPrefixes(pattern: RegExp): string[] {
  return [...new Set(expand("", ["(", ...(pattern.source.match(TOKEN) ?? []), ")"]))];
}

function expand(before: string, tokens: readonly string[]): string[] {
  let prefix = before;
  for (let at = 0; at < tokens.length && prefix.length < PREFIX_CHARS; at += 1) {
    const token = tokens[at] ?? "";
    if (token === "^") continue;
    if (GROUP_START.test(token)) {
      const { choices, rest } = splitGroup(tokens, at + 1);
      if (/^[*+{]/.test(rest[0] ?? "")) break;
      const isOptional = rest[0] === "?";
      const all = isOptional ? [...choices, []] : choices;
      const after = isOptional ? rest.slice(1) : rest;
      return all.flatMap((choice) => expand(prefix, choice.concat(after)));
    }
    const literal = LITERAL.exec(token)?.slice(1).join("");
    if (literal === undefined || /^[?*{]/.test(tokens[at + 1] ?? "")) break;
    prefix += literal.toLowerCase();
  }
  return [prefix.slice(0, PREFIX_CHARS)];
}

/** The alternatives of the group that begins before `start`, and what follows the group. */
function splitGroup(
  tokens: readonly string[],
  start: number,
): { choices: string[][]; rest: readonly string[] } {
  const choices: string[][] = [];
  let depth = 0;
  let from = start;
  let at = start;
  for (; depth >= 0 && at < tokens.length; at += 1) {
    const sign = tokens[at]?.[0];
    if (sign === "(") depth += 1;
    if (sign === ")") depth -= 1;
    const endsChoice = depth < 0 || (depth === 0 && sign === "|");
    if (!endsChoice) continue;
    choices.push(tokens.slice(from, at));
    from = at + 1;
  }
  return { choices, rest: tokens.slice(at) };
}
