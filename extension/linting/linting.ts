/**
 * Keeps the linter's findings for diagnostics, quick fixes, lenses and the Agent Configs view. The linter
 * runs in a thread, which reads files itself; documents with unsaved edits are sent to it.
 */
import * as vscode from "vscode";
import {
  decodeText,
  type EditorJoinLine,
  type FileFindings,
  type FindingLocation,
  type FleetSummary,
  type JoinLines,
  type LintCommand,
  type LintQuestions,
  type LintReply,
  type LintRoot,
  type LivePool,
  type MergedPool,
  type RehearsalPage,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { Log } from "../workbench/log.ts";
import { readLintSettings } from "../workbench/settings.ts";
import { showWarning } from "../workbench/showMessage.ts";
import { Thread } from "../thread.ts";
import { changedPath, folderPrefixes, isLintedName, nameInFolder, SEARCHED } from "./fileNames.ts";

/** Longer texts aren't agent configs. */
const TEXT_LENGTH_MAX = 2_097_152;
/** How many files are read through VS Code if the workspace is not on disk. */
const VIRTUAL_FILES_MAX = 5_000;
/** How long a command waits for the first reading of the workspace, ms. */
const READING_MS_MAX = 30_000;
/** Restarts after a crash before linting stays off. */
const CRASHES_MAX = 3;

type LintWorker = Thread<LintCommand, LintReply, LintQuestions>;

export class Linting implements vscode.Disposable {
  private readonly findingsChanges = new vscode.EventEmitter<readonly string[]>();
  private readonly fleetChanges = new vscode.EventEmitter<undefined>();
  /** Paths whose findings changed. */
  readonly onFindings = this.findingsChanges.event;
  readonly onFleet = this.fleetChanges.event;
  private readonly files = new Map<string, FileFindings>();
  private readonly subscriptions: vscode.Disposable[] = [];
  private thread: LintWorker | undefined;
  private crashes = 0;
  /** Reads of a virtual workspace run one after another, so that an older text can't replace a newer one. */
  private virtualReads = Promise.resolve();
  private settings = readLintSettings();
  /** The current state of the attached pools; empty while the setting is off. */
  private livePools: readonly LivePool[] = [];
  fleet: FleetSummary | undefined;

  constructor(
    private readonly scriptPath: string,
    private readonly log: Log,
  ) {
    const watcher = vscode.workspace.createFileSystemWatcher("**/*");
    this.subscriptions.push(
      watcher,
      watcher.onDidCreate((uri) => this.fileChanged(uri)),
      watcher.onDidChange((uri) => this.fileChanged(uri)),
      watcher.onDidDelete((uri) => this.fileChanged(uri)),
      vscode.workspace.onDidOpenTextDocument((document) => this.take(document)),
      // A document that is not dirty after a change was reverted, or changed on disk.
      vscode.workspace.onDidChangeTextDocument(
        ({ document }) => (this.settings.run === "onType" || !document.isDirty) && this.take(document),
      ),
      vscode.workspace.onDidSaveTextDocument((document) => this.take(document)),
      vscode.workspace.onDidCloseTextDocument(({ uri }) => this.useSaved(uri)),
      vscode.workspace.onDidChangeWorkspaceFolders(() => {
        // The paths of all files depend on the folders.
        this.stop();
        this.start();
      }),
      vscode.workspace.onDidGrantWorkspaceTrust(() => this.thread && this.restart()),
      vscode.workspace.onDidChangeConfiguration((event) => {
        if (event.affectsConfiguration("lanekeeper.lint")) this.restart();
      }),
    );
  }

  get state(): "off" | "reading" | "ready" {
    if (!this.settings.enable) return "off";
    return this.fleet === undefined ? "reading" : "ready";
  }

  /** Begins to lint, unless it does already or is switched off. */
  start(): void {
    if (this.thread === undefined && this.settings.enable && lintRoots().length > 0) this.begin();
  }

  /** Reads everything again with the present settings; until that is done, the old findings stay. */
  restart(): void {
    this.settings = readLintSettings();
    if (!this.settings.enable) return this.stop();
    if (this.thread === undefined) return this.start();
    this.sendStart(this.thread);
  }

  /** Resolves after the next complete lint round, or immediately if the linter isn't running. */
  async whenRead(): Promise<void> {
    if (this.thread === undefined) return;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        listening.dispose();
        clearTimeout(timer);
        resolve();
      };
      const listening = this.onFleet(() => this.fleet !== undefined && done());
      const timer = setTimeout(done, READING_MS_MAX);
    });
  }

  findingsOf(path: string): FileFindings | undefined {
    return this.files.get(path);
  }

  allFindings(): Iterable<FileFindings> {
    return this.files.values();
  }

  /** Whether the findings of a file are for the text that the editor has now. */
  isCurrent(path: string): boolean {
    const uri = uriOf(path)?.toString();
    const document = vscode.workspace.textDocuments.find((one) => one.uri.toString() === uri);
    if (document === undefined) return true;
    const version = this.files.get(path)?.version;
    return version === undefined ? !document.isDirty : version === document.version;
  }

  /** The thread's query interface. Starts the thread if needed; undefined while linting is off. */
  ask(): LintQuestions | undefined {
    this.start();
    return this.thread?.ask;
  }

  /** Rehearses a runbook from the text of its journal. Starts a temporary thread if linting is off. */
  async rehearseUnmix(journal: string): Promise<RehearsalPage | undefined> {
    this.start();
    const onCrash = (reason: string): void => this.log.error(`The rehearsal stopped: ${reason}.`);
    const thread = this.thread ?? startLinter(this.scriptPath, () => undefined, onCrash);
    const played = await thread.ask.rehearseUnmix(journal);
    if (thread !== this.thread) await thread.kill();
    return played;
  }

  /**
   * The config lines that join the sides of `pool`; undefined if the workspace has no agent configs. Uses the current
   * text of `document`, regardless of `lint.run`.
   */
  async joinLines(
    pool: MergedPool,
    document?: vscode.TextDocument,
  ): Promise<JoinLines<EditorJoinLine> | undefined> {
    if (document !== undefined && !(await this.lint(document))) return undefined;
    return (this.fleet?.fileCount ?? 0) === 0 ? undefined : this.ask()?.joinLines(pool);
  }

  /**
   * Lints a document's current text, regardless of `lint.run`. False if its name or size rules it out as an
   * agent config.
   */
  async lint(document: vscode.TextDocument): Promise<boolean> {
    this.start();
    if (!this.take(document)) return false;
    // This message always starts a new round, even without pools and if `lanekeeper.yaml` ignores the file.
    this.thread?.send({ kind: "live", pools: this.livePools });
    await this.whenRead();
    return true;
  }

  private take(document: vscode.TextDocument): boolean {
    const config = configOf(document);
    if (config === undefined || this.thread === undefined) return false;
    if (document.isDirty) this.thread.send({ kind: "text", ...config, version: document.version });
    else this.useSaved(document.uri);
    return true;
  }

  /** Compares files with these pools until the next call. */
  useLive(pools: readonly LivePool[]): void {
    if (pools.length === 0 && this.livePools.length === 0) return;
    this.livePools = pools;
    this.thread?.send({ kind: "live", pools });
  }

  dispose(): void {
    void this.thread?.kill();
    vscode.Disposable.from(...this.subscriptions, this.findingsChanges, this.fleetChanges).dispose();
  }

  private begin(): void {
    const thread = startLinter(
      this.scriptPath,
      (reply) => this.handle(reply),
      (reason) => this.crashed(reason),
    );
    this.thread = thread;
    this.fleetChanges.fire(undefined);
    this.sendStart(thread);
    if (this.livePools.length > 0) thread.send({ kind: "live", pools: this.livePools });
    for (const document of vscode.workspace.textDocuments) this.take(document);
  }

  private sendStart(thread: LintWorker): void {
    const roots = lintRoots();
    const { configFile, baseline, files } = this.settings;
    const prefix = roots[0]?.prefix ?? "";
    const inFirst = (name: string): string => (name === "" ? "" : prefix + name);
    thread.send({
      kind: "start",
      start: {
        roots,
        configFile: inFirst(configFile),
        baseline: inFirst(baseline),
        files,
        isTrusted: vscode.workspace.isTrusted,
      },
    });
    for (const { uri } of vscode.workspace.workspaceFolders ?? [])
      if (uri.scheme !== "file") this.fileChanged(uri);
  }

  private handle(reply: LintReply): void {
    if (reply.kind === "findings") {
      for (const file of reply.files) {
        if (file.findings.length === 0) this.files.delete(file.path);
        else this.files.set(file.path, file);
      }
      this.findingsChanges.fire(reply.files.map(({ path }) => path));
    } else if (reply.kind === "fleet") {
      this.fleet = reply.fleet;
      this.fleetChanges.fire(undefined);
    } else if (reply.kind === "trouble") this.log.warn(reply.message);
  }

  private stop(): void {
    void this.thread?.kill();
    this.thread = undefined;
    const paths = [...this.files.keys()];
    this.files.clear();
    this.fleet = undefined;
    this.findingsChanges.fire(paths);
    this.fleetChanges.fire(undefined);
  }

  private crashed(reason: string): void {
    this.log.error(`The linter stopped: ${reason}.`);
    this.stop();
    this.crashes += 1;
    if (this.crashes <= CRASHES_MAX) this.begin();
  }

  /** A file or folder was created, changed or deleted. */
  private fileChanged(uri: vscode.Uri): void {
    const { thread } = this;
    const path = pathOf(uri);
    const changed = path === undefined ? undefined : changedPath(path);
    if (changed === undefined || thread === undefined) return;
    if (uri.scheme === "file") return thread.send({ kind: "changed", path: changed });

    this.virtualReads = this.virtualReads
      .then(async () => thread.send({ kind: "files", path: changed, texts: await readVirtual(changed) }))
      .catch((cause: unknown) => this.log.warn(`${changed} was not checked: ${String(cause)}`));
  }

  /** The document has no unsaved edits any more. */
  private useSaved(uri: vscode.Uri): void {
    const path = pathOf(uri);
    if (path === undefined || !isLintedName(path)) return;
    if (uri.scheme !== "file") this.fileChanged(uri);
    this.thread?.send({ kind: "read", path });
  }
}

