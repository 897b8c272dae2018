/** The headline for pasted text. A log shows what one agent saw, so its headline doesn't speak for the cluster. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { isMerge, titleOf } from "../../view/kinds/findingKinds.ts";
import { CERTAINTY_TEXTS, findingTitle } from "../../view/text/formatting.ts";
import type { PastedSummary } from "../../view/report/inputs.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { uncheckedBy } from "../../view/report/unchecked.ts";

export function withPastedHeadline(report: Report, pasted: PastedSummary): Report {
  const { problems, steps, survey } = report;
  if (pasted.hasList)
    return { ...report, headline: (problems[0] && besideList(problems[0])) ?? report.headline };

  // A log also names members that failed long ago, so a finding comes before those.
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

/** Names the log in which the problem was found. Undefined if the lists show it. */
function besideList({ kind, status, sentence, finding }: Problem): Message | undefined {
  if (finding?.loggedIn !== undefined && kind === "loggedError")
    return msg`${finding.loggedIn}: ${finding.sentence}`;
  if (finding?.loggedIn !== undefined && !isMerge(finding))
    return msg`${finding.loggedIn}: ${titleOf(finding.kind)} (${CERTAINTY_TEXTS[finding.certainty]})`;
  return kind === "gap" && status === "warning" ? sentence : undefined;
}

function withoutList({ kind, status, sentence, finding }: Problem, { clue }: PastedSummary): Message {
  if (finding !== undefined) return findingTitle(finding);

  const isOpen = kind === "question" || (status === "unchecked" && sentence !== clue);
  return isOpen ? msg`Can't tell: ${sentence}` : sentence;
}
