/** Where a watcher sends what it finds: its webhooks, and the server for metrics. */
import { fail, ok, type Result } from "../../base/result.ts";
import { warn } from "../../io/log.ts";
import { parseReceivers, type Receiver, type WebhookOptions } from "./receivers.ts";
import { parseMetricsAddress, PoolMetrics } from "./poolMetrics.ts";

export interface OutputOptions extends WebhookOptions {
  /** Address to serve metrics at, as `parseMetricsAddress` reads it. */
  readonly metrics?: string;
  /** Whether to serve series for each member too. */
  readonly metricsMembers?: boolean;
}

export interface Outputs {
  readonly metrics: PoolMetrics | undefined;
  readonly webhooks: readonly Receiver[];
}

export function wrongOutputs({ metrics, metricsMembers, clusterName }: OutputOptions): string | undefined {
  if (metricsMembers === true && metrics === undefined) return "--metrics-members needs --metrics";
  return clusterName?.trim() === "" ? "--cluster-name is empty" : undefined;
}

/** The caller must end the metrics. */
export async function openOutputs(options: OutputOptions): Promise<Result<Outputs, string>> {
  const webhooks = parseReceivers(options);
  if (!webhooks.ok) return webhooks;
  if (options.metrics === undefined) return ok({ metrics: undefined, webhooks: webhooks.value });

  const address = parseMetricsAddress(options.metrics);
  if (!address.ok) return fail(`--metrics: ${address.error}`);
  const metrics = new PoolMetrics(options.metricsMembers === true);
  const url = await metrics.serve(address.value);
  if (!url.ok) return url;

  warn(`metrics at ${url.value}`);
  if (address.value.isOpen)
    warn("anyone who can reach that address can read the names of pools and datacenters, without a login");
  return ok({ metrics, webhooks: webhooks.value });
}
