/** Feeds a watched cluster to browser pages: a snapshot on request, then what changes. */
import { assert } from "../../../base/assert.ts";
import { poolTitle, PRODUCTS } from "../../../base/products.ts";
import { ok, type Result } from "../../../base/result.ts";
import { preflightReport } from "../../../io/network/attach.ts";
import { makeReport } from "../../../judge/makeReport.ts";
import { federationName } from "../../../view/cluster/clusterDatacenters.ts";
import { namedIn } from "../../../observe/cluster/session.ts";
import { PoolMirror, type PoolUpdate } from "../../../view/pool/poolMirror.ts";
import { poolStatus, type PoolStatus } from "../../../incidents/poolStatus.ts";
import type { PoolInfo, PoolView } from "../../../view/pool/poolView.ts";
import { answerRequest, encodePush } from "../../../../webview/channel.ts";
import { FederationFeed } from "../../../../webview/feeds/federationFeed.ts";
import { StatusFeed } from "../../../../webview/feeds/statusFeed.ts";
import type { Push } from "../../../../webview/protocol.ts";
import type { PoolWords } from "../../input/accessArguments.ts";
import type { LocalSession } from "../../input/localSession.ts";
import type { ReadCluster } from "../../input/readCluster.ts";
import type { WatchedCluster } from "../../input/watchedCluster.ts";
import { pageHandlers, type DashboardPool } from "./pageHandlers.ts";
import { servePages, type PageServer } from "./pageServer.ts";

/** How often the other pools and the statuses are sent, ms. */
const CLUSTER_MS = 1_000;

export class PoolPages {
  private readonly mirror = new PoolMirror();
  private readonly info: PoolInfo;
  private federation = new FederationFeed();
  private statusFeed = new StatusFeed();
  private server: PageServer | undefined;
  private timer: NodeJS.Timeout | undefined;

  /** `main` has answered. `wordsFor` gives the arguments by which commands reach a pool. */
  constructor(
    private readonly cluster: WatchedCluster,
    private readonly main: LocalSession,
    private readonly wordsFor: (session: LocalSession) => PoolWords,
  ) {
    this.info = shownInfo(this.poolOf().view);
  }

  /** Returns the address; the error says why the page cannot be served. */
  async serve(port: number): Promise<Result<string, string>> {
    const { cluster, main } = this;
    const handlers = pageHandlers({
      poolOf: (id) => this.poolOf(id),
      readers: () => [main, ...cluster.named].flatMap(({ reader }) => reader ?? []),
      cluster: () => this.readCluster(),
      acceptCommand: () => cluster.state?.acceptCommand,
      sendSnapshot: () => this.sendSnapshot(),
      history: () => {
        const read = cluster.state?.historyToShow() ?? ok(null);
        return read.ok ? Promise.resolve(read.value) : Promise.reject(new Error(read.error));
      },
    });
    const served = await servePages(port, (this.statuses()[0] ?? this.info).name, async (message) =>
      typedJson(await answerRequest(handlers, message)),
    );
    if (!served.ok) return served;

    this.server = served.value;
    main.subscribe({ handle: (update) => this.forward(update) });
    this.timer = setInterval(() => this.sendCluster(), CLUSTER_MS);
    return ok(served.value.url);
  }

  /** The caller still has to end the watch. */
  async end(): Promise<void> {
    const { server } = this;
    this.server = undefined;
    clearInterval(this.timer);
    await server?.end();
  }

  private sessionOf(id: string): LocalSession | undefined {
    return this.cluster.list().find(({ view }) => view?.info.id === id);
  }

  private poolOf(id?: string): DashboardPool {
    const session = id === undefined ? this.main : this.sessionOf(id);
    assert(session?.view !== undefined, "this pool is no longer read");
    return { view: session.view, words: this.wordsFor(session) };
  }

  private readCluster(): ReadCluster {
    const found = this.cluster.watch
      .clusters()
      .find(({ main, parts }) => [main, ...parts].includes(this.main));
    assert(found?.whole !== undefined, "this cluster is no longer read");
    return { whole: found.whole, report: makeReport(found.readings) };
  }

  private push(message: Push): void {
    this.server?.post(typedJson({ kind: "push", push: encodePush(message) }));
  }

  private forward(received: PoolUpdate): void {
    const update = this.mirror.handle(received);
    if (update?.kind === "view") this.sendSnapshot();
    else if (update !== undefined) this.push(update);
  }

  private sendSnapshot(): void {
    const { events, vitals } = this.mirror;
    const view = { ...this.poolOf().view, info: this.info };
    this.push({ kind: "snapshot", view, log: events.log(), vitals });

    this.federation = new FederationFeed();
    this.statusFeed = new StatusFeed();
    this.sendCluster();
  }

  private sendCluster(): void {
    const pools = this.statuses();
    const parts = pools.filter(({ partOf }) => partOf === this.info.id);
    const views = parts.flatMap(({ id }) => this.sessionOf(id)?.view ?? []);

    const changes = this.federation.next(views, Date.now(), (id) => this.sessionOf(id)?.mirror);
    for (const push of [changes, this.statusFeed.next(pools)]) if (push !== undefined) this.push(push);
  }

  private statuses(): PoolStatus[] {
    const { monitor, watch, named } = this.cluster;
    const clusters = monitor.judge();
    monitor.follow(clusters);
    this.cluster.save([named]);

    return clusters.flatMap((cluster) => {
      const sessions = [cluster.main, ...cluster.parts];
      // A gossip address that answers late doesn't take over the pages that are open.
      const main = sessions.includes(this.main) ? this.main : cluster.main;
      const parts = sessions.filter((session) => session !== main);

      const { whole } = cluster;
      const name = main === this.main ? ((whole && federationName(whole)) ?? this.info.name) : main.pool.name;
      const incidents = monitor.incidentsOf(cluster);
      return sessions.map((session) => {
        const story = session === main ? monitor.memory.stories.entriesOf(namedIn(cluster).pool.id) : [];
        return poolStatus(
          { ...watch.titleOf(session, { ...cluster, main, parts }), name, address: "", story, incidents },
          whole,
          monitor.shownReportOf(cluster),
        );
      });
    });
  }
}

/** Names the pool after the datacenter of the agent that answered: `dc1 LAN`. */
function shownInfo(view: PoolView): PoolInfo {
  const { datacenters, kind, plane } = preflightReport(view);
  const own = datacenters[0]?.name ?? "";
  const name = own === "" ? `${PRODUCTS[kind].name} at ${view.info.name}` : poolTitle(own, kind, "lan");
  return { ...view.info, name: plane === "wan" ? "WAN" : name, kind };
}

/** Writes typed arrays as `{"$typed":"Uint32Array","base64":"…"}`, for `webview/browser/typedJson.ts`. */
export function typedJson(message: unknown): string {
  return JSON.stringify(message, (_key, value: unknown) => {
    if (!ArrayBuffer.isView(value)) return value;
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return { $typed: value.constructor.name, base64: bytes.toString("base64") };
  });
}
