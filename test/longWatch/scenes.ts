/**
 * Plays short scenes in a pool of the given size, and prints what each has posted, as JSON in the last line.
 *
 *   node test/script.mjs test/longWatch/scenes.ts SIZE [SEED]
 */
import { watch, type Stage } from "./watch.ts";

import { LargePool, SERVERS } from "./largePool.ts";

export type PostedByScene = Record<keyof typeof SCENES, { afterS: number; text: string }[]>;

type Scene = (pool: LargePool, run: Stage["run"]) => Promise<unknown>;

const ASKED = "fra-srv-2";
const BAD_GATEWAY = { status: 502, body: "Bad Gateway" };

const SCENES = {
  async sixBadSeconds(pool, run) {
    pool.proxy = () => BAD_GATEWAY;
    await run(6);
    pool.proxy = () => undefined;
    await run(35);
  },
  async deadProxy(pool, run) {
    pool.proxy = () => BAD_GATEWAY;
    await run(35);
  },
  async rollingRestart(pool, run) {
    for (const server of SERVERS) {
      pool.perform("crash", server);
      await run(5);
      pool.perform("start", server);
      await run(25);
    }
  },
  async lostQuorum(pool, run) {
    pool.perform("crash", "fra-srv-1", "fra-srv-3");
    await run(35);
  },
} satisfies Record<string, Scene>;

const [size = 0, seed = 1] = process.argv.slice(2).map(Number);
const postedByScene: Partial<PostedByScene> = {};

for (const [name, scene] of Object.entries(SCENES)) {
  const pool = new LargePool(size, seed);
  postedByScene[name as keyof typeof SCENES] = await watch(pool, ASKED, async ({ run, posted }) => {
    await run(10 + seed);
    const startMs = Date.now();
    await scene(pool, run);
    return posted.map(({ atMs, text }) => ({ afterS: Math.round((atMs - startMs) / 1_000), text }));
  });
}
console.log(JSON.stringify(postedByScene));
