/** The outline of a template of any engine: its text, the tags that print, and its branches. Nothing is evaluated. */
import { jinjaTags } from "./jinjaTags.ts";
import { tagAt, tagsOf } from "./template.ts";
import type { Span } from "./tree.ts";

export type TemplatePiece = TemplateText | { readonly kind: "output"; readonly span: Span } | TemplateBlock;

export interface TemplateText {
  readonly kind: "text";
  readonly span: Span;
  /** Without the white space that the tags on its sides may remove. */
  readonly trimmed: Span;
}

/** An `if`, or a loop, as which Go's `with` counts too. One that may print nothing has an empty last branch. */
export interface TemplateBlock {
  readonly kind: "if" | "loop";
  readonly branches: TemplateBranch[];
}

export interface TemplateBranch {
  /** The tag that begins it; none for the empty branch of a block without `else`. */
  readonly tag?: Span;
  readonly pieces: TemplatePiece[];
}

/** `hidden` is a block whose text is printed elsewhere or changed, such as a macro. */
type Role = "if" | "loop" | "hidden" | "branch" | "end" | "output" | "silent";

/** For Jinja, Terraform, Go and ERB. The first match counts; any other tag prints. */
const ROLES: readonly (readonly [Role, RegExp])[] = [
  ["silent", /^(?:\{#|<%#|\{\{-?\s*(?:\/\*|\$\w+\s*:?=)|\{%[-+]?\s*(?:end)?(?:raw|with|block|autoescape)\b)/],
  ["end", /^(?:\{%[-+]?\s*end|%\{~?\s*end|(?:\{\{|<%)-?\s*end\s*-?[}%])/],
  ["branch", /^(?:\{%|%\{|\{\{|<%)[-+~]?\s*(?:else|elif|elsif|when)\b/],
  ["if", /^(?:\{%|%\{|\{\{|<%)[-+~]?\s*(?:if|unless)\b/],
  [
    "loop",
    /^(?:(?:\{%|%\{|<%)[-+~]?\s*(?:for|while)\b|\{\{-?\s*(?:range|with)\s|<%[^=][^]*\bdo\s*(?:\|[^|]*\|\s*)?-?%>$)/,
  ],
  [
    "hidden",
    /^(?:\{%[-+]?\s*(?:macro|call|filter|set\b(?![^|]*=))|\{\{-?\s*(?:define|block)\s+"|<%-?\s*case\b)/,
  ],
  ["silent", /^(?:\{%(?![-+]?\s*include\b)|<%(?!=))/],
];

const NESTING_MAX = 40;

/** Undefined if the blocks don't nest, which also happens with an engine that isn't known. */
export function outlineOf(text: string, isJinja: boolean): TemplatePiece[] | undefined {
  const tags = isJinja ? jinjaTags(text).tags.map(({ span }) => span) : tagsOf(text);
  const root: TemplatePiece[] = [];
  const open: TemplateBlock[] = [];
  const add = (piece: TemplatePiece): number => (open.at(-1)?.branches.at(-1)?.pieces ?? root).push(piece);

  let before: Span | undefined;
  for (const span of tags) {
    add(textBetween(text, before, span));
    before = span;

    const tag = tagAt(text, span);
    const role = ROLES.find(([, pattern]) => pattern.test(tag))?.[0] ?? "output";
    if (role === "output" || role === "hidden") add({ kind: "output", span });
    if (role === "if" || role === "loop" || role === "hidden") {
      const block: TemplateBlock = {
        kind: role === "if" ? "if" : "loop",
        branches: [{ tag: span, pieces: [] }],
      };
      if (role !== "hidden") add(block);
      if (open.push(block) > NESTING_MAX) return undefined;
    } else if (role === "branch" || role === "end") {
      const block = role === "end" ? open.pop() : open.at(-1);
      if (block === undefined) return undefined;
      // The conditions of a chain of `elif` often cover all cases, so only a lone branch gets an empty one.
      if (role === "branch") block.branches.push({ tag: span, pieces: [] });
      else if (block.branches.length === 1) block.branches.push({ pieces: [] });
    }
  }

  add(textBetween(text, before, undefined));
  return open.length === 0 ? root : undefined;
}

function textBetween(text: string, before: Span | undefined, after: Span | undefined): TemplateText {
  const span = { start: before?.end ?? 0, end: after?.start ?? text.length };
  const own = text.slice(span.start, span.end);
  const closing = before === undefined ? "" : text.slice(before.end - 3, before.end);
  const opening = after === undefined ? "" : text.slice(after.start, after.start + 3);

  // Ansible also removes the line break after a statement.
  const lineBreak = Number(/[%#][}>]$/.test(closing) && own.startsWith("\n"));
  const start = span.start + (/^-|~\}$/.test(closing) ? own.length - own.trimStart().length : lineBreak);
  const end = /[-~]$/.test(opening) ? span.start + own.trimEnd().length : span.end;
  return { kind: "text", span, trimmed: { start, end: Math.max(start, end) } };
}
