/** The commands of linting, and what the quick fixes and lenses call. */
import * as vscode from "vscode";
import {
  decodeText,
  type FindingLocation,
  type FindingStart,
  type LaneConflict,
} from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";
import { COMMANDS, CONTEXTS, LINT_ACTIONS, SETTINGS, VIEWS } from "../contributions.ts";
import { exists, writeInFolder, type ReportPages } from "../workbench/documents.ts";
import { NeedsFirst, onCommand, setContext } from "../workbench/log.ts";
import { askText, showStatusMessage, pickOne } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { lintingIsOff, readLintSettings } from "../workbench/settings.ts";
import { loadTools } from "../tools.ts";
import { pathOf, toRange, uriOf, type Linting } from "./linting.ts";
import { NEW_CONFIG, suppressionComment, withOverride } from "./overrides.ts";

const BASELINE = "lanekeeper-baseline.json";

/** Where a finding begins, counted from 0. */
interface EditorStart {
  readonly path: string;
  readonly range: { readonly startLine: number; readonly startColumn: number };
}

export function registerLintCommands({ linting, extension, reports }: Services): void {
  onCommand(COMMANDS.lintWorkspace, () => lintWorkspace(linting));
  onCommand(COMMANDS.lintFile, () => lintFile(linting));
  onCommand(COMMANDS.lintShowRule, (rule?: string) => showRule(extension.extensionUri, rule));
  onCommand(COMMANDS.lintCreateConfig, () => createConfig(linting));
  onCommand(COMMANDS.lintCreateBaseline, () => createBaseline(linting));
  onCommand(COMMANDS.lintRehearse, () => rehearse(linting, reports));
  onCommand(LINT_ACTIONS.addToBaseline, ({ path, range }: EditorStart) =>
    createBaseline(linting, { path, line: range.startLine + 1, column: range.startColumn + 1 }),
  );
  onCommand(LINT_ACTIONS.suppress, suppress);
  onCommand(LINT_ACTIONS.override, (path: string, rule: string) => addOverride(linting, path, rule));
  onCommand(LINT_ACTIONS.showConflict, showConflict);
  onCommand(LINT_ACTIONS.showPlace, (location: FindingLocation) => show(location, vscode.ViewColumn.Active));
}

async function lintWorkspace(linting: Linting): Promise<void> {
  requireLinting();
  if ((vscode.workspace.workspaceFolders ?? []).length === 0)
    throw new NeedsFirst(
      t`No folder is open. Open the folder with your agent configs.`,
      t`Open Folder…`,
      "vscode.openFolder",
    );

  linting.restart();
  await linting.whenRead();

  const { lanes, fileCount, gapCount } = linting.fleet ?? { lanes: [], fileCount: 0, gapCount: 0 };
  // An empty list of problems would look like a clean result.
  if (fileCount === 0)
    throw new NeedsFirst(
      t`No agent configs found in this workspace, so nothing was checked.`,
      t`Choose Files`,
      "workbench.action.openSettings",
      [`lanekeeper.${SETTINGS.lintFiles}`],
    );

  setContext(CONTEXTS.hasLinted, true);
  await vscode.commands.executeCommand("workbench.action.problems.focus");
  const findings = [...linting.allFindings()].flatMap((file) => file.findings);
  const text = t`${countText(findings.length, "finding")} in ${countText(fileCount, "file")} of ${countText(lanes.length, "pool")}`;
  showStatusMessage(gapCount === 0 ? text : t`${text}. ${gapCount}{1 place|# places} could not be checked.`);
}

async function lintFile(linting: Linting): Promise<void> {
  requireLinting();
  const document = vscode.window.activeTextEditor?.document;
  const path = document === undefined ? undefined : pathOf(document.uri);
  if (document === undefined || path === undefined) {
    throw new Error(
      t`Open a file of the workspace first. It is checked together with the other agents' files.`,
    );
  }

  if (!(await linting.lint(document)))
    throw new Error(
      t`${path} isn't recognized as an agent config. To check it anyway, add it to lanekeeper.lint.files.`,
    );

  const count = linting.findingsOf(path)?.findings.length ?? 0;
  const { lanes, unnamedFiles } = linting.fleet ?? {};
  const isRead =
    lanes?.some(({ files }) => files.includes(path)) === true || unnamedFiles?.includes(path) === true;
  showStatusMessage(
    count > 0 || isRead
      ? t`${countText(count, "finding")} in ${path}`
      : t`No agent config was read from ${path}. It may be ignored, or outside lanekeeper.lint.files.`,
  );
}

function requireLinting(): void {
  if (!readLintSettings().enable) throw lintingIsOff();
}

async function showRule(extensionUri: vscode.Uri, rule?: string): Promise<void> {
  const id = rule ?? (await chooseRule());
  if (id === undefined) return;
  const page = vscode.Uri.joinPath(extensionUri, "engine", "lint", "rules", `${id}.md`);
  await vscode.workspace.fs.stat(page).then(undefined, () => {
    throw new Error(t`There is no page about ${id}.`);
  });
  await vscode.commands.executeCommand("markdown.showPreview", page);
}

async function chooseRule(): Promise<string | undefined> {
  const { HOUSEKEEPING, RULES } = await loadTools();
  const items = [...HOUSEKEEPING, ...RULES].map(({ id, code, summary }) => ({
    label: id,
    description: code,
    detail: textOf(summary),
  }));
  const placeHolder = t`Which rule?`;
  return (await pickOne(items, { placeHolder, matchOnDescription: true, matchOnDetail: true }))?.label;
}

