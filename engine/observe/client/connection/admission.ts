/**
 * Decides whether Lanekeeper may join a pool as a member, from what it saw there as a guest, and describes
 * the consequences of joining. Source: consul leader.go, shouldHandleMember; serf config.go.
 */
import { isLoopback, addressRange, formatAddress, type Address, type Cidr } from "../../../base/address.ts";
import { joinMessages, listed, msg, term, textOf, type Message } from "../../../base/message.ts";
import { agentProductOf, productOfRole, PRODUCTS } from "../../../base/products.ts";
import { isConsulServer, type PoolLane } from "../../../protocol/products/mergeGuards.ts";
import { nodeOfWanName } from "../../../protocol/products/wanNames.ts";
import { isObserver } from "../../../protocol/products/tags.ts";
import { ownDatacenter } from "../../../view/members/datacenters.ts";
import {
  memberRow,
  type MemberRow,
  type PoolInfo,
  type PoolProblem,
  type PoolView,
} from "../../../view/pool/poolView.ts";

/** The name and address under which an observer wants to join. */
export interface JoinIdentity {
  readonly name: string;
  readonly address: Address;
}

/** The node names that Serf accepts. Source: serf serf.go, validateNodeName. */
export const MEMBER_NAME = /^[A-Za-z0-9.-]{1,128}$/;

/** Why this type of pool must never be joined, regardless of its members; undefined if it may be. */
export function refusalOfPool({ name, poolType, environment, kind }: PoolInfo): PoolProblem | undefined {
  if (environment === "production") {
    return refused(
      msg`${name} is marked as production. Lanekeeper observes such pools as a guest and never joins them.`,
      GUEST,
    );
  }
  return poolType === "wan" || PRODUCTS[kind].onlyServersGossip ? onlyServersJoin(name) : undefined;
}

/** Nomad's servers reject any other member. In Consul's WAN pool, an observer would appear in the catalog. */
function onlyServersJoin(pool: string): PoolProblem {
  return refused(msg`${pool} admits only servers, so Lanekeeper observes it as a guest.`, "");
}

/** Why we must not join the pool that the guest saw; undefined if we may. */
export function refusalToJoin({ name, address }: JoinIdentity, view: PoolView): PoolProblem | undefined {
  const pool = refusalOfPool(view.info);
  if (pool !== undefined) return pool;

  const members = rowsOf(view);
  if (members.some(({ tags }) => productOfRole(tags["role"]) === "nomad"))
    return onlyServersJoin(view.info.name);

  if (!MEMBER_NAME.test(name)) {
    return refused(
      msg`"${name}" isn't a valid member name.`,
      msg`Use up to 128 letters, digits, dots and dashes.`,
    );
  }

  const namesake = members.find((member) => member.name === name && !isFormerObserver(member));
  if (namesake !== undefined) {
    return refused(
      msg`The pool knows a member ${name}: it is ${term(namesake.state)} at ${namesake.address}. Two members of one name make a real agent leave.`,
      msg`Choose another name.`,
    );
  }

  const neighbour = members.find(
    (member) => member.address === formatAddress(address) && member.state !== "left",
  );
  if (neighbour !== undefined) {
    return refused(
      msg`${neighbour.address} is the address of ${neighbour.name}.`,
      msg`Choose another address or port.`,
    );
  }

  return riskToLanes(members) ?? unreachableFromPool(address, members);
}

