/**
 * The default runbook for two clusters that share a Raft. One side leaves, starts empty with a new gossip key,
 * and is restored from a snapshot of its own data. It needs no firewall, and no access for Lanekeeper: the
 * servers report through `cure.sh`.
 *
 * Invariant: no agent is stopped before a file is shown to hold the leaving side's own data, unless the user
 * doesn't want that data (`stray.ts`).
 * Invariant: no server is reset while the Raft of the staying side lists it.
 */
import { assert } from "../../../base/assert.ts";
import { joinMessages, listed, msg, t, type Message } from "../../../base/message.ts";
import { raftProductOf } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { namesText } from "../../firewall/refusal.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { memberNames } from "../readings/listChecks.ts";
import { SECRETS_SEEN } from "../steps/aftermath.ts";
import { otherSide, type RunbookCase } from "../state/case.ts";
import {
  downMembers,
  hasStatement,
  type SurvivorChoice,
  type Journal,
  type StepId,
} from "../state/journal.ts";
import { mayGainFromSaving, withEarlierFreezes } from "./sideData.ts";
import { confirmationCheck, type CureTask, type Runbook, type RunbookStep } from "../state/step.ts";
import { afterNewcomers } from "../steps/newcomers.ts";
import { freeze } from "../steps/prepare.ts";
import { findJoinsCommand, pauseText } from "../steps/productText.ts";
import { cureCommands, saveLine } from "./commands.ts";
import {
  checkReportsOn,
  cureMembers,
  holderOf,
  isHolderGone,
  skipsLeave,
  reportsOf,
  runningMembers,
  runningServers,
  runningVoters,
  serversToCheck,
  stoppedMembers,
  withReturnedServers,
} from "./members.ts";
import { awaiting, failing, notRestoredText, serverProblems, sideProblems } from "./problems.ts";
import type { ServerReport } from "../state/serverReport.ts";
import { save } from "./saveStep.ts";
import { KEY_FILE, PAUSE_FILE } from "./script.ts";
import {
  costText,
  dataTime,
  isFrozenFile,
  restoredFile,
  withNewerFiles,
  filesToRestore,
  lostFiles,
} from "./snapshots.ts";
import { recoveryWords } from "./stoppedStray.ts";
import { afterStray, removeStray } from "./stray.ts";

export function shortCure(runbookCase: RunbookCase): Runbook {
  const { stray } = runbookCase;
  if (stray !== undefined)
    return {
      steps: [copy, save(runbookCase), afterNewcomers(removeStray(runbookCase, stray))],
      relapse: () => undefined,
      remaining: (journal) => afterStray(journal, stray),
    };

  const words = recoveryWords(runbookCase);
  return {
    steps: [
      copy,
      save(runbookCase),
      pause(runbookCase),
      { ...stop(runbookCase), ...words.stop },
      afterNewcomers({ ...remove, ...words.remove }),
      { ...reset(runbookCase), ...words.reset },
      restore,
      afterNewcomers(check),
    ],
    relapse: () => undefined,
    remaining: (journal) => ({ notes: remainingNotes(journal), commands: cureCommands(journal, "review") }),
  };
}

function running(task: CureTask): Pick<RunbookStep, "actions"> {
  return { actions: () => [{ kind: "cure", task }] };
}

function confirmed(id: StepId, question: Message): Pick<RunbookStep, "id" | "check"> {
  return { id, check: ({ journal }) => confirmationCheck(hasStatement(journal, id), question) };
}

/** The decision, with the names of its sides. Throws if nothing is decided yet. */
function decided({ decision, case: { names } }: Journal) {
  assert(decision !== undefined, "the decision comes first");
  const leaves = otherSide(decision.stays);
  return { ...decision, leaves, staying: names[decision.stays], leaving: names[leaves] };
}

/** An instruction that names what was decided, and is `general` until then. */
function onceDecided(general: Message, text: (journal: Journal) => Message): RunbookStep["instruction"] {
  return (journal) => (journal.decision === undefined ? general : text(journal));
}

