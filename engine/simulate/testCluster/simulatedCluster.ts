/** A cluster in virtual time: it binds and sends nothing, and the same seed gives the same run. */
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesFromText } from "../../base/bytes.ts";
import { SeededRandom } from "../../base/random.ts";
import { ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import { Network, plainLink } from "../world/network.ts";
import { SerfWorld } from "../world/serfWorld.ts";
import type { ClusterSpec } from "../../view/testCluster/testCluster.ts";
import { Cluster } from "./cluster.ts";
import { planTopology, sizeOf } from "./topology.ts";

/** The longest time that forming the pools may take, in simulated ms. */
const GATHER_MS_MAX = 60_000;

/** In clusters from this size on, members start spread over one protocol period, so that they do not probe at once. */
const SPREAD_FROM = 500;
const PERIOD_MS = 1_000;

/** Links within a datacenter and between two: ms one way. */
const NEAR = plainLink({ kind: "uniform", minMs: 0.2, maxMs: 0.8 });
const FAR = plainLink({ kind: "lognormal", medianMs: 20, sigma: 0.1 });

export interface SimulatedCluster {
  readonly cluster: Cluster;
  readonly runtime: SerfWorld;
}

/** Creates a cluster and forms its pools. Its clock begins at `startedMs`, in ms since 1970. */
export function simulateCluster(spec: ClusterSpec, startedMs: number): Result<SimulatedCluster, string> {
  const topology = planTopology(spec);
  if (!topology.ok) return topology;
  const network = new Network(new SeededRandom(spec.seed), FAR);
  for (const { name } of spec.datacenters) network.connect(name, name, NEAR);
  const runtime = new SerfWorld(network, startedMs, sizeOf(spec) >= SPREAD_FROM ? PERIOD_MS : 0);
  // This key protects nothing: no packet leaves the process.
  const key = spec.isEncrypted ? new Secret(sha256(bytesFromText(`seed:${spec.seed}`))) : undefined;
  const cluster = new Cluster({ spec, topology: topology.value, addressing: "addresses", runtime, key });
  cluster.startAll();
  let isGathered = false;
  cluster.gather(() => (isGathered = true));
  runtime.run(GATHER_MS_MAX, () => isGathered);
  return ok({ cluster, runtime });
}
