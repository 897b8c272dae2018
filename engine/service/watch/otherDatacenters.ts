/** How `check-pool`, `observe` and `dashboard` read a cluster's other datacenters, so that they give the same answer. */
import type { ClusterAccess } from "../../io/network/access/clusterAccess.ts";
import type { WatchOptions } from "./watchedCluster.ts";

/**
 * The servers of other datacenters are always read, from the WAN pool. Their failed clients are only mentioned, unless
 * `withClients` is set (`--federation`). Those clients then count as problems, and their LAN pools are judged too. A name
 * stands for the whole federation, so its other LAN pools are listed in any case, as they are in VS Code.
 */
export function federationOptions({ targets, named }: ClusterAccess, withClients = false): WatchOptions {
  // With --federation, a gossip address reads the WAN pool and the other LAN pools, so a URL beside it needn't.
  const isReadByGossip = withClients && targets.some(({ api }) => api === undefined);
  return {
    otherClients: withClients ? "counted" : "named",
    judgesOnlyWanList: !withClients,
    listsOtherLans: named !== undefined,
    wantsFederation: ({ api }) => api === undefined || (api.kind === "consulHttp" && !isReadByGossip),
  };
}
