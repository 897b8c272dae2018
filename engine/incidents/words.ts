/**
 * Words an incident's event as one line, for an alert or for the output of `observe`. For example:
 *
 *     In dc1: Server srv-3 (10.1.0.6) is down. ... First safe step: Start srv-3 with its data, or check its network. ...
 *     Over after 3 min: Quorum lost in fra
 */
import { joinMessages, listed, msg, withoutTechnical, type Message } from "../base/message.ts";
import { utcText } from "../base/time.ts";
import { durationText } from "../view/text/formatting.ts";
import type { Problem, Report } from "../view/report/report.ts";
import { datacentersIn } from "../view/kinds/subject.ts";
import type { Incident, IncidentEvent } from "./incident.ts";

export function incidentSentence(event: IncidentEvent, report: Report): Message {
  if (event.kind === "ended") return endSentence(event);
  return event.kind === "unread" ? unreadSentence(event.incident) : withStep(event.problem, report);
}

export function withStep(problem: Problem, report: Report): Message {
  return msg`${sentenceOf(problem)} First safe step: ${stepOf(problem, report)}`;
}

/**
 * The problem's sentence, made fit to be read without the report: it gets its datacenter or label in front where
 * needed, and loses its technical details.
 */
export function sentenceOf(problem: Problem): Message {
  return withoutTechnical(placedSentence(problem));
}

function placedSentence({ tone, status, subject, names, label, sentence, cause }: Problem): Message {
  if (status === "unchecked")
    return joinMessages([msg`Lanekeeper may miss an outage.`, sentence, cause?.message ?? ""]);
  // The sentence of a merge only counts the members that came from the other pool, so add their names.
  if (tone === "merge") return names.length === 0 ? sentence : msg`${sentence} See ${listed(names)}.`;
  if (tone === "outage") return msg`${label}. ${sentence}`;

  const places = datacentersIn(subject);
  return places.length === 0 ? sentence : msg`In ${listed(places)}: ${sentence}`;
}

/** The advice for a problem as one line, with its commands in backticks, and without alternative steps. */
export function stepOf(problem: Problem, report: Report): Message {
  if (problem.step === undefined && problem.cause?.advice) return problem.cause.advice;
  const parts = (report.steps.get(problem) ?? []).filter(({ isAlternative }) => isAlternative !== true);
  return joinMessages(
    parts.flatMap(({ text, commands = [] }) => [text, ...commands.map((line) => msg`\`${line}\``)]),
  );
}

export function unreadSentence({ label, startedAtMs, unreadSinceMs = startedAtMs }: Incident): Message {
  return msg`Not read since ${utcText(unreadSinceMs)}, so it may still last: ${label}`;
}

export function endSentence({
  incident,
  endedAtMs,
  isAccepted,
  isUnlisted,
}: IncidentEvent & { kind: "ended" }): Message {
  const { topic, label, startedAtMs } = incident;
  const duration = durationText(endedAtMs - startedAtMs);
  if (isAccepted === true) return msg`Accepted after ${duration}: ${label}`;
  if (isUnlisted === true) return msg`No longer listed after ${duration}, and not seen to recover: ${label}`;
  return topic === "blind"
    ? msg`Lanekeeper reads the source again, after ${duration}. It had reported: ${label}`
    : msg`Over after ${duration}: ${label}`;
}
