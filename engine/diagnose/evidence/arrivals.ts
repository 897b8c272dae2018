/** When the members of a watched pool arrived. Another pool arrives all at once, a new machine alone. */
import { subnetOf } from "../../base/address.ts";
import type { MemberList, Pause } from "./evidence.ts";
import type { Member } from "./member.ts";

/** Members that are first seen within this time after the first answer were in the pool before, ms. */
export const BEGINNING_MS = 20_000;
/** Members that are first seen within this time arrived together, ms. */
export const WAVE_MS = 10_000;

export interface Wave {
  readonly newcomers: readonly Member[];
  /** Present members that were there before. */
  readonly earlier: readonly Member[];
  /** No newcomer is in a /24 or /64 of an earlier member. */
  readonly isFromOtherNetworks: boolean;
}

/** When the first of these members was seen, ms since 1970; undefined if the evidence has no times. */
export function firstSeen(members: readonly Member[]): number | undefined {
  const first = members.reduce((min, { firstSeenMs = Infinity }) => Math.min(min, firstSeenMs), Infinity);
  return first === Infinity ? undefined : first;
}

/** Those of `some` that were seen to arrive, after the pool's first list. */
export function laterArrivals(
  { members: [first] }: Pick<MemberList, "members">,
  some: readonly Member[],
): Member[] {
  // Members are listed in the order in which they were first seen.
  const beganMs = first?.firstSeenMs ?? Infinity;
  return some.filter(({ firstSeenMs = 0 }) => firstSeenMs > beganMs);
}

/** Whether the pool's clock shows that the member joined this pool by itself, or may show it in seconds. */
export function joinedHere({ origin }: Member): boolean {
  return origin === "here" || origin === "either" || origin === "unheard";
}

/**
 * Whether what was first seen at this time may have happened at any time in a pause. Gossip can come before the
 * answer that ends a pause, and that answer can be an old one that has waited in a socket.
 */
export function isAfterPause(seenMs: number, pauses: readonly Pause[]): boolean {
  return pauses.some(({ fromMs, toMs }) => seenMs > fromMs && seenMs < toMs + BEGINNING_MS);
}

/**
 * The largest group of members that arrived together. Members of the first answer, and of the first one after
 * a pause, don't count: they may have joined one by one.
 */
export function largestWave(
  { members, pauses = [] }: Pick<MemberList, "members" | "pauses">,
  present: readonly Member[],
): Wave | undefined {
  const beginningMs = (firstSeen(members) ?? 0) + BEGINNING_MS;
  const isLate = ({ firstSeenMs: seen }: Member): boolean =>
    seen !== undefined && seen >= beginningMs && !isAfterPause(seen, pauses);
  const late = present.filter((member) => isLate(member) && !joinedHere(member));
  const newcomers = fullestWindow(late, ({ firstSeenMs = 0 }) => firstSeenMs, WAVE_MS);
  const startMs = firstSeen(newcomers);
  if (startMs === undefined) return undefined;

  const isEarlier = ({ firstSeenMs = Infinity }: Member): boolean => firstSeenMs < startMs;
  // Members that have left since count too: their subnet isn't new.
  const subnets = new Set(members.filter(isEarlier).map(({ ip }) => subnetOf(ip)));
  return {
    newcomers,
    earlier: present.filter(isEarlier),
    isFromOtherNetworks: newcomers.every(({ ip }) => !subnets.has(subnetOf(ip))),
  };
}

/** The most items whose times are within `widthMs` of each other, sorted by time. */
export function fullestWindow<Item>(
  items: readonly Item[],
  timeOf: (item: Item) => number,
  widthMs: number,
): Item[] {
  const sorted = items.toSorted((a, b) => timeOf(a) - timeOf(b));
  let best = { from: 0, to: 0 };
  let from = 0;
  for (const [to, item] of sorted.entries()) {
    while (timeOf(item) - timeOf(sorted[from] ?? item) > widthMs) from += 1;
    if (to - from > best.to - best.from) best = { from, to };
  }
  return sorted.slice(best.from, best.to + 1);
}
