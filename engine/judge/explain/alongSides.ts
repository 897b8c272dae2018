/**
 * Tests whether a problem is only an effect of the cut between the two sides of a merge. `gather/parting.ts` has decided
 * which members that cut excuses.
 */
import { memoize } from "../../base/collections.ts";
import { whereIs, withoutDatacenter } from "../../view/kinds/subject.ts";
import { shownName } from "../../view/pool/poolView.ts";
import type { Reason } from "../reason.ts";

const setOf = memoize((names: readonly string[]) => new Set(names));

/** A server is `srv-1` in its LAN pool, and `srv-1.fra` in the WAN pool. */
function isAmong(names: readonly string[], { merge }: Reason, effect: Reason): (name: string) => boolean {
  const set = setOf(names);
  const places = [...(merge?.datacenters ?? []), ...(effect.subject ? whereIs(effect.subject) : [])];
  return (name) => set.has(name) || set.has(withoutDatacenter(name, places));
}

/**
 * It is enough that one of the effect's members is excused. Say "Network down" names cache-3, which has died, and queue-1 and
 * queue-2 of the other side: that diagnosis would be wrong, so it is hidden. The failure of cache-3 is a problem of its own.
 */
export function isExcused(merge: Reason, effect: Reason): boolean {
  const { separation } = merge.merge ?? {};
  if (separation === undefined || separation.excused.length === 0) return false;

  const { near, far, excused, stage, isSettling } = separation;
  const { opponents, names = [] } = effect;
  // `opponents` are two members that list each other as failed. The cut explains that if it runs between them. Just
  // after an undo, their lists may still be from behind it.
  if (opponents !== undefined)
    return (
      (stage !== "onePool" || isSettling) &&
      opponents.filter(isAmong(far.members, merge, effect)).length === 1
    );

  // If most members that we ask are on the far side, their lists make a running near member look cut off.
  const runsAtHome = (name: string): boolean =>
    near.members.includes(name) && !near.failedAtHome.includes(name);
  if (effect.kind === "cutOff" && stage !== "onePool" && names.some(runsAtHome)) return true;

  // In the WAN pool, the cut also runs between one side and the other's further datacenters, which are in neither list.
  const isWanSuspicion = effect.kind === "offWan" && effect.effect?.status === "warning";
  if (isWanSuspicion && near.wan !== undefined && stage !== "onePool" && isSettling) return true;

  return names.length === 0 ? isSettling : names.some(isAmong(excused, merge, effect));
}

/** Whether the servers that are reported missing all run on their own side. A certain count rests on Raft's own voters. */
export function areAllExcused(merge: Reason, { names = [], finding, ...shortage }: Reason): boolean {
  const { separation } = merge.merge ?? {};
  if (separation === undefined || separation.stage === "onePool" || finding?.certainty === "certain")
    return false;

  // Autopilot lists a server that has crashed as left.
  const hasLeft = isAmong(separation.far.leftAtHome, merge, shortage);
  return (
    names.length > 0 && names.every(isAmong(separation.excused, merge, shortage)) && !names.some(hasLeft)
  );
}

/** Whether the other side itself lists one of the effect's members as failed. */
export function hasFailedAtHome(merge: Reason, effect: Reason): boolean {
  const failed = merge.merge?.separation.far.failedAtHome;
  return failed !== undefined && (effect.names ?? []).some(isAmong(failed, merge, effect));
}

/** Whether the pool is split along the sides of the merge, and nowhere else. */
export function isSplitAlongSides({ merge, finding }: Reason, { pool }: Reason): boolean {
  // A merge that isn't remembered has no sides to compare with.
  if (merge === undefined) return finding?.certainty !== "possible";

  const { near, far, excused } = merge.separation;
  const failed = new Set([...near.failedAtHome, ...far.failedAtHome]);
  const isSideSplit = pool?.reporters.some(
    ({ member, problem }) =>
      member !== undefined && problem === undefined && failed.has(shownName(pool, member)),
  );
  return excused.length > 0 && isSideSplit !== true;
}
