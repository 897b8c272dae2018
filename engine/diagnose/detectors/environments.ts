/**
 * Kind `pools` by names: one pool has members of several environments. Some pools are meant to, so this is never more than possible.
 * Declared lanes say what is meant, and an observed pool of Serf or Consul has its clock to tell.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import { NO_FACTS } from "../../protocol/products/agentFacts.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import type { Finding } from "../verdict/finding.ts";
import { byDatacenter, grouped, sharesMember, type Pool, type Pools } from "../verdict/pools.ts";
import { namedAll } from "../verdict/words.ts";
import { sightings } from "./poolCame.ts";
import { mayBeRing } from "./ringSystems.ts";
import { environmentOf, environmentOfTag, namedSets } from "./serverNames.ts";
import { serversAtOnce } from "./serversInLogs.ts";

export function* environments({ pools, lanes, evidence }: Pools): Generator<Finding> {
  if (lanes.length > 0) return;
  const own = pools.filter(({ product, poolType }) => product !== "nomad" && poolType === "lan");
  for (const pool of own) {
    const sides = groupsOf(pool)
      .map(([name, members]) => ({ name, members }))
      .sort((a, b) => b.members.length - a.members.length);
    if (sides.length < 2 || byDatacenter(pool.present).size > 1) continue;
    yield findingOf(
      sides.map(({ name }) => name),
      sides.map(({ name, members }) => msg`${pool.from}: ${namedAll(members)} of ${name}`),
      sides.slice(1).flatMap(({ members }) => members),
    );
  }
  yield* byReporters(own);
  for (const log of evidence.logs) yield* inLog(log);
}

/** Servers of two environments are `serversInLogs`' to report. */
function* inLog(log: AgentLog): Generator<Finding> {
  if (log.product === "nomad" || namedSets(serversAtOnce(log))?.areEnvironments === true) return;
  const named = sightings(log).filter(
    ({ name, poolType }) => poolType === "lan" || log.product !== "consul" || !name.includes("."),
  );
  const firsts = [...grouped(named, ({ name }) => name).values()].flatMap((all) => all.slice(0, 1));
  const sides = [...grouped(firsts, ({ name }) => environmentOf({ name, agent: NO_FACTS }))];
  // As in a list, servers of no environment may serve several, and single names may look like one's by chance.
  const isAllNamed = sides.reduce((sum, [, own]) => sum + own.length, 0) === firsts.length;
  if (sides.length < 2 || !isAllNamed || sides.every(([, own]) => own.length < 2)) return;
  yield findingOf(
    sides.map(([name]) => name),
    sides.map(
      ([name, own]) =>
        msg`${log.from}, line ${own[0]?.line ?? 0}: ${listed(own.map((one) => one.name))} of ${name}`,
    ),
    [],
  );
}

function groupsOf(pool: Pool): [string, SeenMember[]][] {
  const { product, present } = pool;
  const isNamed = (members: readonly SeenMember[]): boolean =>
    members.every((member) => environmentOf(member) !== "");
  // A single name may look like an environment's by chance.
  const byName = (): [string, SeenMember[]][] =>
    [...grouped(present, environmentOf)].filter(
      ([, members]) => members.length > 1 || members.some(isServer),
    );
  if (pool.ring !== undefined || mayBeRing(pool)) return byName();
  if (present.some(({ id }) => id !== undefined)) return [];
  if (product === "serf") {
    const ways = [
      byTag(present, "environment"),
      byTag(present, "cluster"),
      isNamed(present) ? [...grouped(present, environmentOf)] : [],
    ];
    return ways.find(({ length }) => length > 1) ?? [];
  }
  // Servers of no environment may serve several; those of two are `serverSets`' to report. A catalog shows no servers.
  const servers = present.filter(isServer);
  return isNamed(servers) && grouped(servers, environmentOf).size < 2 ? byName() : [];
}

/** Each group is called as its first member spells it. */
function byTag(members: readonly SeenMember[], tag: "environment" | "cluster"): [string, SeenMember[]][] {
  const groups = grouped(members, ({ agent }) => environmentOfTag(agent[tag]));
  return [...groups].map(([word, own]) => [own[0]?.agent[tag] ?? word, own]);
}

function isServer({ agent }: SeenMember): boolean {
  return agent.role === "server";
}

/** Hosts of two environments list the same members. */
function* byReporters(pools: readonly Pool[]): Generator<Finding> {
  const told = [...grouped(pools, ({ reporter }) => environmentOf({ name: reporter, agent: NO_FACTS }))];
  for (const [at, [name, [one]]] of told.entries())
    for (const [otherName, [other]] of told.slice(at + 1))
      if (one !== undefined && other !== undefined && sharesMember(one, other))
        yield findingOf(
          [name, otherName],
          [msg`${one.reporter} (${one.from}) and ${other.reporter} (${other.from}) list the same members`],
          [],
        );
}

function findingOf(
  sides: readonly string[],
  evidence: readonly Message[],
  members: readonly SeenMember[],
): Finding {
  const names = [...sides].sort();
  return {
    id: `mix/P/${names.join("/")}`,
    kind: "pools",
    certainty: "possible",
    sentence: msg`Members of ${listed(names)} are in one pool.`,
    evidence,
    checks: ["lanes"],
    step: "askOwners",
    members,
    sinceMs: undefined,
  };
}
