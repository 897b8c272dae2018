/** Which role each product's agents get, and how they are asked. */
import type { AgentProgram } from "../support/agents/agents.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import type { Agent, Cluster } from "./cluster.ts";
import type { ProductName } from "./scene.ts";

export const GOSSIP_KEY = Buffer.alloc(32, 7).toString("base64");

export interface Product {
  readonly program: AgentProgram;
  readonly gossipPort: number;
  readonly apiPort: number;
  /** What `Cluster` doesn't set for all products. */
  options(cluster: Cluster, agent: Agent): Partial<AgentOptions>;
  /** The addresses of the members that this agent lists as alive. */
  aliveIps(cluster: Cluster, agent: Agent): Promise<string[]>;
  /** The command that joins an address; absent if only a restart does. */
  readonly join?: string;
  /** The commands whose output a person would paste. */
  readonly outputs: { readonly members: string; readonly detailed?: string; readonly peers?: string };
  /** The routes of the witness that are captured. */
  routes(datacenters: readonly string[]): string[];
  readonly raft?: {
    readonly port: number;
    /** The folder with `raft` and `node-id`, in the data folder. */
    readonly folder: string;
    readonly writeRoute: string;
    /** The parameter that sends a request to another datacenter. */
    readonly forwardBy: string;
  };
}

export const HEALTH_ROUTE = "/v1/operator/autopilot/health";
export const CONSISTENT_ROUTE = "/v1/catalog/node/none?consistent";
/** Longer than the 7 s for which Consul holds a request that finds no leader, and its 10 s for a connection. */
export const PATIENCE_S = 12;

const RAFT_ROUTES = [
  "/v1/agent/members",
  "/v1/agent/self",
  "/v1/status/leader",
  "/v1/status/peers",
  "/v1/operator/raft/configuration?stale",
  HEALTH_ROUTE,
];

export function statusRoutes(query = ""): string[] {
  return ["leader", "peers"].map((fact) => `/v1/status/${fact}?stale${query}`);
}

const consul: Product = {
  program: "consul",
  gossipPort: 8301,
  apiPort: 8500,
  options: (cluster, agent) => ({
    join: cluster.joinAddresses(agent),
    joinWan: ["remote", "third", "retired"].includes(agent.site) ? cluster.ip(cluster.firstServer) : [],
    extra: { primary_datacenter: "dc1" },
  }),
  async aliveIps(cluster, agent) {
    type Members = { Addr: string; Status: number }[];
    const members = await cluster.json<Members>(agent, "/v1/agent/members", cluster.security?.recoveryToken);
    return members?.filter(({ Status }) => Status === 1).map(({ Addr }) => Addr) ?? [];
  },
  join: "consul join",
  outputs: {
    members: "consul members",
    detailed: "consul members -detailed",
    peers: "consul operator raft list-peers -stale",
  },
  routes: (datacenters) => [
    ...RAFT_ROUTES,
    "/v1/agent/members?wan=1",
    "/v1/catalog/datacenters",
    CONSISTENT_ROUTE,
    ...datacenters.flatMap((name) => [...statusRoutes(`&dc=${name}`), `${CONSISTENT_ROUTE}&dc=${name}`]),
  ],
  raft: { port: 8300, folder: ".", writeRoute: "/v1/kv", forwardBy: "dc" },
};

const nomad: Product = {
  program: "nomad",
  gossipPort: 4648,
  apiPort: 4646,
  options: (cluster, agent) => ({
    join: cluster.joinAddresses(["remote", "retired"].includes(agent.site) ? cluster.witness : agent),
  }),
  async aliveIps(cluster, agent) {
    type List = { Members: { Addr: string; Status: string }[] };
    const list = await cluster.json<List>(agent, "/v1/agent/members");
    return list?.Members.filter(({ Status }) => Status === "alive").map(({ Addr }) => Addr) ?? [];
  },
  join: "nomad server join",
  outputs: {
    members: "nomad server members",
    detailed: "nomad server members -verbose",
    peers: "nomad operator raft list-peers -stale",
  },
  routes: () => [
    ...RAFT_ROUTES,
    "/v1/regions",
    "/v1/nodes?stale",
    ...statusRoutes("&region=west"),
    "/v1/status/leader?region=west",
  ],
  raft: { port: 4647, folder: "server", writeRoute: "/v1/var", forwardBy: "region" },
};

const serf: Product = {
  program: "serf-0.10",
  gossipPort: 7946,
  apiPort: 7373,
  options: (cluster, agent) => ({
    tags: { dc: agent.site === "own" ? "dc1" : "dc2" },
    // With `join`, the start would wait for seeds that may be down.
    extra: { retry_join: cluster.joinAddresses(agent) },
    ...(cluster.has("key") && { key: GOSSIP_KEY }),
  }),
  aliveIps: async (cluster, agent) => ipsIn(await cluster.shell(agent, "serf members -status=alive")),
  join: "serf join",
  outputs: { members: "serf members", detailed: "serf members -detailed" },
  routes: () => [],
};

const alertmanager: Product = {
  program: "alertmanager",
  gossipPort: 9094,
  apiPort: 9093,
  options: (cluster, agent) => ({ join: cluster.joinAddresses(agent) }),
  aliveIps: async (cluster, agent) => ipsIn((await cluster.http(agent, "/api/v2/status")).body),
  outputs: { members: "curl -s localhost:9093/api/v2/status" },
  routes: () => ["/api/v2/status"],
};

export const PRODUCTS: Record<ProductName, Product> = { consul, nomad, serf, alertmanager };

function ipsIn(text: string): string[] {
  return text.match(/10\.77\.\d+\.\d+/g) ?? [];
}
