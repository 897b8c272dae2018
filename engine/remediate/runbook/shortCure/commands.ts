/** What each step of the short cure asks the user to run, and on which hosts. */
import { t } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { copyRaft } from "../../../diagnose/verdict/steps.ts";
import { onEach, startLine, stopLine } from "../agentText.ts";
import { otherSide, type CaseMember } from "../case.ts";
import type { Decision, Journal } from "../journal.ts";
import type { ActionCommands, CureTask } from "../step.ts";
import { runningMembers, runningServers, stoppedMembers } from "./members.ts";
import { cureFiles } from "./script.ts";

/** Lines for some hosts. `when` says in which order. */
type Block = readonly [hosts: readonly CaseMember[], when: string, ...lines: string[]];

export function cureCommands(journal: Journal, task: CureTask): ActionCommands {
  const { decision } = journal;
  const needsScript = task === "save" || task === "reset";
  const blocks =
    task === "copy" || task === "save" || decision === undefined
      ? savingBlocks(journal, task)
      : curingBlocks(journal, decision, task);
  return {
    title: task === "review" ? t`List the data to review` : "",
    where: "",
    files: needsScript ? cureFiles(journal.case) : [],
    lines: blocks.flatMap(([hosts, when, ...lines]) =>
      hosts.length === 0 ? [] : [...onEach(hosts, when), ...lines],
    ),
    notes: [],
  };
}

function savingBlocks(journal: Journal, task: CureTask): Block[] {
  const line = task === "copy" ? copyRaft(journal.case.poolKind) : 'sh cure.sh save "$MARK_A" "$MARK_B"';
  return [[runningServers(journal), "", line]];
}

function curingBlocks(
  journal: Journal,
  { stays, file, order, cleanIndex }: Decision,
  task: Exclude<CureTask, "copy" | "save">,
): Block[] {
  const { members, poolKind } = journal.case;
  const leaves = otherSide(stays);
  const staying = runningServers(journal, stays);
  const one = staying.slice(0, 1);
  const servers = runningServers(journal, leaves).sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id));
  const clients = runningMembers(journal, leaves).filter((member) => !isServer(member));
  const withFile = members.filter(({ id }) => id === file.agent);
  switch (task) {
    case "stop": {
      // A server that is down still counts for the quorum, until it is forced out.
      const isAnyDown = stoppedMembers(journal, leaves).some(isServer);
      // A lone server that Raft has removed would elect itself. The quorum holds without it.
      const isJustStopped = servers.length === 1 && staying.length > 1;
      const leave = isJustStopped ? "" : `sh cure.sh leave ${leaves} && `;
      return [
        [isAnyDown ? one : [], "", `sh cure.sh drop ${leaves}`],
        [clients, "", stopLine(poolKind)],
        [servers, t`one at a time, in this order`, leave + stopLine(poolKind)],
      ];
    }
    case "remove":
      return [[one, "", `sh cure.sh remove ${leaves}`]];
    case "reset":
      return [[[...servers, ...clients], "", `sh cure.sh reset ${leaves}`]];
    case "restore":
      return [
        [servers, "", startLine(poolKind)],
        [withFile, "", `sh cure.sh restore ${leaves} ${quoteIfNeeded(file.path)}`],
        [clients, "", startLine(poolKind)],
      ];
    case "check":
      return [[[...one, ...withFile], "", "sh cure.sh check"]];
    case "review":
      return [
        [one, "", `sh cure.sh review ${cleanIndex[stays]}`],
        [file.isClean ? [] : withFile, "", `sh cure.sh review ${cleanIndex[leaves]}`],
      ];
  }
}
