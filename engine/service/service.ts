/** The team's service: one process that watches clusters, alerts for them, and serves their pages to browsers. */
import { setTimeout as sleep } from "node:timers/promises";
import { t } from "../base/message.ts";
import { ok, type Result } from "../base/result.ts";
import { warn } from "../io/log.ts";
import type { RunOptions } from "./clusterRun.ts";
import type { Login } from "./http/login.ts";
import { OpenPages } from "./http/openPages.ts";
import type { PageAddress } from "./http/pageAddress.ts";
import { servePages } from "./http/pageServer.ts";
import { ServedCluster, type ServiceContext } from "./servedCluster.ts";
import { namedClusters, type NamedCluster } from "./watch/namedClusters.ts";

export interface ServiceOptions extends RunOptions {
  /** Watch all clusters of `clusters.yaml`, also those that it gains. */
  readonly all?: boolean;
}

/** What the service watches: the entries of `clusters.yaml`, or one cluster at addresses, which has answered already. */
export type ServiceClusters = readonly NamedCluster<ServiceOptions>[] | ServedCluster;

/** How often `clusters.yaml` is read again. */
const READ_FILE_MS = 30_000;

export class Service {
  private readonly clusters: ServedCluster[] = [];

  constructor(
    private readonly options: ServiceOptions,
    private readonly context: ServiceContext,
  ) {}

  /** Runs until `stopped` resolves. Fails if it can't listen. `onListening` gets the port. */
  async run(
    watched: ServiceClusters,
    {
      address,
      login,
      onListening,
    }: { address: PageAddress; login: Login; onListening: (port: number) => void },
    stopped: Promise<void>,
  ): Promise<Result<void, string>> {
    if (watched instanceof ServedCluster) this.clusters.push(watched);
    const server = await servePages(
      address,
      login,
      new OpenPages(this.clusters, this.context.outputs.watchdog, stopped),
    );
    try {
      if (!server.ok) return server;
      if (!(watched instanceof ServedCluster)) for (const entry of watched) this.add(entry);
      onListening(server.value.port);

      await (this.options.all === true ? this.addNewEntries(stopped) : stopped);
      return ok(undefined);
    } finally {
      await Promise.all([server.ok && server.value.end(), ...this.clusters.map((cluster) => cluster.end())]);
    }
  }

  private add({ name, given }: NamedCluster<ServiceOptions>): void {
    const cluster = new ServedCluster(name, this.context);
    this.clusters.push(cluster);
    cluster.start(given, this.options);
  }

  private async addNewEntries(stopped: Promise<void>): Promise<void> {
    const ended = new AbortController();
    void stopped.then(() => ended.abort());

    while (await sleep(READ_FILE_MS, true, { signal: ended.signal }).catch(() => false)) {
      const entries = await namedClusters([], this.options);
      for (const entry of entries.ok ? entries.value : []) {
        if (this.clusters.some(({ name }) => name === entry.name)) continue;
        warn(t`now also watching ${entry.name}`);
        this.add(entry);
      }
    }
  }
}
