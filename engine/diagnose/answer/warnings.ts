/**
 * Rates the messages of pasted logs. Similar messages arrive as one group, and each group that matters becomes a
 * `LoggedWarning`, from which `diagnosis.ts` and `warningGaps.ts` work out what is wrong. There are three severities:
 * - "error" needs a person: "no space left on device".
 * - "warning" keeps us from saying that all is well: a single "failed to heartbeat to".
 * - "notice" is only worth knowing, or is over: "No cluster leader", followed by an election.
 *
 * A group's `match.of` is its entry in the catalog of known messages (`../catalog`), and its `causes` are the known
 * reasons inside it. A cause is "lasting" if it stays until somebody acts, as a full disk does and a timeout doesn't.
 */
import { joinMessages } from "../../base/message.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import type { Cause } from "../catalog/entry.ts";
import { symptomOf } from "../catalog/symptoms.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import { REPEATED_MIN, type AgentLog } from "../evidence/logFact.ts";
import { isEffect } from "../evidence/failure.ts";
import { ERROR_FIELD, inOneLine, ownReasonOf, upTo } from "../input/logs/failures.ts";
import { hasLogLines, isHarmless, WARNING_LEVEL, type LogMessageGroup } from "../input/logs/messageGroups.ts";
import { isStartError } from "../input/logs/startErrors.ts";
import type { Paste } from "../input/paste.ts";
import { endingsOf } from "./endings.ts";
import { adviceFor, usuallyOf } from "../steps/fillIn.ts";
import type { Course, LogHistory } from "./history.ts";

type Severity = LoggedWarning["severity"];

/**
 * One warning for each kind of message, the worst first. If several texts have the message, the worst case is kept, and
 * the counts are added up.
 */
export function weighMessages(texts: readonly Paste[], history: LogHistory): LoggedWarning[] {
  const all = texts.flatMap((text) => weighText(text, history));

  const byKey = new Map<string, LoggedWarning>();
  for (const warning of all.sort(worstFirst)) {
    const worst = byKey.get(warning.key);
    byKey.set(warning.key, worst === undefined ? warning : { ...worst, count: worst.count + warning.count });
  }
  return [...byKey.values()];
}

/**
 * Rates the messages of one text. A pasted ticket mixes log lines with prose, which may mention troubles that were
 * fixed long ago. So prose is ignored if the log lines show a trouble. If they show none, prose is at most a "warning".
 * In a text without log lines, prose is rated like a log.
 */
function weighText(text: Paste, history: LogHistory): LoggedWarning[] {
  const weighAll = (ofProse: boolean): LoggedWarning[] =>
    text.messages.groups.flatMap((group) => (group.isProse === ofProse && weigh(group, text, history)) || []);
  const logged = weighAll(false);
  if (!hasLogLines(text.messages)) return [...logged, ...weighAll(true)];
  if (logged.some(({ severity }) => severity !== "notice")) return logged;

  const mentioned = weighAll(true).map((warning) =>
    warning.severity === "error" ? { ...warning, severity: "warning" as const } : warning,
  );
  return [...logged, ...mentioned];
}

const SEVERITIES: readonly Severity[] = ["error", "warning", "notice"];

function worstFirst(a: LoggedWarning, b: LoggedWarning): number {
  return (
    SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
    Number(b.end === undefined) - Number(a.end === undefined) ||
    Number(b.shows === "cause") - Number(a.shows === "cause") ||
    // A message with a known reason says the most (its `topic` is then that reason, and otherwise its own `key`). Next, one
    // with an `error=` field says more than a bare one.
    Number(b.topic !== b.key) - Number(a.topic !== a.key) ||
    Number(ERROR_FIELD.test(b.first.text)) - Number(ERROR_FIELD.test(a.first.text)) ||
    b.count - a.count ||
    compareNames(a.key, b.key)
  );
}

function weigh(group: LogMessageGroup, text: Paste, history: LogHistory): LoggedWarning | undefined {
  const { key, match } = group;
  if (isHarmless(group) && group.causes.length === 0) return undefined;

  const course = history.courseOf(text, key, endingsOf(group));
  const settled = settledBy(text, group);
  if (settled !== undefined) {
    const notice = toWarning(settled, course, "notice");
    return notice && { ...notice, todo: "", isHarmless: true };
  }

  const severity =
    match === undefined && group.causes.length === 0 ? severityOfUnknown(group) : severityOf(group, course);
  return severity && toWarning(group, course, severity);
}

