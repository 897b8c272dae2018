/**
 * Turns logged warnings into "gaps": reasons why `lanekeeper diagnose` can't say that all is well, although it has detected
 * no definite problem (no "finding"). `allClear.ts` collects them.
 *
 * For example, a single "No cluster leader" is too little for a finding, since it may be long over. But nothing shows that
 * it has ended (it is "open"), so it becomes the gap "This agent couldn't find a cluster leader.", with the usual causes and
 * a command that checks it. Such a line is an "effect": it shows that something failed, but not why.
 *
 * A `Case` is the whole parsed input, and `pools` are its member lists. The warnings come from `warnings.ts`, the worst
 * first. If the catalog of log messages (`../catalog`) knows one, it has its fix (`todo`) and its usual causes
 * (`usually`).
 */
import { joinMessages, msg, textOf } from "../../base/message.ts";
import { hasRaft, poolKindOf } from "../../base/products.ts";
import { kindRow } from "../../view/kinds/findingKinds.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import { isHarmless, WARNING_LEVEL } from "../input/logs/messageGroups.ts";
import { hideRefusedValues } from "../input/logs/startErrors.ts";
import { complete } from "../examine/detect.ts";
import { describeEffect, describeWarning, effectsIn, hasNoAdvice, inOwnWords } from "../steps/effects.ts";
import { quoted, type Detection } from "../model/finding.ts";
import { chooseStep } from "../steps/firstStep.ts";
import type { Case, DiagnosisGap } from "./gaps.ts";
import { inReport } from "../steps/stepParts.ts";
import { errorIn, explainedMessages } from "./warnings.ts";

/** At most one gap, for the open warning or failure that says the most. */
export function openWarnings(given: Case): DiagnosisGap[] {
  // First choice: a line that was pasted without its log level, but names a cause for which the catalog has a fix.
  const cause = given.evidence.warnings.find(
    ({ severity, todo, isFailure, level }) =>
      severity === "warning" && level === "" && todo !== "" && !isFailure,
  );
  if (cause !== undefined) return [aboutWarning(cause, given)];

  // Second choice: an effect, even if it isn't known to go on. Examples are a single "No cluster leader", or many of
  // them in the output of `grep ERROR`, which would hide a recovery.
  const [effect, next] = effectsIn(given, "open");
  if (effect !== undefined) {
    const gap = toGap(describeEffect(effect, given), given);
    return [{ ...gap, what: joinMessages([gap.what, next?.sentence ?? ""]) }];
  }

  // Third choice: the worst warning. The mildest ones (severity "notice") are normally skipped. But if somebody pasted
  // an excerpt with such a line, and the catalog has a fix for it, take it: they chose that line for a reason.
  const isExcerpt = !given.evidence.logs.some(({ hasStart }) => hasStart);
  const isPicked = ({ todo, level }: LoggedWarning): boolean =>
    isExcerpt && todo !== "" && WARNING_LEVEL.test(level);
  const worst = given.evidence.warnings.find(
    (each) => each.severity !== "notice" || mayFlap(each, given) || isPicked(each),
  );
  return worst === undefined ? [] : [aboutWarning(worst, given)];
}

/**
 * Whether a "Marking web-3 as failed" line may show a flapping member, although a list has that member as alive. Loki,
 * Mimir, Tempo and Alertmanager don't list failed members, so one that keeps failing and returning looks healthy there.
 */
function mayFlap(
  { id, key, first, member }: LoggedWarning,
  { program, pools, texts, history }: Case,
): boolean {
  if (id !== "marked-failed" || poolKindOf(program) !== "ring") return false;

  const text = texts.find(({ name }) => name === first.from);
  const isOver = text !== undefined && history.courseOf(text, key, ["quiet"]).end !== undefined;
  return !isOver && pools.some(({ present }) => present.some(({ name }) => name === member));
}

function aboutWarning(warning: LoggedWarning, given: Case): DiagnosisGap {
  const { todo, isFailure, first } = warning;
  const isAboutRaft = given.pools.length > 0 && hasRaft(given.program) && /raft|leader/i.test(first.text);
  const described = describeWarning(warning, given);
  // Give no advice (`step: []`) if the catalog has none for this line, and no usual causes for any line quoted with it.
  const isUnknown = hasNoAdvice(warning) && described.usually?.every((causes) => causes === "") === true;
  return {
    ...toGap(described, given),
    ...(isUnknown && { step: [] }),
    check: isAboutRaft ? "servers" : "members",
    todo: isFailure || todo === "" ? "" : msg`What to do: ${todo}`,
  };
}

