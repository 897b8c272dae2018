/**
 * What differs between the products: one object for each. Code asks for the fact that it needs, such as
 * `PRODUCTS[kind].raft`, and names a product only to read or write that product's own format.
 */

/** `ring` is the memberlist of Loki, Tempo and Mimir; `memberlist` is that of any other program. */
export const POOL_KINDS = ["consul", "nomad", "serf", "memberlist", "ring"] as const;
export type PoolKind = (typeof POOL_KINDS)[number];
/** The standalone programs built on Serf. `serf` also stands for an agent of unknown product. */
export const AGENT_KINDS = ["consul", "nomad", "serf"] as const;
export type Product = (typeof AGENT_KINDS)[number];
/** The products whose servers keep data in Raft. */
export const RAFT_KINDS = ["consul", "nomad"] as const;
export type RaftKind = (typeof RAFT_KINDS)[number];
/** A row of `PRODUCTS`. `serfOrRing`: the members have no tags, and names like those of a ring. */
export type ProductId = PoolKind | RingProduct | "alertmanager" | "swarm" | "metallb" | "serfOrRing";
export const RING_PRODUCTS = ["loki", "mimir", "tempo"] as const;
type RingProduct = (typeof RING_PRODUCTS)[number];
export type Plane = "lan" | "wan";

// Names and commands have literal types, so that `term` accepts them as texts that need no redaction.
type Name = Capitalize<Product | RingProduct | "alertmanager"> | "memberlist" | "Loki, Tempo, or Mimir";
type Command = `${Product} ${string}`;
type Service = "RPC" | "server RPC" | "HTTP" | "HTTPS" | "gRPC" | "gRPC TLS" | "DNS";

/** A fact that isn't known is absent, and advice does without it. */
interface ProductFacts {
  readonly name: Name;
  readonly poolKind: PoolKind;
  /** The product's word for one cluster. If the product uses Raft, each cluster has its own Raft. */
  readonly clusterNoun: "datacenter" | "region" | "cluster";
  /** The default gossip port. All other ports here are defaults too. */
  readonly gossipPort: number;
  /** The gossip port of a second pool, which the servers of all clusters share. */
  readonly wanPort?: number;
  /** The ports on which it listens for anything but gossip, each with its name. */
  readonly services: Readonly<Record<number, Service>>;
  /** Clients are in no pool, and the servers of all clusters share one, with memberlist's WAN timing. */
  readonly onlyServersGossip: boolean;
  /** Members gossip over TCP only, and so can't probe each other on request. */
  readonly isTcpOnly: boolean;
  /** It generates its gossip key itself, so its users have none to ask the pool with. */
  readonly makesOwnKey?: true;
  /** The values of the tag `role`, if the product sets it. */
  readonly roles?: Roles;
  readonly settings: Settings;
  /** Every key of a config that sets these addresses, the strongest first. */
  readonly addressKeys: { readonly advertise: readonly string[]; readonly bind: readonly string[] };
  /** Shows its members, if it has no `commands`. */
  readonly showMembers?: string;
  /** The port that serves its API or the pages below, as the product's Helm chart sets it. */
  readonly httpPort?: number;
  readonly membersPage?: string;
  readonly ingestersPage?: string;
  /** Absent for a library, which has no command line. */
  readonly commands?: Commands;
  readonly raft?: Raft;
}

interface AgentProduct extends ProductFacts {
  /** Also the name of its systemd unit. */
  readonly program: Product;
  readonly configFolder: string;
  /** How long its pool keeps a failed member. */
  readonly keptHours: number;
  readonly settings: AgentSettings;
  readonly commands: Commands;
}

export interface RaftProduct extends AgentProduct {
  readonly program: RaftKind;
  readonly roles: Roles;
  readonly api: HttpApi;
  readonly files: ServerFiles;
  readonly raft: Raft;
}

interface Roles {
  readonly server: string;
  readonly client?: string;
}

/** The settings that advice names, with a dot after a block's name. */
interface Settings {
  readonly join?: string;
  readonly bind?: string;
  readonly advertise?: string;
  /** The address that an ingester enters in the ring, for requests. */
  readonly ingesterAddress?: string;
  readonly label?: string;
}

