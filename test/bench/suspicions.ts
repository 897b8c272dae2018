/** How many suspicions a guest shows in large pools, how late, and at what cost, in simulated time. */
import { GuestInPool } from "../simulation/guestInPool.ts";
import { killInTurn } from "../simulation/killings.ts";
import { startPool } from "../simulation/sickPool.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const RUNS = [
  { size: 100, kills: 40 },
  { size: 1_000, kills: 10 },
];
const REST_MS = 25_000;

const seconds = (all: readonly number[]): string => `${(median(all) / 1_000).toFixed(1)} s`;
const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} kB`;

for (const [at, { size, kills }] of RUNS.entries()) {
  const pool = startPool(size, 1);
  const [seed] = pool.members;
  if (seed === undefined) throw new Error("the pool is empty");
  const guest = new GuestInPool(pool, seed, 1);
  pool.run(10_000);
  const { bytes } = guest.reads;
  // A whole number of turns, at both sizes.
  pool.run(50_000);
  const bytesAtRest = (guest.reads.bytes - bytes) / 50;
  const killings = killInTurn(pool, guest, kills, REST_MS);
  const seen = killings.flatMap(({ suspectedLateMs }) => suspectedLateMs ?? []);
  const id = `T${at + 3}`;
  report({
    id,
    what: `suspicions shown in ${size} simulated members`,
    measured: `${seen.length} of ${kills}`,
    beside: `median ${seconds(seen)} after the first accuser`,
  });
  report({
    id,
    what: `failures shown in ${size} simulated members`,
    measured: `median ${seconds(killings.map(({ failedLateMs }) => failedLateMs))}`,
    beside: "after the median member",
  });
  report({
    id,
    what: `lists read for one failure in ${size} members`,
    measured: kilobytes(median(killings.map((killing) => killing.bytes))),
    beside: `at rest: ${kilobytes(60 * bytesAtRest)} a minute`,
  });
}
