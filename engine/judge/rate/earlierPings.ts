/**
 * Carries the result of the editor's “Check Pool Health” over into the live health report of the same cluster. That check
 * pings the members once, and so finds faults that merely observing the pool doesn't, such as blocked UDP.
 *
 * `makeReport` calls this once it has the problems of the observed pools (`reasons`), and the summary of what was read there
 * (`survey`). Each problem of the check becomes one more reason, whose sentence begins with "Checked at" and the time.
 */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { clockText } from "../../view/text/formatting.ts";
import type { EarlierPings } from "../../view/report/inputs.ts";
import { isSameProblem } from "../explain/duplicates.ts";
import { joinStates } from "../gather/memberStates.ts";
import type { Gathered, Reason } from "../reason.ts";
import { rate } from "./severity.ts";
import { gatherExamined } from "../gather/examined.ts";

/**
 * Adds the problems of the earlier check, except those that are already among `reasons`. They may have been repaired since,
 * so an error becomes a warning. If all pings in all pools were answered, `survey.pinged` gets the text that says so, for
 * the report's status line "Network".
 */
export function withEarlierPings(
  { reasons, survey }: Gathered,
  { atMs, pools, skipped }: EarlierPings,
): Gathered {
  const dated = (text: Message): Message => msg`Checked at ${clockText(atMs)}: ${text}`;
  const found = pools.map(gatherExamined).flatMap((pool) => {
    const news = pool.reasons.filter((reason) => !reasons.some((known) => isSameProblem(reason, known)));
    return rate({ ...pool, reasons: joinStates(news) }).problems;
  });

  const doubts = found.map(({ check, status, subject, label, sentence }): Reason => ({
    kind: "earlierCheck",
    tone: status === "error" ? "trouble" : "doubt",
    subject,
    label: msg`${label} (at ${clockText(atMs)})`,
    sentence: dated(sentence),
    effect: { check, status: status === "error" ? "warning" : status },
    step: [{ text: msg`See the result of the check, below the picture.` }],
  }));

  const proofs = pools.flatMap(({ name, survey: { pinged } }) =>
    pinged === undefined ? [] : msg`${name}: ${pinged}`,
  );
  const isProved = skipped.length === 0 && proofs.length === pools.length;
  return {
    reasons: [...reasons, ...doubts],
    survey: { ...survey, pinged: isProved ? dated(joinMessages(proofs, "; ")) : undefined },
  };
}
