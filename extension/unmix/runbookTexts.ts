/** The texts of runbooks in the status bar, in notifications, and in the question for the kind of merge. */
import { sidesTitle } from "../../engine/view/text/groupNames.ts";
import type * as vscode from "vscode";
import type { RunbookStatus, Journal } from "../../engine/index.ts";
import { KINDS, MERGE_KINDS, type MergeKind } from "../../engine/view/kinds/findingKinds.ts";
import { capital, clockText } from "../../engine/view/text/formatting.ts";
import { t, textOf } from "../../webview/l10n.ts";

export interface RunbookStanding {
  readonly journal: Journal;
  readonly status: RunbookStatus;
  readonly isAttached: boolean;
  readonly needsPerson: boolean;
}

/** `Separating 5/10 · 3 of 6 agents · 0:42`; undefined once all steps are done. */
export function barText(
  { journal, status, isAttached, needsPerson }: RunbookStanding,
  nowMs: number,
): string | undefined {
  const { current, steps, check, alarm } = status;
  if (current === undefined) return undefined;
  if (alarm !== "") return t`Separating: stop`;
  const good = (check.bySide ?? []).reduce((sum, side) => sum + side.good, 0);
  const of = (check.bySide ?? []).reduce((sum, side) => sum + side.of, 0);
  const untilMs = check.untilMs ?? journal.stepSinceMs + (current.window?.(journal).toMs ?? 0);
  const parts = [t`Separating ${stepNumber({ status })}/${steps.length}`];
  if (!isAttached) parts.push(t`pool not observed`);
  if (of !== 0) parts.push(t`${good} of ${of} agents`);
  if (needsPerson) parts.push(textOf(current.title));
  else if (untilMs > nowMs) parts.push(countdown(untilMs - nowMs));
  return parts.join(" · ");
}

/** `0:42`. */
function countdown(ms: number): string {
  const seconds = Math.ceil(ms / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}

export interface Notice {
  /** Changes when the runbook needs something else. */
  readonly key: string;
  readonly kind: "alarm" | "reopened" | "ready" | "confirm" | "done";
  readonly message: string;
}

/** The number of the open step; 0 once all are done. */
export function stepNumber({ status }: Pick<RunbookStanding, "status">): number {
  return status.steps.findIndex(({ state }) => state === "current") + 1;
}

/** The notice that a reading has reopened finished steps. */
export function reopenedNotice({ journal, status }: RunbookStanding): Notice {
  const why = whatHappened(journal.log.findLast(({ reopenedFor }) => reopenedFor)?.reopenedFor ?? "");
  const title = status.current?.title ?? "";
  const message = t`${titleOf(journal)}: back to “${title}”. ${why}`;
  return { key: `back/${journal.stepSinceMs}`, kind: "reopened", message };
}

/**
 * The first sentence of a problem, without what to do about it. VS Code can't take a notification back, so orders in it
 * would outlive their cause.
 */
function whatHappened(problem: string): string {
  return problem.split(/(?<=\.) /, 1).join("");
}

function titleOf({ case: { names, pool, kind } }: Journal): string {
  return kind === "lan-wan" ? pool : sidesTitle(names);
}

/** What the user should know now; undefined while the runbook waits for the pool. */
export function noticeOf({ journal, status, needsPerson }: RunbookStanding): Notice | undefined {
  const { current, check, alarm, actions } = status;
  const runbook = titleOf(journal);
  if (alarm !== "") {
    const { atMs = journal.stepSinceMs } = journal.log.findLast(({ text }) => text === alarm) ?? {};
    const message = t`${runbook}: stopped at ${clockText(atMs)}. ${whatHappened(alarm)}`;
    return { key: `alarm/${alarm}`, kind: "alarm", message };
  }
  if (current === undefined)
    return { key: "done", kind: "done", message: t`${runbook}: all steps are done.` };
  if (!needsPerson) return undefined;
  const key = `${current.id}/${journal.stepSinceMs}`;
  if (actions.length > 0)
    return {
      key: `${key}/ready`,
      kind: "ready",
      message: t`${runbook}: “${current.title}” is ready to run.`,
    };
  const what = check.confirm ?? check.missing[0] ?? "";
  const message = t`${runbook}: “${current.title}” needs your confirmation. ${what}`;
  return { key: `${key}/confirm`, kind: "confirm", message };
}

export interface KindChoice extends vscode.QuickPickItem {
  readonly mergeKind: MergeKind;
}

export function kindLabel(kind: MergeKind): string {
  return capital(t`${KINDS[kind].runbook.title}`);
}

/** The kinds that are possible in pools without Raft, which have no WAN pool either. */
const WITHOUT_RAFT: ReadonlySet<MergeKind> = new Set(["pools", "one-sided", "bridge"]);

/** The possible kinds, the likeliest first. */
export function kindChoices(likeliest: MergeKind, hasRaft: boolean): readonly KindChoice[] {
  return MERGE_KINDS.filter((mergeKind) => hasRaft || WITHOUT_RAFT.has(mergeKind))
    .sort((a, b) => Number(b === likeliest) - Number(a === likeliest))
    .map((mergeKind) =>
      mergeKind === "pools" && !hasRaft
        ? { mergeKind, label: t`Merged pools`, detail: t`Two pools have become one.` }
        : { mergeKind, label: kindLabel(mergeKind), detail: t`${KINDS[mergeKind].runbook.detail}` },
    );
}
