/**
 * Tests whether two problems in a health report are related closely enough for one to cause the other. Each rule in
 * `explanations.ts` names one of these tests in its `share`. With `share: "datacenter"`, for example, a lost quorum in fra
 * explains a missing leader in fra, but not one in ams.
 *
 * A `Reason` is a problem that has no severity yet. Its `subject` says what it is about: members, a datacenter, a link
 * between two datacenters, or a "source" (an address from which we read the cluster). `pool` is the gossip pool in which it
 * was seen.
 *
 * A "merge" is two pools that have become one by accident.
 */
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { isDoubt } from "../../view/kinds/problemKinds.ts";
import { areOneCut, whereIs, withoutDatacenter } from "../../view/kinds/subject.ts";
import { memberName } from "../../view/pool/poolView.ts";
import { fullNamesIn, type Reason } from "../reason.ts";
import { areAllExcused, hasFailedAtHome, isExcused, isSplitAlongSides } from "./alongSides.ts";

export const SHARED = {
  /**
   * The effect is in the cause's datacenters. A link from fra to ams counts as being in ams, the end that isn't
   * reached.
   */
  datacenter: shareDatacenter,
  /** The cause names every member that the effect names. */
  members: shareMembers,
  /**
   * The effect is about members that the cause knows under any of its `aliases` (their names and addresses), or says that we
   * can't read from the address of one of them.
   */
  peers: ({ aliases = [] }, { subject, names = [] }) =>
    subject?.kind === "source"
      ? aliases.includes(subject.address)
      : names.length > 0 && names.every((name) => aliases.includes(name)),
  /** Both were seen in the same gossip pool, by whichever source, or in pasted text. */
  pool: sharePool,
  datacenterInPool: (cause, effect) => shareDatacenter(cause, effect) && sharePool(cause, effect),
  membersInPool: (cause, effect) => shareMembers(cause, effect) && sharePool(cause, effect),
  /** Both are about one link, or one of them is about a datacenter at its end. */
  link: (cause, effect) => areOneCut(cause.subject, effect.subject),
  /**
   * The effect is a failed request of ours. The cause is in a datacenter on its route, or is a broken link at its
   * destination.
   */
  route: isOnRoute,
  /**
   * The cause is that a datacenter, say sfo, is cut off. The effect's member is in sfo, or only servers of sfo list it as
   * failed (its `accusers`).
   */
  accusation: isAccusedAcross,
  /** The effect rests on a member list of one API, and the cause names that API's agent in its LAN pool. */
  askedAgent: isAboutAskedAgent,
  /** The cause was seen in a LAN pool, and the effect in the WAN pool, about the same datacenter. */
  lanToWan: (cause, effect) =>
    cause.pool?.info.plane === "lan" && effect.pool?.info.plane === "wan" && shareDatacenter(cause, effect),
  /** The effect is a failed call in a log of the cause's datacenter, and the cause isn't just another failed call. */
  failedCall: (cause, effect) =>
    effect.finding?.isEffect === true && cause.finding?.isEffect !== true && shareDatacenter(cause, effect),
  /** The effect is an error in a log of the cause's datacenter, and not about that agent's own host. */
  loggedError: (cause, effect) => effect.finding?.isLocal !== true && shareDatacenter(cause, effect),
  /**
   * The cause is a merge, and the effect counts the other cluster's servers as missing. They may be fine in their own
   * pool.
   */
  otherSide: (cause, effect) =>
    isOfOtherSide(cause, effect) || (areAllExcused(cause, effect) && shareDatacenter(cause, effect)),
  /** The cause is a merge whose sides are cut apart, and the effect is about members that run on their own side. */
  block: (cause, effect) =>
    isExcused(cause, effect) && (effect.pool?.info.plane === "wan" || shareDatacenter(cause, effect)),
  /** The cause is a merge that names the effect's members, and their own side isn't known to list them as failed. */
  otherPool: (cause, effect) => shareMembers(cause, effect) && !hasFailedAtHome(cause, effect),
  /** The cause is a merge, and the effect a split along its sides. */
  sides: (cause, effect) => isSplitAlongSides(cause, effect) && shareDatacenter(cause, effect),
  /** The effect is that we can't read one of our sources, which is in the cause's datacenter or is reached through it. */
  source: isAboutSource,
} satisfies Record<string, (cause: Reason, effect: Reason) => boolean>;

