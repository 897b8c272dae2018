/**
 * Finds Nomad servers that discover each other through Consul: `server_auto_join` joins every server that
 * registers the same service.
 */
import { withoutPort } from "../../base/hostPort.ts";
import { folderOf } from "../fileNames.ts";
import { isNomad, isNomadServer, type Agent } from "./agent.ts";
import type { Fleet } from "./fleet.ts";
import { haveDifferentKeys } from "./gossip.ts";
import { isLoopbackHost } from "./host.ts";
import { isPlaceholderAddress } from "./placeholder.ts";
import { known, type Location } from "./source.ts";

const DEFAULT_ADDRESS = "127.0.0.1:8500";
const DEFAULT_SERVICE = "nomad";

/** A server that registers with Consul and looks for others there. */
export interface Registration {
  readonly agent: Agent;
  /** Equal for servers that ask the same Consul. */
  readonly consul: string;
  /** The Consul agent on the server's machine, if the server uses it and the files describe it. */
  readonly local: Agent | undefined;
  readonly service: string;
  readonly at: Location;
}

export function registrationsOf(fleet: Fleet): Registration[] {
  return fleet.index.filter(isNomadServer).flatMap((agent) => {
    const { cluster, settings } = agent;
    if (cluster.kind === "unknown") return [];
    const block = settings.history("consul").at(-1);
    const address = settings.scalar("consul.address");
    const autoJoin = settings.scalar("consul.server_auto_join");
    const service = settings.scalar("consul.server_service_name");
    const isUnknown = [address, autoJoin, service].some((setting) => setting?.known === false);
    if (block === undefined || isUnknown || String(known(autoJoin)) === "false") return [];
    const consulAddress = String(known(address) ?? DEFAULT_ADDRESS);
    const local = localConsul(agent, consulAddress, fleet);
    const consul = consulOf(consulAddress, local);
    if (consul === undefined) return [];
    const name = String(known(service) ?? DEFAULT_SERVICE);
    return [{ agent, consul, local, service: name, at: address?.at ?? block.entry }];
  });
}

function hostIn(address: string): string {
  return withoutPort(address)
    .replace(/^[a-z]+:\/\//i, "")
    .toLowerCase();
}

/** The Consul agent on the same machine. If the machine is unknown, the only one in the server's folder. */
function localConsul(agent: Agent, address: string, { index }: Fleet): Agent | undefined {
  if (!isLoopbackHost(hostIn(address))) return undefined;
  if (agent.host !== undefined) return index.withKey(consulKeys, `host ${agent.host}`)[0];
  const beside = index.withKey(consulKeys, `folder ${folderOf(agent.home.path)}`);
  return beside.length === 1 ? beside[0] : undefined;
}

function consulKeys({ product, isDev, host, home }: Agent): string[] {
  if (product !== "consul" || isDev) return [];
  return [`folder ${folderOf(home.path)}`, ...(host === undefined ? [] : [`host ${host}`])];
}

/**
 * The Consul behind the address. For the local agent, it is known only if files show the agent's datacenter.
 */
function consulOf(address: string, local: Agent | undefined): string | undefined {
  if (isPlaceholderAddress(address)) return undefined;
  if (!isLoopbackHost(hostIn(address))) return hostIn(address);
  return local === undefined || local.cluster.kind === "unknown"
    ? undefined
    : `datacenter ${local.cluster.name}`;
}

/** Whether the two servers discover each other although they belong to different clusters. */
export function discoverEachOther(one: Registration, other: Registration, fleet: Fleet): boolean {
  if (one.service !== other.service) return false;
  if (one.consul === other.consul) return areApart(one.agent, other.agent, fleet);
  return (
    areFederated(one, other, fleet) &&
    !haveDifferentKeys(one.agent, other.agent) &&
    !areJoined(one.agent, other.agent, fleet) &&
    fleet.clusters.of(one.agent) !== fleet.clusters.of(other.agent)
  );
}

/**
 * A server without a leader asks all datacenters that its own Consul knows. Source: nomad/server.go,
 * bootstrapHandler.
 */
function areFederated({ local: one }: Registration, { local: other }: Registration, fleet: Fleet): boolean {
  const first = one && fleet.laneOf(one);
  const second = other && fleet.laneOf(other);
  return first !== undefined && second !== undefined && fleet.federates(first, second);
}

/**
 * Whether they are separate clusters: in two environments, with different keys, or in regions that no join
 * connects.
 */
function areApart(one: Agent, other: Agent, fleet: Fleet): boolean {
  if (one.cluster.kind === "unknown" || other.cluster.kind === "unknown") return false;
  if (one.site !== other.site) return true;
  if (one.cluster.name === other.cluster.name) return haveDifferentKeys(one, other);
  return !areJoined(one, other, fleet);
}

/** Whether a server of either one's region joins a server of the other's. */
function areJoined(one: Agent, other: Agent, fleet: Fleet): boolean {
  const regions = [regionOf(one), regionOf(other)];
  const isInvolved = (agent: Agent): boolean =>
    isNomad(agent) &&
    agent.isServer === true &&
    agent.cluster.kind !== "unknown" &&
    regions.includes(regionOf(agent));
  return fleet.index
    .filter(isNomad)
    .filter(isInvolved)
    .some((server) => {
      const targets = server.joins.flatMap((join) => fleet.ownersOf(join, server));
      return targets.some((target) => isInvolved(target) && regionOf(target) !== regionOf(server));
    });
}

function regionOf({ cluster }: Agent): string {
  return cluster.kind === "unknown" ? "" : cluster.name;
}
