/** `lanekeeper cluster start`: runs a cluster until it is told to stop, and prints what happens in it. */
import { jsonText } from "../../../base/json.ts";
import { byRoleOf } from "../../poolOutput.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { textOf } from "../../../base/message.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { parseDatacenters } from "../../../simulate/testCluster/topology.ts";
import type { TestClusterPool } from "../../../simulate/testCluster/clusterPool.ts";
import { SPEED } from "../../../simulate/testCluster/pacer.ts";
import type { ClusterSpec } from "../../../view/testCluster/testCluster.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import { warn } from "../../../io/log.ts";
import { exitWith } from "../../terminal.ts";
import { ClusterRun } from "../../../simulate/testCluster/clusterRun.ts";
import { startControlled } from "../../../simulate/testCluster/controlledRun.ts";
import { startRealCluster } from "./startReal.ts";

export interface StartOptions {
  readonly dc: string;
  readonly name: string;
  readonly product: ClusterSpec["product"];
  readonly simulate: boolean;
  readonly real?: boolean;
  readonly seed: string;
  readonly speed: string;
  readonly encrypt: boolean;
  readonly label: string;
  readonly range: string;
  readonly format: "text" | "json";
}

export function parseClusterSpec(options: Omit<StartOptions, "format">): Result<ClusterSpec, string> {
  const datacenters = parseDatacenters(options.dc);
  if (!datacenters.ok) return datacenters;
  const { name, product, label, range, encrypt, simulate } = options;
  // Other commands find the cluster by a file with this name.
  if (!/^[\w-]{1,32}$/.test(name)) return fail(`--name "${name}": use at most 32 letters, digits, - and _`);
  const seed = parseSeed(options.seed);
  if (!seed.ok) return seed;
  if (options.real === true && product !== "consul")
    return fail("--real runs only Consul; leave out --product");

  const builtIn = simulate ? "simulated" : "sockets";
  return ok({
    name,
    product,
    label,
    datacenters: datacenters.value,
    runs: options.real === true ? "real" : builtIn,
    seed: seed.value,
    isEncrypted: encrypt,
    addressRange: range,
  });
}

const SEED_MAX = 0xffff_ffff;

export function parseSeed(text: string): Result<number, string> {
  return /^\d{1,10}$/.test(text) && Number(text) <= SEED_MAX
    ? ok(Number(text))
    : fail(`--seed ${text} isn't a whole number from 0 to ${SEED_MAX}`);
}

/** Exit code: 0 stopped as asked, 1 could not be started, 2 wrong use. */
export async function startCluster(options: StartOptions, stopped: Promise<void>): Promise<number> {
  const spec = parseClusterSpec(options);
  if (!spec.ok) return exitWith(2, spec.error);
  if (spec.value.runs === "real") return startRealCluster(spec.value, options.format, stopped);

  const speed = Number(options.speed);
  if (!(speed >= SPEED.min && speed <= SPEED.max))
    return exitWith(2, `--speed ${options.speed} is not between ${SPEED.min} and ${SPEED.max}`);

  const begunAt = performance.now();
  const started = await startControlled(options.name, () => ClusterRun.start(spec.value), stopped);
  if (!started.ok) return exitWith(1, started.error);
  const { run, ended } = started.value;
  const tookMs = performance.now() - begunAt;
  if (options.simulate) await run.execute({ kind: "speed", speed });

  printIntroduction(run, tookMs);
  const [first] = run.cluster.pools.values();
  for (const pool of run.cluster.pools.values()) printEvents(pool, pool === first, options.format);

  await ended;
  return 0;
}

/** Prints what is running, and commands to try that work as printed. */
function printIntroduction(run: ClusterRun, tookMs: number): void {
  const { name, agents, notes, runs } = run.status;
  const how = runs === "sockets" ? "on loopback" : "in simulated time";
  const seconds = (tookMs / 1_000).toFixed(1);
  warn(`test cluster "${name}" is running ${how}: ${agents.length} members, ready after ${seconds} s`);

  const byDatacenter = [...Map.groupBy(agents, (agent) => agent.datacenter).values()];
  if (runs === "sockets") {
    const options = run.guestOptions();
    for (const [first] of byDatacenter)
      if (first !== undefined)
        warn(`observe ${first.datacenter}: lanekeeper observe ${first.address}${options}`);
    warn(`in a browser: lanekeeper dashboard --cluster ${name}${options}`);
  }

  const [one, other] = byDatacenter.map((members) => members.at(-1)?.name ?? "");
  if (one !== undefined) warn(`kill a member: lanekeeper cluster fault kill ${one} --for 30s --name ${name}`);
  // Consul's agents refuse members of other datacenters.
  if (one !== undefined && other !== undefined && run.cluster.spec.product === "serf")
    warn(`merge two pools: lanekeeper cluster join ${one} ${other} --name ${name}`);

  if (run.cluster.spec.product === "consul")
    warn("These members only gossip. For Raft, a leader, and an API, start with --real.");
  for (const note of notes) warn(note);
  warn("Press Ctrl-C to stop.");
}

/** Prints a pool's events. Every pool reports every fault, so only one of them prints faults. */
function printEvents(pool: TestClusterPool, printsFaults: boolean, format: StartOptions["format"]): void {
  pool.takeEvents();
  pool.onChange(() => {
    pool.takeDelta();
    for (const event of pool.takeEvents()) {
      if (event.kind !== "fault") process.stdout.write(`${eventLine(pool.key, event, format)}\n`);
      else if (printsFaults) process.stdout.write(`${eventLine("cluster", event, format)}\n`);
    }
  });
}

function eventLine(key: string, event: PoolEvent, format: StartOptions["format"]): string {
  const { kind, member, by, incarnation, detail } = event;
  const time = new Date(event.atMs).toISOString();
  if (format === "json")
    return jsonText({
      version: 1,
      event: { time, pool: key, kind, member, by, byRole: byRoleOf(event), incarnation, detail },
    });
  const words = [
    escapeControlChars(member),
    by === "" ? "" : `by ${escapeControlChars(by)}`,
    escapeControlChars(textOf(detail)),
  ];
  return [time, key, kind, ...words].filter((word) => word !== "").join("  ");
}
