/**
 * Says how far the two sides of a merge have parted. Firewall rules go on host by host, and meanwhile each side suspects
 * and fails members of the other. That is the merge's state, and no outage. Only the member lists decide it: it doesn't
 * matter who made the cut, or what the user has clicked.
 */
import type { DownMember, Survey } from "../../view/cluster/survey.ts";
import { seenForMs } from "../../view/members/poolFacts.ts";
import { SETTLED_MS, timingsOf } from "../../view/members/timings.ts";
import { idsByName, stateOf, type PoolView } from "../../view/pool/poolView.ts";
import {
  isClean,
  isLongApart,
  type KnownMerge,
  type SeparatedMerge,
  type Separation,
  type SideLists,
  type SideState,
} from "../../view/separation/knownMerge.ts";

/** Sides that gossip through a hole fail and revive each other in turns. After this long without that, they are one pool. */
const HEALED_MS = 60_000;
/** The accusations that crossed the cut still show as flapping and the like for this long. */
const AFTERMATH_MS = 600_000;
/** `partingAtMs` is renewed only this often, so that what is stored rarely changes. */
const RENEW_MS = 15_000;
/** Limits what is stored. With more hosts left, the rules are still going on. */
const REACHED_MAX = 20;

export type Parting = Pick<KnownMerge, "partingAtMs" | "lastApart" | "reached"> & {
  readonly separation: Separation;
};

/** A split of sides that have only possibly merged may well be an outage, unless a runbook separates them. */
export function partingOf(merge: KnownMerge, lists: SideLists, view: PoolView, nowMs: number): Parting {
  const { isMixed } = lists;
  const hasRunbook = merge.cure !== undefined;
  const apart = isClean(lists.near) && isClean(lists.far) ? "clean" : "apart";
  if (!hasRunbook && merge.finding?.certainty === "possible")
    return {
      separation: {
        ...lists,
        stage: isMixed ? "onePool" : apart,
        isSettling: false,
        excused: [],
        withoutRules: [],
      },
    };

  const wasJustApart = merge.apartSinceMs !== undefined && !isLongApart(merge, nowMs);
  const partingAtMs = lastParting(
    merge.partingAtMs,
    isMixed,
    wasJustApart || showsCut(lists, hasRunbook),
    nowMs,
  );
  const quietMs = nowMs - (partingAtMs ?? -Infinity);
  const isOneAgain = merge.lastApart !== undefined && lists.isFullyMixed;
  const mixed = quietMs < HEALED_MS && !isOneAgain ? "partlyApart" : "onePool";
  const stage = isMixed ? mixed : apart;

  // What crossed before the last host had its rules, or when they were undone, takes a moment to be refuted.
  const mayHaveLeaked = quietMs < HEALED_MS;
  const near = mayHaveLeaked ? withoutLeaks(lists.near) : lists.near;
  const far = mayHaveLeaked ? withoutLeaks(lists.far) : lists.far;
  const reached = stage === "partlyApart" ? stillReached(merge, { ...lists, near, far }, nowMs) : undefined;
  const isSettling = quietMs < AFTERMATH_MS;
  const nearExcused = near.isCurrent ? running(near, notFailed(near, isSettling)) : [];
  const heard = withGossip(far, view);
  const farExcused =
    stage === "onePool" && !far.isCurrent
      ? justFailed(heard, view, nowMs)
      : notFailed(heard, isSettling || !isMixed);
  return {
    partingAtMs,
    lastApart: isMixed ? merge.lastApart : apart,
    reached,
    separation: {
      ...lists,
      near,
      far,
      stage,
      isSettling,
      excused: [...nearExcused, ...farExcused],
      withoutRules: reached !== undefined && hasLasted(reached, lists, view) ? reached.members : [],
    },
  };
}

/** Counts the excused members as their own side lists them, and not at all if that wasn't read. */
export function withoutExcused(survey: Survey, { separation, datacenters }: SeparatedMerge): Survey {
  const excused = new Set(separation.excused);
  const isExcused = ({ name, cluster }: DownMember): boolean =>
    excused.has(name) && (cluster === "" || datacenters.length === 0 || datacenters.includes(cluster));
  const parted = survey.down.filter(isExcused);
  if (parted.length === 0) return survey;

  const sides = [separation.near, separation.far];
  const atHome = new Set(sides.flatMap((side) => (side.isCurrent ? running(side, side.members) : [])));
  return {
    ...survey,
    alive: survey.alive + parted.filter(({ name }) => atHome.has(name)).length,
    down: survey.down.filter((member) => !isExcused(member)),
    unreadSides: [
      ...(survey.unreadSides ?? []),
      ...sides.flatMap(({ isCurrent, name }) => (isCurrent ? [] : name)),
    ],
  };
}

