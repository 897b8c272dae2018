/**
 * Two server sets in one datacenter, or in one region of Nomad. It is kind `raft` if both are in one Raft, else kind `pools`. Only
 * Raft configurations show which one it is; without them, kind `raft` is not excluded.
 */
import { joinMessages, listed, msg, type Sentence, type Message } from "../../base/message.ts";
import { isPresent, type SeenMember, type RaftConfiguration } from "../evidence/evidence.ts";
import { firstSeen, type Certainty, type Finding } from "../verdict/finding.ts";
import { isInLane } from "../verdict/lane.ts";
import { raftGroups, sureness, type Pool, type Pools, type RaftGroup } from "../verdict/pools.ts";
import type { FirstStep } from "../verdict/steps.ts";
import { namedAll, namesOf, RAFT_UNREAD, subnetOf } from "../verdict/words.ts";
import { namedSets, namedSides } from "./serverNames.ts";
import { electedThemselves } from "./splitRaft.ts";
import { joinedHere, largestWave, startQuestion } from "./waves.ts";
import { raftState, stateBetween, type RaftState } from "./raftState.ts";

/** A sign that the servers of one datacenter are two sets, and how certain it is. */
interface Signal {
  readonly certainty: Certainty;
  readonly evidence: Message;
  readonly foreign: readonly SeenMember[];
}

export function* serverSets(pools: Pools): Generator<Finding> {
  const { raft } = pools.evidence;
  for (const pool of pools.pools) {
    for (const group of raftGroups(pool, pool.present)) {
      // `splitRaft` reports servers that belong together.
      if (group.servers.length < 2 || electedThemselves(pools, group.servers).length > 0) continue;
      const isDeclared = pools.lanes.some(
        (lane) => lane.ranges.length > 0 && group.servers.every((server) => isInLane(lane, server)),
      );
      const signals = signalsOf(pools, pool, group, raft).filter(
        ({ certainty }) => !isDeclared || certainty !== "possible",
      );
      // Nomad's clients are in no pool, so that nothing speaks for a replacement there.
      const isOpen = pool.product === "consul" && signals.every(({ certainty }) => certainty === "possible");
      if (signals.length > 0 && !(isOpen && mayBeReplaced(pool, group.servers)))
        yield findingOf(pool, group, signals, raft);
    }
  }
}

/** Pasted lists with twice as many servers as each waited for, that only a replacement or another cluster explains. */
export function* unclearSets({
  pools,
}: Pools): Generator<{ readonly pool: Pool; readonly group: RaftGroup }> {
  for (const pool of pools)
    for (const group of raftGroups(pool, pool.present))
      if (mayBeReplaced(pool, group.servers)) yield { pool, group };
}

/** Servers that take over bring no clients; servers of another cluster usually do. */
function mayBeReplaced(pool: Pool, servers: readonly SeenMember[]): boolean {
  const [first] = servers;
  const expect = first?.agent.expect ?? 0;
  const isDoubled = expect > 1 && servers.length >= 2 * expect;
  // Who watches a pool sees how they come.
  if (!isDoubled || first?.firstSeenMs !== undefined || pool.isCatalog === true) return false;
  if (servers.some(({ agent, ip }) => agent.expect !== expect || ip === "")) return false;
  const clients = pool.present.filter(({ agent }) => agent.role === "client");
  if (namedSides(servers, clients) !== undefined) return false;
  const areas = new Set(servers.map(({ ip }) => subnetOf(ip)));
  const settled = new Set(clients.map(({ ip }) => subnetOf(ip)).filter((area) => areas.has(area)));
  return areas.size === 1 || settled.size < areas.size;
}

function signalsOf(
  { pools }: Pools,
  pool: Pool,
  { name, servers }: RaftGroup,
  raft: readonly RaftConfiguration[],
): Signal[] {
  const signals = [
    twoBootstraps(servers),
    arrivedTogether(pool, servers),
    ...pools.map((other) => cameSince(other, pool, servers)),
    twoRafts(servers, raft),
    outsideOfRaft(servers, raft),
    twiceExpected(servers),
    unlikeExpectations(servers),
    unlikeNames(pool, name, raft) ?? ownClients(pool, servers),
  ];
  return signals.flatMap((signal) => (signal === undefined ? [] : [signal]));
}

