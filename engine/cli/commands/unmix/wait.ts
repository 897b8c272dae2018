/**
 * Decides how long `unmix next --wait` keeps reading: until the user has something to do, or waiting is
 * pointless.
 */
import { t } from "../../../base/message.ts";
import type { RunbookState } from "../../../remediate/runbook/driver.ts";
import { hasStatement, offeredAt, type Journal } from "../../../remediate/runbook/state/journal.ts";
import type { Observation } from "../../../remediate/runbook/state/observation.ts";
import { currentStep, isOptional, neededReadings, stepNumber } from "../../../remediate/runbook/runbook.ts";
import { actionKey, type Action, type RunbookStep } from "../../../remediate/runbook/state/step.ts";
import { progressText } from "../../../remediate/runbook/screens/stepText.ts";
import { freshMs } from "../../../remediate/waitTimes.ts";
import { warn } from "../../../io/log.ts";
import type { Screen } from "./screen.ts";

/** Time for commands that were just run to show their effect, beyond the step's own estimate. */
const EFFECT_MS = 30_000;
/** An agent that a step needs may be silent this long, for example while it starts. */
const SILENCE_MS = 20_000;
/** A step may take this long, and twice its own estimate, before the user is asked to look at it. */
const STUCK_MS = 60_000;
const BETWEEN_REPORTS_MS = 15_000;

export class Wait {
  private readonly startedMs = Date.now();
  private step = { id: "", sinceMs: 0, reportedMs: 0 };
  private silentSinceMs: number | undefined;

  /** With `longestMs` 0, nothing is waited for. */
  constructor(private readonly longestMs: number) {}

  /** Call this after each reading. `live` is what live agents answered; undefined if none can be asked. */
  outcome(context: RunbookState, live: Observation | undefined): "ready" | "waiting" | "gaveUp" {
    const { journal, nowMs } = context;
    const step = currentStep(journal);
    if (step === undefined || this.longestMs === 0 || this.isUsersTurn(context, step)) return "ready";
    if (live === undefined) return giveUp(t`not waiting, because there is no address to read`);
    if (nowMs - this.startedMs >= this.longestMs) return giveUp(t`the time to wait is over`);

    if (step.id !== this.step.id) this.step = { id: step.id, sinceMs: nowMs, reportedMs: 0 };
    const stuckMs = STUCK_MS + freshMs(journal.case.members.length) + 2 * estimateMs(step, journal);
    const { untilMs = 0 } = context.status.check;
    if (nowMs - this.step.sinceMs >= stuckMs && nowMs >= untilMs + SILENCE_MS)
      return giveUp(t`stopped waiting, because this step takes too long`);

    const { lists, raft, wan } = neededReadings(journal, live, nowMs);
    const isSilent =
      live.lists.length + (live.rings?.length ?? 0) === 0 || lists.length + raft.length + wan.length > 0;
    this.silentSinceMs = isSilent ? (this.silentSinceMs ?? nowMs) : undefined;
    return nowMs - (this.silentSinceMs ?? nowMs) >= SILENCE_MS
      ? giveUp(t`stopped waiting, because not every agent that this step needs can be read`)
      : "waiting";
  }

  /** Prints the progress now and then. */
  report({ journal, status, nowMs }: Screen): void {
    if (nowMs - this.step.reportedMs < BETWEEN_REPORTS_MS) return;
    this.step.reportedMs = nowMs;
    const title = status.current?.title ?? "";
    warn(t`waiting at step ${stepNumber(journal)} (${title}): ${progressText(status, nowMs)}`);
  }

  private isUsersTurn({ journal, nowMs, status, answers }: RunbookState, step: RunbookStep): boolean {
    const { alarm, actions, check } = status;
    if (check.isStopped === true || check.unplaced !== undefined) return true;
    if (alarm !== "" || answers.includes("done") || step.report !== undefined) return true;
    // After a confirmed round of restarts, the lists need up to a minute to drop the old names.
    if (actions.some(({ kind }) => kind === "restart") && hasStatement(journal, step.id)) return false;

    const isOverdue = nowMs - this.startedMs >= EFFECT_MS + estimateMs(step, journal);
    const isNew = (action: Action): boolean =>
      (offeredAt(journal, actionKey(action)) ?? 0) <= journal.stepSinceMs;
    return actions.some((action) => !isOptional(action) && (isOverdue || isNew(action)));
  }
}

function estimateMs(step: RunbookStep, journal: Journal): number {
  return step.window?.(journal).toMs ?? 0;
}

function giveUp(reason: string): "gaveUp" {
  warn(reason);
  return "gaveUp";
}
