/** Turns a draft's settings into an `Agent`, with the defaults of its product. */
import { portIn } from "../../base/hostPort.ts";
import { unreachable } from "../../base/assert.ts";
import { CONSUL, NOMAD, PRODUCTS, SERF } from "../../base/products.ts";
import { RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import type { Agent, AgentAddress, AgentPorts } from "../model/agent.ts";
import { Assignments, type Assignment } from "../model/assignments.ts";
import { autoJoinOf } from "../model/autoJoin.ts";
import type { AgentDraft } from "../model/draft.ts";
import { readGossipKey } from "../model/gossipKey.ts";
import type { Join } from "../model/join.ts";
import { known, type Located } from "../model/source.ts";
import { withIntendedSettings } from "../settings/names.ts";
import { RING_PORTS } from "./memberlist.ts";
import {
  clusterName,
  effective,
  hostAddress,
  joinsOf,
  literalAddress,
  nameAddress,
  numberSetting,
  portBehind,
  ringJoinsOf,
  switchSetting,
  textSetting,
} from "./settings.ts";

export function readAgent(written: AgentDraft, site: string): Agent {
  const draft = { ...written, assignments: withIntendedSettings(written.product, written.assignments) };
  switch (draft.product) {
    case "consul":
      return readConsul(draft, site);
    case "nomad":
      return readNomad(draft, site);
    case "serf":
      return readSerf(draft, site);
    case "memberlist":
      return readMemberlistAgent(draft, site);
    default:
      return unreachable(draft.product);
  }
}

type OfProduct = Partial<Agent> & Pick<Agent, "cluster" | "joins" | "ports" | "addresses" | "settings">;

/** All agents have their fields in one order, which keeps the rules' loops over them fast. */
function agentOf(draft: AgentDraft, site: string, own: OfProduct): Agent {
  const { id, product, system, files, home, nameScope, host, mounts } = draft;
  const { version, namespace, isPart, isInstalledWithoutLabel = false } = draft;
  const { isClosed = draft.isClosed, isDev = false, hasKeyElsewhere = false, cluster, isServer } = own;
  const { serverSetting, segment, partition, nodeName, nodeId, bootstrap, bootstrapExpect, primary } = own;
  const { joins, key, ports, addresses, settings } = own;
  // prettier-ignore
  return {
    id, product, system, files, home, isClosed, isDev, site, nameScope, host, cluster, isServer, serverSetting, segment,
    partition, nodeName, nodeId, bootstrap, bootstrapExpect, primary, joins, key, hasKeyElsewhere, ports, addresses,
    mounts, settings, namespace, isInstalledWithoutLabel, isPart, version,
  };
}

const DEFAULT_DATACENTER = "dc1";

/** Source: consul agent/config/default.go, builder.go. */
function readConsul(draft: AgentDraft, site: string): Agent {
  const settings = new Assignments(draft.assignments);
  const isClosed = draft.isClosed && !usesAutoConfig(settings);
  const isDev = known(switchSetting(settings, "dev")) === true;
  const serverSetting = switchSetting(settings, "server");
  const nodeName = textSetting(settings, "node_name");

  return agentOf(draft, site, {
    isClosed,
    isDev,
    cluster: clusterName(textSetting(settings, "datacenter"), isClosed, DEFAULT_DATACENTER, (name) =>
      name.toLowerCase(),
    ),
    isServer: isDev || effective(serverSetting, draft.isClosed ? false : undefined),
    serverSetting,
    segment: textSetting(settings, "segment"),
    partition: textSetting(settings, "partition"),
    nodeName,
    nodeId: textSetting(settings, "node_id"),
    bootstrap: switchSetting(settings, "bootstrap"),
    bootstrapExpect: numberSetting(settings, "bootstrap_expect"),
    primary: textSetting(settings, "primary_datacenter") ?? textSetting(settings, "acl_datacenter"),
    joins: [
      ...joinsOf(settings, "retry_join", "lan"),
      ...joinsOf(settings, "start_join", "lan"),
      ...oldAutoJoins(settings),
      ...joinsOf(settings, "retry_join_wan", "wan"),
      ...joinsOf(settings, "start_join_wan", "wan"),
    ],
    key: readGossipKey(settings.scalar("encrypt")),
    hasKeyElsewhere:
      (settings.has("disable_keyring_file") &&
        String(known(settings.scalar("disable_keyring_file"))) !== "false") ||
      ["keyring_file", "encrypt_key"].some((key) => settings.has(key)) ||
      hasKeyring(draft),
    ports: portsOf(settings),
    addresses: [...addressesOf(settings, draft), ...nameAddress(nodeName, draft.nameScope)],
    settings,
  });
}

/**
 * A client with `auto_config` gets datacenter, gossip key, join list and more from the servers that it asks
 * when it starts. Source: agent/auto-config/config_translate.go, translateConfig.
 */
function usesAutoConfig(settings: Assignments): boolean {
  return effective(switchSetting(settings, "auto_config.enabled"), false) !== false;
}

function hasKeyring({ mounts }: AgentDraft): boolean {
  return mounts.some(({ from }) => /keyring|\/serf(?:\/|$)/.test(from));
}

const OTHER_PORTS = [
  ["RPC", "ports.server", CONSUL.raft.port],
  ["HTTP", "ports.http", CONSUL.api.ports.http],
  ["HTTPS", "ports.https", CONSUL.api.ports.https],
  ["gRPC", "ports.grpc", 8502],
  ["gRPC TLS", "ports.grpc_tls", 8503],
  ["DNS", "ports.dns", 8600],
] as const;

function portsOf(settings: Assignments): AgentPorts {
  const port = (key: string, usual: number): number | undefined =>
    effective(numberSetting(settings, key), usual);
  const others = new Map<number, string>();
  for (const [name, key, usual] of OTHER_PORTS) {
    const number = port(key, usual);
    if (number !== undefined) others.set(number, name);
  }
  return {
    lan: port("ports.serf_lan", CONSUL.gossipPort),
    wan: port("ports.serf_wan", CONSUL.wanPort),
    others,
  };
}

const ADDRESS_KEYS: readonly (readonly [string, AgentAddress["plane"]])[] = [
  ["advertise_addr", "both"],
  ["advertise_addr_ipv4", "both"],
  ["advertise_addr_ipv6", "both"],
  ["advertise_addrs.serf_lan", "lan"],
  ["advertise_addrs.serf_wan", "wan"],
  ["advertise_addr_wan", "wan"],
  ["advertise_addr_wan_ipv4", "wan"],
  ["advertise_addr_wan_ipv6", "wan"],
  ["bind_addr", "both"],
  ["serf_lan", "lan"],
  ["serf_lan_bind", "lan"],
  ["serf_wan", "wan"],
  ["serf_wan_bind", "wan"],
];

function addressesOf(settings: Assignments, draft: AgentDraft): AgentAddress[] {
  const given = ADDRESS_KEYS.filter(([key]) => settings.has(key));
  const written = given.flatMap(([key, plane]) => literalAddress(settings.scalar(key), plane));
  return [...written, ...draft.names, ...hostAddress(draft.host, draft.home)];
}

/**
 * The blocks of Consul before 1.0, such as `retry_join_ec2 { tag_key = … }`. Source:
 * agent/config/deprecated.go.
 */
const OLD_BLOCKS: readonly (readonly [string, string])[] = [
  ["retry_join_ec2", "aws"],
  ["retry_join_azure", "azure"],
  ["retry_join_gce", "gce"],
];

function oldAutoJoins(settings: Assignments): Join[] {
  const old = [...settings.keys()].filter((key) => key.startsWith("retry_join_"));
  if (old.length === 0) return [];
  return OLD_BLOCKS.flatMap(([block, provider]) => {
    const keys = old.filter((key) => key.startsWith(`${block}.`));
    const first = settings.history(block)[0] ?? settings.history(keys[0] ?? "")[0];
    if (first === undefined || keys.length === 0) return [];
    const values = keys.map((key) => [key.slice(block.length + 1), settings.scalar(key)] as const);
    const pairs = values.map(
      ([name, value]) => [name, value?.known === false ? value.text : String(value?.value ?? "")] as const,
    );
    const isTemplate = values.some(([, value]) => value?.known === false);
    const autoJoin = autoJoinOf([["provider", provider], ...pairs], isTemplate);
    const { at, entry, written, from } = first;
    const source = from === "flag" ? from : "setting";
    const target = { kind: "autoJoin", autoJoin } as const;
    return [{ at, entry, written, list: "lan", source, text: autoJoin.selector, inList: undefined, target }];
  });
}

const DEFAULT_REGION = "global";

/** Source: nomad command/agent/config.go. */
function readNomad(draft: AgentDraft, site: string): Agent {
  const settings = new Assignments(withoutReplaced(draft.assignments));
  const isDev = known(switchSetting(settings, "dev")) === true;
  const serverSetting = switchSetting(settings, "server.enabled");
  const name = textSetting(settings, "name");

  return agentOf(draft, site, {
    isDev,
    cluster: clusterName(textSetting(settings, "region"), isWhole(draft, settings), DEFAULT_REGION),
    isServer: isDev || effective(serverSetting, draft.isClosed || settings.has("client") ? false : undefined),
    serverSetting,
    nodeName: name,
    bootstrapExpect: numberSetting(settings, "server.bootstrap_expect"),
    primary: textSetting(settings, "server.authoritative_region"),
    joins: [
      ...[
        "server.server_join.retry_join",
        "server.server_join.start_join",
        "server.retry_join",
        "server.start_join",
      ].flatMap((key) => joinsOf(settings, key, "lan")),
      ...["client.server_join.retry_join", "client.server_join.start_join", "client.servers"].flatMap((key) =>
        joinsOf(settings, key, "rpc"),
      ),
    ],
    key: readGossipKey(settings.scalar("server.encrypt")),
    hasKeyElsewhere: settings.has("encrypt") || draft.mounts.some(({ from }) => from.includes("keyring")),
    ports: {
      lan: effective(
        numberSetting(settings, "ports.serf"),
        portBehind(settings.scalar("advertise.serf")) ?? NOMAD.gossipPort,
      ),
      wan: undefined,
      others: new Map([
        [
          effective(numberSetting(settings, "ports.http"), NOMAD.api.ports.http) ?? NOMAD.api.ports.http,
          "HTTP",
        ],
        [effective(numberSetting(settings, "ports.rpc"), NOMAD.raft.port) ?? NOMAD.raft.port, "RPC"],
      ]),
    },
    addresses: [...nomadAddresses(settings, draft), ...nameAddress(name, draft.nameScope)],
    settings,
  });
}

/** Whether a missing `region` means the default. A file that enables a server or client would also name its region. */
function isWhole(draft: AgentDraft, settings: Assignments): boolean {
  const starts = ["server.enabled", "client.enabled"].some(
    (key) => known(switchSetting(settings, key)) === true,
  );
  const isTemplate = [...settings.keys()].some((key) =>
    settings.history(key).some(({ node }) => node.kind === "unknown"),
  );
  return draft.isClosed || (starts && !isTemplate);
}

function nomadAddresses(settings: Assignments, draft: AgentDraft): AgentAddress[] {
  return [
    ...literalAddress(settings.scalar("advertise.serf"), "both"),
    ...literalAddress(settings.scalar("advertise.rpc"), "both"),
    ...literalAddress(settings.scalar("addresses.serf"), "both"),
    ...literalAddress(settings.scalar("bind_addr"), "both"),
    ...draft.names,
    ...hostAddress(draft.host, draft.home),
  ];
}

/** A later `server_join` block replaces an earlier one, with all its lists. */
function withoutReplaced(assignments: readonly Assignment[]): Assignment[] {
  return ["server.server_join", "client.server_join"].reduce<Assignment[]>(
    (kept, block) => {
      const isBlock = ({ key, from }: Assignment): boolean => from === "file" && key === block;
      const last = kept.findLastIndex(isBlock);
      return kept.filter(
        ({ key, from }, index) => from !== "file" || index >= last || !key.startsWith(`${block}.`),
      );
    },
    [...assignments],
  );
}

/** Source: serf cmd/serf/command/agent/config.go. */
function readSerf(draft: AgentDraft, site: string): Agent {
  const settings = new Assignments(draft.assignments);
  const nodeName = textSetting(settings, "node_name");

  return agentOf(draft, site, {
    cluster: clusterName(clusterTag(settings), draft.isClosed, undefined),
    // Serf's members are all alike.
    isServer: true,
    nodeName,
    joins: [...joinsOf(settings, "start_join", "lan"), ...joinsOf(settings, "retry_join", "lan")],
    key: readGossipKey(settings.scalar("encrypt_key")),
    hasKeyElsewhere: settings.has("keyring_file") || settings.has("encrypt"),
    ports: {
      lan:
        portBehind(settings.scalar("advertise")) ??
        portBehind(settings.scalar("bind")) ??
        PRODUCTS[draft.product].gossipPort,
      wan: undefined,
      others: new Map([[portBehind(settings.scalar("rpc_addr")) ?? SERF.rpcPort, "RPC"]]),
    },
    addresses: [
      ...literalAddress(settings.scalar("advertise"), "both"),
      ...literalAddress(settings.scalar("bind"), "both"),
      ...draft.names,
      ...hostAddress(draft.host, draft.home),
      ...nameAddress(nodeName, draft.nameScope),
    ],
    settings,
  });
}

const CLUSTER_TAGS = ["datacenter", "dc", "cluster", "env", "region"];

/** Serf has no name for a cluster, so people put one into a tag. */
function clusterTag(settings: Assignments): Located<string> | undefined {
  for (const tag of CLUSTER_TAGS) {
    const setting = textSetting(settings, `tags.${tag}`);
    if (setting !== undefined) return setting;
  }
  return undefined;
}

/** Source: dskit kv/memberlist/memberlist_client.go. */
function readMemberlistAgent(draft: AgentDraft, site: string): Agent {
  const settings = new Assignments(draft.assignments);
  const nodeName = textSetting(settings, "node_name");
  return agentOf(draft, site, {
    cluster: clusterName(textSetting(settings, "cluster_label"), false, undefined),
    isServer: true,
    nodeName,
    joins: ["join_members", "rejoin_seed_nodes"].flatMap((key) => ringJoinsOf(settings, key)),
    ports: draft.system === "alertmanager" ? alertmanagerPorts(settings) : ringPorts(draft, settings),
    addresses: [
      ...literalAddress(settings.scalar("advertise_addr"), "both"),
      ...settings.list("bind_addr").flatMap(({ value }) => literalAddress(value, "both")),
      ...draft.names,
      ...hostAddress(draft.host, draft.home),
      ...nameAddress(nodeName, draft.nameScope),
    ],
    settings,
  });
}

function ringPorts(draft: AgentDraft, settings: Assignments): AgentPorts {
  const others = new Map<number, string>();
  for (const [key, { service, usual }] of RING_PORTS) {
    const setting = numberSetting(settings, key);
    const port =
      setting === undefined && RING_SYSTEMS.includes(draft.system) ? usual(draft.system) : known(setting);
    if (port !== undefined) others.set(port, service);
  }

  const lan = effective(numberSetting(settings, "bind_port"), PRODUCTS[draft.product].gossipPort);
  return { lan, wan: undefined, others };
}

/** Its gossip port is part of `--cluster.listen-address`. If that has moved, the HTTP port may have too. */
function alertmanagerPorts(settings: Assignments): AgentPorts {
  const { gossipPort, httpPort } = PRODUCTS.alertmanager;
  const address = effective(textSetting(settings, "bind_addr"), `:${gossipPort}`);
  const lan = portIn(address ?? "") || undefined;

  const isUsual = lan === gossipPort && httpPort !== undefined;
  return { lan, wan: undefined, others: new Map(isUsual ? [[httpPort, "HTTP"]] : []) };
}
