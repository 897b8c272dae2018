/**
 * Removes duplicate problems, so that a health report tells of each trouble once. For example, we may read datacenter fra
 * both by gossip and through an agent's HTTP API, and learn from both that srv-3 is down. `makeReport` calls this before it
 * links causes to effects.
 *
 * A `Reason` is a problem that has no severity yet. Only two sorts are compared, and only if they were read in different
 * ways (see `sourceOf`):
 * - those with a `finding`, which is a conclusion of the diagnosis and is "certain", "likely" or "possible";
 * - the `question` to the user whether two groups of members are meant to be one pool.
 *
 * `pool` is the gossip pool in which a reason was seen, and `live` is its finding together with that pool's member table. A
 * "merge" is two pools that have become one by accident; the former pools are its "sides".
 */
import { countedKind, CERTAINTIES, forbidsCut, hasTwoSides, isMerge } from "../../view/kinds/findingKinds.ts";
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

  for (const reason of accounts.toReversed()) {
    const others = accounts.filter((other) => kept.has(other) && sourceOf(other) !== sourceOf(reason));
    if (others.some((other) => repeats(reason, other, cluster))) kept.delete(reason);
  }
  return [...kept];
}

/** Identifies how a reason was found: by a health check's pings, by comparing two observed pools, or in one pool. */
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

/** Whether both ask the same question. That happens because the WAN pool lists the same servers as a LAN pool. */
function isSameQuestion(reason: Reason, known: Reason): boolean {
  return reason.pool?.census?.question?.id === known.pool?.census?.question?.id;
}

/**
 * Whether the merge in `reason` adds nothing to the one in `known`. Their members can't simply be compared, because each of
 * two merged pools names the other's. The one that is more certain, or calls for more caution, is kept.
 */
function isSameMerge(reason: Reason, known: Reason, cluster: WholeCluster | undefined): boolean {
  const { live } = reason;
  const { finding: knownFinding, pool } = known;
  if (cluster === undefined || live === undefined || knownFinding === undefined || !isMerge(knownFinding))
    return false;

  // A merge that comes from comparing two pools shows only that two addresses lead to one pool. So drop it if the known one
  // is at least likely: a merge that was found within a pool also names the sides.
  const { view, finding, shown } = live;
  if (isCompared(live)) return knownFinding.certainty !== "possible";
  if (shown.members.length === 0)
    return finding.id === (known.live?.finding ?? knownFinding).id && !isSurer(reason, known);

  const isInKnownPool = shown.members.every((row) =>
    cluster.placesOf(row).some((place) => place.view === pool),
  );
  if (!isInKnownPool || sourceOf(known) === "comparison") return false;

  // Servers that meet in a LAN pool join each other over the WAN too, so that merge only echoes the one in the LAN pool. It
  // is still kept if it alone warns against separating the sides with firewall rules (`forbidsCut`).
  const isEchoInWan =
    view.info.plane === "wan" &&
    pool?.info.plane === "lan" &&
    hasTwoSides(knownFinding) &&
    (hasTwoSides(finding) || finding.kind === "federation");
  const isAlarm = hasNature(known, "merge") && knownFinding.certainty !== "possible";
  if (isEchoInWan && isAlarm && (forbidsCut(knownFinding) || !forbidsCut(finding))) return true;

  // Otherwise it is a duplicate if it has the same kind and is no more certain. But a merge in a LAN pool never gives way to
  // one in the WAN pool, and a current merge never to one that has ended.
  const isKnownOnlyInWan = view.info.plane === "lan" && pool?.info.plane === "wan";
  const isKnownAsPast = known.kind === "pastMerge" && hasNature(reason, "merge");
  return (
    countedKind(finding) === countedKind(knownFinding) &&
    !isSurer(reason, known) &&
    !isKnownOnlyInWan &&
    !isKnownAsPast
  );
}

function isSurer(one: Reason, other: Reason): boolean {
  const doubtOf = ({ finding }: Reason): number => CERTAINTIES.indexOf(finding?.certainty ?? "certain");
  return doubtOf(one) < doubtOf(other);
}
