/**
 * Keeps the list of conditions that the user has accepted as known, and lets them expire. `track.ts` updates the list
 * with every new health report of the cluster.
 *
 * For example, after `--accept web-7`, the absence of web-7 raises no alert. Once web-7 has been back for ten minutes
 * (`NEWS_MS`), the acceptance lapses, so that its next failure alerts again.
 */
import { conditionText, NEWS_MS, type Condition } from "../view/report/background.ts";
import { hasNature } from "../view/kinds/problemKinds.ts";
import { hasProblem, type Report } from "../view/report/report.ts";
import { fullName, whereIs } from "../view/kinds/subject.ts";
import { isSameSymptom, symptomOf, type Symptom } from "./symptom.ts";
import { GOOD_MS } from "./waits.ts";

export interface Acceptance {
  readonly condition: Condition;
  /** Who has accepted it, and why. `--accept` says neither. */
  readonly by?: string | undefined;
  readonly why?: string | undefined;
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

  return acceptances.flatMap(({ backForMs = 0, readAtMs = nowMs, ...given }) => {
    const { condition } = given;
    const { state, problems = [] } =
      report.accepted.find((each) => conditionText(each.condition) === conditionText(condition)) ?? {};
    // It is absent again, so `backForMs` starts over. A problem that only says that something wasn't read (a "gap") doesn't
    // do that.
    if (!isSilent && problems.some((problem) => !hasNature(problem, "gap"))) return given;
    if (isSilent || state !== "back") return { ...given, ...(backForMs > 0 && { backForMs }) };

    const totalMs = backForMs + nowMs - readAtMs;
    return totalMs >= NEWS_MS ? [] : { ...given, backForMs: totalMs, readAtMs: nowMs };
  });
}

/**
 * The given acceptances, each with what is `known` of its return. `leftovers=20` accepts up to 20 clients that failed long ago;
 * there is only one such limit, so a later one replaces an earlier.
 */
export function withProgress(given: readonly Acceptance[], known: readonly Acceptance[]): Acceptance[] {
  const keyOf = (condition: Condition): string =>
    condition.kind === "leftovers" ? "" : conditionText(condition);
  const progress = new Map(known.map((each) => [keyOf(each.condition), each]));
  const all = new Map(given.map((each) => [keyOf(each.condition), each]));
  return [...all].map(([key, each]) => ({ ...progress.get(key), ...each }));
}

/** The acceptance that covers the trouble with these symptoms. */
export function acceptanceOf(
  symptoms: readonly Symptom[],
  acceptances: readonly Acceptance[],
  report: Report,
): Acceptance | undefined {
  const names = symptoms.flatMap(({ names, subject }) => [
    ...names,
    ...whereIs(subject).flatMap((place) => [place, ...names.map((name) => fullName(name, place))]),
  ]);
  // A member that is no longer listed has no problem.
  const accepted = report.accepted.find(
    ({ condition, problems }) =>
      problems.some((problem) => symptoms.some((known) => isSameSymptom(known, symptomOf(problem)))) ||
      names.includes(conditionText(condition)),
  );
  return accepted && asGiven(accepted.condition, acceptances);
}

/** The acceptance of this condition, without its progress. */
export function asGiven(condition: Condition, acceptances: readonly Acceptance[]): Acceptance {
  const given = acceptances.find((each) => conditionText(each.condition) === conditionText(condition));
  return { condition, by: given?.by, why: given?.why };
}

/** A trouble that goes on while it is accepted. If the acceptance ends first, its next incident begins at `sinceMs`. */
export interface AcceptedTrouble extends Symptom {
  readonly sinceMs: number;
  /** Since when the reports don't have it. */
  readonly goneAtMs?: number | undefined;
}

/** Follows the accepted troubles until they are over. `startOf` tells when one began that has just been accepted. */
export function acceptedTroubles(
  before: readonly AcceptedTrouble[],
  report: Report,
  nowMs: number,
  startOf: (symptom: Symptom) => number | undefined,
): readonly AcceptedTrouble[] {
  if (hasProblem(report, "silent", "waiting")) return before;

  const errors = report.accepted
    .flatMap(({ problems }) => problems)
    .filter(({ status }) => status === "error");
  if (before.length + errors.length === 0) return before;

  const accepted = errors.map(symptomOf);
  const shown = [...accepted, ...report.problems.map(symptomOf)];
  const lasting = before.flatMap(({ goneAtMs = nowMs, ...known }) => {
    if (shown.some((each) => isSameSymptom(each, known) || isPartOf(known, each))) return known;
    return nowMs - goneAtMs < GOOD_MS.trouble ? { ...known, goneAtMs } : [];
  });
  const fresh = accepted.filter((each) => !lasting.some((known) => isSameSymptom(known, each)));
  return [...lasting, ...fresh.map((each) => ({ ...each, sinceMs: startOf(each) ?? nowMs }))];
}

/** As a dead server is part of a lost quorum. */
function isPartOf({ harms }: Symptom, other: Symptom): boolean {
  return harms.length > 0 && harms.every((harm) => other.harms.includes(harm));
}
