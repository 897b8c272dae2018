/**
 * Parses HCL 1, the language of Consul's and Nomad's agent configs, into a tree with spans. Reports what
 * upstream rejects, then continues with the next entry. One difference: an error just before a `}` is
 * reported, while upstream drops it and expects another `}`, and so accepts `a { b = }}`. Source:
 * hashicorp/hcl v1.0.0, hcl/parser/parser.go, decoder.go.
 */
import { t } from "../../base/message.ts";
import { Hcl1Lexer } from "./hcl1Lexer.ts";
import { heredocValue, numberValue, unquote } from "./hcl1Literals.ts";
import { parseJsonConfig } from "./json.ts";
import {
  Problems,
  shorten,
  type ConfigEntry,
  type ConfigNode,
  type Key,
  type ObjectNode,
  type Parsed,
  type Span,
} from "./tree.ts";

/** No real config nests deeper, and parsing it would overflow the stack. */
const DEPTH_MAX = 200;
/** Upstream uses these characters internally, and rejects them everywhere, even in comments. */
const FORBIDDEN = /[\0\uE123]/;

/**
 * Parses HCL 1. As in upstream, a text that starts with `{` is JSON. A word that contains the character
 * `paint` is an unknown value, not an error; see `template.ts`.
 */
export function parseHcl1(text: string, paint?: string): Parsed {
  if (/^\s*\{/.test(text)) return parseJsonConfig(text, "hcl");
  const problems = new Problems();
  const parser = new Hcl1Parser(text, problems, paint);
  const root = parser.root();
  const forbidden = FORBIDDEN.exec(text);
  if (forbidden !== null)
    problems.add(t`This character is not allowed.`, forbidden.index, forbidden.index + 1);
  return { root, roots: [root], comments: parser.lexer.comments, problems: problems.list, isTemplate: false };
}

class Hcl1Parser {
  readonly lexer: Hcl1Lexer;
  private depth = 0;

  constructor(
    private readonly text: string,
    private readonly problems: Problems,
    private readonly paint: string | undefined,
  ) {
    this.lexer = new Hcl1Lexer(text, problems);
  }

  root(): ObjectNode {
    const entries: ConfigEntry[] = [];
    this.lexer.advance();
    for (;;) {
      this.entries(entries);
      if (this.lexer.kind === "end") break;
      this.problem(t`This } closes nothing.`);
      this.lexer.advance();
    }
    return { kind: "object", span: { start: 0, end: this.text.length }, entries };
  }

  /** Reads entries up to a `}`, which is not consumed, or to the end. */
  private entries(entries: ConfigEntry[]): void {
    const { lexer } = this;
    while (lexer.kind !== "end" && lexer.kind !== "}") {
      if (lexer.kind !== "name" && lexer.kind !== "string") {
        this.noKey();
        continue;
      }
      const entry = this.entry();
      if (entry !== undefined) entries.push(entry);
      if ((lexer.kind as string) === ",") lexer.advance();
    }
  }

  private noKey(): void {
    const word = this.lexer.kind === "heredoc" ? "a heredoc" : `\`${shorten(this.lexer.text())}\``;
    this.problem(t`Here the name of a setting is expected, not ${word}.`);
    this.skipToEntry();
  }

  private entry(): ConfigEntry | undefined {
    const keys = this.keys();
    const first = keys[0];
    const { lexer } = this;
    if (lexer.kind === "{") return entry(keys, this.object());

    // A tag in the place of a name may write whole entries.
    const isPainted = keys.some(({ text, span }) => this.text[span.start] !== '"' && this.hasPaint(text));
    if (isPainted && lexer.kind !== "=" && !this.startsWith(":")) return undefined;

    if (lexer.kind !== "=" && !this.startsWith(":")) {
      this.problems.add(
        t`\`${first.text}\` needs = and a value, or a block in { }.`,
        first.span.start,
        first.span.end,
      );
      return this.skipToEntry();
    }
    if (lexer.kind !== "=") this.problem(t`HCL has = between a name and its value, not :.`);

    const last = isPainted ? keys.at(-1) : this.assigned(keys);
    const assign = lexer.start;
    lexer.advance();
    const value = this.value(first);
    if (value === undefined || last === undefined) return undefined;
    return value.span.start > assign ? entry(keys.length === 1 ? keys : [last], value) : undefined;
  }

  /** The key of an assignment. Only one is allowed, so names on earlier lines are missing their value. */
  private assigned(keys: readonly Key[]): Key | undefined {
    const [first] = keys;
    if (first === undefined || keys.length === 1) return first;
    const last = keys.at(-1);
    const startsLine = last !== undefined && /\n\s*$/.test(this.text.slice(first.span.end, last.span.start));
    const message = startsLine
      ? t`\`${first.text}\` needs = and a value, or a block in { }.`
      : t`After several names a block in { } is expected, not =.`;
    this.problems.add(message, first.span.start, first.span.end);
    return startsLine ? last : undefined;
  }

  private keys(): [Key, ...Key[]] {
    // An empty array would allocate 17 slots for its one key, and the tree stays in memory.
    const keys: [Key, ...Key[]] = [this.key()];
    while (this.lexer.kind === "name" || this.lexer.kind === "string") keys.push(this.key());
    return keys;
  }

  private key(): Key {
    const key = {
      text: this.lexer.kind === "string" ? this.stringValue() : this.lexer.text(),
      span: this.span(),
    };
    this.lexer.advance();
    return key;
  }

  /** Reports a missing value, and returns undefined for it. */
  private value(key: Key): ConfigNode | undefined {
    const { lexer } = this;
    if (lexer.kind === "{") return this.object();
    if (lexer.kind === "[") return this.list();
    // Upstream silently drops a last setting that has no value, so this isn't an error.
    if (lexer.kind === "end" && this.depth === 0) return undefined;
    if (
      lexer.startsEntry() ||
      lexer.kind === "}" ||
      lexer.kind === "]" ||
      lexer.kind === "," ||
      lexer.kind === "end"
    ) {
      this.problems.add(t`\`${key.text}\` has no value.`, key.span.start, key.span.end);
      return undefined;
    }
    return this.scalar();
  }

  /** Takes the current word as a value, whatever it is. */
  private scalar(): ConfigNode {
    const node = this.literal();
    this.lexer.advance();
    return node;
  }

  private literal(): ConfigNode {
    const { lexer } = this;
    const span = this.span();
    switch (lexer.kind) {
      case "string":
        return { kind: "string", span, value: this.stringValue() };
      case "heredoc":
        return { kind: "string", span, value: heredocValue(lexer.text()) };
      case "boolean":
        return { kind: "boolean", span, value: lexer.text() === "true" };
      case "number":
        return this.number(span);
      default:
        this.problem(t`\`${shorten(lexer.text())}\` isn't a valid value. Put text in quotes.`);
        return { kind: "unknown", span, text: lexer.text() };
    }
  }

  private number(span: Span): ConfigNode {
    const value = numberValue(this.lexer.text());
    if (value !== undefined) return { kind: "number", span, value };
    this.problem(t`\`${shorten(this.lexer.text())}\` isn't a number that HCL can read.`);
    return { kind: "unknown", span, text: this.lexer.text() };
  }

  private stringEnd(): number {
    const { start, end } = this.lexer;
    return end - start > 1 && this.text.charCodeAt(end - 1) === 0x22 ? end - 1 : end;
  }

  private stringValue(): string {
    const start = this.lexer.start + 1;
    return unquote(this.text.slice(start, this.stringEnd()), (offset) => {
      const at = start + offset;
      this.problems.add(t`HCL knows no such escape; a backslash itself is \\\\.`, at, at + 2);
    });
  }

  private object(): ObjectNode {
    const { lexer } = this;
    const { start, end } = lexer;
    const entries: ConfigEntry[] = [];
    if (this.isTooDeep()) return { kind: "object", span: { start, end: lexer.start }, entries };
    this.depth++;
    lexer.advance();
    this.entries(entries);
    this.depth--;
    return { kind: "object", span: { start, end: this.close("}", start, end) }, entries };
  }

  private list(): ConfigNode {
    const { lexer } = this;
    const { start, end } = lexer;
    const items: ConfigNode[] = [];
    if (this.isTooDeep()) return { kind: "list", span: { start, end: lexer.start }, items };
    this.depth++;
    lexer.advance();
    this.items(items);
    this.depth--;
    return { kind: "list", span: { start, end: this.close("]", start, end) }, items };
  }

  /** Reads items up to a `]`, which is not consumed, or to where the list must have ended. */
  private items(items: ConfigNode[]): void {
    const { lexer } = this;
    let needsComma = false;
    while (lexer.kind !== "]" && lexer.kind !== "end" && lexer.kind !== "}" && !lexer.startsEntry()) {
      if (lexer.kind === ",") {
        needsComma = false;
        lexer.advance();
        continue;
      }
      if (needsComma) this.problem(t`A comma is missing before this item.`);
      // Upstream requires no comma after a nested list.
      needsComma = lexer.kind !== "[" && (lexer.kind === "string" || !this.hasPaint(lexer.text()));
      if (lexer.kind === "[") items.push(this.list());
      else if (lexer.kind === "{") items.push(this.object());
      else items.push(this.scalar());
    }
  }

  /** Consumes the closing bracket, or reports that it is missing. Returns where the node ends. */
  private close(bracket: "}" | "]", start: number, end: number): number {
    const { lexer } = this;
    const at = lexer.end;
    if (lexer.kind === bracket) {
      lexer.advance();
      return at;
    }
    this.problems.add(t`This ${bracket === "}" ? "{" : "["} has no ${bracket}.`, start, end);
    return Math.max(end, lexer.start);
  }

  private isTooDeep(): boolean {
    if (this.depth < DEPTH_MAX) return false;
    this.problem(t`This is nested too deeply to be read.`);
    this.skipBlock();
    return true;
  }

  /** Skips to the first token of a later line, or to the `}` of the enclosing block. */
  private skipToEntry(): undefined {
    const { lexer } = this;
    do {
      if (lexer.kind === "{" || lexer.kind === "[") this.skipBlock();
      else lexer.advance();
    } while (lexer.kind !== "end" && lexer.kind !== "}" && !lexer.startsLine);
  }

  /** Skips from an opening bracket past its closing one. */
  private skipBlock(): void {
    const { lexer } = this;
    let depth = 0;
    do {
      if (lexer.kind === "{" || lexer.kind === "[") depth++;
      if (lexer.kind === "}" || lexer.kind === "]") depth--;
      lexer.advance();
    } while (depth > 0 && lexer.kind !== "end");
  }

  private startsWith(bracket: string): boolean {
    return this.lexer.kind === "bare" && this.text.startsWith(bracket, this.lexer.start);
  }

  private span(): Span {
    return { start: this.lexer.start, end: this.lexer.end };
  }

  private problem(message: string): void {
    if (this.lexer.kind !== "string" && this.hasPaint(this.lexer.text())) return;
    this.problems.add(message, this.lexer.start, this.lexer.end);
  }

  private hasPaint(word: string): boolean {
    return this.paint !== undefined && word.includes(this.paint);
  }
}

function entry(keys: readonly Key[], value: ConfigNode): ConfigEntry {
  return { keys, value, span: { start: keys[0]?.span.start ?? value.span.start, end: value.span.end } };
}
