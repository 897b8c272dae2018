/**
 * Reads what the member lists of each side of a merge say about their own side, and about the other one.
 *
 * A view's own states don't help here. Once the sides part, each accuses the other, and a view mixes both opinions.
 */
import { reportedState } from "../members/beliefs.ts";
import { hasLeft, isActive, isGone } from "../members/memberStates.ts";
import { OLD_AFTER_MS } from "../members/poolFacts.ts";
import {
  memberName,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolView,
  type Reporter,
} from "../pool/poolView.ts";
import { sortedNames } from "../text/nameOrder.ts";
import {
  rowsOfSides,
  type Forgetting,
  type KnownMerge,
  type SideLists,
  type SideState,
} from "./knownMerge.ts";
import { forgettingInWan } from "./wanSides.ts";

type SideIndex = 0 | 1;

/** One agent's member list, with the rows of its own side and of the other. */
interface List {
  readonly view: PoolView;
  readonly reporter: Reporter;
  readonly side: SideIndex;
  readonly own: readonly MemberId[];
  readonly other: readonly MemberId[];
}

/**
 * `views` show the merged pool as read from different addresses or APIs, the main one first. Those in `stale` are out
 * of date, so their member lists are ignored. `wanViews` are the current ones of the WAN pool.
 */
export function readSides(
  merge: KnownMerge,
  views: readonly PoolView[],
  stale: readonly PoolView[],
  wanViews: readonly PoolView[],
): SideLists {
  const current = views.filter((view) => !stale.includes(view));
  const lists = current.flatMap((view) => listsIn(view, merge));
  // In a large pool, an agent's last list may be an hour old.
  const newestMs = lists.reduce((ms, { reporter }) => Math.max(ms, reporter.answeredAtMs), 0);
  const listsOf = (side: SideIndex): List[] =>
    lists
      .filter((list) => list.side === side && newestMs - list.reporter.answeredAtMs < OLD_AFTER_MS)
      .sort((a, b) => b.reporter.answeredAtMs - a.reporter.answeredAtMs);
  const wan = forgettingInWan(merge, views, wanViews);
  const stateOfSide = (side: SideIndex): SideState => ({
    ...merge.sides[side],
    wan: wan?.[side],
    ...remembering(lists.filter((list) => list.side === side)),
    ...atHome(listsOf(side)),
    ...across(listsOf(side === 0 ? 1 : 0)),
  });

  const running = (current.length > 0 ? current : views).map((view) =>
    rowsOfSides(merge, view).map((ids) => ids.some((id) => isActive(stateOf(view.columns.state[id])))),
  );
  // If only one side is listed as running, we are reading through that side. Otherwise go by the first agent that answers.
  const [runsA, runsB] = running[0] ?? [];
  const onlyRunning = runsA === true ? 0 : 1;
  const near = runsA === runsB ? (lists[0]?.side ?? 0) : onlyRunning;
  const far = near === 0 ? 1 : 0;

  // Gossip tells the view of a failure before any list does. But the other side may still reach ours through a hole.
  const reachesOther = (side: SideIndex): boolean | undefined => {
    // An agent may hear of the merge only with its next push/pull. Until then, its list says nothing of the other side.
    const hasHeard = (list: List): boolean => list.other.some((id) => stateIn(list, id) !== "unknown");
    const newest = listsOf(side).find(hasHeard) ?? listsOf(side)[0];
    if (newest?.other.some((id) => isActive(stateIn(newest, id)))) return true;

    // A list from before the other side came shows no separation.
    const cameAtMs = current.map((view) => arrivalMs(view, rowsOfSides(merge, view)[side === 0 ? 1 : 0]));
    return newest && newest.reporter.answeredAtMs >= Math.max(...cameAtMs) ? false : undefined;
  };
  const doBothRun = running.some((sides) => sides.every(Boolean));
  const sides = [stateOfSide(0), stateOfSide(1)] as const;
  const gone = new Set(sides.flatMap(({ failedAtHome, leftAtHome }) => [...failedAtHome, ...leftAtHome]));
  const newest = [listsOf(0)[0], listsOf(1)[0]].filter((list) => list !== undefined);
  const hasAll = (list: List): boolean =>
    list.other.every((id) => stateIn(list, id) === "alive" || gone.has(memberName(list.view, id)));
  return {
    isMixed: (doBothRun && reachesOther(near) !== false) || reachesOther(far) === true,
    isFullyMixed: newest.length > 0 && newest.every(hasAll),
    near: sides[near],
    far: sides[far],
  };
}

