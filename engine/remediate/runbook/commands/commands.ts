/**
 * A runbook is the guided procedure that separates two gossip pools which have merged by accident. Its steps offer actions
 * as plain data. This file turns an action into what the user needs to carry it out: files to save, lines to type, where to
 * run them, and advice. For example, `{ kind: "block", ports: "gossip" }` with iptables gives the file `rules.sh`, and the
 * lines `sh rules.sh check` and `sh rules.sh apply`.
 *
 * This file handles firewall rules and force-leaves between the two sides, the groups of members to separate, and
 * dispatches all other actions. Nothing is run. Tokens come from the operator's environment.
 *
 * `Journal` is the runbook's saved state. Its `case` describes the merge: the members, each on side a, side b, or neither
 * (`apart`). A reading is one agent's member list at one moment. `offeredAt` says when an action's commands were last shown.
 */
import { unreachable } from "../../../base/assert.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { joinMessages, msg, t, textOf } from "../../../base/message.ts";
import { setWarnings, type FirewallFormat, type RuleFile } from "../../firewall/format.ts";
import { fingerprint, lineText } from "../../firewall/plainText.ts";
import { mayRun } from "../../firewall/roster.ts";
import { hostAccessNotes, withApiSettings } from "../readings/access.ts";
import { agentCommands } from "./agentCommands.ts";
import { caseRoster, caseSplit, federatedServers, otherSide, SIDES, type CaseMember } from "../state/case.ts";
import { memberNames, readingsSince, withAddresses } from "../readings/listChecks.ts";
import { LEAVE_DEFAULTS, planForceLeave, type LeaveSet } from "../../forceLeave/leavePlan.ts";
import { forceLeaveFiles } from "../../forceLeave/forceLeaveScript.ts";
import { downMembers, offeredAt, rulesState, type Journal } from "../state/journal.ts";
import { forgetCommands, restartCommands } from "./labelCommands.ts";
import { defaultFormat } from "../../forceLeave/leaveFormats.ts";
import type { ListReading } from "../state/observation.ts";
import { isOnOneLoopbackAddress, practiceCommands } from "./practiceCommands.ts";
import {
  guardCommands,
  recoverCommands,
  resetCommands,
  restoreCommands,
  saveAgainCommands,
  saveCommands,
} from "./raftCommands.ts";
import {
  blocksRpc,
  isRpcBlocked,
  REOPEN_RPC,
  ruleSetOf,
  scriptOfStep,
  withSetNames,
  type BlockedPorts,
} from "./ruleSet.ts";
import { cureCommands } from "../shortCure/commands.ts";
import {
  actionKey,
  type Action,
  type ActionCommands,
  type RunbookContext,
  type Remaining,
} from "../state/step.ts";
import { runbookOf } from "../steps/index.ts";
import { scriptSettleMs } from "../steps/leave.ts";
import { leaveWanCommands } from "../steps/wan.ts";
import { freshMs } from "../../waitTimes.ts";

/** Identifies an action's commands. Unlike `actionKey`, it differs for force-leaves of different members. */
export function commandsId(action: Action): string {
  return fingerprint(JSON.stringify(action));
}

/** The error is a sentence that says why there are no commands, and what to do instead. */
export function commandsOf(context: RunbookContext, action: Action): Result<ShownCommands, string> {
  const made = make(context, action);
  return made.ok ? ok({ ...withApi(context.journal, made.value), id: commandsId(action) }) : made;
}

/** What is left to do once all steps are done; undefined for nothing. */
export function remainingOf(journal: Journal): Remaining | undefined {
  const own = runbookOf(journal.case).remaining?.(journal);
  const remaining =
    rulesState(journal) === "kept"
      ? {
          ...(own ?? { headline: msg`the two pools are separate` }),
          notes: [RULES_KEPT, ...(own?.notes ?? [])],
        }
      : own;
  return remaining?.commands ? { ...remaining, commands: withApi(journal, remaining.commands) } : remaining;
}

const RULES_KEPT = msg`The firewall rules are still in place, as you chose. Most firewalls lose them at a reboot, and the header of their file says whether yours does. If so, apply them again before the agent starts.`;

/** Adds what a host needs to call its own API, if that uses TLS or an unusual port. */
function withApi(journal: Journal, commands: ActionCommands): ActionCommands {
  const { lines, afterwards } = commands;
  return {
    ...commands,
    notes: [...commands.notes, ...hostAccessNotes(journal, lines)],
    lines: withApiSettings(journal, lines),
    ...(afterwards && { afterwards: { ...afterwards, lines: withApiSettings(journal, afterwards.lines) } }),
  };
}

