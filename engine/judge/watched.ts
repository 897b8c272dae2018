/** Gathers what the watched pools of a cluster show: their findings, their gaps, and the states of their members. */
import { msg } from "../base/message.ts";
import { isMissed, isServer, shownDatacenter } from "../view/datacenters.ts";
import { isDown, isGone } from "../view/memberStates.ts";
import {
  accusedReporters,
  refutedIds,
  hasCrashed,
  hasServerJustLeft,
  opposingReporters,
  returnedIds,
} from "../view/poolFacts.ts";
import { rpcAddressOf } from "../view/role.ts";
import { distinctDatacenters } from "../view/subject.ts";
import {
  idsWith,
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolView,
  type Reporter,
} from "../view/view.ts";
import type { WholeCluster } from "../view/wholeCluster.ts";
import { stateAt, type ClusterPool, type Place } from "../view/wholeCluster.ts";
import { offWan } from "./offWan.ts";
import { findingsThatCount, ofPoolFinding } from "./poolFindings.ts";
import { gapsOf } from "./poolGaps.ts";
import { namedAt, ofMembers, type Gathered, type Named, type Reason } from "./reason.ts";
import { seenInCluster } from "./seenInPools.ts";

export function gatherWatched(cluster: WholeCluster): Gathered {
  const found = findingsThatCount(cluster).map((live) => ofPoolFinding(live, cluster));
  const cuts = found.flatMap(cutOf);
  const isExplained = (place: Place): boolean => cuts.some((cut) => explains(cut, place));

  const uncut = cluster.pools.filter(({ view }) => !cuts.some(({ wan }) => wan === view));
  const gaps = cluster.pools.flatMap((pool) => gapsOf(pool, cluster));
  return {
    reasons: [
      ...found,
      ...uncut.flatMap(splitOf),
      ...gaps,
      ...memberStates(cluster, isExplained),
      ...offWan(cluster, isExplained),
      ...uncut.flatMap((pool) => unsteadyIn(pool, cluster)),
    ],
    seen: seenInCluster(cluster),
  };
}

/** A datacenter that the rest of a WAN pool doesn't reach. */
interface Cut {
  readonly wan: PoolView;
  readonly datacenter: string;
}

function cutOf({ finding, subject, pool: wan }: Reason): Cut[] {
  if (finding?.kind !== "wanUnreachable" || wan === undefined) return [];
  if (subject?.kind === "link") return [{ wan, datacenter: subject.between[1] }];
  return subject?.kind === "datacenter" ? [{ wan, datacenter: subject.name }] : [];
}

/** sfo is cut off: the others miss its servers, and it accuses all of theirs. Neither says more than the cut does. */
function explains({ wan, datacenter }: Cut, place: Place): boolean {
  if (place.view !== wan) return false;

  const isInside = (id: MemberId | undefined): boolean =>
    id === undefined || shownDatacenter(wan, id) === datacenter;
  const isFailedOutside = wan.reporters.some(
    ({ member, states }) => !isInside(member) && isGone(stateOf(states[place.id])),
  );
  return isInside(place.id) || !isFailedOutside;
}

function splitOf({ view, nowMs }: ClusterPool): Reason[] {
  const sides = opposingReporters(view, nowMs);
  if (sides === undefined || hasLostOne(sides[0], sides[1]) || hasLostOne(sides[1], sides[0])) return [];

  const ends = sides.map(({ member = 0 }) => shownDatacenter(view, member));
  const sentence = msg`The pool is split in two: both sides run, but don't reach each other.`;
  return [
    {
      kind: "split",
      sentence,
      subject: { kind: "sides", datacenters: distinctDatacenters(ends) },
      pool: view,
    },
  ];
}

/** A single member is no side of a split. A finding says that it is cut off, once it has lost all others. */
function hasLostOne(side: Reporter, other: Reporter): boolean {
  const kept = side.states.filter((code) => stateOf(code) === "alive");
  const lost = side.states.filter(
    (code, id) => isDown(stateOf(code)) && stateOf(other.states[id]) === "alive",
  );
  return kept.length > 1 && lost.length === 1;
}

/** In a large pool, some member has always just refuted a suspicion. */
const REFUTED_SHARE_MAX = 0.02;

/** A suspicion is refuted within a second. Between two of them, a pool that loses half its packets looks healthy. */
function unsteadyIn(pool: ClusterPool, cluster: WholeCluster): Reason[] {
  const { view, nowMs, isStale } = pool;
  const hasCause = cluster.findings.some(
    (each) => each.view === view && each.finding.certainty !== "possible",
  );
  if (isStale || hasCause || splitOf(pool).length > 0) return [];

  const refuted = refutedIds(view, nowMs);
  const ids = [
    ...(refuted.length > REFUTED_SHARE_MAX * view.count ? refuted : []),
    ...accusedReporters(view, nowMs),
  ];

  const members = ids
    .flatMap((id) => cluster.rowOf({ view, id }) ?? [])
    .map((row) => namedAt(cluster.view, row));
  const reasons = ofMembers("unsteady", members);
  if (view.info.poolType !== "wan" || view === cluster.own) return reasons;

  // The accuser's datacenter may be the one at fault.
  return reasons.map((reason) => ({
    ...reason,
    subject: { kind: "sides", datacenters: [] },
    effect: { check: "wan", status: "warning" },
  }));
}

function memberStates(cluster: WholeCluster, isExplained: (place: Place) => boolean): Reason[] {
  const { view, pools } = cluster;
  const nowMs = pools[0]?.nowMs ?? view.atMs;
  const rowsIn = (state: MemberState): MemberId[] => idsWith(view, view.columns.state, stateCode(state));
  const named = (rows: readonly MemberId[]): Named[] =>
    rows.filter((row) => !isExplained(cluster.placeOf(row))).map((row) => namedAt(view, row));

  const left = rowsIn("left");
  const crashed = left.filter((row) => hasCrashed(view, row, nowMs) && !isMissed(view, row));
  const justLeft = left.filter((row) => hasServerJustLeft(view, row, nowMs) && !hasCrashed(view, row, nowMs));
  const removed = rowsIn("leaving").filter((row) => isOutOfRaft(cluster.placeOf(row)));
  const returned = pools
    .filter((pool) => !cluster.isOutdated(pool.view))
    .flatMap((pool) => returnedIds(pool.view, nowMs).map((id) => ({ view: pool.view, id })))
    .flatMap((place) => (isExplained(place) ? [] : (cluster.rowOf(place) ?? [])))
    .filter((row) => stateAt({ view, id: row }) === "alive");

  return [
    ...ofMembers("failed", named(rowsIn("failed"))),
    ...ofMembers("suspect", named(rowsIn("suspect"))),
    ...ofMembers("serverCrashed", named(crashed)),
    ...ofMembers("serverLeft", named([...justLeft, ...removed])),
    ...ofMembers("returned", named([...new Set(returned)])),
  ];
}

/** Autopilot removes a dead server long before the WAN pool misses it. Until then, it is listed there as leaving. */
function isOutOfRaft({ view, id }: Place): boolean {
  const answer = view.raftAnswers?.find(({ forwardedTo }) => forwardedTo === shownDatacenter(view, id));
  return (
    isServer(view, id) && answer?.peers.every(({ address }) => address !== rpcAddressOf(view, id)) === true
  );
}
