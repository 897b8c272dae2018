/** Steps that several kinds of mix share. Source: test/netns on real agents, such as serfTraps and serfReturns. */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import type { SideKey } from "../../firewall/sides.ts";
import { listPeers } from "../../../diagnose/verdict/steps.ts";
import { hasSharedRaft } from "../case.ts";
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
import { neverFailed } from "./waitFailed.ts";

export const freeze: Step = {
  id: "freeze",
  title: msg`Remove what rejoins the pools`,
  why: msg`A retry loop, a deployment, or a snapshot file that names the other side merges the pools again within a second after the firewall rules of a later step are removed.`,
  instruction: msg`Remove the other side's addresses from retry_join, retry_join_wan, start_join, -join, auto-join tags, and DNS names, on both sides. Pause deployments of agents. To find the entries, run \`lanekeeper lint\` on your configs.`,
  doneWhen: msg`no retry_join, retry_join_wan, start_join, -join, auto-join tag, or DNS name of either side names the other (lint the configuration), and nothing deploys agents until the end.`,
  otherwise: msg`Continue only when the entry is gone everywhere. Restart agents that are still retrying a join: they keep the old addresses.`,
  goBack: msg`Nothing was changed.`,
  check: ({ journal }) =>
    saidCheck(
      isSaid(journal, "freeze"),
      msg`Confirm that no configuration on either side names the other side.`,
    ),
};

/** Needs the list of every agent, and Raft of every server if it could be merged. */
export const evidence: Step = {
  id: "evidence",
  title: msg`Read every agent`,
  why: msg`Member lists differ for up to a minute, and each side accepts or refuses a join by itself. One list is not enough to know how the pools merged.`,
  instruction: msg`Read the member list of every agent on both sides, and Raft on every server.`,
  doneWhen: msg`the list of every agent was read, or the agent is known to be stopped. If both sides have servers of one datacenter name, or of one Nomad region, Raft of every server must be read too.`,
  otherwise: msg`Find a way to read every agent, or stop the ones you can't read. Don't start a stopped agent with its old snapshot: it merges the pools again.`,
  goBack: msg`Nothing was changed.`,
  check: (context) => {
    const since = context.journal.case.openedAtMs - freshOf(context);
    const agents = agentsToRead(context.journal);
    const unread = agents.filter(({ id }) => !readingsSince(context, since).has(id));
    const raft = unreadRaft(context, since);
    return {
      isDone: unread.length === 0 && raft.length === 0,
      progress: msg`${agents.length - unread.length} of ${agents.length} agents were read`,
      missing: [...unreadText(unread), ...raft],
    };
  },
};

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
  instruction: msg`Give every member a side, by a fact and not by a guess.`,
  doneWhen: msg`no list names a member that is on neither side.`,
  otherwise: msg`Start a new runbook that has the new members on a side, because the rules must include them.`,
  goBack: msg`Nothing was changed.`,
  check: ({ seen }) => ({
    isDone: seen.newcomers.length === 0,
    progress:
      seen.newcomers.length === 0 ? msg`every member has a side` : msg`${seen.newcomers.length} have none`,
    missing: seen.newcomers.slice(0, 10).map((name) => msg`${JSON.stringify(name)} is on no side.`),
  }),
};

const CUT_GOSSIP: Action = { kind: "cut", ports: "gossip" };

export const isolate: Step = {
  id: "isolate",
  title: msg`Isolate`,
  why: msg`While the two sides can exchange packets, a member that you force-leave comes back at once. The rules drop incoming packets, on both sides. Don't drop outgoing packets instead: older agents whose sends are refused never suspect any member.`,
  instruction: msg`Copy the rules to every host of both sides, and run them there as root. If the rules are for routers, use every router between the sides instead.`,
  doneWhen: msg`you confirm that \`sh rules.sh verify\` passed on every host after the rules were confirmed, and no verification between the members found an open pair. Pings alone can't prove it, because they are UDP and need both directions.`,
  otherwise: msg`The verification names the open pairs. Possible causes: a missing host, a rule behind an accept rule, rules for UDP or TCP only, IPv6, NAT, or rules on one side only.`,
  goBack: msg`Run \`sh undo.sh\` on every host. No member was force-left yet, so the pools merge again within 31 s.`,
  actions: () => [CUT_GOSSIP],
  check: ({ journal }) => isolationCheck(journal, actionKey(CUT_GOSSIP), "isolate"),
};

const SAY_VERIFIED = msg`Confirm that \`sh rules.sh verify\` passed on every host. Pings don't show whether TCP is blocked, or whether only one side drops packets.`;

/**
 * Pings can only show that a cut does not hold: they are UDP and need both directions, so a cut of UDP only, or on one
 * side only, blocks them too. That it holds is shown by `rules.sh verify` on every host, and a person has to say so.
 */
export function isolationCheck(journal: Journal, cut: string, step: "isolate" | "cutRpc"): Check {
  const rulesAtMs = offeredAt(journal, cut);
  const { isolation } = journal;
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
          ...(rulesAtMs === undefined ? [msg`The rules were not generated yet.`] : []),
          ...(rows.length === 0 || isVoid
            ? [msg`Run \`confirm\` on every host, then verify the isolation.`]
            : []),
          ...(rulesAtMs === undefined || isSaidSo ? [] : [SAY_VERIFIED]),
          ...rows
            .filter(({ verdict }) => verdict === "open")
            .slice(0, 10)
            .map(
              ({ helper, target }) => msg`Open: ${nameOf(journal, helper)} and ${nameOf(journal, target)}.`,
            ),
        ],
    ...(rulesAtMs === undefined || isSaidSo ? {} : { confirm: SAY_VERIFIED }),
  };
}

function nameOf({ case: { members } }: Journal, id: number): Message {
  const member = members[id];
  return member === undefined ? "?" : memberNames([member]);
}

export const cause: Step = {
  id: "cause",
  title: msg`Fix the cause`,
  why: msg`What let the pools merge once does it again.`,
  instruction: msg`Correct the configs of both sides: different gossip keys, distinct datacenter names, and allowed IP ranges.`,
  doneWhen: msg`the lint findings that explain the merge are gone: different gossip keys, distinct datacenter names, and allowed IP ranges on both sides. No host has a Serf snapshot that names the other side.`,
  otherwise: msg`Keep the rules permanently instead of lifting them.`,
  goBack: msg`Nothing to undo.`,
  actions: () => [{ kind: "readSnapshots" }],
  check: ({ journal }) =>
    saidCheck(
      isSaid(journal, "cause"),
      msg`Confirm that the cause is fixed, or that the rules stay until it is.`,
    ),
};

const SAY_LIFTED = msg`Confirm that undo was run on every host, or that the rules stay.`;

export const lift: Step = {
  id: "lift",
  title: msg`Remove the rules`,
  why: msg`A connection attempt that is still in progress retries for 10 s and overrides a force-leave. Wait for 20 quiet seconds before you lift the rules.`,
  instruction: msg`Remove the rules host by host, as root. It is safer to keep them permanently.`,
  doneWhen: msg`undo was run on every host, or you decided that the rules stay.`,
  otherwise: msg`If a member of the other side is seen again, the runbook goes back to the step Isolate.`,
  goBack: msg`Apply the rules again.`,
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

// A step that only has instructions: nothing can be observed, so it is done when a person says so.

export function written(id: StepId, words: Omit<Step, "id" | "check" | "actions" | "window">): Step {
  return {
    id,
    ...words,
    check: ({ journal }) => saidCheck(isSaid(journal, id), msg`Confirm when this is true: ${words.doneWhen}`),
  };
}
