/** How the agents of a rehearsal are configured: by their product's defaults and the gossip settings of their files. */
import type { Agent } from "../lint/model/agent.ts";
import { parseGoDurationMs } from "../lint/model/assignments.ts";
import { known } from "../lint/model/located.ts";
import { consulLan, consulWan, nomadServer, serfAgent, type SerfConfig } from "../serf/config.ts";
import { lan, local, wan, type SwimConfig } from "../swim/config.ts";
import type { Plane, PoolKind } from "../view/view.ts";

/** Leaves out coordinates and compression, which do not matter here, and votes on names, which could stop members. */
export function agentConfig(product: PoolKind, plane: Plane, agent?: Agent): SerfConfig {
  const base = profileOf(product, plane);
  const swim =
    agent === undefined
      ? base.swim
      : { ...profileSetting(agent, base.swim), ...gossipSettings(agent, plane) };
  return {
    ...base,
    disableCoordinates: true,
    enableNameConflictResolution: false,
    swim: { ...swim, enableCompression: false },
  };
}

function profileOf(product: PoolKind, plane: Plane): SerfConfig {
  if (product === "nomad") return nomadServer();
  if (product !== "consul") return serfAgent();
  return plane === "wan" ? consulWan() : consulLan();
}

const PROFILES: Readonly<Record<string, () => SwimConfig>> = { lan, local, wan };

/** Serf's `profile`. */
function profileSetting({ product, settings }: Agent, base: SwimConfig): SwimConfig {
  const profile = product === "serf" ? String(known(settings.scalar("profile"))) : "";
  return PROFILES[profile]?.() ?? base;
}

/** The settings that decide how fast news spread, with their names in the simulation. */
const DURATIONS = new Map<string, keyof SwimConfig>([
  ["gossip_interval", "gossipIntervalMs"],
  ["probe_interval", "probeIntervalMs"],
  ["probe_timeout", "probeTimeoutMs"],
  ["pull_push_interval", "pushPullIntervalMs"],
]);
const COUNTS = new Map<string, keyof SwimConfig>([
  ["gossip_nodes", "gossipNodes"],
  ["retransmit_mult", "retransmitMult"],
  ["retransmit_factor", "retransmitMult"],
  ["suspicion_mult", "suspicionMult"],
]);

function gossipSettings(agent: Agent, plane: Plane): Partial<SwimConfig> {
  const found: [keyof SwimConfig, number][] = [];
  for (const key of gossipKeys(agent, plane)) {
    const name = key.slice(key.lastIndexOf(".") + 1);
    const value = known(agent.settings.scalar(key));
    const duration = DURATIONS.get(name);
    const count = COUNTS.get(name);
    const number = duration === undefined ? Number(value) : parseGoDurationMs(String(value));
    const target = duration ?? count;
    if (target !== undefined && number !== undefined && number > 0) found.push([target, number]);
  }
  return Object.fromEntries(found);
}

/** Consul has a block for each pool; systems built on memberlist have the settings beside their join list. */
function gossipKeys({ product, settings }: Agent, plane: Plane): string[] {
  const prefix = product === "consul" ? `gossip_${plane}.` : "";
  const isRead = product === "consul" || product === "memberlist";
  return [...DURATIONS.keys(), ...COUNTS.keys()]
    .map((name) => prefix + name)
    .filter((key) => isRead && settings.has(key));
}

/** What the agent's files say about the speed of gossip, as written: `profile`, `gossip_lan.gossip_interval`. */
export function writtenGossipSettings(agent: Agent): string[] {
  const profile = agent.product === "serf" && agent.settings.has("profile") ? ["profile"] : [];
  return [...profile, ...(["lan", "wan"] as const).flatMap((plane) => gossipKeys(agent, plane))];
}
