/**
 * Sums up a runbook, the guided procedure that separates two merged gossip pools (the sides), for Lanekeeper's health
 * report. The runbook's firewall rules make each side list the other as failed. With this summary, the report doesn't take
 * that for an outage, and can name the next step. `journal` is the runbook's saved state, and its `case` lists the members.
 */
import { formatAddress } from "../../../base/address.ts";
import { msg } from "../../../base/message.ts";
import { hasForceLeave } from "../../../base/products.ts";
import { clusterName } from "../../../diagnose/evidence/member.ts";
import type { RunbookMerge } from "../../../incidents/merges.ts";
import { hasTwoSides } from "../../../view/kinds/findingKinds.ts";
import { distinctDatacenters } from "../../../view/kinds/subject.ts";
import { isInPool } from "../../../view/members/memberStates.ts";
import { CLEAN_MS } from "../../../view/separation/knownMerge.ts";
import type { RunbookState } from "../driver.ts";
import { otherSideSightings } from "../readings/listChecks.ts";
import { caseSplit, isShortCure } from "../state/case.ts";
import { wereRulesShown } from "../state/journal.ts";
import { rulesGoneText } from "../steps/productText.ts";

/**
 * Undefined for a runbook that doesn't end with force-leaves on two sides, such as that for Loki, or for federated
 * datacenters.
 */
export function runbookMerge(state: RunbookState): RunbookMerge | undefined {
  const { journal, status } = state;
  const { case: runbookCase, verified } = journal;
  if (!hasTwoSides(runbookCase) || !hasForceLeave(runbookCase.poolKind)) return undefined;

  const split = caseSplit(runbookCase);
  const side = (key: "a" | "b") => {
    const members = split[key].filter(({ state }) => isInPool(state));
    const addresses = members.map((member) => (member.ip === "" ? "" : formatAddress(member)));
    return { name: runbookCase.names[key], members: members.map(({ name }) => name), addresses };
  };
  const merge = {
    plane: runbookCase.plane,
    datacenters: distinctDatacenters([...split.a, ...split.b].map(clusterName)),
    sides: [side("a"), side("b")],
    sinceMs: runbookCase.openedAtMs,
    untilMs: runbookCase.openedAtMs,
  } as const;
  // With the undo, two pools are separate. The last step only watches them, and goes back if a member returns.
  const isUndone = runbookCase.kind === "pools" && verified.lift !== undefined && status.alarm === "";
  const hasSettled = state.nowMs - (journal.leftAtMs ?? 0) >= CLEAN_MS;
  if (status.current === undefined || (isUndone && hasSettled))
    return { ...merge, endedAtMs: Math.max(...Object.values(verified)) };

  const isCleaned = (isShortCure(runbookCase) ? verified.clean : journal.leftAtMs) !== undefined;
  const failed = isCleaned ? [] : otherSideSightings(state, journal.stepSinceMs, (each) => each === "failed");
  const stillListed = [...new Set(failed.map(({ member }) => member.name))];

  // A headline must not say "Remove the rules" before that is safe.
  const isTooEarly = status.current.id === "lift" && status.actions.length === 0;
  const nextStep = isTooEarly ? msg`Keep the rules, and wait` : status.current.title;
  const hasRules = runbookCase.givenRules !== undefined || wereRulesShown(journal);
  const rulesGone = hasRules ? rulesGoneText(runbookCase) : undefined;
  return {
    ...merge,
    cure: { runbook: runbookCase.id, nextStep, alarm: status.alarm, rulesGone, isCleaned, stillListed },
  };
}
