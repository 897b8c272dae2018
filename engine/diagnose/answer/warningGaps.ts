/** Warnings that make no finding, but that nothing shows to be harmless or over. */
import { joinMessages, msg, textOf } from "../../base/message.ts";
import { hasRaft, poolKindOf } from "../../base/products.ts";
import { kindRow } from "../../view/kinds/findingKinds.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import { isHarmless, WARNING_LEVEL } from "../input/logs/messageGroups.ts";
import { complete } from "../examine/detect.ts";
import { describeEffect, describeWarning, effectsIn, inOwnWords } from "../steps/effects.ts";
import { quoted, type Detection } from "../model/finding.ts";
import { chooseStep } from "../steps/firstStep.ts";
import type { Case, DiagnosisGap } from "./gaps.ts";
import { inReport } from "../steps/stepParts.ts";
import { errorIn, explainedMessages } from "./warnings.ts";

export function openWarnings(given: Case): DiagnosisGap[] {
  // A line that names its cause and its fix comes before the effects, even if it was quoted without its level.
  const cause = given.evidence.warnings.find(
    ({ severity, todo, isFailure, level }) =>
      severity === "warning" && level === "" && todo !== "" && !isFailure,
  );
  if (cause !== undefined) return [aboutWarning(cause, given)];

  // One "No cluster leader", or any number of them after `grep ERROR`.
  const [effect, next] = effectsIn(given, "open");
  if (effect !== undefined) {
    const gap = toGap(describeEffect(effect, given), given);
    return [{ ...gap, what: joinMessages([gap.what, next?.sentence ?? ""]) }];
  }

  const worst = given.evidence.warnings.find((each) => each.severity !== "notice" || mayFlap(each, given));
  return worst === undefined ? [] : [aboutWarning(worst, given)];
}

/** Rings and Alertmanager keep no failed members, so one that fails and returns all the time is listed as alive. */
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
  return {
    ...toGap(describeWarning(warning, given), given),
    check: isAboutRaft ? "servers" : "members",
    todo: isFailure || todo === "" ? "" : msg`What to do: ${todo}`,
  };
}

/** A line that may be over gets the words and the step that it would get as a finding. */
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

/** What the logs do show, where they prove too little anyway. A line that is too mild for a warning raises none. */
export function mostTellingLogLine(given: Case, unproved: readonly DiagnosisGap[]): DiagnosisGap[] {
  const [first] = unproved;
  const saysMore = ({ kind, check }: DiagnosisGap): boolean =>
    kind === "warning" || kind === "mismatch" || check === "merges";
  if (first === undefined || unproved.some(saysMore)) return [];

  const isOnlyExcerpt = unproved.every(({ kind }) => kind === "excerpt");
  const shown = isOnlyExcerpt ? shownByExcerpt(given, first) : [];
  if (given.pools.length > 0 || shown.some(({ kind }) => kind === "warning")) return shown;

  const explained = explainedMessages(given.texts, given.history);
  const clue = explained.find(({ usually }) => usually !== "") ?? (isOnlyExcerpt ? explained[0] : undefined);
  return clue === undefined ? shown : [{ ...aboutWarning(clue, given), kind: "unfinished", ask: first.ask }];
}

/** Where nothing is open but that the logs are excerpts: their worst line, or that no line shows trouble. */
function shownByExcerpt(given: Case, { ask }: DiagnosisGap): DiagnosisGap[] {
  const { warnings, logs } = given.evidence;
  const notice = warnings.find(({ end }) => end === undefined);
  if (notice !== undefined) return [aboutWarning(notice, given)];

  // "[WARN] agent: Check is now critical"
  const groups = given.texts.flatMap(({ messages }) => messages.groups);
  const ended = new Set(warnings.map(({ key }) => key));
  const other = groups.find(
    ({ key, match, first }) => match === undefined && !ended.has(key) && WARNING_LEVEL.test(first.level),
  );
  if (other?.lines[0] !== undefined) {
    const first = { ...other.lines[0], text: errorIn(other) };
    return [
      { kind: "warning", what: inOwnWords({ first }), ask, quotes: [quoted({ first, count: other.count })] },
    ];
  }

  // Only lines such as "[DEBUG] memberlist: Stream connection from=…".
  const isQuiet =
    groups.some((group) => group.isAboutPool && isHarmless(group)) &&
    groups.every(({ match, first }) => match !== undefined || first.level !== "") &&
    logs.every(({ symptoms = [] }) => symptoms.every(({ kind }) => kind === "joined"));
  const what = msg`Gossip shows no trouble in these lines, but they don't show the whole pool.`;
  const todo = msg`If requests fail, look at TLS, ACLs, storage, and the client's settings.`;
  return isQuiet ? [{ kind: "incomplete", what, ask, todo }] : [];
}
