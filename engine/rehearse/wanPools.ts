/**
 * Finds the WAN pools, by who reaches whom. Servers of one LAN pool find each other in the WAN pool by themselves
 * (consul agent/consul/flood.go); servers of two LAN pools need a WAN join.
 */
import { UnionFind } from "../lint/model/collections.ts";
import { isStrayWanJoin, type Fleet } from "../lint/model/fleet.ts";
import { tagValue } from "../serf/tags.ts";
import type { Contact, Pool, SimulatedMember } from "./plan.ts";
import { inSite } from "./pools.ts";

const NAMES_MAX = 3;

/** The same members and contacts, but each WAN member is in its real WAN pool. */
export function apartWanPools(
  members: readonly SimulatedMember[],
  contacts: readonly Contact[],
  fleet: Fleet,
): { readonly members: readonly SimulatedMember[]; readonly contacts: readonly Contact[] } {
  const sides = members.filter(({ pool }) => pool.plane === "wan");
  const links = linksOf(sides, members, contacts, fleet);
  const groups = new Map<number, SimulatedMember[]>();
  sides.forEach((side, index) => {
    const root = links.find(index);
    groups.set(root, [...(groups.get(root) ?? []), side]);
  });
  if (groups.size < 2) return { members, contacts };
  const moved = new Map<SimulatedMember, SimulatedMember>();
  for (const group of groups.values()) {
    const pool = poolOf(group);
    for (const side of group) moved.set(side, { ...side, pool });
  }
  const inPlace = (member: SimulatedMember): SimulatedMember => moved.get(member) ?? member;
  return {
    members: members.map(inPlace),
    contacts: contacts.map((contact) => ({
      ...contact,
      from: inPlace(contact.from),
      to: inPlace(contact.to),
    })),
  };
}

function linksOf(
  sides: readonly SimulatedMember[],
  members: readonly SimulatedMember[],
  contacts: readonly Contact[],
  fleet: Fleet,
): UnionFind {
  const links = new UnionFind(sides.length);
  const index = new Map(sides.map((side, at) => [side, at]));
  // In the simulation each agent has its own address, which leads from its WAN member to its LAN pool.
  const lanPools = new Map(
    members.flatMap(({ pool, address }) => (pool.plane === "lan" ? [[address.ip, pool] as const] : [])),
  );
  const first = new Map<Pool | undefined, number>();
  sides.forEach(({ address }, at) => {
    const lan = lanPools.get(address.ip);
    const mate = first.get(lan);
    if (mate === undefined) first.set(lan, at);
    else links.join(mate, at);
  });
  for (const { from, to } of contacts) {
    const [a, b] = [index.get(from), index.get(to)];
    if (a !== undefined && b !== undefined && !areStrangers(from, to, lanPools, fleet)) links.join(a, b);
  }
  // The settings or a common primary datacenter may say that two LAN pools are joined by hand.
  const leaders = [...first.values()];
  for (const one of leaders)
    for (const other of leaders)
      if (one < other && areFederated(sides[one], sides[other], fleet, lanPools)) links.join(one, other);
  return links;
}

/** Two environments aren't meant to be federated. Two clusters of one name can't be: Consul would take one for the other. */
function areStrangers(
  one: SimulatedMember,
  other: SimulatedMember,
  lanPools: ReadonlyMap<string, Pool>,
  fleet: Fleet,
): boolean {
  if (one.agent !== undefined && other.agent !== undefined && isStrayWanJoin(one.agent, other.agent, fleet))
    return true;
  const isApart = lanPools.get(one.address.ip) !== lanPools.get(other.address.ip);
  return isApart && tagValue(one.tags, "dc") === tagValue(other.tags, "dc");
}

function areFederated(
  one: SimulatedMember | undefined,
  other: SimulatedMember | undefined,
  fleet: Fleet,
  lanPools: ReadonlyMap<string, Pool>,
): boolean {
  if (one === undefined || other === undefined || areStrangers(one, other, lanPools, fleet)) return false;
  const [a, b] = [one.agent, other.agent].map((agent) =>
    agent === undefined ? undefined : fleet.laneOf(agent),
  );
  return a !== undefined && b !== undefined && fleet.federates(a, b);
}

function poolOf(group: readonly SimulatedMember[]): Pool {
  const datacenters = [
    ...new Set(group.flatMap(({ tags }) => tags.flatMap(([key, dc]) => (key === "dc" ? [dc] : [])))),
  ];
  const more = datacenters.length - NAMES_MAX;
  const names = datacenters.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
  const [site = "", ...sites] = new Set(group.flatMap(({ agent }) => agent?.site ?? []));
  return {
    id: `consul|wan|${group[0]?.name ?? ""}`,
    product: "consul",
    plane: "wan",
    // An agent without a datacenter has the title of its LAN pool in its place.
    title: `Consul WAN pool of ${names.replaceAll("Consul pool of ", "")}${sites.length === 0 ? inSite(site) : ""}`,
  };
}
