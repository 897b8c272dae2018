/**
 * Says each problem of a finished report once. The first has the headline, and gets a `detail` below it only if the
 * headline doesn't say it all, as with "Can't tell whether fra is healthy". Each further problem gets one line.
 */
import {
  afterFirstSentence,
  distinct,
  joinMessages,
  msg,
  technicalIn,
  textOf,
  withoutTechnical,
  type Message,
} from "../../base/message.ts";
import { leadershipOf, type Survey } from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { isKind } from "../../view/kinds/problemKinds.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { isInMembersRow } from "../rate/rows.ts";
import { trouble } from "./troubleWords.ts";

/** Further problems get this many lines. Errors get more, since each needs somebody now. */
const LINES_MAX = 3;
const ERROR_LINES_MAX = 7;

/** Beside sources that answer, nothing else would say why one doesn't. */
function withCause({ kind, sentence, cause }: Problem): Message {
  return kind === "unheard" && cause ? joinMessages([sentence, cause.message]) : sentence;
}

/** `sides` are the names of two pools that have merged. If the input `isPasted`, a merge says what in it shows that. */
export function withProblemLines(report: Report, sides: readonly string[], isPasted: boolean): Report {
  const { problems, headline, survey } = report;
  const lineOf = (problem: Problem): Message =>
    isPlain(problem, survey, isPasted) ? trouble(problem, survey, sides) : withCause(problem);
  const isUnsaid = (problem: Problem): boolean =>
    !isInMembersRow(problem, problems) &&
    !textOf(headline).includes(textOf(withoutTechnical(lineOf(problem))).replace(/\.$/, ""));

  const [first, ...rest] = problems;
  const others = rest.filter((problem) => !isEcho(problem, first) && isUnsaid(problem));
  const shown = others.filter(({ status }, at) => at < (status === "error" ? ERROR_LINES_MAX : LINES_MAX));
  const lines = shown.map((problem) =>
    problem.finding?.certainty === "possible"
      ? msg`Also possible: ${lineOf(problem)}`
      : msg`Also: ${lineOf(problem)}`,
  );
  if (others.length > shown.length) lines.push(msg`${others.length - shown.length} more${CLI.verbose}.`);

  // The agent's own error, such as "x509: certificate has expired", follows a headline that has the rest of the sentence.
  const detailOf = (problem: Problem): Message => {
    if (problem.kind === "election" && !isPastElection(problem, survey)) return "";
    if (isUnsaid(problem))
      return isRestated(problem, report, sides) ? afterFirstSentence(problem.sentence) : lineOf(problem);
    return technicalIn(headline).length > 0 ? "" : joinMessages(technicalIn(lineOf(problem)));
  };
  return {
    ...report,
    detail: first === undefined ? "" : detailOf(first),
    further: distinct(lines),
  };
}

/**
 * Whether the headline is the problem's first sentence in other words. "Server srv-2 doesn't follow the leader" then gets
 * only the rest below it: "One more failure would cost the quorum."
 */
function isRestated(problem: Problem, { headline, survey }: Report, sides: readonly string[]): boolean {
  const { kind, subject, names, finding } = problem;
  const hasOwnWords =
    isKind(problem, "udpBlocked", "tcpBlocked", "cutOff", "notFollowing", "alone", "failed") ||
    (kind === "noLeader" && subject.kind === "members");
  return (
    hasOwnWords &&
    names.length > 0 &&
    finding?.certainty !== "possible" &&
    textOf(headline) === textOf(trouble(problem, survey, sides))
  );
}

/** Until then, the headline has all that is known of a missing leader. */
function isPastElection({ subject }: Problem, survey: Survey): boolean {
  return leadershipOf(datacentersIn(subject)[0] ?? "", survey).isPastElection === true;
}

/** Whether the problem is a minor effect of another, or only the state of members that the first problem is about. */
function isEcho(problem: Problem, first: Problem | undefined): boolean {
  const { kind, subject, check, explainedBy, status, finding, names } = problem;
  // An address that the user gave may be mistyped, whatever else is wrong.
  if (kind === "unreached" && check !== "wan" && datacentersIn(subject).length === 0) return false;

  const isState = finding === undefined && names.length > 0;
  return (
    (explainedBy !== undefined && status !== "error") ||
    (isState && names.every((name) => first?.names.includes(name)))
  );
}

/**
 * Whether the problem is of a common kind, and so plain that its words as a headline say it all. Otherwise its sentence has
 * more, such as that a server runs without a vote, or that a member without tags may have been a server too.
 */
function isPlain(problem: Problem, survey: Survey, isPasted: boolean): boolean {
  const { kind, names, subject, finding } = problem;
  if (finding === undefined || finding.loggedIn !== undefined || finding.certainty === "possible")
    return false;

  const [place = ""] = datacentersIn(subject);
  const { running = 0, size = 0, leader } = leadershipOf(place, survey);
  if (kind === "quorumLost") return 2 * running <= size && names.length === size - running;
  if (kind === "serversDown")
    return (
      names.length > 0 && leader !== "" && survey.down.every(({ isServer, isClient }) => isServer || isClient)
    );
  if (kind === "noLeader") return subject.kind === "datacenter" && isReadFromAfar(place, survey);
  return isKind(problem, "pools", "raft") && !isPasted;
}

function isReadFromAfar(place: string, { remote, federated }: Survey): boolean {
  return remote.includes(place) || federated?.datacenters.some(({ name }) => name === place) === true;
}