const copy: RunbookStep = {
  ...confirmed("copy", msg`Confirm that the copies exist.`),
  ...running("copy"),
  title: msg`Copy Raft, now`,
  instruction: (journal) =>
    joinMessages([
      msg`Minutes count: one side's data may be left only in Raft's folder, and the next snapshot deletes it. Restart nothing. Work as root, with DATA_DIR exported: the agent's data_dir. If cp misses a file, copy again.`,
      journal.case.poolKind === "nomad" ? msg`Also copy \`alloc\` on clients: the merge can delete it.` : "",
    ]),
  why: msg`The leader replaces the other side's data with its own. Raft keeps two snapshots, and takes a new one every few minutes.`,
  doneWhen: msg`every server has a folder raft.copy-TIME, also those that are down.`,
  otherwise: msg`The copy takes as much space as \`raft\`. If the disk is too full for that, copy it to another disk, and link it there under that name.`,
  goBack: msg`Delete the copies.`,
};

/** Adds reports for the open step. Until the leaving side is stopped, a new round of `save` may give it a newer file. */
export function withReports(
  journal: Journal,
  step: RunbookStep | undefined,
  added: readonly ServerReport[],
  savedAtMs: number,
): Result<Journal, string> {
  const { decision, verified } = journal;
  const maySaveAgain = decision !== undefined && verified.stopAll === undefined;
  const task = step?.report ?? (maySaveAgain ? "save" : undefined);
  const fitting = added.filter((report) => report.task === task);
  if (task === undefined) return fail(t`This step needs no output.`);
  if (fitting.length === 0) return fail(t`This step needs what its own cure.sh command prints.`);

  const sinceMs = maySaveAgain ? (verified.survivor ?? 0) : journal.stepSinceMs;
  if (savedAtMs < sinceMs) return fail(t`It was saved before this step began.`);

  if (maySaveAgain) {
    const renewed = withNewerFiles(journal, decision, fitting);
    return renewed.ok ? ok({ ...journal, decision: renewed.value }) : renewed;
  }

  const marked = task === "save" ? withEarlierFreezes(journal, fitting) : fitting;
  const newest = new Map([...reportsOf(journal, task), ...marked].map((report) => [report.agent, report]));
  const updated = task === "save" ? withReturnedServers(journal, fitting, savedAtMs) : journal;
  return ok({ ...updated, reports: [...newest.values()] });
}

// Stays English: it is a command. With -x, it skips what is mounted into the tasks' folders.
const COPY_DISKS = 'cp -ax "${DATA_DIR:?}/alloc" "$DATA_DIR/alloc.copy-$(date +%s)"';

/** A Nomad client removes every allocation that its servers don't know. */
function taskLossText(journal: Journal): Message | undefined {
  if (journal.case.poolKind !== "nomad" || journal.decision === undefined) return undefined;
  const { leaving } = decided(journal);
  return msg`${leaving} will end allocations newer than its snapshot, and delete their disks. Copy them now, on all its clients: \`${COPY_DISKS}\``;
}

/** Whether the leaving side may have writes that a new snapshot would keep. */
function needsSecondSave(journal: Journal): boolean {
  const { decision } = journal;
  if (decision === undefined || decision.isOverwritten || decision.isSavedAgain === true) return false;
  return mayGainFromSaving(journal, otherSide(decision.stays));
}

function pauseInstruction(journal: Journal): Message {
  const joins = msg`Remove the other side's addresses from all configs (\`${findJoinsCommand(journal.case)}\`). Restart and deploy no agent.`;
  if (journal.decision === undefined) return joins;

  const { leaving, file, isSavedAgain = false } = decided(journal);
  return joinMessages([
    joins,
    pauseText(journal.case, leaving),
    needsSecondSave(journal) ? msg`Then save again. If that fails, the earlier snapshot stands.` : "",
    isSavedAgain ? msg`It was saved again, with its data of ${dataTime(file)}.` : "",
  ]);
}

const pause = (runbookCase: RunbookCase): RunbookStep => ({
  ...freeze(runbookCase),
  ...confirmed("freeze", msg`Confirm that joins are removed and writes paused.`),
  title: msg`Remove joins, and pause writes`,
  actions: ({ journal }) => (needsSecondSave(journal) ? [{ kind: "cure", task: "saveAgain" }] : []),
  instruction: pauseInstruction,
  meanwhile: pauseInstruction,
  outage: taskLossText,
  why: msg`An agent that starts with such an entry tries to join the other side. Start scripts, auto-join tags, and DNS names can lead there too. The side that leaves loses what it writes after its last snapshot.`,
  otherwise: msg`If the join was typed by hand, there is nothing to remove. If no server can save, confirm without the output.`,
  goBack: msg`Revert the configs, and resume writes.`,
});

