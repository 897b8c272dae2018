/**
 * Reads pods and EndpointSlices from the JSON of the Kubernetes API or `kubectl get pods -o json`, whether it was
 * pasted or fetched from a live cluster. It also recognizes each pod's "agent", the container that gossips, by its
 * image, ports and labels. For example, a container with the image `grafana/loki:3.0` and the port 7946 is a Loki
 * agent.
 *
 * A pod's environment and arguments may hold secrets, so only single fields are taken.
 *
 * Source: the Helm charts consul, loki, tempo, tempo-distributed, mimir-distributed and alertmanager;
 * prometheus-operator pkg/alertmanager/statefulset.go.
 */
import { parseIp } from "../../../base/address.ts";
import { asList, asRecord, asText, asUint, field, parseJson } from "../../../base/foreignJson.ts";
import { CONSUL, productNamed, PRODUCTS } from "../../../base/products.ts";
import { isoMs } from "../../../base/time.ts";
import { ALERTMANAGER, RING_SYSTEMS, systemOfName } from "../../../view/members/ringRoles.ts";
import { NO_EVIDENCE, type Evidence } from "../../evidence/evidence.ts";
import { savedPods, type Pod, type PodAgent } from "../../evidence/pods.ts";

const LIST_START = /^\uFEFF?\s*\{\s*"(?:apiVersion|kind)"/;

/**
 * Reads a text that is nothing but a JSON list of pods; undefined for any other. It bypasses the stages of
 * `../paste.ts`, because a whole cluster's pods take more lines than those accept.
 */
export function readPodFile(text: string, from: string): { evidence: Evidence; lines: number } | undefined {
  const json = LIST_START.test(text.slice(0, 100)) ? parseJson(text.trim()) : undefined;
  const pods = json?.ok === true ? readPods(json.value) : undefined;
  if (pods === undefined) return undefined;
  let lines = text.endsWith("\n") ? 0 : 1;
  for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", end + 1)) lines += 1;
  return { evidence: { ...NO_EVIDENCE, pods: savedPods(from, pods) }, lines };
}

/**
 * Reads a list of pods; undefined for any other value. A lone pod is refused: it may be the remnant of a damaged list.
 */
export function readPods(value: unknown): Pod[] | undefined {
  const isPodList = textAt(value, "kind") === "PodList";
  const items = (asList(at(value, "items")) ?? []).filter(
    (item) => isPodList || textAt(item, "kind") === "Pod",
  );
  return items.length === 0 && !isPodList ? undefined : items.map(readPod);
}

function readPod(pod: unknown): Pod {
  const labels = at(pod, "metadata", "labels");
  const isFinished = ["Succeeded", "Failed"].includes(textAt(pod, "status", "phase"));
  const ips = [
    textAt(pod, "status", "podIP"),
    ...listAt(pod, "status", "podIPs").map((ip) => textAt(ip, "ip")),
  ];
  const name = textAt(pod, "metadata", "name");

  return {
    namespace: textAt(pod, "metadata", "namespace"),
    name,
    release: releaseOf((label) => textAt(labels, label)),
    ips: isFinished ? [] : canonicalIps(ips),
    ...(isFinished ? { isFinished } : {}),
    status: statusOf(pod),
    isHostNetwork: at(pod, "spec", "hostNetwork") === true,
    node: textAt(pod, "spec", "nodeName"),
    createdAtMs: isoMs(textAt(pod, "metadata", "creationTimestamp")),
    isReady:
      at(pod, "metadata", "deletionTimestamp") === undefined &&
      listAt(pod, "status", "conditions").some(
        (condition) => textAt(condition, "type") === "Ready" && textAt(condition, "status") === "True",
      ),
    agent: listAt(pod, "spec", "containers")
      .map((container) => readAgent(readContainer(container), labels, name))
      .filter((agent) => agent !== undefined)
      .sort((a, b) => Number(a.mayRunAlone) - Number(b.mayRunAlone))[0],
  };
}

/**
 * The pod's status, much as `kubectl get pods` shows it. A container's reason, such as `CrashLoopBackOff`, takes
 * precedence over the pod's phase, which stays `Running` in a crash loop.
 */
function statusOf(pod: unknown): string {
  if (at(pod, "metadata", "deletionTimestamp") !== undefined) return "Terminating";

  const reasonsIn = (containers: string): string[] =>
    listAt(pod, "status", containers).map(
      (container) =>
        textAt(container, "state", "waiting", "reason") || textAt(container, "state", "terminated", "reason"),
    );
  const reasons = [
    textAt(pod, "status", "reason"),
    ...reasonsIn("initContainerStatuses").filter((reason) => reason !== "Completed"),
    ...reasonsIn("containerStatuses"),
    textAt(pod, "status", "phase"),
  ];
  return reasons.find((reason) => /^\w{1,64}$/.test(reason)) ?? "Unknown";
}

/** A part of one Service's endpoints. */
export interface EndpointSlice {
  readonly service: string;
  readonly release: string;
  readonly ports: Container["ports"];
  readonly endpoints: readonly { readonly ip: string; readonly pod: string }[];
}

export function readEndpointSlices(list: unknown): EndpointSlice[] {
  return listAt(list, "items").map((slice) => ({
    service: textAt(slice, "metadata", "labels", "kubernetes.io/service-name"),
    release: releaseOf((label) => textAt(slice, "metadata", "labels", label)),
    ports: portsOf(slice, "port"),
    endpoints: listAt(slice, "endpoints").flatMap((endpoint) =>
      canonicalIps(listAt(endpoint, "addresses").flatMap((ip) => asText(ip) ?? [])).map((ip) => ({
        ip,
        pod: textAt(endpoint, "targetRef", "name"),
      })),
    ),
  }));
}

function portsOf(owner: unknown, numberField: string): Container["ports"] {
  return listAt(owner, "ports").map((port) => ({
    name: textAt(port, "name"),
    port: asUint(at(port, numberField), 65_535),
  }));
}

/** The name of the Helm release, from the usual labels; "" if there is none. `label` looks up a label's value. */
export function releaseOf(label: (name: string) => string): string {
  return label("app.kubernetes.io/instance") || label("release");
}

export function canonicalIps(texts: readonly string[]): string[] {
  return [...new Set(texts.map(parseIp).flatMap((ip) => (ip.ok ? ip.value : [])))];
}

interface Container {
  readonly name: string;
  /** Without registry and tag: `loki`. */
  readonly image: string;
  readonly args: readonly string[];
  readonly ports: readonly { readonly name: string; readonly port: number }[];
  /** The HTTP request of its readiness probe. */
  readonly probe: unknown;
}

function readContainer(container: unknown): Container {
  return {
    name: textAt(container, "name"),
    image: textAt(container, "image").split("/").at(-1)?.split(/[:@]/, 1)[0] ?? "",
    args: [...listAt(container, "command"), ...listAt(container, "args")].flatMap((arg) => asText(arg) ?? []),
    ports: portsOf(container, "containerPort"),
    probe: at(container, "readinessProbe", "httpGet"),
  };
}

/** Recognizes the gossiping program in a container. Mimir has a component called alertmanager, so Mimir is tried first. */
function readAgent(container: Container, labels: unknown, pod: string): PodAgent | undefined {
  return readRing(container, labels, pod) ?? readAlertmanager(container) ?? readConsul(container, labels);
}

const ENTERPRISE_IMAGES = new Map([
  ["enterprise-logs", "loki"],
  ["enterprise-traces", "tempo"],
  ["enterprise-metrics", "mimir"],
]);

/** The default port of the product's HTTP API. */
export function usualPort(product: string): number {
  return PRODUCTS[productNamed(product)].httpPort ?? (product === "pyroscope" ? 4040 : 8080);
}

/** Defaults. `mayRunAlone`: nothing shows that the program gossips at all. `label` is its memberlist cluster label. */
const AGENT = { isServer: false, mayRunAlone: false, label: "" };

/** Recognizes Loki, Tempo, Mimir and their relatives: by the image, or by a gossip port together with a telling name. */
function readRing(container: Container, labels: unknown, pod: string): PodAgent | undefined {
  const { image, ports } = container;
  const ofImage = RING_SYSTEMS.includes(image) ? image : ENTERPRISE_IMAGES.get(image);
  const hasPort = ports.some(
    ({ name, port }) => port === PRODUCTS.ring.gossipPort || /memberlist|gossip/.test(name),
  );
  const names = hasPort ? [image, textAt(labels, "app.kubernetes.io/name"), pod] : [];
  const product = ofImage ?? names.map(systemOfName).find((system) => system !== "");
  if (product === undefined) return undefined;
  const hasLabel =
    textAt(labels, "app.kubernetes.io/part-of") === "memberlist" ||
    Object.keys(asRecord(labels) ?? {}).some((label) => /gossip.member$/.test(label));
  const api = apiOf(container, /^(?:(?:http-|prom-)?metrics|http2?)$/, usualPort(product));
  return { ...AGENT, product, mayRunAlone: !hasPort && !hasLabel, api };
}

function readAlertmanager(container: Container): PodAgent | undefined {
  const { name, image, args } = container;
  const flag = (prefix: string): string | undefined =>
    args.find((arg) => arg.startsWith(prefix))?.slice(prefix.length);
  // An empty address turns gossip off.
  if (!(image.endsWith(ALERTMANAGER) || name === ALERTMANAGER) || flag("--cluster.listen-address=") === "")
    return undefined;
  const label = flag("--cluster.label=") ?? "";
  const api = apiOf(container, /^(?:http-web|web|http)$/, usualPort(ALERTMANAGER));
  // A label such as `$(POD_NAMESPACE)` is expanded only inside the pod, so it counts as unknown.
  return { ...AGENT, product: ALERTMANAGER, label: label.includes("$(") ? "" : label, api };
}

function readConsul({ image, args, ports }: Container, labels: unknown): PodAgent | undefined {
  const portOf = (names: RegExp, usual: number): number | undefined =>
    ports.find(({ name, port }) => names.test(name) || port === usual)?.port;
  const isAgent = /^consul(?:-enterprise)?$/.test(image) && args.some((arg) => /\bagent\b/.test(arg));
  if (!isAgent && portOf(/^serf-?lan/, CONSUL.gossipPort) === undefined) return undefined;
  const http = portOf(/^http$/, CONSUL.api.ports.http);
  const https = http === undefined ? portOf(/^https$/, CONSUL.api.ports.https) : undefined;
  return {
    ...AGENT,
    product: "consul",
    isServer: textAt(labels, "component") === "server" || portOf(/^server$/, CONSUL.raft.port) !== undefined,
    api: { port: https ?? http ?? CONSUL.api.ports.http, isTls: https !== undefined, pathPrefix: "" },
  };
}

/**
 * Where the container serves its HTTP API. The readiness probe calls that same server, so it shows the port, the use of
 * TLS and any path prefix: `/alerts/-/ready` gives `/alerts`. Without such a probe, the port is the first whose name
 * matches `portNames`, or else `otherwise`.
 */
function apiOf({ ports, probe }: Container, portNames: RegExp, otherwise: number): PodAgent["api"] {
  const pathPrefix = /^((?:\/\w[\w.-]*)*)(?:\/-)?\/ready$/.exec(textAt(probe, "path"))?.[1];
  const named = ports.find(({ name }) => portNames.test(name))?.port ?? otherwise;
  if (pathPrefix === undefined) return { port: named, isTls: false, pathPrefix: "" };
  const probed =
    ports.find(({ name }) => name === at(probe, "port"))?.port ?? asUint(at(probe, "port"), 65_535);
  return { port: probed || named, isTls: textAt(probe, "scheme") === "HTTPS", pathPrefix };
}

function at(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((inner, name) => field(asRecord(inner), name), value);
}

function textAt(value: unknown, ...path: readonly string[]): string {
  return asText(at(value, ...path)) ?? "";
}

function listAt(value: unknown, ...path: readonly string[]): readonly unknown[] {
  return asList(at(value, ...path)) ?? [];
}
