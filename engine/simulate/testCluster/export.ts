/** Exports a test cluster as real agents, for Compose or Kubernetes. */
import { stringify } from "yaml";
import { unreachable } from "../../base/assert.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { agentProductOf, PRODUCTS } from "../../base/products.ts";
import { planTopology, type AgentPlan, type Topology } from "./topology.ts";
import type { ClusterSpec } from "../../view/testCluster/testCluster.ts";

export type ExportFormat = "compose" | "kubernetes";

export function exportCluster(spec: ClusterSpec, format: ExportFormat): Result<string, string> {
  const topology = planTopology(spec);
  if (!topology.ok) return topology;
  switch (format) {
    case "compose":
      return ok(composeFile(spec, topology.value));
    case "kubernetes":
      return kubernetesFile(spec, topology.value);
    default:
      return unreachable(format);
  }
}

/** Default images. Serf has no official one, so users must name their own. */
const IMAGES = { consul: "hashicorp/consul:1.22", serf: "example.org/serf:0.10" } as const;
/** Where the configuration file with the key is mounted. */
const KEY_FOLDER = "/etc/lanekeeper-key";
const KEY_SECRET = "gossip-key";
const KEY_FILE = `${KEY_FOLDER}/gossip.json`;

/** Agents wait 30 s between attempts by default, and the first one comes before the others can be found. */
const RETRY_INTERVAL = "2s";
const SEEDS_MAX = 3;

/** The arguments of an agent's command line; it finds other agents by host name. */
function agentArguments(plan: AgentPlan, spec: ClusterSpec, topology: Topology, hostOf: HostName): string[] {
  const args = spec.product === "consul" ? consulArguments(plan, topology, hostOf) : serfArguments(plan);
  return [
    ...["agent", `-node=${plan.name}`, ...args, `-retry-interval=${RETRY_INTERVAL}`],
    ...seedsOf(plan, topology).map((seed) => `-retry-join=${hostOf(seed)}`),
    ...(spec.isEncrypted ? [`-config-file=${KEY_FILE}`] : []),
  ];
}

/** The host name under which other agents find an agent. */
type HostName = (plan: AgentPlan) => string;

/**
 * The seeds through which an agent joins its datacenter. Clients use servers. If there are few servers, the servers
 * also use clients, so that a lone server finds its pool again after it is replaced.
 */
function seedsOf({ name, datacenter, role }: AgentPlan, { agents }: Topology): AgentPlan[] {
  const near = agents.filter((plan) => plan.datacenter === datacenter);
  const servers = near.filter((plan) => plan.role === "server");
  const through = role === "client" && servers.length > 0 ? servers : near;
  return through.slice(0, SEEDS_MAX).filter((plan) => plan.name !== name);
}

function consulArguments({ datacenter, role }: AgentPlan, { agents }: Topology, hostOf: HostName): string[] {
  const args = [`-datacenter=${datacenter}`, "-data-dir=/consul/data", "-client=0.0.0.0"];
  if (role !== "server") return args;
  const servers = agents.filter((plan) => plan.role === "server");
  const firstOfOthers = servers.filter(
    (plan, index) =>
      plan.datacenter !== datacenter &&
      servers.findIndex((other) => other.datacenter === plan.datacenter) === index,
  );
  return [
    ...args,
    ...["-server", `-bootstrap-expect=${servers.filter((plan) => plan.datacenter === datacenter).length}`],
    ...firstOfOthers.map((plan) => `-retry-join-wan=${hostOf(plan)}`),
    ...(firstOfOthers.length === 0 ? [] : [`-retry-interval-wan=${RETRY_INTERVAL}`]),
  ];
}

function serfArguments({ datacenter }: AgentPlan): string[] {
  return ["-tag", `dc=${datacenter}`];
}

/** The content of an exported file's header, one sentence or command per entry. */
interface Advice {
  /** Which parts were tried, besides the command lines. */
  readonly tried: string;
  readonly notTried: string;
  readonly steps: readonly string[];
}

