/**
 * The exact commands of an action: files to save, lines to type, where to run them, and what is not known from here.
 * Nothing is run. Tokens come from the operator's environment.
 */
import { formatAddress } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { joinMessages, msg, t, textOf } from "../../base/message.ts";
import type { FirewallFormat } from "../firewall/format.ts";
import { fingerprint, lineText } from "../firewall/plainText.ts";
import { mayRun, type SideKey } from "../firewall/sides.ts";
import type { PoolKind } from "../../view/view.ts";
import { agentCommands } from "./agentCommands.ts";
import { hostNames, onEach, serverTools, startLine, stopLine } from "./agentText.ts";
import { caseRoster, caseSplit, otherSide, type CaseMember } from "./case.ts";
import { memberNames, readingsSince } from "./checks.ts";
import { LEAVE_DEFAULTS, planForceLeave, type LeaveSet } from "./forceLeave.ts";
import { forceLeaveScript } from "./forceLeaveScript.ts";
import { downMembers, offeredAt, type Journal } from "./journal.ts";
import { forgetCommands, restartCommands } from "./labelCommands.ts";
import { defaultStyle } from "./leaveStyles.ts";
import type { ListReading } from "./observation.ts";
import { cutsRpc, ruleSetOf, type BlockedPorts } from "./ruleSet.ts";
import { actionKey, type Action, type ActionCommands, type Context } from "./step.ts";
import { freshMs } from "./windows.ts";

/** Unlike `actionKey`, it differs for force-leaves of different members. */
export function commandsId(action: Action): string {
  return fingerprint(JSON.stringify(action));
}

/** The error is a sentence that says why there are no commands, and what to do instead. */
export function commandsOf(context: Context, action: Action): Result<ShownCommands, string> {
  const made = make(context, action);
  return made.ok ? ok({ ...made.value, id: commandsId(action) }) : made;
}

export type ShownCommands = ActionCommands & { readonly id: string };

