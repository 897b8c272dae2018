/**
 * Reads the `memberlist` block of Loki, Tempo, Mimir and Cortex, in their own config or in a chart's values.
 */
import { productNamed, PRODUCTS } from "../../base/products.ts";
import { RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import { closestName } from "../config/ruleNames.ts";
import { readAssignments, renamed, type Assignment, type ConfigDocument } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import {
  entryOf,
  nodeAt,
  stringOf,
  type ConfigEntry,
  type ConfigNode,
  type ObjectNode,
} from "../parse/tree.ts";
import {
  chartOfValues,
  isReadByChart,
  MISPLACED_LABEL,
  ofChart,
  placeInsteadOf,
  readLabelFlag,
  readRingSize,
  readStores,
} from "./charts.ts";
import { valuesIn } from "./embedded.ts";

/** A block counts only if it has one of these settings, or a misspelling of the join list or the label. */
const KEYS =
  /^(?:join_members|rejoin_seed_nodes|cluster_label|cluster_label_verification_disabled|bind_port|bind_addr|advertise_addr|advertise_port|abort_if_cluster_join_fails|node_name|gossip_interval|rejoin_interval|max_join_retries|randomize_node_name|memberlist)$/;

function isKeyOfRing({ keys }: ConfigEntry): boolean {
  const name = keys[0]?.text ?? "";
  return (
    KEYS.test(name) ||
    (name.includes("_") && closestName(name, ["join_members", "cluster_label"], 2) !== undefined)
  );
}

/** `memberlist`, and what Loki's chart calls it in its values. */
export const RING_BLOCK = /^(?:memberlist|memberlistConfig|extraMemberlistConfig)$/;

/** How deep a chart or a job may nest the block: `loki.structuredConfig.memberlist`. */
const DEPTH_MAX = 10;

interface Block {
  readonly block: ObjectNode;
  /** The block with its key; the whole config if that has no block. */
  readonly entry: Pick<ConfigEntry, "span">;
  /** The object that holds the block. */
  readonly parent: ObjectNode;
  readonly path: readonly string[];
  readonly system: string;
  /** The values of the chart that it is in, or else the whole document. */
  readonly values: ObjectNode;
  /** If the chart ignores the block: the place to use instead. */
  readonly instead: string | undefined;
}

interface RingContext {
  /** Names the container, such as a ConfigMap entry, and may identify the system. */
  readonly within?: string;
  /** Whether more settings come from elsewhere. */
  readonly isOpen?: boolean;
  /** The system whose chart gets the document as its values. */
  readonly chart?: string | undefined;
}

/** One fragment for each ring in the document. */
export function readMemberlist(
  source: SourceText,
  document: ConfigDocument,
  context: RingContext = {},
): Fragment[] {
  const { within = source.path, isOpen = false } = context;
  const blocks = blocksOf(source, document.root, context);
  const withJoinList = blocks.filter(
    ({ block, instead }) => instead === undefined && entryOf(block, "join_members"),
  );

  // A chart takes some settings, such as the label, under a separate key.
  const isFirstOfChart = (own: Block): boolean =>
    !withJoinList.some(({ system }) => system === own.system) &&
    own === blocks.find(({ system }) => system === own.system);
  const rings = blocks.filter((own) => withJoinList.includes(own) || isFirstOfChart(own));

  return rings.map((own) => {
    const { block, entry, parent, path, system, values } = own;
    const beside = blocks.filter((each) => each.system === system && !rings.includes(each));

    const text = document.text.slice(entry.span.start, entry.span.end);
    // These template tags only insert other blocks of the same values, which are already in `beside`.
    const insertsOwnValues = path.includes("config") && /\.Values\.(?:loki\.)?\w*[mM]emberlist/.test(text);
    const isTemplate = isOpen || (!insertsOwnValues && LONE_TAG.test(text));

    const home = document.locate(block.span);
    const settings = [...beside, own].flatMap((each) => settingsOf(each, document));
    const usesChartList = !withJoinList.includes(own) && settings.some(({ key }) => key === MISPLACED_LABEL);
    return {
      path: source.path,
      id: `${within}#${path.join(".")}`,
      products: ["memberlist"],
      system,
      assignments: [
        ...(usesChartList ? [ofChart("join_members", "the chart's own members", home)] : []),
        ...settings,
        ...readLabelFlag(document, values),
        ...readRingSize(document, values),
        ...(path.length === 1 || block.entries.length === 0
          ? readOutsideBlock({ ...document, root: parent }, reachesProgram(own) ? system : "")
          : []),
        ...[...new Set([values, parent])].flatMap((root) => readStores(document, root)),
      ],
      home,
      alone: isTemplate ? "agent" : "closedAgent",
      nameScope: "",
      isTemplate,
    };
  });
}

/** The block's settings. If the chart ignores the block, only its label is returned, marked as misplaced. */
function settingsOf(own: Block, document: ConfigDocument): Assignment[] {
  const { block, instead } = own;
  const settings = readAssignments({ ...document, root: block }, reachesProgram(own));
  if (instead === undefined) return settings;
  return settings
    .filter(({ key }) => key === "cluster_label")
    .map((label) => ({ ...label, key: MISPLACED_LABEL, written: instead }));
}

/** Whether a ring's program gets the block as it is. A chart's values, with names in camel case, may add names of their own. */
function reachesProgram({ path, parent, system }: Block): boolean {
  if (path.length > 1) return isReadByChart(path);
  const isValues = parent.entries.some(({ keys }) => /[A-Z]/.test(keys[0]?.text ?? ""));
  return !isValues && (RING_SYSTEMS.includes(system) || storeOf(parent) !== undefined);
}

/** Where the config keeps its ingesters' ring. */
function storeOf(config: ObjectNode): ConfigNode | undefined {
  return OF_INGESTERS[RING_STORE].flatMap((key) => nodeAt(config, ...key.split(".")) ?? []).at(-1);
}

/** A synthetic setting: the replication factor of a ring that is kept in memberlist. */
export const RING_REPLICAS = "ring replicas";

/** Synthetic settings: where the ingesters' ring is kept, and the address that an ingester enters into it. */
export const RING_STORE = "ring store";
export const RING_ADDRESS = "ring address";

/** What each is read from. A later key overrides an earlier one. */
const OF_INGESTERS = {
  [RING_STORE]: [
    "common.ring.kvstore.store",
    "ingester.ring.kvstore.store",
    "ingester.lifecycler.ring.kvstore.store",
  ],
  [RING_ADDRESS]: [
    "common.instance_addr",
    "common.ring.instance_addr",
    "ingester.ring.instance_addr",
    "ingester.lifecycler.address",
  ],
};

/** The other ports of a ring's member, by their settings, with their defaults. */
export const RING_PORTS = new Map([
  [
    "server.http_listen_port",
    { service: "HTTP", usual: (system: string) => PRODUCTS[productNamed(system)].httpPort },
  ],
  ["server.grpc_listen_port", { service: "gRPC", usual: () => 9095 }],
]);

function readOutsideBlock(document: ConfigDocument, system: string): Assignment[] {
  const settings = readAssignments(document);
  const isInMemberlist = settings.some(
    ({ key, node }) => key.endsWith("ring.kvstore.store") && stringOf(node) === "memberlist",
  );
  const replicas = settings.filter(({ key }) =>
    /^(?:common|ingester)\.(?:.*\.)?replication_factor$/.test(key),
  );
  const ports = settings.filter(({ key }) => RING_PORTS.has(key));
  const ofIngesters = Object.entries(OF_INGESTERS).flatMap(([key, names]) => renamed(settings, names, key));
  return [
    ...ports,
    ...ofIngesters,
    ...(isInMemberlist ? replicas.map((setting) => ({ ...setting, key: RING_REPLICAS })) : []),
    ...(system === "mimir" ? replicasOfMimir(settings, replicas) : []),
  ];
}

/** By default, Mimir keeps its ring in memberlist, with factor 3. With Kafka, one ingester is enough. */
function replicasOfMimir(settings: readonly Assignment[], replicas: readonly Assignment[]): Assignment[] {
  const block = settings.find(({ key }) => key === "memberlist");
  const store = renamed(settings, OF_INGESTERS[RING_STORE], RING_STORE).at(-1);
  const hasKafka = settings.some(({ key }) => key === "ingest_storage.enabled");
  if (block === undefined || hasKafka || (store && stringOf(store.node) !== "memberlist")) return [];

  const node = { kind: "number", span: block.node.span, value: 3 } as const;
  return [{ ...(replicas.at(-1) ?? { ...block, node }), key: RING_REPLICAS }];
}

/** A tag alone on its line, which may add settings. */
const LONE_TAG = /\n[ \t]*(?:\{\{|\{%|<%|%\{)/;

/** Finds the blocks in a tree, and in strings that hold a ring's config. */
function blocksOf(
  source: SourceText,
  root: ObjectNode,
  { within = source.path, chart }: RingContext,
): Block[] {
  // A custom config template may read values that the chart's default template ignores.
  const hasOwnPlaces =
    source.find(/\.Values\.(?:(?:loki\.|mimir\.)?memberlist|loki\.extraMemberlistConfig)\b/) !== null;
  const search = (
    object: ObjectNode,
    path: readonly string[],
    outer: ObjectNode,
    isInChart = false,
  ): Block[] => {
    if (path.length > DEPTH_MAX) return [];
    const own = (object === root ? chart : undefined) ?? chartOfValues(object);
    const isOfChart = isInChart || own !== undefined;
    return object.entries.flatMap((entry) => {
      const { keys, value } = entry;
      const key = keys[0]?.text ?? "";
      const below = [...path, ...keys.map(({ text }) => text)];
      const values = own !== undefined || RING_SYSTEMS.includes(key) ? object : outer;

      const isBlock = value.kind === "object" && RING_BLOCK.test(key) && value.entries.some(isKeyOfRing);
      if (isBlock || key === "cluster_label") {
        const system = own ?? systemOf(within, [root, object], below);
        const instead = hasOwnPlaces
          ? undefined
          : placeInsteadOf(below, object, isOfChart ? system : undefined);
        const found = { entry, parent: object, path: below, system, values, instead };
        if (isBlock) return [{ ...found, block: value }];
        return instead === undefined ? [] : [{ ...found, block: object }];
      }

      if (value.kind === "object") return search(value, below, values, isOfChart);
      if (value.kind !== "string" || !value.value.includes("memberlist")) return [];
      const isWhole = /^config(?:uration)?$/.test(key);
      if (!isWhole && !value.value.includes("memberlist:")) return [];
      return valuesIn(source, value).flatMap((each) =>
        (isWhole ? searchConfig : search)(each, below, values),
      );
    });
  };

  // A config that keeps its ring in memberlist is a ring's even without the block.
  const searchConfig = (config: ObjectNode, path: readonly string[], values: ObjectNode): Block[] => {
    const found = search(config, path, values);
    const store = storeOf(config);
    if (found.length > 0 || store === undefined || stringOf(store) !== "memberlist") return found;
    // A block in which no setting was recognized may be filled by a template.
    if (entryOf(config, "memberlist") !== undefined) return [];

    const system = chart ?? systemOf(within, [root, config], path);
    const block: ObjectNode = { kind: "object", span: store.span, entries: [] };
    const below = [...path, "memberlist"];
    return [{ block, entry: config, parent: config, path: below, system, values, instead: undefined }];
  };
  return (chart === undefined ? searchConfig : search)(root, [], root);
}

/** `mimir` for `mimir` and for `mimir-distributed`, its chart. */
function ringNamed(key: string): string | undefined {
  return RING_SYSTEMS.find((system) => key === system || key.startsWith(`${system}-`));
}

/** Guesses which system a block configures, from the keys around it and from the file's name. */
function systemOf(file: string, around: readonly ObjectNode[], path: readonly string[]): string {
  const beside = around.flatMap(({ entries }) => entries.map(({ keys }) => keys[0]?.text ?? ""));
  const keys = new Set([...path, ...beside]);
  // In the values of an umbrella chart, the nearest name above the block is that of its own chart.
  const above = path.toReversed().flatMap((key) => ringNamed(key) ?? []);
  const named =
    above[0] ?? RING_SYSTEMS.find((system) => keys.has(system) || file.toLowerCase().includes(system));
  if (named !== undefined) return named;
  if (keys.has("schema_config")) return "loki";
  if (keys.has("metrics_generator")) return "tempo";
  return keys.has("blocks_storage") ? "mimir" : "memberlist";
}
