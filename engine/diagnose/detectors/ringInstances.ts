/** Instances in the rings of Loki, Tempo and Mimir that don't work, and what that means for writes. */
import { formatAddress } from "../../base/address.ts";
import { groupBy } from "../../base/collections.ts";
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { compareNames } from "../../view/nameOrder.ts";
import { hostOf } from "../../view/ring.ts";
import { isPasted } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import { installationOf, isOutOfRing, podName, type RingPage, type SeenRing } from "../evidence/pods.ts";
import { deadInstances, ringsIn } from "../evidence/rings.ts";
import { aboutDatacenter, aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import { isMemberList, type Pools } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";

const EVIDENCE_MAX = 10;

/** memberlist forgets a member that is gone, but a ring keeps its instance. */
export const ringInstances: Detector = {
  *inAll(all) {
    const rings = ringsIn(all.evidence).map((ring) => withStates(ring, all));
    yield* rings.flatMap(sharedAddresses);
    yield* rings.flatMap((ring) => tooFewReplicas(ring, all));
    yield* rings.flatMap(inKubernetes);
    yield* unhealthy(
      rings.filter((ring) => ring.page === undefined && !failsWrites(ring)),
      all,
    );
  },
};

/** What the pods say of an instance. */
interface PodState {
  readonly isGone: boolean;
  /** Absent if its pod wasn't seen. */
  readonly isReady?: boolean;
  readonly seen: Message;
}

interface Ring extends SeenRing {
  /** The instances that take no writes. Those without `isDown` may just be starting or stopping. */
  readonly idle: readonly (Member & PodState & { readonly isDown: boolean })[];
  /** The active instances whose members run. */
  readonly working: readonly Member[];
}

/** Adds what pods and members show, since a crashed instance stays active until its heartbeat times out (up to 10 min). */
function withStates(ring: SeenRing, all: Pools): Ring {
  const { instances, page } = ring;
  const members = all.pools.filter(isMemberList).flatMap(({ present }) => present);
  const running = new Set(members.flatMap(({ name, ip }) => [hostOf(name), ip]));
  const isInPool = ({ name, ip }: Member): boolean => running.has(name) || running.has(ip);
  // Without pods, the member list counts if it is current, and has any of the instances.
  const doMembersTell = page === undefined && !isPasted(all.evidence) && instances.some(isInPool);

  const idle = instances.flatMap((instance) => {
    const pod: PodState =
      page === undefined ? { isGone: false, seen: ring.from } : podOf(instance, instances, page, all);
    const isDown =
      instance.state === "failed" || (!isInPool(instance) && (pod.isGone || pod.isReady === false));
    const isAway = doMembersTell ? !isInPool(instance) : pod.isReady === false;
    return isDown || isAway || isOutOfRing(instance) ? [{ ...instance, ...pod, isDown }] : [];
  });
  const working = instances.filter((each) => !isOutOfRing(each) && running.has(each.name));
  return { ...ring, idle, working };
}

/** loki-0 and loki-1 both run, and have entered 172.17.0.2:9095. `sharedAddress.ts` finds that on a pasted page. */
function sharedAddresses({ from, role, working }: Ring): Detection[] {
  const located = working.filter(({ ip }) => ip !== "" && role === "ingester");
  return [...groupBy(located, formatAddress)]
    .filter(([, members]) => members.length > 1)
    .map(([address, members]) => ({
      id: `address/${address}`,
      kind: "sharedAddress",
      subject: aboutMembers(members),
      certainty: "likely",
      sentence: msg`${namesOf(members)} have one address in the ${role} ring, ${address}.`,
      evidence: [from],
      members,
    }));
}

/** One finding for all rings, because one process is in several. */
function unhealthy(rings: readonly Ring[], { evidence }: Pools): Detection[] {
  const down = rings.flatMap(({ idle }) => idle.filter(({ isDown }) => isDown));
  const away = rings.flatMap((ring) =>
    ring.takesWrites ? ring.idle.filter(({ isJoining }) => !isJoining) : [],
  );
  const members = [...new Map((down.length > 0 ? down : away).map((each) => [each.name, each])).values()];
  if (members.length === 0) return [];

  const names = listed(members.map(({ name }) => name).sort(compareNames));
  const state =
    down.length > 0
      ? msg`A ring still has ${names}, whose heartbeats have stopped.`
      : msg`${names} ${members.length}{takes|take} no writes, and may be restarting.`;
  const ingesters = rings.find(({ takesWrites, idle }) => takesWrites && idle.length > 0);
  return [
    {
      id: "strayInstance",
      kind: "strayInstance",
      subject: aboutMembers(members),
      certainty: down.length > 0 ? "certain" : "possible",
      sentence: joinMessages([state, ingesters ? aboutWrites(ingesters) : msg`Writes and queries may fail.`]),
      evidence: evidenceFor(members),
      members,
      instances: deadInstances(evidence, rings),
    },
  ];
}

function evidenceFor(instances: Ring["idle"]): Message[] {
  return instances.slice(0, EVIDENCE_MAX).map(({ name, ip, seen }) => msg`${name} (${ip}): ${seen}`);
}

/** With pods, an instance that can be started again is told from one that has no pod. */
function inKubernetes(ring: Ring): Detection[] {
  const { page, role, idle, replicas } = ring;
  if (page === undefined) return [];

  // With an unknown replication factor, any instance that is missing may cost writes.
  const isNeeded = ring.takesWrites && replicas === undefined;
  const missed = idle.filter(({ isDown, hasNoTokens }) => isDown || (isNeeded && !hasNoTokens));

  return [false, true].flatMap((areGone): Detection[] => {
    const members = missed.filter(({ isGone, isDown }) => (isGone && isDown) === areGone);
    // Writes that fail are a finding of their own, with the same step.
    if (members.length === 0 || (!areGone && failsWrites(ring))) return [];

    const kind = areGone ? "goneInstance" : "strayInstance";
    const names = listed(members.map(({ name }) => name));
    const state = areGone
      ? msg`The ${role} ring still has ${names}, with no pod in ${installationOf(page.pod)}.`
      : msg`${names} ${members.length}{is|are} unhealthy in the ${role} ring.`;
    return [
      {
        id: `${kind}/${role}`,
        kind,
        subject: aboutMembers(members),
        // A rolling restart takes one instance or zone at a time.
        certainty: members.some(({ isDown }) => isDown) || placesOf(ring).down > 1 ? "certain" : "possible",
        sentence: joinMessages([state, aboutWrites(ring)]),
        evidence: evidenceFor(members),
        members,
        page,
        isOfPods: true,
      },
    ];
  });
}

/** The state of an instance's pod: gone if it is in another release, or all pods were seen and none matches. */
function podOf(
  { name, ip }: Member,
  instances: readonly Member[],
  page: RingPage,
  { evidence, pools }: Pools,
): PodState {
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
  return instances.some((each) => near.some((pod) => pod.name === each.name))
    ? { isGone: true, seen: msg`no pod in ${page.pod.namespace} has its name` }
    : { isGone: false, seen: msg`the instances of this ring aren't named after pods` };
}

/** Replicas go to different zones if there are zones, and else to different instances. */
function placesOf({ instances, idle }: Ring): { all: number; down: number; areZones: boolean } {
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
  const { takesWrites, replicas, idle, instances } = ring;
  if (!takesWrites) return false;
  if (replicas === undefined) return idle.length === instances.length;

  const { all, down } = placesOf(ring);
  return Math.min(all, replicas) - down < majority(replicas);
}

function majority(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

/** What the idle instances mean for writes, unless those are known to fail. */
function aboutWrites(ring: Ring): Message {
  const { takesWrites, replicas, instances, idle } = ring;
  if (!takesWrites || failsWrites(ring)) return "";

  const active = instances.length - idle.length;
  if (replicas === undefined)
    return msg`${active} of ${instances.length} ingesters ${active}{is|are} active. Writes may fail: the replication factor wasn't read.`;
  return placesOf(ring).areZones
    ? msg`With zone-aware replication, writes still have enough replicas (replication factor ${replicas}).`
    : msg`Writes still have enough replicas (replication factor ${replicas}).`;
}

function tooFewReplicas(ring: Ring, { evidence }: Pools): Detection[] {
  if (!failsWrites(ring)) return [];

  const { from, page, instances, replicas, idle: members } = ring;
  const need =
    replicas === undefined
      ? ""
      : msg`With replication factor ${replicas}, a write needs ${majority(replicas)}{one ingester|# ingesters}.`;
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
      sentence: joinMessages([sentence, need]),
      evidence: [from],
      checks: [msg`look for "live replicas required" or "empty ring" in the logs of the distributors`],
      members,
      ...(page === undefined
        ? { isOfRing: true, instances: deadInstances(evidence, [ring]) }
        : { isOfPods: true, page }),
    },
  ];
}
