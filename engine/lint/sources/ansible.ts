/**
 * The inventories of Ansible: each is an environment with values of its own for the variables of the roles' templates, so
 * one template is as many agents as there are inventories.
 */
import { addTo, memoize } from "../../base/collections.ts";
import type { Source } from "../model/source.ts";
import { parseConfig } from "../parse/language.ts";
import type { ConfigNode } from "../parse/tree.ts";

export interface Inventory {
  /** Where it is: `inventories/test`. */
  readonly folder: string;
  readonly values: ReadonlyMap<string, Value>;
}

/** Undefined if it is computed, which hides a default too. */
type Value = string | readonly string[] | undefined;

const INVENTORY = /^((?:.*\/)?(?:inventory|inventories|environments|envs)\/[^/]+)\/(.+)$/i;
const HOSTS = /^(?:hosts|inventory)(?:\.(?:ini|cfg|ya?ml))?$/;
/** `group_vars` and `host_vars` beside the plays. */
const BESIDE_PLAYS = /^(?:(.*)\/)?((?:group|host)_vars\/.+)$/;
const GROUP = /^(?:group|host)_vars\/([^/]+?)(?:\/[^/]+|\.ya?ml)?$/;
/** Variables that name a cluster. */
const CLUSTER_NAME = /(?:^|_)(?:datacenter|dc|region|site)(?:_name)?$/;
const CLUSTERS_MAX = 50;
/** What belongs to a role, or is a template beside the plays. */
const OF_ROLES = /(?:^|\/)(?:roles\/[^/]+|templates)\//;
const DEFAULTS = /(?:^|\/)roles\/[^/]+\/(?:defaults|vars)\/[^/]+\.ya?ml$/;

/** Whether the file's contents depend on the inventory. */
export function isOfRole(path: string): boolean {
  return OF_ROLES.test(path) && !INVENTORY.test(path);
}

/** Whether `inventoriesOf` may read the file. */
export function mayGiveValues(path: string): boolean {
  return DEFAULTS.test(path) || BESIDE_PLAYS.test(path) || INVENTORY.test(path);
}

/** All inventories, if there are several. */
export function inventoriesOf(sources: Iterable<Source>): readonly Inventory[] {
  const defaults = new Map<string, Value>();
  const groups = new Map<string, Map<string, ReadonlyMap<string, Value>[]>>();
  for (const source of sources) {
    if (DEFAULTS.test(source.path)) for (const [name, value] of valuesOf(source)) defaults.set(name, value);
    const [, folder = "", file = ""] = BESIDE_PLAYS.exec(source.path) ?? INVENTORY.exec(source.path) ?? [];
    const group = HOSTS.test(file) ? "hosts" : GROUP.exec(file)?.[1];
    if (group === undefined) continue;
    const own = groups.get(folder) ?? new Map<string, ReadonlyMap<string, Value>[]>();
    groups.set(folder, own);
    const values = group === "hosts" ? groupValuesOf(source) : valuesOf(source);
    own.set(group, [...(own.get(group) ?? []), values]);
  }
  const own = [...groups].filter(([folder]) => INVENTORY.test(`${folder}/hosts`));
  const found = (own.length > 0 || groups.size > 1 ? own : [...groups]).flatMap(([folder, each]) =>
    clustersOf(folder, defaults, each),
  );
  return found.length < 2 ? [] : found;
}

type Groups = ReadonlyMap<string, readonly ReadonlyMap<string, Value>[]>;

