/** Layers of variables, and their values: the last layer that has a name wins, and is rendered on demand. */
import { memoize, memoizeByText } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { innerSpan } from "../model/assignments.ts";
import type { UnreadLocation } from "../model/facts.ts";
import type { Location, SourceText } from "../model/source.ts";
import type { ConfigNode } from "../parse/tree.ts";
import { parseYaml } from "../parse/yaml.ts";
import { evaluate, type Budget } from "./expressions.ts";
import { parseExpression, parseTemplate } from "./jinja.ts";
import { renderValue, type Variables } from "./render.ts";
import { TracedString, textOf, truthOf, Unevaluated, UNKNOWN, type Value } from "./values.ts";

/** A node of a YAML file, with its file. */
export interface Written {
  readonly node: ConfigNode;
  readonly source: SourceText;
}

export interface Layer {
  readonly variables: ReadonlyMap<string, Written | { readonly value: Value; readonly unread?: Doubt }>;
  /** The part of a file that it was read from. */
  readonly at?: Location;
  /** Why its variables can't be read. It may then have any of them. */
  readonly unread?: Doubt;
}

/** The places that weren't read, and together make a value unknown. */
export type Doubt = readonly UnreadLocation[];

export function opaque(at: Location, what: string): Layer {
  return { variables: new Map(), unread: [{ at, what }] };
}

export function isEncrypted({ text }: SourceText): boolean {
  return /^\s*\$ANSIBLE_VAULT|^sops:/m.test(text.replace(/!vault \|\s+\$/g, ""));
}

/** The top node of a YAML file. */
export const rootOf = memoize((source: SourceText): Written => {
  const { root, problems } = parseYaml(source.text);
  const [first] = root.entries;
  if (problems.length > 0 || isEncrypted(source))
    return { node: { kind: "unknown", span: root.span, text: "" }, source };
  return { node: first?.keys.length === 0 ? first.value : root, source };
});

const NAME = /^[\w.-]+$/;
const layerOfNode = new WeakMap<ConfigNode, Layer>();

/** The variables of a mapping, or of a list of mappings. */
export function layerOf({ node, source }: Written): Layer {
  const layer = layerOfNode.get(node) ?? readLayer({ node, source });
  layerOfNode.set(node, layer);
  return layer;
}

function readLayer({ node, source }: Written): Layer {
  const parts = childrenOf({ node, source }).map((each) => each.node);
  const variables = new Map(
    parts
      .flatMap((each) => (each.kind === "object" ? each.entries : []))
      .map(({ keys, value }) => [keys[0]?.text ?? "", { node: value, source }]),
  );
  const at = source.at(node.span);
  if (parts.every(({ kind }) => kind === "object") && variables.keys().every((name) => NAME.test(name)))
    return { variables, at };
  return isEncrypted(source)
    ? opaque(source.firstLine(), t`this file is encrypted, and may set a join`)
    : opaque(at, t`these variables can't be read, and may set a join`);
}

export function layerOfValues(values: Iterable<readonly [string, Value]>): Layer {
  return { variables: new Map([...values].map(([name, value]) => [name, { value }])) };
}

/** A layer that may or may not apply. */
export function asUnknown(layer: Layer): Layer {
  return layer.unread ? layer : layerOfValues([...layer.variables.keys()].map((name) => [name, UNKNOWN]));
}

const parseString = memoizeByText(5_000, (text) => parseTemplate(text));
/** Ansible's own variables, which no file can replace. */
const MAGIC = /^(?:hostvars|groups|group_names|inventory_hostname(?:_short)?|ansible_managed)$/;

export class Scope implements Variables {
  private readonly values = new Map<string, Value>();

  constructor(
    /** From the lowest precedence to the highest. */
    readonly layers: readonly Layer[],
    /** Gives the variables that no layer has. */
    private readonly fallback: (name: string) => Value,
    readonly budget: Budget,
    /** Collects the places that made a value unknown. */
    private readonly doubts = new Set<Doubt>(),
  ) {}

  /** The same host with other layers. */
  withLayers(layers: readonly Layer[]): Scope {
    return new Scope(layers, this.fallback, this.budget, this.doubts);
  }