function lossText(decision: SurvivorChoice, journal: Journal): Message {
  const { names, poolKind, strayToRecover } = journal.case;
  const leaving = names[otherSide(decision.stays)];
  return joinMessages([
    decision.isOverwritten
      ? msg`${leaving} is already down: its servers hold the other side's data. It returns in step 7.`
      : msg`${leaving} is down until step 7; its writes may already fail.`,
    costText(journal, decision),
    needsSecondSave(journal)
      ? msg`It wasn't saved again. To lose less, first pause its writes, run \`${saveLine(journal)}\` on its servers, and add that output as in step 2.`
      : "",
    poolKind === "nomad" ? msg`Newer allocations end, and lose their disks: copy \`alloc\` first.` : "",
    strayToRecover === undefined
      ? msg`${names[decision.stays]} stays up, except for one election at most.`
      : "",
  ]);
}

const stop = ({ poolKind }: RunbookCase): RunbookStep => ({
  ...confirmed("stopAll", msg`Confirm that all are stopped.`),
  ...running("stop"),
  title: msg`Stop the side that leaves`,
  instruction: onceDecided(msg`Stop all its agents, the servers one at a time.`, (journal) => {
    const { stays, staying, leaving } = decided(journal);
    return joinMessages([
      msg`${staying} stays, because it votes and has its data. Stop ${leaving}, and whatever restarts its agents. With ACLs, its servers now need TOKEN_${stays.toUpperCase()} too. Copy cure.sh again.`,
      skipsLeave(journal, decided(journal))
        ? ""
        : msg`Stopping servers without \`leave\` can cost ${staying} its quorum.`,
      poolKind === "nomad" ? msg`First stop Nomad on its clients that aren't servers.` : "",
    ]);
  }),
  outage: (journal) => journal.decision && lossText(journal.decision, journal),
  why: msg`Each server leaves Raft before it stops, so the quorum holds however many servers each side has.`,
  doneWhen: msg`no agent of that side runs.`,
  otherwise: msg`If it has written since its last snapshot, repeat step 3, and add that output. If the agents don't run under systemd, use your own commands to stop and start them.`,
  goBack: joinMessages([
    poolKind === "nomad" ? msg`Delete any ${PAUSE_FILE}.` : "",
    msg`Start the agents, and rejoin the other side.`,
  ]),
});

const remove: RunbookStep = {
  id: "forceLeave",
  ...running("remove"),
  report: "check",
  title: msg`Force-leave the rest`,
  instruction: msg`This waits until it is gone.`,
  why: msg`A new gossip key doesn't stop Raft: the leader overwrites an empty server that it still lists. Agents also keep trying to reach failed members.`,
  doneWhen: msg`Raft has no server of the side that left, and every member list shows its agents as left, or not at all.`,
  otherwise: msg`An agent that stays alive was started again: stop it, and its supervisor. Force-leave a failed one by hand. Remove a stopped server that stays in Raft with \`operator raft remove-peer\`.`,
  goBack: msg`As in step 4.`,
  check: ({ journal }) => {
    const { stays } = decided(journal);
    const reports = checkReportsOn(journal, stays);
    if (reports.length === 0) return awaiting(runningServers(journal, stays).slice(0, 1));
    const missing = reports.flatMap((report) => serverProblems(journal, decided(journal), report));
    return missing.length > 0 ? failing(missing) : { isDone: true, progress: msg`it is gone`, missing };
  },
  record: () => ({ reports: [] }),
};

