/** The status of a test cluster as plain data, and the commands by which real agents join it. */
import { formatAddress } from "../../base/address.ts";
import { base64FromBytes } from "../../base/bytes.ts";
import type { Secret } from "../../base/secret.ts";
import { t } from "../../base/message.ts";
import { agentProductOf, SERF } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { ClusterStatus, ScenarioStatus } from "../../view/testCluster/testCluster.ts";
import type { Cluster } from "./cluster.ts";
import type { Addressing } from "./topology.ts";

/** With only one loopback address, the ports for real agents start this far below the members' first port. */
const GUEST_PORTS = 200;
/** Serf's gossip and RPC ports, then Consul's gossip and HTTP ports. */
const PORTS_PER_DATACENTER = 4;

export interface Progress {
  readonly state: ClusterStatus["state"];
  readonly speed: number;
  readonly reachedSpeed: number;
  readonly scenario: ScenarioStatus | undefined;
  readonly notes: readonly string[];
}

export function statusOf(
  cluster: Cluster,
  { state, speed, reachedSpeed, scenario, notes }: Progress,
): ClusterStatus {
  const { name, runs } = cluster.spec;
  return {
    name,
    runs,
    state,
    speed,
    reachedSpeed,
    scenario,
    notes,
    agents: cluster.agents.map(({ status }) => status),
    pools: [...cluster.pools.values()].map(({ key, info }) => ({ key, name: info.name })),
    faults: cluster.faults.active,
  };
}

export function addressingNotes(addressing: Addressing): string[] {
  if (addressing === "addresses") return [];
  return [t`This machine has 127.0.0.1 only: members have ports of their own instead of the standard ones.`];
}

/** The command line of a real agent. The key is in a file that it reads, not in the command. */
export interface AttachCommand {
  readonly program: "serf" | "consul";
  readonly command: string;
}

/** The text of the configuration file with the cluster's key, which the commands name. */
export function keyFileText(program: AttachCommand["program"], key: Secret): string {
  const text = base64FromBytes(key.reveal());
  return `${JSON.stringify({ [agentProductOf(program).settings.gossipKey]: text })}\n`;
}

/** Commands that join a real agent to a datacenter's LAN pool, at a free address. For `keyFile`, see `keyFileText`. */
export function attachCommands(
  cluster: Cluster,
  datacenter: string,
  keyFile: string | undefined,
): AttachCommand[] {
  const first = cluster.agents.find(({ plan, isThere }) => plan.datacenter === datacenter && isThere);
  if (first === undefined) return [];

  const { datacenters } = cluster.spec;
  const { ip, port } = first.plan.lan;
  const { addressing } = cluster;
  const isIpShared = addressing !== "addresses";

  // Real agents get address .250 of the /24, which members leave free; or, on the shared address, ports below theirs.
  const ownIp = isIpShared ? ip : `${ip.split(".").slice(0, 3).join(".")}.250`;
  const guestPort = isIpShared ? addressing.firstPort - GUEST_PORTS : 0;
  const ownPort = guestPort + PORTS_PER_DATACENTER * datacenters.findIndex(({ name }) => name === datacenter);
  const serfPort = isIpShared ? ownPort : SERF.gossipPort;
  const rpcPort = isIpShared ? ownPort + 1 : SERF.rpcPort;
  const consulPorts = isIpShared ? [`-serf-lan-port=${ownPort + 2}`, `-http-port=${ownPort + 3}`] : [];

  const seed = formatAddress({ ip, port });
  const file = keyFile === undefined ? [] : [`-config-file=${quoteIfNeeded(keyFile)}`];

  const serf = [
    ...["serf agent", `-node=real-serf-${datacenter}`, `-bind=${ownIp}:${serfPort}`],
    `-rpc-addr=${ownIp}:${rpcPort}`,
    ...[`-tag dc=${datacenter}`, `-retry-join=${seed}`],
    ...file,
  ];
  if (first.plan.product === "serf") return [{ program: "serf", command: serf.join(" ") }];

  const consul = [
    ...["consul agent", `-node=real-consul-${datacenter}`, `-datacenter=${datacenter}`],
    ...[`-bind=${ownIp}`, `-client=${ownIp}`, `-retry-join=${seed}`, "-data-dir=$(mktemp -d)"],
    ...["-disable-host-node-id", "-grpc-port=-1", "-dns-port=-1", ...consulPorts],
    ...file,
  ];
  return [
    { program: "consul", command: consul.join(" ") },
    { program: "serf", command: serf.join(" ") },
  ];
}