/** Through a hole, the other side's accusations arrive, and make a side give up its own members, although they answer. */
function withoutLeaks(side: SideState): SideState {
  return { ...side, failedAtHome: without(side.failedAtHome, side.answering) };
}

/** Gossip tells that our side has given up a member before any of its lists does. */
function withGossip(far: SideState, view: PoolView): SideState {
  const ids = idsByName(view);
  const failed = far.members.filter((name) => stateOf(view.columns.state[ids.get(name) ?? -1]) === "failed");
  return { ...far, failedAcross: [...new Set([...far.failedAcross, ...failed])] };
}

function lastParting(
  beforeMs: number | undefined,
  isMixed: boolean,
  isCut: boolean,
  nowMs: number,
): number | undefined {
  if (!isMixed) return beforeMs ?? nowMs;
  const quietMs = nowMs - (beforeMs ?? -Infinity);
  if (isCut) return quietMs < RENEW_MS ? beforeMs : nowMs;
  return quietMs < AFTERMATH_MS ? beforeMs : undefined;
}

/** The members that their own side doesn't list as failed: `all` of them, or those that the other side has given up. */
function notFailed({ members, failedAcross, failedAtHome }: SideState, all: boolean): string[] {
  return without(all ? members : failedAcross, failedAtHome);
}

/** In one pool, our side's word counts for the other side too. But the first losses to a cut look like deaths. */
function justFailed({ failedAcross }: SideState, view: PoolView, nowMs: number): string[] {
  const ids = idsByName(view);
  return failedAcross.filter(
    (name) => (seenForMs(view, ids.get(name) ?? -1, nowMs) ?? Infinity) < SETTLED_MS,
  );
}

/** Those of `names` that their own side doesn't list as gone. */
function running({ failedAtHome, leftAtHome }: SideState, names: readonly string[]): string[] {
  return without(names, [...failedAtHome, ...leftAtHome]);
}

function without(names: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others);
  return names.filter((name) => !excluded.has(name));
}

/**
 * One side has lost most of the other, or each has given up a running member of the other. A death does neither. With a
 * runbook, one lost member is enough, if its own side can't be asked.
 */
function showsCut({ near, far }: SideLists, hasRunbook: boolean): boolean {
  const sides = [near, far];
  const isMostlyLost = (side: SideState): boolean =>
    running(side, side.downAcross).length > Math.max(1, running(side, side.members).length / 2);
  const hasLostOne = (side: SideState): boolean => running(side, side.failedAcross).length > 0;
  return (
    sides.some(isMostlyLost) || sides.every(hasLostOne) || (hasRunbook && !far.isCurrent && hasLostOne(far))
  );
}

/**
 * The few members of a side that the other side has never suspected since it lost the rest. That rest must be seen to
 * run, or else be most of a side that a runbook separates.
 */
function stillReached(merge: KnownMerge, { near, far }: SideLists, nowMs: number): KnownMerge["reached"] {
  const lost = new Set([near, far].flatMap(({ downAcross }) => downAcross));
  const lasting = (merge.reached?.members ?? []).filter((name) => !lost.has(name));
  if (merge.reached !== undefined && lasting.length > 0) return { ...merge.reached, members: lasting };

  const members = [near, far].flatMap((side) => {
    const all = running(side, side.members);
    const few = all.filter((name) => !lost.has(name));
    const isKnown = side.isCurrent || (merge.cure !== undefined && 2 * few.length < all.length);
    return isKnown && side.readAcrossAtMs > 0 && few.length <= Math.min(REACHED_MAX, all.length / 2)
      ? few
      : [];
  });
  return members.length === 0 ? undefined : { members, sinceMs: nowMs };
}

/** Whether the other side has had the time to probe each member, and was read since. */
function hasLasted(
  { members, sinceMs }: NonNullable<KnownMerge["reached"]>,
  { near, far }: SideLists,
  { info }: PoolView,
): boolean {
  const [side, other] = near.members.includes(members[0] ?? "") ? [near, far] : [far, near];
  const probes = 20 + (2 * side.members.length) / other.members.length;
  return side.readAcrossAtMs - sinceMs >= probes * timingsOf(info, 1).probeIntervalMs;
}
