/** `lanekeeper firewall --allow DIR`: takes a cluster's ports from its agent configs. Join addresses never count. */
import { portIn } from "../../base/hostPort.ts";
import { listed, t } from "../../base/message.ts";
import { federationListOf, hasRaft, productNamed, PRODUCTS } from "../../base/products.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { agentName, clusterOf, segmentsOf, type Agent, type GossipProduct } from "../../lint/model/agent.ts";
import type { Fleet } from "../../lint/model/fleet.ts";
import { known } from "../../lint/model/source.ts";
import { isLoopbackHost, isUnspecified } from "../../lint/model/host.ts";
import { hasMeshGateways } from "../../lint/model/lane.ts";
import {
  throughGateways,
  type AllowedSources,
  type FirewallHost,
  type Layout,
  type Listener,
} from "../../remediate/firewall/allow/layout.ts";
import { readFleet } from "./configSource.ts";

export async function readConfigLayout(
  paths: readonly string[],
  sources: AllowedSources,
  product?: GossipProduct,
): Promise<Result<Layout, string>> {
  const fleet = await readFleet(paths);
  return fleet.ok ? layoutOf(fleet.value, sources, product) : fleet;
}

function layoutOf(fleet: Fleet, sources: AllowedSources, product?: GossipProduct): Result<Layout, string> {
  const agents = fleet.agents.filter((agent) => !agent.isDev && agent.product === (product ?? agent.product));
  const [first] = agents;
  if (first === undefined)
    return fail(
      t`No agent's config was found there. Give a folder of configs, or the address of a running agent.`,
    );

  const byDatacenter = groupByDatacenter(agents, sources);
  const names = [...byDatacenter.keys()];
  const obstacle = whyNotOneCluster(agents) ?? askForRanges(names, sources, first.product);
  if (obstacle !== undefined) return fail(obstacle);

  const areFederated = (a: string, b: string): boolean =>
    mayFederate(fleet, byDatacenter.get(a), byDatacenter.get(b));
  const usesGateways = (name: string): boolean => hasMeshGateways({ agents: byDatacenter.get(name) ?? [] });
  const apart = names.flatMap((a, at) =>
    names
      .slice(at + 1)
      .flatMap((b) =>
        areFederated(a, b)
          ? []
          : t`The files don't federate ${a} and ${b}, so no port is opened between them.`,
      ),
  );

  return ok({
    product: productNamed(first.system),
    datacenters: [...byDatacenter].map(([name, own]) => ({
      name,
      listeners: own.flatMap(listenersOf).filter(({ port }) => port > 0),
      hosts: own.filter((agent) => names.length === 1 || clusterOf(agent) === name).flatMap(hostsOf),
    })),
    areFederated: (a, b) => areFederated(a, b) && !usesGateways(a) && !usesGateways(b),
    warnings: [
      ...(hasRaft(first.product) ? apart : []),
      ...(names.some(usesGateways) ? [throughGateways(gatewayPorts(agents))] : []),
      ...aboutPlaceholders(agents),
    ],
  });
}

function whyNotOneCluster(agents: readonly Agent[]): string | undefined {
  const distinct = (key: "product" | "system" | "site"): string[] =>
    [...new Set(agents.map((agent) => agent[key]))].filter((value) => value !== "");

  if (distinct("product").length > 1)
    return t`These files configure ${listed(distinct("product"))}. Choose one with --product.`;
  if (distinct("system").length > 1)
    return t`These files configure ${listed(distinct("system"))}. Name the files of one.`;

  for (const [name, namesakes] of Map.groupBy(agents, clusterOf)) {
    const sites = [...new Set(namesakes.flatMap(({ site }) => site || []))];
    if (sites.length > 1)
      return t`${name ?? t`The pool`} exists in ${listed(sites)}. Name the folder of one environment.`;
  }
  return undefined;
}

