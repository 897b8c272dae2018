/** The result of a check as the dashboard shows it: the document of the command line, in plain texts. */
import {
  markedOf,
  SIGNS,
  unbroken,
  type Block,
  type Cell,
  type Document,
  type LineKind,
} from "../../base/document.ts";
import { joinMessages, textOf } from "../../base/message.ts";
import type { Examined } from "../report/inputs.ts";

export interface CheckResult {
  /** When the check ended, ms since 1970. */
  readonly atMs: number;
  readonly blocks: readonly PageBlock[];
}

/** The health check of one pool. What it has `examined` becomes an input of the cluster's report. */
export interface PingResult extends CheckResult {
  readonly examined: Examined;
}

/** In all texts, backticks mark code. */
export type PageBlock =
  | { readonly kind: "title" | "paragraph" | "list"; readonly texts: readonly string[] }
  | { readonly kind: "rows"; readonly rows: readonly (readonly string[])[] }
  | {
      readonly kind: "table";
      readonly head: readonly string[];
      readonly rows: readonly (readonly string[])[];
    };

/** `hide` takes the secrets out of a text. Empty texts are left out, as by the other writers. */
export function toPage(document: Document, hide = (text: string): string => text): PageBlock[] {
  const plain = (cell: Cell): string => {
    if (typeof cell === "number") return String(cell);
    const { lead = "", message, isUnbroken } = markedOf(cell);
    const text = hide(textOf(joinMessages([lead, message])));
    return isUnbroken === true && text !== "" ? `\`${text}\`` : text;
  };
  const filled = (texts: readonly Cell[]): string[] => texts.map(plain).filter((text) => text !== "");

  const write = (block: Block): PageBlock => {
    switch (block.kind) {
      case "rows":
        return { kind: "rows", rows: block.rows.map(filled).filter(({ length }) => length > 1) };
      case "table":
        return { kind: "table", head: block.head.map(plain), rows: block.rows.map((row) => row.map(plain)) };
      case "task":
        return { kind: "list", texts: filled([block.text, ...block.details]) };
      case "marked":
        return block.name === ""
          ? { kind: "title", texts: [`${SIGNS[block.mark]} ${plain(block.text)}`] }
          : { kind: "rows", rows: [[`${SIGNS[block.mark]} ${plain(block.name)}`, plain(block.text)]] };
      case "command":
        return { kind: "paragraph", texts: filled([unbroken(block.line)]) };
      case "script":
        return { kind: "paragraph", texts: filled(block.lines.map(unbroken)) };
      default:
        return { kind: LOOKS[block.kind] ?? "paragraph", texts: filled(block.texts) };
    }
  };

  return document
    .flatMap((part) => asOneTable([part].flat().map(write)))
    .filter((block) => ("texts" in block ? block.texts : block.rows).length > 0);
}

/** The rows of a report line up only within one block. */
function asOneTable(blocks: readonly PageBlock[]): readonly PageBlock[] {
  return blocks.every((block) => block.kind === "rows")
    ? [{ kind: "rows", rows: blocks.flatMap(({ rows }) => rows) }]
    : blocks;
}

const LOOKS: Partial<Record<LineKind, "title" | "list">> = {
  pageTitle: "title",
  title: "title",
  list: "list",
};
