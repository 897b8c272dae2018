/**
 * Plans the force-leaves that are needed after two gossip pools have merged by accident, and a firewall has separated them.
 * It takes the pool's member list (the roster) and its division into sides a and b (the split), and says for each side which
 * of the other side's names to remove.
 *
 * For example, with the sides prod and stage, prod's part of the plan (its `LeaveSet`) has stage-1 as a target if no agent
 * of prod still shows it as running. If one shows stage-2 as alive, that name is refused, with the reason "it is still
 * alive".
 *
 * The plan rests on lists that were read earlier, so the script (`forceLeaveScript.ts`) checks each name again on the
 * agent. The tests serfIsolation, serfTraps and serfReturns in test/netns run it on real agents.
 */
import { msg, series, t } from "../../base/message.ts";
import { hasForceLeave, hasWanPool, isWanPool } from "../../base/products.ts";
import { nodeOfWanName, wanName } from "../../protocol/products/wanNames.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { agentCount, type Roster } from "../firewall/roster.ts";
import { clusterName, isServer, kindOfSide, type RosterMember } from "../../diagnose/evidence/member.ts";
import { commentText, lineText } from "../firewall/plainText.ts";
import { listPeers } from "../../diagnose/model/checks.ts";
import { copyIfSo, copyFirst, RING_WAY } from "../../diagnose/steps/steps.ts";
import { mayShareRaft } from "../../diagnose/evidence/raft.ts";
import { lanWanMerge } from "../firewall/refusal.ts";
import type { SideKey, Split } from "../../diagnose/census/sides.ts";
import type { MemberState, Plane, PoolKind } from "../../view/pool/poolView.ts";
import { CLI } from "../../view/text/commandWords.ts";
import {
  refusalWords,
  refuseForceLeave,
  type LeaveFacts,
  type RefusalWords,
} from "../../view/separation/mayForceLeave.ts";
import { settleMs } from "../waitTimes.ts";

/** A name that may be forced out. */
export interface LeaveTarget {
  readonly name: string;
  /** Whether to add `-prune`, which erases the name from the lists. Allowed only if every agent shows it as left. */
  readonly prune: boolean;
}

export interface RefusedTarget extends RefusalWords {
  readonly name: string;
}

/** What to run on one agent of one side. */
export interface LeaveSet {
  /** The side whose agent runs the commands. The targets are members of the other side. */
  readonly on: SideKey;
  /** The product that runs there. */
  readonly kind: PoolKind;
  /** Printable name of that side. */
  readonly sideName: string;
  /** The number of agents on this side, and on the other one. */
  readonly ownCount: number;
  readonly otherCount: number;
  readonly targets: readonly LeaveTarget[];
  readonly refused: readonly RefusedTarget[];
}

export interface LeavePlan {
  readonly kind: PoolKind;
  readonly plane: Plane;
  /** The admin partition whose pool this is; "" for the default one. */
  readonly partition: string;
  /** One set for each side. The larger side comes first, because it is the first to show the other side as failed. */
  readonly sets: readonly [LeaveSet, LeaveSet];
  /** Wait between the last member that became failed and the first command, seconds. */
  readonly settleSeconds: number;
  /** The script force-leaves this many names, and then pauses for `pauseSeconds`. */
  readonly batchSize: number;
  readonly pauseSeconds: number;
  readonly notes: readonly string[];
  /** Set for routine cleanup of failed members, where there is no merge and no firewall. */
  readonly isCleanUp?: boolean | undefined;
}

/**
 * One agent's member list, and the side that the agent is on. An undefined side is inferred from the members that the list
 * shows as alive.
 */
export interface AgentList {
  readonly side: SideKey | undefined;
  /** undefined if the list does not name the member. */
  readonly stateOf: (id: number) => MemberState | undefined;
}

/** A list of an agent whose side is known. */
type SidedList = AgentList & { readonly side: SideKey };

export interface LeaveOptions {
  /** Lists that were read. If there are none, the roster's own states are used as one list. */
  readonly lists: readonly AgentList[];
  /** For a live pool, which knows more than `lists`: the facts about a member that side `on` is to remove. */
  readonly factsOn?: Readonly<Record<SideKey, (id: number) => LeaveFacts>> | undefined;
  /** Set for routine cleanup of failed members in a pool that shows no merge. No firewall rules are involved. */
  readonly isCleanUp?: boolean;
  /** Whether `lists` are those of all agents of both sides. */
  readonly listsAreComplete: boolean;
  readonly prune: boolean;
  readonly batchSize: number;
  readonly pauseSeconds: number;
}

