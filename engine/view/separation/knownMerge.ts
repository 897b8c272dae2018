/**
 * A merge (two gossip pools that joined by mistake, its "sides") that is remembered until it is undone.
 *
 * The diagnosis sees a merge only while both sides gossip. Say the pools "cache" and "queue" have merged. Once a
 * firewall blocks them from each other, queue-1 and queue-2 just look like two failed members of cache. But cache still
 * tries to reach them, and the pools merge again as soon as the rules are removed. So Lanekeeper keeps the names of
 * both sides, and a `Separation` says how far apart they are by now.
 *
 * A "runbook" is the guided procedure that separates the sides. A "view" is the member table of one pool, and its
 * `reporters` are the agents that we asked for their member lists.
 */
import type { Message } from "../../base/message.ts";
import { withoutDatacenter } from "../kinds/subject.ts";
import { ownDatacenter } from "../members/datacenters.ts";
import { isActive } from "../members/memberStates.ts";
import {
  allAddresses,
  idsByName,
  memberName,
  stateOf,
  whileSameMembers,
  type FindingWords,
  type MemberId,
  type Plane,
  type PoolView,
} from "../pool/poolView.ts";

/** Plain JSON, because the editor stores it. */
export interface KnownMerge {
  readonly plane: Plane;
  /** The datacenters of the merged pool, which tell it from other pools with the same member names. None for Serf. */
  readonly datacenters: readonly string[];
  readonly sides: readonly [KnownSide, KnownSide];
  /** When it was first reported, ms since 1970. */
  readonly sinceMs: number;
  /** When the sides met; absent if that wasn't watched. */
  readonly beganAtMs?: number | undefined;
  /** When the sides were last seen partly apart, or else first seen apart. */
  readonly partingAtMs?: number | undefined;
  /** Since when the sides haven't gossiped. */
  readonly apartSinceMs?: number | undefined;
  /** How far the sides had come when they last didn't gossip. It stays set if they meet again. */
  readonly lastApart?: "apart" | "clean" | undefined;
  /** The few members that the other side has kept reaching, and since when it has lost the rest. */
  readonly reached?: { readonly members: readonly string[]; readonly sinceMs: number } | undefined;
  /** When it is forgotten, even if it wasn't seen to end. */
  readonly untilMs: number;
  /** Since when neither side's member lists have had a member of the other side as alive or failed (see `isClean`). */
  readonly cleanSinceMs?: number | undefined;
  /** The user has said that both sides are clean. The merge is reported again only if they gossip again. */
  readonly isSaidClean?: boolean | undefined;
  /** The user has said that the sides belong together. The merge ends with its finding, which may take a moment to go. */
  readonly isSaidOne?: boolean | undefined;
  /**
   * What the diagnosis said about the merge. Absent if only the user knows of the merge, and has begun to separate the
   * sides.
   */
  readonly finding?: FindingWords | undefined;
  /** Set while a runbook separates the sides. It comes from that runbook, and isn't stored with the merge. */
  readonly cure?: Cure | undefined;
}

export interface KnownSide {
  readonly name: string;
  readonly members: readonly string[];
  /** `ip:port` of each member, in the same order. Behind a block, gossip soon keeps only their names. */
  readonly addresses?: readonly string[];
}

/** How far the runbook of a merge has come. */
export interface Cure {
  /** The id of the runbook. */
  readonly runbook: string;
  /** The title of its current step, such as `Force-leave`. */
  readonly nextStep: Message;
  /** Why the runbook has stopped; "" if it hasn't. */
  readonly alarm: Message;
  /** What to say if the sides meet again while they still list each other. Absent until the user has firewall rules. */
  readonly rulesGone?: Message | undefined;
  /** The force-leaves have worked on both sides, by the runbook's own readings or the user's word. */
  readonly isCleaned?: boolean;
  /** The members that the runbook has seen as failed on the other side. It may read agents that the watch doesn't. */
  readonly stillListed?: readonly string[];
}

/** How far apart the sides of a known merge are. */
export interface Separation extends SideLists {
  readonly stage: "onePool" | "partlyApart" | "apart" | "clean";
  /** The members that may look down or unsteady only because of the cut. Their own side doesn't list them as failed. */
  readonly excused: readonly string[];
  /** The sides are parting, or just were, so gossip is unsteady on both. */
  readonly isSettling: boolean;
  /** The members that keep the sides connected. */
  readonly withoutRules: readonly string[];
}

/** What the member lists of both sides say. */
export interface SideLists {
  /** Whether members of both sides still gossip in one pool. */
  readonly isMixed: boolean;
  /** Whether the newest list of each side that is read has every running member of the other as alive. */
  readonly isFullyMixed: boolean;
  /** The side through which the pool is read, and the other one. */
  readonly near: SideState;
  readonly far: SideState;
}

export interface SideState extends KnownSide {
  /** Whether we have read a complete member list from one of this side's agents. */
  readonly isRead: boolean;
  /** Whether such a list is recent enough to tell the states of its members. */
  readonly isCurrent: boolean;
  /** The members of the other side that its agents still list as alive or failed, and so still try to reach. */
  readonly stillLists: readonly string[];
  /** The same of its servers' lists in the WAN pool. Absent unless both sides may have servers there. */
  readonly wan?: Forgetting | undefined;
  /** Its members that its own agents list as failed, or no longer have. No cut between the sides explains those. */
  readonly failedAtHome: readonly string[];
  readonly leftAtHome: readonly string[];
  /** Its members that give us their lists. */
  readonly answering: readonly string[];
  /** Its members that agents of the other side have given up, and those that they at least suspect. */
  readonly failedAcross: readonly string[];
  readonly downAcross: readonly string[];
  /** When an agent of the other side last answered; 0 if none does. */
  readonly readAcrossAtMs: number;
}

