/**
 * Completes gossip settings, and the cluster's own servers in a join list. A half-typed word doesn't parse,
 * so it is replaced by a marker, and the marker's place in the tree says what belongs there.
 */
import { formatAddress } from "../../base/address.ts";
import { t, textOf } from "../../base/message.ts";
import { hasRaft, PRODUCTS } from "../../base/products.ts";
import { agentName, type Agent, type GossipProduct } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { ConfigLane } from "../model/lane.ts";
import { known } from "../model/source.ts";
import { languageOf, parseConfig, type Language } from "../parse/language.ts";
import { stringOf, type ConfigNode, type ObjectNode, type Span } from "../parse/tree.ts";
import { RING_BLOCK } from "../sources/memberlist.ts";
import { flagsOf } from "../sources/programs.ts";
import { GOSSIP_SETTINGS, type ValueKind } from "./gossipSettings.ts";
import type { Completion, Completions } from "./lintProtocol.ts";

const MARKER = "lanekeeper_cursor";
const SERVERS_MAX = 50;
/** How much of the line is searched on each side of the cursor. */
const CONTEXT_CHARS_MAX = 300;

/** Where the marker is: the keys that lead there, and the names or addresses beside it. */
interface Place {
  readonly keys: readonly string[];
  readonly siblings: readonly string[];
  readonly isInList: boolean;
}

/** How each language writes an entry, and each kind of value as an editor's snippet. */
const ENTRY: Readonly<Record<Language, (name: string, kind: ValueKind) => string>> = {
  hcl: (name, kind) => `${name} ${kind === "block" ? "" : "= "}${VALUE[kind]}`,
  json: (name, kind) => `"${name}": ${VALUE[kind]}`,
  yaml: (name, kind) => `${name}: ${VALUE[kind]}`,
};
const VALUE: Readonly<Record<ValueKind, string>> = {
  text: '"$1"',
  number: "$1",
  boolean: "${1|true,false|}",
  list: "[$1]",
  seeds: "[$1]",
  block: "{\n\t$1\n}",
};

