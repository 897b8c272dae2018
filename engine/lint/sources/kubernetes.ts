/**
 * Reads Kubernetes manifests: pods that run an agent, the ConfigMaps that they mount, and the names that
 * services give them.
 */
import { bytesFromBase64, textFromBytes } from "../../base/bytes.ts";
import { t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import { folderOf } from "../fileNames.ts";
import type { AgentAddress } from "../model/agent.ts";
import { fileDocument, type ConfigDocument } from "../model/assignments.ts";
import {
  launchOf,
  type Fragment,
  type HeadlessService,
  type LabelledPods,
  type Launch,
  type PodLabels,
  type UnreadLocation,
} from "../model/facts.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { SourceText } from "../model/source.ts";
import { parseConfig } from "../parse/language.ts";
import {
  entryOf,
  itemsOf,
  nodeAt,
  objectOf,
  stringOf,
  type ConfigNode,
  type ObjectNode,
} from "../parse/tree.ts";
import { containerCommands, startedBy, variablesOf } from "./containers.ts";
import { embeddedDocument, embeddedSource } from "./embedded.ts";
import { readFragment } from "./fragment.ts";
import { readMemberlist } from "./memberlist.ts";
import { mentionsJoin } from "./programCode.ts";

/** Whether the document is an object of Kubernetes. */
export function isManifest(root: ObjectNode): boolean {
  return entryOf(root, "apiVersion") !== undefined && entryOf(root, "kind") !== undefined;
}

/** The deepest nesting of wrappers that is searched. */
const DEPTH_MAX = 12;

/**
 * The object and all objects inside it, such as the items of a `List` or the `objects` of an OpenShift Template. An
 * object is skipped if its owner is also present, because it repeats the owner's settings.
 */
export function objectsIn(root: ObjectNode): ObjectNode[] {
  const below = (node: ConfigNode, depth: number): ObjectNode[] => {
    if (depth > DEPTH_MAX) return [];
    const children = objectOf(node)?.entries.map(({ value }) => value) ?? itemsOf(node);
    const inside = children.flatMap((child) => below(child, depth + 1));
    const isObject = node.kind === "object" && isManifest(node) && entryOf(node, "metadata") !== undefined;
    return isObject ? [node, ...inside] : inside;
  };
  const objects = [...new Set([root, ...below(root, 0)])];
  const uids = new Set(objects.flatMap((object) => stringOf(nodeAt(object, "metadata", "uid")) ?? []));
  const isOwned = (object: ObjectNode): boolean =>
    itemsOf(nodeAt(object, "metadata", "ownerReferences")).some((owner) =>
      uids.has(stringOf(nodeAt(owner, "uid")) ?? ""),
    );
  return objects.filter((object) => !isOwned(object));
}

/** Undefined if the object names none, or a template computes it. */
export function namespaceOf(object: ObjectNode): string | undefined {
  const node = nodeAt(object, "metadata", "namespace");
  return node?.kind === "string" && !hasPlaceholder(node.value) ? node.value : undefined;
}

/** The agents that the object's pods start. */
export function readWorkload(source: SourceText, document: ConfigDocument): Launch[] {
  const spec = nodeAt(document.root, "spec", "template", "spec") ?? nodeAt(document.root, "spec");
  return itemsOf(entryOf(spec, "containers")?.value).flatMap((container) => {
    const started = startedBy({
      image: stringOf(entryOf(container, "image")?.value) ?? "",
      commands: containerCommands(source, document, container, ["command", "args"]),
      variables: variablesOf(source, document, entryOf(container, "env")?.value),
      home: document.locate(container.span),
    });
    if (started === undefined) return [];

    const { line, embedded } = started;
    const nameScope = scopeOf(source);
    const own = {
      embedded,
      configMaps: configMapsOf(spec, container),
      namespace: namespaceOf(document.root),
      names: namesOf(document, nameScope),
      nameScope,
    };
    return [{ ...launchOf(source.path, [line], line.at), ...own }];
  });
}

/** A folder of manifests counts as one Kubernetes cluster. */
function scopeOf(source: SourceText): string {
  return `kubernetes:${folderOf(source.path)}`;
}

function configMapsOf(spec: ConfigNode | undefined, container: ConfigNode): string[] {
  const volumes = itemsOf(entryOf(spec, "volumes")?.value).map(
    (volume) => nodeAt(volume, "configMap", "name") ?? nodeAt(volume, "secret", "secretName"),
  );
  const variables = itemsOf(entryOf(container, "env")?.value).map((item) =>
    nodeAt(item, "valueFrom", "configMapKeyRef", "name"),
  );
  return [...volumes, ...variables].flatMap((node) => stringOf(node) ?? []);
}

const REPLICAS_MAX = 10;

/** The pods' DNS names, such as `consul-0.consul`, with each form of the namespace suffix. */
function namesOf(document: ConfigDocument, scope: string): AgentAddress[] {
  const { root } = document;
  const name = stringOf(nodeAt(root, "metadata", "name"));
  const service = nodeAt(root, "spec", "serviceName");
  const serviceName = stringOf(service);
  if (name === undefined || service === undefined || serviceName === undefined) return [];
  const replicas = nodeAt(root, "spec", "replicas");
  const count = Math.min(REPLICAS_MAX, replicas?.kind === "number" ? replicas.value : 1);
  const namespace = stringOf(nodeAt(root, "metadata", "namespace")) ?? "default";
  const pods = Array.from({ length: count }, (_, index) => `${name}-${index}.${serviceName}`);
  const suffixes = ["", `.${namespace}`, `.${namespace}.svc`, `.${namespace}.svc.cluster.local`];
  const at = document.locate(service.span);
  return [serviceName, ...pods].flatMap((host) =>
    suffixes.map((suffix) => ({ host: host + suffix, isName: true, plane: "both" as const, scope, at })),
  );
}

/** The entries of a ConfigMap that are an agent's config. */
export function readConfigMap(source: SourceText, document: ConfigDocument): Fragment[] {
  const { root } = document;
  const name = stringOf(nodeAt(root, "metadata", "name")) ?? "";
  const entries = objectOf(entryOf(root, "data")?.value)?.entries ?? [];

  return entries.flatMap(({ keys, value }) => {
    const key = keys[0]?.text ?? "";
    if (value.kind !== "string" || !/\.(?:json|hcl|config)$/.test(key)) return [];

    const { document: inside, isJson, isTemplate } = embeddedDocument(embeddedSource(source, value), key);
    const fragment = readFragment(source, inside, isJson, isTemplate);
    if (fragment === undefined) return [];

    const isAgent = fragment.assignments.some(({ key: setting }) =>
      /^data_dir$|^(?:retry|start)_join/.test(setting),
    );
    return [
      {
        ...fragment,
        id: `${source.path}#${name}/${key}@${root.span.start}`,
        namespace: namespaceOf(root),
        configMap: name,
        alone: isAgent ? ("agent" as const) : ("part" as const),
        home: document.locate(keys[0]?.span ?? value.span),
        nameScope: scopeOf(source),
      },
    ];
  });
}

/** The entries of a ConfigMap that configure Loki, Tempo, Mimir or Cortex. */
export function readMemberlistMap(source: SourceText, document: ConfigDocument): Fragment[] {
  const { root } = document;
  const name = stringOf(nodeAt(root, "metadata", "name")) ?? "";
  const entries = objectOf(nodeAt(root, "data") ?? nodeAt(root, "stringData"))?.entries ?? [];
  return entries.flatMap(({ keys, value }) => {
    const key = keys[0]?.text ?? "";
    if (value.kind !== "string" || !/\.ya?ml$/.test(key) || !value.value.includes("memberlist")) return [];
    const embedded = embeddedSource(source, value);
    const inside = fileDocument(embedded, parseConfig("", embedded.text, "yaml").root);
    const rings = readMemberlist(source, inside, { within: `${source.path}#${name}/${key}` });
    return rings.map((ring) => ({
      ...ring,
      id: `${ring.id}@${root.span.start}`,
      configMap: name,
      namespace: namespaceOf(root),
    }));
  });
}

/** The service, if it is headless and for gossip. It is skipped if its selector has a placeholder. */
export function readHeadlessService(document: ConfigDocument): HeadlessService[] {
  const { root } = document;
  const name = stringOf(nodeAt(root, "metadata", "name"));
  const selector = nodeAt(root, "spec", "selector");
  const labels = labelsOf(selector);
  const isHeadless = stringOf(nodeAt(root, "spec", "clusterIP")) === "None";
  if (stringOf(nodeAt(root, "kind")) !== "Service" || !isHeadless) return [];
  if (name === undefined || selector === undefined || labels === undefined) return [];

  const ports = itemsOf(nodeAt(root, "spec", "ports")).map((port) => entryOf(port, "port")?.value);
  const isGossip = ports.some(
    (port) => port?.kind === "number" && port.value === PRODUCTS.memberlist.gossipPort,
  );
  if (!isGossip && !/gossip|memberlist/.test(name)) return [];

  return [
    {
      name,
      namespace: stringOf(nodeAt(root, "metadata", "namespace")),
      selector: labels,
      at: document.locate(selector.span),
    },
  ];
}

/** The pods of a workload, such as a Deployment or StatefulSet, that run a memberlist system. */
export function readLabelledPods(document: ConfigDocument): LabelledPods[] {
  const { root } = document;
  const name = nodeAt(root, "metadata", "name");
  const template = nodeAt(root, "spec", "template");
  const labels = labelsOf(nodeAt(template, "metadata", "labels"));
  const containers = itemsOf(nodeAt(template, "spec", "containers"));
  const images = containers.flatMap((container) => stringOf(entryOf(container, "image")?.value) ?? []);
  const system = RING_SYSTEMS.find((candidate) => images.some((image) => runs(image, candidate)));
  if (name === undefined || labels === undefined || system === undefined) return [];
  return [
    {
      system,
      namespace: stringOf(nodeAt(root, "metadata", "namespace")),
      labels,
      at: document.locate(name.span),
    },
  ];
}

/** `grafana/loki:3.0`, `tempo@sha256:…`, `grafana/mimir-distroless`. */
function runs(image: string, system: string): boolean {
  const name = /([^/:@]+)(?:[:@].*)?$/.exec(image)?.[1] ?? "";
  return name === system || name.startsWith(`${system}-`);
}

/** The labels; undefined if any value isn't a literal string. */
function labelsOf(node: ConfigNode | undefined): PodLabels | undefined {
  if (node?.kind !== "object") return undefined;
  const labels = new Map<string, string>();
  for (const { keys, value } of node.entries) {
    const text = value.kind === "string" ? value.value : undefined;
    if (text === undefined || hasPlaceholder(text)) return undefined;
    labels.set(keys[0]?.text ?? "", text);
  }
  return labels;
}

/** A Secret holds its files in base64, where a finding would have no line. Its join lists count as unread. */
export function joinsInSecrets(source: SourceText): UnreadLocation[] {
  if (!/\bkind"?: *"?Secret\b/.test(source.text)) return [];
  return [...source.text.matchAll(/[A-Za-z\d+/]{24,}={0,2}/g)].flatMap(({ 0: text, index }) => {
    const bytes = bytesFromBase64(text);
    if (!bytes.ok || !mentionsJoin(textFromBytes(bytes.value))) return [];
    return [
      { at: source.where(index, index + 1), what: t`this Secret has a join list in base64`, join: "fixed" },
    ];
  });
}
