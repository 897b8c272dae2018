/**
 * Remembers merges from one health report of a cluster to the next, until they are undone. A merge means that two
 * gossip pools which should be separate (its "sides") have joined. It must be remembered because a firewall between the
 * sides hides it, although the pools would merge again without the firewall.
 *
 * `judge/gather/knownMerges.ts` decides what becomes of each merge. This file only keeps that result, and adds what is
 * known from the user's runbooks: the guided procedures that separate the sides.
 */
import { hasMerge, hasProblem, knownMergesIn, mergesIn, type Report } from "../view/report/report.ts";
import { areOneMerge, isLongApart, type KnownMerge } from "../view/separation/knownMerge.ts";
import type { Incident } from "./incident.ts";

/** A merge as its runbook knows it. `cure` has the runbook's progress until it is finished; then `endedAtMs` is set. */
export interface RunbookMerge extends KnownMerge {
  readonly endedAtMs?: number | undefined;
}

/**
 * The merges to remember after this report. That includes a merge that only a runbook has told us of, because the next
 * report must know how far its sides have parted. Before the cluster's first answer, the earlier merges are kept.
 */
export function mergesAfter(
  before: readonly KnownMerge[],
  report: Report,
  nowMs: number,
): readonly KnownMerge[] {
  if (report.whole === undefined) return before;

  const reported = knownMergesIn(report).map(({ cure: _cure, separation: _separation, ...merge }) => merge);
  // The user may be wrong, and then the sides meet again when the rules are removed.
  const saidClean = before.filter(({ isSaidClean, untilMs }) => isSaidClean === true && nowMs < untilMs);
  return distinctMerges([...reported, ...saidClean]);
}

/** Removes duplicates. Two observed addresses that turn out to be one cluster may each have remembered the same merge. */
export function distinctMerges(merges: readonly KnownMerge[]): KnownMerge[] {
  return merges.filter((merge, at) => !merges.slice(0, at).some((earlier) => areOneMerge(earlier, merge)));
}

/**
 * Combines the remembered merges with the runbooks, which come newest first.
 * - A finished runbook ends the merge that it was about, but not a later merge of the same sides.
 * - An unfinished runbook's sides replace the remembered ones, because the user may have corrected them.
 */
export function withRunbooks(known: readonly KnownMerge[], runbooks: readonly RunbookMerge[]): KnownMerge[] {
  const lasting = known.filter(
    (merge) => !runbooks.some((each) => (each.endedAtMs ?? 0) >= merge.sinceMs && areOneMerge(each, merge)),
  );
  const open = runbooks
    .filter(({ cure }) => cure !== undefined)
    .map((runbook) => {
      const merge = lasting.find((each) => areOneMerge(each, runbook));
      // The WAN pool may have shown the merge first, but the runbook's names are those of its own pool.
      const { plane, sides, cure } = runbook;
      return merge === undefined ? runbook : { ...merge, plane, sides, cure };
    });
  return distinctMerges([...open, ...lasting]);
}

/**
 * Lets a merge's incident alert again if its sides meet again. An incident alerts only for a harm that it doesn't have
 * yet. So once the sides have been apart for a while, this drops the symptoms that have a harm.
 */
export function rearmAfterSeparation(incident: Incident, report: Report): Incident {
  const harmless = incident.symptoms.filter(({ harms }) => harms.length === 0);
  const isApart = incident.topic === "merge" && hasProblem(report, "pastMerge") && !hasMerge(report);
  const nowMs = report.whole?.pools[0]?.nowMs ?? 0;
  const hasLasted = knownMergesIn(report).every((merge) => isLongApart(merge, nowMs));
  return isApart && hasLasted && harmless.length > 0 ? { ...incident, symptoms: harmless } : incident;
}

/**
 * Whether the incident is about a merge that was remembered for so long that it has just expired. Nobody saw that merge
 * end, so it must not be announced as recovered.
 */
export function isGivenUp(
  { topic }: Incident,
  before: readonly KnownMerge[],
  report: Report,
  nowMs: number,
): boolean {
  if (topic !== "merge" || report.whole === undefined || mergesIn(report).length > 0) return false;
  return before.some(({ untilMs, finding }) => finding !== undefined && untilMs <= nowMs);
}

/** Marks the merges that the user has ended, by saying that both sides are clean, or else that they are one pool. */
export function endedByUser(
  merges: readonly KnownMerge[],
  answers: readonly { readonly sinceMs: number; readonly isClean: boolean }[],
): KnownMerge[] {
  return merges.map(({ isSaidClean: _clean, isSaidOne: _one, ...merge }) => {
    const answer = answers.find(({ sinceMs }) => sinceMs === merge.sinceMs);
    return { ...merge, ...(answer && (answer.isClean ? { isSaidClean: true } : { isSaidOne: true })) };
  });
}
