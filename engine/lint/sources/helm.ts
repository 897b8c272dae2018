/**
 * Reads the values of the Consul Helm chart. One release gives up to two agents: its servers and its clients.
 */
import { readAssignments, type Assignment, type ConfigDocument } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import {
  entryOf,
  nodeAt,
  objectOf,
  stringOf,
  type ConfigEntry,
  type ConfigNode,
  type ObjectNode,
} from "../parse/tree.ts";
import { embeddedAssignments, embeddedSource } from "./embedded.ts";

/** Reads a values file, or the values of the release `within`; empty when they are of another chart. */
export function readHelmValues(
  source: SourceText,
  document: ConfigDocument,
  within = source.path,
): Fragment[] {
  const old = readOldChart(source, document);
  if (old !== undefined) return [old];

  const values = [document.root, objectOf(nodeAt(document.root, "consul"))].find(isConsulChart);
  if (values === undefined) return [];

  const shared = sharedSettings(document, values);
  const isNamed = nodeAt(values, "global", "datacenter") !== undefined;
  return (["server", "client"] as const).flatMap((role) => {
    const entry = entryOf(values, role);
    if (!runs(values, role) || (entry === undefined && role === "client")) return [];

    const assignments = [...shared, ...roleSettings(source, document, role, entry, values)];
    const home =
      entry === undefined ? source.firstLine() : document.locate(entry.keys[0]?.span ?? entry.span);
    return [
      {
        path: source.path,
        id: `${within}#${role}`,
        products: ["consul"],
        system: "consul",
        assignments,
        home,
        alone: isNamed ? "closedAgent" : "agent",
        nameScope: `helm:${within}`,
        isTemplate: false,
      },
    ];
  });
}

const GLOBAL_KEYS = ["datacenter", "gossipEncryption", "federation", "consulSidecarContainer", "acls"];

function isConsulChart(values: ObjectNode | undefined): boolean {
  const global = nodeAt(values, "global");
  const hasRole = ["server", "client", "connectInject", "syncCatalog"].some(
    (key) => entryOf(values, key) !== undefined,
  );
  const isNamed =
    stringOf(nodeAt(global, "name")) === "consul" || entryOf(values, "connectInject") !== undefined;
  return hasRole && (isNamed || GLOBAL_KEYS.some((key) => entryOf(global, key) !== undefined));
}

/** Whether the chart starts that role; clients are off unless asked for, since 1.0 of the chart. */
function runs(values: ObjectNode, role: "server" | "client"): boolean {
  const enabled = nodeAt(values, role, "enabled");
  if (enabled?.kind === "boolean") return enabled.value;
  const everything = nodeAt(values, "global", "enabled");
  const isOff = everything?.kind === "boolean" && !everything.value;
  const joins = entryOf(nodeAt(values, "client"), "join") !== undefined;
  // `client.join` suggests that the servers run outside this release.
  return role === "server" ? !isOff && (!joins || entryOf(values, "server") !== undefined) : joins;
}

function sharedSettings(document: ConfigDocument, values: ObjectNode): Assignment[] {
  const all = readAssignments({ ...document, root: values }).filter(({ node }) => isSet(node));
  const keys = all.filter(({ key }) => /(?:^|\.)(?:encrypt$|gossipencryption(?!\.loglevel))/.test(key));
  const joins = all.filter(
    ({ key }) => /^(?:global|server|client)\.(?:retry_?)?join$/.test(key) && key !== "client.join",
  );
  const encryption = entryOf(nodeAt(values, "global"), "gossipEncryption");
  const federation = nodeAt(values, "global", "federation");
  return [
    ...assign(document, "datacenter", entryOf(nodeAt(values, "global"), "datacenter")),
    ...hiddenKey(document, encryption),
    ...keys.map((setting) => ({ ...setting, key: INTENDED_KEY })),
    ...joins.map((setting) => ({ ...setting, key: MISPLACED_JOIN })),
    ...assign(document, "primary_datacenter", entryOf(federation, "primaryDatacenter")),
  ];
}

