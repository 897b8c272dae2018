/** A test cluster in virtual time, and what can be done to it. */
import assert from "node:assert";
import type { ClusterAgent } from "../../engine/simulate/testCluster/agent.ts";
import type { Cluster } from "../../engine/simulate/testCluster/cluster.ts";
import {
  simulateCluster,
  type SimulatedCluster,
} from "../../engine/simulate/testCluster/simulatedCluster.ts";
import type { ClusterSpec } from "../../engine/view/testCluster/testCluster.ts";

const START_MS = Date.UTC(2026, 0, 1);

export function startCluster(spec: Pick<ClusterSpec, "product" | "datacenters" | "seed">): SimulatedCluster {
  const usual = { name: "test", isEncrypted: false, label: "", addressRange: "127.77.0.0/16" };
  const started = simulateCluster({ ...usual, ...spec, runs: "simulated" }, START_MS);
  assert(started.ok);
  return started.value;
}

export function agentOf(cluster: Cluster, name: string): ClusterAgent {
  const agent = cluster.agent(name);
  assert(agent, `no agent is named ${name}`);
  return agent;
}

export function kill(cluster: Cluster, ...targets: string[]): void {
  assert(cluster.inject({ fault: { kind: "kill", targets } }).ok);
}

export function join(cluster: Cluster, name: string, through: string): void {
  cluster.joinThrough(agentOf(cluster, name), agentOf(cluster, through));
}

export function cutOff(cluster: Cluster, side: readonly string[]): void {
  const to = cluster.spec.datacenters.map(({ name }) => name).filter((name) => !side.includes(name));
  assert(cluster.inject({ fault: { kind: "partition", from: side, to, isOneWay: false } }).ok);
}

/** The server goes on in its LAN pool. */
export function takeOffWan(cluster: Cluster, server: string): void {
  agentOf(cluster, server).nodes.get("wan")?.setPaused(true);
}
