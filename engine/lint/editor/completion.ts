/**
 * Completes settings, their values, and the cluster's own servers in a join list. A half-typed word doesn't parse,
 * so it is replaced by a marker, and the marker's place in the tree says what belongs there.
 */
import { formatAddress } from "../../base/address.ts";
import { t } from "../../base/message.ts";
import { AGENT_KINDS, hasRaft, PRODUCTS } from "../../base/products.ts";
import { agentName, type Agent, type GossipProduct } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { ConfigLane } from "../model/lane.ts";
import { known } from "../model/source.ts";
import { languageOf, parseConfig, type Language } from "../parse/language.ts";
import { stringOf, type ConfigNode, type ObjectNode, type Span } from "../parse/tree.ts";
import { flagsOf } from "../settings/flags.ts";
import { RING_BLOCK } from "../sources/memberlist.ts";
import { MEANINGS } from "../settings/meanings.ts";
import { blockOf, nameOf, shapeOf, type Setting, type Shape } from "../settings/setting.ts";
import { acceptedSettings, SETTINGS } from "../settings/table.ts";
import { describeSetting } from "./describeSetting.ts";
import type { ConfigCompletion, Completions } from "./lintProtocol.ts";

const MARKER = "lanekeeper_cursor";
const SERVERS_MAX = 50;
/** How much of the line is searched on each side of the cursor. */
const CONTEXT_CHARS_MAX = 300;

/** Where the marker is: the keys that lead there, and the names or addresses beside it. */
interface Place {
  readonly keys: readonly string[];
  readonly siblings: readonly string[];
  readonly role: "name" | "value" | "item";
}

/** Each kind of value as an editor's snippet. */
const VALUE: Readonly<Record<Shape, string>> = {
  string: '"$1"',
  number: "$1",
  boolean: "${1|true,false|}",
  list: '["$1"]',
  object: "{\n\t$1\n}",
};

export function completionsAt(fleet: Fleet, path: string, text: string, offset: number): Completions {
  const span = wordAt(text, offset);
  const flags = flagsAt(fleet, path, text, offset);
  if (flags !== undefined) return flags;

  const items = itemsAt(fleet, path, text, span);
  const commaAt = items.length === 0 ? undefined : missingComma(path, text, span, items);
  return { span, items, ...(commaAt === undefined ? {} : { commaAt }) };
}

