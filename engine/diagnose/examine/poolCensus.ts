/** The census of each pool that the evidence shows: in a list, or else in a Raft configuration or a log. */
import { cidrContains, formatCidr, parseIp, rangeAround } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { joinMessages, listed, msg } from "../../base/message.ts";
import { NO_FACTS, type AgentFacts } from "../../protocol/products/agentFacts.ts";
import type { CensusQuestion, CensusView, Departure, SecondSet } from "../../view/pool/census.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import { LISTED_MS } from "../../view/members/timings.ts";
import { firstAndMore } from "../../view/text/groupNames.ts";
import { selectorFor } from "../census/selectorFor.ts";
import {
  areBothInPool,
  areTwoSets,
  countedServers,
  idOfServers,
  isInDoubt,
  isUnusualNumber,
  secondSetAmong,
  secondSetSince,
  sidesOfArrival,
  withoutAdded,
  withoutSecondSet,
} from "../census/serverCount.ts";
import { inFull, inReport } from "../steps/stepParts.ts";
import { copyRaft, copyUnlessAdded } from "../steps/steps.ts";
import { describe, summarizeCensus } from "./censusSummary.ts";
import { ALL_READ, isPasted, type Evidence, type RaftConfiguration } from "../evidence/evidence.ts";
import { isClient, isPresent, isServer, type Member } from "../evidence/member.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { factsOf, memberEvents, serversAmong } from "../evidence/memberEvents.ts";
import { NO_POD } from "../evidence/pods.ts";
import { isOfNomad } from "../evidence/raft.ts";
import { hasRaft, isWanPool } from "../../base/products.ts";
import { memberKey } from "../model/comparison.ts";
import { areInOneLane, peerPlace, type Lane } from "../census/sides.ts";
import { grouped, toPool, type Pool, type Pools } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";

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

  const lists = pools.toSorted((a, b) => b.members.length - a.members.length);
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

  // A question with sides may have urgent advice, so one without comes last.
  return [...fromLists.map(withLikelyServers), ...others]
    .map((pool) => ({ ...censusOf(pool, evidence, lanes), pool }))
    .sort((a, b) => Number(a.question?.sides.length === 0) - Number(b.question?.sides.length === 0));
}

/** The groups of a pool, and the first question that they raise. */
export function censusOf(
  pool: Pool,
  evidence: Evidence,
  lanes: readonly Lane[] = [],
  secondSet = secondSetOf(pool, evidence, lanes),
): CensusView {
  const census = summarizeCensus(pool, evidence.raft, lanes);
  if (secondSet !== undefined && isInDoubt(pool, secondSet)) {
    const arrival = askAboutArrival(pool, secondSet);
    // Kubernetes knows whose each member is, which says more than when it came.
    return census.by.includes("release") ? { ...arrival, by: census.by, groups: census.groups } : arrival;
  }
  if (census.question !== undefined) return census;

  const ofClients = lanes.length === 0 && isPasted(evidence) ? askAboutLoneClients(pool) : undefined;
  if (ofClients !== undefined) return ofClients;

  const doubled = doubledSets(pool, evidence).filter(
    (set) => !areInOneLane(lanes, set) && !areOneRelease(set),
  );
  if (doubled.length > 0) return { ...census, question: askAboutServers(pool, doubled, evidence) };

  // A finished replacement must pass, so servers that have left raise no question.
  const left = enoughForTwo(pool, evidence, lanes)
    .filter((set) => areTwoSets(withoutAdded(pool, set)))
    .flatMap((set) => set.filter(({ state }) => hasLeft(state)));
  if (left.length > 0) return { ...census, leftOfTwoSets: left.map(({ name }) => name) };

  // Five servers that expect three run, and gossip has forgotten what node-6 was.
  const untagged = pool.members.filter((member) => member.known === "nothing" && !isPresent(member)).length;
  // An API forgets no tags. Such a member is from the catalog, which drops a server when Raft does.
  const mayBeTwoSets =
    untagged > 0 && pool.isFromApi !== true && enoughForTwo(pool, evidence, lanes, untagged).length > 0;
  return mayBeTwoSets ? { ...census, mayBeTwoSets } : census;
}

/**
 * The second set for a watch to remember, given the one that it has `known` so far. The count alone would lose it: once
 * one of six servers is pruned, or a restarted agent has forgotten it, the rest look like a cluster of five.
 *
 * It is kept for `NEWS_MS` after one set has left, since that may come back. If the first set may have crashed, it is kept
 * for as long as the pool lists the dead. `seen` has the departures that this watch has seen.
 */
export function nextSecondSet(
  pool: Pool,
  evidence: Evidence,
  known: SecondSet | undefined,
  seen: ReadonlyMap<string, Departure>,
): SecondSet | undefined {
  const found = secondSetOf(pool, evidence, [], known?.came.length === 0 ? known : undefined);
  if (found?.came.some((name) => !known?.came.includes(name))) return found;

  // An agent that has just restarted lists only itself, which doesn't show that anybody has left.
  if (pool.members.length === 1) return known;

  const { atMs = 0 } = pool;
  const { partedAtMs = atMs, lostAtMs = atMs } = known ?? {};
  if (!known?.came.length || atMs - partedAtMs >= NEWS_MS || atMs - lostAtMs >= LISTED_MS) {
    const servers = pool.members.filter(isServer);
    return found ?? (servers.length === 0 ? undefined : withoutSecondSet(servers));
  }

  const departures = departuresOf(known, pool, seen);
  const set = { ...known, departures, partedAtMs: undefined, lostAtMs: undefined };
  if (!isInDoubt(pool, set)) return { ...set, partedAtMs };
  if (!areBothInPool(pool, set)) return { ...set, lostAtMs };

  // Clients may be listed some seconds after their servers.
  return { ...set, clients: [...new Set([...(set.clients ?? []), ...(found?.clients ?? [])])] };
}

