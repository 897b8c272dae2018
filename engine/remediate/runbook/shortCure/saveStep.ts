/** Step 2 of the short cure: the servers save and report their data, and that decides how the runbook goes on. */
import { joinMessages, listed, msg, type Message } from "../../../base/message.ts";
import { raftProductOf } from "../../../base/products.ts";
import { otherSide, straySide, type RunbookCase } from "../state/case.ts";
import { hasStatement, type SurvivorChoice, type Journal } from "../state/journal.ts";
import { judgeData } from "./sideData.ts";
import { confirmationCheck, type StepCheck, type RunbookContext, type RunbookStep } from "../state/step.ts";
import { mayBeTwoRafts, secondReading } from "../twoRafts.ts";
import { decide } from "./decision.ts";
import { cutOffText, lostLeaderText } from "./lostLeader.ts";
import { runningServers, savedReports, unsavedServers } from "./members.ts";
import { awaiting, failing } from "./problems.ts";
import { checkRecovery, recoveryInstruction, strayRecovery, withRecovery } from "./stoppedStray.ts";
import { removableStray, strayQuestion } from "./stray.ts";

export const save = (runbookCase: RunbookCase): RunbookStep => ({
  id: "survivor",
  report: "save",
  title: msg`Find out whose data each server holds`,
  instruction: marksInstruction,
  meanwhile: msg`Decide whether you want the stray server's data.`,
  why: msg`The side stays whose servers are all voters and have its mark; if both do, the leader's. The other side leaves, and is restored from a snapshot.`,
  doneWhen: msg`one side can stay, and a snapshot holds the mark of the other.`,
  otherwise: msg`Any name in the data will do as a mark, such as that of a policy. A side whose token is refused is already down. To offer a backup, add its path to the command on a server of its side. If the API needs TLS or has another port, export ${raftProductOf(runbookCase.poolKind).api.addressVariable} and the certificates, as for any command on that host.`,
  goBack: msg`Delete the folder lanekeeper-* that the script made beside \`raft\`.`,
  actions: ({ journal }) => {
    if (strayRecovery(journal)?.ok) return [{ kind: "cure", task: "copyStray" }];

    const isRemovable = removableStray(journal)?.ok;
    if (isRemovable === true && isStrayStopped(journal)) return [];
    return [{ kind: "cure", task: isRemovable === false ? "saveAll" : "save" }];
  },
  check: (context) => {
    const { journal } = context;
    const recovery = strayRecovery(journal);
    if (recovery !== undefined)
      return recovery.ok ? checkRecovery(journal, recovery.value) : failing([recovery.error]);

    const check = checkReports(context);
    const stray = removableStray(journal);
    if (stray === undefined || check.isDone) return check;
    if (!stray.ok)
      return isStrayStopped(journal)
        ? failing([stray.error])
        : { ...check, missing: [...check.missing, stray.error] };

    const question = strayQuestion(journal.case, stray.value);
    return { ...(isStrayStopped(journal) ? STRAY_IS_STOPPED : check), strayQuestion: question };
  },
  record: ({ journal }) => {
    const reports = savedReports(journal);
    const recovery = strayRecovery(journal);
    const decision = recovery ?? decide(journal, reports);
    if (!decision.ok) return {};

    const data = judgeData(journal.case, reports);
    const next = recovery === undefined ? journal : withRecovery(journal, decision.value.stays);
    return {
      data,
      decision: decision.value,
      reports: [],
      said: next.said,
      case: { ...next.case, certainty: "certain" },
    };
  },
});

const STRAY_IS_STOPPED: StepCheck = {
  isDone: false,
  progress: msg`it is stopped; if you want its data, copy its data folder first`,
  missing: [],
};

function isStrayStopped(journal: Journal): boolean {
  const side = straySide(journal.case);
  return side !== undefined && runningServers(journal, side).length === 0;
}

function marksInstruction(journal: Journal): Message {
  const recovery = strayRecovery(journal);
  if (recovery?.ok) return recoveryInstruction(journal, recovery.value.stays);

  const { names, poolKind } = journal.case;
  const stray = straySide(journal.case);
  const removal = removableStray(journal);

  return joinMessages([
    removal?.ok === true
      ? msg`Choose below. The rest of this step is only for keeping the data of ${names[removal.value.side]}.`
      : "",
    poolKind === "nomad"
      ? msg`Set MARK_A to a job or namespace that only ${names.a} has, and MARK_B to one that only ${names.b} has. Choose old ones, unchanged since the merge.`
      : msg`Set MARK_A to a KV key that only ${names.a} has, and MARK_B to one that only ${names.b} has. Choose old ones, unchanged since the merge.`,
    msg`With ACLs, export each side's management token on its own servers, as TOKEN_A and TOKEN_B.`,
    stray === undefined || removal !== undefined
      ? ""
      : msg`To just remove ${names[stray]}, you need neither its mark nor its token.`,
  ]);
}

function checkReports(context: RunbookContext): StepCheck {
  const { journal } = context;
  const unsaved = unsavedServers(journal);
  const withoutStray = unsaved.filter(({ side }) => side !== straySide(journal.case));
  if (unsaved.length > 0) return awaiting(withoutStray.length > 0 ? withoutStray : unsaved);

  const second = secondReading(context);
  if (second?.isDone === false) return second;

  const reports = savedReports(journal);
  const lostLeader = lostLeaderText(journal, reports);
  if (lostLeader !== undefined) return failing([lostLeader]);

  const decision = decide(journal, reports);
  const cutOff = cutOffText(journal, reports);
  if (!decision.ok)
    return { ...failing([decision.error, cutOff ?? []].flat()), firewallReason: decision.error };
  if (cutOff !== undefined)
    return { ...failing([cutOff]), firewallReason: msg`The leader doesn't reach every server.` };

  const { stays, datacenters } = decision.value;
  const questions = questionsBeforeLeaving(context, decision.value);
  if (questions.length === 0 || hasStatement(journal, "survivor"))
    return { isDone: true, progress: msg`${journal.case.names[stays]} stays`, missing: [] };

  const firewallReason =
    datacenters.length > 0
      ? msg`The side that would leave is federated.`
      : msg`You chose not to reset a side.`;
  return { ...confirmationCheck(false, joinMessages(questions)), isStopped: true, firewallReason };
}

/** What the reports can't settle, so that the user has to before a side is stopped. */
function questionsBeforeLeaving(
  context: RunbookContext,
  { stays, datacenters, isOverwritten }: SurvivorChoice,
): Message[] {
  const { names } = context.journal.case;
  const leaving = names[otherSide(stays)];
  const questions: Message[] = [];

  if (!isOverwritten && mayBeTwoRafts(context))
    questions.push(
      msg`${leaving} shows no leader, but nothing shows that Raft is shared. Wait two minutes, and run cure.sh again on every server. Confirm only if it still has none: then it has to stop.`,
    );
  if (datacenters.length > 0)
    questions.push(
      msg`${leaving} has to leave, and its new gossip key will cut it off from ${listed(datacenters)}. Confirm that only ${names[stays]} is meant to be federated there. If not, use the firewall.`,
    );
  return questions;
}
