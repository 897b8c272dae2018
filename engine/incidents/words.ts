/**
 * An incident follows one trouble across a cluster's health reports, and remembers its problems as "symptoms". This
 * file words an event of an incident, such as its start or end, as one line for an alert or for the output of
 * `lanekeeper observe`. For example:
 *
 *     Server srv-3 (10.1.0.6) is down. ... Start srv-3 with its data, or check its network. ...
 *     Over: Quorum lost in fra
 */
import { joinMessages, listed, mentions, msg, withoutTechnical, type Message } from "../base/message.ts";
import { quoteIfNeeded } from "../base/shell.ts";
import { hasNature } from "../view/kinds/problemKinds.ts";
import { leadershipOf } from "../view/cluster/survey.ts";
import { utcText } from "../base/time.ts";
import type { Problem, Report } from "../view/report/report.ts";
import { CLI, withAcceptCommand, withValues } from "../view/text/commandWords.ts";
import { datacentersIn } from "../view/kinds/subject.ts";
import type { Incident, IncidentEvent } from "./incident.ts";
import { failedStrangers, forgottenIn, serverListOf, unlistedDatacenters } from "./missing.ts";

/** More names than this make a command too long for an alert. */
const FLAGS_MAX = 3;

export function incidentSentence(event: IncidentEvent, report: Report): Message {
  if (event.kind === "ended") return endSentence(event);
  if (event.kind === "eased") return easedSentence(event);
  return event.kind === "unread" ? unreadSentence(event.incident) : alertText(event.problem, report);
}

export function alertText(problem: Problem, report: Report): Message {
  return joinMessages([sentenceOf(problem), lostBeyond(problem, report), stepOf(problem, report)]);
}

/**
 * Adds "It doesn't reach ams and nyc." to "fra is cut off from the other datacenters", which doesn't name them. Empty
 * for other problems, including `forwardingFails`, whose sentence names them already.
 */
function lostBeyond({ kind, subject }: Problem, { survey }: Report): Message {
  const isHome = subject.kind === "datacenter" && survey.clusters.includes(subject.name);
  if (!isHome || !hasNature({ kind }, "cut") || kind === "forwardingFails") return "";

  const lost = survey.remote.filter((name) => leadershipOf(name, survey).proof === "broken");
  return lost.length === 0 ? "" : msg`It doesn't reach ${listed(lost)}.`;
}

/**
 * The problem's sentence, made fit to be read without the report: it gets its datacenter in front where
 * needed, and loses its technical details.
 */
export function sentenceOf(problem: Problem): Message {
  return withoutTechnical(placedSentence(problem));
}

function placedSentence({ tone, status, subject, names, sentence, cause }: Problem): Message {
  // The problem is that Lanekeeper can't read something.
  if (status === "unchecked")
    return joinMessages([msg`Lanekeeper may miss an outage.`, sentence, cause?.message ?? ""]);
  // The sentence about two merged pools only counts the members that came from the other pool, so add their names.
  if (tone === "merge") return names.length === 0 ? sentence : msg`${sentence} See ${listed(names)}.`;

  const places = datacentersIn(subject);
  return places.every((name) => mentions(withoutTechnical(sentence), name))
    ? sentence
    : msg`In ${listed(places)}: ${sentence}`;
}

/** The advice for a problem as one line, with its commands in backticks, and without alternative steps. */
export function stepOf(problem: Problem, report: Report): Message {
  if (problem.step === undefined && problem.cause?.advice) return problem.cause.advice;
  const parts = (report.steps.get(problem) ?? []).filter(({ isAlternative }) => isAlternative !== true);
  return joinMessages(
    parts.flatMap(({ text, commands = [] }) => [text, ...commands.map((line) => msg`\`${line}\``)]),
  );
}

/** For an incident that may or may not be over, because the data that would show it can't be read. */
export function unreadSentence({ label, startedAtMs, unreadSinceMs = startedAtMs }: Incident): Message {
  return msg`Not read since ${utcText(unreadSinceMs)}, so it may still last: ${label}`;
}

/** Says what would end an incident whose failed members have vanished from the member lists, or must. Else undefined. */
export function whatEnds({ symptoms }: Incident, report: Report): Message | undefined {
  const strangers = [...new Set(symptoms.flatMap((symptom) => failedStrangers(symptom, report)))];
  if (strangers.length > 0)
    return msg`Agents still list ${listed(strangers)} as failed, and keep trying to reconnect. This ends when you force-leave ${strangers.length}{it|them}.`;

  const names = forgottenIn(symptoms, report);
  if (names.length === 0) return undefined;

  const how = withValues(CLI.endAbsence, names.length > FLAGS_MAX ? "NAME" : quoteIfNeeded(names.join(",")));
  return msg`This ends when ${listed(names)} ${names.length}{is|are} back. If no return is planned, ${withAcceptCommand(how, report.acceptCommand)}.`;
}

/** For an incident whose servers or datacenters are gone for good: says what is left, such as "fra now has 3 servers." */
export function whatRemains({ symptoms }: Incident, report: Report): Message | undefined {
  const { clusters, remote } = report.survey;
  if (symptoms.some((symptom) => unlistedDatacenters(symptom, report).length > 0))
    return msg`Still listed: ${listed([...clusters, ...remote])}.`;

  const place = symptoms.flatMap((symptom) => serverListOf(symptom, report)?.datacenter ?? [])[0];
  if (place === undefined) return undefined;
  const { running = 0 } = leadershipOf(place, report.survey);
  return msg`${place} now has ${running} ${running}{server|servers}.`;
}

/** For an incident of which some servers are back or retired, while others are still down. */
export function easedSentence({ incident, names, retired = [] }: IncidentEvent & { kind: "eased" }): Message {
  const back = names.filter((name) => !retired.includes(name));
  return joinMessages([
    back.length === 0 ? "" : msg`${listed(back)} ${back.length}{is|are} back.`,
    retired.length === 0 ? "" : msg`${listed(retired)} ${retired.length}{was|were} replaced or removed.`,
    msg`Still open: ${incident.label}`,
  ]);
}

/** It gives no duration: the trouble may have begun long before we saw it. */
export function endSentence({
  incident,
  isAccepted,
  accepted,
  isUnlisted,
  remains,
  back = [],
}: IncidentEvent & { kind: "ended" }): Message {
  const label = incident.outageLabel ?? incident.label;
  if (isAccepted === true) return msg`Accepted: ${accepted ?? incident.label}`;
  if (isUnlisted === true)
    return joinMessages([msg`No longer listed, and not seen to recover: ${label}.`, remains ?? ""]);
  // `blind`: the incident was that a pool or an API had stopped answering Lanekeeper.
  if (incident.topic === "blind")
    return msg`Lanekeeper can read the cluster again. The problem was: ${label}`;

  const more = joinMessages([
    back.length === 0 ? "" : msg`${listed(back)} ${back.length}{is|are} back.`,
    accepted === undefined ? "" : msg`Still accepted: ${accepted}`,
  ]);
  return back.length === 0 && accepted === undefined ? msg`Over: ${label}` : msg`Over: ${label}. ${more}`;
}
