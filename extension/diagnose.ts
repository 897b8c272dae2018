/** *Diagnose Pasted Output…*: diagnoses the selection, the document or the clipboard, and shows a read-only page. */
import * as vscode from "vscode";
import { COMMANDS } from "./contributions.ts";
import { NeedsFirst, registerCommand, type Log } from "./log.ts";
import type { ReportPages } from "./reportPages.ts";
import { tools } from "./tools.ts";
import { pickOne } from "./quickInput.ts";

interface Source {
  readonly label: string;
  readonly text: string;
}

export function registerDiagnose(reports: ReportPages, log: Log): vscode.Disposable {
  return registerCommand(log, COMMANDS.diagnose, async () => {
    const source = await chooseSource(reports);
    if (source === undefined) return;
    const { diagnose, diagnosisMarkdown } = await tools();
    const diagnosis = diagnose([{ name: source.label, text: source.text }]);
    await reports.open(vscode.l10n.t("Diagnosis"), diagnosisMarkdown(diagnosis));
  });
}

/** The selection if there is one. Otherwise the clipboard or the document; if both have text, the user picks. */
async function chooseSource(reports: ReportPages): Promise<Source | undefined> {
  const editor = vscode.window.activeTextEditor;
  const isAnswer = editor !== undefined && reports.owns(editor.document.uri);
  const selected = editor === undefined || isAnswer ? "" : editor.document.getText(editor.selection);
  if (selected.trim() !== "") return { label: vscode.l10n.t("selection"), text: selected };
  const document = editor === undefined || isAnswer ? "" : editor.document.getText();
  const sources = [
    { label: vscode.l10n.t("clipboard"), text: await vscode.env.clipboard.readText() },
    { label: editor?.document.fileName.split(/[\\/]/).at(-1) ?? "", text: document },
  ].filter(({ text }) => text.trim() !== "");
  if (sources.length === 0) {
    const paste = {
      title: vscode.l10n.t("Open an Empty File"),
      command: "workbench.action.files.newUntitledFile",
    };
    throw new NeedsFirst(
      vscode.l10n.t(
        "Copy the output of consul members or serf members, or an agent's log, and run this command again.",
      ),
      paste,
    );
  }
  if (sources.length === 1) return sources[0];
  const items = sources.map((source) => ({ ...source, description: firstLine(source.text) }));
  return pickOne(items, {
    placeHolder: vscode.l10n.t("Which text do you want to diagnose?"),
  });
}

function firstLine(text: string): string {
  return text.trim().split("\n", 1)[0]?.slice(0, 80) ?? "";
}
