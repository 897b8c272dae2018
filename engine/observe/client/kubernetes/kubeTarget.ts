/** What `NAMESPACE[/SELECTOR]` names, and the pools among a namespace's pods. */
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { splitList } from "../../../base/shell.ts";
import { isIngester } from "../../../diagnose/census/names.ts";
import { installationOf, podName, type Pod } from "../../../diagnose/evidence/pods.ts";
import type { ListedMember } from "../../../protocol/serf/tags.ts";
import { ALERTMANAGER, hostOf } from "../../../view/members/ringRoles.ts";

export interface KubeTarget {
  readonly namespace: string;
  /** Such as `app=consul`. */
  readonly labelSelector?: string;
  /** An installation or a pod, with its namespace: `prod/loki`. */
  readonly name?: string;
}

/** One installation whose members can be read. */
export interface KubePool {
  /** A target that names only this pool. */
  readonly name: string;
  readonly namespace: string;
  readonly product: string;
  /** The pods to ask, the best first. */
  readonly pods: readonly Pod[];
}

/** How many pods are asked at once, and how many rows their lists may have together. */
const SAMPLE = { min: 3, max: 30, rowsMax: 10_000 };
const NAMESPACE = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/;

export function parseKubeTarget(text: string): Result<KubeTarget, string> {
  const [namespace = "", ...rest] = text.trim().split("/");
  const selector = rest.join("/");
  if (!NAMESPACE.test(namespace))
    return fail(t`"${namespace}" isn't a namespace. Write it like prod, prod/loki, or prod/app=consul.`);
  if (selector === "") return ok({ namespace });
  return ok(
    /^[\w.-]+$/.test(selector)
      ? { namespace, name: `${namespace}/${selector}` }
      : { namespace, labelSelector: withCommas(selector) },
  );
}

/** `app=consul tier=db` is a list; `app in (consul, nomad)` needs its blanks. */
function withCommas(selector: string): string {
  const labels = splitList(selector);
  return labels.every((label) => /^\w[\w./-]*[!=]?=[\w.-]+$/.test(label)) ? labels.join() : selector;
}

/** Groups running pods into pools. With `name`, returns only the installation of that name, or else the pod. */
export function findPools(pods: readonly Pod[], name?: string): KubePool[] {
  const running = pods.filter(({ agent, ips }) => agent !== undefined && ips.length > 0).sort(compareAsked);
  const all = [...Map.groupBy(running, installationOf)].map(([installation, own]) =>
    toPool(installation, own),
  );
  if (name !== undefined) {
    const ofPod = running.filter((pod) => podName(pod) === name).map((pod) => toPool(name, [pod]));
    return [...all.filter((pool) => pool.name === name), ...ofPod].slice(0, 1);
  }
  const hasServers = ({ pods: own }: KubePool): boolean => own.some(({ agent }) => agent?.isServer);
  // Consul's clients in a release of their own are in the pool of the servers beside them.
  const pools = all.filter((pool) => pool.product !== "consul" || hasServers(pool) || !all.some(hasServers));
  const gossiping = pools.filter(({ pods: own }) => own.some(({ agent }) => agent?.mayRunAlone === false));
  return (gossiping.length > 0 ? gossiping : pools).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function toPool(name: string, pods: readonly Pod[]): KubePool {
  return { name, namespace: pods[0]?.namespace ?? "", product: pods[0]?.agent?.product ?? "", pods };
}

/** Other components of a ring may have a gossip port and not use it. */
function isAlwaysMember({ name, agent }: Pod): boolean {
  return agent?.isServer === true || agent?.product === ALERTMANAGER || isIngester({ name });
}

function compareAsked(a: Pod, b: Pod): number {
  const rank = (pod: Pod): number => 2 * Number(pod.isReady) + Number(isAlwaysMember(pod));
  return rank(b) - rank(a) || (a.name < b.name ? -1 : 1);
}

/** The ready pods that have to be members. */
export function alwaysMembers({ pods }: KubePool): Pod[] {
  return (pods.some(isAlwaysMember) ? pods.filter(isAlwaysMember) : pods).filter(({ isReady }) => isReady);
}

export function unlistedPods(pods: readonly Pod[], members: readonly ListedMember[]): Pod[] {
  const listed = new Set(members.flatMap(({ name, ip }) => [hostOf(name), name.split(".", 1)[0], ip]));
  return pods.filter(({ name, ips }) => ![name, ...ips].some((each) => listed.has(each)));
}

/** Whether the members are exactly the pods of an installation of Alertmanager. A pod that waits for a node counts too. */
export function arePodsListed(
  { product, pods: [first] }: KubePool,
  inNamespace: readonly Pod[],
  members: readonly ListedMember[],
): boolean {
  if (product !== ALERTMANAGER || first === undefined) return false;
  const own = inNamespace.filter((pod) => !pod.isFinished && installationOf(pod) === installationOf(first));
  const peers = own.filter(({ agent }) => agent?.product === product);
  return peers.length === members.length && unlistedPods(peers, members).length === 0;
}

/** The ready pods whose lists are compared. A sample begins with those that `members` doesn't show as alive. */
export function podsToCompare({ pods }: KubePool, members: readonly ListedMember[]): Pod[] {
  const ready = pods.filter(({ isReady }) => isReady);
  const doubted = unlistedPods(
    ready,
    members.filter(({ status }) => status === "alive"),
  );
  const count = Math.max(SAMPLE.min, Math.min(SAMPLE.max, Math.floor(SAMPLE.rowsMax / members.length)));
  return [...new Set([...doubted.slice(0, count - 1), ...ready])].slice(0, count);
}
