/**
 * Keeps the list of conditions that the user has accepted as known, and lets them expire. `track.ts` updates the list
 * with every new health report of the cluster.
 *
 * For example, after `--accept web-7`, the absence of web-7 raises no alarm. Once web-7 has been back for ten minutes
 * (`NEWS_MS`), the acceptance lapses, so that its next failure alarms again.
 */
import { conditionText, NEWS_MS, type Condition } from "../view/report/background.ts";
import { hasNature } from "../view/kinds/problemKinds.ts";
import { hasProblem, type Report } from "../view/report/report.ts";

export interface Acceptance {
  readonly condition: Condition;
  /** For how long the accepted member, datacenter or link has been seen to work since it was last absent. */
  readonly backForMs?: number;
  /** The time of the last report, if that report showed it working. */
  readonly readAtMs?: number;
}

/**
 * Updates each `backForMs` from the report, and drops the acceptances that have lapsed. While the cluster can't be read,
 * that time stands still. Only a new absence resets it.
 */
export function withoutLapsed(
  acceptances: readonly Acceptance[],
  report: Report,
  nowMs: number,
): Acceptance[] {
  // No member answers, or none has answered yet.
  const isSilent = hasProblem(report, "silent", "waiting");

  return acceptances.flatMap(({ condition, backForMs = 0, readAtMs = nowMs }) => {
    const { state, problems = [] } =
      report.accepted.find((each) => conditionText(each.condition) === conditionText(condition)) ?? {};
    // It is absent again, so `backForMs` starts over. A problem that only says that something wasn't read (a "gap") doesn't
    // do that.
    if (!isSilent && problems.some((problem) => !hasNature(problem, "gap"))) return { condition };
    if (isSilent || state !== "back") return { condition, ...(backForMs > 0 && { backForMs }) };

    const totalMs = backForMs + nowMs - readAtMs;
    return totalMs >= NEWS_MS ? [] : { condition, backForMs: totalMs, readAtMs: nowMs };
  });
}

/**
 * The conditions, each with what is `known` of its return. `leftovers=20` accepts up to 20 clients that failed long ago;
 * there is only one such limit, so a later one replaces an earlier.
 */
export function withProgress(conditions: readonly Condition[], known: readonly Acceptance[]): Acceptance[] {
  const keyOf = (condition: Condition): string =>
    condition.kind === "leftovers" ? "" : conditionText(condition);
  const progress = new Map(known.map((each) => [keyOf(each.condition), each]));
  const all = new Map(conditions.map((condition) => [keyOf(condition), condition]));
  return [...all].map(([key, condition]) => ({ ...progress.get(key), condition }));
}