/** Makes a gap with the same sentence, quotes and first step that the line would get as a finding. */
function toGap(detection: Detection, given: Case): DiagnosisGap {
  const { kind, sentence, evidence, loggedIn, liveCheck = "" } = detection;
  const step = inReport(chooseStep(complete(detection, given.program, given)).parts);
  const [command = liveCheck] = step.flatMap(({ commands = [] }) => commands);
  return {
    kind: "warning",
    check: kindRow(kind)?.check,
    what: sentence,
    quotes: evidence,
    loggedIn,
    step,
    ask: { command: textOf(command), where: "" },
  };
}

/**
 * If the input proves too little for an all-clear anyway, returns at most one more gap that says what the logs do show,
 * so that the answer is more than "can't tell". `unproved` are the gaps found so far. Nothing is added if one of them
 * is already about a warning, a mismatch or a possible merge.
 */
export function mostTellingLogLine(given: Case, unproved: readonly DiagnosisGap[]): DiagnosisGap[] {
  const [first] = unproved;
  const saysMore = ({ kind, check }: DiagnosisGap): boolean =>
    kind === "warning" || kind === "mismatch" || check === "merges";
  if (first === undefined || unproved.some(saysMore)) return [];

  const isOnlyExcerpt = unproved.every(({ kind }) => kind === "excerpt");
  const shown = isOnlyExcerpt ? shownByExcerpt(given, first) : [];
  if (given.pools.length > 0 || shown.some(({ quotes }) => quotes !== undefined)) return shown;

  // Fall back on a line that the catalog explains, such as one missed ping. It is too mild to show as a warning in the
  // report, so its gap gets the kind "unfinished".
  const explained = explainedMessages(given.texts, given.history);
  const clue = explained.find(({ usually }) => usually !== "") ?? (isOnlyExcerpt ? explained[0] : undefined);
  return clue === undefined ? shown : [{ ...aboutWarning(clue, given), kind: "unfinished", ask: first.ask }];
}

/** Go's chain of errors: "failed to setup node ID: open /srv/node-id: permission denied". */
const LIKE_ERROR = /^(?:failed|error|fatal|cannot|can't|unable|could not|couldn't|invalid)\b[^.?!]*: \S/i;

/**
 * For input whose only gap is that it doesn't show the whole pool. Returns a gap for the first of these that applies:
 * - an open warning, however mild;
 * - a warning or error that the catalog doesn't know, or else a line without a level that looks like an error;
 * - an error that the rest of the log shows to be harmless;
 * - the remark that the lines about gossip show no trouble.
 */
function shownByExcerpt(given: Case, { ask }: DiagnosisGap): DiagnosisGap[] {
  const { warnings, logs } = given.evidence;
  const notice = warnings.find((each) => each.end === undefined && each.isHarmless !== true);
  if (notice !== undefined) return [aboutWarning(notice, given)];

  // Look for an unknown warning that wasn't rated because it isn't about the pool: "[WARN] agent: Check is now
  // critical".
  const groups = given.texts.flatMap(({ messages }) => messages.groups);
  const ended = new Set(warnings.map(({ key }) => key));
  const unknown = groups.filter(({ key, match }) => match === undefined && !ended.has(key));
  const other =
    unknown.find(({ first }) => WARNING_LEVEL.test(first.level)) ??
    unknown.find(({ first }) => first.level === "" && LIKE_ERROR.test(first.text));
  if (other?.lines[0] !== undefined) {
    // Without a level, it may be an error about a config, which repeats the refused value.
    const text = other.first.level === "" ? hideRefusedValues(errorIn(other)) : errorIn(other);
    const first = { ...other.lines[0], text };
    const quotes = [quoted({ first, count: other.count })];
    return [{ kind: "warning", what: inOwnWords({ first }), ask, quotes, step: [] }];
  }

  const harmless = warnings.find((each) => each.isHarmless);
  if (harmless !== undefined)
    return [{ kind: "unfinished", what: harmless.means, ask, quotes: [quoted(harmless)], step: [] }];

  // The log counts as quiet if all of these hold:
  // - It has routine gossip lines, such as "[DEBUG] memberlist: Stream connection from=…".
  // - Every line was recognized as a log line.
  // - Nothing happens to a member except joins.
  const isQuiet =
    groups.some((group) => group.isAboutPool && isHarmless(group)) &&
    groups.every(({ match, first }) => match !== undefined || first.level !== "") &&
    logs.every(({ symptoms = [] }) => symptoms.every(({ kind }) => kind === "joined"));
  const what = msg`Gossip shows no trouble in these lines, but they don't show the whole pool.`;
  const todo = msg`If requests fail, look at TLS, ACLs, storage, and the client's settings.`;
  return isQuiet ? [{ kind: "incomplete", what, ask, todo }] : [];
}
