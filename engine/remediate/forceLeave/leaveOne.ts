/**
 * The force-leave command for a single member, for `lanekeeper force-leave NAME` and the editor. The result is a command
 * with advice on its risks and on where to run it, or a refusal with the reason:
 *
 *     advice  If web-7 is gone for good, run this on srv-1 (10.1.0.4):
 *     line    consul force-leave web-7
 *
 * A roster is the gossip pool's member list, read live or from pasted text. A view is the state of a live pool, and a
 * `MemberRef` is one member in it. A test cluster is one that Lanekeeper runs on this machine, for practice.
 */
import { t, textOf } from "../../base/message.ts";
import { hasRaft, isWanPool } from "../../base/products.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { membersAgainstRest, splitMembers } from "../../diagnose/census/sides.ts";
import type { Evidence } from "../../diagnose/evidence/evidence.ts";
import { clusterName, isServer, successorOf, type RosterMember } from "../../diagnose/evidence/member.ts";
import { examine } from "../../diagnose/examine/examine.ts";
import { removeOldClient, removeOldServer } from "../../diagnose/steps/identitySteps.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import type { MemberRef } from "../../view/cluster/wholeCluster.ts";
import { forbidsCut, type FindingKind } from "../../view/kinds/findingKinds.ts";
import {
  factsOfMember,
  farSideWith,
  withCopyNotice,
  type LeaveContext,
} from "../../view/report/leaveFacts.ts";
import {
  refusalText,
  refusalWords,
  refuseForceLeave,
  type LeaveFacts,
  type LeaveRefusal,
} from "../../view/separation/mayForceLeave.ts";
import { isReadFromMemory, type MemberId } from "../../view/pool/poolView.ts";
import { lineText } from "../firewall/plainText.ts";
import { rosterOfView, type Roster } from "../firewall/roster.ts";
import { knowsWanFlag, LEAVE_DEFAULTS, planForceLeave } from "./leavePlan.ts";
import type { LeaveSource } from "./leaveRequest.ts";
import { forceLeaveLine } from "./leaveFormats.ts";
import { agentsThatList } from "./listingAgents.ts";
import { clusterCommand } from "../../view/pool/testClusterInfo.ts";
import { quoteIfNeeded } from "../../base/shell.ts";

export interface OneLeave {
  readonly line: string;
  /** What to consider first, and where to run the line. It ends with a colon. */
  readonly advice: string;
}

export interface NoLeave {
  readonly text: string;
  /** Undefined if the reason lies in the pool, such as a version of Consul that is too old. */
  readonly kind?: LeaveRefusal["kind"];
}

/** The command for a member of a live pool. */
export function leaveOne(place: MemberRef, context: LeaveContext = {}): Result<OneLeave, NoLeave> {
  const { view, id } = place;
  const { report } = context;
  const roster = rosterOfView(view);
  const member = roster.members.find((each) => each.id === id);
  if (member === undefined) return fail({ text: t`This member is no longer listed.` });

  const leave = leaveMember({ roster, view, report }, member, factsOfMember(place, context));
  // Add a warning if the member belongs to another cluster that had merged with this one, and is now cut off.
  if (!leave.ok || farSideWith(place, report).length === 0) return leave;
  const advice = t`This cleans only one side. Keep the firewall rules until the other side has force-left this one too. ${leave.value.advice}`;
  return ok({ ...leave.value, advice });
}

/**
 * The command for a member of a pasted list. `evidence` is the parsed text, which is examined for merges and name
 * conflicts.
 */
export function leavePasted(
  source: LeaveSource,
  member: RosterMember,
  evidence: Evidence,
): Result<OneLeave, NoLeave> {
  const { roster, lists = [] } = source;
  const { findings } = examine(evidence);
  const others = lists.filter(({ reporter }) => reporter !== member.name);
  const isFound = (kind: FindingKind): boolean =>
    findings.some((each) => each.kind === kind && each.members.some(({ name }) => name === member.name));

  return leaveMember(source, member, {
    listings: [
      { state: member.state },
      ...others.map((list) => ({ state: list.stateOf(member.id), by: lineText(list.reporter) || undefined })),
    ],
    isServer: hasRaft(roster.kind) && isServer(member),
    hasNamesake: isFound("nameConflict"),
    isOldName: isFound("renamed"),
    mayShareRaft: findings.some(forbidsCut),
    mayHaveLeft: successorOf(member, roster.members) !== undefined,
  });
}