const reset = ({ poolKind }: RunbookCase): RunbookStep => ({
  ...confirmed("clean", msg`Confirm that it passed everywhere.`),
  ...running("reset"),
  title: msg`Reset it, with a new gossip key`,
  instruction: onceDecided(
    msg`Set its old state aside, and give it a key that you make.`,
    (journal) =>
      msg`Copy cure.sh again. Make one key with \`${raftProductOf(poolKind).commands.keygen}\`, export it as NEW_KEY on each host, and update your config management. The servers need \`bootstrap_expect = ${runningVoters(journal, decided(journal).leaves).length}\`.`,
  ),
  why: msg`With the old key, one agent that was down merges the pools again when it starts. An agent ignores a new key until its old keyring is gone.`,
  doneWhen: msg`the old state of every agent is set aside, and its config folder has zz-gossip-key.hcl.`,
  otherwise: msg`Export CONFIG_DIR if the config folder isn't the usual one. An \`-encrypt\` flag overrides the file, and \`encrypt_verify_incoming = false\` defeats the key: remove both.`,
  goBack: msg`Move the files back from lanekeeper-*/old-*, and delete ${poolKind === "nomad" ? listed([KEY_FILE, PAUSE_FILE]) : KEY_FILE}.`,
});

/** What the user must know to choose a file. */
function filesText(journal: Journal, decision: SurvivorChoice): Message {
  if (!isHolderGone(journal, decision)) return decision.cleanFile ? costText(journal, decision) : "";

  const lost = lostFiles(journal, decision).map(
    (file) =>
      msg`${memberNames(holderOf(journal, file))} stays stopped, and has the snapshot ${file.path} (${dataTime(file)}).`,
  );
  const files = filesToRestore(journal, decision);
  return joinMessages([
    ...lost,
    files === undefined
      ? msg`No other server is known to have one. Copy that file or a backup to a running server, and give its path as FILE.`
      : msg`If you can't copy that from its disk, restore the file below. ${costText(journal, { stays: decision.stays, ...files })}`,
  ]);
}

const restore: RunbookStep = {
  ...confirmed("restore", msg`Confirm that the restore passed.`),
  ...running("restore"),
  title: msg`Start it, and restore its data`,
  instruction: (journal) =>
    joinMessages([
      msg`The restore erases earlier writes, and brings back its old tokens.`,
      journal.decision ? filesText(journal, journal.decision) : "",
      journal.case.poolKind === "nomad"
        ? msg`Start its clients within 5 minutes after it. Earlier or later, they lose all tasks.`
        : msg`Start its clients last.`,
    ]),
  why: msg`The servers elect a leader with an empty Raft. The restore replaces all its data with that of the file. Until its restart, a Consul server remembers the empty cluster's CA, and issues no service certificates.`,
  doneWhen: msg`the script says that the snapshot was restored.`,
  otherwise: msg`Without a leader, check bootstrap_expect. If the token is refused and the config has an initial management token, give the script that one. To restore another file, name it and add --backup.`,
  goBack: msg`Stop its agents, and repeat step 6. That loses all new writes.`,
};

const check: RunbookStep = {
  id: "watch",
  ...running("check"),
  report: "check",
  title: msg`Check both sides`,
  instruction: msg`Let the clients join first.`,
  why: msg`An agent that kept the old key can't join its own side, and may join the other one.`,
  doneWhen: msg`each side has a leader, all its voters, and only its own members, and the side that left has its data and a new key.`,
  otherwise: msg`For an agent that is missing or on the wrong side: stop it, and repeat steps 5 to 7 for it, without the restore. If a server was replaced, record the old one as stopped.`,
  goBack: msg`Nothing was changed.`,
  check: ({ journal }) => {
    const { stays, leaves, leaving } = decided(journal);
    const unreported = serversToCheck(journal, decided(journal)).filter(
      ({ id }) => !reportsOf(journal, "check").some(({ agent }) => agent === id),
    );
    const [ofStaying] = checkReportsOn(journal, stays);
    const ofLeaving = checkReportsOn(journal, leaves);
    const ofFile = ofLeaving.find(({ isRestored }) => isRestored) ?? ofLeaving[0];
    if (ofStaying === undefined || ofFile === undefined || unreported.length > 0)
      return awaiting([
        ...(ofStaying === undefined ? runningServers(journal, stays).slice(0, 1) : []),
        ...unreported,
      ]);

    const isRestoreUnknown = !ofFile.isRestored && isHolderGone(journal, decided(journal));
    const missing = [
      ...reportsOf(journal, "check").flatMap((report) => serverProblems(journal, decided(journal), report)),
      ...sideProblems(journal, stays, ofStaying),
      ...sideProblems(journal, leaves, ofFile),
      ...(ofFile.isRestored || isRestoreUnknown ? [] : [notRestoredText(journal, decided(journal))]),
    ];
    if (missing.length > 0) return failing(missing);

    if (isRestoreUnknown)
      return confirmationCheck(
        hasStatement(journal, "watch"),
        msg`Only the stopped server knew of the restore. Confirm that ${leaving} has its own data, and a new gossip key.`,
      );
    return ofFile.hasNewKey
      ? { isDone: true, progress: msg`the sides are separate`, missing }
      : confirmationCheck(
          hasStatement(journal, "watch"),
          msg`The keyring of ${leaving} shows no new key. Confirm that it has one: with the old key, the sides merge again.`,
        );
  },
};

