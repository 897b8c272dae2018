/** GM309: gossip settings that the agent accepts, and that do nothing. */
import { msg, t } from "../../base/message.ts";
import { parseGoDurationMs } from "../../base/time.ts";
import { lan, wan } from "../../protocol/swim/config.ts";
import { isNomad, keyLocation, type Agent } from "../model/agent.ts";
import { known } from "../model/source.ts";
import type { Report, Rule } from "../rule.ts";

export const settingIneffective: Rule = {
  code: "GM309",
  id: "setting-ineffective",
  summary: msg`The agent accepts this join or gossip setting, but it has no effect`,
  severity: "warning",
  scope: "agent",
  products: ["consul", "nomad"],
  check: (agent) =>
    isNomad(agent)
      ? misplacedJoins(agent)
      : [...longProbeTimeout(agent, "lan"), ...longProbeTimeout(agent, "wan")],
};

function misplacedJoins({ settings, isServer }: Agent): Report[] {
  const block = isServer === false ? "client" : "server";
  return settings.history("server_join").map((setting) => ({
    at: keyLocation(setting),
    message: t`Nomad ignores \`server_join\` at the top level. Move it into the \`${block}\` block.`,
  }));
}

/** Source: memberlist state.go, probeNode, which stops waiting for any answer when the interval is over. */
function* longProbeTimeout({ settings, isClosed }: Agent, pool: "lan" | "wan"): Iterable<Report> {
  const timeout = settings.scalar(`gossip_${pool}.probe_timeout`);
  const interval = settings.scalar(`gossip_${pool}.probe_interval`);
  const at = (timeout ?? interval)?.at;
  // A default counts only if the whole config is known.
  if (at === undefined || (!isClosed && (timeout === undefined || interval === undefined))) return;
  const defaults = pool === "lan" ? lan() : wan();
  const timeoutMs = timeout ? parseGoDurationMs(String(known(timeout))) : defaults.probeTimeoutMs;
  const intervalMs = interval ? parseGoDurationMs(String(known(interval))) : defaults.probeIntervalMs;
  if (timeoutMs === undefined || intervalMs === undefined || timeoutMs <= intervalMs) return;
  yield {
    at,
    message: t`\`probe_timeout\` (${timeoutMs} ms) is longer than \`probe_interval\` (${intervalMs} ms). A probe ends with its interval, so one lost ping makes a member suspect. Keep the timeout well below the interval.`,
  };
}
