/**
 * Remembers each cluster's ID with the node IDs of its members, as ssh remembers hosts, and tells how a pool differs
 * from that. `ClusterReader` passes those `Surprise`s on to the pool, where `diagnose/detectors/clusterIds.ts` reports
 * them. For example, web-7 was seen in staging, and now runs in production.
 *
 * Invariants: a remembered ID or member changes its cluster only by `accept`. Nothing is added to a cluster while its
 * pool has a surprise or looks merged. Nomad's rotated keys are no surprise, but keys that were one never pass as
 * rotated later. Datacenters and regions are never compared with each other.
 */
import { memoize } from "../../base/collections.ts";
import { hasRaft, isWanPool } from "../../base/products.ts";
import { hasTwoSides } from "../../view/kinds/findingKinds.ts";
import { takesPart } from "../../view/members/memberStates.ts";
import { isAnswering } from "../../view/members/poolFacts.ts";
import { roleOf } from "../../view/members/role.ts";
import { changeOf, idsIn, isSameId, type ClusterId, type Surprise } from "../../view/pool/clusterIds.ts";
import { isTest, memberDatacenter, stateOf, type PoolView } from "../../view/pool/poolView.ts";

/** One datacenter or region of one cluster. The editor stores these. */
export interface KnownCluster {
  /** What the user knows it as, such as `dc1 at 10.1.0.4:8500`. */
  readonly name: string;
  /** The product and the datacenter or region, such as `consul/dc1`. */
  readonly place: string;
  readonly id: ClusterId;
  /** Only in Nomad: the Raft index at which its keys last changed. Absent once it has shown another ID, until that is settled. */
  readonly keysIndex?: number | undefined;
  /** The ids of the pools through which it was last read. */
  readonly pools: readonly string[];
  /** Node IDs, the latest last. Members that are gone stay, since they may turn up elsewhere. */
  readonly servers: readonly string[];
  readonly clients: readonly string[];
}

/** A pool that is being read. `nameFor` makes the name of a cluster from that of its datacenter or region. */
export interface SeenPool {
  readonly poolId: string;
  readonly view: PoolView;
  readonly nameFor: (datacenter: string) => string;
  /** The ID to expect if nothing is remembered yet. */
  readonly savedId?: ClusterId | undefined;
}

/** The running members of one datacenter or region in a pool, and its ID if that has just been read. */
interface CurrentCluster extends Pick<KnownCluster, "name" | "place" | "keysIndex" | "servers" | "clients"> {
  readonly poolId: string;
  readonly cluster: string;
  readonly id: ClusterId | undefined;
}

const CLUSTERS_MAX = 100;
/** Of the servers, and of the clients, that no longer run. */
const GONE_MAX = 5_000;
/** Of Nomad's keys. The older ones let us recognize a restore of an old snapshot. */
const KEYS_MAX = 32;
const POOLS_MAX = 20;
/** To replace all of Nomad's keys takes at least two entries in Raft: one adds a key, and one removes the old one. */
const ROTATION_ENTRIES = 2;

export class KnownClusters {
  /** By pool and place: the last reading that had an ID. */
  private readonly lastRead = new Map<string, CurrentCluster>();

  /** `known` has the latest first. `save` is called with all of them after each change. */
  constructor(
    private known: readonly KnownCluster[] = [],
    private readonly save: (known: readonly KnownCluster[]) => void = () => undefined,
  ) {}

  /** Remembers what the pool shows, unless that is in doubt, and returns how it differs from what was remembered. */
  compare(pool: SeenPool): readonly Surprise[] {
    const { view } = pool;
    // Nomad may have rotated its keys since they were saved.
    const savedId = view.info.kind === "consul" ? pool.savedId : undefined;
    const mayLearn = isAnswering(view) && !view.findings.some(hasTwoSides);

    return seenIn(pool).flatMap((seen) => {
      if (seen.id !== undefined) this.lastRead.set(keyOf(seen), seen);
      if (mayLearn) this.learn(seen, savedId);
      const surprise = this.surpriseOf(seen);
      if (surprise?.changed) this.ruleOutRotation(seen);
      return surprise ?? [];
    });
  }

