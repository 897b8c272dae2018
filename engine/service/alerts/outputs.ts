/** Where a watcher sends what it finds: its webhooks, and the server for metrics. */
import { hostname } from "node:os";
import path from "node:path";
import { fail, ok, type Result } from "../../base/result.ts";
import { systemClock } from "../../io/clock.ts";
import { hashOf, usualClustersFile, usualStateFolder } from "../../io/files/stateFolder.ts";
import { warn } from "../../io/log.ts";
import { isMemoryShort } from "../../io/memory.ts";
import { AlertFiles } from "../state/alertFiles.ts";
import type { StateOptions } from "../state/clusterFolder.ts";
import { parseHeartbeat, parseReceivers, type Receiver, type WebhookOptions } from "./receivers.ts";
import { MemoryWarning } from "./memoryWarning.ts";
import { parseMetricsAddress, PoolMetrics } from "./poolMetrics.ts";
import { TICK_MS, Watchdog } from "./watchdog.ts";

export interface OutputOptions extends WebhookOptions {
  /** Address to serve metrics at, as `parseMetricsAddress` reads it. */
  readonly metrics?: string;
  /** Whether to serve series for each member too. */
  readonly metricsMembers?: boolean;
}

/** What a command watches, besides its words. */
interface Watched extends StateOptions {
  readonly all?: boolean;
  readonly http?: unknown;
  readonly rpc?: unknown;
  readonly kube?: unknown;
}

export interface Outputs {
  readonly metrics: PoolMetrics | undefined;
  readonly webhooks: readonly Receiver[];
  /** Its `alerts` raise and end alerts about the service itself. */
  readonly watchdog: Watchdog;
  end(): Promise<void>;
}

export function wrongOutputs({ metrics, metricsMembers, clusterName }: OutputOptions): string | undefined {
  if (metricsMembers === true && metrics === undefined) return "--metrics-members needs --metrics";
  return clusterName?.trim() === "" ? "--cluster-name is empty" : undefined;
}

/** The caller must end them. `words` are the clusters or addresses that the command was given. */
export async function openOutputs(
  options: OutputOptions & Watched,
  words: readonly string[],
): Promise<Result<Outputs, string>> {
  const parsed = parseReceivers(options);
  if (!parsed.ok) return parsed;
  const webhooks = parsed.value.map((receiver): Receiver => ({
    ...receiver,
    async send(alert) {
      const sent = await receiver.send(alert);
      if (sent.ok) watchdog.deliveredAtMs = Date.now();
      return sent;
    },
  }));
  const heartbeat = parseHeartbeat(options);
  if (!heartbeat.ok) return heartbeat;

  const files = serviceAlertFiles(options, words);
  const watchdog = new Watchdog(webhooks, {
    clock: systemClock,
    warn,
    host: hostname(),
    stores: files,
    heartbeat: heartbeat.value,
  });
  const metrics = await serveMetrics(options, watchdog);
  if (!metrics.ok) {
    files.release();
    return metrics;
  }

  const memory = new MemoryWarning(watchdog.alerts, hostname());
  const tick = (): void => {
    memory.update(isMemoryShort(), systemClock.now());
    watchdog.tick();
    files.flush();
  };
  const timer = setInterval(tick, TICK_MS).unref();

  return ok({
    metrics: metrics.value,
    webhooks,
    watchdog,
    async end() {
      clearInterval(timer);
      files.release();
      await metrics.value?.end();
    },
  });
}

/** Two processes are one service if they were told to watch the same. Others may share its folder and its receivers. */
function serviceAlertFiles(
  { stateDir, all, clustersFile, http, rpc, kube }: Watched,
  words: readonly string[],
): AlertFiles {
  const watched =
    all === true ? path.resolve(clustersFile ?? usualClustersFile()) : [words.toSorted(), http, rpc, kube];
  const folder = path.resolve(stateDir ?? usualStateFolder(), "service");
  return new AlertFiles(folder, () => true, `-${hashOf(JSON.stringify(watched))}`);
}

async function serveMetrics(
  options: OutputOptions,
  watchdog: Watchdog,
): Promise<Result<PoolMetrics | undefined, string>> {
  if (options.metrics === undefined) return ok(undefined);

  const address = parseMetricsAddress(options.metrics);
  if (!address.ok) return fail(`--metrics: ${address.error}`);
  const metrics = new PoolMetrics(options.metricsMembers === true, watchdog);
  const url = await metrics.serve(address.value);
  if (!url.ok) return url;

  warn(`metrics at ${url.value}`);
  if (address.value.isOpen)
    warn("anyone who can reach that address can read the names of pools and datacenters, without a login");
  return ok(metrics);
}
