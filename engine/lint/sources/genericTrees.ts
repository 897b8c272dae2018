/**
 * Finds agents anywhere in a generic tree: Hiera, Salt and Ansible data, Nomad jobs, Terraform, Puppet and
 * Nix. Containers, flags and settings are recognized by their content, not by their path.
 */
import { AGENT_KINDS, RAFT_KINDS, type RaftKind } from "../../base/products.ts";
import type { GossipProduct } from "../model/agent.ts";
import { readAssignments, type Assignment, type ConfigDocument } from "../model/assignments.ts";
import { launchOf, type Fragment, type Launch } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import {
  entryOf,
  itemsOf,
  nodeAt,
  stringOf,
  type ConfigEntry,
  type ConfigNode,
  type ObjectNode,
} from "../parse/tree.ts";
import { readCommandLine, type CommandLine } from "./commandLine.ts";
import { containerCommands, wordsOfNode, bridgedPort, startedBy, variablesOf } from "./containers.ts";
import { embeddedDocument, embeddedSource } from "./embedded.ts";
import { readFragment, productsOf } from "./fragment.ts";

export interface Pieces {
  readonly fragments: Fragment[];
  readonly launches: Launch[];
}

/** The deepest nesting that is searched, enough for tasks in groups, blocks and plays. */
const DEPTH_MAX = 16;

/** Reads the whole tree. Each node is read by the first reader that recognizes it. */
export function readPieces(source: SourceText, document: ConfigDocument): Pieces {
  const reader = new PieceReader(source, document);
  reader.read(document.root, []);
  return reader;
}

class PieceReader implements Pieces {
  readonly fragments: Fragment[] = [];
  readonly launches: Launch[] = [];

  constructor(
    private readonly source: SourceText,
    private readonly document: ConfigDocument,
  ) {}

  read(node: ConfigNode, path: readonly string[]): void {
    if (path.length > DEPTH_MAX) return;
    if (node.kind === "object") this.readObject(node, path);
    else if (node.kind === "string") this.readText(node, path);
    else if (node.kind === "list" && !this.readFlags(node))
      node.items.forEach((item, index) => this.read(item, [...path, String(index)]));
  }

  private readObject(object: ObjectNode, path: readonly string[]): void {
    // Files that are written on a machine have a reader of their own.
    const isFile = ["path", "dest"].some((key) => entryOf(object, key) !== undefined);
    if ((isFile && entryOf(object, "content") !== undefined) || this.readContainer(object)) return;
    if (this.readSettings(object, path)) return;
    this.readVariables(object, path);
    for (const { keys, value } of object.entries)
      this.read(value, [...path, ...keys.map(({ text }) => text)]);
  }

  /**
   * Reads a Docker task or any other container (`image` and `args`), or a plain `command` with `args`. Returns whether
   * it starts an agent.
   */
  private readContainer(object: ObjectNode): boolean {
    const image = stringOf(entryOf(object, "image")?.value) ?? "";
    const commands = containerCommands(this.source, this.document, object, ["entrypoint", "command", "args"]);
    const variables = ["environment", "env"].flatMap((key) =>
      variablesOf(this.source, this.document, entryOf(object, key)?.value),
    );
    if (commands.length === 0 && (image === "" || variables.length === 0)) return false;
    const home = this.document.locate(object.span);
    const started = startedBy({ image, commands, variables, home });
    if (started === undefined) return false;
    const isWhole = !["volumes", "mounts", "mountPoints"].some((key) => entryOf(object, key) !== undefined);
    const embedded = [...started.embedded, ...this.bridgedPorts(object)];
    this.launches.push({ ...this.launch(started.line, isWhole), embedded });
    return true;
  }

  /** A task of ECS is on Docker's bridge unless it names another mode. */
  private bridgedPorts(container: ObjectNode): Assignment[] {
    const { root } = this.document;
    const mode = stringOf(nodeAt(root, "networkMode")) ?? "bridge";
    if (mode !== "bridge" || entryOf(root, "containerDefinitions") === undefined) return [];
    return itemsOf(nodeAt(container, "portMappings")).flatMap((mapping) => {
      const port = nodeAt(mapping, "containerPort");
      return port?.kind === "number" ? bridgedPort(String(port.value), this.document.locate(port.span)) : [];
    });
  }

  /** Reads a list of flags without a command, as charts and modules accept. Returns whether it was recognized. */
  private readFlags(list: ConfigNode & { readonly kind: "list" }): boolean {
    const areFlags = list.items.some((item) => /^--?(?:memberlist|cluster)\./.test(stringOf(item) ?? ""));
    const [words = []] = areFlags ? wordsOfNode(this.source, this.document, list) : [];
    const line = readCommandLine(words);
    // Loki, Tempo, Mimir and Cortex always read a config file too.
    const isWhole = !words.some(({ text }) => /^--?memberlist\./.test(text));
    if (line !== undefined) this.launches.push(this.launch(line, isWhole));
    return line !== undefined;
  }

