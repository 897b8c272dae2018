/** Recognizes an agent's config, and its product, by the table of settings. Many other files look similar. */
import { AGENT_KINDS } from "../../base/products.ts";
import type { GossipProduct } from "../model/agent.ts";
import { readVerbatim, type Assignment, type ConfigDocument } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import { entryOf, type ConfigEntry, type ConfigNode, type ObjectNode } from "../parse/tree.ts";
import { shapeOf, type Setting } from "../settings/setting.ts";
import { SETTINGS } from "../settings/table.ts";

/** Keys of Nomad jobs, Terraform, Packer, consul-template, Vault, npm, ACL policies and config entries. No agent has any. */
const FOREIGN: ReadonlySet<string> = new Set(
  `job template resource module variable variables provider provisioner builders source terraform locals output data
  listener storage seal vault_agent auto_auth dependencies scripts path agent_prefix key_prefix node_prefix operator
  service_prefix namespace_default policy kind`.split(/\s+/),
);

/** `undefined` if the tree isn't an agent's config. If it may be part of one, the files next to it decide. */
export function readFragment(
  source: SourceText,
  document: ConfigDocument,
  isJson: boolean,
  isTemplate: boolean,
): Fragment | undefined {
  const whole = productsOf(document.root, isJson);
  const candidates = whole.length > 0 ? whole : productsOfPart(document.root, source.path);
  if (candidates.length === 0) return undefined;

  const assignments = readVerbatim(document);
  const products = bestFirst(candidates, assignments);
  return {
    path: source.path,
    id: source.path,
    products,
    system: products[0] ?? "consul",
    assignments,
    home: source.firstLine(),
    alone: whole.length > 0 ? "agent" : "part",
    nameScope: "",
    isTemplate,
  };
}

/** The products that the tree may configure, the likeliest first; empty when it is something else. */
export function productsOf(root: ObjectNode, isJson: boolean): readonly GossipProduct[] {
  if (isNomad(root)) return ["nomad"];
  if (isForeign(root) || areVariables(root)) return [];

  const consul = entriesOf("consul", root).length;
  const serf = isJson ? entriesOf("serf", root).length : 0;
  const isConsul = isIdentified("consul", root);
  // The first member of a pool joins no other, and may have little more than a name and an address.
  const isSeed = serf === root.entries.length && has(root, "node_name") && has(root, "bind");
  const isSerf = isJson && (isSeed || isIdentified("serf", root)) && serf >= consul;

  if (isSerf && (!isConsul || serf > consul)) return ["serf"];
  if (isSerf)
    return has(root, "start_join") && !has(root, "retry_join") ? ["serf", "consul"] : ["consul", "serf"];
  if (!isConsul) return [];
  return !hasSetting("consul", root, "alone") && entriesOf("nomad", root).length >= consul
    ? ["consul", "nomad"]
    : ["consul"];
}

/** The products of whose config the tree may be a part, such as `encrypt = "…"` or a `tls` block alone. */
export function productsOfPart(root: ObjectNode, path = ""): GossipProduct[] {
  if (isForeign(root)) return [];

  return AGENT_KINDS.filter((product) => {
    // Services and checks say nothing about the agent.
    const judged = root.entries.filter((entry) => settingOf(product, entry)?.type !== "free");
    const own = judged.flatMap((entry) => settingOf(product, entry) ?? []);
    if (judged.length > 0 && path.split("/").at(-2) === `${product}.d`) return true;
    return (
      2 * own.length > judged.length || own.some(({ decidesPool, identifies }) => decidesPool ?? identifies)
    );
  });
}

/** Sorts by how many of the settings each product has, those in blocks included. */
function bestFirst(products: readonly GossipProduct[], assignments: readonly Assignment[]): GossipProduct[] {
  const fit = (product: GossipProduct): number =>
    assignments.filter(({ key }) => SETTINGS[product].has(key)).length;
  return products.toSorted((one, other) => fit(other) - fit(one));
}

