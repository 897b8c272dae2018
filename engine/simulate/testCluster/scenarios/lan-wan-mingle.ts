/** A LAN join to the WAN port of the same datacenter makes one pool of the servers' LAN and WAN pools. */
import { msg, t } from "../../../base/message.ts";
import type { ClusterScenario } from "./scenario.ts";

export const lanWanMerge: ClusterScenario = {
  id: "lan-wan-mingle",
  title: msg`LAN and WAN pools merge`,
  teaches: msg`In a datacenter without clients, Consul accepts a LAN join to the WAN port 8302. Then every other server is listed twice.`,
  rules: ["lan-join-wan-port"],
  product: "consul",
  datacenters: [{ name: "dc1", servers: 3, clients: 0 }],
  steps: 1,
  *script(run) {
    const servers = run.namesOf("dc1");
    run.next(t`dc1-server-1 joins its LAN pool through dc1-server-2:8302`);
    run.cluster.joinThrough(run.agent("dc1-server-1"), run.agent("dc1-server-2"), "wan");
    // Consul refuses a second entry with its own node id, but accepts those of all others.
    const isLanWanMerged = (): boolean =>
      servers.every((server) =>
        run.allSee(
          [server],
          servers.filter((name) => name !== server).flatMap((name) => [name, `${name}.dc1`]),
          "alive",
        ),
      );
    yield* run.until(t`each LAN pool lists every other server twice`, isLanWanMerged, 240_000);
    run.expect(t`Lanekeeper reports merged LAN and WAN pools`, run.reports("lan/dc1", "lan-wan"));
  },
};
