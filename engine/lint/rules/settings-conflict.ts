/** GM311: settings of one agent that exclude each other, or one that lacks another. */
import { msg, t } from "../../base/message.ts";
import { AGENT_KINDS, CONSUL, hasRaft, NOMAD, PRODUCTS } from "../../base/products.ts";
import { keyLocation, type Agent, type GossipProduct } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import type { Fleet } from "../model/fleet.ts";
import { isWhollyInSight, stateOf } from "../model/settingState.ts";
import { known } from "../model/source.ts";
import { missingTlsFile } from "../model/tls.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { blockOf } from "../settings/setting.ts";
import { SETTINGS } from "../settings/table.ts";
import { droppedGrpcTls, droppedReport } from "../settings/versions.ts";
import { effective, numberSetting } from "../sources/settings.ts";

export const settingsConflict: Rule = {
  code: "GM311",
  id: "settings-conflict",
  summary: msg`Two settings exclude each other, or one lacks another`,
  severity: "error",
  scope: "joins",
  products: AGENT_KINDS,
  *check(agent, fleet) {
    yield* exclusions(agent);
    yield* unmetNeeds(agent, fleet);
    yield* missingTlsFiles(agent);
    yield* curvesOfOldTls(agent);
    yield* missingGrpcTlsPort(agent);
    yield* missingRole(agent, fleet);
    yield* sharedPorts(agent);
    yield* repeatedBlocks(agent);
    yield* repeatedSettings(agent);
  },
};

type ByProduct<T> = Readonly<Partial<Record<GossipProduct, T>>>;

/** The first of each pair is reported. Each pair has its examples in `test/support/lint/slips/neighbors.ts`. */
export const EXCLUSIONS: ByProduct<
  readonly (readonly [key: string, otherKey: string, harmlessOther?: number])[]
> = {
  consul: [
    ["bootstrap", "bootstrap_expect", 1],
    ["auto_encrypt.tls", "server"],
    ["auto_config.enabled", "server"],
    ["auto_encrypt.tls", "auto_config.enabled"],
    ["advertise_reconnect_timeout", "server"],
  ],
  serf: [
    ["tags_file", "tags"],
    ["keyring_file", "encrypt_key"],
  ],
};

function* exclusions(agent: Agent): Iterable<RuleReport> {
  for (const [key, otherKey, harmless] of EXCLUSIONS[agent.product] ?? []) {
    if (!agent.settings.has(key)) continue;
    const one = stateOf(agent, key);
    const other = stateOf(agent, otherKey);
    if (one.is !== "on" || other.is !== "on") continue;
    if (harmless !== undefined && known(numberSetting(agent.settings, otherKey)) === harmless) continue;

    yield {
      at: keyLocation(one.setting),
      // A template may write only one of them.
      severity: agent.isClosed || agent.isPart ? "error" : "information",
      message: t`${PRODUCTS[agent.product].name} won't start with both \`${key}\` and \`${otherKey}\`. Remove one of them.`,
      related: [{ at: keyLocation(other.setting), message: t`the other setting` }],
    };
  }
}

/** Switches, each with the settings that need it to be on. */
const NEEDED_BY: ByProduct<Readonly<Record<string, readonly string[]>>> = {
  consul: {
    server: [
      "bootstrap_expect",
      "bootstrap",
      "auto_encrypt.allow_tls",
      "primary_gateways",
      "connect.enable_mesh_gateway_wan_federation",
      // Before 2.1, no agent starts with it.
      "feature_gates.bootstrap",
    ],
  },
};

function* unmetNeeds(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  for (const [needed, keys] of Object.entries(NEEDED_BY[agent.product] ?? {})) {
    const { is, setting } = stateOf(agent, needed);
    if (is !== "off" || !agent.isClosed) continue;
    const user = keys.map((key) => stateOf(agent, key)).find((state) => state.is === "on")?.setting;
    if (user === undefined) continue;

    yield {
      at: keyLocation(user),
      severity: mayGetByFlag(agent, needed, fleet) ? "information" : "error",
      message: t`${PRODUCTS[agent.product].name} won't start, because \`${user.key}\` needs \`${needed} = true\`. Set that, or remove \`${user.key}\`.`,
      related: setting === undefined ? [] : [{ at: setting.at, message: t`turned off here` }],
    };
  }
}

/** Whether a command whose config files weren't found has this flag. Those files may be this agent's. */
function mayGetByFlag({ product, isPart }: Agent, key: string, fleet: Fleet): boolean {
  return (
    isPart &&
    fleet.index
      .filter(isIncomplete)
      .some(
        (other) =>
          other.product === product && other.settings.history(key).some(({ from }) => from === "flag"),
      )
  );
}

function isIncomplete({ isClosed }: Agent): boolean {
  return !isClosed;
}

function* missingTlsFiles(agent: Agent): Iterable<RuleReport> {
  const missing = hasRaft(agent.product) ? missingTlsFile(agent) : undefined;
  if (missing === undefined) return;
  yield {
    at: keyLocation(missing.neededBy),
    message: t`\`${missing.neededBy.key}\` can't work without \`${missing.name}\`, and no file of this agent sets that. Add it.`,
  };
}

