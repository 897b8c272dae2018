/**
 * `lanekeeper observe HOST:PORT`, `--http`, `--rpc`: prints the members of a live pool, once or as they change.
 * Adds nobody to it.
 */
import { ok } from "../../../base/result.ts";
import { apiFlagsOf, type RepeatedApis } from "../../../io/network/access/apiAccess.ts";
import { parseClusterAccess, requestsOf } from "../../../io/network/access/clusterAccess.ts";
import { ClusterFolder } from "../../input/clusterFolder.ts";
import { hasOpenRunbook } from "../../input/openRunbook.ts";
import { otherDatacenters } from "../../input/otherDatacenters.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import { whileReading } from "../../input/waiting.ts";
import { WatchedCluster } from "../../input/watchedCluster.ts";
import { exitWith, streams, warn } from "../../terminal.ts";
import { sendTestAlarm } from "./alarmReceiver.ts";
import { joinPool } from "./joining.ts";
import { kubeFlagsOf } from "./kubePools.ts";
import { ObserveRun, type ObserveOptions } from "./observation.ts";
import { openReceivers, wrongReceivers, type Receivers } from "./receivers.ts";
import { requestedPools, type RequestedPool } from "./requestedPools.ts";

/** The options as they are typed, for all pools. */
export interface GivenOptions extends Omit<ObserveOptions, "http" | "rpc" | "kube">, RepeatedApis {
  readonly kube?: readonly string[];
}

/**
 * Returns 0 if all pools were read, 1 if not, 2 for wrong use, and with `--once` the codes of `toObserveCode`. Without
 * `--once` it runs until `stopped` resolves.
 */
export async function runObserve(
  addresses: readonly string[],
  typed: GivenOptions,
  stopped: Promise<void>,
): Promise<number> {
  const { http, rpc, kube, ...options } =
    typed.webhookTest === true ? typed : await withDefaultPool(addresses, typed);
  const flagged = apiFlagsOf({ http, rpc });
  if (kube !== undefined && flagged.length + addresses.length > 0)
    return exitWith(2, "give addresses, or --kube: one way at a time");
  const apis = kube === undefined ? ok(flagged) : await kubeFlagsOf(kube, options);
  if (!apis.ok) return exitWith(apis.error.code, apis.error.text);

  const given = requestedPools(addresses, apis.value, options.named?.name);
  const misuse = wrongReceivers(options) ?? wrongUse(given, options) ?? wrongFederation(options);
  if (misuse !== undefined) return exitWith(2, misuse);
  if (options.webhookTest === true) return sendTestAlarm(options);

  const receivers = await openReceivers(options);
  if (!receivers.ok) return exitWith(2, receivers.error);

  const { metrics } = receivers.value;
  for (const { name } of given) metrics?.add(name);
  try {
    return await observe(given, options, receivers.value, stopped);
  } finally {
    await metrics?.end();
  }
}

async function observe(
  given: readonly RequestedPool[],
  options: ObserveOptions,
  receivers: Receivers,
  stopped: Promise<void>,
): Promise<number> {
  const access = await parseClusterAccess(
    given.map(({ name, address, api }) => api ?? address ?? name),
    options,
  );
  if (!access.ok) return exitWith(2, access.error);

  const isJoining = options.attach === "member";
  const cluster = await whileReading(access.value, () =>
    WatchedCluster.open(access.value, {
      ...otherDatacenters(access.value, options.federation),
      isOneLook: options.once === true,
      accepted: options.accept,
      state: ClusterFolder.open(
        requestsOf(access.value),
        options.once === true ? "check" : "watcher",
        options,
      ),
      requiresWan: options.federation === true,
      isOnePool: options.onePool === true,
      keepsTrying: !isJoining && (options.metrics ?? options.webhook) !== undefined,
      ...(isJoining && { attach: (request) => joinPool(request, options) }),
    }),
  );

  try {
    for (const note of cluster.notes) warn(note);
    if (options.once === true && cluster.state?.taken !== undefined) warn(cluster.state.taken);
    const observation = new ObserveRun(
      cluster,
      given,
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
  if (options.clusterName !== undefined && (options.webhook ?? options.webhookTest) === undefined)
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
