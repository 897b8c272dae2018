/**
 * The commands that diagnose text instead of a live pool, such as the output of `consul members` or an agent's log.
 * Each shows its result as a read-only Markdown page.
 *
 * - *Diagnose Pasted Output…* reads the selection, the open file or the clipboard.
 * - *Check for Merged Gossip Pools* reads the files that it is invoked on.
 * - *Name the Pools and Diagnose Again…* repeats the last diagnosis, after asking which pools there should be.
 *
 * Each pool in the user's answer is a "lane", written as for the command line's `--lane`: `dc1`, `10.4.0.0/16` or `dev-*`.
 * Members of two lanes in one member list mean that two pools have merged.
 */
import path from "node:path";
import * as vscode from "vscode";
import type { Diagnosis } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";
import { runCommandLine } from "./commandLine.ts";
import { COMMANDS } from "../contributions.ts";
import type { ReportPages } from "../workbench/documents.ts";
import { NeedsFirst, onCommand } from "../workbench/log.ts";
import { askText, cancellable } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";

/**
 * Diagnoses one fixed input, and can be called again with other lanes. `needsLanes` is true if the answer depends on
 * which members are meant to be one pool. Resolves with undefined if the user canceled.
 */
type Diagnoser = (
  lanes: readonly string[],
) => PromiseLike<{ markdown: string; needsLanes: boolean } | undefined>;

export function registerDiagnose({ reports, program }: Services): void {
  let last: Diagnoser | undefined;

  const show = async (diagnoser: Diagnoser, lanes: readonly string[] = []): Promise<void> => {
    last = diagnoser;
    const answer = await diagnoser(lanes);
    if (answer !== undefined) await reports.open(t`Diagnosis`, answer.markdown);
    if (answer?.needsLanes !== true || lanes.length > 0) return;
    throw new NeedsFirst(
      t`The answer depends on which members are meant to be one pool.`,
      t`Name the Pools…`,
      COMMANDS.diagnoseLanes,
    );
  };

  onCommand(COMMANDS.diagnose, async () => show(await textInFront(reports)));
  onCommand(COMMANDS.diagnoseFiles, (clicked: vscode.Uri, selected?: vscode.Uri[]) =>
    show((lanes) => diagnoseFiles(program, selected ?? [clicked], lanes)),
  );
  onCommand(COMMANDS.diagnoseLanes, async () => {
    const diagnoser = last ?? (await textInFront(reports));
    const lanes = await askLanes();
    if (lanes !== undefined) await show(diagnoser, lanes);
  });
}

async function askLanes(): Promise<string[] | undefined> {
  const { parseLane } = await loadTools();
  const lanesIn = (text: string): string[] => text.trim().split(/\s*\|\s*/);
  const text = await askText({
    title: t`Name the Pools`,
    prompt: t`The pools that are meant to be separate, with | between them. Name each by datacenter, IP range, or member names. Enter * if all are one pool`,
    placeHolder: "dc1 | dc2,dc3 | 10.4.0.0/16 | dev-*",
    validateInput: (value) =>
      lanesIn(value)
        .map(parseLane)
        .find((lane) => !lane.ok)?.error,
  });
  return text === undefined ? undefined : lanesIn(text);
}

/**
 * Tries the selection, the open file and the clipboard, and picks the first that contains a member list, a log or a
 * Raft configuration. If none does, it picks the first that isn't empty.
 */
async function textInFront(reports: ReportPages): Promise<Diagnoser> {
  const { diagnose, lintPasted } = await loadTools();
  let first: Diagnoser | undefined;
  for await (const source of textsInFront(reports)) {
    if (source.text.trim() === "") continue;
    const withoutLanes = diagnose([source], [], lintPasted);
    const diagnoser: Diagnoser = (lanes) => diagnoseText(source, lanes, withoutLanes);
    if (withoutLanes.read.lists + withoutLanes.read.logs + withoutLanes.read.raftConfigurations > 0)
      return diagnoser;
    first ??= diagnoser;
  }
  if (first !== undefined) return first;
  throw new NeedsFirst(
    t`Copy the output of consul members or serf members, or an agent's log, and run this command again.`,
    t`Open an Empty File`,
    "workbench.action.files.newUntitledFile",
  );
}

async function diagnoseText(
  source: { name: string; text: string },
  lanes: readonly string[],
  withoutLanes: Diagnosis,
) {
  const { diagnose, diagnosisMarkdown, lintPasted, markdownText, parseLane } = await loadTools();
  const declared = lanes.map(parseLane).flatMap((lane) => (lane.ok ? [lane.value] : []));
  const diagnosis = lanes.length === 0 ? withoutLanes : diagnose([source], declared, lintPasted);

  const page = diagnosisMarkdown(diagnosis);

  const { findings, censuses, question } = diagnosis;
  // Lanes are needed if a finding says to check them, or if nothing was found and a member list leaves a question open.
  const needsLanes =
    findings.some(({ checks }) => checks.includes("lanes")) ||
    (findings.length === 0 && (question !== undefined || censuses.some((census) => census.question)));
  return { markdown: `${t`Source: ${markdownText(source.name)}`}\n\n${page}`, needsLanes };
}

/** The texts that the user may mean, the likeliest first. Lanekeeper's own result pages are skipped. */
async function* textsInFront(reports: ReportPages): AsyncGenerator<{ name: string; text: string }> {
  const editor = vscode.window.activeTextEditor;
  if (editor !== undefined && !reports.owns(editor.document.uri)) {
    const { document, selection } = editor;
    yield { name: t`selection`, text: document.getText(selection) };
    yield { name: path.basename(document.fileName), text: document.getText() };
    // Don't fall back to the clipboard: the user would think that the result is about the selection.
    if (!selection.isEmpty) return;
  }
  yield { name: t`clipboard`, text: await vscode.env.clipboard.readText() };
}

/**
 * Diagnoses files by running `lanekeeper diagnose`, which can also read archives, data directories and very large
 * logs. Its output is shown as a code block. Resolves with undefined if the user canceled.
 */
function diagnoseFiles(
  program: string,
  files: readonly vscode.Uri[],
  lanes: readonly string[],
): ReturnType<Diagnoser> {
  const paths = files.map(({ fsPath }) => fsPath);
  return cancellable(t`Reading ${countText(paths.length, "file")}`, async (cancel) => {
    const stop = new AbortController();
    cancel.onCancellationRequested(() => stop.abort());
    const args = ["diagnose", "--verbose", ...lanes.map((lane) => `--lane=${lane}`), "--", ...paths];
    const { text } = await runCommandLine(program, args, { signal: stop.signal });
    return {
      markdown: `# ${t`Diagnosis`}\n\n${text.replace(/^/gm, "    ")}\n`,
      needsLanes: false,
    };
  });
}
