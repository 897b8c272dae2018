/** One cluster of the service. It runs as under `observe`, and waits for no other cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import { t } from "../base/message.ts";
import { fail, ok, type Result } from "../base/result.ts";
import { apiFlagsOf } from "../io/network/access/apiAccess.ts";
import { parseClusterAccess, type ClusterAccess } from "../io/network/access/clusterAccess.ts";
import type { NameComparison } from "../observe/cluster/nameComparison.ts";
import { isMerge } from "../view/kinds/findingKinds.ts";
import type { Outputs } from "./alerts/outputs.ts";
import { WatchRun, type RunOptions } from "./watchRun.ts";
import { incidentLink } from "./http/pageAddress.ts";
import type { ClusterArguments, NamedCluster } from "./watch/namedClusters.ts";
import type { Attacher } from "./watch/poolConnection.ts";
import { requestedPools, type RequestedPool } from "./watch/requestedPools.ts";

/** What all clusters of a service share. */
export interface ServiceContext {
  readonly outputs: Outputs;
  readonly publicUrl: URL | undefined;
  readonly names: NameComparison;
  /** Called before a run starts, so that the command can print what it finds. */
  onRun(run: WatchRun): void;
}

interface Reachable extends ClusterArguments<RunOptions> {
  readonly access: ClusterAccess;
}

/** How often the files that a bad entry names are read again. */
const RETRY_MS = 5_000;
/** `connect` may save an entry before its token file exists, and prints the command that writes it. This leaves time for that. */
const NEW_ENTRY_MS = 60_000;

export class ServedCluster {
  /** Undefined until each address has answered or failed. */
  run: WatchRun | undefined;
  /** Why the entry can't be used. */
  fault: string | undefined;
  private readonly ended = new AbortController();
  private starting: Promise<void> | undefined;

  /** Addresses that were typed must answer, unless the process is to alert: a refusal is most likely a mistake. */
  static async atAddresses(
    addresses: readonly string[],
    options: RunOptions,
    context: ServiceContext,
  ): Promise<Result<ServedCluster, { code: 1 | 2; text: string }>> {
    const reachable = await reach(ok({ addresses, options }));
    if (!reachable.ok) return fail({ code: 2, text: reachable.error });

    const name = options.clusterName ?? givenPools(addresses, options)[0]?.name ?? "";
    const served = new ServedCluster(name, context);
    const problem = refusalOf(await served.open(reachable.value));
    if (problem === undefined) return ok(served);
    await served.end();
    return fail(problem);
  }

  constructor(
    readonly name: string,
    private readonly context: ServiceContext,
  ) {}

  /** Watches the cluster of an entry. `typed` are the command's own options. `isNew`: the entry has just been saved. */
  start(given: NamedCluster<RunOptions>["given"], typed: RunOptions, isNew: boolean): void {
    this.starting = this.openEntry(given, typed, Date.now() + (isNew ? NEW_ENTRY_MS : 0));
  }

  async end(): Promise<void> {
    this.ended.abort();
    await this.close();
    await this.starting;
    await this.close();
  }

  /** From `alertAtMs` on, a bad entry is watched like an address that refuses, so that it alerts. */
  private async openEntry(
    given: NamedCluster<RunOptions>["given"],
    typed: RunOptions,
    alertAtMs: number,
  ): Promise<void> {
    const { signal } = this.ended;
    while (!signal.aborted) {
      const reachable = await reach(given);
      if (reachable.ok || reachable.error !== this.fault) await this.close();
      this.fault = reachable.ok ? undefined : reachable.error;
      if (reachable.ok) {
        await this.open(reachable.value);
        return;
      }

      if (this.run === undefined && Date.now() >= alertAtMs) await this.openRefusing(reachable.error, typed);
      await sleep(RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  private async openRefusing(fault: string, typed: RunOptions): Promise<void> {
    const { name } = this;
    const problem = { kind: "refused", message: `${fault}.`, advice: "" } as const;
    const options = { ...typed, clusterName: typed.clusterName ?? name };
    await this.open({ addresses: [name], options, access: nowhere(name) }, () =>
      Promise.resolve(fail(problem)),
    );
  }

  private async open({ addresses, options, access }: Reachable, attach?: Attacher): Promise<WatchRun> {
    const run = await WatchRun.open({
      access,
      pools: givenPools(addresses, options),
      options,
      outputs: this.outputsWithLinks(),
      names: this.context.names,
      isOneCluster: true,
      keepsTrying: true,
      ...(attach && { attach }),
    });
    this.context.onRun(run);
    run.start();
    return (this.run = run);
  }

  private async close(): Promise<void> {
    const { run } = this;
    this.run = undefined;
    run?.removeMetrics();
    await run?.end();
  }

  private outputsWithLinks(): Outputs {
    const { outputs, publicUrl } = this.context;
    return {
      ...outputs,
      webhooks: outputs.webhooks.map((receiver) => ({
        ...receiver,
        send: (alert) =>
          receiver.send({
            ...alert,
            link: publicUrl && incidentLink(publicUrl, this.name, alert.incident?.id),
          }),
      })),
    };
  }
}

async function reach(given: NamedCluster<RunOptions>["given"]): Promise<Result<Reachable, string>> {
  if (!given.ok) return given;
  const access = await parseClusterAccess(given.value.addresses, given.value.options);
  return access.ok ? ok({ ...given.value, access: access.value }) : access;
}

function givenPools(addresses: readonly string[], { http, rpc, kube, named }: RunOptions): RequestedPool[] {
  return requestedPools(addresses, kube === undefined ? apiFlagsOf({ http, rpc }) : [{ kube }], named?.name);
}

function refusalOf(run: WatchRun): { code: 1 | 2; text: string } | undefined {
  const { cluster, options } = run;
  const [shown, another] = run.clusters();
  const isAwaited =
    (options.webhook ?? options.metrics) !== undefined && cluster.given.some(({ isRetrying }) => isRetrying);
  if (shown?.whole === undefined && !isAwaited) return { code: 1, text: t`no address has answered` };
  // The two sides of a merge stay apart, so that they can be compared.
  if (another === undefined || another.compared?.some(isMerge)) return undefined;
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
