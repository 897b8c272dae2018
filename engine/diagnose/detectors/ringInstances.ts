/** Instances in the rings of Loki, Tempo and Mimir that don't work, and what that means for writes. */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { productNamed, PRODUCTS } from "../../base/products.ts";
import { hostOf } from "../../view/ring.ts";
import { deadInstances } from "../evidence/deadInstances.ts";
import type { Evidence } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import { installationOf, isOutOfRing, podName, type RingPage } from "../evidence/pods.ts";
import { aboutDatacenter, aboutMembers, aboutNames } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import type { Pools } from "../model/pools.ts";

const EVIDENCE_MAX = 10;

/** memberlist forgets a member that is gone, but a ring keeps its instance. */
export const ringInstances: Detector = {
  *inAll(all) {
    yield* withoutPods(all.evidence);
    const rings = all.evidence.pods.flatMap((list) => list.rings ?? []).map((page) => withPods(page, all));
    yield* rings.flatMap(tooFewReplicas);
    yield* rings.flatMap(inKubernetes);
  },
};

/** Finds unhealthy instances without pod data: in stores read by gossip, and on pasted ring pages. */
function withoutPods(evidence: Evidence): Detection[] {
  const found = deadInstances(evidence);
  if (found.length === 0) return [];

  return [
    {
      id: "strayInstance",
      kind: "strayInstance",
      subject: aboutNames(found.map(({ id }) => id)),
      certainty: "certain",
      sentence: msg`A ring still has ${listed([...new Set(found.map(({ id }) => id))].sort())}, whose heartbeats have stopped. Writes and queries may fail.`,
      evidence: found.slice(0, EVIDENCE_MAX).map(({ id, ip, from }) => msg`${from}: ${id} ${ip}`),
      instances: found,
    },
  ];
}

/** What the pods say of an instance. */
interface PodState {
  readonly isGone: boolean;
  /** Absent if its pod wasn't seen. */
  readonly isReady?: boolean;
  readonly seen: Message;
}

interface Ring {
  readonly page: RingPage;
  /** The instances that take no writes. Those without `isDown` are just starting or stopping. */
  readonly idle: readonly (Member & PodState & { readonly isDown: boolean })[];
  /** The replication factor that was read, or else the product's default, if `PRODUCTS` has one. */
  readonly replicas: number | undefined;
}

/** Adds pod states, since the page shows a crashed instance as active until its heartbeat times out (up to 10 min). */
function withPods(page: RingPage, all: Pools): Ring {
  const running = new Set(
    all.pools.flatMap(({ present }) => present.flatMap(({ name, ip }) => [hostOf(name), ip])),
  );
  const idle = page.instances.flatMap((instance) => {
    const pod = podOf(instance, page, all);
    const isInPool = running.has(instance.name) || running.has(instance.ip);
    const isDown = instance.state === "failed" || (!isInPool && (pod.isGone || pod.isReady === false));
    return isDown || isOutOfRing(instance) || pod.isReady === false ? [{ ...instance, ...pod, isDown }] : [];
  });
  const replicas = page.replicas ?? PRODUCTS[productNamed(page.pod.agent?.product ?? "")].replicas;
  return { page, idle, replicas };
}

function inKubernetes(ring: Ring): Detection[] {
  const { page, idle, replicas } = ring;
  // With an unknown replication factor, any instance that is missing may cost writes.
  const isNeeded = page.takesWrites && replicas === undefined;
  const unhealthy = idle.filter(({ isDown, hasNoTokens }) => isDown || (isNeeded && !hasNoTokens));

  return [false, true].flatMap((areGone): Detection[] => {
    const members = unhealthy.filter(({ isGone, isDown }) => (isGone && isDown) === areGone);
    // Writes that fail are a finding of their own, with the same step.
    if (members.length === 0 || (!areGone && failsWrites(ring))) return [];

    const kind = areGone ? "goneInstance" : "strayInstance";
    const names = listed(members.map(({ name }) => name));
    const state = areGone
      ? msg`The ${page.role} ring still has ${names}, with no pod in ${installationOf(page.pod)}.`
      : msg`${names} ${members.length}{is|are} unhealthy in the ${page.role} ring.`;
    return [
      {
        id: `${kind}/${page.role}`,
        kind,
        subject: aboutMembers(members),
        certainty: "certain",
        sentence: joinMessages([state, spareReplicas(ring)]),
        evidence: members.slice(0, EVIDENCE_MAX).map(({ name, ip, seen }) => msg`${name} (${ip}): ${seen}`),
        members,
        page,
        isOfPods: true,
      },
    ];
  });
}

