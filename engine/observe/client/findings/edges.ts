/**
 * The connections between a pool's datacenters, which are normal in a WAN pool and a sign of a merge in a LAN
 * pool, and the members of its groups.
 */
import { formatAddress } from "../../../base/address.ts";
import { PRODUCTS } from "../../../base/products.ts";
import { isWanSelf, sidesByOrigin, type Member } from "../../../diagnose/evidence/member.ts";
import { isInLane, laneAmong, parseLane } from "../../../diagnose/census/sides.ts";
import { byCluster, grouped, ownDatacenter, type Pool } from "../../../diagnose/model/pools.ts";
import type { CensusView } from "../../../view/pool/census.ts";
import { isInPool } from "../../../view/members/memberStates.ts";
import type { EdgeRow, Plane } from "../../../view/pool/poolView.ts";

/** Most edges in one view. */
const EDGES_MAX = 500;

/**
 * The connections between datacenters. In a LAN pool they go from its own datacenter to each foreign one, in
 * a WAN pool between every two. If two pools of the same name have merged, the edge goes from that name to
 * itself.
 */
export function edgesOf(pool: Pool): EdgeRow[] {
  const groups = groupsOf(pool);
  const own = ownDatacenter(pool, groups);
  const names = [...groups.keys()].sort().sort((a, b) => Number(b === own) - Number(a === own));
  const edges = namesakeEdges(pool, groups);
  for (const from of names) {
    for (const to of names.slice(names.indexOf(from) + 1)) {
      if ((pool.plane === "lan" && from !== own) || edges.length >= EDGES_MAX) continue;
      edges.push(edge(pool.plane, from, to, groups.get(to) ?? []));
    }
  }
  return edges;
}

/** Adds to each group the members that its selector selects, as firewall rules for that side would. */
export function withMemberIds(census: CensusView, pool: Pool): CensusView {
  const groups = census.groups.map((group) => {
    const parsed = parseLane(group.selector);
    if (!parsed.ok) return group;
    const lane = laneAmong(parsed.value, pool.members);
    const selected = pool.members.filter((member) => isInLane(lane, member));
    return { ...group, ids: selected.flatMap(({ id }) => id ?? []) };
  });
  return { ...census, groups };
}

function namesakeEdges(pool: Pool, groups: ReadonlyMap<string, readonly Member[]>): EdgeRow[] {
  const sides = sidesByOrigin(pool.members.filter(({ state }) => isInPool(state)));
  if (sides === undefined) return [];
  const names = groups.size === 0 ? [""] : [...groups.keys()];
  return names.flatMap((name) => {
    const isOfName = (member: Member): boolean => name === "" || groups.get(name)?.includes(member) === true;
    const arrived = sides.came.filter(isOfName);
    if (arrived.length === 0 || !sides.own.some(isOfName)) return [];
    return [{ ...edge(pool.plane, name, name, arrived), expected: false }];
  });
}

/** Members by datacenter, in Nomad by region, in a ring by product. */
function groupsOf(pool: Pool): ReadonlyMap<string, readonly Member[]> {
  const there = pool.members.filter(({ state }) => isInPool(state));
  if (pool.ring !== undefined) return grouped(there, ({ system = "" }) => system);
  return byCluster(
    pool,
    there.filter(({ known }) => known !== "nothing"),
  );
}

function edge(plane: Plane, from: string, to: string, members: readonly Member[]): EdgeRow {
  const [first] = members.toSorted((a, b) => (a.firstSeenMs ?? 0) - (b.firstSeenMs ?? 0));
  // A Consul server under its LAN name does not belong in a WAN pool.
  const isExpected =
    plane === "wan" &&
    members.every((member) => PRODUCTS[member.agent.product].onlyServersGossip || isWanSelf(member));
  return {
    id: `edge/${plane}/${from}/${to}`,
    plane,
    from,
    to,
    members: members.flatMap(({ id }) => (id === undefined ? [] : [id])),
    firstSeenMs: first?.firstSeenMs ?? 0,
    address: first === undefined || first.ip === "" ? "" : formatAddress(first),
    expected: isExpected,
  };
}
