/** Finds what Jinja itself refuses in a template. Extensions add statements, so an unknown one passes. */
import { t } from "../../base/message.ts";
import { jinjaTags, type Tag } from "./jinjaTags.ts";
import { matchesAt, type Span, type SyntaxProblem } from "./tree.ts";

const BLOCKS = /^(?:if|for|set|macro|call|filter|block|with|raw)$/;
const ADDRESS_TEMPLATE = /\{\{\s*Get[A-Z]\w*\s+\\?["`]/y;
const STRING = /"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'/g;
const CLOSING: Readonly<Record<string, string>> = {
  "{{": "}}",
  "{%": "%}",
  "{#": "#}",
  "(": ")",
  "[": "]",
  "{": "}",
};

/** The first mistake, at which Jinja stops. */
export function jinjaProblem(text: string): SyntaxProblem | undefined {
  const { tags, unclosed } = jinjaTags(text);
  const open: { word: string; span: Span }[] = [];
  for (const tag of tags) {
    if (tag.opening === "{#") continue;
    if (matchesAt(ADDRESS_TEMPLATE, text, tag.span.start)) return addressTemplateAt(tag.span.start);
    const code = tag.inside.replace(STRING, "0");
    const message =
      expressionProblem(code, tag) ?? (tag.opening === "{%" ? follow(code, tag, open) : undefined);
    if (message !== undefined) return { message, span: firstLineOf(text, tag.span) };
  }

  if (unclosed !== undefined && matchesAt(ADDRESS_TEMPLATE, text, unclosed.start))
    return addressTemplateAt(unclosed.start);
  if (unclosed !== undefined)
    return { message: isNotClosed(text.slice(unclosed.start, unclosed.end)), span: unclosed };
  const last = open.at(-1);
  return last && { message: t`This \`${last.word}\` has no \`end${last.word}\`.`, span: last.span };
}

function addressTemplateAt(start: number): SyntaxProblem {
  const message = t`Jinja takes this address template for a tag of its own. Put it in a \`raw\` block.`;
  return { message, span: { start, end: start + 2 } };
}

function isNotClosed(opening: string): string {
  return t`This ${opening} has no ${CLOSING[opening] ?? ""}.`;
}

/** `code` is the inside of the tag, without its strings. */
function expressionProblem(code: string, { opening }: Tag): string | undefined {
  if (/&&|\|\|/.test(code)) return t`Jinja writes && as \`and\`, and || as \`or\`.`;

  const expected: string[] = [];
  for (const [mark] of code.matchAll(/\{[{%]|["'()[\]{}]|(?<![=!<>])=(?!=)/g)) {
    if (mark.length === 2)
      return t`Jinja takes no tag inside a tag. Close the outer one, or remove the inner braces.`;
    if (mark === '"' || mark === "'") return t`This tag isn't closed, or a quote in it is missing.`;

    const closing = CLOSING[mark];
    if (closing !== undefined) expected.push(closing);
    else if (mark === "=") {
      if (expected.length === 0 && /^(?:el)?if\b/.test(code)) return t`Jinja compares with ==, not with =.`;
    } else if (expected.length === 0 && mark === "}") return isNotClosed(opening);
    else if (expected.pop() !== mark) return t`The brackets in this tag don't match.`;
  }
  return expected.length === 0 ? undefined : t`The brackets in this tag don't match.`;
}

/** Opens or closes a block. Returns a message if the statement doesn't fit the blocks that are open. */
function follow(code: string, { span }: Tag, open: { word: string; span: Span }[]): string | undefined {
  const [word = ""] = /^\w*/.exec(code) ?? [];
  const current = open.at(-1)?.word;

  if (/^(?:else\s*if|elsif)\b/.test(code)) return t`Jinja writes this as \`elif\`.`;
  if (BLOCKS.test(word) && (word !== "set" || !/^[^|]*=/.test(code))) open.push({ word, span });

  const isBranch = word === "else" || word === "elif";
  const isEnd = word === "end" || (word.startsWith("end") && BLOCKS.test(word.slice("end".length)));
  if (!isBranch && !isEnd) return undefined;
  if (current === undefined) return t`This \`${word}\` belongs to no open block.`;

  const fits = isEnd ? word === `end${current}` : current === "if" || (current === "for" && word === "else");
  if (isEnd) open.pop();
  return fits ? undefined : t`Here \`end${current}\` is expected, not \`${word}\`.`;
}

/** A tag that isn't closed runs on into later lines. */
function firstLineOf(text: string, { start, end }: Span): Span {
  const lineEnd = text.indexOf("\n", start);
  return { start, end: lineEnd === -1 ? end : Math.min(end, lineEnd) };
}
