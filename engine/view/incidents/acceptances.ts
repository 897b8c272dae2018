/** How long what the user has accepted holds. An absence lapses, so that the next one is news again. */
import { conditionText, NEWS_MS, type Condition } from "../background.ts";
import { hasProblem, type Report } from "../report/report.ts";

export interface Acceptance {
  readonly condition: Condition;
  /** Since when its subject has been read as present. */
  readonly backSinceMs?: number;
}

export function withoutLapsed(
  acceptances: readonly Acceptance[],
  report: Report,
  nowMs: number,
): Acceptance[] {
  const back = report.accepted
    .filter(({ state }) => state === "back")
    .map(({ condition }) => conditionText(condition));

  return acceptances.flatMap(({ condition, backSinceMs = nowMs }) => {
    if (!back.includes(conditionText(condition)) || hasProblem(report, "silent")) return { condition };
    return nowMs - backSinceMs >= NEWS_MS ? [] : { condition, backSinceMs };
  });
}

/** Adds or removes conditions. A new number of leftovers replaces the old one. */
export function withConditions(
  known: readonly Acceptance[],
  conditions: readonly Condition[],
  isAccepted = true,
): Acceptance[] {
  const keyOf = (condition: Condition): string =>
    condition.kind === "leftovers" ? "" : conditionText(condition);
  const all = new Map(known.map((each) => [keyOf(each.condition), each]));

  for (const condition of conditions)
    if (isAccepted) all.set(keyOf(condition), { condition });
    else all.delete(keyOf(condition));
  return [...all.values()];
}
