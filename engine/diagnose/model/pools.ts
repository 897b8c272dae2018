/** Member lists with what detectors need: the kind of list, its program, and who takes part. */
import { flattened, memoize } from "../../base/collections.ts";
import { isWanPool, PRODUCTS, type Product, type ProductId } from "../../base/products.ts";
import { compareNames, sortedNames } from "../../view/text/nameOrder.ts";
import { isAlertmanager, isNamedAtStart, systemOfName } from "../../view/members/ringRoles.ts";
import type { Plane } from "../../view/pool/poolView.ts";
import { placeMembers, type PodAtAddress } from "../census/releases.ts";
import { laneAmong, withOthers, type Lane } from "../census/sides.ts";
import { firstSeen } from "../evidence/arrivals.ts";
import type { Evidence, MemberCount, MemberList } from "../evidence/evidence.ts";
import { isClient, isPresent, isServer, isWanSelf, type Member } from "../evidence/member.ts";
import { setupOf, type Setup } from "./setup.ts";

/** One member list. Its names decide whether it is a LAN or a WAN pool, since the port may mislead. */
export interface Pool extends Omit<MemberList, "plane"> {
  /** What the list is a list of, such as `members consul lan`. Only lists of one kind are compared. */
  readonly kind: string;
  readonly plane: Plane;
  /** `consul` as soon as one member is a Consul agent. */
  readonly product: Product;
  readonly program: ProductId;
  /** Members that take part: alive, suspect or leaving, and known by more than their name. */
  readonly present: readonly Member[];
  /** Members whose address now belongs to a pod of another release; absent without pods. */
  readonly reused?: readonly PodAtAddress[];
}

export interface Pools extends Setup {
  readonly evidence: Evidence;
  readonly pools: readonly Pool[];
  readonly lanes: readonly Lane[];
}

export function poolsOf(evidence: Evidence, lanes: readonly Lane[]): Pools {
  const pools = evidence.lists.map((list) => withReleases(toPool(list), evidence));
  const members = flattened(pools, (pool) => pool.members);
  return {
    ...setupOf(evidence, pools),
    evidence,
    lanes: withOthers(lanes.map((lane) => laneAmong(lane, members))),
    pools,
  };
}

function withReleases(pool: Pool, { pods }: Evidence): Pool {
  if (pods.length === 0) return pool;
  const { releases, podNames, reused } = placeMembers(
    [...pool.members, ...(pool.dropped ?? [])],
    pool.program,
    pods,
  );
  const members = pool.members.map((member) => {
    const pod = member.pod ?? podNames.get(member);
    return { ...member, release: releases.get(member) ?? "", ...(pod === undefined ? {} : { pod }) };
  });
  return { ...toPool({ ...pool, members }), reused };
}

export function toPool(list: MemberList): Pool {
  const present = list.members.filter((member) => isPresent(member) && member.known !== "nothing");
  const plane = planeOf(list, present);
  const product = productOf(present.length > 0 ? present : list.members);
  const content = list.isCatalog === true ? "catalog" : (list.ring ?? "members");
  return {
    ...list,
    kind: `${content} ${product} ${plane}`,
    plane,
    product,
    program: programOfList(list, product),
    present,
  };
}

function programOfList({ ring, members, isOfSerf }: MemberList, product: Product): ProductId {
  if (ring !== undefined) return isAlertmanager(members) ? "alertmanager" : "ring";
  if (isOfSerf === true || !mayBeRing({ product, members })) return product;
  return members.every(({ name }) => isNamedAtStart(name) && systemOfName(name) !== "")
    ? "ring"
    : "serfOrRing";
}

/** Whether the members look like a ring's. Untagged Serf agents on hosts named after such products do too. */
export function mayBeRing({ product, members }: Pick<Pool, "product" | "members">): boolean {
  const fits = ({ port, agent }: Member): boolean =>
    port === PRODUCTS.ring.gossipPort && agent.datacenter === "";
  if (product !== "serf" || !members.every(fits)) return false;
  const named = members.filter(({ name }) => systemOfName(name) !== "" || isNamedAtStart(name));
  return named.length * 2 > members.length;
}

/** False for a catalog (includes non-members) and a ring's page (only some members). Neither has gossip ports. */
export function isMemberList({ isCatalog, ring }: Pool): boolean {
  return isCatalog !== true && ring !== "instances";
}

/** Whether there is a list of the pool that a cluster's own members are in, and not only of Consul's WAN pool. */
export function hasOwnList({ pools }: Pools): boolean {
  return pools.some((pool) => isMemberList(pool) && !isWanPool(pool.product, pool.plane));
}

/** An agent's own count, if it has failed members that no list names. */
export function unlistedFailures(all: Pools): MemberCount | undefined {
  if (hasOwnList(all)) return undefined;
  return all.evidence.counts.find(({ plane, failed = 0 }) => plane === "lan" && failed > 0);
}

/** Whether the program keeps pools apart by a cluster label: Loki, Mimir, Tempo, and also Alertmanager. */
export function isRing({ program }: Pick<Pool, "program">): boolean {
  return PRODUCTS[program].settings.label !== undefined;
}

/**
 * Whether a Consul datacenter shares the list with a whole Serf cluster: several plain agents whose tags all name one
 * other datacenter. Unlike a stray agent, they can't just be stopped.
 */
