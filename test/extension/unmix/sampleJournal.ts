/** A runbook of the sample pool, its datacenters on two sides. */
import { RunbookDriver } from "../../../engine/remediate/runbook/driver.ts";
import { runbookView, type RunbookViewInput } from "../../../engine/remediate/runbook/screens/runbookView.ts";
import type { RunbookView } from "../../../engine/view/separation/runbookPage.ts";
import { rosterOfView } from "../../../engine/remediate/firewall/roster.ts";
import { openCase } from "../../../engine/remediate/runbook/state/case.ts";
import { openJournal, type Journal } from "../../../engine/remediate/runbook/state/journal.ts";
import { onlyMerge } from "../../../extension/unmix/click.ts";
import { assign, splitMembers } from "../../../engine/diagnose/census/sides.ts";
import { samplePool } from "../../webview/samplePool.ts";

export const OPENED_AT_MS = 1_000_000;

export function sampleJournal(kind: "pools" | "lan-wan" = "pools"): Journal {
  const view = samplePool(12);
  const fleet = rosterOfView(view);
  const suggested = onlyMerge(view);
  if (suggested === undefined) throw new Error("the sample pool has two datacenters");
  const split = splitMembers(fleet.members, suggested);
  const ids = [...split.unassigned, ...split.contested].map(({ id }) => id);
  const sides = assign(suggested, ids, "a");
  const opened = openCase(fleet, sides, {
    firewallFormat: "nftables",
    findings: [],
    kind,
    nowMs: OPENED_AT_MS,
  });
  if (!opened.ok) throw new Error(opened.error);
  return openJournal(opened.value, OPENED_AT_MS);
}

/** The page of an observed pool's runbook. */
export function viewOfRunbook(
  journal: Journal,
  nowMs: number,
  facts: Partial<RunbookViewInput> = {},
): RunbookView {
  const state = new RunbookDriver(journal, nowMs, facts.seen).state();
  const idle = { isAttached: true, through: "", shown: [], canVerify: false, running: undefined };
  return runbookView({ ...state, ...idle, ...facts }, nowMs);
}

/** Shows all commands of the open step, and returns those that `changed` still allows. */
export function shownCommands(journal: Journal, nowMs: number, changed: Partial<Journal> = {}) {
  const driver = new RunbookDriver(journal, nowMs);
  const shown = driver.show(() => true).flatMap((commands) => (commands.ok ? [commands.value] : []));
  return new RunbookDriver({ ...driver.journal, ...changed }, nowMs).stillAllowed(shown);
}
