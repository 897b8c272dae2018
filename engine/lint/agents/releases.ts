/** Releases of Helm charts, as Argo CD, Flux, Helmfile and Terraform keep them: a chart's name with the values it gets. */
import type { Document } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { Source } from "../model/source.ts";
import { nested } from "../parse/literals.ts";
import type { ConfigNode, Entry, ObjectNode, Span, StringNode } from "../parse/tree.ts";
import { valuesIn } from "./embedded.ts";
import { readHelmValues } from "./helm.ts";
import { readMemberlist } from "./memberlist.ts";
import { entryOf, foundBelow, itemsOf, nodeAt, objectOf, textOf } from "./nodes.ts";

/** Charts that bring a ring of their own without a label, unless their values say another thing. */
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

/** `withoutRing`: files of values, as the release names them, that say nothing of a ring. */
export function readReleases(
  source: Source,
  document: Document,
  withoutRing: ReadonlySet<string> = new Set(),
): readonly Fragment[] {
  return foundBelow(document.root, (node) => {
    const chart = chartOf(node);
    return chart === undefined ? undefined : readRelease(source, document, node, chart, withoutRing);
  });
}

/** `chart: loki`, `chart: { spec: { chart: loki } }` of Flux, or `{ name: loki, repo: … }` of Kustomize's `helmCharts`. */
function chartOf(node: ObjectNode): StringNode | undefined {
  const ofKustomize = entryOf(node, "releaseName") !== undefined && entryOf(node, "repo") !== undefined;
  const chart = entryOf(node, "chart")?.value ?? (ofKustomize ? entryOf(node, "name")?.value : undefined);
  const name = nodeAt(chart, "spec", "chart") ?? chart;
  return name?.kind === "string" && name.value !== "" ? name : undefined;
}

function readRelease(
  source: Source,
  document: Document,
  release: ObjectNode,
  chart: StringNode,
  withoutRing: ReadonlySet<string>,
): Fragment[] {
  const name = /[^/]*$/.exec(chart.value)?.[0] ?? "";
  const ring = RING_CHARTS.get(name);
  if (ring === undefined && !/consul|grafana|loki|tempo|mimir|cortex|pyroscope|alloy/.test(name)) return [];
  const given = givenValues(source, release, withoutRing);
  const root: ObjectNode = { kind: "object", span: release.span, entries: merged(given.objects) };
  const within = `${source.path}#${chart.span.start}`;
  const inside: Document = { ...document, root };
  const rings = readMemberlist(source, inside, given.hasOthers, within);
  const found = [...readHelmValues(source, inside, within), ...rings];
  if (ring === undefined) return found;
  // Without a list of its own, the ring has the chart's.
  const list = { kind: "unknown", span: chart.span, text: `${name}'s own members` } as const;
  const at = document.place(chart.span);
  const join = {
    key: "join_members",
    node: list,
    document,
    at,
    entry: at,
    written: "chart",
    from: "file",
  } as const;
  const lists = rings.filter(({ assignments }) => assignments.some(({ key }) => key === join.key));
  if (lists.length > 0) return found;
  const [own] = rings;
  const defaults: Fragment = {
    path: source.path,
    id: `${within}#defaults`,
    products: ["memberlist"],
    system: ring,
    assignments: [join, ...(own?.assignments ?? [])],
    home: at,
    alone: given.hasOthers ? "agent" : "closedAgent",
    nameScope: "",
    isTemplate: given.hasOthers,
  };
  return [...found.filter((fragment) => fragment !== own), defaults];
}

interface GivenValues {
  readonly objects: readonly ObjectNode[];
  /** Whether more values come from a file or a secret. */
  readonly hasOthers: boolean;
}

function givenValues(source: Source, release: ObjectNode, withoutRing: ReadonlySet<string>): GivenValues {
  const helm = entryOf(release, "helm")?.value;
  const nodes = [release, helm].flatMap((holder) =>
    ["values", "valuesObject"].flatMap((key) => entryOf(holder, key)?.value ?? []),
  );
  const objects = nodes.flatMap((node) => valuesIn(source, node));
  const sets = [...setsIn(release, "set"), ...setsIn(objectOf(helm), "parameters")];
  const isOpen = (node: ConfigNode): boolean => !withoutRing.has((textOf(node) ?? "").replace(/^\.\//, ""));
  const others = ["valueFiles", "valuesFrom", "valuesFiles", "valuesFile", "additionalValuesFiles"].some(
    (key) =>
      [release, helm].some((holder) => {
        const files = entryOf(holder, key)?.value;
        return files !== undefined && (files.kind === "list" ? files.items.some(isOpen) : isOpen(files));
      }),
  );
  const hasFiles = nodes.some((node) =>
    [node, ...itemsOf(node)].some((each) => isFile(each) && isOpen(each)),
  );
  return {
    objects: [...objects, ...(sets.length > 0 ? [objectWith(nested(sets), release.span)] : [])],
    hasOthers: others || hasFiles,
  };
}

/** `values/loki.yaml` in place of values, or an expression that reads them. */
function isFile(node: ConfigNode): boolean {
  return node.kind === "unknown" || (node.kind === "string" && !node.value.includes(":"));
}

/** `set { name = "a.b", value = 1 }`, once or often, or a list of such objects. */
function setsIn(holder: ObjectNode | undefined, key: string): Entry[] {
  const blocks = holder?.entries.filter(({ keys }) => keys[0]?.text === key) ?? [];
  return blocks
    .flatMap(({ value }) => (value.kind === "list" ? value.items : [value]))
    .flatMap((block) => {
      const name = entryOf(block, "name");
      const value = entryOf(block, "value")?.value;
      const text = textOf(name?.value);
      if (name === undefined || value === undefined || text === undefined) return [];
      return [{ keys: [{ text, span: name.value.span }], value: typed(value), span: block.span }];
    });
}

/** Helm reads `"false"` of `--set` as a boolean. */
function typed(value: ConfigNode): ConfigNode {
  const isSwitch = value.kind === "string" && /^(?:true|false)$/.test(value.value);
  return isSwitch ? { kind: "boolean", span: value.span, value: value.value === "true" } : value;
}

function objectWith(entries: readonly Entry[], span: Span): ObjectNode {
  return { kind: "object", span, entries };
}

/** Later values win, block by block. */
function merged(objects: readonly ObjectNode[]): Entry[] {
  const entries = new Map<string, Entry>();
  for (const entry of objects.flatMap((object) => object.entries)) {
    const name = entry.keys[0]?.text ?? "";
    const before = entries.get(name);
    const areBlocks = before?.value.kind === "object" && entry.value.kind === "object";
    const value = areBlocks ? objectWith(merged([before.value, entry.value]), entry.value.span) : entry.value;
    entries.set(name, { ...entry, value });
  }
  return [...entries.values()];
}
