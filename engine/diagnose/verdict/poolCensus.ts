/** The census of each pool that the evidence shows: in a list, or else in a Raft configuration or a log. */
import { cidrContains, formatCidr, parseIp, rangeAround } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { msg } from "../../base/message.ts";
import { NO_FACTS, type AgentFacts } from "../../protocol/products/agentFacts.ts";
import type { CensusView } from "../../view/census.ts";
import { describe, summarizeCensus } from "./censusSummary.ts";
import { ALL_READ, type RaftConfiguration } from "../evidence/evidence.ts";
import { isClient, isServer, type Member } from "../evidence/member.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { factsOf, memberEvents, serversAmong } from "../evidence/memberEvents.ts";
import { isOfNomad } from "../evidence/raft.ts";
import { hasRaft } from "../../base/products.ts";
import { memberKey } from "./comparison.ts";
import { peerPlace } from "../census/sides.ts";
import { grouped, toPool, type Pool, type Pools } from "./pools.ts";

export interface PoolCensus extends CensusView {
  readonly pool: Pool;
}

export const censusesOf = memoize(takeCensuses);

/** Lists of the same members count once. */
function takeCensuses(all: Pools): PoolCensus[] {
  const { pools, lanes, evidence } = all;
  const counted = new Set<string>();
  /** Remembers the keys, and returns whether any was new. */
  const countIfNew = (keys: readonly string[]): boolean => {
    const before = counted.size;
    for (const key of keys) counted.add(key);
    return counted.size > before;
  };

  const lists = [...pools].sort((a, b) => b.members.length - a.members.length);
  const fromLists = lists.filter((pool) =>
    countIfNew([`${pool.kind} ${String(pool.members.map(memberKey).sort())}`]),
  );

  // Raft or a log may show servers that a list has without their role.
  countIfNew(
    pools.flatMap(({ members }) =>
      members.filter(({ agent }) => !hasRaft(agent.product) || agent.role !== "unknown").map(({ ip }) => ip),
    ),
  );
  const others = [...evidence.raft.map(poolOfRaft), ...evidence.logs.map(poolOfLog)].filter(({ members }) =>
    countIfNew(members.map(({ ip, name }) => ip || name)),
  );

  return [...fromLists.map(withLikelyServers), ...others].map((pool) => {
    const census = summarizeCensus(pool, evidence.raft, lanes);
    const isOpen = census.question === undefined && lanes.length === 0 && evidence.signals.length === 0;
    return { ...census, ...(isOpen ? askAboutLoneClients(pool) : {}), pool };
  });
}

/**
 * Asks about clients that have their own names and their own network, with no server in it. They may be a second
 * cluster whose servers are hidden, because a pool lists only one of two servers with the same name.
 * Where several members are asked, such names show as conflicts instead.
 */
function askAboutLoneClients({ present }: Pool): CensusView | undefined {
  // Skip names derived from the address: they add no independent evidence.
  const clients = present.filter((one) => isClient(one) && !one.name.includes(one.ip.replaceAll(".", "-")));
  const groups = [...grouped(clients, ({ name }) => name.replace(/[a-z]*\d\w*$/i, ""))].flatMap(
    ([stem, members]) => {
      if (members.length < 2) return [];
      const ips = members.map(({ ip }) => ip);
      const range = rangeAround(ips, SUBNET_BITS);
      return range === undefined ? [] : [{ label: `${stem}*`, members, range }];
    },
  );
  if (groups.length < 2 || groups.length > GROUPS_MAX) return undefined;

  const stranger = groups.find(
    ({ members, range }) =>
      present.filter(({ ip }) => ip !== "" && cidrContains(range, ip)).length === members.length,
  );
  const own = groups.find((group) => group !== stranger);
  if (stranger === undefined || own === undefined || !present.some(isServer)) return undefined;

  const side = formatCidr(stranger.range);
  const sentence = msg`${stranger.label} differ from ${own.label} in name and network, and have no server in ${side}. Are they meant to be in this pool?`;
  return {
    by: ["name", "network"],
    groups: groups.map(({ label, members, range }) => describe(formatCidr(range), label, members)),
    question: { id: `census/${side}`, sentence, sides: [side], caution: "" },
  };
}

const SUBNET_BITS = 24;
const GROUPS_MAX = 12;

/** A catalog doesn't say which nodes are servers, but their names may. Only a server's tags have `expect`. */
function withLikelyServers(pool: Pool): Pool {
  const asServer = (member: Member): Member =>
    member.agent.role === "unknown" && (member.agent.expect > 0 || /srv|server|master/i.test(member.name))
      ? { ...member, agent: { ...member.agent, role: "server" } }
      : member;
  return pool.product === "consul" ? toPool({ ...pool, members: pool.members.map(asServer) }) : pool;
}

function poolOfRaft(raft: RaftConfiguration): Pool {
  const agent = { ...NO_FACTS, product: isOfNomad(raft) ? "nomad" : "consul", role: "server" } as const;
  const members = raft.peers.map(peerPlace).map(({ name, ip }) => toMember(name || ip, ip, "alive", agent));
  return toPartialPool(raft.from, members);
}

const STATE_AFTER: Readonly<Record<string, Member["state"]>> = { memberFailed: "failed", memberLeft: "left" };

/** Each member in the state that the log last gives it. */
function poolOfLog(log: AgentLog): Pool {
  const product = log.product === "ring" ? "serf" : log.product;
  const events = [...memberEvents(log), ...factsOf(log, "serverSeen")].sort((a, b) => a.line - b.line);
  const latest = [...new Map(events.map((event) => [event.name, event])).values()];
  const servers = new Set(hasRaft(product) ? serversAmong(log, latest) : []);
  const members = latest.map((event) => {
    const state = STATE_AFTER[event.kind] ?? "alive";
    const agent = { ...NO_FACTS, product, role: servers.has(event) ? "server" : "unknown" } as const;
    return toMember(event.name, parseIp(event.ip).ok ? event.ip : "", state, agent);
  });
  return toPartialPool(log.from, members);
}

function toMember(name: string, ip: string, state: Member["state"], agent: AgentFacts): Member {
  return { name, ip, port: 0, state, agent, known: "type" };
}

function toPartialPool(from: string, members: readonly Member[]): Pool {
  const unknown = { reporter: "", poolType: undefined, beganAs: "", isLoose: false };
  return toPool({ ...unknown, from, members, isPartial: true, coverage: ALL_READ });
}
