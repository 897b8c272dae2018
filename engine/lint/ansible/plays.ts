/** Works out which plays run on which hosts, in which environment, and what each host then has. */
import { memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { folderOf } from "../fileNames.ts";
import { environmentWord } from "../model/site.ts";
import type { SourceText } from "../model/source.ts";
import { Budget } from "./expressions.ts";
import { HostVariables } from "./hostVariables.ts";
import { buildInventory, matchHosts, type InventoryHost, type Inventory } from "./inventory.ts";
import { classify, factsIn, joinPath, nameOf, type Project } from "./project.ts";
import { TaskWalker, type WrittenFile } from "./tasks.ts";
import { knownString, TracedString, textOf, toText, Unevaluated, UNKNOWN } from "./values.ts";
import {
  childOf,
  childrenOf,
  layerOf,
  layerOfValues,
  opaque,
  rootOf,
  Scope,
  type Layer,
  type Written,
} from "./variables.ts";

/** A host in one environment, with the files that the plays write to it. */
export interface ProvisionedHost {
  readonly id: string;
  readonly inventory: Inventory;
  readonly host: InventoryHost;
  /** A path whose folders name its environment. */
  readonly sitePath: string;
  /**
   * The names and addresses at which it is reached; none if it isn't certain that the files are this host's.
   */
  addresses: readonly TracedString[];
  readonly files: WrittenFile[];
}

/** A value for a variable that the command line would give, as in `hosts: "mesh_{{ stage }}"`. */
interface Choice {
  readonly extra: Layer;
  readonly environment: string | undefined;
}

const NO_LAYER = layerOfValues([]);
const NO_CHOICE: Choice = { extra: NO_LAYER, environment: undefined };

/** Undefined if the step budget ran out. `leftovers` names the variables that another play may have set. */
export function findMachines(
  project: Project,
  leftovers: ReadonlySet<string>,
): ProvisionedHost[] | undefined {
  const runner = new PlayRunner(project, layerOfValues([...leftovers].map((name) => [name, UNKNOWN])));
  const playbooks = project.sources.filter((source) => classify(source).isPlaybook);
  for (const { path } of playbooks) {
    const source = project.relevant.has(path) ? project.read(path) : undefined;
    for (const play of source === undefined ? [] : childrenOf(rootOf(source))) runner.runPlay(play);
  }
  if (playbooks.length === 0) runner.renderTemplates();
  return runner.finish();
}

class PlayRunner {
  private readonly budget = new Budget();
  private readonly machines = new Map<string, ProvisionedHost>();
  private readonly variables = new Map<string, HostVariables>();
  /** The inventories that each play was run with. Without a playbook, there is no play. */
  private readonly runs = new Map<Written | undefined, Set<Inventory>>();

  /** Facts set by the playbook's earlier plays and skipped roles, as unknown values. Facts outlast their play. */
  private readonly earlierFacts = memoize(({ node, source }: Written): Layer => {
    const names = [
      ...factsIn(source.text.slice(0, node.span.start)),
      ...this.project.factsOfSkippedRoles(source),
    ];
    return layerOfValues(names.map((name) => [name, UNKNOWN]));
  });

  constructor(
    private readonly project: Project,
    private readonly leftovers: Layer,
  ) {}

  runPlay(play: Written): void {
    const pattern = childOf(play, "hosts");
    if (pattern === undefined) return;

    const folder = folderOf(play.source.path);
    const own = childrenOf(childOf(play, "vars")).map(layerOf);
    const all = this.variablesFor(folder, play.source.path);

    for (const variables of all) {
      const { inventory } = variables;
      const done = new Set<string>();
      for (const given of choicesFor(pattern, [...inventory.groups.keys()], "") ?? [NO_CHOICE]) {
        const scope = new Scope(
          [...own, given.extra],
          (name) => new Unevaluated(name, "undefined"),
          this.budget,
        );
        const terms = [scope.valueOf(pattern)].flat().map(knownString);
        for (const host of hostsOf(terms.includes(undefined) ? undefined : terms.join(), variables)) {
          if (done.has(host.name)) continue;
          done.add(host.name);
          this.runOnHost(play, host, variables, given, all.length > 1);
        }
      }
    }
  }

  /** Without a playbook, each template is taken to be for all hosts. */
  renderTemplates(): void {
    const { project } = this;
    for (const { path } of project.sources.filter((source) => classify(source).isTemplate)) {
      const template = project.relevant.has(path) ? project.read(path) : undefined;
      if (template === undefined) continue;

      const folder = path.replace(/(?:^|\/)(?:\w*roles|templates)\/.*/, "");
      const all = this.variablesFor(folder);
      const hosts = all.flatMap((variables) => {
        const { isDynamic, hosts: listed } = variables.inventory;
        return (isDynamic ? variables.standIns() : [...listed.values()]).map((host) => ({ host, variables }));
      });

      for (const { host, variables } of hosts.length > 1 ? hosts : []) {
        const hostScope = variables.scopeOf(host);
        const walker = new TaskWalker({
          project,
          folder,
          hostScope,
          layers: hostScope.layers,
          extra: NO_LAYER,
          earlierFacts: NO_LAYER,
        });
        walker.renderAlone(template, classify(template).role);
        this.noteRun(undefined, variables);

        const environment = environmentOf(host, variables.inventory, folder);
        this.machineOf({ ...host, at: undefined }, variables, environment, all.length > 1).files.push(
          ...walker.files,
        );
      }
    }
  }

  finish(): ProvisionedHost[] | undefined {
    if (!this.budget.spend(0)) return undefined;
    const machines = [...this.machines.values()].filter(({ files }) => files.length > 0);
    const counts = new Map<InventoryHost, number>();
    for (const { host } of machines) counts.set(host, (counts.get(host) ?? 0) + 1);
    // If a host could be set up for several environments, none of them gets its addresses.
    for (const machine of machines) if (counts.get(machine.host) !== 1) machine.addresses = [];
    this.project.skipped = this.skippedInventories(machines);
    return machines;
  }

  /** Those without a machine, in which a play that configures other inventories has hosts too. */
  private skippedInventories(machines: readonly ProvisionedHost[]): Inventory[] {
    const used = new Set(machines.map(({ inventory }) => inventory));
    const plays = [...this.runs].filter(([, tried]) => !tried.isDisjointFrom(used));
    return this.project.inventories
      .filter((inventory) => !used.has(inventory))
      .filter((inventory) =>
        plays.some(([play, tried]) => !tried.has(inventory) && mayRunOn(play, inventory)),
      );
  }

  private noteRun(play: Written | undefined, { inventory }: HostVariables): void {
    this.runs.set(play, (this.runs.get(play) ?? new Set()).add(inventory));
  }

  private variablesFor(folder: string, playbook?: string): HostVariables[] {
    const playFolder = this.project.variablesFolderOf(folder);
    const found = this.project.inventoriesFor(folder, playbook);
    const none = { path: joinPath(playFolder, "hosts"), folder: playFolder, isDynamic: true };
    return (found.length > 0 ? found : [buildInventory(none, [])]).map((inventory) => {
      const key = `${inventory.path}\n${playFolder}`;
      const variables =
        this.variables.get(key) ?? new HostVariables(this.project, inventory, playFolder, this.budget);
      this.variables.set(key, variables);
      return variables;
    });
  }

  private runOnHost(
    play: Written,
    host: InventoryHost,
    variables: HostVariables,
    given: Choice,
    hasOtherInventories: boolean,
  ): void {
    const { project } = this;
    if (!this.budget.spend(10)) return;

    const folder = folderOf(play.source.path);
    const hostScope = variables.scopeOf(host);
    const prompted = childrenOf(childOf(play, "vars_prompt")).map((each) => childOf(each, "name")?.node);
    const before = [
      ...hostScope.layers,
      ...childrenOf(childOf(play, "vars")).map(layerOf),
      layerOfValues(
        prompted.flatMap((name) => (name?.kind === "string" ? [[name.value, UNKNOWN] as const] : [])),
      ),
    ];

    const files = childrenOf(childOf(play, "vars_files"));
    const ofHost = environmentOf(host, variables.inventory, folder, given.environment);
    for (const choice of this.choicesOfFiles(play, hostScope.withLayers([...before, given.extra]))) {
      const ofPlay = choice.environment ?? environmentWord(play.source.path);
      const environmentsDiffer = ofHost !== undefined && ofPlay !== undefined && ofHost !== ofPlay;
      if (environmentsDiffer && (hasOtherInventories || choice !== NO_CHOICE)) continue;

      const extra = { variables: new Map([...given.extra.variables, ...choice.extra.variables]) };
      const layers = [...before];
      let ofFiles: string | undefined;
      for (const file of files) {
        const name = toText(hostScope.withLayers([...layers, extra]).valueOf(file)).string;
        const source = this.findVariablesFile(name, folder);
        const at = file.source.at(file.node.span);
        layers.push(source ? layerOf(rootOf(source)) : opaque(at, t`this file of variables wasn't found`));
        ofFiles ??= source && environmentWord(source.path);
      }

      const walker = new TaskWalker({
        project,
        folder,
        hostScope,
        layers: [...layers, this.leftovers],
        extra,
        earlierFacts: this.earlierFacts(play),
      });
      walker.walkPlay(play);
      this.noteRun(play, variables);
      if (walker.files.length > 0)
        this.machineOf(host, variables, ofHost ?? ofPlay ?? ofFiles, hasOtherInventories).files.push(
          ...walker.files,
        );
    }
  }

  private findVariablesFile(name: string, folder: string): SourceText | undefined {
    const relative = name.replace("{{ playbook_dir }}/", "");
    return this.project.read(joinPath(folder, `vars/${relative}`), joinPath(folder, relative));
  }

  /** One choice for each environment's file that `vars_files` or `include_vars` may mean. */
  private choicesOfFiles(play: Written, scope: Scope): Choice[] {
    const tasks = ["pre_tasks", "tasks"].flatMap((key) => childrenOf(childOf(play, key)));
    const included = tasks.flatMap(
      (task) => childOf(task, "include_vars", "ansible.builtin.include_vars") ?? [],
    );
    const folder = folderOf(play.source.path);
    for (const file of [...childrenOf(childOf(play, "vars_files")), ...included]) {
      const written = childOf(file, "file") ?? file;
      const [, , name] = (written.node.kind === "string" ? PARAMETER.exec(written.node.value) : null) ?? [];
      if (name === undefined || !(scope.get(name) instanceof Unevaluated)) continue;
      const paths = this.project.sources.map(({ path }) => path);
      const choices =
        choicesFor(written, paths, folder) ?? choicesFor(written, paths, joinPath(folder, "vars"));
      if (choices !== undefined) return choices;
    }
    return [NO_CHOICE];
  }

  private machineOf(
    host: InventoryHost,
    variables: HostVariables,
    environment: string | undefined,
    hasOtherInventories: boolean,
  ): ProvisionedHost {
    const { inventory } = variables;
    const id = [inventory.path, environment, host.name, host.pattern].join(":");
    const known = this.machines.get(id);
    if (known !== undefined) return known;

    const scope = host.at && variables.scopeOf(host);
    const names = ["inventory_hostname", "ansible_host", "ansible_ssh_host"].map((name) => scope?.get(name));
    const addresses = [...names, variables.addressOf(host)].filter((each) => each instanceof TracedString);

    const machine = {
      id,
      inventory,
      host,
      sitePath: sitePathOf(
        inventory,
        environment ?? (hasOtherInventories ? inventoryName(inventory, this.project.inventories) : undefined),
      ),
      addresses,
      files: [],
    };
    this.machines.set(id, machine);
    return machine;
  }
}

function mayRunOn(play: Written | undefined, inventory: Inventory): boolean {
  const pattern = play && childOf(play, "hosts")?.node;
  if (pattern?.kind !== "string" || /^~|\{\{/.test(pattern.value) || inventory.isDynamic) return true;
  return matchHosts(pattern.value, inventory).length > 0;
}

/** A string with one variable, such as `vars/{{ stage }}.yml`: the text before it, its name, and the text after it. */
const PARAMETER = /^(?:\{\{ *playbook_dir *\}\}\/)?([^{]*)\{\{\s*(\w+)[^{}]*\}\}([^{]*)$/;

/**
 * For a string with one variable, finds the values that make it equal one of `names`. Keeps only values that name an
 * environment.
 */
function choicesFor({ node }: Written, names: readonly string[], folder: string): Choice[] | undefined {
  const [, start, variable = "", suffix = ""] =
    (node.kind === "string" ? PARAMETER.exec(node.value) : null) ?? [];
  if (start === undefined || start + suffix === "") return undefined;
  const prefix = joinPath(folder, `${start}*`).slice(0, -1);
  const choices = names
    .filter((name) => name.startsWith(prefix) && name.endsWith(suffix))
    .map((name) => name.slice(prefix.length, name.length - suffix.length))
    .filter((value) => !value.includes("/") && environmentWord(value) !== undefined)
    .sort((a, b) => a.length - b.length)
    .map((value) => ({
      extra: layerOfValues([[variable, textOf(value)]]),
      environment: environmentWord(value),
    }));
  return choices.length > 0 ? choices : undefined;
}

/**
 * The listed hosts that match the pattern. If a dynamic inventory has none: the stand-ins of the groups that the
 * pattern names, or else all stand-ins.
 */
function hostsOf(pattern: string | undefined, variables: HostVariables): InventoryHost[] {
  // `~` begins a regular expression, which isn't evaluated.
  if (pattern === undefined || pattern.startsWith("~"))
    return [{ name: "all", at: undefined, groups: [], layers: [] }];
  const listed = matchHosts(pattern, variables.inventory);
  if (listed.length > 0 || !variables.inventory.isDynamic || pattern === "localhost") return listed;
  const all = variables.standIns();
  const named = all.filter(({ name }) => pattern.split(/[\s,:]+/).includes(name));
  return named.length > 0 ? named : all.map((host) => ({ ...host, pattern }));
}

/**
 * The host's environment, from the first of these that names one: the inventory's path, the group that the play chose,
 * the host's groups (if they agree), the file that lists the host.
 */
function environmentOf(
  { groups, at }: InventoryHost,
  { path }: Inventory,
  playFolder: string,
  chosen?: string,
): string | undefined {
  const [ofGroups, ...others] = new Set(groups.flatMap((group) => environmentWord(group) ?? []));
  const below = at?.path.slice(path.length).split("/") ?? [];
  const ofFile = below.map(environmentWord).find((word) => word !== undefined);
  // A folder that holds the playbook too is named for the whole project.
  const isOfProject = `${playFolder}/`.startsWith(`${folderOf(path)}/`);
  const ofInventory = environmentWord(path) ?? (isOfProject ? undefined : environmentWord(folderOf(path)));
  return ofInventory ?? chosen ?? (others.length === 0 ? ofGroups : undefined) ?? ofFile;
}

/**
 * If a playbook has several inventories, each is an environment, whatever its name: `moor` of `moor.ini`, or of
 * `moor/hosts` beside `fen/hosts`.
 */
function inventoryName({ path }: Inventory, all: readonly Inventory[]): string {
  const hasNamesake = all.some((other) => other.path !== path && nameOf(other.path) === nameOf(path));
  return (hasNamesake && nameOf(folderOf(path))) || nameOf(path).replace(/\.\w+$/, "");
}

/** Builds `ProvisionedHost.sitePath`. */
function sitePathOf({ folder }: Inventory, name: string | undefined): string {
  const isNamedByFolder = /(?:^|\/)(?:inventories|environments|envs)\/[^/]+/.test(folder);
  return `${isNamedByFolder || name === undefined ? folder : joinPath(folder, `inventories/${name}`)}/`;
}
