/** Runs the engine's `ClusterWatch` for a command or an MCP tool: one session for each way into the cluster. */
import { t } from "../../base/message.ts";
import { attachPool } from "../../io/network/attach.ts";
import {
  NAME_THE_API,
  requestsOf,
  spareRequest,
  type ClusterAccess,
} from "../../io/network/access/clusterAccess.ts";
import { ClusterWatch } from "../../observe/cluster/clusterWatch.ts";
import { isNamed, type PoolAddress, type SessionHost } from "../../observe/cluster/session.ts";
import { isProvenApiOf, isServerHost, productThatMayNeedTls } from "../../observe/cluster/spareApi.ts";
import type { Background, Condition } from "../../view/report/background.ts";
import { backgroundOf, startTracking, type Tracking } from "../../incidents/track.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { addressOfRequest, LocalSession, type Attacher } from "./localSession.ts";

export interface WatchOptions
  extends Pick<SessionHost<LocalSession>, "requiresWan" | "isOnePool">, Pick<AttachRequest, "otherClients"> {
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
}

/** Changes are gathered for this long before the watch acts on them, ms. */
const RENEW_MS = 250;

export class WatchedCluster implements SessionHost<LocalSession> {
  readonly areStoredAsOne = (...ids: string[]): boolean =>
    this.options.isOneCluster === true && ids.every((id) => this.named.some(({ pool }) => pool.id === id));
  readonly watch = new ClusterWatch(this, Date.now);
  /** One for each address of the `ClusterAccess`, in its order. */
  readonly named: readonly LocalSession[];
  /** Why an API that the variables name couldn't tell who leads, unless the report says so. */
  readonly notes: string[] = [];
  /** The incidents of each cluster, by its main session. A command that tracks them keeps them here. */
  readonly trackings = new Map<LocalSession, Tracking>();
  /** Called when sessions have changed, or were added. */
  onChange = (): void => undefined;

  private adopted: readonly LocalSession[] = [];
  private readonly spares: LocalSession[] = [];
  /** The spare APIs that have failed, although they are at a server of the pool that `guest` reads. */
  private readonly failedSpares: { guest: LocalSession; pool: PoolAddress; problem: PoolProblem }[] = [];
  private started: readonly LocalSession[] = [];
  private state: "opening" | "open" | "ended" = "opening";
  private timer: NodeJS.Timeout | undefined;

  /** Resolves when every way has answered or failed. The caller must `end` it. */
  static async open(access: ClusterAccess, options: WatchOptions = {}): Promise<WatchedCluster> {
    const cluster = new WatchedCluster(access, options);
    await Promise.all(cluster.named.map((session) => session.settled()));
    await cluster.addSpareApi();
    while (await cluster.watch.renew());

    cluster.state = "open";
    return cluster;
  }

  private constructor(
    private readonly access: ClusterAccess,
    private readonly options: WatchOptions,
  ) {
    const watch = access.ways.some(({ api }) => api === undefined) ? "besideGossip" : "alone";
    this.named = requestsOf(access).map((request) =>
      this.start(
        addressOfRequest(request),
        { ...request, watch, otherClients: options.otherClients },
        options,
      ),
    );
  }

  /** The sessions that are shown as one with `named`: the rest of its federation and, for a guest, its APIs. */
  partsOf(named: LocalSession): LocalSession[] {
    if (this.list().length === 1) return [];
    const { parts = [] } = this.watch.clusters().find(({ main }) => main === named) ?? {};
    return parts.filter(
      ({ pool }) => !isNamed(pool) || (pool.api !== undefined && named.pool.api === undefined),
    );
  }

  async end(): Promise<void> {
    this.state = "ended";
    clearTimeout(this.timer);
    await Promise.all(this.started.map((session) => session.end()));
  }

  list(): readonly LocalSession[] {
    return [...this.named, ...this.adopted.filter(({ hasEnded }) => !hasEnded)];
  }

  raftReaders(): readonly LocalSession[] {
    return this.spares;
  }

  /** `watch` names a cluster that isn't tracked yet. */
  trackingOf(main: LocalSession, watch = ""): Tracking {
    return this.trackings.get(main) ?? startTracking(watch, this.options.accepted);
  }

  backgroundOf(named: LocalSession): Background {
    return backgroundOf(this.trackingOf(named));
  }

  failedReadersOf(named: LocalSession): Pick<LocalSession, "pool" | "problem">[] {
    return this.failedSpares.filter(({ guest }) => guest === named);
  }

  get requiresWan(): boolean {
    return this.options.requiresWan === true;
  }

  get readsOtherDatacenters(): boolean {
    return this.options.otherClients !== undefined;
  }

  get isOnePool(): boolean {
    return this.options.isOnePool === true;
  }

  get namedAs(): "oneCommand" | "oneCluster" {
    const { isOneCluster, arePeers, isOnePool } = this.options;
    return isOneCluster || arePeers || isOnePool ? "oneCluster" : "oneCommand";
  }

  wantsFederation({ request }: LocalSession): boolean {
    return this.options.wantsFederation?.(request) === true;
  }

  observeUnlisted(pool: PoolAddress, namedId: string): Promise<LocalSession> {
    const named = this.named.find((session) => session.pool.id === namedId);
    if (named === undefined) return Promise.reject(new Error(`no pool ${namedId}`));

    const { host, port, kind, plane } = pool;
    const poolName = plane === "wan" ? "WAN" : pool.name;
    const own = { poolId: poolName, poolName, kind, plane, seed: { host, port } };
    return Promise.resolve(
      this.start(pool, { ...named.request, ...own, seedMember: undefined, watch: "listOnly" }),
    );
  }

  adopt(session: LocalSession): void {
    this.adopted = [...this.adopted.filter(({ hasEnded }) => !hasEnded), session];
  }

  memoryOf(): undefined {
    return undefined;
  }

  private start(pool: PoolAddress, request: AttachRequest, options: WatchOptions = {}): LocalSession {
    const session = new LocalSession(pool, request, options.attach ?? attachPool, options.keepsTrying);
    session.onChange = () => this.renewSoon();
    this.started = [...this.started.filter(({ hasEnded }) => !hasEnded), session];
    return session;
  }

  private renewSoon(): void {
    if (this.state !== "open") return;
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      void this.watch.renew();
      this.onChange();
    }, RENEW_MS);
  }

  /** Servers that need TLS tell a guest nothing. An API that the user has named elsewhere may. */
  private async addSpareApi(): Promise<void> {
    const guest = this.named.find((session) => session.view !== undefined);
    const view = guest?.view;
    const product = view && productThatMayNeedTls(view);
    if (guest === undefined || view === undefined || product === undefined) return;

    for (const spare of this.access.spareApis.filter((each) => (each.product ?? product) === product)) {
      const request = await spareRequest(this.access, spare, view);
      if (!request.ok) {
        this.notes.push(request.error);
        continue;
      }

      const api = this.start(addressOfRequest(request.value), { ...request.value, watch: "besideGossip" });
      await api.settled();
      if (api.view !== undefined && isProvenApiOf(view, api.view)) return void this.spares.push(api);

      const message = t`Nothing shows that it belongs to this cluster.`;
      const { pool, problem = { kind: "refused", message, advice: NAME_THE_API } } = api;
      if (isServerHost(view, pool.host)) this.failedSpares.push({ guest, pool, problem });
      else
        this.notes.push(t`${pool.name} didn't say who leads: ${problem.message} ${problem.advice}`.trimEnd());
      await api.end();
    }
  }
}
