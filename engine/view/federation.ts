/** Which observed pools belong together: a WAN pool, and the LAN pools whose servers are in it. */
import { roleOf } from "./role.ts";
import { memberRow, type MemberId, type MemberRow, type PoolView } from "./view.ts";

function serversOf(view: PoolView): MemberRow[] {
  const ids: MemberId[] = [];
  for (let id = 0; id < view.count; id += 1) if (roleOf(view, id) === "server") ids.push(id);
  return ids.map((id) => memberRow(view, id));
}

/**
 * The same for a server in its LAN pool and in the WAN pool, where its name ends with its datacenter. Its two
 * addresses may differ, so the node id comes first.
 */
export function serverKey({ name, datacenter, tags, ip }: MemberRow): string {
  const wanName = name.endsWith(`.${datacenter}`) ? name : `${name}.${datacenter}`;
  return `${wanName} ${tags["id"] ?? ip}`;
}

export function areLinked(wan: PoolView, lan: PoolView): boolean {
  if (wan.info.poolType !== "wan" || lan.info.poolType !== "lan") return false;
  const keys = new Set(serversOf(wan).map(serverKey));
  return serversOf(lan).some((server) => keys.has(serverKey(server)));
}

/** Those of `others` that are in one federation with `view`. Without the WAN pool, there are none. */
export function federatedWith(view: PoolView, others: readonly PoolView[]): PoolView[] {
  const wan = view.info.poolType === "wan" ? view : others.find((other) => areLinked(other, view));
  return wan === undefined ? [] : others.filter((other) => other === wan || areLinked(wan, other));
}

/** Where the alive servers of a Consul LAN pool listen for their WAN pool. */
export function wanAddressesOf(view: PoolView): { readonly ip: string; readonly port: number }[] {
  return (view.info.poolType === "lan" ? serversOf(view) : []).flatMap(
    ({ state, ip, port: lanPort, tags }) => {
      const port = Number(tags["wan_join_port"]);
      const isPort = Number.isInteger(port) && port > 0 && port < 65_536 && port !== lanPort;
      return state === "alive" && isPort ? [{ ip, port }] : [];
    },
  );
}
