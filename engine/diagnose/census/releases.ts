/**
 * Matches a pool's members with Kubernetes pods: which release each member runs in, and whose address has gone
 * to a pod of another release. An address alone proves nothing, because pod addresses are reused.
 */
import { hostOf, RING_SYSTEMS, startOfPeer } from "../../view/members/ringRoles.ts";
import { isClient, isPresent, isServer, type Member } from "../evidence/member.ts";
import { installationOf, NO_POD, podName, type Pod, type PodList } from "../evidence/pods.ts";

export interface Placement {
  /** The installation of each member, or `NO_POD`. Members that the pods say nothing about are absent. */
  readonly releases: ReadonlyMap<Member, string>;
  /** The pods of those members whose own names are random. */
  readonly podNames: ReadonlyMap<Member, string>;
  /** Members whose address has gone to a pod of another release. */
  readonly reused: readonly PodAtAddress[];
}

export interface PodAtAddress {
  readonly member: Member;
  /** The pod that has the member's address now. */
  readonly pod: Pod;
  /** The pod runs an agent that speaks this pool's protocol. */
  readonly canMerge: boolean;
}

/** How far the clocks of a node and of the API server may differ, ms. */
const CLOCK_SKEW_MS = 10_000;

/** `program` is what runs on the members, as in `Pool`. */
export function placeMembers(
  members: readonly Member[],
  program: string,
  lists: readonly PodList[],
): Placement {
  // Serf and Nomad run beside other programs, so their members are meant to be in many releases.
  const pods = JOINING_PRODUCTS.has(program) ? lists.flatMap((list) => list.pods) : [];
  const podAt = podsByAddress(pods);
  const pairs = members.flatMap((member) => {
    const pod = member.state === "left" ? undefined : podAt.get(member.ip);
    return pod === undefined ? [] : [{ member, pod, canMerge: canJoin(program, pod) }];
  });

  const inOwnPods = membersInOwnPods(pairs);
  const ownPods = inOwnPods.flatMap(({ member, pod }) => (isPresent(member) ? pod : []));
  const releases = new Map<Member, string>();
  const podNames = new Map<Member, string>();
  if (ownPods.length === 0) return { releases, podNames, reused: [] };

  // loki-write-0 runs in its pod of prod/loki.
  const isOfPool = inReleasesOf(ownPods);
  const withoutPod = members.filter((member) => isPresent(member) && !podAt.has(member.ip));
  const releaseOf =
    program === "consul" ? releaseNamer(ownPods, pods, withoutPod.some(isServer)) : installationOf;
  for (const { member, pod } of inOwnPods) {
    if (!isOfPool(pod)) continue;
    releases.set(member, releaseOf(pod));
    if (startOfPeer(member.name) !== undefined) podNames.set(member, podName(pod));
  }

  // No pod or node has its address. Consul's clients may well run on machines outside of the cluster.
  const nodeIps = new Set(pods.flatMap(({ isHostNetwork, ips }) => (isHostNetwork ? ips : [])));
  const seesAllPods = lists.some(({ isWhole }) => isWhole);
  for (const member of withoutPod)
    if (member.ip !== "" && !nodeIps.has(member.ip) && !(seesAllPods && isClient(member)))
      releases.set(member, NO_POD);

  // loki-write-1 is still listed at an address that tempo-ingester-0 has now.
  const reused = pairs.filter(({ pod }) => !isOfPool(pod) && !haveOtherLabels(ownPods, pod));
  return { releases, podNames, reused };
}

/** The members that run in the pod at their address, and not in an earlier one. */
function membersInOwnPods(pairs: readonly PodAtAddress[]): PodAtAddress[] {
  const taken = new Set(
    pairs.flatMap((pair) => (isPresent(pair.member) && isNamedAfterPod(pair) ? pair.pod : [])),
  );

  return pairs.filter((pair) => {
    const { member, pod, canMerge } = pair;
    if (isNamedAfterPod(pair)) return true;
    if (!canMerge || !isPresent(member) || taken.has(pod) || isOlderThanPod(pair)) return false;

    // Where members are named after their pods, another name is that of an earlier pod. But Consul's clients
    // often run beside an application, under any name.
    return taken.size === 0 || isClient(member);
  });
}