/** The thread reads only from disk, so the files at or below a path of a virtual workspace are read here. */
async function readVirtual(path: string): Promise<Map<string, string>> {
  const texts = new Map<string, string>();
  for (const uri of await virtualFilesAt(path)) {
    const name = pathOf(uri);
    if (name === undefined || !isLintedName(name)) continue;
    const bytes = await vscode.workspace.fs.readFile(uri).then(undefined, () => undefined);
    if (bytes !== undefined) texts.set(name, decodeText(bytes));
  }
  return texts;
}

async function virtualFilesAt(path: string): Promise<vscode.Uri[]> {
  const uri = uriOf(path);
  const stats = uri && (await vscode.workspace.fs.stat(uri).then(undefined, () => undefined));
  if (uri === undefined || stats === undefined) return [];
  if ((stats.type & vscode.FileType.Directory) === 0) return [uri];

  const pattern = new vscode.RelativePattern(uri, SEARCHED);
  const uris = await vscode.workspace.findFiles(pattern, "**/node_modules/**", VIRTUAL_FILES_MAX);
  if (uris.length === VIRTUAL_FILES_MAX)
    void showWarning(
      t`Lanekeeper lints only ${VIRTUAL_FILES_MAX} files of a virtual workspace. Clone it to lint all.`,
    );
  return uris;
}

