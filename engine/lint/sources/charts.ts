/** What the Helm charts of Loki, Mimir and Tempo take from their values, and what they ignore. */
import {
  Assignments,
  readAssignments,
  renamed,
  type Assignment,
  type ConfigDocument,
} from "../model/assignments.ts";
import { known, type Location, type SourceText } from "../model/source.ts";
import {
  entryOf,
  findBelow,
  itemsOf,
  nodeAt,
  objectOf,
  stringOf,
  type ConfigNode,
  type ObjectNode,
  type Span,
} from "../parse/tree.ts";
import { parseYaml } from "../parse/yaml.ts";
import { KV_STORE } from "../settings/memberlist.ts";
import { wordAssignment } from "./commandLine.ts";

/** A synthetic setting for a label at a place that the chart ignores. Its `written` is the right place. */
export const MISPLACED_LABEL = "misplaced label";

/** Blocks that only the values of a chart with a ring have. */
const COMPONENTS = ["ingester", "distributor", "deploymentMode", "singleBinary", "write"];
/** Keys below `loki` or `mimir` that only a chart's values have. */
const CHART_KEYS = ["structuredConfig", "commonConfig", "schemaConfig", "auth_enabled"];

const CHART_SAMPLES = ["ci/", "tests/", "example/", "examples/", "scenarios/", "docs/", "Makefile"];

/** For a `Chart.yaml`: the paths of the chart's tests and examples, and of the charts that it downloaded. */
export function pathsNotDeployed({ path, text }: SourceText): string[] {
  const downloaded = itemsOf(nodeAt(parseYaml(text).root, "dependencies"))
    .filter((chart) => /^(?:https?|oci):/.test(stringOf(nodeAt(chart, "repository")) ?? ""))
    .map((chart) => `charts/${stringOf(nodeAt(chart, "name")) ?? ""}/`);
  // In a project's own chart, `ci` may be an environment.
  const isPublished = /^(?:home|sources|maintainers):/m.test(text);
  return [...(isPublished ? CHART_SAMPLES : []), ...downloaded].map(
    (name) => path.slice(0, -"Chart.yaml".length) + name,
  );
}

export function hasComponents(node: ConfigNode): boolean {
  return COMPONENTS.some((name) => entryOf(node, name) !== undefined);
}

/** `loki`, `mimir` or `tempo`, if these are the values of its chart. */
export function chartOfValues(values: ObjectNode): string | undefined {
  return ["tempo", "loki", "mimir"].find((system) => {
    const own = objectOf(nodeAt(values, system));
    return own !== undefined && (hasComponents(values) || CHART_KEYS.some((key) => entryOf(own, key)));
  });
}

/**
 * The blocks that reach the config of Loki or Mimir. Source: `config` in values.yaml of the charts loki and
 * mimir-distributed. Bitnami's charts say `configuration`.
 */
const READ_BY_CHART = [
  /\b(?:loki|mimir)\.structuredConfig\.memberlist$/,
  /\b(?:config|configuration|overrideConfiguration)\.memberlist$/,
  /\bloki\.(?:memberlistConfig|extraMemberlistConfig)$/,
];

export function isReadByChart(path: readonly string[]): boolean {
  return READ_BY_CHART.some((place) => place.test(path.join(".")));
}

/** Where Grafana's chart takes a ring's settings. */
export function ringBlockOf(chart: string): string {
  return `${chart}.structuredConfig.memberlist`;
}

/** Where the settings at `path`, an entry of `parent`, belong if the chart ignores them. Tempo's chart sets a label itself. */
export function placeInsteadOf(
  path: readonly string[],
  parent: ObjectNode,
  chart: string | undefined,
): string | undefined {
  const isReplaced = (objectOf(nodeAt(parent, "memberlistConfig"))?.entries.length ?? 0) > 0;
  if (path.at(-1) === "extraMemberlistConfig" && isReplaced) return "loki.memberlistConfig";

  if (chart !== "loki" && chart !== "mimir") return undefined;
  return isReadByChart(path) ? undefined : ringBlockOf(chart);
}

/** Where a fix can insert a ring's settings. */
export interface RingPlace {
  /** The entry to insert before. */
  readonly first: Span;
  /** The parent keys that the fix has to create. */
  readonly missing: readonly string[];
}

/** The insertion point in each set of values for Grafana's Loki or Mimir chart. Other charts have other layouts. */
export function ringPlaces(root: ConfigNode, system: string): readonly RingPlace[] {
  if (system !== "loki" && system !== "mimir") return [];
  return findBelow(root, (values) => {
    const own = nodeAt(values, system);
    const isOfChart = CHART_KEYS.some((key) => entryOf(own, key));
    return isOfChart ? placeBelow(own, ["structuredConfig", "memberlist"]) : undefined;
  });
}

