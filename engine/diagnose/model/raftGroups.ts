/** Finds the servers of a pool that should share a Raft, and those that bootstrapped their own instead. */
import { ipOf } from "../../base/hostPort.ts";
import { nameStem } from "../../base/names.ts";
import { memoize } from "../../base/collections.ts";
import { hasRaft, hasWanPool, isWanPool } from "../../base/products.ts";
import type { StepFacts } from "../../view/kinds/findingKinds.ts";
import { environmentOf } from "../census/names.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { areTwoRafts, BETWEEN_RAFT_READINGS_MS, type RaftState } from "../census/raftState.ts";
import { isInLane, type SideKey } from "../census/sides.ts";
import { laterArrivals } from "../evidence/arrivals.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import { isLanSelf, isServer, type Member } from "../evidence/member.ts";
import { distinctRafts, isPeer, mayShareRaft } from "../evidence/raft.ts";
import { byCluster, grouped, type Pool, type Pools } from "./pools.ts";

/** The servers of one datacenter or Nomad region in one list, and where Raft has them. */
export interface RaftGroup {
  readonly name: string;
  /** Those that run, and all including the failed and left ones. */
  readonly servers: readonly Member[];
  readonly listed: readonly Member[];
  /** The configurations that have some of the running servers as peers. */
  readonly rafts: readonly GroupRaft[];
  /** Running servers that are in none of them. If Raft wasn't read, these are all. */
  readonly outside: readonly Member[];
  /** Those that are a Raft by themselves, although they belong to this cluster. */
  readonly selfElected: readonly Member[];
}

interface GroupRaft extends RaftConfiguration {
  readonly members: readonly Member[];
}

export function raftGroups(pool: Pool, all: Pools): readonly RaftGroup[] {
  return groupsByPool(all)(pool);
}

const groupsByPool = memoize(({ evidence, lanes }: Pools) =>
  memoize((pool: Pool): RaftGroup[] => {
    const listed = serversByCluster(pool, pool.members);

    return [...serversByCluster(pool, pool.present)].map(([name, servers]) => {
      const rafts = evidence.raft
        .map((raft) => ({ ...raft, members: servers.filter((server) => isPeer(server, raft)) }))
        .filter(({ members }) => members.length > 0);
      const peers = new Set(rafts.flatMap(({ members }) => members));
      const outside = servers.filter((server) => !peers.has(server));
      const selfElected = areTwoSides(servers, lanes) ? [] : findSelfElected(distinctRafts(rafts));
      return { name, servers, listed: listed.get(name) ?? [], rafts, outside, selfElected };
    });
  }),
);

function serversByCluster(pool: Pool, members: readonly Member[]): ReadonlyMap<string, Member[]> {
  if (!hasRaft(pool.product) || isWanPool(pool.product, pool.plane)) return new Map();

  // Consul before 0.5.1 lists no datacenters.
  const servers = members.filter(hasWanPool(pool.product) ? isLanSelf : isServer);
  const groups = byCluster(pool, servers);
  return groups.size === 0 ? new Map([["", servers]]) : groups;
}

/** prod-1 and test-1, or servers of two lanes, are meant to have a Raft each. */
function areTwoSides(servers: readonly Member[], lanes: Pools["lanes"]): boolean {
  const environments = grouped(servers, ({ name }) => environmentOf(name));
  return (
    environments.size > 1 || lanes.filter((lane) => servers.some((one) => isInLane(lane, one))).length > 1
  );
}

function findSelfElected(rafts: readonly GroupRaft[]): Member[] {
  const [main, second] = rafts.filter(({ peers }) => peers.length > 1);
  const singles = rafts.filter(({ peers }) => peers.length === 1);

  // [db-1 db-2] [db-3 db-4] are two clusters.
  if (second !== undefined) return [];

  // [db-1] [db-2] [db-3]. Only two of them may just as well be two clusters of one server each.
  if (main === undefined) {
    const all = singles.flatMap(({ members }) => members);
    return all.length > 2 ? all : [];
  }

  // In [db-1 db-2] [db-1], the single peer is an older reading of the same Raft.
  const ids = new Set(main.peers.map(({ id }) => id));
  const alone = singles.flatMap(({ peers, members }) => (ids.has(peers[0]?.id ?? "") ? [] : members));

  // [db-1 db-2] [db-3] is one cluster, by name or by address. [db-1 db-2] [laptop] isn't.
  const ips = new Set(main.peers.map(({ address }) => ipOf(address)));
  const stems = new Set(main.members.map(({ name }) => nameStem(name)));
  return alone.every((server) => ips.has(server.ip) || stems.has(nameStem(server.name))) ? alone : [];
}

export function raftBetween(
  pool: Pool,
  a: readonly Member[],
  b: readonly Member[],
  raft: readonly RaftConfiguration[],
): StepFacts["raft"] {
  const { product: kind, plane } = pool;
  if (!mayShareRaft({ kind, plane }, { a, b })) return "otherNames";
  return mergeOfServers(pool, { a, b }, stateBetween({ a, b }, raft)).raft;
}

/**
 * The kind of a merge of two sides with one name, given what Raft shows. Two Rafts are no result until their servers
 * have been watched in one pool for two minutes: either leader may overwrite the other any moment. A single check and
 * a pasted list don't show when they met.
 */
export function mergeOfServers(
  pool: Pool,
  { a, b }: Readonly<Record<SideKey, readonly Member[]>>,
  state: RaftState,
): { readonly kind: "pools" | "raft"; readonly raft: RaftState | "justMet" } {
  if (!areTwoRafts(state)) return { kind: "raft", raft: state };

  const isRecent = ({ firstSeenMs = Infinity }: Member): boolean =>
    (pool.atMs ?? 0) - firstSeenMs < BETWEEN_RAFT_READINGS_MS;
  const recent = a.some(isServer) && b.some(isServer) ? [...a, ...b].filter(isServer).filter(isRecent) : [];
  if (recent.length === 0) return { kind: "pools", raft: state };
  return { kind: laterArrivals(pool, recent).length > 0 ? "raft" : "pools", raft: "justMet" };
}
