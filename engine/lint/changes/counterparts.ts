/** Tells which environment a statement belongs to, and whether two are the same variable in two environments. */
import { memoize, memoizeByText } from "../../base/collections.ts";
import { environmentWord, siteOf } from "../model/site.ts";
import type { ChainLink } from "./referenceChains.ts";
import type { ConfigStatement, StatedValue } from "./statements.ts";

export type PlacedStatement = Pick<ChainLink, "source" | "statement">;

/** Folders, files and keys that tell the machines of one cluster apart, not environments. */
const MACHINE = /server|client|agent|worker|master|node|host|leader|follower|bootstrap|^\d+$/i;

/** These run side by side in one environment, and refuse each other's members. */
const NEIGHBOR = /^(?:consul|nomad|vault)$/i;

/** Files that are for one host or one job, so that their names say nothing of environments. */
const NOT_OF_ENVIRONMENT = /(?:^|\/)(?:host_vars|playbooks|tasks|handlers|bin|scripts)\//;

/** Whether the value could identify a cluster. Booleans, numbers and a machine's own address are alike everywhere. */
export function isTelling({ text }: StatedValue): boolean {
  return !/^(?:\W*|\d+|true|false|yes|no|null|none|localhost|127\.0\.0\.1|0\.0\.0\.0)(?::\d+)?$/i.test(text);
}

/** Whether both are the same variable in two environments. In one file, it is enough that both feed the same name. */
export function areCounterparts(one: ChainLink, other: ChainLink): boolean {
  if (withoutEnvironment(one.name) === withoutEnvironment(other.name)) return areTwoEnvironments(one, other);
  if (one.source !== other.source || one.next === undefined || other.next === undefined) return false;
  return one.next.name === other.next.name && areTwoEnvironments(one.next, other.next);
}

function areTwoEnvironments(one: PlacedStatement, other: PlacedStatement): boolean {
  const own = environmentOf(one);
  const theirs = environmentOf(other);
  if (own !== undefined || theirs !== undefined) return own !== theirs;
  if (one.source === other.source && one.statement.branch !== other.statement.branch)
    return !MACHINE.test(testedValue(one.statement) + testedValue(other.statement));
  // Recognize environments with unfamiliar names, such as `sites/live` and `sites/trial`, by a difference of one word
  // in their paths and keys. Within one file, an extra word counts too, as in `mesh` and `mesh-spare`.
  const here = wordsOfPlace(one);
  const there = wordsOfPlace(other);
  const words = [...here, ...there].filter((word) => here.has(word) !== there.has(word));
  const areValues = one.source === other.source || !NOT_OF_ENVIRONMENT.test(one.source.path);
  const isOneWord =
    here.size === there.size ? words.length === 2 : words.length === 1 && one.source === other.source;
  const areNeighbors = words.every((word) => NEIGHBOR.test(word));
  return areValues && isOneWord && !areNeighbors && !words.some((word) => MACHINE.test(word));
}

const wordsOfPlace = memoize(
  ({ source, statement: { within, name } }: PlacedStatement) =>
    new Set([source.path, ...within, name].join(" ").match(/[a-z\d]+/gi)),
);

/** `"qa"` of `stage == "qa"`. */
function testedValue({ branch }: ConfigStatement): string {
  return branch.replace(/.*=(?!\W*(?:true|false|yes|no|\d)\W*$)/i, "");
}

/** The statement's environment. If its name, condition, keys and path name several, the innermost wins. */
export const environmentOf = memoize(({ source: { path }, statement }: PlacedStatement) => {
  const words = [...statement.within, testedValue(statement), statement.name]
    .reverse()
    .map((each) => environmentWord(asWords(each)));
  return words.find((word) => word !== undefined) ?? environmentOfPath(path);
});

export function environmentOfPath(path: string): string | undefined {
  return environmentWord(path) ?? (siteOf(path, new Set()) || undefined);
}

export function asWords(text: string): string {
  return text.replace(/\W/g, "-");
}

export const withoutEnvironment = memoizeByText(5_000, (name) =>
  name
    .split("_")
    .filter((word) => environmentWord(word) === undefined)
    .join("_"),
);