/** The state of an instance's pod: gone if it is in another release, or all pods were seen and none matches. */
function podOf({ name, ip }: Member, page: RingPage, { evidence, pools }: Pools): PodState {
  const pods = evidence.pods.flatMap((list) => list.pods);
  const near = pods.filter(({ namespace }) => namespace === page.pod.namespace);
  const named =
    near.find((pod) => pod.name === name) ?? pods.find((pod) => pod.name === name && pod.ips.includes(ip));

  // ingester-0 has its pod in this installation.
  if (named !== undefined && installationOf(named) === installationOf(page.pod))
    return {
      isGone: false,
      isReady: named.isReady,
      seen: named.isReady ? msg`its pod is ready` : msg`its pod isn't ready`,
    };

  // Only some namespaces were listed.
  if (!evidence.pods.some(({ isWhole }) => isWhole))
    return { isGone: false, seen: msg`its pod may be among those that weren't seen` };

  // Its pod is in another release.
  if (named !== undefined) {
    // The zones of one ring may be releases of their own.
    const isOfRing =
      (near.includes(named) && named.agent?.product === page.pod.agent?.product) ||
      pools.some(({ present }) => present.some(({ release }) => release === installationOf(named)));
    return {
      isGone: !isOfRing,
      isReady: named.isReady,
      seen: msg`its pod is ${podName(named)}, of ${installationOf(named)}`,
    };
  }

  // No pod is called ingester-3. That counts only if ingester-0 is named after its pod.
  return page.instances.some((each) => near.some((pod) => pod.name === each.name))
    ? { isGone: true, seen: msg`no pod in ${page.pod.namespace} has its name` }
    : { isGone: false, seen: msg`the instances of this ring aren't named after pods` };
}

/** Replicas go to different zones if there are zones, and else to different instances. */
function placesOf({ page: { instances }, idle }: Ring): { all: number; down: number; areZones: boolean } {
  const zones = new Set(instances.map(({ zone = "" }) => zone));
  const areZones = zones.size > 1 && !zones.has("");
  const count = (some: readonly Member[]): number =>
    new Set(some.filter(({ hasNoTokens }) => !hasNoTokens).map(({ name, zone }) => (areZones ? zone : name)))
      .size;
  return { all: count(instances), down: count(idle), areZones };
}

/**
 * Whether writes fail. A write goes to `replicas` zones or instances, healthy or not, and needs a majority of them.
 * Source: dskit ring/replication_strategy.go.
 */
function failsWrites(ring: Ring): boolean {
  if (!ring.page.takesWrites) return false;
  if (ring.replicas === undefined) return ring.idle.length === ring.page.instances.length;
  const { all, down } = placesOf(ring);
  // If the factor wasn't read and the ring is too small for the default, assume that it matches the ring's size.
  const { replicas = Math.min(ring.replicas, all) } = ring.page;
  return Math.min(all, replicas) - down < majority(replicas);
}

function majority(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

function spareReplicas(ring: Ring): Message {
  const { page, replicas } = ring;
  if (!page.takesWrites || replicas === undefined || failsWrites(ring)) return "";
  const enough = placesOf(ring).areZones
    ? msg`With zone-aware replication, writes still have enough replicas`
    : msg`Writes still have enough replicas`;
  return page.replicas === undefined
    ? msg`${enough}, if the replication factor is ${replicas}.`
    : msg`${enough} (replication factor ${page.replicas}).`;
}

function aboutFactor({ page, replicas }: Ring): Message {
  if (replicas === undefined) return "";
  return page.replicas === undefined
    ? msg`The replication factor wasn't read; the default is ${replicas}.`
    : msg`With replication factor ${replicas}, a write needs ${majority(replicas)}{one ingester|# ingesters}.`;
}

function tooFewReplicas(ring: Ring): Detection[] {
  if (!failsWrites(ring)) return [];

  const { page, idle: members } = ring;
  const { instances, pod, path } = page;
  const sentence =
    members.length > 0
      ? msg`Writes fail for lack of replicas: of ${instances.length}{one ingester|# ingesters}, ${listed(members.map(({ name }) => name))} ${members.length}{takes|take} none.`
      : msg`Writes fail for lack of replicas: the ring has ${instances.length}{one ingester|# ingesters}.`;
  return [
    {
      id: "ringUnusable/writes",
      kind: "ringUnusable",
      subject: aboutDatacenter(""),
      certainty: "likely",
      sentence,
      evidence: [msg`${podName(pod)}, page ${path}`, aboutFactor(ring)],
      checks: [msg`look for "live replicas required" or "empty ring" in the logs of the distributors`],
      members,
      page,
      isOfPods: true,
    },
  ];
}
