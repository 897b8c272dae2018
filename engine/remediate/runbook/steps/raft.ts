/**
 * The runbook for a shared Raft if the short cure isn't safe, or the journal is of an older edition. It blocks gossip
 * first, and removes the other side's servers from Raft on the side that has the leader. Only then does it block the
 * RPC port, and recover the other side with a peers.json. Tested in test/netns: consulRaftRunbook, consulRaft and
 * nomadRaft.
 */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import { hasWanPool } from "../../../base/products.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { NEVER_RETURN } from "../../../diagnose/steps/layerSteps.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { damageNotes } from "./aftermath.ts";
import { otherSide, ambiguousMembers, type RunbookCase } from "../state/case.ts";
import { otherSideSightings } from "../readings/listChecks.ts";
import { hasStatement, offeredAt, type Journal } from "../state/journal.ts";
import {
  agreedLeader,
  otherSidePeers,
  keepsQuorum,
  looksRecovered,
  ownPeersOnly,
  raftSince,
  serversOf,
} from "../readings/raftChecks.ts";
import { reviewAfterRestore, undoRestoreCommand } from "../commands/raftCommands.ts";
import { REOPEN_RPC } from "../commands/ruleSet.ts";
import { mayGainFromSaving } from "../shortCure/sideData.ts";
import {
  actionKey,
  confirmationCheck,
  instructionOf,
  manualStep,
  type Action,
  type RunbookContext,
  type Relapse,
  type Runbook,
  type RunbookStep,
} from "../state/step.ts";
import { cause, lift, watch } from "./finish.ts";
import { isolationRelapse, isolate, isolationCheck } from "./isolate.ts";
import { afterNewcomers, untilParted } from "./newcomers.ts";
import { restartOutage } from "./outages.ts";
import { evidence, freeze, freshOf, lanes } from "./prepare.ts";
import { hasRuleScripts, pauseText, readRaftText } from "./productText.ts";
import { leadChangedSides, survivor, tookOtherLog } from "./survivor.ts";
import { waitFailed } from "./waitFailed.ts";
import { leaveStep, leavingRelapse, readSinceMs, stragglerRelapse } from "./leave.ts";

const CONFIRM_SAVED = msg`Confirm that you looked for backups from before the merge, and that the data of each side is on disk.`;

const SAVE_DATA = msg`Copy Raft's folder on every server, now: minutes count, because the next snapshot may delete one side's data. Only then save a snapshot on a server of each side.`;

const backup: RunbookStep = {
  id: "backup",
  title: msg`Save each side's data`,
  instruction: ({ case: { firewallReason } }) =>
    firewallReason === undefined
      ? SAVE_DATA
      : msg`${SAVE_DATA} This runbook uses a firewall, because the short one isn't safe here: ${firewallReason}`,
  why: msg`The servers of one side follow the other side's leader, which overwrites their log. Their own data may be only in memory by now. A snapshot saves it, but may also hold writes of the other side. Only a backup from before the merge is sure to hold none.`,
  doneWhen: msg`every server has a copy of Raft's folder, and each side a snapshot of its own data.`,
  otherwise: msg`If a server no longer has its side's data, try the other servers of that side. If none has it, only a backup from before the merge brings it back. Don't restart a server before its data is saved.`,
  goBack: msg`Saving a snapshot deletes an older one in Raft's folder. The copy still has it.`,
  actions: () => [{ kind: "saveSnapshots" }],
  check: ({ journal }) => confirmationCheck(hasStatement(journal, "backup"), CONFIRM_SAVED),
};

/** Also records the servers' Raft ids, which peers.json needs after the leader has removed those servers. */
function raftEvidence(runbookCase: RunbookCase): RunbookStep {
  return {
    ...evidence(runbookCase),
    record: ({ seen }) => ({
      raftIds: Object.fromEntries(
        seen.raft.flatMap(({ peers }) =>
          peers.flatMap(({ id, raftId }) => (id === undefined ? [] : [[String(id), raftId]])),
        ),
      ),
    }),
  };
}