/** The comment on top of every exported file: what it is, what was not tried, and what the reader must do. */
function exportHeader(spec: ClusterSpec, { tried, notTried, steps }: Advice): string {
  const agent = { consul: "Consul 1.8.7", serf: "Serf 0.9.4" }[spec.product];
  const lines = [
    `${spec.name}: ${spec.datacenters.map(({ name, servers, clients }) => `${name}=${servers}+${clients}`).join(",")} as real ${PRODUCTS[spec.product].name} agents, for tests: nothing is kept.`,
    `Tried: ${tried}, and its command lines with ${agent}. Not tried: ${notTried}.`,
    ...(spec.product === "serf"
      ? ["There is no official image of Serf: name your own, with serf as its entry point."]
      : []),
    ...(spec.isEncrypted ? keyAdvice(spec) : []),
    ...(spec.label === ""
      ? []
      : [`The label "${spec.label}" is left out: these agents have no option for it.`]),
    ...steps,
  ];
  return lines.map((line) => `# ${escapeControlChars(line)}\n`).join("");
}

function keyAdvice({ product }: ClusterSpec): string[] {
  const { commands, settings } = agentProductOf(product);
  return [
    `The gossip key is in no file that is written here. Make one: ${commands.keygen}, and write`,
    `{"${settings.gossipKey}": "…"} into gossip.json.`,
  ];
}

// A Compose file: one service for each agent. All share one network, like datacenters that reach each other.

const NETWORK = "gossip";

function composeFile(spec: ClusterSpec, topology: Topology): string {
  const services = topology.agents.map((plan) => [plan.name, serviceOf(plan, spec, topology)] as const);
  const file = {
    name: spec.name,
    services: Object.fromEntries(services),
    networks: { [NETWORK]: {} },
    ...(spec.isEncrypted ? { secrets: { [KEY_SECRET]: { file: "./gossip.json" } } } : {}),
  };
  return `${exportHeader(spec, composeAdvice(spec, topology))}${stringify(file, { lineWidth: 0 })}`;
}

function composeAdvice({ product, isEncrypted }: ClusterSpec, { agents: [first] }: Topology): Advice {
  return {
    tried: "the file with Compose's own check",
    notTried: "the image",
    steps: [
      ...(isEncrypted
        ? ["It stands beside this file, and the containers' user must be able to read it."]
        : []),
      "Run:  docker compose -f FILE up --detach",
      `Look: docker compose -f FILE exec ${first?.name ?? ""} ${product} members`,
      "Undo: docker compose -f FILE down --volumes",
    ],
  };
}

function serviceOf(plan: AgentPlan, spec: ClusterSpec, topology: Topology): unknown {
  return {
    image: IMAGES[spec.product],
    hostname: plan.name,
    command: agentArguments(plan, spec, topology, ({ name }) => name),
    networks: [NETWORK],
    restart: "on-failure",
    ...(spec.isEncrypted ? { secrets: [{ source: KEY_SECRET, target: KEY_FILE }] } : {}),
  };
}

// Kubernetes manifests: a headless Service and a StatefulSet for the servers and the clients of each datacenter.

/** Kubernetes replaces this by the pod's own name. */
const OWN_NAME = "$(POD_NAME)";
const PORTS = {
  consul: ["TCP 8300", "TCP 8301", "UDP 8301", "TCP 8302", "UDP 8302"],
  serf: ["TCP 7946", "UDP 7946"],
} as const;

function kubernetesFile(spec: ClusterSpec, topology: Topology): Result<string, string> {
  const odd = spec.datacenters.find(({ name }) => !/^[a-z]/.test(name));
  if (odd !== undefined)
    return fail(
      `${odd.name} begins with a digit, and Kubernetes wants a letter first in the names of Services`,
    );
  const documents: unknown[] = [{ apiVersion: "v1", kind: "Namespace", metadata: { name: spec.name } }];
  for (const { name } of spec.datacenters) {
    for (const role of ["server", "client"] as const) {
      const agents = topology.agents.filter((plan) => plan.datacenter === name && plan.role === role);
      const [first] = agents;
      if (first !== undefined) documents.push(...setOf(first, agents.length, spec, topology));
    }
  }
  const text = documents.map((document) => stringify(document, { lineWidth: 0 })).join("---\n");
  return ok(`${exportHeader(spec, kubernetesAdvice(spec, topology))}${text}`);
}

