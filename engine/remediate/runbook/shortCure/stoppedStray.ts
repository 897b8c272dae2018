/**
 * A stray server that took over Raft, froze the other servers, and was then stopped. Only it has applied the writes
 * since the merge. The frozen servers now elect a leader of their own, which would send it a snapshot without them.
 *
 * So the stray stays, and the cluster leaves, as if the stray still ran. But steps 4 and 5 differ: the cluster just
 * stops, and the stray then starts as a Raft of one.
 *
 * Invariant: the stray never runs beside a server that hasn't been reset.
 */
import { joinMessages, listed, msg, type Message } from "../../../base/message.ts";
import { fail, type Result } from "../../../base/result.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { otherSide, straySide, type RunbookCase } from "../state/case.ts";
import { hasStatement, type SurvivorChoice, type Journal } from "../state/journal.ts";
import { hasFrozen } from "./sideData.ts";
import { confirmationCheck, type StepCheck, type RunbookStep } from "../state/step.ts";
import { decideFor } from "./decision.ts";
import { cureMembers, runningServers, savedReports, unsavedServers, withRunning } from "./members.ts";
import { goneForGoodText, lostWritesText, strayName } from "./stray.ts";

/** The decision, or why the cluster can't be restored. Undefined unless the reports show this case. */
export function strayRecovery(journal: Journal): Result<SurvivorChoice, Message> | undefined {
  const side = straySide(journal.case);
  if (side === undefined || runningServers(journal, side).length > 0) return undefined;
  if (unsavedServers(journal).length > 0 || lostWritesText(journal, side) !== undefined) return undefined;

  const reports = savedReports(journal);
  if (!hasFrozen(journal.case, reports, otherSide(side))) return undefined;

  const decision = decideFor(journal, reports, side);
  return decision.ok ? decision : fail(joinMessages([keepStoppedText(journal.case, side), decision.error]));
}

function keepStoppedText(runbookCase: RunbookCase, side: SideKey): Message {
  const cluster = runbookCase.names[otherSide(side)];
  return msg`${strayName(runbookCase, side)} has taken over the Raft of ${cluster}, and has the only copy of the writes that it took. Keep it stopped, because ${cluster} would overwrite them.`;
}

export function recoveryInstruction(journal: Journal, side: SideKey): Message {
  const name = strayName(journal.case, side);
  const cluster = journal.case.names[otherSide(side)];

  return joinMessages([
    keepStoppedText(journal.case, side),
    msg`This runbook stops ${cluster}, starts ${name} alone, and restores ${cluster}.`,
    goneForGoodText(journal, side),
  ]);
}

export function checkRecovery(journal: Journal, { stays, datacenters }: SurvivorChoice): StepCheck {
  const leaving = journal.case.names[otherSide(stays)];
  const question = joinMessages([
    datacenters.length > 0
      ? msg`${leaving} gets a new gossip key, which cuts it off from ${listed(datacenters)} until they have that key too.`
      : "",
    msg`Confirm that ${strayName(journal.case, stays)} has the copy, and that you can start it later. If it has ACLs, you need its management token too.`,
  ]);
  return confirmationCheck(hasStatement(journal, "survivor"), question);
}

/** From the decision on, the stray counts as running, because the later steps run commands there. */
export function withRecovery(journal: Journal, side: SideKey): Journal {
  const ids = cureMembers(journal.case, side).map(({ id }) => id);
  return withRunning({ ...journal, case: { ...journal.case, strayToRecover: side } }, ids);
}

/** What steps 4 to 6 say instead of their usual words. */
export function recoveryWords(
  runbookCase: RunbookCase,
): Record<"stop" | "remove" | "reset", Partial<RunbookStep>> {
  const { strayToRecover: side, names, poolKind } = runbookCase;
  if (side === undefined) return { stop: {}, remove: {}, reset: {} };

  const name = strayName(runbookCase, side);
  const cluster = names[otherSide(side)];
  return {
    stop: {
      instruction: joinMessages([
        msg`${name} stays, because it has writes that ${cluster} lacks. Keep it stopped for now. Stop ${cluster}, and whatever restarts its agents.`,
        poolKind === "nomad" ? msg`First stop Nomad on its clients that aren't servers.` : "",
      ]),
      why: msg`A server of ${cluster} that runs could overwrite ${name} when that starts.`,
      goBack: msg`Keep ${name} stopped, and start the agents of ${cluster}. Its writes may fail until it is restored.`,
    },
    remove: {
      title: msg`Start the stray server alone`,
      instruction: msg`Copy cure.sh to ${name}. No server of ${cluster} may run now. If ${name} doesn't start, keep it stopped with its data, and start ${cluster} again. Its writes may fail until you restore it.`,
      why: msg`Its Raft still lists the servers of ${cluster}. With a peers.json that lists only itself, it keeps its log, and needs no other vote.`,
      goBack: msg`Stop ${name}, and only then start the agents of ${cluster}.`,
    },
    reset: { title: msg`Reset ${cluster}, with a new gossip key` },
  };
}
