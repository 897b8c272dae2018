/** Starts the real agents of a test cluster, and waits until they can be used. */
import { randomBytes } from "node:crypto";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { ClusterSpec } from "../../../view/testCluster/testCluster.ts";
import { SHARED_IP, type RealAgent, type RealAgents } from "../../../view/pool/testClusterInfo.ts";
import { agentsOf, sizeOf, specProblem } from "../topology.ts";
import { AgentProcess, POLL_MS } from "./agentProcess.ts";
import { agentVariables, findConsul } from "./consul.ts";
import { claimPorts, type PortBlock } from "./ports.ts";
import { Supervisor } from "./supervisor.ts";
import { writePrivateFile } from "../../../io/files/writeFiles.ts";

const READY_MS_MAX = 120_000;

export interface LaunchOptions {
  /** By default the `consul` in the PATH. */
  readonly consulPath?: string | undefined;
  /** Gives up the start. */
  readonly signal?: AbortSignal;
}

export interface Launched {
  readonly version: string;
  readonly real: RealAgents;
  readonly agents: readonly AgentProcess[];
  /** Kills the agents, and deletes their files. */
  end(): Promise<void>;
}

/** If one agent fails, all are stopped, and the error is that agent's. */
export async function launch(spec: ClusterSpec, options: LaunchOptions): Promise<Result<Launched, string>> {
  const problem = specProblem(spec);
  if (problem !== undefined) return fail(problem);
  const consul = await findConsul(options.consulPath);
  if (!consul.ok) return consul;
  const ports = await claimPorts(sizeOf(spec));
  if (!ports.ok) return ports;

  const folder = mkdtempSync(path.resolve(tmpdir(), `lanekeeper-${spec.name}-`));
  const supervisor = new Supervisor(folder, agentVariables());
  const end = (): Promise<void> => supervisor.end().finally(() => ports.value.release());

  const real = {
    folder,
    keyFile: path.join(folder, "gossip.key"),
    agents: planAgents(spec, folder, ports.value),
  };
  const shared = { consul: consul.value, agents: real.agents, gossipKey: randomBytes(32).toString("base64") };
  const agents = real.agents.map((plan) => new AgentProcess(plan, shared, supervisor));

  try {
    writePrivateFile(real.keyFile, `${shared.gossipKey}\n`);
    await startAll(agents, options.signal);
    return ok({ version: consul.value.version, real, agents, end });
  } catch (error) {
    await end();
    return fail(error instanceof Error ? error.message : String(error));
  }
}

function planAgents({ datacenters }: ClusterSpec, folder: string, block: PortBlock): RealAgent[] {
  return datacenters
    .flatMap((datacenter) =>
      [...agentsOf(datacenter)].map((agent) => ({ ...agent, datacenter: datacenter.name })),
    )
    .map((agent, index) => {
      const ports = block.portsOf(index);
      const dataDir = path.join(folder, agent.name);
      return {
        ...agent,
        url: `http://${SHARED_IP}:${ports.http}`,
        ports,
        dataDir,
        logFile: `${dataDir}.log`,
      };
    });
}

async function startAll(agents: readonly AgentProcess[], signal: AbortSignal | undefined): Promise<void> {
  let failure: Error | undefined;
  for (const agent of agents) {
    agent.onLost = () => void (failure ??= agent.startError());
    agent.run().catch((error: unknown) => (failure ??= error as Error));
  }

  const deadline = performance.now() + READY_MS_MAX;
  for (const agent of agents) {
    while (failure === undefined && !(await isReady(agent, agents))) {
      if (signal?.aborted === true) failure = new Error(t`the start was canceled`);
      if (performance.now() > deadline) failure = agent.startError();
      await pause(POLL_MS);
    }
  }
  if (failure !== undefined) throw failure;
}

/** Whether the agent's requests reach the leader of every datacenter, each catalog is whole, and its servers are healthy. */
async function isReady(agent: AgentProcess, all: readonly AgentProcess[]): Promise<boolean> {
  // Without a leader, the requests below would be held for seconds.
  const leader = await agent.ask("/v1/status/leader");
  if (leader?.includes(SHARED_IP) !== true) return false;

  for (const datacenter of new Set(all.map((each) => each.datacenter))) {
    const nodes = (await agent.ask(`/v1/catalog/nodes?dc=${datacenter}`)) ?? "";
    if (all.some((each) => each.datacenter === datacenter && !nodes.includes(`"${each.name}"`))) return false;
  }

  const health = (await agent.ask("/v1/operator/autopilot/health")) ?? "";
  return /"Healthy": ?true/.test(health);
}
