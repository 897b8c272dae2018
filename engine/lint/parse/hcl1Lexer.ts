/**
 * The lexer of HCL 1; it collects comments separately. A token that upstream rejects is reported but still
 * gets a kind, so that the parser can continue. Source: hashicorp/hcl v1.0.0, hcl/scanner/scanner.go.
 */
import { t } from "../../base/message.ts";
import { isDecimal, isHexadecimal, isLetter, isNamePart, isWhitespace } from "./hcl1Literals.ts";
import { matchesAt, type Comment, type Problems } from "./tree.ts";

export type Hcl1TokenKind =
  | "name"
  | "boolean"
  | "number"
  | "string"
  | "heredoc"
  /** Not valid HCL, such as `10.0.0.1`, `${x}` or `<%= x %>`. */
  | "bare"
  | "{"
  | "}"
  | "["
  | "]"
  | ","
  | "="
  | "end";

const PUNCTUATION: Readonly<Record<string, Hcl1TokenKind>> = {
  "{": "{",
  "}": "}",
  "[": "[",
  "]": "]",
  ",": ",",
  "=": "=",
};

const LINE_FEED = 0x0a;
const QUOTE = 0x22;
const HASH = 0x23;
const MINUS = 0x2d;
const DOT = 0x2e;
const SLASH = 0x2f;
const BACKSLASH = 0x5c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** A whole word that isn't valid HCL. */
const BARE = /(?:[$%#]\{[^}\n]{0,500}\}|<%.{0,500}?%>|[^\s,[\]{}="])+/y;
const HEREDOC = /<<(-?)([\p{L}\p{Nd}_]+)\r*\n/uy;
/** A name followed by `=` or `{`: the key of an entry. */
const KEY_AHEAD = /[\p{L}_][\p{L}\p{Nd}_.-]*[ \t]*(?=[={])/uy;
/** Names that upstream reads as the next entry, even directly after a number. */
const ENTRY_AHEAD = /[\p{L}_][\p{L}\p{Nd}_.-]*(?:\s*=|(?:\s+[\p{L}_][\p{L}\p{Nd}_.-]*|\s*"[^"\n]*")*\s*\{)/uy;

export class Hcl1Lexer {
  readonly comments: Comment[] = [];
  kind: Hcl1TokenKind = "end";
  start = 0;
  /** Exclusive. */
  end = 0;
  /** Whether a line ended between this word and the one before. */
  startsLine = true;

  constructor(
    private readonly input: string,
    private readonly problems: Problems,
  ) {}

  /** Goes to the next word. */
  advance(): void {
    // Stop early, because each unclosed delimiter costs a search through the rest of the text.
    if (this.problems.isFull) return this.take("end", this.input.length);
    this.startsLine = this.end <= 1;
    this.skipWhitespaceAndComments();
    const code = this.input.charCodeAt(this.start);
    if (this.start >= this.input.length) this.take("end", this.start);
    else if (code === QUOTE) this.string();
    else if (isLetter(this.input.codePointAt(this.start) ?? 0)) this.name();
    else if (this.startsNumber(code)) this.number();
    else if (this.input[this.start] === "<" && this.input[this.start + 1] === "<") this.heredoc();
    else this.punctuation();
  }

  /**
   * Whether the word is the key of an entry on a new line, which ends any list or value left open before it.
   */
  startsEntry(): boolean {
    return this.startsLine && this.kind === "name" && matchesAt(KEY_AHEAD, this.input, this.start);
  }

  text(): string {
    return this.input.slice(this.start, this.end);
  }

  private take(kind: Hcl1TokenKind, end: number): void {
    this.kind = kind;
    this.end = end;
  }

  private skipWhitespaceAndComments(): void {
    const text = this.input;
    let at = this.end;
    for (;;) {
      const code = text.charCodeAt(at);
      if (isWhitespace(code)) {
        if (code === LINE_FEED) this.startsLine = true;
        at++;
      } else if (code === HASH) at = this.lineComment(at, 1);
      else if (code === SLASH && text.charCodeAt(at + 1) === SLASH) at = this.lineComment(at, 2);
      else if (code === SLASH && text[at + 1] === "*") at = this.blockComment(at);
      else break;
    }
    this.start = at;
  }

  private lineComment(start: number, delimiters: number): number {
    const newline = this.input.indexOf("\n", start);
    const end = newline === -1 ? this.input.length : newline;
    this.comments.push({ text: this.input.slice(start + delimiters, end).trim(), span: { start, end } });
    return end;
  }

  private blockComment(start: number): number {
    const close = this.input.indexOf("*/", start + 2);
    const end = close === -1 ? this.input.length : close + 2;
    if (close === -1) this.problems.add(t`This comment has no closing */.`, start, start + 2);
    const body = this.input.slice(start + 2, close === -1 ? end : close);
    if (body.includes("\n")) this.startsLine = true;
    this.comments.push({ text: body.trim(), span: { start, end } });
    return end;
  }

  /** To the closing quote; quotes and line ends inside `${…}` belong to the string. */
  private string(): void {
    const text = this.input;
    let braces = 0;
    for (let at = this.start + 1; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === QUOTE && braces === 0) return this.take("string", at + 1);
      if (code === LINE_FEED && braces === 0) return this.unclosedString(at);
      if (code === BACKSLASH && text.charCodeAt(at + 1) !== LINE_FEED) at++;
      else if (code === OPEN_BRACE && (braces > 0 || text[at - 1] === "$")) braces++;
      else if (code === CLOSE_BRACE && braces > 0) braces--;
    }
    this.unclosedInterpolation();
  }

  /**
   * An unclosed `${` would swallow the rest of the text. Ends the string at the next quote, or with the line.
   */
  private unclosedInterpolation(): void {
    const rest = /^"(?:[^"\\\n]|\\.)*"?/.exec(this.input.slice(this.start))?.[0] ?? "";
    const end = this.start + rest.trimEnd().length;
    this.problems.add(t`The \${ in this string has no closing }, so the string never ends.`, this.start, end);
    this.take("string", end);
  }

  private unclosedString(lineEnd: number): void {
    const end = this.input[lineEnd - 1] === "\r" ? lineEnd - 1 : lineEnd;
    this.problems.add(t`This string has no closing quote.`, this.start, end);
    this.take("string", end);
  }

  private name(): void {
    const text = this.input;
    let at = this.start;
    for (let code = text.codePointAt(at) ?? 0; isNamePart(code); code = text.codePointAt(at) ?? 0) {
      at += code > 0xffff ? 2 : 1;
    }
    const length = at - this.start;
    const isBoolean =
      (length === 4 && text.startsWith("true", this.start)) ||
      (length === 5 && text.startsWith("false", this.start));
    this.take(isBoolean ? "boolean" : "name", at);
  }

  private startsNumber(code: number): boolean {
    return (
      isDecimal(code) ||
      ((code === MINUS || code === DOT) && isDecimal(this.input.charCodeAt(this.start + 1)))
    );
  }

  /**
   * A number ends where upstream ends it, except that a longer word, such as `10.0.0.1` or `15s`, stays
   * whole.
   */
  private number(): void {
    const text = this.input;
    let at = this.start;
    if (text.charCodeAt(at) === MINUS) at++;
    if (text[at] === "0" && (text[at + 1] === "x" || text[at + 1] === "X")) {
      at += 2;
      while (isHexadecimal(text.charCodeAt(at))) at++;
    } else {
      at = this.decimals(at);
      if (text.charCodeAt(at) === DOT) at = this.decimals(at + 1);
      if (text[at] === "e" || text[at] === "E") at = this.exponent(at + 1);
    }
    this.take("number", at);
    if (matchesAt(BARE, text, at) && !matchesAt(ENTRY_AHEAD, text, at) && !this.startsComment(at))
      this.bare(at);
  }

  private startsComment(at: number): boolean {
    const code = this.input.charCodeAt(at);
    return code === HASH || (code === SLASH && /[/*]/.test(this.input.charAt(at + 1)));
  }

  private decimals(from: number): number {
    let at = from;
    while (isDecimal(this.input.charCodeAt(at))) at++;
    return at;
  }

  private exponent(from: number): number {
    const sign = this.input[from];
    return this.decimals(sign === "+" || sign === "-" ? from + 1 : from);
  }

  /**
   * Reads a heredoc up to its terminator. As in upstream, a line feed must follow the terminator, and after
   * `<<-` it must be indented.
   */
  private heredoc(): void {
    const text = this.input;
    HEREDOC.lastIndex = this.start;
    const opening = HEREDOC.exec(text);
    if (opening === null) {
      const end = this.start + 2;
      this.problems.add(
        t`This heredoc isn't valid. Write << and a word, and end the line there.`,
        this.start,
        end,
      );
      return this.bare(end);
    }

    const [line, dash = "", word = ""] = opening;
    const closing = new RegExp(`^[ \\t\\f\\v\\r]${dash === "" ? "*" : "+"}${word}\\r*(?=\\n)`, "gm");
    closing.lastIndex = HEREDOC.lastIndex;
    const match = closing.exec(text);
    if (match !== null) return this.take("heredoc", match.index + match[0].trimEnd().length);

    const wanted = dash === "" ? t`the line ${word}` : t`the indented line ${word}`;
    const message = t`This heredoc never ends. Close it with ${wanted}, followed by a line break.`;
    this.problems.add(message, this.start, this.start + line.trimEnd().length);
    this.take("heredoc", text.length);
  }

  private punctuation(): void {
    const kind = PUNCTUATION[this.input.charAt(this.start)];
    if (kind !== undefined) return this.take(kind, this.start + 1);
    if (this.input[this.start] === ":") return this.take("bare", this.start + 1);
    this.bare(this.start + 1);
  }

  private bare(from: number): void {
    BARE.lastIndex = this.start;
    BARE.test(this.input);
    this.take("bare", Math.max(from, BARE.lastIndex));
  }
}