/** Source: consul agent/config/builder.go, buildTLSConfig. Before 2.1, no agent starts with curves. */
function* curvesOfOldTls(agent: Agent): Iterable<RuleReport> {
  for (const block of ["tls.defaults", "tls.grpc", "tls.https", "tls.internal_rpc"]) {
    const curves = agent.settings.history(`${block}.tls_ecdh_curves`).at(-1);
    const version =
      agent.settings.scalar(`${block}.tls_min_version`) ??
      agent.settings.scalar("tls.defaults.tls_min_version");
    if (curves === undefined || version === undefined || !/^TLSv1_[01]$/.test(String(known(version))))
      continue;
    yield {
      at: keyLocation(curves),
      message: t`Consul won't start, because \`tls_ecdh_curves\` needs a \`tls_min_version\` of "TLSv1_2" or later.`,
      related: [{ at: version.at, message: t`an older one is set here` }],
    };
  }
}

function missingGrpcTlsPort(agent: Agent): RuleReport[] {
  const rest = t`with a certificate and \`ports.grpc\` alone. Use \`ports.grpc_tls\`, or set that to -1 for gRPC without TLS.`;
  return droppedGrpcTls(agent).map((dropped) => droppedReport(agent, dropped, rest));
}

/** A config that says nothing about its cluster is usually the common part of several agents. */
function* missingRole(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  if (agent.product !== "nomad" || !isWhollyInSight(agent)) return;
  if (agent.joins.length === 0 && agent.bootstrapExpect === undefined) return;

  const [block] = ["server", "client"].flatMap((key) => agent.settings.history(key));
  const roles = ["server.enabled", "client.enabled"].map((key) => stateOf(agent, key));
  if (block?.node.kind !== "object" || roles.some(({ is }) => is !== "off")) return;

  yield {
    at: roles.find(({ setting }) => setting !== undefined)?.setting?.at ?? keyLocation(block),
    severity: mayGetByFlag(agent, `${block.key}.enabled`, fleet) ? "information" : "warning",
    message: t`Nomad won't start, because it is neither a server nor a client. Set \`${block.key}.enabled\` to true, unless a flag gives it its role.`,
  };
}

/** The default ports of listeners that share an address. `serf-ports-conflict` compares Consul's LAN and WAN ports. */
const LISTENERS: ByProduct<readonly Readonly<Record<string, number>>[]> = {
  consul: [
    { server: CONSUL.raft.port, serf_lan: CONSUL.gossipPort },
    { server: CONSUL.raft.port, serf_wan: CONSUL.wanPort },
    { http: CONSUL.api.ports.http, https: -1, dns: 8600, grpc: -1 },
  ],
  nomad: [{ http: NOMAD.api.ports.http, rpc: NOMAD.raft.port, serf: NOMAD.gossipPort }],
};

function* sharedPorts(agent: Agent): Iterable<RuleReport> {
  const { product, settings, isServer } = agent;
  const hasOwnAddresses = ["addresses", "serf_lan", "serf_wan"].some((key) => settings.has(key));
  if (!settings.has("ports") || hasOwnAddresses || !isWhollyInSight(agent)) return;
  if (product === "nomad" && isServer !== true) return;

  for (const defaults of LISTENERS[product] ?? []) {
    const listeners = Object.entries(defaults).map(([name, usual]) => {
      const setting = numberSetting(settings, `ports.${name}`);
      return { name, usual, setting, port: effective(setting, usual) ?? -1 };
    });

    for (const { name, usual, setting, port } of listeners) {
      const other = listeners.find((each) => each.name !== name && each.port === port);
      if (setting === undefined || other === undefined || port <= 0 || port === usual) continue;
      yield {
        at: setting.at,
        message: t`${PRODUCTS[product].name} won't start, because \`ports.${other.name}\` is ${String(port)} too. Give each its own port.`,
      };
      return;
    }
  }
}

/** Consul merges the blocks of several files, but not those of one HCL file. */
function* repeatedBlocks(agent: Agent): Iterable<RuleReport> {
  if (agent.product !== "consul" || !isWhollyInSight(agent)) return;

  for (const block of agent.settings.all) {
    const { key, document } = block;
    if (block.node.kind !== "object" || SETTINGS.consul.get(key)?.type !== "block") continue;
    const first = agent.settings.history(key).find((each) => each.document === document);
    if (first === undefined || first === block || /^\s*\{/.test(document.text)) continue;

    yield {
      at: keyLocation(block),
      message: t`Consul won't start with two \`${key}\` blocks in one file. Merge them.`,
      related: [{ at: keyLocation(first), message: t`the first block` }],
    };
  }
}

/** The blocks in which Nomad is known to refuse a setting that is written twice. */
const STRICT_BLOCKS = ["", "server", "client", "ports", "tls"];

function* repeatedSettings(agent: Agent): Iterable<RuleReport> {
  if (agent.product !== "nomad" || !isWhollyInSight(agent)) return;

  const seen = new Map<string, Assignment>();
  for (const setting of agent.settings.all.filter(({ from }) => from === "file")) {
    const { key, node, document } = setting;
    const first = seen.get(key);
    seen.set(key, setting);
    if (first?.document !== document || !("value" in node) || !STRICT_BLOCKS.includes(blockOf(key))) continue;

    // A second block may repeat the settings of the first.
    if ((seen.get(blockOf(key))?.node.span.start ?? -1) > first.node.span.start) continue;
    yield {
      at: keyLocation(setting),
      message: t`Nomad won't start, because \`${key}\` is set twice. Remove one.`,
      related: [{ at: keyLocation(first), message: t`also set here` }],
    };
  }
}
