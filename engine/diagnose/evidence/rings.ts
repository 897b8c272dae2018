/** The rings of Loki, Tempo and Mimir in one form, whether gossip, a URL, Kubernetes or pasted text has shown them. */
import { groupBy, memoize } from "../../base/collections.ts";
import { productNamed, PRODUCTS } from "../../base/products.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { hostOf, ringOfInstance, ringOfRole, systemOfName } from "../../view/members/ringRoles.ts";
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

  return [...groupBy(held, ({ ring }) => ring.role).values()].flatMap((all) => {
    const [worst] = [...all].sort(worstFirst);
    if (worst === undefined) return [];

    const { ring, copy } = worst;
    const decidesWrites = copy.isOfDistributor || !all.some((each) => each.copy.isOfDistributor);
    return {
      ...ring,
      instances: ring.instances.map(asMember),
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
  const isListed = listedBy(copy.members);
  return ring.instances.filter((each) => !isOutOfRing(each) && isListed(each));
});

/** One ingester is enough only with replication factor 1. */
export function hasLoneIngester(evidence: Evidence): boolean {
  return ringsIn(evidence).some(
    ({ takesWrites, replicas, instances }) => takesWrites && replicas === undefined && instances.length === 1,
  );
}

/** Tells whether one of these members runs an instance. */
export function listedBy(members: readonly RingMember[]): (instance: Named) => boolean {
  const running = new Set(members.flatMap(({ name, ip }) => [hostOf(name), ip]));
  return ({ name, ip }) => running.has(name) || running.has(ip);
}

function asMember(entry: RingEntry): Member {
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
        const { name, state } = instance;
        const asked = askedAt(instance, evidence);
        const runs = runsHere(instance) || runningElsewhere.includes(name) || asked.some((each) => each.runs);
        if (state !== "failed" || runs) return [];

        const isUnasked = side !== undefined && asked.length === 0 && !isOfOtherCluster(instance);
        const running = side ?? instances.filter((each) => each.state === "alive");
        return { id: name, url: url ?? usualUrl(name, role, running), ...(isUnasked && { isUnasked }) };
      }),
    )
    .sort((a, b) => compareNames(a.id, b.id));
}

/** The requests to the instance's own address, or to a host of its name, that brought no copy. */
function askedAt({ name, ip }: Named, { unanswered }: Evidence): Evidence["unanswered"] {
  return unanswered.filter(({ host }) => host === ip || host.split(".")[0] === name);
}

/** Addresses don't count: a pod may have got that of a dead instance. */
function namedAfter(members: readonly RingMember[]): (instance: Named) => boolean {
  const hosts = new Set(members.map(({ name }) => hostOf(name)));
  return ({ name }) => hosts.has(name);
}

/** The page of an instance's ring on one of these members, with the product's usual port. What is unknown is in capitals. */
function usualUrl(id: string, ringRole: string, members: readonly RingMember[]): string {
  const ring = ringRole === "" ? ringOfInstance(id) : ringOfRole(ringRole);
  const isOfIngesters = ring?.role === "ingester";

  // Distributors show the ingesters' ring. Any other ring is shown by its own instances.
  const running = members.filter(({ ip }) => ip !== "");
  const role = isOfIngesters ? "distributor" : ring?.role;
  const host = running.find(({ roles = "" }) => roles.split(",").some((each) => each === role)) ?? running[0];

  const system = (host && (host.system ?? systemOfName(host.name))) || systemOfName(id);
  const { httpPort = "PORT", ingestersPage } = PRODUCTS[productNamed(system)];
  const { ip = "MEMBER" } = host ?? {};
  const page = isOfIngesters ? (ingestersPage ?? PRODUCTS.mimir.ingestersPage) : ring?.pages[0];
  return `http://${ip.includes(":") ? `[${ip}]` : ip}:${httpPort}${page ?? "/PAGE"}`;
}
