/** Which instances of a ring work. Its page alone doesn't say, so members, pods and other copies of the ring count too. */
import { listed, msg, type Message } from "../../base/message.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import type { RingMember } from "../../view/pool/ringCopy.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import type { Member } from "../evidence/member.ts";
import { installationOf, isOutOfRing, podName, type RingPage, type SeenRing } from "../evidence/pods.ts";
import { listedBy } from "../evidence/rings.ts";
import { isMemberList, type Pools } from "../model/pools.ts";

export const EVIDENCE_MAX = 10;

/** What the pods say of an instance. */
interface PodState {
  readonly isGone: boolean;
  /** Absent if its pod wasn't seen. */
  readonly isReady?: boolean;
  readonly seen: Message;
}

export interface JudgedRing extends SeenRing {
  /** The instances that don't work. Those without `isDown` may just be starting or stopping. */
  readonly idle: readonly (Member & PodState & { readonly isDown: boolean })[];
  /** The active instances whose members run. */
  readonly working: readonly Member[];
  /** The members that run. */
  readonly members: readonly RingMember[];
}

/** Adds what pods and members show, since a crashed instance stays active until its heartbeat times out (up to 10 min). */
export function withStates(ring: SeenRing, all: Pools): JudgedRing {
  const { instances, page } = ring;
  const members = ring.side ?? all.pools.filter(isMemberList).flatMap(({ present }) => present);
  const hosts = new Set(members.map(({ name }) => hostOf(name)));
  const isInPool = listedBy(members);

  const idle = instances.flatMap((instance) => {
    const pod: PodState =
      page === undefined ? { isGone: false, seen: ring.from } : podOf(instance, instances, page, all);
    const isDown =
      instance.state === "failed" || (!isInPool(instance) && (pod.isGone || pod.isReady === false));
    const isAway = ring.unlisted?.has(instance.name) ?? pod.isReady === false;
    return isDown || isAway || isOutOfRing(instance) ? [{ ...instance, ...pod, isDown }] : [];
  });
  const working = instances.filter((each) => !isOutOfRing(each) && hosts.has(each.name));
  return { ...ring, idle, working, members };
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

/** Undefined unless some of these idle instances work in another member's copy of their ring. */
export function aboutOtherCopies(rings: readonly JudgedRing[], idle: readonly Member[]) {
  const apartIn = ({ idle: here, runningElsewhere = [] }: JudgedRing): Member[] =>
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

export function evidenceFor(instances: JudgedRing["idle"]): Message[] {
  return instances.slice(0, EVIDENCE_MAX).map(({ name, ip, seen }) => msg`${name} (${ip}): ${seen}`);
}