export type Shared = keyof typeof SHARED;

function placesOf({ subject }: Reason): readonly string[] {
  return subject === undefined ? [] : whereIs(subject);
}

/** A cause without a datacenter, as in a pool of Loki, matches every effect. */
function shareDatacenter(cause: Reason, effect: Reason): boolean {
  const here = placesOf(cause);
  return here.length === 0 || placesOf(effect).every((place) => here.includes(place));
}

function shareMembers(cause: Reason, effect: Reason): boolean {
  const plainNames = (reason: Reason): string[] =>
    (reason.names ?? []).map((name) => withoutDatacenter(name, [...placesOf(cause), ...placesOf(effect)]));

  const named = new Set(plainNames(cause));
  const affected = plainNames(effect);
  return affected.length > 0 && affected.every((name) => named.has(name)) && shareDatacenter(cause, effect);
}

function sharePool({ pool: one }: Reason, { pool: other }: Reason): boolean {
  if (one === undefined || other === undefined) return one === other;
  const { plane } = one.info;
  return plane === other.info.plane && (plane === "wan" || ownDatacenter(one) === ownDatacenter(other));
}

/**
 * Whether the servers that are reported missing (`shortage`, such as a lost quorum) belong to the other side
 * of the merge. That is so if:
 * - that side has failed as a whole, and includes them; or
 * - the problem names no server, since only some of that side's servers were ever listed here.
 *
 * False if the problem is certain, because it then rests on this cluster's own Raft voters.
 */
function isOfOtherSide(merge: Reason, shortage: Reason): boolean {
  const { names = [], failed = [], hasServers = false } = merge.finding?.brief ?? {};
  if (shortage.finding?.certainty === "certain") return false;
  if (shortage.names?.length === 0) return hasServers && shareDatacenter(merge, shortage);
  return (merge.kind === "pastMerge" || failed.length === names.length) && shareMembers(merge, shortage);
}

function isAboutAskedAgent(cause: Reason, effect: Reason): boolean {
  const { pool } = effect;
  const [{ member } = {}, another] = pool?.reporters ?? [];
  if (pool?.info.attach !== "api" || member === undefined || another !== undefined) return false;

  const name = memberName(pool, member);
  if (pool.info.plane === "lan") return cause.names?.includes(name) === true && sharePool(cause, effect);
  return cause.pool?.info.plane === "lan" && fullNamesIn(cause, ownDatacenter(cause.pool)).includes(name);
}

function isOnRoute(cause: Reason, { route = [] }: Reason): boolean {
  const [to = "", from] = route.toReversed();
  // A request from fra to the leader of fra crosses no link.
  if (cause.subject?.kind === "link") return to !== from && cause.subject.between.includes(to);
  return route.includes("") || placesOf(cause).some((place) => route.includes(place));
}

function isAboutSource(cause: Reason, effect: Reason): boolean {
  if (effect.subject?.kind !== "source" || effect.effect?.status === "warning") return false;

  // A WAN pool is in no datacenter.
  const isWanPool = effect.effect?.check === "wan" && placesOf(effect).length === 0;
  return isWanPool ? isOnRoute(cause, effect) : shareDatacenter(cause, effect);
}

function isAccusedAcross(cut: Reason, effect: Reason): boolean {
  const { member, accusers = [] } = effect;
  const isBehind = (datacenter: string): boolean => placesOf(cut).includes(datacenter);
  if (!(cut.pool === undefined ? effect.pool?.info.plane === "wan" : sharePool(cut, effect))) return false;

  // The effect isn't about a member behind the cut, so all its accusers must be there. False if that datacenter has long
  // been gone, since it then can't be the one that lists the member as failed.
  if (member === undefined || !isBehind(member.cluster))
    return cut.allMembersFailed !== "earlier" && accusers.every(isBehind);

  // If a link between fra and ams is only possibly cut, that doesn't explain why nyc lists the server as failed too.
  const { subject } = cut;
  return (
    !isDoubt(cut) || subject?.kind !== "link" || accusers.every((name) => subject.between.includes(name))
  );
}
