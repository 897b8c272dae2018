/**
 * Extracts literal values from languages that compute their config: Terraform, Nomad jobs, Packer, Puppet,
 * Chef, Nix, Jsonnet and Vagrant. Only literals and the braces around them are read; any other expression is
 * unknown.
 */
import { t } from "../../base/message.ts";
import { heredocValue } from "./hcl1Literals.ts";
import type { ConfigNode, ConfigEntry, Key, ObjectNode, Parsed, Span, SyntaxProblem } from "./tree.ts";

type Kind = "text" | "word" | "mark";

interface Token extends Span {
  readonly kind: Kind;
  /** A string's value, a word, or the punctuation itself. */
  readonly text: string;
}

/**
 * Tried in this order. Each part matches at least one character and never rescans text, so no file can stall
 * the reader.
 */
const TOKENS = new RegExp(
  [
    /(?<blank>\s+)/,
    /(?<comment>#(?!\{)[^\n]*|\/\/(?![^\n]{0,400}\{)[^\n]*|\/\*[^]*?(?:\*\/|$))/,
    /<<[-~]?(?<quote>["']?)(?<terminator>[A-Za-z_]\w*)\k<quote>(?=[^\n]*\n)/,
    /''(?=[ \t]*\n)(?<nix>[^']*(?:'(?!')[^']*)*)(?:''|$)/,
    // An unclosed string ends with its line.
    /"(?<double>[^"\\\n]*(?:\\[^][^"\\\n]*)*)(?:"|\\?(?=\n|$))/,
    /'(?<single>[^'\\\n]*(?:\\[^][^'\\\n]*)*)(?:'|\\?(?=\n|$))/,
    /(?<path>[A-Za-z_]\w*(?:\[[ ]?(?:'[^'\]\n]*'|"[^"\]\n]*"|:\w+)[ ]?\])+)/,
    /(?<word>:?[\w@$](?:[\w.@$-]|::(?=\w))*)/,
    /(?<sign>=>|==|[<>!]=|\+?::?:|[^])/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);

/** `resource "helm_release" "depot"` has three names. A line with more than this isn't a block. */
const NAMES_MAX = 4;

/** No real config nests deeper, and parsing it would overflow the stack. */
const DEPTH_MAX = 100;

/** Builds a tree of all literals. Anything outside of braces belongs to the root. */
export function parseLiterals(text: string): Parsed {
  const reader = new LiteralReader(text, tokensOf(text));
  const root: ObjectNode = {
    kind: "object",
    span: { start: 0, end: text.length },
    entries: nested(reader.entries("", 0)),
  };
  return { root, roots: [root], comments: [], problems: reader.problems.slice(0, 1), isTemplate: true };
}

function tokensOf(text: string): Token[] {
  const tokens: Token[] = [];
  TOKENS.lastIndex = 0;

  for (let match = TOKENS.exec(text); match !== null; match = TOKENS.exec(text)) {
    const { groups = {}, index } = match;
    const end = index + match[0].length;
    if (groups["blank"] !== undefined || groups["comment"] !== undefined) continue;

    if (groups["terminator"] !== undefined) {
      const heredoc = heredocAt(text, index, groups["terminator"]);
      tokens.push(heredoc);
      TOKENS.lastIndex = Math.max(end, heredoc.end);
      continue;
    }

    const string = groups["nix"] ?? groups["double"] ?? groups["single"];
    const word = groups["path"]?.replace(/\[[ ]?["':]?([^\]"']*)["']?[ ]?\]/g, ".$1") ?? groups["word"];
    if (string !== undefined) tokens.push({ kind: "text", text: string, start: index, end });
    else if (word !== undefined) tokens.push({ kind: "word", text: word, start: index, end });
    else tokens.push({ kind: "mark", text: groups["sign"] ?? "", start: index, end });
  }

  return tokens;
}

/** A heredoc, from `<<` to the line with its terminator. */
function heredocAt(text: string, start: number, terminator: string): Token {
  const body = text.indexOf("\n", start) + 1;
  const rest = new RegExp(`^[ \\t]*${terminator}\\b`, "m").exec(text.slice(body));
  const end = rest === null ? text.length : body + rest.index + rest[0].length;
  return { kind: "text", text: heredocValue(text.slice(start, end)), start, end };
}

/** Assignment operators. `:` counts only if something follows it, as in `key: value` and `'consul': …`. */
const ASSIGNS = new Set(["=", "=>", ":", "::", "+:", "+::", ":::"]);
const CLOSES: Readonly<Record<string, string>> = { "{": "}", "(": ")", "[": "]" };

class LiteralReader {
  readonly problems: SyntaxProblem[] = [];
  private at = 0;

  constructor(
    private readonly text: string,
    private readonly tokens: readonly Token[],
  ) {}

  /** Reads assignments up to the closing bracket, and consumes it. */
  entries(close: string, depth: number): ConfigEntry[] {
    const found: ConfigEntry[] = [];
    let names: Token[] = [];

    for (let token = this.tokens[this.at]; token !== undefined; token = this.tokens[this.at]) {
      this.at += 1;
      if (token.kind !== "mark") {
        // A new line starts another name.
        const last = names.at(-1);
        const isOnSameLine = last !== undefined && !this.text.slice(last.end, token.start).includes("\n");
        names = isOnSameLine ? [...names.slice(1 - NAMES_MAX), token] : [token];
      } else if (token.text === close) {
        return found;
      } else if (ASSIGNS.has(token.text) && names.length > 0) {
        found.push(entryOf(names.slice(-1), this.value(close, depth + 1)));
        names = [];
      } else if (CLOSES[token.text] !== undefined) {
        const value = this.inside(token, depth + 1);
        const keys = names.length > 0 ? names : [{ ...token, text: "" }];
        found.push(entryOf(keys, value));
        names = [];
      } else names = [];
    }

    return found;
  }

  private inside(open: Token, depth: number): ConfigNode {
    if (depth > DEPTH_MAX) {
      this.giveUp(open);
      return { kind: "unknown", span: open, text: open.text };
    }
    if (open.text === "[") return this.list(open, depth);
    const entries = this.entries(CLOSES[open.text] ?? "", depth);
    const end = this.tokens[this.at - 1]?.end ?? open.end;
    return { kind: "object", span: { start: open.start, end }, entries: nested(entries) };
  }

  private giveUp(span: Span): void {
    this.problems.push({ span, message: t`this is nested too deeply` });
    this.at = this.tokens.length;
  }

  private list(open: Token, depth: number): ConfigNode {
    const items: ConfigNode[] = [];
    for (let token = this.tokens[this.at]; token !== undefined; token = this.tokens[this.at]) {
      if (token.text === "]" && token.kind === "mark") break;
      if (token.text === "," && token.kind === "mark") this.at += 1;
      else items.push(this.value("]", depth + 1));
    }
    this.at += 1;
    const end = this.tokens[this.at - 1]?.end ?? open.end;
    return { kind: "list", span: { start: open.start, end }, items };
  }

  /** Reads one value. For `yamlencode({ … })` and `mkIf here { … }`, that is the object inside. */
  private value(close: string, depth: number): ConfigNode {
    const token = this.tokens[this.at];
    if (token === undefined || depth > DEPTH_MAX) {
      if (token !== undefined) this.giveUp(token);
      return { kind: "null", span: { start: this.text.length, end: this.text.length } };
    }
    if (token.kind === "mark" && CLOSES[token.text] === undefined) {
      if (token.text !== close) this.at += 1;
      return { kind: "unknown", span: token, text: token.text };
    }

    this.at += 1;
    if (token.kind === "mark") {
      const value = this.inside(token, depth);
      return token.text === "("
        ? (onlyObject(value) ?? { kind: "unknown", span: value.span, text: token.text })
        : value;
    }

    const next = this.tokens[this.at];
    if (next?.kind === "mark" && ASSIGNS.has(next.text) && close !== "]") {
      // `class { 'consul': config_hash => …` has no braces around what follows the name.
      this.at -= 1;
      const entries = nested(this.entriesBefore(close, depth));
      return {
        kind: "object",
        span: { start: token.start, end: entries.at(-1)?.span.end ?? token.end },
        entries,
      };
    }

    if (token.kind === "word" && next?.kind === "mark" && (next.text === "(" || next.text === "{")) {
      return this.value(close, depth + 1);
    }

    const isOperand = next?.kind === "mark" && /^[+%?*]$/.test(next.text);
    return isOperand
      ? { kind: "unknown", span: token, text: this.text.slice(token.start, token.end) }
      : literal(token);
  }

  private entriesBefore(close: string, depth: number): ConfigEntry[] {
    const found = this.entries(close, depth);
    // The closing bracket belongs to the enclosing block.
    this.at -= 1;
    return found;
  }
}

function onlyObject(node: ConfigNode): ConfigNode | undefined {
  const [first, ...more] = node.kind === "object" ? node.entries : [];
  return first?.keys[0]?.text === "" && more.length === 0 ? first.value : undefined;
}

function literal({ kind, text, start, end }: Token): ConfigNode {
  const span = { start, end };
  if (kind === "text") return { kind: "string", span, value: text };
  if (text === "true" || text === "false") return { kind: "boolean", span, value: text === "true" };
  if (/^\d+(?:\.\d+)?$/.test(text)) return { kind: "number", span, value: Number(text) };
  // A symbol of Ruby.
  return /^:\w+$/.test(text)
    ? { kind: "string", span, value: text.slice(1) }
    : { kind: "unknown", span, text };
}

function entryOf(names: readonly Token[], value: ConfigNode): ConfigEntry {
  const keys = names.map(({ kind, text, start, end }) => ({
    text: kind === "text" ? text.replaceAll(".", "\\.") : text.replace(/^:(?=\w)/, ""),
    span: { start, end },
  }));
  return { keys, value, span: { start: keys[0]?.span.start ?? value.span.start, end: value.span.end } };
}

/** Unescapes dots that are part of a name. */
function plain(entry: ConfigEntry): ConfigEntry {
  return {
    ...entry,
    keys: entry.keys.map(({ text, span }) => ({ text: text.replaceAll("\\.", "."), span })),
  };
}

/** `a.b = 1` and `a.c = 2` as `a { b = 1, c = 2 }`; `a.join[0]` is an item of a list. */
export function nested(entries: readonly ConfigEntry[]): ConfigEntry[] {
  const done: ConfigEntry[] = [];
  const groups = new Map<string, { key: Key; span: Span; inner: ConfigEntry[] }>();

  for (const entry of entries) {
    const [key, ...more] = entry.keys;
    const [, first, rest] = /^((?:[^.\\[]|\\.)+)(?:\.(?=.)|(?=\[\d+\]))(.+)$/.exec(key?.text ?? "") ?? [];
    if (key === undefined || first === undefined || rest === undefined || more.length > 0) {
      done.push(plain(entry));
      continue;
    }

    const name = first.replaceAll("\\", "");
    const group = groups.get(name) ?? { key: { text: name, span: key.span }, span: entry.span, inner: [] };
    if (!groups.has(name)) groups.set(name, group);
    group.inner.push({ ...entry, keys: [{ text: rest, span: key.span }] });
  }

  for (const { key, span, inner } of groups.values()) {
    const items = inner.filter(({ keys }) => /^\[\d+\]$/.test(keys[0]?.text ?? ""));
    const value: ConfigNode =
      items.length > 0
        ? { kind: "list", span, items: items.map((item) => item.value) }
        : { kind: "object", span, entries: nested(inner) };
    done.push({ keys: [key], value, span });
  }

  return done;
}
