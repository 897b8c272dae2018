/** The main settings in the `memberlist` block of Loki, Tempo, Mimir and Cortex. They are completed, but not checked. */
import { type Rows } from "./setting.ts";

export const MEMBERLIST_ROWS: Rows = {
  abort_if_cluster_join_fails: "boolean",
  advertise_addr: "text",
  advertise_port: "number",
  bind_addr: "list",
  bind_port: "number",
  cluster_label: "text",
  cluster_label_verification_disabled: "boolean",
  dead_node_reclaim_time: "text",
  gossip_interval: "text",
  gossip_nodes: "number",
  gossip_to_dead_nodes_time: "text",
  join_members: "joins",
  left_ingesters_timeout: "text",
  max_join_retries: "number",
  node_name: "text",
  pull_push_interval: "text",
  randomize_node_name: "boolean",
  rejoin_interval: "text",
  retransmit_factor: "number",
};
