/** Counts how often one symptom comes back, so that a server that keeps failing sends one alert, and not one for each time. */
import type { Instant } from "../../base/time.ts";
import type { AlertSeverity } from "../../incidents/severity.ts";
import { isOutage, isWaveKind, type Symptom } from "../../incidents/symptom.ts";
import { whereIs } from "../../view/kinds/subject.ts";

/** A symptom flaps from its third time, if none was followed by this much calm. */
const FLAPPING = { count: 3, calmMs: 30 * 60_000 };
/** A flapping symptom is over once it has stayed away for this long. */
export const STEADY_MS = 10 * 60_000;

/** Undefined for a merge, an outage or a wave, which alert each time. */
export function flapKeyOf(symptom: Symptom, severity: AlertSeverity): string | undefined {
  const { topic, kind, subject, names, harms } = symptom;
  if (topic === "merge" || topic === "nearMerge" || isOutage(symptom) || isWaveKind(kind)) return undefined;
  return JSON.stringify([severity, kind, whereIs(subject), names, harms]);
}

export class Flaps {
  private readonly seen = new Map<string, { readonly count: number; readonly at: Instant }>();

  constructor(private readonly startedAt: Instant) {}

  /** Notes that the symptom has appeared. What happened before this process started is unknown, and no calm. */
  add(key: string, now: Instant): { isFlapping: boolean; isAfterCalm: boolean } {
    for (const [other, { at }] of this.seen) if (now - at >= FLAPPING.calmMs) this.seen.delete(other);
    const count = (this.seen.get(key)?.count ?? 0) + 1;
    this.seen.set(key, { count, at: now });
    return {
      isFlapping: count >= FLAPPING.count,
      isAfterCalm: count === 1 && now - this.startedAt >= FLAPPING.calmMs,
    };
  }

  /** If an acceptance ends and the symptom alerts again, that is no further failure. */
  forget(symptom: Symptom): void {
    for (const severity of ["warning", "critical"] as const)
      this.seen.delete(flapKeyOf(symptom, severity) ?? "");
  }
}