/** A server with `bootstrap` elected itself and so began a Raft of its own, unless it restarted with old data. */
function twoBootstraps(servers: readonly SeenMember[]): Signal | undefined {
  const bootstraps = servers.filter(({ agent }) => agent.isBootstrap);
  if (bootstraps.length < 2) return undefined;
  const late = [...bootstraps].sort((a, b) => (a.firstSeenMs ?? 0) - (b.firstSeenMs ?? 0)).slice(1);
  return {
    certainty: "likely",
    evidence: msg`${namesOf(bootstraps)} are each configured to elect themselves (tag bootstrap)`,
    foreign: late,
  };
}

/** Servers and clients that arrive together were a pool before. Servers alone may just replace the old ones. */
function arrivedTogether(pool: Pool, servers: readonly SeenMember[]): Signal | undefined {
  const wave = largestWave(pool, pool.present);
  const newServers = wave?.newcomers.filter((member) => servers.includes(member)) ?? [];
  if (wave === undefined || newServers.length === 0) return undefined;
  if (!wave.earlier.some((member) => servers.includes(member))) return undefined;
  const startMs = firstSeen(wave.newcomers) ?? 0;
  const before = pool.members.filter(
    ({ agent, firstSeenMs = Infinity }) => agent.role === "server" && firstSeenMs < startMs,
  );
  // Fewer servers than they wait for have no Raft yet: the newcomers are those that they wait for.
  if (before.every(({ agent }) => agent.expect > before.length)) return undefined;
  const hasClients = wave.newcomers.some(({ agent }) => agent.role === "client");
  const expects = new Set([...servers.map(({ agent }) => agent.expect)]);
  const isOtherSize = expects.size > 1;
  const isStrong = hasClients && (wave.isElsewhere || isOtherSize);
  const isWeak = wave.isElsewhere && (newServers.length >= 2 || isOtherSize);
  if (!isStrong && !isWeak) return undefined;
  return {
    certainty: isStrong ? "likely" : "possible",
    evidence: joinMessages(
      [
        msg`${namesOf(wave.newcomers)} came at once`,
        hasClients ? msg`servers and clients came together` : "",
        wave.isElsewhere ? msg`all are from other networks` : "",
        isOtherSize ? msg`the servers expect ${listed([...expects])}` : "",
      ],
      "; ",
    ),
    foreign: wave.newcomers,
  };
}

/** An older list lacks a whole set of servers and their clients. Servers alone may just replace the old ones. */
function cameSince(older: Pool, pool: Pool, servers: readonly SeenMember[]): Signal | undefined {
  if (older === pool || older.poolType !== pool.poolType || older.isPartial || older.present.length === 0)
    return undefined;
  const placeOf = ({ name, ip }: SeenMember): string => `${name} ${ip}`;
  const [before, now] = [new Set(older.members.map(placeOf)), new Set(pool.present.map(placeOf))];
  const newcomers = pool.present.filter((member) => !before.has(placeOf(member)));
  const newServers = newcomers.filter((member) => servers.includes(member));
  const expect = newServers[0]?.agent.expect ?? 0;
  const isWhole = expect > 0 && newServers.length >= expect && newServers.length < servers.length;
  const hasClients = newcomers.some(({ agent }) => agent.role === "client");
  if (!isWhole || !hasClients || !older.present.every((member) => now.has(placeOf(member)))) return undefined;
  return {
    certainty: "likely",
    evidence: msg`${namesOf(newcomers)} are in ${pool.from} and not yet in ${older.from}: servers and clients together, each of which expected ${expect}`,
    foreign: newcomers,
  };
}

/** Two Raft configurations have no server in common, but servers of both are in this pool. */
function twoRafts(servers: readonly SeenMember[], raft: readonly RaftConfiguration[]): Signal | undefined {
  const sets = raft.map((configuration) => ({
    configuration,
    members: servers.filter((server) => raftState(configuration).has(server)),
  }));
  for (const one of sets) {
    for (const other of sets) {
      const isApart =
        one.members.length > 0 &&
        other.members.length > 0 &&
        !shareServer(one.configuration, other.configuration);
      if (!isApart) continue;
      return {
        certainty: "certain",
        evidence: msg`two Raft configurations without a common server: ${namesOf(one.members)} (${one.configuration.from}); ${namesOf(other.members)} (${other.configuration.from})`,
        foreign: other.members,
      };
    }
  }
  return undefined;
}

