/**
 * Turns a specification into the agents of a cluster: names, addresses and ids as Consul or Serf would have them. Pure:
 * the same specification gives the same agents on every machine.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import {
  cidrContains,
  ipFromBytes,
  ipToBytes,
  parseCidr,
  type Address,
  type Cidr,
} from "../../base/address.ts";
import { bytesFromText, hexFromBytes } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { t } from "../../base/message.ts";
import { CONSUL, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { splitList } from "../../base/shell.ts";
import type { ClusterSpec, DatacenterSpec } from "../../view/testCluster/testCluster.ts";
import { LABEL_BYTES_MAX } from "../../protocol/wire/label.ts";
import { SHARED_IP } from "../../view/pool/testClusterInfo.ts";

/** The most agents in one cluster. On sockets, each node needs a UDP and a TCP socket. */
export const AGENTS_MAX: Readonly<Record<ClusterSpec["runs"], number>> = {
  sockets: 1_000,
  simulated: 10_000,
  real: 30,
};

/** One agent before it is started. */
export interface AgentPlan {
  /** Its name in the LAN pool; in the WAN pool it is `name.datacenter`. */
  readonly name: string;
  /** Another agent's name, which this agent uses in gossip instead of `name`. */
  readonly nodeName?: string;
  readonly datacenter: string;
  readonly product: ClusterSpec["product"];
  readonly role: "server" | "client" | "rogue";
  /** A UUID, as Consul's node id. */
  readonly id: string;
  readonly lan: Address;
  /** Only Consul servers have one. */
  readonly wan: Address | undefined;
}

export interface Topology {
  readonly agents: readonly AgentPlan[];
  /** Number of the first free address of the range, for agents that come later. */
  readonly nextHost: number;
}

/** Each agent has its own address, or all share 127.0.0.1 and use the ports from `firstPort` on. */
export type Addressing = "addresses" | { readonly firstPort: number };

const LOOPBACK: Cidr = { base: "127.0.0.0", prefixBits: 8 };

/** Places all agents of a cluster, or says what is wrong with the specification. */
export function planTopology(
  spec: ClusterSpec,
  addressing: Addressing = "addresses",
): Result<Topology, string> {
  const problem = specProblem(spec);
  if (problem !== undefined) return fail(problem);
  const range = loopbackRange(spec.addressRange);
  if (!range.ok) return range;

  const agents: AgentPlan[] = [];
  let host = 0;
  for (const datacenter of spec.datacenters) {
    // Each datacenter begins at a new third octet, so that it has a range of its own: 127.77.2.0/24.
    host = nextSubnet(host);
    const { product = spec.product } = datacenter;
    for (const { name, role } of agentsOf(datacenter)) {
      host = nextUsable(host + 1);
      const place = agentAddress(range.value, host, addressing, agents.length, product);
      if (!place.ok) return place;

      const wan = hasWanPool(product) && role === "server" ? place.value.wan : undefined;
      const { lan } = place.value;
      agents.push({
        name,
        datacenter: datacenter.name,
        product,
        role,
        id: nodeId(`${spec.name}/${name}`),
        lan,
        wan,
      });
    }
  }

  return ok({ agents, nextHost: nextSubnet(host) });
}

/** Plans another agent for a running cluster, such as a rogue. `number` counts them. */
export function planExtraAgent(
  spec: ClusterSpec,
  { nextHost }: Topology,
  addressing: Addressing,
  number: number,
): Result<AgentPlan, string> {
  const range = loopbackRange(spec.addressRange);
  if (!range.ok) return range;

  const place = agentAddress(
    range.value,
    nextHost + number,
    addressing,
    AGENTS_MAX.sockets + number,
    spec.product,
  );
  if (!place.ok) return place;

  const name = `rogue-${number}`;
  const id = nodeId(`${spec.name}/${name}`);
  return ok({
    name,
    datacenter: "elsewhere",
    product: spec.product,
    role: "rogue",
    id,
    lan: place.value.lan,
    wan: undefined,
  });
}

/** Number of agents in a specification. */
export function sizeOf({ datacenters }: ClusterSpec): number {
  return datacenters.reduce((sum, { servers, clients }) => sum + servers + clients, 0);
}

