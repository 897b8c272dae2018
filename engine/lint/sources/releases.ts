/** Reads Helm releases in Argo CD, Flux, Helmfile and Terraform: a chart's name and its values. */
import type { Assignment, ConfigDocument } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { SourceText, Location } from "../model/source.ts";
import { nested } from "../parse/literals.ts";
import {
  entryOf,
  findBelow,
  itemsOf,
  nodeAt,
  objectOf,
  stringOf,
  type ConfigEntry,
  type ConfigNode,
  type ObjectNode,
  type Span,
  type StringNode,
} from "../parse/tree.ts";
import { hasComponents, ofChart, readLabelFlag, readRingSize, readStores } from "./charts.ts";
import { valuesIn } from "./embedded.ts";
import { readHelmValues } from "./helm.ts";
import { readMemberlist, RING_STORE } from "./memberlist.ts";
import { withoutCommentLines } from "./shell.ts";

/** Charts that create a ring without a label, unless their values set one. */
const RING_CHARTS: ReadonlyMap<string, string> = new Map([
  ["loki", "loki"],
  ["loki-distributed", "loki"],
  ["loki-simple-scalable", "loki"],
  ["mimir-distributed", "mimir"],
  ["tempo-distributed", "tempo"],
  ["grafana-loki", "loki"],
  ["grafana-mimir", "mimir"],
  ["grafana-tempo", "tempo"],
]);

/** `withoutRing` lists the values files that have no memberlist settings, by the paths that a release would use. */
export function readReleases(
  source: SourceText,
  document: ConfigDocument,
  withoutRing: ReadonlySet<string> = new Set(),
): readonly Fragment[] {
  return findBelow(document.root, (node) => {
    const chart = chartOf(node);
    if (chart === undefined) return undefined;
    const namespace = nodeAt(node, "targetNamespace") ?? nodeAt(node, "namespace");
    return readRelease(source, document, node, chart, withoutRing).map((fragment) =>
      namespace?.kind === "string" && !hasPlaceholder(namespace.value)
        ? { ...fragment, namespace: namespace.value }
        : fragment,
    );
  });
}

/**
 * `chart: loki`, `chart: { spec: { chart: loki } }` of Flux, or `{ name: loki, releaseName: … }` of Kustomize's
 * `helmCharts`.
 */
function chartOf(node: ObjectNode): StringNode | undefined {
  const ofKustomize = ["releaseName", "valuesFile", "valuesInline"].some(
    (key) => entryOf(node, key) !== undefined,
  );
  const chart = entryOf(node, "chart")?.value ?? (ofKustomize ? entryOf(node, "name")?.value : undefined);
  const name = nodeAt(chart, "spec", "chart") ?? chart;
  return name?.kind === "string" && name.value !== "" ? name : undefined;
}

function readRelease(
  source: SourceText,
  document: ConfigDocument,
  release: ObjectNode,
  chart: StringNode,
  withoutRing: ReadonlySet<string>,
): Fragment[] {
  const name = /[^/]*$/.exec(chart.value)?.[0] ?? "";
  const ring = RING_CHARTS.get(name);
  // A chart of any other name may have these as sub-charts.
  if (!source.find(/consul|loki|tempo|mimir|cortex|pyroscope|memberlist/)) return [];

  const given = givenValues(source, release, withoutRing);
  const root: ObjectNode = { kind: "object", span: release.span, entries: merged(given.objects) };
  const within = `${source.path}#${chart.span.start}`;
  const inside: ConfigDocument = { ...document, root };

  const rings = readMemberlist(source, inside, { isOpen: given.hasOthers, within, chart: ring });
  const isOfConsul = name.includes("consul") || entryOf(root, "consul") !== undefined;
  const found = [...(isOfConsul ? readHelmValues(source, inside, within) : []), ...rings];
  if (ring === undefined) return found;

  // Without its own join list, the ring uses the chart's.
  const at = document.locate(chart.span);
  const join = ofChart("join_members", `${name}'s own members`, at);
  const version = stringOf(
    nodeAt(release, "chart", "spec", "version") ??
      nodeAt(release, "version") ??
      nodeAt(release, "targetRevision"),
  );
  const label = setsLabel(name, version) ? [ofChart("cluster_label", "the release's name", at)] : [];

  const hasJoinList = rings.some(({ assignments }) => assignments.some(({ key }) => key === join.key));
  // The chart's join list is in its template of the config, which the values may replace.
  const hasOwnConfig = rings.some(({ assignments }) => assignments.some(({ key }) => key === RING_STORE));
  if (hasJoinList || hasOwnConfig) return found;

  const [own] = rings;
  const defaults: Fragment = {
    path: source.path,
    id: `${within}#defaults`,
    products: ["memberlist"],
    system: ring,
    assignments: [
      join,
      ...label,
      ...(own?.assignments ?? [
        ...readLabelFlag(inside, root),
        ...readRingSize(inside, root),
        ...readStores(inside, root),
      ]),
    ],
    home: at,
    alone: given.hasOthers ? "agent" : "closedAgent",
    nameScope: "",
    isTemplate: given.hasOthers,
  };
  return [...found.filter((fragment) => fragment !== own), defaults];
}

