/** A cluster's overall verdict, from its combined member list and each pool's findings and gaps. */
import { joinMessages, listed, msg, type Message } from "../base/message.ts";
import { hasWanPool } from "../base/products.ts";
import { ownDatacenter } from "./datacenters.ts";
import { serversOf } from "./federation.ts";
import { isMerge, isOutage } from "./findingKinds.ts";
import { isInPool } from "./memberStates.ts";
import { isRaftOnly, poolVerdict, seenIn, leadershipIn, type PoolVerdict } from "./poolVerdict.ts";
import { isApiOf } from "./sameCluster.ts";
import { placesOf, type Seen } from "./seen.ts";
import type { Leadership } from "./servers.ts";
import { uncheckedBy } from "./unchecked.ts";
import { aboutMembers, compareReasons, hasReason, outcomeOf, type Ranked, type Reason } from "./verdict.ts";
import {
  idsWith,
  stateCode,
  memberDatacenter,
  memberName,
  stateOf,
  tagRecord,
  type FindingRow,
  type MemberId,
  type PoolView,
} from "./view.ts";
import { rpcAddressOf } from "./role.ts";

export interface JudgedPool {
  readonly view: PoolView;
  /** The verdict on this pool alone, at `nowMs`. */
  readonly verdict: PoolVerdict;
  readonly nowMs: number;
  /** Its member list is out of date: it gives none any more, or is no longer observed. */
  readonly isStale: boolean;
  /** The ids of the merges and questions that the user has marked as intended. */
  readonly meant: readonly string[];
}

export interface ClusterReason extends Reason<FindingRow> {
  /** The source pool, to which the finding's member ids refer. Absent for reasons from the combined member list. */
  readonly view?: PoolView;
  readonly isOutage?: boolean;
}

export interface ClusterVerdict extends PoolVerdict {
  /** In the order of `byProminence`. */
  readonly reasons: readonly ClusterReason[];
}

export interface JoinedPools {
  readonly pools: readonly JudgedPool[];
  readonly view: PoolView;
  readonly offWan: readonly MemberId[];
}

/** Combines the pools' verdicts. A pool's finding counts only if it is in `findings`. */
export function clusterVerdict(cluster: JoinedPools, findings: readonly FindingRow[]): ClusterVerdict {
  const { pools } = cluster;
  const isMerged = findings.some(isMerge);
  const ofPools = pools
    .flatMap((pool) => reasonsOfPool(pool, pools))
    .filter(({ finding }) => finding === undefined || findings.includes(finding))
    // A merge answers the question that another pool asks about the same groups.
    .filter(({ kind, view }) => kind !== "question" || !isMerged || view?.findings.some(isMerge));
  const reasons = [...ofPools, ...reasonsOfMembers(cluster)].sort(compareReasons);
  const answered = pools.flatMap(({ view }) => view.reporters).filter(({ answeredAtMs }) => answeredAtMs > 0);
  const asked = new Set(answered.map(({ address }) => address));
  return {
    outcome: reasons[0] === undefined ? "well" : outcomeOf(reasons[0]),
    reasons: reasons.sort(byProminence),
    established:
      ofPools.length > 0 ? undefined : msg`No problem found (${asked.size}{one member|# members} asked).`,
    ...coverageOf(cluster),
  };
}

/** One pool's reasons. `silent` becomes `unheard` while another pool answers, since that pool's data is current. */
function reasonsOfPool(pool: JudgedPool, pools: readonly JudgedPool[]): ClusterReason[] {
  const { view, verdict } = pool;
  const isAnyCurrent = !pools.every(isSilent);
  const hasListByGossip = pools.some(
    (other) => !other.isStale && other.view.info.attach !== "api" && isApiOf(other.view, view),
  );
  // The guest has the members, and gets all that this API says about Raft.
  if (hasListByGossip && isRaftOnly(view)) return [];

  const isWanBeside = view.info.poolType === "wan" && pool !== pools[0];
  const unread = isWanBeside && ({ effect: { check: "wan", status: "unchecked" } } as const);
  return verdict.reasons
    .filter(({ kind, names }) => names === undefined && !(isSilent(pool) && kind === "election"))
    .filter(({ kind }) => kind !== "incomplete" || !hasListByGossip)
    .map((reason) => {
      const { kind, finding } = reason;
      if (kind === "silent" && isAnyCurrent)
        return { view, kind: "unheard", sentence: unheardSentence(view), ...unread };
      const stray = kind === "question" && isWanBeside ? strayThatLeft(view, pools) : undefined;
      if (stray !== undefined) return { view, ...stillInWan(stray) };
      if (kind === "incomplete" || kind === "unheard") return { ...reason, view, isOutage: false, ...unread };
      const isCurrent = kind === "problem" && !isSilent(pool);
      return { ...reason, view, isOutage: isCurrent && finding !== undefined && isOutage(finding) };
    });
}

/** The one server that a WAN pool's question is about, if it has left its LAN pool. */
function strayThatLeft(wan: PoolView, pools: readonly JudgedPool[]): string | undefined {
  const { groups = [], question } = wan.census ?? {};
  if (question?.sides.length !== 2) return undefined;

  const nodeIds = groups
    .filter(({ selector, members }) => members === 1 && question.sides.includes(selector))
    .flatMap(({ ids = [] }) => ids.filter((id) => stateOf(wan.columns.state[id]) !== "left"))
    .flatMap((id) => tagRecord(wan, id)["id"] ?? []);
  return pools
    .filter(({ view, isStale }) => view.info.poolType === "lan" && !isStale)
    .flatMap(({ view }) => serversOf(view))
    .find(({ state, tags }) => state === "left" && nodeIds.includes(tags["id"] ?? ""))?.name;
}

