/**
 * Parses JSON into a tree, with jsonc-parser's scanner. Comments and trailing commas are errors, because the
 * agents reject them.
 */
import { createScanner, type JSONScanner } from "jsonc-parser";
import { msg, t, textOf, type Message } from "../../base/message.ts";
import {
  Problems,
  shorten,
  type Comment,
  type ConfigEntry,
  type ConfigNode,
  type Key,
  type ObjectNode,
  type Parsed,
  type Span,
} from "./tree.ts";

/**
 * Which parser to imitate: Go's encoding/json (Consul, Serf), or hashicorp/hcl, which ignores trailing commas
 * and anything after the object (Nomad, and every HCL file that starts with `{`).
 */
export type JsonReader = "go" | "hcl";

// The values of jsonc-parser's SyntaxKind, which is an ambient enum that no bundler can read.
const OPEN_BRACE = 1;
const CLOSE_BRACE = 2;
const OPEN_BRACKET = 3;
const CLOSE_BRACKET = 4;
const COMMA = 5;
const COLON = 6;
const NULL = 7;
const TRUE = 8;
const FALSE = 9;
const STRING = 10;
const NUMBER = 11;
const LINE_COMMENT = 12;
const BLOCK_COMMENT = 13;
const WHITESPACE = 15;
const UNKNOWN = 16;
const END = 17;

const DEPTH_MAX = 200;
/** Indexed by jsonc-parser's ScanError. */
const SCAN_ERRORS: readonly Message[] = [
  "",
  msg`This comment has no */ at its end.`,
  msg`This string has no closing quote.`,
  msg`This number is not complete.`,
  msg`After \\u four hexadecimal digits are expected.`,
  msg`JSON knows no such escape; a backslash itself is \\\\.`,
  msg`A string can't hold this character; write it as an escape.`,
];

/**
 * Reads one JSON object. A word that contains the character `paint` is the output of a template's tag: a value after a
 * colon, and elsewhere any names, items and commas.
 */
export function parseJsonConfig(text: string, reader: JsonReader = "go", paint?: string): Parsed {
  const problems = new Problems();
  const parser = new JsonParser(text, problems, reader, paint);
  const root = parser.root();
  return { root, roots: [root], comments: parser.comments, problems: problems.list, isTemplate: false };
}

class JsonParser {
  readonly comments: Comment[] = [];
  private readonly scanner: JSONScanner;
  private token = END;
  private start = 0;
  private end = 0;
  private lastEnd = 0;
  private depth = 0;

  constructor(
    private readonly text: string,
    private readonly problems: Problems,
    private readonly reader: JsonReader,
    private readonly paint: string | undefined,
  ) {
    this.scanner = createScanner(text, false);
  }

  root(): ObjectNode {
    const empty: ObjectNode = { kind: "object", span: { start: 0, end: this.text.length }, entries: [] };
    this.advance();
    this.skipPaint();
    if (this.token === END) {
      // For Consul, an empty file has no settings.
      if (this.text !== "") this.problems.add(t`The object is missing.`, 0, this.text.length);
      return empty;
    }

    const start = this.start;
    const value = this.value();
    if (value.kind !== "object" && value.kind !== "null" && value.kind !== "unknown") {
      this.problems.add(t`A config file holds one object, in { }.`, start, start + 1);
    }
    this.skipPaint();
    if (this.token !== END && this.reader === "go")
      this.problem(t`Nothing may follow the end of the object.`);
    return value.kind === "object" ? value : empty;
  }

  private value(): ConfigNode {
    const span = this.span();
    switch (this.token) {
      case OPEN_BRACE:
        return this.object();
      case OPEN_BRACKET:
        return this.list();
      case STRING:
        return this.taken({ kind: "string", span, value: this.scanner.getTokenValue() });
      case NUMBER:
        return this.taken(this.number(span));
      case TRUE:
      case FALSE:
        return this.taken({ kind: "boolean", span, value: this.token === TRUE });
      case NULL:
        return this.taken({ kind: "null", span });
      default:
        if (!this.isPaint())
          this.problem(t`\`${shorten(this.slice())}\` isn't a valid value. Put text in quotes.`);
        return this.taken({ kind: "unknown", span, text: this.slice() });
    }
  }

  private number(span: Span): ConfigNode {
    const value = Number(this.slice());
    if (Number.isFinite(value)) return { kind: "number", span, value };
    this.problem(t`\`${shorten(this.slice())}\` is too large a number.`);
    return { kind: "unknown", span, text: this.slice() };
  }

  private object(): ObjectNode {
    const start = this.start;
    const entries: ConfigEntry[] = [];
    const end = this.inside(CLOSE_BRACE, () => {
      const entry = this.entry();
      if (entry !== undefined) entries.push(entry);
    });
    return { kind: "object", span: { start, end }, entries };
  }

