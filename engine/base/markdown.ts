/** Writes a document as Markdown. A name or a log line must not become a link, an image or HTML. */
import { escapeControlChars, escapeLines } from "./controlChars.ts";
import {
  CODE_PATTERN,
  joinParts,
  markedOf,
  SIGNS,
  type Block,
  type Cell,
  type Document,
  type LineKind,
  type Text,
} from "./document.ts";
import { textOf, type Message } from "./message.ts";

const PREFIXES: Readonly<Record<LineKind, string>> = {
  pageTitle: "# ",
  title: "## ",
  category: "## ",
  subtitle: "### ",
  logLine: "### ",
  paragraph: "",
  detail: "",
  warning: "> ",
  list: "- ",
};

export function toMarkdown(document: Document): string {
  return joinParts(document.flat().map(linesOf));
}

function linesOf(block: Block): string[] {
  switch (block.kind) {
    case "rows":
      return block.rows.flatMap(([name, ...texts]) => prefixed(`- **${markdownSentence(name)}:** `, texts));
    case "task":
      return [`- [${block.isDone ? "x" : " "}] ${inline(block.text)}`, ...prefixed("  - ", block.details)];
    case "marked": {
      const sign = SIGNS[block.mark];
      return prefixed(
        block.name === "" ? `## ${sign} ` : `- ${sign} **${markdownSentence(block.name)}:** `,
        block.texts,
      );
    }
    case "command":
      return [`    ${escapeControlChars(block.line)}`];
    case "script": {
      const text = escapeLines(block.lines.join("\n"));
      const fence = fenceAround(text, "~").padEnd(3, "~");
      return text === "" ? [] : [`${fence}${block.language}`, text, fence];
    }
    case "table":
      return [block.head, block.head.map(() => "---"), ...block.rows].map(
        (cells) => `| ${cells.map(cellText).join(" | ")} |`,
      );
    default:
      return prefixed(PREFIXES[block.kind], block.texts);
  }
}

function prefixed(prefix: string, texts: readonly Text[]): string[] {
  return texts.map(inline).flatMap((text) => (text === "" ? [] : `${prefix}${text}`));
}

/** A bar ends a cell even inside of a code span. */
function cellText(cell: Cell): string {
  return typeof cell === "number" ? String(cell) : inline(cell).replace(/(?<!\\)\|/g, "\\|");
}

function inline(text: Text): string {
  const { message, lead, isLiteral } = markedOf(text);
  const rest = isLiteral === true ? withLiteralArguments(message) : markdownSentence(message);
  return lead === undefined ? rest : `**${markdownSentence(lead)}** ${rest}`.trimEnd();
}

function withLiteralArguments(message: Message): string {
  if (typeof message === "string") return markdownText(message);
  if (message.pattern === CODE_PATTERN) return codeSpan(textOf(message).slice(1, -1));
  const args = message.args.map((arg) => (typeof arg === "number" ? arg : withLiteralArguments(arg)));
  return textOf({ pattern: message.pattern, args });
}

/** Escapes text so that Markdown shows it literally, also inside a table. */
export function markdownText(message: Message): string {
  return escapeControlChars(textOf(message)).replace(/[\\`*_{}[\]<>#|~$&!]/g, "\\$&");
}

/** For our own sentences: keeps code spans, where escapes would be visible, and escapes everything else. */
export function markdownSentence(message: Message): string {
  const parts = textOf(message).split(/((?<!`)`[^`]+`(?!`))/);
  return parts.map((part, at) => (at % 2 === 1 ? escapeControlChars(part) : markdownText(part))).join("");
}

function codeSpan(text: string): string {
  const fence = fenceAround(text, "`");
  const gap = text.includes("`") ? " " : "";
  return `${fence}${gap}${escapeControlChars(text)}${gap}${fence}`;
}

/** A fence longer than any run of `mark` in the text, since nothing can be escaped inside code. */
function fenceAround(text: string, mark: "`" | "~"): string {
  const runs = text.match(new RegExp(`${mark}+`, "g")) ?? [];
  return mark.repeat(runs.reduce((longest, run) => Math.max(longest, run.length), 0) + 1);
}
