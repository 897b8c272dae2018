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
  /** The members of the victim that it strikes. */
  readonly strikes: readonly string[];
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
    strikes: [],
    inject: () => undefined,
    inside: "nothing wrong",
    outside: "nothing wrong",
  },
  {
    name: "client killed",
    strikes: ["client-2"],
    sizes: [1, 3],
    inject: (cluster, victim) => kill(cluster, `${victim}-client-2`),
    inside: "failed client",
    outside: "nothing wrong",
  },
  {
    name: "server killed",
    strikes: ["server-3"],
    sizes: [1, 3],
    inject: (cluster, victim) => kill(cluster, `${victim}-server-3`),
    inside: "trouble",
    outside: "trouble",
  },
  {
    name: "quorum lost",
    strikes: ["server-2", "server-3"],
    sizes: [1, 2, 3],
    inject: (cluster, victim) => kill(cluster, `${victim}-server-2`, `${victim}-server-3`),
    inside: "outage",
    outside: "outage",
  },
  {
    name: "cut off",
    strikes: ["server-1", "server-2", "server-3"],
    sizes: [2, 3, 5],
    inject: (cluster, victim) => cutOff(cluster, [victim]),
    inside: "trouble",
    outside: "trouble",
    wan: "cut",
  },
  {
    name: "server off the WAN",
    strikes: ["server-3"],
    sizes: [2, 3],
    inject: (cluster, victim) => takeOffWan(cluster, `${victim}-server-3`),
    inside: "trouble",
    outside: "trouble",
    wan: "degraded",
  },
  {
    name: "merged",
    strikes: ["client-1"],
    sizes: [1, 3],
    inject: merge,
    inside: "merge",
    outside: "nothing wrong",
  },
  {
    name: "merged and cut off",
    strikes: ["client-1", "server-1", "server-2", "server-3"],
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
    strikes: ["client-1", "server-2", "server-3"],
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