function leaveMember(
  source: LeaveSource,
  member: RosterMember,
  facts: LeaveFacts,
): Result<OneLeave, NoLeave> {
  const { roster, view, report } = source;
  const { id } = member;
  const name = lineText(member.name, 128);
  const refusal = refuseForceLeave(facts);
  if (refusal !== undefined) {
    const text = refusalText(name, refusalWords(refusal));
    return fail({
      kind: refusal.kind,
      text: view === undefined ? text : withCopyNotice(view, report, refusal, text),
    });
  }

  const isWan = isWanPool(roster.kind, roster.plane);
  if (isWan && roster.members.some((each) => each.ip !== "" && !knowsWanFlag(each)))
    return fail({ text: inOwnDatacenter(roster, member) });

  // Make a plan even for one member, because it checks what concerns the whole pool, such as its admin partition.
  // `planForceLeave` works on two groups: side b is this member alone, and side a, which removes it, is all others.
  const split = splitMembers(roster.members, membersAgainstRest(name, [id]));
  const plan = planForceLeave(roster, split, { a: "", b: name }, LEAVE_DEFAULTS);
  const [refused] = plan.sets.filter(({ on }) => on === "a").flatMap((set) => set.refused);
  if (refused !== undefined) return fail({ text: refusalText(name, refused) });

  const where = whereToRun(source, id);
  const pruning =
    isWan || roster.testCluster !== undefined ? undefined : ifOldName(roster, member, facts, where);
  if (pruning !== undefined) return ok(pruning);

  const cost = isWan ? t`This removes it from the WAN pool only.` : costOf(roster, member, facts);

  // A test cluster gets `lanekeeper cluster force-leave`, unless it runs inside the editor, where no terminal can reach
  // it. That one gets the ordinary command below, which the editor applies itself.
  const isInEditor = source.view !== undefined && isReadFromMemory(source.view);
  const agent = roster.members.find(({ state }) => state === "alive");
  if (roster.testCluster !== undefined && agent !== undefined && !isWan && !isInEditor) {
    const line = clusterCommand(
      roster.testCluster,
      "force-leave",
      ...[agent.name, member.name].map(quoteIfNeeded),
    );
    return ok({ line, advice: t`${cost} If ${name} is gone for good, force-leave it:`.trimStart() });
  }

  // Only a prune changes anything for a server that has left. It also ends a watcher's alert for it.
  const isPrune = member.state === "left" && facts.isServer;
  const ifStray = t`If it had joined by mistake, it may have changed or copied Raft's data, so use \`lanekeeper unmix plan\` instead.`;
  const advice = t`${isPrune ? t`${cost} ${ifStray}` : cost} If ${name} is gone for good, run this on ${where}:`;
  return ok({ line: forceLeaveLine(plan, member.name, isPrune), advice: advice.trimStart() });
}

/** The step of the report, for the old name of an agent that runs under a new one. */
function ifOldName(
  { kind, members }: Roster,
  member: RosterMember,
  facts: LeaveFacts,
  where: string,
): OneLeave | undefined {
  const successor = successorOf(member, members);
  if (successor !== undefined) {
    const rebuilt = { name: member.name, successor: lineText(successor.name, 128) };
    const { advice, line } = removeOldServer(rebuilt, kind, where);
    return {
      line,
      advice: t`${rebuilt.successor} runs at the address of ${lineText(member.name, 128)}. ${advice}`,
    };
  }
  if (facts.isOldName !== true || facts.isServer) return undefined;

  const { advice, line } = removeOldClient(member.name, kind, where);
  return { line, advice: lineText(textOf(advice), 400) };
}

/**
 * Names an agent on which to run the command, such as `srv-1 (10.1.0.4)`. On an agent of another cluster, the command
 * could hit a different member of the same name.
 */
function whereToRun({ roster, view }: LeaveSource, id: MemberId): string {
  const [lister] = view === undefined ? [] : agentsThatList({ view, id });
  if (lister !== undefined) return lister;

  const alive = roster.members.filter(({ state, ip }) => state === "alive" && ip !== "");
  const agent = alive.find(isServer) ?? alive[0];
  return agent === undefined ? t`a live agent of this pool` : t`${lineText(agent.name, 128)} (${agent.ip})`;
}

/** The refusal for a WAN pool with a server that lacks `force-leave -wan`. It gives the LAN command to use instead. */
function inOwnDatacenter(roster: Roster, member: RosterMember): string {
  const datacenter = clusterName(member);
  const node = nodeOfWanName(member.name, datacenter) ?? member.name;
  const line = forceLeaveLine({ kind: roster.kind, plane: "lan", partition: "" }, node);
  return t`Before Consul 1.11, only its own datacenter can force-leave a server. If it can come back, start it
    again. If it is gone for good, run this on a live server of ${lineText(datacenter, 64)}: ${lineText(line, 400)}`;
}

/**
 * A warning if the member is or may be a server, else "". A member that failed before Lanekeeper began to observe has no
 * address and no tags, so only Raft or the WAN pool can tell its role.
 */
function costOf({ kind, members }: Roster, member: RosterMember, facts: LeaveFacts): string {
  const name = lineText(member.name, 128);
  if (!hasRaft(kind)) return "";
  const cost = t`A force-leave takes a server out of Raft, and doesn't restore a lost quorum.`;
  if (member.ip === "") {
    const role = facts.isServer
      ? t`${name} is a server.`
      : t`The list doesn't show the role of ${name}, so it may be a server.`;
    return t`${role} If it can come back, start it again instead. ${cost}`;
  }
  if (!isServer(member)) return "";
  const servers = members.filter((each) => isServer(each) && clusterName(each) === clusterName(member));
  const alive = servers.filter(({ state }) => state === "alive").length;
  return t`${name} is a server, and ${alive}{1 other is|# others are} alive. If it can come back, start it again instead. ${cost}`;
}
