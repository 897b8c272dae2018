/**
 * The ways in which commands hand generated output, such as firewall rules or a diagnosis, to the user: as an unsaved
 * editor tab (`openDocument`), as files on disk (`saveFiles`, `writeInFolder`), in a pool's dashboard (`showResult`),
 * or as a read-only Markdown page (`ReportPages`). Nothing is overwritten by accident: if `rules.sh` exists, the new
 * tab is named `rules-2.sh`.
 */
import { homedir } from "node:os";
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { decodeText } from "../../engine/index.ts";
import type { ShownResult } from "../../webview/protocol.ts";
import { COMMANDS, HCL } from "../contributions.ts";
import { showInformation } from "./showMessage.ts";
import { loadTools } from "../tools.ts";

interface MadeFile {
  /** Such as `rules.sh`: the tab's title, and the file name that VS Code suggests when the user saves. */
  readonly name: string;
  readonly languageId: string;
  readonly text: string;
}

/**
 * The latest call of `openDocument`. Calls run one after another, because a name counts as taken only once its tab is
 * open.
 */
let last: Promise<void> = Promise.resolve();

/**
 * Opens the text in a new, unsaved tab. If no installed extension knows its language, it is shown as plain text, or
 * as HCL in the case of Terraform.
 */
export function openDocument(file: MadeFile): Promise<void> {
  last = last.catch(() => undefined).then(() => open(file));
  return last;
}

async function open({ name, languageId, text }: MadeFile): Promise<void> {
  const known = await vscode.languages.getLanguages();
  const empty = await vscode.workspace.openTextDocument(await unusedUri(name));
  const edit = new vscode.WorkspaceEdit();
  edit.insert(empty.uri, new vscode.Position(0, 0), text);
  await vscode.workspace.applyEdit(edit);
  const plain = languageId === "terraform" ? HCL : "plaintext";
  const document = await vscode.languages.setTextDocumentLanguage(
    empty,
    known.includes(languageId) ? languageId : plain,
  );
  await vscode.window.showTextDocument(document, { preview: false });
}

/**
 * Saves the files in a new folder, so that nothing is overwritten: in the workspace, or without one,
 * where the user picks. Returns the folder; undefined if the user canceled.
 */
export async function saveFiles(name: string, files: readonly MadeFile[]): Promise<vscode.Uri | undefined> {
  const workspace = vscode.workspace.workspaceFolders?.[0]?.uri;
  const parent = workspace ?? (await askForParent(name));
  if (parent === undefined) return undefined;
  let folder = vscode.Uri.joinPath(parent, name);
  for (let count = 2; await exists(folder); count += 1)
    folder = vscode.Uri.joinPath(parent, `${name}-${count}`);
  await writeInFolder(folder, files);
  void showInformation(t`Saved ${files.map((file) => file.name).join(", ")} in ${folder.fsPath}.`);
  return folder;
}

async function askForParent(name: string): Promise<vscode.Uri | undefined> {
  const chosen = await vscode.window.showOpenDialog({
    title: t`Create the folder ${name} in`,
    openLabel: t`Save Here`,
    defaultUri: usualFolder(),
    canSelectFolders: true,
    canSelectFiles: false,
  });
  return chosen?.[0];
}

interface FileToWrite extends Pick<MadeFile, "name" | "text"> {
  /** To overwrite an existing file, the text that it is expected to contain. A local file with any other text is kept. */
  readonly replaces?: string | undefined;
}

/** Throws rather than replace a file that the caller didn't expect. On a local disk, writes all files or none. */
export async function writeInFolder(folder: vscode.Uri, files: readonly FileToWrite[]): Promise<void> {
  const located = files.map((file) => ({ ...file, uri: vscode.Uri.joinPath(folder, file.name) }));
  if (folder.scheme !== "file") {
    // Node can't reach a virtual workspace, so its provider writes the files.
    for (const { uri, replaces } of located)
      if (replaces === undefined && (await exists(uri))) throw new Error(t`${uri.path} exists already.`);
    for (const { uri, text } of located) await vscode.workspace.fs.writeFile(uri, Buffer.from(text));
    return;
  }

  const { generatedFile, writeFiles } = await loadTools();
  const written = writeFiles(
    located.map(({ uri, text, replaces }) => ({
      ...generatedFile(uri.fsPath, text),
      whyKeep: (existing) => (decodeText(existing) === replaces ? undefined : t`there is a file already`),
    })),
    { createFolders: true },
  );
  if (!written.ok) throw new Error(written.error.message);
}

