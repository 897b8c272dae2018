/**
 * Kind `raft`: two sites of servers with one datacenter name, or of one region of Nomad, that share a Raft. First gossip is cut
 * and Raft mended on the site that has the leader; only then is the RPC port cut. The other site is recovered with a
 * peers.json.
 * Source: test/netns/consulRaftRunbook (R1, R2), consulRaft (R3) and nomadRaft (R4).
 */
import { distinct, joinMessages, msg } from "../../../base/message.ts";
import type { SideKey } from "../../firewall/sides.ts";
import { otherSide, unaddressable } from "../case.ts";
import { foreign, isHeard } from "../checks.ts";
import { isSaid } from "../journal.ts";
import {
  agreedLeader,
  foreignPeers,
  isLeaderless,
  keepsQuorum,
  ownPeersOnly,
  raftSince,
  serversOf,
} from "../raftChecks.ts";
import {
  actionKey,
  saidCheck,
  type Action,
  type Check,
  type Context,
  type Relapse,
  type Runbook,
  type Step,
} from "../step.ts";
import {
  cause,
  cutRelapse,
  evidence,
  freeze,
  freshOf,
  isolate,
  isolationCheck,
  lanes,
  leavingRelapse,
  lift,
  unreadRaft,
  watch,
  written,
} from "./common.ts";
import { waitFailed } from "./waitFailed.ts";
import { leaveStep, readSinceMs, stragglerRelapse } from "./leave.ts";

const SAY_SAVED = msg`Confirm that a snapshot of each site is on disk.`;

const snapshots: Step = {
  ...evidence,
  doneWhen: msg`the list of every agent and Raft of every server were read, and a snapshot of each site is on disk, with its index noted.`,
  actions: () => [{ kind: "saveSnapshots" }],
  check: (context) => {
    const read = evidence.check(context);
    const isSaved = isSaid(context.journal, "evidence");
    const raft = unreadRaft(context, context.journal.case.openedAtMs - freshOf(context));
    const missing = distinct([...read.missing, ...raft, ...(isSaved ? [] : [SAY_SAVED])]);
    return {
      ...read,
      isDone: missing.length === 0,
      missing,
      ...(isSaved ? {} : { confirm: SAY_SAVED }),
    };
  },
  record: ({ seen }) => ({
    raftIds: Object.fromEntries(
      seen.raft.flatMap(({ peers }) =>
        peers.flatMap(({ id, raftId }) => (id === undefined ? [] : [[String(id), raftId]])),
      ),
    ),
  }),
};

const QUORUM_LOST: Check = {
  isDone: false,
  progress: msg`the quorum is lost on both sides`,
  missing: [
    msg`No server names a leader. Open the RPC port between the sites again, or undo all rules, and wait for a leader. If that is not possible, both sites need peers.json.`,
  ],
};

const survivor: Step = {
  id: "survivor",
  title: msg`Find the site that keeps Raft`,
  why: msg`The site with the leader keeps Raft as it is. The other site is recovered from its own snapshot afterwards.`,
  instruction: msg`There is nothing to run. The site with the leader keeps Raft.`,
  doneWhen: msg`all servers that were read agree on one leader.`,
  otherwise: msg`If there is no leader and the RPC port was blocked, open it first and wait for a leader. If that is not possible, both sites need peers.json.`,
  goBack: msg`Nothing was changed.`,
  check: (context) => {
    const leader = agreedLeader(context, context.journal.stepSinceMs);
    const isRead = serversOf(context).every(({ id }) =>
      raftSince(context, context.journal.stepSinceMs).has(id),
    );
    if (isRead && isLeaderless(context, context.journal.stepSinceMs)) return QUORUM_LOST;
    return leader === undefined || leader.side === "apart" || !isRead
      ? {
          isDone: false,
          progress: msg`no leader is agreed on`,
          missing: [msg`Read Raft on every server. All must name one leader.`],
        }
      : {
          isDone: true,
          progress: msg`${context.journal.case.names[leader.side]} has the leader`,
          missing: [],
        };
  },
  record: (context) => {
    const side = agreedLeader(context, context.journal.stepSinceMs)?.side;
    return side === undefined || side === "apart" ? {} : { survivor: side };
  },
};

