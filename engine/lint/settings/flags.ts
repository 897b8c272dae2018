/** The table of flags, with the setting that each stands for. It is full for Consul, Nomad and Serf. The names stay English. */
import type { GossipProduct } from "../model/agent.ts";
import { SETTINGS } from "./table.ts";
import { nameOf } from "./setting.ts";
import { meantName } from "./spelling.ts";

/**
 * `list`: may be given several times. `commaList`: `a,b`. `switch`: needs no value. `tag`: `k=v` sets
 * `tags.k`. `config`: names a config file or folder. `hcl`: holds settings. `unread`: sets nothing that a rule reads.
 */
export type FlagKind = "value" | "list" | "commaList" | "switch" | "tag" | "config" | "hcl" | "unread";

export interface Flag {
  readonly key: string;
  readonly kind: FlagKind;
  /** If no supported version accepts it: the flag to use instead. */
  readonly replacedBy?: string;
}

const value = (key: string): Flag => ({ key, kind: "value" });
const list = (key: string): Flag => ({ key, kind: "list" });
const toggle = (key: string): Flag => ({ key, kind: "switch" });
const CONFIG: Flag = { key: "", kind: "config" };
const UNREAD: Flag = { key: "", kind: "unread" };

/** Flags that are named after their setting: `-log-level` for `log_level`, `-vault-ca-file` for `vault.ca_file`. */
function namedAfter(product: GossipProduct, block: string, names: string, prefix = ""): Record<string, Flag> {
  const flags = names
    .trim()
    .split(/\s+/)
    .map((name) => {
      const key = block + name.replaceAll("-", "_");
      return [prefix + name, SETTINGS[product].get(key)?.type === "boolean" ? toggle(key) : value(key)];
    });
  return Object.fromEntries(flags) as Record<string, Flag>;
}

/** Source: consul agent/config/flags.go. */
const CONSUL: Readonly<Record<string, Flag>> = {
  datacenter: value("datacenter"),
  dc: { ...value("datacenter"), replacedBy: "datacenter" },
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
  "retry-join-ec2-tag-key": { ...value("retry_join_ec2.tag_key"), replacedBy: "retry-join" },
  "retry-join-ec2-tag-value": { ...value("retry_join_ec2.tag_value"), replacedBy: "retry-join" },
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
  "allow-write-http-from": list("http_config.allow_write_http_from"),
  check_output_max_size: value("check_output_max_size"),
  recursor: list("recursors"),
  "config-dir": CONFIG,
  "config-file": CONFIG,
  "config-format": UNREAD,
  "node-meta": UNREAD,
  hcl: { key: "", kind: "hcl" },
  ...namedAfter(
    "consul",
    "",
    `alt-domain default-query-time domain log-file log-json log-level log-rotate-bytes log-rotate-duration
    log-rotate-max-files max-query-time pid-file protocol raft-protocol retry-interval retry-interval-wan retry-max
    retry-max-wan token-dirs ui-content-path ui-dir`,
  ),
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
  "event-handler": list("event_handlers"),
  replay: toggle("replay_on_join"),
  "retry-max": value("retry_max_attempts"),
  "disable-compression": toggle("disable_compression"),
  "mdns-iface": value("mdns.interface"),
  "config-dir": CONFIG,
  "config-file": CONFIG,
  ...namedAfter("serf", "", "broadcast-timeout log-level profile protocol retry-interval tags-file"),
  ...namedAfter("serf", "mdns.", "disable-ipv4 disable-ipv6", "mdns-"),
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
  eventlog: toggle("eventlog.enabled"),
  "eventlog-level": value("eventlog.level"),
  "raft-protocol": value("server.raft_protocol"),
  config: CONFIG,
  meta: UNREAD,
  "client-intro-token": UNREAD,
  ...namedAfter("nomad", "", "log-include-location log-json log-level plugin-dir"),
  ...namedAfter("nomad", "server.server_join.", "retry-interval retry-max"),
  ...namedAfter("nomad", "acl.", "enabled replication-token", "acl-"),
  ...namedAfter(
    "nomad",
    "client.",
    `alloc-dir alloc-mounts-dir host-volume-plugin-dir host-volumes-dir network-interface network-speed
    node-class node-pool preferred-address-family state-dir`,
  ),
  ...namedAfter(
    "nomad",
    "consul.",
    `address allow-unauthenticated auth auto-advertise ca-file cert-file checks-use-advertise client-auto-join
    client-failures-before-critical client-failures-before-warning client-http-check-name client-service-name key-file
    server-auto-join server-failures-before-critical server-failures-before-warning server-http-check-name
    server-rpc-check-name server-serf-check-name server-service-name ssl token verify-ssl`,
    "consul-",
  ),
  ...namedAfter(
    "nomad",
    "vault.",
    `address allow-unauthenticated ca-file ca-path cert-file create-from-role enabled key-file namespace
    tls-server-name tls-skip-verify token`,
    "vault-",
  ),
};

/**
 * The gossip flags of the dskit systems, Alertmanager and Alloy; their names don't collide. Sources: dskit
 * kv/memberlist/memberlist_client.go, alertmanager cmd/alertmanager/main.go, alloy
 * internal/alloycli/cmd_run.go.
 */
const MEMBERLIST: Readonly<Record<string, Flag>> = {
  "config.file": CONFIG,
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
  "cluster.peer-name": value("node_name"),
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

export function flagOf(product: GossipProduct, name: string): Flag | undefined {
  const flags = BY_PRODUCT[product];
  return Object.hasOwn(flags, name) ? flags[name] : undefined;
}

/** The flag that a wrong one stands for: its successor, the flag of a setting with that name, or one that resembles it. */
export function meantFlag(product: GossipProduct, name: string): string | undefined {
  const current = flagsOf(product).filter(([, { replacedBy }]) => replacedBy === undefined);
  const ofSetting = current.find(([, { key }]) => nameOf(key) === name.toLowerCase().replaceAll("-", "_"));
  const names = current.map(([each]) => each);

  return (
    flagOf(product, name)?.replacedBy ?? ofSetting?.[0] ?? meantName(name.replaceAll("_", "-"), names, 2)
  );
}