/** `onCrash` is called at most once, with the reason, if the thread ends by itself. */
function startLinter(
  script: string,
  onReply: (reply: LintReply) => void,
  onCrash: (reason: string) => void,
): LintWorker {
  const thread: LintWorker = new Thread(script, onReply, (reason) => {
    if (reason !== undefined) onCrash(reason);
  });
  // Linting never keeps the editor from closing.
  thread.unref();
  return thread;
}

/** The workspace folders. If there are several, each relative path is prefixed with its folder's name. */
function lintRoots(): LintRoot[] {
  return roots().map(({ uri, prefix }) => ({
    folder: uri.scheme === "file" ? uri.fsPath : undefined,
    prefix,
  }));
}

/** Undefined if its name or size rules the document out as an agent config. */
export function configOf(document: vscode.TextDocument): { path: string; text: string } | undefined {
  const path = pathOf(document.uri);
  if (path === undefined || !isLintedName(path)) return undefined;
  const text = document.getText();
  return text.length > TEXT_LENGTH_MAX ? undefined : { path, text };
}

/** The linter's path for a URI; undefined outside the workspace. */
export function pathOf(uri: vscode.Uri): string | undefined {
  const folder = vscode.workspace.getWorkspaceFolder(uri);
  if (folder === undefined || uri.scheme !== folder.uri.scheme) return undefined;
  const prefix = roots()[folder.index]?.prefix ?? "";
  return prefix + nameInFolder(folder.uri.path, uri.path);
}

export function uriOf(name: string): vscode.Uri | undefined {
  const root = roots().find(({ prefix }) => name.startsWith(prefix));
  return root === undefined ? undefined : vscode.Uri.joinPath(root.uri, name.slice(root.prefix.length));
}

/** The linter counts from 1, VS Code from 0. */
export function toRange({ line, column, endLine, endColumn }: Omit<FindingLocation, "span">): vscode.Range {
  return new vscode.Range(line - 1, column - 1, endLine - 1, endColumn - 1);
}

function roots(): { readonly uri: vscode.Uri; readonly prefix: string }[] {
  const folders = vscode.workspace.workspaceFolders ?? [];
  const prefixes = folderPrefixes(folders.map(({ name }) => name));
  return folders.map(({ uri }, index) => ({ uri, prefix: prefixes[index] ?? "" }));
}
