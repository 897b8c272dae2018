/**
 * A merge (two gossip pools that joined by mistake, its "sides") that is remembered until it is undone.
 *
 * The diagnosis sees a merge only while both sides gossip. Say the pools "cache" and "queue" have merged. Once a
 * firewall blocks them from each other, queue-1 and queue-2 just look like two failed members of cache. But cache still
 * tries to reach them, and the pools merge again as soon as the rules are removed. So Lanekeeper keeps the names of
 * both sides, and `separationOf` says how far apart they are by now.
 *
 * A "runbook" is the guided procedure that separates the sides. A "view" is the member table of one pool, and its
 * `reporters` are the agents that we asked for their member lists.
 */
import type { Message } from "../../base/message.ts";
import { withoutDatacenter } from "../kinds/subject.ts";
import { reportedState } from "../members/beliefs.ts";
import { ownDatacenter } from "../members/datacenters.ts";
import { hasLeft, isActive, isDown } from "../members/memberStates.ts";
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
  type Reporter,
} from "../pool/poolView.ts";
import { sortedNames } from "../text/nameOrder.ts";

/** Plain JSON, because the editor stores it. */
export interface KnownMerge {
  readonly plane: Plane;
  /** The datacenters of the merged pool, which tell it from other pools with the same member names. None for Serf. */
  readonly datacenters: readonly string[];
  readonly sides: readonly [KnownSide, KnownSide];
  /** When it was first reported, ms since 1970. */
  readonly sinceMs: number;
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
  /** The user has confirmed that the rules are in place, or that one side is stopped. Saving the rules isn't enough. */
  readonly isApplied: boolean;
  /** The force-leaves have worked on both sides, by the runbook's own readings or the user's word. */
  readonly isCleaned?: boolean;
}

/** How far apart the sides of a known merge are. */
export interface Separation {
  /** Whether members of both sides still gossip in one pool. */
  readonly isMixed: boolean;
  /** The side through which the pool is read, and the other one. */
  readonly near: SideState;
  readonly far: SideState;
}

export interface SideState extends KnownSide {
  /** Whether we have read a complete member list from one of this side's agents. */
  readonly isRead: boolean;
  /** The members of the other side that its agents still list as alive or failed, and so still try to reach. */
  readonly stillLists: readonly string[];
  /** Its members that its own agents list as suspect or failed. No block between the sides explains those. */
  readonly downAtHome: readonly string[];
}

/** Whether the side was read, and has forgotten the other one. */
export function isClean({ isRead, stillLists }: SideState): boolean {
  return isRead && stillLists.length === 0;
}

/** Whether this side is clean, and only the user can tell that of the other. */
export function isUpToUser({ isMixed, near, far }: Separation): boolean {
  return !isMixed && isClean(near) && !far.isRead;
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

/** The side that has these rows of a view. */
export function toKnownSide(view: PoolView, name: string, rows: readonly MemberId[]): KnownSide {
  const members = rows.map((id) => memberName(view, id));
  const addresses = allAddresses(view);
  rowsByNames(view).set(members, rows);
  return { name, members, addresses: rows.map((id) => addresses[id] ?? "") };
}

/** The rows of each side in a view. Members that the view no longer has are left out. */
export function rowsOfSides({ sides: [a, b] }: KnownMerge, view: PoolView): RowsOfSides {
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

/**
 * `views` show the merged pool as read from different addresses or APIs, the main one first. Those in `stale` are out
 * of date, so their member lists are ignored.
 */
export function separationOf(
  merge: KnownMerge,
  views: readonly PoolView[],
  stale: readonly PoolView[] = [],
): Separation {
  const readings = views.map((view) => readSides(merge, view));
  const lists = readings.filter(({ view }) => !stale.includes(view)).flatMap((each) => each.lists);
  const stateOfSide = (side: SideIndex): SideState => {
    const own = lists.filter((list) => list.side === side);
    return {
      ...merge.sides[side],
      isRead: own.some(({ isWhole }) => isWhole),
      stillLists: sortedNames(new Set(own.flatMap(({ stillLists }) => stillLists))),
      downAtHome: [...new Set(own.flatMap(({ downAtHome }) => downAtHome))],
    };
  };

  // Use the views that are up to date, or all of them if none is.
  const current = readings.filter(({ view }) => !stale.includes(view) || stale.length === views.length);
  const near = current[0]?.near ?? 0;
  return {
    isMixed: current.some(({ isMixed }) => isMixed),
    near: stateOfSide(near),
    far: stateOfSide(otherThan(near)),
  };
}

type SideIndex = 0 | 1;

function otherThan(side: SideIndex): SideIndex {
  return side === 0 ? 1 : 0;
}

/** What one view shows of the two sides: in its combined states, and in the list of each agent that answers. */
function readSides(merge: KnownMerge, view: PoolView) {
  const rows = rowsOfSides(merge, view);
  const namesOf = (ids: readonly MemberId[]): string[] => ids.map((id) => memberName(view, id));

  // An agent that joined after the merge was found is on the side of which it sees more members alive.
  const sideOf = (list: Reporter): SideIndex | undefined => {
    if (rows[0].includes(list.member ?? -1)) return 0;
    if (rows[1].includes(list.member ?? -1)) return 1;
    const [a = 0, b = 0] = rows.map((ids) => ids.filter((id) => isActive(stateOf(list.states[id]))).length);
    if (a === b) return undefined;
    return a > b ? 0 : 1;
  };

  const lists = view.reporters.flatMap((list) => {
    const side = list.problem === undefined && list.answeredAtMs > 0 ? sideOf(list) : undefined;
    if (side === undefined) return [];
    return {
      side,
      isWhole: list.partial === undefined,
      stillLists: namesOf(rows[otherThan(side)].filter((id) => !hasLeft(reportedState(view, list, id)))),
      downAtHome: namesOf(rows[side].filter((id) => isDown(stateOf(list.states[id])))),
    };
  });

  const [runsA, runsB] = rows.map((ids) => ids.some((id) => isActive(stateOf(view.columns.state[id]))));
  const running: SideIndex = runsA === true ? 0 : 1;
  // If only one side is listed as running, we are reading through that side. Otherwise go by the first agent that
  // answers.
  const near = runsA === runsB ? (lists[0]?.side ?? 0) : running;
  return { view, lists, near, isMixed: runsA === true && runsB === true };
}
