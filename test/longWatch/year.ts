/**
 * Plays the life of one watcher that is never restarted, and prints a line each week. The last line has the result as JSON.
 *
 *   node test/script.mjs test/longWatch/year.ts DAYS
 *
 * A pool of 500 replaces 500 clients a day, and lists those that left for a day. Each week it loses its quorum, and its
 * servers are restarted in turn. On the last day, it merges with another.
 *
 * A year has six million rounds, so the hours in which nothing happens are skipped, as if the watcher's process were
 * suspended. It reads every name as it joins, leaves and is forgotten, and it runs through every trouble and restart.
 */
import { skipTime } from "../histories/play/clock.ts";
import { watch, type Stage } from "./watch.ts";

import { readdirSync, statSync } from "node:fs";
import path from "node:path";
import { LargePool, SERVERS } from "./largePool.ts";

export interface Year {
  readonly posted: readonly { readonly day: number; readonly text: string }[];
  /** Each week's mean, since a single day's size depends on what is being read at that moment. */
  readonly sizes: readonly {
    readonly day: number;
    readonly heapBytes: number;
    readonly stateBytes: number;
  }[];
}

const SIZE = 500;
const DAY_MS = 24 * 3_600_000;
/** Long enough for one member list of a pool of this size. */
const LIST_S = 30;

const days = Number(process.argv[2]);
const pool = new LargePool(SIZE);

async function playDay(day: number, { run }: Stage): Promise<void> {
  const endMs = Date.now() + DAY_MS;
  pool.join(SIZE);
  pool.leave(SIZE, SIZE);
  await run(LIST_S);

  if (day % 7 === 3) await loseQuorum(run);
  if (day % 7 === 5) await restartServers(run);
  if (day === days) {
    pool.join(5, "stage");
    await run(LIST_S);
  } else skipTime(endMs - Date.now());
}

async function loseQuorum(run: Stage["run"]): Promise<void> {
  pool.perform("crash", "fra-srv-1", "fra-srv-3");
  await run(30);
  pool.perform("start", "fra-srv-1", "fra-srv-3");
  await run(70);
}

async function restartServers(run: Stage["run"]): Promise<void> {
  for (const server of SERVERS) {
    pool.perform("crash", server);
    await run(5);
    pool.perform("start", server);
    await run(25);
  }
}

function heapBytes(): number {
  gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function bytesIn(folder: string): number {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((name) => statSync(path.join(folder, name)))
    .reduce((sum, stats) => sum + (stats.isFile() ? stats.size : 0), 0);
}

const year = await watch(pool, "fra-srv-2", async (stage): Promise<Year> => {
  const posted = [];
  const sizes = [];
  let week = { heapBytes: 0, stateBytes: 0 };
  await stage.run(10);

  for (let day = 1; day <= days; day += 1) {
    await playDay(day, stage);
    posted.push(...stage.posted.splice(0).map(({ text }) => ({ day, text })));
    week.heapBytes += Math.round(heapBytes() / 7);
    week.stateBytes += Math.round(bytesIn(stage.stateFolder) / 7);
    if (day % 7 !== 0) continue;

    sizes.push({ day, ...week });
    week = { heapBytes: 0, stateBytes: 0 };
    console.log(JSON.stringify({ ...sizes.at(-1), posted: posted.length }));
  }
  return { posted, sizes };
});
console.log(JSON.stringify(year));