/** A leader adds each server of its datacenter within seconds, unless that one has a leader of its own. */
function outsideOfRaft(
  servers: readonly SeenMember[],
  raft: readonly RaftConfiguration[],
): Signal | undefined {
  // In an observed pool, Raft may have been read before they came.
  if (servers.some(({ id }) => id !== undefined) || raft.some(({ coverage }) => coverage.unread.length > 0))
    return undefined;
  const outside = servers.filter((server) => !raft.some((each) => raftState(each).has(server)));
  // Peers that no listed server has may be the old addresses of these.
  const hasOthers = raft.some(({ peers }) =>
    peers.some((peer) => !servers.some((server) => raftState({ peers: [peer] }).has(server))),
  );
  if (outside.length < 2 || outside.length === servers.length || hasOthers) return undefined;
  return {
    certainty: "possible",
    evidence: msg`${namesOf(outside)} are servers and alive, but not in Raft's configuration`,
    foreign: outside,
  };
}

function shareServer(one: RaftConfiguration, other: RaftConfiguration): boolean {
  const ids = new Set(one.peers.flatMap(({ id, address }) => [id, address]));
  return other.peers.some(({ id, address }) => ids.has(id) || ids.has(address));
}

/**
 * There are twice as many servers as `bootstrap_expect` says, half of them in another network. A table without tags does
 * not show that number: there, two halves of an odd size count (3 and 3, 5 and 5), since each would be a complete set.
 */
function twiceExpected(servers: readonly SeenMember[]): Signal | undefined {
  if (servers.some(({ ip }) => ip === "")) return undefined;
  const isTold = servers.every(({ known }) => known === "tags");
  const half = servers.length / 2;
  const expect = isTold ? (servers[0]?.agent.expect ?? 0) : half % 2 === 1 ? half : 0;
  if (expect < (isTold ? 1 : 3) || servers.some(({ agent }) => isTold && agent.expect !== expect))
    return undefined;
  const subnets = new Map<string, SeenMember[]>();
  for (const server of servers) {
    const subnet = subnetOf(server.ip);
    subnets.set(subnet, [...(subnets.get(subnet) ?? []), server]);
  }
  const groups = [...subnets.values()];
  if (groups.length !== 2 || groups.some((group) => group.length < expect)) return undefined;
  // New servers that joined by themselves take over from the old ones.
  if (groups.some((group) => group.every(joinedHere))) return undefined;
  return {
    certainty: "possible",
    evidence: isTold
      ? msg`${servers.length} servers in two networks (${listed([...subnets.keys()])}), each of which expected ${expect}`
      : msg`${servers.length} servers in two networks (${listed([...subnets.keys()])}), ${expect} in each, which is a whole set by itself`,
    foreign: groups[1] ?? [],
  };
}

/**
 * Servers of one cluster should have the same `bootstrap_expect` (consul agent/consul/server_serf.go, maybeBootstrap).
 * If two groups have different numbers, and each has enough servers for its own, each could begin a Raft alone.
 */
function unlikeExpectations(servers: readonly SeenMember[]): Signal | undefined {
  const groups = new Map<number, SeenMember[]>();
  for (const server of servers) {
    const expect = server.agent.isBootstrap ? 1 : server.agent.expect;
    if (expect > 0) groups.set(expect, [...(groups.get(expect) ?? []), server]);
  }
  const complete = [...groups]
    .filter(([expect, group]) => group.length >= expect)
    .sort(([, one], [, other]) => other.length - one.length);
  if (complete.length < 2) return undefined;
  const words = complete.map(([expect, group]) =>
    expect === 1
      ? msg`${namesOf(group)} ${group.length}{elects itself|elect themselves}`
      : msg`${namesOf(group)} waited for ${expect} servers`,
  );
  return {
    certainty: "possible",
    evidence: msg`${joinMessages(words, "; ")}: servers of one cluster have the same number in \`bootstrap_expect\``,
    foreign: complete.slice(1).flatMap(([, group]) => group),
  };
}

/**
 * Names of two environments, each with a whole set of servers. Servers that failed or left count: half of a set may be gone.
 * Other kinds of names are possible signs at most, since servers are renamed when they are replaced.
 */
