/** A terminal keeps no list of runbooks. It can only look in `./unmix`, where every printed command puts one. */
import { existsSync } from "node:fs";
import { ok, type Result } from "../../base/result.ts";
import type { RunbookMerge } from "../../incidents/merges.ts";
import type { RunbookState } from "../../remediate/runbook/driver.ts";
import { LISTED_MS } from "../../view/members/timings.ts";

const FOLDER = "unmix";

export async function hasOpenRunbook(folder = FOLDER): Promise<boolean> {
  const state = await runbookIn(folder);
  return state !== undefined && (!state.ok || state.value.status.current !== undefined);
}

/**
 * The merge of that runbook, once its rules may be in place: from then on, one look can't tell the other side from failed
 * members. Undefined for a runbook that was left alone for longer than agents list those.
 */
export async function blockedMerge(folder = FOLDER): Promise<RunbookMerge | undefined> {
  const state = await runbookIn(folder);
  if (state?.ok !== true) return undefined;

  const { runbookMerge } = await import("../../remediate/runbook/screens/runbookMerge.ts");
  const { journal, status, nowMs } = state.value;
  const isRecent = nowMs - (journal.log.at(-1)?.atMs ?? 0) < LISTED_MS;
  const mayBeBlocked = status.steps.some(
    ({ step, state: progress }) => step.id === "isolate" && progress !== "ahead",
  );
  return isRecent && mayBeBlocked ? runbookMerge(state.value) : undefined;
}

async function runbookIn(folder: string): Promise<Result<RunbookState, string> | undefined> {
  if (!existsSync(`${folder}/journal.json`)) return undefined;

  const { readJournal } = await import("../../io/files/runbookFolder.ts");
  const { RunbookDriver } = await import("../../remediate/runbook/driver.ts");
  const journal = readJournal(folder);
  return journal.ok ? ok(new RunbookDriver(journal.value, Date.now()).state()) : journal;
}
