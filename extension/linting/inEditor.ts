/** What the linter shows in an open config: squiggles, hovers, completion, code lenses, and colours for HCL. */
import * as vscode from "vscode";
import type { LintFinding, LaneLens, LaneSummary, LiveLane } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS, HCL, LINT_ACTIONS, VIEWS } from "../contributions.ts";
import { readLintSettings } from "../workbench/settings.ts";
import { configOf, pathOf, toRange, uriOf, type Linting } from "./linting.ts";

export const SOURCE = "Lanekeeper";

const SEVERITIES: Readonly<Record<LintFinding["severity"], vscode.DiagnosticSeverity>> = {
  error: vscode.DiagnosticSeverity.Error,
  warning: vscode.DiagnosticSeverity.Warning,
  information: vscode.DiagnosticSeverity.Information,
  hint: vscode.DiagnosticSeverity.Hint,
};

/**
 * Findings as diagnostics: the value is underlined, the other lane's file is related, the rule's page is one
 * click away.
 */
export function registerDiagnostics(linting: Linting): vscode.Disposable {
  const collection = vscode.languages.createDiagnosticCollection("lanekeeper");
  const listening = linting.onFindings((paths) => {
    for (const path of paths) {
      const uri = uriOf(path);
      const findings = linting.findingsOf(path)?.findings ?? [];
      if (uri !== undefined) collection.set(uri, findings.map(toDiagnostic));
    }
  });
  // No path leads to a removed folder's files any more. The linter starts anew.
  const folders = vscode.workspace.onDidChangeWorkspaceFolders(() => collection.clear());
  return vscode.Disposable.from(collection, listening, folders);
}

export function toDiagnostic(finding: LintFinding): vscode.Diagnostic {
  const { message, severity, rule, related, tags } = finding;
  const diagnostic = new vscode.Diagnostic(toRange(finding), withQuotes(message), SEVERITIES[severity]);
  diagnostic.source = SOURCE;
  diagnostic.code = { value: rule, target: rulePageLink(rule) };
  diagnostic.relatedInformation = related.flatMap((location) => {
    const uri = uriOf(location.path);
    if (uri === undefined) return [];
    const target = new vscode.Location(uri, toRange(location));
    return [new vscode.DiagnosticRelatedInformation(target, withQuotes(location.message))];
  });
  if (tags?.includes("unnecessary") === true) diagnostic.tags = [vscode.DiagnosticTag.Unnecessary];
  return diagnostic;
}

