/**
 * Derives an agent's environment (its site) from its path. `environments/prod/…` and `environments/stage/…`
 * are separate clusters, and may reuse addresses. Files outside such a folder are in the site `""`.
 */
import { environmentInFiles } from "../../base/names.ts";
import { memoize } from "../../base/collections.ts";
import { folderOf, fromParent } from "../fileNames.ts";
import type { AgentSource } from "./agent.ts";
import type { Assignment } from "./assignments.ts";

const PARENTS = new Set(["environments", "envs", "env", "inventories", "overlays", "clusters", "stacks"]);

/** `stacks/servers` and `stacks/clients` are parts of one cluster. */
const ROLE = /^(?:(?:consul|nomad)[-_]?)?(?:servers?|clients?|agents?|workers?)?$/i;

/**
 * The site of a file: `prod`, or `""` where no folder names one. `examples` are folders with a fleet of their
 * own: in one, the site is `demos/a/prod` or `demos/a/`.
 */
export function siteOf(path: string, examples: ReadonlySet<string>): string {
  const folders = path.split("/").slice(0, -1);
  const prefix = exampleOf(folders, examples);
  const rest = prefix === "" ? folders : folders.slice(prefix.split("/").length);
  return `${prefix === "" ? "" : `${prefix}/`}${environmentOf(rest)}`;
}

/** One site for each agent. */
type Sites = readonly string[];

/** What the paths say about the agents. A folder that holds them all can't tell them apart, whatever it is called. */
interface Layout {
  /** The sites that the paths name below that folder. */
  readonly sites: Sites;
  /** The environment that the folder names, for when nothing below it names one. */
  readonly common: string;
  /** Shortens a path to its part below the folder. */
  readonly below: (path: string) => string;
}

export function sitesOf(drafts: readonly Draft[], { sites, common, below }: Layout): Sites {
  const refined = refineByCopies(refineByNamespace(sites, drafts), drafts, below);
  return refined.every(lacksEnvironment) ? refined.map((site) => site + common) : refined;
}

/** `paths` are those of all files. */
export function layoutOf(agentPaths: readonly string[], paths: readonly string[], rootName: string): Layout {
  const shared = sharedFolders(agentPaths.map((path) => fromParent(path, rootName)));
  // `environments` says what the folders in it are, so it stays in their paths.
  if (PARENTS.has(shared.at(-1)?.toLowerCase() ?? "")) shared.pop();
  const top = shared.map((folder) => `${folder}/`).join("");
  const isBelow = (path: string): boolean => fromParent(path, rootName).startsWith(top);
  const below = (path: string): string =>
    isBelow(path) ? fromParent(path, rootName).slice(top.length) : path;

  const sites = namedSites(agentPaths.map(below), paths.filter(isBelow).map(below));
  // A repository such as `home-lab` doesn't lend its name to messages and fixes.
  const common = environmentOf(shared.slice(isRealEnvironment(rootName) ? 0 : 1));
  return { sites, common, below };
}

function sharedFolders(paths: readonly string[]): string[] {
  const [first = [], ...others] = [...new Set(paths.map(folderOf))].map((folder) => folder.split("/"));
  const end = first.findIndex((name, depth) => others.some((other) => other[depth] !== name));
  return end === -1 ? first : first.slice(0, end);
}

function namedSites(agentPaths: readonly string[], paths: readonly string[]): Sites {
  const examples = exampleFolders(paths);
  const byName = environmentsByName(agentPaths);
  const folders = new Map<string, string>();
  return agentPaths.map((path) => {
    const site = folders.get(folderOf(path)) ?? siteOf(path, examples);
    folders.set(folderOf(path), site);
    return lacksEnvironment(site) ? site + (byName.get(path) ?? "") : site;
  });
}

/** Fills in missing environments from namespaces, if those name at least two, such as `logs-prod` and `logs-dev`. */
function refineByNamespace(sites: Sites, drafts: readonly Draft[]): Sites {
  const words = drafts.map(({ namespace }) =>
    namespace === undefined ? undefined : environmentWord(namespace),
  );
  if (new Set(words.filter((word) => word !== undefined)).size < 2) return sites;
  return sites.map((site, at) => (lacksEnvironment(site) ? site + (words[at] ?? "") : site));
}

/** The site of a cluster that no path names, once another environment has a copy of it. */
const MAIN_SITE = "main";

export function isMainSite(site: string): boolean {
  return site === exampleOfSite(site) + MAIN_SITE;
}

type Draft = Pick<AgentSource, "product" | "home" | "isClosed" | "isPart"> & {
  readonly assignments: readonly Assignment[];
  readonly namespace?: string | undefined;
};

/** Files that others build on or are copied from, and that aren't deployed themselves. */
const BASE_OR_SAMPLE =
  /(?:^|[/._-])(?:base|common|shared|defaults?|examples?|samples?|templates?|dist)(?:[/._-]|$)/i;

/**
 * The first cluster seldom has an environment in its path. If `staging/consul.hcl` or `consul-staging.hcl` is a whole
 * config for the same role as `consul.hcl`, the files without an environment are one of their own.
 */
