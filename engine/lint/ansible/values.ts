/**
 * The values of Ansible's variables. Text remembers where each part of it was written, and a value that no
 * file gives is `Unevaluated`, never false or empty.
 */
import { memoize } from "../../base/collections.ts";
import type { Location } from "../model/source.ts";

export type Value = TracedString | number | boolean | null | Value[] | Dict | Lookup | Unevaluated;
export type Dict = Map<string, Value>;

/** A run of characters with one origin. */
export interface TracedRun {
  readonly text: string;
  /** The variable's value or the inventory's entry that it comes from. */
  readonly origin?: Location | undefined;
  /**
   * `frame`: the text around the tags of a variable. `choice`: it belongs to a host of a group that was named
   * at `origin`. `unknown`: a template tag that stands for what couldn't be worked out.
   */
  readonly kind?: "frame" | "choice" | "unknown";
  /** The text or tag of the template that produced it. */
  readonly at?: Location | undefined;
}

export class TracedString {
  readonly string: string;
  readonly isKnown: boolean;

  constructor(readonly pieces: readonly TracedRun[]) {
    this.string = pieces.map(({ text }) => text).join("");
    this.isKnown = pieces.every(({ kind }) => kind !== "unknown");
  }

  slice(start: number, end = this.string.length): TracedString {
    let offset = 0;
    return new TracedString(
      this.pieces.flatMap((piece) => {
        const text = piece.text.slice(Math.max(0, start - offset), Math.max(0, end - offset));
        offset += piece.text.length;
        return text === "" ? [] : [{ ...piece, text }];
      }),
    );
  }

  /** Another string with this one's origin. */
  derive(text: string): TracedString {
    return new TracedString([{ ...mainPiece(this.pieces), text }]);
  }
}

export class Unevaluated {
  constructor(
    /** The variable, to show in place of the value. */
    readonly name = "unknown",
    /**
     * `undefined`: no file defines the variable, so `default` applies. `optional`: no file does, but the command line
     * may, so `is defined` is unknown, and so is the result of an empty `default`.
     */
    readonly absence?: "undefined" | "optional",
    /** For a fact about a host: the value of its `.address` field. */
    readonly address?: TracedString,
  ) {}
}

export const UNKNOWN = new Unevaluated();

/** A mapping whose values are worked out on demand, such as `hostvars`. */
export class Lookup {
  constructor(
    readonly get: (key: TracedString | Unevaluated) => Value,
    readonly has: (key: string) => boolean | undefined = () => undefined,
  ) {}
}

export function textOf(text: string, origin?: Location): TracedString {
  return new TracedString([{ text, origin }]);
}

export function isInRole(path: string): boolean {
  return /(?:^|\/)roles\//.test(path);
}

/** The piece that a user would most likely edit. Prefers the user's own values to a role's, then longer pieces. */
export function mainPiece(pieces: readonly TracedRun[]): TracedRun | undefined {
  const rank = ({ origin, kind }: TracedRun): number =>
    origin === undefined ? 0 : 1 + (isInRole(origin.path) ? 0 : 2) + (kind === "frame" ? 0 : 1);
  return pieces.toSorted((a, b) => rank(b) - rank(a) || b.text.length - a.text.length)[0];
}

/** The string of a text that is fully known. */
export function knownString(value: Value | undefined): string | undefined {
  return value instanceof TracedString && value.isKnown ? value.string : undefined;
}

