/** What an inventory gives each host: its variables in Ansible's order, `groups`, `hostvars` and facts. */
import { HOST_ADDRESS_PREFIX, ipOfHost, isShortName } from "../model/host.ts";
import { environmentWord } from "../model/site.ts";
import type { Budget } from "./expressions.ts";
import type { InventoryHost, Inventory } from "./inventory.ts";
import { nameOf, type Project } from "./project.ts";
import {
  isInRole,
  Lookup,
  mainPiece,
  TracedString,
  textOf,
  Unevaluated,
  UNKNOWN,
  type TracedRun,
  type Value,
} from "./values.ts";
import { asUnknown, Scope, type Layer } from "./variables.ts";

/** Variables that Ansible itself provides, and that no file shows. */
const PROVIDED =
  /^(?:ansible_|(?:inventory|playbook|role)_(?:dir|file|path|name)$|(?:play_hosts|omit|vars)$)/;
const STAND_INS_MAX = 50;

export class HostVariables {
  private readonly scopes = new Map<InventoryHost, Scope>();

  constructor(
    private readonly project: Project,
    readonly inventory: Inventory,
    /** The folder with the `group_vars` and `host_vars` of the playbook. */
    private readonly playFolder: string,
    readonly budget: Budget,
  ) {}

  /** Stand-ins for hosts that no file lists: one per group or host that has variables, or else one for `all`. */
  standIns(): InventoryHost[] {
    const names = this.variableNames().map(nameOf);
    const own = names.length === 0 || names.length > STAND_INS_MAX ? ["all"] : names;
    return [...new Set(own)].map((name) => ({
      name,
      at: undefined,
      groups: name === "all" ? [] : [name],
      layers: [],
    }));
  }

  /** The host's variables, without those of plays and roles. */
  scopeOf(host: InventoryHost): Scope {
    const scope =
      this.scopes.get(host) ??
      new Scope(this.layersOf(host), (name) => this.provide(name, host), this.budget, this.project.doubts);
    this.scopes.set(host, scope);
    return scope;
  }

  /** The value of a variable that no layer defines: one of Ansible's built-ins, or an unknown value. */
  provide(name: string, host: InventoryHost): Value {
    const isListed = host.at !== undefined;

    if (name === "hostvars") return new Lookup((key) => this.variablesOf(key));
    if (name === "groups")
      return new Lookup(
        (key) => this.hostsOf(key),
        (key) => this.hasGroup(key),
      );
    if (name === "group_names")
      return isListed
        ? host.groups.toSorted().map((each) => textOf(each))
        : new Lookup(
            () => UNKNOWN,
            (key) => host.groups.includes(key) || undefined,
          );

    if (name === "inventory_hostname" || name === "inventory_hostname_short") {
      const text = name.endsWith("short") ? host.name.replace(/\..*/, "") : host.name;
      return isListed ? textOf(text, host.at) : UNKNOWN;
    }
    if (name === "ansible_host" && isListed) return textOf(host.name, host.at);

    // Templates print it only in a comment.
    if (name === "ansible_managed") return textOf("");
    if (PROVIDED.test(name)) return new Unevaluated(name, undefined, this.addressOf(host));

    const absence = this.project.isWary ? "optional" : "undefined";
    return new Unevaluated(name.replace(/\W/g, "_"), this.project.isSetByTask(name) ? undefined : absence);
  }

  /** A name that stands for the host's address, which Ansible learns only when it runs. */
  addressOf({ name, at }: InventoryHost): TracedString | undefined {
    const index = this.project.inventories.indexOf(this.inventory);
    // A full name means one machine in all inventories.
    const suffix =
      this.project.inventories.length > 1 && (isShortName(name) || ipOfHost(name) !== undefined)
        ? `.inventory-${index + 1}`
        : "";
    return at && textOf(`${HOST_ADDRESS_PREFIX}${name.replaceAll(":", "-")}${suffix}`, at);
  }

  private variableNames(): string[] {
    const folders = [this.inventory.folder, this.playFolder];
    return folders
      .flatMap((each) => this.project.variableNamesIn(each))
      .filter((name) => name !== "group_vars/all");
  }

  private layersOf(host: InventoryHost): Layer[] {
    const folders = [...new Set([this.inventory.folder, this.playFolder])];
    const inFolders = (...names: string[]): Layer[] =>
      folders.flatMap((folder) => names.flatMap((name) => this.project.layersIn(folder, name)));

    // A host that no file lists may be in any other group too, so what those groups set is unknown.
    const ofOthers =
      host.at === undefined
        ? [
            ...inFolders(...this.variableNames()),
            ...[...this.inventory.groupLayers].flatMap(([group, layers]) => (group === "all" ? [] : layers)),
            ...[...this.inventory.hosts.values()].flatMap(({ layers }) => layers),
          ]
        : [];
    const otherGroups = this.variableNames().filter(
      (name) => name.startsWith("group_vars/") && !host.groups.includes(nameOf(name)),
    );

    return [
      ...["all", ...host.groups].flatMap((group) => this.inventory.groupLayers.get(group) ?? []),
      ...inFolders("group_vars/all"),
      ...ofOthers.map(asUnknown),
      ...inFolders(...host.groups.map((group) => `group_vars/${group}`)),
      ...host.layers,
      ...inFolders(`host_vars/${host.name}`),
      ...(this.mayRegroup() ? inFolders(...otherGroups).map(asUnknown) : []),
      ...this.project.unfollowed,
    ];
  }

  /** Whether a plugin or a task may put a listed host into further groups. */
  private mayRegroup(): boolean {
    return this.project.isWary && (this.inventory.isDynamic || this.project.isSetByTask("groups"));
  }

  private hasGroup(name: string): boolean | undefined {
    return this.inventory.isDynamic ? undefined : this.inventory.groups.has(name);
  }

  /**
   * The value of `groups[group]`. If the group may belong to another environment, its hosts are located at the variable
   * that names the group, because that is what the user would edit.
   */
  private hostsOf(group: TracedString | Unevaluated): Value {
    if (group instanceof Unevaluated || this.inventory.isDynamic) return UNKNOWN;
    const origin = mainPiece(group.pieces)?.origin;
    const mayCross = this.project.inventories.length === 1 || environmentWord(group.string) !== undefined;
    const isChoice = mayCross && origin !== undefined && !isInRole(origin.path);
    const hosts = this.inventory.groups.get(group.string);
    if (hosts === undefined || !this.budget.spend(hosts.length / 10)) return UNKNOWN;
    return hosts.map(({ name, at }) =>
      isChoice ? new TracedString([{ text: name, origin, kind: "choice" }]) : textOf(name, at),
    );
  }

  private variablesOf(name: TracedString | Unevaluated): Value {
    const host = name instanceof TracedString ? this.inventory.hosts.get(name.string) : undefined;
    if (host === undefined || name instanceof Unevaluated) return UNKNOWN;
    const choice = name.pieces.find(({ kind }) => kind === "choice");
    return new Lookup((key) => {
      // `hostvars[host]["ansible_" + interface]` is a fact, whichever the interface.
      const value =
        key instanceof TracedString
          ? this.scopeOf(host).get(key.string)
          : this.provide("ansible_facts", host);
      return choice === undefined ? value : asChosen(value, choice);
    });
  }
}

function asChosen(value: Value, choice: TracedRun): Value {
  const chosen = ({ string }: TracedString): TracedString => new TracedString([{ ...choice, text: string }]);
  if (value instanceof TracedString && value.isKnown) return chosen(value);
  return value instanceof Unevaluated && value.address !== undefined
    ? new Unevaluated(value.name, undefined, chosen(value.address))
    : value;
}
