/**
 * The runbook for a datacenter whose LAN and WAN pools have merged, so each server is listed twice with one
 * node id. Firewall rules or a force-leave would take healthy servers out of Raft, so it stops all agents for
 * a short time instead. Tested in test/netns/consulLanWan.
 */
import { msg } from "../../../base/message.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { wanAliases, type RunbookCase } from "../state/case.ts";
import { agentsToRead, memberNames, readingsSince, unreadText } from "../readings/listChecks.ts";
import { hasStatement, offeredAt } from "../state/journal.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";
import { ownPeersOnly, raftSince, serversOf } from "../readings/raftChecks.ts";
import {
  confirmationCheck,
  type StepCheck,
  type RunbookContext,
  type Relapse,
  type Runbook,
  type RunbookStep,
} from "../state/step.ts";
import { watch } from "./finish.ts";
import { evidence } from "./prepare.ts";

const freeze: RunbookStep = {
  id: "freeze",
  title: msg`Prepare the stop`,
  why: msg`All agents of the datacenter stop for some seconds. An agent that keeps running sends the duplicate names to all others again.`,
  instruction: msg`Copy Raft's folder on every server, and then save a snapshot, before the stop.`,
  outage: () =>
    msg`Two steps from now, the whole datacenter stops. Announce that to its users now, and to the people who run federated datacenters whose WAN list shows port 8301.`,
  doneWhen: msg`the stop is agreed on, a snapshot of Raft is on disk, and nothing restarts agents by itself during the stop.`,
  otherwise: msg`Don't begin yet. After 72 h, reaping does the same harm as a force-leave, but until then there is time.`,
  goBack: msg`Nothing was changed.`,
  actions: () => [{ kind: "saveSnapshots" }],
  check: ({ journal }) =>
    confirmationCheck(
      hasStatement(journal, "freeze"),
      msg`Confirm that the stop is announced and a snapshot is on disk.`,
    ),
};

const stopAll: RunbookStep = {
  id: "stopAll",
  title: msg`Stop all agents`,
  why: msg`Each agent that still runs sends the duplicate names to the others again.`,
  instruction: msg`Stop every agent, clients first, without letting it leave.`,
  outage: () =>
    msg`The whole datacenter is down from this step until its agents are started again: no DNS, no KV, no health checks.`,
  doneWhen: msg`no agent answers, and you confirm that all are stopped.`,
  otherwise: msg`Find the agent that still answers. Stop it before you delete anything.`,
  goBack: msg`Start the agents again. Everything is as before.`,
  actions: () => [{ kind: "stopAll" }],
  check: (context) => {
    const { journal } = context;
    const saidAtMs = Math.max(
      ...journal.said
        .filter(({ step, what }) => step === "stopAll" && what === "done")
        .map(({ atMs }) => atMs),
    );
    const said = confirmationCheck(
      hasStatement(journal, "stopAll"),
      msg`Confirm that every agent is stopped.`,
    );

    const running = saidAtMs === -Infinity ? [] : answering(context, saidAtMs);
    return running.length === 0
      ? said
      : {
          isDone: false,
          progress: msg`${running.length} still ${running.length}{answers|answer}`,
          missing: [msg`Still running: ${memberNames(running)}.`],
        };
  },
};

function answering(context: RunbookContext, sinceMs: number): ReturnType<typeof agentsToRead> {
  const read = readingsSince(context, sinceMs);
  return agentsToRead(context.journal).filter(({ id }) => read.has(id));
}

const clean: RunbookStep = {
  id: "clean",
  title: msg`Delete the agents' snapshot files`,
  why: msg`serf/local.snapshot and serf/remote.snapshot have the duplicate names and the wrong port.`,
  instruction: msg`Delete the Serf snapshot files on every host. Raft's data stays.`,
  meanwhile: msg`Don't delete anything yet. The command is offered once no agent answers.`,
  doneWhen: msg`both files are gone on every host, as you confirm.`,
  otherwise: msg`A single missed file brings the names back when its agent starts. If that happens, begin with the stop again.`,
  goBack: msg`Nothing to undo: the files are written again.`,
  actions: (context) => (stillStopping(context).length === 0 ? [{ kind: "clean" }] : []),
  check: (context) => {
    const said = confirmationCheck(
      hasStatement(context.journal, "clean"),
      msg`Confirm that both snapshot files are deleted on every host.`,
    );
    const running = stillStopping(context);
    return running.length === 0
      ? said
      : {
          isDone: false,
          progress: msg`${running.length} still ${running.length}{answers|answer}`,
          missing: [
            msg`Still stopping: ${memberNames(running)}. Wait, and don't delete anything yet, because an agent writes these files until it ends.`,
          ],
        };
  },
};

/**
 * On a busy machine, an agent that is stopping may answer once more. One that answers after this time was not
 * stopped.
 */
const STOPPING_MS_MAX = 60_000;

/** Agents that answered after the stop was confirmed. */
function stillStopping(context: RunbookContext): ReturnType<typeof agentsToRead> {
  const stoppedAtMs = context.journal.verified.stopAll;
  return stoppedAtMs === undefined ? [] : answering(context, stoppedAtMs);
}

