/**
 * Adjusts the headline of a report on pasted text, such as logs or the output of `consul members`. `makeReport` applies
 * this to the finished report.
 *
 * A log shows only what one agent saw, so a headline that rests on it must not speak for the whole cluster. If the text
 * has a member list too, the headline names the log: "web-7.log: TLS fails (likely)". Without a list, it gives the
 * finding with its certainty, or an all-clear for these lines only: "Nothing wrong in these 80 lines."
 */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { isMerge, titleOf } from "../../view/kinds/findingKinds.ts";
import { CERTAINTY_TEXTS, findingTitle } from "../../view/text/formatting.ts";
import type { PastedSummary } from "../../view/report/inputs.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { uncheckedBy } from "../../view/report/unchecked.ts";

export function withPastedHeadline(report: Report, pasted: PastedSummary): Report {
  const { problems, steps, survey } = report;
  if (pasted.hasList && pasted.hasSeveralPools === true && problems.length === 0)
    return { ...report, headline: pasted.allClear };
  if (pasted.hasList)
    return { ...report, headline: (problems[0] && besideList(problems[0])) ?? report.headline };

  // A log also names members that failed long ago, so a detector's finding is preferred to failed members.
  const first =
    (problems[0]?.kind === "failed" ? problems.find(({ finding }) => finding) : undefined) ?? problems[0];
  if (first === undefined)
    return {
      ...report,
      status: "unchecked",
      headline: joinMessages([pasted.allClear, uncheckedBy(survey).sentence]),
    };

  return {
    ...report,
    status: first.status,
    headline: withoutList(first, pasted),
    problems: [first, ...problems.filter((problem) => problem !== first)],
    step: steps.get(first) ?? [],
  };
}

/**
 * The headline for text that includes a member list: the log in which the problem was found, or the sentence of a gap
 * that is a warning or an error. Undefined if the usual headline should stay.
 */
function besideList({ kind, status, sentence, finding }: Problem): Message | undefined {
  if (finding?.loggedIn !== undefined && kind === "loggedError")
    return msg`${finding.loggedIn}: ${finding.sentence}`;
  if (finding?.loggedIn !== undefined && !isMerge(finding))
    return msg`${finding.loggedIn}: ${titleOf(finding.kind)} (${CERTAINTY_TEXTS[finding.certainty]})`;
  return kind === "gap" && (status === "warning" || status === "error") ? sentence : undefined;
}

/**
 * The headline for text without a member list. It begins with "Can't tell" for a question or for missing input, but not
 * for the `clue`, which is a sentence that explains a log line.
 */
function withoutList({ kind, status, sentence, finding }: Problem, { clue }: PastedSummary): Message {
  if (finding !== undefined) return findingTitle(finding);

  const isOpen = kind === "question" || (status === "unchecked" && sentence !== clue);
  return isOpen ? msg`Can't tell: ${sentence}` : sentence;
}
