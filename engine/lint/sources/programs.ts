/** The programs that gossip: their names and images, and the setting that each flag stands for. */
import type { GossipProduct } from "../model/agent.ts";

export interface Program {
  readonly product: GossipProduct;
  /** `loki`, `alertmanager`, … where the product is memberlist; else the product. */
  readonly system: string;
}

const AGENTS: ReadonlyMap<string, GossipProduct> = new Map([
  ["consul", "consul"],
  ["consul-enterprise", "consul"],
  ["nomad", "nomad"],
  ["serf", "serf"],
]);

const RINGS: ReadonlyMap<string, string> = new Map([
  ...["loki", "tempo", "mimir", "cortex", "pyroscope", "alertmanager", "alloy", "grafana"].map(
    (name) => [name, name] as const,
  ),
  ["grafana-loki", "loki"],
  ["grafana-tempo", "tempo"],
  ["grafana-mimir", "mimir"],
  ["grafana-agent", "alloy"],
  ["grafana-enterprise", "grafana"],
  ["grafana-oss", "grafana"],
  ["enterprise-metrics", "mimir"],
  ["enterprise-logs", "loki"],
]);

/** `/usr/bin/consul`, `consul.exe`, `hashicorp/consul:1.15`, `library/consul@sha256:…`. */
export function programOf(name: string): Program | undefined {
  const bare = (/([^/\\:@]+)(?:[:@][^/\\]*)?$/.exec(name)?.[1] ?? "").replace(/\.exe$/, "").toLowerCase();
  const product = AGENTS.get(bare);
  if (product !== undefined) return { product, system: product };
  const system = RINGS.get(bare);
  return system === undefined ? undefined : { product: "memberlist", system };
}

/**
 * `list`: may be given several times. `commaList`: `a,b`. `switch`: needs no value. `tag`: `k=v` sets
 * `tags.k`.
 */
export type FlagKind = "value" | "list" | "commaList" | "switch" | "tag";

export interface Flag {
  readonly key: string;
  readonly kind: FlagKind;
}

const value = (key: string): Flag => ({ key, kind: "value" });
const list = (key: string): Flag => ({ key, kind: "list" });
const toggle = (key: string): Flag => ({ key, kind: "switch" });

/** Source: consul agent/config/flags.go. */
const CONSUL: Readonly<Record<string, Flag>> = {
  datacenter: value("datacenter"),
  // Its name before Consul 1.0.
  dc: value("datacenter"),
  node: value("node_name"),
  "node-id": value("node_id"),
  server: toggle("server"),
  dev: toggle("dev"),
  bootstrap: toggle("bootstrap"),
  "bootstrap-expect": value("bootstrap_expect"),
  bind: value("bind_addr"),
  client: value("client_addr"),
  "serf-lan-bind": value("serf_lan"),
  "serf-wan-bind": value("serf_wan"),
  advertise: value("advertise_addr"),
  "advertise-wan": value("advertise_addr_wan"),
  "serf-lan-port": value("ports.serf_lan"),
  "serf-wan-port": value("ports.serf_wan"),
  "server-port": value("ports.server"),
  "http-port": value("ports.http"),
  "https-port": value("ports.https"),
  "grpc-port": value("ports.grpc"),
  "grpc-tls-port": value("ports.grpc_tls"),
  "dns-port": value("ports.dns"),
  "retry-join": list("retry_join"),
  join: list("start_join"),
  // Before Consul 1.0, in place of `provider=aws`.
  "retry-join-ec2-tag-key": value("retry_join_ec2.tag_key"),
  "retry-join-ec2-tag-value": value("retry_join_ec2.tag_value"),
  "retry-join-wan": list("retry_join_wan"),
  "join-wan": list("start_join_wan"),
  encrypt: value("encrypt"),
  "disable-keyring-file": toggle("disable_keyring_file"),
  "serf-lan-allowed-cidrs": list("serf_lan_allowed_cidrs"),
  "serf-wan-allowed-cidrs": list("serf_wan_allowed_cidrs"),
  "primary-gateway": list("primary_gateways"),
  segment: value("segment"),
  partition: value("partition"),
  "data-dir": value("data_dir"),
  rejoin: toggle("rejoin_after_leave"),
  ui: toggle("ui"),
  syslog: toggle("enable_syslog"),
  "disable-host-node-id": toggle("disable_host_node_id"),
  "enable-script-checks": toggle("enable_script_checks"),
  "enable-local-script-checks": toggle("enable_local_script_checks"),
  "non-voting-server": toggle("non_voting_server"),
  "read-replica": toggle("read_replica"),
  "auto-reload-config": toggle("auto_reload_config"),
};

