/** Which findings may interrupt the user, and how the status bar names them. No VS Code here. */
import {
  isAlarm,
  isOver,
  memberRow,
  type FindingRow,
  type MemberId,
  type PoolStatus,
  type PoolView,
} from "../engine/index.ts";
import { t } from "../webview/l10n.ts";

/** The findings that interrupt the user: merges that are certain or likely, and not over. */
export function urgentMerges(view: PoolView): readonly FindingRow[] {
  return view.findings.filter(
    (finding) => isAlarm(finding) && finding.certainty !== "possible" && !isOver(view, finding),
  );
}

/** The alarm that replaces the counts in the status bar, and the pools that it is about, the worst first. */
export interface BarAlarm {
  readonly text: string;
  readonly pools: readonly PoolStatus[];
  /** Whether it is a merge, which also colours the item. */
  readonly isMerge: boolean;
}

/**
 * `merged: dc1+dc2`, or else `no answer: dc1 LAN`, or else `UDP blocked: web-3`; undefined if all is well.
 * `statuses`: the worst first.
 */
export function barAlarm(statuses: readonly PoolStatus[], areMergesShown: boolean): BarAlarm | undefined {
  const merged = statuses.filter(({ merge }) => areMergesShown && merge !== undefined && !merge.isOver);
  const certainty = merged[0]?.merge?.certainty;
  if (certainty !== undefined) {
    const pools = merged.filter(({ merge }) => merge?.certainty === certainty);
    const sides = named(pools.map(({ name, merge }) => [...(merge?.sides ?? [])].sort().join("+") || name));
    const text =
      certainty === "certain"
        ? t`merged: ${sides}`
        : certainty === "likely"
          ? t`likely merged: ${sides}`
          : t`possibly merged: ${sides}`;
    return { text, pools, isMerge: certainty !== "possible" };
  }
  const silent = statuses.filter(({ isSilent }) => isSilent);
  if (silent.length > 0)
    return { text: t`no answer: ${named(silent.map(({ name }) => name))}`, pools: silent, isMerge: false };
  const sick = statuses.filter(({ health }) => health !== undefined);
  if (sick.length === 0) return undefined;
  return { text: named(sick.map(({ health = "" }) => health)), pools: sick, isMerge: false };
}

/** The most names that the status bar has room for. */
const NAMED_MAX = 2;

/** Removes duplicates, because two observed pools may show the same merge. */
function named(all: readonly string[]): string {
  const names = [...new Set(all)];
  const more = names.length - NAMED_MAX;
  const shown = names.slice(0, NAMED_MAX).join(", ");
  return more > 0 ? t`${shown} and ${more} more` : shown;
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