export function completionsAt(fleet: Fleet, path: string, text: string, offset: number): Completions {
  const span = wordAt(text, offset);
  const flags = flagsAt(fleet, path, text, offset);
  if (flags !== undefined) return flags;

  const language = languageOf(path, text);
  if (language === undefined || (language === "yaml" && !/memberlist/i.test(text)))
    return { span, items: [] };

  const placeOf = (marker: string): Place | undefined => {
    const { roots } = parseConfig(path, text.slice(0, span.start) + marker + text.slice(span.end), language);
    return roots.flatMap((root) => findMarker(root, []))[0];
  };
  const hasValue = /^[ \t]*[=:{]/.test(text.slice(span.end));
  const asItem = placeOf(`"${MARKER}"`);
  const place = hasValue || asItem?.isInList === true ? asItem : placeOf(ENTRY[language](MARKER, "text"));

  const agent = fleet.agents.find(({ files }) => files.includes(path));
  const block = place && settingsBlock(place, language, agent?.product ?? productOfNewFile(path, place));
  if (place === undefined || block === undefined) return { span, items: [] };
  const settings = GOSSIP_SETTINGS[block.product];

  if (place.isInList) {
    const isSeeds = agent !== undefined && settings.get(block.key)?.[0] === "seeds";
    return { span, items: isSeeds ? ownServers(fleet, agent, place) : [] };
  }

  const prefix = block.key === "" ? "" : `${block.key}.`;
  const items = [...settings].flatMap(([key, [kind, meaning]]): Completion[] => {
    const label = key.slice(prefix.length);
    if (!key.startsWith(prefix) || label.includes(".") || place.siblings.includes(label)) return [];
    const name = language === "json" ? `"${label}"` : label;
    const snippet = hasValue ? name : ENTRY[language](label, kind);
    return [{ kind: "setting", label, snippet, description: textOf(meaning) }];
  });
  return { span, items };
}

/** Completes a flag in the command of an agent that this file starts. */
function flagsAt({ agents }: Fleet, path: string, text: string, offset: number): Completions | undefined {
  const line = text.slice(text.lastIndexOf("\n", offset - 1) + 1, offset).slice(-CONTEXT_CHARS_MAX);
  const [word] = /(?<=\S[ ,]+["']?|\[["'])--?[\w.-]*$|(?<=\s)--?[a-z][\w.-]*$/.exec(line) ?? [];
  const [agent] = agents
    .filter(({ home }) => home.path === path && home.span.start > 0 && home.span.start <= offset)
    .sort((a, b) => b.home.span.start - a.home.span.start);
  if (word === undefined || agent === undefined) return undefined;
  const dashes = word.startsWith("--") ? "--" : "-";
  const isOwn = (name: string): boolean =>
    name.startsWith("cluster.") === ["alertmanager", "alloy"].includes(agent.system);
  const items = flagsOf(agent.product).flatMap(([name, { key, kind }]): Completion[] => {
    const meaning = isOwn(name) && name !== "dc" ? GOSSIP_SETTINGS[agent.product].get(key)?.[1] : undefined;
    const label = dashes + name;
    const snippet = kind === "switch" ? label : `${label}=$1`;
    return meaning === undefined ? [] : [{ kind: "setting", label, snippet, description: textOf(meaning) }];
  });
  return { span: { start: offset - word.length, end: offset }, items };
}

/** The name or address around the offset, with its quotes. */
function wordAt(text: string, offset: number): Span {
  const line = text.slice(text.lastIndexOf("\n", offset - 1) + 1, offset).slice(-CONTEXT_CHARS_MAX);
  const isQuoted = line.split('"').length % 2 === 0;
  const before = (isQuoted ? /"[^"]*$/ : /[\w.-]*$/).exec(line)?.[0] ?? "";
  const after =
    (isQuoted ? /^[\w.:-]*"?/ : /^\w*/).exec(text.slice(offset, offset + CONTEXT_CHARS_MAX))?.[0] ?? "";
  return { start: offset - before.length, end: offset + after.length };
}

function findMarker(node: ConfigNode, keys: readonly string[]): Place[] {
  if (node.kind === "object") return findInObject(node, keys);
  if (node.kind !== "list") return [];
  const siblings = node.items.flatMap((item) => stringOf(item) ?? []);
  return siblings.includes(MARKER)
    ? [{ keys, siblings, isInList: true }]
    : node.items.flatMap((item) => findMarker(item, keys));
}

function findInObject({ entries }: ObjectNode, keys: readonly string[]): Place[] {
  const siblings = entries.flatMap((entry) => entry.keys[0]?.text ?? []);
  return siblings.includes(MARKER)
    ? [{ keys, siblings, isInList: false }]
    : entries.flatMap((entry) => findMarker(entry.value, [...keys, ...entry.keys.map(({ text }) => text)]));
}

/** The product, and the dotted key of the place among its settings. */
function settingsBlock(
  { keys }: Place,
  language: Language,
  product: GossipProduct | undefined,
): { product: GossipProduct; key: string } | undefined {
  const ring = keys.map((key) => RING_BLOCK.test(key)).lastIndexOf(true);
  if (ring >= 0) return { product: "memberlist", key: keys.slice(ring + 1).join(".") };
  // The other products read no YAML: such a file is a chart's values, or starts the agent.
  if (product === undefined || product === "memberlist" || language === "yaml") return undefined;
  return { product, key: keys.join(".") };
}

/** A file without settings shows its product only by its name or folder. */
function productOfNewFile(path: string, { keys, siblings }: Place): GossipProduct | undefined {
  if (keys.length > 0 || siblings.length > 1) return undefined;
  const names = path.split("/").slice(-2).reverse();
  const products = ["consul", "serf", "nomad"] as const;
  return names.flatMap((name) => products.filter((product) => name.startsWith(product)))[0];
}

/** The agent's lane. If it is still alone there, for lack of joins, the only other lane with the same name. */
function intendedLane(fleet: Fleet, agent: Agent): ConfigLane | undefined {
  const own = fleet.laneOf(agent);
  const electsItself = known(agent.bootstrap) === true || known(agent.bootstrapExpect) === 1;
  if (own === undefined || own.agents.length > 1 || electsItself) return own;
  const [only, ...more] = fleet.lanes.filter(
    (lane) =>
      lane !== own &&
      lane.product === own.product &&
      lane.name === own.name &&
      lane.site === own.site &&
      seedsOf(lane).length > 0,
  );
  return more.length === 0 ? (only ?? own) : own;
}

function seedsOf({ product, servers, agents }: ConfigLane): readonly Agent[] {
  return hasRaft(product) ? servers : agents;
}

function ownServers(fleet: Fleet, agent: Agent, { keys, siblings }: Place): Completion[] {
  const lane = intendedLane(fleet, agent);
  if (lane === undefined) return [];

  const noun = PRODUCTS[agent.product].clusterNoun;
  return seedsOf(lane)
    .flatMap((server): Completion[] => {
      const address = server.addresses.find(
        ({ poolType, scope }) => poolType !== "wan" && (scope === "" || scope === agent.nameScope),
      );
      if (address === undefined) return [];

      // Omit the port if it is the default: the agent's own port, or the RPC port for a Nomad client.
      const port =
        keys[0] === "client" || server.ports.lan === agent.ports.lan ? undefined : server.ports.lan;
      const label = port === undefined ? address.host : formatAddress({ ip: address.host, port });
      if (siblings.includes(label) || siblings.includes(`${address.host}:${server.ports.lan ?? ""}`))
        return [];

      const description = t`${agentName(server)}, in ${noun} "${lane.name}"`;
      return [{ kind: "address", label, snippet: `"${label}"`, description }];
    })
    .slice(0, SERVERS_MAX);
}
