/**
 * Builds the `Survey` of a cluster that is observed live: a summary of what was read and what was counted. For example: this
 * is Consul, the members of fra are listed, only the servers of ams are known, 41 members are alive, web-7 has failed, and
 * srv-2 leads. `view/cluster/survey.ts` describes each field.
 *
 * The health report's status lines get their facts from the survey, and may say "ok" only for what it shows was read.
 * `surveyPool` summarizes one gossip pool, and `surveyCluster` all pools of a cluster.
 *
 * A `view` is a pool's member table, and the pool `isStale` if that is out of date. `forwarded` are the views of datacenters
 * that we know only through requests that another datacenter's agent forwards. A field called `cluster` names a datacenter
 * or region. A "ring" is the hash ring of Loki, Mimir or Tempo.
 */
import { memoize } from "../../base/collections.ts";
import { hasWanPool, productOfRole } from "../../base/products.ts";
import { isServer, ownDatacenter, shownDatacenter } from "../../view/members/datacenters.ts";
import { isInPool } from "../../view/members/memberStates.ts";
import { namedPeers, runningPeers, unnamedPeers } from "../../view/members/namedPeers.ts";
import {
  isByGossip,
  isOnePartition,
  isOnlyInCatalog,
  isRaftOnly,
  leadershipIn,
  mayLackMembers,
} from "../../view/members/poolFacts.ts";
import { ALERTMANAGER, isRingView, productIn, systemOf, systemOfName } from "../../view/members/ringRoles.ts";
import { rpcAddressOf } from "../../view/members/role.ts";
import {
  peerCount,
  placesOf,
  type AliveCount,
  type DownMember,
  type Survey,
} from "../../view/cluster/survey.ts";
import { arePartitionsRead } from "../../view/pool/ringCopy.ts";
import { areOneWholeCluster, peerLossesOf } from "../../view/pool/askedPeers.ts";
import type { Leadership } from "../../view/pool/raft.ts";
import {
  countStates,
  idsWith,
  memberDatacenter,
  memberName,
  shownName,
  stateCode,
  stateOf,
  tagRecord,
  type PoolView,
} from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { type ClusterPool } from "../../view/cluster/wholeCluster.ts";

export const surveyPool = memoize((view: PoolView): Survey => {
  const { info, columns } = view;
  const alive = stateCode("alive");
  const states = columns.state.subarray(0, view.count);
  const isRing = isRingView(view);

  // A gossip address doesn't say which product is there, so the tags of a member do. An alive one is used if possible,
  // because a failed member may have lost its tags.
  const tags = tagRecord(view, Math.max(0, states.indexOf(alive)));
  const product = tags["build"] === undefined ? undefined : productOfRole(tags["role"]);

  const servers = leadershipIn(view);
  // Find the agent's own datacenter even if it gives no member list: it is the one whose Raft answer wasn't forwarded. An
  // older recording has no `raftAnswers`, so there all of `view.servers` count as forwarded.
  const isForwarded = (cluster: string): boolean =>
    view.raftAnswers?.some(({ forwardedTo }) => forwardedTo === cluster) ?? view.servers !== undefined;
  const own = servers
    .filter(({ cluster, running }) => running || !isForwarded(cluster))
    .map(({ cluster }) => cluster);

  return {
    kind: isRing ? "ring" : (product ?? info.kind),
    planes: [info.plane],
    ...placesOf([ownDatacenter(view), ...own], servers),
    unlistedAt: view.count === 0 && isRaftOnly(view) ? view.reporters[0]?.address : undefined,
    isOnePartition: isOnePartition(view),
    alive: countStates(view).alive,
    down: [...downIn(view, "failed"), ...downIn(view, "suspect")],
    servers,
    rings: isRing ? ringsIn(view) : "none",
    unreadRings: view.unreadRings,
    hasLoneIngester: view.hasLoneIngester,
    arePeersRead: view.arePodsListed === true,
    leftOfTwoSets: view.census?.leftOfTwoSets,
    mayBeTwoSets: view.census?.mayBeTwoSets,
    isAnonymous:
      isRing &&
      states.some(
        (state, id) => state === alive && systemOf(view, id) === ALERTMANAGER && columns.pod[id] === 0,
      ),
    mayHavePartitions:
      isRing &&
      !isOfPods(view) &&
      !arePartitionsRead(view.ringCopy ? [view.ringCopy] : []) &&
      !states.some((_, id) =>
        [ALERTMANAGER, "loki"].includes(systemOf(view, id) || systemOfName(memberName(view, id))),
      ),
    hasProbes: states.every((state, id) => state !== alive || !Number.isNaN(columns.rttMs[id])),
    links: view.links,
    hasLogs: false,
  };
});

