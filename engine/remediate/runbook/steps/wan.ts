/**
 * Separates the WAN pool, in the runbook for LAN pools. Consul's servers of one datacenter name join each other there
 * by themselves. Another datacenter counts only once the user has given it a side (`otherDatacenters.ts`).
 */
import { joinMessages, listed, msg, t, type Message } from "../../../base/message.ts";
import { hasWanPool, membersCommandOf } from "../../../base/products.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";
import { hasLeft, isInPool, takesPart } from "../../../view/members/memberStates.ts";
import { lineText } from "../../firewall/plainText.ts";
import { onEach } from "../commands/agentText.ts";
import {
  allAgents,
  ambiguousMembers,
  caseSplit,
  federatedServers,
  hasSharedRaft,
  wanCaseOf,
  type CaseMember,
} from "../state/case.ts";
import { everyAgentShows, otherSideSightings, sightingText, type Sighting } from "../readings/listChecks.ts";
import { knowsWanFlag } from "../../forceLeave/leavePlan.ts";
import { hasStatement, type Journal } from "../state/journal.ts";
import { forceLeaveLine } from "../../forceLeave/leaveFormats.ts";
import { failedInWan, inWanPool } from "../readings/wanChecks.ts";
import { serversOf } from "../readings/raftChecks.ts";
import type {
  ActionCommands,
  StepCheck,
  RunbookContext,
  Relapse,
  Remaining,
  RunbookStep,
} from "../state/step.ts";
import { failureWindow, settleMs } from "../../waitTimes.ts";
import { watch } from "./finish.ts";
import { restartOutage } from "./outages.ts";
import { readSinceMs } from "./leave.ts";

const LIST_WAN = membersCommandOf("consul", "wan");
export const LIST_WAN_DETAILED = `${LIST_WAN} -detailed`;

export const leaveWan: RunbookStep = {
  id: "leaveWan",
  title: msg`Separate the WAN pool`,
  why: msg`Servers that met in the LAN pool joined each other's WAN pool. While they share it, a key rotation on one side hands the new gossip key to the other.`,
  instruction: msg`Force-leave the other side's servers from the WAN pool too.`,
  meanwhile: msg`Wait until the other side has failed in the WAN pool too. Let Lanekeeper read every server, or give it the output of \`${LIST_WAN}\` from each.`,
  doneWhen: msg`every server's WAN list shows the other side's servers as left, or not at all.`,
  otherwise: msg`If a server keeps a name as failed, stop it, delete its serf/remote.snapshot, and start it again. Never restart two servers of a side at a time. If the WAN port is turned off, mark this step as done.`,
  goBack: msg`Remove the rules, and run \`consul join -wan\` with a server of the other side.`,
  outage: (journal) =>
    federatedServers(journal.case).length > 0 && isAnyOld(journal) ? restartOutage(journal) : undefined,
  window: (journal) => {
    // Then the step `waitFailed` has waited for this pool too.
    if (federatedServers(journal.case).length > 0) return { fromMs: 0, toMs: settleMs("wan") };
    const counts = (["a", "b"] as const).map((side) => serversOf({ journal }, side).length);
    return { fromMs: 0, toMs: failureWindow(Math.min(...counts), Math.max(...counts), "wan").toMs };
  },
  actions: (context) => {
    if (toForceLeave(context, readSinceMs(context, "leaveWan")).some(canForceLeave))
      return [{ kind: "leaveWan" }];

    const failed = toForceLeave(
      context,
      Math.max(...["leaveWan", "forgetWan"].map((key) => readSinceMs(context, key))),
    );
    const members = [...new Set(failed.map(({ agent }) => agent.id))];
    return members.length > 0 ? [{ kind: "forgetWan", members }] : [];
  },
  check: (context) => {
    const { journal } = context;
    const check = checkWanLists(context, journal.stepSinceMs);
    const isContradicted = otherSideSightings(inWanPool(context), journal.stepSinceMs, isInPool).length > 0;
    if (check.isDone || isContradicted || !hasStatement(journal, "leaveWan")) return check;
    return { isDone: true, progress: msg`the WAN pool wasn't checked`, missing: [] };
  },
  record: (context) => ({
    leftAtMs: context.nowMs,
    isWanApart: checkWanLists(context, context.journal.stepSinceMs).isDone,
  }),
};

/** The last step reads the WAN pool too, if that could be read before. */
export const watchBothPools: RunbookStep = {
  ...watch,
  check: (context) => {
    const lan = watch.check(context);
    if (context.journal.isWanApart !== true || context.nowMs < (lan.untilMs ?? 0)) return lan;
    const wan = checkWanLists(context, (lan.untilMs ?? 0) - 1);
    return lan.isDone && !wan.isDone ? wan : lan;
  },
};

function checkWanLists(context: RunbookContext, sinceMs: number): StepCheck {
  const check = everyAgentShows(inWanPool(context), sinceMs, "out", hasLeft);
  return wanBridge(context, sinceMs) ?? { ...check, progress: msg`in the WAN pool, ${check.progress}` };
}

