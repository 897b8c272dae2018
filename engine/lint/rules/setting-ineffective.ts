/** GM309: gossip settings that the agent accepts, and that do nothing. */
import { msg, series, t } from "../../base/message.ts";
import { parseGoDurationMs } from "../../base/time.ts";
import { lan, wan } from "../../protocol/swim/config.ts";
import { isNomad, keyLocation, type Agent } from "../model/agent.ts";
import { known } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { MISPLACED_JOIN } from "../sources/helm.ts";
import { effective, switchSetting } from "../sources/settings.ts";

export const settingIneffective: Rule = {
  code: "GM309",
  id: "setting-ineffective",
  summary: msg`The agent accepts this join or gossip setting, but it has no effect`,
  severity: "warning",
  scope: "agent",
  products: ["consul", "nomad"],
  check: (agent) =>
    isNomad(agent)
      ? [...misplacedInNomad(agent), ...joinOfIdleClient(agent), ...removedFromNomad(agent)]
      : [...misplacedInChart(agent), ...longProbeTimeout(agent, "lan"), ...longProbeTimeout(agent, "wan")],
};

/** The blocks in which Nomad reads each setting, the best first. Source: nomad command/agent/config.go. */
const NOMAD_BLOCKS: ReadonlyMap<string, readonly string[]> = new Map([
  ["server_join", ["server", "client"]],
  ["retry_join", ["server.server_join", "client.server_join", "server"]],
  ["start_join", ["server.server_join", "client.server_join", "server"]],
  ["servers", ["client"]],
  ["encrypt", ["server"]],
  ["bootstrap_expect", ["server"]],
]);

/** Blocks whose keys the user or a plugin chooses. */
const FREE_FORM = /\b(?:meta|options|plugin|host_volume|host_network)\./;

function* misplacedInNomad({ settings, isServer }: Agent): Iterable<RuleReport> {
  const misplaced = new Set<string>();
  for (const key of settings.keys()) {
    const name = key.slice(key.lastIndexOf(".") + 1);
    const block = key.slice(0, -name.length - 1);
    const right = NOMAD_BLOCKS.get(name);
    if (right === undefined || right.includes(block) || misplaced.has(block) || FREE_FORM.test(key)) continue;
    // `gossip-key-invalid` reports this one.
    if (key === "encrypt") continue;
    misplaced.add(key);

    const place = right.find((each) => each.startsWith(isServer === false ? "client" : "server"));
    const advice =
      place === undefined
        ? t`It counts only in the \`${right[0] ?? ""}\` block.`
        : t`Move it into the \`${place}\` block.`;
    for (const setting of settings.history(key).filter(({ from }) => from === "file"))
      yield { at: keyLocation(setting), message: t`Nomad doesn't read \`${name}\` here. ${advice}` };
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

/** Source: hashicorp/nomad#28554. */
function* removedFromNomad({ settings }: Agent): Iterable<RuleReport> {
  const old = ["retry_join", "start_join", "retry_max", "retry_interval"].flatMap(
    (name) => settings.history(`server.${name}`).find(({ from }) => from === "file") ?? [],
  );
  if (old[0] === undefined) return;

  const names = series(old.map(({ written }) => `\`${written}\``));
  yield {
    at: keyLocation(old[0]),
    severity: "information",
    message: t`Nomad 2.1 removes ${names} from the \`server\` block. Move ${old.length}{it|them} into \`server.server_join\` before you upgrade.`,
  };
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
