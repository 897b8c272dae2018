/** Finds Ansible's files in a workspace: inventories, playbooks, roles and the folders of variables. */
import { addTo, memoize } from "../../base/collections.ts";
import { folderOf } from "../fileNames.ts";
import { environmentWord } from "../model/site.ts";
import type { SourceText } from "../model/source.ts";
import { buildInventory, readInventoryFile, type Inventory, type InventoryEntry } from "./inventory.ts";
import { layerOf, rootOf, type Doubt, type Layer } from "./variables.ts";

/** Only roles, plays and templates with one of these words are evaluated. */
export const ABOUT_GOSSIP =
  /consul|nomad|serf|memberlist|mimir|loki|tempo(?!r)|(?:retry|start)[-_]join|join_members/i;

const ROLE = /^((?:.*\/)?\w*roles\/(?:[^/]+\/)*?[^/]+)\/(?:tasks|templates|defaults|vars|meta|files)\//;
/** A role may also lie beside its playbook, or anywhere on `roles_path`. */
const LOOSE_ROLE = /^(.+)\/(?:(?:tasks|meta|defaults|vars)\/main\.ya?ml|templates\/[^/]+\.j2)$/;
const VARIABLES = /^((?:.*\/)?)((?:group|host)_vars)\/([^/]+?)(?:\/.+|\.ya?ml|\.json)?$/;
const INVENTORIES = /^((?:.*\/)?(?:inventory|inventories|environments|envs))\/(?:([^/]+)\/)?/;
const INVENTORY_ENDING = /(?:^|\/)[^./]+$|\.(?:ini|ya?ml|cfg|hosts|inventory)$/;
/** A role's own tests have plays and inventories that describe no real host. */
const OF_TESTS = /(?:^|\/)(?:molecule|roles\/[^/]+\/tests?)\//;

