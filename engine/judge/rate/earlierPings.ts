/** Rates what the last *Check Health* has found, for a watch that goes on after it. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { clockText } from "../../view/text/formatting.ts";
import type { EarlierPings } from "../../view/report/inputs.ts";
import { isSameProblem } from "../explain/duplicates.ts";
import { joinStates } from "../gather/memberStates.ts";
import type { Gathered, Reason } from "../reason.ts";
import { rate } from "./severity.ts";
import { gatherExamined } from "../gather/examined.ts";

/**
 * Adds what an earlier check has found, unless the watch reports the same problem. It may have been repaired since, so
 * it is only a warning.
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
