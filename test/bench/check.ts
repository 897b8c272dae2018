/**
 * `check-pool URL` against the three commands of Consul that it stands for, on an idle and healthy cluster.
 * With BENCH_BEFORE, the `dist` folder of an earlier build, it fails if this build takes over a tenth longer.
 */
import { execFile, spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { findAgent } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { report } from "./rows.ts";

const PAIRS = 15;
const BUILD_PAIRS = 41;
const RATIO_MAX = 1.1;
const CONSUL = findAgent("consul") ?? "consul";
const ipOf = (agent: number): string => `${LOOPBACK}.1.${agent}`;
const url = `http://${ipOf(1)}:8500`;

/** Must not block: an agent stalls once its log's pipe is full. */
async function millisecondsOf(program: string, words: readonly string[]): Promise<number> {
  const startedAt = performance.now();
  await promisify(execFile)(program, words, { env: { CONSUL_HTTP_ADDR: url } });
  return performance.now() - startedAt;
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] ?? NaN;
}

function checkWith(dist: string): Promise<number> {
  return millisecondsOf(process.execPath, [`${dist}/lanekeeper.mjs`, "check-pool", url]);
}

/** The builds take turns in going first. */
async function compareWith(dist: string): Promise<void> {
  const builds = [
    { dist: "dist", times: [] as number[] },
    { dist, times: [] as number[] },
  ];
  for (let pair = 0; pair < BUILD_PAIRS; pair += 1)
    for (const build of pair % 2 === 0 ? builds : [...builds].reverse())
      build.times.push(await checkWith(build.dist));

  const [now = NaN, before = NaN] = builds.map(({ times }) => median(times));
  report({
    what: "the same, in turns with an earlier build",
    measured: `${now.toFixed(0)} ms`,
    beside: `${(now / before).toFixed(2)} × the build before (${before.toFixed(0)} ms); at most ${RATIO_MAX}`,
  });
  if (now > RATIO_MAX * before) process.exitCode = 1;
}

const version = /v([\d.]+)/.exec(spawnSync(CONSUL, ["version"], { encoding: "utf8" }).stdout)?.[1] ?? "";
// Consul 1.8 has no `autopilot state`.
const autopilot = version.startsWith("1.8.") ? "get-config" : "state";
const commands = ["members", "operator raft list-peers", `operator autopilot ${autopilot}`];

const agents: RunningAgent[] = [];
try {
  for (const at of [1, 2, 3, 4, 5]) {
    const role = at <= 3 && { server: true, bootstrapExpect: 3 };
    agents.push(
      await startAgent("consul", {
        name: `agent-${at}`,
        ip: ipOf(at),
        datacenter: "dc1",
        join: ipOf(1),
        ...role,
      }),
    );
  }
  await sleep(30_000);

  const pairs: { ours: number; theirs: number }[] = [];
  while (pairs.length < PAIRS) {
    const pair = {
      ours: await checkWith("dist"),
      theirs: 0,
    };
    for (const words of commands) pair.theirs += await millisecondsOf(CONSUL, words.split(" "));
    pairs.push(pair);
  }

  const ours = median(pairs.map((pair) => pair.ours));
  const theirs = median(pairs.map((pair) => pair.theirs));
  report({
    what: "`check-pool URL`, five agents",
    measured: `${ours.toFixed(0)} ms`,
    beside: `${(ours / theirs).toFixed(2)} × three commands of Consul ${version} (${theirs.toFixed(0)} ms)`,
  });

  const before = process.env["BENCH_BEFORE"];
  if (before !== undefined) await compareWith(before);
} finally {
  await Promise.all(agents.map((agent) => agent.stop()));
}
