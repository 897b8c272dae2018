/** The member lists that a force-leave is checked against, each with the agent that gave it. */
import type { ReportedList } from "../firewall/roster.ts";
import type { SideKey, Split } from "../../diagnose/census/sides.ts";
import { reportedState } from "../../view/members/beliefs.ts";
import type { MemberState, PoolView } from "../../view/pool/poolView.ts";
import type { AgentList } from "./leavePlan.ts";

/** One agent's list, with the ids of the split. */
export interface SidedList {
  readonly agent: number;
  /** ms since 1970. */
  readonly atMs: number;
  readonly stateOf: (id: number) => MemberState | undefined;
}

/** The lists of those members that answered. Ids are rows of the view. */
export function readLists(view: PoolView): SidedList[] {
  return view.reporters.flatMap((reporter) => {
    const { member, answeredAtMs, problem } = reporter;
    if (member === undefined || answeredAtMs === 0 || problem !== undefined) return [];
    return [
      { agent: member, atMs: answeredAtMs, stateOf: (id: number) => reportedState(view, reporter, id) },
    ];
  });
}

/** The lists in a view, of those members whose side is known. */
export function agentLists(view: PoolView, split: Split): AgentList[] {
  const sides = sidesBy(split, ({ id }) => id);
  return readLists(view).flatMap(({ agent, stateOf: state }) => {
    const side = sides.get(agent);
    return side === undefined ? [] : [{ side, stateOf: state }];
  });
}

/** Pasted lists, each with its agent's side; undefined if the list doesn't name its agent. */
export function reportedLists(lists: readonly ReportedList[], split: Split): AgentList[] {
  const sides = sidesBy(split, ({ name }) => name);
  return lists.map((list) => ({ side: sides.get(list.reporter), stateOf: (id) => list.stateOf(id) }));
}

function sidesBy<Key>(split: Split, key: (member: Split["a"][number]) => Key): Map<Key, SideKey> {
  const sides = new Map<Key, SideKey>();
  for (const side of ["a", "b"] as const) for (const member of split[side]) sides.set(key(member), side);
  return sides;
}
