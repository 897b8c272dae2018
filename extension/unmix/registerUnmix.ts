/** Registers the commands and the page of runbooks, and the *Remediation* view. */
import * as vscode from "vscode";
import { UNMIX_COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/panel.ts";
import { NeedsFirst, registerCommand, type Log } from "../log.ts";
import type { Clicked } from "./poolSubject.ts";
import type { Sessions } from "../pools/sessions.ts";
import { registerRemediationTree } from "../trees/remediation.ts";
import { runbookRow } from "../trees/remediationRows.ts";
import { nextStep } from "./nextStep.ts";
import { askForJournal, rehearseRunbook, type Rehearsing } from "./rehearseRunbook.ts";
import { registerRunbookCalls } from "./runbookCalls.ts";
import { registerRuleSets } from "./registerRuleSets.ts";
import type { OpenRunbook, Runbooks } from "./runbooks.ts";
import { askForCase } from "./startRunbook.ts";
import { confirmRanges } from "./unaskedMembers.ts";
import type { UnmixServices } from "./unmixServices.ts";
import { pickOne } from "../quickInput.ts";

/** A row of the tree, or anything else with the id of a runbook. */
interface RunbookArgument {
  readonly runbookId?: string;
}

export function registerUnmix(
  sessions: Sessions,
  dashboards: Dashboards,
  services: UnmixServices,
  rehearsing: Rehearsing,
  log: Log,
): vscode.Disposable {
  const { actions, ruleSets } = services;
  const { runbooks } = actions;
  return vscode.Disposable.from(
    services,
    registerRemediationTree(runbooks, ruleSets),
    registerRunbookCalls(actions, dashboards, log),
    registerRuleSets(sessions, ruleSets, rehearsing.reports, log),
    registerCommand(log, UNMIX_COMMANDS.start, async (...clicked: Clicked) => {
      const asked = await askForCase(sessions, clicked);
      if (asked === undefined) return;
      await confirmRanges(sessions, asked.poolId);
      await runbooks.open(asked.poolId, asked.runbookCase);
      // The view starts collapsed, to leave room for the pools; this expands it.
      await vscode.commands.executeCommand("lanekeeper.remediation.focus");
      showPage(dashboards, asked.poolId, asked.runbookCase.id);
    }),
    registerCommand(log, UNMIX_COMMANDS.next, async (row?: RunbookArgument) => {
      const runbook = await pick(runbooks, row);
      if (runbook !== undefined) await nextStep(actions, runbook);
    }),
    registerCommand(log, UNMIX_COMMANDS.openRunbook, async (row?: RunbookArgument) => {
      const runbook = await pick(runbooks, row);
      if (runbook !== undefined) showPage(dashboards, runbook.poolId, runbook.journal.case.id);
    }),
    registerCommand(
      log,
      UNMIX_COMMANDS.rehearse,
      async (what?: { readonly runbookId: string } | Clicked[0]) => {
        await runbooks.resumed;
        const row = what !== undefined && "runbookId" in what ? what : undefined;
        const clicked: Clicked = what === undefined || "runbookId" in what ? [] : [what];
        const isNew = row === undefined && (clicked.length > 0 || runbooks.list().length === 0);
        const journal = isNew ? await askForJournal(sessions, clicked) : (await pick(runbooks, row))?.journal;
        if (journal !== undefined) await rehearseRunbook(rehearsing, journal);
      },
    ),
    registerCommand(log, UNMIX_COMMANDS.remove, async (row?: RunbookArgument) => {
      const runbook = await pick(runbooks, row);
      if (runbook !== undefined) await removeRunbook(runbooks, runbook);
    }),
  );
}

function showPage(dashboards: Dashboards, poolId: string, runbook: string): void {
  dashboards.open(poolId, { page: "remediate", runbook });
}

/** The runbook that was clicked, the only one, or the one that the user picks. */
async function pick(runbooks: Runbooks, row: RunbookArgument | undefined): Promise<OpenRunbook | undefined> {
  if (row?.runbookId !== undefined) return runbooks.fresh(row.runbookId);
  await runbooks.resumed;
  const all = runbooks.list();
  if (all.length === 0)
    throw new NeedsFirst(vscode.l10n.t("No runbooks yet."), {
      title: vscode.l10n.t("Start Unmix Runbook…"),
      command: UNMIX_COMMANDS.start,
    });
  const [only] = all;
  if (only !== undefined && all.length === 1) return runbooks.fresh(only.journal.case.id);
  const items = all.map((runbook) => {
    const { label, description } = runbookRow(runbook);
    return { label, description, detail: runbook.journal.case.id };
  });
  const chosen = await pickOne(items, { placeHolder: vscode.l10n.t("Which runbook?") });
  return chosen === undefined ? undefined : runbooks.fresh(chosen.detail);
}

async function removeRunbook(runbooks: Runbooks, { journal, board }: OpenRunbook): Promise<void> {
  const remove = vscode.l10n.t("Remove");
  const question = vscode.l10n.t("Remove runbook {0} and its record?", journal.case.id);
  const detail =
    board.current === undefined
      ? vscode.l10n.t("All steps are done.")
      : vscode.l10n.t(
          "This runbook isn't finished, and its rules may still be active on hosts. undo.sh removes them and works without the runbook.",
        );
  const chosen = await vscode.window.showWarningMessage(question, { modal: true, detail }, remove);
  if (chosen === remove) await runbooks.remove(journal.case.id);
}
