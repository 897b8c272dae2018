/**
 * A member's role, and the reasons why a member may need attention, for member lists and the filter language. The role
 * comes from the member's tags (Consul's `role=consul` means `server`), from Raft (`leader`), or from the hash rings of
 * Loki, Mimir or Tempo (`ingester`).
 *
 * A "reporter" is a member or API that we asked for its member list. An "edge" is a contact between two datacenters; it
 * is `expected` only between servers over the WAN. A "finding" is a conclusion of the diagnosis.
 */
import { memoize } from "../../base/collections.ts";
import { productOfRole, raftProductOf } from "../../base/products.ts";
import { ringRoles } from "./ringRoles.ts";
import {
  addressOf,
  memberName,
  stateOf,
  tagRecord,
  type MemberId,
  type PoolView,
  type TagSet,
} from "../pool/poolView.ts";

/** Cached by tag set, because each change of the view asks all members for their role. */
const rolesByTagSet = memoize((_tagSets: readonly TagSet[]): (string | undefined)[] => []);

/**
 * `server` or `client` for Consul and Nomad, and roles such as `ingester,distributor` for a member of hash rings.
 * Otherwise the `role` tag as it is, or "" without one.
 */
export function roleOf(view: PoolView, id: MemberId): string {
  const rings = view.columns.rings[id] ?? 0;
  if (rings !== 0) return ringRoles(rings);
  const roles = rolesByTagSet(view.tagSets);
  return (roles[view.columns.tags[id] ?? 0] ??= readRole(view, id));
}

function readRole(view: PoolView, id: MemberId): string {
  const role = tagRecord(view, id)["role"] ?? "";
  const product = productOfRole(role);
  if (product === undefined) return role;
  return role === raftProductOf(product).roles.server ? "server" : "client";
}

/** Whether it is a Lanekeeper that has joined the pool. It has no datacenter of its own. */
export function isObserver(view: PoolView, id: MemberId): boolean {
  return roleOf(view, id) === "observer" && tagRecord(view, id)["by"] === "lanekeeper";
}

/** A server's IP address with the RPC port from its tag `port`, such as `10.1.0.4:8300`. */
export function rpcAddressOf(view: PoolView, id: MemberId): string {
  return addressOf(view, id).replace(/\d+$/, () => tagRecord(view, id)["port"] ?? "");
}

export type RaftRole = "leader" | "voter" | "nonvoter";

/**
 * What a server is in Raft, as the asked servers report it; undefined if none lists it, or Raft wasn't read.
 * Servers of merged pools may share a name, so the node id decides, or else the address.
 */
export function raftRoleOf(view: PoolView, id: MemberId): RaftRole | undefined {
  if (roleOf(view, id) !== "server") return undefined;
  if (view.servers?.some(({ leader }) => leader === memberName(view, id)) === true) return "leader";
  if (view.raft === undefined) return undefined;
  const tags = tagRecord(view, id);
  const rpc = rpcAddressOf(view, id);
  const listed = view.raft.flatMap(({ peers }) =>
    peers.filter((peer) => peer.id === tags["id"] || peer.address === rpc),
  );
  if (listed.length === 0) return undefined;
  const hasNoLeader = view.servers?.some(({ leader }) => leader === "") === true;
  // A peer list may be outdated, so its leader flag doesn't count if some servers say that they have no leader.
  if (!hasNoLeader && listed.some(({ leader }) => leader)) return "leader";
  return listed.some(({ voter }) => voter) ? "voter" : "nonvoter";
}

/** Whether gossip last announced this member as the leader. Always false once Raft has been read. */
export function isLastElected(view: PoolView, id: MemberId): boolean {
  return (
    view.lastElected === id &&
    [...(view.raft ?? []), ...(view.raftAnswers ?? [])].length === 0 &&
    roleOf(view, id) === "server"
  );
}

/** Cached by the list of edges, which is a new object whenever it changes. */
const foreignIds = memoize(
  (edges: PoolView["edges"]) =>
    new Set(edges.filter(({ expected }) => !expected).flatMap(({ members }) => members)),
);

/** Whether the member is in this pool, but belongs to another datacenter. */
export function isForeign({ edges }: PoolView, id: MemberId): boolean {
  return foreignIds(edges).has(id);
}

const idsInFindings = memoize(
  (findings: PoolView["findings"]) => new Set(findings.flatMap(({ members }) => members)),
);

/** Whether a finding names the member, for example as the agent that connects two pools. */
export function isInFinding({ findings }: PoolView, id: MemberId): boolean {
  return idsInFindings(findings).has(id);
}

/**
 * A sort key that puts members in trouble first: 0 for members of a foreign datacenter and for those in `named` (the
 * ones that a finding names), 1 for suspect, 2 for failed, and `TROUBLE_NONE` for the rest.
 */
export function troubleOf(view: PoolView, id: MemberId, named: ReadonlySet<MemberId>): number {
  const state = stateOf(view.columns.state[id]);
  if (state !== "reaped" && (isForeign(view, id) || named.has(id))) return 0;
  if (state === "suspect") return 1;
  return state === "failed" ? 2 : TROUBLE_NONE;
}
export const TROUBLE_NONE = 3;

/** Datacenters that have members in the LAN pool of another one. In a WAN pool no datacenter is foreign. */
export function foreignDatacenters({ edges }: PoolView): ReadonlySet<string> {
  return new Set(
    edges
      .filter(({ plane, expected, from, to }) => plane === "lan" && !expected && from !== to)
      .map(({ to }) => to),
  );
}

/**
 * Whether the agents that we asked disagree on whether a member is alive, suspect or gone. Agents that no longer answer
 * are ignored, since a dead agent's last answer calls itself alive. A list that lacks the member normally says "gone",
 * but not if ACLs filter it, or if it is older than the member.
 */
export function isDisputed({ reporters, columns }: PoolView, id: MemberId): boolean {
  let first: number | undefined;
  for (const { states, answeredAtMs, partial, problem } of reporters) {
    const code = states[id] ?? 0;
    // Shortcut: nearly always, all say the same.
    if (answeredAtMs === 0 || problem !== undefined || code === first) continue;
    if (code === 0 && (partial !== undefined || answeredAtMs <= (columns.firstSeenMs[id] ?? 0))) continue;
    if (first !== undefined && opinionOf(first) !== opinionOf(code)) return true;
    first = code;
  }
  return false;
}

function opinionOf(code: number): string {
  const state = stateOf(code);
  return state === "alive" || state === "suspect" ? state : "gone";
}
