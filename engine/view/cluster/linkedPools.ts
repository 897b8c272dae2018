/**
 * Relates the two kinds of gossip pool in Consul: the LAN pool of each datacenter, and the WAN pool of all servers. A
 * server is in both, for example as srv-1 at 10.1.0.4:8301 and as srv-1.fra at 10.1.0.4:8302.
 *
 * Given the view of one pool (its member table), these functions find the addresses of the other pools, and tell
 * whether two observed pools belong to one cluster. That is how `observe/cluster` gets from one address to a whole
 * federation.
 */
import type { Address } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { hasWanPool, productOfRole } from "../../base/products.ts";
import { ownDatacenter } from "../members/datacenters.ts";
import { isInPool } from "../members/memberStates.ts";
import { roleOf } from "../members/role.ts";
import { memberRow, type MemberId, type MemberRow, type PoolView } from "../pool/poolView.ts";

export const serversOf = memoize((view: PoolView): readonly MemberRow[] => {
  const ids: MemberId[] = [];
  for (let id = 0; id < view.count; id += 1) if (roleOf(view, id) === "server") ids.push(id);
  return ids.map((id) => memberRow(view, id));
});

/**
 * A key that identifies a server in both its LAN pool and the WAN pool, where its name ends with its datacenter.
 * Prefers the node id to the IP, which may differ between the two pools.
 */
function serverKey({ name, datacenter, tags, ip }: MemberRow): string {
  const wanName = name.endsWith(`.${datacenter}`) ? name : `${name}.${datacenter}`;
  return `${wanName} ${tags["id"] ?? ip}`;
}

/** Whether a WAN pool and a LAN pool have a server in common. */
export function areLinked(wan: PoolView, lan: PoolView): boolean {
  if (wan.info.plane !== "wan" || lan.info.plane !== "lan") return false;
  const keys = new Set(serversOf(wan).map(serverKey));
  return serversOf(lan).some((server) => keys.has(serverKey(server)));
}

/**
 * Where the alive servers of a Consul LAN pool listen for their WAN pool. The asked agent and its side of a merge come first:
 * once the sides part, the other side's servers show another cluster's WAN pool.
 */
export function wanAddressesOf(view: PoolView): Address[] {
  const servers = view.info.plane === "lan" ? serversOf(view) : [];
  const asked = view.reporters[0]?.member ?? -1;
  const side = view.findings
    .flatMap(({ sides = [] }) => sides)
    .find(({ members }) => members.includes(asked));
  const nearness = ({ id }: MemberRow): number =>
    Number(id === asked) + Number(side?.members.includes(id) === true);
  return servers
    .toSorted((a, b) => nearness(b) - nearness(a))
    .flatMap((server) => wanAddressOf(server, Number(server.tags["wan_join_port"])) ?? []);
}

/** A server's WAN gossip address. Undefined if it isn't alive, or if `wanPort` is invalid or is its LAN port. */
export function wanAddressOf(
  { state, ip, port }: Pick<MemberRow, "state" | "ip" | "port">,
  wanPort: number,
): Address | undefined {
  return state === "alive" && isPort(wanPort) && wanPort !== port ? { ip, port: wanPort } : undefined;
}

/** The most datacenters whose LAN pools are observed. Each observed pool costs a thread and some gossip traffic. */
export const DATACENTERS_MAX = 20;

/**
 * Guesses the servers' LAN gossip addresses for each datacenter except that of `lan`. The WAN pool doesn't list them,
 * so this assumes the same offset between LAN and WAN ports as in `lan`, or else Consul's default offset.
 */
export function lanAddressesOf(wan: PoolView, lan: PoolView | undefined): Map<string, Address[]> {
  const own = lan?.info.plane === "lan" ? lan : undefined;
  const [ownServer] = own === undefined ? [] : serversOf(own);
  const portOffset = Number(ownServer?.tags["wan_join_port"]) - Number(ownServer?.port) || 1;
  const servers = serversOf(wan).filter(
    ({ state, datacenter, tags }) =>
      isInPool(state) &&
      hasWanPool(productOfRole(tags["role"]) ?? "serf") &&
      datacenter !== (own && ownDatacenter(own)),
  );
  const addressOf = ({ ip, port, state }: MemberRow): Address[] =>
    state === "alive" && isPort(port - portOffset) ? [{ ip, port: port - portOffset }] : [];
  const datacenters = [...Map.groupBy(servers, ({ datacenter }) => datacenter)].slice(0, DATACENTERS_MAX);
  return new Map(datacenters.map(([name, all]) => [name, all.flatMap(addressOf)]));
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port > 0 && port < 65_536;
}

/** Whether the servers of a LAN pool have no WAN port, as with `ports.serf_wan = -1`. */
export function isWanOff(view: PoolView): boolean {
  const servers = view.info.plane === "lan" ? serversOf(view) : [];
  return servers.length > 0 && servers.every(({ tags }) => tags["wan_join_port"] === undefined);
}

/** Whether all servers are named like `srv-1.fra`, which suggests that the view is of a WAN pool. */
export function hasWanNames(view: PoolView): boolean {
  return serversOf(view).every(({ name, datacenter }) => name.endsWith(`.${datacenter}`));
}

export function hasMeshGateways({
  pools,
}: {
  readonly pools: readonly { readonly view: PoolView }[];
}): boolean {
  return pools.some(({ view }) => view.info.hasMeshGateways === true);
}