function kubernetesAdvice(
  { name, product, isEncrypted }: ClusterSpec,
  { agents: [first] }: Topology,
): Advice {
  const pod = first === undefined ? "" : `${setName(first)}-0`;
  return {
    tried: "the manifests on an API server of Kubernetes 1.34",
    notTried: "the image, a node",
    steps: [
      "Run:  kubectl apply -f FILE",
      ...(isEncrypted
        ? [
            `Then: kubectl -n ${name} create secret generic ${KEY_SECRET} --from-file=gossip.json (pods wait for it)`,
          ]
        : []),
      `Look: kubectl -n ${name} exec ${pod} -- ${product} members`,
      "Undo: kubectl delete -f FILE",
    ],
  };
}

function setOf(plan: AgentPlan, replicas: number, spec: ClusterSpec, topology: Topology): unknown[] {
  const name = setName(plan);
  const metadata = { name, namespace: spec.name, labels: { app: name } };

  const ports = PORTS[spec.product].map((text) => {
    const [protocol = "", port] = text.split(" ");
    return { name: `${protocol.toLowerCase()}-${port}`, port: Number(port), protocol };
  });
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { clusterIP: "None", publishNotReadyAddresses: true, selector: { app: name }, ports },
  };

  // All pods of a set have the same arguments, so some join themselves. An agent counts that as success and
  // stops retrying, so such a pod must start only after the one before it answers.
  const joinsItself = seedsOf({ ...plan, name: OWN_NAME }, topology).some((seed) => setName(seed) === name);
  const set = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata,
    spec: {
      serviceName: name,
      replicas,
      podManagementPolicy: joinsItself ? "OrderedReady" : "Parallel",
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: podSpec(plan, spec, topology) },
    },
  };

  return [service, set];
}

function podSpec(plan: AgentPlan, spec: ClusterSpec, topology: Topology): unknown {
  const args = agentArguments({ ...plan, name: OWN_NAME }, spec, topology, (other) =>
    hostOf(other, spec, topology),
  );
  const field = (fieldPath: string): unknown => ({ fieldRef: { fieldPath } });

  const container = {
    name: spec.product,
    image: IMAGES[spec.product],
    args: [...args, "-bind=$(POD_IP)"],
    env: [
      { name: "POD_NAME", valueFrom: field("metadata.name") },
      { name: "POD_IP", valueFrom: field("status.podIP") },
    ],
    readinessProbe: { exec: { command: [spec.product, "members"] }, periodSeconds: 5 },
    // Leave first: the replacement has the same name at another address, and is refused while the old member
    // is failed.
    lifecycle: { preStop: { exec: { command: [spec.product, "leave"] } } },
    ...(spec.isEncrypted ? { volumeMounts: [{ name: "key", mountPath: KEY_FOLDER, readOnly: true }] } : {}),
  };

  return {
    containers: [container],
    ...(spec.isEncrypted ? { volumes: [{ name: "key", secret: { secretName: KEY_SECRET } }] } : {}),
  };
}

function setName({ datacenter, role }: AgentPlan): string {
  return `${datacenter}-${role}`;
}

/** `dc1-server-0.dc1-server`: a StatefulSet counts its pods from 0. */
function hostOf(plan: AgentPlan, { name }: ClusterSpec, { agents }: Topology): string {
  const index = agents.filter((other) => setName(other) === setName(plan)).indexOf(plan);
  return `${setName(plan)}-${index}.${setName(plan)}.${name}.svc`;
}
