/**
 * The force-leave command for a single member, for `lanekeeper force-leave NAME` and the editor. The result is a command
 * with advice on its risks and on where to run it, or a refusal with the reason:
 *
 *     advice  If web-7 is gone for good, run this on srv-1 (10.1.0.4):
 *     line    consul force-leave web-7
 *
 * A roster is the pool's member list, read live or from pasted text.
 */
import { t } from "../../base/message.ts";
import { hasRaft, isWanPool } from "../../base/products.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { membersAgainstRest } from "../../diagnose/census/sides.ts";
import type { Evidence } from "../../diagnose/evidence/evidence.ts";
import { clusterName, isServer, successorOf, type RosterMember } from "../../diagnose/evidence/member.ts";
import { examine } from "../../diagnose/examine/examine.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { serverLeaveRisk, withCurrentLists } from "../../view/separation/safeRemedies.ts";
import type { Report } from "../../view/report/report.ts";
import { afterRemoval, removalOf } from "../../view/pool/raft.ts";
import { isReadFromMemory, type MemberId, type PoolView } from "../../view/pool/poolView.ts";
import { lineText } from "../firewall/plainText.ts";
import { rosterOfView, type Roster } from "../firewall/roster.ts";
import { knowsWanFlag, LEAVE_DEFAULTS } from "./leavePlan.ts";
import { requestForceLeave, type LeaveSource } from "./leaveRequest.ts";
import { forceLeaveLine } from "./leaveStyles.ts";
import { agentsThatList } from "./listingAgents.ts";
import { clusterCommand } from "../../view/pool/testClusterInfo.ts";
import { quoteIfNeeded } from "../../base/shell.ts";

export interface OneLeave {
  readonly line: string;
  /** What to consider first, and where to run the line. It ends with a colon. */
  readonly advice: string;
}

export interface LeaveRefusal {
  readonly text: string;
  /** Whether the user should separate the pools with a runbook instead. */
  readonly needsRunbook: boolean;
}

/** The command for a member of a live pool. */
export function leaveOne(view: PoolView, id: MemberId, report?: Report): Result<OneLeave, LeaveRefusal> {
  const hasNamesake = view.findings.some(
    ({ kind, members }) => kind === "nameConflict" && members.includes(id),
  );
  return leaveMember(
    { roster: rosterOfView(view), view: withCurrentLists(view, id), report },
    id,
    hasNamesake,
  );
}

/**
 * The command for a member of a pasted list. `evidence` is the parsed text, which is examined for merges and name
 * conflicts.
 */
export function leavePasted(
  source: LeaveSource,
  member: RosterMember,
  evidence: Evidence,
): Result<OneLeave, LeaveRefusal> {
  const { findings } = examine(evidence);
  const risk = isServer(member) ? serverLeaveRisk(findings) : "";
  if (risk !== "") return refuse(risk, true);
  const hasNamesake = findings.some(
    ({ kind, members }) => kind === "nameConflict" && members.some(({ name }) => name === member.name),
  );
  return leaveMember(source, member.id, hasNamesake);
}

function refuse(text: string, needsRunbook = false): Result<never, LeaveRefusal> {
  return fail({ text, needsRunbook });
}

function leaveMember(
  source: LeaveSource,
  id: MemberId,
  hasNamesake: boolean,
): Result<OneLeave, LeaveRefusal> {
  const { roster } = source;
  const member = roster.members.find((each) => each.id === id);
  if (member === undefined) return refuse(t`This member is no longer listed.`);
  const name = lineText(member.name, 128);
  if (hasNamesake)
    return refuse(
      t`Two agents use the name ${name}, and a force-leave would hit both. Rename one of them first.`,
    );

  const { plan, sets, obstacle } = requestForceLeave(source, membersAgainstRest(name, [id]), LEAVE_DEFAULTS);
  if (obstacle !== "") return refuse(obstacle, true);
  const isWan = isWanPool(roster.kind, roster.poolType);
  if (isWan && roster.members.some((each) => each.ip !== "" && !knowsWanFlag(each)))
    return refuse(inOwnDatacenter(roster, member));
  const [refused] = sets.flatMap((set) => set.refused);
  if (refused !== undefined)
    return refuse(t`${name} can't be force-left: ${refused.reason}. ${refused.advice}`);

  const where = whereToRun(source, id);
  // If a new server runs at the failed server's address, advise removing the old name only once the new server votes.
  const successor =
    isWan || roster.testCluster !== undefined ? undefined : successorOf(member, roster.members);
  if (successor !== undefined) {
    const rebuilt = { name: member.name, successor: lineText(successor.name, 128) };
    const advice = t`${rebuilt.successor} runs at the address of ${name}. Once it votes, remove the old name. ${afterRemoval(rebuilt, roster.kind)} Run this on ${where}:`;
    return ok({ line: removalOf(rebuilt, roster.kind), advice });
  }

  const cost = isWan ? t`This removes it from the WAN pool only.` : costOf(roster, member);

  // No terminal can reach the built-in members of a test cluster that runs inside the editor. They get the ordinary
  // command, which the editor applies itself. Other test clusters get `lanekeeper cluster force-leave`.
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

  const advice = t`${cost} If ${name} is gone for good, run this on ${where}:`.trimStart();
  return ok({ line: forceLeaveLine(plan, member.name), advice });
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
  const line = forceLeaveLine({ kind: roster.kind, poolType: "lan", partition: "" }, node);
  return t`Before Consul 1.11, only its own datacenter can force-leave a server. If it can come back, start it
    again. If it is gone for good, run this on a live server of ${lineText(datacenter, 64)}: ${lineText(line, 400)}`;
}

/**
 * A warning if the member is or may be a server, else "". A member that failed before Lanekeeper began to observe has no
 * address and no tags, so its role is unknown.
 */
function costOf({ kind, members }: Roster, member: RosterMember): string {
  const name = lineText(member.name, 128);
  if (!hasRaft(kind)) return "";
  const cost = t`A force-leave takes a server out of Raft, and doesn't restore a lost quorum.`;
  if (member.ip === "")
    return t`${name} may be a server. If it can come back, start it again instead. ${cost}`;
  if (!isServer(member)) return "";
  const servers = members.filter((each) => isServer(each) && clusterName(each) === clusterName(member));
  const alive = servers.filter(({ state }) => state === "alive").length;
  return t`${name} is a server, and ${alive}{1 other is|# others are} alive. If it can come back, start it again instead. ${cost}`;
}
