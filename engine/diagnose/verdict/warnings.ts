/** Weighs the messages of logs: which need a person, which rule out an all-clear, and which are over. */
import { joinMessages, msg } from "../../base/message.ts";
import { CALL_ENDINGS, type Ending } from "../catalog/entry.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import { roleOf, type Failure } from "../evidence/failure.ts";
import { OF_CONNECTION, upTo, type LoggedFailure } from "../input/failures.ts";
import { isHarmless, WARNING_LEVEL, type MessageGroup } from "../input/messageGroups.ts";
import type { Paste } from "../input/paste.ts";
import { adviceFor } from "./fillIn.ts";
import type { History } from "./history.ts";

/** A message that is harmless on its own counts as a warning once it occurs this many times. */
export const REPEATED_MIN = 3;

/** At any level, a line that the catalog doesn't know may be about a failed join or a missing leader. */
const OUTAGE =
  /\b(?:fail\w*|couldn't|cannot|can't|unable|error|lost|no)\b.{0,20}\b(?:join(?:ing)?|leader|quorum)\b(?!:? ?[=-])/i;

const SEVERITIES: readonly LoggedWarning["severity"][] = ["error", "warning", "notice"];

/** The most severe first; of equally severe ones, those with a lasting cause. */
export function weighMessages(groups: readonly MessageGroup[], history: History): LoggedWarning[] {
  return [...groups]
    .sort((a, b) => Number(hasLastingCause(b)) - Number(hasLastingCause(a)))
    .flatMap((group) => {
      const severity = severityOf(group);
      const [first] = group.lines;
      if (severity === undefined || first === undefined) return [];
      const { entry, causes } = adviceFor(group);
      const end = history.endOf(group.key, [...endingsOf(group), ...callEndingsOf(group), "start"]);
      const lastingCause = causes.find(({ of }) => of.isPassing !== true);
      const advice = lastingCause ?? entry ?? causes[0];
      const passingCause = advice === entry ? causes[0] : undefined;
      const warning = {
        id: group.match?.of.id ?? "",
        key: group.key,
        severity: end === undefined ? severity : "notice",
        end,
        product: group.first.product,
        isOfConsul: group.match?.of.saidBy === "Consul",
        first: { ...first, text: errorIn(group) },
        count: group.count,
        means: joinMessages([advice?.means ?? "", passingCause?.means ?? ""]),
        todo: end === undefined ? (advice?.todo ?? "") : "",
        shows: causeOrEffect(group),
      } as const;
      return lastingCause === undefined ? withDoubt(warning, history) : warning;
    })
    .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

/** The first message, or its part that names a lasting cause. The error may stand in a field of its own. */
export function errorIn({ causes, first: { text, more } }: MessageGroup): string {
  const words = causes.find(({ of }) => of.isPassing !== true)?.of.words;
  const line = [text, ...more].find((each) => words?.test(each));
  if (words !== undefined && line !== undefined) return upTo(words, line);
  return more[0] === undefined ? text : `${text}: ${upTo(/$/, more[0])}`;
}

function hasLastingCause({ causes }: MessageGroup): boolean {
  return causes.some(({ of }) => of.isPassing !== true);
}

function needsAction(group: MessageGroup): boolean {
  return group.match?.of.weight === "act" || hasLastingCause(group);
}

/** An effect that may be over still rules out an all-clear, but is no finding. */
function withDoubt(warning: LoggedWarning, history: History): LoggedWarning {
  if (warning.severity === "notice" || warning.shows !== "effect" || !history.mayBeOver(warning.key))
    return warning;

  return {
    ...warning,
    severity: "warning",
    means: msg`This server lost its leader. The lists show that leader running as a follower of another one.`,
    todo: msg`Check that the lists are newer than the log, that all their servers are yours, and that the warnings have stopped.`,
  };
}

function severityOf(group: MessageGroup): LoggedWarning["severity"] | undefined {
  if (isHarmless(group) && group.causes.length === 0) return undefined;
  const { match, first } = group;
  // People quote errors without their level, and memberlist logs why a join failed at the debug level.
  const mayIgnoreLevel = match !== undefined || first.level === "";
  const isWarning = WARNING_LEVEL.test(first.level) || (mayIgnoreLevel && hasLastingCause(group));
  return isWarning ? severityOfWarning(group) : severityByContent(group);
}

function severityOfWarning(group: MessageGroup): LoggedWarning["severity"] | undefined {
  const { match, first, count, isAboutPool } = group;
  // An excerpt may end before the start or the election does.
  const mayPass = count < REPEATED_MIN && !hasLastingCause(group) && endingsOf(group).length > 0;
  if (needsAction(group)) return mayPass || match?.of.mayBeHarmless === true ? "warning" : "error";
  if (match === undefined) return isAboutPool ? "warning" : severityByContent(group);
  // Raft notices a connection that an outage broke up to a minute after the outage.
  const isMild = first.level.startsWith("WARN") || (match.of.saidBy === "Raft" && match.of.call === "broken");
  if (isMild && count < REPEATED_MIN) return severityByContent(group);
  return isAboutPool ? "warning" : "notice";
}

/** For a message whose level is no reason to report it. */
function severityByContent(group: MessageGroup): LoggedWarning["severity"] | undefined {
  const { match, causes, first, isAboutPool } = group;
  const isPoolError = isAboutPool && causes.length > 0;
  if (first.level === "" && (needsAction(group) || isPoolError)) return "warning";
  if (match === undefined && OUTAGE.test([first.text, ...first.more].join(" "))) return "warning";
  return needsAction(group) || causes.length > 0 ? "notice" : undefined;
}

function causeOrEffect(group: MessageGroup): LoggedWarning["shows"] {
  const { match, causes } = group;
  if (hasLastingCause(group))
    return causes.some(({ of }) => of.isPassing !== true && of.fails) ? "effect" : "cause";
  return [match, ...causes].some((each) => each?.of.fails) || endingsOf(group).length > 0
    ? "effect"
    : undefined;
}

function endingsOf({ match, causes }: MessageGroup): Ending[] {
  const endings = [match, ...causes].flatMap((each) => each?.of.endedBy ?? []);
  // A write shows that this agent has a leader, but not that another server has.
  return endings.includes("election") && match?.of.call !== "raft" ? [...endings, "write"] : endings;
}

/** The events that end a failed call. Connection errors only: a peer's return fixes no certificate, token or leader. */
function callEndingsOf({ match, causes }: MessageGroup): readonly Ending[] {
  const isOfConnection = causes.every(({ of }) => of.fails !== undefined && OF_CONNECTION.includes(of.fails));
  if (!isOfConnection) return [];
  const ofRestart = causes.flatMap(({ of }) => endingsOfRestart(of.fails));
  if (match === undefined) return causes.length > 0 ? ["return", ...ofRestart] : [];
  return match.of.call === undefined ? [] : [...CALL_ENDINGS[match.of.call], ...ofRestart];
}

/** A peer that restarts within seconds refuses or cuts a call, but never fails or joins. */
function endingsOfRestart(error: Failure["error"] | undefined): Ending[] {
  return error === "refused" || error === "cut" ? ["update"] : [];
}

/** The failures that the logs don't show to be over, the most frequent first. */
export function openFailures(texts: readonly Paste[], history: History): Failure[] {
  const isOpen = (failure: LoggedFailure, text: Paste): boolean =>
    history.endOf(failure.key, [...endingsOfFailure(failure), "leave", "start"], [text]) === undefined;
  const mayBeOver = ({ key, error }: LoggedFailure, text: Paste): boolean =>
    (error === "noLeader" || OF_CONNECTION.includes(error)) && history.mayBeOver(key, [text]);

  return texts
    .flatMap((text) =>
      text.messages.failures.filter((failure) => isOpen(failure, text) && !mayBeOver(failure, text)),
    )
    .sort((a, b) => b.count - a.count);
}

function endingsOfFailure(failure: Failure): readonly Ending[] {
  const { error, purpose, to } = failure;
  // A join also succeeds if the only name that resolves is the agent's own.
  if (error === "noName") return purpose === "join" ? ["member"] : ["member", "quiet"];
  if (purpose === "discovery") return ["join", "quiet"];
  if (purpose === "join" || error === "notJoined") return ["join", "return"];
  if (error === "noPeers" || error === "noLeader") return ["election", "write", "bootstrap", "quiet"];
  if (!OF_CONNECTION.includes(error)) return to === "" ? ["quiet"] : ["return", "quiet"];
  if (roleOf(failure) !== "rpc") return CALL_ENDINGS.gossip;
  return [...CALL_ENDINGS[error === "cut" ? "broken" : "raft"], ...endingsOfRestart(error)];
}
