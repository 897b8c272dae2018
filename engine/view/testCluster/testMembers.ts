/** What can be done to the members of a test cluster. Rows, dots, and steps offer the same. */
import type { AgentStatus, ClusterStatus } from "./testCluster.ts";

/** What a screen needs to know of a test cluster's members. It is small, however many of them run. */
export interface TestMembers {
  readonly runs: ClusterStatus["runs"];
  /** The state of each agent that doesn't run, by its name. */
  readonly stopped: Readonly<Record<string, AgentStatus["state"]>>;
}

export function testMembersOf({ runs, agents }: Pick<ClusterStatus, "runs" | "agents">): TestMembers {
  const stopped = agents.filter(({ state }) => state !== "running");
  return { runs, stopped: Object.fromEntries(stopped.map(({ name, state }) => [name, state])) };
}

/** In the WAN pool, a server's name ends with its datacenter. No agent of a test cluster has a dot in its name. */
export function agentName(member: string): string {
  return member.replace(/\..*/, "");
}

export const AGENT_ACTIONS = ["stop", "pause", "start", "log"] as const;
export type AgentAction = (typeof AGENT_ACTIONS)[number];

const ACTIONS_BY_STATE: Readonly<Record<AgentStatus["state"], readonly AgentAction[]>> = {
  running: ["stop", "pause"],
  paused: ["stop", "start"],
  killed: ["start"],
  left: ["start"],
};

/** They follow the agent's process, which gossip notices only later. Built-in members write no log. */
export function actionsOn({ runs, stopped }: TestMembers, agent: string): readonly AgentAction[] {
  const state = Object.hasOwn(stopped, agent) ? stopped[agent] : undefined;
  return [...ACTIONS_BY_STATE[state ?? "running"], ...(runs === "real" ? (["log"] as const) : [])];
}

type Server = Pick<AgentStatus, "datacenter" | "role" | "state">;

/** Whether a majority of the datacenter's servers runs, and one would be left without it. */
export function canLoseQuorum(agents: readonly Server[], datacenter: string): boolean {
  const servers = agents.filter((agent) => agent.datacenter === datacenter && agent.role === "server");
  const running = servers.filter(({ state }) => state === "running");
  return servers.length > 1 && running.length > servers.length / 2;
}
