/** Reads clusters from all that the user has named: finds their further pools, groups them, and shares Raft and rings among them. */
import { withPort } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import { changeOf, idsIn, type ClusterId, type Surprise } from "../../view/pool/clusterIds.ts";
import type { Background } from "../../view/report/background.ts";
import { asOnePool, withoutMeant } from "../../view/separation/declaredPools.ts";
import { isByGossip, isTokenRefused } from "../../view/members/poolFacts.ts";
import type { PoolTitle } from "../../incidents/poolStatus.ts";
import type { LiveReadings } from "../../view/report/inputs.ts";
import {
  failureFor,
  forwardedFor,
  isApiOf,
  leadersFor,
  raftFor,
  type SharedRaft,
} from "../../view/cluster/sameCluster.ts";
import { isFromRpcPort } from "../../view/pool/raft.ts";
import type { ExpectedServers, ServerList } from "../../view/pool/serverList.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { missingRanges } from "../client/connection/ranges.ts";
import { ClusterFinder, meantIn, rangesLeftOut } from "./clusterFinder.ts";
import { FederatedPools, type UnreadPool } from "./federatedPools.ts";
import { KnownClusters, type SeenPool } from "./knownClusters.ts";
import {
  isGiven,
  isReachedAlike,
  givenId,
  givenIn,
  type Session,
  type SessionGroup,
  type SessionHost,
} from "./session.ts";
import { ringsOf } from "./sharedRings.ts";
import { inAnotherCluster, readingsOf, type ClusterSource } from "./sources.ts";

export interface ObservedCluster<Own extends Session> extends SessionGroup<Own> {
  /** The input of its report. */
  readonly readings: LiveReadings;
  /** Undefined until `main` has answered. */
  readonly whole: WholeCluster | undefined;
}

/** What a watch is told of earlier readings, and of the user's answers. */
export interface ReaderMemory<Own extends Session> {
  readonly clusters: KnownClusters;
  /** What is accepted for the cluster of this pool, and which of its waves and merges are open. */
  backgroundOf?(given: Own): Background;
  /** The lists of servers of this pool's cluster, and what they say now. */
  serversOf?(session: Own): readonly ServerList[];
  expectedServersOf?(session: Own): readonly ExpectedServers[];
  /** Whether the user has said that this change is right. */
  acceptsChange?(session: Own, surprise: Surprise): boolean;
}

const NOTHING_SHARED: SharedRaft = { configurations: [], answers: [] };

export class ClusterReader<Own extends Session> {
  private readonly finder: ClusterFinder;
  private readonly federatedPools: FederatedPools<Own>;
  /** What each pool was last told of Raft and rings, as JSON. */
  private readonly shared = new WeakMap<Own, string>();
  /** By pool id: the new ID that the user has accepted for its cluster. */
  private readonly acceptedIds = new Map<string, ClusterId>();

  constructor(
    private readonly host: SessionHost<Own>,
    private readonly clock: () => number,
    private readonly past: ReaderMemory<Own> = { clusters: new KnownClusters() },
  ) {
    this.finder = new ClusterFinder(host);
    this.federatedPools = new FederatedPools(host, clock);
  }

  /** Acts on what the sessions have read. Resolves with false if there was no further pool to try. */
  renew(): Promise<boolean> {
    const sessions = this.host.list();
    const hasRings = sessions.length > 1 && sessions.some(({ view }) => view?.ringCopy !== undefined);
    const groups = (hasRings ? this.finder.find(sessions, this.clock()) : []).map(({ main, parts }) => [
      main,
      ...parts,
    ]);

    for (const session of sessions) {
      const others =
        groups.find((group) => group.includes(session))?.filter((each) => each !== session) ?? [];
      const surprises = this.surprisesOf(session);
      const acceptedId = this.acceptedIds.get(givenId(session.pool.id));
      const expectedServers = (session.view && this.past.expectedServersOf?.(session)) ?? [];
      this.shareWith(session, {
        ...(acceptedId && { acceptedId }),
        ...this.raftFor(session),
        ...(surprises.length > 0 && { surprises }),
        ...(expectedServers.length > 0 && { expectedServers }),
        ...(others.length > 0 && { rings: ringsOf(others) }),
      });
    }
    return this.federatedPools.renew();
  }

  clusters(): ObservedCluster<Own>[] {
    const elsewhere = this.host.comparedElsewhere?.() ?? [];
    return this.finder
      .find(this.host.list(), this.clock())
      .map(({ compared = [], ...group }, at) =>
        this.read({ ...group, compared: at === 0 ? [...compared, ...elsewhere] : compared }),
      );
  }

  /** What the sessions of one cluster show now. Every report on a live cluster gets its input here. */
  read(group: SessionGroup<Own>): ObservedCluster<Own> {
    const { main, parts, strangers = [] } = group;
    const sessions = [main, ...parts];
    const failedReaders = sessions.flatMap((session) => this.host.failedReadersOf?.(session) ?? []);

    const readings = readingsOf(this.sourceOf(main, group), [
      ...parts.map((session) => this.sourceOf(session, group)),
      ...sessions.flatMap((session) => this.federatedPools.missingSourcesOf(session)),
      ...failedReaders.map((reader): ClusterSource => ({
        ...reader,
        state: "failed",
        check: isTokenRefused(reader.problem) ? "servers" : "leader",
      })),
    ]);
    const gaps = [...(readings.gaps ?? []), ...strangers.map((session) => inAnotherCluster(session, main))];
    const background = this.past.backgroundOf?.(givenIn(group));
    const serverLists = this.past.serversOf?.(givenIn(group));
    return { ...group, readings: { ...readings, gaps, background, serverLists }, whole: readings.cluster };
  }