const startServers: RunbookStep = {
  id: "startServers",
  title: msg`Start the servers`,
  why: msg`Clients that start first would find no servers.`,
  instruction: msg`Start the servers.`,
  doneWhen: msg`Raft of every server names its peers and a leader, and no list shows a name twice.`,
  otherwise: msg`Wait. On a busy machine, a start takes minutes. Stop all agents again only if this runbook goes back to that step, which happens if a server that came back lists a name twice.`,
  goBack: msg`Stop them again.`,
  window: () => START_WINDOW,
  actions: () => [{ kind: "startServers" }],
  check: (context) => {
    const sinceMs = context.journal.stepSinceMs;
    const check = ownPeersOnly(context, "a", sinceMs);
    const read = raftSince(context, sinceMs);
    const away = serversOf(context).filter(({ id }) => !read.has(id));
    return check.isDone || away.length === 0
      ? check
      : {
          isDone: false,
          progress: msg`${read.size} of ${read.size + away.length} servers are back`,
          missing: [
            msg`Not back yet, or Raft not read there: ${memberNames(away)}. Wait for them. Don't stop any agent.`,
          ],
        };
  },
};

/** Time until starting agents have found each other, on an idle machine and on a busy one. */
const START_WINDOW = { fromMs: 4_000, toMs: 180_000 };

const startClients: RunbookStep = {
  id: "startClients",
  title: msg`Start the clients`,
  why: msg`They must join by port 8301 only, because the join to port 8302 caused the merge.`,
  instruction: msg`Start the agents on the clients.`,
  doneWhen: msg`the list of every agent was read and shows no name twice.`,
  otherwise: msg`Wait for the agents that are not back yet. If a name is listed twice, check the agent that joined by port 8302. Its retry_join or its script is the cause.`,
  goBack: msg`Stop them again.`,
  window: () => START_WINDOW,
  actions: () => [{ kind: "startClients" }],
  check: (context) => cleanLists(context, context.journal.stepSinceMs),
};

function cleanLists(context: RunbookContext, sinceMs: number): StepCheck {
  const agents = agentsToRead(context.journal);
  const read = readingsSince(context, sinceMs);
  const unread = agents.filter(({ id }) => !read.has(id));
  const double = listedTwice(context, sinceMs);
  return {
    isDone: unread.length === 0 && double.length === 0,
    progress: msg`${agents.length - unread.length} of ${agents.length} agents were read`,
    missing: [
      ...unreadText(context, unread, agents),
      ...(double.length === 0 ? [] : [msg`Twice in a list: ${memberNames(double)}.`]),
    ],
  };
}

function listedTwice(
  context: RunbookContext,
  sinceMs: number,
  isShown = (state: MemberState | undefined): boolean => state !== undefined && state !== "reaped",
): ReturnType<typeof agentsToRead> {
  const ids = wanAliases(context.journal.case);
  const shown = [...readingsSince(context, sinceMs).values()];
  return context.journal.case.members.filter(
    ({ id }) => ids.has(id) && shown.some(({ stateOf }) => isShown(stateOf(id))),
  );
}

const correctJoin: RunbookStep = {
  id: "cause",
  title: msg`Correct the join to the WAN port`,
  why: msg`A LAN join to port 8302 caused the merge. To make the next one fail, you can let the servers accept port 8302, TCP and UDP, from other servers only.`,
  instruction: msg`Replace port 8302 with 8301 in every retry_join and start_join. To find them: \`grep -rn 8302 /etc/consul.d\`. If the join was typed by hand, there is nothing to change.`,
  doneWhen: msg`no LAN join of the datacenter names port 8302.`,
  otherwise: msg`Look in start scripts and deployment templates too.`,
  goBack: msg`Nothing to undo.`,
  check: ({ journal }) =>
    confirmationCheck(hasStatement(journal, "cause"), msg`Confirm that no join names port 8302.`),
};

const lanWanWatch: RunbookStep = {
  ...watch,
  doneWhen: msg`two minutes later, no list shows a name twice.`,
  otherwise: msg`Stop all agents again: one of them kept a snapshot.`,
  check: (context) => {
    const timed = watch.check(context);
    const { untilMs = Infinity } = timed;
    return context.nowMs < untilMs ? timed : cleanLists(context, untilMs - 1);
  },
};

/**
 * Goes back to the stop if a restarted agent lists a name twice again, or if an agent kept running while the
 * files were deleted.
 */
function relapse(context: RunbookContext): Relapse | undefined {
  const { journal, nowMs } = context;
  const { stopAll: stoppedAtMs, clean: cleanedAtMs } = journal.verified;
  if (cleanedAtMs !== undefined) {
    const double = listedTwice(context, cleanedAtMs, takesPart);
    return double.length === 0
      ? undefined
      : {
          backTo: "stopAll",
          reason: msg`Twice in a list again: ${memberNames(double)}. An agent kept running, or kept a snapshot.`,
        };
  }

  if (stoppedAtMs === undefined) return undefined;
  const offeredAtMs = offeredAt(journal, "clean") ?? 0;
  const isDeleting = offeredAtMs >= stoppedAtMs;
  const running = answering(context, Math.max(stoppedAtMs, offeredAtMs));
  const mayStillBeStopping = !isDeleting && nowMs < stoppedAtMs + STOPPING_MS_MAX;
  return running.length === 0 || mayStillBeStopping
    ? undefined
    : {
        backTo: "stopAll",
        reason: msg`${memberNames(running)} still ${running.length}{runs|run}, and would send the duplicate names to all others again.`,
      };
}

export function lanWanRunbook(runbookCase: RunbookCase): Runbook {
  return {
    steps: [
      freeze,
      evidence(runbookCase),
      stopAll,
      clean,
      startServers,
      startClients,
      correctJoin,
      lanWanWatch,
    ],
    relapse,
  };
}