export type ShownCommands = ActionCommands & { readonly id: string };

function make(context: RunbookContext, action: Action): Result<ActionCommands, string> {
  const { journal } = context;
  // A firewall can't separate members that are all at 127.0.0.1. Assume that they are a local test cluster, and show its
  // commands instead.
  const practice = isOnOneLoopbackAddress(journal.case) ? practiceCommands(journal.case, action) : undefined;
  if (practice !== undefined) return ok(practice);

  switch (action.kind) {
    // A task of `cure.sh`, the script that separates a shared Raft without a firewall.
    case "cure":
      return ok(cureCommands(journal, action.task));
    case "block":
      return blockCommands(journal, action.ports);
    case "lift":
      return undoCommands(journal, action.kind);
    case "rollBack":
      return isRpcBlocked(journal) ? reopenRpcCommands(journal) : undoCommands(journal, action.kind);
    case "forceLeave":
      return ok(leaveCommands(context, action));
    case "leaveWan":
      return ok(leaveWanCommands(context));
    case "guardRpc":
      return ok(guardCommands(journal, action.on));
    case "resetServer":
      return ok(resetCommands(journal.case, action.member));
    case "recoverPeers":
      return ok(recoverCommands(journal, action.on));
    case "saveSnapshots":
      return ok(saveCommands(journal));
    case "saveAgain":
      return ok(saveAgainCommands(journal, action.on));
    case "restoreSnapshot":
      return ok(restoreCommands(journal, action.on));
    case "restart":
      return ok(restartCommands(journal.case, action.round));
    case "forget":
      return ok(forgetCommands(journal.case, action.on, action.instances));
    case "rejoin":
    case "stopAll":
    case "clean":
    case "startServers":
    case "startClients":
    case "forgetWan":
    case "readSnapshots":
      return ok(agentCommands(journal, action));
    default:
      return unreachable(action);
  }
}

function blockCommands(journal: Journal, asked: BlockedPorts): Result<ActionCommands, string> {
  // A host that has lost its rules sends the runbook back to the first ones, which would leave its RPC port open.
  const ports = isRpcBlocked(journal) ? "gossipAndRpc" : asked;
  const set = ruleSetOf(journal.case, ports);
  if (!set.ok) return set;

  const { format, policy, files } = set.value;
  const hasRpc = blocksRpc(journal.case, ports);
  const isSecondSet = ports === "gossipAndRpc";
  const script = scriptOfStep(isSecondSet ? "cutRpc" : "isolate");
  const run = (...tasks: string[]): string[] => tasks.map((task) => `sh ${script} ${task}`);
  const afterwards = {
    check: t`Within ${policy.confirmWithinSeconds} s, check on each that you can still log in, and that its agent shows its own side as alive. If not, wait: the timer takes the new rules back. If so, keep them:`,
    lines: [...(isSecondSet ? [`cp ${script} rules.sh`] : []), ...run("confirm", "verify")],
  };

  return ok({
    title: hasRpc
      ? t`Block ${policy.a.name} from ${policy.b.name}: gossip and RPC`
      : t`Block ${policy.a.name} from ${policy.b.name}: gossip`,
    where: withHosts(appliedWhere(format), format, journal),
    files: isSecondSet
      ? [
          ...withSetNames(files, ports),
          ...files.filter(({ name }) => name !== "undo.sh"),
          ...firstRuleFiles(journal),
        ]
      : files,
    ...(format.isScript ? { lines: run("check", "apply"), afterwards } : { lines: [] }),
    notes: [
      ...(format.isTested ? [] : [t`${format.title} was not tested on real clusters. Verify the isolation.`]),
      ...setWarnings(policy, format),
    ],
  });
}

/**
 * The files of the gossip-only rules. The runbook for a shared Raft applies those first, and later a second set that
 * blocks RPC too. The second set comes with these files, so that the user can go back.
 */
function firstRuleFiles(journal: Journal): RuleFile[] {
  const set = ruleSetOf(journal.case, "gossip");
  const files = set.ok
    ? set.value.files.filter(({ name }) => name !== "undo.sh" && name !== "README.md")
    : [];
  return withSetNames(files, "gossip");
}

