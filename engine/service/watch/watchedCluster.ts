/** The `Watch` of a command or an MCP tool: it reads the addresses that the user gave, in this thread. */
import { setTimeout as sleep } from "node:timers/promises";
import { listed, t } from "../../base/message.ts";
import {
  NAME_THE_API,
  requestsOf,
  raftApiRequest,
  type ClusterAccess,
} from "../../io/network/access/clusterAccess.ts";
import { provedServers } from "../../io/network/rememberedServers.ts";
import type { RunbookMerge } from "../../incidents/merges.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import { isGiven, type PoolAddress } from "../../observe/cluster/session.ts";
import { isProvenApiOf, isServerHost, productThatMayNeedTls } from "../../observe/cluster/raftApi.ts";
import { Memory } from "../../observe/monitor/memory.ts";
import type { Monitor } from "../../observe/monitor/monitor.ts";
import { storeInRam } from "../../observe/monitor/store.ts";
import { isApiOf, showSamePool } from "../../view/cluster/sameCluster.ts";
import { isTokenRefused } from "../../view/members/poolFacts.ts";
import type { Condition } from "../../view/report/background.ts";
import type { AttachRequest, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { hasMemberOf } from "../../view/separation/knownMerge.ts";
import { blockedMerge } from "../advice/openRunbook.ts";
import type { ClusterFolder } from "../state/clusterFolder.ts";
import { addressOfRequest, LocalSession } from "./localSession.ts";
import type { Attacher } from "./poolConnection.ts";
import { Watch, type WatchHost } from "./watch.ts";

export interface WatchOptions
  extends
    Pick<
      WatchHost<LocalSession>,
      | "requiresWan"
      | "judgesOnlyWanList"
      | "listsOtherLans"
      | "isOnePool"
      | "hintsFor"
      | "describe"
      | "compareFurther"
      | "comparedElsewhere"
    >,
    Pick<AttachRequest, "otherClients" | "isOneLook"> {
  /** Whether to read the WAN pool, and by gossip the other datacenters, along with this pool. */
  readonly wantsFederation?: (request: AttachRequest) => boolean;
  /** Set unless the cluster is read only once. */
  readonly isWatching?: boolean;
  /** Metrics and alerts have to outlast an outage, so their pools are asked until they answer. */
  readonly keepsTrying?: boolean;
  /** The user gave all addresses for one cluster, so they stay together while one of them is silent. */
  readonly isOneCluster?: boolean;
  /** The same, but only for a product without Raft. Raft shows by itself what belongs together. */
  readonly arePeers?: boolean;
  readonly accepted?: readonly Condition[] | undefined;
  readonly attach?: Attacher;
  /** Without it, nothing is known of earlier watchers, and nothing outlasts this process. */
  readonly state?: ClusterFolder | undefined;
}

/** Changes are gathered for this long before the watch acts on them, ms. */
const RENEW_MS = 250;
const WAN_LIST_MS_MAX = 5_000;

export class WatchedCluster {
  readonly watch: Watch<LocalSession>;
  /** One for each address of the `ClusterAccess`, in its order. */
  readonly given: readonly LocalSession[];
  /** Why an API that the variables name couldn't tell who leads, unless the report says so. */
  readonly notes: string[] = [];
  /** Called when sessions have changed, or were added. */
  onChange = (): void => undefined;

  /** The APIs that are read for their Raft alone. */
  readonly raftApis: LocalSession[] = [];
  /** The APIs for Raft that have failed, although they are at a server of the pool that `guest` reads. */
  private readonly failedRaftApis: { guest: LocalSession; pool: PoolAddress; problem: PoolProblem }[] = [];
  /** For one look: the merge that the runbook in this folder separates, which may be of another cluster. */
  private runbook: RunbookMerge | undefined;
  private started: readonly LocalSession[] = [];
  private phase: "opening" | "open" | "ended" = "opening";
  private timer: NodeJS.Timeout | undefined;

  /** Resolves when every address has answered or failed. The caller must `end` it. */
  static async open(access: ClusterAccess, options: WatchOptions = {}): Promise<WatchedCluster> {
    const cluster = new WatchedCluster(access, options);
    if (options.isWatching !== true && options.isOnePool !== true) cluster.runbook = await blockedMerge();
    await Promise.all(cluster.given.map((session) => session.settled()));
    await cluster.addRaftApi();
    await cluster.readFurtherPools();
    if (access.named === undefined) cluster.noteSharedPools();
    if (cluster.runbook?.cure !== undefined && cluster.given.some((session) => cluster.isInRunbook(session)))
      cluster.notes.push(t`using the runbook in ./unmix`);

    cluster.phase = "open";
    return cluster;
  }

  private constructor(
    private readonly access: ClusterAccess,
    private readonly options: WatchOptions,
  ) {
    // A watcher's options are the same decisions at each start, so that one that has lapsed stays so.
    const atMs = options.state?.isWatcher === true ? 0 : Date.now();
    const accepted = (options.accepted ?? []).map(
      (condition) => ({ kind: "condition", condition, atMs }) as const,
    );
    const memory = new Memory(options.state?.store ?? storeInRam(), accepted, options.state?.logs);
    this.watch = new Watch(this.host(), memory, Date.now);

    const { otherClients, isOneLook } = options;
    const watch = access.targets.some(({ api }) => api === undefined) ? "besideGossip" : "alone";
    this.given = requestsOf(access).map((request) =>
      this.watch.start(addressOfRequest(request), { ...request, watch, otherClients, isOneLook }),
    );
    for (const session of this.given) this.watch.add(session);
  }

  get monitor(): Monitor<LocalSession> {
    return this.watch.monitor;
  }

  get reader(): Monitor<LocalSession>["reader"] {
    return this.monitor.reader;
  }

  get state(): ClusterFolder | undefined {
    return this.options.state;
  }

  /** Writes what a watcher has learned. `clusters` has the given sessions of each. */
  save(clusters: readonly (readonly LocalSession[])[]): void {
    this.state?.save(clusters);
    this.monitor.save();
  }

  /** The sessions that are shown as one with `named`: the rest of its federation and, for a guest, its APIs. */
  partsOf(named: LocalSession): LocalSession[] {
    if (this.list().length === 1) return [];
    const { parts = [] } = this.reader.clusters().find(({ main }) => main === named) ?? {};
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
    return this.watch.list();
  }

  /** For a check whose address is down: a remembered server that answers, and proves to be of the cluster. */
  async findOtherServer(): Promise<ReachableAgent | undefined> {
    const found = this.given.flatMap(({ request, pool, problem }) =>
      problem && isTransient(problem)
        ? provedServers({ ...request, memory: this.watch.memoryWithId(pool) })
        : [],
    );
    return (await Promise.all(found)).flat()[0];
  }

  private host(): WatchHost<LocalSession> {
    const { access, options } = this;
    const { state, isOneCluster, arePeers, isOnePool, attach: _attach, wantsFederation, ...passed } = options;
    const isOwn = (id: string): boolean => this.given.some(({ pool }) => pool.id === id);
    return {
      ...passed,
      isOnePool: isOnePool === true,
      isCheck: options.isWatching !== true,
      givenAs: isOneCluster || arePeers || isOnePool ? "oneCluster" : "oneCommand",
      savedId: access.named?.clusterId,
      asksServers: access.asksServers,
      readsOtherDatacenters: options.otherClients !== undefined,
      attach: (pool, request) => this.attach(pool, request),
      observeUnlisted: (pool, id) => this.observeFurther(pool, id),
      adopt: (session) => {
        this.watch.add(session);
        session.onEnd = () => this.watch.remove(session);
      },
      wantsFederation: ({ request }) => wantsFederation?.(request) === true,
      raftReaders: () => this.raftApis,
      failedReadersOf: (guest) => this.failedRaftApisOf(guest),
      aliasesOf: (poolId) => state?.aliasesOf(poolId) ?? [],
      areStoredAsOne: (a, b) => isOneCluster === true && isOwn(a) && isOwn(b),
      wereApart: (a, b) => state?.wereApart(a, b) === true,
      isStored: () => true,
      runbooksOf: (aliases) =>
        this.runbook && this.given.some((each) => aliases.includes(each.pool.id) && this.isInRunbook(each))
          ? [this.runbook]
          : [],
    };
  }

  private isInRunbook({ view }: LocalSession): boolean {
    return view !== undefined && this.runbook !== undefined && hasMemberOf(this.runbook, view);
  }

  /** Only the addresses that the user gave are tried again, or read in the command's own way. */
  private attach(pool: PoolAddress, request: AttachRequest): LocalSession {
    const { attach, keepsTrying } = requestsOf(this.access).some(({ poolId }) => poolId === pool.id)
      ? this.options
      : {};
    const session = new LocalSession(pool, request, attach, keepsTrying);
    session.onChange = () => this.renewSoon();
    this.started = [...this.started.filter(({ hasEnded }) => !hasEnded), session];
    return session;
  }

  /** The WAN pool, or the LAN pool of another datacenter, with the secrets of a given address. */
  private observeFurther(pool: PoolAddress, givenId: string): Promise<LocalSession> {
    const given = this.watch.get(givenId);
    if (given === undefined) return Promise.reject(new Error(`no pool ${givenId}`));

    const { host, port, kind, plane } = pool;
    const poolName = plane === "wan" ? "WAN" : pool.name;
    // Each of several clusters has a WAN pool.
    const poolId = given === this.given[0] || plane === "lan" ? poolName : `${givenId} ${poolName}`;
    const own = {
      poolId,
      poolName,
      kind,
      plane,
      seed: { host, port },
      fallbacks: undefined,
      seedMember: undefined,
      isOnlyListed: (plane === "lan" && this.options.judgesOnlyWanList) || undefined,
    };
    return Promise.resolve(this.watch.start(pool, { ...given.request, ...own, watch: "listOnly" }));
  }

  private failedRaftApisOf(guest: LocalSession): Pick<LocalSession, "pool" | "problem">[] {
    const refusing = this.raftApis.flatMap(({ pool, view }) => {
      const problem = view?.reporters[0]?.problem;
      return isTokenRefused(problem) && view && guest.view && isApiOf(guest.view, view)
        ? { pool, problem }
        : [];
    });
    return [...this.failedRaftApis.filter((each) => each.guest === guest), ...refusing];
  }

  /** Two gossip addresses in one pool can also mean a merge, so a command says how it has taken them. */
  private noteSharedPools(): void {
    for (const { main, parts } of this.reader.clusters()) {
      const names = [main, ...parts]
        .filter(
          ({ pool, view }) =>
            isGiven(pool) && !pool.api && view && main.view && showSamePool(main.view, view),
        )
        .map(({ pool }) => pool.name);
      if (names.length > 1)
        this.notes.push(t`${listed(names)} are in one pool, so they are taken for one cluster.`);
    }
  }

  private renewSoon(): void {
    if (this.phase !== "open") return;
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      void this.watch.read();
      this.onChange();
    }, RENEW_MS);
  }

  /** A WAN port that is filtered never answers, and must not hold up the answer about everything else. */
  private async readFurtherPools(): Promise<void> {
    const readAll = async (): Promise<void> => {
      while (this.phase !== "ended" && (await this.watch.read()));
    };
    const patience = this.options.judgesOnlyWanList
      ? [sleep(WAN_LIST_MS_MAX, undefined, { ref: false })]
      : [];
    await Promise.race([readAll(), ...patience]);
  }

  /** Servers that need TLS tell a guest nothing. An API that the user has named elsewhere may. */
  private async addRaftApi(): Promise<void> {
    const guest = this.given.find((session) => session.view !== undefined);
    const view = guest?.view;
    const product = view && productThatMayNeedTls(view);
    if (guest === undefined || view === undefined || product === undefined) return;

    for (const raftApi of this.access.raftApis.filter((each) => (each.product ?? product) === product)) {
      const request = await raftApiRequest(this.access, raftApi, view);
      if (!request.ok) {
        this.notes.push(request.error);
        continue;
      }

      const api = this.watch.start(addressOfRequest(request.value), {
        ...request.value,
        watch: "besideGossip",
      });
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
