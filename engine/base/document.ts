/**
 * What a report says, without its layout. `toTerminal` and `toMarkdown` write it, and escape every text: a report
 * passes names and log lines as they came from the network. An empty text or block is left out.
 *
 *     [title(answer), rows([[t`Do first`, step], [t`Evidence`, ...evidence]]), command(next)]
 */
import type { Message, Sentence } from "./message.ts";

/** Blocks, separated by empty lines. In a terminal, the blocks of an inner array have no empty line between them. */
export type Document = readonly (Block | readonly Block[])[];

export type Block =
  | { readonly kind: LineKind; readonly texts: readonly Text[] }
  | { readonly kind: "rows"; readonly rows: readonly Row[]; readonly nameWidth: number }
  | {
      readonly kind: "task";
      readonly isDone: boolean;
      readonly text: Text;
      readonly details: readonly Text[];
    }
  | { readonly kind: "marked"; readonly mark: Mark; readonly texts: readonly Text[]; readonly name: Message }
  | { readonly kind: "command"; readonly line: string }
  | { readonly kind: "script"; readonly lines: readonly string[]; readonly language: "sh" | "text" }
  | { readonly kind: "table"; readonly head: readonly Text[]; readonly rows: readonly (readonly Cell[])[] };

/** Blocks with one line for each text, which differ only in what begins the line. */
export type LineKind =
  | "pageTitle"
  | "title"
  | "category"
  | "subtitle"
  | "logLine"
  | "paragraph"
  | "detail"
  | "warning"
  | "list";

/** A name and the texts that it labels. A terminal shows the name only before the first text. */
export type Row = readonly [name: Message, ...texts: Text[]];

/** A terminal aligns a column of numbers to the right. */
export type Cell = Text | number;

/** In Markdown, a message keeps what it has in backticks as code, and has no other markup. */
export type Text = Message | MarkedText;

export interface MarkedText {
  readonly message: Message;
  readonly lead?: Message;
  readonly isLiteral?: true;
  readonly isUnbroken?: true;
}

export function markedOf(text: Text): MarkedText {
  return typeof text === "object" && "message" in text ? text : { message: text };
}

/** Shows names and other string arguments literally, even backticks. The pattern around them may contain Markdown. */
export function literal(message: Message): Text {
  return { message, isLiteral: true };
}

export const CODE_PATTERN = "`{0}`";

/** A quotation from a file, as an argument of a `literal` message. */
export function code(text: string): Sentence {
  return { pattern: CODE_PATTERN, args: [text] };
}

/** Stays on one line in a terminal of any width, so that it can be copied. */
export function unbroken(message: Message): Text {
  return { message, isUnbroken: true };
}

/** Begins with words that are bold in Markdown. */
export function stressed(lead: Message, message: Message = ""): Text {
  return { message, lead };
}

function blockOf(kind: LineKind): (...texts: readonly Text[]) => Block {
  return (...texts) => ({ kind, texts });
}

export const pageTitle = blockOf("pageTitle");
/** An answer, or the heading of a part. */
export const title = blockOf("title");
/** The heading of many parts of one kind. */
export const category = blockOf("category");
export const subtitle = blockOf("subtitle");
/** The quoted line that the blocks below are about. */
export const logLine = blockOf("logLine");
export const paragraph = blockOf("paragraph");
/** A paragraph that belongs to the block above. */
export const detail = blockOf("detail");
export const warning = blockOf("warning");

export function list(texts: readonly Text[]): Block {
  return { kind: "list", texts };
}

/** A heading with its list, or nothing if the list is empty. */
export function section(heading: Block, texts: readonly Text[]): Block[] {
  return texts.length === 0 ? [] : [heading, list(texts)];
}

/** `nameWidth` includes the space after the name. */
export function rows(all: readonly Row[], nameWidth = 10): Block {
  return { kind: "rows", rows: all, nameWidth };
}

/** The results of a check, the worst first. JSON and metrics have these names. */
export const MARKS = ["error", "warning", "unchecked", "ok"] as const;
export type Mark = (typeof MARKS)[number];

export function worstMark(marks: readonly Mark[]): Mark {
  return MARKS.find((mark) => marks.includes(mark)) ?? "ok";
}

/** The result of the check `name`, with a line for each text. Without a name, it is the headline of those below. */
export function marked(mark: Mark, texts: Text | readonly Text[], name: Message = ""): Block {
  return { kind: "marked", mark, texts: [texts].flat(), name };
}

export const SIGNS: Readonly<Record<Mark, string>> = { error: "✖", warning: "!", unchecked: "?", ok: "✔" };

/** An item of a checklist. */
export function task(isDone: boolean, text: Text, details: readonly Text[]): Block {
  return { kind: "task", isDone, text, details };
}

export function command(line: string): Block {
  return { kind: "command", line };
}

/** Lines to copy as a whole. Their line breaks stay, as a here-document needs them. */
export function script(lines: readonly string[], language: "sh" | "text" = "sh"): Block {
  return { kind: "script", lines, language };
}

export function table(head: readonly Text[], body: readonly (readonly Cell[])[]): Block {
  return { kind: "table", head, rows: body };
}

/** What a writer returns: the lines of each part, with an empty line between two parts. */
export function joinParts(parts: readonly (readonly string[])[]): string {
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join("\n")}\n`)
    .join("\n");
}
