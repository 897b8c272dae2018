/** Finds members that arrived at the same time: a joined pool arrives as a whole, a new machine alone. */
import { utcText } from "../../base/time.ts";
import { listed, msg, term } from "../../base/message.ts";
import type { Product } from "../../protocol/products/agentFacts.ts";
import type { MemberList, SeenMember } from "../evidence/evidence.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import type { Pool, Pools } from "../verdict/pools.ts";
import type { Confirmation } from "../verdict/steps.ts";
import { namesOf, subnetOf } from "../verdict/words.ts";
import { poolCame } from "./poolCame.ts";

/** Members that are first seen within this time after the first answer were in the pool before, ms. */
export const BEGINNING_MS = 20_000;
/** Members that are first seen within this time arrived together, as a push/pull brings a whole pool at once, ms. */
export const WAVE_MS = 10_000;

export interface Wave {
  readonly newcomers: readonly SeenMember[];
  /** Present members that were there before. */
  readonly earlier: readonly SeenMember[];
  /** No newcomer lies in a /24 or /64 of an earlier member. */
  readonly isElsewhere: boolean;
}

/** The pool's clock tells that it joined here by itself, whoever else came at that time, or will tell within seconds. */
export function joinedHere({ origin }: SeenMember): boolean {
  return origin === "here" || origin === "either" || origin === "unheard";
}

/**
 * What settles whether these members were a pool before they came: an agent that has just started was in none. Nothing if
 * nobody saw them come.
 */
export function startQuestion(product: Product, newcomers: readonly SeenMember[]): Confirmation[] {
  const [first] = newcomers;
  if (first?.firstSeenMs === undefined) return [];
  return [
    msg`run \`ps -o lstart= -C ${term(product)}\` on ${first.name}: if that agent started long before ${utcText(first.firstSeenMs)}, another pool came with it`,
  ];
}

/** When watching began, ms since 1970: the earliest `firstSeenMs` of all members; -Infinity if none has one. */
export function beganAtMs(members: readonly SeenMember[]): number {
  let began = Infinity;
  for (const { firstSeenMs } of members) began = Math.min(began, firstSeenMs ?? Infinity);
  return began === Infinity ? -Infinity : began;
}

/**
 * The largest group of members that arrived together; undefined if nobody arrived. Members of the first answer, and of
 * the first one after a pause, do not count: they may have come one by one.
 */
export function largestWave(
  { members, resumedAtMs = [] }: Pick<MemberList, "members" | "resumedAtMs">,
  present: readonly SeenMember[],
): Wave | undefined {
  const beginnings = [beganAtMs(members), ...resumedAtMs];
  const late = present
    .filter((member) => {
      const { firstSeenMs: seen } = member;
      const isLate =
        seen !== undefined && !beginnings.some((began) => seen >= began && seen < began + BEGINNING_MS);
      return isLate && !joinedHere(member);
    })
    .sort((a, b) => (a.firstSeenMs ?? 0) - (b.firstSeenMs ?? 0));
  let best: readonly SeenMember[] = [];
  let from = 0;
  for (let to = 0; to < late.length; to += 1) {
    while ((late[to]?.firstSeenMs ?? 0) - (late[from]?.firstSeenMs ?? 0) > WAVE_MS) from += 1;
    if (to - from + 1 > best.length) best = late.slice(from, to + 1);
  }
  if (best.length === 0) return undefined;
  const start = best[0]?.firstSeenMs ?? 0;
  const earlier = present.filter(({ firstSeenMs }) => firstSeenMs !== undefined && firstSeenMs < start);
  // Those who have left since count too: their subnet is not new.
  const subnets = new Set(
    members.flatMap(({ ip, firstSeenMs = Infinity }) => (firstSeenMs < start ? [subnetOf(ip)] : [])),
  );
  return { newcomers: best, earlier, isElsewhere: best.every(({ ip }) => !subnets.has(subnetOf(ip))) };
}

// Kind `pools` in pools without tags: many members of another network appeared at once in a pool that was already known.

/** Fewer newcomers than this share of the pool are normal growth. */
const WAVE_SHARE_MIN = 0.25;

export function* arrivals({ pools, evidence }: Pools): Generator<Finding> {
  for (const pool of pools) {
    // Members of a ring show when they started, which says more than their network.
    if (pool.ring !== undefined && pool.present.some(({ origin }) => origin !== undefined)) continue;
    if (pool.product === "serf" && pool.poolType === "lan") yield* inPool(pool);
  }
  for (const log of evidence.logs) {
    const finding = log.product === "serf" ? poolCame(log) : undefined;
    if (finding !== undefined) yield finding;
  }
}

function* inPool(pool: Pool): Generator<Finding> {
  const untagged = pool.present.filter(({ agent }) => agent.datacenter === "");
  const wave = largestWave(pool, untagged);
  if (wave === undefined || !wave.isElsewhere) return;
  const { newcomers, earlier } = wave;
  if (newcomers.length < 2 || earlier.length < 2 || newcomers.length < WAVE_SHARE_MIN * earlier.length)
    return;
  const subnets = [...new Set(newcomers.map(({ ip }) => subnetOf(ip)))];
  yield {
    id: `mix/P/${subnets.sort().join("/")}`,
    kind: "pools",
    certainty: "possible",
    sentence: msg`${newcomers.length} members of ${listed(subnets)} joined the pool at once. Two pools may have merged.`,
    evidence: [
      msg`first seen within seconds of each other: ${namesOf(newcomers)}`,
      msg`no member of ${listed(subnets)} was in the pool of ${earlier.length} before`,
    ],
    checks: [startQuestion(pool.product, newcomers)[0] ?? "serfBothSides"],
    step: "cut",
    members: newcomers,
    sinceMs: firstSeen(newcomers),
  };
}
