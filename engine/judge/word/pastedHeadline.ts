/**
 * Adjusts the headline of a health report that was made from pasted text, such as logs or the output of `consul members`,
 * and not from a running cluster. `makeReport` applies this to the finished report.
 *
 * A log shows only what one agent saw, so a headline that rests on it must not speak for the whole cluster:
 * - If a member list was pasted too (`hasList`), the headline names the log: "web-7.log: TLS fails (likely)".
 * - Without a list, it gives the problem and how certain it is. If there is no problem, it speaks only of these lines:
 *   "Nothing wrong in these 80 lines." That sentence is `pasted.allClear`.
 *
 * A problem has a `finding` if it is a diagnosed fault; `loggedIn` then names the log that shows it, if any. A problem of
 * the kind "gap" is something that the text leaves unsettled, such as a warning that may be long over.
 */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { isMerge, titleOf } from "../../view/kinds/findingKinds.ts";
import { CERTAINTY_TEXTS, findingTitle } from "../../view/text/formatting.ts";
import type { PastedSummary } from "../../view/report/inputs.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { uncheckedBy } from "../../view/report/unchecked.ts";

export function withPastedHeadline(report: Report, pasted: PastedSummary): Report {
  const { problems, steps, survey } = report;
  // The lists are of separate pools, and nothing is wrong. `allClear` says both, while "This pool is healthy" would not.
  if (pasted.hasList && pasted.hasSeveralPools === true && problems.length === 0)
    return { ...report, headline: pasted.allClear };
  if (pasted.hasList)
    return { ...report, headline: (problems[0] && besideList(problems[0])) ?? report.headline };

  // There is no member list. A log also names members that failed long ago, so a diagnosed fault is put before those.
  const first =
    (problems[0]?.kind === "failed" ? problems.find(({ finding }) => finding) : undefined) ?? problems[0];
  // Nothing is wrong, but a log alone can't prove health, so the headline adds what wasn't checked.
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
 * The headline for text that includes a member list. Undefined if the usual headline should stay.
 * - For an error line in a log, it is the log's name and the sentence about that error.
 * - For another fault that a log shows, it is the log's name and the fault's title. Two pools that have merged are the
 *   exception, and keep the usual headline.
 * - For a gap that is a warning or an error, it is the gap's own sentence.
 */
function besideList({ kind, status, sentence, finding }: Problem): Message | undefined {
  if (finding?.loggedIn !== undefined && kind === "loggedError")
    return msg`${finding.loggedIn}: ${finding.sentence}`;
  if (finding?.loggedIn !== undefined && !isMerge(finding))
    return msg`${finding.loggedIn}: ${titleOf(finding.kind)} (${CERTAINTY_TEXTS[finding.certainty]})`;
  return kind === "gap" && (status === "warning" || status === "error") ? sentence : undefined;
}

/**
 * The headline for text without a member list. It begins with "Can't tell:" if the problem is a question to the user, or
 * something that couldn't be checked. The exception is the `clue`, a sentence that explains one of the log's lines: it does
 * tell the user something, so it is shown as it is.
 */
function withoutList({ kind, status, sentence, finding }: Problem, { clue }: PastedSummary): Message {
  if (finding !== undefined) return findingTitle(finding);

  const isOpen = kind === "question" || (status === "unchecked" && sentence !== clue);
  return isOpen ? msg`Can't tell: ${sentence}` : sentence;
}
