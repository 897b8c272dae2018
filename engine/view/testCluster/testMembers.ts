/**
 * Which actions the user can take on a member of a test cluster, which runs on this machine for practice: a running
 * agent can be stopped or paused, and a stopped one can be started. The side bar, the dashboard's menus and the buttons
 * in a report all ask here, so they offer the same.
 */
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

/**
 * The agent behind a member's name: `dc1-server-2.dc1` in the WAN pool is `dc1-server-2`. No test agent has a dot in
 * its name.
 */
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

/**
 * The actions for an agent. They depend on the state of its process, not on its state in gossip, which lags behind.
 * Only real Consul agents have a log to show.
 */
export function actionsOn({ runs, stopped }: TestMembers, agent: string): readonly AgentAction[] {
  const state = Object.hasOwn(stopped, agent) ? stopped[agent] : undefined;
  return [...ACTIONS_BY_STATE[state ?? "running"], ...(runs === "real" ? (["log"] as const) : [])];
}

type Server = Pick<AgentStatus, "datacenter" | "role" | "state">;

/**
 * Whether to offer the fault `loseQuorum`, which kills servers until the quorum is lost. It makes sense if a majority
 * of the servers runs, and there are several, so that one can survive.
 */
export function canLoseQuorum(agents: readonly Server[], datacenter: string): boolean {
  const servers = agents.filter((agent) => agent.datacenter === datacenter && agent.role === "server");
  const running = servers.filter(({ state }) => state === "running");
  return servers.length > 1 && running.length > servers.length / 2;
}