/** What joining does and what it leaves behind. The user reads and confirms this first. */
export function consequencesOfJoining(identity: JoinIdentity, view: PoolView): string {
  const others = rowsOf(view).filter(({ state }) => state === "alive").length;
  const hours = agentProductOf(view.info.kind).keptHours;
  const pool = view.info.kind === "consul" ? msg`the LAN pool of ${ownDatacenter(view)}` : view.info.name;
  const catalog =
    view.info.kind === "consul"
      ? msg`Consul doesn't add it to the catalog. The leader logs once a minute that it skips it.`
      : "";
  return [
    joinMessages([
      msg`This joins ${pool} as a member: ${identity.name} at ${formatAddress(identity.address)} appears in the lists of all members (${others} alive now), is probed by them and has to answer.`,
      catalog,
    ]),
    msg`Detaching leaves gracefully: the pool shows ${identity.name} as left, and forgets it after 24 hours.`,
    msg`If this machine crashes, sleeps or loses its connection, the pool lists ${identity.name} as failed for ${hours} hours. That can trigger alerts. To remove it sooner, force-leave it.`,
    msg`If members of another pool appear, it stops exchanging states and leaves the pool.`,
  ]
    .map((line) => textOf(line))
    .join("\n");
}

/**
 * Describes the pool that the guest saw, so that members of other pools can be rejected. `isKnown` recognizes
 * members that have joined since.
 */
export function laneOf(
  view: PoolView,
  ranges: readonly Cidr[],
  ownName: string,
  isKnown: (name: string) => boolean,
): PoolLane {
  const members = rowsOf(view);
  const seen = new Set(members.map(({ name }) => name));
  const isConsul = members.some(isConsulAgent);
  const guests = isConsul ? members.filter((member) => !isConsulAgent(member)).map(({ name }) => name) : [];
  return {
    product: isConsul ? "consul" : "serf",
    poolType: "lan",
    datacenter: members.find(isConsulAgent)?.tags["dc"] ?? "",
    ranges,
    isKnown: (name) => seen.has(name) || isKnown(name),
    guests: [...guests, ownName],
  };
}

const GUEST = msg`Observe it as a guest (shadow): that shows the members and adds none.`;

function riskToLanes(members: readonly MemberRow[]): PoolProblem | undefined {
  const agents = members.filter((member) => isConsulAgent(member) && member.state !== "left");
  const datacenters = [...new Set(agents.map(({ tags }) => tags["dc"] ?? ""))];
  if (datacenters.length > 1) {
    const names = listed(datacenters.map((name) => name || msg`none`));
    return refused(
      msg`This pool has members of ${names}. It may have merged with another pool, or it is a WAN pool.`,
      GUEST,
    );
  }

  const stray = agents.find(
    ({ name, tags }) =>
      nodeOfWanName(name, tags["dc"] ?? "") !== undefined &&
      tags["wan_join_port"] === undefined &&
      isServer(tags),
  );
  if (stray === undefined) return undefined;
  return refused(
    msg`${stray.name} is a member of a WAN pool. A LAN and a WAN pool may have merged here.`,
    GUEST,
  );
}

/** A member that the others can't reach would be suspected over and over. */
function unreachableFromPool(address: Address, members: readonly MemberRow[]): PoolProblem | undefined {
  const isLocal = addressRange(address.ip) === "loopback";
  const unreachable = members.find(({ ip, state }) => state === "alive" && isLoopback(ip) !== isLocal);
  if (unreachable === undefined) return undefined;
  const text = formatAddress(address);
  return refused(
    msg`${unreachable.name} at ${unreachable.address} cannot reach ${text}: one of them is a loopback address.`,
    msg`Choose an address of this machine that all members can reach.`,
  );
}

/** An observer that has left the pool, whose name can be used again. */
function isFormerObserver({ state, tags }: MemberRow): boolean {
  return state === "left" && isObserver(Object.entries(tags));
}

function isConsulAgent({ tags }: MemberRow): boolean {
  return productOfRole(tags["role"]) === "consul";
}

function isServer(tags: Readonly<Record<string, string>>): boolean {
  return isConsulServer(Object.entries(tags));
}

function rowsOf(view: PoolView): MemberRow[] {
  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  return rows.filter(({ state }) => state !== "reaped");
}

function refused(message: Message, advice: Message): PoolProblem {
  return { kind: "refused", message, advice };
}
