/**
 * Reads config that is embedded in a string of another file, such as `CONSUL_LOCAL_CONFIG`,
 * `server.extraConfig` or a ConfigMap entry.
 */
import { AGENT_KINDS } from "../../base/products.ts";
import {
  fileDocument,
  innerSpan,
  readVerbatim,
  type Assignment,
  type ConfigDocument,
} from "../model/assignments.ts";
import { SourceText, type SourceRun } from "../model/source.ts";
import { parseConfig } from "../parse/language.ts";
import type { ConfigNode, ObjectNode, StringNode } from "../parse/tree.ts";
import { problemOfConfig } from "./syntax.ts";

/** Wraps the content of a YAML or JSON string as a `SourceText`, so that it can be parsed like a file. */
export function embeddedSource(source: SourceText, node: StringNode): SourceText {
  return source.derive(partsOf(source, node));
}

/** A carriage return becomes a space, as in files. */
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: " " };

/** Escapes are decoded in double quotes. Other strings are taken as written, since HCL and JSON ignore indentation. */
function partsOf(source: SourceText, { span }: StringNode): SourceRun[] {
  const inner = innerSpan(source.text, span);
  if (source.text[span.start] === '"') {
    // YAML folds a line break into a space, unless it is escaped. `kubectl get` wraps long strings like this.
    const escapes = /\.ya?ml$/.test(source.path) ? /\\?\n[ \t]*|\\([^])/g : /\\([^])/g;
    return source.replaceIn(inner, escapes, ([whole, letter]) => {
      if (letter !== undefined) return ESCAPES[letter] ?? letter;
      return whole.startsWith("\n") ? " " : "";
    });
  }
  const raw = source.slice(inner);
  // The last line of a heredoc is its terminator.
  const text = source.text.startsWith("<<", span.start) ? raw.slice(0, raw.lastIndexOf("\n") + 1) : raw;
  return [{ text, span: { start: inner.start, end: inner.start + text.length } }];
}

/** The tree of embedded HCL or JSON. Its syntax is checked if it is the whole text of the file `name`. */
export function embeddedDocument(
  embedded: SourceText,
  name?: string,
): {
  readonly document: ConfigDocument;
  readonly isJson: boolean;
  readonly isTemplate: boolean;
} {
  const isJson = /^\s*\{/.test(embedded.text);
  const { root, isTemplate, problems } = parseConfig("", embedded.text, isJson ? "json" : "hcl");
  const isNamedForAgent = AGENT_KINDS.some((product) => name?.toLowerCase().includes(product));
  const document = { ...fileDocument(embedded, root), isNamedForAgent, isBroken: problems.length > 0 };

  const found = name === undefined ? undefined : problemOfConfig(embedded.text, root, name);
  if (found === undefined) return { document, isJson, isTemplate };
  const problem = { message: found.message, at: embedded.at(found.span) };
  return { document: { ...document, isBroken: true, problem }, isJson, isTemplate };
}

/** Reads the settings of embedded HCL or JSON; `within` names the setting that holds it, for messages. */
export function embeddedAssignments(embedded: SourceText, within: string): Assignment[] {
  // Images and charts write the text to a file of JSON.
  return readVerbatim(embeddedDocument(embedded, `${within}.json`).document).map((assignment) => ({
    ...assignment,
    written: `${within} › ${assignment.written}`,
  }));
}

/** Reads values that are given as an object, as a YAML string, or as a list of either. */
export function valuesIn(source: SourceText, node: ConfigNode): ObjectNode[] {
  if (node.kind === "object") return [node];
  if (node.kind === "list") return node.items.flatMap((item) => valuesIn(source, item));
  if (node.kind !== "string" || !node.value.includes(":")) return [];
  // The spans must be those of `source` itself, even if it is derived from another.
  const embedded = new SourceText("", "").derive(partsOf(source, node));
  return [moved(parseConfig("", embedded.text, "yaml").root, embedded)];
}

/** Maps the spans of an embedded tree to the file. */
function moved<T extends ConfigNode>(node: T, text: SourceText): T {
  const { span } = text.at(node.span);
  if (node.kind === "list") return { ...node, span, items: node.items.map((item) => moved(item, text)) };
  if (node.kind !== "object") return { ...node, span };
  const entries = node.entries.map((entry) => ({
    keys: entry.keys.map((key) => ({ ...key, span: text.at(key.span).span })),
    value: moved(entry.value, text),
    span: text.at(entry.span).span,
  }));
  return { ...node, span, entries };
}
