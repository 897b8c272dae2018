/**
 * Explains the log lines of Consul, Serf, Nomad and memberlist, such as `memberlist: Refuting a suspect message
 * (from: web-1)`: what a line means, and what to do about it. The command *Explain Log Line or Message* does that for
 * text from the editor or the terminal, and an open log file gets hovers and code lenses. The explanations come from
 * the catalog in `engine/diagnose/catalog`.
 */
import * as vscode from "vscode";
import { joinMessages, t, textOf } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import type { ReportPages } from "../workbench/documents.ts";
import { onCommand } from "../workbench/log.ts";
import { askText, wordsThatFit } from "../workbench/quickInput.ts";
import { loadTools } from "../tools.ts";

export function registerExplain(reports: ReportPages): vscode.Disposable {
  const show = async (text: string | undefined): Promise<void> => {
    if (text === undefined || text.trim() === "") return;
    const { diagnose, explain, explainMarkdown, firstAnswer } = await loadTools();
    const diagnosis = diagnose([{ name: t`selection`, text }]);
    await reports.open(t`Explanation`, explainMarkdown(explain(text, diagnosis), firstAnswer(diagnosis)));
  };
  onCommand(COMMANDS.explainText, async (line?: unknown) =>
    show(typeof line === "string" ? line : (textOfEditor() ?? (await askLine()))),
  );
  onCommand(COMMANDS.explainTerminal, async () => show(await textOfTerminal()));
  return registerLogLines();
}

/** The selection, or the line with the cursor. */
function textOfEditor(): string | undefined {
  const editor = vscode.window.activeTextEditor;
  if (editor === undefined) return undefined;
  const { document, selection } = editor;
  const text = selection.isEmpty ? document.lineAt(selection.active.line).text : document.getText(selection);
  return text.trim() === "" ? undefined : text;
}

/**
 * VS Code has no API for a terminal's selection, so this copies it, and then restores the clipboard's text.
 */
async function textOfTerminal(): Promise<string> {
  const before = await vscode.env.clipboard.readText();
  await vscode.env.clipboard.writeText("");
  await vscode.commands.executeCommand("workbench.action.terminal.copySelection");
  const selected = await vscode.env.clipboard.readText();
  await vscode.env.clipboard.writeText(before);
  if (selected.trim() === "") throw new Error(t`Select a log line in the terminal first.`);
  return selected;
}

async function askLine(): Promise<string | undefined> {
  const clipboard = await vscode.env.clipboard.readText();
  return askText({
    title: t`Explain Log Line or Message`,
    prompt: t`A log line or an error of Consul, Serf, Nomad, or memberlist`,
    value: clipboard.split("\n", 1)[0]?.trim().slice(0, 500) ?? "",
  });
}

const LOGS: vscode.DocumentSelector = [{ language: "lanekeeper-log" }, { pattern: "**/*.log" }];
/** Matches text that may come from an agent's log. For other logs, the catalog of explanations isn't even loaded. */
const OF_AGENT = /\b(?:memberlist|serf|raft|consul|nomad|agent[.:])/;
/** Lenses are recomputed after each change, so only for this many characters at the end of a log. */
const LENSED_LENGTH_MAX = 500_000;
const LENSES_MAX = 100;
const LENS_LENGTH_MAX = 110;

/** Adds a hover to each log line that the catalog knows, and a code lens above those that call for action. */
function registerLogLines(): vscode.Disposable {
  return vscode.Disposable.from(
    vscode.languages.registerHoverProvider(LOGS, { provideHover }),
    vscode.languages.registerCodeLensProvider(LOGS, { provideCodeLenses }),
  );
}

async function provideHover(
  document: vscode.TextDocument,
  position: vscode.Position,
): Promise<vscode.Hover | undefined> {
  const { text, range } = document.lineAt(position);
  if (!OF_AGENT.test(text)) return undefined;
  const { explain, markdownSentence } = await loadTools();
  const [line] = explain(text).explained;
  if (line?.answer.kind !== "known") return undefined;
  const { means, todo } = line.answer.explanation;
  const reasons = line.causes.map((cause) => joinMessages([cause.means, cause.todo]));
  const paragraphs = [joinMessages([means, line.usually]), ...reasons, t`What to do: ${todo}`];
  return new vscode.Hover(new vscode.MarkdownString(paragraphs.map(markdownSentence).join("\n\n")), range);
}

/**
 * One lens for each group of similar lines that call for action, above the group's first line. A saved file also gets
 * a lens at the top that diagnoses the whole log.
 */
async function provideCodeLenses(document: vscode.TextDocument): Promise<vscode.CodeLens[]> {
  const end = document.lineAt(document.lineCount - 1).range.end;
  const start = document.positionAt(Math.max(0, document.offsetAt(end) - LENSED_LENGTH_MAX));
  const text = document.getText(new vscode.Range(start, end));
  if (!OF_AGENT.test(text)) return [];

  const lines = text.split("\n");
  const { explain } = await loadTools();
  const { explained, messages, unknown } = explain(text);
  if (unknown === messages) return [];

  const lenses = explained.flatMap(({ first: where, answer, count }) => {
    if (answer.kind !== "known" || answer.explanation.of.weight !== "act") return [];
    const [first, rest] = wordsThatFit(textOf(answer.explanation.means), LENS_LENGTH_MAX);
    const means = rest === "" ? first : `${first} …`;
    const title = count === 1 ? means : t`${means} (${count} lines like this)`;

    const message = lines.slice(where.line - 1, where.lineEnd).join("\n");
    const command = {
      title: `$(warning)\u00a0${title}`,
      command: COMMANDS.explainText,
      arguments: [message],
    };
    return [lensAt(start.line + where.line - 1, command)];
  });

  const whole = { title: t`Check this log for merged pools`, command: COMMANDS.diagnoseFiles };
  const isOnDisk = document.uri.scheme === "file" && !document.isDirty;
  return [
    ...(isOnDisk ? [lensAt(0, { ...whole, arguments: [document.uri] })] : []),
    ...lenses.slice(0, LENSES_MAX),
  ];
}

function lensAt(line: number, command: vscode.Command): vscode.CodeLens {
  return new vscode.CodeLens(new vscode.Range(line, 0, line, 0), command);
}
