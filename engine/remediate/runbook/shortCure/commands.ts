/** What each step of the short cure asks the user to run, and on which hosts. */
import { t } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { copyRaft } from "../../../diagnose/steps/steps.ts";
import { copyKeystore, onEach, startLine, stopLine } from "../commands/agentText.ts";
import { otherSide, straySide, type CaseMember } from "../state/case.ts";
import type { SurvivorChoice, Journal, DataSnapshot } from "../state/journal.ts";
import type { ActionCommands, CureTask } from "../state/step.ts";
import {
  cureMembers,
  holderOf,
  holderOrOther,
  skipsLeave,
  runningMembers,
  runningServers,
  serversToCheck,
  stoppedMembers,
  unsavedServers,
} from "./members.ts";
import { cureFiles } from "./script.ts";
import { filesToRestore, isFrozenFile, restoredFile, offeredFiles } from "./snapshots.ts";

/** Lines for some hosts. `when` says in which order. */
type Block = readonly [hosts: readonly CaseMember[], when: string, ...lines: string[]];

/** What the lines that take servers out of Raft depend on. */
export type Leaving = Pick<SurvivorChoice, "stays" | "alsoClients">;

const SAVE_LINE = 'sh cure.sh save "$MARK_A" "$MARK_B"';

/** Passes once the server has a leader and, after a reset, all servers have caught up with it. */
const CHECK = "sh cure.sh check >/dev/null";
const UNTIL_LEADER = `until ${CHECK}; do sleep 2; done`;

/** A Consul agent keeps the empty cluster's CA in memory. */
export const RESTART_LINE = `${CHECK} && systemctl restart consul && ${UNTIL_LEADER}`;

/** For the other tasks, the hosts have the script already. In step 3, a new one would let a server leave too early. */
const WITH_SCRIPT: readonly CureTask[] = [
  "save",
  "saveAll",
  "stop",
  "remove",
  "removeStray",
  "reset",
  "restore",
];

export function cureCommands(journal: Journal, task: CureTask): ActionCommands {
  const { decision } = journal;
  const frame = {
    title: task === "review" ? t`List the data to review` : "",
    where: "",
    files: WITH_SCRIPT.includes(task) ? cureFiles(journal) : [],
    notes: [],
  };

  if (task === "copyStray") return { ...frame, lines: linesOf([copyStrayBlock(journal)]) };
  if (task === "removeStray") return { ...frame, lines: linesOf(strayBlocks(journal)) };
  if (task === "copy" || task === "save" || task === "saveAll" || decision === undefined)
    return { ...frame, lines: linesOf(savingBlocks(journal, task)) };
  if (task === "restore") return { ...frame, ...restoreCommands(journal, decision) };
  return { ...frame, lines: linesOf(curingBlocks(journal, decision, task)) };
}

function linesOf(blocks: readonly Block[]): string[] {
  return blocks.flatMap(([hosts, when, ...lines]) =>
    hosts.length === 0 ? [] : [...onEach(hosts, when), ...lines],
  );
}

/** The user may know nothing about a stray server, so its mark defaults to a word that no data has. */
export function saveLine(journal: Journal, stray = journal.case.strayToRecover): string {
  if (stray === undefined) return SAVE_LINE;

  const mark = `MARK_${stray.toUpperCase()}`;
  return SAVE_LINE.replace(`$${mark}`, `\${${mark}:-no-mark-${journal.case.id}}`);
}

function savingBlocks(journal: Journal, task: CureTask): Block[] {
  const { names, poolKind } = journal.case;
  const lines = task === "copy" ? [copyRaft(poolKind), ...copyKeystore(poolKind)] : [SAVE_LINE];
  const stray = straySide(journal.case);
  if (stray === undefined || task === "saveAll") {
    const ifPossible = task === "copy" ? t`if you can reach the host` : t`only if the agent runs`;
    return [
      [runningServers(journal), "", ...lines],
      [stoppedMembers(journal).filter(isServer), ifPossible, ...lines],
    ];
  }

  const ifWanted = t`only if you want the data of ${names[stray]}`;
  if (task === "save" && unsavedServers(journal).every(({ side }) => side === stray))
    return [[runningServers(journal), ifWanted, ...lines]];

  return [
    [
      runningServers(journal, otherSide(stray)),
      "",
      ...(task === "copy" ? lines : [saveLine(journal, stray)]),
    ],
    [runningServers(journal, stray), ifWanted, ...lines],
  ];
}

/** It may only have been out of reach, so it is stopped first. */
function copyStrayBlock({ case: runbookCase }: Journal): Block {
  const { poolKind } = runbookCase;
  const stray = cureMembers(runbookCase, straySide(runbookCase));
  return [stray, "", stopLine(poolKind), copyRaft(poolKind), ...copyKeystore(poolKind)];
}

function strayBlocks(journal: Journal): Block[] {
  const { stray, poolKind } = journal.case;
  if (stray === undefined) return [];
  return [
    [runningServers(journal, stray.side), "", stopLine(poolKind)],
    [runningServers(journal, otherSide(stray.side)).slice(0, 1), "", `sh cure.sh remove ${stray.side}`],
  ];
}

export function leaveLine(journal: Journal, decision: Leaving): string {
  const stop = stopLine(journal.case.poolKind);
  return skipsLeave(journal, decision) ? stop : `sh cure.sh leave ${otherSide(decision.stays)} && ${stop}`;
}