/** Goes back from the rules for gossip and RPC to those for gossip only. Removing all rules would merge the pools again. */
function reopenRpcCommands(journal: Journal): Result<ActionCommands, string> {
  const set = ruleSetOf(journal.case, "gossip");
  if (!set.ok) return set;
  const { format } = set.value;
  return ok({
    title: t`Open the RPC port again, and keep gossip blocked`,
    where: appliedWhere(format),
    files: firstRuleFiles(journal),
    lines: format.isScript ? [REOPEN_RPC] : [],
    notes: [t`These are the first rules again. They replace the second ones.`],
  });
}

function appliedWhere({ group }: FirewallFormat): string {
  switch (group) {
    case "Host":
      return t`Root on every host of both sides: the same file goes to each, and finds its side by itself.`;
    case "Router":
      return t`Root on every router between the two sides. A single missing router, or another path between the sides, keeps the pools connected.`;
    default:
      return t`Where the header of the file says, for both sides.`;
  }
}

/** More hosts than this are listed only in the rule set's README. */
const HOSTS_MAX = 12;

/** Adds the hosts that `where` means, and the servers of other datacenters. */
function withHosts(where: string, { group }: FirewallFormat, journal: Journal): string {
  const runbookCase = journal.case;
  const hosts = SIDES.flatMap((side) => mayRun(runbookCase.members.filter((each) => each.side === side)));
  const named =
    hosts.length <= HOSTS_MAX
      ? t`They are ${withAddresses(hosts, HOSTS_MAX)}.`
      : t`The README of the rules lists them, with their addresses.`;
  const sentences = SIDES.flatMap((side) => {
    const servers = federatedServers(runbookCase).filter((server) => server.side === side);
    return servers.length === 0
      ? []
      : t`${runbookCase.names[side]} includes ${withAddresses(servers, Infinity)}.`;
  });
  return [where, ...(group === "Host" ? [named] : []), ...sentences].join(" ");
}

/**
 * Removes all rules, at the end of the runbook (`lift`) or because they do harm (`rollBack`). The rule sets with and
 * without RPC have the same id, so one script removes either.
 */
function undoCommands(journal: Journal, kind: "lift" | "rollBack"): Result<ActionCommands, string> {
  const wasRpcOffered = offeredAt(journal, actionKey({ kind: "block", ports: "gossipAndRpc" })) !== undefined;
  const set = ruleSetOf(journal.case, wasRpcOffered ? "gossipAndRpc" : "gossip");
  if (!set.ok)
    return fail(
      t`The undo could not be generated again: ${set.error} Use the undo.sh that was saved with the rules.`,
    );

  const { format, files } = set.value;
  const undo = files.filter(({ name }) => name === "undo.sh");
  const hasScript = undo.length > 0;
  const where =
    format.group === "Router"
      ? t`Root on every router between them, one by one.`
      : t`Root on every host of both sides, host by host.`;

  return ok({
    title: kind === "lift" ? t`Remove the rules` : t`Undo the rules, if they block too much`,
    where: withHosts(hasScript ? where : t`Where the rules were put, for both sides.`, format, journal),
    files: undo,
    lines: hasScript ? ["sh undo.sh"] : [],
    notes: [
      ...(hasScript ? [] : [t`Remove what was added for ${format.title}; the header of its file names it.`]),
      ...(kind === "lift" && offeredAt(journal, "guardRpc") !== undefined
        ? [
            t`Also remove the iptables rules that protected the side with the leader: run their lines with -D in place of -I.`,
          ]
        : []),
    ],
  });
}

type ForceLeave = Extract<Action, { readonly kind: "forceLeave" }>;

/**
 * Writes a force-leave of an action's members as a script for one agent, and says on which agent to run it.
 */
