/** Recognizes an agent's config, and its product, by its keys. Many other files look similar. */
import { AGENT_KINDS } from "../../base/products.ts";
import type { GossipProduct } from "../model/agent.ts";
import { readAssignments, type Document } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { Source } from "../model/source.ts";
import { entryOf, type ConfigEntry, type ConfigNode, type ObjectNode } from "../parse/tree.ts";
import {
  CONSUL,
  CONSUL_ALONE,
  CONSUL_IDENTIFYING,
  FOREIGN,
  NOMAD,
  NOMAD_BLOCK,
  NOMAD_TOO,
  SERF,
  SERF_ALONE,
} from "./productKeys.ts";

/** `undefined` if the tree isn't an agent's config. If it may be part of one, the files next to it decide. */
export function readFragment(
  source: Source,
  document: Document,
  isJson: boolean,
  isTemplate: boolean,
): Fragment | undefined {
  const products = productsOf(document.root, isJson);
  const isPart = products.length === 0;
  if (isPart && !mayBePart(document.root)) return undefined;

  return {
    path: source.path,
    id: source.path,
    products: isPart ? AGENT_KINDS : products,
    system: products[0] ?? "consul",
    assignments: readAssignments(document),
    home: source.firstLine(),
    alone: isPart ? "part" : "agent",
    nameScope: "",
    isTemplate,
  };
}

/** The products that the tree may configure, the likeliest first; empty when it is something else. */
export function productsOf(root: ObjectNode, isJson: boolean): readonly GossipProduct[] {
  const keys = new Set(root.entries.map(nameOf));
  if (isNomad(root, keys)) return ["nomad"];
  if ([...keys].some((key) => FOREIGN.has(key))) return [];
  if (isMostlyForeign(root, keys) || namesServer(root)) return [];

  const serverKeys = Number(hasServerSwitch(root));
  const onlyConsul = count(keys, CONSUL, SERF) + serverKeys;
  const onlySerf = count(keys, SERF, CONSUL);

  const isConsul =
    hasAnySetting(root, CONSUL_ALONE) ||
    (count(keys, CONSUL) + serverKeys >= 2 && count(keys, CONSUL_IDENTIFYING) > 0);
  // The first member of a pool joins no other, and may have little more than a name and an address.
  const isSeed = keys.has("node_name") && keys.has("bind") && count(keys, SERF) === keys.size;
  const isSerf = isJson && (isSeed || hasAnySetting(root, SERF_ALONE)) && onlyConsul <= onlySerf;

  if (isConsul && isSerf) {
    if (onlyConsul === 0 && onlySerf > 0) return ["serf"];
    const isLikelySerf = onlySerf > onlyConsul || (keys.has("start_join") && !keys.has("retry_join"));
    return isLikelySerf ? ["serf", "consul"] : ["consul", "serf"];
  }
  if (isSerf) return ["serf"];
  if (!isConsul) return [];
  return count(keys, CONSUL, NOMAD_TOO) + serverKeys === 0 ? ["consul", "nomad"] : ["consul"];
}

/** Terraform and Packer variables may have the names of settings, among many keys that no agent knows. */
function isMostlyForeign(root: ObjectNode, keys: ReadonlySet<string>): boolean {
  const known = count(keys, CONSUL) + count(keys, SERF, CONSUL) + Number(hasServerSwitch(root));
  const hasJoinAsText = root.entries.some(
    (entry) => entry.value.kind === "string" && nameOf(entry).endsWith("_join"),
  );
  return hasJoinAsText && keys.size > 2 * known;
}

/** Whether `server` is an address, as in an API client's config. In an agent's config it is a boolean. */
function namesServer(root: ObjectNode): boolean {
  const server = entryOf(root, "server")?.value;
  return server?.kind === "string" && /:\d+$|:\/\/|^[\w-]+\.[\w.-]+$/.test(server.value);
}

function isNomad(root: ObjectNode, keys: ReadonlySet<string>): boolean {
  if (keys.has("job")) return false;
  const isRegional = keys.has("region") && count(keys, NOMAD_TOO) > 0 && count(keys, CONSUL_ALONE) === 0;
  const blocks = nomadBlocks(root);
  const hasRole = blocks.some((block) => hasKey(block, "enabled")) && count(keys, NOMAD) > 0;
  return (
    isRegional ||
    hasRole ||
    (keys.has("data_dir") && entryOf(root, "advertise")?.value.kind === "object") ||
    blocks.some((block) => block.entries.some((entry) => NOMAD_BLOCK.has(nameOf(entry))))
  );
}

/** `server { … }` and `client { … }`; in JSON perhaps a list of them. */
function nomadBlocks(root: ObjectNode): ObjectNode[] {
  return root.entries
    .filter((entry) => entry.keys.length === 1 && ["server", "client"].includes(nameOf(entry)))
    .flatMap(({ value }) => objectsIn(value));
}

/** Agents compare the names of settings without regard to case. */
function nameOf({ keys }: ConfigEntry): string {
  return (keys[0]?.text ?? "").toLowerCase();
}

function hasKey(block: ObjectNode, name: string): boolean {
  return block.entries.some((entry) => nameOf(entry) === name);
}

/**
 * Whether one of the keys is there, with a value of the right kind: most are neither a boolean nor a number.
 */
function hasAnySetting(root: ObjectNode, names: ReadonlySet<string>): boolean {
  return root.entries.some((entry) => {
    const { kind } = entry.value;
    const name = nameOf(entry);
    return names.has(name) && kind !== "number" && (kind !== "boolean" || name.startsWith("encrypt_"));
  });
}

/** Whether the tree may be a part of an agent's config, such as `encrypt = "…"` alone. */
export function mayBePart(root: ObjectNode): boolean {
  const keys = root.entries.map(nameOf);
  if (keys.some((key) => FOREIGN.has(key))) return false;
  return keys.some((key) => CONSUL.has(key) || key === "server" || key === "node_meta" || key === "region");
}

function count(keys: ReadonlySet<string>, wanted: ReadonlySet<string>, butNot?: ReadonlySet<string>): number {
  return [...keys].filter((key) => wanted.has(key) && butNot?.has(key) !== true).length;
}

function hasServerSwitch(root: ObjectNode): boolean {
  return root.entries.some(
    (entry) =>
      nameOf(entry) === "server" &&
      entry.keys.length === 1 &&
      (entry.value.kind === "boolean" || entry.value.kind === "string"),
  );
}

function objectsIn(node: ConfigNode): readonly ObjectNode[] {
  if (node.kind === "object") return [node];
  return node.kind === "list" ? node.items.filter((item): item is ObjectNode => item.kind === "object") : [];
}
