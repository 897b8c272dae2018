/** Finds the servers of a pool that should share a Raft, and those that bootstrapped their own instead. */
import type { Message } from "../../base/message.ts";
import { hasRaft, hasWanPool, isWanPool } from "../../base/products.ts";
import type { Facts } from "../../view/findingKinds.ts";
import { environmentOf } from "../census/names.ts";
import { stateBetween } from "../census/raftBetween.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import { isLanSelf, isServer, type Member } from "../evidence/member.ts";
import { distinctRafts, ipOf, isPeer, mayShareRaft } from "../evidence/raft.ts";
import { isInLane } from "../census/sides.ts";
import { byCluster, grouped, type Pool, type Pools } from "./pools.ts";
import { isRaftAtRisk } from "./finding.ts";
import { copyFirst } from "./steps.ts";

export interface RaftGroup {
  /** Name of the datacenter, or of the Nomad region. */
  readonly name: string;
  readonly servers: readonly Member[];
}

export function raftGroups(pool: Pool, members: readonly Member[]): RaftGroup[] {
  if (!hasRaft(pool.product) || isWanPool(pool.product, pool.poolType)) return [];
  const servers = members.filter(hasWanPool(pool.product) ? isLanSelf : isServer);
  const groups = byCluster(pool, servers);
  // Consul before 0.5.1 lists no datacenters.
  return groups.size === 0
    ? [{ name: "", servers }]
    : [...groups].map(([name, own]) => ({ name, servers: own }));
}

export function raftBetween(
  { product: kind, poolType }: Pool,
  a: readonly Member[],
  b: readonly Member[],
  raft: readonly RaftConfiguration[],
): Facts["raft"] {
  return mayShareRaft({ kind, poolType }, { a, b }) ? stateBetween({ a, b }, raft) : "otherNames";
}

/** The advice to copy Raft's folder; "" if these sides can't share a Raft, or were read and don't. */
export function copyAdvice(
  pool: Pool,
  own: readonly Member[],
  other: readonly Member[],
  raft: readonly RaftConfiguration[] = [],
): Message {
  return isRaftAtRisk({ raft: raftBetween(pool, own, other, raft) }) ? copyFirst(pool.product) : "";
}

/** The servers whose Raft consists of themselves, while the others of their cluster have another one. */
export function selfElected(servers: readonly Member[], { evidence, lanes }: Pools): readonly Member[] {
  if (grouped(servers, ({ name }) => environmentOf(name)).size > 1) return [];
  if (lanes.filter((lane) => servers.some((server) => isInLane(lane, server))).length > 1) return [];
  const rafts = distinctRafts(evidence.raft)
    .map((raft) => ({ peers: raft.peers, members: servers.filter((server) => isPeer(server, raft)) }))
    .filter(({ members }) => members.length > 0);
  const [kept, ...others] = rafts.filter(({ peers }) => peers.length > 1);
  const alone = rafts
    // A single peer may be an older reading of a Raft that has grown since.
    .filter(({ peers }) => peers.length === 1 && kept?.peers.some(({ id }) => id === peers[0]?.id) !== true)
    .flatMap(({ members }) => members);
  // Two such servers may just as well be two clusters of one server each.
  if (kept === undefined) return alone.length > 2 ? alone : [];
  const withoutNumbers = ({ name }: Member): string => name.replace(/\b\d\w*|\d+/g, "");
  const isOwn = (server: Member): boolean =>
    kept.peers.some(({ address }) => ipOf(address) === server.ip) ||
    kept.members.map(withoutNumbers).includes(withoutNumbers(server));
  return others.length === 0 && alone.every(isOwn) ? alone : [];
}
