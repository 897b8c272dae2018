/** Instances in the rings of Loki, Tempo and Mimir that don't work, and what that means for writes. */
import { formatAddress } from "../../base/address.ts";
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import type { DeadInstance } from "../../view/pool/poolView.ts";
import type { Evidence } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import { installationOf } from "../evidence/pods.ts";
import { deadInstances, ringsIn } from "../evidence/rings.ts";
import { aboutDatacenter, aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import type { Pools } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";
import { ownersInOutage, partitionTroubles } from "./ringPartitions.ts";
import { aboutOtherCopies, EVIDENCE_MAX, evidenceFor, withStates, type JudgedRing } from "./ringStates.ts";

/** memberlist forgets a member that is gone, but a ring keeps its instance. */
export const ringInstances: Detector = {
  *inAll(all) {
    const rings = ringsIn(all.evidence).map((ring) => withStates(ring, all));
    const unusable = rings.filter((ring) => ring.page === undefined && failsWrites(ring));
    const owners = rings.flatMap(ownersInOutage);
    yield* rings.flatMap(sharedAddresses);
    yield* oddAddresses(rings, all);
    yield* rings.flatMap((ring) => tooFewReplicas(ring, all));
    yield* rings.flatMap(partitionTroubles);
    yield* rings.flatMap((ring) => inKubernetes(ring, owners));
    yield* rings.flatMap(leftTogether);
    yield* rings.flatMap(oneTakesWrites);
    yield* unhealthy(
      rings.filter((ring) => ring.page === undefined && !unusable.includes(ring)),
      [...unusable.flatMap(({ idle }) => idle), ...owners],
      all,
    );
  },
};

/** loki-0 and loki-1 both run, and have entered 172.17.0.2:9095. `sharedAddress.ts` finds that on a pasted page. */
function sharedAddresses({ from, role, working }: JudgedRing): Detection[] {
  const located = working.filter(({ ip }) => ip !== "" && role === "ingester");
  return [...Map.groupBy(located, formatAddress)]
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
function oddAddresses(rings: readonly JudgedRing[], { evidence }: Pools): Detection[] {
  // After a merge, the member of that name may be another cluster's.
  const pods = evidence.pods.flatMap((list) =>
    list.pods.flatMap(({ name, ips }) => ips.map((ip) => ({ name, ip }))),
  );
  const compared = rings.flatMap(({ from, working, members }) => {
    const byHost = Map.groupBy([...members, ...pods], ({ name }) => hostOf(name));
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
function unhealthy(rings: readonly JudgedRing[], told: readonly Member[], { evidence }: Pools): Detection[] {
  const isNews = ({ name }: Member): boolean => !told.some((each) => each.name === name);
  const down = rings.flatMap(({ idle }) => idle.filter((each) => each.isDown && isNews(each)));
  const away = rings.flatMap(awayFrom).filter(isNews);
  const members = [...new Map((down.length > 0 ? down : away).map((each) => [each.name, each])).values()];
  if (members.length === 0) return [];

  const ingesters = rings.find(({ takesWrites, idle }) => takesWrites && idle.length > 0);
  const names = listed(members.map(({ name }) => name).sort(compareNames));
  const whyAway =
    ingesters === undefined
      ? msg`A ring has ${names} as active, but gossip has given ${members.length}{it|them} up.`
      : msg`${names} ${members.length}{takes|take} no writes, and may be restarting.`;
  const apart = aboutOtherCopies(rings, members);
  const state = down.length > 0 ? msg`A ring still has ${names}, whose heartbeats have stopped.` : whyAway;
  return [
    {
      id: "strayInstance",
      kind: "strayInstance",
      subject: aboutMembers(members),
      certainty: down.length > 0 ? "certain" : "possible",
      sentence: joinMessages([
        apart?.areAll ? "" : state,
        apart?.sentence ?? "",
        ingesters ? aboutWrites(ingesters) : aboutOtherRings(rings, members),
      ]),
      evidence: evidenceFor(members),
      members,
      ...apart?.facts,
      instances: deadAmong(members, evidence),
    },
  ];
}

/** An orderly restart matters only where writes need the instance. In other rings, these are active but no members. */
function awayFrom({ takesWrites, idle }: JudgedRing): JudgedRing["idle"] {
  const started = idle.filter(({ isJoining }) => !isJoining);
  return takesWrites ? writersOf(started) : started.filter(({ state }) => state === "alive");
}

/** What it means that these instances are missing from rings that take no writes. */
function aboutOtherRings(rings: readonly JudgedRing[], missing: readonly Member[]): Message {
  const names = new Set(missing.map(({ name }) => name));
  const affected = rings.filter(({ idle }) => idle.some(({ name }) => names.has(name)));
  const roles = affected.map(({ role }) => role).filter((role) => role !== "");
  if (roles.length === 0) return msg`Writes and queries may fail.`;
  return affected.every(({ partitions }) => partitions !== undefined)
    ? msg`No active partition depends on ${names.size}{it|them} alone.`
    : msg`What needs the ${listed(roles)} ${roles.length}{ring|rings} may fail.`;
}

function deadAmong(members: readonly Member[], evidence: Evidence): DeadInstance[] {
  const names = new Set(members.map(({ name }) => name));
  return deadInstances(evidence).filter(({ id }) => names.has(id));
}

/** Instances that unregister leave a ring that looks healthy. One zone or instance is enough only with factor 1. */
function leftTogether(ring: JudgedRing): Detection[] {
  const { from, takesWrites, replicas, instances } = ring;
  const departed = (ring.departed ?? []).toSorted((a, b) => compareNames(a.name, b.name));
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
function oneTakesWrites(ring: JudgedRing): Detection[] {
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

/** With pods, an instance that can be started again is told from one that has no pod. */
function inKubernetes(ring: JudgedRing, told: readonly Member[]): Detection[] {
  const { page, role, idle, replicas } = ring;
  if (page === undefined) return [];

  // With an unknown replication factor, any instance that is missing may cost writes.
  const isNeeded = ring.takesWrites && replicas === undefined;
  const missed = idle.filter(
    ({ name, isDown, hasNoTokens, isReadOnly }) =>
      (isDown || (isNeeded && !hasNoTokens && !isReadOnly)) && !told.some((each) => each.name === name),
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
function failsWrites(ring: JudgedRing): boolean {
  const { takesWrites, replicas, idle, instances } = ring;
  if (!takesWrites) return false;

  const { all, down } = placesOf(ring);
  if (replicas !== undefined) return Math.min(all, replicas) - down < majority(replicas);
  if (writersOf(idle).length === writersOf(instances).length) return true;

  // No factor below 5 can spare two places, and none can spare one of two. Those that start or restart may be planned.
  const away = placesOf({ instances, idle: awayFrom(ring) }).down;
  return away > 1 || (away === 1 && all === 2 && writersOf(idle).some(({ isDown }) => isDown));
}

function majority(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

/** What the idle instances mean for writes, unless those are known to fail. */
function aboutWrites(ring: JudgedRing): Message {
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

function tooFewReplicas(ring: JudgedRing, { evidence }: Pools): Detection[] {
  if (!failsWrites(ring)) return [];

  const { from, page, instances, replicas, idle } = ring;
  const readOnly = readOnlyOf(instances);
  const isOnlyReadOnly = readOnly.length > 0 && writersOf(idle).length === 0;
  // A read-only ingester that is leaving is being scaled down, and needn't be started again.
  const members = isOnlyReadOnly ? readOnly : idle.filter(({ isReadOnly, isDown }) => isDown || !isReadOnly);
  const unlessMany =
    placesOf(ring).all < 5 ? "" : msg`Only a replication factor of 5 or more could lose two.`;
  const need =
    replicas === undefined
      ? unlessMany
      : msg`With replication factor ${replicas}, a write needs ${majority(replicas)}{one ingester|# ingesters}.`;
  const sentence =
    members.length > 0
      ? msg`Writes fail for lack of replicas: of ${instances.length}{one ingester|# ingesters}, ${listed(members.map(({ name }) => name).sort(compareNames))} ${members.length}{takes|take} none.`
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