  /**
   * The user has seen `change`, and says that those members belong here and that ID is right. If the pool has changed
   * further, say by a foreign server that came just before a click meant for a stray client, nothing is accepted.
   */
  accept(pool: SeenPool, change: string): "accepted" | "outdated" {
    const surprising = seenIn(pool).flatMap((seen) => {
      const own = this.ownOf(seen);
      const surprise = this.surpriseOf(seen);
      return own && surprise ? { seen, own, surprise } : [];
    });
    const shown = surprising.find(({ surprise }) => changeOf(surprise) === change);
    // With no surprise left, this is the second half of a double click.
    if (shown === undefined) return surprising.length === 0 ? "accepted" : "outdated";

    // If another cluster answers at the same address, or has the same node IDs, the earlier one may still exist.
    const { seen, own, surprise } = shown;
    const id = surprise.changed?.to ?? own.id;
    const isContinued = !surprise.changed || (own.pools.includes(seen.poolId) && sharesMembers(own, seen));
    const others = this.known.filter((each) => each !== own || !isContinued);
    this.known = others.map((each) => without(each, seen));
    this.put(withMembers(isContinued ? { ...own, id } : emptyCluster(seen, id), seen), seen);
    return "accepted";
  }

  /** The cluster that was last read through one of these pools. */
  knownAt(poolIds: readonly string[]): KnownCluster | undefined {
    return this.known.find(({ pools }) => pools.some((id) => poolIds.includes(id)));
  }

  /** Forgets the clusters that were read only through this pool. */
  forget(poolId: string): void {
    this.known = this.known.filter(({ pools }) => pools.length === 0 || pools.some((id) => id !== poolId));
    this.save(this.known);
  }

  private learn(seen: CurrentCluster, savedId: ClusterId | undefined): void {
    const { id, poolId, keysIndex } = seen;
    if (id === undefined || seen.servers.length === 0) return;

    const own = this.ownOf(seen);
    if (own === undefined) {
      const elsewhere = this.inPlace(seen).filter((each) => !isSameId(each.id, id));
      const clients = seen.clients.filter((nodeId) => !elsewhere.some((each) => has(each, nodeId)));
      return this.put(withMembers(emptyCluster(seen, savedId ?? id), { ...seen, clients }), seen);
    }

    const isNews =
      !own.pools.includes(poolId) ||
      id.some((key) => !own.id.includes(key)) ||
      keysIndex !== own.keysIndex ||
      strangersTo(own, seen).length > 0;
    if (isNews && (this.surpriseOf(seen) === undefined || this.isRotated(own, seen, id)))
      this.put(withMembers({ ...own, id: latest(own.id, id, KEYS_MAX), keysIndex }, seen), seen, own);
  }

  /**
   * Whether Nomad has rotated all its keys out, which it does within a month: only remembered servers run, no
   * remembered cluster has these keys, and Raft's log has gone on. A server with empty data has a new node ID. If only
   * Raft's folder was emptied, it keeps that, but its log begins again.
   */
  private isRotated(own: KnownCluster, seen: CurrentCluster, id: ClusterId): boolean {
    return (
      (seen.keysIndex ?? 0) >= (own.keysIndex ?? Infinity) + ROTATION_ENTRIES &&
      seen.servers.every((nodeId) => own.servers.includes(nodeId)) &&
      !this.inPlace(seen).some((each) => isSameId(each.id, id))
    );
  }

  /** Replaced data would look rotated once its log has grown, or once the servers that brought it are gone. */
  private ruleOutRotation(seen: CurrentCluster): void {
    const own = this.ownOf(seen);
    if (own?.keysIndex === undefined) return;
    this.known = this.known.map((each) => (each === own ? { ...own, keysIndex: undefined } : each));
    this.save(this.known);
  }

