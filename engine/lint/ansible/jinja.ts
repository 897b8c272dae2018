/**
 * Parses Jinja templates. `@huggingface/jinja` parses only the inside of each tag. We find the tags ourselves, because
 * the library's trees have no positions, and so that one rejected tag doesn't make the whole template unknown.
 */
import { parse, tokenize } from "@huggingface/jinja";
import { memoizeByText } from "../../base/collections.ts";
import { nextTag } from "../parse/jinjaTags.ts";
import type { Span } from "../parse/tree.ts";

/** The nodes of the library's trees that are evaluated. It doesn't export their types. */
export type Expression =
  | { type: "Identifier" | "StringLiteral"; value: string }
  | { type: "IntegerLiteral" | "FloatLiteral"; value: number }
  | { type: "ArrayLiteral" | "TupleLiteral"; value: Expression[] }
  | { type: "ObjectLiteral"; value: Map<Expression, Expression> }
  | { type: "MemberExpression"; object: Expression; property: Expression; computed: boolean }
  | { type: "SliceExpression"; start?: Expression; stop?: Expression; step?: Expression }
  | { type: "CallExpression"; callee: Expression; args: Expression[] }
  | { type: "KeywordArgumentExpression"; key: { value: string }; value: Expression }
  | { type: "FilterExpression"; operand: Expression; filter: Expression }
  | { type: "TestExpression"; operand: Expression; negate: boolean; test: { value: string } }
  | { type: "UnaryExpression"; operator: { value: string }; argument: Expression }
  | { type: "BinaryExpression"; operator: { value: string }; left: Expression; right: Expression }
  | { type: "SelectExpression"; lhs: Expression; test: Expression }
  | { type: "Ternary"; condition: Expression; trueExpr: Expression; falseExpr: Expression }
  | { type: "Unparsed" };

export type JinjaStatement =
  | { kind: "text"; span: Span; text: string }
  | { kind: "print" | "do"; span: Span; value: Expression }
  | { kind: "set"; span: Span; target: Expression; value: Expression }
  | JinjaBlock;

/**
 * `if` and `for`; `capture` is `set` with a body, and `other` a block that isn't evaluated, such as a macro.
 */
export interface JinjaBlock {
  kind: "if" | "for" | "capture" | "other";
  span: Span;
  target: Expression;
  value: Expression;
  body: JinjaStatement[];
  otherwise: JinjaStatement[];
}

const UNPARSED: Expression = { type: "Unparsed" };
const EXPRESSION_CHARS_MAX = 4_000;
const NESTING_MAX = 40;

