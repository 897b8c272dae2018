/** Two pools have merged if the pool's own clock shows that some members joined another pool first. */
import { joinMessages, msg } from "../../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { mayHaveLeader } from "../census/census.ts";
import { sidesOfPause } from "../census/clusters.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { firstSeen, joinedHere, WAVE_MS } from "../evidence/arrivals.ts";
import {
  isPresent,
  isServer,
  isWanSelf,
  sidesByOrigin,
  type Member,
  type SidesByOrigin,
} from "../evidence/member.ts";
import { aboutSidesIn } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { byCluster, type Pool, type Pools } from "../model/pools.ts";
import { askStartTime } from "../model/checks.ts";
import { mergeOfServers } from "../model/raftGroups.ts";
import { namedAll, namesOf, RAFT_UNREAD_ON_A_SIDE } from "../model/words.ts";

const SAME_MOMENT_MS = 1_000;

export const poolClock: Detector = {
  *inPool(pool, all) {
    if (hasRaft(pool.product)) yield* serversAfterPause(pool, all);

    // A ring has no such clock.
    if (pool.ring !== undefined || pool.present.every(({ origin }) => origin === undefined)) return;
    // When LAN and WAN pool merge, a datacenter's own members come from another pool too.
    const present = pool.present.filter(
      (member) => !hasWanPool(pool.product) || isWanSelf(member) === (pool.plane === "wan"),
    );
    const sides = sidesByOrigin(present);
    yield* sides === undefined ? broughtAlong(pool, present, all) : joinedElsewhere(pool, sides, all);
  },
};

function* joinedElsewhere(pool: Pool, sides: SidesByOrigin<Member>, all: Pools): Generator<Detection> {
  const { own, came, either } = sides;
  const found = classify(pool, sides, all);
  if (found === undefined) return;

  const name = sharedName(pool, sides) ?? "";
  const joiners = [...came, ...own].filter(({ origin }) => origin === "bridge" || origin === "inviter");
  // An API shows only a jump of the clock, and agents in a crash loop move it too.
  const isJump = came.some(({ origin }) => origin === "ahead");
  // The clock places some members only seconds later. One that appeared in the same moment is counted at once.
  const cameMs = firstSeen(came) ?? -Infinity;
  const count =
    came.length +
    either.filter(({ firstSeenMs = 0 }) => Math.abs(firstSeenMs - cameMs) <= SAME_MOMENT_MS).length;
  yield {
    ...found,
    certainty: isJump ? "likely" : "certain",
    sentence: joinMessages([
      name === ""
        ? msg`${count}{One member|# members} of another pool joined this pool of ${own.length}: two pools merged.`
        : msg`${count}{One member|# members} of another pool, also called ${name}, joined this pool of ${own.length}: two pools merged.`,
      joiners.length === 1 ? msg`They probably came through ${namesOf(joiners)}.` : "",
    ]),
    evidence: [
      isJump
        ? msg`${pool.from}: when ${namedAll(came)} came, the pool's clock jumped by more than the number of joins, as it does when the other pool's clock is ahead`
        : msg`${pool.from}: ${namedAll(came)} joined another pool first, as the pool's clock shows`,
      either.length === 0
        ? ""
        : msg`${namedAll(either)} joined while the pools were merged, so only you know which side that belongs to`,
      found.raft === "unread" || found.raft === "oneSide" ? RAFT_UNREAD_ON_A_SIDE : "",
    ],
    checks: askStartTime(pool.product, came),
    members: came,
  };
}

/** Members that never joined this pool arrived with one that did, so it was probably in a pool with them. */
function* broughtAlong(pool: Pool, present: readonly Member[], all: Pools): Generator<Detection> {
  const brought = present.filter(({ origin }) => origin === "brought");
  const sinceMs = firstSeen(brought);
  if (sinceMs === undefined) return;
  const joiners = present.filter(
    ({ origin, firstSeenMs = 0 }) => origin === "here" && Math.abs(firstSeenMs - sinceMs) <= WAVE_MS,
  );
  const came = [...joiners, ...brought];
  const own = present.filter((member) => !came.includes(member));
  const found = classify(pool, { own, came, either: [] }, all);
  if (found === undefined || joiners.length === 0) return;

  yield {
    ...found,
    certainty: "possible",
    sentence: msg`${namesOf(came)} came into this pool of ${own.length} together, and only ${namesOf(joiners)} joined it. Two pools may have merged.`,
    evidence: [
      msg`${pool.from}: ${namedAll(brought)} never joined a member of this pool, as the pool's clock shows`,
    ],
    checks: askStartTime(pool.product, joiners),
    members: came,
    sinceMs,
  };
}

/** A second set of servers came unwatched. It may share Raft, so that can't wait for the census's question. */
function* serversAfterPause(pool: Pool, all: Pools): Generator<Detection> {
  const { own = [], came = [] } = sidesOfPause(pool.present, pool.pauses) ?? {};
  const servers = came.filter(isServer);
  if (!own.some(isServer) || servers.every(joinedHere)) return;

  const found = classify(pool, { own, came, either: [] }, all);
  if (found === undefined) return;

  yield {
    ...found,
    certainty: "possible",
    sentence: msg`A second set of servers (${namesOf(servers)}) joined while Lanekeeper couldn't read the pool. Two pools may have merged.`,
    evidence: [msg`${pool.from}: the pool's clock doesn't show which pool ${namedAll(servers)} joined first`],
    checks: ["raftBothSides", ...askStartTime(pool.product, servers)],
    members: came,
  };
}

/** The datacenter or region that has members on both sides; "" if the product has no such names. */
function sharedName(pool: Pool, { own, came }: SidesByOrigin<Member>): string | undefined {
  const here = byCluster(pool, own);
  const there = byCluster(pool, came);
  return here.size + there.size === 0 ? "" : there.keys().find((each) => here.has(each));
}

/** The kind of merge. Undefined for a federation or a foreign datacenter, which the tags show. */
function classify(pool: Pool, { own, came, either }: SidesByOrigin<Member>, { evidence }: Pools) {
  const name = sharedName(pool, { own, came, either });
  if (name === undefined) return undefined;

  // A member of unknown side may be the other side's server.
  const hasOtherServer = [...came, ...either].some(isServer);
  const hasOwnServer = own.some(isServer);
  // Clients that found each other before they found a server weren't a cluster.
  if (!PRODUCTS[pool.product].onlyServersGossip && hasOwnServer && !hasOtherServer) return undefined;
  // Nor were servers that had no leader. Those that have died since count, and gossip may have forgotten their tags.
  const dead = sidesByOrigin(pool.members.filter((member) => !isPresent(member)))?.came ?? [];
  const theirs = [...came, ...either, ...dead];
  const wereLeaderless = dead.every(({ known }) => known !== "nothing") && !mayHaveLeader(theirs, own);
  if (hasOwnServer && hasOtherServer && wereLeaderless) return undefined;

  const sides = { a: own, b: came };
  const state = came.some(isServer) ? stateBetween(sides, evidence.raft) : "unread";
  const { kind, raft } = mergeOfServers(pool, sides, hasOwnServer && hasOtherServer ? state : "apart");
  return { ...merge(kind, name), subject: aboutSidesIn(name), raft };
}