function refineByCopies(sites: Sites, drafts: readonly Draft[], below: Layout["below"]): Sites {
  const placed = drafts.map((draft, at) => {
    const site = sites[at] ?? "";
    const marks = copyMarksOf(draft);
    const { role, word } =
      marks.mayBeSample && BASE_OR_SAMPLE.test(below(draft.home.path)) ? NO_MARKS : marks;
    return { draft, role, site, named: lacksEnvironment(site) ? site + word : site };
  });

  const whole = placed.filter(({ role }) => role !== undefined);
  const copied = new Set<string>();
  for (const alike of Map.groupBy(whole, ({ site, role }) => `${exampleOfSite(site)}|${role}`).values()) {
    const own = [...new Set(alike.map(({ named }) => named))];
    const words = own.flatMap((site) => environmentWord(site) ?? []);
    // Beside production and another environment, the rest is what they share.
    const isCopied = words.length === 1 || (words.length > 1 && !words.includes("prod"));
    for (const site of isCopied ? own.filter(lacksEnvironment) : []) copied.add(site);
  }

  return placed.map(({ draft, site, named }) => {
    if (!copied.has(site) || draft.product === "memberlist") return site;
    return named === site ? site + MAIN_SITE : named;
  });
}

const NO_MARKS = { role: undefined, word: "", mayBeSample: false };

/** The role of a whole config, and the environment in its file's name. */
const copyMarksOf = memoize(({ product, home, isClosed, isPart, assignments }: Draft) => {
  if (!isClosed || product === "memberlist") return NO_MARKS;
  const isServer = assignments.some(
    ({ key, node }) => /^server(?:\.enabled)?$/.test(key) && "value" in node && String(node.value) === "true",
  );
  // `values-staging.yaml` and `compose.dev.yaml` add to the file beside them.
  const word = (isPart && environmentWord(home.path)) || "";
  return { role: `${product}|${isServer}`, word, mayBeSample: BASE_OR_SAMPLE.test(home.path) };
});

/** Whether the sites are two environments of one fleet, which must stay separate. */
export function areTwoEnvironments(one: string, other: string): boolean {
  return areOneFleet(one, other) && one !== other && !lacksEnvironment(one) && !lacksEnvironment(other);
}

/** Whether one is production, and the other a stage such as staging or test. */
export function areProductionAndStage(one: string, other: string): boolean {
  if (!areTwoEnvironments(one, other)) return false;
  const words = [one, other].map(environmentWord);
  return words.includes("prod") && !words.includes(undefined) && words[0] !== words[1];
}

/** Whether the sites are deployed together. Two example folders never are. */
export function areOneFleet(one: string, other: string): boolean {
  return exampleOfSite(one) === exampleOfSite(other);
}

/** The example's folder with a trailing slash, or `""` if the site isn't in an example. */
export function exampleOfSite(site: string): string {
  return site.slice(0, site.lastIndexOf("/") + 1);
}

export function lacksEnvironment(site: string): boolean {
  return site === exampleOfSite(site);
}

function environmentOf(folders: readonly string[]): string {
  for (const [index, folder] of folders.entries()) {
    const below = folders[index + 1];
    if (PARENTS.has(folder.toLowerCase()) && below !== undefined && !ROLE.test(below)) {
      const name = below.toLowerCase();
      // `clusters/eu/prod` and `clusters/eu/dev` are two environments.
      const inner =
        environmentWord(name) === undefined ? environmentInFiles(folders[index + 2] ?? "") : undefined;
      return environmentInFiles(name) ?? (inner === undefined ? name : `${name}-${inner}`);
    }
    const word = environmentWord(folder);
    // `demo` and `lab` may name a whole project, as in `consul-demo/prod`.
    if (word === "demo" || word === "lab") return environmentOf(folders.slice(index + 1)) || word;
    if (word !== undefined) return word;
  }
  return "";
}

/** `prod` of `eu-production`. */
export function environmentWord(name: string): string | undefined {
  const baseName = name.slice(name.lastIndexOf("/") + 1).toLowerCase();
  for (const part of baseName.replace(/\b(pre|non)[-_]prod/, "$1prod").split(/[-_.]/)) {
    const word = environmentInFiles(part);
    if (word !== undefined) return word;
  }
  return undefined;
}

/** Whether the name is that of production or a stage before it, and not of a place to try things. */
export function isRealEnvironment(name: string): boolean {
  return ["prod", "preprod", "staging"].includes(environmentWord(name) ?? "");
}

/** Environments from file names, in folders that have several, such as `prod.hcl` and `staging.hcl`. */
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
 * Folders that are independent examples: many siblings with a README, or several with a Vagrantfile, which
 * has its own network.
 */
export function exampleFolders(paths: readonly string[]): ReadonlySet<string> {
  const byParent = new Map<string, Set<string>>();
  for (const folder of foldersWith(/^readme/i, paths)) {
    const parent = folderOf(folder);
    byParent.set(parent, (byParent.get(parent) ?? new Set()).add(folder));
  }
  const labs = [...foldersWith(/^vagrantfile$/i, paths)];
  const collections = [...byParent.values()]
    .filter(({ size }) => size >= EXAMPLES_MIN)
    .map((all) => [...all]);
  return new Set([...collections, ...(labs.length > 1 ? [labs] : [])].flatMap(withoutEnvironments));
}

/** Leaves out folders that differ only by their environment, such as `prod/mesh` and `staging/mesh`, if most do. */
function withoutEnvironments(folders: readonly string[]): readonly string[] {
  const rest = (folder: string): string =>
    folder
      .split("/")
      .filter((name) => environmentWord(name) === undefined)
      .join("/");
  const copies = [...Map.groupBy(folders, rest).values()]
    .filter((alike) => alike.length > 1 && alike.some((folder) => folder.split("/").some(isRealEnvironment)))
    .flat();
  return copies.length * 2 >= folders.length ? folders.filter((folder) => !copies.includes(folder)) : folders;
}

/** The subfolders that contain a file with that name. */
function foldersWith(name: RegExp, paths: readonly string[]): ReadonlySet<string> {
  const files = paths.filter((path) => name.test(path.slice(path.lastIndexOf("/") + 1)));
  return new Set(files.map(folderOf).filter((folder) => folder !== ""));
}
