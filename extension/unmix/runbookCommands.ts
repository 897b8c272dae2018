/** The commands of runbooks: start, open, rehearse or remove one. */
import * as vscode from "vscode";
import type { Journal } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { UNMIX_COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { NeedsFirst } from "../workbench/log.ts";
import { chooseOne, askInDialog, showStatusMessage } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { runbookRow } from "../trees/remediationRows.ts";
import type { Click } from "./click.ts";
import type { OpenRunbook, Runbooks } from "./runbooks.ts";
import { onClick } from "./sides.ts";
import { askForCase } from "./startRunbook.ts";

export function registerRunbookCommands(services: Services, dashboards: Dashboards): void {
  const { runbooks } = services;

  onClick(UNMIX_COMMANDS.start, async (click) => {
    const asked = await askForCase(services, click);
    if (asked === undefined) return;
    await runbooks.open(asked.poolId, asked.runbookCase);
    await showPage(dashboards, asked.poolId, asked.runbookCase.id);
  });

  // The page begins with the next step.
  onClick(UNMIX_COMMANDS.openRunbook, async (click) => {
    const runbook = await pick(runbooks, click);
    if (runbook !== undefined) await showPage(dashboards, runbook.poolId, runbook.journal.case.id);
  });

  onClick(UNMIX_COMMANDS.rehearse, async (click) => {
    await runbooks.resumed;
    const isNew = "poolId" in click || runbooks.list().length === 0;
    const asked = isNew ? await askForCase(services, click) : undefined;
    const journal = isNew
      ? asked && (await loadTools()).openJournal(asked.runbookCase, Date.now())
      : (await pick(runbooks, click))?.journal;
    if (journal !== undefined) await rehearseRunbook(services, journal);
  });

  onClick(UNMIX_COMMANDS.remove, async (click) => {
    const runbook = await pick(runbooks, click);
    if (runbook !== undefined) await removeRunbook(runbooks, runbook);
  });
}

function showPage(dashboards: Dashboards, poolId: string, runbook: string): Promise<void> {
  return dashboards.open(poolId, { page: "separate", runbook });
}

/** The runbook that was clicked, the only one, or the one that the user picks. */
async function pick(runbooks: Runbooks, click: Click): Promise<OpenRunbook | undefined> {
  if (click.kind === "runbook") return runbooks.fresh(click.id);
  await runbooks.resumed;
  const all = runbooks.list();
  if (all.length === 0) throw new NeedsFirst(t`No runbooks yet.`, t`Separate Pools…`, UNMIX_COMMANDS.start);
  const chosen = await chooseOne(all, t`Which runbook?`, (runbook) => {
    const { label, description, id } = runbookRow(runbook);
    return { label, description, detail: id };
  });
  return chosen && runbooks.fresh(chosen.journal.case.id);
}

async function removeRunbook(runbooks: Runbooks, { journal, status }: OpenRunbook): Promise<void> {
  const question = t`Remove runbook ${journal.case.id} and its record?`;
  const detail =
    status.current === undefined
      ? t`All steps are done.`
      : t`This runbook isn't finished, and its rules may still be active on hosts. Keep them until each side has force-left the other, or the pools merge again. undo.sh works without the runbook.`;
  if (await askInDialog(question, detail, t`Remove`)) await runbooks.remove(journal.case.id);
}

/** Plays the runbook in virtual time, and opens a page that says whether it would work. Sends nothing. */
async function rehearseRunbook({ reports, linting }: Services, journal: Journal): Promise<void> {
  const played = await vscode.window.withProgress(
    { location: vscode.ProgressLocation.Window, title: t`Simulating the runbook` },
    async () => linting.rehearseUnmix(JSON.stringify((await loadTools()).toStoredJournal(journal))),
  );
  if (played === undefined) throw new Error(t`The runbook wasn't simulated. The log has the reason.`);
  await reports.open(t`Rehearsal`, played.markdown);
  showStatusMessage(t`Rehearsal: ${played.verdict}`);
}