/** What this watch and those before it have seen of the earlier servers that don't run now. */
function departuresOf(set: SecondSet, { members }: Pool, seen: ReadonlyMap<string, Departure>): Departure[] {
  return set.earlier
    .filter((name) => !members.some((member) => member.name === name && member.state === "alive"))
    .flatMap((name) => seen.get(name) ?? set.departures?.find((each) => each.name === name) ?? [])
    .filter(({ atMs }) => atMs >= set.atMs);
}

function secondSetOf(
  pool: Pool,
  evidence: Evidence,
  lanes: readonly Lane[],
  before?: SecondSet,
): SecondSet | undefined {
  if (isWanPool(pool.product, pool.plane)) return undefined;
  return enoughForTwo(pool, evidence, lanes).flatMap(
    (servers) => secondSetAmong(pool, servers) ?? (before && secondSetSince(pool, servers, before)) ?? [],
  )[0];
}

/** The servers of each datacenter or region that has enough for two clusters, unless they are known to be one. */
function enoughForTwo(pool: Pool, evidence: Evidence, lanes: readonly Lane[], furtherDead = 0): Member[][] {
  return serversInPool(pool, evidence).filter(
    (set) => areTwoSets(set, furtherDead) && !areInOneLane(lanes, set) && !areOneRelease(set),
  );
}

/** The servers that count, for each datacenter or region. */
function serversInPool({ members }: Pool, { raft }: Evidence): Member[][] {
  const sets = Map.groupBy(members.filter(isServer), ({ agent }) => agent.region || agent.datacenter);
  return [...sets.values()].map((servers) => countedServers(servers, raft));
}

/** srv-4 to srv-6 came at once. If they are another cluster, Raft's data is at risk, so this question pages. */
function askAboutArrival(pool: Pool, set: SecondSet): CensusView {
  const sides = sidesOfArrival(pool, set);
  const { id, came } = set;
  const names = listed(came);
  const step = copyUnlessAdded(pool.product, names);
  const rest = sides.came.filter(({ state }) => !hasLeft(state));
  const sentence = joinMessages([
    msg`A second whole set of servers has joined: ${names}. Did you add ${came.length}{it|them}? If not, two clusters have merged.`,
    rest.length === 0 || rest.some(({ name }) => came.includes(name))
      ? ""
      : msg`Those servers are gone, but ${namesOf(rest)} came with them, and ${rest.length}{is|are} still listed.`,
  ]);
  const listedSides = [sides.own, sides.came].filter((members) => members.length > 0);
  const groups = listedSides.map((members) => {
    const selector = selectorFor(members, pool.members, []);
    return describe(selector, escapeControlChars(firstAndMore(members.map(({ name }) => name))), members);
  });
  return {
    by: [],
    groups,
    question: {
      id,
      sentence,
      sides: groups.map(({ selector }) => selector),
      arrived: came,
      caution: inFull(step),
      step: inReport(step),
    },
  };
}

/** srv-1 to srv-6 look alike, but they are enough for two clusters. So is an upgrade, so nothing here is urgent. */
function askAboutServers(
  { product }: Pool,
  sets: readonly (readonly Member[])[],
  evidence: Evidence,
): CensusQuestion {
  const counts = sets.map(
    (set) =>
      msg`${namesOf(set.toSorted((a, b) => (a.name < b.name ? -1 : 1)))} are ${set.length} in all, enough for two clusters.`,
  );
  const ifMerged = {
    text: msg`An upgrade looks like this until the old servers leave. If nobody added servers, stop none, and copy Raft's folder on each:`,
    commands: [copyRaft(product)],
  };
  return {
    id: idOfServers(sets.flat()),
    sentence: joinMessages([...counts, msg`Are they meant to be one pool?`]),
    sides: [],
    caution: "",
    step: [
      isPasted(evidence) ? { text: msg`If they are meant to be one, say so with ${CLI.oneLane}.` } : ifMerged,
    ],
  };
}

const USUAL_ALERTMANAGERS = 3;

function doubledSets(pool: Pool, evidence: Evidence): (readonly Member[])[] {
  const { program, present } = pool;
  if (program === "alertmanager") {
    const isCounted = evidence.counts.some(({ isDeployed }) => isDeployed);
    return isPasted(evidence) && !isCounted && present.length > USUAL_ALERTMANAGERS ? [present] : [];
  }

  return serversInPool(pool, isPasted(evidence) ? { ...evidence, raft: [] } : evidence)
    .map((servers) => servers.filter(({ state }) => !hasLeft(state)))
    .filter((set) => areTwoSets(set) || (isPasted(evidence) && isUnusualNumber(set.filter(isPresent))));
}

function areOneRelease(members: readonly Member[]): boolean {
  const [release = "", ...others] = new Set(members.map((member) => member.release));
  return others.length === 0 && release !== "" && release !== NO_POD;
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
  const unknown = { reporter: "", plane: undefined, beganAs: "", isLoose: false };
  return toPool({ ...unknown, from, members, isPartial: true, coverage: ALL_READ });
}