export const hasSerfCluster = memoize(({ members, plane }: Pool): boolean => {
  const known = members.filter((member) => member.known !== "nothing" && member.agent.isObserver !== true);
  const consul = known.filter(({ agent }) => agent.product === "consul");
  if (plane !== "lan" || consul.length === 0 || known.length - consul.length < 2) return false;
  const serf = known.filter(({ agent }) => agent.product === "serf" && agent.datacenter !== "");
  if (consul.length + serf.length < known.length) return false;
  return byDatacenter(consul).size === 1 && byDatacenter(serf).size === 1 && byDatacenter(known).size === 2;
});

/** Stray agents of another product in a Consul or Nomad pool. Any agent may be in a Serf pool. */
export function otherProducts(pool: Pool): Member[] {
  const { product, present } = pool;
  if (present.every(({ agent }) => agent.product === product)) return [];
  if (PRODUCTS[product].roles === undefined || hasSerfCluster(pool)) return [];
  const own = present.filter(({ agent }) => agent.product === product);
  // Lanekeeper's own member does harm only where it is in two pools.
  const isBridged = product === "consul" && own.length < present.length && byDatacenter(own).size > 1;
  return present.filter(({ agent }) => agent.product !== product && (isBridged || agent.isObserver !== true));
}

/** A plain Serf agent that is in two Consul pools lists the members of both, although they haven't merged. */
export function mayBeBridgeList(pool: Pool): boolean {
  return pool.product === "consul" && otherProducts(pool).length > 0;
}

/** Whether ACLs may hide members of a list that does not say so. Serf and Nomad show all or none. */
export function mayHide({ product, members }: Pick<Pool, "product" | "members">): boolean {
  const servers = members.filter(isServer);
  return product === "consul" && !(servers.length > 0 && servers.every(({ agent }) => agent.hasNoAcls));
}

/** A WAN pool has no clients, and a LAN pool never has only WAN names. Otherwise the command decides. */
export function planeOf({ plane }: Pick<MemberList, "plane">, present: readonly Member[]): Plane {
  const wanNameCount = present.filter(isWanSelf).length;
  const consulCount = present.filter(({ agent }) => agent.product === "consul").length;
  const lanNameCount = consulCount - wanNameCount;
  if (consulCount === 0 && present.some(({ agent }) => agent.product === "nomad")) return "wan";
  if (wanNameCount > 0 && lanNameCount === 0) return "wan";
  // Consul before 0.5.1 lists no datacenters, so its WAN names can't be recognized.
  const hasDatacenters = present.some(({ agent }) => agent.datacenter !== "");
  if (wanNameCount === 0) return plane === "wan" && (lanNameCount === 0 || !hasDatacenters) ? "wan" : "lan";
  if (plane !== undefined) return plane;
  const hasClient = present.some(isClient);
  return !hasClient && wanNameCount >= lanNameCount ? "wan" : "lan";
}

function productOf(members: readonly Member[]): Product {
  const has = (product: Product): boolean => members.some(({ agent }) => agent.product === product);
  if (has("consul")) return "consul";
  return has("nomad") ? "nomad" : "serf";
}

export function byDatacenter(members: readonly Member[]): ReadonlyMap<string, Member[]> {
  return grouped(members, ({ agent }) => agent.datacenter);
}

/** Groups members by what the pool's product calls a cluster: a datacenter, or a region. */
export function byCluster(pool: Pool, members = pool.present): ReadonlyMap<string, Member[]> {
  if (PRODUCTS[pool.product].clusterNoun !== "region") return byDatacenter(members);
  return grouped(members, ({ agent }) => agent.region);
}

/** Groups items by a key. Those whose key is "" are left out. */
export function grouped<Item>(
  members: readonly Item[],
  nameOf: (member: Item) => string,
): ReadonlyMap<string, Item[]> {
  const groups = Map.groupBy(members, nameOf);
  groups.delete("");
  return groups;
}

/**
 * The datacenter that owns the pool: the one that it began with, else that of the agent whose list this is,
 * else that of most members. Members of a Serf cluster don't outvote Consul's.
 */
export function ownDatacenter(pool: Pool, groups: ReadonlyMap<string, readonly Member[]>): string {
  if (groups.has(pool.beganAs)) return pool.beganAs;
  const reporter = pool.members.find(({ name }) => name === pool.reporter)?.agent.datacenter ?? "";
  if (groups.has(reporter)) return reporter;
  if (hasSerfCluster(pool)) {
    const consul = pool.members.find(({ agent }) => agent.product === "consul");
    if (consul !== undefined) return consul.agent.datacenter;
  }
  return largestFirst(groups)[0]?.[0] ?? "";
}

/** Groups of one size are sorted by name. */
export function largestFirst<Group extends readonly unknown[]>(
  groups: ReadonlyMap<string, Group>,
): [string, Group][] {
  return [...groups].sort(
    ([name, group], [otherName, other]) => other.length - group.length || (name < otherName ? -1 : 1),
  );
}

/** Sorts the side first that counts as the pool's own: the larger, or else the one seen first, or else by name. */
export function ownSideFirst(a: readonly Member[], b: readonly Member[]): number {
  const firstName = (side: readonly Member[]): string => sortedNames(side.map(({ name }) => name))[0] ?? "";
  return (
    b.length - a.length ||
    (firstSeen(a) ?? 0) - (firstSeen(b) ?? 0) ||
    compareNames(firstName(a), firstName(b))
  );
}

/** Whether the list is unfiltered and fully parsed, so that a member's absence is meaningful. */
export function isComplete({ isPartial, coverage }: Pool): boolean {
  return !isPartial && coverage.unread.length === 0;
}
