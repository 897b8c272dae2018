/** What a user can do on the page of a runbook: show commands, confirm, or verify. */
import * as vscode from "vscode";
import { commandBlocks, type Action, type Journal, type RuleFile } from "../../engine/index.ts";
import type { RunbookAnswer } from "../../engine/view/separation/runbookPage.ts";
import { t } from "../../webview/l10n.ts";
import { saveFiles, type ReportPages } from "../workbench/documents.ts";
import type { Sessions } from "../pools/sessions.ts";
import { pickOne } from "../workbench/quickInput.ts";
import { showWarning } from "../workbench/showMessage.ts";
import { loadTools } from "../tools.ts";
import type { OpenRunbook, Runbooks } from "./runbooks.ts";
import { verifyIsolation } from "./verifyIsolation.ts";

export class RunbookActions {
  constructor(
    readonly runbooks: Runbooks,
    private readonly sessions: Sessions,
    private readonly records: RunbookPages,
    private readonly reports: ReportPages,
  ) {}

  /** Records that the commands of the action `key` were shown. Throws if the action is no longer allowed. */
  async showCommands(id: string, key: string): Promise<void> {
    const { actionKey } = await loadTools();
    const { step, commands } = await this.runbooks.change(id, (driver) => ({
      step: driver.state().status.current?.id ?? "",
      commands: driver.show((action) => actionKey(action) === key)[0],
    }));
    if (commands?.ok !== true) throw new Error(commands?.error ?? outdatedText());
    await this.runbooks.show(id, step, commands.value);
  }

  /** The action whose commands the page shows under `key`. Throws if the readings no longer allow it. */
  async shownAction(id: string, key: string): Promise<{ action: Action; journal: Journal }> {
    const { actionKey } = await loadTools();
    const { shown, journal } = await this.find(id);
    const { action } = shown.find((each) => actionKey(each.action) === key) ?? {};
    if (action === undefined) throw new Error(outdatedText());
    return { action, journal };
  }

  /** Types one of the shown blocks into the active terminal, as one line and without pressing Enter. */
  async typeLine(id: string, line: string): Promise<void> {
    const { remainingOf } = await loadTools();
    const { shown, journal, status } = await this.find(id);
    const remaining = status.current === undefined ? remainingOf(journal)?.commands : undefined;
    const isShown = [remaining, ...shown.map(({ commands }) => commands)]
      .flatMap((commands) => [commands?.lines ?? [], commands?.afterwards?.lines ?? []])
      .flatMap(commandBlocks)
      .some(({ lines }) => lines.join("; ") === line);
    // A control character could send the line.
    if (!isShown || /\p{Cc}/u.test(line)) throw new Error(outdatedText());
    const terminal = vscode.window.activeTerminal ?? vscode.window.createTerminal("Lanekeeper");
    terminal.show();
    terminal.sendText(line, false);
  }

  /** Opens a file of commands that were already shown in this window. */
  async openFile(id: string, commands: string, name: string): Promise<void> {
    const file = (await this.shownFiles(id, commands)).find((each) => each.name === name);
    if (file === undefined) throw new Error(outdatedText());
    await this.reports.openFile(file);
  }

  async saveFiles(id: string, commands: string): Promise<void> {
    const step = (await this.find(id)).status.current?.id ?? "";
    await saveFiles(`runbook-${id}-${step}`, await this.shownFiles(id, commands));
  }

  /** Adds pasted output as a current reading. It is attributed to `agent`, unless it names its servers itself. */
  async addOutput(id: string, agent: number | undefined, text: string): Promise<void> {
    const { allAgents } = await loadTools();
    const added = await this.runbooks.change(id, (driver) => {
      const name = allAgents(driver.journal.case)[agent ?? -1]?.name ?? "";
      return driver.paste({ text, name, agent: name, atMs: driver.nowMs });
    });
    if (!added.ok) throw new Error(added.error);
    for (const warning of added.value) void showWarning(warning);
  }

  /** Opens the whole record as a document. */
  openRecord(id: string): Promise<void> {
    return this.records.open(id);
  }