const leaveServers: Step = {
  id: "leaveServers",
  title: msg`Force-leave the other site's servers`,
  why: msg`Before Consul 1.9, Autopilot refuses to remove half of the servers. Since then it removes them bit by bit. One at a time keeps the quorum.`,
  instruction: msg`Run the commands on ONE agent of the site that keeps Raft, one server at a time. Read Raft after each.`,
  doneWhen: msg`Raft on every server of that site names only its own peers, and a leader.`,
  otherwise: msg`If one of your own servers is down, bring it back before you remove the next one.`,
  goBack: msg`Nothing to do on the site that keeps Raft.`,
  actions: (context) => {
    const side = context.journal.survivor;
    return side === undefined ? [] : nextServer(context, side);
  },
  check: (context) => ownPeersOnly(context, context.journal.survivor ?? "a", context.journal.stepSinceMs),
};

/** The first foreign peer that is failed in gossip and may leave without costing the quorum. */
function nextServer(context: Context, side: "a" | "b"): Action[] {
  const key = actionKey({ kind: "forceLeave", on: side, members: [], prune: false });
  const sinceMs = readSinceMs(context, key);
  if (foreign(context, sinceMs, isHeard, side).length > 0) return [];
  const leader = agreedLeader(context, sinceMs);
  const reading = leader === undefined ? undefined : raftSince(context, sinceMs).get(leader.id);
  const failed = new Set(
    foreign(context, sinceMs, (state) => state === "failed", side).map(({ member }) => member.id),
  );
  const next = (reading === undefined ? [] : foreignPeers(context, reading, side)).find(
    ({ id }) =>
      id !== undefined &&
      failed.has(id) &&
      !unaddressable(context.journal.case).has(id) &&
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

const CUT_ALL: Action = { kind: "cut", ports: "gossipAndRpc" };

const cutRpc: Step = {
  id: "cutRpc",
  title: msg`Block the RPC port too`,
  why: msg`Over the open RPC port, the two sites would form one Raft cluster again.`,
  instruction: msg`Copy the rules to every machine that has the first ones, and run them there as root.`,
  doneWhen: msg`\`sh rules.sh verify\` was read on every host. The site that keeps Raft has its leader. The other site has none, as expected.`,
  otherwise: msg`If the site that keeps Raft loses its leader, apply the rule set of the step Isolate again at once. It opens the RPC port and keeps gossip blocked. Don't run \`undo.sh\`, which removes both.`,
  goBack: msg`Apply the rule set of the step Isolate again. It has the same name and replaces this one.`,
  actions: (context) =>
    ownPeersOnly(context, context.journal.survivor ?? "a", freshSince(context)).isDone ? [CUT_ALL] : [],
  check: (context) => {
    const { journal } = context;
    const rules = isolationCheck(journal, actionKey(CUT_ALL), "cutRpc");
    const raft = ownPeersOnly(context, journal.survivor ?? "a", journal.stepSinceMs);
    return { ...rules, isDone: rules.isDone && raft.isDone, missing: [...rules.missing, ...raft.missing] };
  },
};

const recover: Step = {
  id: "recover",
  title: msg`Recover the other site`,
  why: msg`Its servers still have the other site's voters in their configuration and can't elect a leader.`,
  instruction: msg`On the other site: stop all its servers, put the same peers.json into the raft folder of each, and start them.`,
  doneWhen: msg`Raft on every server of that site names only its own peers, and a leader. Their logs say \`deleted peers.json file after successful recovery\`.`,
  otherwise: msg`Look for \`found peers.json file\` in the log. If it isn't there, the file is in the wrong folder.`,
  goBack: msg`Only with the saved snapshot of that site.`,
  window: () => ({ fromMs: 20_000, toMs: 30_000 }),
  actions: (context) => {
    const side = context.journal.survivor;
    // With the RPC port still open, a recovered site could vote with the other one.
    return side === undefined || !ownPeersOnly(context, side, freshSince(context)).isDone
      ? []
      : [{ kind: "recoverPeers", on: otherSide(side) }];
  },
  check: (context) =>
    ownPeersOnly(context, otherSide(context.journal.survivor ?? "a"), context.journal.stepSinceMs),
};

const restore: Step = {
  id: "restore",
  title: msg`Restore its state`,
  why: msg`If any of its servers accepted Raft entries of the other site, the logs are spliced without an error, because indexes may match by accident.`,
  instruction: msg`On the other site: compare the checksum of each server's state, then restore its own snapshot.`,
  doneWhen: msg`the state is equal on all servers of that site and as it was before.`,
  otherwise: msg`Restore again, from the snapshot of its own server.`,
  goBack: msg`Only with the saved snapshot.`,
  actions: ({ journal: { survivor: side } }) =>
    side === undefined ? [] : [{ kind: "restoreSnapshot", on: otherSide(side) }],
  check: ({ journal }) =>
    saidCheck(isSaid(journal, "restore"), msg`Confirm that the state of the other site is its own again.`),
};

const leaveOther: Step = leaveStep({
  id: "leaveOther",
  title: msg`Force-leave on the other site`,
  on: ({ journal: { survivor: side } }) => (side === undefined ? [] : [otherSide(side)]),
  isLast: true,
});

const bothRafts: Step = {
  id: "raftPeers",
  title: msg`Check the Raft peers of both sides`,
  why: msg`Otherwise the sites form one Raft cluster again over the RPC port when the rules are lifted, although gossip stays separate.`,
  instruction: msg`Read Raft on every server of both sides.`,
  doneWhen: msg`Raft on every server of each side names only its own peers, and a leader.`,
  otherwise: msg`Go back to the step that names the server.`,
  goBack: msg`Nothing was changed.`,
  check: (context) => {
    const [a, b] = (["a", "b"] as const).map((side) =>
      ownPeersOnly(context, side, context.journal.stepSinceMs),
    );
    return {
      isDone: a?.isDone === true && b?.isDone === true,
      progress: joinMessages([a?.progress ?? "", b?.progress ?? ""], "; "),
      missing: [...(a?.missing ?? []), ...(b?.missing ?? [])],
    };
  },
};

/** Servers with one datacenter name also join each other's WAN pool by themselves, as scenario R1 shows. */
const forgetWan: Step = {
  ...written("rollingRestart", {
    title: msg`Clean the WAN lists`,
    why: msg`Servers that met in the LAN pool joined each other's WAN pool by themselves. In the WAN pool, the other site is failed by now, or not even that. A minute after the rules are gone, both sites are one WAN pool again.`,
    instruction: msg`On every server, one after the other, while the rules are in place: stop it, delete serf/remote.snapshot, start it, and wait for a leader and all healthy peers. From Consul 1.11 on, \`consul force-leave -wan\` does it.`,
    doneWhen: msg`\`consul members -wan\` on every server shows the other site's servers only as left, and within a minute its own site again. Or the rules stay permanently.`,
    otherwise: msg`A server that was missed keeps the names. Repeat this step there. Never restart two servers of a site at a time.`,
    goBack: msg`Nothing to undo: the file is written again.`,
  }),
  actions: () => [{ kind: "forgetWan" }],
};

/** The site that has no leader on purpose, between the cut of its RPC port and its recovery. */
function stoppedSide({ journal: { survivor: side, verified } }: Context): SideKey | undefined {
  return side !== undefined && verified.cutRpc !== undefined && verified.recover === undefined
    ? otherSide(side)
    : undefined;
}

function freshSince({ journal, nowMs }: Context): number {
  return Math.max(journal.stepSinceMs, nowMs - freshOf({ journal }));
}

/** Problems on the site that keeps its Raft: the quorum is lost, or foreign peers are back after it was mended. */
function raftRelapse(context: Context): Relapse | undefined {
  const { survivor: side, verified } = context.journal;
  if (side === undefined) return undefined;
  const sinceMs = Math.max(verified.survivor ?? 0, context.nowMs - freshOf(context));
  const own = serversOf(context, side).filter(({ id }) => raftSince(context, sinceMs).has(id));
  const leaderless = own.filter(({ id }) =>
    raftSince(context, sinceMs)
      .get(id)
      ?.peers.every(({ leader }) => !leader),
  );
  if (own.length > 0 && leaderless.length === own.length)
    return {
      backTo: undefined,
      reason: msg`There is no leader on the site that keeps Raft. Open the RPC port again, wait for a leader, and change nothing until then.`,
    };
  const mended = verified.leaveServers;
  const again =
    mended === undefined
      ? []
      : [...raftSince(context, mended)].filter(([id, reading]) => {
          const at = context.journal.case.members[id];
          return at?.side === side && foreignPeers(context, reading, side).length > 0;
        });
  return again.length === 0
    ? undefined
    : {
        backTo: "leaveServers",
        reason: msg`The site that keeps Raft has servers of the other site in Raft again.`,
      };
}

export const raft: Runbook = {
  kind: "raft",
  steps: [
    freeze,
    snapshots,
    lanes,
    survivor,
    isolate,
    waitFailed,
    leaveServers,
    leaveClients,
    cutRpc,
    recover,
    restore,
    leaveOther,
    bothRafts,
    cause,
    forgetWan,
    lift,
    watch,
  ],
  relapse: (context) =>
    raftRelapse(context) ??
    cutRelapse(context, stoppedSide(context)) ??
    leavingRelapse(context) ??
    stragglerRelapse(context, "leaveOther"),
};
