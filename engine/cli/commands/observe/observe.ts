/**
 * `lanekeeper observe NAME`, `HOST:PORT`, `--http`, `--rpc`: prints the members of a live pool, once or as they change.
 * Adds nobody to it.
 */
import { parseClusterAccess, type ClusterAccess } from "../../../io/network/access/clusterAccess.ts";
import { NameComparison } from "../../../observe/cluster/nameComparison.ts";
import { runbookHints } from "../../../service/advice/openRunbook.ts";
import { whileReading } from "../../input/waiting.ts";
import { WatchRun } from "../../../service/watchRun.ts";
import { streams, warn } from "../../../io/log.ts";
import { exitWith } from "../../terminal.ts";
import { sendTestAlert } from "./webhookTest.ts";
import { givenClusters, type GivenCluster, type GivenOptions } from "./givenClusters.ts";
import { joinPool } from "./joining.ts";
import { ObserveOutput, worstObserveCode, type ObserveOptions } from "./observation.ts";
import { openOutputs, wrongOutputs, type Outputs } from "../../../service/alerts/outputs.ts";
import { whereAlertsGo } from "../../../service/alerts/receivers.ts";
import type { RequestedPool } from "../../../service/watch/requestedPools.ts";

/**
 * Returns 0 if all pools were read, 1 if not, 2 for wrong use, and with `--once` the codes of `toObserveCode`. Without
 * `--once` it runs until `stopped` resolves.
 */
export async function runObserve(
  words: readonly string[],
  typed: GivenOptions,
  stopped: Promise<void>,
): Promise<number> {
  const given = await givenClusters(words, typed);
  if (!given.ok) return exitWith(given.error.code, given.error.text);
  const clusters = given.value;

  const misuses = clusters.map(({ pools, options }) => wrongUse(pools, options) ?? wrongFederation(options));
  const misuse = wrongOutputs(typed) ?? misuses.find((each) => each !== undefined);
  if (misuse !== undefined) return exitWith(2, misuse);
  if (typed.webhookTest === true) return sendTestAlert(clusters[0]?.options ?? typed);

  const outputs = await openOutputs(typed, words);
  if (!outputs.ok) return exitWith(2, outputs.error);
  // Whoever only looks at a pool expects no alerts.
  const expectsAlerts =
    typed.webhook ?? (typed.once === true ? undefined : process.env["LANEKEEPER_WEBHOOK"]);
  if (expectsAlerts) warn(whereAlertsGo(outputs.value.webhooks));
  try {
    return await observeAll(clusters, outputs.value, stopped);
  } finally {
    await outputs.value.end();
  }
}

async function observeAll(
  clusters: readonly GivenCluster[],
  outputs: Outputs,
  stopped: Promise<void>,
): Promise<number> {
  const reachable: (GivenCluster & { access: ClusterAccess })[] = [];
  for (const cluster of clusters) {
    const access = await parseClusterAccess(cluster.places, cluster.options);
    if (!access.ok) return exitWith(2, access.error);
    reachable.push({ ...cluster, access: access.value });
  }

  // All are read before the first is shown: one that looks fine by itself may be the same pool as the next.
  const names = new NameComparison();
  const opened = await Promise.all(
    reachable.map(async (given) => ({ run: await open(given, outputs, names), options: given.options })),
  );
  return worstObserveCode(
    await Promise.all(opened.map(({ run, options }) => observe(run, options, stopped))),
  );
}

function open(
  { access, pools, options }: GivenCluster & { access: ClusterAccess },
  outputs: Outputs,
  names: NameComparison,
): Promise<WatchRun> {
  const isJoining = options.attach === "member";
  return whileReading(access, () =>
    WatchRun.open({
      ...{ access, pools, options, outputs, names },
      isOneCluster: options.named !== undefined,
      keepsTrying: !isJoining && (options.metrics ?? options.webhook ?? options.heartbeat) !== undefined,
      ...(isJoining && { attach: (request) => joinPool(request, options) }),
    }),
  );
}

/** Ends the run. */
async function observe(run: WatchRun, options: ObserveOptions, stopped: Promise<void>): Promise<number> {
  try {
    const observation = new ObserveOutput(run, { ...options, runbookHints: await runbookHints() });
    const nothingLeft = Promise.withResolvers<undefined>();
    run.onChange = () => {
      observation.printNew();
      if (!observation.isAlive) nothingLeft.resolve(undefined);
    };
    run.start();

    if (observation.isAlive && streams().stderr.isTTY === true)
      warn("watching for changes until you press Ctrl-C; --once exits here");
    await Promise.race([stopped, nothingLeft.promise]);
    return observation.end();
  } finally {
    await run.end();
  }
}

function wrongUse(given: readonly RequestedPool[], options: ObserveOptions): string | undefined {
  if (new Set(given.map(({ name }) => name)).size < given.length) return "the same address is given twice";
  if (options.attach !== "member" && options.yesJoin !== undefined) return "--yes-join needs --attach member";
  if (options.metrics !== undefined && options.once === true)
    return "--metrics needs a pool that is observed continuously; leave out --once";
  if (options.webhook !== undefined && options.once === true)
    return "--webhook is called while a pool is observed; with --once, use the exit code";
  if (options.heartbeat !== undefined && options.once === true)
    return "--heartbeat is called while a pool is observed; leave out --once";
  if (options.alarmOn !== undefined && options.once !== true && options.webhook === undefined)
    return "--alarm-on needs --once or --webhook";
  if (options.clusterName !== options.named?.name && (options.webhook ?? options.webhookTest) === undefined)
    return "--cluster-name needs --webhook; for --metrics, give the target a label in Prometheus";

  if (given.length < 2) return undefined;
  if (options.attach === "member") return "--attach member joins one pool, never two";
  return undefined;
}

function wrongFederation(options: ObserveOptions): string | undefined {
  if (options.federation !== true) return undefined;

  if (options.plane === "wan") return "--federation starts from a LAN pool";
  if (options.attach === "member") return "--federation observes as a guest; leave out --attach member";
  return undefined;
}