function downIn(view: PoolView, state: DownMember["state"]): DownMember[] {
  return idsWith(view, view.columns.state, stateCode(state)).map((id) => ({
    name: shownName(view, id),
    state,
    cluster: shownDatacenter(view, id),
    isServer: isServer(view, id),
    ...(isOnlyInCatalog(view, id) && { isOnlyInCatalog: true }),
  }));
}

/** Through Kubernetes, rings and partitions always count as read: a page that can't be is among the view's problems. */
function isOfPods({ info, reporters }: PoolView): boolean {
  return info.attach === "api" && reporters.length > 1;
}

/** Whether the pool has hash rings, as Loki, Mimir and Tempo do, and whether those were read. */
function ringsIn(view: PoolView): Survey["rings"] {
  if (productIn(view) === ALERTMANAGER) return "none";
  if (isOfPods(view) || view.deadInstances !== undefined) return "read";

  // An older recording has no `deadInstances`. It only says which rings each member is in.
  return view.columns.rings.some((rings) => rings !== 0) ? "read" : "unread";
}

/**
 * Summarizes all pools of a cluster. For Consul, the leaders come from the LAN pools, and the servers of the other
 * (remote) datacenters from the WAN pool.
 */
export function surveyCluster(cluster: WholeCluster): Survey {
  const { pools, view, federated, forwarded } = cluster;
  const lans = pools.filter((pool) => pool.view.info.plane === "lan");
  const links = pools.find((pool) => !pool.isStale && pool.view.links !== undefined)?.view.links;
  const joined = {
    ...surveyPool(view),
    ...(forwarded.length > 0 && withoutUncounted(cluster)),
    leftOfTwoSets: cluster.own.census?.leftOfTwoSets,
    mayBeTwoSets: cluster.own.census?.mayBeTwoSets,
    federated,
    links,
    wan: currentWan(pools),
    lists: currentLists(pools),
    planes: pools.map((pool) => pool.view.info.plane),
  };
  if (!hasWanPool(joined.kind)) return withCurrentSources(joined, pools);
  if (lans.length === 0) return joined;

  const local = lans.map((pool) => ownDatacenter(pool.view));
  const remote = datacentersInWan(pools).filter((name) => !local.includes(name));
  const wan = pools.find((pool) => !lans.includes(pool))?.view;
  // Each datacenter gets its number of servers from the WAN pool (`counted`), and its leader from the LAN pools that answer
  // (`asked`).
  const counted = [...local, ...remote].map((cluster) => ({
    ...wan?.servers?.find((each) => each.cluster === cluster),
    cluster,
    leader: undefined,
    areFollowersRead: false,
  }));
  const asked = lans.filter((pool) => !isSilent(pool)).flatMap((pool) => leadershipIn(pool.view));
  const servers = [...asked.map((each) => withAutopilot(each, wan, forwarded)), ...counted];
  const listed = forwarded.flatMap(({ info }) => (info.isOnlyListed ? info.name : []));
  const unlisted = [...remote, ...forwarded.map(({ info }) => info.name)].filter(
    (name) => !listed.includes(name),
  );
  const aliveIn = aliveByDatacenter(view).filter(({ cluster }) => !unlisted.includes(cluster));
  // 0 says that no judged pool lists anybody, whatever the others have.
  const isListRead = aliveIn.some(({ cluster }) => !listed.includes(cluster));

  return {
    ...joined,
    ...placesOf(
      lans.flatMap((pool) => surveyPool(pool.view).clusters),
      servers,
    ),
    withoutClients: remote.filter((name) => !listed.includes(name)),
    isOnePartition: lans.some((pool) => isOnePartition(pool.view)),
    alive: isListRead ? aliveIn.reduce((sum, { alive }) => sum + alive, 0) : 0,
    aliveIn,
    servers,
  };
}

/** Takes the failed clients of other datacenters out of `down`, unless the user wants them counted (`--federation`). */
function withoutUncounted({ view, federated, forwarded }: WholeCluster): Pick<Survey, "down" | "uncounted"> {
  const names = federated?.areClientsCounted ? [] : forwarded.map(({ info }) => info.name);
  const { down } = surveyPool(view);
  const uncounted = down.filter((each) => !each.isServer && names.includes(each.cluster));
  return {
    down: down.filter((each) => each.isServer || !names.includes(each.cluster)),
    uncounted: uncounted.filter(({ state }) => state === "failed"),
  };
}

/**
 * Adds what Autopilot says of another datacenter's servers, and a name for its leader. The leader's name in the WAN
 * pool (`srv-1.ams`) is preferred, because it includes the datacenter.
 */