/** The group with its harmless meaning, if all its messages are about the agent that wrote them, and that makes them so. */
function settledBy({ evidence: { logs } }: Paste, group: LogMessageGroup): LogMessageGroup | undefined {
  const { match, members } = group;
  const means = match?.of.meansInOwnLog?.(match.names);
  if (match === undefined || means === undefined) return undefined;

  const isOwn = logs.length > 0 && logs.every((log) => members.every((name) => isWrittenBy(log, name)));
  return isOwn ? { ...group, match: { ...match, of: { ...match.of, means } } } : undefined;
}

function isWrittenBy({ reporter, ip, symptoms = [] }: AgentLog, name: string): boolean {
  const atOwnAddress = symptoms.filter((each) => each.kind === "joined" && ip !== "" && each.ip === ip);
  return (
    reporter === name || (atOwnAddress.length > 0 && atOwnAddress.every(({ member }) => member === name))
  );
}

/**
 * All messages that haven't ended, that the catalog knows, and that have usual causes or the level of a warning, the
 * worst first. Unlike `weighMessages`, this keeps the mildest too, such as one missed ping. All are returned as
 * notices.
 */
export function explainedMessages(texts: readonly Paste[], history: LogHistory): LoggedWarning[] {
  const all = texts.flatMap((text) =>
    text.messages.groups
      .filter((group) => group.match !== undefined && !isHarmless(group))
      .filter(({ match, first }) => match?.of.usually !== undefined || WARNING_LEVEL.test(first.level))
      .flatMap(
        (group) => toWarning(group, history.courseOf(text, group.key, endingsOf(group)), "notice") ?? [],
      ),
  );
  return all.filter(({ end }) => end === undefined).sort(worstFirst);
}

function toWarning(
  group: LogMessageGroup,
  { end, lastTime }: Course,
  severity: Severity,
): LoggedWarning | undefined {
  const { key, match, count } = group;
  const [first] = group.lines;
  if (first === undefined) return undefined;

  const { entry, causes } = adviceFor(group);
  const advice = causes.find(({ of }) => isLasting(of)) ?? entry ?? causes[0];
  const reason = lastingCause(group) ?? group.causes[0]?.of;
  const error = reason === undefined ? match?.of.fails?.(match.names)?.error : reason.fails;
  const shows = causeOrEffect(group);
  return {
    id: match?.of.id ?? "",
    key,
    topic: error ?? reason?.id ?? key,
    severity: end === undefined ? severity : "notice",
    shows,
    isFailure: error !== undefined && group.failure !== undefined,
    ownReason: ownReasonOf(group),
    isLocal: reason?.isLocal === true,
    level: group.first.level,
    product: group.first.product,
    isOfConsul: match?.of.saidBy === "Consul",
    plane: planeOf(group),
    member: match?.names["member"] ?? match?.names["by"] ?? "",
    first: { ...first, text: errorIn(group) },
    count,
    lastTime,
    end,
    means: joinMessages([advice?.means ?? "", advice === entry ? (causes[0]?.means ?? "") : ""]),
    usually: usuallyOf(group),
    todo: end === undefined && needsFix(group) ? (advice?.todo ?? "") : "",
  };
}

function planeOf({ match, first }: LogMessageGroup): LoggedWarning["plane"] {
  if (match?.of.saidBy !== "memberlist" && match?.of.saidBy !== "Serf") return undefined;
  return first.logger.endsWith(".wan") ? "wan" : "lan";
}

/**
 * The text to quote for a group: its first message on one line. If the message names a lasting cause, it is only the
 * line with that cause, which is shortened if it is long.
 */
export function errorIn(group: LogMessageGroup): string {
  const { text, more } = group.first;
  const words = causeOrEffect(group) === "cause" ? lastingCause(group)?.words : undefined;
  const line = [text, ...more].find((each) => words?.test(each));
  return words === undefined || line === undefined ? inOneLine([text, ...more]) : upTo(words, line);
}

