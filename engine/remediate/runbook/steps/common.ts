/** Steps that several kinds of mix share. Source: test/netns on real agents, such as serfTraps and serfReturns. */
import { joinMessages, listed, msg, type Message } from "../../../base/message.ts";
import type { SideKey } from "../../firewall/sides.ts";
import { listPeers } from "../../../diagnose/verdict/steps.ts";
import { hasSharedRaft, otherSide, type RunbookCase } from "../case.ts";
import {
  agentsToRead,
  everyAgentShows,
  foreign,
  isHeard,
  isOut,
  missingAgents,
  memberNames,
  own,
  readingsSince,
  sightingText,
  unreadText,
} from "../checks.ts";
import { isSaid, offeredAt, type Journal, type StepId } from "../journal.ts";
import { raftSince, serversOf } from "../raftChecks.ts";
import { ruleFileName } from "../ruleSet.ts";
import {
  actionKey,
  saidCheck,
  type Action,
  type Check,
  type Context,
  type Relapse,
  type Step,
} from "../step.ts";
import { freshMs, HOLD_MS, waitText, WATCH_MS } from "../windows.ts";
import {
  findJoinsCommand,
  hasRuleScripts,
  joinSettingsText,
  listMembersCommand,
  undoRulesText,
} from "./productWords.ts";
import { neverFailed } from "./waitFailed.ts";

export function freeze(runbookCase: RunbookCase): Step {
  return {
    id: "freeze",
    title: msg`Remove what rejoins the pools`,
    instruction: msg`On both sides, remove the other side's addresses from every ${joinSettingsText(runbookCase)}. To find them: \`${findJoinsCommand(runbookCase)}\`. If the merge came from a join that was typed by hand, there is nothing to remove.`,
    why: msg`One leftover entry merges the pools again within a second after the firewall rules are removed. Start scripts, auto-join tags, and DNS names can lead to the other side too.`,
    doneWhen: msg`no config or script of either side names the other, and deployments of agents are paused until the last step.`,
    otherwise: msg`Continue only when the entry is gone everywhere. Restart agents that are still retrying a join: they keep the old addresses.`,
    goBack: msg`Put the entries back.`,
    check: ({ journal }) =>
      saidCheck(
        isSaid(journal, "freeze"),
        msg`Confirm that no configuration on either side names the other side.`,
      ),
  };
}

/** Needs the list of every agent, and Raft of every server if it could be merged. */
export function evidence(runbookCase: RunbookCase): Step {
  const list = listMembersCommand(runbookCase);
  const needsRaft = hasSharedRaft(runbookCase);
  return {
    id: "evidence",
    title: msg`Read every agent`,
    instruction: needsRaft
      ? msg`Let Lanekeeper read every agent, or give it the output of \`${list}\` from each, and of \`${listPeers(runbookCase.poolKind)}\` from each server.`
      : msg`Let Lanekeeper read every agent, or give it the output of \`${list}\` from each.`,
    why: msg`Member lists differ for up to a minute, and each side accepts or refuses a join by itself. One list is not enough to know how the pools merged.`,
    doneWhen: needsRaft
      ? msg`the list of every agent and Raft of every server were read, except on agents that are known to be stopped.`
      : msg`the list of every agent was read, except on agents that are known to be stopped.`,
    otherwise: msg`Find a way to read every agent, or stop the ones you can't read. Don't start a stopped agent with its old snapshot: it merges the pools again.`,
    goBack: msg`Nothing was changed.`,
    check: checkAllRead,
  };
}

export function checkAllRead(context: Context): Check {
  const since = context.journal.case.openedAtMs - freshOf(context);
  const agents = agentsToRead(context.journal);
  const unread = agents.filter(({ id }) => !readingsSince(context, since).has(id));
  const raft = unreadRaft(context, since);
  return {
    isDone: unread.length === 0 && raft.length === 0,
    progress: msg`${agents.length - unread.length} of ${agents.length} agents were read`,
    missing: [...unreadText(unread), ...raft],
  };
}

/** Maximum age of a reading for a pool of this size, ms. */
export function freshOf({ journal }: Pick<Context, "journal">): number {
  return freshMs(journal.case.members.length);
}

/** Names the servers whose Raft was not read; nothing if the two sides can't share a Raft. */
export function unreadRaft(context: Context, sinceMs: number): Message[] {
  if (!hasSharedRaft(context.journal.case)) return [];
  const read = raftSince(context, sinceMs);
  const unread = serversOf(context).filter(({ id }) => !read.has(id));
  if (unread.length === 0) return [];
  return [
    msg`Raft was not read on ${memberNames(unread)}: run \`${listPeers(context.journal.case.poolKind)}\` there.`,
  ];
}

