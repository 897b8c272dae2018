/** Applies the checks of `listChecks.ts` to Consul's WAN pool, for a runbook that covers it along with the LAN pool. */
import { msg } from "../../../base/message.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { wanCaseOf } from "../state/case.ts";
import { NOTHING_SEEN } from "../state/observation.ts";
import type { RunbookContext, StepCheck } from "../state/step.ts";
import { everyAgentShows } from "./listChecks.ts";

/** The same moment, with the servers under their WAN names, and with their WAN lists. */
export function inWanPool({ journal, seen, nowMs }: RunbookContext): RunbookContext {
  const wanCase = wanCaseOf(journal.case) ?? journal.case;
  return { journal: { ...journal, case: wanCase }, seen: seen.wan ?? NOTHING_SEEN, nowMs };
}

/** Checks that no server reaches the other side. Autopilot may have erased its names, so a missing one counts as failed. */
export function failedInWan(context: RunbookContext, sinceMs: number): StepCheck {
  const check = everyAgentShows(inWanPool(context), sinceMs, "failed", (state) => !takesPart(state));
  return { ...check, progress: msg`in the WAN pool, ${check.progress}` };
}
