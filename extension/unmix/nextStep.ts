/** *Next Step…*: lists only what the user can run, verify or confirm in the current step. */
import * as vscode from "vscode";
import type { Action } from "../../engine/index.ts";
import { tools, type Tools } from "../tools.ts";
import type { RunbookActions } from "./runbookActions.ts";
import type { OpenRunbook } from "./runbooks.ts";
import { pickOne } from "../quickInput.ts";

interface Choice extends vscode.QuickPickItem {
  readonly run?: () => Promise<void>;
}

export async function nextStep(actions: RunbookActions, runbook: OpenRunbook): Promise<void> {
  const { board, isAttached } = runbook;
  const { current, check, alarm } = board;
  if (current === undefined) {
    void vscode.window.showInformationMessage(vscode.l10n.t("All steps of this runbook are done."));
    return;
  }
  const engine = await tools();
  const choices: Choice[] = [
    ...board.actions.map((action) => actionChoice(actions, runbook, action, engine)),
    ...(runbook.canVerify ? [verifyChoice(actions, runbook)] : []),
    ...wordChoices(actions, runbook),
    downChoice(actions, runbook),
  ];
  const title = `${current.title}: ${alarm === "" ? check.progress : alarm}`;
  const placeHolder = isAttached
    ? [...check.missing, current.doneWhen].join(" ")
    : vscode.l10n.t(
        "This pool isn't being observed, so Lanekeeper can't see finished steps. Observe it first.",
      );
  const chosen = await pickOne(choices, { title, placeHolder });
  await chosen?.run?.();
}

function actionChoice(
  actions: RunbookActions,
  { journal, seen }: OpenRunbook,
  action: Action,
  { actionKey, commandsOf }: Tools,
): Choice {
  const commands = commandsOf({ journal, seen, nowMs: Date.now() }, action);
  if (!commands.ok) return { label: vscode.l10n.t("Can't write these commands"), detail: commands.error };
  const { title, where } = commands.value;
  return {
    label: `$(terminal) ${title}`,
    detail: where,
    run: async () => {
      await actions.showCommands(journal.case.id, actionKey(action));
    },
  };
}

function verifyChoice(actions: RunbookActions, { journal }: OpenRunbook): Choice {
  return {
    label: `$(shield) ${vscode.l10n.t("Verify Isolation…")}`,
    detail: vscode.l10n.t(
      "Asks members of each side to ping the other side. Confirm the rules on every host first.",
    ),
    run: () => actions.verify(journal.case.id),
  };
}

function wordChoices(actions: RunbookActions, { journal, board, words }: OpenRunbook): Choice[] {
  const { current } = board;
  if (current === undefined) return [];
  return words.map((what) => ({
    label:
      what === "kept"
        ? `$(lock) ${vscode.l10n.t("Keep the Rules")}`
        : `$(check) ${vscode.l10n.t("Mark as Done")}`,
    detail:
      what === "kept"
        ? vscode.l10n.t("The rules stay on the hosts and keep the two pools apart.")
        : current.doneWhen,
    run: () => actions.say(journal.case.id, current.id, what),
  }));
}

function downChoice(actions: RunbookActions, { journal }: OpenRunbook): Choice {
  return {
    label: `$(debug-stop) ${vscode.l10n.t("Mark an Agent as Stopped…")}`,
    detail: vscode.l10n.t(
      "The runbook no longer waits for its member list. Never start this agent again with its old snapshot.",
    ),
    run: () => actions.sayStopped(journal.case.id),
  };
}
