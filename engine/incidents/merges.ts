/**
 * Carries the merges that aren't undone from one report to the next. `judge/gather/knownMerges.ts` decides what becomes
 * of each. This file only keeps its answer, and adds what the user's runbooks know.
 */
import { hasMerge, hasProblem, knownMergesIn, mergesIn, type Report } from "../view/report/report.ts";
import { areOneMerge, type KnownMerge } from "../view/separation/knownMerge.ts";
import type { Incident } from "./incident.ts";

/** A runbook that separates two sides. It has a `cure` until it is finished, and then `endedAtMs`. */
export interface RunbookMerge extends KnownMerge {
  readonly endedAtMs?: number | undefined;
}

/** What to remember after this report. Until the cluster answers, a report says nothing about its merges. */
export function mergesAfter(before: readonly KnownMerge[], report: Report): readonly KnownMerge[] {
  if (report.whole === undefined) return before;
  return knownMergesIn(report)
    .filter(({ finding }) => finding !== undefined)
    .map(({ cure: _cure, separation: _separation, ...merge }) => merge);
}

/** Two sources that turn out to be one cluster may each have remembered its merge. */
export function distinctMerges(merges: readonly KnownMerge[]): KnownMerge[] {
  return merges.filter((merge, at) => !merges.slice(0, at).some((earlier) => areOneMerge(earlier, merge)));
}

/**
 * A finished runbook ends the merge that it was about, but not a later one of the same sides. An open runbook brings its
 * own sides, which the user may have corrected. `runbooks` has the newest first.
 */
export function withRunbooks(known: readonly KnownMerge[], runbooks: readonly RunbookMerge[]): KnownMerge[] {
  const lasting = known.filter(
    (merge) => !runbooks.some((each) => (each.endedAtMs ?? 0) >= merge.sinceMs && areOneMerge(each, merge)),
  );
  const open = runbooks
    .filter(({ cure }) => cure !== undefined)
    .map((runbook) => {
      const merge = lasting.find((each) => areOneMerge(each, runbook));
      return merge === undefined ? runbook : { ...merge, sides: runbook.sides, cure: runbook.cure };
    });
  return distinctMerges([...open, ...lasting]);
}

/** Once the sides no longer gossip, their incident forgets what the merge has cost. So it pages again if they merge again. */
export function afterSeparation(incident: Incident, report: Report): Incident {
  const harmless = incident.symptoms.filter(({ harms }) => harms.length === 0);
  const isApart = incident.topic === "merge" && hasProblem(report, "pastMerge") && !hasMerge(report);
  return isApart && harmless.length > 0 ? { ...incident, symptoms: harmless } : incident;
}

/** Whether the incident is about a merge that has just expired. Nobody saw it end, so it gets no "Over". */
export function isGivenUp(
  { topic }: Incident,
  before: readonly KnownMerge[],
  report: Report,
  nowMs: number,
): boolean {
  if (topic !== "merge" || report.whole === undefined || mergesIn(report).length > 0) return false;
  return before.some(({ untilMs }) => untilMs <= nowMs);
}
