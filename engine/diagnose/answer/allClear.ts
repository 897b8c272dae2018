/**
 * Decides whether pasted text earns an all-clear, such as "Nothing wrong in these 80 lines." It isn't enough that no problem
 * was detected (no "findings"): the text must also prove each of `CONDITIONS`. Whatever leaves a condition unproved is a
 * "gap", such as a member list that was filtered with `grep`. `diagnosis.ts` calls this file, and passes the result on to
 * `makeReport`.
 *
 * A `Case` is the whole parsed input: all member lists, logs and Raft peers. A "lane" is a group of members that the user
 * declares to be one gossip pool, as with `--lane 10.1.0.0/16`.
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { Examined, Gap as ReportGap } from "../../view/report/inputs.ts";
import { namesIn, toExamined, type Examination } from "../examine/examine.ts";
import {
  gapsToShow,
  idleInstances,
  incompleteLists,
  leavingServers,
  missingList,
  serversOutsideWan,
  unexplainedDifferences,
  unreadLines,
  type Case,
  type DiagnosisGap,
} from "./gaps.ts";
import { gapsInConfigs } from "./configGaps.ts";
import {
  emptyLanes,
  failedLanes,
  openQuestions,
  peersOutsideList,
  separatePools,
  serversOutsideRaft,
  unrelatedLists,
} from "./groupGaps.ts";
import { gapsInLogs, unfinishedStarts } from "./logGaps.ts";
import type { NextStart } from "./nextStart.ts";
import { unusedPods } from "./podGaps.ts";
import { byCluster, type Pool } from "../model/pools.ts";
import { mostTellingLogLine, openWarnings } from "./warningGaps.ts";

/** The conditions for an all-clear. Each yields the gaps that leave it unproved. */
const CONDITIONS: readonly ((given: Case) => Iterable<DiagnosisGap>)[] = [
  // Every line that may name a member, a join or a peer was understood, and no list lacks members.
  unreadLines,
  incompleteLists,
  // The lists agree with each other, with Raft, the lanes and the pods.
  unexplainedDifferences,
  serversOutsideRaft,
  peersOutsideList,
  serversOutsideWan,
  failedLanes,
  emptyLanes,
  unusedPods,
  idleInstances,
  // The logs show the join of every member that they name, and have no warning that may still apply.
  gapsInLogs,
  openWarnings,
  // No log ends in the middle of a join or an election.
  unfinishedStarts,
  // No server is on its way out.
  leavingServers,
  // A debug archive, or an agent's count of failed members, comes with a list of the cluster's own members.
  missingList,
  // No text contains an agent's config.
  gapsInConfigs,
];

/**
 * Adds the gaps to what the detectors have found. `start` is the result for an agent's data folder, if one was given.
 *
 * Returns the input for `makeReport` (`examined`), all gaps, and the sentence of the all-clear (`shown`). That sentence
 * is always built, but is true only if the report then finds nothing.
 */
export function examineText(
  given: Case,
  examination: Examination,
  start: NextStart | undefined,
): { examined: Examined; gaps: readonly DiagnosisGap[]; shown: Message } {
  const { findings } = examination;
  const questions = openQuestions(given);
  const unproved = [
    // Lists without a common member raise the question whether they should be one pool. Skip it if there is a finding, such
    // as a split pool, which says more.
    ...(findings.length === 0 ? separatePools(given) : []),
    ...CONDITIONS.flatMap((condition) => [...condition(given)]),
  ];
  // If there is no finding and no question for the user, add a gap that quotes the most informative log line.
  const excerpts = findings.length + questions.length === 0 ? mostTellingLogLine(given, unproved) : [];

  const open = gapsToShow([...excerpts, ...unproved]).map((gap) => toReason(gap, findings.length > 0));
  const hasText = given.texts.length > 0;
  if (!hasText && start === undefined) open.push({ kind: "gap", sentence: msg`No text was given.` });

  const shown = hasText ? headline(given, namesIn(given.evidence, "failed").length) : (start?.lines[0] ?? "");
  const gaps = [...excerpts, ...questions, ...unproved];
  const pasted = {
    hasList: given.evidence.lists.some(({ members }) => members.length > 0),
    allClear: shown,
    hasSeveralPools: areSeparate(given) !== "",
    clue: gaps.find(({ step }) => step !== undefined)?.what,
  };
  return {
    gaps,
    shown,
    examined: { ...toExamined(examination, [...open, ...(start?.reasons ?? [])]), pasted },
  };
}

/**
 * Converts a gap into the report's form. The report has one status line each for members, servers, leader and so on:
 * `effect.check` says which of them the gap belongs to, and `effect.status` what that line then shows.
 */
function toReason(
  { kind, what, todo = "", step = [], check = "members" }: DiagnosisGap,
  hasFinding: boolean,
): ReportGap {
  const reason = { kind: "gap", sentence: what, step: [{ text: todo }, ...step] } as const;
  if (kind === "configError") return { ...reason, effect: { check, status: "error" } };
  if (kind === "separate") return { ...reason, effect: { check, status: "warning" } };
  if (kind !== "warning") return { ...reason, effect: { check, status: "unchecked" } };

  // If there is a finding, logged warnings are mostly its consequences. They are still quoted, but the status stays "ok".
  return { ...reason, effect: { check, status: hasFinding ? "ok" : "warning" } };
}

/** The sentence of the all-clear. `failed` is the number of failed members, which alone don't prevent one. */
function headline(given: Case, failed: number): Message {
  const { pools, lanes, evidence, texts } = given;
  const lines = texts.reduce((sum, text) => sum + text.lines, 0);
  const withoutFailed =
    evidence.warnings.length === 0
      ? msg`Nothing wrong in ${lines}{this line|these # lines}.`
      : msg`No open problem in ${lines}{this line|these # lines}.`;
  const harmless = evidence.warnings.find(({ isHarmless }) => isHarmless)?.means ?? "";
  const answer =
    failed === 0
      ? joinMessages([withoutFailed, harmless])
      : msg`${failed}{One member has|# members have} failed. Nothing else is wrong in ${lines}{this line|these # lines}.`;
  if (pools.length === 0) return answer;

  return joinMessages([answer, areSeparate(given), lanes.length > 0 ? "" : federationIn(pools)]);
}

/** The sentence that the member lists are of separate pools; "" if they aren't. */
function areSeparate(given: Case): Message {
  // `allBut` marks the lane of "all other members" that a single `--lane` implies, so this counts the user's own lanes.
  if (given.lanes.filter(({ allBut }) => allBut === undefined).length > 1)
    return msg`The lanes are separate: no list has members of two.`;
  return unrelatedLists(given).length > 0
    ? msg`The pools are separate: their lists have no member in common.`
    : "";
}

/**
 * If a WAN pool connects several datacenters, says so: "ams and fra are federated." That is what a WAN pool is for, but
 * only the user knows whether these datacenters are meant to be connected.
 */
function federationIn(pools: readonly Pool[]): Message {
  const names = pools
    .filter(({ plane }) => plane === "wan")
    .map((pool) => [...byCluster(pool).keys()])
    .find(({ length }) => length > 1);
  return names === undefined
    ? ""
    : msg`${listed(names.sort())} are federated. If that isn't intended, name each of them with ${CLI.lane}.`;
}
