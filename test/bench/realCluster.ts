/** How long `cluster start --real` takes, beside a shell script that starts the same agents. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { ClusterStatus } from "../../engine/view/testCluster/testCluster.ts";
import type { RealAgents } from "../../engine/view/pool/testClusterInfo.ts";
import { interrupted, printed, User } from "../promises/user.ts";
import { findAgent } from "../support/agents/agents.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const ROUNDS = 9;

/** Takes the program, the folder of the configs, and the URL of each datacenter's client. */
const SCRIPT = `consul=$1 folder=$2; shift 2
for config in "$folder"/*.json; do
  "$consul" agent -ui -config-file="$config" > "$config.log" 2>&1 &
  agents="$agents $!"
done
await() { until [ "$(curl -sf --noproxy '*' "$1" | grep -o "$2" | wc -l)" -ge "$3" ]; do sleep 0.1; done; }
for url; do
  await "$url/v1/status/leader" 127 1
  for dc in dc1 dc2; do await "$url/v1/catalog/nodes?dc=$dc" '"Node"' 4; done
  await "$url/v1/operator/autopilot/health" '"Healthy":true' 4
done
echo ready
kill -9 $agents; wait`;

const consul = findAgent("consul") ?? "consul";
const user = new User();

async function byLanekeeper() {
  const begunAt = performance.now();
  const owner = user.start(`PATH=${path.dirname(consul)}:$PATH exec lanekeeper cluster start --real`);
  await printed(owner, /Ctrl-C/);
  const tookMs = performance.now() - begunAt;

  const { real } = JSON.parse((await user.run("lanekeeper cluster status")).out) as Required<ClusterStatus>;
  const configs = real.agents.map(({ dataDir }) => readFileSync(`${dataDir}.json`, "utf8"));
  await interrupted(owner);
  return { tookMs, real, configs };
}

async function byScript({ folder, agents }: RealAgents, configs: readonly string[]): Promise<number> {
  mkdirSync(folder);
  for (const [index, config] of configs.entries()) writeFileSync(path.join(folder, `${index}.json`), config);
  const urls = agents.filter(({ role }) => role === "client").map(({ url }) => url);

  const begunAt = performance.now();
  const script = spawn("sh", ["-c", SCRIPT, "sh", consul, folder, ...urls]);
  const ended = once(script, "close");
  await printed(script, /ready/);
  const tookMs = performance.now() - begunAt;

  await ended;
  rmSync(folder, { recursive: true });
  return tookMs;
}

const ours: number[] = [];
const theirs: number[] = [];
for (let round = 0; round < ROUNDS; round += 1) {
  const { tookMs, real, configs } = await byLanekeeper();
  ours.push(tookMs);
  theirs.push(await byScript(real, configs));
}
await user.leave();

const [version = ""] = /\d+\.\d+\.\d+/.exec(execFileSync(consul, ["version"], { encoding: "utf8" })) ?? [];
const seconds = (all: readonly number[]): string => `${(median(all) / 1_000).toFixed(1)} s`;
report({
  what: `a start of 8 agents of Consul ${version}, median of ${ROUNDS}`,
  measured: seconds(ours),
  beside: `${(median(ours) / median(theirs)).toFixed(2)}× a shell script: ${seconds(theirs)}`,
});
