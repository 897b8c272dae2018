/** Reads clusters from all that the user has named: finds their further pools, groups them, and shares Raft among them. */
import { msg, t } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { serversOf } from "../../view/federation.ts";
import { isByGossip } from "../../view/poolFacts.ts";
import type { PoolTitle } from "../../view/poolStatus.ts";
import type { Gap } from "../../view/report/inputs.ts";
import { failureFor, forwardedFor, isApiOf, raftFor, type SharedRaft } from "../../view/sameCluster.ts";
import { isFromRpcPort } from "../../view/servers.ts";
import { missingRanges } from "../client/connection/ranges.ts";
import { ClusterFinder, meantIn, namedIn, rangesLeftOut, type ObservedCluster } from "./clusterFinder.ts";
import { FederatedPools, type Unread } from "./federatedPools.ts";
import {
  isNamed,
  isReachedAlike,
  namedId,
  type PoolAddress,
  type Session,
  type SessionHost,
} from "./session.ts";

const NOTHING_SHARED: SharedRaft = { configurations: [], answers: [] };

export class ClusterWatch<Own extends Session> {
  private readonly finder: ClusterFinder;
  private readonly federatedPools: FederatedPools<Own>;
  /** What each pool was last told of Raft, as JSON. */
  private readonly shared = new WeakMap<Own, string>();

  constructor(
    private readonly host: SessionHost<Own>,
    private readonly clock: () => number,
  ) {
    this.finder = new ClusterFinder(host.areStoredAsOne);
    this.federatedPools = new FederatedPools(host, clock);
  }

  /** Acts on what the sessions have read. Resolves with false if there was no further pool to try. */
  renew(): Promise<boolean> {
    for (const session of this.host.list()) this.shareRaftWith(session);
    return this.federatedPools.renew();
  }

  clusters(): ObservedCluster<Own>[] {
    return this.finder.find(this.host.list(), this.clock());
  }

  /** The pools of this cluster that aren't read. */
  unreadOf(named: Own): Unread[] {
    return this.federatedPools.unreadOf(named);
  }

  /** What is known to belong to the cluster, but hasn't answered yet. It rules out an all-clear. */
  awaitedIn({ main, parts }: Pick<ObservedCluster<Own>, "main" | "parts">): Gap[] {
    const named = namedIn({ main, parts });
    const isAwaited = (session: Own): boolean =>
      session.view === undefined && (session.problem === undefined || (session === named && named !== main));
    const pools = [main, ...parts].flatMap((session) =>
      isAwaited(session) ? session.pool : this.federatedPools.awaitedBy(session),
    );
    // A guest and an API may both be asking for the WAN pool.
    return [...new Map(pools.map((pool) => [pool.name, pool])).values()].map(noAnswerYet);
  }

  /** What a dashboard has to know of a pool besides its view. */
  titleOf(session: Own, { main, parts, whole }: ObservedCluster<Own>): Omit<PoolTitle, "name" | "address"> {
    const idOf = ({ view, pool }: Own): string => view?.info.id ?? pool.id;
    const isMain = session === main;
    const dependence = dependenceOf(session, main);
    const problems = isMain ? parts.flatMap(({ problem }) => problem ?? []) : [];

    return {
      id: idOf(session),
      partOf: isMain ? undefined : idOf(main),
      environment: session.pool.environment ?? "unknown",
      isFailing: session.problem !== undefined || session.hasEnded,
      meant: meantIn(session, main),
      compared: whole?.pools.find(({ view }) => view.info.id === idOf(session))?.compared ?? [],
      awaited: this.awaitedIn({ main, parts }),
      leftOut: dependence?.ranges ?? rangesLeftOut(session, parts),
      unread: [
        ...[...this.unreadOf(session), dependence].flatMap((note) => note?.sentence ?? []),
        ...problems.map(({ message, advice }) => t`${message} ${advice}`),
      ],
    };
  }

  /** What the APIs of a pool's cluster say about Raft, which its member list doesn't show. */
  raftFor({ pool, view }: Own): SharedRaft {
    if (view === undefined) return NOTHING_SHARED;
    const sessions = [...this.host.list(), ...this.host.raftReaders()];
    const apis = sessions
      .filter((api) => !api.hasEnded && isNamed(api.pool) && isReachedAlike(api.pool, pool))
      .flatMap((api) => api.view ?? []);
    const own = isByGossip(view) ? raftFor(view, apis) : NOTHING_SHARED;
    if (own.answers.length > 0) return own;
    if (isNamed(pool)) {
      const unshown = apis.filter((api) => this.host.raftReaders().some((reader) => reader.view === api));
      return { ...own, answers: unshown.flatMap((api) => failureFor(view, api)) };
    }

    const named = sessions.find((each) => each.pool.id === namedId(pool.id))?.view;
    const api = named && apis.find((each) => isApiOf(named, each));
    return api === undefined ? own : { configurations: [], answers: forwardedFor(view, api) };
  }

  private shareRaftWith(session: Own): void {
    const raft = this.raftFor(session);
    const text = JSON.stringify(raft);
    if (session.hasEnded || text === (this.shared.get(session) ?? JSON.stringify(NOTHING_SHARED))) return;
    this.shared.set(session, text);
    session.shareRaft(raft);
  }
}

function noAnswerYet(pool: PoolAddress): Gap {
  const along = pool.poolType === "wan" ? msg`The WAN pool` : pool.name;
  const sentence = msg`${isNamed(pool) ? pool.host : along} hasn't answered yet.`;
  const ownCheck = pool.api === undefined || !hasRaft(pool.kind) ? "members" : "servers";
  return {
    kind: "gap",
    sentence,
    effect: { check: isNamed(pool) ? ownCheck : "wan", status: "unchecked" },
    step: [{ text: sentence }],
  };
}

/** A warning if the watch would go blind with its agent, and the ranges in which it could ask other servers. */
export function dependenceOf(
  { pool, view }: Session,
  main?: Session,
): { sentence: string; ranges: string[] } | undefined {
  if (view === undefined || pool.api?.kind !== "consulHttp" || !isNamed(pool)) return undefined;

  // A guest asks servers without TLS by itself.
  if (main?.view?.raftAnswers?.some(isFromRpcPort)) return undefined;

  const others = serversOf(view).filter(({ state, ip }) => state === "alive" && ip !== pool.host);
  const ips = others.map(({ ip }) => ip);
  if (ips.length < 2 || ips.some((ip) => missingRanges([ip], pool.confirmedCidrs).length === 0))
    return undefined;
  return {
    sentence: t`This watch depends on one agent, because no other server is in the IP ranges that you allowed.`,
    ranges: missingRanges(ips, pool.confirmedCidrs),
  };
}
