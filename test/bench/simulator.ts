/**
 * What a virtual member costs, in node-seconds of protocol time per CPU second, with the real
 * engine. Packets are encoded and compressed, but not decoded. Run: npm run bench -- --only=simulator [rest choking large]
 */
import { isMainThread, Worker } from "node:worker_threads";
import { runCell } from "../../engine/simulate/world/experiment.ts";
import { SwimPool } from "../../engine/simulate/world/swimPool.ts";
import { lan } from "../../engine/protocol/swim/config.ts";
import { ROOMY } from "../../extension/testClusters/testCluster.ts";
import { report } from "./rows.ts";

/** memberlist 0.5.0 in virtual time, measured apart: see RESULTS.md. */
const MEMBERLIST_CHOKING = 535;
const MEMBERLIST_AT_REST = 4_460;
const wanted = process.argv.slice(2);
const ROWS: Readonly<Record<string, () => void>> = {
  rest: () => {
    for (const n of [128, 1_000]) atRest(n, n === 128 ? 600 : 120);
  },
  choking,
  large: () => (isMainThread ? inRoomyThread("large") : large(10_000, 120)),
};

for (const [row, measure] of Object.entries(ROWS)) {
  if (wanted.length === 0 || wanted.includes(row)) measure();
}

/** As the editor runs a simulated cluster: with more room for garbage than V8 gives by itself. */
function inRoomyThread(row: string): void {
  new Worker(process.argv[1] ?? "", { argv: [row], resourceLimits: ROOMY });
}

/** A converged pool at rest, after a minute to run in. */
function atRest(n: number, seconds: number): void {
  const pool = convergedPool(n);
  pool.run(60_000);
  const started = process.cpuUsage();
  pool.run(1_000 * seconds);
  speed(`${n} members at rest`, n * seconds, process.cpuUsage(started), MEMBERLIST_AT_REST);
}

/** Lifeguard's hardest setting: 16 of 128 members are blocked for 16.4 s, again and again. */
function choking(): void {
  const cell = { config: "lg46", mode: "interval", n: 128, C: 16, D: 16_384, I: 64 } as const;
  for (const [which, seeds] of [
    ["first run", [1]],
    ["next three runs", [2, 3, 4]],
  ] as const) {
    const started = process.cpuUsage();
    const runs = seeds.map((seed) => runCell({ ...cell, alpha: 4, beta: 6, S: 8, buddy: true }, seed));
    const seconds = runs.reduce((sum, { virt_s }) => sum + virt_s, 0);
    speed(
      `128 members, 16 of them stalling, ${which}`,
      128 * seconds,
      process.cpuUsage(started),
      MEMBERLIST_CHOKING,
    );
  }
}

/** Kills one member in a hundred. No compression, as in test clusters: full packets are hardly ever sent twice. */
function large(n: number, seconds: number): void {
  const began = performance.now();
  const pool = convergedPool(n, lan({ enableCompression: false }));
  pool.run(5_000);
  for (const { node } of pool.choose(n / 100)) node.kill();
  pool.run(1_000 * (seconds - 5));
  const wallSeconds = (performance.now() - began) / 1_000;
  const megabytes = Math.round(process.resourceUsage().maxRSS / 1_024);
  report({
    what: `${n} members, 1 % killed, ${seconds} s`,
    measured: `${wallSeconds.toFixed(0)} s`,
    beside: `peak ${megabytes} MB`,
  });
}

/** All members know each other from the start. Their first probes are spread over an interval, as in a pool that grew. */
function convergedPool(n: number, config = lan()): SwimPool {
  const pool = new SwimPool(config, 1);
  pool.addConverged(Array.from({ length: n }, (_, index) => `n${index}`));
  return pool;
}

/** `peer` is memberlist's rate. */
function speed(what: string, nodeSeconds: number, used: NodeJS.CpuUsage, peer: number): void {
  const rate = Math.round(nodeSeconds / ((used.user + used.system) / 1e6));
  report({
    what,
    measured: `${rate.toLocaleString("en")} member-seconds a CPU second`,
    beside: `${(rate / peer).toFixed(1)} times memberlist's ${peer.toLocaleString("en")}`,
  });
}
