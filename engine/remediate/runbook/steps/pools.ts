/**
 * The runbook for two pools that became one, without a shared Raft: isolate, wait, force-leave, wait, remove
 * the rules. Tested on real Serf agents in test/netns.
 */
import { msg, type Message } from "../../../base/message.ts";
import { hasRaft, hasWanPool } from "../../../base/products.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { damageNotes, reviewCommands, SECRETS_SEEN, sharedKeyNote } from "./aftermath.ts";
import { hasSharedRaft, wanCaseOf, type RunbookCase } from "../state/case.ts";
import type { Journal } from "../state/journal.ts";
import { isMerged, raftState, serversOf } from "../readings/raftChecks.ts";
import type { StepCheck, RunbookContext, Relapse, Remaining, Runbook, RunbookStep } from "../state/step.ts";
import { cause, lift } from "./finish.ts";
import { isolationRelapse, isolate } from "./isolate.ts";
import { checkAllRead, evidence, evidenceSinceMs, freeze, lanes, unreadRaft } from "./prepare.ts";
import { afterNewcomers, untilParted } from "./newcomers.ts";
import { placeEveryone, unplacedRelapse } from "./otherDatacenters.ts";
import { readRaftText } from "./productText.ts";
import { waitFailed } from "./waitFailed.ts";
import { leaveWan, LIST_WAN_DETAILED, uncheckedWan, wanBridge, wanRelapse, watchBothPools } from "./wan.ts";
import { leaveStep, leavingRelapse, pruneActions, stragglerRelapse } from "./leave.ts";
import { unreadSide } from "../readings/unreadSide.ts";

const forceLeave: RunbookStep = leaveStep({
  id: "forceLeave",
  title: msg`Force-leave`,
  on: () => ["a", "b"],
  isLast: true,
});

/** If both sides share a Raft, the rules take the leader from one of them, so the runbook must not go on. */
function checkAllReadAndSeparate(context: RunbookContext): StepCheck {
  const check = checkAllRead(context);
  const sinceMs = evidenceSinceMs(context.journal);
  if (isMerged(context, sinceMs))
    return { isDone: false, progress: msg`Raft is merged`, missing: [RAFT_IS_MERGED, ...check.missing] };

  // The WAN pool's own runbook blocks the RPC port, so it is offered only once Raft is known to be apart.
  const bridge = wanBridge(context, sinceMs);
  const apart = unlessStrayPeer(context, sinceMs, check);
  return apart.isDone ? (bridge ?? apart) : apart;
}

function unlessStrayPeer(context: RunbookContext, sinceMs: number, check: StepCheck): StepCheck {
  if (raftState(context, sinceMs) !== "strayPeer" || !hasSharedRaft(context.journal.case)) return check;
  const stray = msg`Raft has a peer that is on neither side, and may be a server of the other one. Don't add or remove any rule yet. \`${listPeers(context.journal.case.poolKind)}\` names it. If it runs, let Lanekeeper read a member list that has it, and say its side. If it is gone for good, force-leave it on the side that lists it.`;
  return { isDone: false, progress: msg`Raft has an unknown peer`, missing: [stray, ...check.missing] };
}

const RAFT_IS_MERGED = msg`Raft has servers of both sides. Don't block anything with this runbook, because one side would lose its leader. Start a runbook for merged pools and Raft${CLI.kindRaft} instead.`;

/**
 * A later reading may still show a shared Raft. If the rules are in place by then, they stay, and a runbook
 * for merged Raft has to follow.
 */
function mergedRelapse(context: RunbookContext): Relapse | undefined {
  const { case: runbookCase, verified, stepSinceMs, liftedAtMs } = context.journal;
  if (verified.isolate === undefined)
    return verified.evidence !== undefined && isMerged(context, stepSinceMs)
      ? { backTo: "evidence", reason: RAFT_IS_MERGED }
      : undefined;
  const sinceMs = liftedAtMs ?? verified.waitFailed;
  return sinceMs !== undefined && isMerged(context, sinceMs) && hasSharedRaft(runbookCase)
    ? {
        backTo: undefined,
        reason: msg`Raft has servers of both sides. Start a runbook for merged pools and Raft${CLI.kindRaft} before you do anything else.`,
      }
    : undefined;
}

const REMOVE_PEERS = msg`Each leader removes the other side's servers within a minute. Read Raft again then. Remove one that stays with \`operator raft remove-peer\`, on the side where it has no vote.`;

