/** The share of a watcher's processor time that remembering takes: finding what to keep, and writing it. */
import { watch } from "../longWatch/watch.ts";

import { WatchedCluster } from "../../engine/service/watch/watchedCluster.ts";
import { KnownClusters } from "../../engine/observe/cluster/knownClusters.ts";
import { KnownNames } from "../../engine/observe/monitor/knownNames.ts";
import { PoolMemories } from "../../engine/observe/monitor/poolMemories.ts";
import { LargePool } from "../longWatch/largePool.ts";
import { report } from "./rows.ts";

const MEMBERS = 10_000;
const ROUNDS = 30;
const ROUND_S = 10;
const SHARE_MAX = 0.1;

const spentMs = { remembering: 0, pool: 0 };
count("remembering", WatchedCluster.prototype, "save");
count("remembering", PoolMemories.prototype, "update");
count("remembering", KnownNames.prototype, "update");
count("remembering", KnownClusters.prototype, "compare");
for (const method of ["answer", "join", "leave"] as const) count("pool", LargePool.prototype, method);

const pool = new LargePool(MEMBERS);
const watcherMs = await watch(pool, "fra-srv-2", async ({ run }) => {
  await run(60);
  Object.assign(spentMs, { remembering: 0, pool: 0 });
  const startedMs = cpuMs();
  for (let round = 0; round < ROUNDS; round += 1) {
    pool.join(1);
    pool.leave(1, ROUNDS);
    await run(ROUND_S);
  }
  return cpuMs() - startedMs - spentMs.pool;
});

const share = spentMs.remembering / (watcherMs - spentMs.remembering);
const ofCore = (ms: number): string => `${(ms / (ROUNDS * ROUND_S * 10)).toFixed(2)} % of a core`;
report({
  what: `remember 10,000 members, one replaced every ${ROUND_S} s`,
  measured: ofCore(spentMs.remembering),
  beside: `${share.toFixed(2)} × the rest of the watcher, ${ofCore(watcherMs - spentMs.remembering)}`,
});
if (share > SHARE_MAX) process.exitCode = 1;

/** Adds the time of each call of a synchronous method to its account. */
function count<Owner extends object>(account: keyof typeof spentMs, owner: Owner, method: keyof Owner): void {
  const original = owner[method] as (...values: unknown[]) => unknown;
  Object.assign(owner, {
    [method](...values: unknown[]): unknown {
      const startedMs = cpuMs();
      const result = original.apply(this, values);
      spentMs[account] += cpuMs() - startedMs;
      return result;
    },
  });
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
