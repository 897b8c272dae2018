/** A member's role, read from its tags, from Raft, or from the rings that it is in. */
import { ringRoles } from "./ring.ts";
import { addressOf, tagRecord, type MemberId, type PoolView, type TagSet } from "./view.ts";

/** Cached by tag set, because each change of the view asks all members for their role. */
const known = new WeakMap<readonly TagSet[], (string | undefined)[]>();

/** `server` or `client` for Consul and Nomad; for other pools the `role` tag as it is, "" without one. */
export function roleOf(view: PoolView, id: MemberId): string {
  const rings = view.columns.rings[id] ?? 0;
  if (rings !== 0) return ringRoles(rings);
  let roles = known.get(view.tagSets);
  if (roles === undefined) known.set(view.tagSets, (roles = []));
  return (roles[view.columns.tags[id] ?? 0] ??= readRole(view, id));
}

function readRole(view: PoolView, id: MemberId): string {
  const role = tagRecord(view, id)["role"] ?? "";
  // Source: consul agent/consul/server_serf.go and client_serf.go; nomad nomad/server.go setupSerf.
  if (role === "consul" || role === "nomad") return "server";
  return role === "node" ? "client" : role;
}

export type RaftRole = "leader" | "voter" | "nonvoter";

/**
 * What a server is in Raft, as the asked servers report it; undefined if none lists it, or Raft wasn't read. Servers of
 * merged pools may share a name, so the node id decides, or else the address.
 */
export function raftRoleOf(view: PoolView, id: MemberId): RaftRole | undefined {
  if (view.raft === undefined || roleOf(view, id) !== "server") return undefined;
  const tags = tagRecord(view, id);
  const rpc = addressOf(view, id).replace(/\d+$/, () => tags["port"] ?? "");
  const listed = view.raft.flatMap(({ peers }) =>
    peers.filter((peer) => peer.id === tags["id"] || peer.address === rpc),
  );
  if (listed.length === 0) return undefined;
  if (listed.some(({ leader }) => leader)) return "leader";
  return listed.some(({ voter }) => voter) ? "voter" : "nonvoter";
}