export function specProblem(spec: ClusterSpec): string | undefined {
  const { datacenters, runs, label } = spec;
  if (bytesFromText(label).length > LABEL_BYTES_MAX) return t`a label has at most ${LABEL_BYTES_MAX} bytes`;
  const agents = sizeOf(spec);
  if (agents < 1) return t`a cluster has at least one member`;
  if (agents > AGENTS_MAX[runs]) return tooMany(agents, runs);

  const serverless = datacenters.find(({ servers }) => servers === 0);
  if (runs === "real" && serverless !== undefined) return t`real Consul needs a server in ${serverless.name}`;

  const names = datacenters.map(({ name }) => name);
  const doubled = names.find((name, index) => names.indexOf(name) !== index);
  return doubled === undefined ? undefined : t`datacenter ${doubled} is given twice`;
}

function tooMany(agents: number, runs: ClusterSpec["runs"]): string {
  const most = AGENTS_MAX[runs];
  switch (runs) {
    case "sockets":
      return t`${agents} members are too many: at most ${most} in a test cluster on loopback; in simulated time there can be more`;
    case "simulated":
      return t`${agents} members are too many: at most ${most} in a test cluster in simulated time`;
    case "real":
      return t`${agents} real agents are too many: at most ${most}; a cluster of built-in members can have more`;
  }
}

function loopbackRange(text: string): Result<Cidr, string> {
  const range = parseCidr(text);
  if (!range.ok) return range;
  if (range.value.prefixBits >= LOOPBACK.prefixBits && cidrContains(LOOPBACK, range.value.base)) return range;
  return fail(t`${text} is not inside 127.0.0.0/8: test clusters live on loopback only`);
}

export function* agentsOf({ name: dc, servers, clients, product }: DatacenterSpec): Generator<{
  readonly name: string;
  readonly role: "server" | "client";
}> {
  for (let i = 1; i <= servers; i += 1) yield { name: `${dc}-server-${i}`, role: "server" };
  const prefix = product === undefined ? `${dc}-client` : dc;
  for (let i = 1; i <= clients; i += 1) yield { name: `${prefix}-${i}`, role: "client" };
}

/** The host number at which the next /24 begins. */
function nextSubnet(host: number): number {
  return Math.ceil((host + 1) / 256) * 256;
}

/** Skips addresses that end in 0, and those from .250 on, which are for real agents. */
function nextUsable(host: number): number {
  const last = host % 256;
  if (last === 0) return host + 1;
  return last >= 250 ? nextSubnet(host) + 1 : host;
}

function agentAddress(
  range: Cidr,
  host: number,
  addressing: Addressing,
  index: number,
  product: ClusterSpec["product"],
): Result<{ lan: Address; wan: Address }, string> {
  if (addressing !== "addresses") {
    const port = addressing.firstPort + 2 * index;
    return ok({ lan: { ip: SHARED_IP, port }, wan: { ip: SHARED_IP, port: port + 1 } });
  }

  const bytes = ipToBytes(range.base);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  view.setUint32(0, view.getUint32(0) + host);
  const ip = ipFromBytes(bytes);
  if (!ip.ok || !cidrContains(range, ip.value))
    return fail(t`${range.base}/${range.prefixBits} doesn't have enough addresses for this cluster`);

  const lanPort = PRODUCTS[product].gossipPort;
  return ok({
    lan: { ip: ip.value, port: lanPort },
    wan: { ip: ip.value, port: CONSUL.wanPort },
  });
}

/** Makes a UUID from a name, always the same one. */
function nodeId(name: string): string {
  const hex = hexFromBytes(sha256(bytesFromText(name)).subarray(0, 16));
  const parts = [hex.slice(0, 8), hex.slice(8, 12), `4${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`];
  return [...parts, hex.slice(20)].join("-");
}

/** Parses `dc1=3+12,dc2=3+12`: the servers and clients of each datacenter. */
export function parseDatacenters(text: string): Result<DatacenterSpec[], string> {
  const datacenters: DatacenterSpec[] = [];
  for (const part of splitList(text)) {
    const match = /^([a-z0-9][a-z0-9-]{0,31})=(\d{1,4})(?:\+(\d{1,4}))?$/.exec(part);
    if (match === null)
      return fail(t`"${part}" isn't a datacenter; write NAME=SERVERS+CLIENTS, such as dc1=3+12`);
    const [, name = "", servers = "0", clients = "0"] = match;
    datacenters.push({ name, servers: Number(servers), clients: Number(clients) });
  }
  return ok(datacenters);
}