/** The products that can join a pool, by the pool's program. */
const JOINING_PRODUCTS = new Map<string, readonly string[]>([
  ["consul", ["consul"]],
  ["alertmanager", ["alertmanager"]],
  ["ring", RING_SYSTEMS],
  ["serfOrRing", RING_SYSTEMS],
]);

export function canJoin(program: string, { agent }: Pod): boolean {
  return JOINING_PRODUCTS.get(program)?.includes(agent?.product ?? "") === true;
}

/** Maps each address to its newest pod, because a pod that is being deleted may still show a reassigned address. */
function podsByAddress(pods: readonly Pod[]): ReadonlyMap<string, Pod> {
  const claims = pods.flatMap((pod) => (pod.isHostNetwork ? [] : pod.ips.map((ip) => ({ ip, pod }))));
  const podAt = new Map<string, Pod>();
  for (const [ip, sharing] of Map.groupBy(claims, (claim) => claim.ip)) {
    const [newest, ...others] = sharing
      .map(({ pod }) => pod)
      .sort((a, b) => (b.createdAtMs ?? 0) - (a.createdAtMs ?? 0));
    const isClear = newest?.createdAtMs !== undefined || others.every(({ name }) => name === newest?.name);
    if (newest !== undefined && isClear) podAt.set(ip, newest);
  }
  return podAt;
}

/** By default an agent takes its pod's name. The clients of Consul's chart take that of their node. */
function isNamedAfterPod({ member, pod, canMerge }: PodAtAddress): boolean {
  const delimited = (name: string): string => `-${name.replaceAll(".", "-")}-`;
  return (
    delimited(hostOf(member.name)).includes(delimited(pod.name)) || (canMerge && member.name === pod.node)
  );
}

/** An Alertmanager's name shows when it started. */
function isOlderThanPod({ member, pod }: PodAtAddress): boolean {
  return (startOfPeer(member.name) ?? Infinity) < (pod.createdAtMs ?? 0) - CLOCK_SKEW_MS;
}

/** Tests whether a pod shares an installation with `ownPods`. Agentless pods, such as a gateway, match by release. */
function inReleasesOf(ownPods: readonly Pod[]): (pod: Pod) => boolean {
  const names = new Set(ownPods.flatMap((pod) => [pod, { ...pod, agent: undefined }].map(installationOf)));
  return (pod) => names.has(installationOf(pod));
}

/**
 * Consul's clients in a release without servers belong to the servers of their namespace, or else to those of the
 * pool. If there are several sets, or servers whose pods weren't seen, their side is unknown.
 */
function releaseNamer(
  ownPods: readonly Pod[],
  pods: readonly Pod[],
  hasUnseenServers: boolean,
): (pod: Pod) => string {
  const serversIn = (some: readonly Pod[]): Pod[] => some.filter(({ agent }) => agent?.isServer === true);
  const inPool = new Set(hasUnseenServers ? [] : serversIn(ownPods).map(installationOf));
  const byNamespace = Map.groupBy(serversIn(pods), ({ namespace }) => namespace);
  return (pod) => {
    const sets = new Set(byNamespace.get(pod.namespace)?.map(installationOf));
    if (sets.has(installationOf(pod))) return installationOf(pod);
    const [only = ""] = [sets, inPool].find(({ size }) => size === 1) ?? [];
    return only;
  };
}

/** Alertmanagers with different labels drop each other's packets. */
function haveOtherLabels(ownPods: readonly Pod[], { agent }: Pod): boolean {
  const label = agent?.label ?? "";
  return label !== "" && ownPods.every((own) => ![label, ""].includes(own.agent?.label ?? ""));
}
