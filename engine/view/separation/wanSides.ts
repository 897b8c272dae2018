/**
 * Consul's servers that meet in a LAN pool join each other's WAN pools too, and bring their other datacenters along. A
 * force-leave in the LAN pool doesn't undo that, so this reads what each side still lists in the WAN pool.
 */
import { fullName } from "../kinds/subject.ts";
import { reportedState } from "../members/beliefs.ts";
import { isServer } from "../members/datacenters.ts";
import { hasLeft, isActive } from "../members/memberStates.ts";
import { roleOf } from "../members/role.ts";
import {
  allIds,
  idsByName,
  memberName,
  stateOf,
  tagRecord,
  type PoolView,
  type Reporter,
} from "../pool/poolView.ts";
import { sortedNames } from "../text/nameOrder.ts";
import type { Forgetting, KnownMerge, KnownSide } from "./knownMerge.ts";

interface WanList {
  readonly view: PoolView;
  readonly reporter: Reporter;
  /** The server that gave it. */
  readonly by: string;
}

/** One for each side, in their order. Undefined if the sides can't have met in a WAN pool, or may belong there together. */
export function forgettingInWan(
  { plane, datacenters: [datacenter, another], sides }: KnownMerge,
  lanViews: readonly PoolView[],
  wanViews: readonly PoolView[],
): Forgetting[] | undefined {
  if (plane !== "lan" || datacenter === undefined || another !== undefined) return undefined;

  const inLan = sides.map((side) => wanServersOf(side, lanViews));
  if (inLan.some((each) => each.length === 0) || !inLan.flat().some(({ isSure }) => isSure)) return undefined;

  const lists = wanViews.flatMap(listsIn);
  const servers = inLan.map((each) => each.map(({ name }) => fullName(name, datacenter)));
  const ownLists = servers.map((names) => lists.filter(({ by }) => names.includes(by)));
  // Another datacenter is on the side whose servers reach it.
  const members = servers.map((names, side) => {
    const reached = (ownLists[side] ?? []).flatMap(runningIn);
    return [...names, ...reached.filter((name) => !servers.flat().includes(name))];
  });

  return members.map((own, side) => {
    const other = members[1 - side] ?? [];
    const stillLists = lists.filter(({ by }) => own.includes(by)).flatMap((list) => keptIn(list, other));
    return {
      isRead: ownLists[side]?.some(({ reporter }) => reporter.partial === undefined) === true,
      stillLists: sortedNames(new Set(stillLists)),
    };
  });
}

/** The side's servers that have a WAN port. A member whose tags gossip has forgotten may be one. */
function wanServersOf(
  { members }: KnownSide,
  views: readonly PoolView[],
): { name: string; isSure: boolean }[] {
  return members.flatMap((name) => {
    for (const view of views) {
      const id = idsByName(view).get(name);
      if (id === undefined || roleOf(view, id) === "") continue;
      return isServer(view, id) && "wan_join_port" in tagRecord(view, id) ? { name, isSure: true } : [];
    }
    return { name, isSure: false };
  });
}

function listsIn(view: PoolView): WanList[] {
  return view.reporters.flatMap((reporter) =>
    reporter.member === undefined || reporter.problem !== undefined
      ? []
      : { view, reporter, by: memberName(view, reporter.member) },
  );
}

function runningIn({ view, reporter }: WanList): string[] {
  return allIds(view)
    .filter((id) => isActive(stateOf(reporter.states[id])))
    .map((id) => memberName(view, id));
}

/** Those of `names` that the list has as alive or failed. */
function keptIn({ view, reporter }: WanList, names: readonly string[]): string[] {
  return names.filter((name) => {
    const id = idsByName(view).get(name);
    return id !== undefined && !hasLeft(reportedState(view, reporter, id));
  });
}