  private list(): ConfigNode {
    const start = this.start;
    const items: ConfigNode[] = [];
    const end = this.inside(CLOSE_BRACKET, () => void items.push(this.value()));
    return { kind: "list", span: { start, end }, items };
  }

  /** Reads comma-separated elements up to the closing bracket. Returns where they end. */
  private inside(close: number, element: () => void): number {
    const opening = this.span();
    this.advance();
    this.depth++;
    if (this.depth > DEPTH_MAX) this.skipDeep();
    for (let needsComma = false; !this.endsBlock(); needsComma = true) {
      if (needsComma && !this.isPaint()) this.comma(close);
      while (this.isPaint()) this.skipPaintedElement();
      if (this.endsBlock()) break;
      element();
    }
    this.depth--;
    if (this.token !== close) return this.unclosed(opening);
    const end = this.end;
    this.advance();
    return end;
  }

  private skipPaintedElement(): void {
    this.advance();
    if (this.isAt(COLON)) {
      this.advance();
      this.value();
    }
    if (this.isAt(COMMA)) this.advance();
  }

  private skipPaint(): void {
    while (this.isPaint()) this.advance();
  }

  private isPaint(): boolean {
    return this.paint !== undefined && this.token === UNKNOWN && this.slice().includes(this.paint);
  }

  private comma(close: number): void {
    if (this.token !== COMMA) {
      const end = this.lastEnd;
      return this.problems.add(t`A comma is missing after this.`, Math.max(0, end - 1), end);
    }
    const comma = this.span();
    this.advance();
    if (this.token === close && this.reader === "go") {
      this.problems.add(t`Go's JSON takes no comma before the closing mark.`, comma.start, comma.end);
    }
  }

  private entry(): ConfigEntry | undefined {
    if (this.token !== STRING) {
      this.problem(t`Here a name in quotes is expected, not \`${shorten(this.slice())}\`.`);
      return this.skipElement();
    }
    const key: Key = { text: this.scanner.getTokenValue(), span: this.span() };
    this.advance();
    if (!this.isAt(COLON)) {
      this.problems.add(t`\`${key.text}\` needs : and a value.`, key.span.start, key.span.end);
      return this.skipElement();
    }
    this.advance();
    if (this.endsBlock() || this.isAt(COMMA)) {
      this.problems.add(t`\`${key.text}\` has no value.`, key.span.start, key.span.end);
      return undefined;
    }
    const value = this.value();
    return { keys: [key], value, span: { start: key.span.start, end: value.span.end } };
  }

  /** Skips to the next comma or closing bracket. */
  private skipElement(): undefined {
    while (!this.endsBlock() && this.token !== COMMA) {
      if (this.token === OPEN_BRACE || this.token === OPEN_BRACKET) this.value();
      else this.advance();
    }
  }

  /** Config isn't nested that deeply, and parsing it would overflow the stack. */
  private skipDeep(): void {
    this.problem(t`This is nested too deeply to be read.`);
    while (this.token !== END) this.advance();
  }

  private isAt(token: number): boolean {
    return this.token === token;
  }

  private endsBlock(): boolean {
    return this.token === CLOSE_BRACE || this.token === CLOSE_BRACKET || this.token === END;
  }

  private unclosed(opening: Span): number {
    const bracket = this.text[opening.start] === "{" ? "}" : "]";
    this.problems.add(
      t`This ${this.text[opening.start] ?? ""} has no ${bracket}.`,
      opening.start,
      opening.end,
    );
    return Math.max(opening.end, this.lastEnd);
  }

  private advance(): void {
    this.lastEnd = this.end;
    let token: number;
    do {
      token = this.scanner.scan();
      this.start = this.scanner.getTokenOffset();
      // The scanner reports an unclosed comment as one character longer than the text.
      this.end = Math.min(this.text.length, this.start + this.scanner.getTokenLength());
      if (token === LINE_COMMENT || token === BLOCK_COMMENT) this.comment(token);
    } while (token >= LINE_COMMENT && token <= WHITESPACE);
    this.token = token;
    const error: number = this.scanner.getTokenError();
    if (error !== 0) this.problem(SCAN_ERRORS[error] ?? t`This isn't valid JSON.`);
  }

  private comment(token: number): void {
    const span = this.span();
    const body = this.text.slice(span.start + 2, token === BLOCK_COMMENT ? span.end - 2 : span.end);
    this.comments.push({ text: body.trim(), span });
    this.problem(t`JSON has no comments; the agent refuses the file.`);
  }

  private taken(node: ConfigNode): ConfigNode {
    this.advance();
    return node;
  }

  private slice(): string {
    return this.text.slice(this.start, this.end);
  }

  private span(): Span {
    return { start: this.start, end: this.end };
  }

  private problem(message: Message): void {
    this.problems.add(textOf(message), this.start, this.end);
  }
}
