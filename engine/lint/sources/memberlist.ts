/**
 * Reads the `memberlist` block of Loki, Tempo, Mimir and Cortex, in their own config or in a chart's values.
 */
import { RING_SYSTEMS } from "../../view/ring.ts";
import { readAssignments, type Document } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { Source } from "../model/source.ts";
import { entryOf, type ConfigEntry, type ObjectNode } from "../parse/tree.ts";
import { valuesIn } from "./embedded.ts";

const KEYS =
  /^(?:join_members|cluster_label|cluster_label_verification_disabled|bind_port|bind_addr|advertise_addr|advertise_port|abort_if_cluster_join_fails|node_name|gossip_interval|rejoin_interval|max_join_retries|randomize_node_name|memberlist)$/;

/** `memberlist`, and what Loki's chart calls it in its values. */
const BLOCK = /^(?:memberlist|memberlistConfig|extraMemberlistConfig)$/;

/** How deep a chart or a job may nest the block: `loki.structuredConfig.memberlist`. */
const DEPTH_MAX = 10;

interface Block {
  readonly block: ObjectNode;
  /** The block with its key. */
  readonly entry: ConfigEntry;
  readonly path: readonly string[];
  readonly system: string;
}

/**
 * One fragment for each ring in the document. `within` names its container, such as a ConfigMap entry, and
 * may identify the system. `isOpen`: more settings come from elsewhere.
 */
export function readMemberlist(
  source: Source,
  document: Document,
  isOpen = false,
  within = source.path,
): Fragment[] {
  const blocks = blocksOf(source, within, document.root, document.root, []);
  const lists = blocks.filter(({ block }) => entryOf(block, "join_members") !== undefined);
  return (lists.length > 0 ? lists : blocks).map((own) => {
    const { block, entry, path, system } = own;
    // A chart takes some settings, such as the label, under a separate key.
    const beside = blocks.filter((each) => each.system === system && !lists.includes(each) && each !== own);
    const text = document.text.slice(entry.span.start, entry.span.end);
    // The config text in a chart's values adds only blocks of those values, and `beside` has them.
    const isOwn = path.includes("config") && /\.Values\.(?:loki\.)?\w*[mM]emberlist/.test(text);
    const isTemplate = isOpen || (!isOwn && ADDS.test(text));
    return {
      path: source.path,
      id: `${within}#${path.join(".")}`,
      products: ["memberlist"],
      system,
      assignments: [...beside, own].flatMap((each) => readAssignments({ ...document, root: each.block })),
      home: document.locate(block.span),
      alone: isTemplate ? "agent" : "closedAgent",
      nameScope: "",
      isTemplate,
    };
  });
}

/** A tag alone on its line, which may add settings. */
const ADDS = /\n[ \t]*(?:\{\{|\{%|<%|%\{)/;

/** Finds the blocks in a tree, and in strings that hold a ring's config. */
function blocksOf(
  source: Source,
  within: string,
  root: ObjectNode,
  object: ObjectNode,
  path: readonly string[],
): Block[] {
  if (path.length > DEPTH_MAX) return [];
  return object.entries.flatMap((entry) => {
    const { keys, value } = entry;
    const below = [...path, ...keys.map(({ text }) => text)];
    const isBlock = value.kind === "object" && BLOCK.test(keys[0]?.text ?? "");
    if (isBlock && value.entries.some((each) => KEYS.test(each.keys[0]?.text ?? ""))) {
      const system = systemOf(within, [root, object], below);
      return [{ block: value, entry, path: below, system }];
    }
    const isText = value.kind === "string" && value.value.includes("memberlist:");
    const inside = value.kind === "object" ? [value] : isText ? valuesIn(source, value) : [];
    return inside.flatMap((each) => blocksOf(source, within, root, each, below));
  });
}

/** `mimir` for `mimir` and for `mimir-distributed`, its chart. */
function ringNamed(key: string): string | undefined {
  return RING_SYSTEMS.find((system) => key === system || key.startsWith(`${system}-`));
}

/** By the keys around the block, then by the file's name. */
function systemOf(file: string, around: readonly ObjectNode[], path: readonly string[]): string {
  const beside = around.flatMap(({ entries }) => entries.map(({ keys }) => keys[0]?.text ?? ""));
  const keys = new Set([...path, ...beside]);
  // In the values of an umbrella chart, the nearest name above the block is that of its own chart.
  const above = [...path].reverse().flatMap((key) => ringNamed(key) ?? []);
  const named =
    above[0] ?? RING_SYSTEMS.find((system) => keys.has(system) || file.toLowerCase().includes(system));
  if (named !== undefined) return named;
  if (keys.has("schema_config")) return "loki";
  if (keys.has("metrics_generator")) return "tempo";
  return keys.has("blocks_storage") ? "mimir" : "memberlist";
}
