/** Finds the cluster at the other end of a join, by the best evidence that the files have. */
import { addTo, memoize } from "../../base/collections.ts";
import { clusterOf, type Agent } from "../model/agent.ts";
import type { NameRecord } from "../model/facts.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { foreignNamespaceOf, namespaceIn } from "../model/namespaces.ts";
import { siteOf } from "../model/site.ts";
import type { JoinDestination } from "./crossing.ts";
import { rivalsForSeed } from "./sharedSeeds.ts";

/** For each machine that the join reaches, whose it may be. A machine may be the joiner's own cluster's. */
export function destinationsOf(join: Join, agent: Agent, fleet: Fleet): JoinDestination[][] {
  const described = fleet
    .machinesOf(join, agent)
    .map((owners) => owners.filter(({ product }) => product === agent.product))
    .filter(({ length }) => length > 0);
  if (described.length > 0) {
    // An agent of an unknown datacenter is still in only one, so two that join it can't both be right.
    const isUnnamed = described.flat().every((owner) => clusterOf(owner) === undefined);
    const rivals = isUnnamed ? bySeed(join, agent, fleet) : [];
    return [
      ...described.map((owners) => owners.map((owner) => byAddress(join, owner))),
      ...rivals.filter(({ name }) => name !== clusterOf(agent)).map((rival) => [rival]),
    ];
  }

  const named =
    agent.product === "memberlist"
      ? undefined
      : (byDnsName(join, agent, fleet) ?? byInventory(join, agent, fleet));
  return named === undefined ? bySeed(join, agent, fleet).map((rival) => [rival]) : [[named]];
}

function bySeed(join: Join, agent: Agent, fleet: Fleet): JoinDestination[] {
  const evidence = join.target.kind === "host" ? "seed" : "selector";
  return rivalsForSeed(join, agent, fleet).map((use) => ({
    ...inClusterOf(use.agent),
    evidence,
    at: use.join.at,
  }));
}

function inClusterOf(other: Agent): Pick<JoinDestination, "other" | "name" | "site"> {
  return { other, name: clusterOf(other), site: other.site };
}

function byAddress({ target }: Join, owner: Agent): JoinDestination {
  const address = owner.addresses.find(({ host }) => target.kind === "host" && host === target.host);
  return { ...inClusterOf(owner), evidence: "address", at: address?.at ?? owner.home };
}

function byDnsName(join: Join, agent: Agent, fleet: Fleet): JoinDestination | undefined {
  const name = agent.product === "consul" ? datacenterIn(join) : undefined;
  if (name !== undefined)
    return { other: undefined, name, site: agent.site, evidence: "dnsName", at: join.at };

  const other = namespaceIn(join) === undefined ? undefined : foreignNamespaceOf(join, agent, fleet)?.other;
  return other && { ...inClusterOf(other), evidence: "dnsName", at: other.home };
}

/** `dc2` of `web.node.dc2.consul` or `consul.service.dc2.consul`. */
export function datacenterIn({ target }: Join): string | undefined {
  return target.kind === "host"
    ? /\.(?:node|service)\.([a-z0-9_-]+)\.consul$/.exec(`.${target.host}`)?.[1]
    : undefined;
}

/** Environments may reuse addresses, so one counts only if the joiner's inventory lacks it, and a single other has it. */
function byInventory(join: Join, agent: Agent, fleet: Fleet): JoinDestination | undefined {
  const { target } = join;
  const { sites, byHost } = inventoriesOf(fleet.records);
  if (target.kind !== "host" || !sites.has(agent.site) || !fleet.contacts.meansOneMachine(join, agent, agent))
    return undefined;

  const records = byHost.get(target.host) ?? [];
  const [record] = records;
  if (record === undefined || records.some(({ ip }) => ip !== record.ip)) return undefined;
  // A name that only another inventory has may mean something else here.
  if (target.isName && records.every(({ site }) => site !== "")) return undefined;

  const [site, ...more] = new Set(byHost.get(record.ip)?.flatMap((each) => each.site || []));
  if (site === undefined || site === agent.site || more.length > 0) return undefined;

  const lanes = fleet.lanes.filter((lane) => lane.site === site && lane.product === agent.product);
  const other = (lanes.find(({ name }) => name === clusterOf(agent)) ?? lanes[0])?.agents[0];
  return other && { ...inClusterOf(other), evidence: "inventory", at: record.at };
}

/** The environments that have an inventory, and all records by name and by address. */
export const inventoriesOf = memoize((records: readonly NameRecord[]) => {
  const sites = new Set<string>();
  const byHost = new Map<string, (NameRecord & { site: string })[]>();
  for (const record of records) {
    const site = siteOf(record.at.path, new Set());
    if (site !== "") sites.add(site);
    for (const host of [record.name, record.ip]) addTo(byHost, host, { ...record, site });
  }
  return { sites, byHost };
});