/** Small batches, because large bursts can keep a pool from converging. */
export const LEAVE_DEFAULTS: LeaveOptions = {
  lists: [],
  listsAreComplete: false,
  prune: false,
  batchSize: 5,
  pauseSeconds: 10,
};

/** Every release from 1.11.0 on knows `force-leave -wan`. Source: consul CHANGELOG.md, GH-11722. */
const WAN_SINCE = [1, 11, 0] as const;

export function planForceLeave(
  roster: Roster,
  split: Split,
  names: Readonly<Record<SideKey, string>>,
  options: LeaveOptions,
): LeavePlan {
  const lists = sidedLists(options.lists.length > 0 ? options.lists : [ownStates(split)], split);
  const [partition = "", ...otherPartitions] = partitionsOf(roster);
  // These reasons concern the whole pool, and refuse every name.
  const poolRefusal =
    lanWanRefusal(roster) ??
    wanRefusal(roster) ??
    forgettingRefusal(roster) ??
    (otherPartitions.length === 0 ? undefined : SEVERAL_PARTITIONS);
  const ambiguous = ambiguousNames(roster, split);

  const set = (on: SideKey, leaving: readonly RosterMember[]): LeaveSet => {
    const notIsolated = notIsolatedRefusal(on, split, lists);
    // Keyed by name, because the list may have a member twice: with its IPv4 and its IPv6 address.
    const targets = new Map<string, LeaveTarget>();
    const refused = new Map<string, RefusedTarget>();
    for (const member of leaving) {
      const { name } = member;
      const facts = options.factsOn?.[on](member.id) ?? listedFacts(member, on, lists);
      const own = refuseForceLeave({ ...facts, hasNamesake: facts.hasNamesake || ambiguous.has(name) });
      const refusal = poolRefusal ?? (own && refusalWords(own)) ?? nameRefusal(name) ?? notIsolated;
      const prune = mayPrune(member, options) && targets.get(name)?.prune !== false;
      if (refusal === undefined) targets.set(name, { name, prune });
      else refused.set(name, { name, ...refusal });
    }

    return {
      on,
      kind: kindOfSide(roster.kind, split[on]),
      sideName: lineText(names[on], 40),
      ownCount: agentCount(split[on]),
      otherCount: agentCount(leaving),
      targets: [...targets.values()].filter(({ name }) => !refused.has(name)),
      refused: [...refused.values()],
    };
  };

  const a = set("a", split.b);
  const b = set("b", split.a);
  const { isCleanUp } = options;
  const unread = (["a", "b"] as const).filter(
    (side) => !isCleanUp && !lists.some((list) => list.side === side),
  );
  return {
    kind: roster.kind,
    plane: roster.plane,
    partition,
    sets: b.ownCount > a.ownCount ? [b, a] : [a, b],
    settleSeconds: settleMs(roster.plane) / 1_000,
    batchSize: Math.max(1, options.batchSize),
    pauseSeconds: Math.max(0, options.pauseSeconds),
    isCleanUp,
    notes: [
      ...(mayShareRaft(roster, split) ? [isCleanUp ? serversNote(roster) : sharedRaftNote(roster)] : []),
      ...(partition === "" ? [] : [partitionNote(partition)]),
      ...unread.map((side) => unreadNote(lineText(names[side], 40))),
      ...notesOf(roster, options),
    ],
  };
}

/**
 * The admin partitions (Consul Enterprise) that the clients belong to, without the default one. Servers are in the pool
 * of every partition, and belong to none.
 */
export function partitionsOf({ members, plane }: Pick<Roster, "members" | "plane">): string[] {
  return plane === "wan" ? [] : [...new Set(members.flatMap(({ agent }) => agent.partition || []))];
}

const SEVERAL_PARTITIONS = {
  reason: msg`the lists are of several admin partitions`,
  advice: msg`Each partition is a separate pool. Read the list of one of them: \`consul members -partition NAME\`.`,
};

