/** Runs the engine's `Monitor` for a command or an MCP tool: one session for each way into the cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import { t } from "../../base/message.ts";
import {
  NAME_THE_API,
  requestsOf,
  raftApiRequest,
  type ClusterAccess,
} from "../../io/network/access/clusterAccess.ts";
import type { NameComparison } from "../../observe/cluster/nameComparison.ts";
import { provedServers } from "../../io/network/rememberedServers.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import { isGiven, type PoolAddress } from "../../observe/cluster/session.ts";
import { isProvenApiOf, isServerHost, productThatMayNeedTls } from "../../observe/cluster/raftApi.ts";
import { Memory } from "../../observe/monitor/memory.ts";
import { Monitor, type MonitorHost } from "../../observe/monitor/monitor.ts";
import { storeInRam } from "../../observe/monitor/store.ts";
import { isApiOf } from "../../view/cluster/sameCluster.ts";
import { isAnswering, isTokenRefused } from "../../view/members/poolFacts.ts";
import type { ClusterId } from "../../view/pool/clusterIds.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import type { Condition } from "../../view/report/background.ts";
import type { AttachRequest, PoolMemory, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import type { FindingRow, PoolProblem } from "../../view/pool/poolView.ts";
import type { ClusterFolder } from "../state/clusterFolder.ts";
import { addressOfRequest, LocalSession, type Attacher } from "./localSession.ts";
import { attachAnywhere, ServerMover, samePoolNotes } from "./failover.ts";

export interface WatchOptions
  extends
    Pick<MonitorHost<LocalSession>, "requiresWan" | "readsOnlyWanList" | "isOnePool">,
    Pick<AttachRequest, "otherClients" | "isOneLook"> {
  /** Whether to read the WAN pool, and by gossip the other datacenters, along with this pool. */
  readonly wantsFederation?: (request: AttachRequest) => boolean;
  /** Metrics and alarms have to outlast an outage, so their pools are asked until they answer. */
  readonly keepsTrying?: boolean;
  /** The user gave all ways for one cluster, so they stay together while one of them is silent. */
  readonly isOneCluster?: boolean;
  /** The same, but only for a product without Raft. Raft shows by itself what belongs together. */
  readonly arePeers?: boolean;
  readonly accepted?: readonly Condition[] | undefined;
  readonly attach?: Attacher;
  /** The same for all named clusters of a command. */
  readonly names?: NameComparison | undefined;
  /** Without it, nothing is known of earlier watchers, and nothing outlasts this process. */
  readonly state?: ClusterFolder | undefined;
}

/** Changes are gathered for this long before the watch acts on them, ms. */
const RENEW_MS = 250;
const WAN_LIST_MS_MAX = 5_000;

export class WatchedCluster implements MonitorHost<LocalSession> {
  readonly areStoredAsOne = (...ids: string[]): boolean =>
    this.options.isOneCluster === true && ids.every((id) => this.given.some(({ pool }) => pool.id === id));
  readonly wereApart = (a: string, b: string): boolean => this.state?.wereApart(a, b) === true;
  readonly monitor: Monitor<LocalSession>;
  /** One for each address of the `ClusterAccess`, in its order. */
  readonly given: readonly LocalSession[];
  /** Why an API that the variables name couldn't tell who leads, unless the report says so. */
  readonly notes: string[] = [];
  /** Called when sessions have changed, or were added. */
  onChange = (): void => undefined;

  private adopted: readonly LocalSession[] = [];
  private readonly raftApis: LocalSession[] = [];
  /** The spare APIs that have failed, although they are at a server of the pool that `guest` reads. */
  private readonly failedRaftApis: { guest: LocalSession; pool: PoolAddress; problem: PoolProblem }[] = [];
  private readonly mover = new ServerMover((session) => this.memoryToStart(session.request, session.pool.id));
  private started: readonly LocalSession[] = [];
  private readonly unlogged: { session: LocalSession; events: readonly PoolEvent[] }[] = [];
  private phase: "opening" | "open" | "ended" = "opening";
  private timer: NodeJS.Timeout | undefined;

  /** Resolves when every way has answered or failed. The caller must `end` it. */
  static async open(access: ClusterAccess, options: WatchOptions = {}): Promise<WatchedCluster> {
    const cluster = new WatchedCluster(access, options);
    await Promise.all(cluster.given.map((session) => session.settled()));
    await cluster.addRaftApi();
    await cluster.readFurtherPools();
    if (access.named === undefined) cluster.notes.push(...samePoolNotes(cluster.watch.clusters()));

    cluster.phase = "open";
    return cluster;
  }

