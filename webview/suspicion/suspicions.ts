/** Who suspects whom, and what the pattern means. */
import {
  shownName,
  stateOf,
  type Accusation,
  type MemberId,
  type PoolView,
} from "../../engine/view/pool/poolView.ts";
import { t } from "../l10n.ts";

export interface AccusedRow {
  readonly accused: MemberId;
  readonly name: string;
  readonly accusers: readonly { readonly id: MemberId; readonly name: string; readonly sinceMs: number }[];
  /** When we first heard it, ms since 1970. */
  readonly sinceMs: number;
}

/** Sorted by number of accusers, most first. A row may have none: member lists don't say who suspects a member. */
export function accusedRows(view: PoolView): AccusedRow[] {
  const byAccused = new Map<MemberId, Accusation[]>();
  const { state, stateSinceMs } = view.columns;
  for (let id = 0; id < view.count; id += 1) if (stateOf(state[id]) === "suspect") byAccused.set(id, []);
  for (const accusation of view.accusations) {
    byAccused.set(accusation.accused, [...(byAccused.get(accusation.accused) ?? []), accusation]);
  }

  return [...byAccused]
    .map(([accused, accusations]) => ({
      accused,
      name: shownName(view, accused),
      accusers: accusations.map(({ accuser, sinceMs }) => ({
        id: accuser,
        name: shownName(view, accuser),
        sinceMs,
      })),
      sinceMs: stateSinceMs[accused] || view.atMs,
    }))
    .sort((a, b) => b.accusers.length - a.accusers.length || a.sinceMs - b.sinceMs);
}

/** Fewer accusations make no pattern. */
const PATTERN_MIN = 3;
const NAMED_MAX = 3;

/** Sentences that explain the pattern, if there is one. They are hints, and never certain. */
export function readings(view: PoolView): string[] {
  const accused = accusedRows(view).filter(({ accusers }) => accusers.length > 0);
  const byAccuser = new Map<string, number>();
  for (const row of accused) {
    for (const { name } of row.accusers) byAccuser.set(name, (byAccuser.get(name) ?? 0) + 1);
  }

  const accusersOfAll = [...byAccuser].filter(
    ([, count]) => count >= PATTERN_MIN && count === accused.length,
  );
  // If several members accuse all the accused, they agree, and none of them is suspicious.
  const outliers = accusersOfAll.length === 1 && byAccuser.size > 1 ? accusersOfAll : [];
  const oneAccuser = byAccuser.size === 1 && accused.length >= PATTERN_MIN ? [...byAccuser.keys()] : [];

  return [
    ...oneAccuser.map(
      (name) =>
        t`${name} is the only member that suspects others, and it suspects ${accused.length}. It may itself be slow or unreachable.`,
    ),
    ...outliers.map(
      ([name, count]) => t`${name} suspects all ${count} suspected members. It may itself be slow.`,
    ),
    ...accused
      .filter(({ accusers }) => accusers.length >= PATTERN_MIN)
      .slice(0, NAMED_MAX)
      .map(
        ({ name, accusers }) =>
          t`${name} is suspected by ${accusers.length} members. It is probably down or unreachable.`,
      ),
  ];
}
