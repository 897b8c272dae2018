/**
 * Effects that go on up to a log's end: no leader, a timeout, an empty ring. Many causes fit each, so the finding
 * says only what the agent saw and what usually causes it, and its step only reads.
 */
import type { Detector } from "../model/detector.ts";
import { describeEffect, describeWarning, effectsIn } from "../steps/effects.ts";

export const loggedEffects: Detector = {
  *inAll(all) {
    const effects = effectsIn(all, "current");
    for (const effect of effects) yield describeEffect(effect, all);

    // An effect without a kind of its own: "Refuting a dead message", again and again. Beside one of
    // those above, it is among their quotes.
    const other = all.evidence.warnings.find(
      ({ severity, shows, isFailure }) => severity === "error" && shows === "effect" && !isFailure,
    );
    if (other !== undefined && effects.length === 0) yield describeWarning(other, all);
  },
};
