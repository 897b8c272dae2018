/**
 * Describes the test cluster that an observed pool belongs to (`PoolInfo.testCluster`), so that advice can name its
 * commands, such as `lanekeeper cluster restart dc1-server-2 --name test`.
 *
 * A test cluster runs on this machine, for practice. Its members are either "built in" (Lanekeeper's own implementation
 * of gossip) or "real" (processes of the user's `consul`).
 */

export interface TestClusterInfo {
  readonly name: string;
  /** Absent if the members are built in. */
  readonly real?: RealAgents;
}

/** The Consul agents of a test cluster. */
export interface RealAgents {
  /** The folder with all files of the cluster. It is deleted when the cluster stops. */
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

/**
 * The agent to ask in a datacenter (by default in the first one). A client is preferred: it stays up while servers
 * restart.
 */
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

/**
 * The connection options (fields of an `AttachRequest`) that keep Lanekeeper from contacting anything outside the test
 * cluster.
 */
export function accessTo(testCluster: TestClusterInfo) {
  // Built-in members advertise an RPC port, but don't listen on it. On 127.0.0.1, the user's own server might, so don't
  // ask.
  return testCluster.real === undefined
    ? { testCluster, asksServers: false }
    : { testCluster, bindIp: SHARED_IP };
}

/** Such as `lanekeeper cluster restart dc1-server-2 --name test`. No name in a test cluster needs quotes. */
export function clusterCommand({ name }: Pick<TestClusterInfo, "name">, ...words: readonly string[]): string {
  // Stays English: this is a shell command, which must not be translated.
  return `lanekeeper cluster ${words.join(" ")} --name ${name}`;
}