/**
 * A runbook of the first edition has no step `backup`. It saves the data in the step that reads the agents.
 */
function withBackup(step: RunbookStep): RunbookStep {
  return {
    ...step,
    instruction: (journal) => joinMessages([SAVE_DATA, instructionOf(step, journal)]),
    why: backup.why,
    actions: backup.actions,
    check: (context) => {
      const read = step.check(context);
      return hasStatement(context.journal, step.id)
        ? read
        : { ...read, isDone: false, missing: [...read.missing, CONFIRM_SAVED], confirm: CONFIRM_SAVED };
    },
  };
}

/** The side that is to be restored. Once the RPC port was blocked, it is too late for a better snapshot. */
function sideToSave(journal: Journal): SideKey | undefined {
  const isRpcOpen = offeredAt(journal, actionKey(BLOCK_GOSSIP_AND_RPC)) === undefined;
  return isRpcOpen && journal.survivor !== undefined ? otherSide(journal.survivor) : undefined;
}

/** Just before its outage, that side pauses its applications, and saves what they wrote since the first step. */
function withSecondSave(step: RunbookStep): RunbookStep {
  return {
    ...step,
    instruction: (journal) => {
      const on = sideToSave(journal);
      return joinMessages([
        on ? pauseText(journal.case, recoveredName(journal)) : "",
        on && mayGainFromSaving(journal, on) ? msg`Then save it again: it loses all later writes.` : "",
        instructionOf(step, journal),
      ]);
    },
    actions: (context) => {
      const on = sideToSave(context.journal);
      const actions = step.actions?.(context) ?? [];
      const isToSave = on !== undefined && actions.length > 0 && mayGainFromSaving(context.journal, on);
      return isToSave ? [{ kind: "saveAgain", on }, ...actions] : actions;
    },
  };
}

const leaveServers: RunbookStep = {
  id: "leaveServers",
  title: msg`Force-leave the other side's servers`,
  why: msg`Before Consul 1.9, Autopilot refuses to remove half of the servers. Since then it removes them bit by bit. One at a time keeps the quorum.`,
  instruction: msg`Force-leave one server of the other side with the script. The next one is offered after a new reading.`,
  meanwhile: msg`Don't run anything yet. A script is offered once a new reading of the lists and of Raft shows that a server can leave without costing the quorum.`,
  doneWhen: msg`Raft on every server of that side names only its own peers, and a leader.`,
  otherwise: msg`If one of your own servers is down, bring it back before you remove the next one.`,
  goBack: msg`There is no way back for this side, and none is needed: it keeps its leader and its data.`,
  actions: (context) => {
    const side = context.journal.survivor;
    return side === undefined ? [] : nextServer(context, side);
  },
  check: (context) => ownPeersOnly(context, context.journal.survivor ?? "a", context.journal.stepSinceMs),
};

/**
 * The first server of the other side that has failed in gossip and can leave Raft without costing the quorum.
 */
function nextServer(context: RunbookContext, side: "a" | "b"): Action[] {
  const key = actionKey({ kind: "forceLeave", on: side, members: [], prune: false });
  const sinceMs = readSinceMs(context, key);
  if (otherSideSightings(context, sinceMs, takesPart, side).length > 0) return [];
  const leader = agreedLeader(context, sinceMs, side);
  const reading = leader === undefined ? undefined : raftSince(context, sinceMs).get(leader.id);
  if (reading === undefined) return [];
  const failed = new Set(
    otherSideSightings(context, sinceMs, (state) => state === "failed", side).map(({ member }) => member.id),
  );
  const next = otherSidePeers(context, reading, side).find(
    ({ id }) =>
      id !== undefined &&
      failed.has(id) &&
      !ambiguousMembers(context.journal.case).has(id) &&
      keepsQuorum(context, side, id, sinceMs),
  )?.id;
  return next === undefined ? [] : [{ kind: "forceLeave", on: side, members: [next], prune: false }];
}

