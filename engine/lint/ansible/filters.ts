/**
 * The filters, tests and methods of Jinja and Ansible that are evaluated. Any other gives an unknown value.
 */
import {
  areEqual,
  contains,
  elementsOf,
  identityOf,
  joinTexts,
  knownString,
  Lookup,
  memberOf,
  TracedString,
  textOf,
  toJson,
  toText,
  toYaml,
  truthOf,
  Unevaluated,
  UNKNOWN,
  type Dict,
  type Value,
} from "./values.ts";

/** Returns undefined if the result is unknown. */
type Filter = (value: Value, args: Value[], named: Dict) => Value | undefined;

export function applyFilter(name: string, value: Value, args: Value[], named: Dict = new Map()): Value {
  const [, not, test] = /^is_(not_)?(.+)$/.exec(name) ?? [];
  if (test !== undefined) {
    const passes = applyTest(test, value, args);
    return passes === undefined ? UNKNOWN : passes === (not === undefined);
  }
  const result = FILTERS.get(name)?.(value, args, named);
  return result !== undefined
    ? result
    : new Unevaluated(value instanceof Unevaluated ? value.name : undefined);
}

/** Python's methods of strings and mappings. */
export function applyMethod(name: string, value: Value, args: Value[]): Value {
  const [first = null, second = null] = args;
  const string = knownString(value);
  const argument = knownString(first);
  if (name === "get") return applyFilter("default", memberOf(value, first), [second]);
  if (name === "join") return applyFilter("join", first, [value]);
  if (name === "strip" && args.length === 0) return applyFilter("trim", value, []);
  if (value instanceof Map) {
    if (name === "keys") return elementsOf(value) ?? UNKNOWN;
    if (name === "values") return [...value.values()];
    if (name === "items") return [...value].map(([key, item]) => [textOf(key), item]);
  }
  if (string !== undefined && argument !== undefined) {
    if (name === "startswith") return string.startsWith(argument);
    if (name === "endswith") return string.endsWith(argument);
  }
  return /^(?:split|lower|upper|replace)$/.test(name) ? applyFilter(name, value, args) : UNKNOWN;
}

export function applyTest(name: string, value: Value, [other = UNKNOWN]: Value[]): boolean | undefined {
  if (name === "defined" || name === "undefined") {
    if (!(value instanceof Unevaluated)) return name === "defined";
    return value.absence === "undefined" ? name === "undefined" : undefined;
  }
  if (value instanceof Unevaluated || value instanceof Lookup) return undefined;

  if (/^(?:eq|equalto|==)$/.test(name)) return areEqual(value, other);
  if (/^(?:ne|!=)$/.test(name)) return negate(areEqual(value, other));
  if (name === "in") return contains(other, value);
  if (name === "contains") return contains(value, other);

  if (name === "match" || name === "search") {
    const word = /^[\w-]+$/.exec(knownString(other) ?? "")?.[0];
    const index = word === undefined ? undefined : knownString(value)?.indexOf(word);
    if (index === undefined) return undefined;
    return name === "match" ? index === 0 : index >= 0;
  }

  if (name === "none") return value === null;
  if (name === "string") return value instanceof TracedString;
  if (name === "mapping") return value instanceof Map;
  if (name === "iterable" || name === "sequence") return typeof value === "object" && value !== null;
  return undefined;
}

export function negate(truth: boolean | undefined): boolean | undefined {
  return truth === undefined ? undefined : !truth;
}

function ofList(filter: (items: Value[], args: Value[], named: Dict) => Value | undefined): Filter {
  return (value, args, named) => {
    const items = elementsOf(value);
    return items && filter(items, args, named);
  };
}

/** A filter of known text, whose arguments are known text too. */
function ofText(filter: (text: TracedString, ...args: string[]) => Value | undefined): Filter {
  return (value, args, named) => {
    const text = toText(value);
    const strings = args.flatMap((each) => knownString(each) ?? []);
    return text.isKnown && strings.length === args.length && named.size === 0
      ? filter(text, ...strings)
      : undefined;
  };
}

function keepIf(items: Value[], test: (item: Value) => boolean | undefined): Value[] | undefined {
  const passes = items.map(test);
  return passes.includes(undefined) ? undefined : items.filter((_, index) => passes[index]);
}

function attributeOf(item: Value, path: Value = UNKNOWN): Value {
  const keys = knownString(path)?.split(".");
  return keys === undefined ? memberOf(item, path) : keys.map((key) => textOf(key)).reduce(memberOf, item);
}