export const lanes: Step = {
  id: "lanes",
  title: msg`Give every member a side`,
  why: msg`A single missing member keeps the pools connected.`,
  instruction: msg`If a member is listed here that is on neither side, start a new runbook that gives it one.`,
  doneWhen: msg`no list names a member that is on neither side.`,
  otherwise: msg`A runbook can't take in new members, because its rules must name them all.`,
  goBack: msg`Nothing was changed.`,
  check: ({ seen }) => ({
    isDone: seen.newcomers.length === 0,
    progress:
      seen.newcomers.length === 0 ? msg`every member has a side` : msg`${seen.newcomers.length} have none`,
    missing: seen.newcomers.slice(0, 10).map((name) => msg`${JSON.stringify(name)} is on no side.`),
  }),
};

const CUT_GOSSIP: Action = { kind: "cut", ports: "gossip" };

export function isolate(runbookCase: RunbookCase): Step {
  return {
    id: "isolate",
    title: msg`Isolate`,
    instruction: msg`Apply the firewall rules for both sides.`,
    outage: isolationOutage,
    why: msg`While the two sides can exchange packets, a member that you force-leave comes back at once. The rules drop incoming packets, on both sides. Don't drop outgoing packets instead: older agents whose sends are refused never suspect any member.`,
    doneWhen: msg`you confirm that the rules are in place for good on both sides, and no verification between the members found an open pair.`,
    otherwise: msg`The verification names the open pairs. Possible causes: a missing host, a rule behind an accept rule, rules for UDP or TCP only, IPv6, NAT, or rules on one side only.`,
    goBack: msg`${undoRulesText(runbookCase)} No member was force-left yet, so the pools merge again within 31 s.`,
    actions: () => [CUT_GOSSIP],
    check: ({ journal }) => isolationCheck(journal, actionKey(CUT_GOSSIP), "isolate"),
  };
}

/** Who loses service once gossip between the sides is blocked. */
function isolationOutage({ case: runbookCase, survivor }: Journal): Message | undefined {
  const { kind, poolKind, names, members } = runbookCase;
  if (kind === "raft") {
    const loser =
      survivor === undefined ? msg`the side that doesn't have the leader` : names[otherSide(survivor)];
    return msg`An outage of ${loser} begins with this step. As soon as 20 s after the rules, it can be without a leader. Its writes and its ordinary reads then fail until its Raft is recovered, five steps and several minutes later. Warn its users first.`;
  }
  if (kind === "federation")
    return msg`Requests from ${names.a} to ${names.b}, and back, fail from this step on.`;
  if (poolKind !== "consul") return undefined;
  const [served, ...others] = new Set(
    members.flatMap(({ side, isServer }) => (isServer && side !== "apart" ? [side] : [])),
  );
  return served === undefined || others.length > 0
    ? undefined
    : msg`${names[otherSide(served)]} has no server in this pool. Its agents can't answer requests from this step on, until they join servers of their own.`;
}

function confirmRulesText(runbookCase: RunbookCase, step: "isolate" | "cutRpc"): Message {
  const script = ruleFileName("rules.sh", step === "isolate" ? "gossip" : "gossipAndRpc");
  return hasRuleScripts(runbookCase)
    ? msg`Confirm that \`sh ${script} verify\` passed on every host. Pings don't show whether TCP is blocked, or whether only one side drops packets.`
    : msg`Confirm that the rules are in place for both sides. Pings don't show whether TCP is blocked, or whether only one side drops packets.`;
}

/**
 * Pings can only disprove isolation: they are UDP and need both directions, so rules for UDP only, or on one side only,
 * block them too. So a person has to confirm that the rules are in place everywhere.
 */
export function isolationCheck(journal: Journal, cut: string, step: "isolate" | "cutRpc"): Check {
  const rulesAtMs = offeredAt(journal, cut);
  const { isolation } = journal;
  const confirm = confirmRulesText(journal.case, step);
  const rows = isolation !== undefined && isolation.atMs > journal.stepSinceMs ? isolation.rows : [];
  const count = (verdict: string): number => rows.filter((row) => row.verdict === verdict).length;
  const isSaidSo = isSaid(journal, step) && count("open") === 0;
  const isDone = rulesAtMs !== undefined && isSaidSo;
  const isVoid = rows.length > 0 && isolation?.isConfirmed !== true;
  return {
    isDone,
    progress:
      rows.length === 0
        ? isSaidSo
          ? msg`you confirmed it for every host`
          : msg`not verified yet`
        : isVoid
          ? msg`${count("blocked")} of ${rows.length} pairs are blocked, ${count("open")} open, ${count("unknown")} unknown (doesn't count: a rollback timer may have run)`
          : msg`${count("blocked")} of ${rows.length} pairs are blocked, ${count("open")} open, ${count("unknown")} unknown`,
    missing: isDone
      ? []
      : [
          ...(rulesAtMs === undefined ? [msg`The commands of this step were not shown yet.`] : []),
          ...(isVoid ? [msg`Run \`confirm\` on every host, then verify the isolation.`] : []),
          ...(rulesAtMs === undefined || isSaidSo ? [] : [confirm]),
          ...rows
            .filter(({ verdict }) => verdict === "open")
            .slice(0, 10)
            .map(
              ({ helper, target }) => msg`Open: ${nameOf(journal, helper)} and ${nameOf(journal, target)}.`,
            ),
        ],
    ...(rulesAtMs === undefined || isSaidSo ? {} : { confirm }),
  };
}

