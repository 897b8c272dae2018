/** Reads a container in any format: its image, command and variables determine which agent it starts. */
import type { Agent } from "../model/agent.ts";
import { innerSpan, type Assignment, type ConfigDocument } from "../model/assignments.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { SourceText, Location } from "../model/source.ts";
import { entryOf, itemsOf, stringOf, type ConfigNode, type StringNode } from "../parse/tree.ts";
import { readCommandLine, unjudged, wordAssignment, type CommandLine, type Word } from "./commandLine.ts";
import { embeddedAssignments, embeddedSource } from "./embedded.ts";
import { hasKnownFlags, programOf, versionOf } from "./programs.ts";
import { FOLDED, readShell } from "./shell.ts";

export interface Variable {
  readonly name: string;
  readonly value: SourceText;
  readonly at: Location;
}

export interface Started {
  readonly line: CommandLine;
  /** Settings from its environment variables. They are merged like a file. */
  readonly embedded: readonly Assignment[];
}

/** The agent that the container starts. `home` is its location if the image needs no command. */
export function startedBy(container: {
  readonly image: string;
  readonly commands: readonly (readonly Word[])[];
  readonly variables: readonly Variable[];
  readonly home: Location;
}): Started | undefined {
  const { image, commands, variables, home } = container;
  const program = programOf(image);
  // A name without a slash is one of Docker's own images.
  const mayBeCustomImage = image === "" || /[/$]|consul|nomad/.test(image);
  const embedded = variables.flatMap(settingsOf);

  const isJudged = image === "" || (program !== undefined && hasKnownFlags(image));
  const line = commands
    .flatMap((words) => readCommandLine(words, { image: program, mayBeCustomImage }) ?? [])
    .map((each) => (isJudged ? each : unjudged(each)))
    .map((each) => (each.product === program?.product ? { ...each, version: versionOf(image) } : each))
    .find(({ kind }) => kind === "agent");
  // A custom image may contain config files, such as one that sets the datacenter.
  const mayHideSettings =
    program === undefined &&
    line?.product === "consul" &&
    ![...line.scalars, ...embedded].some(({ key }) => key === "datacenter");
  if (line !== undefined) return { line: mayHideSettings ? { ...line, hidesFlags: true } : line, embedded };

  // Images that are configured by variables start an agent by default.
  const isSetUpByVariables = commands.length === 0 && embedded.some(({ from }) => from === "flag");
  if (program === undefined || !isSetUpByVariables) return undefined;

  // Bitnami's image starts a server by default, so an agent with WAN joins must not be taken for a client.
  if (embedded.some(({ key, from }) => key === "retry_join_wan" && from === "flag"))
    embedded.unshift(wordAssignment("server", "${CONSUL_AGENT_MODE}", home, home, "server", "flag"));
  const none = { lists: [], scalars: [], configPaths: [], hidesFlags: false };
  return { line: { ...program, kind: "agent", ...none, at: home }, embedded };
}

/**
 * A container's command line, joined from `command` and `args`, followed by the commands that are quoted in
 * it.
 */
export function containerCommands(
  source: SourceText,
  document: ConfigDocument,
  container: ConfigNode,
  keys: readonly string[],
): (readonly Word[])[] {
  const parts = keys.flatMap((key) => {
    const node = entryOf(container, key)?.value;
    return node === undefined ? [] : [wordsOfNode(source, document, node)];
  });
  const whole = parts.flatMap(([words = []]) => words);
  return whole.length === 0 ? [] : [whole, ...parts.flatMap(([, ...inside]) => inside)];
}

/** The commands in a string or list. A list is one command, but its items may contain more, as after `sh -c`. */
export function wordsOfNode(
  source: SourceText,
  document: ConfigDocument,
  node: ConfigNode,
): (readonly Word[])[] {
  if (node.kind === "string") {
    const script = readShell(
      embeddedSource(source, node),
      source.text[node.span.start] === "|" ? {} : FOLDED,
    );
    return script.commands.map(({ words }) => words);
  }
  if (node.kind !== "list") return [];
  const scripts = node.items.filter(
    (item) => item.kind === "string" && /\s(?:agent|join)\b/.test(item.value),
  );
  return [
    node.items.flatMap((item) => wordOf(document, item)),
    ...scripts.flatMap((item) => wordsOfNode(source, document, item)),
  ];
}

function wordOf(document: ConfigDocument, node: ConfigNode): Word[] {
  const written = stringOf(node);
  if (written === undefined) return [];
  // An unquoted Terraform expression, such as `var.key`, has an unknown value, so it becomes a placeholder.
  const text = node.kind === "unknown" && !hasPlaceholder(written) ? `\${${written}}` : written;
  const { start, end } = innerSpan(document.text, node.span);
  const equals = /^-{0,2}[\w.-]+=/.exec(text)?.[0].length ?? 0;
  const at = document.locate({ start, end });
  return [{ text, at, innerAt: at, valueAt: document.locate({ start: Math.min(start + equals, end), end }) }];
}

