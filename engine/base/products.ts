/**
 * What differs between the products: one object for each. Code asks for the fact that it needs, such as
 * `PRODUCTS[kind].raft`, and names a product only to read or write that product's own format.
 */

/** `ring` is the memberlist of Loki, Tempo and Mimir; `memberlist` is that of any other program. */
export const POOL_KINDS = ["consul", "nomad", "serf", "memberlist", "ring"] as const;
export type PoolKind = (typeof POOL_KINDS)[number];

interface ProductFacts {
  readonly name: string;
  /** What it calls one cluster. Where there is Raft, each has its own. */
  readonly clusterNoun: "datacenter" | "region" | "cluster";
  /** The default, like every port here. */
  readonly gossipPort: number;
  /** Of a second pool, in which the servers of all clusters meet. */
  readonly wanPort?: number;
  /** Clients are in no pool, and the servers of all clusters share one, with memberlist's WAN timing. */
  readonly onlyServersGossip: boolean;
  /** Members gossip over TCP only, and so can't probe each other on request. */
  readonly isTcpOnly: boolean;
  /** Members keep hash rings in the pool's state. */
  readonly hasRings: boolean;
  /** The values of the tag `role`, if the product sets it. */
  readonly roles?: { readonly server: string; readonly client?: string };
  /** Absent for a library, which has no command line. */
  readonly commands?: Commands;
  readonly raft?: Raft;
}

/** A product that is a program of its own, built on Serf. */
interface AgentProduct extends ProductFacts {
  /** Also the name of its systemd unit. */
  readonly program: string;
  readonly configFolder: string;
  readonly commands: Commands;
}

export interface RaftProduct extends AgentProduct {
  readonly api: HttpApi;
  readonly raft: Raft;
}

interface Commands {
  readonly members: string;
  readonly membersWithTags: string;
  readonly join: string;
  readonly forceLeave: string;
  readonly keygen: string;
  readonly keyring: string;
  readonly listKeys: string;
}

interface HttpApi {
  readonly ports: { readonly http: number; readonly https: number };
  /** Of the variables that its command line reads, such as `CONSUL_CACERT`. */
  readonly variablePrefix: string;
  readonly addressVariable: string;
  readonly tokenVariable: string;
}

interface Raft {
  /** The servers' RPC port. */
  readonly port: number;
  /** What follows `data_dir` in the path of a server's folder with `node-id`, `raft` and `serf`. */
  readonly subfolder: string;
  readonly listPeers: string;
  /** Followed by `save`, `inspect` or `restore`. */
  readonly snapshot: string;
  /** After servers were added, Raft takes no snapshot until something is written. */
  readonly harmlessWrite: string;
  /** Lists the data of the server that it runs on: top-level keys, or jobs. */
  readonly listData: string;
  /** Prints this server's own keys or jobs. They are equal on all servers of one Raft cluster. */
  readonly exportData: string;
  /** Lists what a user would look through for the other side's data. */
  readonly review: readonly string[];
}

/** Source: consul agent/config/default.go, agent/consul/{server,client}_serf.go, api/api.go, command/. */
export const CONSUL: RaftProduct & { readonly wanPort: number } = {
  name: "Consul",
  program: "consul",
  configFolder: "/etc/consul.d",
  clusterNoun: "datacenter",
  gossipPort: 8301,
  wanPort: 8302,
  onlyServersGossip: false,
  isTcpOnly: false,
  hasRings: false,
  roles: { server: "consul", client: "node" },
  commands: {
    members: "consul members",
    membersWithTags: "consul members -detailed",
    join: "consul join",
    forceLeave: "consul force-leave",
    keygen: "consul keygen",
    keyring: "consul keyring",
    listKeys: "consul keyring -list",
  },
  api: {
    ports: { http: 8500, https: 8501 },
    variablePrefix: "CONSUL",
    addressVariable: "CONSUL_HTTP_ADDR",
    tokenVariable: "CONSUL_HTTP_TOKEN",
  },
  raft: {
    port: 8300,
    subfolder: "",
    listPeers: "consul operator raft list-peers",
    snapshot: "consul snapshot",
    harmlessWrite: "consul kv delete lanekeeper-no-such-key",
    listData: "consul kv get -stale -keys",
    exportData: "consul kv export -stale ''",
    review: ["consul kv get -keys -separator=''", "consul catalog services"],
  },
};