/**
 * Whether the message says why something failed ("cause"), or only that it did ("effect"). Undefined if it is unknown.
 */
function causeOrEffect({ match, causes }: LogMessageGroup): LoggedWarning["shows"] {
  // The reason decides: "RPC failed: ACL not found" names a cause, and "RPC failed: i/o timeout" doesn't.
  if (causes.some(({ of }) => !isEffect(of.fails) && of.endedBy === undefined)) return "cause";
  if (causes.length > 0) return "effect";
  if (match === undefined) return undefined;

  // Without a reason, the message is an effect if it reports a failed call, a missed probe, or anything that can end by
  // itself.
  const { of } = match;
  return (of.isEffect ?? of.call ?? of.fails ?? of.endedBy ?? symptomOf(match)) ? "effect" : "cause";
}

/**
 * Whether the message names a cause that somebody must fix. A cause that may go away by itself is excused if it is rare
 * and the agent can recover from it: one "failed to sync: ACL not found" is a normal part of a start.
 */
function needsFix(group: LogMessageGroup): boolean {
  const canRecover = !isStartError(group.first.text) && endingsOf(group).some((ending) => ending !== "quiet");
  const mayPass = lastingCause(group) === undefined && group.count < REPEATED_MIN && canRecover;
  return causeOrEffect(group) === "cause" && !mayPass;
}

/** Words about a failed join, or a missing leader or quorum. An unknown line with them is a warning at any log level. */
const OUTAGE =
  /\b(?:fail\w*|couldn't|cannot|can't|unable|error|lost|no)\b.{0,20}\b(?:join(?:ing)?|leader|quorum)\b(?!:? ?[=-])/i;

/**
 * The severity of a message that the catalog doesn't know; undefined to ignore it. Any unknown error prevents an
 * all-clear. An unknown WARN line does so only if it is about the pool, or matches `OUTAGE`.
 */
function severityOfUnknown({
  first: { level, text, more },
  isAboutPool,
}: LogMessageGroup): Severity | undefined {
  const isSerious = WARNING_LEVEL.test(level) && (isAboutPool || !level.startsWith("WARN"));
  return isSerious || OUTAGE.test([text, ...more].join(" ")) ? "warning" : undefined;
}

/** The severity of a message that the catalog knows, or whose reason it knows; undefined to ignore it. */
function severityOf(group: LogMessageGroup, course: Course): Severity | undefined {
  const {
    match,
    causes,
    isAboutPool,
    first: { level },
  } = group;
  const hasLastingCause = lastingCause(group) !== undefined;
  const needsAction = hasLastingCause || match?.of.weight === "act";
  const mildest = needsAction || causes.length > 0 ? "notice" : undefined;

  // A lasting cause can make a line a warning although its level doesn't say so: people quote errors without their
  // level, and memberlist logs why a join failed at the debug level.
  const isWarning = WARNING_LEVEL.test(level) || (hasLastingCause && (match !== undefined || level === ""));

  // "no space left on device" is an error at once. "failed to heartbeat" is one only if it repeats up to the end of the
  // log.
  if (isWarning && needsAction) {
    const isCurrent = needsFix(group) || course.countAtEnd >= REPEATED_MIN;
    return isCurrent && match?.of.mayBeHarmless !== true ? "error" : "warning";
  }

  if (level === "" && (needsAction || (isAboutPool && causes.length > 0))) return "warning";
  if (match === undefined) return severityOfUnknown(group) ?? mildest;
  if (!isWarning) return mildest;

  // Mild lines are at most a notice until they repeat. One "Refuting a suspect message" is normal, and so is a broken
  // connection that Raft notices long after an outage.
  const isMild = level.startsWith("WARN") || (match.of.saidBy === "Raft" && match.of.call === "broken");
  const count = course.end === undefined ? course.count : group.count;
  if (isMild && count < REPEATED_MIN) return mildest;
  return isAboutPool ? "warning" : "notice";
}

function lastingCause({ causes }: LogMessageGroup): Cause | undefined {
  return causes.map(({ of }) => of).find(isLasting);
}

function isLasting({ isPassing }: Cause): boolean {
  return isPassing !== true;
}