const leaveClients = leaveStep({
  id: "leaveClients",
  title: msg`Force-leave the rest`,
  on: ({ journal: { survivor: side } }) => (side === undefined ? [] : [side]),
  shownOn: ({ journal: { survivor: side } }) => side,
  isLast: false,
});

const BLOCK_GOSSIP_AND_RPC: Action = { kind: "block", ports: "gossipAndRpc" };

const HELD_BACK = msg`Don't run anything yet: the commands need a new reading of Raft.`;

function recoveredName({ survivor: side, case: { names } }: Journal): Message {
  return side === undefined ? msg`The side that doesn't have the leader` : names[otherSide(side)];
}

function continuingOutage(journal: Journal): Message {
  return msg`${recoveredName(journal)} is down while it has no leader, until its servers have restarted with peers.json. ${NEVER_RETURN}`;
}

const blockRpc = (runbookCase: RunbookCase): RunbookStep => ({
  id: "cutRpc",
  title: msg`Block the RPC port too`,
  why: msg`Over the open RPC port, the two sides would form one Raft cluster again.`,
  instruction: msg`Apply the second set of rules wherever you applied the first.`,
  meanwhile: msg`${HELD_BACK} ${readRaftText(runbookCase)}`,
  outage: continuingOutage,
  doneWhen: msg`you confirm that the second rules are in place for good on both sides, and the side that keeps Raft still has its leader.`,
  otherwise: msg`If the side that keeps Raft loses its leader, go back at once. Don't remove all rules, because the pools would merge again.`,
  goBack: hasRuleScripts(runbookCase)
    ? msg`Run \`${REOPEN_RPC}\` wherever you applied the rules. That opens the RPC port and keeps gossip blocked.`
    : msg`Replace the second set of rules with the first. That opens the RPC port and keeps gossip blocked.`,
  actions: (context) =>
    ownPeersOnly(context, context.journal.survivor ?? "a", freshSince(context)).isDone
      ? [BLOCK_GOSSIP_AND_RPC]
      : [],
  check: (context) => {
    const { journal } = context;
    const rules = isolationCheck(journal, actionKey(BLOCK_GOSSIP_AND_RPC), "cutRpc");
    const raft = ownPeersOnly(context, journal.survivor ?? "a", journal.stepSinceMs);
    return { ...rules, isDone: rules.isDone && raft.isDone, missing: [...rules.missing, ...raft.missing] };
  },
});

const recover = (runbookCase: RunbookCase): RunbookStep => ({
  id: "recover",
  title: msg`Recover the other side`,
  why: msg`Its servers still have the other side's voters in their configuration and can't elect a leader.`,
  instruction: msg`Restart all servers of the side without a leader together, with a peers.json that names only them.`,
  meanwhile: msg`${HELD_BACK} ${readRaftText(runbookCase)}`,
  outage: continuingOutage,
  doneWhen: msg`Raft on every server of that side names only its own peers, and a leader. Their logs say \`deleted peers.json file after successful recovery\`.`,
  otherwise: msg`Look for \`found peers.json file\` in the log. If it isn't there, the file is in the wrong folder.`,
  goBack: msg`This can't be undone, and the restart drops what these servers have only in memory. The next step restores their data from the snapshot, so check first that it is on disk.`,
  window: () => ({ fromMs: 20_000, toMs: 30_000 }),
  actions: (context) => {
    const side = context.journal.survivor;
    // With the RPC port still open, a recovered side could vote with the other one.
    if (side === undefined || !ownPeersOnly(context, side, freshSince(context)).isDone) return [];

    // A server that wasn't read is no reason to stop a recovered side again.
    const on = otherSide(side);
    return looksRecovered(context, on, context.journal.stepSinceMs) ? [] : [{ kind: "recoverPeers", on }];
  },
  check: (context) =>
    ownPeersOnly(context, otherSide(context.journal.survivor ?? "a"), context.journal.stepSinceMs),
});

