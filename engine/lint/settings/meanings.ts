/** What the editor says about the most used settings. For the others, it shows only their row of the table. */
import { msg, type Message } from "../../base/message.ts";
import type { GossipProduct } from "../model/agent.ts";
import { inBlock } from "./setting.ts";

type Meanings = Readonly<Record<string, Message>>;

const NODE_NAME = msg`The member's name. It must be unique in the pool. By default, it is the host name.`;
const BIND = msg`The local address to listen on.`;
const ADVERTISE = msg`The address that other members use to reach this one. Set it behind NAT or in a container.`;
const RETRY_JOIN = msg`Addresses to join at start, tried until one answers. An address in another cluster can merge the two.`;
const START_JOIN = msg`Addresses to join once at start. If none answers, the agent exits. Prefer retry_join.`;
const RETRY_INTERVAL = msg`The pause between two attempts to join. The default is 30s.`;
const RETRY_MAX = msg`The agent exits after this many failed attempts to join. With 0, the default, it keeps trying.`;
const KEY = msg`The gossip key, in Base64. Clusters with different keys can't merge. Once a keyring file exists, the agent uses that instead.`;
const REJOIN = msg`Whether the agent rejoins its former peers after it has left, even without a join list.`;
const LEAVE = msg`Whether the agent leaves the pool on SIGTERM. If not, the others list it as failed.`;
const SKIP_LEAVE = msg`Whether the agent stops without leaving the pool on Ctrl-C.`;
const EXPECT = msg`The number of servers to wait for before the first election. Use the same number on all of them.`;
const GOSSIP_INTERVAL = msg`The pause between two rounds of gossip. A shorter one spreads news faster and sends more.`;
const GOSSIP_NODES = msg`The number of members that get each round of gossip.`;
const RETRANSMITS = msg`Scales how often each message is passed on.`;

const TUNING: Meanings = {
  gossip_interval: GOSSIP_INTERVAL,
  gossip_nodes: GOSSIP_NODES,
  probe_interval: msg`The pause between two pings. A longer one notices failures later.`,
  probe_timeout: msg`How long to wait for a ping's answer before asking other members to try.`,
  retransmit_mult: RETRANSMITS,
  suspicion_mult: msg`Scales how long a suspected member has to answer before it counts as failed.`,
};

const LOGGING: Meanings = {
  log_level: msg`The least severe messages that are logged; info by default.`,
  enable_syslog: msg`Whether the log also goes to syslog.`,
};

/** Consul and Nomad have these under the same names. */
const COMMON: Meanings = {
  ...LOGGING,
  data_dir: msg`Where the agent keeps its identity and, on a server, the cluster's data. It must survive restarts.`,
  log_file: msg`A file that also gets the log.`,
  log_json: msg`Whether each log line is a JSON object.`,
  enable_debug: msg`Whether the API offers Go's profiling endpoints.`,
  disable_update_check: msg`Whether the agent stops asking HashiCorp for new versions.`,
  addresses: msg`A local address for each listener that needs its own.`,
  acl: msg`Access control by tokens.`,
  "acl.enabled": msg`Whether requests are checked against their token. Use the same value on all agents.`,
  tls: msg`Encryption of RPC and the API. Gossip has its own key.`,
  telemetry: msg`Where metrics go.`,
  autopilot: msg`How the leader adds new servers and removes dead ones.`,
};

const TLS_FILES: Meanings = {
  ca_file: msg`The PEM file of the authority that signed the cluster's certificates.`,
  cert_file: msg`The PEM file with this agent's certificate.`,
  key_file: msg`The PEM file with the private key of cert_file.`,
  verify_server_hostname: msg`Whether a certificate must have its agent's role in its name, so that a client can't pose as a server.`,
};

const CONSUL_TLS: Meanings = {
  ...TLS_FILES,
  verify_incoming: msg`Whether callers must present a certificate from the cluster's authority.`,
  verify_outgoing: msg`Whether the agent calls servers over TLS, and checks their certificates.`,
};