/** Source: grafana/helm-charts, tempo-distributed 1.21.0. Without a version, Helm takes the newest. */
function setsLabel(chart: string, version = ""): boolean {
  return chart === "tempo-distributed" && !/^[v~=]?(?:0\.|1\.(?:1?\d|20)\.)/.test(version);
}

/** The ring of a chart whose release is in no file that was read. */
function chartDefault(
  source: SourceText,
  system: string,
  at: Location,
  size: readonly Assignment[] = [],
): Fragment {
  const mayHaveLabel =
    system === "tempo" || /\bcluster[-_]label(?![-_]verification)/i.test(withoutCommentLines(source.text));
  const label = mayHaveLabel ? [ofChart("cluster_label", "a label", at)] : [];
  return {
    path: source.path,
    id: `${source.path}#chart of ${system}`,
    products: ["memberlist"],
    system,
    assignments: [ofChart("join_members", "the chart's own members", at), ...label, ...size],
    home: at,
    alone: "closedAgent",
    nameScope: "",
    isTemplate: false,
    isChartDefault: true,
  };
}

function ringsOf(chart: string): readonly string[] {
  return chart === "lgtm-distributed" ? ["loki", "mimir", "tempo"] : [RING_CHARTS.get(chart) ?? []].flat();
}

/**
 * Finds commands such as `helm install logs grafana/loki`, also through a variable or function. An image of
 * that name would have a tag.
 */
export function readChartMentions(source: SourceText): Fragment[] {
  if (!/\bhelm/i.test(source.text)) return [];
  const charts = withoutCommentLines(source.text).matchAll(
    /(?<![\w/.])(?:grafana|bitnami)[\w-]{0,20}\/([a-z-]+)(?![\w:/.-])/g,
  );
  const first = new Map([...charts].reverse().map((match) => [match[1], match]));
  return [...first.values()].flatMap(({ 0: whole, 1: chart = "", index }) =>
    ringsOf(chart).map((system) => chartDefault(source, system, source.where(index, index + whole.length))),
  );
}