/** The config that the linter reads, which may be a `.yml` or in a parent folder. A new file would hide that one. */
async function configFor(linting: Linting, path = ""): Promise<{ uri: vscode.Uri; glob: string }> {
  const config = await linting.ask()?.configFor(path);
  const uri = config && uriOf(config.path);
  return { uri: uri ?? inWorkspace(readLintSettings().configFile), glob: config?.glob ?? path };
}

async function createConfig(linting: Linting): Promise<void> {
  const { uri } = await configFor(linting);
  if (!(await exists(uri))) await writeFile(uri, NEW_CONFIG);
  await vscode.window.showTextDocument(uri);
}

/** Writes a new baseline, or adds the findings at `add` to it. Also sets `lint.baseline` if that is unset. */
async function createBaseline(linting: Linting, add?: FindingStart): Promise<void> {
  requireLinting();
  const text = await linting.ask()?.baselineText(add);
  if (text === undefined) throw new Error(t`The linter didn't answer. The log has the reason.`);
  const { baseline } = readLintSettings();
  const name = baseline === "" ? BASELINE : baseline;
  const uri = inWorkspace(name);
  const before = (await exists(uri)) ? decodeText(await vscode.workspace.fs.readFile(uri)) : undefined;
  const problem = before === undefined ? undefined : await whyKeepFile(before, add !== undefined);
  if (problem !== undefined) throw new Error(`${name}: ${problem}`);
  if (baseline === "" && !(await maySetBaseline(name))) return;
  await writeFile(uri, text, before);
  const section = vscode.workspace.getConfiguration("lanekeeper");
  if (baseline === "")
    await section.update(SETTINGS.lintBaseline, name, vscode.ConfigurationTarget.Workspace);
  linting.restart();
}

/** Asks before changing the workspace's settings, which are often shared with a team. */
async function maySetBaseline(name: string): Promise<boolean> {
  const create = {
    label: t`Create ${name}`,
    detail: t`Also sets lanekeeper.lint.baseline in this workspace's settings.`,
  };
  const placeHolder = t`Findings in a baseline are no longer shown`;
  return (await pickOne([create, { label: t`Cancel` }], { placeHolder })) === create;
}

function writeFile(uri: vscode.Uri, text: string, replaces?: string): Promise<void> {
  const name = uri.path.slice(uri.path.lastIndexOf("/") + 1);
  return writeInFolder(vscode.Uri.joinPath(uri, ".."), [{ name, text, replaces }]);
}

/**
 * Why the file must not be replaced: it isn't a baseline that this release can read, or adding to it would
 * lose its entries.
 */
async function whyKeepFile(text: string, isAddedTo: boolean): Promise<string | undefined> {
  const { whyKeepBaseline, readBaseline } = await loadTools();
  const known = readBaseline(text);
  return isAddedTo && !known.ok ? known.error : whyKeepBaseline(text);
}

/** Rehearses the workspace in the linter's thread, and opens the result next to the editor. */
async function rehearse(linting: Linting, reports: ReportPages): Promise<void> {
  requireLinting();
  linting.start();
  if (linting.fleet === undefined) await linting.whenRead();
  const progress = { location: { viewId: VIEWS.agentConfigs } };
  const played = await vscode.window.withProgress(progress, async () => linting.ask()?.rehearse());
  if (played === undefined) throw new Error(t`The linter didn't answer. The log has the reason.`);
  await reports.open(t`Rehearsal`, played.markdown);
  showStatusMessage(t`Rehearsal: ${played.verdict}`);
}

async function suppress(uri: vscode.Uri, line: number, rule: string): Promise<void> {
  const reason = await askText({
    title: t`Disable ${rule} for this line`,
    prompt: t`Why is this OK here? The reason is saved in the comment.`,
  });
  if (reason === undefined) return;
  const document = await vscode.workspace.openTextDocument(uri);
  const edit = new vscode.WorkspaceEdit();
  const comment = suppressionComment(document.lineAt(line).text, rule, reason);
  edit.insert(uri, new vscode.Position(line, 0), comment);
  await vscode.workspace.applyEdit(edit);
}

async function addOverride(linting: Linting, path: string, rule: string): Promise<void> {
  const { uri, glob } = await configFor(linting, path);
  const edit = new vscode.WorkspaceEdit();
  const isNew = !(await exists(uri));
  if (isNew) edit.createFile(uri);
  const document = isNew ? undefined : await vscode.workspace.openTextDocument(uri);
  const text = document?.getText() ?? "";
  const whole = new vscode.Range(0, 0, document?.lineCount ?? 0, 0);
  const { checkConfigVersion, parseYaml } = await loadTools();
  const tree = parseYaml(text);
  const newer = checkConfigVersion(tree);
  if (newer !== undefined) throw new Error(`${vscode.workspace.asRelativePath(uri)}: ${newer.message}`);
  edit.replace(uri, whole, withOverride(text, tree, glob, rule));
  await vscode.workspace.applyEdit(edit);
  await vscode.window.showTextDocument(uri);
}

/** Opens both locations side by side. */
async function showConflict({ here, there }: LaneConflict): Promise<void> {
  await show(here, vscode.ViewColumn.One);
  await show(there, vscode.ViewColumn.Two);
}

async function show(location: FindingLocation, viewColumn: vscode.ViewColumn): Promise<void> {
  const { path } = location;
  const uri = uriOf(path);
  if (uri === undefined) throw new Error(t`${path} is no longer in the workspace.`);
  await vscode.window.showTextDocument(uri, { viewColumn, selection: toRange(location), preview: false });
}

function inWorkspace(name: string): vscode.Uri {
  const folder = vscode.workspace.workspaceFolders?.[0];
  if (folder === undefined) throw new NeedsFirst(t`No folder is open.`, t`Open Folder…`, "vscode.openFolder");
  return vscode.Uri.joinPath(folder.uri, name);
}
