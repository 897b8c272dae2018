/**
 * Adjusts a cluster's health report for the editor and the dashboard with what the incidents (troubles followed across
 * earlier reports) remember. A plain report knows only the present: it turns healthy the moment ams has a leader again,
 * and forgets an outage once the pool or API that showed it stops answering. The shown report says "ams is recovering"
 * or "Quorum lost in ams (can't tell whether it is over)" instead.
 *
 * `lead.ts` decides which troubles are shown, and in which order. The first is the "lead", which gives the headline. A
 * trouble is `lasting`, `recovering`, or `unread` (the data that would show it can't be read). Alarms, commands and
 * exit codes use the plain report.
 */
import { worstMark, type Mark } from "../base/document.ts";
import { listed, msg, type Message } from "../base/message.ts";
import type { Step } from "../view/kinds/reportParts.ts";
import type { Problem, Report } from "../view/report/report.ts";
import { datacentersIn } from "../view/kinds/subject.ts";
import type { Incident } from "./incident.ts";
import { troublesOf, type Lead } from "./lead.ts";

export function shownReport(report: Report, incidents: readonly Incident[], nowMs: number): Report {
  const troubles = troublesOf(report, incidents, nowMs);
  const [lead] = troubles;
  const problems = troubles.map((each) => shownProblem(each, report, each === lead));
  if (lead === undefined || problems.every((each, at) => each === report.problems[at])) return report;

  // The report's headline and advice (`step`) still fit if the lead is the report's own first problem, and is still
  // going on.
  const isUsual = lead.state === "lasting" && lead.problem === report.problems[0];
  return {
    ...withProblems(report, problems),
    ...(!isUsual && { headline: problems[0]?.sentence ?? "", step: stepFor(lead, report) }),
  };
}

function shownProblem({ state, problem }: Lead, report: Report, isLead: boolean): Problem {
  if (state === "unread")
    return { ...problem, sentence: msg`${problem.label} (can't tell whether it is over)` };

  // `unsteady` (running members that were just suspected) gets the colour of a suspicion, so that the screen doesn't
  // flicker between one suspicion and the next.
  if (state === "lasting") return problem.kind === "unsteady" ? { ...problem, tone: "trouble" } : problem;

  const label = recoveringText(problem);
  const keepsWords = !isLead && report.problems.includes(problem);
  return {
    ...problem,
    status: "warning",
    tone: "recovering",
    ...(!keepsWords && { label, sentence: label }),
  };
}

/** The report with these problems instead of its own, and with the status of each row (such as "Servers") updated. */
function withProblems(report: Report, problems: readonly Problem[]): Report {
  const statusOf = (some: readonly Problem[]): Mark => worstMark(some.map(({ status }) => status));
  const rows = report.rows.map((row) => {
    const own = problems.filter(({ check }) => check === row.check);
    const isUnchanged = own.every((problem) => row.problems.includes(problem));
    if (isUnchanged) return row;

    // Keep an error that comes from the row's own facts and not from its problems, such as that there is no leader.
    const isOwnError = row.status === "error" && statusOf(row.problems) !== "error";
    return { ...row, problems: own, status: isOwnError ? "error" : statusOf(own) };
  });
  return { ...report, problems, rows, status: statusOf(problems) };
}

function recoveringText({ subject }: Problem): Message {
  if (subject.kind === "link") return msg`The link between ${listed(subject.between)} is recovering`;

  const places = datacentersIn(subject);
  return places.length === 0
    ? msg`This pool is recovering`
    : msg`${listed(places)} ${places.length}{is|are} recovering`;
}

/**
 * The advice for the lead. It always comes from the current report, because an incident's earlier advice may have
 * become harmful. An unread lead gets the advice on how to make the data readable again. A recovering one gets only the
 * cautions: the warnings that protect data.
 */
function stepFor({ state, problem }: Lead, { problems, steps, step }: Report): Step {
  const cautions = step.filter(({ caution }) => caution !== undefined);
  if (state === "recovering") return cautions;

  // The problem whose advice is shown: the lead itself, or else the first that says that something can't be read.
  const sign = state === "lasting" ? problem : problems.find(({ status }) => status === "unchecked");
  return (sign && steps.get(sign)) ?? cautions;
}