/** Finds charts with a ring from their values (top-level or in an umbrella chart) or from `Chart.yaml` dependencies. */
export function readChartValues(source: SourceText, document: ConfigDocument): Fragment[] {
  const { root } = document;
  const isRootOfChart = hasComponents(root);
  const byValues = root.entries.flatMap(({ keys: [key], value }) => {
    const system = /^(loki|mimir|tempo)(?:-distributed)?$/.exec(key?.text ?? "")?.[1];
    const enabled = nodeAt(value, "enabled");
    const isOff = enabled?.kind === "boolean" && !enabled.value;
    const values = isRootOfChart ? root : objectOf(value);
    if (key === undefined || system === undefined || isOff || values === undefined || !hasComponents(values))
      return [];
    return [
      chartDefault(source, system, document.locate(key.span), [
        ...readRingSize(document, values),
        ...readStores(document, values),
      ]),
    ];
  });

  const byName = itemsOf(nodeAt(root, "dependencies")).flatMap((dependency) => {
    const name = nodeAt(dependency, "name");
    if (name?.kind !== "string" || entryOf(dependency, "repository") === undefined) return [];
    return ringsOf(name.value).map((system) => chartDefault(source, system, document.locate(name.span)));
  });

  // A comment above the values often shows the install command.
  const noted = source.find(/^#.{0,200}\bhelm (?:install|upgrade)\b.{0,200}\bgrafana[\w-]*\/([a-z-]+)/m);
  const byNote = ringsOf(noted?.[1] ?? "").map((system) => chartDefault(source, system, source.firstLine()));

  return [...byValues, ...byName, ...byNote];
}

interface GivenValues {
  readonly objects: readonly ObjectNode[];
  /** Whether more values come from a file or a secret. */
  readonly hasOthers: boolean;
}

function givenValues(source: SourceText, release: ObjectNode, withoutRing: ReadonlySet<string>): GivenValues {
  const helm = entryOf(release, "helm")?.value;
  const nodes = [release, helm].flatMap((holder) =>
    ["values", "valuesObject", "valuesInline"].flatMap((key) => entryOf(holder, key)?.value ?? []),
  );
  const objects = nodes.flatMap((node) => valuesIn(source, node));
  const sets = [...setsIn(release, "set"), ...setsIn(objectOf(helm), "parameters")];

  const mayHaveRing = (node: ConfigNode): boolean => !withoutRing.has(fileIn(source.slice(node.span)));
  const fileKeys = ["valueFiles", "valuesFrom", "valuesFiles", "valuesFile", "additionalValuesFiles"];
  const namesOtherFiles = fileKeys.some((key) =>
    [release, helm].some((holder) => {
      const files = entryOf(holder, key)?.value;
      return (
        files !== undefined && (files.kind === "list" ? files.items.some(mayHaveRing) : mayHaveRing(files))
      );
    }),
  );
  const hasFilesAsValues = nodes.some((node) =>
    [node, ...itemsOf(node)].some((each) => isFile(each) && mayHaveRing(each)),
  );

  return {
    objects: [...objects, ...(sets.length > 0 ? [objectWith(nested(sets), release.span)] : [])],
    hasOthers: namesOtherFiles || hasFilesAsValues,
  };
}

/** Extracts `values.yaml` from `./values.yaml` or from Terraform's `file("${path.module}/values.yaml")`. */
function fileIn(written: string): string {
  const read = /^\(\s*"([^"]+)"/.exec(written)?.[1];
  return (read ?? written.replace(/["']/g, "")).replace(/^(?:\.|\$\{path\.\w+\})\//, "");
}

/** `values/loki.yaml` in place of values, or an expression that reads them. */
function isFile(node: ConfigNode): boolean {
  return node.kind === "unknown" || (node.kind === "string" && !node.value.includes(":"));
}

/** Reads one or more `set { name = "a.b", value = 1 }` blocks, or a list of such objects. */
function setsIn(holder: ObjectNode | undefined, key: string): ConfigEntry[] {
  const blocks = holder?.entries.filter(({ keys }) => keys[0]?.text === key) ?? [];
  return blocks
    .flatMap(({ value }) => (value.kind === "list" ? value.items : [value]))
    .flatMap((block) => {
      const name = entryOf(block, "name");
      const value = entryOf(block, "value")?.value;
      const text = stringOf(name?.value);
      if (name === undefined || value === undefined || text === undefined) return [];
      return [{ keys: [{ text, span: name.value.span }], value: typed(value), span: block.span }];
    });
}

/** Helm reads `"false"` of `--set` as a boolean. */
function typed(value: ConfigNode): ConfigNode {
  const isSwitch = value.kind === "string" && /^(?:true|false)$/.test(value.value);
  return isSwitch ? { kind: "boolean", span: value.span, value: value.value === "true" } : value;
}

function objectWith(entries: readonly ConfigEntry[], span: Span): ObjectNode {
  return { kind: "object", span, entries };
}

/** Later values win, block by block. */
function merged(objects: readonly ObjectNode[]): ConfigEntry[] {
  const entries = new Map<string, ConfigEntry>();
  for (const entry of objects.flatMap((object) => object.entries)) {
    const name = entry.keys[0]?.text ?? "";
    const before = entries.get(name);
    const areBlocks = before?.value.kind === "object" && entry.value.kind === "object";
    const value = areBlocks ? objectWith(merged([before.value, entry.value]), entry.value.span) : entry.value;
    entries.set(name, { ...entry, value });
  }
  return [...entries.values()];
}
