/**
 * Two server sets in one Consul datacenter or one Nomad region. Until the Raft configurations of both show
 * that they are separate, the sets may share one Raft.
 */
import { subnetOf } from "../../base/address.ts";
import { joinMessages, listed, msg, type Message, type Sentence } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Certainty } from "../../view/kinds/findingKinds.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import type { RaftPeer } from "../../view/pool/raft.ts";
import { couldBootstrap, mayHaveLeader } from "../census/census.ts";
import { findClusters, wholeInstallations } from "../census/clusters.ts";
import { areGenerations, environmentOf } from "../census/names.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { isListedTogether, type RaftState } from "../census/raftState.ts";
import { areInOneLane } from "../census/sides.ts";
import { tagsOf } from "../census/traits.ts";
import { firstSeen, joinedHere, largestWave, laterArrivals } from "../evidence/arrivals.ts";
import type { Evidence } from "../evidence/evidence.ts";
import { isClient, isPresent, isServer, type Member } from "../evidence/member.ts";
import { isSameServer } from "../evidence/raft.ts";
import { aboutSidesIn } from "../evidence/subjects.ts";
import { askStartTime } from "../model/checks.ts";
import { counterparts, missingFrom } from "../model/comparison.ts";
import type { Detector } from "../model/detector.ts";
import { compareCertainty, merge, type Detection } from "../model/finding.ts";
import { grouped, ownSideFirst, type Pool, type Pools } from "../model/pools.ts";
import { mergeOfServers, raftGroups, type RaftGroup } from "../model/raftGroups.ts";
import { namedAll, namesOf, RAFT_UNREAD } from "../model/words.ts";

/** A sign that the servers are two sets. */
interface Sign extends Pick<Detection, "isByLooks"> {
  readonly certainty: Certainty;
  readonly evidence: Message;
  readonly foreign: readonly Member[];
}

type SignFinder = (group: RaftGroup, pool: Pool, all: Pools) => Sign | undefined;

/** Signs of two Raft histories. */
const RAFT_SIGNS: readonly SignFinder[] = [twoBootstraps, twoRafts];
/** Signs that don't count once the user has put all the servers into one lane. */
const OTHER_SIGNS: readonly SignFinder[] = [
  twoReleases,
  arrivedTogether,
  arrivedBetweenLists,
  outsideOfRaft,
  differentExpectations,
  twoEnvironments,
  moreThanExpected,
];

export const serverSets: Detector = {
  *inPool(pool, all) {
    for (const group of raftGroups(pool, all)) {
      const { servers, selfElected } = group;
      if (servers.length < 2 || selfElected.length > 0) continue;

      const finders = areInOneLane(all.lanes, servers) ? RAFT_SIGNS : [...RAFT_SIGNS, ...OTHER_SIGNS];
      const signs = finders.flatMap((find) => find(group, pool, all) ?? []).sort(compareCertainty);
      if (signs[0] !== undefined) yield toDetection(signs[0], signs, group, pool, all.evidence);
    }
  },
};

/** A server with `bootstrap` began a Raft of its own, unless it restarted with old data. */
function twoBootstraps({ servers }: RaftGroup): Sign | undefined {
  const bootstraps = servers.filter(({ agent }) => agent.isBootstrap);
  if (bootstraps.length < 2) return undefined;
  return {
    certainty: "likely",
    evidence: msg`${namesOf(bootstraps)} are each configured to elect themselves (tag bootstrap)`,
    foreign: bootstraps.sort((a, b) => ownSideFirst([a], [b])).slice(1),
  };
}

/** Raft was read as [a-1 a-2 a-3] and as [b-1 b-2 b-3], and servers of both are in this pool. */
function twoRafts({ rafts }: RaftGroup): Sign | undefined {
  for (const one of rafts) {
    const keys = new Set(one.peers.flatMap(({ id, address }) => [id, address]));
    const other = rafts.find(
      ({ peers }) => !peers.some(({ id, address }) => keys.has(id) || keys.has(address)),
    );
    if (other === undefined) continue;

    return {
      certainty: "certain",
      evidence: msg`two Raft configurations without a common server: ${namesOf(one.members)} (${one.from}); ${namesOf(other.members)} (${other.from})`,
      foreign: other.members,
    };
  }
  return undefined;
}

