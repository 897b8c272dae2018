/** Writes a document for a terminal. In a pipe or file, each statement stays one plain line, for `grep`. */
import { escapeControlChars, escapeLines } from "./controlChars.ts";
import {
  joinParts,
  markedOf,
  SIGNS,
  type Mark,
  type Block,
  type Cell,
  type Document,
  type LineKind,
  type Row,
  type Text,
} from "./document.ts";
import { joinMessages, textOf } from "./message.ts";

export interface Terminal {
  readonly colours: boolean;
  readonly hasUnicode?: boolean;
  /** Columns; undefined for a pipe or file. */
  readonly width?: number | undefined;
}

export const PIPE: Terminal = { colours: false };

const PREFIXES: Readonly<Partial<Record<LineKind, string>>> = { logLine: "> ", detail: "  ", list: "  - " };

export function toTerminal(document: Document, terminal = PIPE): string {
  return joinParts(document.map((part) => [part].flat().flatMap((block) => linesOf(block, terminal))));
}

function linesOf(block: Block, terminal: Terminal): string[] {
  switch (block.kind) {
    case "pageTitle":
    case "title":
    case "warning":
      return prefixed("", block.texts, terminal).map((line) => bold(line, terminal));
    case "category":
      return prefixed("", block.texts, terminal).map((line) => bold(line.toUpperCase(), terminal));
    case "rows":
      return block.rows.flatMap((row) => rowLines(row, block.nameWidth, terminal));
    case "task":
      return [
        ...prefixed(block.isDone ? "[x] " : "[ ] ", [block.text], terminal),
        ...prefixed("  - ", block.details, terminal),
      ];
    case "marked":
      return markedLines(block, terminal);
    case "command":
      return [`    ${escapeControlChars(block.line)}`];
    case "script":
      return block.lines.map((line) => `    ${escapeLines(line)}`);
    case "table":
      return tableLines(block.head, block.rows);
    default:
      return prefixed(PREFIXES[block.kind] ?? "", block.texts, terminal);
  }
}

function rowLines([name, ...texts]: Row, nameWidth: number, terminal: Terminal): string[] {
  return labeled(`  ${`${plain(name)} `.padEnd(nameWidth)}`, texts, terminal);
}

/** The label stands before the first text, and the others are indented as far. */
function labeled(label: string, texts: readonly Text[], terminal: Terminal): string[] {
  const shown = texts.filter((text) => plain(text) !== "");
  return [
    ...prefixed(label, shown.slice(0, 1), terminal),
    ...prefixed(" ".repeat(label.length), shown.slice(1), terminal),
  ];
}

/** Stays English: scripts search for these. */
const PLAIN_SIGNS: Readonly<Record<Mark, string>> = {
  error: "[FAIL]",
  warning: "[WARN]",
  unchecked: "[ ?? ]",
  ok: "[ OK ]",
};
/** Red, yellow, faint, and green. */
const COLOURS: Readonly<Record<Mark, number>> = { error: 31, warning: 33, unchecked: 2, ok: 32 };

function markedLines(
  { mark, name, texts }: Extract<Block, { kind: "marked" }>,
  terminal: Terminal,
): string[] {
  const sign = (terminal.colours && terminal.hasUnicode === true ? SIGNS : PLAIN_SIGNS)[mark];
  const shown = terminal.colours ? `\u001b[${COLOURS[mark]}m${sign}\u001b[0m` : sign;
  if (name === "") return texts.map((text) => `${shown} ${bold(plain(text), terminal)}`);

  const label = `  ${sign} ${plain(name).padEnd(8)} `;
  return labeled(label, texts, terminal).map((line, at) => (at === 0 ? line.replace(sign, shown) : line));
}

function tableLines(head: readonly Text[], body: readonly (readonly Cell[])[]): string[] {
  const all = (head.length === 0 ? body : [head, ...body]).map((cells) => cells.map(plain));
  const pads = (all[0] ?? []).map((_, column) => {
    const width = all.reduce((widest, cells) => Math.max(widest, cells[column]?.length ?? 0), 0);
    const isNumeric = body.every((cells) => typeof cells[column] === "number");
    return (cell = ""): string => (isNumeric ? cell.padStart(width) : cell.padEnd(width));
  });
  return all.map((cells) =>
    pads
      .map((pad, column) => pad(cells[column]))
      .join("  ")
      .trimEnd(),
  );
}

function prefixed(prefix: string, texts: readonly Text[], terminal: Terminal): string[] {
  return texts.flatMap((text) => {
    const line = plain(text);
    return line === "" ? [] : wrapped(prefix, line, markedOf(text).isUnbroken === true ? PIPE : terminal);
  });
}

function plain(text: Cell): string {
  if (typeof text === "number") return String(text);
  const { message, lead } = markedOf(text);
  return escapeControlChars(textOf(lead === undefined ? message : joinMessages([lead, message])));
}

function bold(text: string, { colours }: Terminal): string {
  return colours ? `\u001b[1m${text}\u001b[0m` : text;
}

/** With fewer columns left for the text, the terminal wraps it by itself. */
const COLUMNS_MIN = 40;
/** A word and the spaces before it. A command in backticks is one word, so that it can be copied. */
const WORD = / *(?:`[^`]*`|[^ ])+/g;

/** `label` and `text`, wrapped with a hanging indent. Not for commands, which a line break would end. */
export function wrapped(label: string, text: string, { width }: Terminal): string {
  const columns = (width ?? 0) - label.length;
  if (columns < COLUMNS_MIN) return `${label}${text}`;
  return `${label}${wrapRows(text, columns).join(`\n${" ".repeat(label.length)}`)}`;
}

/** Breaks the text between words into rows of at most `columns`. The rows after the first begin with `indent`. */
export function wrapRows(text: string, columns: number, indent = ""): string[] {
  const rows: string[] = [];
  let row = "";
  for (const [word] of text.matchAll(WORD)) {
    if (row === "" || row.length + word.length <= columns) row += word;
    else {
      rows.push(row);
      row = indent + word.trimStart();
    }
  }
  return [...rows, row];
}