/** Python's truth; undefined if it is unknown. */
export function truthOf(value: Value): boolean | undefined {
  if (value instanceof Unevaluated || value instanceof Lookup) return undefined;
  if (value instanceof TracedString) return value.isKnown ? value.string !== "" : undefined;
  if (value instanceof Map) return value.size > 0;
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

/** What a loop over the value visits. */
export function elementsOf(value: Value | undefined): Value[] | undefined {
  if (value instanceof Map) return [...value.keys()].map((key) => textOf(key));
  return Array.isArray(value) ? value : undefined;
}

/** A string that is equal for equal values; undefined if a part is unknown. */
export function identityOf(value: Value): string | undefined {
  if (value instanceof TracedString) return value.isKnown ? JSON.stringify(value.string) : undefined;
  return knownString(toJson(value));
}

/** About how many characters the value takes when it is written out. */
export function sizeOf(value: Value): number {
  if (value instanceof TracedString) return value.string.length + value.pieces.length;
  return Array.isArray(value) || value instanceof Map ? sizeOfCollection(value) : 1;
}

const sizeOfCollection = memoize((collection: Value[] | Dict): number =>
  [...collection.values()].reduce<number>((sum, item) => sum + sizeOf(item), 1),
);

export function joinTexts(texts: readonly TracedString[], separator = ""): TracedString {
  return new TracedString(
    texts.flatMap(({ pieces }, index) =>
      index === 0 || separator === "" ? pieces : [{ text: separator }, ...pieces],
    ),
  );
}

/** The value as a template prints it. A list or mapping comes out as JSON. */
export function toText(value: Value): TracedString {
  if (value instanceof TracedString) return value;
  if (typeof value === "boolean") return textOf(value ? "True" : "False");
  return value === null ? textOf("") : toJson(value);
}

export function toJson(value: Value): TracedString {
  const enclose = (open: string, inner: TracedString, close: string): TracedString =>
    new TracedString([{ text: open }, ...inner.pieces, { text: close }]);
  if (value instanceof TracedString) {
    const pieces = value.pieces.map((piece) => ({ ...piece, text: JSON.stringify(piece.text).slice(1, -1) }));
    return enclose('"', new TracedString(pieces), '"');
  }
  if (Array.isArray(value)) return enclose("[", joinTexts(value.map(toJson), ", "), "]");
  if (value instanceof Map) {
    const entries = [...value].map(([key, item]) => enclose(`${JSON.stringify(key)}: `, toJson(item), " "));
    return enclose("{ ", joinTexts(entries, ", "), "}");
  }
  if (value instanceof Unevaluated || value instanceof Lookup)
    return new TracedString([
      { text: `{{ ${value instanceof Unevaluated ? value.name : "unknown"} }}`, kind: "unknown" },
    ]);
  return textOf(String(value));
}

/** YAML with a line for each key of a mapping; everything else is written as JSON. */
export function toYaml(value: Value, indent = ""): TracedString {
  if (!(value instanceof Map) || value.size === 0) return joinTexts([toJson(value), textOf("\n")]);
  return joinTexts(
    [...value].flatMap(([key, item]) => [
      textOf(`${indent}${key}:${item instanceof Map && item.size > 0 ? "\n" : " "}`),
      toYaml(item, `${indent}  `),
    ]),
  );
}

/** `object[key]` and `object.key`. */
export function memberOf(object: Value, key: Value): Value {
  const name = typeof key === "number" ? String(key) : knownString(key);
  if (object instanceof Lookup) return object.get(key instanceof TracedString && key.isKnown ? key : UNKNOWN);
  if (object instanceof Unevaluated) return (name === "address" ? object.address : undefined) ?? object;
  if (name === undefined) return UNKNOWN;
  if (object instanceof TracedString) return UNKNOWN;
  let found: Value | undefined;
  if (object instanceof Map) found = object.get(name);
  else if (Array.isArray(object) && typeof key === "number") found = object.at(key);
  return found === undefined ? new Unevaluated("unknown", "undefined") : found;
}

/** `a == b`; undefined if it is unknown. */
export function areEqual(one: Value, other: Value): boolean | undefined {
  const a = identityOf(typeof one === "boolean" ? Number(one) : one);
  const b = identityOf(typeof other === "boolean" ? Number(other) : other);
  return a === undefined || b === undefined ? undefined : a === b;
}

/** `item in container`; undefined if it is unknown. */
export function contains(container: Value, item: Value): boolean | undefined {
  const name = knownString(item);
  if (container instanceof Lookup) return name === undefined ? undefined : container.has(name);
  if (container instanceof TracedString)
    return name === undefined ? undefined : knownString(container)?.includes(name);
  const matches = elementsOf(container)?.map((each) => areEqual(each, item)) ?? [undefined];
  return matches.includes(true) || (matches.includes(undefined) ? undefined : false);
}