const NAMED_MAX = 20;

/** How many of a side's servers its last report shows, and which members are gone. */
function countText(journal: Journal, side: SideKey): Message {
  const alive = new Set(checkReportsOn(journal, side).flatMap((report) => report.alive));
  const servers = cureMembers(journal.case, side).filter(isServer);
  const running = servers.filter(({ id }) => alive.has(id));
  const gone = runningMembers(journal, side).filter(({ id }) => !alive.has(id));
  const stopped = servers.filter(({ id }) => downMembers(journal).has(id) && !alive.has(id));
  return joinMessages([
    msg`${journal.case.names[side]} has ${running.length} of ${servers.length}{# server|# servers}.`,
    stopped.length === 0 ? "" : msg`${namesText(stopped, NAMED_MAX)} ${stopped.length}{stays|stay} stopped.`,
    gone.length === 0 ? "" : msg`It has lost ${namesText(gone, NAMED_MAX)}.`,
  ]);
}

function restoredText(journal: Journal): Message {
  const { staying, leaving } = decided(journal);
  const file = restoredFile(decided(journal), reportsOf(journal, "check"));
  if (file === undefined)
    return msg`Lanekeeper hasn't checked the file from which ${leaving} was restored. It may hold data of ${staying}.`;
  if (isFrozenFile(journal, file))
    return msg`${leaving} has its data from the time of the merge. Only its newest entries can be from ${staying}.`;
  return file.isClean
    ? msg`${leaving} has its own data of ${dataTime(file)}, and nothing of ${staying}.`
    : msg`${leaving} has the mixed snapshot. It may hold data of ${staying}, also older data, and lack some of its own.`;
}

function resumeText(journal: Journal): Message {
  const { leaves, staying } = decided(journal);
  if (journal.case.strayToRecover !== undefined)
    return msg`${restoredText(journal)} It lacks the writes that ${staying} took as the leader. They are among what the first command below lists. Copy them back, except those that were written again after ${staying} had stopped. Then resume its writes.`;

  return journal.data?.[leaves].state === "frozen"
    ? msg`${restoredText(journal)} Its writes since the merge are only in ${staying}, where the first command below lists them. Copy them back, then resume its writes.`
    : msg`${restoredText(journal)} Resume its writes.`;
}

function remainingNotes(journal: Journal): Message[] {
  const { stays, leaves, staying, leaving, isOverwritten } = decided(journal);
  const down = stoppedMembers(journal, leaves);
  const downServers = stoppedMembers(journal, stays).filter(isServer);
  const unknown = checkReportsOn(journal, stays).flatMap(({ unknownMembers }) => unknownMembers);

  return [
    joinMessages([countText(journal, stays), countText(journal, leaves)]),
    isOverwritten
      ? msg`${staying} keeps what ${leaving} wrote while they were merged. Values may have been overwritten or deleted.`
      : msg`${staying} keeps what ${leaving} wrote while they were merged, and maybe older data. Values may have been overwritten or deleted.`,
    resumeText(journal),
    down.length === 0
      ? ""
      : msg`Before an agent that was down starts again, run step 6 there: ${namesText(down, NAMED_MAX)}.`,
    downServers.length === 0
      ? ""
      : msg`Before a server that was down starts again, move its folder \`raft\` away: ${namesText(downServers, NAMED_MAX)}.`,
    unknown.length === 0
      ? ""
      : msg`Not in this runbook, and now in ${staying}: ${listed(unknown, Infinity)}. If one belongs to ${leaving}, give it the new key and delete its folder \`serf\`.`,
    SECRETS_SEEN,
  ].filter((note) => note !== "");
}