/** When the last running member of these rows came. Gossip tells that before any list does. */
function arrivalMs({ columns }: PoolView, rows: readonly MemberId[]): number {
  return rows.reduce(
    (ms, id) => (stateOf(columns.state[id]) === "alive" ? Math.max(ms, columns.stateSinceMs[id] ?? 0) : ms),
    0,
  );
}

function listsIn(view: PoolView, merge: KnownMerge): List[] {
  const rows = rowsOfSides(merge, view);
  // An agent that joined after the merge was found is on the side of which it sees more members alive.
  const sideOf = ({ member = -1, states }: Reporter): SideIndex | undefined => {
    if (rows[0].includes(member)) return 0;
    if (rows[1].includes(member)) return 1;
    const [a = 0, b = 0] = rows.map((ids) => ids.filter((id) => isActive(stateOf(states[id]))).length);
    if (a === b) return undefined;
    return a > b ? 0 : 1;
  };

  return view.reporters.flatMap((reporter) => {
    const side = reporter.problem === undefined && reporter.answeredAtMs > 0 ? sideOf(reporter) : undefined;
    if (side === undefined) return [];
    return { view, reporter, side, own: rows[side], other: rows[side === 0 ? 1 : 0] };
  });
}

/** Even an old list shows whether its agent has forgotten the other side. */
function remembering(lists: readonly List[]): Forgetting {
  return {
    isRead: lists.some(isWhole),
    stillLists: namesIn(lists, ({ view, reporter, other }) =>
      other.filter((id) => !hasLeft(reportedState(view, reporter, id))),
    ),
  };
}

function isWhole({ reporter }: List): boolean {
  return reporter.partial === undefined;
}

/** `lists` are the recent ones of the side itself, the newest first. */
function atHome(
  lists: readonly List[],
): Pick<SideState, "isCurrent" | "failedAtHome" | "leftAtHome" | "answering"> {
  // An older list counts too, since the side may be split. A member that has come back since has a higher incarnation.
  const failed = (list: List): MemberId[] =>
    list.own.filter(
      (id) => stateIn(list, id) === "failed" && !lists.some((later) => hasReturned(id, list, later)),
    );
  const left = (list: List): MemberId[] =>
    list.own.filter((id) => hasLeft(reportedState(list.view, list.reporter, id)));

  const leftAtHome = namesIn(lists.slice(0, 1), left);
  const gone = new Set(leftAtHome);
  return {
    isCurrent: lists.some(isWhole),
    failedAtHome: namesIn(lists, failed).filter((name) => !gone.has(name)),
    leftAtHome,
    answering: namesIn(lists, ({ reporter: { member } }) => (member === undefined ? [] : [member])),
  };
}

function hasReturned(id: MemberId, { view, reporter }: List, later: List): boolean {
  const [before = 0, after = 0] = [reporter, later.reporter].map(({ incarnations }) => incarnations[id]);
  return later.view === view && after > before && isActive(stateIn(later, id));
}

/** `lists` are the recent ones of the other side, the newest first. */
function across(lists: readonly List[]): Pick<SideState, "downAcross" | "failedAcross" | "readAcrossAtMs"> {
  const having = (isIt: (state: MemberState) => boolean): string[] =>
    namesIn(lists, (list) => list.other.filter((id) => isIt(stateIn(list, id))));
  return {
    downAcross: having((state) => state === "suspect" || isGone(state)),
    failedAcross: having(isGone),
    readAcrossAtMs: lists[0]?.reporter.answeredAtMs ?? 0,
  };
}

function stateIn({ reporter }: List, id: MemberId): MemberState {
  return stateOf(reporter.states[id]);
}

function namesIn(lists: readonly List[], idsOf: (list: List) => readonly MemberId[]): string[] {
  return sortedNames(new Set(lists.flatMap((list) => idsOf(list).map((id) => memberName(list.view, id)))));
}