/** Source: serf cmd/serf/command/agent/command.go. */
const SERF: Readonly<Record<string, Flag>> = {
  node: value("node_name"),
  bind: value("bind"),
  iface: value("interface"),
  advertise: value("advertise"),
  encrypt: value("encrypt_key"),
  "keyring-file": value("keyring_file"),
  join: list("start_join"),
  "retry-join": list("retry_join"),
  discover: value("discover"),
  tag: { key: "tags", kind: "tag" },
  snapshot: value("snapshot_path"),
  rejoin: toggle("rejoin_after_leave"),
  "rpc-addr": value("rpc_addr"),
  role: value("role"),
  syslog: toggle("enable_syslog"),
};

/** Source: nomad command/agent/command.go. */
const NOMAD: Readonly<Record<string, Flag>> = {
  region: value("region"),
  dc: value("datacenter"),
  node: value("name"),
  server: toggle("server.enabled"),
  client: toggle("client.enabled"),
  dev: toggle("dev"),
  "dev-connect": toggle("dev"),
  "dev-consul": toggle("dev"),
  "dev-vault": toggle("dev"),
  bind: value("bind_addr"),
  "bootstrap-expect": value("server.bootstrap_expect"),
  join: list("server.server_join.start_join"),
  "retry-join": list("server.server_join.retry_join"),
  servers: { key: "client.servers", kind: "commaList" },
  encrypt: value("server.encrypt"),
  rejoin: toggle("server.rejoin_after_leave"),
  "data-dir": value("data_dir"),
  "consul-address": value("consul.address"),
  "consul-server-service-name": value("consul.server_service_name"),
  "consul-server-auto-join": toggle("consul.server_auto_join"),
};

/**
 * Flags of the dskit systems, Alertmanager and Alloy; their names don't collide. Sources: dskit
 * kv/memberlist/memberlist_client.go, alertmanager cmd/alertmanager/main.go, alloy
 * internal/alloycli/cmd_run.go.
 */
const MEMBERLIST: Readonly<Record<string, Flag>> = {
  "memberlist.join": list("join_members"),
  "memberlist.rejoin-seed-nodes": list("rejoin_seed_nodes"),
  "memberlist.cluster-label": value("cluster_label"),
  "memberlist.cluster-label-verification-disabled": toggle("cluster_label_verification_disabled"),
  "memberlist.bind-addr": list("bind_addr"),
  "memberlist.bind-port": value("bind_port"),
  "memberlist.advertise-addr": value("advertise_addr"),
  "memberlist.nodename": value("node_name"),
  "memberlist.rejoin-interval": value("rejoin_interval"),
  "cluster.peer": list("join_members"),
  "cluster.label": value("cluster_label"),
  "cluster.listen-address": value("bind_addr"),
  "cluster.advertise-address": value("advertise_addr"),
  "cluster.join-addresses": { key: "join_members", kind: "commaList" },
  "cluster.name": value("cluster_label"),
  "cluster.node-name": value("node_name"),
  "cluster.enabled": toggle("cluster_enabled"),
};

const BY_PRODUCT: Readonly<Record<GossipProduct, Readonly<Record<string, Flag>>>> = {
  consul: CONSUL,
  serf: SERF,
  nomad: NOMAD,
  memberlist: MEMBERLIST,
};

export function flagsOf(product: GossipProduct): [name: string, flag: Flag][] {
  return Object.entries(BY_PRODUCT[product]);
}

/** `undefined` for flags that don't matter here. */
export function flagOf(product: GossipProduct, name: string): Flag | undefined {
  const flags = BY_PRODUCT[product];
  return Object.hasOwn(flags, name) ? flags[name] : undefined;
}
