/**
 * Effects that go on up to a log's end: no leader, a timeout, an empty ring. Many causes fit each, so the finding
 * says only what the agent saw, in its own words, and its step only reads.
 */
import { msg } from "../../base/message.ts";
import { effectsIn, quotesBeside, wordsOf } from "../verdict/effects.ts";
import { aboutFailure, aboutWarning, type Detector } from "../verdict/finding.ts";

export const loggedEffects: Detector = {
  *inAll(all) {
    const effects = effectsIn(all, "current");
    for (const { kind, failure, sentence } of effects)
      yield {
        ...aboutFailure(kind, failure),
        isEffect: true,
        sentence,
        evidence: quotesBeside(failure, all),
      };

    // An effect without a kind of its own: "Refuting a dead message", again and again. Beside one of
    // those above, it is among their quotes.
    const other = all.evidence.warnings.find(
      ({ severity, shows, isFailure }) => severity === "error" && shows === "effect" && !isFailure,
    );
    if (other === undefined || effects.length > 0) return;
    const sentence = msg`This agent keeps logging "${wordsOf(other)}".`;
    yield { ...aboutWarning(other), isEffect: true, sentence, evidence: quotesBeside(other, all) };
  },
};