/** A config that doesn't name its datacenter, such as a template, counts for each. If none names one, the user does. */
function groupByDatacenter(agents: readonly Agent[], { ranges }: AllowedSources): Map<string, Agent[]> {
  const inFiles = agents.flatMap((agent) => clusterOf(agent) ?? []);
  const names = [inFiles, [...ranges.keys()]].find((each) => each.length > 0) ?? [""];
  return new Map(
    [...new Set(names)].map((name) => [name, agents.filter((agent) => (clusterOf(agent) ?? name) === name)]),
  );
}

/** Configs rarely list every host, and a join address may be another cluster's. */
function askForRanges(
  names: readonly string[],
  { ranges, members }: AllowedSources,
  product: GossipProduct,
): string | undefined {
  if (members.length > 0)
    return t`${listed(members)} ${members.length}{isn't an IP range|aren't IP ranges}. Only a live cluster's members can be named.`;

  const missing = ranges.has("") ? [] : names.filter((name) => !ranges.has(name));
  const unnamed = hasRaft(product) ? "DC=RANGE" : "RANGE";
  const flags = missing.map(
    (name) => `--allow-from ${quoteIfNeeded(name === "" ? unnamed : `${name}=RANGE`)}`,
  );
  return missing.length === 0
    ? undefined
    : t`Configs don't show the address of every member. Add their IP ranges, such as 10.1.0.0/16: ${flags.join(" ")}`;
}

function listenersOf(agent: Agent): Listener[] {
  const { ports, isServer, system } = agent;
  const { gossipPort, wanPort, raft, onlyServersGossip } = PRODUCTS[productNamed(system)];
  const portOf = (service: string) => [...ports.others].find(([, name]) => name === service)?.[0];

  const gossip: Listener = { purpose: "gossip", port: ports.lan ?? gossipPort };
  if (raft === undefined) return [gossip, { purpose: "grpc", port: portOf("gRPC") ?? 0 }];
  if (isServer === false) return onlyServersGossip ? [] : [gossip];
  return [
    gossip,
    ...segmentsOf(agent).map(({ port }): Listener => ({ purpose: "gossip", port: port.value })),
    { purpose: "rpc", port: portOf("RPC") ?? raft.port },
    { purpose: "wanGossip", port: ports.wan ?? wanPort ?? 0 },
  ];
}

function hostsOf(agent: Agent): FirewallHost[] {
  return agent.addresses
    .filter(({ host, isName }) => !isName && !isLoopbackHost(host) && !isUnspecified(host))
    .map(({ host }) => ({ name: agentName(agent), ip: host, isServer: agent.isServer === true }));
}

/** False only if the files show where all joins of both datacenters lead, and none leads to the other. */
function mayFederate(fleet: Fleet, some: readonly Agent[] = [], others: readonly Agent[] = []): boolean {
  const lanesOf = (agents: readonly Agent[]) => [
    ...new Set(agents.flatMap((agent) => fleet.laneOf(agent) ?? [])),
  ];
  const joinsUnknownHost = (agent: Agent): boolean =>
    agent.joins.some(
      (join) => join.list === federationListOf(agent.product) && fleet.ownersOf(join, agent).length === 0,
    );

  const lanes = lanesOf(some);
  const otherLanes = lanesOf(others);
  if (lanes.length === 0 || otherLanes.length === 0 || [...some, ...others].some(joinsUnknownHost))
    return true;
  return lanes.some((lane) => otherLanes.some((other) => fleet.federates(lane, other)));
}

function gatewayPorts(agents: readonly Agent[]): number[] {
  const addresses = agents.flatMap(({ settings }) => settings.list("primary_gateways"));
  return [...new Set(addresses.flatMap(({ value }) => portIn(String(known(value) ?? "")) ?? []))];
}

function aboutPlaceholders(agents: readonly Agent[]): string[] {
  const hidesPort = ({ ports, settings }: Agent): boolean =>
    ports.lan === undefined ||
    ["ports.server", "ports.rpc", "ports.serf_wan"].some((key) => settings.scalar(key)?.known === false);

  const names = agents.filter(hidesPort).map(agentName);
  return names.length === 0
    ? []
    : [t`A placeholder hides a port of ${listed(names)}, so the default port is assumed. Check it.`];
}
