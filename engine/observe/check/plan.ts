/** What a check asks, step by step. Each step sees the answers to all steps before it. */
import { PRODUCTS } from "../../base/products.ts";
import type { Random } from "../../base/random.ts";
import type { LinkTrial } from "../../diagnose/evidence/linkTrial.ts";
import { isActive } from "../../view/members/memberStates.ts";
import { doListsDiffer, type KnownMember } from "../client/members/memberList.ts";
import { tryLinks } from "./linkSteps.ts";
import type { SentRequest, Peer, Request } from "./sentRequest.ts";
import { lostInstances } from "./ringSides.ts";
import type { Results, Steps } from "./results.ts";

/** The most members that are checked closely, which includes a ping between each pair. */
export const CHECKED_MAX = 16;
/** Lower than `CHECKED_MAX`, to leave room for healthy members to compare the suspects with. */
const SUSPECTS_MAX = 12;
/** In a larger pool, up to this many members are pinged once to find the suspects. */
const SCREENED_MAX = 1_000;
/** Rounds of pings to each member. UDP and TCP alternate, to tell a blocked port from a restart. */
const ROUNDS = 4;
const ROUND = ["udp", "paddedUdp", "udp", "tcp"] as const;
/** At the steady pace, the rounds take longer than this. */
const ROUNDS_MS_MIN = 3_000;
/** A longer round, for a member that answers only some pings, and the limit for all such members together. */
const LONG_ROUND = [...repeat(12, ["udp"] as const), "paddedUdp", "tcp"] as const;
const REPEATS_MAX = 400;
/** Retries for each pair whose ping failed, and the limit on retries across all pairs. */
const RETRIES = 4;
const RETRIES_MAX = 200;
const LOSSY_PAIRS_MIN = 3;
/** Lists name further members, such as the other side of a split. They are followed this many times. */
const LIST_HOPS = 3;
/** While the lists differ, they are read again after each of these pauses, ms. A join spreads within seconds. */
const SETTLING_MS = [3_000, 6_000];

/** `checked` gets the members that are checked closely, and `trials` the links between datacenters. */
export function* planCheck(
  seeds: readonly Peer[],
  checked: Peer[],
  trials: LinkTrial[],
  random: Random,
): Steps<void> {
  let results = yield seeds.map((to) => ({ kind: "list", to }));
  if (results.plane === "wan") results = yield* tryLinks(results, trials);
  if (results.target.onlyLinks !== undefined) return;

  const missing = leftButMissed(results);
  if (missing.length > 0) results = yield missing.map((to) => ({ kind: "list", to }));

  const { isTcpOnly } = PRODUCTS[results.kind];
  if (reachable(results).length > CHECKED_MAX) results = yield* screen(results, random);

  for (let hop = 0; hop < LIST_HOPS; hop += 1) {
    const lost = unasked(results).slice(0, SUSPECTS_MAX);
    if (lost.length > 0) results = yield lost.map((to) => ({ kind: "list", to, isOfInstance: true }));

    const added = choose(results, checked, random);
    checked.push(...added);
    const unread = added.filter(
      (peer) => !results.sentTo(peer).some(({ request }) => request.kind === "list"),
    );
    results = yield unread.map((to) => ({ kind: "list", to }));
  }

  for (const pauseMs of SETTLING_MS)
    if (doListsDiffer(results.lists)) results = yield readAgain(results, pauseMs);

  const peers = checked.filter((peer) => !results.isUnusable(peer));
  const round = isTcpOnly ? (["tcp"] as const) : ROUND;
  const direct = peers.flatMap((to) => repeat(ROUNDS, round).map((kind) => ({ kind, to })));
  const pairs = (isTcpOnly ? [] : peers).flatMap((to, at) =>
    // Each helper begins with its neighbor, so that not all ping the same member at once.
    [...peers.slice(at + 1), ...peers.slice(0, at)]
      .filter((target) => results.mayPing(to, target))
      .map((target) => ({ kind: "indirect" as const, to, target })),
  );
  // In a small pool, each pair is tried several times, so that every member has enough pings to show loss.
  const tries = Math.floor((CHECKED_MAX - 1) / Math.max(1, peers.length - 1));

  results = yield [...direct, ...repeat(tries, pairs)];
  if (isTcpOnly) return;

  const repeated = repeatPings(results, peers);
  const hurried = peers.filter(
    (peer) => wasHurried(results, peer) && !repeated.some(({ to }) => to === peer),
  );
  results = yield [
    ...retryPairs(results, pairs, RETRIES),
    ...(havePairsLostPings(results, pairs) ? repeat(tries, pairs) : []),
    ...repeated,
    ...direct.filter(({ to }) => hurried.includes(to)),
  ];
  // Try once more, so that a member that restarted during the check doesn't look reachable from only some peers.
  const reached = peers.filter((to) => peers.some((from) => results.pairOf(from, to).result === "reached"));
  const pairsToReached = pairs.filter(({ target }) => reached.includes(target));
  results = yield [
    ...retryPairs(results, pairsToReached, 1),
    ...reached.filter((to) => !results.answersUdp(to)).flatMap((to) => ROUND.map((kind) => ({ kind, to }))),
  ];

  // Only new lists tell a member that has left in order from one that has crashed.
  if (peers.some((peer) => mayHaveLeft(results, peer))) yield readAgain(results, 0);
}

/** Whether a member came under suspicion only after a quick check had sent it most of its pings. */
function wasHurried(results: Results, peer: Peer): boolean {
  const times = results.sentTo(peer).flatMap(({ request, sentAt }) => (request.kind === "udp" ? sentAt : []));
  return results.isSuspect(peer) && Math.max(...times) - Math.min(...times) < ROUNDS_MS_MIN;
}