const restore = (runbookCase: RunbookCase): RunbookStep => ({
  id: "restore",
  title: msg`Restore its data`,
  why: msg`Its servers accepted Raft entries of the other side. The two logs were spliced without an error, so its data may be incomplete, or differ from server to server.`,
  instruction: (journal) =>
    joinMessages([
      journal.wasTakenOver === true
        ? msg`Restore each side, because each has followed the other's leader.`
        : msg`Restore the recovered side.`,
      msg`Choose the file: this runbook's snapshot is the newest, but may be mixed with the other side's data. A backup from before the merge is clean, but lacks all later writes.`,
      ...damageNotes(journal),
    ]),
  outage: (journal) =>
    msg`${journal.wasTakenOver === true ? msg`Each side` : recoveredName(journal)} loses everything that it wrote after the file was saved, and maybe all since the merge. Its sessions and locks may end.`,
  doneWhen: msg`the servers of each side print one checksum, and have that side's own data. They may also have data that the other side wrote, unless they were restored from a backup.`,
  otherwise: msg`If its own data is missing, the file was saved too late or on the wrong server. Restore the first snapshot, or an older backup.`,
  goBack: msg`The commands first save what they replace. To get that back, run \`${undoRestoreCommand(runbookCase)}\` on the same server.`,
  actions: ({ journal }) => sidesToRestore(journal).map((on) => ({ kind: "restoreSnapshot", on })),
  check: ({ journal }) =>
    confirmationCheck(
      hasStatement(journal, "restore"),
      msg`Confirm that each side has its own data, with one checksum on all its servers.`,
    ),
});

function sidesToRestore({ survivor: side, wasTakenOver }: Journal): SideKey[] {
  if (side === undefined) return [];
  return wasTakenOver === true ? [otherSide(side), side] : [otherSide(side)];
}

const leaveOther: RunbookStep = leaveStep({
  id: "leaveOther",
  title: msg`Force-leave on the other side`,
  on: ({ journal: { survivor: side } }) => (side === undefined ? [] : [otherSide(side)]),
  isLast: true,
});

const bothRafts = (runbookCase: RunbookCase): RunbookStep => ({
  id: "raftPeers",
  title: msg`Check the Raft peers of both sides`,
  why: msg`Otherwise the sides form one Raft cluster again over the RPC port when the rules are lifted, although gossip stays separate.`,
  instruction: readRaftText(runbookCase),
  doneWhen: msg`Raft on every server of each side names only its own peers, and a leader.`,
  otherwise: msg`Go back to the step that names the server.`,
  goBack: msg`Nothing was changed.`,
  check: (context) => {
    const a = ownPeersOnly(context, "a", context.journal.stepSinceMs);
    const b = ownPeersOnly(context, "b", context.journal.stepSinceMs);
    return {
      isDone: a.isDone && b.isDone,
      progress: joinMessages([a.progress, b.progress], "; "),
      missing: [...a.missing, ...b.missing],
    };
  },
});

/** Servers with one datacenter name also join each other's WAN pool by themselves. */
const forgetWan: RunbookStep = {
  ...manualStep("rollingRestart", {
    title: msg`Clean the WAN lists`,
    why: msg`Servers that met in the LAN pool joined each other's WAN pool by themselves. In the WAN pool, the other side is failed by now, or not even that. A minute after the rules are gone, both sides are one WAN pool again.`,
    instruction: msg`Restart the servers one after the other, each without its snapshot of the WAN pool.`,
    outage: restartOutage,
    doneWhen: msg`\`consul members -wan\` on every server shows the other side's servers only as left, or not at all. A restarted server lists its own side again within a minute.`,
    otherwise: msg`A server that was missed keeps the names. Repeat this step there. Never restart two servers of a side at a time.`,
    goBack: msg`Nothing to undo: the file is written again.`,
  }),
  actions: () => [{ kind: "forgetWan" }],
};

