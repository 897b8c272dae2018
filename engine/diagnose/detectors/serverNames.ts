/**
 * Whether the names of servers show two sets: `dev-consul-1` to `3` beside `qa-consul-1` to `3`. A cluster may have two
 * kinds of names for harmless reasons, such as zones, colours or generations, so names prove nothing by themselves.
 */
import { NO_FACTS, type AgentFacts } from "../../protocol/products/agentFacts.ts";

/** Words for environments, which nobody puts into one cluster by habit. Spellings of one environment stand together. */
const ENVIRONMENTS: readonly (readonly string[])[] = [
  ["dev", "devel", "develop", "development"],
  ["test", "tst", "testing"],
  ["qa"],
  ["uat", "acc", "acceptance"],
  ["int", "integration"],
  ["stage", "staging", "stg", "stag"],
  ["preprod", "preproduction"],
  ["prod", "production", "prd", "live"],
  ["sandbox", "sbx"],
  ["demo"],
  ["lab"],
  ["perf", "loadtest"],
  ["env"],
];

/** Words that tell parts or generations of one cluster apart. */
const PARTS =
  /^(?:[a-z]|old|new|next|legacy|tmp|temp|spare|blue|green|red|black|white|yellow|orange|purple|north|south|east|west|left|right|top|bottom|upper|lower|central|primary|secondary|main|backup|zone|rack|row|room|az|gen|v|vm|k8s|bare|metal|ip|i)$/;

/** Words that any server's name may have. */
const ROLES = /^(?:consul|nomad|node|host|server|srv|svr|master|global)$/;

/** A server in a list or in a log. */
export interface Named {
  readonly name: string;
  readonly agent: Pick<AgentFacts, "product" | "datacenter">;
}

export interface NamedSet<Server extends Named> {
  /** What tells its names from the others', such as `qa`. */
  readonly word: string;
  readonly servers: readonly Server[];
}

/** The sets, the largest first; `areEnvironments` if each is named for one. Undefined if the names show a single set. */
export interface NamedSets<Server extends Named> {
  readonly sets: readonly NamedSet<Server>[];
  readonly areEnvironments: boolean;
}

export function namedSets<Server extends Named>(servers: readonly Server[]): NamedSets<Server> | undefined {
  const byEnvironment = setsBy(servers, environmentOf);
  const isNamed = byEnvironment.every(({ word, servers: own }) => word !== "" && own.length % 2 === 1);
  if (byEnvironment.length > 1 && isNamed) return { sets: byEnvironment, areEnvironments: true };
  const families = setsBy(servers, ({ name }) =>
    nameFamilyOf(name)
      .split(" ")
      .filter((word) => !ROLES.test(word))
      .join(" "),
  );
  if (families.length < 2 || families.some(({ servers: set }) => set.length < 3)) return undefined;
  const words = families.map(({ word }) => word.split(" "));
  const unlike = words.map((own) => own.filter((word) => !words.every((others) => others.includes(word))));
  const isPart = (word: string): boolean => PARTS.test(word);
  if (unlike.flat().some(isPart) && unlike.some((own) => own.every(isPart))) return undefined;
  const sets = families.map((set, at) => ({
    ...set,
    word: unlike[at]?.join("-") || nameFamilyOf(set.servers[0]?.name ?? "").replaceAll(" ", "-"),
  }));
  return { sets, areEnvironments: false };
}

/**
 * Two words, one of which every member's name has: each side has clients, and servers enough to elect a leader. A cluster that
 * is spread over two places has an odd number of servers, so one place has an even one.
 */
export function namedSides<Member extends Named>(
  servers: readonly Member[],
  clients: readonly Member[],
): readonly NamedSet<Member>[] | undefined {
  const wordsOf = ({ name }: Member): string[] => nameFamilyOf(name).split(" ");
  const words = new Set(servers.flatMap(wordsOf).filter((word) => !PARTS.test(word) && !ROLES.test(word)));
  if (servers.length % 2 === 1 || words.size > SIDE_WORDS_MAX) return undefined;
  const sides = [...words].flatMap((word) => {
    const has = (member: Member): boolean => wordsOf(member).includes(word);
    const own = servers.filter(has);
    const ownClients = own.length % 2 === 1 ? clients.filter(has) : [];
    return ownClients.length < 2 ? [] : [{ word, servers: own, members: [...own, ...ownClients] }];
  });
  const all = new Set(sides.flatMap(({ members }) => members));
  const count = sides.reduce((sum, { members }) => sum + members.length, 0);
  const isDivided = sides.length === 2 && count === all.size && count === servers.length + clients.length;
  return isDivided ? sides.sort((a, b) => b.servers.length - a.servers.length) : undefined;
}

const SIDE_WORDS_MAX = 20;

function setsBy<Server extends Named>(
  servers: readonly Server[],
  wordOf: (server: Server) => string,
): NamedSet<Server>[] {
  const sets = new Map<string, Server[]>();
  for (const server of servers) {
    const word = wordOf(server);
    const set = sets.get(word);
    if (set === undefined) sets.set(word, [server]);
    else set.push(server);
  }
  return [...sets]
    .map(([word, own]) => ({ word, servers: own }))
    .sort((a, b) => b.servers.length - a.servers.length);
}

/** `qa` of `qa-consul-1`; of Nomad's servers also by their datacenter. "" if there is none, or several. */
export function environmentOf({ name, agent }: Named): string {
  const words = `${name} ${agent.product === "nomad" ? agent.datacenter : ""}`
    .toLowerCase()
    .split(/[^a-z\d]+/);
  const found = new Set(
    words.flatMap((word) => {
      const [, letters = "", number = ""] = /^([a-z]+)(\d*)$/.exec(word) ?? [];
      const known = ENVIRONMENTS.find((spellings) => spellings.includes(letters))?.[0];
      if (known === undefined) return [];
      // The number counts hosts in `dev1`, but environments in `env1`.
      return known === "env" ? (number === "" ? [] : [`env${number}`]) : [known];
    }),
  );
  const [only = ""] = found;
  return found.size === 1 ? only : "";
}

/** The words of a name without what counts or identifies hosts: `dev consul` of `dev-consul-01`. */
export function nameFamilyOf(name: string): string {
  return name
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .map((word) => /^([a-z]+)\d*$/.exec(word)?.[1] ?? "")
    .filter((word) => word !== "")
    .join(" ");
}

/** What the tag for a Serf agent's environment or cluster says, in one spelling; "" if it names a part of one. */
export function environmentOfTag(value = ""): string {
  const name = value.toLowerCase();
  return environmentOf({ name, agent: NO_FACTS }) || (PARTS.test(name) ? "" : name);
}
