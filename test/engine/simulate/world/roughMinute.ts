/** Runs 24 members on a bad network for a minute, where one dies and one is blocked, and returns a hash of the run. */
import type { NetworkLink } from "../../../../engine/simulate/world/network.ts";
import { SwimPool } from "../../../../engine/simulate/world/swimPool.ts";
import { TraceHash } from "./traceHash.ts";
import { lan } from "../../../../engine/protocol/swim/config.ts";

const ROUGH_LINK: NetworkLink = {
  latency: { kind: "lognormal", medianMs: 20, sigma: 0.4 },
  loss: 0.05,
  duplicate: 0.02,
  reorder: 0.05,
  reorderMs: 80,
};

export function digestOf(seed: number): string {
  const pool = new SwimPool(lan(), seed, ROUGH_LINK);
  const trace = new TraceHash();
  pool.world.watch(trace);
  for (let i = 0; i < 24; i += 1) pool.add(`n${i}`, i * 20);
  pool.run(10_000);
  const [dead, choked] = pool.choose(2);
  dead?.node.kill();
  choked?.node.block();
  pool.run(20_000);
  choked?.node.unblock();
  pool.run(30_000);
  return trace.digest;
}
