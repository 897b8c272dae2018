/** One cluster of a dashboard. It is watched and paged for as by `observe`, and waits for no other cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { apiFlagsOf } from "../../../io/network/access/apiAccess.ts";
import {
  parseClusterAccess,
  requestsOf,
  type ClusterAccess,
} from "../../../io/network/access/clusterAccess.ts";
import type { NameComparison } from "../../../observe/cluster/nameComparison.ts";
import { ClusterFolder } from "../../../service/state/clusterFolder.ts";
import { RETRY_MS, type Attacher } from "../../../service/watch/localSession.ts";
import {
  oneCluster,
  type ClusterArguments,
  type NamedCluster,
} from "../../../service/watch/namedClusters.ts";
import { otherDatacenters } from "../../../service/watch/otherDatacenters.ts";
import { WatchedCluster } from "../../../service/watch/watchedCluster.ts";
import { warn } from "../../../io/log.ts";
import type { CommandProblem } from "../../terminal.ts";
import { ObserveRun, type ObserveOptions } from "../observe/observation.ts";
import type { Outputs } from "../../../service/alerts/outputs.ts";
import { requestedPools, type RequestedPool } from "../../../service/watch/requestedPools.ts";
import { incidentLink, type PageAddress } from "../../../service/http/pageAddress.ts";

export type ClusterOptions = Omit<ObserveOptions, "format">;
type LinkedReceivers = Outputs & Pick<PageAddress, "publicUrl">;

/** All that runs for a cluster. */
export interface Watch extends ClusterArguments<ClusterOptions> {
  readonly cluster: WatchedCluster;
  readonly run: ObserveRun;
}

interface Reachable extends ClusterArguments<ClusterOptions> {
  readonly access: ClusterAccess;
}

export class ServedCluster {
  /** Undefined until each address has answered or failed. */
  watch: Watch | undefined;
  private readonly ended = new AbortController();
  private starting: Promise<void> | undefined;

  /** Addresses that were typed must answer, unless the process is to page: a refusal is most likely a mistake. */
  static async atAddresses(
    addresses: readonly string[],
    options: ClusterOptions,
    receivers: LinkedReceivers,
  ): Promise<Result<ServedCluster, CommandProblem>> {
    const reachable = await reach(ok({ addresses, options }));
    if (!reachable.ok) return fail({ code: 2, text: reachable.error });

    const name = options.clusterName ?? givenPools(addresses, options)[0]?.name ?? "";
    const served = new ServedCluster(name, receivers);
    const problem = refusalOf(await served.open(reachable.value));
    if (problem === undefined) return ok(served);
    await served.end();
    return fail(problem);
  }

  static named(
    entry: NamedCluster<ClusterOptions>,
    typed: ClusterOptions,
    receivers: LinkedReceivers,
    names: NameComparison,
  ): ServedCluster {
    return new ServedCluster(entry.name, receivers, { given: entry.given, typed, names });
  }

  private constructor(
    readonly name: string,
    private readonly receivers: LinkedReceivers,
    private readonly entry?: Pick<NamedCluster<ClusterOptions>, "given"> & {
      readonly typed: ClusterOptions;
      readonly names: NameComparison;
    },
  ) {}

  start(): void {
    if (this.entry !== undefined) this.starting = this.openEntry(this.entry.given, this.entry.typed);
  }

  async end(): Promise<void> {
    this.ended.abort();
    await this.close();
    await this.starting;
    await this.close();
  }

  /** A bad entry is watched like an address that refuses, so it gets its row and its alarm. It is read again and again. */
  private async openEntry(
    given: NamedCluster<ClusterOptions>["given"],
    typed: ClusterOptions,
  ): Promise<void> {
    const { name } = this;
    const { signal } = this.ended;
    let reachable = await reach(given);

    while (!reachable.ok && !signal.aborted) {
      const problem = { kind: "refused", message: `${reachable.error}.`, advice: "" } as const;
      const options = { ...typed, clusterName: typed.clusterName ?? name };
      await this.open({ addresses: [name], options, access: nowhere(name) }, () =>
        Promise.resolve(fail(problem)),
      );

      const fault = reachable.error;
      while (!reachable.ok && reachable.error === fault && !signal.aborted) {
        await sleep(RETRY_MS, undefined, { signal }).catch(() => undefined);
        reachable = await reach(await this.readEntry(typed));
      }
      await this.close();
    }
    if (reachable.ok && !signal.aborted) await this.open(reachable.value);
  }

  private async readEntry(typed: ClusterOptions): Promise<NamedCluster<ClusterOptions>["given"]> {
    const given = await oneCluster([this.name], { ...typed, all: false });
    return given.ok && given.value.options.named === undefined
      ? fail(t`${this.name} has no entry any more`)
      : given;
  }

  private async open({ addresses, options, access }: Reachable, attach?: Attacher): Promise<Watch> {
    const given = givenPools(addresses, options);
    for (const { name } of given) this.receivers.metrics?.add(name);

    const cluster = await WatchedCluster.open(access, {
      isOneCluster: true,
      state: ClusterFolder.open(requestsOf(access), "watcher", options),
      accepted: options.accept,
      ...otherDatacenters(access, options.federation),
      requiresWan: options.federation === true,
      keepsTrying: true,
      names: this.entry?.names,
      ...(attach && { attach }),
    });
    for (const note of cluster.notes) warn(note);

    const run = new ObserveRun(cluster, given, { ...options, format: "text", hasPage: true }, this.linked());
    cluster.onChange = () => run.renew();
    run.renew();
    return (this.watch = { addresses, options, cluster, run });
  }

  private async close(): Promise<void> {
    const { watch } = this;
    this.watch = undefined;
    watch?.run.end();
    await watch?.cluster.end();
  }

  private linked(): Outputs {
    const { webhooks, publicUrl } = this.receivers;
    return {
      ...this.receivers,
      webhooks: webhooks.map((receiver) => ({
        ...receiver,
        send: (alarm) =>
          receiver.send({
            ...alarm,
            link: publicUrl && incidentLink(publicUrl, this.name, alarm.incident?.id),
          }),
      })),
    };
  }
}

async function reach(given: NamedCluster<ClusterOptions>["given"]): Promise<Result<Reachable, string>> {
  if (!given.ok) return given;
  const access = await parseClusterAccess(given.value.addresses, given.value.options);
  return access.ok ? ok({ ...given.value, access: access.value }) : access;
}

function givenPools(
  addresses: readonly string[],
  { http, rpc, kube, named }: ClusterOptions,
): RequestedPool[] {
  return requestedPools(addresses, kube === undefined ? apiFlagsOf({ http, rpc }) : [{ kube }], named?.name);
}

function refusalOf({ cluster, options }: Watch): CommandProblem | undefined {
  const [shown, another] = cluster.watch.clusters();
  const isAwaited =
    (options.webhook ?? options.metrics) !== undefined && cluster.given.some(({ isRetrying }) => isRetrying);
  if (shown?.whole === undefined && !isAwaited) return { code: 1, text: t`no address has answered` };
  if (another === undefined) return undefined;
  return {
    code: 2,
    text: t`these addresses are of different clusters. Name each with \`lanekeeper connect\`, and give the names`,
  };
}

/** Stands in for the addresses of a bad entry. Nothing is sent there. */
function nowhere(name: string): ClusterAccess {
  return {
    targets: [{ address: name, kind: "serf", seed: { host: name, port: 0 }, keys: [], label: "" }],
    raftApis: [],
    ranges: [],
    via: undefined,
    plane: "lan",
    asksServers: false,
    environment: "unknown",
  };
}
