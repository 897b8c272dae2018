/**
 * The `memberlist` block of Loki, Tempo, Mimir and Cortex, and the store of their rings. Sources of names and types: dskit
 * kv/memberlist and kv/client.go, and Cortex's copy of them.
 */
import type { SettingTable, Setting } from "./setting.ts";

export const MEMBERLIST_ROWS: SettingTable = {
  abort_if_cluster_fast_join_fails: "boolean",
  abort_if_cluster_fast_join_fails_min_nodes: "number",
  abort_if_cluster_join_fails: "boolean",
  acquire_writer_timeout: "duration",
  advertise_addr: "ip",
  advertise_port: "port",
  bind_addr: "list",
  bind_port: "port",
  broadcast_timeout_for_local_updates_on_shutdown: "duration",
  cluster_label: { type: "text", decidesPool: true },
  cluster_label_verification_disabled: "boolean",
  compression_algorithm: { type: "text", values: ["lzw", "snappy"], isExtended: true },
  compression_enabled: "boolean",
  dead_node_reclaim_time: "duration",
  gossip_interval: "duration",
  gossip_nodes: "number",
  gossip_to_dead_nodes_time: "duration",
  join_members: { type: "joins", decidesPool: true },
  leave_timeout: "duration",
  left_ingesters_timeout: "duration",
  max_concurrent_connections: "number",
  max_concurrent_writes: "number",
  max_join_backoff: "duration",
  max_join_retries: "number",
  max_packet_size: "number",
  message_history_buffer_bytes: "number",
  min_join_backoff: "duration",
  node_name: "text",
  notify_interval: "duration",
  obsolete_entries_timeout: "duration",
  packet_dial_timeout: "duration",
  packet_read_timeout: "duration",
  packet_write_timeout: "duration",
  processed_messages_queue_size: "number",
  propagation_delay_tracker: "free",
  pull_push_interval: "duration",
  randomize_node_name: "boolean",
  received_messages_queue_size: "number",
  rejoin_interval: "duration",
  rejoin_seed_nodes: "joins",
  retransmit_factor: "number",
  stream_timeout: "duration",
  tls_ca_path: "text",
  tls_cert_path: "text",
  tls_cipher_suites: "text",
  tls_enabled: "boolean",
  tls_insecure_skip_verify: "boolean",
  tls_key_path: "text",
  tls_min_version: "text",
  tls_server_name: "text",
  tombstone_timeout: "duration",
  watch_prefix_buffer_size: "number",
  zone_aware_routing: "free",
};

/** A synthetic setting: each `kvstore.store`, wherever it is in the config. */
export const KV_STORE = "kvstore:store";

export const KV_STORE_ROW: Setting = {
  type: "text",
  values: ["memberlist", "inmemory", "consul", "etcd", "dynamodb", "multi"],
  isExtended: true,
};