/** Source: nomad command/agent/config.go, nomad/config.go, nomad/server.go, api/api.go, command/. */
export const NOMAD: RaftProduct = {
  name: "Nomad",
  program: "nomad",
  configFolder: "/etc/nomad.d",
  clusterNoun: "region",
  gossipPort: 4648,
  onlyServersGossip: true,
  isTcpOnly: false,
  hasRings: false,
  roles: { server: "nomad" },
  commands: {
    members: "nomad server members",
    membersWithTags: "nomad server members -verbose",
    join: "nomad server join",
    forceLeave: "nomad server force-leave",
    keygen: "nomad operator gossip keyring generate",
    keyring: "nomad operator gossip keyring",
    listKeys: "nomad operator gossip keyring list",
  },
  api: {
    ports: { http: 4646, https: 4646 },
    variablePrefix: "NOMAD",
    addressVariable: "NOMAD_ADDR",
    tokenVariable: "NOMAD_TOKEN",
  },
  raft: {
    port: 4647,
    subfolder: "/server",
    listPeers: "nomad operator raft list-peers",
    snapshot: "nomad operator snapshot",
    harmlessWrite: "nomad system reconcile summaries",
    listData: `nomad operator api '/v1/jobs?stale&namespace=*&pretty' </dev/null | sed -n '/"ID"/p'`,
    exportData: "nomad operator api '/v1/jobs?stale&namespace=*' </dev/null",
    review: ["nomad namespace list", "nomad job status -namespace='*'", "nomad var list -namespace='*'"],
  },
};

/** Source: serf cmd/serf/command/agent/config.go, cmd/serf/command/. */
export const SERF: AgentProduct & { readonly rpcPort: number } = {
  name: "Serf",
  program: "serf",
  configFolder: "/etc/serf",
  clusterNoun: "cluster",
  gossipPort: 7946,
  rpcPort: 7373,
  onlyServersGossip: false,
  isTcpOnly: false,
  hasRings: false,
  commands: {
    members: "serf members",
    membersWithTags: "serf members",
    join: "serf join",
    forceLeave: "serf force-leave",
    keygen: "serf keygen",
    keyring: "serf keys",
    listKeys: "serf keys -list",
  },
};

/** Source: memberlist config.go. */
const MEMBERLIST: ProductFacts = {
  name: "memberlist",
  clusterNoun: "cluster",
  gossipPort: 7946,
  onlyServersGossip: false,
  isTcpOnly: false,
  hasRings: false,
};

/** Source: dskit kv/memberlist/tcp_transport.go. */
const RING: ProductFacts = { ...MEMBERLIST, name: "Loki, Tempo, or Mimir", isTcpOnly: true, hasRings: true };

export const PRODUCTS: Readonly<Record<PoolKind, ProductFacts>> = {
  consul: CONSUL,
  nomad: NOMAD,
  serf: SERF,
  memberlist: MEMBERLIST,
  ring: RING,
};

/** The products whose servers keep data in Raft. */
export type RaftKind = "consul" | "nomad";

export function hasRaft(kind: PoolKind): kind is RaftKind {
  return PRODUCTS[kind].raft !== undefined;
}

export function hasWanPool(kind: PoolKind): boolean {
  return PRODUCTS[kind].wanPort !== undefined;
}

/** Whose commands to print about Raft. Servers that show no sign of their product are taken for Consul's. */
export function raftProductOf(kind: PoolKind): RaftProduct {
  return kind === "nomad" ? NOMAD : CONSUL;
}

/** Whose commands to print about members. Agents that show no sign of their product are taken for Serf's. */
export function agentProductOf(kind: PoolKind): AgentProduct {
  return hasRaft(kind) ? raftProductOf(kind) : SERF;
}
