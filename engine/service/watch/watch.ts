/**
 * The watch that every host runs: VS Code, `observe`, `dashboard`, and for one reading also a check. It owns the sessions,
 * gives each new one what is remembered of its pool, moves it to another server when its agent is gone, and runs the
 * monitor's rounds. A host says how a session is started (`attach`) and where the memory is stored, and sets the pace.
 */
import type { Incident } from "../../incidents/incident.ts";
import { poolStatus, type PoolStatus, type PoolTitle } from "../../incidents/poolStatus.ts";
import type { KnownCluster } from "../../observe/cluster/knownClusters.ts";
import { givenId, isGiven } from "../../observe/cluster/session.ts";
import type { Memory } from "../../observe/monitor/memory.ts";
import {
  Monitor,
  type ClusterEvent,
  type MonitoredCluster,
  type MonitorHost,
} from "../../observe/monitor/monitor.ts";
import type { AttachRequest, PoolMemory } from "../../view/requests/poolProtocol.ts";
import { Failover, type MovableSession } from "./failover.ts";
import { LatestReports } from "./latestReports.ts";

export interface WatchHost<Own extends MovableSession> extends Omit<MonitorHost<Own>, "list" | "memoryOf"> {
  /** Starts a session, in this thread or in another. */
  attach(pool: Own["pool"], request: AttachRequest): Own;
}

export class Watch<Own extends MovableSession> {
  readonly monitor: Monitor<Own>;
  readonly reports = new LatestReports<Own>(
    {
      sessions: () => this.sessions,
      judge: () => this.monitor.judge(),
      isBusy: (clusters) => this.isBusy(clusters),
    },
    () => this.clock(),
  );
  private sessions: readonly Own[] = [];
  private readonly failover = new Failover<Own>(
    ({ pool }) => this.memoryToStart(pool),
    () => this.clock(),
  );

  constructor(
    private readonly host: WatchHost<Own>,
    memory: Memory,
    private readonly clock: () => number,
  ) {
    const own = { list: () => this.sessions, memoryOf: (poolId: string) => memory.pools.get(poolId) };
    this.monitor = new Monitor({ ...host, ...own }, memory, clock);
  }

  /** The oldest first. */
  list(): readonly Own[] {
    return this.sessions;
  }

  get(poolId: string): Own | undefined {
    return this.sessions.find(({ pool }) => pool.id === poolId);
  }

  /** Starts a session. It counts once it is added. */
  start(pool: Own["pool"], request: AttachRequest): Own {
    return this.host.attach(pool, this.prepare(pool, request));
  }

  /** Completes a request with what is known of its pool: whom else to ask, the cluster's ID, and where its API has moved. */
  prepare(pool: Own["pool"], request: AttachRequest): AttachRequest {
    // Only an API has further pools at the same address.
    const given = isGiven(pool) || pool.api === undefined ? undefined : this.get(givenId(pool.id));
    const known = this.knownCluster(given?.pool ?? pool);
    const knownId = known?.id ?? this.host.savedId;
    const identity = request.identity && {
      ...request.identity,
      datacenter: request.identity.datacenter ?? (known && datacenterOf(known)),
    };
    // A further pool reads no Raft, so its URL proves the cluster by the peers of the given one.
    const peerIps = identity && given && this.memoryOf(given.pool)?.peerIps;
    const memory = this.memoryToStart(pool, identity !== undefined) ?? (peerIps && { members: [], peerIps });
    return { ...request, ...given?.movedTo, identity, memory, knownId };
  }

  /** Takes the place of the pool's present session, if it has one. */
  add(session: Own): void {
    const at = this.sessions.findIndex(({ pool }) => pool.id === session.pool.id);
    this.sessions = at < 0 ? [...this.sessions, session] : this.sessions.with(at, session);
  }

  remove(session: Own): void {
    this.sessions = this.sessions.filter((each) => each !== session);
  }

  /** Acts on what the sessions have read. Resolves with false if there was no further pool to try. */
  read(): Promise<boolean> {
    if (this.host.isCheck !== true) this.failover.moveLost(this.sessions);
    return this.monitor.read();
  }

