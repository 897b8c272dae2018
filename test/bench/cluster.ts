/**
 * CPU and memory per member of a local cluster, and the time to a complete view,
 * beside real serf agents in the same run. With a size as argument, it only measures one cluster; it runs itself like that.
 */
import { execFileSync, fork } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { getHeapSpaceStatistics } from "node:v8";
import { startLocalCluster, type LocalCluster } from "../../engine/simulate/testCluster/localCluster.ts";
import { simulateCluster } from "../../engine/simulate/testCluster/simulatedCluster.ts";
import type { ClusterSpec } from "../../engine/view/testCluster/testCluster.ts";
import { findAgent } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

/**
 * After this time all gossip about the start has been sent. Half a minute after a start, V8 also tidies up its heap, drops
 * compiled code, and needs three times the usual processor time for some seconds.
 */
const SETTLE_MS = 45_000;
const MEASURE_MS = 10_000;
const SERF_AGENTS = 10;
/** V8 returns empty pages in the background after a garbage collection, many only after the second; this is long enough. */
const PAGES_BACK_MS = 1_500;

function spec(members: number, overrides: Partial<ClusterSpec> = {}): ClusterSpec {
  return {
    name: "bench",
    product: "serf",
    runs: "sockets",
    seed: 1,
    isEncrypted: false,
    label: "",
    datacenters: [{ name: "dc1", servers: 0, clients: members }],
    addressRange: `${LOOPBACK}.0.0/16`,
    ...overrides,
  };
}

async function started(members: number, overrides: Partial<ClusterSpec> = {}): Promise<LocalCluster> {
  const cluster = await startLocalCluster(spec(members, overrides));
  if (!cluster.ok) throw new Error(cluster.error);
  return cluster.value;
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** user + sys of another process, ms. */
function cpuMsOf({ pid }: RunningAgent): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
  const ticksPerSecond = Number(execFileSync("getconf", ["CLK_TCK"], { encoding: "utf8" }));
  return ((Number(fields[11]) + Number(fields[12])) * 1_000) / ticksPerSecond;
}

async function serfAgents(): Promise<RunningAgent[]> {
  if (findAgent("serf") === undefined) return [];
  const agents: RunningAgent[] = [];
  for (let index = 1; index <= SERF_AGENTS; index += 1) {
    const join = index === 1 ? {} : { join: `${LOOPBACK}.200.1` };
    agents.push(await startAgent("serf", { name: `a${index}`, ip: `${LOOPBACK}.200.${index}`, ...join }));
  }
  return agents;
}

async function atRest(members: number): Promise<void> {
  const agents = await serfAgents();
  const cluster = await started(members);
  await pause(SETTLE_MS);
  const [ours, theirs] = [cpuMs(), agents.map(cpuMsOf)];
  await pause(MEASURE_MS);
  const perNode = ((cpuMs() - ours) * 1_000) / members / (MEASURE_MS / 1_000);
  const spent = agents.reduce((sum, agent, index) => sum + cpuMsOf(agent) - (theirs[index] ?? 0), 0);
  const perAgent = (spent * 1_000) / Math.max(1, agents.length) / (MEASURE_MS / 1_000);
  cluster.end();
  await Promise.all(agents.map((agent) => agent.stop()));
  report({
    what: `${members} members at rest on loopback`,
    measured: `${perNode.toFixed(0)} µs/node·s`,
    beside: `a serf agent of ${agents.length}: ${perAgent.toFixed(0)}`,
  });
}

function inMemory(members: number): void {
  const simulated = simulateCluster(spec(members, { runs: "simulated" }), 0);
  if (!simulated.ok) throw new Error(simulated.error);
  const world = simulated.value.runtime;
  world.runFor(60_000);
  const before = cpuMs();
  world.runFor(600_000);
  const perNode = ((cpuMs() - before) * 1_000) / members / 600;
  report({
    what: `${members} Serf members at rest in virtual time`,
    isDetail: true,
    measured: `${perNode.toFixed(1)} µs/node·s`,
    beside: "",
  });
}