const CONSUL: Meanings = {
  ...COMMON,
  ...CONSUL_TLS,
  ...inBlock("tls.defaults", CONSUL_TLS),
  ...inBlock("tls.internal_rpc", CONSUL_TLS),
  "tls.defaults": msg`TLS settings for all listeners. They need Consul 1.12 or later.`,
  "tls.internal_rpc": msg`TLS settings for calls between agents. They override the defaults.`,
  auto_encrypt: msg`Lets clients get their certificates from the servers.`,
  "auto_encrypt.allow_tls": msg`Whether this server issues certificates to clients.`,
  "auto_encrypt.tls": msg`Whether this client asks the servers for its certificate.`,
  "acl.default_policy": msg`What happens to a request that no rule covers; allow by default.`,
  "acl.down_policy": msg`What happens to a request while its token can't be looked up.`,
  "acl.enable_token_persistence": msg`Whether tokens that were set through the API survive a restart.`,
  "acl.tokens": msg`The tokens that this agent uses.`,
  "acl.tokens.agent": msg`The token with which the agent registers itself.`,
  "acl.tokens.default": msg`The token for requests that bring none.`,
  "acl.tokens.initial_management": msg`A token with all rights, which the first leader creates.`,
  bootstrap: msg`Whether this server elects itself. Prefer bootstrap_expect.`,
  client_addr: msg`The local addresses for HTTP, DNS and gRPC; 127.0.0.1 by default.`,
  connect: msg`The service mesh.`,
  "connect.enabled": msg`Whether the service mesh and its certificate authority are on.`,
  domain: msg`The domain for which Consul answers DNS queries; consul by default.`,
  recursors: msg`DNS servers for names outside Consul's domain.`,
  enable_script_checks: msg`Whether checks may run commands, even checks that were registered through the API.`,
  enable_local_script_checks: msg`Whether checks in this agent's own files may run commands.`,
  node_meta: msg`Labels for this node, with names of your choice.`,
  "performance.raft_multiplier": msg`Scales Raft's timeouts; 5 by default. With 1, a lost leader is replaced soonest.`,
  ui_config: msg`The web interface.`,
  "ui_config.enabled": msg`Whether this agent serves the web interface.`,
  "ports.server": msg`The servers' port for RPC and Raft; 8300 by default.`,
  "ports.http": msg`The API's port without TLS; 8500 by default. -1 turns it off.`,
  "ports.https": msg`The API's port with TLS, usually 8501. It is off by default.`,
  "ports.grpc": msg`The gRPC port for Envoy, usually 8502. It is off by default.`,
  "ports.dns": msg`The DNS port; 8600 by default. -1 turns it off.`,
  datacenter: msg`The datacenter's name; dc1 by default. A LAN pool refuses agents with another one.`,
  primary_datacenter: msg`The datacenter that holds the federation's ACLs and root certificates.`,
  server: msg`Whether the agent is a server. Servers are also in the WAN pool.`,
  bootstrap_expect: EXPECT,
  node_name: NODE_NAME,
  bind_addr: BIND,
  serf_lan: msg`The local address for LAN gossip, if it differs from bind_addr.`,
  serf_wan: msg`The local address for WAN gossip, if it differs from bind_addr.`,
  advertise_addr: ADVERTISE,
  advertise_addr_wan: msg`The address that servers of other datacenters use to reach this one.`,
  retry_join: RETRY_JOIN,
  retry_join_wan: msg`Servers of other datacenters to federate with, tried until one answers.`,
  start_join: START_JOIN,
  retry_interval: RETRY_INTERVAL,
  retry_max: RETRY_MAX,
  rejoin_after_leave: REJOIN,
  encrypt: KEY,
  encrypt_verify_incoming: msg`Whether unencrypted gossip is refused. Turn it off only while adding a key.`,
  encrypt_verify_outgoing: msg`Whether the agent encrypts its gossip. Turn it off only while adding a key.`,
  serf_lan_allowed_cidrs: msg`The networks from which members are accepted into the LAN pool.`,
  serf_wan_allowed_cidrs: msg`The networks from which servers are accepted into the WAN pool.`,
  reconnect_timeout: msg`How long a failed member stays listed and is dialed again; 72h by default.`,
  reconnect_timeout_wan: msg`Like reconnect_timeout, for servers in the WAN pool.`,
  leave_on_terminate: LEAVE,
  skip_leave_on_interrupt: SKIP_LEAVE,
  ports: msg`The ports that the agent listens on.`,
  "ports.serf_lan": msg`The TCP and UDP port of the LAN pool; 8301 by default.`,
  "ports.serf_wan": msg`The TCP and UDP port of the WAN pool; 8302 by default. -1 turns the pool off.`,
  gossip_lan: msg`The timing of the LAN pool. Use the same values on all its members.`,
  ...inBlock("gossip_lan", TUNING),
  gossip_wan: msg`The timing of the WAN pool. Use the same values on all servers.`,
  ...inBlock("gossip_wan", TUNING),
};

const SERF: Meanings = {
  ...LOGGING,
  rpc_addr: msg`Where the serf command reaches this agent; 127.0.0.1:7373 by default.`,
  tags: msg`Labels that all members see, with names of your choice.`,
  event_handlers: msg`Commands to run when members change or events arrive.`,
  node_name: NODE_NAME,
  bind: BIND,
  advertise: ADVERTISE,
  retry_join: RETRY_JOIN,
  start_join: START_JOIN,
  retry_interval: RETRY_INTERVAL,
  retry_max_attempts: RETRY_MAX,
  discover: msg`Finds peers by mDNS. All agents on the network with this name form one pool.`,
  encrypt_key: msg`The gossip key, in Base64. Pools with different keys can't merge.`,
  keyring_file: msg`A file with the gossip keys, which keeps a rotated key across restarts.`,
  profile: msg`The pool's timing: lan (the default), wan or local.`,
  snapshot_path: msg`A file in which the agent remembers its peers, to rejoin them after a restart.`,
  rejoin_after_leave: REJOIN,
  reconnect_timeout: msg`How long a failed member stays listed and is dialed again; 24h by default.`,
  tombstone_timeout: msg`How long a member that has left stays listed; 24h by default.`,
  leave_on_terminate: LEAVE,
  skip_leave_on_interrupt: SKIP_LEAVE,
};

