/** Follows names back from every join, label and datacenter setting, through all files. Nothing is evaluated. */
import { addTo, flattened, memoize } from "../../base/collections.ts";
import type { Source } from "../model/source.ts";
import { FLAG, statementsOf, type Statement } from "./statements.ts";

type Goal = "join" | "label" | "datacenter";

/** A statement on the way to a setting, and the next one toward it. */
export interface Step {
  readonly source: Source;
  readonly statement: Statement;
  /** The name by which the next step mentions it. */
  readonly name: string;
  readonly goal: Goal;
  readonly next: Step | undefined;
}

const JOIN =
  /(?:retry|start|auto)_?join(?!_?(?:max|interval))|join_?(?:members|peers|addresses|wan)|(?:consul|nomad|serf)_join|additionalpeers|ha_peers|cluster_tag_value/;
const LABEL = /^(?:\w*memberlist_)?cluster_?label$/;
const DATACENTER = /(?:consul|nomad)_(?:datacenter|dc)$|nomad_region$/;
const OF_GOSSIP =
  /consul|nomad|serf|memberlist|alertmanager|(?:retry|start)[-_]?join|join_members|ha_peers|additionalPeers|cluster\.(?:peer|join)/i;

/** Words of languages, and names that most things have. They lead everywhere. */
const NO_NAME = new Set(
  `var local locals each self module data if else elif for in do set end endif endfor not and or is true false null
  default value values key keys type description item items map list join format all hosts vars groups hostvars
  count index port version enabled path source config get stdout stdout_lines result results
  json content lookup shell command msg args kind labels metadata spec`.split(/\s+/),
);
/** These lead on only where a variable of that name is defined, and not in every object that has one. */
const COMMON = /^(?:name|id|ip|host|address|tag|tags|label|server|servers|namespace|region|zone|domain)$/;
const OF_VARIABLES = /^(?:module|locals|inputs|variable|output|vars|global|_config)$/;
const DOCUMENTATION = /(?:^|\/)readme[^/]*$|\.(?:md|rst|adoc|html)\.\w+$/i;
const STEPS_MAX = 6;

/** The shortest way of each statement that leads to such a setting. */
export function findWays(all: readonly Source[]): ReadonlyMap<Statement, Step> {
  const sources = all.filter((source) => !isDocumentation(source));
  const ways = new Map<Statement, Step>();
  const seen = new Set([...NO_NAME].flatMap((name) => [name, `${name}[]`]));
  const settings = flattened(sources, settingsIn);
  let steps = [
    ...settings.filter(({ goal }) => goal === "join"),
    ...settings.filter(({ goal }) => goal !== "join"),
  ];
  for (let length = 0; length <= STEPS_MAX && steps.length > 0; length += 1) {
    const wanted = new Map<string, Step>();
    for (const step of steps.filter(({ statement }) => !ways.has(statement))) {
      ways.set(step.statement, step);
      for (const name of step.statement.mentions) {
        if (!seen.has(name)) wanted.set(name, step);
        seen.add(name);
      }
    }
    steps = [...wanted].flatMap(([name, next]) =>
      sources
        .filter((source) => wordsOf(source).has(name.replace("[]", "")))
        .flatMap((source) =>
          (definitionsIn(source).get(name) ?? []).map((statement) => ({
            source,
            statement,
            name,
            goal: next.goal,
            next,
          })),
        ),
    );
  }
  return ways;
}

/** Whether `findWays` starts at a join in this file. */
export function hasFollowedJoin(source: Source): boolean {
  return !isDocumentation(source) && settingsIn(source).some(({ goal }) => goal === "join");
}

/** The schemas of Kubernetes only describe settings too. They mention every name, and fill megabytes. */
const isDocumentation = memoize(({ path, text }: Source): boolean => {
  const isSchema = text.match(/^kind: .*/gm)?.every((line) => line === "kind: CustomResourceDefinition");
  return isSchema === true || DOCUMENTATION.test(path);
});

const wordsOf = memoize(
  ({ text }: Source) =>
    new Set(
      text
        .toLowerCase()
        .replaceAll("-", "_")
        .match(/[a-z]\w*/g),
    ),
);

/** The join, label and datacenter settings of a file. */
export const settingsIn = memoize((source: Source): Step[] =>
  OF_GOSSIP.test(source.text) || OF_GOSSIP.test(source.path)
    ? statementsOf(source).flatMap((statement) => {
        const goal = goalOf(statement, source.slice(statement.span));
        return goal === undefined ? [] : [{ source, statement, name: statement.name, goal, next: undefined }];
      })
    : [],
);

function goalOf({ name, within, values }: Statement, written: string): Goal | undefined {
  // Vault has a `retry_join` too, for its Raft.
  if (/vault|raft/.test(name) || within.includes("retry_join")) return undefined;
  const isFlag = FLAG.test(written);
  if (LABEL.test(name) || (isFlag && name === "label")) return "label";
  if (DATACENTER.test(name) || (isFlag && name === "dc")) return "datacenter";
  // Other tools have datacenters too.
  if (name === "datacenter") return within.includes("resource") || within.includes("data") ? undefined : name;
  if (name === "servers" && within.at(-1) === "client") return "join";
  const isJoin =
    isFlag || JOIN.test(name) || (name === "join" && within.some((key) => /client|server/.test(key)));
  return isJoin || values.some(({ text }) => /^provider=\w+ /.test(text)) ? "join" : undefined;
}

/** The statements of a file, by the names that lead to them. */
const definitionsIn = memoize((source: Source): ReadonlyMap<string, readonly Statement[]> => {
  const definitions = new Map<string, Statement[]>();
  for (const statement of statementsOf(source)) {
    const { name, within } = statement;
    if (within.length > 0) addTo(definitions, `${within.at(-1)}[]`, statement);
    if (!COMMON.test(name) || within.length === 0 || within.slice(-2).some((key) => OF_VARIABLES.test(key)))
      addTo(definitions, name, statement);
  }
  return definitions;
});
