/** How many suspicions a guest shows, how late, and at what cost, in simulated time. */
import { Killings, killInNewPools } from "../simulation/killings.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const RUNS = [
  { size: 12, kills: 500 },
  { size: 100, kills: 100 },
  { size: 1_000, kills: 10 },
].filter(({ size }) => process.argv.length === 2 || process.argv.includes(String(size)));

const seconds = (all: readonly number[]): string => `${(median(all) / 1_000).toFixed(1)} s`;
const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} kB`;

for (const { size, kills } of RUNS) {
  const { pool, guest } = new Killings(size, 1);
  pool.run(10_000);
  const { bytes } = guest.reads;
  // A whole number of turns, at every size.
  pool.run(50_000);
  const bytesAtRest = (guest.reads.bytes - bytes) / 50;
  const killings = killInNewPools(size, kills);
  const seen = killings.flatMap(({ suspectedLateMs }) => suspectedLateMs ?? []);
  report({
    what: `suspicions shown in ${size} simulated members`,
    measured: `${seen.length} of ${kills}`,
    beside: `median ${seconds(seen)} after the first accuser`,
  });
  report({
    what: `failures shown in ${size} simulated members`,
    measured: `median ${seconds(killings.map(({ failedLateMs }) => failedLateMs))}`,
    beside: "after the median member",
  });
  report({
    what: `lists read for one failure in ${size} members`,
    measured: kilobytes(median(killings.map((killing) => killing.bytes))),
    beside: `at rest: ${kilobytes(60 * bytesAtRest)} a minute`,
  });
}
