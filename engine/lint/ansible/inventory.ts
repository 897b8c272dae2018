/**
 * Reads static inventories, in INI or YAML: hosts, groups, and the variables that are written beside them.
 */
import { withoutPort } from "../../base/hostPort.ts";
import { memoize } from "../../base/collections.ts";
import { SourceText, type Location } from "../model/source.ts";
import type { ConfigNode } from "../parse/tree.ts";
import { childOf, layerOf, rootOf, type Layer, type Written } from "./variables.ts";

/** One statement of an inventory: a group has a host, a child group or variables. */
export interface InventoryEntry {
  readonly group: string;
  readonly host?: { readonly name: string; readonly at: Location };
  readonly child?: string;
  /** The variables of `host` if that is set, or else of the group. */
  readonly layer?: Layer;
}

export interface InventoryHost {
  readonly name: string;
  /** Where the inventory lists it; undefined if it stands in for the hosts of a dynamic inventory. */
  readonly at: Location | undefined;
  /** Parents before children, as their variables apply; without `all`. */
  readonly groups: readonly string[];
  readonly layers: readonly Layer[];
  /** For a stand-in: the play's pattern, since another pattern means other hosts. */
  readonly pattern?: string;
}

export interface Inventory {
  /** The file or folder that `-i` would name. */
  readonly path: string;
  /** The folder with its `group_vars` and `host_vars`. */
  readonly folder: string;
  readonly hosts: ReadonlyMap<string, InventoryHost>;
  readonly groups: ReadonlyMap<string, readonly InventoryHost[]>;
  readonly groupLayers: ReadonlyMap<string, readonly Layer[]>;
  /** A plugin adds hosts, or the hosts aren't in the workspace. */
  readonly isDynamic: boolean;
}

/** With a larger range, such as `web[1:5000]`, or more entries, the inventory counts as dynamic. */
const RANGE_MAX = 1_000;
const ENTRIES_MAX = 50_000;

/** The file's statements; `dynamic` for a plugin's settings, undefined if it is no inventory. */
export const readInventoryFile = memoize((source: SourceText): InventoryEntry[] | "dynamic" | undefined => {
  const isYaml = /\.(?:ya?ml|json)$/.test(source.path) || /^(?:---|all:)/m.test(source.text);
  if (/^plugin:/m.test(source.text) || source.text.startsWith("$ANSIBLE_VAULT")) return "dynamic";
  if (isYaml && !/^\s+"?(?:hosts|children)"?:|^all:\s+vars:/m.test(source.text)) return undefined;
  const entries = isYaml ? readGroups(rootOf(source)) : readIni(source);
  if (entries === undefined || entries.length === 0) return undefined;
  const all: InventoryEntry[] = [];
  for (const entry of entries) {
    const expanded = expandRange(entry);
    if (expanded === undefined || all.length + expanded.length > ENTRIES_MAX) return "dynamic";
    all.push(...expanded);
  }
  return all;
});

function readGroups({ node, source }: Written, parent?: string): InventoryEntry[] {
  return entriesOf(node).flatMap(({ name: group, value }): InventoryEntry[] => {
    const hosts = childOf({ node: value, source }, "hosts");
    const vars = childOf({ node: value, source }, "vars");
    const children = childOf({ node: value, source }, "children");
    return [
      ...(parent === undefined ? [] : [{ group: parent, child: group }]),
      ...(vars === undefined ? [] : [{ group, layer: layerOf(vars) }]),
      ...entriesOf(hosts?.node).map(({ name, span, value: own }) => ({
        group,
        host: { name, at: source.at(span) },
        layer: layerOf({ node: own, source }),
      })),
      ...(children === undefined ? [] : readGroups(children, group)),
    ];
  });
}

function entriesOf(node: ConfigNode | undefined) {
  return (node?.kind === "object" ? node.entries : []).map(({ keys, value, span }) => ({
    name: keys[0]?.text ?? "",
    span: keys[0]?.span ?? span,
    value,
  }));
}

