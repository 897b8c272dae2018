/**
 * Parses YAML into one tree per document, with the `yaml` library. Aliases and `<<` merges are resolved as
 * the program would resolve them, and each value keeps the span where it was written.
 */
import {
  Composer,
  isAlias,
  isMap,
  isPair,
  isScalar,
  Lexer,
  Parser,
  visit,
  type Document,
  type Pair,
  type ParsedNode,
  type Scalar,
  type YAMLMap,
} from "yaml";
import { t } from "../../base/message.ts";
import {
  Problems,
  type Comment,
  type ConfigEntry,
  type ConfigNode,
  type ObjectNode,
  type Parsed,
  type Span,
} from "./tree.ts";

/** Aliases of aliases may expand to more than fits into memory. */
const ALIASED_NODE_COUNT_MAX = 20_000;
const DEPTH_MAX = 200;

/** Parses all documents of a text. A top-level list, such as a playbook, becomes one entry without a key. */
export function parseYaml(text: string): Parsed {
  const problems = new Problems();
  const comments: Comment[] = [];
  let roots: ObjectNode[] = [];

  // The library creates an Error for each problem, and their stack traces would take most of the time.
  const errors = Error as ErrorConstructor & { stackTraceLimit?: number };
  const { stackTraceLimit = 10 } = errors;
  errors.stackTraceLimit = 0;
  try {
    if (isTooDeep(text)) throw new RangeError("nested too deeply");
    roots = documentsOf(text, comments).map((document) => rootOf(document, text, problems));
  } catch {
    // The library recurses without a limit of its own, and takes quadratic time.
    problems.add(t`This isn't YAML that can be read. It may be nested too deeply.`, 0, text.length);
  } finally {
    errors.stackTraceLimit = stackTraceLimit;
  }

  const empty: ObjectNode = { kind: "object", span: { start: 0, end: text.length }, entries: [] };
  const root = roots[0] ?? empty;
  return {
    root,
    roots: roots.length > 0 ? roots : [root],
    comments,
    problems: problems.list,
    isTemplate: false,
  };
}

/** Whether more brackets are open at once than in any real config; brackets in strings count too. */
function isTooDeep(text: string): boolean {
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x5b || code === 0x7b) depth++;
    else if (code === 0x5d || code === 0x7d) depth--;
    else if (code === 0x0a && /[\w#-]/.test(text.charAt(at + 1))) depth = 0;
    if (depth > DEPTH_MAX) return true;
  }
  return false;
}

/**
 * Reads documents and comments in one pass, because the library's documents don't keep the offsets of
 * comments.
 */
function documentsOf(text: string, comments: Comment[]): Document.Parsed[] {
  const parser = new Parser();
  const composer = new Composer({
    prettyErrors: false,
    uniqueKeys: false,
    strict: false,
    logLevel: "silent",
  });

  const documents: Document.Parsed[] = [];
  let offset = 0;
  let previous = "";
  for (const lexeme of new Lexer().lex(text)) {
    // These control tokens aren't part of the text. \x1f precedes the lines of a block scalar.
    const isControl = lexeme === "\x02" || lexeme === "\x18" || lexeme === "\x1f";
    if (lexeme.startsWith("#") && previous !== "\x1f") {
      comments.push({ text: lexeme.slice(1).trim(), span: { start: offset, end: offset + lexeme.length } });
    }
    if (!isControl) offset += lexeme.length;
    previous = lexeme;
    for (const token of parser.next(lexeme)) documents.push(...composer.next(token));
  }

  for (const token of parser.end()) documents.push(...composer.next(token));
  documents.push(...composer.end(false, text.length));
  return documents;
}

function rootOf(document: Document.Parsed, text: string, problems: Problems): ObjectNode {
  if (text.includes("\u00a0")) noteNoBreakSpaces(document, text, problems);
  for (const { message, pos } of document.errors) {
    const [start, end] = pos;
    problems.add(`${message.replace(/\.$/, "")}.`, Math.min(start, text.length), Math.min(end, text.length));
  }
  const reader = new DocumentReader(text);
  const root = document.contents === null ? undefined : reader.node(document.contents, 0);
  if (root?.kind === "object") return root;
  const [start, end] = document.range;
  const span = { start, end };
  return { kind: "object", span, entries: root?.kind === "list" ? [{ keys: [], value: root, span }] : [] };
}