function stillInWan(name: string): Reason<never> {
  return {
    kind: "gap",
    sentence: msg`${name} has left the LAN pool, but is still in the WAN pool.`,
    effect: { check: "wan", status: "warning" },
    step: [
      {
        text: msg`If ${name} was stopped, check again in two minutes: the WAN pool is slower to notice. If this lasts, it still runs.`,
      },
    ],
  };
}

function isSilent({ verdict }: JudgedPool): boolean {
  return hasReason(verdict, "silent");
}

function unheardSentence({ info, reporters: [asked] }: PoolView): Message {
  return info.attach === "api" && asked !== undefined
    ? msg`${asked.address} gives no list of ${info.name}.`
    : msg`No member of ${info.name} answers.`;
}

function reasonsOfMembers({ pools: [own], view, offWan }: JoinedPools): ClusterReason[] {
  const { reasons } =
    view === own?.view ? own.verdict : poolVerdict(view, { nowMs: own?.nowMs ?? view.atMs });
  const off = offWan.map((row) => memberName(view, row));
  const sentence = msg`${listed(off)} ${off.length}{runs, but is|run, but are} out of reach over the WAN.`;
  return [...reasons.filter(({ names }) => names !== undefined), ...aboutMembers("offWan", off, sentence)];
}

/** `more` is what a check has seen besides. */
export function coverageOf(
  { pools, view }: JoinedPools,
  more: Partial<Seen> = {},
): Pick<PoolVerdict, "seen" | "unchecked"> {
  const lans = pools.filter((pool) => pool.view.info.poolType === "lan");
  const joined = { ...seenIn(view), ...more, poolTypes: pools.map((pool) => pool.view.info.poolType) };
  if (lans.length === 0 || !hasWanPool(joined.kind)) return { seen: joined, unchecked: uncheckedBy(joined) };

  const local = lans.map((pool) => ownDatacenter(pool.view));
  const remote = datacentersInWan(pools).filter((name) => !local.includes(name));
  const wan = pools.find((pool) => !lans.includes(pool))?.view;
  const counted = [...local, ...remote].map((cluster) => ({
    ...wan?.servers?.find((each) => each.cluster === cluster),
    cluster,
    leader: undefined,
    areFollowersRead: false,
  }));
  const asked = lans.filter((pool) => !isSilent(pool)).flatMap((pool) => leadershipIn(pool.view));
  const servers = [...asked.map((each) => withLeaderName(each, wan)), ...counted];

  const seen = {
    ...joined,
    ...placesOf(
      lans.flatMap(({ verdict }) => verdict.seen.clusters),
      servers,
    ),
    alive: remote.length === 0 ? joined.alive : aliveOutside(remote, view),
    servers,
  };
  const { parts, sentence } = uncheckedBy(seen);
  if (remote.length === 0) return { seen, unchecked: { parts, sentence } };
  const onlyServers = msg`Of ${listed(remote)}, only the servers are seen.`;
  return {
    seen,
    unchecked: { parts: [...parts, "clients"], sentence: joinMessages([onlyServers, sentence]) },
  };
}

/** Another datacenter's leader is known by its RPC address. The WAN pool has its name, unless it advertises another. */
function withLeaderName(servers: Leadership, wan: PoolView | undefined): Leadership {
  if (wan === undefined) return servers;
  const id = [...Array(wan.count).keys()].find(
    (each) =>
      memberDatacenter(wan, each) === servers.cluster &&
      stateOf(wan.columns.state[each]) === "alive" &&
      rpcAddressOf(wan, each) === servers.leader,
  );
  return id === undefined ? servers : { ...servers, leader: memberName(wan, id) };
}

function aliveOutside(datacenters: readonly string[], view: PoolView): number {
  const alive = idsWith(view, view.columns.state, stateCode("alive"));
  return alive.filter((id) => !datacenters.includes(memberDatacenter(view, id))).length;
}

function datacentersInWan(pools: readonly JudgedPool[]): string[] {
  const names = new Set<string>();
  for (const { view } of pools.filter((pool) => pool.view.info.poolType !== "lan"))
    for (let id = 0; id < view.count; id += 1)
      if (isInPool(stateOf(view.columns.state[id]))) names.add(memberDatacenter(view, id));
  names.delete("");
  return [...names].sort();
}

type Shown = Ranked & Pick<ClusterReason, "isOutage">;

/** Compares reasons for display: outages come first, and a missing server or leader comes before any client. */
export function byProminence(a: Shown | undefined, b: Shown | undefined): number {
  // `offWan` lends its rank, which is just above that of failed members.
  const asShown = (reason: Shown | undefined): Ranked | undefined =>
    reason?.kind === "serverLeft" || reason?.kind === "election" ? { kind: "offWan" } : reason;
  return (
    Number(b?.isOutage === true) - Number(a?.isOutage === true) || compareReasons(asShown(a), asShown(b))
  );
}

export function hasOutage({ reasons }: { readonly reasons: readonly Shown[] }): boolean {
  return reasons[0]?.isOutage === true;
}
