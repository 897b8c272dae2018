/**
 * What each reporter (a member or API that we asked for its member list) says about one member. Reporters can disagree:
 * srv-1 may list web-7 as alive while srv-2 lists it as suspect. The dashboard shows this in a member's details.
 */
import {
  memberRow,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolView,
  type Reporter,
} from "../pool/poolView.ts";

/** What one asked member said about a member in its last answer. */
export interface ReporterBelief {
  /** Name of the asked member, or its address while the name is not known. */
  readonly by: string;
  /** `unknown`: the answer does not mention the member at all. */
  readonly state: MemberState;
  /** The incarnation that it gave; 0 if it gave none. */
  readonly incarnation: number;
  /** ms since 1970 of that answer. */
  readonly answeredAtMs: number;
}

/**
 * What each reporter says about member `id`. Omits reporters that never answered, and filtered lists that lack the
 * member.
 */
export function beliefsOf(view: PoolView, id: MemberId): ReporterBelief[] {
  return view.reporters.flatMap(({ member, address, answeredAtMs, states, incarnations, partial }) => {
    const state = stateOf(states[id]);
    if (answeredAtMs === 0 || (partial !== undefined && state === "unknown")) return [];
    const by = member === undefined ? address : memberRow(view, member).name;
    return [{ by, state, incarnation: incarnations[id] ?? 0, answeredAtMs }];
  });
}

/** The members that still answer, and whose last answer listed member `id` as suspect. */
export function suspectingIds({ reporters }: PoolView, id: MemberId): MemberId[] {
  return reporters
    .filter(({ states, problem }) => problem === undefined && stateOf(states[id]) === "suspect")
    .flatMap(({ member }) => member ?? []);
}

/**
 * The state that a reporter gives a member; undefined if it doesn't list it. A member that is missing from a
 * list filtered by ACLs is `unknown`, unless the view already has it as failed or left.
 */
export function reportedState(
  { columns }: Pick<PoolView, "columns">,
  { states, partial }: Pick<Reporter, "states" | "partial">,
  id: number,
): MemberState | undefined {
  const code = states[id] ?? 0;
  if (code !== 0) return stateOf(code);
  const before = stateOf(columns.state[id]);
  return partial === undefined || before === "failed" || before === "left" ? undefined : "unknown";
}
