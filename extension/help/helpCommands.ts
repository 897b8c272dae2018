/**
 * The handlers of four small commands: *Copy Diagnostics* (for a bug report), *Open Walkthrough*, *Show
 * Compatibility* (a page of the docs), and *Copy CI Snippet…* (to run the linter in a pipeline).
 */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { CI_SNIPPETS } from "./ciSnippets.ts";
import { COMMANDS, SETTINGS, WALKTHROUGH } from "../contributions.ts";
import { diagnosticsText } from "./diagnosticsText.ts";
import { onCommand } from "../workbench/log.ts";
import type { Sessions } from "../pools/sessions.ts";
import { chooseOne, showStatusMessage } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";

/** Settings whose values contain addresses, paths or names of pools. The diagnostics say only that these are "set". */
const PRIVATE: ReadonlySet<string> = new Set([
  SETTINGS.pools,
  SETTINGS.bindAddress,
  SETTINGS.lintFiles,
  SETTINGS.lintConfigFile,
  SETTINGS.lintBaseline,
  SETTINGS.recordingDirectory,
]);

export function registerSupport({ extension, sessions }: Services): void {
  onCommand(COMMANDS.copyDiagnostics, async () => {
    await vscode.env.clipboard.writeText(diagnose(extension, sessions));
    showStatusMessage(t`Diagnostics copied, without names or addresses`);
  });
  onCommand(COMMANDS.openWalkthrough, () => openWalkthrough(extension));
  onCommand(COMMANDS.showCompatibility, () =>
    vscode.commands.executeCommand(
      "markdown.showPreview",
      vscode.Uri.joinPath(extension.extensionUri, "extension", "docs", "compatibility.md"),
    ),
  );
  onCommand(COMMANDS.copyCiSnippet, copyCiSnippet);
}

/**
 * Closes any visible Welcome or Walkthrough tab first, because VS Code doesn't open a walkthrough while it shows
 * another one, as it does in a new window. The API gives such a tab no type, so it is recognized by its label.
 */
async function openWalkthrough({ id }: vscode.Extension<unknown>): Promise<void> {
  const shown = vscode.window.tabGroups.all.flatMap(({ activeTab }) => activeTab ?? []);
  await vscode.window.tabGroups.close(
    shown.filter(({ input, label }) => input === undefined && /^(Welcome|Walkthrough)/.test(label)),
  );
  await vscode.commands.executeCommand("workbench.action.openWalkthrough", `${id}#${WALKTHROUGH}`);
}

function diagnose({ packageJSON }: vscode.Extension<unknown>, sessions: Sessions): string {
  const manifest: unknown = packageJSON;
  const isVersioned = typeof manifest === "object" && manifest !== null && "version" in manifest;
  return diagnosticsText({
    versions: {
      Lanekeeper: isVersioned ? String(manifest.version) : "unknown",
      "VS Code": `${vscode.version}, ${vscode.env.appHost}, ${vscode.env.remoteName ?? "local"}`,
      Node: `${process.version}, ${process.platform} ${process.arch}`,
    },
    settings: changedSettings(),
    pools: sessions
      .list()
      .map(({ view, problem, role }) => ({ view, isMember: role === "member", problemKind: problem?.kind })),
  });
}

function changedSettings(): Record<string, unknown> {
  const section = vscode.workspace.getConfiguration("lanekeeper");
  const changed: Record<string, unknown> = {};
  for (const key of Object.values(SETTINGS)) {
    const value = section.get<unknown>(key);
    if (JSON.stringify(value) === JSON.stringify(section.inspect(key)?.defaultValue)) continue;
    changed[key] = PRIVATE.has(key) ? "set" : value;
  }
  return changed;
}

async function copyCiSnippet(): Promise<void> {
  const snippet = await chooseOne(CI_SNIPPETS, t`Where should the linter run?`, ({ label, detail }) => ({
    label,
    detail,
  }));
  if (snippet === undefined) return;
  await vscode.env.clipboard.writeText(snippet.text);
  showStatusMessage(t`Copied. Paste it into ${snippet.file}`);
}
