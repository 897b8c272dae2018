/**
 * Decides which datacenter a member is shown in and whether it counts as a server, and writes the one-line summary of a
 * datacenter that all screens use, such as `3 of 3 servers · 12 clients, 1 failed · leader srv-1 · can lose 1 server`.
 *
 * Both decisions need fallbacks, because gossip forgets the tags and the address of a member that failed long ago. An
 * "observer" is a Lanekeeper that has joined the pool as a member. A "finding" is a conclusion of the diagnosis, such
 * as "Server down". In `view.servers`, `cluster` is the name of a datacenter.
 */
import { memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { hasRaft, isWanPool, productOfRole, PRODUCTS } from "../../base/products.ts";
import { countsServers } from "../kinds/findingKinds.ts";
import { wholeText } from "../text/formatting.ts";
import { hasLeft, isActive, takesPart } from "./memberStates.ts";
import { isRandomName } from "../pool/peerName.ts";
import { ALERTMANAGER } from "./ringRoles.ts";
import { isObserver, roleOf } from "./role.ts";
import {
  addressOf,
  memberDatacenter,
  memberName,
  stateCode,
  stateOf,
  tagRecord,
  type MemberId,
  type PoolView,
} from "../pool/poolView.ts";

/** The datacenter that the pool is observed from; "" if its members have none. */
export function ownDatacenter(view: PoolView): string {
  const { edges, reporters, info, columns } = view;
  // An edge records that members of another datacenter are in this pool. Its `from` is the pool's own datacenter.
  if (info.plane === "lan" && edges[0] !== undefined) return edges[0].from;
  // Otherwise use the datacenter of a running member that we have asked for its list, or else of any running member.
  const isAgent = (id: MemberId): boolean => isActive(stateOf(columns.state[id])) && !isObserver(view, id);
  const asked = reporters.find(({ member = -1 }) => isAgent(member))?.member;
  const first = columns.state.findIndex((_, id) => isAgent(id));
  return memberDatacenter(view, asked ?? Math.max(0, first));
}

/**
 * The member's datacenter. If gossip has kept only the member's name, this falls back to a LAN pool's own datacenter,
 * or to the name's suffix in a WAN pool (`srv-1.ams`). An observer in a LAN pool is shown in that pool's datacenter.
 */
export function shownDatacenter(view: PoolView, id: MemberId): string {
  const tagged = memberDatacenter(view, id);
  // For Alertmanager, the product's name serves as the datacenter. One that has just started is listed before its
  // product is known, so go by its random name.
  if (tagged === "" && isRandomName(memberName(view, id)) && ownDatacenter(view) === ALERTMANAGER)
    return ALERTMANAGER;
  // A member that still has its address has lost no tags, so even an empty datacenter is the truth.
  if (tagged !== "" || (addressOf(view, id) !== "" && !isObserver(view, id))) return tagged;

  const [, suffix = ""] = /\.([^.]+)$/.exec(memberName(view, id)) ?? [];
  if (suffix !== "" && !isObserver(view, id) && hasOnlyServers(view)) return suffix;
  if (view.info.plane === "lan") return ownDatacenter(view);
  return hasRaft(view.info.kind) ? suffix : "";
}

/**
 * Whether this is Nomad's pool, which has the servers of all regions. `info.kind` may not say so, but the members' tags
 * do.
 */
const hasOnlyServers = memoize((view: PoolView): boolean => {
  const agent = view.columns.state.findIndex((code, id) => isActive(stateOf(code)) && !isObserver(view, id));
  const product = productOfRole(tagRecord(view, Math.max(0, agent))["role"]);
  return product !== undefined && PRODUCTS[product].onlyServersGossip;
});

/** Whether the member is a server. A member that has lost its tags counts if the diagnosis takes it for one. */
export function isServer(view: PoolView, id: MemberId): boolean {
  const role = roleOf(view, id);
  if (role !== "") return role === "server";
  if (view.wanRows?.has(id) ?? isWanPool(view.info.kind, view.info.plane)) return true;
  // Older recordings lack `view.servers`, so also check the findings.
  return (
    view.servers?.some(({ gone }) => gone?.includes(memberName(view, id))) === true || isMissed(view, id)
  );
}

/** Not a member of which only the name and its leave are known: it may have been anything, such as an observer. */
function countsAsClient(view: PoolView, id: MemberId, states: Uint8Array): boolean {
  const isTagless = roleOf(view, id) === "" && hasLeft(stateOf(states[id]));
  return !isServer(view, id) && !isObserver(view, id) && !isTagless;
}

/**
 * Whether one of these members may really be a server: a server is missing whose name we don't know, and one of the
 * members has lost its tags.
 */
function mayHoldServer({ view, ids }: MemberGroup): boolean {
  // Skip other datacenters that show no running server. We know those only from a forwarded request, whose answer lists
  // no servers, so all their servers would seem to be missing.
  const listed = view.servers?.filter(
    ({ cluster, running }) => running > 0 || cluster === ownDatacenter(view),
  );
  const isUnnamed = listed?.some(({ size, running, gone = [] }) => running + gone.length < size);
  return isUnnamed === true && ids.some((id) => roleOf(view, id) === "" && !isServer(view, id));
}

/** Whether a finding counts the member as a missing server. */
export function isMissed({ findings }: PoolView, id: MemberId): boolean {
  return findings.some((finding) => countsServers(finding) && finding.members.includes(id));
}

/** Members of one pool that are shown together. */
export interface MemberGroup {
  readonly view: PoolView;
  readonly ids: readonly MemberId[];
  /** State codes by member id, to use instead of the view's. */
  readonly states?: Uint8Array;
  /** Words such as `1 cut off` for some of these members, to use instead of the counts of their states. */
  readonly countMarks?: (ids: readonly MemberId[]) => string[];
}

/** `3 of 3 servers · 12 clients, 1 failed · leader a-1 · can lose 1 server`, or without servers `5 members`. */
export function datacenterLine(group: MemberGroup): string {
  const { counts, leader, spare } = datacenterTexts(group);
  return [counts, leader, spare].filter((text) => text !== "").join(" · ");
}

/** The parts of `datacenterLine`, for screens that have no room for all. Unknown parts are "". */
export function datacenterTexts(group: MemberGroup): Record<"counts" | "leader" | "spare", string> {
  const { size, noLeader, clients, leader, spare } = datacenterParts(group);
  return { counts: [size, noLeader, clients].filter((text) => text !== "").join(" · "), leader, spare };
}

/**
 * The same parts one by one, for a screen that orders them itself. `size` counts the servers, or all members if there
 * are none.
 */
export function datacenterParts(
  group: MemberGroup,
): Record<"size" | "noLeader" | "clients" | "leader" | "spare", string> {
  const { view, ids, states = view.columns.state } = group;
  const servers = ids.filter((id) => isServer(view, id));
  const haveAllLeft = ids.every((id) => hasLeft(stateOf(states[id])) && !isMissed(view, id));
  if (servers.length === 0 || haveAllLeft)
    return {
      size: withMarks(t`${wholeText(ids.length)} ${ids.length}{member|members}`, group),
      noLeader: "",
      clients: "",
      leader: "",
      spare: "",
    };
  const clients = ids.filter((id) => countsAsClient(view, id, states));
  const seen = servers.filter((id) => takesPart(stateOf(states[id]))).length;
  // Prefer the counts of the `ServerSummary`, which has only voters. But if it has more running servers than this group
  // does, it is out of date or covers more than the group (such as the servers of two merged clusters), so don't use
  // it.
  const name = shownDatacenter(view, servers[0] ?? 0);
  const summary = view.servers?.find((each) => each.cluster === name && each.running <= seen);
  const { running = seen, size = sizeOf({ ...group, ids: servers }), leader, mayFail } = summary ?? {};
  const unknown = servers.filter((id) => stateOf(states[id]) === "unknown").length;
  const noLeader = summary?.mayHaveLeader ? t`no leader seen` : t`no leader`;
  return {
    size: unknown > 0 ? t`${size}{1 server|# servers}, ${unknown} unknown` : serverCount(running, size),
    noLeader: leader === "" ? noLeader : "",
    clients: clientsPart(group, clients),
    leader: leader ? t`leader ${leader}` : "",
    spare: spareText(mayFail),
  };
}

function clientsPart(group: MemberGroup, clients: readonly MemberId[]): string {
  const { isForwarded, isOnlyListed, plane } = group.view.info;
  if (isForwarded && !isOnlyListed) return failedClientsText(clients.length);
  if (clients.length > 0) return withMarks(clientsText(group, clients.length), { ...group, ids: clients });
  return plane === "wan" ? t`only servers seen` : "";
}

/** For a datacenter that is read through another one's API, where we ask the catalog only for the failed clients. */
function failedClientsText(count: number): string {
  return count === 0 ? t`only servers seen` : t`${wholeText(count)} ${count}{failed client|failed clients}`;
}

function spareText(mayFail: number | undefined): string {
  if (mayFail === undefined) return "";
  return mayFail === 0 ? t`can't lose a server` : t`can lose ${mayFail}{1 server|# servers}`;
}

/**
 * How many servers there should be: those that are listed or reported missing, or the highest `bootstrap_expect` if
 * that is more.
 */
function sizeOf({ view, ids, states = view.columns.state }: MemberGroup): number {
  const listed = ids.filter((id) => !hasLeft(stateOf(states[id])) || isMissed(view, id));
  return Math.max(listed.length, ...listed.map((id) => Number(tagRecord(view, id)["expect"]) || 0));
}

/** `12 clients`, or `12 other members` if one of them may be a server of this datacenter. */
export function clientsText(datacenter: MemberGroup, count: number): string {
  if (count === 0) return t`no clients`;
  return mayHoldServer(datacenter)
    ? t`${wholeText(count)} ${count}{other member|other members}`
    : t`${wholeText(count)} ${count}{client|clients}`;
}

/** Adds how many of the group aren't alive: `12 clients, 1 failed, 2 have left`. */
function withMarks(total: string, group: MemberGroup): string {
  return [total, ...(group.countMarks?.(group.ids) ?? countNotAlive(group))].join(", ");
}

function countNotAlive({ view, ids, states = view.columns.state }: MemberGroup): string[] {
  const texts = {
    failed: (count: number) => t`${wholeText(count)} failed`,
    suspect: (count: number) => t`${wholeText(count)} suspect`,
    leaving: (count: number) => t`${wholeText(count)} leaving`,
    left: (count: number) => t`${wholeText(count)} ${count}{has|have} left`,
    unknown: (count: number) => t`${wholeText(count)} unknown`,
  };
  const alive = stateCode("alive");
  const notAlive = ids.filter((id) => states[id] !== alive);
  return Object.entries(texts).flatMap(([state, text]) => {
    const count = notAlive.filter((id) => stateOf(states[id]) === state).length;
    return count === 0 ? [] : text(count);
  });
}

/** `2 of 3 servers`, but not `1 of 1 server`. */
function serverCount(running: number, size: number): string {
  return running === 1 && size === 1 ? t`1 server` : t`${running} of ${size}{1 server|# servers}`;
}
