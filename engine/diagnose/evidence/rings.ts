/** The rings of Loki, Tempo and Mimir in one form, whether gossip, a URL, Kubernetes or pasted text has shown them. */
import { inBrackets } from "../../base/hostPort.ts";
import { memoize } from "../../base/collections.ts";
import { productNamed, PRODUCTS } from "../../base/products.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import {
  hostOf,
  ringOfInstance,
  ringOfRole,
  ringsOfKeys,
  systemOfName,
} from "../../view/members/ringRoles.ts";
import type { CopiedRing, RingCopy, RingEntry, RingMember } from "../../view/pool/ringCopy.ts";
import type { DeadInstance } from "../../view/pool/poolView.ts";
import type { Evidence } from "./evidence.ts";
import { memberByName, type Member } from "./member.ts";
import { isOutOfRing, type SeenRing } from "./pods.ts";

/** One for each role, from all members that were asked. */
export const ringsIn = memoize((evidence: Evidence): SeenRing[] => {
  const pasted = evidence.lists
    .filter(({ ring }) => ring === "instances")
    .map(({ from, members }) => ({ from, role: "", instances: members, takesWrites: false }));
  return [...evidence.pods.flatMap(({ rings = [] }) => rings), ...liveRings(evidence), ...pasted];
});

type Named = Pick<Member, "name" | "ip">;

interface Held {
  readonly ring: CopiedRing;
  readonly copy: RingCopy;
}

function liveRings(evidence: Evidence): SeenRing[] {
  // Every source of the cluster must choose the same copy.
  const copies = ownCopies(evidence).sort((a, b) => compareNames(a.from, b.from));
  const replicas = copies.find((copy) => copy.replicas !== undefined)?.replicas;
  // Copies are read at different moments, so one may still have an instance that has just died.
  const mayRun = (instance: RingEntry): boolean => askedAt(instance, evidence).every(({ runs }) => runs);
  const held = copies.flatMap((copy) => copy.rings.map((ring) => ({ ring, copy })));

  return [...Map.groupBy(held, ({ ring }) => ring.role).values()].flatMap((all) => {
    // In a split, one side may lack a whole component. That is news only if the component holds the data.
    const inUse = all.filter((each) => ownsData(each.ring) || workingIn(each).length > 0);
    const [worst] = (inUse.length > 0 ? inUse : all).toSorted(worstFirst);
    if (worst === undefined) return [];

    const { ring, copy } = worst;
    const decidesWrites = copy.isOfDistributor || !all.some((each) => each.copy.isOfDistributor);
    const unlisted = unlistedIn(worst, evidence);
    // A ring may wait ten minutes for a heartbeat, and until then its page calls a dead instance active.
    const isDead = ({ name, state, isLate }: RingEntry): boolean =>
      state === "alive" && isLate === true && unlisted?.has(name) === true;
    return {
      ...ring,
      instances: ring.instances.map((each) => asMember(isDead(each) ? { ...each, state: "failed" } : each)),
      unlisted,
      partitions: ring.partitions ?? all.find((each) => each.ring.partitions)?.ring.partitions,
      departed: (ring.departed ?? []).map(asMember),
      takesWrites: decidesWrites && all.every((each) => each.ring.takesWrites),
      replicas,
      side: copy.members,
      runningElsewhere: all
        .flatMap((each) => (each === worst ? [] : workingIn(each)))
        .filter(mayRun)
        .map(({ name }) => name),
    };
  });
}

/**
 * Undefined if no member can be matched with an instance, as when they have other names and addresses in the ring. A match
 * in another ring counts only if this one is gossiped: the instances of a ring in Consul or etcd needn't be members.
 */
function unlistedIn({ ring, copy }: Held, { stores }: Evidence): Set<string> | undefined {
  const isListed = listedBy(copy.members, ring.instances);
  const isGossiped =
    ring.url === undefined ||
    stores.some(({ keys }) => ringsOfKeys(keys).some(({ role }) => role === ring.role));
  const canTell = (isGossiped ? copy.rings : [ring]).some(({ instances }) => instances.some(isListed));
  return canTell
    ? new Set(ring.instances.filter((each) => !isListed(each)).map(({ name }) => name))
    : undefined;
}

function ownsData({ role }: CopiedRing): boolean {
  return ringOfRole(role)?.partitions !== undefined;
}

/** A copy with trouble comes first, and of those a distributor's. The dead of two copies never add up. */
function worstFirst(a: Held, b: Held): number {
  const idleIn = (held: Held): number => held.ring.instances.length - workingIn(held).length;
  return (
    Number(idleIn(b) > 0) - Number(idleIn(a) > 0) ||
    Number(b.copy.isOfDistributor) - Number(a.copy.isOfDistributor) ||
    idleIn(b) - idleIn(a) ||
    a.ring.instances.length - b.ring.instances.length
  );
}

