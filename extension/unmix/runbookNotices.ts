/** Shows the open runbook in the status bar, and a notification each time that it needs the user. */
import * as vscode from "vscode";
import { t, textOf } from "../../webview/l10n.ts";
import { UNMIX_COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { messageOf } from "../workbench/log.ts";
import type { Services } from "../services.ts";
import { showInformation, showWarning } from "../workbench/showMessage.ts";
import { setCommand } from "../status/statusBar.ts";
import type { Runbooks } from "./runbooks.ts";
import { barText, noticeOf, reopenedNotice, stepNumber, type Notice } from "./runbookTexts.ts";

export function registerRunbookNotices(
  { runbooks, log }: Services,
  dashboards: Dashboards,
): vscode.Disposable {
  const item = vscode.window.createStatusBarItem("runbook", vscode.StatusBarAlignment.Left, 9);
  item.name = t`Lanekeeper Runbook`;

  /** The last notice and step of each runbook, by its id. */
  const previous = new Map<string, { readonly key: string; readonly step: number }>();
  const update = (): void => {
    showBar(item, runbooks);
    for (const runbook of runbooks.list()) {
      const { id } = runbook.journal.case;
      const before = previous.get(id);
      const step = stepNumber(runbook);
      const needed = noticeOf(runbook);
      const key = needed?.key ?? "";
      previous.set(id, { key, step });

      const hasGoneBack = before !== undefined && step > 0 && step < before.step;
      const isReopened = hasGoneBack && needed?.kind !== "alarm";
      if (before?.key === key && !isReopened) continue;

      const notice = isReopened ? reopenedNotice(runbook) : needed;
      // A user who has just started the runbook, or is looking at its page, is interrupted only by problems.
      const isInSight =
        before === undefined ||
        (vscode.window.state.focused && dashboards.inFront?.poolId === runbook.poolId);
      const isProblem = isReopened || notice?.kind === "alarm";
      if (notice === undefined || (isInSight && !isProblem)) continue;
      notify(id, notice).catch((cause: unknown) => log.error(messageOf(cause)));
    }
  };

  const clock = setInterval(() => runbooks.list().length > 0 && showBar(item, runbooks), 1_000);
  return vscode.Disposable.from(item, runbooks.onChange(update), { dispose: () => clearInterval(clock) });
}

/** Shows a runbook that has an alarm, or else the newest unfinished one. */
function showBar(item: vscode.StatusBarItem, runbooks: Runbooks): void {
  const open = runbooks.list().filter(({ status }) => status.current !== undefined);
  const shown = open.find(({ status }) => status.alarm !== "") ?? open[0];
  const text = shown && barText(shown, runbooks.nowIn(shown.poolId));
  if (shown === undefined || text === undefined) return item.hide();
  const isAlarm = shown.status.alarm !== "";
  item.text = `$(${isAlarm ? "error" : "shield"}) ${text}`;
  const background = isAlarm ? "statusBarItem.errorBackground" : "statusBarItem.warningBackground";
  item.backgroundColor = isAlarm || shown.needsPerson ? new vscode.ThemeColor(background) : undefined;
  item.tooltip = isAlarm ? shown.status.alarm : textOf(shown.status.check.progress);
  setCommand(item, {
    command: UNMIX_COMMANDS.openRunbook,
    title: t`Open Runbook`,
    arguments: [{ runbookId: shown.journal.case.id }],
  });
  item.show();
}

/**
 * The notification copies no commands: only the page has their hosts, their warnings, and the checks between
 * them.
 */
async function notify(runbookId: string, { kind, message }: Notice): Promise<void> {
  // An error would stay on screen until it is closed. The status bar is red for just as long as the alarm lasts.
  const show = kind === "alarm" || kind === "reopened" ? showWarning : showInformation;
  if ((await show(message, t`Open Runbook`)) !== undefined)
    await vscode.commands.executeCommand(UNMIX_COMMANDS.openRunbook, { runbookId });
}
