/** The result of a check as the dashboard shows it: the document of the command line, in plain texts. */
import {
  markedOf,
  MARKS,
  SIGNS,
  unbroken,
  type Block,
  type Cell,
  type Document,
  type LineKind,
} from "../base/document.ts";
import { joinMessages, listed, t, textOf } from "../base/message.ts";
import type { Effect } from "./report/parts.ts";

export interface CheckResult {
  /** When the check ended, ms since 1970. */
  readonly atMs: number;
  /** Set for a health check. An isolation check says nothing about the pool's health. */
  readonly health?: {
    readonly summary: string;
    /** The row of the report that `summary` is about; undefined if all is well. */
    readonly trouble: Effect | undefined;
    /** What the pings have proved; "" unless all were answered. */
    readonly pinged: string;
  };
  readonly blocks: readonly PageBlock[];
}

export interface PoolResult extends CheckResult {
  readonly name: string;
}

/** One result for the pools of a cluster, the worst first. With `skipped` pools, the pings prove nothing about it. */
export function joinResults(results: readonly PoolResult[], skipped: readonly string[]): CheckResult {
  const rank = ({ health }: PoolResult): number => MARKS.indexOf(health?.trouble?.status ?? "ok");
  const sorted = [...results].sort((a, b) => rank(a) - rank(b));
  const worst = sorted[0]?.health;

  const isProved = skipped.length === 0 && results.every(({ health }) => health?.pinged);
  const pinged = isProved
    ? results.map(({ name, health }) => `${name}: ${health?.pinged ?? ""}`).join("; ")
    : "";

  const blocks = sorted.flatMap(({ name, blocks }): PageBlock[] => [
    { kind: "title", texts: [name] },
    ...blocks,
  ]);
  if (skipped.length > 0) blocks.unshift({ kind: "paragraph", texts: [t`Not checked: ${listed(skipped)}.`] });
  return {
    atMs: Math.max(...results.map(({ atMs }) => atMs)),
    ...(worst && { health: { ...worst, pinged } }),
    blocks,
  };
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