export type Forgetting = Pick<SideState, "isRead" | "stillLists">;

/** Whether the lists of one pool were read, and no longer have the other side. */
export function hasForgotten({ isRead, stillLists }: Forgetting): boolean {
  return isRead && stillLists.length === 0;
}

/** Whether the side has forgotten the other one, also in the WAN pool. */
export function isClean(side: SideState): boolean {
  return hasForgotten(side) && (side.wan === undefined || hasForgotten(side.wan));
}

/** Whether no list that was read still has the other side. */
export function mayBeClean({ isMixed, near, far }: SideLists): boolean {
  return !isMixed && [near, far, near.wan, far.wan].every((lists) => !lists?.stillLists.length);
}

/** Through one host without rules, the sides meet again and again. Each agent tries to reconnect every 30 s. */
const APART_MS = 90_000;

/**
 * How long both sides must stay clean. A reconnect that was under way can undo a force-leave for some seconds, and the
 * problems that the block has caused take a while to clear.
 */
export const CLEAN_MS = 60_000;

/** Whether it would be news if the sides gossiped again. */
export function isLongApart({ apartSinceMs = Infinity }: KnownMerge, nowMs: number): boolean {
  return nowMs - apartSinceMs >= APART_MS;
}

/** A remembered merge as a report has it. */
export type SeparatedMerge = KnownMerge & { readonly separation: Separation };

/** Whether the sides were apart, and are one pool again. */
export function hasMergedAgain({ lastApart, separation }: SeparatedMerge): boolean {
  return lastApart !== undefined && separation.stage === "onePool";
}

/** Whether this side has forgotten the other, and only the user can tell that of the lists that weren't read. */
export function isUpToUser(separation: Separation): boolean {
  const { near, far } = separation;
  return mayBeClean(separation) && near.isRead && ![near, far].every(isClean);
}

/** Whether both are about the same agents. A server is `srv-1` in its LAN pool, and `srv-1.dc1` in the WAN pool. */
export function areOneMerge(one: KnownMerge, other: KnownMerge): boolean {
  const here = one.datacenters;
  const there = other.datacenters;
  if (here.length > 0 && there.length > 0 && !here.some((name) => there.includes(name))) return false;

  const datacenters = [...here, ...there];
  const plain = (name: string): string => withoutDatacenter(name, datacenters);
  const overlap = (a: KnownSide, b: KnownSide): boolean => {
    // The usual case, which saves a set of thousands of names in every report.
    if (a.members.length > 0 && b.members.includes(a.members[0] ?? "")) return true;

    const names = new Set(a.members.map(plain));
    return b.members.some((name) => names.has(plain(name)));
  };
  const [a, b] = one.sides;
  const [c, d] = other.sides;
  return (overlap(a, c) && overlap(b, d)) || (overlap(a, d) && overlap(b, c));
}

/** Whether the view shows the pool that has merged, or what is left of it. */
export function isPoolOf({ plane, datacenters }: KnownMerge, view: PoolView): boolean {
  if (view.info.plane !== plane) return false;

  const own = ownDatacenter(view);
  return plane === "wan" || own === "" || datacenters.length === 0 || datacenters.includes(own);
}

/** Whether the view lists a member of either side at the same address. Names alone repeat from cluster to cluster. */
export function hasMemberOf({ sides }: Pick<KnownMerge, "sides">, view: PoolView): boolean {
  const ids = idsByName(view);
  const listed = allAddresses(view);
  return sides.some(({ members, addresses = [] }) =>
    members.some((name, at) => Boolean(addresses[at]) && addresses[at] === listed[ids.get(name) ?? -1]),
  );
}

/** The side that has these rows of a view. */
export function toKnownSide(view: PoolView, name: string, rows: readonly MemberId[]): KnownSide {
  const members = rows.map((id) => memberName(view, id));
  const addresses = allAddresses(view);
  rowsByNames(view).set(members, rows);
  return { name, members, addresses: rows.map((id) => addresses[id] ?? "") };
}

/** The rows of each side in a view. Members that the view no longer has are left out. */
export function rowsOfSides({ sides: [a, b] }: Pick<KnownMerge, "sides">, view: PoolView): RowsOfSides {
  return [rowsOf(a, view), rowsOf(b, view)];
}

type RowsOfSides = readonly [readonly MemberId[], readonly MemberId[]];

/** Saves looking up thousands of names in each report. */
const rowsByNames = whileSameMembers(() => new WeakMap<readonly string[], readonly MemberId[]>());

function rowsOf({ members }: KnownSide, view: PoolView): readonly MemberId[] {
  const known = rowsByNames(view).get(members);
  if (known !== undefined) return known;

  const ids = idsByName(view);
  const rows = members.map((name) => ids.get(name)).filter((id) => id !== undefined);
  rowsByNames(view).set(members, rows);
  return rows;
}

/** Whether a member of either side has failed or left since the merge was first reported. */
export function hasLostMembers(merge: KnownMerge, view: PoolView): boolean {
  const { state, stateSinceMs } = view.columns;
  const isLost = (id: MemberId): boolean =>
    (stateSinceMs[id] ?? 0) >= merge.sinceMs && !isActive(stateOf(state[id]));
  return rowsOfSides(merge, view).some((ids) => ids.some(isLost));
}
