/** Instances in the rings of Loki, Tempo and Mimir that don't work, and what that means for writes. */
import { formatAddress } from "../../base/address.ts";
import { groupBy } from "../../base/collections.ts";
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import type { DeadInstance } from "../../view/pool/poolView.ts";
import type { RingMember } from "../../view/pool/ringCopy.ts";
import type { Evidence } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import { installationOf, isOutOfRing, podName, type RingPage, type SeenRing } from "../evidence/pods.ts";
import { deadInstances, listedBy, ringsIn } from "../evidence/rings.ts";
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
    const unusable = rings.filter((ring) => ring.page === undefined && failsWrites(ring));
    yield* rings.flatMap(sharedAddresses);
    yield* oddAddresses(rings, all);
    yield* rings.flatMap((ring) => tooFewReplicas(ring, all));
    yield* rings.flatMap(inKubernetes);
    yield* rings.flatMap(leftTogether);
    yield* rings.flatMap(oneTakesWrites);
    yield* unhealthy(
      rings.filter((ring) => ring.page === undefined && !unusable.includes(ring)),
      unusable.flatMap(({ idle }) => idle),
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
  /** The instances that don't work. Those without `isDown` may just be starting or stopping. */
  readonly idle: readonly (Member & PodState & { readonly isDown: boolean })[];
  /** The active instances whose members run. */
  readonly working: readonly Member[];
  /** The members that run. */
  readonly members: readonly RingMember[];
}