export function joinPath(folder: string, relative: string): string {
  if (!/^[./]|\/[./]|^$|\/$/.test(relative)) return folder === "" ? relative : `${folder}/${relative}`;
  const parts: string[] = [];
  for (const part of `${folder}/${relative}`.split("/"))
    if (part === ".." && parts.length > 0 && parts.at(-1) !== "..") parts.pop();
    else if (part !== "." && part !== "") parts.push(part);
  return (folder.startsWith("/") ? "/" : "") + parts.join("/");
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

export function isInventoryPath(path: string): boolean {
  if (!INVENTORY_ENDING.test(path) || VARIABLES.test(path) || ROLE.test(path) || OF_TESTS.test(path))
    return false;
  const name = nameOf(path);
  if (path.includes("/files/")) return false;
  return INVENTORIES.test(path) || /hosts|inventory/.test(name) || environmentWord(name) !== undefined;
}

/** Whether a file whose name doesn't show its type is an inventory, or changes where variables come from. */
export function isOfAnsible(path: string, text: string): boolean {
  return isInventory(path, text) || /(?:^|\/)(?:ansible\.cfg$|vars_plugins\/)/.test(path);
}

function isInventory(path: string, text: string): boolean {
  return isInventoryPath(path) && /^\[[\w:-]+\]|^all:/m.test(text);
}

/** What a file is to Ansible. */
export const classify = memoize(({ path, text }: SourceText) => {
  const role = OF_TESTS.test(path) ? undefined : (ROLE.exec(path) ?? LOOSE_ROLE.exec(path))?.[1];
  const isYaml = /\.ya?ml$/.test(path) && !OF_TESTS.test(path);

  const isPlaybook =
    isYaml &&
    role === undefined &&
    /^ {0,2}- /m.test(text) &&
    /^(?: {0,2}- +| {2,4})hosts:/m.test(text) &&
    !/^\w+:/m.test(text);
  const isTemplate =
    /(?:^|\/)templates\/.*\.j2$/.test(path) || (role !== undefined && path.includes("/templates/"));
  const hasTasks = isPlaybook || (isYaml && role !== undefined && /\/(?:tasks|meta)\//.test(path));

  return {
    role,
    isPlaybook,
    isTemplate,
    isAboutGossip: (hasTasks || isTemplate) && (ABOUT_GOSSIP.test(path) || ABOUT_GOSSIP.test(text)),
    hasTasks,
  };
});

/** The words of a playbook or a task file that may be names of roles. */
const mentionsOf = memoize(
  ({ text }: SourceText): readonly string[] =>
    text.match(/(?<=(?:role:|name:|[-[,]) ?["']?)[\w.][\w./-]*/g)?.map(nameOf) ?? [],
);

/** The paths of the playbooks that a file imports. */
export const importsOf = memoize(({ path, text }: SourceText): readonly string[] => {
  const names = OF_TESTS.test(path) ? [] : text.matchAll(/^[ -]+[\w.]*import_playbook: *["']?([\w./-]+)/gm);
  return [...names].map(([, name = ""]) => joinPath(folderOf(path), name));
});

/** The variables that the tasks in this text set while they run. */
export function factsIn(text: string): string[] {
  const bodies = [...text.matchAll(/\b(?:set_fact|add_host):(.*(?:\n {1,40}[^-\s].*)*)/g)];
  return [
    ...(text.match(/(?<=\bregister: ?)\w+/g) ?? []),
    ...(/\b(?:group_by|add_host):/.test(text) ? ["groups"] : []),
    ...bodies.flatMap(([, body = ""]) => body.match(/\b\w+(?=[:=])/g) ?? []),
  ];
}

/** `factsIn` of a playbook or a role's tasks. */
export const factsOf = memoize((source: SourceText): readonly string[] =>
  classify(source).hasTasks ? factsIn(source.text) : [],
);

/** The playbooks, roles and templates that may configure an agent, directly or through a role. */
export function findRelevant(sources: readonly SourceText[]): string[] {
  const own = sources.filter((source) => classify(source).isAboutGossip);
  const found = new Set(own.flatMap((source) => [source.path, classify(source).role ?? source.path]));
  const names = new Set(own.flatMap((source) => classify(source).role ?? []).map(nameOf));
  // Roles use other roles, so search again until no new one turns up.
  let searched = 0;
  while (searched < names.size) {
    searched = names.size;
    for (const source of sources) {
      const { role, hasTasks } = classify(source);
      if (!hasTasks || !mentionsOf(source).some((name) => names.has(name))) continue;
      found.add(role ?? source.path);
      if (role !== undefined) names.add(nameOf(role));
    }
  }
  return [...found];
}

export class Project {
  /** The files that the evaluation has read. Its result is valid until one of them changes. */
  readonly used = new Set<SourceText>();
  /** The places that weren't read, and made a value unknown. */
  readonly doubts = new Set<Doubt>();
  /** The inventories that no play was run with, although one would configure their hosts. */
  skipped: readonly Inventory[] = [];
  /** The variables that tasks have set or loaded. They outlast their play. */
  readonly leftovers = new Set<string>();
  /** Layers that may outrank all others; only in a wary evaluation. */
  unfollowed: readonly Layer[] = [];
  readonly inventories: readonly Inventory[];
  readonly relevant: ReadonlySet<string>;
  private readonly byPath: ReadonlyMap<string, SourceText>;
  private readonly roles = new Map<string, string[]>();
  /** By the folder above `group_vars`, then by `group_vars/NAME`. */
  private readonly variableFiles = new Map<string, Map<string, string[]>>();
  private readonly byRolePart = new Map<string, string[]>();
  /** By the name of a role that isn't evaluated. */
  private readonly skippedFacts = new Map<string, Set<string>>();
  /** By the path of a playbook: those that import it. */
  private readonly importers = new Map<string, string[]>();
  private facts: ReadonlySet<string> | undefined;

  constructor(
    readonly sources: readonly SourceText[],
    relevant: readonly string[],
    /**
     * Whether to assume that the command line, or code outside the files, may set variables. A wary evaluation only
     * decides whether to give the all-clear, so its extra unknowns never hide a finding.
     */
    readonly isWary: boolean,
  ) {
    this.relevant = new Set(relevant);
    this.byPath = new Map(sources.map((source) => [source.path, source]));

    for (const source of sources) {
      const { path } = source;
      const { role } = classify(source);
      if (role !== undefined) {
        const isRole = ROLE.test(path) || path.includes("/tasks/main.");
        if (isRole && this.roles.get(nameOf(role))?.includes(role) !== true)
          addTo(this.roles, nameOf(role), role);
        addTo(this.byRolePart, path.replace(/(\/(?:defaults|vars)\/main)(?:\/.+|\.ya?ml)$/, "$1"), path);
        if (!this.relevant.has(role)) {
          const before = this.skippedFacts.get(nameOf(role)) ?? [];
          this.skippedFacts.set(nameOf(role), new Set([...before, ...factsOf(source)]));
        }
      }

      for (const imported of importsOf(source)) addTo(this.importers, imported, path);

      const [, above, kind, name] = VARIABLES.exec(path) ?? [];
      if (above === undefined || OF_TESTS.test(path)) continue;
      const own = this.variableFiles.get(above.slice(0, -1)) ?? new Map<string, string[]>();
      this.variableFiles.set(above.slice(0, -1), own);
      addTo(own, `${kind}/${name}`, path);
    }

    this.inventories = this.findInventories();
  }

  /** The first of these files that exists. */
  read(...paths: readonly string[]): SourceText | undefined {
    const source = paths.map((path) => this.byPath.get(path)).find((each) => each !== undefined);
    if (source !== undefined) this.used.add(source);
    return source;
  }

  /** The folder of the role of that name that is nearest to `from`. */
  findRole(name: string, from: string): string | undefined {
    const all = this.roles.get(nameOf(name)) ?? this.roles.get(name.replace(/^\w+\.\w+\./, "")) ?? [];
    const byPath = all.find((role) => role === joinPath(from, name));
    return byPath ?? (all.length < 2 ? all[0] : nearest(all, from, folderOf)[0]);
  }

  roleLayers(role: string, part: "defaults" | "vars"): Layer[] {
    return this.layersOf(this.byRolePart.get(`${role}/${part}/main`));
  }

  /** The variables of `group_vars/NAME` or `host_vars/NAME` in a folder. */
  layersIn(folder: string, name: string): Layer[] {
    return this.layersOf(this.variableFiles.get(folder)?.get(name));
  }

  /** All `group_vars/NAME` and `host_vars/NAME` in a folder. */
  variableNamesIn(folder: string): string[] {
    return [...(this.variableFiles.get(folder)?.keys() ?? [])];
  }

  /** The nearest folder at or above a playbook's that has `group_vars` or `host_vars`. */
  variablesFolderOf(folder: string): string {
    return folder === "" || this.variableFiles.has(folder)
      ? folder
      : this.variablesFolderOf(folderOf(folder));
  }

  /** The inventories that are nearest to the folder, or to a playbook that imports this one. */
  inventoriesFor(folder: string, playbook?: string): Inventory[] {
    const importers = new Set(playbook === undefined ? [] : [playbook]);
    for (const path of importers) for (const each of this.importers.get(path) ?? []) importers.add(each);

    const found = [folder, ...[...importers].map(folderOf)].flatMap((from) =>
      nearest(this.inventories, from, ({ path }) => folderOf(INVENTORIES.exec(`${path}/`)?.[1] ?? path)),
    );
    return [...new Set(found)];
  }

  /**
   * Whether we know which hosts get the file's variables, if any: inventories, known groups or hosts, role defaults.
   */
  hasKnownHosts(source: SourceText): boolean {
    const { path } = source;
    const [, above, , name = ""] = VARIABLES.exec(path) ?? [];
    if (above === undefined)
      return (
        this.isDefaultOrPayload(path) ||
        OF_TESTS.test(path) ||
        (isInventoryPath(path) && Array.isArray(readInventoryFile(source)))
      );
    return this.inventories.some(
      ({ folder, groups, hosts }) =>
        (name !== "all" || folder === above.slice(0, -1)) && (groups.has(name) || hosts.has(name)),
    );
  }

  /** Whether the file is in `defaults`, `templates` or `files`. Such a folder with an inventory in it is a whole project. */
  private isDefaultOrPayload(path: string): boolean {
    const folder = /^(?:.*\/)?(?:defaults|templates|files)\//.exec(path)?.[0];
    return folder !== undefined && !this.inventories.some((inventory) => inventory.path.startsWith(folder));
  }

  /** Whether any task sets or registers the variable. */
  isSetByTask(name: string): boolean {
    return (this.facts ??= new Set(this.sources.flatMap(factsOf))).has(name);
  }

  /** The variables that are set by those roles of a playbook that aren't evaluated. */
  factsOfSkippedRoles(playbook: SourceText): string[] {
    return [...new Set(mentionsOf(playbook))].flatMap((name) => [...(this.skippedFacts.get(name) ?? [])]);
  }

  private layersOf(paths: readonly string[] = []): Layer[] {
    const layers = paths.flatMap((path) => this.read(path) ?? []).map((source) => layerOf(rootOf(source)));
    // Rank unreadable files lowest: `vault.yml` rarely overrides `vars.yml`, and shouldn't hide its findings.
    return this.isWary ? layers : layers.sort((a, b) => Number(!a.unread) - Number(!b.unread));
  }

  private findInventories(): Inventory[] {
    const files = this.sources.flatMap((source): InventoryFile[] => {
      if (!isInventoryPath(source.path) || classify(source).isPlaybook) return [];
      this.used.add(source);
      // The hosts of an inventory that can't be read are as unknown as those of a plugin.
      const entries =
        readInventoryFile(source) ?? (isInventory(source.path, source.text) ? "dynamic" : undefined);
      const isNamed = INVENTORIES.test(source.path) || /hosts|inventory/.test(nameOf(source.path));
      return entries === undefined || (entries === "dynamic" && !isNamed)
        ? []
        : [{ path: source.path, entries }];
    });

    const byRoot = new Map<string, InventoryFile[]>();
    for (const file of files) {
      const root = INVENTORIES.exec(file.path)?.[1] ?? files.find((other) => areSteps(other, file))?.path;
      addTo(byRoot, root ?? file.path, file);
    }

    const found = [...byRoot].flatMap(([root, own]) => this.inventoriesIn(root, own));
    const withoutHosts = [...this.variableFiles.keys()].filter(
      (folder) => INVENTORIES.test(`${folder}/`) && !files.some(({ path }) => path.startsWith(`${folder}/`)),
    );
    return [
      ...found,
      ...withoutHosts.map((path) => buildInventory({ path, folder: path, isDynamic: true }, [])),
    ];
  }

  /** The files below a folder are one inventory, unless they are alternatives to each other. */
  private inventoriesIn(path: string, files: readonly InventoryFile[]): Inventory[] {
    const isFile = files[0]?.path === path;
    const hasOwnVariables = files.some(
      (file) => folderOf(file.path) !== path && this.variableFiles.has(folderOf(file.path)),
    );
    const isCollection = /^(?:inventories|environments|envs)$/.test(nameOf(path));
    if (isFile || !(isCollection || hasOwnVariables || areAlternatives(files))) {
      const isDynamic = files.some(({ entries }) => entries === "dynamic");
      const all = files.flatMap(({ entries }) => (entries === "dynamic" ? [] : entries));
      return [buildInventory({ path, folder: isFile ? folderOf(path) : path, isDynamic }, all)];
    }
    const below = new Map<string, InventoryFile[]>();
    for (const file of files) {
      const [child = ""] = file.path.slice(path.length + 1).split("/");
      addTo(below, `${path}/${child}`, file);
    }
    return [...below].flatMap(([each, own]) => this.inventoriesIn(each, own));
  }
}

interface InventoryFile {
  readonly path: string;
  readonly entries: InventoryEntry[] | "dynamic";
}

/**
 * Whether two inventories are steps of one installation: no name says otherwise, they share all variables, and
 * they don't fill the same groups, as two whole environments would.
 */
function areSteps(one: InventoryFile, other: InventoryFile): boolean {
  if (!mayBeStep(one) || !mayBeStep(other) || folderOf(one.path) !== folderOf(other.path)) return false;
  return one === other || filledGroups(one).join() !== filledGroups(other).join();
}

function mayBeStep({ path, entries }: InventoryFile): boolean {
  if (entries === "dynamic" || environmentWord(path) !== undefined) return false;
  const hasGroupVariables = entries.some(({ host, layer }) => layer && !host);
  return !hasGroupVariables;
}

/** The groups into which the file puts hosts, sorted. */
function filledGroups({ entries }: InventoryFile): string[] {
  if (entries === "dynamic") return [];
  return [...new Set(entries.filter(({ host }) => host !== undefined).map(({ group }) => group))].sort();
}

/** Whether the files fill the same groups: more than a tenth of their groups are repeats. */
function areAlternatives(files: readonly InventoryFile[]): boolean {
  const groups = files.flatMap(filledGroups);
  return new Set(groups).size < groups.length * 0.9;
}

/** The items whose folders share the longest prefix with `from`. In a tie, `from` and its ancestors win. */
function nearest<T>(items: readonly T[], from: string, folderOfItem: (item: T) => string): T[] {
  const own = from.split("/");
  const scores = items.map((item) => {
    const parts = folderOfItem(item).split("/").filter(Boolean);
    const differing = parts.findIndex((part, index) => part !== own[index]);
    return differing === -1 ? parts.length + 0.5 : differing;
  });
  const best = Math.max(...scores);
  return items.filter((_, index) => scores[index] === best);
}