/** Pasted from a web page, a no-break space may leave valid YAML in which a setting has become text. */
function noteNoBreakSpaces(document: Document.Parsed, text: string, problems: Problems): void {
  visit(document, {
    Scalar(_, { type, range }) {
      const before =
        type === "PLAIN" && range && /^(?:[\w.-]+:|-)?(?=\u00a0)/.exec(text.slice(range[0], range[1]));
      if (!before) return;
      const start = range[0] + before[0].length;
      problems.add(t`YAML takes this no-break space for text. Use a plain space.`, start, start + 1);
    },
  });
}

class DocumentReader {
  private readonly anchors = new Map<string, ParsedNode>();
  private aliasedCount = 0;
  private isAliased = false;

  constructor(private readonly text: string) {}

  node(node: ParsedNode, depth: number): ConfigNode {
    const [start, end] = node.range;
    const span = { start, end };
    if (depth > DEPTH_MAX || hasOwnTag(node)) return this.unknown(span);
    if (isAlias(node)) return this.aliased(node.source, span, depth);
    if (this.isAliased) this.aliasedCount++;
    if (node.anchor !== undefined) this.anchors.set(node.anchor, node);
    if (isScalar(node)) return this.scalar(node, span);
    if (isMap(node)) return { kind: "object", span, entries: this.entries(node, depth) };
    return { kind: "list", span, items: node.items.map((item) => this.node(item, depth + 1)) };
  }

  private aliased(name: string, span: Span, depth: number): ConfigNode {
    const target = this.anchors.get(name);
    if (target === undefined || this.aliasedCount > ALIASED_NODE_COUNT_MAX) return this.unknown(span);
    const wasAliased = this.isAliased;
    this.isAliased = true;
    const node = this.node(target, depth + 1);
    this.isAliased = wasAliased;
    return node;
  }

  private scalar({ value }: Scalar, span: Span): ConfigNode {
    if (typeof value === "string") return { kind: "string", span, value };
    if (typeof value === "number" || typeof value === "bigint")
      return { kind: "number", span, value: Number(value) };
    if (typeof value === "boolean") return { kind: "boolean", span, value };
    return value === null ? { kind: "null", span } : this.unknown(span);
  }

  private entries(map: YAMLMap.Parsed, depth: number): ConfigEntry[] {
    const own = map.items.flatMap((pair) => this.entry(pair, depth));
    const merged = own.filter(({ keys }) => keys[0]?.text === "<<").flatMap(({ value }) => entriesOf(value));
    if (merged.length === 0) return own;
    const names = new Set(own.map(({ keys }) => keys[0]?.text));
    // Of several merged mappings with the same key, the first one counts.
    const inherited = [...Map.groupBy(merged, ({ keys }) => keys[0]?.text)].filter(
      ([name]) => !names.has(name),
    );
    return [...inherited.flatMap(([, entries]) => entries.slice(0, 1)), ...own];
  }

  private entry(pair: Pair<ParsedNode, ParsedNode | null>, depth: number): ConfigEntry[] {
    const { key, value } = pair;
    if (!isPair(pair) || !isScalar(key)) return [];
    const [start, end] = key.range;
    const node: ConfigNode =
      value === null ? { kind: "null", span: { start: end, end } } : this.node(value, depth + 1);
    const text = typeof key.value === "string" ? key.value : this.text.slice(start, end);
    const span = { start, end: Math.max(end, node.span.end) };
    return [{ keys: [{ text, span: { start, end } }], value: node, span }];
  }

  private unknown(span: Span): ConfigNode {
    return { kind: "unknown", span, text: this.text.slice(span.start, span.end) };
  }
}

/** `<<` takes one mapping or a list of them. */
function entriesOf(value: ConfigNode): readonly ConfigEntry[] {
  if (value.kind === "list") return value.items.flatMap((item) => entriesOf(item));
  return value.kind === "object" ? value.entries : [];
}

/** Whether the node has a custom tag, such as `!vault` or `!Ref`. Only the tag's own program knows the value. */
function hasOwnTag({ tag }: ParsedNode): boolean {
  return tag !== undefined && !tag.startsWith("tag:yaml.org,2002:");
}