  private surpriseOf(seen: CurrentCluster): Surprise | undefined {
    const own = this.ownOf(seen);
    if (own === undefined) return undefined;

    const all = this.inPlace(seen);
    const homes = Map.groupBy(strangersTo(own, seen), (nodeId) => all.find((each) => has(each, nodeId)));
    // With the same ID, the other is a copy from a snapshot. Only its servers are a second cluster: clients may be moving over.
    const others = all.filter(
      (each) =>
        each !== own &&
        homes.get(each)?.some((nodeId) => !isSameId(each.id, own.id) || seen.servers.includes(nodeId)),
    );

    const to = this.idOf(seen);
    const isChanged = to !== undefined && !isSameId(to, own.id);
    if (others.length === 0 && !isChanged) return undefined;

    const here = (each: KnownCluster) => ({ name: each.name, id: each.id, nodeIds: homes.get(each) ?? [] });
    return {
      cluster: seen.cluster,
      own: { ...here(own), nodeIds: membersOf(seen).filter((nodeId) => has(own, nodeId)) },
      others: others.map(here),
      ...(isChanged && { changed: { to, owner: all.find(({ id }) => isSameId(id, to))?.name } }),
    };
  }

  /**
   * The remembered cluster that this is supposed to be: one whose servers run here. If all servers are new, as after a
   * rebuild, it is the one that was last read through this pool, or else one most of whose clients run here.
   */
  private ownOf(seen: CurrentCluster): KnownCluster | undefined {
    const all = this.inPlace(seen);
    const id = this.idOf(seen) ?? [];
    const isOfPool = ({ pools }: KnownCluster): boolean => pools.includes(seen.poolId);
    const countIn = (known: KnownCluster, nodeIds: readonly string[]): number =>
      nodeIds.filter((nodeId) => has(known, nodeId)).length;

    const byServers = all.filter((each) => countIn(each, seen.servers) > 0);
    return (
      byServers.find(isOfPool) ??
      byServers.find((each) => isSameId(each.id, id)) ??
      byServers[0] ??
      all.find(isOfPool) ??
      all.find((each) => 2 * countIn(each, seen.clients) > each.clients.length)
    );
  }

  /** A change isn't over just because the ID can't be read any more. So the last one holds while its servers run. */
  private idOf(seen: CurrentCluster): ClusterId | undefined {
    const last = this.lastRead.get(keyOf(seen));
    const areOthers =
      seen.servers.length > 0 && !seen.servers.some((nodeId) => last?.servers.includes(nodeId));
    return seen.id ?? (areOthers ? undefined : last?.id);
  }

  private inPlace({ place }: CurrentCluster): KnownCluster[] {
    return this.known.filter((each) => each.place === place);
  }

  /** Stores `cluster` in place of `before`, as the one that this pool leads to. */
  private put(cluster: KnownCluster, { place, poolId }: CurrentCluster, before?: KnownCluster): void {
    const others = this.known
      .filter((each) => each !== before && membersOf(each).length > 0)
      .map((each) =>
        each.place === place ? { ...each, pools: each.pools.filter((id) => id !== poolId) } : each,
      );
    const pools = latest(cluster.pools, [poolId], POOLS_MAX);
    this.known = [{ ...cluster, pools }, ...others].slice(0, CLUSTERS_MAX);
    this.save(this.known);
  }
}

/** Empty for a test cluster, whose addresses and names are used again and again, and for Consul's WAN pool. */
function seenIn({ poolId, view, nameFor }: SeenPool): CurrentCluster[] {
  const { kind, plane } = view.info;
  if (!hasRaft(kind) || isWanPool(kind, plane) || isTest(view)) return [];

  const reading = idsIn(view.raftAnswers);
  const cached = byColumns(view.columns.state)(view.columns.tags);
  cached.running ??= runningIn(view);
  return [...cached.running].map(([cluster, members]) => ({
    poolId,
    cluster,
    name: nameFor(cluster),
    place: `${kind}/${cluster}`,
    id: reading?.cluster === cluster ? reading.own : undefined,
    keysIndex: reading?.cluster === cluster ? reading.keysIndex : undefined,
    ...members,
  }));
}