function make(context: Context, action: Action): Result<ActionCommands, string> {
  const { journal } = context;
  switch (action.kind) {
    case "cut":
      return cutCommands(journal, action.ports);
    case "lift":
    case "rollBack":
      return undoCommands(journal, action.kind);
    case "forceLeave":
      return ok(leaveCommands(context, action));
    case "recoverPeers":
      return ok(recoverCommands(journal, action.on));
    case "restart":
      return ok(restartCommands(journal.case, action.round));
    case "forget":
      return ok(forgetCommands(journal.case, action.on, action.instances));
    case "rejoin":
    case "saveSnapshots":
    case "restoreSnapshot":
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

function cutCommands(journal: Journal, ports: BlockedPorts): Result<ActionCommands, string> {
  const set = ruleSetOf(journal.case, ports);
  if (!set.ok) return set;
  const { format, policy, files } = set.value;
  const isRun = format.isScript;
  const hasRpc = cutsRpc(journal.case, ports);

  return ok({
    title: hasRpc
      ? t`Block ${policy.a.name} from ${policy.b.name}: gossip and RPC`
      : t`Block ${policy.a.name} from ${policy.b.name}: gossip`,
    where: appliedWhere(format),
    files,
    lines: isRun
      ? ["sh rules.sh check", "sh rules.sh apply", "sh rules.sh confirm", "sh rules.sh verify"]
      : [],
    notes: [
      hasRpc
        ? t`Set ${policy.id}, revision ${policy.revision}: ${policy.statements.length} rules, with the servers' RPC port.`
        : t`Set ${policy.id}, revision ${policy.revision}: ${policy.statements.length} rules, gossip ports only.`,
      ...(format.isMeasured
        ? []
        : [t`${format.title} was not tested on real clusters. Verify the isolation.`]),
      ...(isRun
        ? [
            t`Before you run \`confirm\`, check that your shell still works and that agents still show their own side as alive. If not, wait: the timer removes the rules.`,
            t`A verification counts only after \`confirm\`, because until then a timer may undo the rules.`,
          ]
        : []),
      ...policy.warnings,
    ],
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

/** Lifting the rules at the end and rolling them back take the same commands: one name covers both sets of ports. */
function undoCommands(journal: Journal, kind: "lift" | "rollBack"): Result<ActionCommands, string> {
  const isAll = offeredAt(journal, actionKey({ kind: "cut", ports: "gossipAndRpc" })) !== undefined;
  const set = ruleSetOf(journal.case, isAll ? "gossipAndRpc" : "gossip");
  if (!set.ok)
    return fail(
      t`The undo could not be generated again: ${set.error} Use the undo.sh that was saved with the rules.`,
    );
  const { format, files } = set.value;
  const undo = files.filter(({ name }) => name === "undo.sh");
  const isRun = undo.length > 0;
  const where =
    format.group === "Router"
      ? t`Root on every router between them, one by one.`
      : t`Root on every host of both sides, host by host.`;
  return ok({
    title: kind === "lift" ? t`Remove the rules` : t`Undo the rules, because they do harm`,
    where: isRun ? where : t`Where the rules were put, for both sides.`,
    files: undo,
    lines: isRun ? ["sh undo.sh"] : [],
    notes: isRun ? [] : [t`Remove what was added for ${format.title}; the header of its file names it.`],
  });
}

type ForceLeave = Extract<Action, { readonly kind: "forceLeave" }>;

/** Writes a force-leave of an action's members as a script for one agent, and says on which agent to run it. */
function leaveCommands(context: Context, action: ForceLeave): ActionCommands {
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
    lists,
    prune,
    // Pruning is offered only once the list of every agent was read and shows the name as left.
    listsAreComplete: prune,
  });
  const [first, second] = plan.sets;
  const set = restricted(first.on === on ? first : second, context, action);
  const name = `force-leave-${on}${prune ? "-prune" : ""}.sh`;
  const whom = memberNames(membersOf(context, action));
  const style = defaultStyle(runbookCase.poolKind);
  return {
    title: prune
      ? t`Forget ${whom} on ${runbookCase.names[on]}`
      : t`Force-leave ${whom} on ${runbookCase.names[on]}`,
    where: whereText(context, action, readings),
    files: [{ name, languageId: "shellscript", text: forceLeaveScript(plan, set, style) }],
    lines: set.targets.length === 0 ? [] : [`sh ${name}`],
    notes: [
      ...(prune ? [t`This is optional. It tidies the lists, and the pools are separate without it.`] : []),
      t`Read all agents again afterwards: an exit code of 0 does not prove that any other agent received it.`,
      ...set.refused.map(
        (refused) => t`Left out: ${lineText(refused.name, 60)}: ${refused.reason}. ${refused.advice}`,
      ),
    ],
  };
}

function membersOf({ journal }: Context, { members }: ForceLeave): CaseMember[] {
  return journal.case.members.filter(({ id }) => members.includes(id));
}

/** The part of a set that concerns the members of the action. */
function restricted(set: LeaveSet, context: Context, action: ForceLeave): LeaveSet {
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
function ownOf({ journal }: Context, on: ForceLeave["on"]): CaseMember[] {
  const down = downMembers(journal);
  return mayRun(journal.case.members.filter(({ side }) => side === on)).filter(({ id }) => !down.has(id));
}

/** Names one agent that can broadcast a force-leave, and those agents where it may have to be repeated. */
function whereText(context: Context, { on, members }: ForceLeave, readings: readonly ListReading[]): string {
  const { members: all, names } = context.journal.case;
  const own = ownOf(context, on);
  const here = readings.filter(({ agent }) => all[agent]?.side === on);
  const able = here.filter(
    ({ agent, stateOf }) =>
      (own.length === 1 || own.some(({ id }) => id !== agent && stateOf(id) === "alive")) &&
      !own.some(({ id }) => stateOf(id) === "leaving"),
  );
  const agents = able.flatMap(({ agent }) => all[agent] ?? []);
  const [first] = agents;
  if (first === undefined)
    return t`On ONE agent of ${names[on]} that shows another member of its own side as alive. None of the agents that were read does.`;
  const stragglers = here
    .filter(({ agent, stateOf }) => agent !== first.id && members.some((id) => stateOf(id) === "failed"))
    .flatMap(({ agent }) => all[agent] ?? []);
  return textOf(
    joinMessages([
      t`On ONE agent of ${names[on]}, ${memberNames([first])}.`,
      stragglers.length === 0
        ? ""
        : t`If any of these still show a member as failed afterwards, run it there too: ${hostNames(stragglers)}.`,
      t`Not on ${names[otherSide(on)]}.`,
    ]),
  );
}

// Kind `raft`: peers.json for the site that lost its quorum, from the Raft ids that were read before anything was changed.
// Source: test/netns/consulRaftRunbook recovers real servers with it.

/** A server's id in Raft protocol 3. Protocol 2 uses addresses as ids, and another form of the file. */
const NODE_ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

const NOMAD_CLIENTS = msg`Clients are in no gossip pool, so no rule names them, and since the merge they know the servers of both sites. On each client, of both sites: \`nomad node config -update-servers\` with the servers of its own site.`;

/** One file for all servers of the side; no file if the id or address of any of them is not known. */
function recoverCommands(journal: Journal, on: SideKey): ActionCommands {
  const { members, names, poolKind } = journal.case;
  const down = downMembers(journal);
  const { folder, rpcPort: usualPort } = serverTools(poolKind);
  const servers = members.filter(({ side, isServer, id }) => side === on && isServer && !down.has(id));
  const idOf = ({ id }: CaseMember): string => journal.raftIds[String(id)] ?? "";
  const unknown = servers.filter((server) => !NODE_ID.test(idOf(server)) || server.ip === "");
  const isKnown = servers.length > 0 && unknown.length === 0;
  const peers = servers.map((server) => ({
    id: idOf(server),
    address: formatAddress({ ip: server.ip, port: server.rpcPort > 0 ? server.rpcPort : usualPort }),
    non_voter: false,
  }));
  const byDefault = servers.filter(({ rpcPort }) => rpcPort === 0);
  return {
    title: t`Recover Raft of ${names[on]}`,
    where: t`Root on every server of ${names[on]}: ${hostNames(servers)}. The same file goes to each.`,
    files: isKnown
      ? [{ name: "peers.json", languageId: "plaintext", text: `${JSON.stringify(peers, null, 2)}\n` }]
      : [],
    lines: [
      ...onEach(servers, t`first all of them`),
      stopLine(poolKind),
      ...onEach(servers, t`then, while all are stopped`),
      `cp peers.json ${folder}/raft/peers.json"`,
      `chown --reference=${folder}/raft" ${folder}/raft/peers.json"`,
      ...onEach(servers, t`then all of them`),
      startLine(poolKind),
    ],
    notes: [
      ...(isKnown ? [] : [unknownText(servers, unknown, poolKind)]),
      ...(byDefault.length === 0
        ? []
        : [t`The RPC port of ${memberNames(byDefault)} is not known from here; ${usualPort} was taken.`]),
      t`Every server is written as a voter; what was a read replica before has to be made one again.`,
      ...(poolKind === "nomad" ? [NOMAD_CLIENTS] : []),
      ...(down.size === 0 ? [] : [t`Servers that are said to be stopped for good are not in the file.`]),
    ],
  };
}

function unknownText(servers: readonly CaseMember[], unknown: readonly CaseMember[], kind: PoolKind): string {
  if (servers.length === 0) return t`This side has no server that is known and not stopped.`;
  const { folder, rpcPort } = serverTools(kind);
  return t`No peers.json was written: the node id (Raft protocol 3) or the address of ${memberNames(unknown)} was not read before. Read \`${folder}/node-id"\` there and write an array of {"id": NODE_ID, "address": "IP:${rpcPort}", "non_voter": false}, one entry a server.`;
}
