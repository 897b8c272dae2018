/** A merged pool: who is on which side, when they met, and the lines in a workspace's configs that join them. */
import { isAboutHealth } from "../kinds/findingKinds.ts";
import { t } from "../../base/message.ts";
import { ORIGINS } from "../pool/columns.ts";
import {
  memberRow,
  type EdgeRow,
  type FindingRow,
  type MemberId,
  type MemberRow,
  type PoolKind,
  type PoolView,
} from "../pool/poolView.ts";

export interface MergedPool {
  readonly kind: PoolKind;
  readonly sides: readonly MergedSide[];
}

export interface MergedSide {
  readonly name: string;
  readonly members: readonly Pick<MemberRow, "name" | "ip" | "port" | "datacenter">[];
}

export interface JoinLine {
  readonly path: string;
  /** Counted from 1. */
  readonly line: number;
  /** As in the file. */
  readonly address: string;
  /** Which setting joins which side to which member. */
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

/** Undefined unless members of another pool are in this one. Members whose side is unclear are left out. */
export function mergedPool(view: PoolView): MergedPool | undefined {
  const edges = view.edges.filter(({ expected }) => !expected);
  const [first] = edges;
  if (first === undefined) return undefined;

  const others = new Set(edges.flatMap(({ members }) => members));
  const isNamesake = edges.some(({ from, to }) => from === to);
  const isOwn = ({ id, datacenter }: MemberRow): boolean => {
    const origin = ORIGINS[view.columns.origin[id] ?? 0];
    return isNamesake ? origin !== "either" && origin !== "unheard" : datacenter === first.from;
  };

  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  const own = {
    name: first.from || t`this pool`,
    members: rows.filter((row) => !others.has(row.id) && isOwn(row)),
  };
  const foreignSides = edges.map(({ from, to, members }) => ({
    name: from === to || to === "" ? t`the other pool` : to,
    members: members.flatMap((id) => rows[id] ?? []),
  }));
  return { kind: view.info.kind, sides: [own, ...foreignSides] };
}

/**
 * When an edge's members and the rest of the pool were first seen together, ms since 1970, and the member
 * whose arrival showed it. Undefined if the first list had both: then the time and the cause are unknown.
 */
export function mergeStart(
  { columns: { firstSeenMs }, count }: PoolView,
  { members }: Pick<EdgeRow, "members">,
): { readonly atMs: number; readonly member: MemberId } | undefined {
  const onEdge = new Set(members);
  const isFirstOnEdge = onEdge.has(0);
  // Rows are in the order in which members were first seen.
  for (let id = 1; id < count; id += 1) {
    if (onEdge.has(id) === isFirstOnEdge) continue;
    const atMs = firstSeenMs[id] ?? 0;
    return atMs > (firstSeenMs[0] ?? 0) ? { atMs, member: id } : undefined;
  }
  return undefined;
}

/** The edge that a finding is about: an unexpected one that shares a member with the finding. */
export function edgeOfFinding({ edges }: PoolView, finding: FindingRow): EdgeRow | undefined {
  const concerned = new Set(isAboutHealth(finding) ? [] : finding.members);
  return edges.find((edge) => !edge.expected && edge.members.some((id) => concerned.has(id)));
}