function nameOf({ case: { members } }: Journal, id: number): Message {
  const member = members[id];
  return member === undefined ? "?" : memberNames([member]);
}

export const cause: Step = {
  id: "cause",
  title: msg`Fix the cause`,
  why: msg`An agent that starts joins the members in its Serf snapshot, whatever its config says. A mistyped join needs no other fix. To make the next one fail, you can give each side its own gossip key later: the firewall format \`gossip-keys\` has the commands.`,
  instruction: msg`Check on every host that the Serf snapshot names no member of the other side.`,
  doneWhen: msg`no snapshot names the other side, and no config or script has the join that caused the merge.`,
  otherwise: msg`Keep the rules permanently instead of lifting them.`,
  goBack: msg`Nothing to undo.`,
  actions: () => [{ kind: "readSnapshots" }],
  check: ({ journal }) =>
    saidCheck(isSaid(journal, "cause"), msg`Confirm that no snapshot and no config names the other side.`),
};

const SAY_LIFTED = msg`Confirm that undo was run on every host, or that the rules stay.`;

export const lift: Step = {
  id: "lift",
  title: msg`Remove the rules`,
  why: msg`A connection attempt that is still in progress retries for 10 s and overrides a force-leave. Wait for 20 quiet seconds before you lift the rules.`,
  instruction: msg`Remove the rules, host by host. Or keep them, which is safer.`,
  meanwhile: msg`Keep the rules for now. The command that removes them is offered once it is safe.`,
  doneWhen: msg`undo was run on every host, or you decided that the rules stay.`,
  otherwise: msg`If a member of the other side is seen again, the runbook goes back to the step Isolate.`,
  goBack: msg`Apply the rules again. Use the same files as before.`,
  actions: (context) => (liftObstacle(context) === undefined ? [{ kind: "lift" }] : []),
  check: (context) => {
    const { journal } = context;
    const isKept = isSaid(journal, "lift", "kept");
    const isLifted = isSaid(journal, "lift") && journal.liftedAtMs !== undefined;
    const obstacle = liftObstacle(context);
    return {
      isDone: isKept || isLifted,
      progress: isKept
        ? msg`the rules stay`
        : isLifted
          ? msg`lifted, as you confirmed`
          : obstacle === undefined
            ? msg`may be lifted`
            : msg`the rules must stay for now`,
      missing: isKept || isLifted ? [] : [obstacle ?? SAY_LIFTED],
      ...(isKept || isLifted || obstacle !== undefined ? {} : { confirm: SAY_LIFTED }),
      ...(journal.leftAtMs === undefined ? {} : { untilMs: journal.leftAtMs + HOLD_MS }),
    };
  },
};

/** Why the rules must stay for now; undefined if they may go. Needs new lists: a straggler keeps trying to reconnect. */
function liftObstacle(context: Context): Message | undefined {
  const { journal, nowMs } = context;
  if (journal.leftAtMs === undefined)
    return msg`Not every agent was seen to show every member of the other side as left.`;
  const untilMs = journal.leftAtMs + HOLD_MS;
  if (nowMs < untilMs)
    return msg`Wait ${waitText(untilMs - nowMs)} more, because a connection attempt may still be in progress.`;
  if (journal.presentSinceMs === undefined) {
    const missing = context.seen.lists.length === 0 ? [] : missingAgents(context);
    return missing.length === 0
      ? msg`Read all agents first.`
      : msg`Not read, or not in contact with its own side: ${memberNames(missing)}. An agent that starts again tries to reach the members in its snapshot. Bring it back first, or stop it, delete its snapshot files, and record that it stays stopped.`;
  }
  const startedMs = journal.presentSinceMs + HOLD_MS - nowMs;
  if (startedMs > 0)
    return msg`Wait ${waitText(startedMs)} more. All agents were read only now, and an agent that has just started tries to reach the members in its snapshot.`;
  const again = everyAgentShows(context, Math.max(journal.leftAtMs, nowMs - freshOf(context)), "out", isOut);
  return again.isDone ? undefined : msg`Read all agents again first. ${joinMessages(again.missing)}`;
}

