/**
 * Decides whether firewall rules or a force-leave are safe to offer for a pool right now, and words the refusal if they
 * aren't. The dashboard's buttons and `engine/remediate` both ask here.
 *
 * For example, a force-leave of web-7 is refused with "web-7 is still alive. Stop or isolate it first." Both remedies
 * are dangerous if the servers of two merged pools may share one Raft cluster (`forbidsCut`).
 *
 * A "reporter" is an agent that Lanekeeper has asked for its member list, together with its latest answer.
 */
import { forbidsCut } from "../kinds/findingKinds.ts";
import { joinMessages, t, textOf } from "../../base/message.ts";
import { isGone, STATE_NAMES } from "../members/memberStates.ts";
import { isRingView } from "../members/ringRoles.ts";
import { roleOf } from "../members/role.ts";
import {
  isReadFromMemory,
  memberName,
  stateOf,
  type FindingRow,
  type MemberId,
  type PoolView,
  type Reporter,
} from "../pool/poolView.ts";
import { isIncomplete } from "../members/poolFacts.ts";
import { reportedState } from "../members/beliefs.ts";

/**
 * Whether to offer firewall rules as the next step for a merge. That takes a complete member list: one that is
 * filtered, for example by ACLs, may hide members that keep the pools together.
 */
export function isIsolationNext(view: PoolView, finding: FindingRow): boolean {
  return finding.mayCut === true && !isIncomplete(view);
}

/**
 * Whether a finding gets a button for firewall rules. Pools of Loki, Mimir or Tempo (rings) never do, because they are
 * separated with gossip labels. A merge of two pools needs `mayCut`, which says that cutting is the first step, except
 * in built-in test clusters, which have no Raft to read.
 */
export function offersRules(view: PoolView, finding: FindingRow | undefined): boolean {
  if (isRingView(view) || view.findings.some(forbidsCut)) return false;
  return finding?.kind !== "pools" || finding.mayCut === true || isReadFromMemory(view);
}

/**
 * The view without the reporters whose lists are out of date about the member `id`, which has failed or left. Such a
 * list was read before the member went down, or still has the suspicion that ended in its failure. A large pool takes
 * minutes to refresh all lists, and until then they would block a force-leave.
 */
export function withCurrentLists(view: PoolView, id: MemberId): PoolView {
  const { state, stateSinceMs, incarnation } = view.columns;
  if (!isGone(stateOf(state[id]))) return view;

  const isBehind = ({ answeredAtMs, states, incarnations }: Reporter): boolean =>
    answeredAtMs < (stateSinceMs[id] ?? 0) ||
    (stateOf(states[id]) === "suspect" && (incarnations[id] ?? 0) <= (incarnation[id] ?? 0));
  return { ...view, reporters: view.reporters.filter((list) => !isBehind(list)) };
}

/** Why these members can't be force-left now; "" if they can. */
export function forceLeaveObstacle(view: PoolView, members: readonly MemberId[]): string {
  const chosen = new Set(members);
  // The chosen members' own lists don't count: once isolated, they still list each other as alive.
  const lists = view.reporters.filter(
    ({ member = -1, answeredAtMs, problem }) =>
      !chosen.has(member) && answeredAtMs > 0 && problem === undefined,
  );
  const objectionTo = (id: MemberId) => lists.find((list) => !isGone(reportedState(view, list, id)));
  const mayBeAlive = (id: MemberId): boolean =>
    lists.length === 0 ? !isGone(stateOf(view.columns.state[id])) : objectionTo(id) !== undefined;

  const [first, ...more] = members.filter(mayBeAlive);
  if (more.length > 0) return t`${more.length + 1} members are still alive. Isolate them first.`;
  if (first !== undefined) return whyNotGone(view, first, objectionTo(first));

  const hasServers = members.some((id) => roleOf(view, id) === "server");
  const risk = hasServers ? serverLeaveRisk(view.findings) : "";
  return risk === "" ? "" : textOf(joinMessages([risk, copyNotice(view), t`Follow the runbook.`]));
}

/** The refusal for one member. If the screen shows it as failed, the text names the agent whose `list` disagrees. */
function whyNotGone(view: PoolView, id: MemberId, list: Reporter | undefined): string {
  const name = memberName(view, id);
  const shown = stateOf(view.columns.state[id]);
  if (shown === "suspect")
    return t`${name} is only suspected. If it has stopped, wait until it is listed as failed.`;
  if (!isGone(shown) || list === undefined) return t`${name} is still alive. Stop or isolate it first.`;

  const agent = list.member === undefined ? list.address : memberName(view, list.member);
  const listed = STATE_NAMES[stateOf(list.states[id])];
  return t`${agent} still lists ${name} as ${listed}. Check the network, or wait until every agent lists it as failed.`;
}

/** Why these findings (live or pasted) make it unsafe to force-leave a server; "" if they don't. */
export function serverLeaveRisk(findings: readonly Pick<FindingRow, "kind">[]): string {
  return findings.some(forbidsCut) ? t`Force-leaving a server now can cost the quorum.` : "";
}

/**
 * Short advice to back up Raft's data folder, for places that are too small for the command. "" unless the servers of
 * two merged pools may share one Raft cluster.
 */
export function copyNotice({ findings }: PoolView): string {
  return findings.some(({ kind }) => kind === "raft")
    ? t`Copy Raft's folder on every server, now: minutes count. The overview has the command.`
    : "";
}
