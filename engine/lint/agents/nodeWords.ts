/** Command lines that stand in YAML: a string, a block, or a list with one word an item. */
import { innerSpan, type Document } from "../model/assignments.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { Source } from "../model/source.ts";
import type { ConfigNode } from "../parse/tree.ts";
import { embeddedText } from "./embedded.ts";
import { entryOf, textOf } from "./nodes.ts";
import { allCommandsOf, type Script, type Word } from "./words.ts";

/** The commands of `command:`, `entrypoint:`, `args:`. A list is one command; its items may hold more, as after `sh -c`. */
export function wordsOfNode(source: Source, document: Document, node: ConfigNode): Word[][] {
  if (node.kind === "string") return allCommandsOf(scriptOf(source, node));
  if (node.kind !== "list") return [];
  const words: Word[] = [];
  const inside: Word[][] = [];
  for (const item of node.items) {
    const text = textOf(item);
    if (text === undefined) continue;
    // `var.key` of Terraform stands without quotes: what it computes is unknown.
    const isComputed = item.kind === "unknown" && !hasPlaceholder(text);
    words.push(wordOf(document, item, isComputed ? `\${${text}}` : text));
    if (item.kind === "string" && /\s(?:agent|join)\b/.test(text))
      inside.push(...allCommandsOf(scriptOf(source, item)));
  }
  return [words, ...inside];
}

/** The command line of a container, which its keys share: `command` and `args`. What stands in quotes in it follows. */
export function commandsOf(
  source: Source,
  document: Document,
  container: ConfigNode,
  keys: readonly string[],
): Word[][] {
  const parts = keys.flatMap((key) => {
    const node = entryOf(container, key)?.value;
    return node === undefined ? [] : [wordsOfNode(source, document, node)];
  });
  const whole = parts.flatMap(([words = []]) => words);
  return whole.length === 0 ? [] : [whole, ...parts.flatMap(([, ...inside]) => inside)];
}

function scriptOf(source: Source, node: ConfigNode & { kind: "string" }): Script {
  const embedded = embeddedText(source, node);
  // Only a literal block keeps its line ends; in other strings YAML turns them into blanks.
  const newlineEnds = source.text[node.span.start] === "|";
  return {
    text: embedded.text,
    newlineEnds,
    place: ({ start, end }) => source.where(embedded.offsetOf(start), embedded.offsetOf(end)),
  };
}

function wordOf(document: Document, node: ConfigNode, text: string): Word {
  const inner = innerSpan(document.text, node.span);
  const equals = /^-{0,2}[\w.-]+=/.exec(text)?.[0].length ?? 0;
  return {
    text,
    inner,
    at: document.place(inner),
    innerAt: document.place(inner),
    valueAt: document.place({ start: Math.min(inner.start + equals, inner.end), end: inner.end }),
  };
}
