/** What an observer knows about the test cluster that a pool belongs to, so that advice can name it. */

export interface TestClusterInfo {
  readonly name: string;
  /** Absent if the members are built in. */
  readonly real?: RealAgents;
}

/** The Consul agents of a test cluster. */
export interface RealAgents {
  /** It has all files of the cluster, and is deleted when the cluster stops. */
  readonly folder: string;
  readonly keyFile: string;
  /** In each datacenter, the servers come first. */
  readonly agents: readonly RealAgent[];
}

export interface RealAgent {
  readonly name: string;
  readonly datacenter: string;
  readonly role: "server" | "client";
  /** Its HTTP API, such as `http://127.0.0.1:14201`. */
  readonly url: string;
  /** Only servers listen on `wan` and `rpc`. */
  readonly ports: Readonly<Record<"http" | "dns" | "lan" | "wan" | "rpc", number>>;
  readonly dataDir: string;
  readonly logFile: string;
}

/** The address of all real agents, and of built-in members on a machine that has no other loopback address. */
export const SHARED_IP = "127.0.0.1";

/** The agent to ask in a datacenter, by default the first. A client is best, because it outlasts the servers' restarts. */
export function entryAgent({ agents }: RealAgents, datacenter = agents[0]?.datacenter): RealAgent {
  const near = agents.filter((agent) => agent.datacenter === datacenter);
  const entry = near.find(({ role }) => role === "client") ?? near[0];
  if (entry === undefined) throw new Error(`the test cluster has no agent in ${datacenter}`);
  return entry;
}

/** The gossip address and the URL by which the whole cluster is observed. */
export function entryAddresses(real: RealAgents): string[] {
  const { ports, url } = entryAgent(real);
  return [`${SHARED_IP}:${ports.lan}`, url];
}

/** The fields of a request that keep an observer inside the test cluster. */
export function accessTo(testCluster: TestClusterInfo) {
  // Built-in members only claim an RPC port. On 127.0.0.1, the user's own server may listen there.
  return testCluster.real === undefined
    ? { testCluster, asksServers: false }
    : { testCluster, bindIp: SHARED_IP };
}

/** Such as `lanekeeper cluster restart dc1-server-2 --name test`. No name in a test cluster needs quotes. */
export function clusterCommand({ name }: Pick<TestClusterInfo, "name">, ...words: readonly string[]): string {
  // Stays English: it is a command.
  return `lanekeeper cluster ${words.join(" ")} --name ${name}`;
}
