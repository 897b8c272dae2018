/** GM309: gossip settings that the agent accepts, and that do nothing. */
import { msg, t } from "../../base/message.ts";
import { parseGoDurationMs } from "../../base/time.ts";
import { lan, wan } from "../../protocol/swim/config.ts";
import { wrongNameFixes } from "../fixes/moveSetting.ts";
import { isNomad, keyLocation, type Agent } from "../model/agent.ts";
import { known } from "../model/source.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";
import { ruleOfName, wrongNamesOf } from "../settings/names.ts";
import { blockOf, nameOf } from "../settings/setting.ts";
import { MISPLACED_JOIN } from "../sources/helm.ts";
import { effective, switchSetting } from "../sources/settings.ts";

export const settingIneffective: Rule = {
  code: "GM309",
  id: "setting-ineffective",
  summary: msg`The agent accepts this join or gossip setting, but it has no effect`,
  severity: "warning",
  scope: "agent",
  products: ["consul", "nomad"],
  check: (agent, texts) =>
    isNomad(agent)
      ? [...misplacedInNomad(agent, texts), ...joinOfIdleClient(agent)]
      : [...misplacedInChart(agent), ...longProbeTimeout(agent, "lan"), ...longProbeTimeout(agent, "wan")],
};

function* misplacedInNomad(agent: Agent, texts: Texts): Iterable<RuleReport> {
  for (const wrong of wrongNamesOf(agent)) {
    if (ruleOfName(agent.product, wrong) !== "setting-ineffective") continue;

    const [first = ""] = wrong.meant;
    const meant = wrong.meant.filter((path) =>
      path.startsWith(agent.isServer === false ? "client" : "server"),
    );
    const advice =
      meant[0] === undefined
        ? t`It counts only in the \`${blockOf(first)}\` block.`
        : t`Move it into the \`${blockOf(meant[0])}\` block.`;
    yield {
      at: keyLocation(wrong.assignment),
      message: t`Nomad doesn't read \`${nameOf(first)}\` here. ${advice}`,
      ...wrongNameFixes({ ...wrong, meant }, agent, texts),
    };
  }
}

function joinOfIdleClient({ settings, isServer, isClosed, joins }: Agent): RuleReport[] {
  const isClient = effective(switchSetting(settings, "client.enabled"), false) !== false;
  if (isClient || isServer !== true || !isClosed || joins.some(({ list }) => list === "lan")) return [];
  return joins.slice(0, 1).map((join) => ({
    at: keyLocation(join),
    message: t`Only a client reads this list, and this server isn't one. Its join list is \`server.server_join.retry_join\`.`,
  }));
}

function misplacedInChart({ settings }: Agent): RuleReport[] {
  return settings.history(MISPLACED_JOIN).map((setting) => ({
    at: keyLocation(setting),
    message: t`The chart doesn't read \`${setting.written}\` here. Use \`client.join\`, or \`retry_join\` in \`server.extraConfig\`.`,
  }));
}

/** Source: memberlist state.go, probeNode, which stops waiting for any answer when the interval is over. */
function* longProbeTimeout({ settings, isClosed }: Agent, pool: "lan" | "wan"): Iterable<RuleReport> {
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
