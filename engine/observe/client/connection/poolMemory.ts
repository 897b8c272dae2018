/**
 * What a watch keeps of a pool for its next start: a few members to ask, when members failed, which of them were replaced,
 * which peers are missing, which datacenters were removed, the sides of a merge, and a second set of servers.
 */
import { ipOf } from "../../../base/hostPort.ts";
import { hasRaft } from "../../../base/products.ts";
import { fullName } from "../../../view/kinds/subject.ts";
import { ORIGINS } from "../../../view/pool/columns.ts";
import type { PoolMemory } from "../../../view/requests/poolProtocol.ts";
import { isForeign, roleOf } from "../../../view/members/role.ts";
import {
  addressOf,
  allIds,
  findMember,
  idsWith,
  memberDatacenter,
  memberName,
  memberRow,
  stateCode,
  type MemberId,
  type PoolView,
} from "../../../view/pool/poolView.ts";
import { askableServers, listedIpOfGuest } from "./listedServers.ts";
import { contactable } from "./ranges.ts";

/** The most groups to keep, and the most members per group. One datacenter's servers tend to fail together. */
const EACH_MAX = 3;
const HOUR_MS = 3_600_000;
/** After a longer pause, members may have been moved to the other side on purpose. */
const SIDES_KEPT_MS = 24 * HOUR_MS;

export function memoryOf(view: PoolView, seedHost: string, confirmed: readonly string[]): PoolMemory {
  const mayContact = contactable(seedHost, confirmed);
  // After a start with the seed down, a remembered server is read in its place.
  const listedIp = listedIpOfGuest(view) === undefined ? undefined : seedHost;
  const mayAskServer = askableServers(seedHost, confirmed, listedIpOfGuest(view));
  const kept = new Map<string, PoolMemory["members"]>();
  for (const id of idsWith(view, view.columns.state, stateCode("alive"))) {
    const isServer = roleOf(view, id) === "server";
    const group = isServer ? memberDatacenter(view, id) : "";
    const before = kept.get(group) ?? [];
    if (before.length === EACH_MAX || isForeign(view, id)) continue;
    const { name, ip, port, tags } = memberRow(view, id);
    if ((isServer ? mayAskServer : mayContact)({ ip, port }))
      kept.set(group, [
        ...before,
        { name, ip, port, nodeId: tags["id"] ?? "", ...(isServer && { isServer }) },
      ]);
  }
  const members = [...kept.values()].slice(0, EACH_MAX).flat();

  const observers = (view.observers ?? []).map(({ name }) => name);
  const memory = {
    members,
    ...(listedIp !== undefined && { listedIp }),
    ...pastOf(view),
    ...(observers.length > 0 && { observers }),
  };
  if (view.edges.every(({ expected }) => expected)) return memory;

  const entryOf = (id: MemberId) =>
    [
      originKey(memberName(view, id), addressOf(view, id)),
      ORIGINS[view.columns.origin[id] ?? 0] ?? "unknown",
    ] as const;
  // Rounded down to the hour, so that the memory rarely changes and needs saving.
  const untilMs = view.atMs - (view.atMs % HOUR_MS) + SIDES_KEPT_MS;
  return { ...memory, sides: { untilMs, origins: allIds(view).map(entryOf) } };
}

/** Undefined while no server of the agent's own datacenter names its peers. `before` is what was kept until now. */
export function memoryOfApi(view: PoolView, seedHost: string, before?: PoolMemory): PoolMemory | undefined {
  // Its peers may be a stranger's, and would prove it at the next start.
  if (view.problems.some(({ kind }) => kind === "unproved")) return undefined;

  const { raftAnswers = [] } = view;
  const peers = raftAnswers.flatMap(({ peers, forwardedTo }) => (forwardedTo === undefined ? peers : []));
  const peerIps = [...new Set(peers.map(({ address }) => ipOf(address)))].sort();
  if (peerIps.length === 0 && hasRaft(view.info.kind)) return undefined;

  // Raft soon drops a dead server, and its URL must still lead to the others.
  const listedIp = peerIps.includes(seedHost) ? seedHost : before?.listedIp;
  return { members: [], peerIps, ...(listedIp !== undefined && { listedIp }), ...pastOf(view) };
}

/** What no later list will show, whether it is read by gossip or through an API. */
function pastOf(
  view: PoolView,
): Pick<PoolMemory, "secondSet" | "failedAtMs" | "replaced" | "peers" | "removedDatacenters"> {
  const { census, replaced, peers, removedDatacenters } = view;
  const failedAtMs = failuresIn(view).filter(([, atMs]) => atMs > 0);
  return {
    secondSet: census?.secondSet,
    ...(failedAtMs.length > 0 && { failedAtMs }),
    ...(replaced && { replaced }),
    ...(peers && { peers }),
    ...(removedDatacenters && { removedDatacenters }),
  };
}

function failuresIn(view: PoolView): (readonly [name: string, atMs: number])[] {
  const { state, stateSinceMs } = view.columns;
  const own = idsWith(view, state, stateCode("failed")).map(
    (id) => [memberName(view, id), stateSinceMs[id] ?? 0] as const,
  );
  const elsewhere = (view.federated?.datacenters ?? []).flatMap(({ name, failedClients, failedAtMs = [] }) =>
    failedClients.map((client, at) => [fullName(client, name), failedAtMs[at] ?? 0] as const),
  );
  return [...own, ...elsewhere];
}

export function originKey(name: string, address: string): string {
  return `${name} ${address}`;
}

/**
 * Whether the view shows the remembered pool. Addresses are reused and agents move, so the agent that answered must be
 * a remembered member, and must list most of the remembered members.
 */
export function isRemembered({ members }: PoolMemory, view: PoolView): boolean {
  const asked = view.reporters[0]?.member;
  if (asked === undefined) return false;
  const { name, ip, tags } = memberRow(view, asked);
  const isSame = members.some(
    (each) => each.name === name && each.ip === ip && each.nodeId === (tags["id"] ?? ""),
  );
  const listed = members.filter((each) => findMember(view, each.name) !== undefined);
  return isSame && 2 * listed.length > members.length;
}
