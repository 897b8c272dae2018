/** Follows a play's roles and tasks for one host, and collects the files that they would write to it. */
import { folderOf } from "../fileNames.ts";
import type { Location, SourceText } from "../model/source.ts";
import { memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { readFacts } from "../sources/readFacts.ts";
import { parseTemplate } from "./jinja.ts";
import { ABOUT_GOSSIP, joinPath, nameOf, type Project } from "./project.ts";
import { configOfPublishedRole } from "./publishedRoles.ts";
import { renderFile } from "./render.ts";
import {
  elementsOf,
  knownString,
  TracedString,
  textOf,
  toText,
  truthOf,
  UNKNOWN,
  type Dict,
  type Value,
} from "./values.ts";
import {
  asUnknown,
  childOf,
  childrenOf,
  layerOf,
  layerOfValues,
  opaque,
  rootOf,
  type Scope,
  type Layer,
  type Written,
} from "./variables.ts";

export interface WrittenFile {
  /** Its path on the host. */
  readonly destination: string;
  readonly content: TracedString;
  /** The template, or the part of a task that gives the content. */
  readonly from: Location;
  /** The variables that it was made with. */
  readonly layers: readonly Layer[];
  /** The unknown conditions under which it is written; empty if it certainly is. */
  readonly condition: string;
  /** Whether its template has a syntax error. */
  readonly isBroken?: boolean;
}

/** What a task inherits from the roles, includes and blocks around it. */
interface Surroundings {
  readonly roles: readonly string[];
  readonly variables: readonly Layer[];
  readonly parameters: readonly Layer[];
  readonly condition: string;
  readonly folder: string;
  readonly depth: number;
}

export interface PlayOnHost {
  readonly project: Project;
  readonly folder: string;
  /** The host's own variables, then those of the play and its `vars_files`. */
  readonly layers: readonly Layer[];
  readonly earlierFacts: Layer;
  readonly extra: Layer;
  readonly hostScope: Scope;
}

const DEPTH_MAX = 20;
const MODULE =
  /^(?:ansible\.(?:builtin|legacy)\.)?(template|copy|set_fact|include_vars|include|(?:include|import)_(?:tasks|role)|block)$/;

const templateOf = memoize(({ text }: SourceText) => parseTemplate(text));
const strippedTemplateOf = memoize(({ text }: SourceText) => parseTemplate(text, true));
const hasSyntaxError = memoize((source: SourceText) => readFacts(source).facts.problems.length > 0);

export class TaskWalker {
  readonly files: WrittenFile[] = [];
  private readonly defaults: Layer[] = [];
  private readonly roleVariables: Layer[] = [];
  private readonly included: Layer[] = [];
  private readonly facts = new Map<string, { value: Value }>();
  /** One layer for each role or file of tasks that ran before, and isn't in the workspace. */
  private readonly unseen: Layer[] = [];
  private readonly top: Surroundings;

  constructor(private readonly play: PlayOnHost) {
    this.top = { roles: [], variables: [], parameters: [], condition: "", folder: play.folder, depth: 0 };
  }

  walkPlay(play: Written): void {
    const roles = childrenOf(childOf(play, "roles"));
    // The variables of these roles are visible in the whole play.
    for (const entry of roles) {
      const role = this.play.project.findRole(this.roleName(entry, this.top), this.play.folder);
      if (role !== undefined) this.exposeRole(role);
    }
    this.walkTasks(childOf(play, "pre_tasks"), this.top);
    for (const entry of roles) this.walkRoleEntry(entry, this.top);
    this.walkTasks(childOf(play, "tasks"), this.top);
    this.walkTasks(childOf(play, "post_tasks"), this.top);
    for (const { variables } of [...this.included, { variables: this.facts }])
      for (const name of variables.keys()) this.play.project.leftovers.add(name);
  }

  /** Renders a template that no play is known to use. */
  renderAlone(template: SourceText, role: string | undefined): void {
    const around = { ...this.top, roles: role === undefined ? [] : [role] };
    this.writeTemplate(template, template.path, this.scopeIn(around), around, false);
  }

  private exposeRole(role: string): void {
    this.defaults.push(...this.play.project.roleLayers(role, "defaults"));
    this.roleVariables.push(...this.play.project.roleLayers(role, "vars"));
  }

  private scopeIn({ roles, variables, parameters }: Surroundings): Scope {
    const { project, layers, earlierFacts, extra, hostScope } = this.play;
    return hostScope.withLayers([
      ...this.defaults,
      ...roles.flatMap((role) => project.roleLayers(role, "defaults")),
      ...layers,
      ...this.roleVariables,
      ...roles.flatMap((role) => project.roleLayers(role, "vars")),
      ...variables,
      ...this.included,
      earlierFacts,
      { variables: this.facts },
      ...this.unseen,
      ...parameters,
      ...project.unfollowed,
      extra,
    ]);
  }

  /** The surroundings inside a task, with its `vars`; undefined if its `when` is false. */
  private enter(task: Written, outer: Surroundings, areParameters: boolean): Surroundings | undefined {
    const own = childrenOf(childOf(task, "vars")).map(layerOf);
    const key = areParameters ? "parameters" : "variables";
    const inner = { ...outer, [key]: [...outer[key], ...own], depth: outer.depth + 1 };
    const when = childOf(task, "when");
    const holds = when === undefined || this.scopeIn(inner).holds(when);
    if (holds === false || inner.depth > DEPTH_MAX) return undefined;
    return holds === true
      ? inner
      : { ...inner, condition: `${outer.condition}\n${when?.source.slice(when.node.span)}` };
  }

  private roleName(entry: Written, around: Surroundings): string {
    return (
      knownString(this.scopeIn(around).valueOf(childOf(entry, "role") ?? childOf(entry, "name") ?? entry)) ??
      ""
    );
  }

  private walkRoleEntry(entry: Written, outer: Surroundings): void {
    const own = entry.node.kind === "object" ? [layerOf(entry)] : [];
    const around = this.enter(entry, { ...outer, parameters: [...outer.parameters, ...own] }, false);
    if (around !== undefined) this.walkRole(this.roleName(entry, outer), "main", entry, around);
  }

  private walkRole(name: string, file: string, { node, source }: Written, outer: Surroundings): void {
    const { project } = this.play;
    const role = project.findRole(name, outer.folder);
    if (role === undefined) {
      const scope = this.scopeIn(outer);
      const config = configOfPublishedRole(name, scope);
      const { condition } = outer;
      if (config === undefined) this.passOver({ node, source });
      else this.files.push({ ...config, from: source.at(node.span), layers: scope.layers, condition });
      return;
    }
    if (!project.relevant.has(role) || !this.play.hostScope.budget.spend(10)) return;

    const around = { ...outer, roles: [...outer.roles, role], folder: `${role}/tasks` };
    const readYaml = (path: string): Written | undefined => {
      const found = project.read(path, `${path}.yml`, `${path}.yaml`);
      return found && rootOf(found);
    };
    const meta = readYaml(`${role}/meta/main`);
    const tasks = readYaml(`${role}/tasks/${file}`);

    if (!outer.roles.includes(role))
      for (const entry of childrenOf(meta && childOf(meta, "dependencies"))) {
        const needed = project.findRole(this.roleName(entry, around), role);
        if (needed !== undefined) this.exposeRole(needed);
        this.walkRoleEntry(entry, around);
      }

    this.walkTasks(tasks, around);
  }

  private passOver({ node, source }: Written): void {
    const what = t`what this loads wasn't read, and may set a join`;
    if (this.play.project.isWary) this.unseen.push(opaque(source.at(node.span), what));
  }

  private walkTasks(tasks: Written | undefined, outer: Surroundings): void {
    for (const task of childrenOf(tasks)) {
      if (task.node.kind !== "object") this.passOver(task);
      const keys =
        task.node.kind === "object" ? task.node.entries.map((entry) => entry.keys[0]?.text ?? "") : [];

      const registered = childOf(task, "register")?.node;
      if (registered?.kind === "string") this.facts.set(registered.value, { value: UNKNOWN });

      const [key = "", module = ""] =
        keys.map((each) => MODULE.exec(each)).find((match) => match !== null) ?? [];
      const body = childOf(task, key);
      const isElsewhere = keys.includes("delegate_to") && /^(?:template|copy)$/.test(module);
      if (body === undefined || isElsewhere) continue;

      for (const each of this.iterations(task, keys, outer)) {
        if (!this.play.hostScope.budget.spend(10)) return;
        const around = this.enter(task, each, /^include(?:_tasks|_role)?$/.test(module));
        if (around === undefined) continue;
        this.runModule(module, body, around);
        this.walkTasks(childOf(task, "rescue"), { ...around, condition: `${around.condition}\nrescue` });
        this.walkTasks(childOf(task, "always"), around);
      }
    }
  }

  /** The surroundings for each item of the task's loop. An unknown loop has one unknown item. */
  private iterations(task: Written, keys: readonly string[], outer: Surroundings): Surroundings[] {
    const key = keys.find((each) => each === "loop" || each.startsWith("with_"));
    const loop = key === undefined ? undefined : childOf(task, key);
    if (loop === undefined) return [outer];

    const own = childrenOf(childOf(task, "vars")).map(layerOf);
    const scope = this.scopeIn({ ...outer, variables: [...outer.variables, ...own] });
    const list = /^(?:loop|with_items|with_list)$/.test(key ?? "")
      ? elementsOf(scope.valueOf(loop))
      : undefined;

    const control = childOf(task, "loop_control");
    const name = control && childOf(control, "loop_var")?.node;
    return ((key === "with_items" ? list?.flat() : list) ?? [UNKNOWN]).map((item) => ({
      ...outer,
      parameters: [
        ...outer.parameters,
        layerOfValues([[name?.kind === "string" ? name.value : "item", item]]),
      ],
      condition: item === UNKNOWN ? `${outer.condition}\nloop` : outer.condition,
    }));
  }

  private runModule(module: string, body: Written, around: Surroundings): void {
    if (module === "block") return this.walkTasks(body, around);

    const scope = this.scopeIn(around);
    const args = argumentsOf(scope.valueOf(body));
    const isCertain = around.condition === "";

    if (module === "set_fact") {
      for (const [name, value] of args) this.facts.set(name, { value: isCertain ? value : UNKNOWN });
    } else if (module === "include_vars") {
      const file = this.findFile(args.get("file"), "vars", around);
      const name = knownString(args.get("name"));
      if (name !== undefined) this.included.push(layerOfValues([[name, UNKNOWN]]));
      else if (file === undefined)
        this.included.push(opaque(body.source.at(body.node.span), t`this file of variables wasn't found`));
      else this.included.push(isCertain ? layerOf(rootOf(file)) : asUnknown(layerOf(rootOf(file))));
    } else if (module.endsWith("_role")) {
      const file = knownString(args.get("tasks_from")) ?? "main";
      this.walkRole(knownString(args.get("name")) ?? "", file, body, around);
    } else if (module === "template" || module === "copy") this.write(module, args, body, scope, around);
    else {
      const file = this.findFile(args.get("file"), "tasks", around);
      if (file === undefined) this.passOver(body);
      else this.walkTasks(rootOf(file), { ...around, folder: folderOf(file.path) });
    }
  }

  private write(module: string, args: Dict, body: Written, scope: Scope, around: Surroundings): void {
    const path = toText(args.get("dest") ?? UNKNOWN).string.replace(/\{\{ (\w+) \}\}/g, "$1");
    const file = this.findFile(args.get("src"), module === "copy" ? "files" : "templates", around);
    const destination = path.endsWith("/") ? path + nameOf(file?.path ?? "") : path;

    const given = args.get("content");
    const content = file === undefined ? toText(given ?? null) : textOf(file.text);
    if (![destination, content.string].some((text) => ABOUT_GOSSIP.test(text))) return;

    const { layers } = scope;
    const { condition } = around;
    if (file === undefined) {
      const { node, source } = childOf(body, "content") ?? body;
      const unread = given === undefined ? toText(UNKNOWN) : content;
      this.files.push({ destination, content: unread, from: source.at(node.span), layers, condition });
    } else if (module === "copy") {
      const from = file.where(0, file.text.length);
      const copied = new TracedString([{ text: file.text, at: from }]);
      this.files.push({
        destination,
        content: copied,
        from,
        layers,
        condition,
        isBroken: hasSyntaxError(file),
      });
    } else {
      const stripsBlocks = truthOf(args.get("lstrip_blocks") ?? false) === true;
      this.writeTemplate(file, destination, scope, around, stripsBlocks);
    }
  }

  private writeTemplate(
    file: SourceText,
    destination: string,
    scope: Scope,
    { condition }: Surroundings,
    strips: boolean,
  ): void {
    const content = renderFile((strips ? strippedTemplateOf : templateOf)(file), file.path, scope);
    this.files.push({
      destination,
      content,
      from: file.where(0, file.text.length),
      layers: scope.layers,
      condition,
      isBroken: hasSyntaxError(file),
    });
  }

  /** Searches as Ansible does: in the roles, beside the task, then beside the playbook. */
  private findFile(
    name: Value | undefined,
    part: string,
    { roles, folder }: Surroundings,
  ): SourceText | undefined {
    const written = name instanceof TracedString ? name.string : "";
    const [, variable, rest = written] = /^\{\{ (role_path|playbook_dir) \}\}\/(.*)/.exec(written) ?? [];
    const folders =
      variable === "playbook_dir" ? [this.play.folder] : [...roles.toReversed(), folder, this.play.folder];
    return this.play.project.read(
      ...folders.flatMap((each) => [joinPath(each, `${part}/${rest}`), joinPath(each, rest)]),
    );
  }
}

/** A module's arguments, also from the short forms `src=a dest=b` and `include_tasks: a.yml`. */
function argumentsOf(value: Value): Dict {
  if (value instanceof Map) return value;
  if (!(value instanceof TracedString)) return new Map();
  const words = value.string.matchAll(/(?:(\w+)=)?(?:"([^"]*)"|'([^']*)'|((?:\{\{ \w+ \}\}|\S)+))/g);
  return new Map(
    [...words].map(({ 0: word, 1: name = "file", 2: double, 3: single, 4: bare, index }) => {
      const end = index + word.length - Number(bare === undefined);
      return [name, value.slice(end - (double ?? single ?? bare ?? "").length, end)];
    }),
  );
}