function placeBelow(node: ConfigNode | undefined, keys: readonly string[]): RingPlace[] {
  const [key, ...rest] = keys;
  const inner = key === undefined ? undefined : nodeAt(node, key);
  if (inner !== undefined) return placeBelow(inner, rest);
  const first = objectOf(node)?.entries[0];
  return first === undefined ? [] : [{ first: first.span, missing: keys }];
}

const LABEL_FLAG = /^--?memberlist\.cluster-label=(.*)$/;

/** The label in the `extraArgs` of `global` or of a component: a list of flags, or for Mimir a map. */
export function readLabelFlag(document: ConfigDocument, values: ObjectNode): Assignment[] {
  const components = values.entries.filter(({ keys }) => !/^(?:loki|mimir|tempo)-/.test(keys[0]?.text ?? ""));
  return components
    .flatMap(({ value }) => {
      const args = nodeAt(value, "extraArgs");
      const inMap = nodeAt(args, "memberlist.cluster-label");
      if (inMap !== undefined) return [{ node: inMap, label: stringOf(inMap) }];
      return itemsOf(args).map((node) => ({ node, label: LABEL_FLAG.exec(stringOf(node) ?? "")?.[1] }));
    })
    .flatMap(({ node, label }) => {
      const at = document.locate(node.span);
      return label === undefined
        ? []
        : wordAssignment("cluster_label", label, at, at, "-memberlist.cluster-label", "flag");
    })
    .slice(0, 1);
}

/** Synthetic settings: the replication factor in a chart's values, and how many ingesters they start. */
export const CHART_FACTOR = "chart's replication factor";
export const CHART_INGESTERS = "chart's ingesters";

/** A later key overrides an earlier one. */
const FACTORS = [
  "loki.commonconfig.replication_factor",
  "loki.structuredconfig.common.replication_factor",
  "loki.ingester.lifecycler.ring.replication_factor",
  "loki.structuredconfig.ingester.lifecycler.ring.replication_factor",
  "mimir.structuredconfig.ingester.ring.replication_factor",
  "ingester.config.replication_factor",
];

/** The components that take writes, each with the `deploymentMode` in which Loki's chart starts it. */
const MODES: Readonly<Record<string, string>> = {
  singlebinary: "SingleBinary",
  write: "SimpleScalable",
  ingester: "Distributed",
};

/** Empty unless the values fix the number of ingesters. The charts' defaults change between versions. */
export function readRingSize(document: ConfigDocument, values: ObjectNode): Assignment[] {
  const all = readAssignments({ ...document, root: values });
  const settings = new Assignments(all);
  const valueOf = (key: string): unknown => known(settings.scalar(key));

  const [writer, another] = Object.keys(MODES).filter(
    (name) => settings.has(`${name}.replicas`) && valueOf(`${name}.replicas`) !== 0,
  );
  if (writer === undefined || another !== undefined) return [];

  const mode = valueOf("deploymentmode");
  const isDeployed = mode === undefined || mode === MODES[writer];
  const isScaled = ["autoscaling", "kedaautoscaling"].some(
    (key) => valueOf(`${writer}.${key}.enabled`) === true,
  );
  // Each zone gets a pod of its own. Only Tempo's chart has no zones by default.
  const hasZones =
    writer === "ingester" &&
    (valueOf("ingester.zoneawarereplication.enabled") ??
      !settings.has("ingester.config.replication_factor")) !== false;
  // A write then goes to a partition of Kafka, whatever the factor.
  const usesKafka = valueOf("mimir.structuredconfig.ingest_storage.enabled") ?? valueOf("kafka.enabled");
  if (!isDeployed || isScaled || hasZones || usesKafka === true) return [];

  return [...renamed(all, FACTORS, CHART_FACTOR), ...renamed(all, [`${writer}.replicas`], CHART_INGESTERS)];
}

/** The store of each ring in a config or in a chart's values. */
export function readStores(document: ConfigDocument, root: ObjectNode): Assignment[] {
  return readAssignments({ ...document, root }, true)
    .filter(({ key }) => key.endsWith(".kvstore.store"))
    .map((store) => ({ ...store, key: KV_STORE }));
}

/** A setting whose value the chart computes. */
export function ofChart(key: string, text: string, at: Location): Assignment {
  return {
    ...wordAssignment(key, text, at, at, "chart", "file"),
    node: { kind: "unknown", span: at.span, text },
  };
}
