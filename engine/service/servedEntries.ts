/** Keeps the service's clusters equal to the entries of `clusters.yaml`, as those are added, changed, renamed and removed. */
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { msg, t } from "../base/message.ts";
import type { Result } from "../base/result.ts";
import { warn } from "../io/log.ts";
import type { ClusterEntry } from "../io/network/access/clusterEntry.ts";
import { endAlertsOf } from "./alerts/removedAlerts.ts";
import type { RunOptions } from "./watchRun.ts";
import { ServedCluster, type ServiceContext } from "./servedCluster.ts";
import { clustersFolder, findStoredCluster, renameStored } from "./state/folderIndex.ts";
import { LastGoodFile } from "./state/lastGoodFile.ts";
import { namedClusters, type NamedCluster } from "./watch/namedClusters.ts";

export interface EntryOptions extends RunOptions {
  /** Watch all clusters of the file, also those that it gains. */
  readonly all?: boolean;
}

type Entry = Result<ClusterEntry, string>;

/** A removal and a broken file count only at their second reading, since an editor may be saving the file. */
const READ_MS = 10_000;

export class ServedEntries {
  /** The pages read this list. */
  readonly clusters: ServedCluster[] = [];
  private readonly file: LastGoodFile;
  /** The entry with which each cluster was started. */
  private readonly started = new Map<string, Entry | undefined>();
  /** The removed clusters whose last messages are on their way. */
  private readonly ending = new Map<
    string,
    { readonly stop: AbortController; readonly done: Promise<void> }
  >();
  private before = { absent: new Set<string>(), isBroken: false };

  /** `names` are the words of the command. */
  constructor(
    private readonly names: readonly string[],
    private readonly options: EntryOptions,
    private readonly context: ServiceContext,
  ) {
    this.file = new LastGoodFile(names, options);
  }

  /** None if the command's words are addresses. */
  read(): Promise<Result<NamedCluster<EntryOptions>[], string>> {
    return namedClusters(this.names, this.options, this.file.read);
  }

  /** Starts the clusters of the first reading, and follows the file until `signal` aborts. */
  async follow(first: readonly NamedCluster<EntryOptions>[], signal: AbortSignal): Promise<void> {
    try {
      await this.apply(first, this.file.fault, false);
      while (await sleep(READ_MS, true, { signal }).catch(() => false)) {
        const read = await this.read();
        if (read.ok) await this.apply(read.value, this.file.fault, true);
        else this.reportFault(read.error);
      }
    } finally {
      await Promise.all(this.clusters.map((cluster) => cluster.end()));
      for (const name of [...this.ending.keys()]) await this.stopEnding(name);
    }
  }

  private async apply(
    wanted: readonly NamedCluster<EntryOptions>[],
    fault: string | undefined,
    isRunning: boolean,
  ): Promise<void> {
    const { entries } = this.file;
    const changed = wanted.filter(
      ({ name }) => !isDeepStrictEqual(this.started.get(name), entries.get(name)),
    );
    for (const { name, given } of changed) {
      const isChanged = await this.stop(name);
      await this.stopEnding(name);
      const isRenamed = !isChanged && (await this.takeOverRenamed(name));
      if (isRunning && !isRenamed)
        warn(
          isChanged
            ? t`the entry of ${name} has changed, so Lanekeeper connects again`
            : t`now also watching ${name}`,
        );

      const cluster = new ServedCluster(name, this.context);
      this.clusters.push(cluster);
      this.started.set(name, entries.get(name));
      cluster.start(given, this.options, isRunning);
    }

    const absent = new Set(fault === undefined ? this.file.absent.keys() : []);
    for (const name of absent.intersection(this.before.absent)) await this.remove(name);
    this.before.absent = absent;
    this.reportFault(fault);
  }

  /** If the file has lost an entry with the same addresses and ID, this one gets its history and its open alerts. */
  private async takeOverRenamed(name: string): Promise<boolean> {
    const entry = this.file.entries.get(name);
    const [former] = [...this.file.absent].find(([, other]) => isSameCluster(entry, other)) ?? [];
    if (former === undefined) return false;

    await this.stop(former);
    await this.stopEnding(former);
    renameStored(clustersFolder(this.options.stateDir), former, name);
    this.file.forget(former);
    warn(t`${former} is now called ${name}`);
    return true;
  }

  private async remove(name: string): Promise<void> {
    if (this.ending.has(name)) return;
    await this.stop(name);
    warn(t`no longer watching ${name}, since ${this.file.path} has no such entry. Its journal stays.`);

    const { folder, index } = findStoredCluster(clustersFolder(this.options.stateDir), name, []);
    if (index === undefined) return this.file.forget(name);

    const stop = new AbortController();
    const words = msg`This cluster is no longer watched, because it was removed from clusters.yaml. Its trouble may go on.`;
    const done = endAlertsOf({ name, folder }, words, this.context.outputs.webhooks, stop.signal).then(
      (isDelivered) => {
        if (isDelivered) this.file.forget(name);
        this.ending.delete(name);
      },
    );
    this.ending.set(name, { stop, done });
  }

  /** Returns whether the cluster was being watched. */
  private async stop(name: string): Promise<boolean> {
    const at = this.clusters.findIndex((cluster) => cluster.name === name);
    if (at < 0) return false;
    await this.clusters[at]?.end();
    this.clusters.splice(at, 1);
    return this.started.delete(name);
  }

  private async stopEnding(name: string): Promise<void> {
    const ending = this.ending.get(name);
    ending?.stop.abort();
    await ending?.done;
  }

  private reportFault(fault: string | undefined): void {
    const { alerts } = this.context.outputs.watchdog;
    const id = `brokenFile/${this.file.path}`;
    if (fault === undefined) alerts.end(id, msg`Over: ${this.file.path} can be used again.`);
    else if (this.before.isBroken)
      alerts.raise({
        id,
        kind: "brokenFile",
        sentence: msg`The clusters file can't be used: ${fault}.`,
        step: msg`Mend it. Until then, Lanekeeper watches the clusters as the file last had them.`,
      });
    this.before.isBroken = fault !== undefined;
  }
}

function isSameCluster(...entries: readonly (Entry | undefined)[]): boolean {
  const [a, b] = entries.map((entry) => {
    if (entry?.ok !== true) return undefined;
    const { addresses = [], kube, kubeContext, via, plane, clusterId } = entry.value;
    return [addresses.toSorted(), kube, kubeContext, via, plane, clusterId];
  });
  return a !== undefined && isDeepStrictEqual(a, b);
}
