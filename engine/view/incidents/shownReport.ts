/**
 * The report as the editor and the dashboard show it: with the lead of `lead.ts` as its first problem. Alarms, commands and
 * exit codes use the report itself.
 */
import { worstMark, type Mark } from "../../base/document.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import type { Step } from "../report/parts.ts";
import { hasProblem, type Problem, type Report } from "../report/report.ts";
import { datacentersIn } from "../subject.ts";
import { isPartOf, isTrace, type Lead } from "./lead.ts";

export function shownReport(report: Report, lead: Lead | undefined, nowMs: number): Report {
  if (lead === undefined || hasProblem(report, "silent", "waiting")) return report;

  const current = report.problems.map((problem) => shownProblem(problem, lead, nowMs));
  if (lead.state !== "lasting") {
    const { headline, first } = wordsFor(lead);
    return { ...withProblems(report, [first, ...current]), headline, step: stepFor(lead, report) };
  }
  if (current.every((each, at) => each === report.problems[at])) return report;

  const newsFirst = current.sort((a, b) => Number(a.tone === "recovering") - Number(b.tone === "recovering"));
  return { ...withProblems(report, newsFirst), headline: lead.headline, step: stepFor(lead, report) };
}

function shownProblem(problem: Problem, lead: Lead, nowMs: number): Problem {
  if (isTrace(lead, problem, nowMs)) return { ...problem, status: "warning", tone: "recovering" };

  // Between two suspicions, unsteady gossip keeps their colour.
  return problem.kind === "unsteady" ? { ...problem, tone: "trouble" } : problem;
}

function withProblems(report: Report, problems: readonly Problem[]): Report {
  const statusOf = (some: readonly Problem[]): Mark => worstMark(some.map(({ status }) => status));
  const rows = report.rows.map((row) => {
    const own = problems.filter(({ check }) => check === row.check);
    const isUnchanged = own.every((problem) => row.problems.includes(problem));
    return isUnchanged ? row : { ...row, problems: own, status: statusOf(own) };
  });
  return { ...report, problems, rows, status: statusOf(problems), isCalm: false };
}

function wordsFor({ state, headline, problem }: Lead): { headline: Message; first: Problem } {
  if (state === "held") return { headline, first: problem };

  if (state === "unread") {
    const doubt = msg`${problem.label}; can't tell whether it is over`;
    return { headline: doubt, first: { ...problem, sentence: doubt } };
  }

  const label = recoveringText(problem);
  return {
    headline: label,
    first: { ...problem, status: "warning", tone: "recovering", label, sentence: label },
  };
}

function recoveringText({ subject }: Problem): Message {
  if (subject.kind === "link") return msg`The link between ${listed(subject.between)} is recovering`;

  const places = datacentersIn(subject);
  return places.length === 0
    ? msg`This pool is recovering`
    : msg`${listed(places)} ${places.length}{is|are} recovering`;
}

/** Advice is never kept, because it may have become harmful. During a recovery, only the report's cautions remain. */
function stepFor(lead: Lead, { problems, steps, step }: Report): Step {
  const cautions = step.filter(({ caution }) => caution !== undefined);
  if (lead.state === "recovering") return cautions;

  const sign = problems.find((problem) => isPartOf(lead, problem) || problem.status === "unchecked");
  return (sign && steps.get(sign)) ?? cautions;
}
