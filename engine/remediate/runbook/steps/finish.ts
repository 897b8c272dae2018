/** The last steps of a runbook: fix the cause, remove the rules, and watch that the pools stay separate. */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import { hasLeft } from "../../../view/members/memberStates.ts";
import { everyAgentShows, isStillReading, missingAgents, memberNames } from "../readings/listChecks.ts";
import { hasStatement } from "../state/journal.ts";
import { confirmationCheck, type RunbookContext, type RunbookStep } from "../state/step.ts";
import { HOLD_MS, waitText, WATCH_MS } from "../../waitTimes.ts";
import { freshOf } from "./prepare.ts";

export const cause: RunbookStep = {
  id: "cause",
  title: msg`Fix the cause`,
  why: msg`An agent that starts joins the members in its Serf snapshot, whatever its config says. A mistyped join needs no other fix. To make the next one fail, you can give each side its own gossip key later: the firewall format \`gossip-keys\` has the commands.`,
  instruction: msg`Check on every host that the Serf snapshot names no member of the other side.`,
  doneWhen: msg`no snapshot names the other side, and no config or script has the join that caused the merge.`,
  otherwise: msg`Keep the rules permanently instead of lifting them.`,
  goBack: msg`Nothing to undo.`,
  actions: () => [{ kind: "readSnapshots" }],
  check: ({ journal }) =>
    confirmationCheck(
      hasStatement(journal, "cause"),
      msg`Confirm that no snapshot and no config names the other side.`,
    ),
};

const CONFIRM_LIFTED = msg`Confirm that undo was run on every host, or that the rules stay.`;

export const lift: RunbookStep = {
  id: "lift",
  title: msg`Remove the rules`,
  why: msg`A connection attempt that is still in progress retries for 10 s and overrides a force-leave. Wait for 20 quiet seconds before you lift the rules.`,
  instruction: msg`Remove the rules, host by host. Or keep them, which is safer.`,
  meanwhile: msg`Keep the rules for now. The command that removes them is offered once it is safe.`,
  doneWhen: msg`undo was run on every host, or you decided that the rules stay.`,
  otherwise: msg`If a member of the other side is seen again, the runbook goes back to the step Isolate.`,
  goBack: msg`Apply the rules again. Use the same files as before.`,
  actions: (context) => (liftObstacle(context) === undefined ? [{ kind: "lift" }] : []),
  check: (context) => {
    const { journal } = context;
    const isKept = hasStatement(journal, "lift", "kept");
    const isLifted = hasStatement(journal, "lift") && journal.liftedAtMs !== undefined;
    const obstacle = liftObstacle(context);
    const hold = journal.leftAtMs === undefined ? {} : { untilMs: journal.leftAtMs + HOLD_MS };
    if (isKept) return { isDone: true, progress: msg`the rules stay`, missing: [], ...hold };
    if (isLifted) return { isDone: true, progress: msg`lifted, as you confirmed`, missing: [], ...hold };
    if (obstacle !== undefined) {
      const { text, ...wait } = obstacle;
      return { isDone: false, progress: msg`the rules must stay for now`, missing: [text], ...wait };
    }
    return {
      isDone: false,
      progress: msg`may be lifted`,
      missing: [CONFIRM_LIFTED],
      confirm: CONFIRM_LIFTED,
      ...hold,
    };
  },
};

/**
 * Why the rules must stay for now; undefined if they may go. Needs new lists: a straggler keeps trying to
 * reconnect. `untilMs` is set only if waiting helps.
 */
function liftObstacle(context: RunbookContext): { text: Message; untilMs?: number } | undefined {
  const { journal, nowMs } = context;
  if (journal.leftAtMs === undefined)
    return { text: msg`Not every agent was seen to show every member of the other side as left.` };
  const untilMs = journal.leftAtMs + HOLD_MS;
  if (nowMs < untilMs)
    return {
      text: msg`Wait ${waitText(untilMs - nowMs)} more, because a connection attempt may still be in progress.`,
      untilMs,
    };

  if (journal.presentSinceMs === undefined) {
    const missing = context.seen.lists.length === 0 ? [] : missingAgents(context);
    const text =
      missing.length === 0 || isStillReading(context)
        ? msg`Read all agents first.`
        : msg`Not read, or not in contact with its own side: ${memberNames(missing)}. An agent that starts again tries to reach the members in its snapshot. Bring it back first, or stop it, delete its snapshot files, and record that it stays stopped.`;
    return { text };
  }
  const startedMs = journal.presentSinceMs + HOLD_MS - nowMs;
  if (startedMs > 0)
    return {
      text: msg`Wait ${waitText(startedMs)} more. All agents were read only now, and an agent that has just started tries to reach the members in its snapshot.`,
      untilMs: nowMs + startedMs,
    };

  const again = everyAgentShows(
    context,
    Math.max(journal.leftAtMs, nowMs - freshOf(context)),
    "out",
    hasLeft,
  );
  return again.isDone
    ? undefined
    : { text: msg`Read all agents again first. ${joinMessages(again.missing)}` };
}

export const watch: RunbookStep = {
  id: "watch",
  title: msg`Check that no member returns`,
  why: msg`A stopped agent, a snapshot file, or a forgotten retry loop brings the other side back minutes later.`,
  instruction: msg`Wait, and keep reading all agents. There is nothing to run.`,
  doneWhen: msg`two minutes after the rules are gone, no agent is in contact with a member of the other side.`,
  otherwise: msg`The runbook goes back, and shows which agent adds which member again.`,
  goBack: msg`Nothing to undo: two pools that forgot each other stay separate.`,
  window: () => ({ fromMs: WATCH_MS, toMs: WATCH_MS }),
  check: (context) => {
    const { journal, nowMs } = context;
    const sinceMs = Math.max(journal.liftedAtMs ?? 0, journal.stepSinceMs);
    const untilMs = sinceMs + WATCH_MS;
    if (nowMs < untilMs)
      return { isDone: false, progress: msg`${waitText(untilMs - nowMs)} to go`, missing: [], untilMs };
    return { ...everyAgentShows(context, untilMs - 1, "out", hasLeft), untilMs };
  },
};