  private launch(line: CommandLine, isWhole: boolean): Launch {
    return { ...launchOf(this.source.path, [line], line.at), hasUnknownConfig: !isWhole };
  }

  /** `consul::config_hash`, `services.consul.extraConfig`: an agent's own settings. */
  private readSettings(object: ObjectNode, path: readonly string[]): boolean {
    if (path.length === 0 || isOfOtherTool(object, path)) return false;
    const named = productIn(path);
    const [product] = productsOf(object, named === "serf");
    if (product === undefined || named !== product) return false;
    const assignments = readAssignments({ ...this.document, root: object });
    this.fragments.push(this.fragment(product, path, object, assignments));
    return true;
  }

  /** `consul_datacenter`, `consul_join`: the variables of a role. */
  private readVariables(object: ObjectNode, path: readonly string[]): void {
    for (const product of RAFT_KINDS) {
      const entries = object.entries.flatMap((entry) => settingOf(entry, product));
      if (!entries.some(({ keys }) => /join/.test(keys[0]?.text ?? ""))) continue;
      const assignments = readAssignments({ ...this.document, root: { ...object, entries } });
      this.fragments.push(this.fragment(product, [...path, `${product}_`], object, assignments));
    }
  }

  /** A config as text, such as the `data` of a job's template. */
  private readText(node: ConfigNode & { readonly kind: "string" }, path: readonly string[]): void {
    if (!/\b(?:retry_join|start_join|server_join|encrypt)\b/.test(node.value) || !/[={]/.test(node.value))
      return;
    // A script that writes a config isn't that config.
    if (node.value.split("\n").some((line) => line.includes("<<") && /\.(?:hcl|json)\b/.test(line))) return;
    const inside = embeddedDocument(embeddedSource(this.source, node));
    const fragment = readFragment(this.source, inside.document, inside.isJson, inside.isTemplate);
    if (fragment?.alone !== "agent") return;
    const home = this.document.locate(node.span);
    this.fragments.push({ ...fragment, id: `${this.source.path}#${path.join(".")}`, home });
  }

  /** The fragment is never a complete config, because modules and roles add their own settings. */
  private fragment(
    product: GossipProduct,
    path: readonly string[],
    { span }: ObjectNode,
    assignments: readonly Assignment[],
  ): Fragment {
    return {
      path: this.source.path,
      id: `${this.source.path}#${path.join(".")}@${span.start}`,
      products: [product],
      system: product,
      assignments,
      home: this.document.locate(span),
      alone: "agent",
      nameScope: "",
      isTemplate: true,
    };
  }
}

/** Prometheus's service discovery, and Terraform's providers and modules, have arguments named like settings. */
function isOfOtherTool(object: ObjectNode, path: readonly string[]): boolean {
  if (path.some((key) => key.endsWith("_sd_configs")) || path[0] === "provider") return true;
  const isModule = path[0] === "module" && path.length === 2;
  return isModule && !object.entries.some(({ keys }) => /_join/.test(keys[0]?.text ?? ""));
}

function productIn(path: readonly string[]): GossipProduct | undefined {
  const words = path.flatMap((name) => name.toLowerCase().split(/[^a-z]+/));
  return AGENT_KINDS.find((product) => words.includes(product));
}

/** Role variables whose names differ from the setting's. */
const ROLE_NAMES: ReadonlyMap<string, string> = new Map([
  ["join", "start_join"],
  ["join_wan", "start_join_wan"],
  ["raw_key", "encrypt"],
  ["encrypt_key", "encrypt"],
  ["gossip_key", "encrypt"],
  ["dc", "datacenter"],
  ["datacenter_name", "datacenter"],
  ["bind_address", "bind_addr"],
  ["advertise_address", "advertise_addr"],
]);
const NOMAD_NAMES: ReadonlyMap<string, string> = new Map([
  ["retry_join", "server.server_join.retry_join"],
  ["join", "server.server_join.start_join"],
  ["encrypt", "server.encrypt"],
  ["encrypt_key", "server.encrypt"],
]);
const SETTINGS =
  /^(?:datacenter|region|node_name|encrypt|bind_addr|advertise_addr|bootstrap_expect|(?:retry|start)_join(?:_wan)?|server\..*)$/;

function settingOf(entry: ConfigEntry, product: RaftKind): ConfigEntry[] {
  const [key] = entry.keys;
  const own =
    key?.text.toLowerCase().startsWith(`${product}_`) === true ? key.text.slice(product.length + 1) : "";
  const name = (product === "nomad" ? NOMAD_NAMES : ROLE_NAMES).get(own) ?? own;
  // Some roles use `consul_retry_join: true` as a switch.
  const isSwitch = entry.value.kind === "boolean" || entry.value.kind === "null";
  const isList = entry.value.kind === "list";
  if (key === undefined || !SETTINGS.test(name) || isSwitch || (/join/.test(name) && !isList)) return [];
  return [{ ...entry, keys: [{ ...key, text: name }] }];
}
