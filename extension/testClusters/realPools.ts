/** The ways by which a test cluster of real agents is observed. No VS Code here. */
import { entryAgent, SHARED_IP, type RealAgents } from "../../engine/view/pool/testClusterInfo.ts";
import type { KnownPool } from "../pools/pool.ts";

/** A gossip address and an API in the first datacenter. The WAN pool and the other datacenters are found from there. */
export function realPools(name: string, real: RealAgents): KnownPool[] {
  const { datacenter, ports, url } = entryAgent(real);
  const pool = {
    // Stays English: it is the name of the pool.
    name: `${name}: ${datacenter} LAN`,
    kind: "consul",
    plane: "lan",
    host: SHARED_IP,
    label: "",
    confirmedCidrs: [`${SHARED_IP}/32`],
    environment: "development",
    testCluster: { name, real },
  } as const;

  return [
    { ...pool, id: `${name}/lan/${datacenter}`, port: ports.lan },
    {
      ...pool,
      id: `${name}/api/${datacenter}`,
      name: url,
      port: ports.http,
      api: { kind: "consulHttp", url },
    },
  ];
}
