/** Code actions for findings: all fixes first, then ways to suppress them, then their pages. */
import * as vscode from "vscode";
import type { LintFinding, FixedFinding } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS, LINT_ACTIONS } from "../contributions.ts";
import { SOURCE, withQuotes } from "./inEditor.ts";
import { pathOf, toRange, uriOf, type Linting } from "./linting.ts";
import { takesComment } from "./overrides.ts";

const FIX_ALL = vscode.CodeActionKind.SourceFixAll.append("lanekeeper");

export function registerQuickFixes(linting: Linting): vscode.Disposable {
  return vscode.languages.registerCodeActionsProvider({ pattern: "**/*" }, new QuickFixes(linting), {
    providedCodeActionKinds: [vscode.CodeActionKind.QuickFix, FIX_ALL],
  });
}

class QuickFixes implements vscode.CodeActionProvider {
  constructor(private readonly linting: Linting) {}

  async provideCodeActions(
    document: vscode.TextDocument,
    _range: vscode.Range,
    { diagnostics, only }: vscode.CodeActionContext,
  ): Promise<vscode.CodeAction[]> {
    const path = pathOf(document.uri);
    const findings = path === undefined ? [] : (this.linting.findingsOf(path)?.findings ?? []);
    if (path === undefined || findings.length === 0 || !this.linting.isCurrent(path)) return [];
    if (only !== undefined && only.intersects(FIX_ALL)) return this.fixAll(document, path);

    const about = diagnostics
      .filter(({ source }) => source === SOURCE)
      .flatMap((diagnostic) => {
        const finding = findings.find((one) => isAbout(diagnostic, one));
        return finding === undefined ? [] : [{ finding, diagnostic }];
      });
    const asked = about.map(({ finding }) => finding);
    const fixes = asked.length === 0 ? [] : await this.fixes(document, path, asked);

    const forEach = (actionsOf: (finding: LintFinding) => vscode.CodeAction[]): vscode.CodeAction[] =>
      about.flatMap(({ finding, diagnostic }) =>
        actionsOf(finding).map((action) => Object.assign(action, { diagnostics: [diagnostic] })),
      );
    return distinct([
      ...forEach((finding) => remedies(finding, fixes)),
      ...forEach((finding) => suppressions(document, finding)),
      ...forEach((finding) => [rulePage(finding)]),
    ]);
  }

  /** Returns no fixes if a file that they edit has changed since it was linted. */
  private async fixes(
    document: vscode.TextDocument,
    path: string,
    findings?: readonly LintFinding[],
  ): Promise<readonly FixedFinding[]> {
    const { version } = document;
    const fixes = (await this.linting.ask()?.fixes(path, findings)) ?? [];
    if (document.version !== version) return [];
    return fixes.filter(({ fix }) => fix.edits.every((edit) => this.linting.isCurrent(edit.path)));
  }

  private async fixAll(document: vscode.TextDocument, path: string): Promise<vscode.CodeAction[]> {
    const all = (await this.fixes(document, path)).flatMap(({ fix }) => fix.edits);
    // Two findings may ask for the very same edit.
    const edits = [
      ...new Map(all.map((edit) => [JSON.stringify([edit.path, edit.span, edit.text]), edit])).values(),
    ];
    if (edits.length === 0) return [];
    const action = new vscode.CodeAction(t`Apply all safe fixes`, FIX_ALL);
    action.edit = workspaceEdit(edits, path, "");
    return [action];
  }
}

/** Several findings about one value offer the same commands. */
function distinct(actions: readonly vscode.CodeAction[]): vscode.CodeAction[] {
  const keyOf = (action: vscode.CodeAction): unknown =>
    action.command ? JSON.stringify(action.command) : action;
  return [...new Map(actions.map((action) => [keyOf(action), action])).values()];
}

function remedies({ rule, span }: LintFinding, fixes: readonly FixedFinding[]): vscode.CodeAction[] {
  return fixes.filter((fixed) => fixed.rule === rule && fixed.span.start === span.start).map(quickFix);
}

function quickFix({ fix, path, message }: FixedFinding): vscode.CodeAction {
  const action = new vscode.CodeAction(fix.title, vscode.CodeActionKind.QuickFix);
  // Auto Fix applies a preferred action without asking.
  action.isPreferred = fix.isSafe;
  action.edit = workspaceEdit(fix.edits, path, message);
  return action;
}

function workspaceEdit(
  edits: FixedFinding["fix"]["edits"],
  own: string,
  reason: string,
): vscode.WorkspaceEdit {
  const result = new vscode.WorkspaceEdit();
  for (const edit of edits) {
    const uri = uriOf(edit.path);
    // VS Code shows changes of other files before it applies them.
    const metadata = edit.path === own ? undefined : { needsConfirmation: true, label: reason };
    if (uri !== undefined) result.replace(uri, toRange(edit), edit.text, metadata);
  }
  return result;
}

function suppressions(document: vscode.TextDocument, finding: LintFinding): vscode.CodeAction[] {
  const { rule, path } = finding;
  const range = { startLine: finding.line - 1, startColumn: finding.column - 1 };
  const above = range.startLine === 0 ? "" : document.lineAt(range.startLine - 1).text;
  const line = document.lineAt(range.startLine).text;
  return [
    takesComment(document.fileName, document.languageId, above, line)
      ? command(t`Disable ${rule} for this line…`, LINT_ACTIONS.suppress, document.uri, range.startLine, rule)
      : command(t`Turn off ${rule} for this file in lanekeeper.yaml`, LINT_ACTIONS.override, path, rule),
    command(t`Add to baseline`, LINT_ACTIONS.addToBaseline, { path, range }),
  ];
}

/** It edits nothing, so VS Code lists it under "More Actions". */
function rulePage({ rule }: LintFinding): vscode.CodeAction {
  const action = command(t`Open the page of ${rule}`, COMMANDS.lintShowRule, rule);
  action.kind = vscode.CodeActionKind.Empty;
  return action;
}

function command(title: string, id: string, ...words: unknown[]): vscode.CodeAction {
  const action = new vscode.CodeAction(title, vscode.CodeActionKind.QuickFix);
  action.command = { title, command: id, arguments: words };
  return action;
}

function isAbout({ range, code, message }: vscode.Diagnostic, finding: LintFinding): boolean {
  const rule = typeof code === "object" ? code.value : code;
  return rule === finding.rule && message === withQuotes(finding.message) && range.isEqual(toRange(finding));
}
