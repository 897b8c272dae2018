/** Kind P in pools without tags: many members of another network appeared at once in a pool that was already known. */
import { firstSeen, type Finding } from "../finding.ts";
import type { Pool, Pools } from "../pools.ts";
import { RUN } from "../steps.ts";
import { listed, namesOf, subnetOf } from "../words.ts";
import { poolCame } from "./poolCame.ts";
import { largestWave, startQuestion } from "./waves.ts";

/** Fewer newcomers than this share of the pool are normal growth. */
const WAVE_SHARE_MIN = 0.25;

export function* arrivals({ pools, evidence }: Pools): Generator<Finding> {
  for (const pool of pools) {
    // Members of a ring show when they started, which says more than their network.
    if (pool.ring !== undefined && pool.present.some(({ origin }) => origin !== undefined)) continue;
    if (pool.product === "serf" && pool.plane === "lan") yield* inPool(pool);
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
    kind: "P",
    certainty: "possible",
    sentence: `${newcomers.length} members of ${listed(subnets)} joined the pool at once. Two pools may have merged.`,
    evidence: [
      `first seen within seconds of each other: ${namesOf(newcomers)}`,
      `no member of ${listed(subnets)} was in the pool of ${earlier.length} before`,
    ],
    toBeCertain: startQuestion(pool.product, newcomers) ?? RUN.serfBothSides,
    step: "cut",
    members: newcomers,
    sinceMs: firstSeen(newcomers),
  };
}