/** A synthetic setting for a value that asks for a gossip key, whether or not the chart makes one of it. */
export const INTENDED_KEY = "intended key";
/** A synthetic setting for a join list at a path that the chart ignores. */
export const MISPLACED_JOIN = "misplaced join";

/** Whether it is a value, not a block, that a chart's `if` takes for true. */
function isSet(node: ConfigNode | undefined): boolean {
  if (node === undefined || node.kind === "null" || node.kind === "object") return false;
  return node.kind === "list" ? node.items.length > 0 : node.kind === "unknown" || Boolean(node.value);
}

/** The key is in a Kubernetes secret, or the chart makes one: the agents have a key that no file shows. */
function hiddenKey(document: ConfigDocument, encryption: ConfigEntry | undefined): Assignment[] {
  const has = (name: string): boolean => isSet(nodeAt(encryption?.value, name));
  const isOn = has("autoGenerate") || (has("secretName") && has("secretKey"));
  if (encryption === undefined || !isOn) return [];
  const hidden: ConfigNode = { kind: "unknown", span: encryption.value.span, text: "a secret of Kubernetes" };
  return assign(document, "encrypt", { ...encryption, value: hidden });
}

function roleSettings(
  source: SourceText,
  document: ConfigDocument,
  role: "server" | "client",
  entry: ConfigEntry | undefined,
  values: ObjectNode,
): Assignment[] {
  const span = entry?.keys[0]?.span ?? values.entries[0]?.keys[0]?.span ?? { start: 0, end: 0 };
  const flag: ConfigEntry = {
    keys: [{ text: role, span }],
    value: { kind: "boolean", span, value: role === "server" },
    span,
  };

  const block = entry?.value;
  const federation = nodeAt(values, "global", "federation");
  const extra = entryOf(block, "extraConfig")?.value;
  return [
    ...assign(document, "server", flag),
    ...(role === "server"
      ? [
          ...assign(
            document,
            "bootstrap_expect",
            entryOf(block, "bootstrapExpect") ?? entryOf(block, "replicas"),
          ),
          ...assign(document, "primary_gateways", entryOf(federation, "primaryGateways")),
          ...assign(document, "connect.enable_mesh_gateway_wan_federation", entryOf(federation, "enabled")),
        ]
      : assign(document, "retry_join", entryOf(block, "join"))),
    ...(extra?.kind === "string"
      ? embeddedAssignments(embeddedSource(source, extra), `${role}.extraConfig`)
      : []),
  ];
}

function assign(document: ConfigDocument, key: string, entry: ConfigEntry | undefined): Assignment[] {
  if (entry === undefined) return [];
  const root: ObjectNode = { kind: "object", span: entry.span, entries: [entry] };
  return readAssignments({ ...document, root })
    .slice(0, 1)
    .map((assignment) => ({ ...assignment, key }));
}

/** The older chart `stable/consul`: servers only, settings in capitals. */
function readOldChart(source: SourceText, document: ConfigDocument): Fragment | undefined {
  const { root } = document;
  const keys = ["DatacenterName", "joinPeers", "joinWan"].filter((key) => entryOf(root, key) !== undefined);
  if (keys.length === 0 || (keys.length === 1 && entryOf(root, "Gossip") === undefined)) return undefined;

  const gossip = entryOf(root, "Gossip");
  const encrypt = nodeAt(gossip?.value, "Encrypt");
  const isOn = gossip !== undefined && !(encrypt?.kind === "boolean" && !encrypt.value);
  const hidden: ConfigNode = {
    kind: "unknown",
    span: gossip?.span ?? root.span,
    text: "a secret of Kubernetes",
  };

  return {
    path: source.path,
    id: `${source.path}#server`,
    products: ["consul"],
    system: "consul",
    assignments: [
      ...assign(document, "datacenter", entryOf(root, "DatacenterName")),
      ...(isOn ? assign(document, "encrypt", { ...gossip, value: hidden }) : []),
      ...assign(document, "retry_join", entryOf(root, "joinPeers")),
      ...assign(document, "retry_join_wan", entryOf(root, "joinWan")),
    ],
    home: source.firstLine(),
    alone: "agent",
    nameScope: `helm:${source.path}`,
    isTemplate: false,
  };
}
