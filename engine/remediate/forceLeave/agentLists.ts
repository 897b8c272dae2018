/**
 * Collects the member lists that a force-leave is checked against, from a live pool or from pasted text. Each agent has a
 * list of its own, and they can differ: srv-1 may show web-7 as failed while srv-2 still shows it as alive.
 *
 * A split (`Split`) divides the members into the two sides that are to be separated. `leavePlan.ts` needs to know from
 * which side each list comes.
 */
import type { ReportedList } from "../firewall/roster.ts";
import type { SideKey, Split } from "../../diagnose/census/sides.ts";
import { reportedState } from "../../view/members/beliefs.ts";
import type { MemberState, PoolView } from "../../view/pool/poolView.ts";
import type { AgentList } from "./leavePlan.ts";

/** One agent's member list. `agent` and the argument of `stateOf` are the member ids that the split uses. */
export interface SidedList {
  readonly agent: number;
  /** When the list was read, in ms since 1970. */
  readonly atMs: number;
  readonly stateOf: (id: number) => MemberState | undefined;
}

/** The lists of the agents that answered without a problem. Member ids are row numbers in `view`. */
export function readLists(view: PoolView): SidedList[] {
  return view.reporters.flatMap((reporter) => {
    const { member, answeredAtMs, problem } = reporter;
    if (member === undefined || answeredAtMs === 0 || problem !== undefined) return [];
    return [
      { agent: member, atMs: answeredAtMs, stateOf: (id: number) => reportedState(view, reporter, id) },
    ];
  });
}

/** The lists of a live pool, each with its agent's side. Lists of agents that are on neither side are dropped. */
export function agentLists(view: PoolView, split: Split): AgentList[] {
  const sides = sidesBy(split, ({ id }) => id);
  return readLists(view).flatMap(({ agent, stateOf: state }) => {
    const side = sides.get(agent);
    return side === undefined ? [] : [{ side, stateOf: state }];
  });
}

/** Pasted lists, each with its agent's side. `side` is undefined if the list's agent is unknown or on neither side. */
export function reportedLists(lists: readonly ReportedList[], split: Split): AgentList[] {
  const sides = sidesBy(split, ({ name }) => name);
  return lists.map((list) => ({ side: sides.get(list.reporter), stateOf: (id) => list.stateOf(id) }));
}

function sidesBy<Key>(split: Split, key: (member: Split["a"][number]) => Key): Map<Key, SideKey> {
  const sides = new Map<Key, SideKey>();
  for (const side of ["a", "b"] as const) for (const member of split[side]) sides.set(key(member), side);
  return sides;
}
