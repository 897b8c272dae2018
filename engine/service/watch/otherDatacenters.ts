/** How `check-pool`, `observe` and `dashboard` read a cluster's other datacenters, so that they give the same answer. */
import type { ClusterAccess } from "../../io/network/access/clusterAccess.ts";
import type { WatchOptions } from "./watchedCluster.ts";

/** Their servers are always read. `withClients` is `--federation`. */
export function otherDatacenters({ targets }: ClusterAccess, withClients = false): WatchOptions {
  const hasGuest = targets.some(({ api }) => api === undefined);
  return {
    otherClients: withClients ? "counted" : "named",
    readsOnlyWanList: !withClients,
    wantsFederation: ({ api }) =>
      api === undefined || (api.kind === "consulHttp" && !(withClients && hasGuest)),
  };
}