const raftPeers = (runbookCase: RunbookCase): RunbookStep => ({
  id: "raftPeers",
  isNeedless: !hasSharedRaft(runbookCase),
  title: msg`Check the Raft peers`,
  why: msg`If one side's Raft still has a server of the other side, lifting the rules forms one Raft cluster again over the RPC port, although gossip stays separate.`,
  instruction: hasRaft(runbookCase.poolKind)
    ? readRaftText(runbookCase)
    : msg`There is nothing to do in this pool.`,
  doneWhen: msg`no server's configuration names a server of the other side.`,
  otherwise:
    runbookCase.hasForeignPeers === true
      ? REMOVE_PEERS
      : msg`Raft is merged. Start a runbook for merged pools and Raft${CLI.kindRaft}. Don't block anything more.`,
  goBack: msg`Nothing was changed.`,
  check: (context) => {
    if (!hasRaft(context.journal.case.poolKind) || serversOf(context).length === 0)
      return { isDone: true, progress: msg`there is no Raft here`, missing: [] };

    const unread = unreadRaft(context, context.journal.stepSinceMs);
    const merged = isMerged(context, context.journal.stepSinceMs);
    if (!merged && raftState(context, context.journal.stepSinceMs) === "undecided")
      return {
        isDone: false,
        progress: msg`Raft still lists the other side`,
        missing: [...unread, REMOVE_PEERS],
      };

    const readSoFar = unread.length === 0 ? msg`own peers only` : msg`not read yet`;
    return unlessStrayPeer(context, context.journal.stepSinceMs, {
      isDone: unread.length === 0 && !merged,
      progress: merged ? msg`Raft is merged` : readSoFar,
      missing: [...unread, ...(merged ? [msg`Raft has servers of both sides.`] : [])],
    });
  },
});

/** Also offers to forget names that all agents show as left. This is optional. */
const liftAndPrune: RunbookStep = {
  ...lift,
  actions: (context) => {
    const lifting = lift.actions?.(context) ?? [];
    return lifting.length === 0 ? [] : [...lifting, ...pruneActions(context)];
  },
};

function remaining(journal: Journal): Remaining | undefined {
  const { poolKind, names, isPractice = false } = journal.case;
  const unread = unreadSide(journal);
  const wan = uncheckedWan(journal);
  // Consul's datacenters refuse each other's members, and those of a federation must share their key.
  if (isPractice || (hasWanPool(poolKind) && !hasSharedRaft(journal.case))) return wan;

  const damage = damageNotes(journal);
  const listWan = wan === undefined ? [] : [LIST_WAN_DETAILED];
  const commands = damage.length > 0 ? reviewCommands(journal, listWan) : wan?.commands;
  return {
    headline: wan?.headline ?? msg`the two pools are separate`,
    notes: [
      ...(wan?.notes ?? []),
      ...(unread === undefined
        ? []
        : [msg`${names[unread]} wasn't read from here. You confirmed that it is clean.`]),
      ...(damage.length > 0 ? [...damage, SECRETS_SEEN] : unseenDamage(journal)),
      sharedKeyNote(journal.case),
    ],
    ...(commands && { commands }),
  };
}

/** Two Rafts may once have been one, and an old mark needn't show that. */
function unseenDamage({ case: runbookCase, data }: Journal): Message[] {
  if (!hasSharedRaft(runbookCase)) return [];

  const found =
    data === undefined
      ? msg`The data wasn't checked.`
      : msg`Each side's data has its mark. Writes since the merge weren't compared.`;
  return [
    msg`${found} If the sides ever had one leader, such as before a recovery with peers.json, each may lack writes, and have data and secrets of the other.`,
  ];
}

export function poolsRunbook(runbookCase: RunbookCase): Runbook {
  const readAll = { ...evidence(runbookCase), check: checkAllReadAndSeparate };
  const block = [
    ...[readAll, placeEveryone, isolate(runbookCase)].map((step) => afterNewcomers(step)),
    afterNewcomers(waitFailed(runbookCase), untilParted),
  ];
  const clean = [
    forceLeave,
    afterNewcomers(raftPeers(runbookCase), isServer),
    ...(wanCaseOf(runbookCase) === undefined ? [] : [leaveWan]),
  ];
  const finish = [cause, liftAndPrune, watchBothPools];

  return {
    // Whoever has the rules in hand applies them first. The joins need only be gone before the rules are. Such rules can't
    // be extended to a newcomer.
    steps:
      runbookCase.givenRules === undefined
        ? [freeze(runbookCase), ...block, ...clean, ...finish]
        : [isolate(runbookCase), lanes, waitFailed(runbookCase), ...clean, freeze(runbookCase), ...finish],
    relapse: (context) =>
      isolationRelapse(context) ??
      mergedRelapse(context) ??
      unplacedRelapse(context) ??
      leavingRelapse(context) ??
      stragglerRelapse(context, "forceLeave") ??
      wanRelapse(context),
    remaining,
  };
}
