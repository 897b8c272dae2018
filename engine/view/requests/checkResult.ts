/**
 * The result of a check that the user has started, such as "Check Pool Health", in the form that the dashboard shows.
 *
 * A check writes its result as a `Document`, the same one that the command line prints. `toPage` converts that into
 * blocks of plain strings, such as `{ kind: "paragraph", texts: ["…"] }`, which can be posted to the webview.
 */
import type { Tone } from "../report/report.ts";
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

/** The result of pinging one pool's members. `examined` has the diagnosis, for the cluster's health report. */
export interface PingResult extends CheckResult {
  readonly tone: Tone;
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

/** Converts a document for the dashboard. `hide` removes secrets from a text. Empty texts and blocks are left out. */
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
          ? { kind: "title", texts: block.texts.map((text) => `${SIGNS[block.mark]} ${plain(text)}`) }
          : {
              kind: "rows",
              rows: [[`${SIGNS[block.mark]} ${plain(block.name)}`, ...block.texts.map(plain)]],
            };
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

/** Joins the blocks if they are all rows, because the dashboard aligns columns only within one block. */
function asOneTable(blocks: readonly PageBlock[]): readonly PageBlock[] {
  return blocks.every((block) => block.kind === "rows")
    ? [{ kind: "rows", rows: blocks.flatMap(({ rows }) => rows) }]
    : blocks;
}

/** The kinds of line that become a title or a list. All other kinds become paragraphs. */
const LOOKS: Partial<Record<LineKind, "title" | "list">> = {
  pageTitle: "title",
  title: "title",
  list: "list",
};
