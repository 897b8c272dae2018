/**
 * The step that finds the side that keeps a merged Raft. If the other side's log is the longer one and has
 * stalled, the step also protects the leader's side from it. Until the RPC port is blocked, the lead can change sides.
 */
import { msg } from "../../../base/message.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { NEVER_RETURN } from "../../../diagnose/steps/layerSteps.ts";
import { copyFirst } from "../../../diagnose/steps/steps.ts";
import { otherSide, type CaseMember, type RunbookCase } from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import { hasStatement, offeredAt, type Journal } from "../state/journal.ts";
import {
  agreedLeader,
  isLeaderless,
  isOn,
  raftSince,
  serversOf,
  stalledServers,
} from "../readings/raftChecks.ts";
import {
  confirmationCheck,
  type StepCheck,
  type RunbookContext,
  type Relapse,
  type RunbookStep,
} from "../state/step.ts";
import { secondReading } from "../twoRafts.ts";
import { readRaftText } from "./productText.ts";

const QUORUM_LOST: StepCheck = {
  isDone: false,
  progress: msg`the quorum is lost on both sides`,
  missing: [
    msg`No server names a leader. Open the RPC port between the sides again, or undo all rules, and wait for a leader. If that is not possible, both sides need peers.json. ${NEVER_RETURN}`,
  ],
};

const NO_LEADER: StepCheck = {
  isDone: false,
  progress: msg`no leader is agreed on`,
  missing: [msg`Read Raft on every server. Exactly one of them must be the leader.`],
};

export const survivor = (runbookCase: RunbookCase): RunbookStep => ({
  id: "survivor",
  title: msg`Find the side that keeps Raft`,
  why: msg`The side with the leader keeps Raft as it is, with everything that either side wrote since the merge. The other side is recovered afterwards.`,
  instruction: msg`${readRaftText(runbookCase)} If the side with the leader needs protection, run the commands for it.`,
  meanwhile: readRaftText(runbookCase),
  doneWhen: msg`Raft was read on every server, and exactly one of them is the leader.`,
  otherwise: msg`If there is no leader and the RPC port was blocked, open it first and wait for a leader. If that is not possible, both sides need peers.json. ${NEVER_RETURN}`,
  goBack: msg`If you added iptables rules, run the same lines with -D in place of -I. A server that you reset has its old log in a folder beside \`raft\`.`,
  actions: (context) => {
    const found = leadingSide(context);
    if (found?.needsGuard === true) return [{ kind: "guardRpc", on: found.side }];
    return (found?.stalled ?? []).slice(0, 1).map(({ id }) => ({ kind: "resetServer", member: id }));
  },
  check: (context) => {
    const second = secondReading(context);
    if (second?.isDone === false) return second;

    const found = leadingSide(context);
    if (areAllServersRead(context) && isLeaderless(context, context.journal.stepSinceMs)) return QUORUM_LOST;
    if (found?.needsGuard ?? awaitsGuard(context.journal))
      return confirmationCheck(false, msg`Confirm that the rules are in place on each of these servers.`);
    if (found === undefined) return NO_LEADER;
    const isDone = found.stalled.length === 0;
    return {
      isDone,
      progress: msg`${context.journal.case.names[found.side]} has the leader`,
      missing: isDone ? [] : [msg`The log of the other side is still on ${memberNames(found.stalled)}.`],
    };
  },
  record: (context) => {
    const found = leadingSide(context);
    if (found === undefined) return {};
    const wasTakenOver = context.journal.survivor === otherSide(found.side);
    return { survivor: found.side, ...(wasTakenOver && { wasTakenOver }) };
  },
});

/** The problem that the only leader is on the other side, although `side` was to keep Raft. */
export function leadChangedSides(
  context: RunbookContext,
  side: SideKey,
  sinceMs: number,
): Relapse | undefined {
  const leader = agreedLeader(context, sinceMs);
  if (leader?.side !== otherSide(side) || !areAllServersRead(context, sinceMs)) return undefined;
  const { names, poolKind } = context.journal.case;
  const own = names[side];
  const other = names[leader.side];
  const peers = raftSince(context, sinceMs).get(leader.id)?.peers ?? [];
  const canLeadAgain = peers.some(({ id, voter }) => voter && isOn(context, id, side));
  if (canLeadAgain)
    return {
      backTo: undefined,
      reason: msg`${memberNames([leader])} of ${other} leads now, but ${own} is to keep Raft. Check that the snapshot of ${other} is on disk. Then restart that server, to start an election.`,
    };
  return {
    backTo: "survivor",
    mayPass: true,
    reason: msg`${other} has taken Raft over, and ${own} has no vote in it. Both sides will need a restore. ${copyFirst(poolKind)}`,
  };
}

/** The problem that a server of `side` has taken the other side's log after this step, or only shows that now. */
export function tookOtherLog(context: RunbookContext, side: SideKey, sinceMs: number): Relapse | undefined {
  const leader = agreedLeader(context, sinceMs, side);
  if (leader?.side !== side || !areAllServersRead(context, sinceMs)) return undefined;

  const stalled = stalledServers(context, leader, side, sinceMs);
  return stalled.length === 0
    ? undefined
    : {
        backTo: "survivor",
        mayPass: true,
        reason: msg`The log of the other side is on ${memberNames(stalled)}.`,
      };
}

interface LeadingSide {
  readonly side: SideKey;
  /** Whether RPC rules are still needed: once out of contact, the other side would elect a leader for both sides. */
  readonly needsGuard: boolean;
  /** Its own servers that took the other side's log. They would vote for no server of their side. */
  readonly stalled: readonly CaseMember[];
}

function leadingSide(context: RunbookContext): LeadingSide | undefined {
  const { journal } = context;
  // If this step is open again and both sides have a leader, the side that was chosen before keeps Raft.
  const leader =
    agreedLeader(context, journal.stepSinceMs) ??
    agreedLeader(context, journal.stepSinceMs, journal.survivor);
  if (leader === undefined || leader.side === "apart" || !areAllServersRead(context)) return undefined;
  const stalledOn = (side: SideKey): CaseMember[] =>
    stalledServers(context, leader, side, journal.stepSinceMs);
  return {
    side: leader.side,
    needsGuard: stalledOn(otherSide(leader.side)).length > 0 && !hasStatement(journal, "survivor"),
    stalled: stalledOn(leader.side),
  };
}

/** Whether the RPC rules were shown but not confirmed. Needs no readings: showing the rules invalidates older ones. */
function awaitsGuard(journal: Journal): boolean {
  return (offeredAt(journal, "guardRpc") ?? -1) >= journal.stepSinceMs && !hasStatement(journal, "survivor");
}

function areAllServersRead(context: RunbookContext, sinceMs = context.journal.stepSinceMs): boolean {
  const read = raftSince(context, sinceMs);
  return serversOf(context).every(({ id }) => read.has(id));
}