/** The side that is down on purpose, from the block of its RPC port until its recovery. */
function stoppedSide({ journal: { survivor: side, verified } }: RunbookContext): SideKey | undefined {
  return side !== undefined && verified.cutRpc !== undefined && verified.recover === undefined
    ? otherSide(side)
    : undefined;
}

function freshSince({ journal, nowMs }: RunbookContext): number {
  return Math.max(journal.stepSinceMs, nowMs - freshOf({ journal }));
}

/**
 * Problems on the side that keeps its Raft: it lost the lead or the quorum, one of its servers has the other side's log, or
 * servers of the other side are its peers again.
 */
function raftRelapse(context: RunbookContext): Relapse | undefined {
  const { survivor: side, verified } = context.journal;
  if (side === undefined || verified.survivor === undefined) return undefined;

  const sinceMs = Math.max(verified.survivor, context.nowMs - freshOf(context));
  const isRpcOpen = offeredAt(context.journal, actionKey(BLOCK_GOSSIP_AND_RPC)) === undefined;
  const changed = isRpcOpen
    ? (leadChangedSides(context, side, sinceMs) ?? tookOtherLog(context, side, sinceMs))
    : undefined;
  if (changed !== undefined) return changed;

  const read = raftSince(context, sinceMs);
  const ownReadings = serversOf(context, side).flatMap(({ id }) => read.get(id) ?? []);
  const hasLeader = ownReadings.some(({ peers }) => peers.some(({ leader }) => leader));
  if (ownReadings.length > 0 && !hasLeader)
    return {
      backTo: undefined,
      reason: isRpcOpen
        ? msg`There is no leader on the side that keeps Raft. Start any server that is down, and read Raft on every server of both sides. Change nothing else until then.`
        : msg`There is no leader on the side that keeps Raft. Open the RPC port again, wait for a leader, and change nothing until then.`,
    };

  if (verified.leaveServers === undefined) return undefined;
  // A new server is asked about instead. To go back would offer the restore again, which loses all writes since the first.
  const { members, newcomers = [] } = context.journal.case;
  const isMergedAgain = [...raftSince(context, verified.leaveServers)].some(([id, reading]) => {
    const others = members[id]?.side === side ? otherSidePeers(context, reading, side) : [];
    return others.some((peer) => peer.id !== undefined) || others.length > newcomers.filter(isServer).length;
  });
  if (!isMergedAgain) return undefined;
  return {
    backTo: "leaveServers",
    reason: msg`The side that keeps Raft has servers of the other side in Raft again.`,
  };
}

export function raftRunbook(runbookCase: RunbookCase): Runbook {
  return {
    steps: [
      ...(runbookCase.edition === undefined
        ? [freeze(runbookCase), withBackup(raftEvidence(runbookCase))]
        : [backup, freeze(runbookCase), raftEvidence(runbookCase)]),
      afterNewcomers(lanes),
      afterNewcomers(survivor(runbookCase)),
      afterNewcomers(withSecondSave(isolate(runbookCase))),
      afterNewcomers(waitFailed(runbookCase), untilParted),
      afterNewcomers(leaveServers, isServer),
      leaveClients,
      afterNewcomers(blockRpc(runbookCase), isServer),
      afterNewcomers(recover(runbookCase), isServer),
      restore(runbookCase),
      leaveOther,
      afterNewcomers(bothRafts(runbookCase), isServer),
      cause,
      ...(hasWanPool(runbookCase.poolKind) ? [forgetWan] : []),
      lift,
      watch,
    ],
    relapse: (context) =>
      raftRelapse(context) ??
      isolationRelapse(context, stoppedSide(context)) ??
      leavingRelapse(context) ??
      stragglerRelapse(context, "leaveOther"),
    remaining: reviewAfterRestore,
  };
}