  private constructor(
    private readonly access: ClusterAccess,
    private readonly options: WatchOptions,
  ) {
    // A watcher's options are the same answers at each start, so that one that has lapsed stays so.
    const atMs = options.state?.isWatcher === true ? 0 : Date.now();
    const accepted = (options.accepted ?? []).map(
      (condition) => ({ kind: "condition", condition, atMs }) as const,
    );
    this.monitor = new Monitor(this, new Memory(options.state?.store ?? storeInRam(), accepted), Date.now);

    const watch = access.targets.some(({ api }) => api === undefined) ? "besideGossip" : "alone";
    this.given = requestsOf(access).map((request) =>
      this.start(
        addressOfRequest(request),
        { ...request, watch, otherClients: options.otherClients, isOneLook: options.isOneLook },
        options,
      ),
    );

    const { named } = access;
    if (named !== undefined)
      options.names?.add(named.name, () => {
        const { view } =
          this.given.find((each) => each.view && isAnswering(each.view)) ?? this.given[0] ?? {};
        return view && { view, source: `--from ${named.words}` };
      });
  }

  get watch(): Monitor<LocalSession>["watch"] {
    return this.monitor.watch;
  }

  get state(): ClusterFolder | undefined {
    return this.options.state;
  }

  /** Writes what a watcher has learned. `clusters` has the named sessions of each. */
  save(clusters: readonly (readonly LocalSession[])[]): void {
    this.state?.save(clusters);
    this.monitor.save();

    // The addresses of one pool have the same events.
    const repeating = clusters.flatMap((all) => all.filter(({ view }) => view && isAnswering(view)).slice(1));
    const shown = this.list().filter((session) => !repeating.includes(session));
    this.state?.log(
      this.unlogged.splice(0).flatMap(({ session, events }) => (shown.includes(session) ? events : [])),
    );
  }

  /** The sessions that are shown as one with `named`: the rest of its federation and, for a guest, its APIs. */
  partsOf(named: LocalSession): LocalSession[] {
    if (this.list().length === 1) return [];
    const { parts = [] } = this.watch.clusters().find(({ main }) => main === named) ?? {};
    return parts.filter(
      ({ pool }) => !isGiven(pool) || (pool.api !== undefined && named.pool.api === undefined),
    );
  }

  async end(): Promise<void> {
    this.phase = "ended";
    clearTimeout(this.timer);
    this.monitor.memory.journals.flush();
    this.state?.end();
    await Promise.all(this.started.map((session) => session.end()));
  }

  list(): readonly LocalSession[] {
    return [...this.given, ...this.adopted.filter(({ hasEnded }) => !hasEnded)];
  }

  raftReaders(): readonly LocalSession[] {
    return this.raftApis;
  }

  aliasesOf(poolId: string): readonly string[] {
    return this.state?.aliasesOf(poolId) ?? [];
  }

  /** What comparing this named cluster with the others of its command has shown. */
  comparedWithOthers(): readonly FindingRow[] {
    const { named } = this.access;
    return (named && this.options.names?.findingsOf(named.name, Date.now())) ?? [];
  }

  isStored(): boolean {
    return true;
  }

  failedReadersOf(named: LocalSession): Pick<LocalSession, "pool" | "problem">[] {
    const refusing = this.raftApis.flatMap(({ pool, view }) => {
      const problem = view?.reporters[0]?.problem;
      return isTokenRefused(problem) && view && named.view && isApiOf(named.view, view)
        ? { pool, problem }
        : [];
    });
    return [...this.failedRaftApis.filter(({ guest }) => guest === named), ...refusing];
  }

  get savedId(): ClusterId | undefined {
    return this.access.named?.clusterId;
  }

  get requiresWan(): boolean {
    return this.options.requiresWan === true;
  }

  get readsOnlyWanList(): boolean {
    return this.options.readsOnlyWanList === true;
  }

  get asksServers(): boolean | undefined {
    return this.access.asksServers;
  }

  get readsOtherDatacenters(): boolean {
    return this.options.otherClients !== undefined;
  }

  get isOnePool(): boolean {
    return this.options.isOnePool === true;
  }

  get givenAs(): "oneCommand" | "oneCluster" {
    const { isOneCluster, arePeers, isOnePool } = this.options;
    return isOneCluster || arePeers || isOnePool ? "oneCluster" : "oneCommand";
  }

  wantsFederation({ request }: LocalSession): boolean {
    return this.options.wantsFederation?.(request) === true;
  }

  observeUnlisted(pool: PoolAddress, namedId: string): Promise<LocalSession> {
    const named = this.given.find((session) => session.pool.id === namedId);
    if (named === undefined) return Promise.reject(new Error(`no pool ${namedId}`));

    const { host, port, kind, plane } = pool;
    const poolName = plane === "wan" ? "WAN" : pool.name;
    // Each of several clusters has a WAN pool.
    const poolId = named === this.given[0] || plane === "lan" ? poolName : `${namedId} ${poolName}`;
    // Only an API has further pools at the same address.
    const moved = named.pool.api && named.movedTo;
    const own = { poolId, poolName, kind, plane, seed: { host, port }, fallbacks: undefined, ...moved };
    return Promise.resolve(
      this.start(pool, { ...named.request, ...own, seedMember: undefined, watch: "listOnly" }),
    );
  }