function isIdentified(product: GossipProduct, root: ObjectNode): boolean {
  if (hasSetting(product, root, "alone")) return true;
  const own = entriesOf(product, root).length;
  return own >= 2 && 2 * own >= root.entries.length && hasSetting(product, root, "withOthers");
}

/** A number or a boolean identifies a file by itself only if the setting is one. */
function hasSetting(product: GossipProduct, root: ObjectNode, identifies: Setting["identifies"]): boolean {
  return root.entries.some((entry) => {
    const setting = settingOf(product, entry);
    if (setting === undefined || setting.identifies !== identifies) return false;
    const { kind } = entry.value;
    return identifies !== "alone" || (kind !== "number" && kind !== "boolean") || kind === shapeOf(setting);
  });
}

function isNomad(root: ObjectNode): boolean {
  if (has(root, "job")) return false;

  const own = entriesOf("nomad", root);
  const roles = own.filter(
    (entry) => entry.keys.length === 1 && ["server", "client"].includes(nameOf(entry)),
  );
  const inRoles = roles.flatMap((role) =>
    objectsIn(role.value).flatMap(({ entries }) =>
      entries.map((entry) => `${nameOf(role)}.${nameOf(entry)}`),
    ),
  );
  if (inRoles.some((path) => SETTINGS.nomad.get(path)?.identifies === "alone")) return true;
  if (own.length < entriesOf("consul", root).length) return false;

  // Charts have `server.enabled` beside `name` and `ui` too, and cloud tools have a `region`.
  const others = own.filter((entry) => !["server", "client", "name", "ui"].includes(nameOf(entry)));
  return (
    (inRoles.some((path) => path.endsWith(".enabled")) && others.length > 0) ||
    (isIdentified("nomad", root) && others.length > 1 && !hasSetting("consul", root, "alone")) ||
    (has(root, "data_dir") && entryOf(root, "advertise")?.value.kind === "object")
  );
}

function isForeign(root: ObjectNode): boolean {
  // In an API client's config, `server` is an address.
  const server = entryOf(root, "server")?.value;
  if (server?.kind === "string" && /:\d+$|:\/\/|^[\w-]+\.[\w.-]+$/.test(server.value)) return true;
  return root.entries.some((entry) => FOREIGN.has(nameOf(entry)));
}

/** Terraform and Packer variables may have the names of settings, among many keys that no agent knows. */
function areVariables({ entries }: ObjectNode): boolean {
  const hasJoinAsText = entries.some(
    (entry) => entry.value.kind === "string" && nameOf(entry).endsWith("_join"),
  );
  const isKnown = (entry: ConfigEntry): boolean =>
    (settingOf("consul", entry) ?? settingOf("serf", entry)) !== undefined;
  return hasJoinAsText && entries.length > 2 * entries.filter(isKnown).length;
}

function entriesOf(product: GossipProduct, { entries }: ObjectNode): ConfigEntry[] {
  return entries.filter((entry) => settingOf(product, entry) !== undefined);
}

/** The top-level setting that the entry is. `server = true` is Consul's, and `server { … }` is Nomad's. */
function settingOf(product: GossipProduct, entry: ConfigEntry): Setting | undefined {
  const setting = SETTINGS[product].get(nameOf(entry));
  const { kind } = entry.value;
  if (setting === undefined || kind === "unknown" || kind === "list") return setting;
  return (kind === "object") === (shapeOf(setting) === "object") ? setting : undefined;
}

/** Agents compare the names of settings without regard to case. */
function nameOf({ keys }: ConfigEntry): string {
  return (keys[0]?.text ?? "").toLowerCase();
}

function has({ entries }: ObjectNode, name: string): boolean {
  return entries.some((entry) => nameOf(entry) === name);
}

/** A block; in JSON perhaps a list of them. */
function objectsIn(node: ConfigNode): readonly ObjectNode[] {
  if (node.kind === "object") return [node];
  return node.kind === "list" ? node.items.filter((item): item is ObjectNode => item.kind === "object") : [];
}
