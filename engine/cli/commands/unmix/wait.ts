/** Decides how long `unmix next --wait` keeps reading: until the user has something to do, or waiting is pointless. */
import { t, textOf } from "../../../base/message.ts";
import { offeredAt } from "../../../remediate/runbook/journal.ts";
import type { Observation } from "../../../remediate/runbook/observation.ts";
import {
  neededReadings,
  runbookStatus,
  stepNumber,
  wordsThatCount,
} from "../../../remediate/runbook/runbook.ts";
import { actionKey, type Action, type Context } from "../../../remediate/runbook/step.ts";
import { warn } from "../../terminal.ts";
import type { Screen } from "./screen.ts";

/** Time for commands that were just run to show their effect, beyond the step's own estimate. */
const EFFECT_MS = 30_000;
/** An agent that a step needs may be silent this long, for example while it starts. */
const SILENCE_MS = 20_000;

export class Wait {
  private readonly startedMs = Date.now();
  private silentSinceMs: number | undefined;
  private reported = "";

  /** With `longestMs` 0, nothing is waited for. */
  constructor(private readonly longestMs: number) {}

  /** Call this after each reading. `live` is what live agents answered; undefined if none can be asked. */
  outcome(context: Context, live: Observation | undefined): "ready" | "waiting" | "gaveUp" {
    const { journal, nowMs } = context;
    if (this.longestMs === 0 || this.isUsersTurn(context)) return "ready";
    if (live === undefined) return giveUp(t`not waiting, because there is no address to read`);
    if (nowMs - this.startedMs >= this.longestMs) return giveUp(t`the time to wait is over`);
    const { lists, raft } = neededReadings(journal, live, nowMs);
    const isSilent = live.lists.length + (live.rings?.length ?? 0) === 0 || lists.length + raft.length > 0;
    this.silentSinceMs = isSilent ? (this.silentSinceMs ?? nowMs) : undefined;
    return nowMs - (this.silentSinceMs ?? nowMs) >= SILENCE_MS
      ? giveUp(t`stopped waiting, because not every agent that this step needs can be read`)
      : "waiting";
  }

  /** Prints the progress, if it has changed. */
  report({ journal, status: { current, check } }: Screen): void {
    const [missing = ""] = check.untilMs === undefined ? [] : check.missing;
    const text = t`waiting at step ${stepNumber(journal)} (${current?.title ?? ""}): ${check.progress}. ${missing}`;
    if (text !== this.reported) warn(textOf(text).trimEnd());
    this.reported = text;
  }

  private isUsersTurn({ journal, seen, nowMs }: Context): boolean {
    const { current, alarm, actions } = runbookStatus(journal, seen, nowMs);
    if (current === undefined || alarm !== "") return true;
    if (wordsThatCount(journal, seen, nowMs).includes("done")) return true;
    const isOverdue = nowMs - this.startedMs >= EFFECT_MS + (current.window?.(journal).toMs ?? 0);
    const isNew = (action: Action): boolean =>
      (offeredAt(journal, actionKey(action)) ?? 0) <= journal.stepSinceMs;
    // Pruning is optional.
    return actions.some(
      (action) => !(action.kind === "forceLeave" && action.prune) && (isOverdue || isNew(action)),
    );
  }
}

function giveUp(reason: string): "gaveUp" {
  warn(reason);
  return "gaveUp";
}