  adopt(session: LocalSession): void {
    this.adopted = [...this.adopted.filter(({ hasEnded }) => !hasEnded), session];
  }

  /** An API and a gossip address keep different things, so a pool takes over only from one of its own kind. */
  memoryOf(poolId: string, isApi = false): PoolMemory | undefined {
    const all = [poolId, ...this.aliasesOf(poolId)].flatMap((id) => this.monitor.memory.pools.get(id) ?? []);
    return all.find(({ peerIps }) => (peerIps !== undefined) === isApi);
  }

  /** For a check whose address is down: a remembered server that answers, and proves to be of the cluster. */
  async findOtherServer(): Promise<ReachableAgent | undefined> {
    const found = this.given.flatMap(({ request, pool, problem }) =>
      request.memory && problem && isTransient(problem)
        ? provedServers({ ...request, memory: this.withClusterId(request.memory, pool.id) })
        : [],
    );
    return (await Promise.all(found)).flat()[0];
  }

  /**
   * Only a watcher may read another server in place of one that is down. A check says that its address is. Nor does a
   * check get the times of failures: it would wait for fresh ones to settle, as a watcher does, and exit with 0.
   */
  private memoryToStart({ api }: AttachRequest, poolId: string): PoolMemory | undefined {
    const memory = this.memoryOf(poolId, api !== undefined);
    if (this.state?.isWatcher !== true) return memory && { ...memory, failedAtMs: [] };

    if (memory === undefined) return undefined;

    const ways = [poolId, ...this.aliasesOf(poolId)];
    return {
      ...this.withClusterId(memory, poolId),
      failedAtMs: [...this.monitor.memory.failuresSince(ways, Date.now()), ...(memory.failedAtMs ?? [])],
    };
  }

  private withClusterId(memory: PoolMemory, poolId: string): PoolMemory {
    const known = this.monitor.memory.clusters.knownAt([poolId, ...this.aliasesOf(poolId)]);
    if (known === undefined) return memory;
    return {
      ...memory,
      cluster: { product: known.place.startsWith("nomad/") ? "nomad" : "consul", id: known.id },
    };
  }

  private start(pool: PoolAddress, given: AttachRequest, options: WatchOptions = {}): LocalSession {
    const knownId =
      this.monitor.memory.clusters.knownAt([pool.id, ...this.aliasesOf(pool.id)])?.id ?? this.savedId;
    const request = { ...given, memory: this.memoryToStart(given, pool.id), knownId };
    const session = new LocalSession(pool, request, options.attach ?? attachAnywhere, options.keepsTrying);
    session.onChange = () => this.renewSoon();
    if (this.state?.isWatcher === true)
      session.onEvents = (events) => this.unlogged.push({ session, events });
    this.started = [...this.started.filter(({ hasEnded }) => !hasEnded), session];
    return session;
  }

  private renewSoon(): void {
    if (this.phase !== "open") return;
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      void this.monitor.read();
      if (this.options.isOneLook !== true) this.mover.renew(this.list(), Date.now());
      this.onChange();
    }, RENEW_MS);
  }

  /** A WAN port that is filtered never answers, and must not hold up the answer about everything else. */
  private async readFurtherPools(): Promise<void> {
    const readAll = async (): Promise<void> => {
      while (this.phase !== "ended" && (await this.monitor.read()));
    };
    const patience = this.readsOnlyWanList ? [sleep(WAN_LIST_MS_MAX, undefined, { ref: false })] : [];
    await Promise.race([readAll(), ...patience]);
  }

  /** Servers that need TLS tell a guest nothing. An API that the user has named elsewhere may. */
  private async addRaftApi(): Promise<void> {
    const guest = this.given.find((session) => session.view !== undefined);
    const view = guest?.view;
    const product = view && productThatMayNeedTls(view);
    if (guest === undefined || view === undefined || product === undefined) return;

    for (const spare of this.access.raftApis.filter((each) => (each.product ?? product) === product)) {
      const request = await raftApiRequest(this.access, spare, view);
      if (!request.ok) {
        this.notes.push(request.error);
        continue;
      }

      const api = this.start(addressOfRequest(request.value), { ...request.value, watch: "besideGossip" });
      await api.settled();
      if (api.view !== undefined && isProvenApiOf(view, api.view)) return void this.raftApis.push(api);

      const message = t`Nothing shows that it belongs to this cluster.`;
      const { pool, problem = { kind: "refused", message, advice: NAME_THE_API } } = api;
      if (isServerHost(view, pool.host)) this.failedRaftApis.push({ guest, pool, problem });
      else
        this.notes.push(t`${pool.name} didn't say who leads: ${problem.message} ${problem.advice}`.trimEnd());
      await api.end();
    }
  }
}