/** Most updates of a view leave its columns as they are, and a large pool takes milliseconds to go through. */
const byColumns = memoize((_states: object) =>
  memoize((_tags: object): { running?: ReturnType<typeof runningIn> } => ({})),
);

/** The running members that have a node ID, by datacenter or region. */
function runningIn(view: PoolView): ReadonlyMap<string, Members> {
  const { count, columns, strings, tagSets } = view;
  const all = new Map<string, { servers: string[]; clients: string[] }>();
  for (let id = 0; id < count; id += 1) {
    const tags = takesPart(stateOf(columns.state[id])) ? (tagSets[columns.tags[id] ?? 0] ?? []) : [];
    const at = tags.findIndex((text, index) => index % 2 === 0 && strings[text] === "id");
    const nodeId = at < 0 ? "" : (strings[tags[at + 1] ?? 0] ?? "");
    if (nodeId === "") continue;

    const datacenter = memberDatacenter(view, id);
    const members = all.get(datacenter) ?? { servers: [], clients: [] };
    all.set(datacenter, members);
    (roleOf(view, id) === "server" ? members.servers : members.clients).push(nodeId);
  }
  return all;
}

function keyOf({ poolId, place }: CurrentCluster): string {
  return `${poolId} ${place}`;
}

type Members = Pick<KnownCluster, "servers" | "clients">;

function membersOf({ servers, clients }: Members): string[] {
  return [...servers, ...clients];
}

const memberSet = memoize((members: Members) => new Set(membersOf(members)));

function has(members: Members, nodeId: string): boolean {
  return memberSet(members).has(nodeId);
}

/** The running members that the cluster hasn't had. Both stay the same for many readings. */
function strangersTo(known: KnownCluster, { servers, clients }: Members): string[] {
  return [...absentFrom(known)(servers), ...absentFrom(known)(clients)];
}

const absentFrom = memoize((known: KnownCluster) =>
  memoize((nodeIds: readonly string[]) => nodeIds.filter((nodeId) => !has(known, nodeId))),
);

function sharesMembers(known: KnownCluster, seen: CurrentCluster): boolean {
  return membersOf(seen).some((nodeId) => has(known, nodeId));
}

function emptyCluster({ name, place, keysIndex }: CurrentCluster, id: ClusterId): KnownCluster {
  return { name, place, id, keysIndex, pools: [], servers: [], clients: [] };
}

function withMembers(known: KnownCluster, { servers, clients }: Members): KnownCluster {
  return {
    ...known,
    servers: latest(known.servers, servers, servers.length + GONE_MAX),
    clients: latest(known.clients, clients, clients.length + GONE_MAX),
  };
}

/**
 * Takes the members that run in another cluster now out of this one. If both have exactly the same servers, they were
 * set up with the same node IDs, and each keeps its members.
 */
function without(known: KnownCluster, seen: CurrentCluster): KnownCluster {
  const stays = (nodeId: string): boolean => !has(seen, nodeId);
  const isCloned = !known.servers.some(stays) && seen.servers.every((nodeId) => has(known, nodeId));
  if (known.place !== seen.place || isCloned) return known;
  return { ...known, servers: known.servers.filter(stays), clients: known.clients.filter(stays) };
}

/** Both lists as one, without repeats. If that is too long, the oldest go. */
function latest(old: readonly string[], added: readonly string[], most: number): string[] {
  const fresh = new Set(added);
  return [...old.filter((each) => !fresh.has(each)), ...fresh].slice(-most);
}