/** Adds what pods and members show, since a crashed instance stays active until its heartbeat times out (up to 10 min). */
function withStates(ring: SeenRing, all: Pools): Ring {
  const { instances, page } = ring;
  const members = ring.side ?? all.pools.filter(isMemberList).flatMap(({ present }) => present);
  const hosts = new Set(members.map(({ name }) => hostOf(name)));
  const isInPool = listedBy(members);
  // The list in the same answer counts, if it has any of the instances.
  const doMembersTell = ring.side !== undefined && instances.some(isInPool);

  const idle = instances.flatMap((instance) => {
    const pod: PodState =
      page === undefined ? { isGone: false, seen: ring.from } : podOf(instance, instances, page, all);
    const isDown =
      instance.state === "failed" || (!isInPool(instance) && (pod.isGone || pod.isReady === false));
    const isAway = doMembersTell ? !isInPool(instance) : pod.isReady === false;
    return isDown || isAway || isOutOfRing(instance) ? [{ ...instance, ...pod, isDown }] : [];
  });
  const working = instances.filter((each) => !isOutOfRing(each) && hosts.has(each.name));
  return { ...ring, idle, working, members };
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

/** loki-2 gossips at 10.1.0.3, but has entered 172.17.0.2. If all instances do that, there are two networks. */
function oddAddresses(rings: readonly Ring[], { evidence }: Pools): Detection[] {
  // After a merge, the member of that name may be another cluster's.
  const pods = evidence.pods.flatMap((list) =>
    list.pods.flatMap(({ name, ips }) => ips.map((ip) => ({ name, ip }))),
  );
  const compared = rings.flatMap(({ from, working, members }) => {
    const byHost = groupBy([...members, ...pods], ({ name }) => hostOf(name));
    return working.flatMap((instance) => {
      const ips = (byHost.get(instance.name) ?? []).map(({ ip }) => ip).filter((ip) => ip !== "");
      return instance.ip === "" || ips[0] === undefined
        ? []
        : { from, instance, gossipIp: ips[0], agrees: ips.includes(instance.ip) };
    });
  });
  const odd = [
    ...new Map(compared.filter(({ agrees }) => !agrees).map((each) => [each.instance.name, each])).values(),
  ];
  if (odd.length === 0 || !compared.some(({ agrees }) => agrees)) return [];

  const members = odd.map(({ instance }) => instance);
  const who = listed(members.map(({ name, ip }) => `${name} (${ip})`));
  return [
    {
      id: "ringAddress",
      kind: "ringAddress",
      subject: aboutMembers(members),
      certainty: "possible",
      sentence: msg`Unlike the other instances, ${who} ${odd.length}{has|have} another address in the ring than in gossip.`,
      evidence: odd
        .slice(0, EVIDENCE_MAX)
        .map(
          ({ from, instance, gossipIp }) =>
            msg`${from}: ${instance.name} has ${instance.ip}, but gossips at ${gossipIp}`,
        ),
      checks: [msg`connect from a distributor to that address: a second network may be intended`],
      members,
    },
  ];
}

/** One finding for all rings, because one process is in several. Another finding already names those in `told`. */
function unhealthy(rings: readonly Ring[], told: readonly Member[], { evidence }: Pools): Detection[] {
  const isNews = ({ name }: Member): boolean => !told.some((each) => each.name === name);
  const down = rings.flatMap(({ idle }) => idle.filter((each) => each.isDown && isNews(each)));
  const away = rings.flatMap(awayFrom);
  const members = [...new Map((down.length > 0 ? down : away).map((each) => [each.name, each])).values()];
  if (members.length === 0) return [];

  const ingesters = rings.find(({ takesWrites, idle }) => takesWrites && idle.length > 0);
  // A rolling restart takes one instance or zone at a time.
  const areTooMany =
    ingesters !== undefined &&
    ingesters.replicas === undefined &&
    placesOf({ ...ingesters, idle: away }).down > 1;

  const names = listed(members.map(({ name }) => name).sort(compareNames));
  const whyAway = areTooMany
    ? msg`${names} take no writes, which is more than a rolling restart stops at once.`
    : msg`${names} ${members.length}{takes|take} no writes, and may be restarting.`;
  const apart = aboutOtherCopies(rings, members);
  const state = down.length > 0 ? msg`A ring still has ${names}, whose heartbeats have stopped.` : whyAway;
  return [
    {
      id: "strayInstance",
      kind: "strayInstance",
      subject: aboutMembers(members),
      certainty: down.length > 0 || areTooMany ? "certain" : "possible",
      sentence: joinMessages([
        apart?.areAll ? "" : state,
        apart?.sentence ?? "",
        ingesters ? aboutWrites(ingesters) : msg`Writes and queries may fail.`,
      ]),
      evidence: evidenceFor(members),
      members,
      ...apart?.facts,
      instances: deadAmong(members, evidence),
    },
  ];
}

function awayFrom({ takesWrites, idle }: Ring): Ring["idle"] {
  return takesWrites ? writersOf(idle).filter(({ isJoining }) => !isJoining) : [];
}

function deadAmong(members: readonly Member[], evidence: Evidence): DeadInstance[] {
  const names = new Set(members.map(({ name }) => name));
  return deadInstances(evidence).filter(({ id }) => names.has(id));
}

/** Undefined unless some of these idle instances work in another member's copy of their ring. */
function aboutOtherCopies(rings: readonly Ring[], idle: readonly Member[]) {
  const apartIn = ({ idle: here, runningElsewhere = [] }: Ring): Member[] =>
    here.filter(
      ({ name, state, isJoining }) => state !== "leaving" && !isJoining && runningElsewhere.includes(name),
    );
  const ring = rings.find((each) => apartIn(each).length > 0);
  const names = new Set(rings.flatMap(apartIn).map(({ name }) => name));
  const apart = idle.filter(({ name }) => names.has(name));
  if (ring === undefined || apart.length === 0) return undefined;

  const who = listed(apart.map(({ name }) => name).sort(compareNames));
  const side = listed(
    ring.members
      .map(({ name }) => hostOf(name))
      .filter((host) => !names.has(host))
      .sort(compareNames),
  );
  return {
    areAll: apart.length === idle.length,
    sentence: msg`The members' rings differ: ${who} ${apart.length}{runs|run}, but not in the ring of ${side}.`,
    facts: { who, isApart: true },
  } as const;
}

/** Instances that unregister leave a ring that looks healthy. One zone or instance is enough only with factor 1. */
function leftTogether(ring: Ring): Detection[] {
  const { from, takesWrites, replicas, instances } = ring;
  const departed = [...(ring.departed ?? [])].sort((a, b) => compareNames(a.name, b.name));
  const { all, down } = placesOf({ instances: [...instances, ...departed], idle: departed });
  if (!takesWrites || replicas !== undefined || instances.length !== 1 || down < 2 || all - down > 1)
    return [];

  const names = listed(departed.map(({ name }) => name));
  return [
    {
      id: "strayInstance/departed",
      kind: "strayInstance",
      subject: aboutMembers(departed),
      certainty: "likely",
      sentence: msg`${names} have left the ring, and one ingester remains. Writes fail unless the replication factor is 1.`,
      evidence: [from],
      checks: [msg`give a distributor's URL, which shows the replication factor`],
      members: departed,
    },
  ];
}

/** Without the replication factor, as in gossip, only this many read-only ingesters are a sure enough sign. */
function oneTakesWrites(ring: Ring): Detection[] {
  const { from, takesWrites, replicas, instances } = ring;
  const readOnly = readOnlyOf(instances);
  if (!takesWrites || replicas !== undefined || readOnly.length < 2 || failsWrites(ring)) return [];
  const { all, areZones } = placesOf(ring);
  if (all > 1) return [];

  const rest = areZones ? msg`Only one zone takes writes.` : msg`Only one ingester takes writes.`;
  return [
    {
      id: "strayInstance/readOnly",
      kind: "strayInstance",
      subject: aboutMembers(readOnly),
      certainty: "likely",
      sentence: msg`${aboutReadOnly(readOnly)} ${rest} They may fail, unless the replication factor is 1.`,
      evidence: [from],
      checks: [msg`give a distributor's URL, which shows the replication factor`],
      members: readOnly,
      isReadOnly: true,
    },
  ];
}

/** Distributors leave read-only ingesters out. Source: dskit ring/ring.go, filterOutReadOnlyInstances. */
function writersOf<Instance extends Member>(instances: readonly Instance[]): Instance[] {
  return instances.filter(({ isReadOnly }) => !isReadOnly);
}

function readOnlyOf(instances: readonly Member[]): Member[] {
  return instances.filter(({ isReadOnly }) => isReadOnly).sort((a, b) => compareNames(a.name, b.name));
}

function aboutReadOnly(readOnly: readonly Member[]): Message {
  return readOnly.length === 0 ? "" : msg`${namesOf(readOnly)} ${readOnly.length}{is|are} read-only.`;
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
  const missed = idle.filter(
    ({ isDown, hasNoTokens, isReadOnly }) => isDown || (isNeeded && !hasNoTokens && !isReadOnly),
  );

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
function placesOf({ instances, idle }: Readonly<Record<"instances" | "idle", readonly Member[]>>): {
  all: number;
  down: number;
  areZones: boolean;
} {
  const zones = new Set(instances.map(({ zone = "" }) => zone));
  const areZones = zones.size > 1 && !zones.has("");
  const count = (some: readonly Member[]): number =>
    new Set(
      writersOf(some)
        .filter(({ hasNoTokens }) => !hasNoTokens)
        .map(({ name, zone }) => (areZones ? zone : name)),
    ).size;
  return { all: count(instances), down: count(idle), areZones };
}

/**
 * Whether writes fail. A write goes to `replicas` zones or instances, healthy or not, and needs a majority of them.
 * Source: dskit ring/replication_strategy.go.
 */
function failsWrites(ring: Ring): boolean {
  const { takesWrites, replicas, idle, instances } = ring;
  if (!takesWrites) return false;
  if (replicas === undefined) return writersOf(idle).length === writersOf(instances).length;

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

  const { length: writers } = writersOf(instances);
  const active = writers - writersOf(idle).length;
  if (replicas === undefined)
    return msg`${active} of ${writers} ingesters ${active}{is|are} active. Writes may fail: the replication factor wasn't read.`;
  return placesOf(ring).areZones
    ? msg`With zone-aware replication, writes still have enough replicas (replication factor ${replicas}).`
    : msg`Writes still have enough replicas (replication factor ${replicas}).`;
}

function tooFewReplicas(ring: Ring, { evidence }: Pools): Detection[] {
  if (!failsWrites(ring)) return [];

  const { from, page, instances, replicas, idle } = ring;
  const readOnly = readOnlyOf(instances);
  const isOnlyReadOnly = readOnly.length > 0 && writersOf(idle).length === 0;
  // A read-only ingester that is leaving is being scaled down, and needn't be started again.
  const members = isOnlyReadOnly ? readOnly : idle.filter(({ isReadOnly, isDown }) => isDown || !isReadOnly);
  const need =
    replicas === undefined
      ? ""
      : msg`With replication factor ${replicas}, a write needs ${majority(replicas)}{one ingester|# ingesters}.`;
  const sentence =
    members.length > 0
      ? msg`Writes fail for lack of replicas: of ${instances.length}{one ingester|# ingesters}, ${listed(members.map(({ name }) => name))} ${members.length}{takes|take} none.`
      : msg`Writes fail for lack of replicas: the ring has ${instances.length}{one ingester|# ingesters}.`;
  const apart = aboutOtherCopies([ring], members);
  return [
    {
      id: "ringUnusable/writes",
      kind: "ringUnusable",
      subject: aboutDatacenter(""),
      certainty: "likely",
      sentence: joinMessages([
        apart?.sentence ?? "",
        sentence,
        isOnlyReadOnly ? msg`${readOnly.length}{It is|They are} read-only.` : aboutReadOnly(readOnly),
        need,
      ]),
      evidence: [from],
      checks: [msg`look for "live replicas required" or "empty ring" in the logs of the distributors`],
      members,
      ...(isOnlyReadOnly && { isReadOnly: true }),
      ...(page === undefined
        ? { isOfRing: true, ...apart?.facts, instances: deadAmong(members, evidence) }
        : { isOfPods: true, page }),
    },
  ];
}