const NOMAD_RETRY: Meanings = { retry_interval: RETRY_INTERVAL, retry_max: RETRY_MAX };

const NOMAD: Meanings = {
  ...COMMON,
  ...inBlock("tls", TLS_FILES),
  "tls.rpc": msg`Whether agents call each other over TLS. Use the same value on all of them.`,
  "tls.http": msg`Whether the API is served over TLS.`,
  datacenter: msg`A group of clients within the region, which jobs can ask for; dc1 by default.`,
  "server.enabled": msg`Whether the agent is a server.`,
  "client.enabled": msg`Whether the agent runs tasks.`,
  "client.servers": msg`Servers of this region, at their RPC port.`,
  "client.network_interface": msg`The interface whose address the tasks get.`,
  "consul.address": msg`The API of the Consul agent on this machine; 127.0.0.1:8500 by default.`,
  plugin: msg`The settings of a task driver or a device plugin.`,
  "ports.http": msg`The API's port; 4646 by default.`,
  "ports.rpc": msg`The servers' port for RPC and Raft; 4647 by default.`,
  region: msg`The region's name; global by default. Servers of one region that meet form one cluster.`,
  name: NODE_NAME,
  bind_addr: BIND,
  advertise: msg`The addresses that other agents use to reach this one.`,
  "advertise.serf": ADVERTISE,
  ports: msg`The ports that the agent listens on.`,
  "ports.serf": msg`The TCP and UDP port of the servers' gossip; 4648 by default.`,
  leave_on_terminate: LEAVE,
  consul: msg`How the agent uses Consul.`,
  "consul.server_auto_join": msg`Whether the server joins every server that Consul lists under server_service_name.`,
  "consul.server_service_name": msg`The servers' service in Consul; nomad by default. Give each cluster its own.`,
  server: msg`The settings of a server. Only servers gossip, in one pool for all regions.`,
  "server.bootstrap_expect": EXPECT,
  "server.encrypt": KEY,
  "server.authoritative_region": msg`The region that holds the federation's ACLs and namespaces.`,
  "server.rejoin_after_leave": REJOIN,
  "server.server_join": msg`How the server finds other servers.`,
  ...inBlock("server.server_join", { retry_join: RETRY_JOIN, ...NOMAD_RETRY }),
  client: msg`The settings of a client. Clients don't gossip.`,
  "client.server_join": msg`How the client finds its servers.`,
  ...inBlock("client.server_join", {
    retry_join: msg`Servers of this region, at their RPC port, tried until one answers.`,
    ...NOMAD_RETRY,
  }),
};

/** The `memberlist` block of Loki, Tempo, Mimir and Cortex. */
const MEMBERLIST: Meanings = {
  join_members: msg`Addresses or DNS names to join. An address in another installation can merge the two.`,
  cluster_label: msg`Members refuse gossip with another label. Give each installation its own.`,
  cluster_label_verification_disabled: msg`Whether gossip with any label is accepted. Turn it on only while changing the label.`,
  node_name: NODE_NAME,
  randomize_node_name: msg`Whether a random suffix is added to the name at each start; true by default.`,
  bind_addr: BIND,
  bind_port: msg`The TCP port for gossip; 7946 by default.`,
  advertise_addr: ADVERTISE,
  advertise_port: msg`The port that other members use to reach this one.`,
  abort_if_cluster_join_fails: msg`Whether the process exits if it can't join.`,
  max_join_retries: msg`The number of further attempts to join at start.`,
  rejoin_interval: msg`How often to join the list again, which heals a split. With 0s, never.`,
  gossip_interval: GOSSIP_INTERVAL,
  gossip_nodes: GOSSIP_NODES,
  retransmit_factor: RETRANSMITS,
  pull_push_interval: msg`How often the whole state is exchanged with one member.`,
  gossip_to_dead_nodes_time: msg`How long a failed member's address still gets gossip. A new pod may have it by then.`,
  dead_node_reclaim_time: msg`After this time, a failed member's name may come back with another address.`,
  left_ingesters_timeout: msg`How long an instance that has left stays in the ring.`,
};

export const MEANINGS: Readonly<Record<GossipProduct, Meanings>> = {
  consul: CONSUL,
  serf: SERF,
  nomad: NOMAD,
  memberlist: MEMBERLIST,
};
