/** GM604: two agents claim one gossip address. */
import { addTo } from "../../base/collections.ts";
import { msg, t } from "../../base/message.ts";
import { clusterOf, gossips, isNomad, type Agent, type AgentAddress } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { haveDifferentKeys, ownWanIp, reachableIp } from "../model/gossip.ts";
import { isLinkLocal } from "../model/host.ts";
import { known, type Known } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const gossipAddressReused: Rule = {
  code: "GM604",
  id: "gossip-address-reused",
  summary: msg`Two agents have the same gossip address`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    yield* addressesOfOthers(fleet);
    const earlier = new Map<string, Claim[]>();
    for (const claim of fleet.index.sharing(endpointsOf).flatMap(claimsOf)) {
      const endpoint = endpointOf(claim);
      const others = (earlier.get(endpoint) ?? []).filter((other) => isSameEndpoint(other, claim));
      const first = others.find((other) => claim.pool === "LAN" && areApart(other, claim, fleet));
      addTo(earlier, endpoint, claim);
      if (first === undefined) {
        yield* withinCluster(claim, others, fleet);
        continue;
      }
      yield {
        at: claim.ip.at,
        message: t`${claim.ip.value}:${claim.port} is also the LAN gossip address of ${nameOf(first)} in ${clusterText(first)} (${fleet.describe(first.ip.at)}). Members that remember it can merge the two. Use another address.`,
        related: [{ at: first.ip.at, message: t`the same address in ${clusterText(first)}` }],
      };
    }
  },
};

/** Only a warning, because the files may be alternatives for one machine. Those of a server and a client often are. */
function* withinCluster(
  { agent, ip, port, pool }: Claim,
  others: readonly Claim[],
  fleet: Fleet,
): Iterable<RuleReport> {
  const twin = others.find(
    (other) =>
      other.agent.isServer === agent.isServer &&
      known(other.agent.nodeName) !== known(agent.nodeName) &&
      (fleet.clusters.relation(other.agent, agent).certainty === "certain" ||
        (pool === "WAN" && clusterOf(other.agent) !== clusterOf(agent))),
  );
  if (twin === undefined) return;

  yield {
    at: ip.at,
    severity: "warning",
    message: t`${ip.value}:${port} is also the ${pool} gossip address of ${nameOf(twin)} (${fleet.describe(twin.ip.at)}). Other members can reach only one of the two. Give each agent its own address.`,
    related: [{ at: twin.ip.at, message: t`the same address` }],
  };
}

/** Compares the addresses that agents in containers advertise with those that their platform assigns. */
function* addressesOfOthers(fleet: Fleet): Iterable<RuleReport> {
  const agents = fleet.index.filter(hasContainerAddress);
  const byContainerIp = new Map<string, Agent>();
  for (const agent of agents)
    for (const { host, scope } of agent.addresses.filter(isContainerIp))
      byContainerIp.set(`${scope}|${host}`, agent);

  for (const agent of agents) {
    const own = agent.addresses.find(isContainerIp);
    if (own === undefined || agent.isDev) continue;

    for (const { host, isName, scope, at } of agent.addresses) {
      const other = isName || scope !== "" ? undefined : byContainerIp.get(`${own.scope}|${host}`);
      const endpoint = other?.addresses.find((address) => address.host === host && address.scope !== "")?.at;
      const isOwn = agent.addresses.some((address) => address.host === host && address.scope !== "");
      if (isOwn || endpoint === undefined) continue;

      yield {
        at,
        message: t`${host} is the address of another agent's container (${fleet.describe(endpoint)}); this one has ${own.host}, so other members contact the wrong agent.`,
        related: [{ at: endpoint, message: t`the container with ${host}` }],
      };
    }
  }
}

function isContainerIp({ isName, scope }: AgentAddress): boolean {
  return !isName && scope !== "";
}

function hasContainerAddress({ addresses }: Agent): boolean {
  return addresses.some(isContainerIp);
}

interface Claim {
  readonly agent: Agent;
  readonly cluster: string | undefined;
  readonly ip: Known<string>;
  readonly port: number;
  readonly pool: "LAN" | "WAN";
}

function claimsOf(agent: Agent): Claim[] {
  const { product, isDev, ports } = agent;
  if (product === "memberlist" || !gossips(agent) || isDev) return [];

  const claim = (pool: Claim["pool"], ip: Known<string> | undefined, port = -1): Claim[] =>
    ip === undefined || port < 0 || isLinkLocal(ip.value)
      ? []
      : [{ agent, cluster: clusterOf(agent), ip, port, pool }];
  return [...claim("LAN", reachableIp(agent), ports.lan), ...claim("WAN", ownWanIp(agent), ports.wan)];
}

function endpointOf({ pool, ip, port }: Claim): string {
  return `${pool} ${ip.value} ${port}`;
}

function endpointsOf(agent: Agent): string[] {
  return claimsOf(agent).map(endpointOf);
}

/** Two Compose projects or namespaces have separate networks, so their addresses may be equal. */
function isSameEndpoint(one: Claim, other: Claim): boolean {
  return (
    one.ip.value === other.ip.value &&
    one.port === other.port &&
    one.agent.site === other.agent.site &&
    one.agent.nameScope === other.agent.nameScope
  );
}

function areApart(one: Claim, other: Claim, fleet: Fleet): boolean {
  // All regions of Nomad are one pool.
  if ([one, other].some(({ agent, cluster }) => cluster === undefined || isNomad(agent))) return false;
  if (one.agent.product !== other.agent.product || one.cluster !== other.cluster) return true;
  // With the same name, they are two clusters only if no join connects them and their keys differ.
  return fleet.laneOf(one.agent) !== fleet.laneOf(other.agent) && haveDifferentKeys(one.agent, other.agent);
}

function nameOf({ agent }: Claim): string {
  return known(agent.nodeName) ?? agent.files[0] ?? t`an agent`;
}

function clusterText({ agent, cluster = "" }: Claim): string {
  return agent.product === "consul" ? t`datacenter "${cluster}"` : t`Serf cluster "${cluster}"`;
}
