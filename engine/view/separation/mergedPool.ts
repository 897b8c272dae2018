/**
 * Describes a pool into which another pool has merged: which members are on which side, when the sides met, and which
 * config lines made them join. The dashboard shows this, and `lint/editor/joinLines.ts` takes the sides to find those
 * lines in the workspace.
 *
 * The input is the view's `edges`. An edge records that members of one datacenter are in the pool of another. For
 * example, `{ from: "fra", to: "ams", expected: false }` has the members of ams that have turned up in the LAN pool of
 * fra. Only the contact between servers in a WAN pool is `expected`.
 */
import { isActive } from "../members/memberStates.ts";
import {
  memberRow,
  stateOf,
  type MemberId,
  type MemberRow,
  type PoolKind,
  type PoolView,
} from "../pool/poolView.ts";
import { sidesAtEdge } from "./mergeSides.ts";

export interface MergedPool {
  readonly kind: PoolKind;
  readonly sides: readonly MergedSide[];
}

export interface MergedSide {
  readonly name: string;
  readonly members: readonly Pick<MemberRow, "name" | "ip" | "port" | "datacenter">[];
}

/** A line of an agent's config, such as an entry of `retry_join`, whose address belongs to a member of the other side. */
export interface JoinLine {
  readonly path: string;
  /** Counted from 1. */
  readonly line: number;
  /** The join address, spelled as in the file. */
  readonly address: string;
  /** Such as "retry_join of web-7 has 10.2.0.4, which is srv-1 of ams." */
  readonly sentence: string;
  readonly isRemovable: boolean;
}

export interface JoinLines<Line extends JoinLine = JoinLine> {
  /** The first few of `count` lines. */
  readonly lines: readonly Line[];
  readonly count: number;
  /**
   * Entries that may join the sides, but can't be resolved from the files: DNS names, auto-join, templates,
   * and agents without a side.
   */
  readonly uncheckedCount: number;
  /** Names of the sides of which the workspace has no config. */
  readonly unseenSides: readonly string[];
}

/**
 * The sides of a merged pool, with the pool's own side first. Undefined unless members of another pool are in this one.
 * Members whose side is unclear are left out.
 */
export function mergedPool(view: PoolView): MergedPool | undefined {
  const pairs = view.edges.flatMap((edge) => (edge.expected ? [] : [sidesAtEdge(view, edge) ?? []]));
  const foreign = pairs.flatMap((pair) => pair.slice(1));
  const [own] = pairs.flat();
  if (own === undefined) return undefined;

  const sides = [own, ...foreign].map(({ name, members }) => ({
    name,
    members: members.map((id) => memberRow(view, id)),
  }));
  return { kind: view.info.kind, sides };
}

/**
 * When the merge began, ms since 1970: when the later side's first running member came. Undefined if the very first member
 * list had both sides.
 */
export function mergeStart(
  { columns: { firstSeenMs, state, stateSinceMs } }: PoolView,
  sides: readonly (readonly MemberId[])[],
): number | undefined {
  // The members of an earlier merge keep their rows, so it is their state that is new.
  const cameMs = (id: MemberId): number => Math.max(firstSeenMs[id] ?? 0, stateSinceMs[id] ?? 0);
  const firstCameMs = (ids: readonly MemberId[]): number =>
    ids.reduce((ms, id) => (isActive(stateOf(state[id])) ? Math.min(ms, cameMs(id)) : ms), Infinity);
  const atMs = Math.max(...sides.map(firstCameMs));
  return Number.isFinite(atMs) && atMs > (firstSeenMs[0] ?? 0) ? atMs : undefined;
}