/**
 * Stops the runbook if the WAN pool has members that its rules can't cover, such as its servers at other addresses. That is
 * best found before the rules: behind them, Autopilot force-leaves the other side in both pools.
 */
export function wanBridge(context: RunbookContext, sinceMs: number): StepCheck | undefined {
  if (wanCaseOf(context.journal.case) === undefined) return undefined;
  const wan = inWanPool(context);
  const { federated = [] } = context.journal.case;
  const unknown = wan.seen.unknownMembers.filter((name) => !federated.some((server) => server.name === name));
  if (unknown.length === 0 || otherSideSightings(wan, sinceMs, takesPart).length === 0) return undefined;

  return {
    isDone: false,
    isStopped: true,
    progress: msg`the WAN pool comes first`,
    missing: bridgeAdvice(wan, unknown),
  };
}

function bridgeAdvice(wan: RunbookContext, unknown: readonly string[]): Message[] {
  const others = listed(unknown.map((name) => lineText(name, 40)));
  const split = caseSplit(wan.journal.case);
  const side = (key: SideKey): string => quoteIfNeeded(split[key].map(({ name }) => name).join(","));
  const plan = `lanekeeper unmix plan --from wan.txt --kind federation --a ${side("a")} --b ${side("b")} -o unmix-wan`;
  return [
    msg`Both sides are in one WAN pool with ${others}, which this runbook doesn't cover. Separate that pool first, then come back here.`,
    msg`Save the output of \`${LIST_WAN_DETAILED}\` as wan.txt. Add each other datacenter to the side that it is meant to be federated with: \`${plan}\``,
  ];
}

/** None until every server was read and none reaches the other side: a force-leave would spread to its federation. */
function toForceLeave(context: RunbookContext, sinceMs: number): Sighting[] {
  if (!failedInWan(context, sinceMs).isDone) return [];

  const namesakes = ambiguousMembers(context.journal.case);
  return otherSideSightings(inWanPool(context), sinceMs, (state) => state === "failed").filter(
    ({ member }) => !namesakes.has(member.id),
  );
}

/** A server before Consul 1.11 removes only names of its own datacenter. It forgets the others in a restart. */
function canForceLeave({ agent, member }: Sighting): boolean {
  return knowsWanFlag(agent) || clusterName(agent) === clusterName(member);
}

function isAnyOld({ case: runbookCase }: Journal): boolean {
  return !allAgents(runbookCase).filter(isServer).every(knowsWanFlag);
}

export function leaveWanCommands(context: RunbookContext): ActionCommands {
  const { case: runbookCase, stepSinceMs } = context.journal;
  const failed = toForceLeave(context, stepSinceMs).filter(canForceLeave);
  const inLanPool = (server: CaseMember): CaseMember => runbookCase.members[server.id] ?? server;

  // An older server takes the LAN name, and removes it from both pools.
  const line = ({ agent, member }: Sighting): string =>
    knowsWanFlag(agent)
      ? forceLeaveLine({ kind: "consul", plane: "wan", partition: "" }, member.name)
      : forceLeaveLine({ kind: "consul", plane: "lan", partition: "" }, inLanPool(member).name);

  const lines = (["a", "b"] as const).flatMap((side) => {
    const server = failed.find(({ agent }) => agent.side === side)?.agent;
    if (server === undefined) return [];
    return [...onEach([inLanPool(server)]), ...failed.filter(({ agent }) => agent === server).map(line)];
  });
  return { title: t`Force-leave the other side from the WAN pool`, where: "", files: [], lines, notes: [] };
}

export function wanRelapse(context: RunbookContext): Relapse | undefined {
  const { verified, liftedAtMs } = context.journal;
  if (verified.leaveWan === undefined) return undefined;

  const back = otherSideSightings(inWanPool(context), verified.leaveWan, isInPool);
  if (back.length === 0) return undefined;
  return {
    backTo: liftedAtMs === undefined ? "leaveWan" : "isolate",
    reason: msg`The other side is back in the WAN pool: ${joinMessages(sightingText(back))} Check retry_join_wan.`,
  };
}

/** What the last screen says if both sides have servers, and their WAN lists weren't seen apart. */
export function uncheckedWan(journal: Journal): Remaining | undefined {
  const { poolKind, plane, isPractice = false } = journal.case;
  const { a, b } = caseSplit(journal.case);
  const servers = [a, b].flatMap((side) => side.find(isServer) ?? []);
  const mayShareWan = hasWanPool(poolKind) && plane === "lan" && servers.length === 2 && !isPractice;
  if (!mayShareWan || journal.isWanApart === true) return undefined;

  const note = hasSharedRaft(journal.case)
    ? msg`If a server lists the other side there as alive or failed, the WAN pool is still merged, and a key rotation reaches both sides. Start a runbook from that list.`
    : msg`A federation of the two datacenters stays as it is. If none is meant, start a runbook from the WAN list.`;
  return {
    headline: msg`the LAN pools are separate; the WAN pool wasn't checked`,
    notes: [note],
    commands: {
      title: t`List the WAN pool`,
      where: "",
      files: [],
      lines: [...onEach(servers), LIST_WAN_DETAILED],
      notes: [],
    },
  };
}
