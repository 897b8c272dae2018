/** Which merges may interrupt the user. No VS Code here. */
import {
  findingsOf,
  memberRow,
  poolVerdict,
  type FindingRow,
  type MemberId,
  type PoolView,
} from "../engine/index.ts";

/** The findings that interrupt the user: merges that are certain or likely, and not over. */
export function urgentMerges(view: PoolView): readonly FindingRow[] {
  return findingsOf(poolVerdict(view), "merge").filter(({ certainty }) => certainty !== "possible");
}

/** Whether another pool's view has all members of the finding, so that both show the same merge. */
export function isSameMerge(view: PoolView, { members }: FindingRow, other: PoolView): boolean {
  const there = new Set<string>();
  for (let id = 0; id < other.count; id += 1) there.add(identity(other, id));
  return members.length > 0 && members.every((id) => there.has(identity(view, id)));
}

function identity(view: PoolView, id: MemberId): string {
  const { name, address } = memberRow(view, id);
  return `${name} ${address}`;
}
