/** Decides which member lists may be compared: only lists of one kind, and of one pool. */
import { addTo, flattened, memoize } from "../../base/collections.ts";
import { isNamedAtStart } from "../../view/members/ringRoles.ts";
import type { Member } from "../evidence/member.ts";
import { isMemberList, type Pool, type Pools } from "./pools.ts";

/** Each list is compared with at most this many others, the largest first, so time stays linear. */
const PARTNERS_MAX = 6;
/** Lists that were read within this time show one moment, ms. */
const MOMENT_MS = 60_000;

/** The lists to compare this one with. The relation is symmetric. */
export function counterparts(pool: Pool, all: Pools): readonly Pool[] {
  return all.pools.length < 2 ? [] : (pairLists(all).get(pool) ?? []);
}

const pairLists = memoize(({ pools }: Pools): ReadonlyMap<Pool, readonly Pool[]> => {
  const holders = new Map<string, Pool[]>();
  const pairs = new Map<Pool, Pool[]>();

  const lists = pools.filter(isMemberList);
  for (const pool of lists.sort((a, b) => b.present.length - a.present.length)) {
    // Without an address, only a name that was made at random identifies a member.
    const keys = pool.present
      .filter(({ name, ip }) => ip !== "" || isNamedAtStart(name))
      .map((member) => `${pool.kind} ${memberKey(member)}`);
    const partners = new Set(flattened(keys, (key) => holders.get(key) ?? []));
    for (const other of [...partners].slice(0, PARTNERS_MAX)) {
      addTo(pairs, pool, other);
      addTo(pairs, other, pool);
    }
    for (const key of keys) if ((holders.get(key)?.length ?? 0) < PARTNERS_MAX) addTo(holders, key, pool);
  }
  return pairs;
});

export function memberKey({ name, ip }: Member): string {
  return `${name} ${ip}`;
}

export const membersByName = memoize(
  ({ members }: Pick<Pool, "members">): ReadonlyMap<string, Member> =>
    new Map(members.map((one) => [one.name, one])),
);

/** Whether the lists are the views of two agents, and not one pool before and after a change. */
export function areTwoViews(one: Pool, other: Pool): boolean {
  if (one.atMs !== undefined && other.atMs !== undefined && Math.abs(one.atMs - other.atMs) > MOMENT_MS)
    return false;
  return one.reporter !== "" && other.reporter !== "" && one.reporter !== other.reporter;
}

/** The present members of `larger` that `smaller` lacks. Empty unless `larger` has all of `smaller`. */
export function missingFrom(smaller: Pool, larger: Pool): Member[] {
  const inSmaller = membersByName(smaller);
  const inLarger = membersByName(larger);
  const missing = larger.present.filter(({ name }) => !inSmaller.has(name));
  return missing.length > 0 && smaller.present.every(({ name, ip }) => inLarger.get(name)?.ip === ip)
    ? missing
    : [];
}