/** The end of the entry or address before the span, if it has no comma yet. HCL needs one only in lists. */
function missingComma(
  path: string,
  text: string,
  { start }: Span,
  items: readonly ConfigCompletion[],
): number | undefined {
  const language = languageOf(path, text);
  if (language === "yaml" || (language === "hcl" && items[0]?.kind !== "address")) return undefined;

  const before = text.slice(0, start).trimEnd();
  return /(?:["\]}\d]|true|false|null)$/.test(before.slice(-5)) && !/[%#}]\}$/.test(before.slice(-2))
    ? before.length
    : undefined;
}

function itemsAt(fleet: Fleet, path: string, text: string, span: Span): ConfigCompletion[] {
  const language = languageOf(path, text);
  if (language === undefined || (language === "yaml" && !/memberlist/i.test(text))) return [];

  const rest = text.slice(span.end);
  const parseWith = (marker: string) =>
    parseConfig(path, text.slice(0, span.start) + marker + rest, language);
  const placeOf = (marker: string): Place | undefined =>
    parseWith(marker).roots.flatMap((root) => findMarker(root, []))[0];

  const hasValue = /^[ \t]*[=:{]/.test(rest);
  const isValue = /[=:][ \t]*$/.test(text.slice(Math.max(0, span.start - CONTEXT_CHARS_MAX), span.start));
  const asWord = placeOf(`"${MARKER}"`);
  const place =
    hasValue || isValue || asWord?.role === "item"
      ? asWord
      : placeOf(entrySnippet(language, MARKER, { type: "text" }));
  if (place === undefined) return [];

  const agent = fleet.agents.find(({ files }) => files.includes(path));
  const block = settingsBlock(place, language, agent?.product ?? productOfNewFile(path, parseWith("").root));
  if (block === undefined) return [];

  const setting = SETTINGS[block.product].get(block.key);
  switch (place.role) {
    case "item": {
      const isOwnPool = setting?.type === "joins" && !block.key.endsWith("_wan");
      const servers = agent !== undefined && isOwnPool ? ownServers(fleet, agent, place) : [];
      const comma = language !== "yaml" && /^\s*"/.test(rest) ? "," : "";
      return servers.map((server) => ({ ...server, snippet: server.snippet + comma }));
    }
    case "value":
      return setting === undefined ? [] : valuesOf(setting);
    case "name": {
      const comma = language === "json" && /^\s*"/.test(rest) ? "," : "";
      const snippetOf = (name: string, row: Setting): string => {
        if (hasValue) return language === "json" ? `"${name}"` : name;
        return entrySnippet(language, name, row) + comma;
      };
      return namesIn(block, snippetOf).filter(({ label }) => !place.siblings.includes(label));
    }
  }
}

function namesIn(
  { product, key }: Block,
  snippetOf: (name: string, setting: Setting) => string,
): ConfigCompletion[] {
  return acceptedSettings(product)
    .filter(([path, { lastVersion }]) => blockOf(path) === key && lastVersion === undefined)
    .map(([path, setting]) => {
      const usage = path in MEANINGS[product] ? "common" : "rare";
      return {
        kind: "setting",
        usage: setting.replacedBy === undefined ? usage : "replaced",
        label: nameOf(path),
        snippet: snippetOf(nameOf(path), setting),
        description: describeSetting(product, path).join(" "),
      };
    });
}

function entrySnippet(language: Language, name: string, setting: Setting): string {
  const shape = shapeOf(setting);
  const value = setting.values === undefined ? VALUE[shape] : `"\${1|${setting.values.join()}|}"`;
  if (language === "hcl") return shape === "object" ? `${name} ${value}` : `${name} = ${value}`;
  return language === "json" ? `"${name}": ${value}` : `${name}: ${value}`;
}

function valuesOf({ type, values = [] }: Setting): ConfigCompletion[] {
  return (type === "boolean" ? [true, false] : values).map((value) => ({
    kind: "value",
    label: String(value),
    snippet: JSON.stringify(value),
    description: "",
  }));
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
  const items = flagsOf(agent.product).flatMap(([name, { key, kind, replacedBy }]): ConfigCompletion[] => {
    const description =
      isOwn(name) && replacedBy === undefined ? describeSetting(agent.product, key).join(" ") : "";
    const label = dashes + name;
    const snippet = kind === "switch" ? label : `${label}=$1`;
    return description === "" ? [] : [{ kind: "setting", label, snippet, description }];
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
  if (node.kind !== "list") return stringOf(node) === MARKER ? [{ keys, siblings: [], role: "value" }] : [];
  const siblings = node.items.flatMap((item) => stringOf(item) ?? []);
  return siblings.includes(MARKER)
    ? [{ keys, siblings, role: "item" }]
    : node.items.flatMap((item) => findMarker(item, keys));
}

function findInObject({ entries }: ObjectNode, keys: readonly string[]): Place[] {
  const siblings = entries.flatMap((entry) => entry.keys[0]?.text ?? []);
  return siblings.includes(MARKER)
    ? [{ keys, siblings, role: "name" }]
    : entries.flatMap((entry) => findMarker(entry.value, [...keys, ...entry.keys.map(({ text }) => text)]));
}

/** The product, and the dotted key of the place among its settings. */
interface Block {
  readonly product: GossipProduct;
  readonly key: string;
}

function settingsBlock(
  { keys }: Place,
  language: Language,
  product: GossipProduct | undefined,
): Block | undefined {
  const ring = keys.findLastIndex((key) => RING_BLOCK.test(key));
  if (ring >= 0) return { product: "memberlist", key: keys.slice(ring + 1).join(".") };
  // The other products read no YAML: such a file is a chart's values, or starts the agent.
  if (product === undefined || product === "memberlist" || language === "yaml") return undefined;
  return { product, key: keys.join(".") };
}

/** A file with too few settings to be recognized shows its product by its name or folder, if it has no other keys. */
function productOfNewFile(path: string, { entries }: ObjectNode): GossipProduct | undefined {
  const fitting = AGENT_KINDS.filter((product) =>
    entries.every(({ keys }) => SETTINGS[product].has(keys[0]?.text ?? "")),
  );
  const names = path.split("/").reverse().slice(0, 3);
  return names.flatMap((name) => fitting.filter((product) => name.startsWith(product)))[0];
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

function ownServers(fleet: Fleet, agent: Agent, { keys, siblings }: Place): ConfigCompletion[] {
  const lane = intendedLane(fleet, agent);
  if (lane === undefined) return [];

  const noun = PRODUCTS[agent.product].clusterNoun;
  return seedsOf(lane)
    .flatMap((server): ConfigCompletion[] => {
      const address = server.addresses.find(
        ({ plane, scope }) => plane !== "wan" && (scope === "" || scope === agent.nameScope),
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