/** The active instances whose members run. */
const workingIn = memoize(({ ring, copy }: Held): RingEntry[] => {
  const isListed = listedBy(copy.members, ring.instances);
  return ring.instances.filter((each) => !isOutOfRing(each) && isListed(each));
});

/** One ingester is enough only with replication factor 1. */
export function hasLoneIngester(evidence: Evidence): boolean {
  return ringsIn(evidence).some(
    ({ takesWrites, replicas, instances }) => takesWrites && replicas === undefined && instances.length === 1,
  );
}

/**
 * Tells whether one of these members runs an instance. Addresses don't count in a `ring` whose instances are named after
 * their hosts: a pod may have got that of a dead instance.
 */
export function listedBy(
  members: readonly RingMember[],
  ring: readonly Named[] = [],
): (instance: Named) => boolean {
  const isNamed = namedAfter(members);
  const ips = new Set(ring.some(isNamed) ? [] : members.map(({ ip }) => ip));
  return (instance) => isNamed(instance) || ips.has(instance.ip);
}

function asMember({ isLate: _isLate, ...entry }: RingEntry): Member {
  return { ...memberByName(entry.name), ...entry };
}

function ownCopies({ ringCopies }: Evidence): RingCopy[] {
  return ringCopies.filter(({ isOfOtherCluster }) => !isOfOtherCluster);
}

/**
 * The instances whose heartbeats have stopped, once for each ring, unless they are known to run in this cluster.
 * Those in Kubernetes are left out, since no URL leads to their page.
 */
export function deadInstances(evidence: Evidence): DeadInstance[] {
  const runsHere = namedAfter(ownCopies(evidence).flatMap(({ members }) => members));
  const isOfOtherCluster = namedAfter(
    evidence.ringCopies.flatMap((copy) => (copy.isOfOtherCluster ? copy.members : [])),
  );

  return ringsIn(evidence)
    .filter(({ page }) => page === undefined)
    .flatMap(({ role, instances, url, side, runningElsewhere = [] }) =>
      instances.flatMap((instance) => {
        const { name, ip, state } = instance;
        const asked = askedAt(instance, evidence);
        const runs = runsHere(instance) || runningElsewhere.includes(name) || asked.some((each) => each.runs);
        if (state !== "failed" || runs) return [];

        const isUnasked = side !== undefined && asked.length === 0 && !isOfOtherCluster(instance);
        const running = side ?? instances.filter((each) => each.state === "alive");
        const page = url ?? usualUrl(name, role, running, instances);
        return { id: name, ip, ring: role, url: page, ...(isUnasked && { isUnasked }) };
      }),
    )
    .sort((a, b) => compareNames(a.id, b.id));
}

/** The requests to the instance's own address, or to a host of its name, that brought no copy. */
function askedAt({ name, ip }: Named, { unanswered }: Evidence): Evidence["unanswered"] {
  return unanswered.filter(({ host }) => host === ip || host.split(".")[0] === name);
}

function namedAfter(members: readonly RingMember[]): (instance: Named) => boolean {
  const hosts = new Set(members.map(({ name }) => hostOf(name)));
  return ({ name }) => hosts.has(name);
}

/**
 * The page of an instance's ring on one of these members, with the product's usual port; "" if the ring isn't known. An
 * unknown host or port is in capitals.
 */
function usualUrl(
  id: string,
  role: string,
  members: readonly RingMember[],
  instances: readonly Member[],
): string {
  const ring = role === "" ? ringOfInstance(id) : ringOfRole(role);
  if (ring === undefined) return "";

  // Only a ring's own component serves its page, unless the table names another.
  const { shownBy = ring.role } = ring;
  const isUnserved = role !== "" && shownBy === role && instances.every(({ state }) => state === "failed");
  const running = isUnserved ? [] : members.filter(({ ip }) => ip !== "");

  // A member that runs several components has none of them in its name, but is an instance itself.
  const hosts = new Set(instances.map(({ name }) => name));
  const host =
    running.find(({ name, roles = "" }) => roles.split(",").includes(shownBy) || name.includes(shownBy)) ??
    running.find(({ name }) => hosts.has(hostOf(name))) ??
    running[0];

  const system =
    (host && (host.system ?? systemOfName(host.name))) || systemOfName(id) || (ring.system ?? "");
  const { httpPort = "PORT", ingestersPage } = PRODUCTS[productNamed(system)];
  const { ip = "MEMBER" } = host ?? {};
  const page = ring.role === "ingester" ? (ingestersPage ?? PRODUCTS.mimir.ingestersPage) : ring.pages[0];
  return `http://${inBrackets(ip)}:${httpPort}${page ?? ""}`;
}