  private async shownFiles(id: string, commands: string): Promise<readonly RuleFile[]> {
    const shown = (await this.find(id)).shown.find((each) => each.commands.id === commands);
    if (shown === undefined) throw new Error(outdatedText());
    return shown.commands.files;
  }

  /** Records the user's answer about `step`, if that is still the current step. */
  async answer(id: string, step: string, answer: RunbookAnswer): Promise<void> {
    if (!(await this.runbooks.change(id, (driver) => driver.answer(step, answer))))
      throw new Error(outdatedText());
  }

  async place(id: string, datacenter: string, side: "a" | "b"): Promise<void> {
    if (!(await this.runbooks.change(id, (driver) => driver.place(datacenter, side))))
      throw new Error(outdatedText());
  }

  async markStopped(id: string): Promise<void> {
    const { allAgents } = await loadTools();
    const { journal } = await this.find(id);
    const items = allAgents(journal.case).map(({ name, ip, id: member }) => ({
      label: name,
      description: ip,
      member,
    }));
    const placeHolder = t`Which agent is stopped for good?`;
    const member = (await pickOne(items, { placeHolder, matchOnDescription: true }))?.member;
    if (member !== undefined) await this.runbooks.change(id, (driver) => driver.markStopped(member));
  }

  /**
   * Verifies the isolation, if the user agrees to what is sent. Only a complete result is recorded in the
   * journal, and shown on the runbook's page.
   */
  async verify(id: string): Promise<void> {
    const { hasRollbackTimer, rowsSoFar, runbookVerification } = await loadTools();
    const { journal, poolId } = await this.find(id);
    const session = this.sessions.get(poolId);
    if (session === undefined) throw new Error(t`This pool is no longer observed.`);

    const verification = runbookVerification(journal, () => (session.view ? [session.view] : []));
    if (!verification.ok) throw new Error(outdatedText());

    try {
      await verifyIsolation(session, verification.value, {
        names: journal.case.names,
        hasTimer: hasRollbackTimer(journal.case),
        onRound: (results) => void this.runbooks.setRunning(id, rowsSoFar(journal, results)),
        record: async (results, isConfirmed) => {
          await this.runbooks.setRunning(id, undefined);
          const recorded = await this.runbooks.change(id, (driver) =>
            driver.recordPings(results, isConfirmed),
          );
          if (!recorded.ok) throw new Error(recorded.error);
        },
      });
    } finally {
      await this.runbooks.setRunning(id, undefined);
    }
  }

  private async find(id: string): Promise<OpenRunbook> {
    const runbook = await this.runbooks.fresh(id);
    if (runbook === undefined) throw new Error(t`This runbook was removed.`);
    return runbook;
  }
}

function outdatedText(): string {
  return t`The pool has changed. Check the step again.`;
}

const SCHEME = "lanekeeper-runbook";

/** A runbook as a read-only Markdown page that always shows its present state. Its commands are on the dashboard. */
export class RunbookPages implements vscode.Disposable {
  private readonly changes = new vscode.EventEmitter<vscode.Uri>();
  private readonly subscriptions: vscode.Disposable;

  constructor(private readonly runbooks: Runbooks) {
    this.subscriptions = vscode.Disposable.from(
      this.changes,
      vscode.workspace.registerTextDocumentContentProvider(SCHEME, {
        onDidChange: this.changes.event,
        provideTextDocumentContent: ({ path }) => this.textOf(path.slice(1, -".md".length)),
      }),
      runbooks.onChange(() => {
        for (const { uri } of vscode.workspace.textDocuments)
          if (uri.scheme === SCHEME) this.changes.fire(uri);
      }),
    );
  }

  async open(id: string): Promise<void> {
    const uri = vscode.Uri.from({ scheme: SCHEME, path: `/${id}.md` });
    await vscode.workspace.openTextDocument(uri);
    await vscode.commands.executeCommand("markdown.showPreview", uri);
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private async textOf(id: string): Promise<string> {
    await this.runbooks.resumed;
    const runbook = this.runbooks.get(id);
    if (runbook === undefined) return t`This runbook was removed.`;
    const { journal, status, through } = runbook;
    const { runbookMarkdown } = await loadTools();
    return runbookMarkdown(journal, status, [], Date.now(), through);
  }
}
