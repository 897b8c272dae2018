/** The steps before anything is blocked: remove the joins, read every agent, and give each a side. */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import { membersCommandOf } from "../../../base/products.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import { copyFirst } from "../../../diagnose/steps/steps.ts";
import { hasSharedRaft, wanCaseOf, type RunbookCase } from "../state/case.ts";
import { agentsToRead, memberNames, readingsSince, unreadText } from "../readings/listChecks.ts";
import { hasStatement, type Journal } from "../state/journal.ts";
import { raftSince, serversOf } from "../readings/raftChecks.ts";
import { confirmationCheck, type StepCheck, type RunbookContext, type RunbookStep } from "../state/step.ts";
import { freshMs } from "../../waitTimes.ts";
import { findJoinsCommand, joinSettingsText, listMembersCommand, WHICH_TOKEN } from "./productText.ts";

export function freeze(runbookCase: RunbookCase): RunbookStep {
  // The runbooks for a shared Raft have a step for the copy. With the user's own rules, this step comes after Raft was seen apart.
  const { kind, hasForeignPeers = false, givenRules } = runbookCase;
  const isAtRisk =
    hasSharedRaft(runbookCase) && kind !== "raft" && !hasForeignPeers && givenRules === undefined;
  const copy = isAtRisk ? copyFirst(runbookCase.poolKind) : "";

  return {
    id: "freeze",
    title: msg`Remove what rejoins the pools`,
    instruction: joinMessages([
      copy,
      msg`On both sides, remove the other side's addresses from every ${joinSettingsText(runbookCase)}.`,
      runbookCase.isPractice ? "" : msg`To find them: \`${findJoinsCommand(runbookCase)}\`.`,
      msg`If the merge came from a join that was typed by hand, there is nothing to remove.`,
    ]),
    why: msg`One leftover entry merges the pools again within a second after the firewall rules are removed. Start scripts, auto-join tags, and DNS names can lead to the other side too.`,
    doneWhen: msg`no config or script of either side names the other, and deployments of agents are paused until the last step.`,
    otherwise: msg`Continue only when the entry is gone everywhere. Restart agents that are still retrying a join: they keep the old addresses.`,
    goBack: msg`Put the entries back.`,
    check: ({ journal }) =>
      confirmationCheck(
        hasStatement(journal, "freeze"),
        msg`Confirm that no configuration on either side names the other side.`,
      ),
  };
}

/** Needs the list of every agent, and Raft of every server if it could be merged. */
export function evidence(runbookCase: RunbookCase): RunbookStep {
  const list = listMembersCommand(runbookCase);
  const needsRaft = hasSharedRaft(runbookCase);
  const ofServers =
    listPeers(runbookCase.poolKind) +
    (wanCaseOf(runbookCase) ? `; ${membersCommandOf("consul", "wan")}` : "");

  return {
    id: "evidence",
    title: msg`Read every agent`,
    instruction: needsRaft
      ? msg`Let Lanekeeper read every agent, or give it the output of \`${list}\` from each, and of \`${ofServers}\` from each server. ${WHICH_TOKEN}`
      : msg`Let Lanekeeper read every agent, or give it the output of \`${list}\` from each.`,
    why: msg`Member lists differ for up to a minute, and each side accepts or refuses a join by itself. One list is not enough to know how the pools merged.`,
    doneWhen: needsRaft
      ? msg`the list of every agent and Raft of every server were read, except on agents that are known to be stopped.`
      : msg`the list of every agent was read, except on agents that are known to be stopped.`,
    otherwise: msg`Find a way to read every agent, or stop the ones you can't read. Don't start a stopped agent with its old snapshot: it merges the pools again.`,
    goBack: msg`Nothing was changed.`,
    readsSinceMs: evidenceSinceMs,
    check: checkAllRead,
  };
}

export function evidenceSinceMs(journal: Journal): number {
  return journal.case.openedAtMs - freshOf({ journal });
}

export function checkAllRead(context: RunbookContext): StepCheck {
  const since = evidenceSinceMs(context.journal);
  const agents = agentsToRead(context.journal);
  const unread = agents.filter(({ id }) => !readingsSince(context, since).has(id));
  const raft = unreadRaft(context, since);
  return {
    isDone: unread.length === 0 && raft.length === 0,
    progress: msg`${agents.length - unread.length} of ${agents.length} agents were read`,
    missing: [...unreadText(context, unread, agents), ...raft],
  };
}

/** Maximum age of a reading for a pool of this size, ms. */
export function freshOf({ journal }: Pick<RunbookContext, "journal">): number {
  return freshMs(journal.case.members.length);
}

/** Names the servers whose Raft was not read; nothing if the two sides can't share a Raft. */
export function unreadRaft(context: RunbookContext, sinceMs: number): Message[] {
  if (!hasSharedRaft(context.journal.case)) return [];
  const read = raftSince(context, sinceMs);
  const unread = serversOf(context).filter(({ id }) => !read.has(id));
  if (unread.length === 0) return [];
  return [
    msg`Raft was not read on ${memberNames(unread)}: run \`${listPeers(context.journal.case.poolKind)}\` there.`,
  ];
}

export const lanes: RunbookStep = {
  id: "lanes",
  title: msg`Give every member a side`,
  why: msg`A single missing member keeps the pools connected.`,
  instruction: msg`If a member is listed here that is on neither side, start a new runbook that gives it one.`,
  doneWhen: msg`no list names a member that is on neither side.`,
  otherwise: msg`A runbook can't take in new members, because its rules must name them all.`,
  goBack: msg`Nothing was changed.`,
  check: ({ seen }) => ({
    isDone: seen.unknownMembers.length === 0,
    progress:
      seen.unknownMembers.length === 0
        ? msg`every member has a side`
        : msg`${seen.unknownMembers.length} have none`,
    missing: seen.unknownMembers.slice(0, 10).map((name) => msg`${JSON.stringify(name)} is on no side.`),
  }),
};
