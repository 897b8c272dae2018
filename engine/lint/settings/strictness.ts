/** Where an agent stops at a name that it doesn't have. `test/interop/lintSettings.full.test.ts` asks real agents. */
import type { GossipProduct } from "../model/agent.ts";
import { blockOf } from "./setting.ts";

export function refusesUnknownName(product: GossipProduct, key: string): boolean {
  // No test has seen a real ring refuse one.
  if (product !== "nomad") return product !== "memberlist";
  return NOMAD_STRICT_BLOCKS.has(blockOf(key)) && !NOMAD_EXCUSED.has(key);
}

/** Nomad ignores an unknown name in all other blocks. Source: the structs with `unusedKeys` in command/agent/config.go. */
const NOMAD_STRICT_BLOCKS = new Set([
  ...["", "acl", "addresses", "advertise", "audit", "autopilot", "ports", "telemetry", "tls"],
  ...["client", "client.reserved", "client.server_join"],
  ...["server", "server.client_introduction", "server.plan_rejection_tracker", "server.server_join"],
  ...["", ".boltdb", ".verification", ".wal"].map((inner) => `server.raft_logstore${inner}`),
]);

/** Names that Nomad lets pass outside their block. Source: command/agent/config_parse.go, extraKeys. */
const NOMAD_EXCUSED = new Set([
  ...["server_join", "retry_join", "start_join", "servers", "enabled_schedulers"],
  ...["options", "meta", "chroot_env", "template", "datadog_tags", "license"],
  ...["service_identity", "task_identity", "default_identity"],
  ...[
    "client.function_denylist",
    "client.disable_file_sandbox",
    "client.max_stale",
    "client.block_query_wait",
  ],
  ...["client.wait", "client.wait_bounds", "client.consul_retry", "client.vault_retry", "client.nomad_retry"],
  "server.preemption_config",
]);
