/** Finds members of several pools with the dashboard's filter language. No VS Code here. */
import {
  compareSortKeys,
  isForeign,
  memberRow,
  parseFilter,
  sortText,
  troubleOf,
  type MemberId,
  type PoolView,
} from "../../engine/index.ts";
import type { Problem } from "../../engine/view/report/report.ts";
import { t } from "../../webview/l10n.ts";
import { foreignText, raftText } from "../../webview/words.ts";

export interface FoundMember {
  readonly poolId: string;
  readonly poolName: string;
  readonly id: MemberId;
  readonly name: string;
  readonly address: string;
  readonly state: string;
  /** Notes besides its state: another datacenter, a finding, its role in Raft. */
  readonly notes: readonly string[];
}

/** More items would make a quick pick slow. */
export const FOUND_MAX = 200;

/**
 * The first matching members, without reaped ones: those in trouble first, then in natural order of their
 * names.
 */
export function findMembers(
  views: readonly PoolView[],
  problems: readonly Problem[],
  text: string,
  isOffered: (found: FoundMember) => boolean = () => true,
): FoundMember[] {
  const filter = parseFilter(text);
  const matches: { view: PoolView; id: MemberId; isNamed: boolean; trouble: number; key: string }[] = [];
  for (const view of views) {
    const { columns, strings } = view;
    const named = new Set(
      problems.flatMap(({ live }) => (live?.view.info.id === view.info.id ? live.finding.members : [])),
    );
    for (let id = 0; id < view.count; id += 1) {
      if (!filter.matches(view, id)) continue;
      const key = sortText(strings[columns.name[id] ?? 0] ?? "");
      matches.push({ view, id, isNamed: named.has(id), trouble: troubleOf(view, id, named), key });
    }
  }
  matches.sort((a, b) => a.trouble - b.trouble || compareSortKeys(a.key, b.key));

  const found: FoundMember[] = [];
  for (const { view, id, isNamed } of matches) {
    if (found.length === FOUND_MAX) break;
    const { name, address, state } = memberRow(view, id);
    const member = {
      poolId: view.info.id,
      poolName: view.info.name,
      id,
      name,
      address,
      state,
      notes: notesOf(view, id, isNamed),
    };
    if (state !== "reaped" && isOffered(member)) found.push(member);
  }
  return found;
}

function notesOf(view: PoolView, id: MemberId, isNamed: boolean): string[] {
  const notes: string[] = [];
  if (isForeign(view, id)) notes.push(foreignText(view));
  else if (isNamed) notes.push(t`⚠ needs attention`);
  notes.push(raftText(view, id));
  return notes.filter((note) => note !== "");
}
