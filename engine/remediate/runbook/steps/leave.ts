/**
 * The step that forces one side's members out of the other's lists. It is done when every agent shows them as
 * left.
 */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { hasLeft, isInPool, takesPart } from "../../../view/members/memberStates.ts";
import { largerFirst, ambiguousMembers, otherSide } from "../state/case.ts";
import {
  everyAgentShows,
  otherSideSightings,
  memberNames,
  ownSideSightings,
  readingsSince,
  sightingText,
} from "../readings/listChecks.ts";
import { LEAVE_DEFAULTS } from "../../forceLeave/leavePlan.ts";
import { hasStatement, offeredAt, type Journal, type StepId } from "../state/journal.ts";
import {
  actionKey,
  type Action,
  type RunbookContext,
  type Relapse,
  type RunbookStep,
  type StepCheck,
  confirmationCheck,
} from "../state/step.ts";
import { settleMs, type Window } from "../../waitTimes.ts";
import { freshOf } from "./prepare.ts";
import { membersCommandOf } from "../../../base/products.ts";
import { unreadSide } from "../readings/unreadSide.ts";

export interface LeaveStepOptions {
  readonly id: StepId;
  readonly title: Message;
  /** On which sides the commands run. */
  readonly on: (context: RunbookContext) => readonly SideKey[];
  /** The side whose agents must show the result; undefined means both sides. */
  readonly shownOn?: (context: RunbookContext) => SideKey | undefined;
  /** Whether this is the last force-leave. The wait before the rules may be lifted begins when it is done. */
  readonly isLast: boolean;
}

export function leaveStep({ id, title, on, shownOn, isLast }: LeaveStepOptions): RunbookStep {
  return {
    id,
    title,
    why: msg`Agents keep trying to reconnect to a failed member for one to three days. Force-leave stops that.`,
    instruction: msg`Run each force-leave script on the one agent that is named with it. Keep the rules until both sides are clean.`,
    meanwhile: msg`Don't run anything yet. A script is offered once a new reading shows members of the other side as failed, and none as alive. Keep the rules until both sides are clean.`,
    doneWhen: msg`every agent shows every member of the other side as left, or does not list it. The exit code doesn't prove it.`,
    otherwise: msg`Run the commands again on each agent that still shows a member as failed, or let it join a member of its own side: the state exchange carries \`left\`.`,
    goBack: msg`Keep the rules until both sides are clean. Without them, a side that still lists the other merges the pools again within 30 s. Once both are clean, only a join does.`,
    window: leaveWindow,
    actions: (context) =>
      largerFirst(context.journal.case)
        .filter(({ key }) => on(context).includes(key))
        .flatMap(({ key }) => leaveAction(context, key)),
    check: (context) => {
      const shown = everyAgentShows(context, context.journal.stepSinceMs, "out", hasLeft, shownOn?.(context));
      if (!shown.isDone) return { ...shown, missing: [...shown.missing, ...unaddressableText(context)] };
      return { ...shown, ...toConfirmUnread(context, id) };
    },
    ...(isLast ? { record: ({ nowMs }) => ({ leftAtMs: nowMs }) } : {}),
  };
}

/**
 * How long a force-leave script waits for agents to stop gossiping to failed members; 0 if the step `waitFailed` has
 * already waited.
 */
export function scriptSettleMs(journal: Journal, on?: SideKey): number {
  const hasWaited =
    journal.verified.waitFailed !== undefined && (on === undefined || on !== unreadSide(journal));
  return hasWaited ? 0 : settleMs(journal.case.plane);
}

/** Only the user can say that a side which isn't read from here is clean. */
function toConfirmUnread({ journal }: RunbookContext, step: StepId): Partial<StepCheck> {
  const side = unreadSide(journal);
  if (side === undefined || hasStatement(journal, step)) return {};

  const { names, poolKind, plane } = journal.case;
  const here = names[otherSide(side)];
  const there = names[side];
  return {
    ...confirmationCheck(
      false,
      msg`${there} can't be read from here. Run \`${membersCommandOf(poolKind, plane)}\` on each of its agents. Confirm that it lists every member of ${here} as left, or not at all.`,
    ),
    progress: msg`${here} is clean; ${there} isn't read`,
  };
}

/** The script pauses between batches. The last force-leaves reach all agents within a minute. */
function leaveWindow(journal: Journal): Window {
  const { batchSize, pauseSeconds } = LEAVE_DEFAULTS;
  const [{ count }] = largerFirst(journal.case);
  const pausesMs = Math.max(0, Math.ceil(count / batchSize) - 1) * pauseSeconds * 1_000;
  const fromMs = scriptSettleMs(journal) + pausesMs;
  return { fromMs, toMs: fromMs + 60_000 };
}

