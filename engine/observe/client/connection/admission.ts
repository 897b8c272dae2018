/**
 * Decides whether Lanekeeper may join a pool as a member, from what it saw there as a guest, and describes
 * the consequences of joining. Source: consul leader.go, shouldHandleMember; serf config.go.
 */
import { isLoopback, addressRange, formatAddress, type Address, type Cidr } from "../../../base/address.ts";
import { listed, msg, t, term, textOf, type Message } from "../../../base/message.ts";
import { agentProductOf, isWanPool, productOfRole, PRODUCTS } from "../../../base/products.ts";
import { buildOf, isAtLeast, isConsulServer, type PoolLane } from "../../../protocol/products/mergeGuards.ts";
import { RECONNECT_TAG_SINCE } from "../../../protocol/products/reconnectTimeout.ts";
import { OBSERVER_KEPT_MINUTES } from "../../../protocol/products/tags.ts";
import { nodeOfWanName } from "../../../protocol/products/wanNames.ts";
import { ownDatacenter } from "../../../view/members/datacenters.ts";
import {
  memberRow,
  type MemberRow,
  type PoolInfo,
  type PoolProblem,
  type PoolView,
} from "../../../view/pool/poolView.ts";
import type { JoinPlan } from "../../../view/requests/poolProtocol.ts";
import { hasGivenUpName } from "../members/joinedObservers.ts";
import { validCidrs } from "./ranges.ts";

/** The name and address under which an observer wants to join. */
export interface JoinIdentity {
  readonly name: string;
  readonly address: Address;
}

/** The node names that Serf accepts. Source: serf serf.go, validateNodeName. */
export const MEMBER_NAME = /^[A-Za-z0-9.-]{1,128}$/;

/** Why this type of pool must never be joined, regardless of its members; undefined if it may be. */
export function refusalOfPool({ name, plane, environment, kind }: PoolInfo): PoolProblem | undefined {
  if (environment === "production") {
    return refused(
      msg`${name} is marked as production. Lanekeeper observes such pools as a guest and never joins them.`,
      GUEST,
    );
  }
  if (PRODUCTS[kind].onlyServersGossip) return onlyServersJoin(name);
  if (!isWanPool(kind, plane)) return undefined;
  return refused(
    msg`Consul's WAN pool admits only servers, so Lanekeeper observes it as a guest.`,
    msg`You can join the LAN pool of a datacenter instead.`,
  );
}

/** Nomad's servers reject any other member. */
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

  const observers = (view.observers ?? []).filter((observer) => !hasGivenUpName(observer));
  const namesake = [...members, ...observers].find((member) => member.name === name);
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

/** The one pool that is joined. A cluster's name may stand for several, as in "ams, fra and nyc". */
export function joinedPoolName(view: PoolView): string {
  return (view.info.kind === "consul" && ownDatacenter(view)) || view.info.name;
}

/** What joining gains, and each cost in one line. The user reads and confirms this first. */
export function consequencesOfJoining({ name, address }: JoinIdentity, view: PoolView): string {
  const { kind, encrypted } = view.info;
  const pool = kind === "consul" ? msg`the LAN pool of ${joinedPoolName(view)}` : joinedPoolName(view);
  return [
    msg`You see who suspects whom. The members of ${pool} list ${name} at ${formatAddress(address)}. It answers pings, accuses nobody, and leaves if another pool merges in.`,
    msg`A small pool takes longer to call a member failed: with three members, about 11 seconds instead of 4.`,
    msg`If this machine sleeps or its link is bad, the members lose a relay for their pings, and list ${name} as failed. That can trigger alerts.`,
    msg`After it has left or failed, it stays listed for ${timeListed(view)}.`,
    kind === "consul"
      ? msg`While it is listed, the leader logs a warning about it every minute.`
      : msg`The agents' event handlers run when it joins, leaves, or fails.`,
    ...(encrypted === true
      ? [
          msg`It takes part in keyring commands, and gets new keys. A command fails if it can't answer just then.`,
        ]
      : []),
  ]
    .map((line) => textOf(line))
    .join("\n");
}

function timeListed(view: PoolView): Message {
  const agents = rowsOf(view).filter((member) => isConsulAgent(member) && member.state === "alive");
  const forgetsSoon = agents.every(({ tags }) =>
    isAtLeast(buildOf(Object.entries(tags)), RECONNECT_TAG_SINCE),
  );
  return view.info.kind === "consul" && forgetsSoon
    ? msg`about ${OBSERVER_KEPT_MINUTES} minutes`
    : msg`up to ${agentProductOf(view.info.kind).keptHours} hours`;
}

/** For a leave that no member's list has confirmed. Valid names need no quotes. */
export function unconfirmedLeave(name: string, view: PoolView): JoinPlan["ifLeaveFails"] {
  const words = [
    agentProductOf(view.info.kind).commands.forceLeave,
    ...(name.startsWith("-") ? ["--"] : []),
    name,
  ];
  return {
    message: t`No member of ${joinedPoolName(view)} has confirmed that ${name} left, so it may stay listed as failed. To remove it, run this on a member:`,
    command: words.join(" "),
  };
}

/** Without ranges, a guest reads only the seed. A member contacts all others anyway, so a few can stand in for it. */
export function rangesToRead(view: PoolView, confirmed: readonly Cidr[]): readonly Cidr[] {
  if (confirmed.length > 0) return confirmed;
  const alive = rowsOf(view).filter(({ state }) => state === "alive");
  return validCidrs(alive.slice(0, STAND_INS_MAX).map(({ ip }) => `${ip}/${ip.includes(":") ? 128 : 32}`));
}

/**
 * Describes the pool that the guest saw, so that members of other pools can be rejected. `isKnown` recognizes
 * members that have joined since.
 */
export function laneOf(
  view: PoolView,
  ranges: readonly Cidr[],
  isKnown: (name: string) => boolean,
): PoolLane {
  const members = rowsOf(view);
  const seen = new Set(members.map(({ name }) => name));
  const isConsul = members.some(isConsulAgent);
  return {
    product: isConsul ? "consul" : "serf",
    plane: "lan",
    datacenter: members.find(isConsulAgent)?.tags["dc"] ?? "",
    ranges,
    isKnown: (name) => seen.has(name) || isKnown(name),
    guests: isConsul ? members.filter((member) => !isConsulAgent(member)).map(({ name }) => name) : [],
  };
}

const STAND_INS_MAX = 16;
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