export const watch: Step = {
  id: "watch",
  title: msg`Check that no member returns`,
  why: msg`A stopped agent, a snapshot file, or a forgotten retry loop brings the other side back minutes later.`,
  instruction: msg`Wait, and keep reading all agents. There is nothing to run.`,
  doneWhen: msg`two minutes after the rules are gone, no agent is in contact with a member of the other side.`,
  otherwise: msg`The runbook goes back, and shows which agent adds which member again.`,
  goBack: msg`Nothing to undo: two pools that forgot each other stay separate.`,
  window: () => ({ fromMs: WATCH_MS, toMs: WATCH_MS }),
  check: (context) => {
    const { journal, nowMs } = context;
    const sinceMs = Math.max(journal.liftedAtMs ?? 0, journal.stepSinceMs);
    const untilMs = sinceMs + WATCH_MS;
    if (nowMs < untilMs)
      return { isDone: false, progress: msg`${waitText(untilMs - nowMs)} to go`, missing: [], untilMs };
    return { ...everyAgentShows(context, untilMs - 1, "out", isOut), untilMs };
  },
};

/** Problems after the cut was verified. Members of side `stopped` may fail, since it is down on purpose. */
export function cutRelapse(context: Context, stopped?: SideKey): Relapse | undefined {
  const { journal } = context;
  const { verified } = journal;
  if (verified.isolate === undefined) return undefined;
  const lost = own(context, verified.isolate, (state) => state === "failed").filter(
    ({ member }) => member.state === "alive" && member.side !== stopped,
  );
  if (lost.length > 0)
    return {
      backTo: undefined,
      reason: msg`Some of your own members failed: ${joinMessages(sightingText(lost))} Either the rules block too much, or these members are down. Undo the rules at once, or record the members as stopped.`,
    };
  const hole = openPair(context) ?? neverFailed(context);
  if (hole !== undefined)
    return { backTo: "isolate", reason: msg`The rules don't isolate the sides: ${hole}` };
  const sinceMs = journal.liftedAtMs ?? verified.waitFailed;
  if (sinceMs === undefined) return undefined;
  const heard = foreign(context, sinceMs, isHeard);
  return heard.length === 0
    ? undefined
    : {
        backTo: "isolate",
        reason: joinMessages([
          journal.liftedAtMs === undefined
            ? msg`The rules don't isolate the sides: ${joinMessages(sightingText(heard))}`
            : msg`Members of the other side are back: ${joinMessages(sightingText(heard))}`,
          ...context.seen.returns.slice(0, 3),
        ]),
      };
}

/** A pair that a later verification found open. */
function openPair({ journal }: Context): Message | undefined {
  const { isolation, verified, liftedAtMs } = journal;
  if (isolation === undefined || isolation.atMs <= (verified.isolate ?? 0) || liftedAtMs !== undefined)
    return undefined;
  const open = isolation.rows.find(({ verdict }) => verdict === "open");
  return open === undefined
    ? undefined
    : msg`${nameOf(journal, open.helper)} and ${nameOf(journal, open.target)} reach each other.`;
}

/** Own members that are listed as leaving: an agent that lists one does not broadcast its force-leaves. */
export function leavingRelapse(context: Context): Relapse | undefined {
  const { verified } = context.journal;
  const stuck = own(context, verified.waitFailed ?? Number.MAX_SAFE_INTEGER, (state) => state === "leaving");
  if (stuck.length === 0) return undefined;
  return {
    backTo: undefined,
    reason: msg`Some of your own members are stuck: ${joinMessages(sightingText(stuck))} Until they rejoin, a force-leave is not broadcast, although it exits with 0. On the stuck node, join another of your own members again.`,
    mend: [{ kind: "rejoin", members: [...new Set(stuck.map(({ member }) => member.id))] }],
  };
}

/** A side with fewer than three servers has no quorum while one of them restarts. */
export function restartOutage(journal: Journal): Message | undefined {
  const small = (["a", "b"] as const).filter((side) => [1, 2].includes(serversOf({ journal }, side).length));
  return small.length === 0
    ? undefined
    : msg`With fewer than three servers, there is no leader while one restarts. Requests fail for some seconds in ${listed(small.map((side) => journal.case.names[side]))}.`;
}

/** A step whose result can't be observed. It is done when a person confirms it. */
export function written(id: StepId, words: Omit<Step, "id" | "check" | "actions" | "window">): Step {
  return {
    id,
    ...words,
    check: ({ journal }) => saidCheck(isSaid(journal, id), msg`Confirm when this is true: ${words.doneWhen}`),
  };
}