interface AgentSettings extends Settings {
  readonly gossipKey: string;
  readonly rejoin: string;
  /** Where it keeps the members that it knew. */
  readonly state: string;
}

interface Commands {
  readonly members: Command;
  readonly membersWithTags: Command;
  readonly join: Command;
  readonly forceLeave: Command;
  readonly keygen: Command;
  readonly keyring: Command;
  readonly listKeys: Command;
}

interface HttpApi {
  readonly ports: { readonly http: number; readonly https: number };
  /** The prefix of the environment variables that its command line reads, such as `CONSUL_CACERT`. */
  readonly variablePrefix: string;
  readonly addressVariable: string;
  readonly tokenVariable: string;
  readonly loginVariable: string;
}

interface ServerFiles {
  /** What follows `data_dir` in the path of the folder with `node-id`, `raft`, and the files below. */
  readonly subfolder: string;
  readonly keyring: string;
  /** The file that lists the members that the server joins when it starts. */
  readonly serfSnapshot: string;
  /** The folder with the keys that decrypt the secrets in Raft. */
  readonly keystore?: string;
}

interface Raft {
  /** The servers' RPC port. */
  readonly port: number;
  /** Whether a server says in its tags that this port uses TLS. */
  readonly hasTlsTag: boolean;
  /** While a server is listed as left, the leader keeps removing whichever peer has its address. Source: nomad leader.go. */
  readonly removesByAddress?: true;
  readonly listPeers: Command;
  readonly removePeer: Command;
  /** Followed by `save`, `inspect` or `restore`. */
  readonly snapshot: Command;
  /** A write that makes a snapshot possible: after servers are added, Raft takes none until something is written. */
  readonly harmlessWrite: Command;
  /** Lists the data of the server that it runs on: top-level keys, or jobs. */
  readonly listData: Command;
  /** Prints this server's own keys or jobs. They are equal on all servers of one Raft cluster. */
  readonly exportData: Command;
  /** Lists what a user would look through for the other side's data. */
  readonly review: readonly Command[];
}