  /** Continues each cluster's incidents with its new report. `earlier` gives those that another process has left. */
  follow(
    clusters: readonly MonitoredCluster<Own>[],
    earlier?: (cluster: MonitoredCluster<Own>) => readonly Incident[],
  ): ClusterEvent<Own>[] {
    return this.monitor.follow(
      this.host.givenAs === undefined ? clusters : withEachMergeOnce(clusters),
      earlier,
    );
  }

  /** What a screen shows of each pool of the cluster. The host gives the cluster its name, and each pool its address. */
  statusesOf(
    cluster: MonitoredCluster<Own>,
    labelOf: (session: Own) => Pick<PoolTitle, "name" | "address">,
  ): PoolStatus[] {
    const { monitor } = this;
    const { main, parts, whole } = cluster;
    const report = monitor.shownReportOf(cluster);
    const shared = { incidents: monitor.incidentsOf(cluster), pings: monitor.pings.get(main.pool.id) };

    return [main, ...parts].map((session) =>
      poolStatus(
        { ...monitor.reader.titleOf(session, cluster), ...labelOf(session), ...shared },
        whole,
        report,
      ),
    );
  }

  /** What is remembered of the pool, with the ID by which another server can prove to be of its cluster. */
  memoryWithId(pool: Own["pool"]): PoolMemory | undefined {
    const memory = this.memoryOf(pool);
    const known = this.knownCluster(pool);
    if (memory === undefined || known === undefined) return memory;
    return {
      ...memory,
      cluster: {
        product: known.place.startsWith("nomad/") ? "nomad" : "consul",
        id: known.id,
        datacenter: datacenterOf(known),
      },
    };
  }

  private isBusy(clusters: readonly MonitoredCluster<Own>[]): boolean {
    const { monitor } = this;
    const compared = this.host.comparedElsewhere?.() ?? [];
    return (
      compared.length + monitor.pings.size > 0 ||
      clusters.some((each) => monitor.incidentsOf(each).length > 0)
    );
  }

  /**
   * A check of a typed address says that it is down, and reads no other server in its place. Nor does a check get the
   * times of failures: it would wait for fresh ones to settle, as a watch does, and exit with 0.
   */
  private memoryToStart(pool: Own["pool"], isNamed = false): PoolMemory | undefined {
    const memory = this.host.isCheck === true && !isNamed ? this.memoryOf(pool) : this.memoryWithId(pool);
    if (memory === undefined) return undefined;
    if (this.host.isCheck === true) return { ...memory, failedAtMs: [] };

    const unseen = this.monitor.memory.failuresSince(this.aliasesOf(pool), this.clock());
    return { ...memory, failedAtMs: [...unseen, ...(memory.failedAtMs ?? [])] };
  }

  /** An API and a gossip address keep different things, so a pool takes over only from one of its own kind. */
  private memoryOf(pool: Own["pool"]): PoolMemory | undefined {
    const all = this.aliasesOf(pool).flatMap((id) => this.monitor.memory.pools.get(id) ?? []);
    return all.find(({ peerIps }) => (peerIps !== undefined) === (pool.api !== undefined));
  }

  private knownCluster(pool: Own["pool"]) {
    return this.monitor.memory.clusters.knownAt(this.aliasesOf(pool));
  }

  private aliasesOf({ id }: Own["pool"]): string[] {
    return [id, ...this.host.aliasesOf(id)];
  }
}

/** Or Nomad's region. */
function datacenterOf({ place }: KnownCluster): string {
  return place.replace(/^\w+\//, "");
}

/** If two addresses of one command turn out to be one pool, both report the same merge. Only the second gets the incident. */
function withEachMergeOnce<Cluster extends MonitoredCluster<MovableSession>>(
  clusters: readonly Cluster[],
): Cluster[] {
  return clusters.map((cluster) => {
    const problems = cluster.report.problems.filter(({ live }) => {
      const [first, second] = clusters.filter(({ compared = [] }) => live && compared.includes(live.finding));
      if (first === undefined || second === undefined) return true;
      return second === cluster && first.report.problems.some((each) => each.live?.finding === live?.finding);
    });
    return { ...cluster, report: { ...cluster.report, problems } };
  });
}
