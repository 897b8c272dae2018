/** The pools that a watcher was given, with their names in titles, metrics and alerts. */
import { apiOf, type ApiFlags } from "../../io/network/access/apiAccess.ts";
import { withoutLogin } from "../../protocol/products/apiUrl.ts";

/** A pool as the user typed it. */
export interface RequestedPool {
  readonly name: string;
  readonly address?: string;
  readonly api?: ApiFlags;
}

/**
 * A pool is called by its address, unless `cluster` has the name of an entry: two entries may have the same address behind
 * different tunnels, and an address may change. An API beside a gossip address is then `prod API`, and
 * a further peer `alerts 10.4.0.2:9094`.
 */
export function requestedPools(
  addresses: readonly string[],
  apis: readonly ApiFlags[],
  cluster?: string,
): RequestedPool[] {
  const pools: RequestedPool[] = [
    ...addresses.map(poolAt),
    ...apis.map((api) => ({ name: apiName(api), api })),
  ];
  if (cluster === undefined) return pools;

  const main = pools.find(({ api }) => api === undefined) ?? pools[0];
  const partOf = ({ name, api }: RequestedPool): string => {
    if (api === undefined || pools.some((other) => other.name !== name && other.api)) return name;
    return api.rpc ? "RPC" : "API";
  };
  return pools.map((pool) => ({ ...pool, name: pool === main ? cluster : `${cluster} ${partOf(pool)}` }));
}

function poolAt(address: string): RequestedPool {
  const api = apiOf(address);
  return api === undefined ? { name: address, address } : { name: apiName(api), api };
}

/** The API's address, if the command line has one; else `http` or `rpc`. */
function apiName({ http, rpc, kube }: ApiFlags): string {
  if (kube !== undefined) return kube;
  if (http !== undefined) return http === true ? "http" : withoutLogin(http);
  return typeof rpc === "string" ? rpc : "rpc";
}