/**
 * The force-leave that may be run on a side now. It needs fresh lists that were read after the last one was
 * offered.
 */
function leaveAction(context: RunbookContext, on: SideKey): Action[] {
  const key = actionKey({ kind: "forceLeave", on, members: [], prune: false });
  const sinceMs = readSinceMs(context, key);
  const lists = [...readingsSince(context, sinceMs).values()];
  if (!lists.some(({ agent }) => context.journal.case.members[agent]?.side === on))
    return on === unreadSide(context.journal) && lists.length > 0 ? [leaveUnseen(context.journal, on)] : [];
  if (otherSideSightings(context, sinceMs, takesPart, on).length > 0) return [];
  if (ownSideSightings(context, sinceMs, (state) => state === "leaving", on).length > 0) return [];
  const failed = otherSideSightings(context, sinceMs, (state) => state === "failed", on);
  const unnamed = ambiguousMembers(context.journal.case);
  const members = [...new Set(failed.map(({ member }) => member.id))].filter((id) => !unnamed.has(id));
  return members.length === 0 ? [] : [{ kind: "forceLeave", on, members, prune: false }];
}

/** Members that share a name: a force-leave could hit either of them. */
function unaddressableText({ journal }: RunbookContext): Message[] {
  const ids = ambiguousMembers(journal.case);
  if (ids.size === 0) return [];
  return [
    msg`Not addressable by name: ${memberNames(journal.case.members.filter(({ id }) => ids.has(id)))}. Rename one of the agents and let it rejoin its own pool, or keep the rules until the name is reaped (serf 24 h, consul 72 h).`,
  ];
}

/**
 * Readings must be newer than this, ms since 1970: commands that were offered before may have changed the
 * pool.
 */
export function readSinceMs({ journal, nowMs }: RunbookContext, key: string): number {
  return Math.max(
    journal.stepSinceMs,
    nowMs - freshOf({ journal }),
    offeredAt(journal, key) ?? 0,
    // Readings from before a restart do not count.
    journal.resumedAtMs - 1,
  );
}

/**
 * Offers to forget names, but only if every agent of both sides was just read and shows all of them as left.
 */
export function pruneActions(context: RunbookContext): Action[] {
  if (unreadSide(context.journal) !== undefined) return [];
  return (["a", "b"] as const).flatMap((on): Action[] => {
    const sinceMs = readSinceMs(context, actionKey({ kind: "forceLeave", on, members: [], prune: true }));
    if (!everyAgentShows(context, sinceMs, "left", (state) => state === "left").isDone) return [];
    const unnamed = ambiguousMembers(context.journal.case);
    const members = context.journal.case.members.filter(
      ({ id, side }) => side !== on && side !== "apart" && !unnamed.has(id),
    );
    if (members.length === 0) return [];
    return [{ kind: "forceLeave", on, members: members.map(({ id }) => id), prune: true }];
  });
}

/**
 * If a member that was forced out is failed again, agents try to reconnect to it, so the runbook has to go
 * back.
 */
export function stragglerRelapse(context: RunbookContext, backTo: StepId): Relapse | undefined {
  const { leftAtMs, liftedAtMs } = context.journal;
  if (leftAtMs === undefined) return undefined;
  const failed = otherSideSightings(context, leftAtMs, (state) => state === "failed");
  if (failed.length === 0) return undefined;
  return {
    backTo: liftedAtMs === undefined ? backTo : "isolate",
    reason: msg`Failed again, so agents try to reconnect to them: ${joinMessages(sightingText(failed))}`,
  };
}

/** Own members that are listed as leaving: an agent that lists one does not broadcast its force-leaves. */
export function leavingRelapse(context: RunbookContext): Relapse | undefined {
  const { verified } = context.journal;
  const stuck = ownSideSightings(
    context,
    verified.waitFailed ?? Number.MAX_SAFE_INTEGER,
    (state) => state === "leaving",
  );
  if (stuck.length === 0) return undefined;
  return {
    backTo: undefined,
    reason: msg`Some of your own members are stuck: ${joinMessages(sightingText(stuck))} Until they rejoin, a force-leave is not broadcast, although it exits with 0. On the stuck node, join another of your own members again.`,
    mend: [{ kind: "rejoin", members: [...new Set(stuck.map(({ member }) => member.id))] }],
  };
}

/** Without a list, the force-leave names the whole other side. The script itself waits until its agent has each as failed. */
function leaveUnseen({ case: runbookCase }: Journal, on: SideKey): Action {
  const unnamed = ambiguousMembers(runbookCase);
  const members = runbookCase.members
    .filter(({ id, side, state }) => side === otherSide(on) && isInPool(state) && !unnamed.has(id))
    .map(({ id }) => id);
  return { kind: "forceLeave", on, members, prune: false };
}
