import { expect, it } from "vitest";
import { proxyPath } from "../../../../../engine/diagnose/evidence/pods.ts";
import { readPods } from "../../../../../engine/diagnose/input/lists/podJson.ts";
import { findPools, parseKubeTarget } from "../../../../../engine/observe/client/kubernetes/kubeTarget.ts";
import { pod } from "../../../../support/pods.ts";

/** Each pool, with the pod and port that are asked first. */
function poolsIn(items: readonly object[], name?: string): string[] {
  return findPools(readPods({ items }) ?? [], name).map(
    (pool) => `${pool.name} ${pool.pods.map(proxyPath)[0]?.replace(/.*pods\//, "") ?? ""}`,
  );
}

function withContainer(container: object): object {
  return { ...pod("web", "obs/app-0", "10.1.0.1", { release: "app" }), spec: { containers: [container] } };
}

it.each([
  { text: "prod", target: { namespace: "prod" } },
  { text: "prod/loki", target: { namespace: "prod", name: "prod/loki" } },
  {
    text: "prod/app.kubernetes.io/name=loki",
    target: { namespace: "prod", labelSelector: "app.kubernetes.io/name=loki" },
  },
  { text: "prod/app=consul tier!=db", target: { namespace: "prod", labelSelector: "app=consul,tier!=db" } },
  { text: "prod/app in (a, b)", target: { namespace: "prod", labelSelector: "app in (a, b)" } },
  { text: "--kubeconfig=x", target: undefined },
  { text: "../secrets", target: undefined },
  { text: "", target: undefined },
])("reads the target '$text'", ({ text, target }) => {
  const read = parseKubeTarget(text);
  expect(read.ok ? read.value : undefined).toEqual(target);
});

const ALL = [
  pod("consulClient", "obs/agents-x7k2p", "10.1.0.1", { release: "agents" }),
  pod("consulServer", "obs/consul-server-0", "10.1.0.2"),
  pod("loki", "obs/lgtm-loki-distributor-0", "10.1.0.3", { release: "lgtm" }),
  pod("loki", "obs/lgtm-loki-ingester-0", "10.1.0.4", { release: "lgtm" }),
  pod("tempo", "obs/lgtm-tempo-ingester-0", "10.1.0.5", { release: "lgtm" }),
  pod("mimir", "obs/mimir-alertmanager-0", "10.1.0.6"),
  pod("alertmanager", "obs/alertmanager-main-0", "10.1.0.7", { release: "main" }),
  pod("alertmanager", "obs/alone-0", "10.1.0.8", { release: "alone", args: ["--cluster.listen-address="] }),
  pod("loki", "obs/old-loki-0", "10.1.0.9", { release: "old", phase: "Failed" }),
  pod("web", "obs/loki-gateway-0", "10.1.0.10", { release: "lgtm" }),
  withContainer({ image: "grafana/tempo:2.8.0" }),
];

it("finds one pool for each installation that gossips", () => {
  expect(poolsIn(ALL)).toEqual([
    "obs/consul consul-server-0:8500/proxy",
    "obs/lgtm-loki lgtm-loki-ingester-0:3100/proxy",
    "obs/lgtm-tempo lgtm-tempo-ingester-0:3200/proxy",
    "obs/main-alertmanager alertmanager-main-0:9093/proxy",
    "obs/mimir mimir-alertmanager-0:8080/proxy",
  ]);
});

it("finds any installation or pod by its name", () => {
  expect(["obs/app-tempo", "obs/agents-x7k2p", "obs/nothing"].map((name) => poolsIn(ALL, name))).toEqual([
    ["obs/app-tempo app-0:3200/proxy"],
    ["obs/agents-x7k2p agents-x7k2p:8500/proxy"],
    [],
  ]);
});

it.each([
  {
    container: { image: "consul", ports: [{ containerPort: 8301 }, { name: "https", containerPort: 8501 }] },
    asked: "https:app-0:8501/proxy",
  },
  {
    container: {
      image: "mirror.example:5000/alertmanager@sha256:00",
      readinessProbe: { httpGet: { path: "/alerts/-/ready", port: 9095, scheme: "HTTPS" } },
    },
    asked: "https:app-0:9095/proxy/alerts",
  },
  {
    container: { image: "loki", readinessProbe: { httpGet: { path: "/../../secrets/ready", port: 80 } } },
    asked: "app-0:3100/proxy",
  },
])("asks $asked", ({ container, asked }) => {
  expect(poolsIn([withContainer(container)])[0]?.split(" ")[1]).toBe(asked);
});
