/** A terminal keeps no list of runbooks. It can only look in `./unmix`, where every printed command puts one. */
import { existsSync } from "node:fs";
import { ok, type Result } from "../../base/result.ts";
import type { RunbookMerge } from "../../incidents/merges.ts";
import type { RunbookState } from "../../remediate/runbook/driver.ts";
import { LISTED_MS } from "../../view/members/timings.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { hasMemberOf } from "../../view/separation/knownMerge.ts";

const FOLDER = "unmix";

export async function hasOpenRunbook(folder = FOLDER): Promise<boolean> {
  const state = await runbookIn(folder);
  return state !== undefined && (!state.ok || state.value.status.current !== undefined);
}

/**
 * The merge of that runbook, once its rules may be in place or a side may be stopped: from then on, one look can't tell the
 * other side from failed members.
 */
export async function blockedMerge(folder = FOLDER): Promise<RunbookMerge | undefined> {
  const { merge, mayHaveParted = false } = (await recentMerge(folder)) ?? {};
  return mayHaveParted ? merge : undefined;
}

/** A runbook blocks ports on purpose, so no rules are offered that open them. Its own pool needs no second runbook. */
export async function runbookHints(folder = FOLDER): Promise<(view: PoolView | undefined) => Hints> {
  if (!(await hasOpenRunbook(folder))) return () => ({});
  const { merge } = (await recentMerge(folder)) ?? {};
  return (view) => ({
    openPorts: undefined,
    ...(merge && view && hasMemberOf(merge, view) && { separate: `lanekeeper unmix next ./${FOLDER}` }),
  });
}

/** Undefined for a runbook that was left alone for longer than agents list failed members. */
async function recentMerge(folder: string) {
  const state = await runbookIn(folder);
  if (state?.ok !== true) return undefined;
  const { journal, status, nowMs } = state.value;
  if (nowMs - (journal.log.at(-1)?.atMs ?? 0) >= LISTED_MS) return undefined;

  const { runbookMerge } = await import("../../remediate/runbook/screens/runbookMerge.ts");
  const mayHaveParted = status.steps.some(
    ({ step, state: progress }) => ["isolate", "stopAll"].includes(step.id) && progress !== "ahead",
  );
  return { merge: runbookMerge(state.value), mayHaveParted };
}

async function runbookIn(folder: string): Promise<Result<RunbookState, string> | undefined> {
  if (!existsSync(`${folder}/journal.json`)) return undefined;

  const { readJournal } = await import("../../io/files/runbookFolder.ts");
  const { RunbookDriver } = await import("../../remediate/runbook/driver.ts");
  const journal = readJournal(folder);
  return journal.ok ? ok(new RunbookDriver(journal.value, Date.now()).state()) : journal;
}