export const parseExpression = memoizeByText(5_000, (text): Expression => {
  if (text.length > EXPRESSION_CHARS_MAX) return UNPARSED;
  try {
    // Python keeps the backslash of an escape that it doesn't know; the library rejects it.
    const escaped = text.replace(/\\(.)/g, (all, next: string) =>
      /[ntr'"\\]/.test(next) ? all : `\\${all}`,
    );
    // The library also rejects collection prefixes on filters, as in `ansible.utils.ipwrap`.
    const short = escaped.replace(/\|\s*ansible\.\w+\./g, "| ");
    // It can't parse tests with arguments, so `is match(…)` becomes the filter `is_match(…)`.
    const source = short.replace(/\bis\s+(not\s+)?(\w+)\s*\(/g, (_, not, name: string) =>
      not === undefined ? `| is_${name}(` : `| is_not_${name}(`,
    );
    return (parse(tokenize(`{{ (${source}) }}`)).body[0] as Expression | undefined) ?? UNPARSED;
  } catch {
    return UNPARSED;
  }
});

/** Parses with `trim_blocks` on, as Ansible does. A template with unbalanced tags becomes one unknown value. */
export function parseTemplate(text: string, stripsBlocks = false): JinjaStatement[] {
  const header = /^#jinja2:.*\n/.exec(text)?.[0] ?? "";
  const strips = stripsBlocks || /lstrip_blocks:\W*true/i.test(header);
  const tree = new TreeBuilder();
  const allUnknown: JinjaStatement[] = [
    { kind: "print", span: { start: 0, end: text.length }, value: UNPARSED },
  ];
  // Options such as `variable_start_string` change the delimiters.
  if (header.includes("_string")) return allUnknown;

  for (let at = header.length; at < text.length;) {
    const tag = nextTag(text, at);
    if (tag === "unclosed") return allUnknown;

    let literal = text.slice(at, tag?.span.start);
    if (tag?.stripsBefore === true) literal = literal.trimEnd();
    else if (strips && tag !== undefined && tag.opening !== "{{") {
      const lineStart = literal.lastIndexOf("\n") + 1;
      const startsLine = lineStart > 0 || at === 0 || text[at - 1] === "\n";
      if (startsLine && literal.slice(lineStart).trim() === "") literal = literal.slice(0, lineStart);
    }
    tree.addText(literal, at);
    if (tag === undefined) break;
    at = tag.next;

    if (tag.opening === "{{") tree.add({ kind: "print", span: tag.span, value: parseExpression(tag.inside) });
    else if (tag.opening === "{%" && tag.inside === "raw") {
      const length = text.slice(at).search(/\{%[-+]?\s*endraw\b/);
      if (length === -1) return allUnknown;
      tree.addText(text.slice(at, at + length), at);
      at += length;
    } else if (tag.opening === "{%" && !tree.addStatement(tag.inside, tag.span)) return allUnknown;
  }

  return tree.finish() ?? allUnknown;
}

class TreeBuilder {
  private readonly root: JinjaStatement[] = [];
  /** The open blocks, each with the branch that is being filled. An `elif` ends with its `if`. */
  private readonly open: { block: JinjaBlock; branch: JinjaStatement[]; isElif: boolean }[] = [];

  add(statement: JinjaStatement): void {
    (this.open.at(-1)?.branch ?? this.root).push(statement);
  }

  addText(text: string, start: number): void {
    if (text !== "") this.add({ kind: "text", text, span: { start, end: start + text.length } });
  }

  /** False if the statement doesn't fit the open blocks. */
  addStatement(inside: string, span: Span): boolean {
    const [, word = "", rest = ""] = /^(\w*)\s*([^]*)$/.exec(inside) ?? [];

    const begin = (kind: JinjaBlock["kind"], value: string, target = ""): boolean => {
      const parts = { value: parseExpression(value), target: parseExpression(target) };
      const block: JinjaBlock = { kind, span, ...parts, body: [], otherwise: [] };
      this.add(block);
      this.open.push({ block, branch: block.body, isElif: word === "elif" });
      return this.open.length <= NESTING_MAX;
    };

    const current = this.open.at(-1);
    if (word === "else" || word === "elif") {
      if (current === undefined) return false;
      current.branch = current.block.otherwise;
      return word === "else" || begin("if", rest);
    }

    if (word === "endraw") return true;
    if (word.startsWith("end")) {
      while (this.open.at(-1)?.isElif === true) this.open.pop();
      return this.open.pop() !== undefined;
    }

    if (word === "if") return begin("if", rest);
    if (/^(?:macro|call|filter|block|with)$/.test(word)) return begin("other", "");

    const separator = word === "for" ? /\sin\b/.exec(rest) : /=/.exec(rest);
    const target = rest.slice(0, separator?.index);
    const value = separator === null ? "" : rest.slice(separator.index + separator[0].length);
    if (word === "for") return begin("for", value, target);
    if (word === "set" && separator === null) return begin("capture", "", target);
    if (word === "set")
      this.add({ kind: "set", span, target: parseExpression(target), value: parseExpression(value) });
    else if (word === "do") this.add({ kind: "do", span, value: parseExpression(rest) });
    else this.add({ kind: "print", span, value: UNPARSED });
    return true;
  }

  finish(): JinjaStatement[] | undefined {
    return this.open.length === 0 ? this.root : undefined;
  }
}