function unlikeNames(pool: Pool, name: string, raft: readonly RaftConfiguration[]): Signal | undefined {
  const servers = raftGroups(pool, pool.members).find((group) => group.name === name)?.servers ?? [];
  const named = namedSets(servers);
  const present = named?.sets.map((set) => set.servers.filter(isPresent)) ?? [];
  if (named === undefined || present.some(({ length }) => length === 0)) return undefined;
  const [own = [], ...others] = present;
  const foreign = others.flat();
  const isOneRaft = stateBetween(own, foreign, raft) === "merged";
  return {
    certainty: !named.areEnvironments ? "possible" : isOneRaft ? "certain" : "likely",
    evidence: msg`${listed(named.sets.map(({ word, servers: set }) => msg`${set.length}{one server|# servers} of ${word}`))}, by name: each may be a whole set`,
    foreign,
  };
}

/** Who watches a pool sees how members come, which says more than their names. */
function ownClients(pool: Pool, servers: readonly SeenMember[]): Signal | undefined {
  if (servers.some(({ id }) => id !== undefined)) return undefined;
  const clients = pool.present.filter(({ agent }) => agent.role === "client");
  const [own, other] = namedSides(servers, clients) ?? [];
  if (own === undefined || other === undefined) return undefined;
  return {
    certainty: "possible",
    evidence: msg`${own.word} and ${other.word} each have servers and clients of their own, by name`,
    foreign: other.servers,
  };
}

function findingOf(
  pool: Pool,
  { name, servers }: RaftGroup,
  signals: readonly Signal[],
  raft: readonly RaftConfiguration[],
): Finding {
  const order: readonly Certainty[] = ["certain", "likely", "possible"];
  const [best] = [...signals].sort((a, b) => order.indexOf(a.certainty) - order.indexOf(b.certainty));
  const foreign = best?.foreign ?? [];
  const own = servers.filter((server) => !foreign.includes(server));
  const state = stateBetween(own, foreign, raft);
  const isApart = state === "apart";
  const isProven = isApart || state === "merged";
  const certainty = best?.certainty === "certain" && !isProven ? "likely" : (best?.certainty ?? "possible");
  const isOpen = state === "unread" || state === "oneSide";
  const isNomad = pool.product === "nomad";
  const readRaft = isNomad ? "nomadRaftBothSides" : "raftBothSides";
  const sets = isNomad
    ? msg`Two server sets are in region ${name} of one Nomad pool.`
    : name === ""
      ? msg`Two server sets are in the LAN pool.`
      : msg`Two server sets are in the LAN pool of ${name}.`;
  // Who knows when they started knows whether they had a Raft of their own; who was there at the first look may be older.
  const began = firstSeen(pool.members);
  const arrived = foreign.filter(({ firstSeenMs = -Infinity }) => firstSeenMs > (began ?? Infinity));
  const [question = "lanes"] = startQuestion(pool.product, arrived);
  return {
    id: `mix/${isApart ? "P" : "R"}/${name}`,
    kind: isApart ? "pools" : "raft",
    ...sureness(pool, certainty, isOpen ? [readRaft, question] : [question]),
    sentence: joinMessages([sets, STATE_WORDS[state]]),
    evidence: [
      ...signals.map((signal) => signal.evidence),
      msg`${pool.from}: servers ${namedAll(servers)}`,
      ...(state === "unread" ? [RAFT_UNREAD] : []),
    ],
    step: firstStepOf(isNomad, state, certainty, servers.length),
    // If both sets were there when observing began, nothing shows which of them is the foreign one.
    members: state === "unread" && began !== undefined && arrived.length === 0 ? servers : foreign,
    sinceMs: firstSeen(foreign),
  };
}

/** No cut follows from what is only possible, such as names. */
function firstStepOf(isNomad: boolean, state: RaftState, certainty: Certainty, servers: number): FirstStep {
  // Two servers, each a Raft by itself, are two small clusters, or one whose servers elected themselves.
  if (state === "apart" && certainty !== "possible" && servers > 2) return "cut";
  if (isNomad) return "saveNomadRaft";
  return state === "merged" || state === "apart" ? "saveRaft" : "readRaft";
}

const STATE_WORDS: Readonly<Record<RaftState, Sentence>> = {
  unread: msg`They may share one Raft cluster.`,
  oneSide: msg`One side's Raft names only its own servers, and the other side's was not read.`,
  apart: msg`Their Raft clusters are separate, as of these lists.`,
  merged: msg`One Raft configuration names servers of both.`,
};