/** Replaces backticks with quotes, because the Problems view doesn't render Markdown. `"30s"` has its own. */
export function withQuotes(message: string): string {
  return message.replace(/`([^`]*)`/g, (_, code: string) => (/^".*"$/.test(code) ? code : `'${code}'`));
}

function rulePageLink(rule: string): vscode.Uri {
  return vscode.Uri.parse(`command:${COMMANDS.lintShowRule}?${encodeURIComponent(JSON.stringify([rule]))}`);
}

/** Hovers over settings: what they mean, the value after merging, and where it comes from. */
export function registerHovers(linting: Linting): vscode.Disposable {
  return vscode.languages.registerHoverProvider(
    { pattern: "**/*" },
    {
      async provideHover(document, { line, character }): Promise<vscode.Hover | undefined> {
        const path = pathOf(document.uri);
        if (path === undefined || linting.fleet === undefined || !readLintSettings().hovers) return undefined;
        const hover = await linting.ask()?.hover(path, line, character);
        if (hover === undefined) return undefined;
        const text = new vscode.MarkdownString();
        text.appendMarkdown("**").appendText(hover.title).appendMarkdown("** · Lanekeeper");
        for (const sentence of hover.lines) text.appendMarkdown("\n\n").appendText(sentence);
        return new vscode.Hover(text, toRange(hover.location));
      },
    },
  );
}

const USAGE_ORDER = { common: 0, rare: 1, replaced: 2 };

export function registerCompletion(linting: Linting): vscode.Disposable {
  const provider: vscode.CompletionItemProvider = {
    async provideCompletionItems(document, position): Promise<vscode.CompletionList | undefined> {
      const config = configOf(document);
      if (config === undefined || linting.fleet === undefined) return undefined;

      const completions = await linting
        .ask()
        ?.completions(config.path, config.text, document.offsetAt(position));
      if (completions === undefined) return undefined;

      const { span, items, commaAt } = completions;
      const range = new vscode.Range(document.positionAt(span.start), document.positionAt(span.end));
      const quote = config.text[span.start] === '"' ? '"' : "";

      // VS Code's loose matching would offer unrelated settings for a short word such as `acl`.
      const typed = document.getText(range.with({ end: position })).replace(/^["-]+/, "");
      const matching = items.filter(({ label }) => label.includes(typed));

      const offered = matching.map(({ kind, usage = "common", label, snippet, description }) => {
        const item =
          kind !== "setting"
            ? new vscode.CompletionItem({ label, description }, vscode.CompletionItemKind.Value)
            : new vscode.CompletionItem(label, vscode.CompletionItemKind.Property);
        item.documentation = description;
        item.insertText = new vscode.SnippetString(snippet);
        item.filterText = quote + label;
        item.range = range;
        if (commaAt !== undefined)
          item.additionalTextEdits = [vscode.TextEdit.insert(document.positionAt(commaAt), ",")];
        item.sortText = `${USAGE_ORDER[usage]}${label}`;
        if (usage === "replaced") item.tags = [vscode.CompletionItemTag.Deprecated];
        return item;
      });
      return new vscode.CompletionList(offered, true);
    },
  };

  return vscode.languages.registerCompletionItemProvider({ pattern: "**/*" }, provider, '"');
}

/** Code lenses over a file's datacenter or seeds: its lane, and what the lane could merge with. */
export function registerCodeLenses(linting: Linting): vscode.Disposable {
  const changes = new vscode.EventEmitter<void>();
  const listening = linting.onFleet(() => changes.fire());

  const provider = vscode.languages.registerCodeLensProvider(
    { pattern: "**/*" },
    {
      onDidChangeCodeLenses: changes.event,
      provideCodeLenses(document): vscode.CodeLens[] {
        const path = pathOf(document.uri);
        const { fleet } = linting;
        if (path === undefined || fleet === undefined || !readLintSettings().codeLens) return [];

        const lanes = new Map(fleet.lanes.map((lane) => [lane.id, lane]));
        const live = new Map(fleet.live.map((lane) => [lane.laneId, lane]));
        return fleet.lenses
          .filter((lens) => lens.path === path)
          .flatMap((lens) => lensesOf(lens, lanes.get(lens.laneId), live.get(lens.laneId)));
      },
    },
  );

  return vscode.Disposable.from(provider, listening, changes);
}

function lensesOf(
  lens: LaneLens,
  lane: LaneSummary | undefined,
  live: LiveLane | undefined,
): vscode.CodeLens[] {
  if (lane === undefined) return [];

  const { path } = lens;
  const { start } = toRange(lens);
  const line = new vscode.Range(start, start);
  const name = lane.site === "" || lane.site === lane.name ? lane.name : t`${lane.name} of ${lane.site}`;
  const commands: vscode.Command[] = [];

  if (live !== undefined) {
    const alive = t`${live.alive} alive now`;
    const title = live.isMatch ? alive : `$(warning)\u00a0${alive}, ${live.text}`;
    commands.push({ title, command: COMMANDS.lintAgainstPool });
  }

  // Of several conflicts, prefer one that this file causes.
  const conflict = lane.conflicts.find(({ here }) => here.path === path) ?? lane.conflicts[0];
  if (conflict !== undefined) {
    const title = `$(warning)\u00a0${t`could merge with ${conflict.otherName}`}`;
    commands.push({ title, command: LINT_ACTIONS.showConflict, arguments: [conflict] });
  }

  // The name alone would only repeat the line below it.
  if (commands.length === 0) return [];
  const named = { title: name, command: `${VIEWS.agentConfigs}.focus` };
  return [named, ...commands].map((command) => new vscode.CodeLens(line, command));
}

const HCL_FILE = /\.(?:hcl|nomad|consul)$/i;

/** Colours HCL where no installed extension does: VS Code itself shows it as plain text. */
export function registerHclLanguage(): vscode.Disposable {
  // Handle each document once, so that a user who switches back to Plain Text keeps it.
  const seen = new WeakSet<vscode.TextDocument>();
  const take = (document: vscode.TextDocument): void => {
    if (document.languageId !== "plaintext" || !HCL_FILE.test(document.uri.path) || seen.has(document))
      return;
    seen.add(document);
    // It fails if the document was closed meanwhile, and then there is nothing to colour.
    vscode.languages.setTextDocumentLanguage(document, HCL).then(undefined, () => undefined);
  };
  vscode.workspace.textDocuments.forEach(take);
  return vscode.workspace.onDidOpenTextDocument(take);
}
