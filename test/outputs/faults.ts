/** The faults of the simulated clusters. They all spare the first server of a datacenter, whose API is read. */
import type { Cluster } from "../../engine/simulate/testCluster/cluster.ts";
import type { Truth } from "./case.ts";
import { cutOff, join, kill, takeOffWan } from "./testCluster.ts";

/** A plain Serf pool. Consul lets it into a LAN pool, but refuses another datacenter. */
export const STRANGER = "cache";

export interface Fault {
  readonly name: string;
  /** It happens in one cluster for each of these numbers of datacenters. */
  readonly sizes: readonly number[];
  readonly inject: (cluster: Cluster, victim: string) => void;
  /** What the readings show in the end, with the victim's LAN pool and without it. */
  readonly inside: Truth["shows"];
  readonly outside: Truth["shows"];
  readonly wan?: "cut" | "degraded";
}

export const FAULTS: readonly Fault[] = [
  {
    name: "no fault",
    sizes: [1, 3],
    inject: () => undefined,
    inside: "nothing wrong",
    outside: "nothing wrong",
  },
  {
    name: "client killed",
    sizes: [1, 3],
    inject: (cluster, victim) => kill(cluster, `${victim}-client-2`),
    inside: "failed client",
    outside: "nothing wrong",
  },
  {
    name: "server killed",
    sizes: [1, 3],
    inject: (cluster, victim) => kill(cluster, `${victim}-server-3`),
    inside: "trouble",
    outside: "trouble",
  },
  {
    name: "quorum lost",
    sizes: [1, 2, 3],
    inject: (cluster, victim) => kill(cluster, `${victim}-server-2`, `${victim}-server-3`),
    inside: "outage",
    outside: "outage",
  },
  {
    name: "cut off",
    sizes: [2, 3, 5],
    inject: (cluster, victim) => cutOff(cluster, [victim]),
    inside: "trouble",
    outside: "trouble",
    wan: "cut",
  },
  {
    name: "server off the WAN",
    sizes: [2, 3],
    inject: (cluster, victim) => takeOffWan(cluster, `${victim}-server-3`),
    inside: "trouble",
    outside: "trouble",
    wan: "degraded",
  },
  { name: "merged", sizes: [1, 3], inject: merge, inside: "merge", outside: "nothing wrong" },
  {
    name: "merged and cut off",
    sizes: [4],
    inject: (cluster, victim) => {
      merge(cluster, victim);
      cutOff(cluster, [victim, STRANGER]);
    },
    inside: "merge",
    outside: "trouble",
    wan: "cut",
  },
  {
    name: "merged and quorum lost",
    sizes: [2],
    inject: (cluster, victim) => {
      merge(cluster, victim);
      kill(cluster, `${victim}-server-2`, `${victim}-server-3`);
    },
    inside: "merge",
    outside: "outage",
  },
];

function merge(cluster: Cluster, victim: string): void {
  join(cluster, `${STRANGER}-1`, `${victim}-client-1`);
}
