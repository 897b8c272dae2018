/**
 * `lanekeeper unmix plan`: opens a runbook in a folder, with the document, the journal and the rule set. Runs nothing.
 * Exit codes: 0 written, 1 refused, 2 wrong use.
 */
import { existsSync } from "node:fs";
import path from "node:path";
import { logged, openJournal, withOffer, type Journal } from "../../unmix/journal.ts";
import { ruleSetOf, type CaseRuleSet } from "../../unmix/ruleSet.ts";
import { boardOf } from "../../unmix/runbook.ts";
import { KIND_TITLES, runbookMarkdown, stepText } from "../../unmix/runbookText.ts";
import { actionKey } from "../../unmix/step.ts";
import { JOURNAL_FILE, writeFolder } from "../runbookFolder.ts";
import { readBy } from "./accessWords.ts";
import { readCase, type CaseSourceOptions } from "./caseSource.ts";
import { nextCommandsText } from "./nextCommands.ts";
import { sourcesOf } from "./rosterSource.ts";
import { nothingRead } from "./runbookSource.ts";
import { talk, terminalOf } from "./talk.ts";

export interface PlanOptions extends CaseSourceOptions {
  readonly output: string;
}

export async function unmixPlan(options: PlanOptions, nowMs = Date.now()): Promise<number> {
  const { output } = options;
  if (existsSync(path.join(output, JOURNAL_FILE)))
    return talk(2, `${output} already has a runbook. Lanekeeper never overwrites one; name another folder`);
  const opened = await readCase(options, nowMs);
  if (!opened.ok) return talk(opened.error.code, opened.error.text);
  const from = sourcesOf(options).at(-1);
  const isLive = from !== undefined && from !== "-" && !existsSync(from);
  let journal: Journal = { ...openJournal(opened.value, nowMs), readBy: readBy(options, isLive) };
  const set = isCut(journal, nowMs) ? ruleSetOf(opened.value, "gossip") : undefined;
  if (set?.ok === false) return talk(1, set.error);
  if (set !== undefined) journal = withRules(journal, set.value, nowMs);
  const board = boardOf(journal, nothingRead(nowMs), nowMs);
  await writeFolder(output, journal, runbookMarkdown(journal, board, [], nowMs), set?.value.files ?? []);
  if (opened.value.certainty !== "certain" && options.kind === undefined)
    talk(
      0,
      `note: this kind of merge (${KIND_TITLES[opened.value.kind]}) is ${opened.value.certainty}, not certain; check with \`lanekeeper diagnose\`, or choose one with --kind`,
    );
  for (const warning of set?.value.policy.warnings ?? []) talk(0, `note: ${warning}`);
  process.stdout.write(
    stepText(journal, board, [], nowMs, terminalOf(process.stdout)) +
      nextCommandsText(output, journal, board),
  );
  return talk(0, `wrote ${output}; runbook.md in it records every step`);
}

/** The rules are written early, so that people can read them. They may be applied from now on, and the journal says so. */
function withRules(journal: Journal, { policy }: CaseRuleSet, nowMs: number): Journal {
  const text = `Wrote firewall rules ${policy.id}, revision ${policy.revision}. Don't apply them before the step Isolate.`;
  return logged(withOffer(journal, actionKey({ kind: "cut", ports: "gossip" }), nowMs), nowMs, text);
}

function isCut(journal: Journal, nowMs: number): boolean {
  return boardOf(journal, nothingRead(nowMs), nowMs).steps.some(
    ({ step: { id, actions } }) => id === "isolate" && actions !== undefined,
  );
}
