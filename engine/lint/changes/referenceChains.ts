/**
 * Finds the statements whose values end up in a join, label or datacenter setting. It follows names through all
 * files, and evaluates nothing. This chain has three links:
 *
 *     seed = "10.1.0.10"  →  servers = [var.seed]  →  retry_join = local.servers
 */
import { addTo, flattened, memoize } from "../../base/collections.ts";
import { isWholeAutoJoin } from "../model/autoJoin.ts";
import type { SourceText } from "../model/source.ts";
import { FLAG, statementsOf, type ConfigStatement } from "./statements.ts";

/** The kind of setting at the end of a chain. */
type Goal = "join" | "label" | "datacenter";

/** One statement of a chain. */
export interface ChainLink {
  readonly source: SourceText;
  readonly statement: ConfigStatement;
  /** The name by which the next link refers to this statement. */
  readonly name: string;
  readonly goal: Goal;
  /** Undefined for the setting itself. */
  readonly next: ChainLink | undefined;
}

const JOIN =
  /(?:retry|start|auto)_?join(?!_?(?:max|interval))|join_?(?:members|peers|addresses|wan)|(?:consul|nomad|serf)_join|additionalpeers|ha_peers|cluster_tag_value/;
const LABEL = /^(?:\w*memberlist_)?cluster_?label$/;
const DATACENTER = /(?:consul|nomad)_(?:datacenter|dc)$|nomad_region$/;
const MENTIONS_GOSSIP =
  /consul|nomad|serf|memberlist|alertmanager|(?:retry|start)[-_]?join|join_members|ha_peers|additionalPeers|cluster\.(?:peer|join)/i;

/** Keywords, and names so common that following them would link everything. */
const NEVER_FOLLOWED = new Set(
  `var local locals each self module data if else elif for in do set end endif endfor not and or is true false null
  default value values key keys type description item items map list join format all hosts vars groups hostvars
  count index port version enabled path source config get stdout stdout_lines result results
  json content lookup shell command msg args kind labels metadata spec`.split(/\s+/),
);
/** Followed to a variable of that name, but not to a field of just any object. */
const COMMON_FIELD =
  /^(?:name|id|ip|host|address|tag|tags|label|server|servers|namespace|region|zone|domain)$/;
const VARIABLE_BLOCK = /^(?:module|locals|inputs|variable|output|vars|global|_config)$/;
const DOCUMENTATION = /(?:^|\/)readme[^/]*$|\.(?:md|rst|adoc|html)\.\w+$/i;
const DEPTH_MAX = 6;

/** For each statement that leads to a setting, the first link of its shortest chain. Searches breadth first. */
export function findChains(all: readonly SourceText[], only?: Goal): ReadonlyMap<ConfigStatement, ChainLink> {
  const sources = all.filter((source) => !isDocumentation(source));
  const chains = new Map<ConfigStatement, ChainLink>();
  const seenNames = new Set([...NEVER_FOLLOWED].flatMap((name) => [name, `${name}[]`]));

  const settings = flattened(sources, settingsIn).filter(({ goal }) => goal === (only ?? goal));
  // Of two chains of equal length, the one to a join wins.
  let links = [
    ...settings.filter(({ goal }) => goal === "join"),
    ...settings.filter(({ goal }) => goal !== "join"),
  ];

  for (let depth = 0; depth <= DEPTH_MAX && links.length > 0; depth += 1) {
    const mentionedBy = new Map<string, ChainLink>();
    for (const link of links.filter(({ statement }) => !chains.has(statement))) {
      chains.set(link.statement, link);
      for (const name of link.statement.mentions) {
        if (!seenNames.has(name)) mentionedBy.set(name, link);
        seenNames.add(name);
      }
    }
    links = [...mentionedBy].flatMap(([name, next]) => linksDefining(name, next, sources));
  }

  return chains;
}

/** The rest of the chain. Its last link is the setting. */
export function linksAfter({ next }: ChainLink): ChainLink[] {
  return next === undefined ? [] : [next, ...linksAfter(next)];
}

function linksDefining(name: string, next: ChainLink, sources: readonly SourceText[]): ChainLink[] {
  const word = name.replace("[]", "");
  return sources
    .filter((source) => wordsOf(source).has(word))
    .flatMap((source) => {
      const definitions = definitionsIn(source).get(name) ?? [];
      return definitions.map((statement) => ({ source, statement, name, goal: next.goal, next }));
    });
}

/** Whether `findChains` starts at a join in this file. */
export function hasFollowedJoin(source: SourceText): boolean {
  return !isDocumentation(source) && settingsIn(source).some(({ goal }) => goal === "join");
}

/** Kubernetes CRDs count as documentation: they mention every setting, set none, and fill megabytes. */
const isDocumentation = memoize(({ path, text }: SourceText): boolean => {
  const isSchema = text.match(/^kind: .*/gm)?.every((line) => line === "kind: CustomResourceDefinition");
  return isSchema === true || DOCUMENTATION.test(path);
});

const wordsOf = memoize(
  ({ text }: SourceText) =>
    new Set(
      text
        .toLowerCase()
        .replaceAll("-", "_")
        .match(/[a-z]\w*/g),
    ),
);

/** The join, label and datacenter settings of a file. */
export const settingsIn = memoize((source: SourceText): ChainLink[] => {
  if (!MENTIONS_GOSSIP.test(source.text) && !MENTIONS_GOSSIP.test(source.path)) return [];
  return statementsOf(source).flatMap((statement) => {
    const goal = goalOf(statement, source.slice(statement.span));
    return goal === undefined ? [] : [{ source, statement, name: statement.name, goal, next: undefined }];
  });
});

function goalOf({ name, within, values }: ConfigStatement, written: string): Goal | undefined {
  // Vault has a `retry_join` too, for its Raft.
  if (/vault|raft/.test(name) || within.includes("retry_join")) return undefined;
  const isFlag = FLAG.test(written);
  if (LABEL.test(name) || (isFlag && name === "label")) return "label";
  if (DATACENTER.test(name) || (isFlag && name === "dc")) return "datacenter";
  // Other tools have datacenters too.
  if (name === "datacenter") return within.includes("resource") || within.includes("data") ? undefined : name;
  if (name === "servers" && within.at(-1) === "client") return "join";
  if (name === "join" && within.some((key) => /client|server/.test(key))) return "join";
  const isCloudAutoJoin = values.some(({ text }) => isWholeAutoJoin(text));
  return isFlag || JOIN.test(name) || isCloudAutoJoin ? "join" : undefined;
}

/** The statements of a file, by the name that each defines. `block[]` stands for everything in `block`. */
const definitionsIn = memoize((source: SourceText): ReadonlyMap<string, readonly ConfigStatement[]> => {
  const definitions = new Map<string, ConfigStatement[]>();
  for (const statement of statementsOf(source)) {
    const { name, within } = statement;
    if (within.length > 0) addTo(definitions, `${within.at(-1)}[]`, statement);
    const isVariable = within.length === 0 || within.slice(-2).some((key) => VARIABLE_BLOCK.test(key));
    if (isVariable || !COMMON_FIELD.test(name)) addTo(definitions, name, statement);
  }
  return definitions;
});