function selecting(isKept: boolean, byAttribute: boolean): Filter {
  return ofList((items, args) => {
    const [test, ...rest] = byAttribute ? args.slice(1) : args;
    return keepIf(items, (item) => {
      const value = byAttribute ? attributeOf(item, args[0]) : item;
      const passes = test === undefined ? truthOf(value) : applyTest(knownString(test) ?? "", value, rest);
      return isKept ? passes : negate(passes);
    });
  });
}

function unique(items: Value[]): Value[] | undefined {
  const seen = new Set<string>();
  return keepIf(items, (item) => {
    const identity = identityOf(item);
    if (identity === undefined) return undefined;
    const isNew = !seen.has(identity);
    seen.add(identity);
    return isNew;
  });
}

function comparing(isInBoth: boolean): Filter {
  return ofList((items, [other]) => {
    const others = new Set(elementsOf(other)?.map(identityOf) ?? [undefined]);
    if (others.has(undefined)) return undefined;
    return unique(items)?.filter((item) => others.has(identityOf(item)) === isInBoth);
  });
}

function sort(items: Value[], args: Value[], named: Dict): Value[] | undefined {
  if (args.length + named.size > 0 || items.some((item) => knownString(item) === undefined)) return undefined;
  const keyOf = (item: Value): string => knownString(item)?.toLowerCase() ?? "";
  return items.toSorted((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
}

function flatten(items: Value[]): Value[] | undefined {
  const flat = (list: Value[]): Value[] =>
    list.flatMap((item) => (Array.isArray(item) ? flat(item) : [item]));
  return keepIf(flat(items), (item) => (item instanceof Unevaluated ? undefined : item !== null));
}

function combine(one: Value | undefined, other: Value, isDeep: boolean): Value {
  if (!(one instanceof Map && other instanceof Map))
    return one instanceof Unevaluated && other instanceof Map ? UNKNOWN : other;
  const added = [...other].map(
    ([key, item]) => [key, isDeep ? combine(one.get(key), item, true) : item] as const,
  );
  return new Map([...one, ...added]);
}

/** A single filter makes no text or list larger than this. */
const GROWTH_MAX = 100_000;

function replace(text: TracedString, old: string, replacement: TracedString): TracedString | undefined {
  const parts = text.string.split(old);
  if (old === "" || parts.length * replacement.string.length > GROWTH_MAX) return undefined;
  if (parts.length === 1) return text;
  const eachAfterReplacement = splitText(text, old).flatMap((part) => [replacement, part]);
  return joinTexts(eachAfterReplacement.slice(1));
}

function splitText(text: TracedString, separator: string): TracedString[] {
  let start = 0;
  return text.string.split(separator).map(({ length }) => {
    const part = text.slice(start, start + length);
    start += length + separator.length;
    return part;
  });
}

/** `regex_replace` for patterns that are literal or only add text around the value. Others could run for too long. */
function replaceByPattern(text: TracedString, pattern = "", replacement = ""): TracedString | undefined {
  if (/^(?:\^\(\.[*+]\)\$?|\(\.\+\)\$?)$/.test(pattern) && /^.+$/.test(text.string)) {
    const template = replacement.replaceAll("\\g<1>", "\\1");
    return /\\(?!1)/.test(template) ? undefined : replace(textOf(template), "\\1", text);
  }
  if (replacement.includes("\\")) return undefined;
  if (pattern === "^") return joinTexts([textOf(replacement), text]);
  if (pattern === "$") return joinTexts([text, textOf(replacement)]);
  return /^[\w:, -]+$/.test(pattern) ? replace(text, pattern, textOf(replacement)) : undefined;
}

/** `"%s:%d" % (host, port)`. */
export function format(template: Value, args: Value[]): Value | undefined {
  const parts = knownString(template)?.split(/%[sd]/);
  if (parts?.length !== args.length + 1 || parts.some((part) => part.includes("%"))) return undefined;
  return joinTexts(parts.flatMap((part, index) => [textOf(part), toText(args[index] ?? null)]));
}

const orDefault: Filter = (value, [fallback = textOf(""), ifFalse], named) => {
  if (value instanceof Unevaluated && value.absence === "optional" && truthOf(fallback) === false)
    return UNKNOWN;
  if (value instanceof Unevaluated) return value.absence === undefined ? value : fallback;
  if (truthOf(ifFalse ?? named.get("boolean") ?? false) === false) return value;
  return choose(value, value, fallback);
};

/** Undefined if the truth of the condition is unknown. */
function choose(condition: Value, yes: Value | undefined, no: Value | undefined): Value | undefined {
  const truth = truthOf(condition);
  if (truth === undefined) return undefined;
  return truth ? yes : no;
}

const length: Filter = (value) => (knownString(value) ?? elementsOf(value))?.length;

const FILTERS: ReadonlyMap<string, Filter> = new Map(
  Object.entries<Filter>({
    default: orDefault,
    d: orDefault,
    mandatory: (value) => (value instanceof Unevaluated ? undefined : value),
    ternary: (value, [yes, no]) => choose(value, yes, no),
    bool: ofText(({ string }) => /^(?:true|yes|on|1)$/i.test(string)),
    int: ofText(({ string }) => (/^-?\d+(?:\.\d+)?$/.test(string) ? Math.trunc(Number(string)) : undefined)),
    string: (value) => toText(value),
    to_json: (value) => toJson(value),
    to_nice_json: (value) => toJson(value),
    tojson: (value) => toJson(value),
    to_yaml: (value) => toYaml(value),
    to_nice_yaml: (value) => toYaml(value),
    lower: ofText((text) => text.derive(text.string.toLowerCase())),
    upper: ofText((text) => text.derive(text.string.toUpperCase())),
    trim: ofText((text) => text.slice(text.string.search(/\S|$/), text.string.trimEnd().length)),
    quote: ofText((text) => (/^[\w@%+=:,./-]+$/.test(text.string) ? text : undefined)),
    ipwrap: ofText((text) => (/[:[]/.test(text.string) ? undefined : text)),
    split: ofText((text, separator) =>
      separator === undefined
        ? text.string.match(/\S+/g)?.map((word) => text.derive(word))
        : splitText(text, separator),
    ),
    replace: ofText((text, old = "", replacement = "") => replace(text, old, textOf(replacement))),
    regex_replace: ofText(replaceByPattern),
    format,
    indent: (value, args, named) => {
      const width = args[0] ?? named.get("width") ?? 4;
      if (typeof width !== "number" || width < 0 || width > 100) return undefined;
      const indent = " ".repeat(width);
      const first = truthOf(args[1] ?? named.get("first") ?? false) === true ? indent : "";
      const { pieces } = toText(value);
      const indented = pieces.map((piece, index) => ({
        ...piece,
        text: piece.text.replace(index === pieces.length - 1 ? /\n(?!$)/g : /\n/g, `\n${indent}`),
      }));
      return new TracedString([{ text: first }, ...indented]);
    },
    length,
    count: length,
    list: ofList((items) => items),
    first: ofList((items) => items[0]),
    last: ofList((items) => items.at(-1)),
    sort: ofList(sort),
    unique: ofList(unique),
    flatten: ofList((items, args, named) => (args.length + named.size > 0 ? undefined : flatten(items))),
    union: ofList((items, [other]) => (Array.isArray(other) ? unique([...items, ...other]) : undefined)),
    difference: comparing(false),
    intersect: comparing(true),
    product: ofList((items, [other]) =>
      Array.isArray(other) && items.length * other.length <= GROWTH_MAX
        ? items.flatMap((item) => other.map((second) => [item, second]))
        : undefined,
    ),
    join: ofList((items, [separator = textOf("")], named) => {
      const between = knownString(separator);
      const attribute = named.get("attribute");
      if (between === undefined || between.length * items.length > GROWTH_MAX) return undefined;
      const parts = attribute === undefined ? items : items.map((item) => attributeOf(item, attribute));
      return joinTexts(parts.map(toText), between);
    }),
    select: selecting(true, false),
    reject: selecting(false, false),
    selectattr: selecting(true, true),
    rejectattr: selecting(false, true),
    map: ofList((items, [filter, ...args], named) =>
      items.map((item) =>
        filter === undefined
          ? attributeOf(item, named.get("attribute"))
          : applyFilter(knownString(filter) ?? "", item, args, named),
      ),
    ),
    extract: (key, [container = UNKNOWN, keys = []]) =>
      [key, ...(Array.isArray(keys) ? keys : [keys])].reduce(memberOf, container),
    combine: (value, others, named) =>
      named.has("list_merge") || ![value, ...others].every((each) => each instanceof Map)
        ? undefined
        : others.reduce((all, other) => combine(all, other, named.get("recursive") === true), value),
    dict2items: (value, _, named) =>
      value instanceof Map && named.size === 0
        ? [...value].map(([key, item]) => new Map(Object.entries({ key: textOf(key), value: item })))
        : undefined,
  }),
);