/** A synthetic setting: the gossip port is published by a container that has its own address. */
export const BRIDGED = "published gossip port";

/** The `BRIDGED` setting, if this port of a container on Docker's bridge is the gossip port. */
export function bridgedPort(port: string | undefined, at: Location): Assignment[] {
  return port !== undefined && /\b8301\b/.test(port)
    ? [wordAssignment(BRIDGED, port, at, at, "ports", "flag")]
    : [];
}

/** A synthetic setting: each port that a container publishes, such as `8301:8301/udp`. */
export const PUBLISHED = "published port";

export function publishedPort(port: string, at: Location): Assignment {
  return wordAssignment(PUBLISHED, port, at, at, "ports", "flag");
}

const INNER_PORTS = /(?:^|:)(\d+)(?:-(\d+))?(?:\/\w+)?$/;

interface PublishedPort {
  readonly text: string;
  readonly at: Location;
}

/** The entries that publish the agent's gossip port; undefined if a placeholder hides a port. */
export function publishedGossip({ settings, ports: { lan } }: Agent): PublishedPort[] | undefined {
  const found: PublishedPort[] = [];
  for (const { node, at } of settings.history(PUBLISHED)) {
    const text = stringOf(node) ?? "";
    const [, first, last = first] = INNER_PORTS.exec(text) ?? [];
    if (first === undefined || lan === undefined) return undefined;
    if (Number(first) <= lan && lan <= Number(last)) found.push({ text, at });
  }
  return found;
}

/** Variables whose value is config that the image writes into the agent's directory. */
const CONFIGS = /^(?:CONSUL|NOMAD|SERF)_LOCAL_CONFIG$/;

/** Variables that stand for one setting. Sources: bitnami/containers consul, grafana conf/defaults.ini. */
const SETTINGS: ReadonlyMap<string, string> = new Map([
  ["CONSUL_DATACENTER", "datacenter"],
  ["CONSUL_BOOTSTRAP_EXPECT", "bootstrap_expect"],
  ["CONSUL_NODE_NAME", "node_name"],
  ["CONSUL_RETRY_JOIN_ADDRESS", "retry_join"],
  ["CONSUL_RETRY_JOIN", "retry_join"],
  ["CONSUL_RETRY_JOIN_WAN_ADDRESS", "retry_join_wan"],
  ["CONSUL_RETRY_JOIN_WAN", "retry_join_wan"],
  ["CONSUL_GOSSIP_ENCRYPTION_KEY", "encrypt"],
  ["CONSUL_SERF_LAN_PORT_NUMBER", "ports.serf_lan"],
  ["CONSUL_SERF_WAN_PORT_NUMBER", "ports.serf_wan"],
  ["GF_UNIFIED_ALERTING_HA_PEERS", "join_members"],
  ["GF_UNIFIED_ALERTING_HA_LABEL", "cluster_label"],
  ["GF_UNIFIED_ALERTING_HA_ADVERTISE_ADDRESS", "advertise_addr"],
]);

export function settingsOf({ name, value, at }: Variable): Assignment[] {
  if (CONFIGS.test(name)) return embeddedAssignments(value, name);
  const key = SETTINGS.get(name);
  if (key === undefined) return [];
  return [...value.text.matchAll(/join/.test(key) ? /[^\s,;]+/g : /\S.*/g)].map(({ 0: text, index }) =>
    wordAssignment(key, text, value.where(index, index + text.length), at, name, "flag"),
  );
}

/** `{ NAME: value }`, `["NAME=value"]` of Compose, `[{ name, value }]` of Kubernetes. */
export function variablesOf(
  source: SourceText,
  document: ConfigDocument,
  node: ConfigNode | undefined,
): Variable[] {
  if (node?.kind === "object") {
    return node.entries.flatMap(({ keys, value, span }) =>
      variable(source, keys[0]?.text ?? "", value, document.locate(span)),
    );
  }

  return itemsOf(node).flatMap((item) => {
    const at = document.locate(item.span);
    if (item.kind === "object")
      return variable(
        source,
        stringOf(entryOf(item, "name")?.value) ?? "",
        entryOf(item, "value")?.value,
        at,
      );

    const whole = item.kind === "string" ? embeddedSource(source, item) : undefined;
    const equals = whole?.text.indexOf("=") ?? -1;
    if (whole === undefined || equals === -1) return [];
    return [{ name: whole.text.slice(0, equals).trim(), value: whole.part(equals + 1), at }];
  });
}

function variable(source: SourceText, name: string, node: ConfigNode | undefined, at: Location): Variable[] {
  if (node === undefined || !["string", "number", "boolean"].includes(node.kind)) return [];
  return [{ name, value: embeddedSource(source, node as StringNode), at }];
}
