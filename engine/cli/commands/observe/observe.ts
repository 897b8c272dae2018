/**
 * `lanekeeper observe NAME`, `HOST:PORT`, `--http`, `--rpc`: prints the members of a live pool, once or as they change.
 * Adds nobody to it.
 */
import {
  parseClusterAccess,
  requestsOf,
  type ClusterAccess,
} from "../../../io/network/access/clusterAccess.ts";
import { NameComparison } from "../../../observe/cluster/nameComparison.ts";
import { ClusterFolder } from "../../../service/state/clusterFolder.ts";
import { hasOpenRunbook } from "../../../service/advice/openRunbook.ts";
import { otherDatacenters } from "../../../service/watch/otherDatacenters.ts";
import { whileReading } from "../../input/waiting.ts";
import { WatchedCluster } from "../../../service/watch/watchedCluster.ts";
import { streams, warn } from "../../../io/log.ts";
import { exitWith } from "../../terminal.ts";
import { sendTestAlert } from "./webhookTest.ts";
import { givenClusters, type GivenCluster, type GivenOptions } from "./givenClusters.ts";
import { joinPool } from "./joining.ts";
import { ObserveRun, worstObserveCode, type ObserveOptions } from "./observation.ts";
import { openOutputs, wrongOutputs, type Outputs } from "../../../service/alerts/outputs.ts";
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

  const receivers = await openOutputs(typed, words);
  if (!receivers.ok) return exitWith(2, receivers.error);

  const { metrics } = receivers.value;
  for (const { name } of clusters.flatMap(({ pools }) => pools)) metrics?.add(name);
  try {
    return await observeAll(clusters, receivers.value, stopped);
  } finally {
    await receivers.value.end();
  }
}

async function observeAll(
  clusters: readonly GivenCluster[],
  receivers: Outputs,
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
    reachable.map(async (given) => ({ given, watched: await open(given.access, given.options, names) })),
  );
  return worstObserveCode(
    await Promise.all(opened.map(({ given, watched }) => observe(watched, given, receivers, stopped))),
  );
}

function open(
  access: ClusterAccess,
  options: ObserveOptions,
  names: NameComparison,
): Promise<WatchedCluster> {
  const isJoining = options.attach === "member";
  return whileReading(access, () =>
    WatchedCluster.open(access, {
      ...otherDatacenters(access, options.federation),
      isOneLook: options.once === true,
      accepted: options.accept,
      state: ClusterFolder.open(requestsOf(access), options.once === true ? "check" : "watcher", options),
      requiresWan: options.federation === true,
      isOnePool: options.onePool === true,
      isOneCluster:
        options.named !== undefined && access.targets.every(({ api }) => api?.kind !== "kubernetes"),
      names,
      keepsTrying: !isJoining && (options.metrics ?? options.webhook) !== undefined,
      ...(isJoining && { attach: (request) => joinPool(request, options) }),
    }),
  );
}

/** Ends the cluster's watch. */
async function observe(
  cluster: WatchedCluster,
  { pools, options }: GivenCluster,
  receivers: Outputs,
  stopped: Promise<void>,
): Promise<number> {
  try {
    for (const note of cluster.notes) warn(note);
    if (options.once === true && cluster.state?.taken !== undefined) warn(cluster.state.taken);
    const observation = new ObserveRun(
      cluster,
      pools,
      { ...options, hasOpenRunbook: await hasOpenRunbook() },
      receivers,
    );
    observation.renew();
    if (!observation.isAlive) return observation.end();

    if (streams().stderr.isTTY === true)
      warn("watching for changes until you press Ctrl-C; --once exits here");
    await new Promise<void>((resolve) => {
      void stopped.then(resolve);
      cluster.onChange = () => {
        observation.renew();
        if (!observation.isAlive) resolve();
      };
    });
    return observation.end();
  } finally {
    await cluster.end();
  }
}

function wrongUse(given: readonly RequestedPool[], options: ObserveOptions): string | undefined {
  if (new Set(given.map(({ name }) => name)).size < given.length) return "the same address is given twice";
  if (options.attach !== "member" && options.yesJoin !== undefined) return "--yes-join needs --attach member";
  if (options.metrics !== undefined && options.once === true)
    return "--metrics needs a pool that is observed continuously; leave out --once";
  if (options.webhook !== undefined && options.once === true)
    return "--webhook is called while a pool is observed; with --once, use the exit code";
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
