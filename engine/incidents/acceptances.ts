/** How long what the user has accepted holds. An absence lapses, so that the next one is news again. */
import { conditionText, NEWS_MS, type Condition } from "../view/report/background.ts";
import { hasNature } from "../view/kinds/problemKinds.ts";
import { hasProblem, type Report } from "../view/report/report.ts";

export interface Acceptance {
  readonly condition: Condition;
  /** For how long its subject has been read as present, since it was last absent. */
  readonly backForMs?: number;
  /** Set if the last report had it as present. */
  readonly readAtMs?: number;
}

/** Time without a reading pauses the clock. Only a new absence resets it. */
export function withoutLapsed(
  acceptances: readonly Acceptance[],
  report: Report,
  nowMs: number,
): Acceptance[] {
  const isSilent = hasProblem(report, "silent", "waiting");

  return acceptances.flatMap(({ condition, backForMs = 0, readAtMs = nowMs }) => {
    const { state, problems = [] } =
      report.accepted.find((each) => conditionText(each.condition) === conditionText(condition)) ?? {};
    if (!isSilent && problems.some((problem) => !hasNature(problem, "gap"))) return { condition };
    if (isSilent || state !== "back") return { condition, ...(backForMs > 0 && { backForMs }) };

    const totalMs = backForMs + nowMs - readAtMs;
    return totalMs >= NEWS_MS ? [] : { condition, backForMs: totalMs, readAtMs: nowMs };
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