/** Source: consul agent/config/default.go, agent/consul/{server,client}_serf.go, api/api.go, command/. */
export const CONSUL: RaftProduct & { readonly wanPort: number } = {
  name: "Consul",
  poolKind: "consul",
  program: "consul",
  configFolder: "/etc/consul.d",
  keptHours: 72,
  clusterNoun: "datacenter",
  gossipPort: 8301,
  wanPort: 8302,
  // Stays English: the names in Consul's own table of ports.
  services: { 8300: "server RPC", 8500: "HTTP", 8501: "HTTPS", 8502: "gRPC", 8503: "gRPC TLS", 8600: "DNS" },
  onlyServersGossip: false,
  isTcpOnly: false,
  roles: { server: "consul", client: "node" },
  httpPort: 8500,
  membersPage: "/v1/agent/members",
  addressKeys: {
    advertise: ["advertise_addr", "advertise_addr_ipv4", "advertise_addr_ipv6", "advertise_addrs.serf_lan"],
    bind: ["bind_addr", "serf_lan", "serf_lan_bind"],
  },
  settings: {
    join: "retry_join",
    bind: "bind_addr",
    advertise: "advertise_addr",
    gossipKey: "encrypt",
    rejoin: "rejoin_after_leave",
    state: "data_dir",
  },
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
    loginVariable: "CONSUL_HTTP_AUTH",
  },
  files: { subfolder: "", keyring: "serf/local.keyring", serfSnapshot: "serf/local.snapshot" },
  raft: {
    port: 8300,
    hasTlsTag: true,
    listPeers: "consul operator raft list-peers",
    removePeer: "consul operator raft remove-peer -id=ID",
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
  poolKind: "nomad",
  program: "nomad",
  configFolder: "/etc/nomad.d",
  keptHours: 72,
  clusterNoun: "region",
  gossipPort: 4648,
  services: { 4646: "HTTP", 4647: "RPC" },
  onlyServersGossip: true,
  isTcpOnly: false,
  roles: { server: "nomad" },
  httpPort: 4646,
  addressKeys: { advertise: ["advertise.serf"], bind: ["addresses.serf", "bind_addr"] },
  settings: {
    join: "server_join",
    bind: "bind_addr",
    // Stays English: it is a block of a config.
    advertise: "advertise { serf = IP, rpc = IP }",
    gossipKey: "server.encrypt",
    rejoin: "server.rejoin_after_leave",
    state: "data_dir",
  },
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
    loginVariable: "NOMAD_HTTP_AUTH",
  },
  files: {
    subfolder: "/server",
    keyring: "serf.keyring",
    serfSnapshot: "serf/snapshot",
    keystore: "keystore",
  },
  raft: {
    port: 4647,
    hasTlsTag: false,
    removesByAddress: true,
    listPeers: "nomad operator raft list-peers",
    removePeer: "nomad operator raft remove-peer -peer-id=ID",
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
  poolKind: "serf",
  program: "serf",
  configFolder: "/etc/serf",
  keptHours: 24,
  clusterNoun: "cluster",
  gossipPort: 7946,
  rpcPort: 7373,
  services: { 7373: "RPC" },
  onlyServersGossip: false,
  isTcpOnly: false,
  addressKeys: { advertise: ["advertise"], bind: ["bind"] },
  settings: {
    join: "retry_join",
    bind: "-bind",
    advertise: "-advertise",
    gossipKey: "encrypt_key",
    rejoin: "rejoin_after_leave",
    state: "snapshot_path",
  },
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

/** Source: memberlist config.go; the keys are those of dskit kv/memberlist/memberlist_client.go. */
const MEMBERLIST: ProductFacts = {
  name: "memberlist",
  poolKind: "memberlist",
  clusterNoun: "cluster",
  gossipPort: 7946,
  services: {},
  onlyServersGossip: false,
  isTcpOnly: false,
  settings: {},
  addressKeys: { advertise: ["advertise_addr"], bind: ["bind_addr"] },
};

/** What Loki, Tempo and Mimir share. The name stays English, like the others. Source: dskit kv/memberlist. */
const RING: ProductFacts = {
  ...MEMBERLIST,
  name: "Loki, Tempo, or Mimir",
  poolKind: "ring",
  isTcpOnly: true,
  settings: {
    join: "join_members",
    bind: "memberlist.bind_addr",
    advertise: "memberlist.advertise_addr",
    label: "cluster_label",
  },
  showMembers: "curl http://MEMBER/memberlist",
  membersPage: "/memberlist",
};

/** Source: loki pkg/loki/common/common.go, pkg/loki/modules.go. */
const LOKI: ProductFacts = {
  ...RING,
  name: "Loki",
  settings: { ...RING.settings, ingesterAddress: "common.ring.instance_addr" },
  httpPort: 3100,
  ingestersPage: "/ring",
};

/** Source: mimir pkg/ingester/ingester_ring.go, pkg/api/api.go. */
const MIMIR: ProductFacts = {
  ...RING,
  name: "Mimir",
  settings: { ...RING.settings, ingesterAddress: "ingester.ring.instance_addr" },
  httpPort: 8080,
  ingestersPage: "/ingester/ring",
};

/** Source: tempo modules/ingester/config.go, pkg/ring/ring.go. */
const TEMPO: ProductFacts = {
  ...RING,
  name: "Tempo",
  settings: { ...RING.settings, ingesterAddress: "ingester.lifecycler.address" },
  httpPort: 3200,
  ingestersPage: "/ingester/ring",
};

/** Source: alertmanager cmd/alertmanager/main.go. */
const ALERTMANAGER: ProductFacts = {
  ...MEMBERLIST,
  name: "Alertmanager",
  poolKind: "ring",
  gossipPort: 9094,
  settings: {
    join: "--cluster.peer",
    bind: "--cluster.listen-address",
    advertise: "--cluster.advertise-address",
    label: "--cluster.label",
  },
  showMembers: "curl http://MEMBER:9093/api/v2/status",
  httpPort: 9093,
  membersPage: "/api/v2/status",
};

export const PRODUCTS: Readonly<Record<ProductId, ProductFacts>> = {
  consul: CONSUL,
  nomad: NOMAD,
  serf: SERF,
  memberlist: MEMBERLIST,
  ring: RING,
  loki: LOKI,
  mimir: MIMIR,
  tempo: TEMPO,
  alertmanager: ALERTMANAGER,
  serfOrRing: { ...RING, isTcpOnly: false, settings: {} },
  // No command lists their members, but their logs do, from the start.
  swarm: {
    ...MEMBERLIST,
    makesOwnKey: true,
    poolKind: "ring",
    showMembers: "journalctl -u docker --no-pager",
  },
  metallb: {
    ...MEMBERLIST,
    makesOwnKey: true,
    poolKind: "ring",
    showMembers: "kubectl -n metallb-system logs SPEAKER",
  },
};

export function poolKindOf(product: ProductId): PoolKind {
  return PRODUCTS[product].poolKind;
}

/** `ring` for Loki, Mimir and Tempo, whose pools can merge with each other; otherwise the product itself. */
export function familyOf(product: ProductId): ProductId {
  return RING_PRODUCTS.some((each) => each === product) ? "ring" : product;
}

/** The product with this name; `ring` if the names differ, or name an unknown product such as Cortex. */
export function productNamed(...names: readonly string[]): ProductId {
  const [name = "", ...others] = new Set(names.filter((each) => each !== ""));
  return others.length === 0 && Object.hasOwn(PRODUCTS, name) ? (name as ProductId) : "ring";
}

export function hasRaft(kind: ProductId): kind is RaftKind {
  return PRODUCTS[kind].raft !== undefined;
}

export function hasWanPool(kind: PoolKind): boolean {
  return PRODUCTS[kind].wanPort !== undefined;
}

export function hasForceLeave(kind: ProductId): boolean {
  return PRODUCTS[kind].commands !== undefined;
}

/** Whether it is the product's second pool. Nomad's only pool, or Serf's with WAN timing, is not. */
export function isWanPool(kind: PoolKind, plane: Plane): boolean {
  return plane === "wan" && hasWanPool(kind);
}

/** `dc1 LAN`. Only Consul and Serf use these words, so other products get just the cluster's name. */
export function poolTitle(cluster: string, kind: PoolKind, plane: Plane): string {
  return hasWanPool(kind) || kind === "serf" ? `${cluster} ${plane.toUpperCase()}` : cluster;
}

/** The default gossip port of that pool. */
export function gossipPortOf(kind: PoolKind, plane: Plane): number {
  const { gossipPort, wanPort = gossipPort } = PRODUCTS[kind];
  return plane === "wan" ? wanPort : gossipPort;
}

/** Which join list, LAN or WAN, names the servers of other clusters. */
export function federationListOf(kind: PoolKind): Plane {
  return PRODUCTS[kind].onlyServersGossip ? "lan" : "wan";
}

/** Lists the members of that pool. */
export function membersCommandOf(kind: PoolKind, plane: Plane): string {
  return agentProductOf(kind).commands.members + (isWanPool(kind, plane) ? " -wan" : "");
}

/** The product that gossips on this port by default. `serf` stands for every product on memberlist's port. */
export function productOfPort(port: number): Product | undefined {
  return AGENT_KINDS.find((kind) => port === PRODUCTS[kind].gossipPort || port === PRODUCTS[kind].wanPort);
}

/** The product that sets this `role` tag. Other programs use `node` too; `agentFacts` tells them apart. */
export function productOfRole(role: string | undefined): RaftKind | undefined {
  if (role === undefined) return undefined;
  return RAFT_KINDS.find(
    (kind) => role === PRODUCTS[kind].roles?.server || role === PRODUCTS[kind].roles?.client,
  );
}

/** Whose commands to print about Raft. Servers that show no sign of their product are taken for Consul's. */
export function raftProductOf(kind: ProductId): RaftProduct {
  return kind === "nomad" ? NOMAD : CONSUL;
}

/** The port that the server advertises, or else its product's usual one. */
export function rpcPortOf(
  server: { readonly agent: { readonly rpcPort: number } } | undefined,
  kind: ProductId,
): number {
  return server?.agent.rpcPort || raftProductOf(kind).raft.port;
}

/** Whose commands to print about members. Agents that show no sign of their product are taken for Serf's. */
export function agentProductOf(kind: PoolKind): AgentProduct {
  return hasRaft(kind) ? raftProductOf(kind) : SERF;
}