function withAutopilot(
  servers: Leadership,
  wan: PoolView | undefined,
  forwarded: readonly PoolView[],
): Leadership {
  const named = withLeaderName(servers, wan);
  const summary = forwarded.find(({ info }) => info.name === servers.cluster)?.servers?.[0];
  if (summary === undefined || !servers.leader) return named;
  return { ...servers, ...summary, ...(named !== servers && { leader: named.leader }) };
}

/**
 * Completes the survey for a product without a WAN pool. All addresses that the user gave lead to the same pool, so any that
 * answers can supply the rings and the servers.
 */
function withCurrentSources(joined: Survey, pools: readonly ClusterPool[]): Survey {
  const views = pools.filter((pool) => !isSilent(pool)).map(({ view }) => view);
  const current = views.map((view) => surveyPool(view));
  const { rings, hasLoneIngester } = current.find((each) => each.rings === "read") ?? current[0] ?? joined;
  const isRead = (role: string): boolean =>
    views.some(({ ringCopy }) => ringCopy?.rings.some((ring) => ring.role === role));
  const unreadRings = views.flatMap((view) => view.unreadRings ?? []).filter(({ role }) => !isRead(role));
  const mayHavePartitions = [joined, ...current].every((each) => each.mayHavePartitions);
  const ofRings = { rings, hasLoneIngester, unreadRings, mayHavePartitions };
  const isNamed = views.some((view) => view.named !== undefined);
  if (!isNamed) return { ...joined, ...ofRings, servers: current[0]?.servers ?? joined.servers };

  const named = new Set(views.flatMap(namedPeers).map(({ address }) => address)).size;
  return {
    ...joined,
    ...ofRings,
    peers: peerCount(joined.kind, named, unnamedPeers(views).length),
    peerLosses: peerLossesOf(views.flatMap((view) => view.named?.peers ?? [])),
    arePeersRead: views.some((view) =>
      areOneWholeCluster(
        view.named?.peers ?? [],
        runningPeers(view).map(({ name }) => name),
      ),
    ),
  };
}

function currentWan(pools: readonly ClusterPool[]): Survey["wan"] {
  const views = pools.flatMap(({ view, isStale }) => (view.info.plane === "wan" && !isStale ? view : []));
  const [view] = views;
  if (view === undefined) return undefined;

  const alive = idsWith(view, view.columns.state, stateCode("alive")).map((id) => shownDatacenter(view, id));
  return { alive: [...new Set(alive)], passing: views.flatMap(({ passingLinks = [] }) => passingLinks) };
}

function currentLists(pools: readonly ClusterPool[]): NonNullable<Survey["lists"]> {
  return pools
    .filter(({ isStale }) => !isStale)
    .map(({ view }) => ({
      plane: view.info.plane,
      datacenter: ownDatacenter(view),
      isWhole: !mayLackMembers(view),
      isByGossip: isByGossip(view),
    }));
}

/**
 * Whether nothing that we know of the pool is current. An API that gives no member list isn't silent as long as it says
 * that there is no leader, or that it can't reach the leader.
 */
export function isSilent({ view, isStale, isFailing }: ClusterPool): boolean {
  const saysNoLeader =
    !isFailing &&
    isRaftOnly(view) &&
    leadershipIn(view).some(({ leader, proof }) => leader === "" || proof === "broken");
  return isStale && !saysNoLeader;
}

/**
 * Replaces the RPC address by which another datacenter's leader is known with that server's name in the WAN pool. The
 * address stays if no alive server there advertises it.
 */
function withLeaderName(servers: Leadership, wan: PoolView | undefined): Leadership {
  if (wan === undefined) return servers;
  const id = Array(wan.count)
    .keys()
    .find(
      (each) =>
        memberDatacenter(wan, each) === servers.cluster &&
        stateOf(wan.columns.state[each]) === "alive" &&
        rpcAddressOf(wan, each) === servers.leader,
    );
  return id === undefined ? servers : { ...servers, leader: memberName(wan, id) };
}

function aliveByDatacenter(view: PoolView): AliveCount[] {
  const alive = idsWith(view, view.columns.state, stateCode("alive"));
  const groups = Map.groupBy(alive, (id) => memberDatacenter(view, id));
  return [...groups].map(([cluster, ids]) => ({ cluster, alive: ids.length }));
}

function datacentersInWan(pools: readonly ClusterPool[]): string[] {
  const names = new Set<string>();
  for (const { view } of pools.filter((pool) => pool.view.info.plane !== "lan"))
    for (let id = 0; id < view.count; id += 1)
      if (isInPool(stateOf(view.columns.state[id]))) names.add(memberDatacenter(view, id));
  names.delete("");
  return [...names].sort();
}