/** Each of two Kubernetes releases has a full set of servers. One may be about to replace the other. */
function twoReleases({ servers }: RaftGroup, { from }: Pool): Sign | undefined {
  const sets = wholeInstallations(servers, from);
  if (sets.length < 2) return undefined;
  return {
    certainty: "likely",
    evidence: msg`${listed(sets.map(([release, set]) => msg`${set.length}{one server|# servers} of ${release}`))}, by their pods: each is a whole set`,
    foreign: servers.filter((server) => sets.slice(1).some(([release]) => release === server.release)),
  };
}

/** While the pool was watched, b-1 to b-3 appeared within seconds, beside a-1 to a-3. */
function arrivedTogether({ servers }: RaftGroup, pool: Pool): Sign | undefined {
  const countServers = (members: readonly Member[]): number =>
    members.filter((one) => servers.includes(one)).length;
  const { earlier = [], newcomers = [], isFromOtherNetworks = false } = largestWave(pool, pool.present) ?? {};
  if (countServers(earlier) === 0 || countServers(newcomers) === 0) return undefined;
  if (!mayHaveLeader(newcomers, earlier)) return undefined;

  // a-1 alone expects three, so it has no Raft yet: the newcomers are the ones it was waiting for.
  const startMs = firstSeen(newcomers) ?? 0;
  const before = pool.members.filter((one) => isServer(one) && (one.firstSeenMs ?? Infinity) < startMs);
  if (before.every(({ agent }) => agent.expect > before.length)) return undefined;

  // Servers that bring clients were a pool before. Servers alone may be replacements, so the census only asks.
  const expects = [...new Set(servers.map(({ agent }) => agent.expect))];
  const areUnlike = isFromOtherNetworks || (couldBootstrap(newcomers) && expects.length > 1);
  if (!newcomers.some(isClient) || !areUnlike) return undefined;

  const reasons = [
    msg`${namesOf(newcomers)} came at once`,
    msg`servers and clients came together`,
    isFromOtherNetworks ? msg`all are from other networks` : "",
    expects.length > 1 ? msg`the servers expect ${listed(expects)}` : "",
  ];
  return {
    certainty: "likely",
    evidence: joinMessages(reasons, "; "),
    foreign: newcomers,
  };
}

/** before.txt has a-1 to a-3. after.txt also has b-1 to b-3, which expect three, and their clients. */
function arrivedBetweenLists({ servers }: RaftGroup, pool: Pool, all: Pools): Sign | undefined {
  for (const older of counterparts(pool, all)) {
    const newcomers = older.isPartial ? [] : missingFrom(older, pool);
    const newServers = newcomers.filter((member) => servers.includes(member));
    const expect = newServers[0]?.agent.expect ?? 0;
    const isWholeSet = expect > 0 && newServers.length >= expect && newServers.length < servers.length;
    if (!isWholeSet || !newcomers.some(isClient)) continue;
    return {
      certainty: "likely",
      evidence: msg`${namesOf(newcomers)} are in ${pool.from} and not yet in ${older.from}: servers and clients together, each of which expected ${expect}`,
      foreign: newcomers,
    };
  }
  return undefined;
}

/** A leader adds each server of its datacenter within seconds, unless that server has a leader of its own. */
function outsideOfRaft(group: RaftGroup, pool: Pool, { evidence }: Pools): Sign | undefined {
  // Autopilot drops a-4 and a-5 while they are down. When they return, they are outside for a moment too.
  const { servers } = group;
  const outside = group.outside.filter(({ name }) => pool.earlierVoters?.has(name) !== true);

  // Raft has a-1 to a-3, while b-1 and b-2 run too.
  if (outside.length < 2 || servers.length - outside.length < 3) return undefined;

  // Raft may have been read before they joined.
  if (laterArrivals(pool, outside).length > 0) return undefined;

  // An unread row, or a peer that matches no server, may be b-1 at an old address.
  const isListed = (peer: RaftPeer): boolean => servers.some((server) => isSameServer(peer, server));
  const areAllKnown = evidence.raft.every(
    ({ peers, coverage }) => coverage.unread.length === 0 && peers.every(isListed),
  );
  if (!areAllKnown) return undefined;

  return {
    certainty: "possible",
    evidence: msg`${namesOf(outside)} are servers and alive, but not in Raft's configuration`,
    foreign: outside,
  };
}

/**
 * Three servers expect 3 and five expect 5, so each group could begin a Raft alone.
 * Source: consul agent/consul/server_serf.go, maybeBootstrap.
 */
function differentExpectations({ servers, listed: all }: RaftGroup, pool: Pool): Sign | undefined {
  // A set that has lost a server is still there. One that left may have been replaced while `bootstrap_expect` was
  // raised, but no such change explains a running server that elects itself.
  const isAnyBootstrap = servers.some(({ agent }) => agent.isBootstrap);
  const counted = all.filter(({ state }) => isAnyBootstrap || !hasLeft(state));
  // Gossip forgets that a dead member was a server, so beside such a member a majority is enough.
  const hasForgotten = isAnyBootstrap && pool.members.some(({ known }) => known === "nothing");
  const needed = (expect: number): number => (hasForgotten ? Math.floor(expect / 2) + 1 : expect);
  const sets = [...grouped(counted, ({ agent }) => String(agent.isBootstrap ? 1 : agent.expect || ""))]
    .filter(([expect, set]) => set.length >= needed(Number(expect)) && set.some(isPresent))
    .sort(([, one], [, other]) => ownSideFirst(one, other));
  if (sets.length < 2) return undefined;

  const reasons = sets.map(([expect, set]) =>
    expect === "1"
      ? msg`${namesOf(set)} ${set.length}{elects itself|elect themselves}`
      : msg`${namesOf(set)} waited for ${expect} servers`,
  );
  return {
    certainty: "possible",
    evidence: msg`${joinMessages(reasons, "; ")}: servers of one cluster have the same number in \`bootstrap_expect\``,
    foreign: sets.slice(1).flatMap(([, set]) => set.filter(isPresent)),
  };
}

/** prod-1 to prod-3 beside qa-1. Failed and left servers count, since half a set may be gone. */
function twoEnvironments(group: RaftGroup, _: Pool, { evidence }: Pools): Sign | undefined {
  const byEnvironment = Map.groupBy(group.listed, (one) =>
    environmentOf(`${one.name} ${String(tagsOf(one))}`),
  );
  if (byEnvironment.size < 2 || byEnvironment.has("")) return undefined;

  // A whole set has an odd number of servers.
  const sets = [...byEnvironment].sort(([, one], [, other]) => ownSideFirst(one, other));
  if (!sets.every(([, set]) => set.length % 2 === 1 && set.some(isPresent))) return undefined;

  const [own = [], ...others] = sets.map(([, set]) => set.filter(isPresent));
  const raft = stateBetween({ a: own, b: others.flat() }, evidence.raft);
  return {
    certainty: isListedTogether(raft) ? "certain" : "likely",
    evidence: msg`${listed(sets.map(([word, set]) => msg`${set.length}{one server|# servers} of ${word}`))}, by name: each may be a whole set`,
    foreign: others.flat(),
  };
}

/** Six servers expect three, and fall into two whole sets. One set may be about to replace the other. */
function moreThanExpected({ servers, listed: all }: RaftGroup, pool: Pool): Sign | undefined {
  // A set that loses a server is still there, as long as most of it runs.
  const found = [servers, all]
    .map((some) => findClusters(some))
    .find((each) =>
      each?.clusters.every(
        ({ isWhole, members }) => isWhole && 2 * members.filter(isPresent).length > members.length,
      ),
    );
  if (found === undefined) return undefined;
  const sets = found.clusters.map(({ members }) => members);

  // shop-* and mail-*. With blue-* and green-*, the census only asks.
  const haveUnrelatedNames = found.by.includes("name") && !areGenerations(sets);

  // One set in 10.1.0.0/24 and one in 10.2.0.0/24, unless we saw one of them join server by server. Replacements move
  // to a new subnet too, but they bring no clients. Nomad's pool shows none, so there the names must differ.
  const subnets = [...new Set(sets.flat().map(({ ip }) => subnetOf(ip)))];
  const isSite = (subnet: string): boolean =>
    PRODUCTS[pool.product].onlyServersGossip
      ? haveUnrelatedNames
      : pool.present.some((member) => isClient(member) && subnetOf(member.ip) === subnet);
  const areTwoSubnets = found.by.includes("network") && subnets.length === 2 && subnets.every(isSite);
  const areSizesKnown = servers.every(({ agent }) => agent.expect > 0);
  const areTwoSites = areTwoSubnets && areSizesKnown && !sets.some((set) => set.every(joinedHere));
  if (!areTwoSites && !haveUnrelatedNames) return undefined;

  const foreign = new Set(sets.slice(1).flatMap((set) => set.map(({ name }) => name)));
  return {
    certainty: "possible",
    evidence: msg`${sets.flat().length} servers in ${listed(found.clusters.map(({ name }) => name))}: each group is a whole set by itself`,
    isByLooks: !areTwoSites,
    foreign: servers.filter(({ name }) => foreign.has(name)),
  };
}

const RAFT_STATES: Readonly<Record<RaftState | "justMet", Sentence>> = {
  unread: msg`They may share one Raft cluster.`,
  oneSide: msg`One side's Raft names only its own servers, but Raft was not read on all the others.`,
  strayPeer: msg`Their Raft clusters look separate, but one has a peer whose side is unknown.`,
  apart: msg`Their Raft clusters are separate, as of these lists.`,
  justMet: msg`Each has its own Raft so far, but one may still overwrite the other's data.`,
  undecided: msg`Raft lists servers of both. Whether they share it is not yet known.`,
  merged: msg`One Raft configuration names servers of both.`,
};

function toDetection(
  { certainty, foreign }: Sign,
  signs: readonly Sign[],
  group: RaftGroup,
  pool: Pool,
  evidence: Evidence,
): Detection {
  const { raft } = evidence;
  const { name, servers } = group;
  const own = servers.filter((server) => !foreign.includes(server));
  const sides = { a: own, b: foreign };
  const { kind, raft: state } = mergeOfServers(pool, sides, stateBetween(sides, raft));
  const isRaftUnread = state === "unread" || state === "oneSide";
  const hasUnreadRows = raft.some(({ coverage }) => coverage.unread.length > 0);

  // Two servers with a Raft each may also be one cluster whose servers elected themselves.
  const isDoubtful = kind === "pools" && (certainty === "possible" || servers.length === 2);

  const arrived = laterArrivals(pool, foreign);
  const [question = "lanes"] = askStartTime(pool.product, arrived);
  return {
    ...merge(kind, name),
    subject: aboutSidesIn(name),
    certainty: certainty === "certain" && isRaftUnread && hasUnreadRows ? "likely" : certainty,
    sentence: joinMessages([whatIsThere(group, pool), RAFT_STATES[state]]),
    evidence: [
      ...signs.map((sign) => sign.evidence),
      msg`${pool.from}: servers ${namedAll(servers)}`,
      state === "unread" ? RAFT_UNREAD : "",
    ],
    checks: isRaftUnread ? ["raftBothSides", question] : [question],
    isByLooks: signs.every(({ isByLooks }) => isByLooks),
    raft: isDoubtful ? "split" : state,
    // If neither set was seen to arrive, nothing shows which of them is the foreign one.
    ...(state === "unread" && arrived.length === 0 ? { members: servers, foreign } : { members: foreign }),
  };
}

function whatIsThere({ name, servers }: RaftGroup, { product }: Pool): Message {
  if (servers.length > 2 && servers.every(({ agent }) => agent.isBootstrap))
    return msg`${namesOf(servers)} are in one pool, but each has probably elected itself.`;
  if (product === "nomad") return msg`Two server sets are in region ${name} of one Nomad pool.`;
  return name === ""
    ? msg`Two server sets are in the LAN pool.`
    : msg`Two server sets are in the LAN pool of ${name}.`;
}
