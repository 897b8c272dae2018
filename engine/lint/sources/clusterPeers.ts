/**
 * Reads the clusters that an operator or a chart builds from a few fields: the Prometheus operator's
 * Alertmanager, and Alloy.
 */
import { readAssignments, type Assignment, type ConfigDocument } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { Location, SourceText } from "../model/source.ts";
import { entryOf, findBelow, itemsOf, nodeAt, objectOf, stringOf, type ObjectNode } from "../parse/tree.ts";
import { ofChart } from "./charts.ts";
import { namespaceOf } from "./kubernetes.ts";

export function readAlertmanagerResource(source: SourceText, document: ConfigDocument): Fragment[] {
  const { root } = document;
  const spec = objectOf(nodeAt(root, "spec"));
  const isOfOperator = stringOf(nodeAt(root, "apiVersion"))?.startsWith("monitoring.coreos.com/") === true;
  if (spec === undefined || !isOfOperator || stringOf(nodeAt(root, "kind")) !== "Alertmanager") return [];
  return [{ ...readAlertmanager(source, { ...document, root: spec }), namespace: namespaceOf(root) }];
}

/** `alertmanagerSpec` of kube-prometheus-stack and `alloy.clustering` of Alloy's chart, at any depth. */
export function readPeerValues(source: SourceText, document: ConfigDocument): readonly Fragment[] {
  if (!source.find(/alertmanagerSpec|clustering/)) return [];
  return findBelow(document.root, (node) => {
    const spec = objectOf(nodeAt(node, "alertmanagerSpec"));
    if (spec !== undefined && ["additionalPeers", "clusterLabel"].some((key) => entryOf(spec, key)))
      return [readAlertmanager(source, { ...document, root: spec })];
    const clustering = objectOf(nodeAt(node, "alloy", "clustering"));
    // Flags override these values, and are read as a command line.
    const flags = itemsOf(nodeAt(node, "alloy", "extraArgs")).map((flag) => stringOf(flag) ?? "");
    if (flags.some((flag) => /^--cluster\.(?:join-addresses|discover-peers|name)\b/.test(flag))) return [];
    return clustering && readAlloy(source, { ...document, root: clustering });
  });
}

/** Without `clusterLabel`, the operator makes a label of namespace and name. */
function readAlertmanager(source: SourceText, spec: ConfigDocument): Fragment {
  const at = homeOf(spec);
  const label = renamed(spec, "clusterLabel", "cluster_label");
  return clusterOf(source, "alertmanager", at, [
    ofChart("join_members", "the operator's own peers", at),
    ...renamed(spec, "additionalPeers", "join_members"),
    ...(label.length > 0 ? label : [ofChart("cluster_label", "the resource's name", at)]),
  ]);
}

function readAlloy(source: SourceText, clustering: ConfigDocument): Fragment[] {
  const at = homeOf(clustering);
  const enabled = nodeAt(clustering.root, "enabled");
  const label = renamed(clustering, "name", "cluster_label");
  // A file that only sets the name adds to the one that turns clustering on.
  if (enabled === undefined) return label.length > 0 ? [clusterOf(source, "alloy", at, label)] : [];
  if (enabled.kind === "boolean" && !enabled.value) return [];
  return [clusterOf(source, "alloy", at, [ofChart("join_members", "the chart's own members", at), ...label])];
}

function homeOf(document: ConfigDocument): Location {
  return document.locate(document.root.entries[0]?.span ?? document.root.span);
}

/** The field as a setting with that key; nothing if it is absent or empty. */
function renamed(document: ConfigDocument, field: string, key: string): Assignment[] {
  const entry = entryOf(document.root, field);
  if (entry === undefined || stringOf(entry.value) === "") return [];
  const root: ObjectNode = { ...document.root, entries: [entry] };
  return readAssignments({ ...document, root })
    .slice(0, 1)
    .map((assignment) => ({ ...assignment, key }));
}

function clusterOf(source: SourceText, system: string, home: Location, assignments: Assignment[]): Fragment {
  return {
    path: source.path,
    id: `${source.path}#${system}@${home.span.start}`,
    products: ["memberlist"],
    system,
    assignments,
    home,
    alone: "closedAgent",
    nameScope: "",
    isTemplate: false,
  };
}
