/** The team's service: one process that watches clusters, alerts for them, and serves their pages to browsers. */
import { once } from "node:events";
import { ok, type Result } from "../base/result.ts";
import { readBrowserPage } from "./http/browserPage.ts";
import type { Login } from "./http/login.ts";
import { OpenPages } from "./http/openPages.ts";
import type { PageAddress } from "./http/pageAddress.ts";
import { servePages } from "./http/pageServer.ts";
import type { ServedCluster, ServiceContext } from "./servedCluster.ts";

/** What the service watches: the entries of `clusters.yaml`, or one cluster at addresses. */
export interface Served {
  readonly clusters: readonly ServedCluster[];
  /** Watches until `signal` aborts, and then ends the clusters. */
  watch(signal: AbortSignal): Promise<void>;
}

export interface PageOptions {
  readonly address: PageAddress;
  readonly login: Login;
  readonly onListening: (port: number) => void;
}

/** For a cluster at addresses, which runs already. */
export function servedAlone(cluster: ServedCluster): Served {
  return { clusters: [cluster], watch: (signal) => once(signal, "abort").then(() => cluster.end()) };
}

/** Runs until `stopped` resolves. Fails if it can't listen. */
export async function runService(
  served: Served,
  { address, login, onListening }: PageOptions,
  context: ServiceContext,
  stopped: Promise<void>,
): Promise<Result<void, string>> {
  const server = await servePages(
    address,
    login,
    new OpenPages(served.clusters, context.outputs.watchdog, stopped),
    readBrowserPage,
  );
  if (!server.ok) {
    await Promise.all(served.clusters.map((cluster) => cluster.end()));
    return server;
  }

  const ended = new AbortController();
  const watching = served.watch(ended.signal);
  void stopped.then(() => ended.abort());
  try {
    onListening(server.value.port);
    await watching;
    return ok(undefined);
  } finally {
    await server.value.end();
  }
}
