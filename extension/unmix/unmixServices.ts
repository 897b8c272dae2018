/** Creates the services that keep runbooks and rule sets. They must exist before the views that show them. */
import type * as vscode from "vscode";
import type { ReportPages } from "../reportPages.ts";
import type { Sessions } from "../pools/sessions.ts";
import type { LintFeature } from "../linting/registerLinting.ts";
import { MergeCauses } from "./mergeCauses.ts";
import { Remediations } from "./remediations.ts";
import { RuleSets } from "./ruleSets.ts";
import { RunbookActions } from "./runbookActions.ts";
import { RunbookPages } from "./runbookPages.ts";
import { Runbooks } from "./runbooks.ts";

export interface UnmixServices {
  readonly actions: RunbookActions;
  readonly remediations: Remediations;
  readonly ruleSets: RuleSets;
  dispose(): void;
}

export function unmixServices(
  sessions: Sessions,
  reports: ReportPages,
  linting: LintFeature,
  memento: vscode.Memento,
): UnmixServices {
  const runbooks = new Runbooks(memento, sessions);
  const ruleSets = new RuleSets(memento);
  const records = new RunbookPages(runbooks);
  const actions = new RunbookActions(runbooks, sessions, reports, records);
  const causes = new MergeCauses(sessions, runbooks, linting);
  const dispose = (): void => {
    causes.dispose();
    records.dispose();
    runbooks.dispose();
    ruleSets.dispose();
  };
  return { actions, remediations: new Remediations(actions, causes), ruleSets, dispose };
}
