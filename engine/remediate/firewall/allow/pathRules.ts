/** Narrows a cluster's openings to one path: its hosts, its ports, and its direction. */
import { rangesContain, type Cidr } from "../../../base/address.ts";
import { listed, t } from "../../../base/message.ts";
import { PRODUCTS } from "../../../base/products.ts";
import { HERE, isOneWay, type ClosedPath, type PathTraffic } from "../../../view/kinds/closedPath.ts";
import { coverAddresses } from "../cidrs.ts";
import { lineText } from "../plainText.ts";
import type { FirewallHost, Layout, Listener } from "./layout.ts";
import { widest, type Opening } from "./openings.ts";

/** Hosts at one end that need the same rules. */
export interface EndGroup {
  readonly end: "near" | "far";
  readonly hosts: readonly FirewallHost[];
  readonly datacenters: readonly string[];
  readonly openings: readonly Opening[];
}

const PURPOSES: Readonly<Record<PathTraffic, readonly Listener["purpose"][]>> = {
  udp: ["gossip"],
  tcp: ["gossip"],
  gossip: ["gossip"],
  rpc: ["rpc"],
  wan: ["wanGossip", "rpc"],
};

export function groupsOnPath(
  path: ClosedPath,
  layout: Layout,
  all: readonly Opening[],
  watchers: readonly Cidr[],
): EndGroup[] {
  const { traffic, to } = path;
  // Nomad's regions meet in its only pool.
  const isAcrossRegions = traffic === "wan" && PRODUCTS[layout.product].onlyServersGossip;
  const carrying = all
    .filter(({ purpose }) => isAcrossRegions || PURPOSES[traffic].includes(purpose))
    .map((opening) =>
      traffic === "udp" || traffic === "tcp" ? { ...opening, protocols: [traffic] } : opening,
    );

  const hosts = layout.datacenters.flatMap((datacenter) => datacenter.hosts);
  const fromEnd = (end: FirewallHost["end"], { from }: Opening): Cidr[] =>
    coverAddresses(
      hosts.flatMap((host) => (host.end === end && rangesContain(from, host.ip) ? host.ip : [])),
    );

  // A closed port shuts out all who need it, also those of which no problem tells.
  const isOpenToAll = to.length === 0 && traffic !== "wan";
  const near = groupsAt("near", layout, carrying, (opening) =>
    isOpenToAll ? opening.from : widest([...fromEnd("far", opening), ...watchers]),
  );
  return isOneWay(path)
    ? near
    : [...near, ...groupsAt("far", layout, carrying, (each) => fromEnd("near", each))];
}

function groupsAt(
  end: EndGroup["end"],
  { datacenters }: Layout,
  all: readonly Opening[],
  sourcesOf: (opening: Opening) => readonly Cidr[],
): EndGroup[] {
  const narrowed = all
    .map((opening) => ({ ...opening, from: sourcesOf(opening) }))
    .filter(({ from }) => from.length > 0);

  const kinds = datacenters.flatMap(({ name, hosts }) =>
    [
      ...Map.groupBy(
        hosts.filter((host) => host.end === end),
        ({ isServer }) => isServer,
      ),
    ].map(([isServer, own]) => ({
      name,
      hosts: own,
      openings: narrowed.filter(
        ({ datacenter, to }) => datacenter === name && (to === "members" || isServer),
      ),
    })),
  );

  const alike = Map.groupBy(
    kinds.filter(({ openings }) => openings.length > 0),
    ({ openings }) => JSON.stringify(openings.map(({ ports, protocols, from }) => [ports, protocols, from])),
  );
  return [...alike.values()].map((some) => ({
    end,
    hosts: [...new Map(some.flatMap(({ hosts }) => hosts).map((host) => [host.name, host])).values()],
    datacenters: [...new Set(some.map(({ name }) => name))],
    openings: some[0]?.openings ?? [],
  }));
}

/** `Open UDP port 8301 on web-2`, or `Open ports 8300 and 8302 between ams and nyc`. */
export function pathTitle(path: ClosedPath, groups: readonly EndGroup[]): string {
  const openings = groups.flatMap((group) => group.openings);
  const ports = [...new Set(openings.flatMap((opening) => opening.ports))].sort((a, b) => a - b);
  const [protocol = "", other] = new Set(openings.flatMap(({ protocols }) => protocols));
  const numbers = t`${ports.length}{port|ports} ${listed(ports.map(String), 4)}`;
  const what = other === undefined ? `${protocol.toUpperCase()} ${numbers}` : numbers;

  const near = endText(path.at, groups, "near");
  if (path.to.includes(HERE)) return t`Open ${what} on ${near} for this machine`;
  return path.to.length === 0
    ? t`Open ${what} on ${near}`
    : t`Open ${what} between ${near} and ${endText(path.to, groups, "far")}`;
}

function endText(names: readonly string[], groups: readonly EndGroup[], end: EndGroup["end"]): string {
  const own = groups.filter((group) => group.end === end);
  if (names.length === 0) return t`all members`;

  const isDatacenter = own.some(({ datacenters }) => names.some((name) => datacenters.includes(name)));
  return isDatacenter
    ? t`the servers of ${listed(names.map((name) => lineText(name, 64)))}`
    : t`${listed(own.flatMap(({ hosts }) => hosts.map(({ name }) => lineText(name, 64))))}`;
}

const HOSTS_NAMED_MAX = 5;

/** `web-2 (10.1.0.12)`. A long list says what its hosts have in common. */
export function hostsOf({ hosts, datacenters, end }: EndGroup): string {
  if (hosts.length <= HOSTS_NAMED_MAX)
    return t`${listed(
      hosts.map(({ name, ip }) => `${lineText(name, 64)} (${ip})`),
      HOSTS_NAMED_MAX,
    )}`;

  const kind = hosts.every(({ isServer }) => isServer) ? t`servers` : t`members`;
  const all = end === "far" ? t`the ${hosts.length} other ${kind}` : t`the ${hosts.length} ${kind}`;
  const places = datacenters.filter((name) => name !== "").map((name) => lineText(name, 64));
  return places.length === 0 ? all : t`${all} of ${listed(places)}`;
}
