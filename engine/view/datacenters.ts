/** Which datacenter a member is shown in, and the one line that sums a datacenter up on every screen. */
import { t } from "../base/message.ts";
import { isWanPool } from "../base/products.ts";
import { countsServers } from "./findingKinds.ts";
import { wholeText } from "./formatting.ts";
import { hasLeft, isActive, takesPart } from "./memberStates.ts";
import { roleOf } from "./role.ts";
import { addressOf, memberDatacenter, stateOf, tagRecord, type MemberId, type PoolView } from "./view.ts";

/** The one from which the pool is seen; "" if its members have none. */
export function ownDatacenter(view: PoolView): string {
  const { edges, reporters, info, columns } = view;
  if (info.poolType === "lan" && edges[0] !== undefined) return edges[0].from;
  const runs = (code: number | undefined): boolean => isActive(stateOf(code));
  const running = reporters.find(({ member = -1 }) => runs(columns.state[member]));
  return memberDatacenter(view, running?.member ?? Math.max(0, columns.state.findIndex(runs)));
}

/** Of a member that failed long ago, gossip has only the name. It stays in the datacenter of its LAN pool. */
export function shownDatacenter(view: PoolView, id: MemberId): string {
  const tagged = memberDatacenter(view, id);
  const isForgotten = tagged === "" && view.info.poolType === "lan" && addressOf(view, id) === "";
  return isForgotten ? ownDatacenter(view) : tagged;
}

/** A server that has lost its tags is known by the finding that misses it. */
export function isServer(view: PoolView, id: MemberId): boolean {
  const role = roleOf(view, id);
  if (role !== "") return role === "server";
  return isWanPool(view.info.kind, view.info.poolType) || isMissed(view, id);
}

function isMissed({ findings }: PoolView, id: MemberId): boolean {
  return findings.some((finding) => countsServers(finding) && finding.members.includes(id));
}

/** Members of one pool that are shown together. */
export interface MemberGroup {
  readonly view: PoolView;
  readonly ids: readonly MemberId[];
  /** State codes by member, if they aren't the view's. */
  readonly states?: Uint8Array;
}

/** `1 of 3 servers · 12 clients, 1 failed`, or without servers `5 members`. */
export function datacenterLine(group: MemberGroup): string {
  const { view, ids } = group;
  const servers = ids.filter((id) => isServer(view, id));
  if (servers.length === 0) return headCount(group, "member").join(", ");
  const clients = { ...group, ids: ids.filter((id) => !isServer(view, id)) };
  const parts = [serversText({ ...group, ids: servers })];
  if (clients.ids.length > 0) parts.push(headCount(clients, "client").join(", "));
  else if (view.info.poolType === "wan") parts.push(t`only servers seen`);
  return parts.join(" · ");
}

function serversText({ view, ids, states = view.columns.state }: MemberGroup): string {
  const running = ids.filter((id) => takesPart(stateOf(states[id])));
  const listed = ids.filter((id) => !hasLeft(stateOf(states[id])) || isMissed(view, id));
  const expected = running.map((id) => Number(tagRecord(view, id)["expect"]) || 0);
  return t`${running.length} of ${Math.max(listed.length, ...expected)}{1 server|# servers}`;
}

/** `12 clients`, followed by how many of them aren't alive: `1 failed`, `2 left`. */
export function headCount(group: MemberGroup, noun: "member" | "client"): string[] {
  const { view, ids, states = view.columns.state } = group;
  const words = { failed: t`failed`, suspect: t`suspect`, leaving: t`leaving`, left: t`left` };
  const others = Object.entries(words).flatMap(([state, word]) => {
    const count = ids.filter((id) => stateOf(states[id]) === state).length;
    return count === 0 ? [] : `${wholeText(count)} ${word}`;
  });
  const all = wholeText(ids.length);
  return [
    noun === "client" ? t`${all} ${ids.length}{client|clients}` : t`${all} ${ids.length}{member|members}`,
    ...others,
  ];
}
