/** The pods of a Kubernetes cluster, as far as they matter for gossip pools. */
import { productNamed, PRODUCTS } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { KafkaPartition, RingMember } from "../../view/pool/ringCopy.ts";
import type { KubePlace } from "../../view/pool/poolView.ts";
import type { Member } from "./member.ts";

export interface Pod {
  /** "" if the list doesn't show it. */
  readonly namespace: string;
  readonly name: string;
  /** Its Helm release, or the name of its operator's resource; "" if no label shows one. */
  readonly release: string;
  /** Canonical IP literals. A finished pod has none, since Kubernetes has given them away. */
  readonly ips: readonly string[];
  /** Its addresses are those of its node, which other pods and programs share. */
  readonly isHostNetwork: boolean;
  readonly node: string;
  /** ms since 1970; undefined if the list doesn't show it. */
  readonly createdAtMs: number | undefined;
  readonly isReady: boolean;
  readonly isFinished?: boolean;
  /** Such as `Pending` or `CrashLoopBackOff`, where a table shows why it doesn't run. */
  readonly stuckIn?: string;
  /** As `kubectl get pods` shows it: `Running`, `Pending`, `CrashLoopBackOff`. Only from JSON. */
  readonly status?: string;
  /** Undefined if nothing shows that it gossips. */
  readonly agent: PodAgent | undefined;
}

export interface PodAgent {
  /** `consul`, `alertmanager`, or one of `RING_SYSTEMS`. */
  readonly product: string;
  /** A Consul server. */
  readonly isServer: boolean;
  /** Only its image or name shows the product, which may also run without gossip. */
  readonly mayRunAlone: boolean;
  /** Alertmanager's `--cluster.label`; "" if it has none, or if that is unknown. */
  readonly label: string;
  readonly api: { readonly port: number; readonly isTls: boolean; readonly pathPrefix: string };
}

export interface PodList {
  readonly from: string;
  readonly pods: readonly Pod[];
  /** It has the pods of all namespaces. */
  readonly isWhole: boolean;
  /** Only where the cluster itself was asked. */
  readonly kube?: KubePlace;
  /** See `PoolView`. */
  readonly arePodsListed?: boolean;
  readonly rings?: readonly SeenRing[];
  readonly services?: readonly JoinService[];
}

/** One ring, as any source shows it. */
export interface SeenRing {
  /** Where it was read, for people. */
  readonly from: string;
  /** Such as `ingester`; "" for a pasted page, which doesn't say. */
  readonly role: string;
  /** Those whose heartbeats have stopped are `failed`. */
  readonly instances: readonly Member[];
  /** Each write goes to several of its instances. */
  readonly takesWrites: boolean;
  /** The replication factor, if a distributor's metrics have shown it. It is never guessed. */
  readonly replicas?: number | undefined;
  /** The page that was read: at a URL, or in Kubernetes. */
  readonly url?: string;
  readonly page?: RingPage;
  /** Only by gossip or URL: the members that have this copy of the ring, and the instances that work in another copy. */
  readonly side?: readonly RingMember[];
  readonly runningElsewhere?: readonly string[];
  /** Only by gossip or URL: the instances whose members are missing in that copy's list. Absent if the list can't tell. */
  readonly unlisted?: ReadonlySet<string> | undefined;
  /** The partitions that its instances own, if there are any, and they were read. */
  readonly partitions?: readonly KafkaPartition[] | undefined;
  /** They have unregistered in the last minutes. */
  readonly departed?: readonly Member[];
}

/** Where a pod shows a ring. */
export interface RingPage {
  /** The context of `kubectl`; "" if there is none. */
  readonly context: string;
  readonly pod: Pod;
  readonly path: string;
}

/** Only an active instance takes writes. */
export function isOutOfRing({ state, isJoining }: Pick<Member, "state" | "isJoining">): boolean {
  return state !== "alive" || isJoining === true;
}

/** How the endpoints of the Service that members use to join differ from the installation's pods. */
export interface JoinService {
  readonly name: string;
  /** Addresses that none of its pods has. */
  readonly strangers: readonly string[];
  /** Ready pods that aren't among the endpoints. */
  readonly missing: readonly Pod[];
}

/** Wraps pods read from text. If they span several namespaces, assumes they were listed with `--all-namespaces`. */
export function savedPods(from: string, pods: readonly Pod[]): PodList[] {
  const namespaces = new Set(pods.map(({ namespace }) => namespace));
  return pods.length === 0 ? [] : [{ from, pods, isWhole: namespaces.size > 1 }];
}

/** Stands for the release of a member that is in none of the pods that could be seen. */
export const NO_POD = "?";

/**
 * The installation that a pod belongs to, such as `prod/loki`. One release may have several products, so the
 * product is added as Helm adds a chart's name: `prod/monitoring-loki`.
 */
export function installationOf({ namespace, release, agent }: Pod): string {
  const product = agent?.product ?? "";
  const name = release.includes(product) ? release : [release, product].filter(Boolean).join("-");
  return [namespace, name].filter(Boolean).join("/");
}

/** `prod/loki-0`. */
export function podName({ namespace, name }: Pod): string {
  return namespace === "" ? name : `${namespace}/${name}`;
}

/** Builds a `kubectl` command. It names the context, because another cluster may have a pod of the same name. */
export function kubectlLine({ context, namespace }: KubePlace, ...words: readonly string[]): string {
  const inContext = context === "" ? [] : ["--context", context];
  return ["kubectl", ...inContext, "-n", namespace, ...words].map(quoteIfNeeded).join(" ");
}

/** The path at which the API server passes requests on to the pod's agent. */
export function proxyPath({ namespace, name, agent }: Pod): string {
  const { port = 0, isTls = false, pathPrefix = "" } = agent?.api ?? {};
  const safe = (text: string): string => text.replace(/[^a-z\d.-]/g, "");
  return `/api/v1/namespaces/${safe(namespace)}/pods/${isTls ? "https:" : ""}${safe(name)}:${port}/proxy${pathPrefix}`;
}

/** The path at which a product lists its members. */
export function membersPath(product: string): string {
  return PRODUCTS[productNamed(product)].membersPage ?? "/memberlist";
}
