/** The step that waits, after the rules were applied, until each side shows the other one as failed. */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { STILL_HEARD } from "../isolation/isolationFaults.ts";
import { federatedServers, largerFirst, wanCaseOf, type RunbookCase } from "../state/case.ts";
import {
  everyAgentShows,
  lackingRulesText,
  otherSideSightings,
  sightingText,
} from "../readings/listChecks.ts";
import { failedInWan } from "../readings/wanChecks.ts";
import type { StepCheck, RunbookContext, RunbookStep } from "../state/step.ts";
import { failureLimitMs, failureWindow, settleMs, waitText, type Window } from "../../waitTimes.ts";
import { undoRulesText } from "./productText.ts";

export const waitFailed = (runbookCase: RunbookCase): RunbookStep => ({
  id: "waitFailed",
  title: msg`Wait until failed`,
  why: msg`If you force-leave before every agent shows the name as failed, or in the seconds after, some agents don't receive it and keep the member.`,
  instruction: ({ failedSinceMs }) =>
    failedSinceMs === undefined
      ? msg`Wait, and keep reading all agents. There is nothing to run.`
      : msg`The block has worked. Keep the rules, and wait for the force-leave commands.`,
  doneWhen: msg`every agent on both sides shows every member of the other side as failed (or does not list it) and every member of its own side as alive, and has done so for as long as agents still gossip to failed members.`,
  otherwise: msg`If a member of the other side stays alive, the rules don't isolate the sides. If one of your own members fails, the rules block too much: undo them at once.`,
  goBack: msg`${undoRulesText(runbookCase)} The pools merge again within 31 s.`,
  window: () => {
    const { fromMs, toMs } = bothFailedWindow(runbookCase);
    const calmMs = calmMsOf(runbookCase);
    return { fromMs: fromMs + calmMs, toMs: toMs + calmMs };
  },
  check: (context) => {
    const { journal, nowMs } = context;
    const shown = allFailed(context);
    const { bySide = [] } = shown;
    if (!shown.isDone || journal.failedSinceMs === undefined)
      return {
        isDone: false,
        progress: shown.progress,
        missing: [...smallSideText(context), ...shown.missing, ...lateText(context)],
        bySide,
      };

    const untilMs = journal.failedSinceMs + calmMsOf(journal.case);
    if (nowMs >= untilMs) return { isDone: true, progress: shown.progress, missing: [], untilMs, bySide };
    const wait = msg`Wait ${waitText(untilMs - nowMs)} more, because agents still send part of their gossip to failed members.`;
    return { isDone: false, progress: shown.progress, missing: [wait], untilMs, bySide };
  },
});

/** Time from the rules until each side shows the other one as failed. The smaller side takes longest. */
function bothFailedWindow(runbookCase: RunbookCase): Window {
  const windows = awaitedPools(runbookCase).map((pool) => {
    const [more, fewer] = largerFirst(pool);
    return failureWindow(fewer.count, more.count, pool.plane);
  });
  return {
    fromMs: Math.max(...windows.map(({ fromMs }) => fromMs)),
    toMs: Math.max(...windows.map(({ toMs }) => toMs)),
  };
}

function failedLimitMs(pool: RunbookCase): number {
  const [more, fewer] = largerFirst(pool);
  return failureLimitMs(fewer.count, more.count, pool.plane);
}

/** With other datacenters, the wait covers the WAN pool too: a force-leave of a server spreads there. */
function awaitedPools(runbookCase: RunbookCase): RunbookCase[] {
  const wan = federatedServers(runbookCase).length > 0 ? wanCaseOf(runbookCase) : undefined;
  return wan === undefined ? [runbookCase] : [runbookCase, wan];
}

function calmMsOf(runbookCase: RunbookCase): number {
  return Math.max(...awaitedPools(runbookCase).map(({ plane }) => settleMs(plane)));
}

/** Why the wait is long; nothing if both sides need about the same time. */
function smallSideText({ journal: { case: runbookCase } }: RunbookContext): Message[] {
  const [more, fewer] = largerFirst(runbookCase);
  const { plane, names } = runbookCase;
  const soonMs = failureWindow(more.count, fewer.count, plane).toMs;
  const lateMs = failureWindow(fewer.count, more.count, plane).toMs;
  return lateMs < 2 * soonMs
    ? []
    : [
        msg`${names[more.key]} is ready within ${waitText(soonMs)}. ${names[fewer.key]} has fewer agents, which find the other ${more.count} one by one: up to ${waitText(lateMs)}.`,
      ];
}

/** Possible reasons if members take longer to fail than usual. */
function lateText({ journal, nowMs }: RunbookContext): Message[] {
  const { toMs } = bothFailedWindow(journal.case);
  if (nowMs < journal.stepSinceMs + toMs) return [];
  const limit = waitText(Math.max(...awaitedPools(journal.case).map(failedLimitMs)));
  return [
    msg`This takes longer than the ${waitText(toMs)} that healthy agents need. Either the rules don't isolate the sides, or agents are overloaded and probe more slowly, for up to ${limit}. Verify the isolation again.`,
  ];
}

/** Only lists that were read since the step began count, since older ones may be from before the rules. */
export function allFailed(context: RunbookContext): StepCheck {
  const { case: runbookCase, stepSinceMs } = context.journal;
  const own = everyAgentShows(
    context,
    stepSinceMs,
    "failed",
    (state) => !takesPart(state) && state !== "unknown",
  );
  if (awaitedPools(runbookCase).length === 1) return own;

  const wan = failedInWan(context, stepSinceMs);
  return own.isDone && !wan.isDone ? wan : own;
}

/** Members that are still alive after the longest time that a failure takes are not isolated. */
export function neverFailed(context: RunbookContext): Message | undefined {
  const { journal, nowMs } = context;
  if (journal.verified.waitFailed !== undefined || journal.verified.isolate === undefined) return undefined;
  const overMs = journal.stepSinceMs + failedLimitMs(journal.case);
  if (nowMs < overMs) return undefined;
  const alive = otherSideSightings(context, overMs, takesPart);
  return alive.length === 0
    ? undefined
    : joinMessages([
        silentText(context) === "" ? lackingRulesText(context, overMs) : "",
        msg`The rules don't isolate the sides: after the longest time that a failure takes, ${joinMessages(sightingText(alive))}`,
        silentText(context),
      ]);
}

/** Explains rules that block every ping although no member fails. */
function silentText({ journal: { isolation } }: RunbookContext): Message {
  const isSilent = isolation?.rows.every(({ verdict }) => verdict === "blocked") ?? false;
  return isSilent ? msg`Even so, no ping passed. ${STILL_HEARD}` : "";
}
