/** Turns the arguments of `observe` into watches: one for each name, or one for all addresses. */
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { apiFlagsOf, apiOf, type RepeatedApis } from "../../../io/network/access/apiAccess.ts";
import type { AgentLocation } from "../../../io/network/access/clusterAccess.ts";
import { namedClusters, type ClusterArguments } from "../../../service/watch/namedClusters.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import type { CommandProblem } from "../../terminal.ts";
import { kubeFlagsOf } from "./kubePools.ts";
import type { ObserveOptions } from "./observation.ts";
import { requestedPools, type RequestedPool } from "../../../service/watch/requestedPools.ts";

/** The options as they are typed, for all pools. */
export interface GivenOptions extends Omit<ObserveOptions, "http" | "rpc" | "kube">, RepeatedApis {
  readonly kube?: string | readonly string[];
  readonly clustersFile?: string;
}

export interface GivenCluster {
  /** For `parseClusterAccess`. `pools` has one entry for each. */
  readonly places: readonly AgentLocation[];
  readonly pools: readonly RequestedPool[];
  readonly options: ObserveOptions;
}

export async function givenClusters(
  words: readonly string[],
  typed: GivenOptions,
): Promise<Result<GivenCluster[], CommandProblem>> {
  const named = await namedClusters(words, typed);
  if (!named.ok) return fail({ code: 2, text: named.error });
  const isOneOfSeveral = named.value.length > 1;
  if (isOneOfSeveral && (typed.clusterName ?? typed.accept ?? typed.record ?? typed.yesJoin) !== undefined)
    return fail({
      code: 2,
      text: t`--cluster-name, --accept, --record and --yes-join are for one cluster, so give one name`,
    });

  if (named.value.length === 0) {
    const options = typed.webhookTest === true ? typed : await withDefaultPool(words, typed);
    const cluster = await withPools({ addresses: words, options });
    return cluster.ok ? ok([cluster.value]) : cluster;
  }

  const clusters: GivenCluster[] = [];
  for (const { given } of named.value) {
    if (!given.ok) return fail({ code: 2, text: given.error });
    const { addresses, options } = given.value;
    const gossip = addresses.filter((address) => apiOf(address) === undefined);
    const cluster = await withPools({
      addresses: typed.attach === "member" && gossip.length > 0 ? gossip : addresses,
      options: { ...options, isOneOfSeveral },
    });
    if (!cluster.ok) return cluster;
    clusters.push(cluster.value);
  }
  return ok(clusters);
}

async function withPools({
  addresses,
  options: { http, rpc, kube, ...options },
}: ClusterArguments<GivenOptions>): Promise<Result<GivenCluster, CommandProblem>> {
  const flagged = apiFlagsOf({ http, rpc });
  if (kube !== undefined && flagged.length + addresses.length > 0)
    return fail({ code: 2, text: "give addresses, or --kube: one way at a time" });
  const apis = kube === undefined ? ok(flagged) : await kubeFlagsOf([kube].flat(), options);
  if (!apis.ok) return apis;

  const pools = requestedPools(
    addresses,
    apis.value,
    apis.value.length > 1 ? undefined : options.named?.name,
  );
  return ok({ places: [...addresses, ...apis.value], pools, options });
}
