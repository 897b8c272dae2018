/**
 * Environments: `environments/prod/…` and `environments/stage/…` hold different clusters on purpose, and may reuse
 * addresses. The first such folder names the site; all files without one are in the site `""`.
 */
import { folderOf } from "../fileNames.ts";

const PARENTS = new Set(["environments", "envs", "env", "inventories", "overlays", "clusters", "stacks"]);

/** `stacks/servers` and `stacks/clients` are parts of one cluster. */
const ROLE = /^(?:(?:consul|nomad)[-_]?)?(?:servers?|clients?|agents?|workers?)?$/i;

/** Different words for one environment. */
const WORDS: ReadonlyMap<string, string> = new Map([
  ["prod", "prod"],
  ["production", "prod"],
  ["prd", "prod"],
  ["nonprod", "nonprod"],
  ["stag", "staging"],
  ["stage", "staging"],
  ["staging", "staging"],
  ["stg", "staging"],
  ["test", "test"],
  ["testing", "test"],
  ["tst", "test"],
  ["acceptance", "uat"],
  ["qa", "qa"],
  ["dev", "dev"],
  ["development", "dev"],
  ["uat", "uat"],
  ["preprod", "preprod"],
  ["sandbox", "sandbox"],
  ["lab", "lab"],
  ["demo", "demo"],
]);

/**
 * The site of a file: `prod`, or `""` where no folder names one. `examples` are folders with a fleet of their own: in one,
 * the site is `demos/a/prod` or `demos/a/`.
 */
export function siteOf(path: string, examples: ReadonlySet<string>): string {
  const folders = path.split("/").slice(0, -1);
  const prefix = exampleOf(folders, examples);
  const rest = prefix === "" ? folders : folders.slice(prefix.split("/").length);
  return `${prefix === "" ? "" : `${prefix}/`}${environmentOf(rest)}`;
}

/** The site of each of these places of agents, in a workspace with these files. */
export function sitesOf(places: readonly string[], paths: readonly string[]): readonly string[] {
  const examples = exampleFolders(paths);
  const byName = environmentsByName(places);
  const folders = new Map<string, string>();
  const siteAt = (place: string): string => {
    const site = folders.get(folderOf(place)) ?? siteOf(place, examples);
    folders.set(folderOf(place), site);
    return site === exampleOfSite(site) ? site + (byName.get(place) ?? "") : site;
  };
  return places.map(siteAt);
}

/** Whether the sites are two environments of one fleet, which must stay separate. */
export function areTwoEnvironments(one: string, other: string): boolean {
  return (
    areOneFleet(one, other) && one !== other && [one, other].every((site) => site !== exampleOfSite(site))
  );
}

/** Two examples are two fleets, and nobody deploys them together. */
export function areOneFleet(one: string, other: string): boolean {
  return exampleOfSite(one) === exampleOfSite(other);
}

/** The example's folder with a slash, or `""` for what is no example. */
export function exampleOfSite(site: string): string {
  return site.slice(0, site.lastIndexOf("/") + 1);
}

function environmentOf(folders: readonly string[]): string {
  for (const [index, folder] of folders.entries()) {
    const below = folders[index + 1];
    if (PARENTS.has(folder.toLowerCase()) && below !== undefined && !ROLE.test(below)) {
      const name = below.toLowerCase();
      // `clusters/eu/prod` and `clusters/eu/dev` are two.
      const inner = environmentWord(name) === undefined ? WORDS.get(folders[index + 2] ?? "") : undefined;
      return WORDS.get(name) ?? (inner === undefined ? name : `${name}-${inner}`);
    }
    const word = environmentWord(folder);
    // `consul-demo/prod`: a whole project may be called so.
    if (word === "demo" || word === "lab") return environmentOf(folders.slice(index + 1)) || word;
    if (word !== undefined) return word;
  }
  return "";
}

/** `prod` of `eu-production`. */
export function environmentWord(name: string): string | undefined {
  for (const part of name
    .slice(name.lastIndexOf("/") + 1)
    .toLowerCase()
    .replace(/\b(pre|non)[-_]prod/, "$1prod")
    .split(/[-_.]/)) {
    const word = WORDS.get(part);
    if (word !== undefined) return word;
  }
  return undefined;
}

/** `prod.hcl` beside `staging.hcl`: the environment of each path, in folders whose agents' files name several. */
function environmentsByName(paths: readonly string[]): ReadonlyMap<string, string> {
  const named = paths.flatMap((path) => {
    const word = environmentWord(path);
    return word === undefined ? [] : [[path, word] as const];
  });
  const words = new Map<string, Set<string>>();
  for (const [path, word] of named)
    words.set(folderOf(path), (words.get(folderOf(path)) ?? new Set()).add(word));
  return new Map(named.filter(([path]) => (words.get(folderOf(path))?.size ?? 0) > 1));
}

function exampleOf(folders: readonly string[], examples: ReadonlySet<string>): string {
  for (let depth = 1; depth <= folders.length; depth += 1) {
    const prefix = folders.slice(0, depth).join("/");
    if (examples.has(prefix)) return prefix;
  }
  return "";
}

/** This many sibling folders, each with a README, are a collection of examples, not one fleet. */
const EXAMPLES_MIN = 6;

/**
 * The folders of a workspace that are examples beside each other: many with a README, or several with a Vagrantfile, whose
 * machines have a network of their own.
 */
export function exampleFolders(paths: readonly string[]): ReadonlySet<string> {
  const byParent = new Map<string, Set<string>>();
  for (const folder of foldersWith(/^readme/i, paths)) {
    const parent = folderOf(folder);
    byParent.set(parent, (byParent.get(parent) ?? new Set()).add(folder));
  }
  const labs = foldersWith(/^vagrantfile$/i, paths);
  return new Set([
    ...[...byParent.values()].filter((folders) => folders.size >= EXAMPLES_MIN).flatMap((f) => [...f]),
    ...(labs.size > 1 ? labs : []),
  ]);
}

/** The folders below the workspace's own that have a file of that name. */
function foldersWith(name: RegExp, paths: readonly string[]): ReadonlySet<string> {
  const files = paths.filter((path) => name.test(path.slice(path.lastIndexOf("/") + 1)));
  return new Set(files.map(folderOf).filter((folder) => folder !== ""));
}
