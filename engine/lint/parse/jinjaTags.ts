/** Finds the tags of a Jinja template. A closing delimiter in a string or a mapping doesn't end its tag. */
import type { Span } from "./tree.ts";

export interface Tag {
  readonly opening: string;
  readonly inside: string;
  readonly span: Span;
  readonly stripsBefore: boolean;
  /** Where the text goes on, after the white space that the tag removes. */
  readonly next: number;
}

const OPENING = /\{[{%#]/g;
const TOKEN = /"(?:[^"\\]|\\[^]){0,4000}"|'(?:[^'\\]|\\[^]){0,4000}'|%\}|[{}]/g;
const SPACE = /\s*/y;

export function nextTag(text: string, from: number): Tag | "unclosed" | undefined {
  OPENING.lastIndex = from;
  const match = OPENING.exec(text);
  if (match === null) return undefined;
  const { 0: opening, index: start } = match;
  const close = opening === "{#" ? text.indexOf("#}", start + 2) : closingOf(text, start + 2, opening);
  if (close === -1) return "unclosed";
  const written = text.slice(start + 2, close);
  const end = close + 2;
  SPACE.lastIndex = end;
  const trimsLine = opening !== "{{" && !written.endsWith("+") && text[end] === "\n";
  const next = end + (written.endsWith("-") ? (SPACE.exec(text)?.[0].length ?? 0) : Number(trimsLine));
  const inside = written.replace(/^[-+]|[-+]$/g, "").trim();
  return { opening, inside, span: { start, end }, stripsBefore: written.startsWith("-"), next };
}

/** The offset of the closing delimiter, outside strings and mappings; -1 if there is none. */
function closingOf(text: string, from: number, opening: string): number {
  let depth = 0;
  TOKEN.lastIndex = from;
  for (let token = TOKEN.exec(text); token !== null; token = TOKEN.exec(text)) {
    if (depth === 0 && text.startsWith(opening === "{{" ? "}}" : "%}", token.index)) return token.index;
    if (token[0] === "{") depth += 1;
    else if (token[0] === "}") depth -= 1;
  }
  return -1;
}

/** All tags but those in `raw` blocks. The list ends at an opening delimiter that is never closed. */
export function jinjaTags(text: string): { readonly tags: readonly Tag[]; readonly unclosed?: Span } {
  // Ansible removes its line of options, like a comment.
  const { length: end } = /^#jinja2:.*\n/.exec(text)?.[0] ?? "";
  const options = { opening: "{#", inside: "", span: { start: 0, end }, stripsBefore: false, next: end };
  const tags: Tag[] = end === 0 ? [] : [options];
  for (let at = end; ;) {
    const tag = nextTag(text, at);
    if (tag === undefined) return { tags };
    if (tag === "unclosed") {
      const start = at + text.slice(at).search(OPENING);
      return { tags, unclosed: { start, end: start + 2 } };
    }

    tags.push(tag);
    at = tag.span.end;
    if (tag.opening !== "{%" || tag.inside !== "raw") continue;
    const length = text.slice(at).search(/\{%[-+]?\s*endraw\b/);
    if (length === -1) return { tags };
    at += length;
  }
}