function usualFolder(): vscode.Uri {
  return vscode.workspace.workspaceFolders?.[0]?.uri ?? vscode.Uri.file(homedir());
}

/**
 * An `untitled:` URI for `rules.sh`, or for `rules-2.sh` if a file or tab has that name. It looks at tabs rather than
 * open documents, because a tab that VS Code hasn't restored yet after a reload has no document.
 */
async function unusedUri(name: string): Promise<vscode.Uri> {
  const tabs = vscode.window.tabGroups.all.flatMap((group) => group.tabs);
  const taken = new Set(
    tabs.map(({ input }) => (input instanceof vscode.TabInputText ? input.uri.path : undefined)),
  );
  const folder = usualFolder();
  const end = name.lastIndexOf(".");
  for (let count = 1; ; count += 1) {
    const numbered = count === 1 ? name : `${name.slice(0, end)}-${count}${name.slice(end)}`;
    const file = vscode.Uri.joinPath(folder, numbered);
    if (!taken.has(file.path) && !(await exists(file))) return file.with({ scheme: "untitled" });
  }
}

export function exists(file: vscode.Uri): Thenable<boolean> {
  return vscode.workspace.fs.stat(file).then(
    () => true,
    () => false,
  );
}

/**
 * Shows the result of a health check, or of a test of firewall rules (`isolation`), on the page of the pool's dashboard
 * where it belongs.
 */
export async function showResult(poolId: string, result: ShownResult): Promise<void> {
  const page = result.of === "isolation" ? "separate" : "overview";
  await vscode.commands.executeCommand(COMMANDS.openDashboard, { poolId, page, result });
}

export const REPORT_SCHEME = "lanekeeper-report";
/** How many pages are kept; the tabs of older ones lose their text. */
const PAGES_MAX = 20;

/** Shows generated texts read-only, such as a diagnosis in VS Code's Markdown preview. The texts are kept in memory only. */
export class ReportPages implements vscode.Disposable {
  private readonly pages = new Map<string, string>();
  private readonly registration: vscode.Disposable;
  private count = 0;

  constructor() {
    this.registration = vscode.workspace.registerTextDocumentContentProvider(REPORT_SCHEME, {
      provideTextDocumentContent: ({ path }) =>
        this.pages.get(path) ?? t`This result is no longer available. Run the command again.`,
    });
  }

  /** Opens a new page, beside the active text editor if there is one. */
  async open(title: string, markdown: string): Promise<void> {
    const uri = this.add((count) => `/${title} ${count}.md`, markdown);
    await vscode.workspace.openTextDocument(uri);
    const isTextShown = vscode.window.activeTextEditor !== undefined;
    const command = isTextShown ? "markdown.showPreviewToSide" : "markdown.showPreview";
    await vscode.commands.executeCommand(command, uri);
  }

  /** Shows a file that is kept elsewhere, such as a rule set's `undo.sh`. Unlike a draft, it closes without a question. */
  async openFile({ name, text }: Pick<MadeFile, "name" | "text">): Promise<void> {
    const uri = this.add((count) => `/${count}/${name}`, text);
    await vscode.window.showTextDocument(uri, { preview: false });
  }

  private add(pathOf: (count: number) => string, text: string): vscode.Uri {
    this.count += 1;
    const uri = vscode.Uri.from({ scheme: REPORT_SCHEME, path: pathOf(this.count) });
    this.pages.set(uri.path, text);
    for (const oldest of this.pages.keys()) if (this.pages.size > PAGES_MAX) this.pages.delete(oldest);
    return uri;
  }

  /** Whether the URI is that of one of these pages. */
  owns({ scheme }: vscode.Uri): boolean {
    return scheme === REPORT_SCHEME;
  }

  dispose(): void {
    this.registration.dispose();
  }
}
