/**
 * All settings of one agent after merging: the last scalar wins, lists grow. Source: consul
 * agent/config/merge.go.
 */
import type { ConfigEntry, ConfigNode, Key, ObjectNode, Span } from "../parse/tree.ts";
import { addTo, flattened } from "../../base/collections.ts";
import { hasLostBytes } from "../../base/bytes.ts";
import { hasPlaceholder } from "./placeholder.ts";
import type { Located, Scalar, SettingLocation, SourceText, Location } from "./source.ts";

/**
 * A parsed tree that can map its spans to locations in the file. It comes from a whole file, an embedded
 * string or a command line.
 */
export interface ConfigDocument {
  /** The text that the tree's spans refer to: the file's, or that of the string which holds the config. */
  readonly text: string;
  readonly root: ObjectNode;
  /** Whether the text has a syntax error, so that the tree may not be what its author meant. */
  readonly isBroken?: boolean;
  /** Only for a text inside another file: whether the name that it is written to has a product in it. */
  readonly isNamedForAgent?: boolean;
  /** The first syntax error of a config inside another file, if the agent certainly gets that text. */
  readonly problem?: { readonly message: string; readonly at: Location };
  locate(span: Span): Location;
}

/** The tree of a whole file. */
export function fileDocument(source: SourceText, root: ObjectNode): ConfigDocument {
  return { text: source.text, root, locate: (span) => source.at(span) };
}

/** The span without the quotes around it, or without the opening line of a heredoc or YAML block. */
export function innerSpan(text: string, { start, end }: Span): Span {
  const first = text[start];
  const isQuoted = (first === '"' || first === "'") && end - start >= 2 && text[end - 1] === first;
  if (isQuoted) return { start: start + 1, end: end - 1 };
  if (first !== "|" && first !== ">" && first !== "<") return { start, end };
  const line = text.indexOf("\n", start);
  return line === -1 || line >= end ? { start, end } : { start: line + 1, end };
}

/** Reads a scalar; `undefined` for null, lists and objects. A value with a placeholder or lost bytes is unknown. */
export function readScalar(
  node: ConfigNode,
  document: ConfigDocument,
  entry: Location,
  written: string,
): Located<Scalar> | undefined {
  const at = document.locate(innerSpan(document.text, node.span));
  switch (node.kind) {
    case "string":
      if (hasPlaceholder(node.value) || hasLostBytes(node.value))
        return { known: false, text: node.value, at, entry, written };
      return { known: true, value: node.value, at, entry, written };
    case "number":
    case "boolean":
      return { known: true, value: node.value, at, entry, written };
    case "unknown":
      return { known: false, text: node.text, at, entry, written };
    case "null":
    case "list":
    case "object":
      return undefined;
  }
}

/** One setting as one file, flag or variable gives it. */
export interface Assignment extends SettingLocation {
  /**
   * Canonical and dotted, in lower case as the agents compare names: `ports.serf_lan`,
   * `server.server_join.retry_join`.
   */
  readonly key: string;
  readonly node: ConfigNode;
  readonly document: ConfigDocument;
  /** `intended`: the file has this setting under a wrong name or in a wrong form. Its value is unknown. */
  readonly from: "file" | "flag" | "command" | "intended";
  /** Whether the agent itself reads this text. The values of a chart or a role are converted first. */
  readonly isVerbatim?: boolean;
}

/** The settings with these names, in the order of the names, under one key. */
export function renamed(
  settings: readonly Assignment[],
  names: readonly string[],
  key: string,
): Assignment[] {
  return names
    .flatMap((name) => settings.filter((each) => each.key === name))
    .map((each) => ({ ...each, key }));
}

export interface ListItem {
  readonly value: Located<Scalar>;
  /** The whole list with its brackets; `undefined` if the item is not in a list. */
  readonly inList: Location | undefined;
  readonly from: Assignment["from"];
}

export class Assignments {
  private readonly byKey = new Map<string, Assignment[]>();
  private readonly scalars = new Map<string, Located<Scalar> | undefined>();

  /** `all` is in the order of merging. */
  constructor(readonly all: readonly Assignment[]) {
    for (const assignment of all) addTo(this.byKey, assignment.key, assignment);
  }

  /** The value that the agent uses: the last one. */
  scalar(key: string): Located<Scalar> | undefined {
    const all = this.byKey.get(key);
    if (all === undefined) return undefined;
    let last = this.scalars.get(key);
    if (last !== undefined) return last;
    for (const { node, document, entry, written } of all)
      last = readScalar(node, document, entry, written) ?? last;
    this.scalars.set(key, last);
    return last;
  }

  /** Every item of every assignment, in order; a scalar is a list of one. */
  list(key: string): readonly ListItem[] {
    return flattened(this.history(key), itemsOf);
  }

  /** Everything that was assigned, in the order of merging: the last one is the one that counts. */
  history(key: string): readonly Assignment[] {
    return this.byKey.get(key) ?? [];
  }

  has(key: string): boolean {
    return this.byKey.has(key);
  }

  keys(): IterableIterator<string> {
    return this.byKey.keys();
  }
}

function itemsOf({ node, document, entry, written, from }: Assignment): ListItem[] {
  const nodes = node.kind === "list" ? node.items : [node];
  const inList = node.kind === "list" ? document.locate(node.span) : undefined;
  return flattened(nodes, (item) => {
    const value = readScalar(item, document, entry, written);
    return value === undefined ? [] : [{ value, inList, from }];
  });
}

/** Lists whose objects are separate items. Any other list of objects is JSON's way to repeat a block. */
const LISTS_OF_OBJECTS = new Set([
  "segments",
  "services",
  "checks",
  "listeners",
  "service",
  "check",
  "template",
]);

/** Blocks about services, not about the agent. A file may hold thousands of them, so they are not read. */
const NOT_OF_AGENT = new Set(["service", "services", "check", "checks"]);

/** Blocks that are nested deeper than this are ignored. */
const DEPTH_MAX = 12;

/** Every setting of a tree by its dotted key, in the order of the file; blocks themselves included. */
export function readAssignments(document: ConfigDocument, isVerbatim = false): Assignment[] {
  const found: Assignment[] = [];

  function collect(entries: readonly ConfigEntry[], prefix: string, depth: number): void {
    if (depth > DEPTH_MAX) return;

    for (const { keys, value, span } of entries) {
      const written = keys.length === 1 ? (keys[0]?.text ?? "") : keys.map((key) => key.text).join(" ");
      const key = joined(prefix, keys);
      found.push({
        key,
        node: value,
        document,
        at: document.locate(value.span),
        entry: document.locate(span),
        written,
        from: "file",
        isVerbatim,
      });

      if (depth === 0 && NOT_OF_AGENT.has(key)) continue;
      if (value.kind === "object") collect(value.entries, key, depth + 1);
      if (value.kind !== "list" || LISTS_OF_OBJECTS.has(key)) continue;
      for (const item of value.items) {
        if (item.kind === "object") collect(item.entries, key, depth + 1);
      }
    }
  }

  collect(document.root.entries, "", 0);
  return found;
}

/** Reads the agent's own HCL or JSON. If the text is broken, its settings may not be as they were written. */
export function readVerbatim(document: ConfigDocument): Assignment[] {
  return readAssignments(document, document.isBroken !== true);
}

function joined(prefix: string, keys: readonly Key[]): string {
  let key = prefix;
  for (const { text } of keys) if (text !== "") key = key === "" ? text : `${key}.${text}`;
  return key.toLowerCase();
}