/** The inventory as a whole; or once for each name, if its groups or hosts give their clusters several. */
function clustersOf(folder: string, defaults: ReadonlyMap<string, Value>, groups: Groups): Inventory[] {
  const nameOf = (group: string): string =>
    (group === "all" || group === "hosts" ? [] : (groups.get(group) ?? [])).flatMap((values) =>
      [...values].flatMap(([name, value]) => (CLUSTER_NAME.test(name) ? (value ?? []) : [])),
    )[0] ?? "";
  const byName = new Map<string, string[]>();
  for (const group of groups.keys()) addTo(byName, nameOf(group), group);
  const common = byName.get("") ?? [];
  byName.delete("");
  if (byName.size < 2 || byName.size > CLUSTERS_MAX) return [{ folder, values: together(defaults, groups) }];
  // Which cluster the hosts of the other groups are in is unknown, and so is what they override.
  const overridden = common
    .flatMap((group) => (group === "all" ? [] : (groups.get(group) ?? [])))
    .flatMap((values) => [...values.keys()]);
  return [...byName.values()].map((own) => {
    const values = together(
      defaults,
      new Map(["all", ...own].map((group) => [group, groups.get(group) ?? []])),
    );
    for (const name of overridden) values.delete(name);
    return { folder: `${folder}/${own[0] ?? ""}`, values };
  });
}

/** Each is read once, however often another file is edited. */
const valuesOf = memoize(({ text }: Source) => valuesIn(text));
const groupValuesOf = memoize(({ text }: Source) => groupLines(text));

/** What a group says wins over what is said for all; a value that two groups give is not known. */
function together(defaults: ReadonlyMap<string, Value>, groups: Groups): Map<string, Value> {
  const values = new Map([...defaults, ...(groups.get("all") ?? []).flatMap((each) => [...each])]);
  const seen = new Map<string, string>();
  for (const [group, all] of groups) {
    if (group === "all") continue;
    for (const [name, value] of all.flatMap((each) => [...each])) {
      const text = JSON.stringify(value ?? null);
      if ((seen.get(name) ?? text) === text) values.set(name, value);
      else values.delete(name);
      seen.set(name, text);
    }
  }
  return values;
}

/** The lines of `[group:vars]`; a value that two groups give is not known. */
function groupLines(text: string): ReadonlyMap<string, Value> {
  const sections = text.matchAll(/^\[[^\]\n]*:vars\][^\n]*\n((?:(?!\[)[^\n]*(?:\n|$))*)/gm);
  const lines = [...sections].flatMap(([, body = ""]) => [
    ...body.matchAll(/^(\w+)[ \t]*=[ \t]*(.*?)[ \t]*$/gm),
  ]);
  const values = new Map<string, Value>();
  for (const [, name = "", written = ""] of lines) {
    const value = written.replace(/^(["'])(.*)\1$/, "$2");
    const isAgreed = !values.has(name) || values.get(name) === value;
    const read = value.startsWith("[") ? valuesIn(`list: ${value}`).get("list") : value;
    values.set(name, isAgreed ? read : undefined);
  }
  return values;
}

function valuesIn(text: string): ReadonlyMap<string, Value> {
  const { root } = parseConfig("", text, "yaml");
  return new Map(root.entries.map(({ keys, value }) => [keys[0]?.text ?? "", literalOf(value)]));
}

function literalOf(node: ConfigNode): Value {
  if (node.kind === "number" || node.kind === "boolean") return String(node.value);
  if (node.kind === "string") return /\{[{%]|^\$ANSIBLE_VAULT/.test(node.value) ? undefined : node.value;
  if (node.kind !== "list") return undefined;
  const items = node.items.map(literalOf);
  return items.every((item) => typeof item === "string") ? items : undefined;
}

/** `{{ name }}`, `{{ name | to_json }}`, `{{ name | join(", ") }}`, `{{ name | default("x") }}`. */
const TAG =
  /\{\{-?\s*(?<name>[A-Za-z_]\w*)\s*(?:\|\s*(?:(?<json>to_json|to_nice_json|tojson)|join\((?<quote>["'])(?<between>[^\n]*?)\k<quote>\)|(?:default|d)\([^()\n]*\)|string|lower)\s*)?-?\}\}/g;

/** The template as it comes out for that inventory; tags whose values no file gives stay. */
export function filledFor({ values }: Inventory, template: Source): Source {
  return template.filledIn((name, _, { json, between }) => {
    const value = values.get(name);
    if (value === undefined) return undefined;
    if (json !== undefined) return JSON.stringify(value);
    if (typeof value === "string") return value;
    return between === undefined ? undefined : value.join(between);
  }, TAG);
}