  /** The pools of this cluster that aren't read. */
  unreadOf(given: Own): UnreadPool[] {
    return this.federatedPools.unreadOf(given);
  }

  /** What a dashboard has to know of a pool besides its view. */
  titleOf(
    session: Own,
    { main, parts, whole, readings }: ObservedCluster<Own>,
  ): Omit<PoolTitle, "name" | "address"> {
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
      background: readings.background,
      gaps: readings.gaps ?? [],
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
      .filter((api) => !api.hasEnded && isGiven(api.pool) && isReachedAlike(api.pool, pool))
      .flatMap((api) => api.view ?? []);
    const own = isByGossip(view)
      ? raftFor(view, apis)
      : { ...NOTHING_SHARED, answers: leadersFor(view, apis) };
    if (own.answers.length > 0) return own;
    if (isGiven(pool)) {
      const unshown = apis.filter((api) => this.host.raftReaders().some((reader) => reader.view === api));
      return { ...own, answers: unshown.flatMap((api) => failureFor(view, api)) };
    }

    const given = sessions.find((each) => each.pool.id === givenId(pool.id))?.view;
    const api = given && apis.find((each) => isApiOf(given, each));
    return api === undefined ? own : { configurations: [], answers: forwardedFor(view, api) };
  }

  /** How the pool differs from what is remembered, apart from what the user has accepted. */
  private surprisesOf(session: Own): readonly Surprise[] {
    const { clusters } = this.past;
    const seen = this.seenOf(session);
    if (seen === undefined) return [];

    const surprises = clusters.compare(seen);
    const accepted = surprises.filter((surprise) => this.past.acceptsChange?.(session, surprise));
    for (const surprise of accepted) {
      clusters.accept(seen, changeOf(surprise));
      if (surprise.changed) this.acceptedIds.set(seen.poolId, surprise.changed.to);
    }
    return accepted.length === 0 ? surprises : clusters.compare(seen);
  }

  /**
   * An API that has refused the token from the start still shows its ID, and a guest has the members that go with it.
   * They are compared in the API's name, since that is how the cluster is remembered.
   */
  private withRefusingApi(session: Own): Pick<Session, "pool" | "view" | "role" | "meant"> {
    const { view, role, meant } = session;
    if (view === undefined || !isByGossip(view)) return session;

    for (const { pool, view: api } of this.host.list()) {
      if (
        api?.count !== 0 ||
        !isTokenRefused(api.reporters[0]?.problem) ||
        !isReachedAlike(pool, session.pool)
      )
        continue;
      const { answers: raftAnswers } = raftFor(view, [api]);
      if (idsIn(raftAnswers) !== undefined)
        return {
          pool,
          role,
          meant,
          view: { ...view, info: { ...view.info, kind: api.info.kind }, raftAnswers },
        };
    }
    return session;
  }

  private seenOf(session: Own): SeenPool | undefined {
    const { pool, view, role, meant } = this.withRefusingApi(session);
    if (view === undefined || role === "followed") return undefined;
    // Both clusters may be called "dc1 LAN", so the address is part of the name.
    const address = withPort(pool.host, pool.port);
    const isOwnName = !/ [LW]AN$/.test(pool.name) && !pool.name.includes(pool.host);
    return {
      poolId: pool.id,
      savedId: isGiven(pool) ? this.host.savedId : undefined,
      view: this.host.isOnePool === true ? asOnePool(view) : { ...view, ...withoutMeant(view, meant) },
      nameFor: (datacenter) => (isOwnName ? pool.name : t`${datacenter} at ${address}`),
    };
  }

  private sourceOf(session: Own, { main, compared = [] }: SessionGroup<Own>): ClusterSource {
    const { pool, view, problem, hasEnded, aheadMs } = session;
    const isFailing = problem !== undefined || hasEnded;
    if (view === undefined)
      return isFailing ? { state: "failed", pool, problem } : { state: "awaited", pool };

    return {
      state: "read",
      view: this.host.isOnePool === true ? asOnePool(view) : view,
      nowMs: this.clock() + aheadMs,
      isFailing,
      meant: meantIn(session, main),
      compared: session === main ? compared : [],
    };
  }

  private shareWith(session: Own, raft: SharedRaft): void {
    const text = JSON.stringify(raft);
    if (
      session.hasEnded ||
      (raft.rings && !session.view) ||
      text === (this.shared.get(session) ?? JSON.stringify(NOTHING_SHARED))
    )
      return;
    this.shared.set(session, text);
    session.shareRaft(raft);
  }
}

/** A warning if the watch would go blind with its agent, and the ranges in which it could ask other servers. */
export function dependenceOf(
  { pool, view }: Session,
  main?: Session,
): { sentence: string; ranges: string[] } | undefined {
  if (view === undefined || pool.api?.kind !== "consulHttp" || !isGiven(pool)) return undefined;

  // A guest asks servers without TLS by itself.
  if (main?.view?.raftAnswers?.some(isFromRpcPort)) return undefined;

  const others = serversOf(view).filter(({ state, ip }) => state === "alive" && ip !== pool.host);
  const ips = others.map(({ ip }) => ip);
  const isAsked = view.raftAnswers?.[0]?.asksServers === true;
  if (ips.length < 2 || isAsked || missingRanges(ips, pool.confirmedCidrs).length === 0) return undefined;
  return {
    sentence: t`This watch depends on one agent, because no other server is in the IP ranges that you allowed.`,
    ranges: missingRanges(ips, pool.confirmedCidrs),
  };
}
