/**
 * Handles files that a template engine renders first: Go and Jinja (`{{ x }}`, `{% if %}`), Terraform
 * (`${x}`, `%{ if }`) and ERB (`<%= x %>`). Their output is unknown, so tags are masked with filler of equal
 * length, the rest is parsed, and every value that touches a tag becomes unknown.
 */
import { endsIn, TEMPLATE_ENDINGS } from "../fileNames.ts";
import {
  matchesAt,
  overlaps,
  type ConfigEntry,
  type ConfigNode,
  type Key,
  type ObjectNode,
  type Parsed,
  type Span,
  type StringNode,
  type UnknownNode,
} from "./tree.ts";

const TEMPLATE = endsIn(TEMPLATE_ENDINGS);

export interface MaskedText {
  /** The masked text. Each line is as long as in the original. */
  readonly text: string;
  /** The tags, in order. */
  readonly tags: readonly Span[];
  /** The spans from an `if` or `for` to its end, tags included. They may be rendered any number of times. */
  readonly conditional: readonly Span[];
}

/** Whether the name says that the file is a template. */
export function isTemplateName(path: string): boolean {
  return TEMPLATE.test(path);
}

/** A tag of Go, Jinja, ERB or Cloud Foundry. `${x}` is also how agents and shells read their environment. */
const MARK = /(?<!\$)\{\{(?!\s*Get[A-Z])|\{%|<%|(?<![$\w(])\(\([\w.-]+\)\)/;

export function hasTemplateMarks(path: string, text: string): boolean {
  return MARK.test(text) || (isTemplateName(path) && /[$%]\{/.test(text));
}

/** The name without its template extensions. */
export function withoutTemplateEnding(path: string): string {
  return isTemplateName(path) ? path.replace(/\.[^./]*$/, "") : path;
}

/** Also Ansible's line of options, the delimiters that people choose in place of `{{`, and `{NAME}` for `sed`. */
const OPENING = /\{\{|\{%|\{#|<%|[$%]\{|^#jinja2:|\[\[(?=-? [."a-z])|\[%(?=-? )|\{(?=[A-Z][\w-]{1,80}\})/g;
/** A go-sockaddr template is for the agent, not for an engine. */
const SOCKADDR = /\{\{\s*Get[A-Z]/y;
const CLOSING: Readonly<Record<string, string>> = {
  "{{": "}}",
  "{%": "%}",
  "{#": "#}",
  "<%": "%>",
  "[[": "]]",
  "[%": "%]",
  "{": "}",
  "#jinja2:": "\n",
};
/** Delimiters that are farther apart than this don't form a tag. */
const TAG_LENGTH_MAX = 4_000;

const OPENS =
  /^(?:\{\{-?\s*(?:if|range|with|define|block)\b|\{%-?\s*(?:if|for|macro|call|filter)\b|%\{~?\s*(?:if|for)\b)/;
const OPENS_RUBY = /^<%-?\s*(?:(?:if|unless|case|while|for)\b|[^=][^]*\bdo\b\s*(?:\|[^|]*\|\s*)?-?%>$)/;
const CLOSES =
  /^(?:\{\{-?\s*end\b|\{%-?\s*end(?:if|for|macro|call|filter)\b|%\{~?\s*end(?:if|for)\b|<%-?\s*end\b)/;
const STATEMENT =
  /\{%[-+]?\s*(?:if|for|set|block|include|import|macro|raw)\b|%\{~?\s*(?:if|for)\b|<%[-=]?\s*[\w@]|\{\{-?\s*(?:if|range|with|end|else|define)\b/;
/** Tags that produce no text, such as `{% if %}` and comments. */
const SILENT =
  /^(?:\{%|\{#|%\{|<%(?!=)|\{\{-?\s*(?:\/\*|if\b|else\b|end\b|range\b|with\b|define\b|block\b|\$\w+\s*:?=|template\b|scratch\b))/;

/** The tag with the usual delimiters, at the same length. */
export function tagAt(text: string, { start, end }: Span): string {
  return text
    .slice(start, end)
    .replace(/^\[\[([^]*)\]\]$/, "{{$1}}")
    .replace(/^\[(%[^]*)\]$/, "{$1}")
    .replace(/^#j/, "{#");
}

/** Masks tags that produce text with `filler`, and all others with spaces. */
export function maskTags(text: string, filler: string): MaskedText {
  const tags = tagsOf(text);
  const conditional: Span[] = [];
  const open: number[] = [];
  let masked = "";
  let at = 0;
  for (const span of tags) {
    const tag = tagAt(text, span);
    if (CLOSES.test(tag)) closeRegion(open, span.end, conditional);
    else if (OPENS.test(tag) || OPENS_RUBY.test(tag)) open.push(span.start);
    const isSilent = SILENT.test(tag) || standsAlone(text, span);
    masked += text.slice(at, span.start) + tag.replace(/[^\r\n]/g, isSilent ? " " : filler);
    at = span.end;
  }
  for (const start of open) conditional.push({ start, end: text.length });
  return { text: masked + text.slice(at), tags, conditional };
}

/**
 * Whether the text has statements of an engine, such as `{% if x %}`, which no product's own language has.
 */
export function hasStatements(text: string): boolean {
  return STATEMENT.test(text);
}

/** The tags of all engines, in order. */
export function tagsOf(text: string): Span[] {
  const tags: Span[] = [];
  const ends = new TagEnds(text);
  OPENING.lastIndex = 0;
  for (let match = OPENING.exec(text); match !== null; match = OPENING.exec(text)) {
    const start = match.index;
    const end = ends.endOf(start, match[0]);
    if (end === undefined) continue;
    tags.push({ start, end });
    OPENING.lastIndex = end;
  }
  return tags;
}

/** Finds where tags end. Tags are visited in order, so each closing delimiter is searched for only once. */
class TagEnds {
  private readonly next = new Map<string, number>();
  private braces: ReadonlyMap<number, number> | undefined;

  constructor(private readonly text: string) {}

  /** The offset after the tag; undefined if it isn't a tag. */
  endOf(start: number, opening: string): number | undefined {
    if (matchesAt(SOCKADDR, this.text, start)) return undefined;
    const closing = CLOSING[opening];
    const end =
      closing === undefined
        ? (this.braces ??= bracePairs(this.text)).get(start + 1)
        : this.after(closing, start + 2);
    return end === undefined || end - start > TAG_LENGTH_MAX ? undefined : end;
  }

  /** The offset after the next `closing`. */
  private after(closing: string, from: number): number {
    const known = this.next.get(closing);
    if (known !== undefined && known - closing.length >= from) return known;
    const at = this.text.indexOf(closing, from);
    const end = at === -1 ? Infinity : at + closing.length;
    this.next.set(closing, end);
    return end;
  }
}

/** For each `{`, the offset after its `}`. Braces inside `${ … }` nest. */
function bracePairs(text: string): ReadonlyMap<number, number> {
  const pairs = new Map<number, number>();
  const open: number[] = [];
  for (const { index, 0: brace } of text.matchAll(/[{}]/g)) {
    if (brace === "{") open.push(index);
    else {
      const start = open.pop();
      if (start !== undefined) pairs.set(start, index + 1);
    }
  }
  return pairs;
}

function closeRegion(open: number[], end: number, conditional: Span[]): void {
  const start = open.pop();
  if (start !== undefined) conditional.push({ start, end });
}

/** Whether the tag is alone on its line: then it produces whole entries or items. */
function standsAlone(text: string, { start, end }: Span): boolean {
  const isBlank = (at: number): boolean => text[at] === " " || text[at] === "\t" || text[at] === "\r";
  let before = start - 1;
  let after = end;
  while (isBlank(before)) before -= 1;
  while (isBlank(after)) after += 1;
  return (text[before] ?? "\n") === "\n" && (text[after] ?? "\n") === "\n";
}

/** Restores the original text in the tree of a masked text. Values that a tag touches become unknown. */
export function markTemplated(parsed: Parsed, original: string, masked: MaskedText): Parsed {
  const marker = new TemplateMarker(original, masked);
  const roots = parsed.roots.map((root) => marker.object(root));
  const root = roots[0] ?? parsed.root;
  const comments = parsed.comments.map(({ text, span }) => ({
    text: overlapsAny(masked.tags, span) ? original.slice(span.start, span.end) : text,
    span,
  }));
  return { root, roots, comments, problems: [], isTemplate: true };
}

class TemplateMarker {
  private readonly original: string;
  private readonly tags: readonly Span[];
  private readonly conditional: readonly Span[];

  constructor(original: string, { tags, conditional }: MaskedText) {
    this.original = original;
    this.tags = tags;
    this.conditional = conditional;
  }

  object(node: ObjectNode): ObjectNode {
    return { ...node, entries: node.entries.map((entry) => this.entry(entry)) };
  }

  private entry(entry: ConfigEntry): ConfigEntry {
    const value = this.valueBelow(entry) ?? this.node(entry.value);
    return { ...entry, keys: entry.keys.map((key) => this.key(key)), value };
  }

  /** In YAML, a key that seems to have no value gets it from a tag on the next line, such as `toYaml`. */
  private valueBelow({ value, span }: ConfigEntry): ConfigNode | undefined {
    const tag = value.kind === "null" ? this.tags.find(({ start }) => start >= span.end) : undefined;
    if (tag === undefined || /\S/.test(this.original.slice(span.end, tag.start))) return undefined;
    return { kind: "unknown", span: value.span, text: this.slice(tag) };
  }

  private key({ text, span }: Key): Key {
    return { text: overlapsAny(this.tags, span) ? this.slice(span) : text, span };
  }

  private node(node: ConfigNode): ConfigNode {
    switch (node.kind) {
      case "object":
        return this.object(node);
      case "list":
        return { ...node, items: this.items(node.items, node.span) };
      case "string":
        return this.isCertain(node.span) ? node : this.templated(node);
      case "boolean":
      case "number":
        if (overlapsAny(this.tags, node.span)) return this.unknown(node.span);
        return this.isCertain(node.span) ? node : { ...this.unknown(node.span), typed: node };
      case "null":
      case "unknown":
        return this.isCertain(node.span) ? node : this.unknown(node.span);
    }
  }

  /** A tag between items may add more items. One unknown item represents them. */
  private items(items: readonly ConfigNode[], list: Span): ConfigNode[] {
    const marked = items.map((item) => this.node(item));
    if (marked.some(({ kind }) => kind === "unknown")) return marked;
    const between = this.tags.find(
      (tag) => contains(list, tag) && !items.some(({ span }) => overlaps(span, tag)),
    );
    if (between === undefined) return marked;
    return [...marked, this.unknown(between)].sort((one, other) => one.span.start - other.span.start);
  }

  /** A block of YAML may hold a whole config, whose reader deals with the tags in it. */
  private templated(node: StringNode): ConfigNode {
    const { span } = node;
    const text = this.slice(span);
    const isBlock = text.startsWith("|") && /\{\{|\{%|\$\{|<%/.test(text);
    if (isBlock) return { kind: "string", span, value: text.slice(text.indexOf("\n") + 1) };

    const unknown = this.unknown(span);
    return /^".*"$/.test(text) ? { ...unknown, typed: { ...node, value: unknown.text } } : unknown;
  }

  private isCertain(span: Span): boolean {
    return !overlapsAny(this.tags, span) && !this.conditional.some((region) => contains(region, span));
  }

  private unknown(span: Span): UnknownNode {
    return { kind: "unknown", span, text: this.slice(span).replace(/^(["'])(.*)\1$/s, "$2") };
  }

  private slice({ start, end }: Span): string {
    return this.original.slice(start, end);
  }
}

function contains(outer: Span, inner: Span): boolean {
  return outer.start <= inner.start && inner.end <= outer.end;
}

/** The spans are in order and don't overlap. */
function overlapsAny(spans: readonly Span[], span: Span): boolean {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((spans[middle]?.end ?? 0) <= span.start) low = middle + 1;
    else high = middle;
  }
  const first = spans[low];
  return first !== undefined && first.start < span.end;
}