const SECTION = /^\[([^\s:\]]+)(?::(vars|children))?\]\s*(?:[#;].*)?$/;
const WORD = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g;

/** Undefined if Ansible would reject a line, as it would those of `/etc/hosts` or another INI file. */
function readIni(source: SourceText): InventoryEntry[] | undefined {
  const entries: InventoryEntry[] = [];
  let group = "ungrouped";
  let kind = "";

  for (const { 0: written, index } of source.text.matchAll(/^[ \t]*[^\s#;].*/gm)) {
    const section = SECTION.exec(written.trim());
    if (section !== null) {
      [, group = "", kind = ""] = section;
      entries.push({ group });
    } else if (kind === "vars") entries.push({ group, layer: iniLayer(source, [[written, index]]) });
    else {
      const words = [...written.replace(/\s[#;].*/, "").matchAll(WORD)];
      const [first, ...pairs] = words.map((word) => [word[0], index + word.index] as const);
      if (first === undefined || !/^[\w[][\w.:[\]-]*$/.test(first[0])) return undefined;
      if (!pairs.every(([pair]) => /^\w+=/.test(pair))) return undefined;

      const name = withoutPort(first[0]);
      const host = { name, at: source.where(first[1], first[1] + name.length) };
      entries.push(
        kind === "children" ? { group, child: name } : { group, host, layer: iniLayer(source, pairs, true) },
      );
    }
  }

  return entries;
}

/**
 * Reads each `name=value` as a Python literal, or else as a string. On a host's line, shell quotes are stripped first,
 * so a quoted value can still be a literal.
 */
function iniLayer(
  source: SourceText,
  pairs: readonly (readonly [string, number])[],
  isOfHost = false,
): Layer {
  const variables = pairs.map(([pair, offset]): [string, Written] => {
    const [before = "", name = ""] = /^\s*([^\s=]*)\s*=?\s*/.exec(pair) ?? [];
    const written = pair.slice(before.length).trimEnd();
    const isQuoted = /^(["']).*\1$/.test(written);
    const value = isQuoted ? written.slice(1, -1) : written;
    const start = offset + before.length + Number(isQuoted);
    const isLiteral = (isOfHost || !isQuoted) && /^(?:\[.*\]|\{\s*["'}].*|\d+|True|False)$/.test(value);
    const yaml = `v: ${isLiteral ? value : `'${value.replaceAll("'", "''")}'`}`;
    const valueOffset = (isLiteral ? "v: " : "v: '").length;
    const shift = (at: number): number => start + Math.min(value.length, Math.max(0, at - valueOffset));
    const own = new SourceText(source.path, yaml, (span) => source.where(shift(span.start), shift(span.end)));
    const string = { kind: "string", value, span: { start: "v: ".length, end: yaml.length } } as const;
    return [name, (isLiteral ? childOf(rootOf(own), "v") : undefined) ?? { node: string, source: own }];
  });
  return { variables: new Map(variables) };
}

/**
 * The hosts of `web[01:03]` or `db-[a:c]`; undefined if there are too many, or the range has another form.
 */
function expandRange(entry: InventoryEntry): InventoryEntry[] | undefined {
  const { host } = entry;
  if (host === undefined || !host.name.includes("[")) return [entry];
  const [, before, from = "", to = "", after = ""] =
    /^([^[]*)\[(\d+|[a-z]):(\d+|[a-z])\]([^[]*)$/.exec(host.name) ?? [];
  const isNumber = /\d/.test(from);
  const first = isNumber ? Number(from) : from.charCodeAt(0);
  const last = isNumber ? Number(to) : to.charCodeAt(0);
  if (before === undefined || !(last - first < RANGE_MAX)) return undefined;
  return Array.from({ length: last - first + 1 }, (_, index) => {
    const part = isNumber
      ? String(first + index).padStart(from.length, "0")
      : String.fromCharCode(first + index);
    return { ...entry, host: { ...host, name: before + part + after } };
  });
}

/** Works out each host's groups and each group's hosts. */
export function buildInventory(
  where: Pick<Inventory, "path" | "folder" | "isDynamic">,
  entries: readonly InventoryEntry[],
): Inventory {
  const groups = new Map<
    string,
    { children: Set<string>; hosts: Set<string>; layers: Layer[]; depth: number }
  >();
  const groupOf = (name: string) => {
    const group = groups.get(name) ?? { children: new Set(), hosts: new Set(), layers: [], depth: 0 };
    groups.set(name, group);
    return group;
  };

  const hosts = new Map<string, InventoryHost & { groups: string[]; layers: Layer[] }>();
  for (const { group: name, host, child, layer } of entries) {
    const group = groupOf(name);
    if (child !== undefined) group.children.add(child);
    if (host !== undefined) {
      group.hosts.add(host.name);
      if (!hosts.has(host.name)) hosts.set(host.name, { ...host, groups: [], layers: [] });
    }
    if (layer !== undefined) (host === undefined ? group : hosts.get(host.name))?.layers.push(layer);
  }

  const members = new Map<string, InventoryHost[]>();
  for (const name of [...groups.keys()].filter((each) => each !== "all")) {
    // Breadth first, which is the order of hosts in Ansible's `groups`.
    const below = new Map([[name, 0]]);
    for (const [each, depth] of below) {
      groupOf(each).depth = Math.max(groupOf(each).depth, depth);
      for (const child of groupOf(each).children) if (!below.has(child)) below.set(child, depth + 1);
    }

    const names = new Set([...below.keys()].flatMap((each) => [...groupOf(each).hosts]));
    const own = [...names].flatMap((each) => hosts.get(each) ?? []);
    for (const host of own) host.groups.push(name);
    members.set(name, own);
  }

  const priorityOf = (name: string): number => {
    const written = groupOf(name).layers.flatMap(
      ({ variables }) => variables.get("ansible_group_priority") ?? [],
    );
    const last = written.at(-1);
    return last !== undefined && "node" in last && last.node.kind === "number" ? last.node.value : 1;
  };
  for (const host of hosts.values())
    host.groups.sort(
      (a, b) => groupOf(a).depth - groupOf(b).depth || priorityOf(a) - priorityOf(b) || (a < b ? -1 : 1),
    );

  members.set("all", [...hosts.values()]);
  const groupLayers = new Map([...groups].map(([name, { layers }]) => [name, layers]));
  return { ...where, isDynamic: where.isDynamic || hosts.size === 0, hosts, groups: members, groupLayers };
}

/** The hosts of a play's pattern, such as `web:db:&staging:!old`. Regular expressions match nothing. */
export function matchHosts(pattern: string, { hosts, groups }: Inventory): InventoryHost[] {
  const hostsOf = (term: string): readonly InventoryHost[] => {
    const [, name = term, from, colon, to] = /^(.+)\[(\d+)(:)?(\d+)?\]$/.exec(term) ?? [];
    const all = name.includes("*")
      ? [
          ...[...groups].flatMap(([group, own]) => (matchesGlob(name, group) ? own : [])),
          ...[...hosts.values()].filter((host) => matchesGlob(name, host.name)),
        ]
      : (groups.get(name) ?? [hosts.get(name) ?? []].flat());
    const last = colon === undefined ? from : to;
    return all.slice(Number(from ?? 0), last === undefined ? undefined : Number(last) + 1);
  };

  const terms = pattern.match(/(?:\[[^[\]]*\]|[^\s,:])+/g) ?? [];
  const conditions = terms
    .filter((term) => /^[&!]/.test(term))
    .map((term) => ({ isWanted: term.startsWith("&"), matching: new Set(hostsOf(term.slice(1))) }));
  const added = terms.filter((term) => !/^[&!]/.test(term));

  return [...new Set((added.length > 0 ? added : ["all"]).flatMap(hostsOf))].filter((host) =>
    conditions.every(({ isWanted, matching }) => matching.has(host) === isWanted),
  );
}

function matchesGlob(glob: string, name: string): boolean {
  const [first = "", ...parts] = glob.split("*");
  const last = parts.pop() ?? "";
  let at = first.length;
  for (const part of parts) {
    const found = name.indexOf(part, at);
    if (found === -1) return false;
    at = found + part.length;
  }
  return name.startsWith(first) && name.endsWith(last) && at <= name.length - last.length;
}
