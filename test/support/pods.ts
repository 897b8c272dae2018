/** Pods with the labels and ports that the products' Helm charts give them. */
import { readFileSync } from "node:fs";

export interface PodOptions {
  readonly isReady?: boolean;
  readonly release?: string;
  readonly node?: string;
  readonly phase?: string;
  readonly isHostNetwork?: boolean;
  readonly createdAt?: string;
  readonly args?: readonly string[];
}

const ports = (byName: Readonly<Record<string, number>>): object[] =>
  Object.entries(byName).map(([name, containerPort]) => ({ name, containerPort }));

const standard = (name: string, release: string): Record<string, string> => ({
  "app.kubernetes.io/name": name,
  "app.kubernetes.io/instance": release,
});

function ring(name: string, http: number, gossipPortName: string) {
  return (release: string) => ({
    labels: { ...standard(name, release), "app.kubernetes.io/part-of": "memberlist" },
    container: {
      image: `grafana/${name}:3.0.0`,
      ports: ports({ "http-metrics": http, grpc: 9095, [gossipPortName]: 7946 }),
      readinessProbe: { httpGet: { path: "/ready", port: "http-metrics" } },
    },
  });
}

function consul(component: string, more: Readonly<Record<string, number>>) {
  return (release: string) => ({
    labels: { app: "consul", release, component },
    container: {
      image: "hashicorp/consul:1.8.7",
      ports: ports({ http: 8500, "serflan-tcp": 8301, ...more }),
    },
  });
}

const CHARTS = {
  loki: ring("loki", 3100, "http-memberlist"),
  tempo: ring("tempo", 3200, "http-memberlist"),
  mimir: ring("mimir", 8080, "memberlist"),
  consulServer: consul("server", { server: 8300 }),
  consulClient: consul("client", {}),
  alertmanager: (release: string) => ({
    labels: standard("alertmanager", release),
    container: { image: "prometheus/alertmanager:v0.28.0", ports: ports({ web: 9093, "mesh-tcp": 9094 }) },
  }),
  web: (release: string) => ({
    labels: standard("web", release),
    container: { image: "nginx:1.27", ports: ports({ http: 80 }) },
  }),
};

export type Chart = keyof typeof CHARTS;

/** `path` is `namespace/name`. By default the release is named after the product. */
export function pod(chart: Chart, path: string, ip: string, options: PodOptions = {}) {
  const [namespace = "", name = ""] = path.split("/");
  const { release = chart.replace(/[A-Z].*/, ""), node = "node-1", phase = "Running", args = [] } = options;
  const { labels, container } = CHARTS[chart](release);
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace, name, labels, creationTimestamp: options.createdAt ?? "2020-01-01T00:00:00Z" },
    spec: {
      nodeName: node,
      hostNetwork: options.isHostNetwork === true,
      containers: [{ name: "main", args, ...container }],
    },
    status: {
      phase,
      podIP: ip,
      podIPs: [{ ip }],
      conditions: [{ type: "Ready", status: options.isReady === false ? "False" : "True" }],
    },
  };
}

/** As `kubectl get pods -o json` prints them. */
export function podList(pods: readonly object[]): string {
  return JSON.stringify({ apiVersion: "v1", items: pods, kind: "List", metadata: {} }, undefined, 4);
}

/** The pages of a real distributor. Those below are these, with other members. */
function capturedPage(path: string): unknown {
  const file = new URL("../fixtures/rings/dskit/before-split.json", import.meta.url);
  const answers = JSON.parse(readFileSync(file, "utf8")) as Record<string, Record<string, string>>;
  return JSON.parse(answers["10.77.1.11"]?.[path] ?? "");
}

const MEMBERS_PAGE = capturedPage("/memberlist") as { SortedMembers: object[] };
const RING_PAGE = capturedPage("/ingester/ring") as { shards: object[] };

/** The page /memberlist as JSON, with members such as `loki-0 10.1.0.11`. */
export function memberlistPage(members: readonly string[]): string {
  const SortedMembers = members.map((member) => {
    const [host = "", Addr = ""] = member.split(" ");
    const suffix = Addr.split(".").map((part) => Number(part).toString(16).padStart(2, "0"));
    return { ...MEMBERS_PAGE.SortedMembers[0], Name: `${host}-${suffix.join("")}`, Addr };
  });
  return JSON.stringify({ ...MEMBERS_PAGE, SortedMembers, Store: {}, StoreSizes: {} });
}

/** The page of a ring as JSON, with instances such as `loki-0 10.1.0.11 UNHEALTHY zone-a`. */
export function ringPage(instances: readonly string[]): string {
  const shards = instances.map((instance) => {
    const [id, ip = "", state = "ACTIVE", zone = ""] = instance.split(" ");
    return { ...RING_PAGE.shards[0], id, state, address: `${ip}:9095`, zone, tokens: undefined };
  });
  return JSON.stringify({ ...RING_PAGE, shards });
}