/** Autopilot marks a silent server as left. It may only lack the gossip key, so it is asked before it is told to start. */
function leftButMissed(results: Results): Peer[] {
  return (results.target.missingServers ?? [])
    .filter(({ name }) => results.left.some((each) => each.name === name))
    .flatMap((server) => results.peerOf(server) ?? [])
    .filter((peer) => results.sentTo(peer).length === 0);
}

/** A ring keeps the instances of members that its pool has forgotten. They may run on the other side of a split. */
function unasked(results: Results): Peer[] {
  const peers = lostInstances(results.lists).flatMap((instance) => results.peerOf(instance) ?? []);
  return peers.filter((peer) => results.sentTo(peer).length === 0);
}

function mayHaveLeft(results: Results, peer: Peer): boolean {
  return (
    results.missedLastRequest(peer) &&
    results.members.some((each) => each.name === peer.name && each.state !== "failed")
  );
}

function reachable(results: Results): { member: KnownMember; peer: Peer }[] {
  return results.members.flatMap((member) => {
    const peer = results.peerOf(member);
    return peer === undefined ? [] : [{ member, peer }];
  });
}

/** Pings the members of a large pool once, and again those that didn't answer. */
function* screen(before: Results, random: Random): Steps<Results> {
  const kinds = PRODUCTS[before.kind].isTcpOnly ? (["tcp"] as const) : (["paddedUdp", "tcp"] as const);
  const ping = (to: Peer): Request[] => kinds.map((kind) => ({ kind, to }));
  const active = reachable(before).filter(({ member }) => isActive(member.state));
  const peers = shuffled(active, random)
    .slice(0, SCREENED_MAX)
    .map(({ peer }) => peer);
  const results = yield peers.flatMap(ping);
  const missed = peers.filter((peer) => results.missesOf(peer) > 0);
  return yield missed.slice(0, 4 * SUSPECTS_MAX).flatMap(ping);
}

/** The members to add to `checked`: those that the user named, then the suspects, then any. */
function choose(results: Results, checked: readonly Peer[], random: Random): Peer[] {
  const candidates = shuffled(reachable(results), random).filter(
    ({ member }) => !checked.some(({ name }) => name === member.name),
  );
  const named = candidates.filter(({ peer }) =>
    results.sentTo(peer).some(({ request, list }) => request.to.name === "" && list?.reporter === peer.name),
  );
  const doubt = ({ member, peer }: (typeof candidates)[number]): number =>
    results.missesOf(peer) + (member.state === "alive" ? 0 : 2) + (results.isSuspect(peer) ? 0.5 : 0);
  // A high incarnation proves no suspicion, so it only breaks ties.
  const suspects = candidates
    .toSorted((a, b) => doubt(b) - doubt(a) || b.member.incarnation - a.member.incarnation)
    .slice(0, SUSPECTS_MAX);
  const healthyFirst = candidates.toSorted((a, b) => doubt(a) - doubt(b));
  return [...new Set([...named, ...suspects, ...healthyFirst])]
    .slice(0, CHECKED_MAX - checked.length)
    .map(({ peer }) => peer);
}

/** Asks for all lists: the shorter one may be from before a join, or the longer one from before a leave. */
function readAgain({ lists, exchanges }: Results, pauseMs: number): Request[] {
  const againAt = (exchanges.at(-1)?.sentAt ?? 0) + pauseMs;

  return lists.flatMap(({ from, reporter }) => {
    const asked = exchanges.find(({ list }) => list?.from === from)?.request.to;
    return asked === undefined ? [] : [{ kind: "list", to: { ...asked, name: reporter }, againAt }];
  });
}

function retryPairs(
  results: Results,
  pairs: readonly Extract<Request, { kind: "indirect" }>[],
  times: number,
): Request[] {
  const open = pairs.filter(
    ({ to, target }) => results.answersUdp(to) && results.pairOf(to, target).result !== "reached",
  );
  return repeat(times, open).slice(0, RETRIES_MAX);
}

/** Whether several pairs reach each other only sometimes. A few pings for each can't tell who loses them. */
function havePairsLostPings(
  results: Results,
  pairs: readonly Extract<Request, { kind: "indirect" }>[],
): boolean {
  const tried = pairs.map(({ to, target }) => results.pairOf(to, target));
  return tried.filter(({ answered, pings }) => answered > 0 && answered < pings).length >= LOSSY_PAIRS_MIN;
}

/** It takes many pings to tell packet loss or a slow member from chance. */
function repeatPings(results: Results, peers: readonly Peer[]): Request[] {
  const isUnreliable = (peer: Peer): boolean =>
    results.sentTo(peer).some((exchange) => exchange.request.kind !== "tcp" && isMissed(results, exchange));
  const unreliable = peers.filter((peer) => results.answersUdp(peer) && isUnreliable(peer));
  const round = LONG_ROUND.flatMap((kind) => unreliable.map((to) => ({ kind, to })));
  return repeat(ROUNDS, round).slice(0, REPEATS_MAX);
}

function isMissed(results: Results, exchange: SentRequest): boolean {
  // A nack isn't a miss: the helper itself did answer.
  return exchange.result !== "notReached" && results.outcomeOf(exchange) !== "answered";
}

function repeat<Item>(times: number, items: readonly Item[]): Item[] {
  return Array.from({ length: times }, () => items).flat();
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  return items
    .map((item) => ({ item, place: random.float() }))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item);
}
