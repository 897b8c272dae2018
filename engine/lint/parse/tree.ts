/**
 * The syntax tree that all config parsers return, with helpers to query it. It has the shape of HCL 1, the
 * most general of the languages: an entry has one or more keys (`service "web" { … }` has two), and a key may
 * repeat in an object. JSON and YAML entries have one key each.
 */

/** Offsets in UTF-16 code units from the start of the text; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export function overlaps(one: Span, other: Span): boolean {
  return one.start < other.end && other.start < one.end;
}

export type ConfigNode = ObjectNode | ListNode | ScalarNode | UnknownNode;

export type ScalarNode =
  | StringNode
  | { readonly kind: "number"; readonly span: Span; readonly value: number }
  | { readonly kind: "boolean"; readonly span: Span; readonly value: boolean }
  | { readonly kind: "null"; readonly span: Span };

/**
 * A string as the product reads it. In a file that isn't a template, `${…}` and `{{…}}` stay literal text;
 * `model/placeholder.ts` recognizes them as placeholders.
 */
export interface StringNode {
  readonly kind: "string";
  /** Includes the quotes. A heredoc or YAML block starts at `<<`, `|` or `>`. */
  readonly span: Span;
  readonly value: string;
}

/**
 * What can't be known from the text: a template's `{{ … }}`, a bare word, a value under a condition. Never
 * guessed.
 */
export interface UnknownNode {
  readonly kind: "unknown";
  readonly span: Span;
  /** As written, without quotes. */
  readonly text: string;
  /** Set if the type is known all the same: a literal under a condition, or a string with a tag in it. */
  readonly typed?: ScalarNode;
}

export interface ListNode {
  readonly kind: "list";
  readonly span: Span;
  readonly items: readonly ConfigNode[];
}

export interface ObjectNode {
  readonly kind: "object";
  readonly span: Span;
  readonly entries: readonly ConfigEntry[];
}

export interface ConfigEntry {
  /** At least one, except in a document that is a list: the list is its only entry, without a key. */
  readonly keys: readonly Key[];
  readonly value: ConfigNode;
  /** From the first key to the end of the value. */
  readonly span: Span;
}

export interface Key {
  readonly text: string;
  readonly span: Span;
}

export interface Comment {
  /** Without the comment delimiters. */
  readonly text: string;
  readonly span: Span;
}

/** Something that the language's own reader would refuse. */
export interface SyntaxProblem {
  readonly message: string;
  readonly span: Span;
  /** Set if a program that isn't in sight may take the text, and repair it. */
  readonly isDoubtful?: boolean;
}

/** A broken text still yields what can be read. */
export interface Parsed {
  /** The first of `roots`. */
  readonly root: ObjectNode;
  /** One per document, and at least one, which may be empty. Only YAML can have several. */
  readonly roots: readonly ObjectNode[];
  /** In the order of the text. */
  readonly comments: readonly Comment[];
  readonly problems: readonly SyntaxProblem[];
  /**
   * Whether a template engine renders the text first, which may add entries and list items. A template has no
   * `problems`, because the product reads only the rendered text: see `renderings.ts`.
   */
  readonly isTemplate: boolean;
}

/** The last entry of that name; the last one counts in every language here. */
export function entryOf(node: ConfigNode | undefined, name: string): ConfigEntry | undefined {
  if (node?.kind !== "object") return undefined;
  let found: ConfigEntry | undefined;
  for (const entry of node.entries) if (entry.keys[0]?.text === name) found = entry;
  return found;
}

/** The value below a chain of names. */
export function nodeAt(node: ConfigNode | undefined, ...names: readonly string[]): ConfigNode | undefined {
  return names.reduce((inner, name) => entryOf(inner, name)?.value, node);
}

/** The deepest nesting that `findBelow` searches, enough for plays, stacks and generators. */
const DEPTH_MAX = 12;

/**
 * Collects what `read` finds in a node and the objects below it. Descends only into objects in which `read`
 * finds nothing.
 */
export function findBelow<T>(
  node: ConfigNode,
  read: (node: ObjectNode) => readonly T[] | undefined,
  depth = 0,
): readonly T[] {
  if (depth > DEPTH_MAX) return [];
  if (node.kind === "list") return node.items.flatMap((item) => findBelow(item, read, depth + 1));
  if (node.kind !== "object") return [];
  return read(node) ?? node.entries.flatMap(({ value }) => findBelow(value, read, depth + 1));
}

export function objectOf(node: ConfigNode | undefined): ObjectNode | undefined {
  return node?.kind === "object" ? node : undefined;
}

export function itemsOf(node: ConfigNode | undefined): readonly ConfigNode[] {
  return node?.kind === "list" ? node.items : [];
}

/** The text of a string or of a placeholder. */
export function stringOf(node: ConfigNode | undefined): string | undefined {
  if (node?.kind === "string") return node.value;
  return node?.kind === "unknown" ? node.text : undefined;
}

/** A broken text may have a problem at every character, so only this many are kept. */
const COUNT_MAX = 100;

export class Problems {
  readonly list: SyntaxProblem[] = [];

  /** Whether a parser may stop, because no further problem is kept. */
  get isFull(): boolean {
    return this.list.length >= COUNT_MAX;
  }

  /** Adds a message for the user. Only the first one at each offset is kept. */
  add(message: string, start: number, end: number): void {
    const last = this.list.at(-1);
    if (this.isFull || last?.span.start === start) return;
    this.list.push({ message, span: { start, end } });
  }
}

/** A piece of the text as a message shows it: one line, not long. */
export function shorten(text: string): string {
  const line = text.split("\n", 1)[0] ?? "";
  return line.length > 40 ? `${line.slice(0, 40)}…` : line;
}

/** `pattern` must be sticky. Its `lastIndex` is then the end of the match. */
export function matchesAt(pattern: RegExp, text: string, at: number): boolean {
  pattern.lastIndex = at;
  return pattern.test(text);
}
