/** What a cause and its effect can have in common. Each row of `explanations.ts` names one of these tests. */
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { isDoubt } from "../../view/kinds/problemKinds.ts";
import { areOneCut, whereIs, withoutDatacenter } from "../../view/kinds/subject.ts";
import { memberName } from "../../view/pool/poolView.ts";
import type { Reason } from "../reason.ts";

export const SHARED = {
  /** Both are in one datacenter. A link counts for the end that isn't reached. */
  datacenter: shareDatacenter,
  /** The cause names every member that the effect names. */
  members: shareMembers,
  /** The effect is about peers that the cause accounts for, or about a source at one of them. */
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
  /** The effect is a failed request, and the cause is at one of its ends or between them. */
  route: isOnRoute,
  /** The effect's member is behind the cut, or only servers behind the cut accuse it. */
  accusation: isAccusedAcross,
  /** The effect rests on the member list of one API, and the cause names that API's agent. */
  askedAgent: isAboutAskedAgent,
  /** The effect is a failed call in a log of the cause's datacenter. The cause is more than such a call. */
  failedCall: (cause, effect) =>
    effect.finding?.isEffect === true && cause.finding?.isEffect !== true && shareDatacenter(cause, effect),
  /** The effect is an error in a log of the cause's datacenter, and not about that agent's own host. */
  loggedError: (cause, effect) => effect.finding?.isLocal !== true && shareDatacenter(cause, effect),
  /** The effect counts the servers that a merge has brought along. This pool can't know how they are at home. */
  otherSide: isOfOtherSide,
  /** The effect is a source of ours that reads the cause's datacenter. */
  source: (cause, effect) =>
    effect.subject?.kind === "source" &&
    effect.effect?.status !== "warning" &&
    (effect.effect?.check === "wan" ? isOnRoute(cause, effect) : shareDatacenter(cause, effect)),
} satisfies Record<string, (cause: Reason, effect: Reason) => boolean>;

export type Shared = keyof typeof SHARED;

function placesOf({ subject }: Reason): readonly string[] {
  return subject === undefined ? [] : whereIs(subject);
}

/** A pool without datacenters is all one place. */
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
  const { poolType } = one.info;
  return (
    poolType === other.info.poolType && (poolType === "wan" || ownDatacenter(one) === ownDatacenter(other))
  );
}

/** Their side is gone as a whole, or only some of its servers have ever been listed here. A count of Raft's voters stands. */
function isOfOtherSide(merge: Reason, count: Reason): boolean {
  const { names = [], failed = [], hasServers = false } = merge.finding?.brief ?? {};
  if (count.finding?.certainty === "certain") return false;
  if (count.names?.length === 0) return hasServers && shareDatacenter(merge, count);
  return (merge.kind === "pastMerge" || failed.length === names.length) && shareMembers(merge, count);
}

function isAboutAskedAgent(cause: Reason, effect: Reason): boolean {
  const { pool } = effect;
  const [{ member } = {}, another] = pool?.reporters ?? [];
  if (pool?.info.attach !== "api" || member === undefined || another !== undefined) return false;
  return cause.names?.includes(memberName(pool, member)) === true && sharePool(cause, effect);
}

function isOnRoute(cause: Reason, { route = [] }: Reason): boolean {
  if (cause.subject?.kind === "link") return cause.subject.between.includes(route.at(-1) ?? "");
  return route.includes("") || placesOf(cause).some((place) => route.includes(place));
}

function isAccusedAcross(cut: Reason, effect: Reason): boolean {
  const { member, accusers = [] } = effect;
  const isBehind = (datacenter: string): boolean => placesOf(cut).includes(datacenter);
  if (!(cut.pool === undefined ? effect.pool?.info.poolType === "wan" : sharePool(cut, effect))) return false;

  // A datacenter that has long been gone accuses nobody.
  if (member === undefined || !isBehind(member.cluster))
    return cut.allMembersFailed !== "earlier" && accusers.every(isBehind);

  // A link that may be cut doesn't explain why a third datacenter has lost the server too.
  const { subject } = cut;
  return (
    !isDoubt(cut) || subject?.kind !== "link" || accusers.every((name) => subject.between.includes(name))
  );
}