/** Starts a server that was stopped before it had left Raft. */
export function startAgainLine(journal: Journal, { stays, alsoClients = [] }: Leaving): string {
  const start = startLine(journal.case.poolKind);
  return alsoClients.length === 0 ? start : `sh cure.sh pause ${otherSide(stays)} && ${start}`;
}

/** The script knows only the decision's own files. Without a `file`, the user has to bring one. */
export function restoreLine(decision: SurvivorChoice, file: DataSnapshot | undefined): string {
  const line = `sh cure.sh restore ${otherSide(decision.stays)} ${file ? quoteIfNeeded(file.path) : "FILE"}`;
  return file && offeredFiles(decision).includes(file) ? line : `${line} --backup`;
}

export function resumeLine({ stays }: Leaving): string {
  return `sh cure.sh resume ${otherSide(stays)} && systemctl restart nomad`;
}

function leavingHosts(
  journal: Journal,
  { stays, order }: SurvivorChoice,
): Record<"servers" | "clients", CaseMember[]> {
  const members = runningMembers(journal, otherSide(stays));
  return {
    servers: members.filter(isServer).sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id)),
    clients: members.filter((member) => !isServer(member)),
  };
}

function reviewBlock(journal: Journal, decision: SurvivorChoice): Block {
  const { stays, cleanIndex } = decision;
  return [holderOrOther(journal, decision), "", `sh cure.sh review ${cleanIndex[otherSide(stays)]}`];
}

function restoreCommands(
  journal: Journal,
  decision: SurvivorChoice,
): Pick<ActionCommands, "lines" | "afterwards"> {
  const { stays, alsoClients = [] } = decision;
  const { file, cleanFile } = filesToRestore(journal, decision) ?? {};
  const { names, poolKind } = journal.case;
  const { servers, clients } = leavingHosts(journal, decision);

  const from = (each: DataSnapshot | undefined, when = ""): Block => [
    each ? holderOf(journal, each) : holderOrOther(journal, decision),
    when,
    restoreLine(decision, each),
  ];
  // Only the server that has restored can tell that it wasn't restarted, so it goes last.
  const isHolder = ({ id }: CaseMember): number => Number(id === file?.agent || id === cleanFile?.agent);
  const toRestart = poolKind === "consul" ? servers.toSorted((a, b) => isHolder(a) - isHolder(b)) : [];
  const ofServers: Block[] = [
    [servers, "", startLine(poolKind)],
    ...(file === undefined || cleanFile === undefined
      ? [from(file)]
      : [
          from(file, isFrozenFile(journal, file) ? t`either the frozen one` : t`either the mixed one`),
          from(cleanFile, t`or the clean one`),
        ]),
    [toRestart, t`one at a time`, RESTART_LINE],
  ];
  const ofClients: Block[] = [
    [servers.filter(({ id }) => alsoClients.includes(id)), t`one at a time`, resumeLine(decision)],
    [clients, "", startLine(poolKind)],
  ];
  if (file && (file.isClean || isFrozenFile(journal, file)))
    return { lines: linesOf([...ofServers, ...ofClients]) };

  const check =
    poolKind === "nomad"
      ? t`With the mixed snapshot, stop the jobs of ${names[stays]} before any client starts.`
      : t`With the mixed snapshot, correct what ${names[stays]} wrote before any client starts.`;
  return {
    lines: linesOf([...ofServers, reviewBlock(journal, decision)]),
    afterwards: { check, lines: linesOf(ofClients) },
  };
}

function curingBlocks(
  journal: Journal,
  decision: SurvivorChoice,
  task: Exclude<CureTask, "copy" | "copyStray" | "save" | "saveAll" | "removeStray" | "restore">,
): Block[] {
  const { stays, cleanIndex } = decision;
  const { poolKind, strayToRecover } = journal.case;
  const leaves = otherSide(stays);
  const oneStaying = runningServers(journal, stays).slice(0, 1);
  const { servers, clients } = leavingHosts(journal, decision);

  switch (task) {
    case "saveAgain":
      return [[servers, "", saveLine(journal)]];
    case "stop": {
      // A server that is down still counts for the quorum, until it is forced out.
      const isAnyDown = stoppedMembers(journal, leaves).some(isServer);
      const failedClients = stoppedMembers(journal, leaves).filter(
        (each) => !isServer(each) && each.state === "failed",
      );
      return [
        [isAnyDown && strayToRecover === undefined ? oneStaying : [], "", `sh cure.sh drop ${leaves}`],
        [clients, "", stopLine(poolKind)],
        [failedClients, t`if you can reach the host`, stopLine(poolKind)],
        [servers, t`one at a time, in this order`, leaveLine(journal, decision)],
      ];
    }
    case "remove": {
      const recover =
        strayToRecover === undefined
          ? []
          : [`sh cure.sh recover && ${startLine(poolKind)} && ${UNTIL_LEADER}`];
      return [[oneStaying, "", ...recover, `sh cure.sh remove ${leaves}`]];
    }
    case "reset":
      return [[[...servers, ...clients], "", `sh cure.sh reset ${leaves}`]];
    case "check":
      return [[[...oneStaying, ...serversToCheck(journal, decision)], "", "sh cure.sh check"]];
    case "review":
      return [
        [oneStaying, "", `sh cure.sh review ${cleanIndex[stays]}`],
        ...(restoredFile(decision, journal.reports ?? [])?.isClean === true
          ? []
          : [reviewBlock(journal, decision)]),
      ];
  }
}
