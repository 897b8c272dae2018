/** What a report's headline and the side bar say about the problems that the user has accepted. */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { leadershipOf, type Survey } from "../cluster/survey.ts";
import { conditionText } from "./background.ts";
import { coversProblems, type Accepted, type Report } from "./report.ts";

/** `Accepted: srv-3. Don't stop another server`; "" if no acceptance is in effect. */
export function acceptedNote({ accepted, survey }: Pick<Report, "accepted" | "survey">): Message {
  const subjects = accepted.filter(coversProblems).map(subjectOf);
  if (subjects.length === 0) return "";
  return joinMessages([msg`Accepted: ${listed(subjects)}`, toleranceWarning(survey)], ". ");
}

/** "" if no server is accepted, or one more may fail. */
export function toleranceWarning(survey: Survey): Message {
  return withoutTolerance(survey).length > 0 ? msg`Don't stop another server` : "";
}

/** The datacenters that lack an accepted server, and would lose their quorum with one more. */
export function withoutTolerance(survey: Survey): string[] {
  return [...new Set(survey.acceptedServers)].filter((datacenter) => {
    const { mayFail, running = 0 } = leadershipOf(datacenter, survey);
    return mayFail === undefined ? running < 3 : mayFail === 0;
  });
}

function subjectOf({ condition, problems }: Accepted): Message {
  if (condition.kind !== "leftovers") return conditionText(condition);
  return msg`${new Set(problems.flatMap(({ names }) => names)).size}{1 failed client|# failed clients}`;
}