function partitionNote(partition: string): string {
  return t`This is the pool of the admin partition ${commentText(partition, 64)}: the commands name it, because a server looks in the default one. This follows from Consul's source code and was not tested with Consul Enterprise.`;
}

function nameRefusal(name: string): RefusalWords | undefined {
  // Accept only names without whitespace, bars, or control characters. The script reads names from the output of commands
  // like `consul members`, where spaces and bars separate the columns.
  if (name !== "" && !/[\s|\u0000-\u001f\u007f-\u009f\u2028\u2029]/.test(name)) return undefined;
  return {
    reason: t`its name can't be read reliably from a member table`,
    advice: t`Let it be reaped, or restart that agent under a name without blanks, bars, and control characters.`,
  };
}

/**
 * What the agents of side `on` list about a member, as input for `refuseForceLeave`. Member lists don't show whether the
 * sides share Raft, so that isn't refused here: the plan warns of it, and the step-by-step runbook checks it.
 */
function listedFacts(member: RosterMember, on: SideKey, lists: readonly SidedList[]): LeaveFacts {
  return {
    listings: lists.filter(({ side }) => side === on).map((list) => ({ state: list.stateOf(member.id) })),
    isServer: isServer(member),
    hasNamesake: false,
    mayShareRaft: false,
    mayHaveLeft: true,
  };
}

/**
 * The fallback if no agent of side `on` was read. If the other side's lists still show a member of side `on` as running,
 * the sides aren't isolated, and all targets are refused.
 */
function notIsolatedRefusal(
  on: SideKey,
  split: Split,
  lists: readonly SidedList[],
): RefusalWords | undefined {
  if (lists.some(({ side }) => side === on)) return undefined;
  const alive = split[on].find(({ id }) => lists.some((list) => !isGone(list.stateOf(id))));
  if (alive === undefined) return undefined;
  return {
    reason: t`the other side does not show ${lineText(alive.name, 40)} as failed, so the two are not isolated`,
    advice: t`First apply firewall rules on both sides and wait until every agent shows every member of the other side as failed.`,
  };
}

/** The roster's own states as one list, for when no agent's list was read. */
function ownStates({ a, b }: Split): AgentList {
  const states = new Map([...a, ...b].map(({ id, state }) => [id, state]));
  return { side: undefined, stateOf: (id) => states.get(id) };
}

/**
 * Gives each list a side. If a pasted list doesn't say which agent printed it, but only prod's members are alive in it,
 * it is prod's. If members of both sides are alive in it, or of neither, it is used for both sides.
 */
function sidedLists(lists: readonly AgentList[], split: Split): SidedList[] {
  return lists.flatMap(({ side, stateOf }): SidedList[] => {
    if (side !== undefined) return [{ side, stateOf }];
    const sides = (["a", "b"] as const).filter((key) => split[key].some(({ id }) => stateOf(id) === "alive"));
    const [only] = sides;
    if (only !== undefined && sides.length === 1) return [{ side: only, stateOf }];
    return [
      { side: "a", stateOf },
      { side: "b", stateOf },
    ];
  });
}

/**
 * The names for which a force-leave could hit the wrong member:
 * - a name that is on both sides, or on a side and also outside the sides;
 * - a server's LAN and WAN names, `srv-1` and `srv-1.dc1`, if the list has both.
 *
 * Several rows with one name on one side aren't ambiguous. A pool knows each name once, so they are one member with
 * several addresses, which the roster keeps for the firewall rules.
 */
export function ambiguousNames(
  { members }: Pick<Roster, "members">,
  { a, b }: Pick<Split, SideKey>,
): ReadonlySet<string> {
  const sideById = new Map<number, SideKey>();
  for (const { id } of b) sideById.set(id, "b");
  for (const { id } of a) sideById.set(id, "a");

  const sides = new Map<string, string>();
  const ambiguous = new Set<string>();
  for (const { id, name } of members) {
    const side = sideById.get(id) ?? "apart";
    if ((sides.get(name) ?? side) !== side) ambiguous.add(name);
    sides.set(name, side);
  }

  for (const member of members) {
    const { name } = member;
    const bare = nodeOfWanName(name, clusterName(member));
    if (bare !== undefined && sides.has(bare)) ambiguous.add(name).add(bare);
  }

  return ambiguous;
}