  get(name: string): Value {
    const known = this.values.get(name);
    if (known !== undefined) return known;
    // Set this first, so that a variable that refers to itself is unknown and doesn't recurse.
    this.values.set(name, UNKNOWN);
    const found = this.find(name);
    const value = found === UNKNOWN ? new Unevaluated(name.replace(/\W/g, "_")) : found;
    this.values.set(name, value);
    return value;
  }

  /** The value of a node, with its strings rendered. */
  valueOf(written: Written): Value {
    return this.budget.within(() => this.read(written));
  }

  /** Whether all conditions of a `when` hold; undefined if that is unknown. */
  holds({ node, source }: Written): boolean | undefined {
    const truths = (node.kind === "list" ? node.items : [node]).map((each) => {
      if (each.kind !== "string" || each.value.includes("{{") || YES_OR_NO.test(each.value))
        return truthOf(this.valueOf({ node: each, source }));
      const get = (name: string): Value => this.get(name);
      const context = { budget: this.budget, origin: undefined, get, change: () => undefined };
      return truthOf(evaluate(parseExpression(each.value), context));
    });
    if (truths.includes(false)) return false;
    return truths.includes(undefined) ? undefined : true;
  }

  private find(name: string): Value {
    if (MAGIC.test(name)) return this.fallback(name);
    const index = this.layers.findLastIndex(({ variables }) => variables.has(name));
    const variable = this.layers[index]?.variables.get(name);
    const provided = variable === undefined ? this.fallback(name) : undefined;
    // A fact about the host outranks files of variables.
    if (provided instanceof Unevaluated && provided.absence === undefined) return provided;
    const above = this.layers.slice(index + 1).filter(({ unread }) => unread !== undefined);
    for (const { unread = [] } of above) this.doubts.add(unread);
    if (above.length > 0) return UNKNOWN;
    if (variable === undefined) return provided ?? UNKNOWN;
    if (!("value" in variable)) return this.valueOf(variable);
    if (variable.unread !== undefined) this.doubts.add(variable.unread);
    return variable.value;
  }

  private read({ node, source }: Written): Value {
    switch (node.kind) {
      case "object":
        return new Map(
          node.entries.map(({ keys, value }) => [keys[0]?.text ?? "", this.valueOf({ node: value, source })]),
        );
      case "list":
        return node.items.map((item) => this.valueOf({ node: item, source }));
      case "string": {
        const origin = source.at(innerSpan(source.text, node.span));
        // Ansible reads YAML 1.1.
        if (YES_OR_NO.test(source.slice(node.span))) return /^(?:yes|on)$/i.test(node.value);
        if (!/\{[{%#]/.test(node.value)) return textOf(node.value, origin);
        const value = renderValue(parseString(node.value), origin, this);
        return value instanceof TracedString && node.value.includes("{%") ? (listIn(value) ?? value) : value;
      }
      case "number":
      case "boolean":
        return node.value;
      case "null":
        return null;
      case "unknown":
        return UNKNOWN;
    }
  }
}

const YES_OR_NO = /^(?:yes|no|on|off)$/i;

/** Before version 2.19, Ansible turns text that looks like a list of strings into that list. */
function listIn(text: TracedString): Value | undefined {
  const string = /"[^"\\]*"|'[^'\\]*'/g;
  if (!/^\[[,\s]*\]$/.test(text.string.replace(string, "").trim())) return undefined;
  return [...text.string.matchAll(string)].map(({ 0: item, index }) =>
    text.slice(index + 1, index + item.length - 1),
  );
}

/** The value of a key in a mapping. */
export function childOf({ node, source }: Written, ...names: readonly string[]): Written | undefined {
  const entry =
    node.kind === "object" ? node.entries.find(({ keys }) => names.includes(keys[0]?.text ?? "")) : undefined;
  return entry && { node: entry.value, source };
}

/** The items of a list; any other value is a list of one. */
export function childrenOf(written: Written | undefined): Written[] {
  if (written === undefined || written.node.kind === "null") return [];
  const { node, source } = written;
  return node.kind === "list" ? node.items.map((item) => ({ node: item, source })) : [written];
}
