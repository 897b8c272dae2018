/** The ways in which a simulated cluster is read from one of its datacenters. */
import assert from "node:assert";
import type { Cluster } from "../../engine/simulate/testCluster/cluster.ts";
import { AgentApi } from "./agentApi.ts";
import type { Readings } from "./case.ts";
import { raftAnswers } from "./raft.ts";
import { agentOf } from "./testCluster.ts";

export interface Reader {
  readonly datacenter: string;
  readonly way: "all pools" | "lists" | "lists and Raft";
  /** Asks the API once more. `cutOff` is the datacenter that is cut off by now. */
  readonly poll?: (cutOff?: string) => void;
  readonly readings: () => Readings;
}

export function readersIn(cluster: Cluster, datacenter: string): Reader[] {
  return [
    allPools(cluster, datacenter),
    byApi(cluster, datacenter, "lists"),
    byApi(cluster, datacenter, "lists and Raft"),
  ];
}

/** As the editor shows a test cluster. */
function allPools({ pools }: Cluster, datacenter: string): Reader {
  const own = pools.get(`lan/${datacenter}`);
  assert(own);
  const others = [...pools.values()].filter((pool) => pool !== own);
  return {
    datacenter,
    way: "all pools",
    readings: () => ({ own: own.snapshot(), others: others.map((pool) => pool.snapshot()) }),
  };
}

/** The LAN pool and the WAN pool of one server. */
function byApi(cluster: Cluster, datacenter: string, way: Reader["way"]): Reader {
  const { runtime } = cluster;
  const server = agentOf(cluster, `${datacenter}-server-1`);
  const lan = new AgentApi(server, "lan");
  const wan = new AgentApi(server, "wan");
  return {
    datacenter,
    way,
    poll: (cutOff) => {
      lan.read(runtime.wallMs, way === "lists" ? {} : raftAnswers(cluster, datacenter, cutOff));
      wan.read(runtime.wallMs);
      if (way !== "lists") wan.hearFrom(lan, runtime.wallMs);
    },
    readings: () => ({ own: lan.view(runtime.wallMs), others: [wan.view(runtime.wallMs)] }),
  };
}
