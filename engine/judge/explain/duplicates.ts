/**
 * Removes duplicates from the reasons (problems that aren't rated yet), so that the report tells of each trouble once.
 * For example, a guest that reads fra by gossip and an agent's API may both find that srv-3 is down. `makeReport` calls
 * this before it links causes to effects.
 *
 * Only findings and questions are compared, and only those from different sources. `joinStates` combines the states of
 * members.
 */
import { CERTAINTIES, forbidsCut, hasTwoSides, isMerge } from "../../view/kinds/findingKinds.ts";
import { hasNature, isDoubt } from "../../view/kinds/problemKinds.ts";
import { isCompared } from "../../view/report/places.ts";
import { areOneCut, whereIs } from "../../view/kinds/subject.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { Reason } from "../reason.ts";
import { SHARED } from "./sharedSubjects.ts";

/**
 * Of two duplicates, keeps the one that is more certain or names the members. If neither says more, the first is kept.
 */
export function withoutDuplicates(reasons: readonly Reason[], cluster: WholeCluster | undefined): Reason[] {
  const kept = new Set(reasons);
  const accounts = reasons.filter(({ kind, finding }) => finding !== undefined || kind === "question");

  for (const reason of [...accounts].reverse()) {
    const others = accounts.filter((other) => kept.has(other) && sourceOf(other) !== sourceOf(reason));
    if (others.some((other) => repeats(reason, other, cluster))) kept.delete(reason);
  }
  return [...kept];
}

/** Identifies where a reason comes from: a health check's pings, the comparison of two watched pools, or one pool. */
function sourceOf({ isPinged, live, pool }: Reason): unknown {
  if (isPinged) return "pings";
  return live !== undefined && isCompared(live) ? "comparison" : pool;
}

/** Whether `reason` adds nothing to `known`. */
function repeats(reason: Reason, known: Reason, cluster: WholeCluster | undefined): boolean {
  if (reason.finding !== undefined && isMerge(reason.finding)) return isSameMerge(reason, known, cluster);
  if (reason.kind === "question") return known.kind === "question" && isSameQuestion(reason, known);

  // A finding that names the members wins over a more certain one that names none, as long as it is at least likely.
  const isNamedBetter = reason.names?.length === 0 && Boolean(known.names?.length) && !isDoubt(known);
  return isSameProblem(reason, known) && (isNamedBetter || !isSurer(reason, known));
}

/** Whether both have one kind, and the subject of `known` includes that of `reason`. */
export function isSameProblem(reason: Reason, known: Reason): boolean {
  const { subject, names = [] } = reason;
  if (reason.kind !== known.kind || subject === undefined || known.subject === undefined) return false;

  // "sfo is cut off" includes "fra doesn't reach sfo", but not the other way around.
  if (subject.kind === "link") return areOneCut(subject, known.subject);
  if (known.subject.kind === "link") return false;
  return names.length > 0
    ? SHARED.members(known, reason)
    : whereIs(subject).join() === whereIs(known.subject).join();
}

/** The WAN pool has the same servers as a LAN pool, and so may have the same question. */
function isSameQuestion(reason: Reason, known: Reason): boolean {
  return reason.pool?.census?.question?.id === known.pool?.census?.question?.id;
}

/**
 * Whether the merge in `reason` adds nothing to the one in `known`. Subjects can't be compared here, because each of
 * two merged pools names the other's members. The account that is more certain, or calls for more caution, is kept.
 */
function isSameMerge(reason: Reason, known: Reason, cluster: WholeCluster | undefined): boolean {
  const { live } = reason;
  const { finding: first, pool } = known;
  if (cluster === undefined || live === undefined || first === undefined || !isMerge(first)) return false;

  // A comparison only shows that two addresses lead to one pool. A merge that a pool shows by itself also has the
  // sides.
  const { view, finding, shown } = live;
  if (isCompared(live)) return first.certainty !== "possible";
  if (shown.members.length === 0)
    return finding.id === (known.live?.finding ?? first).id && !isSurer(reason, known);

  const isInKnownPool = shown.members.every((row) =>
    cluster.placesOf(row).some((place) => place.view === pool),
  );
  if (!isInKnownPool || sourceOf(known) === "comparison") return false;

  // Servers that meet in a LAN pool join each other over the WAN too, so that merge only echoes the one in the LAN
  // pool. It is still kept if it alone warns against firewall rules (`forbidsCut`).
  const isEchoInWan =
    view.info.poolType === "wan" &&
    pool?.info.poolType === "lan" &&
    hasTwoSides(first) &&
    (hasTwoSides(finding) || finding.kind === "federation");
  const isAlarm = hasNature(known, "merge") && first.certainty !== "possible";
  if (isEchoInWan && isAlarm && (forbidsCut(first) || !forbidsCut(finding))) return true;

  const isKnownOnlyInWan = view.info.poolType === "lan" && pool?.info.poolType === "wan";
  const isKnownAsPast = known.kind === "pastMerge" && hasNature(reason, "merge");
  return finding.kind === first.kind && !isSurer(reason, known) && !isKnownOnlyInWan && !isKnownAsPast;
}

function isSurer(one: Reason, other: Reason): boolean {
  const doubtOf = ({ finding }: Reason): number => CERTAINTIES.indexOf(finding?.certainty ?? "certain");
  return doubtOf(one) < doubtOf(other);
}
