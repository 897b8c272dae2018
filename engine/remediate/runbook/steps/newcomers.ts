/**
 * Takes agents that start during a runbook into its case, such as the replacement of a server. Neither the rules nor
 * `cure.sh` name such an agent, so it can keep the sides connected, and only the user knows whose it is.
 */
import { msg, t } from "../../../base/message.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { clusterName, isPresent, isServer, type Member } from "../../../diagnose/evidence/member.ts";
import { sharedCluster } from "../../../diagnose/evidence/raft.ts";
import { lineText } from "../../firewall/plainText.ts";
import { memberNames, withAddresses } from "../readings/listChecks.ts";
import { addressesOf, caseSplit, isShortCure, type CaseMember, type RunbookCase } from "../state/case.ts";
import { addToLog, wereRulesShown, type Journal } from "../state/journal.ts";
import type { Observation } from "../state/observation.ts";
import { currentInstruction, instructionOf, type RunbookContext, type RunbookStep } from "../state/step.ts";

/** The next ones are asked about after these. */
const ASKED_MAX = 10;

const SAY_SIDES = msg`An agent has joined since this runbook began. Say which side it belongs to. If it replaces another agent, record that one as stopped.`;

/** The case, with the running agents that the lists have and its members lack. */
export function withNewcomers({ journal, seen }: RunbookContext): RunbookCase {
  const { kind, newcomers = [] } = journal.case;
  if (!["pools", "raft"].includes(kind) || isShortCure(journal.case) || seen.lists.length === 0)
    return journal.case;

  // A remembered list has only their names.
  const running = [...newcomers, ...(seen.strangers ?? []).filter(isPresent)].filter(({ name }) =>
    seen.unknownMembers.includes(name),
  );
  return withLatest(journal.case, running);
}

/** The short cure asks only about servers. A report shows just one side, so it takes no newcomer away. */
export function withNewServers(runbookCase: RunbookCase, { strangers = [] }: Observation): RunbookCase {
  const shared = sharedCluster(caseSplit(runbookCase));
  const servers = strangers.filter(
    (each) => isPresent(each) && isServer(each) && clusterName(each) === shared,
  );
  return withLatest(runbookCase, [...(runbookCase.newcomers ?? []), ...servers]);
}

function withLatest(runbookCase: RunbookCase, running: readonly Member[]): RunbookCase {
  const { newcomers = [] } = runbookCase;
  const latest = [...new Map(running.map((member) => [member.name, member])).values()];
  const isSame = ({ name, ip }: Member, at: number): boolean =>
    name === newcomers[at]?.name && ip === newcomers[at].ip;
  if (latest.length === newcomers.length && latest.every(isSame)) return runbookCase;
  return { ...runbookCase, newcomers: latest.map((member, id) => ({ ...member, id, side: "apart" })) };
}

/** The same step, but it first asks for the side of each newcomer that `matters`. */
export function afterNewcomers(
  step: RunbookStep,
  matters: (newcomer: CaseMember, journal: Journal) => boolean = () => true,
): RunbookStep {
  const open = (journal: Journal): CaseMember[] =>
    (journal.case.newcomers ?? []).filter((newcomer) => matters(newcomer, journal));
  const { actions } = step;

  return {
    ...step,
    instruction: (journal) => (open(journal).length > 0 ? SAY_SIDES : instructionOf(step, journal)),
    meanwhile: (journal) => (open(journal).length > 0 ? SAY_SIDES : currentInstruction(step, journal, [])),
    actions: actions && ((context) => (open(context.journal).length > 0 ? [] : actions(context))),
    check: (context) => {
      const newcomers = open(context.journal);
      if (newcomers.length === 0) return step.check(context);

      const unplaced = newcomers.slice(0, ASKED_MAX).map((newcomer) => ({
        name: newcomer.name,
        question: msg`Which side does ${withAddresses([newcomer])} belong to?`,
      }));
      const progress = msg`${memberNames(newcomers)} ${newcomers.length}{is|are} on no side`;
      return { isDone: false, progress, missing: [], unplaced };
    },
  };
}

/** For the step that waits until the sides list each other as failed. Once they do, a new agent knows only one of them. */
export function untilParted(_newcomer: CaseMember, { failedSinceMs }: Journal): boolean {
  return failedSinceMs === undefined;
}

/**
 * Gives a side to a newcomer; undefined if none has this name. Until the sides have lost each other, it knows both, so the
 * rules have to be applied again, with its address.
 */
export function placeNewcomer(
  journal: Journal,
  name: string,
  side: SideKey,
  nowMs: number,
): Journal | undefined {
  const { newcomers = [], names } = journal.case;
  const newcomer = newcomers.find((each) => each.name === name);
  if (newcomer === undefined) return undefined;

  const placed = withMember(journal, { ...newcomer, side });
  const next = {
    ...placed,
    case: { ...placed.case, newcomers: newcomers.filter((each) => each !== newcomer) },
    // What was read and verified so far doesn't know this member.
    readings: undefined,
    reports: [],
    isolation: undefined,
    stepSinceMs: nowMs,
  };
  const recorded = t`Recorded: ${lineText(name, 40)} belongs to ${names[side]}.`;
  if (!wereRulesShown(journal) || journal.verified.waitFailed !== undefined)
    return addToLog(next, nowMs, recorded);

  const { isolate: _isolate, ...verified } = journal.verified;
  const reopenedFor = t`The rules now name ${lineText(name, 40)} too. Apply the new files on every host of both sides, over the old rules.`;
  const reopened = { ...next, verified, failedSinceMs: undefined, alarm: "", doubt: undefined };
  return addToLog(reopened, nowMs, t`${recorded} ${reopenedFor}`, { reopenedFor });
}

function withMember(journal: Journal, member: CaseMember): Journal {
  const { members, federated } = journal.case;

  // A side knows a name once, so this is that agent at a new address.
  const old = members.find(({ name, side }) => name === member.name && side === member.side);
  if (old !== undefined) {
    const moved = { ...member, id: old.id, alsoAt: addressesOf(old) };
    const said = journal.said.filter((each) => each.what !== "down" || each.member !== old.id);
    const { [old.id]: _replaced, ...raftIds } = journal.raftIds;
    return { ...journal, case: { ...journal.case, members: members.with(old.id, moved) }, said, raftIds };
  }

  // The ids of other datacenters' servers follow those of the members.
  const id = members.length;
  const shifted = federated?.map((server) => ({ ...server, id: server.id + 1 }));
  return {
    ...journal,
    case: {
      ...journal.case,
      members: [...members, { ...member, id }],
      ...(shifted && { federated: shifted }),
    },
    said: journal.said.map((each) =>
      each.member === undefined || each.member < id ? each : { ...each, member: each.member + 1 },
    ),
  };
}
