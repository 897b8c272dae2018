/** What the servers' reports show to be wrong, and what to do about it. */
import { msg, type Message } from "../../../base/message.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { otherSide, type CaseMember } from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import type { SurvivorChoice, Journal, DataSnapshot } from "../state/journal.ts";
import type { StepCheck } from "../state/step.ts";
import {
  leaveLine,
  RESTART_LINE,
  restoreLine,
  resumeLine,
  startAgainLine,
  type Leaving,
} from "./commands.ts";
import { holderOf, runningMembers, runningServers, runningVoters, stayingSide } from "./members.ts";
import { leaderIn, type ServerReport } from "../state/serverReport.ts";

export function awaiting(servers: readonly CaseMember[]): StepCheck {
  return { isDone: false, progress: msg`waiting for the output of ${memberNames(servers)}`, missing: [] };
}

export function failing(missing: readonly Message[]): StepCheck {
  return {
    isDone: false,
    progress: msg`stopped, because the output shows a problem`,
    missing,
    isStopped: true,
  };
}

/** The problems of one server. A lost leader is reported alone, because it has to be repaired first. */
export function serverProblems(journal: Journal, decision: Leaving, report: ServerReport): Message[] {
  const { members } = journal.case;
  const { agent, peers, listed, isClientPaused = false } = report;
  const side = members[agent]?.side;
  const name = memberNames(members.filter(({ id }) => id === agent));
  const foreign = members.filter((member) => member.side !== side && member.side !== "apart");
  const inRaft = foreign.filter((member) => peers.some(({ id }) => id === member.id));
  const inGossip = foreign.filter(({ id }) => listed.includes(id));

  if (leaderIn(report) === undefined) {
    if (inRaft.length === 0 || side === journal.case.strayToRecover)
      return [msg`${name} has no leader. Reset no server, and do what cure.sh said there.`];
    return [
      msg`${name} has no leader, and its Raft still counts ${memberNames(inRaft)}. Start them again: \`${startAgainLine(journal, decision)}\`. Then run on each in turn: \`${leaveLine(journal, decision)}\``,
    ];
  }

  const problems: Message[] = [];
  if (inRaft.length > 0) problems.push(msg`The Raft of ${name} still has ${memberNames(inRaft)}.`);
  if (peers.some(({ id }) => id === undefined))
    problems.push(
      msg`The Raft of ${name} has an unknown server. If that is gone for good, remove it with \`operator raft remove-peer\`.`,
    );
  if (inGossip.length > 0) problems.push(msg`${name} still lists ${memberNames(inGossip)}.`);
  if (isClientPaused)
    problems.push(msg`The client of ${name} is still paused. Run there: \`${resumeLine(decision)}\``);
  if (report.needsRestart === true)
    problems.push(
      msg`${name} wasn't restarted after the restore, so it may issue no service certificates. Run on each server of its side, one at a time: \`${RESTART_LINE}\``,
    );
  return problems;
}

export function notRestoredText(journal: Journal, decision: SurvivorChoice): Message {
  const { stays, file, cleanFile } = decision;
  const on = (each: DataSnapshot): Message =>
    msg`on ${memberNames(holderOf(journal, each))}: \`${restoreLine(decision, each)}\``;
  const text = msg`The restore of step 7 hasn't passed. It erases what ${journal.case.names[otherSide(stays)]} wrote since it started.`;
  return cleanFile === undefined
    ? msg`${text} Run ${on(file)}`
    : msg`${text} For the mixed snapshot, run ${on(file)}. For the clean one, run ${on(cleanFile)}`;
}

/** The members and voters that a side has lost. Clients of the side that stays may come and go. */
export function sideProblems(journal: Journal, side: SideKey, report: ServerReport): Message[] {
  if (leaderIn(report) === undefined) return [];
  const name = journal.case.names[side];
  const expected =
    side === stayingSide(journal) ? runningServers(journal, side) : runningMembers(journal, side);
  const absent = expected.filter(({ id }) => !report.alive.includes(id));
  const withoutVote = runningVoters(journal, side).filter(
    (server) => !absent.includes(server) && !report.peers.some(({ id, voter }) => id === server.id && voter),
  );
  const problems: Message[] = [];
  if (absent.length > 0)
    problems.push(
      msg`Not back in ${name}: ${memberNames(absent)}. Start what is stopped, and check again. If one is gone for good, record it as stopped.`,
    );
  if (withoutVote.length > 0)
    problems.push(msg`Not voting in ${name}: ${memberNames(withoutVote)}. Check again in a minute.`);
  return problems;
}