function leaveCommands(context: RunbookContext, action: ForceLeave): ActionCommands {
  const { case: runbookCase, stepSinceMs } = context.journal;
  const { on, prune } = action;
  const sinceMs = Math.max(stepSinceMs, context.nowMs - freshMs(runbookCase.members.length));
  const readings = [...readingsSince(context, sinceMs).values()];
  const lists = readings.flatMap(({ agent, stateOf }) => {
    const side = runbookCase.members[agent]?.side;
    return side === undefined || side === "apart" ? [] : [{ side, stateOf }];
  });

  const plan = planForceLeave(caseRoster(runbookCase), caseSplit(runbookCase), runbookCase.names, {
    ...LEAVE_DEFAULTS,
    // Pruning ignores the other side's lists, which show that side's own members as alive.
    lists: prune ? lists.filter(({ side }) => side === on) : lists,
    prune,
    // No need to check here: the runbook offers pruning only once every agent's list was read, and shows the name as
    // left.
    listsAreComplete: prune,
  });
  const [first, second] = plan.sets;
  const set = restricted(first.on === on ? first : second, context, action);

  const name = `force-leave-${on}${prune ? "-prune" : ""}`;
  const whom = memberNames(membersOf(context, action));
  const settleSeconds = scriptSettleMs(context.journal, on) / 1_000;
  return {
    title: prune
      ? t`Forget ${whom} on ${runbookCase.names[on]}`
      : t`Force-leave ${whom} on ${runbookCase.names[on]}`,
    where: whereText(context, action, readings),
    files: forceLeaveFiles({ ...plan, settleSeconds }, set, defaultFormat(set.kind), name),
    lines: set.targets.length === 0 ? [] : [`sh ${name}.sh`],
    notes: [
      ...(prune ? [t`This is optional. It tidies the lists, and the pools are separate without it.`] : []),
      t`Read all agents again afterwards: an exit code of 0 does not prove that any other agent received it.`,
      ...set.refused.map(
        (refused) => t`Left out: ${lineText(refused.name, 60)}: ${refused.reason}. ${refused.advice}`,
      ),
    ],
  };
}

function membersOf({ journal }: RunbookContext, { members }: ForceLeave): CaseMember[] {
  return journal.case.members.filter(({ id }) => members.includes(id));
}

/** Narrows a side's force-leave set, which covers the whole other side, to the members that the action names. */
function restricted(set: LeaveSet, context: RunbookContext, action: ForceLeave): LeaveSet {
  const names = new Set(membersOf(context, action).map(({ name }) => name));
  const targets = set.targets.filter(({ name }) => names.has(name));
  return {
    ...set,
    ownCount: ownOf(context, action.on).length,
    targets: action.prune ? targets.filter(({ prune }) => prune) : targets,
    refused: set.refused.filter(({ name }) => names.has(name)),
  };
}

/** The running members of a side. */
function ownOf({ journal }: RunbookContext, on: ForceLeave["on"]): CaseMember[] {
  const down = downMembers(journal);
  return mayRun(journal.case.members.filter(({ side }) => side === on)).filter(({ id }) => !down.has(id));
}

/** Names one agent that can broadcast a force-leave, and those agents where it may have to be repeated. */
function whereText(
  context: RunbookContext,
  { on, members, prune }: ForceLeave,
  readings: readonly ListReading[],
): string {
  const { members: all, names } = context.journal.case;
  const own = ownOf(context, on);
  const ownLists = readings.filter(({ agent }) => all[agent]?.side === on);
  // An agent can spread a force-leave only if it sees another member of its side as alive, and none as leaving.
  const broadcasters = ownLists.filter(({ agent, stateOf }) => {
    const reachesOwnSide = own.length === 1 || own.some(({ id }) => id !== agent && stateOf(id) === "alive");
    return reachesOwnSide && !own.some(({ id }) => stateOf(id) === "leaving");
  });

  // Prefer the agent that lists the most targets. One that has restarted lists none, so a force-leave there would do
  // nothing.
  const wanted = prune ? "left" : "failed";
  const targetCount = ({ stateOf }: ListReading): number =>
    members.filter((id) => stateOf(id) === wanted).length;
  const [chosen] = broadcasters
    .sort((one, other) => targetCount(other) - targetCount(one))
    .flatMap(({ agent }) => all[agent] ?? []);
  if (ownLists.length === 0)
    return t`On ONE agent of ${names[on]}, ${withAddresses(own.slice(0, 1))}. Not on ${names[otherSide(on)]}.`;
  if (chosen === undefined)
    return t`On ONE agent of ${names[on]} that shows another member of its own side as alive. None of the agents that were read does.`;

  const stragglers = ownLists
    .filter(({ agent, stateOf }) => agent !== chosen.id && members.some((id) => stateOf(id) === "failed"))
    .flatMap(({ agent }) => all[agent] ?? []);
  return textOf(
    joinMessages([
      t`On ONE agent of ${names[on]}, ${withAddresses([chosen])}.`,
      stragglers.length === 0
        ? ""
        : t`If any of these still show a member as failed afterwards, run it there too: ${withAddresses(stragglers, Infinity)}.`,
      t`Not on ${names[otherSide(on)]}.`,
    ]),
  );
}