/** What a cluster at rest uses in a process of its own. */
interface Weight {
  readonly startMs: number;
  readonly isComplete: boolean;
  /** Resident memory, `bytesBefore` included. */
  readonly bytes: number;
  readonly bytesBefore: number;
  /** Resident memory without the nursery. */
  readonly keptBytes: number;
  /** What is alive: resident memory also has half-empty pages, which come and go. */
  readonly liveBytes: number;
  /** Of one core. */
  readonly cpuShare: number;
}

/** V8's nursery grows with garbage, not with members. Even at this size, 1 to 4 MB of it are resident. */
const SMALL_NURSERY = ["--max-semi-space-size=2"];

function weigh(members: number, flags: readonly string[] = []): Promise<Weight> {
  return new Promise((resolve, reject) => {
    const child = fork(process.argv[1] ?? "", [String(members)], { execArgv: ["--expose-gc", ...flags] });
    child.once("message", (weight) => resolve(weight as Weight));
    child.once("exit", (code) => code !== 0 && reject(new Error(`${members} members: exit ${code}`)));
  });
}

async function reportWeight(members: number): Promise<void> {
  const bytesBefore = process.memoryUsage().rss;
  const begunAt = performance.now();
  const cluster = await started(members);
  const startMs = performance.now() - begunAt;
  await pause(SETTLE_MS);
  const before = cpuMs();
  await pause(MEASURE_MS);
  const cpuShare = (cpuMs() - before) / MEASURE_MS;
  for (let collection = 0; collection < 2; collection += 1) {
    globalThis.gc?.();
    await pause(PAGES_BACK_MS);
  }
  const { isComplete } = cluster;
  const { rss: bytes, heapUsed, external } = process.memoryUsage();
  const liveBytes = heapUsed + external;
  const nursery = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
  const keptBytes = bytes - (nursery?.physical_space_size ?? 0);
  const weight: Weight = { startMs, isComplete, bytes, bytesBefore, keptBytes, liveBytes, cpuShare };
  process.send?.(weight, () => {
    cluster.end();
    process.disconnect();
  });
}

async function large(members: number): Promise<void> {
  const { startMs, isComplete, bytes, bytesBefore, cpuShare } = await weigh(members);
  const [percent, megabytes] = [100 * cpuShare, (bytes - bytesBefore) / 1_048_576];
  report({
    what: `${members} members at rest on loopback`,
    measured: `${percent.toFixed(0)} % of a core`,
    beside: `${megabytes.toFixed(0)} MB above the bare process`,
  });
  report({
    what: `a start of ${members} members to a complete view`,
    measured: `${(startMs / 1_000).toFixed(1)} s`,
    beside: isComplete ? "" : "incomplete",
  });
}

async function slope(less: number, more: number): Promise<void> {
  const [small, big] = [await weigh(less, SMALL_NURSERY), await weigh(more, SMALL_NURSERY)];
  const perMember = (of: "bytes" | "keptBytes" | "liveBytes"): number =>
    (big[of] - small[of]) / (more - less) / 1_024;
  const kilobytes = perMember("keptBytes");
  report({
    what: `memory for each member, from ${less} to ${more}`,
    measured: `${kilobytes.toFixed(0)} KiB`,
    beside: `${perMember("liveBytes").toFixed(0)} alive; ${perMember("bytes").toFixed(0)} with V8's nursery`,
  });
}

async function starts(members: number, times: number): Promise<void> {
  const took: number[] = [];
  let incomplete = 0;
  for (let round = 0; round < times; round += 1) {
    const begunAt = performance.now();
    const cluster = await started(members);
    took.push(performance.now() - begunAt);
    if (!cluster.isComplete) incomplete += 1;
    cluster.end();
  }
  const longest = Math.max(...took) / 1_000;
  report({
    what: `${times} starts of ${members} members to a complete view`,
    measured: `longest ${longest.toFixed(2)} s`,
    beside: `median ${(median(took) / 1_000).toFixed(2)} s, ${incomplete} incomplete`,
  });
}

const alone = process.argv[2];
if (alone !== undefined) await reportWeight(Number(alone));
else {
  await starts(30, 100);
  await starts(50, 100);
  await starts(200, 10);
  await atRest(100);
  inMemory(100);
  await slope(100, 200);
  await large(1_000);
}