/** Refuses if a datacenter's LAN pool has merged with its own WAN pool. */
function lanWanRefusal(roster: Roster): RefusalWords | undefined {
  const refusal = lanWanMerge(roster);
  return refusal === undefined
    ? undefined
    : { reason: t`the LAN and WAN pools of one datacenter have merged`, advice: refusal.advice };
}

/**
 * Plain memberlist has no force-leave, and nor has a `ring` (the pool of Loki, Tempo or Mimir). Source: memberlist
 * config.go, GossipToTheDeadTime.
 */
function forgettingRefusal({ kind }: Roster): RefusalWords | undefined {
  if (kind === "ring") return { reason: t`a ring's pool has no force-leave`, advice: RING_WAY };
  if (hasForceLeave(kind)) return undefined;
  return {
    reason: t`memberlist has no force-leave`,
    advice: t`Nothing to do: when gossip is blocked, failed members are removed within a minute or two.`,
  };
}

/** In a WAN pool, no member is force-left if one server is too old for `force-leave -wan`. */
function wanRefusal({ kind, plane, members }: Roster): RefusalWords | undefined {
  // A member without an address was reaped, so its version doesn't matter.
  const old = isWanPool(kind, plane)
    ? members.find((member) => member.ip !== "" && !knowsWanFlag(member))
    : undefined;
  if (old === undefined) return undefined;
  return {
    reason: t`${lineText(old.name, 40)} (${old.agent.build || t`version unknown`}) does not know force-leave -wan`,
    advice: t`Keep the firewall rules in place. Restart the servers one by one, and delete serf/remote.snapshot while each is stopped. Wait for a leader and all healthy peers in between.`,
  };
}

/** Whether the server has `force-leave -wan`, which removes a member from the WAN pool only. */
export function knowsWanFlag({ agent }: RosterMember): boolean {
  const version = agent.build.split(/[.+-]/).slice(0, 3).map(Number);
  if (version.length < 3 || version.some(Number.isNaN)) return false;
  const firstDifference = WAN_SINCE.findIndex((since, index) => version[index] !== since);
  return firstDifference === -1 || (version[firstDifference] ?? 0) > (WAN_SINCE[firstDifference] ?? 0);
}

function mayPrune({ id }: RosterMember, { prune, lists, listsAreComplete }: LeaveOptions): boolean {
  return prune && listsAreComplete && lists.length > 0 && lists.every((list) => list.stateOf(id) === "left");
}

function sharedRaftNote({ kind }: Roster): string {
  return t`The two sides may share Raft. ${copyFirst(kind)} If \`${listPeers(kind)}\` shows servers of both sides, force-leave them only when ${CLI.runbook} says so.`;
}

function serversNote({ kind }: Roster): string {
  return t`Servers may be among them. A force-leave takes a server out of Raft, and doesn't restore a lost quorum. Don't run this if they are another cluster's. ${copyIfSo(kind)}`;
}

function unreadNote(side: string): string {
  return t`No agent of ${commentText(side)} was read when this was generated, so only the script itself checks the names for that side.`;
}

function notesOf({ kind, plane, members }: Roster, { prune, listsAreComplete }: LeaveOptions): string[] {
  const notes: string[] = [];
  if (prune && !listsAreComplete) {
    notes.push(
      t`Nothing is pruned. That is safe only if every agent shows the name as left, and not every agent was read.`,
    );
  }

  if (isWanPool(kind, plane))
    notes.push(
      t`\`consul force-leave -wan\` needs Consul 1.11 or later. It removes the names from the WAN pool only: LAN pools and gossip keys stay as they are.`,
    );

  const servers = members.filter((member) => isServer(member) && member.agent.datacenter !== "");
  if (hasWanPool(kind) && plane === "lan" && servers.length > 0) {
    const wanNames = servers.map(({ name, agent }) => lineText(wanName(name, agent.datacenter), 60));
    notes.push(
      t`WAN names (${commentText(series(wanNames, 10))}) stay in the WAN pool, except those of the server's own datacenter, which it removes there too. To force-leave the others, read the WAN pool. That ends their federation.`,
    );
  }

  return notes;
}
