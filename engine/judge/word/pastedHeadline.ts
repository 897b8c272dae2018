/**
 * Adjusts the headline of a health report that was made from pasted text, such as logs or the output of `consul members`,
 * and not from a running cluster. `makeReport` applies this to the finished report.
 *
 * The usual headline speaks for the whole cluster, but a log shows only what one agent saw. So the headline becomes:
 *
 *     pasted                       headline
 *     a member list and a log      web-7.log: TLS fails (likely)
 *     only a log, with a fault     the title of that fault, and how certain it is
 *     only a log, without one      Nothing wrong in these 80 lines. (followed by what wasn't checked)
 */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { isMerge, titleOf } from "../../view/kinds/findingKinds.ts";
import { CERTAINTY_TEXTS, findingTitle } from "../../view/text/formatting.ts";
import type { PastedSummary } from "../../view/report/inputs.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { uncheckedBy } from "../../view/report/unchecked.ts";

export function withPastedHeadline(report: Report, pasted: PastedSummary): Report {
  const { problems, steps, survey } = report;
  // Healthy member lists of two separate pools were pasted. "This pool is healthy" would hide that there are two, so use
  // `allClear`, the sentence that was prepared for text without a problem.
  if (pasted.hasList && pasted.hasSeveralPools === true && problems.length === 0)
    return { ...report, headline: pasted.allClear };
  if (pasted.hasList)
    return { ...report, headline: (problems[0] && headlineWithList(problems[0])) ?? report.headline };

  // There is no member list. "web-7 has failed" may then come from a very old log line, so if any problem is a diagnosed
  // fault (it has a `finding`), give that one the headline instead.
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
    headline: headlineWithoutList(first, pasted),
    problems: [first, ...problems.filter((problem) => problem !== first)],
    step: steps.get(first) ?? [],
  };
}

/**
 * The headline for text that includes a member list. Undefined if the usual headline should stay.
 * - A fault that was found in a log gets that log's name (`loggedIn`) in front. A merge of two pools doesn't, because it is
 *   about the whole cluster.
 * - A warning or an error that isn't a diagnosed fault (a `gap`), such as a logged warning that may be long over, has its
 *   own sentence as the headline.
 */
function headlineWithList({ kind, status, sentence, finding }: Problem): Message | undefined {
  if (finding?.loggedIn !== undefined && kind === "loggedError")
    return msg`${finding.loggedIn}: ${finding.sentence}`;
  if (finding?.loggedIn !== undefined && !isMerge(finding))
    return msg`${finding.loggedIn}: ${titleOf(finding.kind)} (${CERTAINTY_TEXTS[finding.certainty]})`;
  return kind === "gap" && (status === "warning" || status === "error") ? sentence : undefined;
}

/**
 * The headline for text without a member list. A question to the user, or something that couldn't be checked, gets "Can't
 * tell:" in front.
 */
function headlineWithoutList({ kind, status, sentence, finding }: Problem, { clue }: PastedSummary): Message {
  if (finding !== undefined) return findingTitle(finding);

  // `clue` is a sentence that explains one of the log's lines. That is an answer, so it gets no "Can't tell:".
  const isUnanswered = kind === "question" || (status === "unchecked" && sentence !== clue);
  return isUnanswered ? msg`Can't tell: ${sentence}` : sentence;
}
