/** Starts the agents of a secured cluster in the order that they need. */
import type { AgentOptions } from "./options.ts";
import { bootstrap, untilLeaderAt, type Api, type Security } from "./secured.ts";
import { startAgent, type RunningAgent } from "./start.ts";

/** The servers of one datacenter in a subnet such as `127.143.1`, from `srv-1` at `.1` on. */
export function serversAt(subnet: string, count: number, name = "srv"): AgentOptions[] {
  const ips = Array.from({ length: count }, (_, index) => `${subnet}.${index + 1}`);
  return ips.map((ip, index) => ({
    name: `${name}-${index + 1}`,
    ip,
    server: true,
    bootstrapExpect: count,
    join: ips,
  }));
}

/**
 * Returns the servers and then the clients, once the tokens exist and each agent knows a leader. The first server is of the
 * primary datacenter, and clients join it by default. If an agent fails to start, the others are stopped.
 */
export async function startCluster(
  security: Security,
  servers: readonly AgentOptions[],
  clients: readonly AgentOptions[] = [],
): Promise<RunningAgent[]> {
  const agents: RunningAgent[] = [];
  const apis: Api[] = [];
  const start = async (options: AgentOptions, server: boolean): Promise<void> => {
    const datacenter = security.datacenters[0] ?? "";
    const agent = await startAgent(security.product, { datacenter, ...options, server, security });
    agents.push(agent);
    apis.push({ ip: new URL(agent.http).hostname, namespace: options.host?.namespace });
  };

  try {
    for (const server of servers) await start(server, true);
    await bootstrap(security, apis[0] as Api);
    for (const client of clients) await start({ join: servers[0]?.ip ?? [], ...client }, false);
    for (const api of apis) await untilLeaderAt(security, api);
    return agents;
  } catch (error) {
    await stopAll(agents);
    throw error;
  }
}

export async function stopAll(agents: Iterable<RunningAgent>): Promise<void> {
  await Promise.all([...agents].map((agent) => agent.stop()));
}
