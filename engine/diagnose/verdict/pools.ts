/** Member lists with what every detection needs: LAN or WAN, the product, and which members take part. */
import type { Product } from "../../protocol/products/agentFacts.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { isPresent, type Evidence, type SeenMember, type MemberList } from "../evidence/evidence.ts";
import { isNamedAtStart } from "../../view/ring.ts";
import type { PoolType } from "../../view/view.ts";
import type { Finding } from "./finding.ts";
import { withOthers, type Lane } from "./lane.ts";

/** One member list. Its names decide whether it is a LAN or a WAN pool, since the port may suggest the wrong one. */
export interface Pool extends Omit<MemberList, "poolType"> {
  readonly poolType: PoolType;
  /** `consul` as soon as one member is a Consul agent. */
  readonly product: Product;
  /** Members that take part: alive, suspect or leaving, and known by more than their name. */
  readonly present: readonly SeenMember[];
}

export interface Pools {
  readonly evidence: Evidence;
  readonly pools: readonly Pool[];
  readonly lanes: readonly Lane[];
}

export function poolsOf(evidence: Evidence, lanes: readonly Lane[]): Pools {
  return { evidence, lanes: withOthers(lanes), pools: evidence.lists.map(poolOf) };
}

function poolOf(list: MemberList): Pool {
  const present = list.members.filter((member) => isPresent(member) && member.known !== "nothing");
  return { ...list, poolType: poolTypeOf(list, present), product: productOf(present), present };
}

/** Whether ACLs may hide members of a list that does not say so. Serf and Nomad show all or none. */
export function mayHide({ product, members }: Pick<Pool, "product" | "members">): boolean {
  const servers = members.filter(({ agent }) => agent.role === "server");
  return product === "consul" && !(servers.length > 0 && servers.every(({ agent }) => agent.hasNoAcls));
}

/** Whether this is a server under its WAN name, `node.dc`. Only its LAN entry has a tag with the WAN port. */
export function isWanSelf({ name, agent }: SeenMember): boolean {
  const isServer = agent.product === "consul" && agent.role === "server";
  return isServer && agent.wanJoinPort === 0 && nodeOfWanName(name, agent.datacenter) !== undefined;
}

/** Whether this is a server under its LAN name. */
export function isLanSelf(member: SeenMember): boolean {
  return member.agent.product === "consul" && member.agent.role === "server" && !isWanSelf(member);
}

/** A WAN pool has no clients, and a LAN pool never has WAN names only. Otherwise the command or the port decides. */
function poolTypeOf({ poolType }: MemberList, present: readonly SeenMember[]): PoolType {
  const wanSelves = present.filter(isWanSelf).length;
  const others = present.filter(({ agent }) => agent.product === "consul").length - wanSelves;
  if (present.some(({ agent }) => agent.product === "nomad") && others + wanSelves === 0) return "wan";
  if (wanSelves > 0 && others === 0) return "wan";
  if (wanSelves === 0) return poolType === "wan" && others === 0 ? "wan" : "lan";
  if (poolType !== undefined) return poolType;
  const hasClient = present.some(({ agent }) => agent.role === "client");
  return !hasClient && wanSelves >= others ? "wan" : "lan";
}

function productOf(present: readonly SeenMember[]): Product {
  const products = new Set(present.map(({ agent }) => agent.product));
  if (products.has("consul")) return "consul";
  return products.has("nomad") ? "nomad" : "serf";
}

/** Servers that are meant to be one Raft. */
export interface RaftGroup {
  /** Name of the datacenter, or of the Nomad region. */
  readonly name: string;
  readonly servers: readonly SeenMember[];
}

export function raftGroups({ product, poolType }: Pool, members: readonly SeenMember[]): RaftGroup[] {
  const groups =
    product === "nomad"
      ? byRegion(members.filter(({ agent }) => agent.role === "server"))
      : product === "consul" && poolType === "lan"
        ? byDatacenter(
            members.filter(isLanSelf),
            members.every(({ agent }) => agent.datacenter === ""),
          )
        : new Map<string, SeenMember[]>();
  return [...groups].map(([name, servers]) => ({ name, servers }));
}

/** Groups members by datacenter; those without one are left out, unless the list names none, as before Consul 0.5.1. */
export function byDatacenter(
  members: readonly SeenMember[],
  isUnnamed = false,
): ReadonlyMap<string, SeenMember[]> {
  return isUnnamed ? new Map([["", [...members]]]) : grouped(members, ({ agent }) => agent.datacenter);
}

/** Groups Nomad's servers by region; each region has its own Raft. */
export function byRegion(members: readonly SeenMember[]): ReadonlyMap<string, SeenMember[]> {
  return grouped(members, ({ agent }) => agent.region);
}

/** Members whose name is "" are left out. */
export function grouped<Member>(
  members: readonly Member[],
  nameOf: (member: Member) => string,
): ReadonlyMap<string, Member[]> {
  const groups = new Map<string, Member[]>();
  for (const member of members) {
    const name = nameOf(member);
    if (name === "") continue;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [member]);
    else group.push(member);
  }
  return groups;
}

/**
 * The datacenter that owns the pool: the one that it began with, else that of the agent whose list this is, else that of
 * most members.
 */
export function ownDatacenter(pool: Pool, groups: ReadonlyMap<string, readonly SeenMember[]>): string {
  if (groups.has(pool.beganAs)) return pool.beganAs;
  const reporter = pool.members.find(({ name }) => name === pool.reporter)?.agent.datacenter ?? "";
  if (groups.has(reporter)) return reporter;
  const bySize = [...groups].sort(([a, x], [b, y]) => y.length - x.length || (a < b ? -1 : 1));
  return bySize[0]?.[0] ?? "";
}

/** Whether two lists are of one pool. Without an address, only a name that was made at random shows that. */
export function sharesMember(one: Pool, other: Pool): boolean {
  if (one.poolType !== other.poolType) return false;
  const names = new Map(one.present.map(({ name, ip }) => [name, ip]));
  return other.present.some(({ name, ip }) => (ip !== "" || isNamedAtStart(name)) && names.get(name) === ip);
}

/** Whether any Raft configuration was read. */
export function hasRaft({ evidence }: Pools): boolean {
  return evidence.raft.some(({ peers }) => peers.length > 0);
}

/**
 * Lowers `certain` to `likely` for a loose list, because its rows may come from several agents, and for a catalog, because
 * nodes can be in it without being members.
 */
export function sureness(
  { isLoose, isCatalog }: Pick<MemberList, "isLoose" | "isCatalog">,
  certainty: Finding["certainty"],
  checks: Finding["checks"],
): Pick<Finding, "certainty" | "checks"> {
  if (certainty !== "certain") return { certainty, checks };
  if (isCatalog === true) return { certainty: "likely", checks: ["membersBothSides"] };
  return isLoose ? { certainty: "likely", checks: ["oneList"] } : { certainty, checks: [] };
}
